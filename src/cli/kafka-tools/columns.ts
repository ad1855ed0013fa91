/** Formats tables as Kafka's tools print them. */
import { type Cell, printLine } from '../output.ts';

/**
 * The width of a table column. A number is a minimum that grows to fit the widest cell, `fixed` never grows, and null
 * is an unpadded last column.
 */
export type ColumnWidth = number | { readonly fixed: number } | null;

/** Formats rows as aligned lines. The first row holds the headings, and a null cell is printed as a dash. */
export function columnsText(
  columns: readonly ColumnWidth[],
  rows: readonly (readonly Cell[])[],
): string[] {
  const texts = rows.map((row) => row.map((cell) => (cell === null ? '-' : String(cell))));
  const widths = columns.map((column, at) => {
    if (column === null) return 0;
    if (typeof column !== 'number') return column.fixed;
    return texts.slice(1).reduce((width, row) => Math.max(width, row[at]?.length ?? 0), column);
  });
  return texts.map((row) => row.map((text, at) => text.padEnd(widths[at]!)).join(' '));
}

/** Prints a blank line and then the table. The first row holds the headings. */
export function printTable(
  columns: readonly ColumnWidth[],
  rows: readonly (readonly Cell[])[],
): void {
  printLine('');
  printColumns(columns, rows);
}

/** Prints the table without a blank line before it. */
export function printColumns(
  columns: readonly ColumnWidth[],
  rows: readonly (readonly Cell[])[],
): void {
  for (const line of columnsText(columns, rows)) printLine(line);
}

/** Pads each cell to the width of its column and appends a tab, as Kafka's ToolsUtils.prettyPrintTable does. */
export function tabbedText(rows: readonly (readonly Cell[])[]): string[] {
  const texts = rows.map((row) => row.map(String));
  const widths = texts[0]!.map((_, at) => Math.max(...texts.map((row) => row[at]!.length)));
  return texts.map((row) => row.map((text, at) => `${text.padEnd(widths[at]!)}\t`).join(''));
}
