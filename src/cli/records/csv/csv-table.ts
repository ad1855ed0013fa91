/**
 * Converts the rows of a CSV file to JSON objects. The file is read twice: once to validate it and determine the column
 * types, and once to convert it. An invalid file therefore yields no record at all.
 */
import { UserError } from '../../../base/user-error.ts';
import { CELL_FORMATS, type CellFormat, DECIMAL_POINT } from './cell-formats.ts';
import { ColumnTypeInference } from './column-type-inference.ts';
import { type CsvFile, openCsvFile, type Row, readRows, sampleRows } from './csv-file.ts';
import { checkWidth, columnNames, findHeader } from './csv-header.ts';

export type CsvOptions = {
  readonly keyColumn?: string | undefined;
  /** The columns whose cells stay text. `*` selects all. */
  readonly textColumn?: readonly string[] | undefined;
  readonly delimiter?: string | undefined;
  readonly charset?: string | undefined;
  readonly headerLine?: number | undefined;
  readonly decimal?: 'point' | 'comma' | undefined;
  readonly dateOrder?: 'day-first' | 'month-first' | undefined;
  /** The text that means a missing value, besides an empty cell. */
  readonly nullValue?: string | undefined;
};

type CsvRecord = { readonly line: number; readonly key: string | null; readonly json: string };

export type CsvTable = {
  /** What was assumed about the file, for the user to check. */
  readonly notes: readonly string[];
  records(): AsyncGenerator<CsvRecord>;
};

type Column = { readonly at: number; readonly name: string; readonly format: CellFormat | null };

const TOTAL_LABEL =
  /^(?:(?:grand |sub)?totals?|sum|summe|gesamt|totale?|totaal|合计|合計|итого):?$/i;

export async function openCsvTable(path: string, options: CsvOptions): Promise<CsvTable> {
  const file = await openCsvFile(path, options);
  const sample = await sampleRows(file);
  const header =
    options.headerLine === undefined ? findHeader(sample) : await rowAt(file, options.headerLine);
  const names = columnNames(header);
  const keyAt =
    options.keyColumn === undefined ? null : indexOf(names, options.keyColumn, '--key-column');
  const surveys = await survey(file, header, names, options);
  // A column that fits only one format shows how the file writes numbers or dates.
  const likely = surveys.flatMap(({ formats }) => (formats.length === 1 ? formats : []));
  // Spreadsheets that write a decimal comma use semicolons as the delimiter.
  if (file.delimiter !== ';' && !likely.some(({ type }) => type === 'number'))
    likely.push(DECIMAL_POINT);
  const all = surveys.map((it, at) => ({ at, name: it.name, format: it.decide(likely) }));
  const columns = all.filter(({ at }) => header.cells[at] !== '' || surveys[at]!.cellCount > 0);
  const notes = [
    ...(file.charset === 'windows-1252' && options.charset === undefined
      ? ['the text is not UTF-8 and is read as Windows-1252; --charset selects another encoding']
      : []),
    ...(sample[0]!.line < header.line
      ? [`the header is line ${header.line}; the lines above it are skipped`]
      : []),
    `columns: ${columns.map((column) => describe(column, surveys[column.at]!)).join(', ')}`,
  ];
  const standardText = ({ at, format }: Column, { cells }: Row): string | null => {
    const cell = cells[at] ?? '';
    if (cell === '' || cell === options.nullValue) return null;
    return format?.convert(cell) ?? cell;
  };
  const labels = columns.map(({ name }) => `${JSON.stringify(name)}:`);
  async function* records(): AsyncGenerator<CsvRecord> {
    for await (const row of readRows(file)) {
      if (!isData(row, header)) continue;
      const members = columns.map(
        (column, i) => labels[i] + jsonOf(standardText(column, row), column.format),
      );
      const key = keyAt === null ? null : standardText(all[keyAt]!, row);
      yield { line: row.line, key, json: `{${members.join()}}` };
    }
  }
  return { notes, records };
}

function jsonOf(text: string | null, format: CellFormat | null): string {
  return text === null || format === null || format.type === 'date' ? JSON.stringify(text) : text;
}

function describe({ name, format }: Column, survey: ColumnTypeInference): string {
  if (format === null) return `${name} (text)`;
  const change = survey.changeText(format);
  return `${name} (${format.type}${change === null ? '' : `: ${change}`})`;
}

async function rowAt(file: CsvFile, line: number): Promise<Row> {
  for await (const row of readRows(file)) if (row.line === line) return row;
  throw new UserError(`--header-line ${line}: no row starts in that line`);
}

function indexOf(names: readonly string[], wanted: string, option: string): number {
  const folded = (name: string): string => name.trim().normalize('NFC').toLowerCase();
  const at = names.includes(wanted)
    ? names.indexOf(wanted)
    : names.findIndex((it) => folded(it) === folded(wanted));
  if (at >= 0) return at;
  throw new UserError(`${option} ${wanted}: the columns are ${names.join(', ')}`);
}

/** Returns false for the header, the rows above it, and its repetitions in concatenated files. */
function isData({ line, cells }: Row, header: Row): boolean {
  return (
    line > header.line &&
    (cells.length === 1 || header.cells.some((name, at) => name !== cells[at]))
  );
}

async function survey(
  file: CsvFile,
  header: Row,
  names: readonly string[],
  { textColumn = [], decimal, dateOrder, nullValue }: CsvOptions,
): Promise<ColumnTypeInference[]> {
  const chosen = { number: decimal, date: dateOrder, boolean: undefined };
  const formats = CELL_FORMATS.filter(({ type, option }) => option.endsWith(chosen[type] ?? ''));
  const text = new Set(
    textColumn.flatMap((it) =>
      it === '*' ? [...names.keys()] : indexOf(names, it, '--text-column'),
    ),
  );
  const surveys = names.map(
    (name, at) => new ColumnTypeInference(name, text.has(at) ? [] : formats),
  );
  let last: Row | null = null;
  for await (const row of readRows(file)) {
    if (!isData(row, header)) continue;
    checkWidth(row, header);
    surveys.forEach((it, at) => {
      const cell = row.cells[at] ?? '';
      if (cell !== '' && cell !== nullValue) it.add(cell, row.line);
    });
    last = row;
  }
  if (last === null) throw new UserError(`there is no row below the header in line ${header.line}`);
  if (await isTotalsRow(file, header, last, surveys)) {
    throw new UserError(`line ${last.line} is a totals row, not a record: remove it`);
  }
  return surveys;
}

/** Returns true if `last` has a label such as `Total`, and a number that is the sum of the cells above it. */
async function isTotalsRow(
  file: CsvFile,
  header: Row,
  last: Row,
  surveys: readonly ColumnTypeInference[],
): Promise<boolean> {
  if (!TOTAL_LABEL.test(last.cells.find((cell) => cell !== '')!)) return false;
  const numberAt = ({ cells }: Row, at: number): number =>
    Number(surveys[at]!.formats[0]?.convert(cells[at] ?? '') ?? 0);
  const sums = surveys.map(() => 0);
  for await (const row of readRows(file)) {
    if (!isData(row, header) || row.line === last.line) continue;
    for (const at of sums.keys()) sums[at]! += numberAt(row, at);
  }
  return sums.some((sum, at) => sum !== 0 && Math.abs(numberAt(last, at) / sum - 1) < 0.001);
}
