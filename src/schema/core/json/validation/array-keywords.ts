/** Keywords for arrays. */
import {
  type Check,
  checkChild,
  type Evaluated,
  type Failure,
  fail,
  numberOf,
  type Source,
  subschemaOf,
  type ValidationState,
} from './check.ts';
import { canonicalText } from './value-keywords.ts';

export function arrayChecks(source: Source): Check[] {
  const isUnique = source.schema.get('uniqueItems') === true;
  return [
    ...itemChecks(source),
    ...containsChecks(source),
    ...(isUnique ? [uniqueItemsCheck] : []),
  ];
}

function forArrays(
  check: (items: readonly unknown[], run: ValidationState, evaluated: Evaluated) => Failure | null,
): Check {
  return (value, run, evaluated) => (Array.isArray(value) ? check(value, run, evaluated) : null);
}

/**
 * Returns the checks for an array's items. Draft 2020-12 renamed a tuple's `items` to `prefixItems`, and
 * `additionalItems` to `items`.
 */
function itemChecks(source: Source): Check[] {
  const { schema, dialect } = source;
  const isOldTuple = Array.isArray(schema.get('items'));
  const tuple =
    isOldTuple || !dialect.hasPrefixItems ? schema.get('items') : schema.get('prefixItems');
  const prefix = Array.isArray(tuple) ? tuple.map((item) => source.subschema(item)) : [];
  const rest = subschemaOf(source, isOldTuple ? 'additionalItems' : 'items');
  if (prefix.length === 0 && rest === null) return [];
  return [
    forArrays((items, run, evaluated) => {
      const count = rest === null ? Math.min(prefix.length, items.length) : items.length;
      for (let index = 0; index < count; index++) {
        const failure = checkChild(prefix[index] ?? rest!, index, items[index], run);
        if (failure !== null) return failure;
        evaluated?.add(index);
      }
      return null;
    }),
  ];
}

function containsChecks(source: Source): Check[] {
  const check = subschemaOf(source, 'contains');
  if (check === null) return [];
  const min = numberOf(source, 'minContains') ?? 1;
  const max = numberOf(source, 'maxContains') ?? Infinity;
  // Only since 2020-12 does an item that matches `contains` count as evaluated.
  const evaluates = source.dialect.hasPrefixItems;
  return [
    forArrays((items, run, evaluated) => {
      let count = 0;
      for (const [index, item] of items.entries()) {
        if (check(item, run, null) !== null) continue;
        count++;
        if (evaluates) evaluated?.add(index);
      }
      if (count < min) return fail(`must contain at least ${min} valid item(s)`);
      return count > max ? fail(`must contain at most ${max} valid item(s)`) : null;
    }),
  ];
}

const uniqueItemsCheck: Check = forArrays((items, run) => {
  run.budget.spend(items.length);
  const distinct = new Set(items.map((item) => canonicalText(item, run)));
  return distinct.size === items.length ? null : fail('must NOT have duplicate items');
});

/** Returns the check for `unevaluatedItems`, which must run after all other keywords of its schema. */
export function unevaluatedItemsChecks(source: Source): Check[] {
  const check = subschemaOf(source, 'unevaluatedItems');
  if (check === null) return [];
  return [
    forArrays((items, run, evaluated) => {
      run.budget.spend(items.length);
      for (const [index, item] of items.entries()) {
        const failure = evaluated!.has(index) ? null : checkChild(check, index, item, run);
        if (failure !== null) return failure;
        evaluated!.add(index);
      }
      return null;
    }),
  ];
}
