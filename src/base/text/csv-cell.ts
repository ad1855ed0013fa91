/**
 * Matches where a spreadsheet could see the start of a formula, including after a semicolon or a line break. In locales
 * with a decimal comma, spreadsheets split cells at semicolons and ignore the quotes after a line's first cell.
 */
const FORMULA =
  /(^|[;\r\n])(?=(?:[^\S\r\n]|")*[=+\-@＝＋－＠])(?![+-]?\d+(?:\.\d+)?(?:[;\r\n]|$))/g;

/** Quotes a cell of a CSV file. An apostrophe keeps a formula from being evaluated, and plain numbers are left unchanged. */
export function csvCell(text: string): string {
  return `"${text.replace(FORMULA, "$1'").replaceAll('"', '""')}"`;
}
