/** Keywords for objects. Only own properties count, so `constructor` is a name like any other. */
import { isObject } from '../../../../base/json/is-object.ts';
import { isJsonObject, type Json, type JsonObject } from '../../../../base/json/lossless-json.ts';
import {
  type Check,
  checkChild,
  type Evaluated,
  type Failure,
  fail,
  type Members,
  type Source,
  subschemaOf,
  type ValidationState,
} from './check.ts';
import { namesOf } from './value-keywords.ts';

export function objectChecks(source: Source): Check[] {
  const required = source.schema.get('required');
  const names = subschemaOf(source, 'propertyNames');
  const dependencies = ['dependencies', 'dependentRequired', 'dependentSchemas'];
  return [
    ...(Array.isArray(required) ? [requiredCheck(required, '')] : []),
    ...(names === null ? [] : [propertyNamesCheck(names)]),
    ...propertyChecks(source),
    ...dependencies.flatMap((keyword) => dependencyChecks(source, keyword)),
  ];
}

function forObjects(
  check: (object: Members, run: ValidationState, evaluated: Evaluated) => Failure | null,
): Check {
  return (value, run, evaluated) => (isObject(value) ? check(value, run, evaluated) : null);
}

function mapOf({ schema }: Source, keyword: string): JsonObject {
  const map = schema.get(keyword);
  return isJsonObject(map) ? map : new Map();
}

function requiredCheck(required: readonly Json[], condition: string): Check {
  const names = required.filter((name) => typeof name === 'string');
  return forObjects((object, { budget }) => {
    for (const name of names) {
      budget.spend(1);
      if (!Object.hasOwn(object, name))
        return fail(`must have required property '${name}'${condition}`);
    }
    return null;
  });
}

function propertyNamesCheck(check: Check): Check {
  return forObjects((object, run) => {
    for (const name of namesOf(object, run)) {
      const failure = check(name, run, null);
      if (failure !== null) return fail(`property name '${name}' ${failure.message}`);
    }
    return null;
  });
}

/**
 * Returns the check for `properties`, `patternProperties` and `additionalProperties`, which makes one pass over the
 * object.
 */
function propertyChecks(source: Source): Check[] {
  const listed = new Map(
    [...mapOf(source, 'properties')].map(([name, schema]) => [name, source.subschema(schema)]),
  );
  const patterns = [...mapOf(source, 'patternProperties')].map(([pattern, schema]) => {
    return { pattern: source.pattern(pattern), check: source.subschema(schema) };
  });
  const additional = remainderCheck(source, 'additional');
  if (listed.size === 0 && patterns.length === 0 && additional === null) return [];
  const checkProperty = (
    name: string,
    value: unknown,
    run: ValidationState,
    evaluated: Evaluated,
  ): Failure | null => {
    const own = listed.get(name);
    let isCovered = own !== undefined;
    let failure = own === undefined ? null : checkChild(own, name, value, run);
    for (const { pattern, check } of patterns) {
      if (failure !== null || !pattern.find(name, run.budget)) continue;
      isCovered = true;
      failure = checkChild(check, name, value, run);
    }
    if (isCovered || additional !== null) evaluated?.add(name);
    return isCovered || additional === null ? failure : additional(name, value, run);
  };
  return [forEachProperty(checkProperty)];
}

type PropertyCheck = (name: string, value: unknown, run: ValidationState) => Failure | null;

function forEachProperty(
  check: (
    name: string,
    value: unknown,
    run: ValidationState,
    evaluated: Evaluated,
  ) => Failure | null,
): Check {
  return forObjects((object, run, evaluated) => {
    for (const name of namesOf(object, run)) {
      const failure = check(name, object[name], run, evaluated);
      if (failure !== null) return failure;
    }
    return null;
  });
}

function remainderCheck(source: Source, kind: 'additional' | 'unevaluated'): PropertyCheck | null {
  const schema = source.schema.get(`${kind}Properties`);
  if (schema === undefined) return null;
  if (schema === false) return (name) => fail(`must NOT have ${kind} properties: ${name}`);
  const check = source.subschema(schema);
  return (name, value, run) => checkChild(check, name, value, run);
}

/** Returns the check for `unevaluatedProperties`, which must run after all other keywords of its schema. */
export function unevaluatedPropertiesChecks(source: Source): Check[] {
  const check = remainderCheck(source, 'unevaluated');
  if (check === null) return [];
  return [
    forEachProperty((name, value, run, evaluated) => {
      if (evaluated!.has(name)) return null;
      evaluated!.add(name);
      return check(name, value, run);
    }),
  ];
}

function dependencyChecks(source: Source, keyword: string): Check[] {
  const checks = new Map<string, Check>();
  for (const [name, dependency] of mapOf(source, keyword)) {
    const condition = ` when property '${name}' is present`;
    checks.set(
      name,
      Array.isArray(dependency)
        ? requiredCheck(dependency, condition)
        : source.subschema(dependency),
    );
  }
  if (checks.size === 0) return [];
  return [
    forObjects((object, run, evaluated) => {
      for (const name of namesOf(object, run)) {
        const failure = checks.get(name)?.(object, run, evaluated) ?? null;
        if (failure !== null) return failure;
      }
      return null;
    }),
  ];
}
