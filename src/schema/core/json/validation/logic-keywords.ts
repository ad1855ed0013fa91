/** Keywords that apply subschemas to the same value: `allOf`, `anyOf`, `oneOf`, `not` and `if`. */
import {
  type Check,
  type Evaluated,
  type Failure,
  fail,
  type Source,
  subschemaOf,
  type ValidationState,
} from './check.ts';

export function logicChecks(source: Source): Check[] {
  const branchesOf = (keyword: string): Check[] | null => {
    const schemas = source.schema.get(keyword);
    return Array.isArray(schemas) ? schemas.map((schema) => source.subschema(schema)) : null;
  };
  const checks = branchesOf('allOf') ?? [];
  for (const keyword of ['anyOf', 'oneOf'] as const) {
    const branches = branchesOf(keyword);
    if (branches !== null) checks.push(alternativesCheck(keyword, branches));
  }
  const not = subschemaOf(source, 'not');
  if (not !== null) {
    checks.push((value, run) =>
      not(value, run, null) === null ? fail('must NOT be valid') : null,
    );
  }
  const condition = subschemaOf(source, 'if');
  if (condition !== null) {
    const [ifValid, ifInvalid] = [subschemaOf(source, 'then'), subschemaOf(source, 'else')];
    checks.push((value, run, evaluated) => {
      const branch = isolated(condition, value, run, evaluated) === null ? ifValid : ifInvalid;
      return branch?.(value, run, evaluated) ?? null;
    });
  }
  return checks;
}

/**
 * Runs a check with its own set of evaluated properties and items, which is added to `evaluated`
 * only if the value is valid.
 */
export function isolated(
  check: Check,
  value: unknown,
  run: ValidationState,
  evaluated: Evaluated,
): Failure | null {
  if (evaluated === null) return check(value, run, null);
  const own = new Set<string | number>();
  const failure = check(value, run, own);
  run.budget.spend(own.size);
  if (failure === null) for (const key of own) evaluated.add(key);
  return failure;
}

function alternativesCheck(keyword: 'anyOf' | 'oneOf', branches: readonly Check[]): Check {
  return (value, run, evaluated) => {
    let matchCount = 0;
    let deepest: Failure | null = null;
    for (const branch of branches) {
      const failure = isolated(branch, value, run, evaluated);
      if (failure === null) matchCount++;
      else if (deepest === null || failure.path.length > deepest.path.length) deepest = failure;
      if (keyword === 'anyOf' && matchCount > 0 && evaluated === null) break;
    }
    if (matchCount === 1 || (matchCount > 1 && keyword === 'anyOf')) return null;
    if (matchCount > 1)
      return fail(`must match exactly one schema in oneOf, but matches ${matchCount}`);
    // Report the failure with the longest path: that branch is most likely the one that the value was meant to match.
    if (deepest !== null && deepest.path.length > 0) return deepest;
    const reason = deepest === null ? '' : `${deepest.message}, or `;
    return fail(`${reason}must match ${deepest === null ? 'a' : 'another'} schema in ${keyword}`);
  };
}
