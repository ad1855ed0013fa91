/** Sorts the rows of a list by one column. */

export type SortValue = string | number | null;

/** Returns the sorted rows. Unknown (null) values come last in both directions, and equal rows keep their order. */
export function sortRows<Row>(
  rows: readonly Row[],
  sortValue: (row: Row) => SortValue,
  isDescending: boolean,
): Row[] {
  return rows
    .map((row) => ({ row, value: sortValue(row) }))
    .sort(({ value: a }, { value: b }) => {
      if (a === b) return 0;
      if (a === null || b === null) return a === null ? 1 : -1;
      return a < b === isDescending ? 1 : -1;
    })
    .map(({ row }) => row);
}
