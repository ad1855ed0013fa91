/** Finds the header row of a CSV file, below any title, and checks the other rows against it. */
import { countText } from '../base/text/plural.ts';
import { UserError } from '../base/user-error.ts';
import { CELL_FORMATS } from './cell-formats.ts';
import type { Row } from './csv-file.ts';

/** A row with at most this many cells can be a title, or a label with its value. */
const TITLE_CELLS_MAX = 2;

function filledCount({ cells }: Row): number {
  return cells.filter((cell) => cell !== '').length;
}

/** Returns the header among the first rows of a file: the first row that is too full to be a title. */
export function findHeader(sample: readonly Row[]): Row {
  if (sample.length === 0) throw new UserError('the file is empty');
  const width = Math.max(...sample.map(filledCount));
  const header = sample.find((row) => {
    const count = filledCount(row);
    // Data frames leave the name of their index column empty.
    const lacksIndexName = count === width - 1 && row.cells[0] === '';
    return count === width || lacksIndexName || count > Math.max(TITLE_CELLS_MAX, width / 2);
  })!;
  const isYear = (cell: string): boolean => /^(?:19|20)\d\d$/.test(cell);
  const value = header.cells.find(
    (cell) => !isYear(cell) && CELL_FORMATS.some((it) => it.convert(cell) !== null),
  );
  if (value === undefined) return header;
  throw new UserError(
    `line ${header.line} should name the columns, but "${value}" looks like data: ` +
      'add a header row, or select it with --header-line',
  );
}

/** Returns the name of each column. A column without a name is `column_N`. */
export function columnNames({ line, cells }: Row): string[] {
  const names = cells.map((cell, at) => cell.trim().normalize('NFC') || `column_${at + 1}`);
  const seen = new Set<string>();
  const repeated = names.find((name) => seen.size === seen.add(name).size);
  if (repeated === undefined) return names;
  throw new UserError(
    `line ${line} names two columns "${repeated}": rename one, or select the header with --header-line`,
  );
}

/** Throws if a row lacks the cell of a named column, or has content beyond the header. */
export function checkWidth({ line, cells }: Row, header: Row): void {
  if (cells.length === header.cells.length) return;
  const [shorter, longer] =
    cells.length < header.cells.length ? [cells, header.cells] : [header.cells, cells];
  if (longer.slice(shorter.length).every((cell) => cell === '')) return;
  const advice =
    longer === cells ? 'quote values that contain the delimiter' : 'complete or remove the line';
  throw new UserError(
    `line ${line} has ${countText(cells.length, 'cell')}, ` +
      `but the header in line ${header.line} has ${header.cells.length}: ${advice}`,
  );
}
