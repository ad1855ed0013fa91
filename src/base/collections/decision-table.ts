/** A table whose rows map facts to a result. Exactly one row must match each combination, so their order does not matter. */
import { assert } from '../assert.ts';

/** A cell matches any value of its fact, one value, or those of a list. */
export type Cell<Value extends string> = '*' | Value | readonly Value[];

/** `values` has the value of each fact, in the order of the columns. */
export function matches(row: readonly Cell<string>[], values: readonly string[]): boolean {
  return values.every((value, i) => row[i] === '*' || [row[i]].flat().includes(value));
}

export function findRow<Row extends readonly Cell<string>[]>(
  table: readonly Row[],
  values: readonly string[],
): Row {
  const row = table.find((it) => matches(it, values));
  assert(row !== undefined, 'a decision table has a row for every combination');
  return row;
}
