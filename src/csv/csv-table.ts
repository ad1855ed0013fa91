/**
 * Converts the rows of a CSV file to JSON objects. The file is read twice: once to validate it and determine the column
 * types, and once to convert it. An invalid file therefore yields no record at all.
 */
import { statSync } from 'node:fs';
import { UserError } from '../base/user-error.ts';
import type { FieldType, ValueType } from '../schema/core/data/value-type.ts';
import { CELL_FORMATS, DECIMAL_POINT } from './cell-formats.ts';
import { openCellZone } from './cell-zone.ts';
import { ColumnTypeInference, isIdName } from './column-type-inference.ts';
import { CsvColumn, objectOf } from './csv-column.ts';
import { type CsvFile, findRow, openCsvFile, type Row, readRows, sampleRows } from './csv-file.ts';
import { checkWidth, columnNames, findHeader } from './csv-header.ts';
import { keyFieldsOf, mixedKeysCheck, recordKeyOf } from './key-columns.ts';
import { fieldsOfColumns, type SchemaTypes } from './schema-columns.ts';
import { declaredTypeOf, formatsOf, isDateRecord } from './schema-formats.ts';

export type CsvOptions = {
  /** The column that holds the key or, if its schema is a record, the columns that fill its fields. */
  readonly keyColumn?: readonly string[] | undefined;
  /** The columns whose cells stay text. `*` selects all. */
  readonly textColumn?: readonly string[] | undefined;
  /** The columns that are left out of the values. */
  readonly skipColumn?: readonly string[] | undefined;
  readonly delimiter?: string | undefined;
  readonly charset?: string | undefined;
  readonly headerLine?: number | undefined;
  readonly decimal?: 'point' | 'comma' | undefined;
  readonly dateOrder?: 'day-first' | 'month-first' | undefined;
  /** The zone of the timestamps that have none. */
  readonly timeZone?: string | undefined;
  /** The text that means a missing value, besides an empty cell. */
  readonly nullValue?: string | undefined;
};

export type CsvRecord = {
  readonly line: number;
  readonly key: string | null;
  readonly json: string;
};

type TableSize = {
  readonly rowCount: number;
  /** The length of the longest row, together with the names of its columns. */
  readonly rowCharsMax: number;
};

export type CsvTable = TableSize & {
  /** What was assumed about the file, for the user to check. */
  readonly notes: readonly string[];
  /** Whether there is a key column, and every row has a value in it. */
  readonly hasAllKeys: boolean;
  /** Reads the file again. It waits for a promise that `visit` returns. */
  forEachRecord(visit: (record: CsvRecord) => Promise<void> | void): Promise<void>;
};

/** What is learned about the column with the index `at`. A key column has a second survey if the key has a schema. */
type Survey = {
  readonly at: number;
  readonly inference: ColumnTypeInference;
  readonly check?: ((cell: string, line: number) => void) | undefined;
};

type NewSurvey = (at: number, type: ValueType | undefined, purpose?: string) => Survey;

/** The indexes of the key's columns, and their fields unless one column holds the whole key. */
type KeyColumns = {
  readonly ats: readonly number[];
  readonly fields: readonly FieldType[] | null;
};

type Sheet = { readonly file: CsvFile; readonly header: Row; readonly names: readonly string[] };

type Columns = {
  readonly columns: readonly CsvColumn[];
  keyOf(row: Row): string | null;
  readonly notes: readonly string[];
  readonly size: TableSize;
  readonly hasAllKeys: boolean;
};

const TOTAL_LABEL =
  /^(?:(?:grand |sub)?totals?|sum|summe|gesamt|totale?|totaal|合计|合計|итого):?$/i;

/**
 * @param types The types of the topic's schemas, which then decide the types of the columns.
 * @param onProgress Receives the part of the file that has been checked, from 0 to 1.
 */
export async function openCsvTable(
  path: string,
  options: CsvOptions,
  types: SchemaTypes | null = null,
  onProgress: (fraction: number) => void = () => {},
): Promise<CsvTable> {
  const file = await openCsvFile(path, options);
  const sample = await sampleRows(file);
  const header =
    options.headerLine === undefined ? findHeader(sample) : await rowAt(file, options.headerLine);
  const sheet = { file, header, names: columnNames(header) };
  const layout = await readColumns(sheet, options, types, onProgress);
  const { columns, keyOf, size, hasAllKeys } = layout;
  const notes = [
    ...(sample[0]!.line < header.line
      ? [`the header is line ${header.line}; the lines above it are skipped`]
      : []),
    ...layout.notes,
  ];
  const forEachRecord: CsvTable['forEachRecord'] = async (visit) => {
    for await (const rows of readRows(file)) {
      for (const row of rows) {
        if (!isData(row, header)) continue;
        const json = objectOf(columns, row);
        const waiting = visit({ line: row.line, key: keyOf(row), json });
        if (waiting !== undefined) await waiting;
      }
    }
  };
  return { ...size, notes, hasAllKeys, forEachRecord };
}

/** Reads the whole file to determine the format of each column. */
async function readColumns(
  sheet: Sheet,
  options: CsvOptions,
  types: SchemaTypes | null,
  onProgress: (fraction: number) => void,
): Promise<Columns> {
  const { header, names } = sheet;
  const { nullValue } = options;
  const key = await findKeyColumns(sheet, options, types?.keyType);
  const skipped = new Set(options.skipColumn?.map((it) => indexOf(names, it, '--skip-column')));
  const kept = names.map((name, at) => (skipped.has(at) ? null : name));
  const matches = types === null ? [] : fieldsOfColumns(kept, types.valueType);
  const fieldAt = (at: number): FieldType | null =>
    typeof matches[at] === 'object' ? matches[at] : null;
  const newSurvey = surveyFactory(names, options, key.ats, skipped);
  const surveys = names.map((_, at) => newSurvey(at, fieldAt(at)?.type));
  const keySurveys = types?.keyType
    ? typedKeySurveys(key, types.keyType, newSurvey)
    : key.ats.map((at) => surveys[at]!);
  const size = await survey(
    sheet,
    [...new Set([...surveys, ...keySurveys])],
    nullValue,
    onProgress,
  );
  const likely = likelyOptions(sheet, surveys);
  const open = ({ at, inference }: Survey, field: FieldType | null): CsvColumn =>
    new CsvColumn(at, inference.name, inference.decide(likely), field, nullValue);
  const used = surveys.filter(({ at, inference }) => {
    if (skipped.has(at) || (header.cells[at] === '' && inference.cellCount === 0)) return false;
    if (matches[at] !== 'unknown') return true;
    if (key.ats.includes(at)) return false;
    throw new UserError(
      `the schema has no field for column ${inference.name}: rename it, or leave it out with --skip-column`,
    );
  });
  const columns = used.map((it) => open(it, fieldAt(it.at)));
  const keys = keySurveys.map((it, i) => open(it, key.fields?.[i] ?? null));
  const describe = ({ inference }: Survey): string => inference.describe(inference.decide(likely));
  const keyParts = keySurveys.map((it, i) =>
    key.fields === null ? describe(it) : `${describe(it)} as the field ${key.fields[i]!.name}`,
  );
  return {
    columns,
    keyOf(row) {
      if (key.fields !== null) return recordKeyOf(keys, row);
      return (types?.keyType ? keys[0]?.json(row) : keys[0]?.text(row)) ?? null;
    },
    notes: [
      `columns: ${used.map(describe).join(', ')}`,
      ...(types?.keyType && keyParts.length > 0 ? [`key: ${keyParts.join(', ')}`] : []),
      ...new Set([...used, ...keySurveys].flatMap(({ inference }) => inference.warnings)),
    ],
    size,
    hasAllKeys: keySurveys.some(({ inference }) => inference.cellCount === size.rowCount),
  };
}

/** Starts the surveys of the key's columns, with the types of the key's schema. */
function typedKeySurveys(
  { ats, fields }: KeyColumns,
  type: ValueType,
  newSurvey: NewSurvey,
): Survey[] {
  const hasTwoForms = ats.length === 1 && type.kind === 'record' && !isDateRecord(type);
  return ats.map((at, i) => {
    const field = fields?.[i];
    const purpose = field === undefined ? 'the key' : `the key's field ${field.name}`;
    const { inference } = newSurvey(at, field?.type ?? type, purpose);
    return {
      at,
      inference,
      check: hasTwoForms ? mixedKeysCheck(inference.name, fields === null) : undefined,
    };
  });
}

async function findKeyColumns(
  { file, header, names }: Sheet,
  { keyColumn = [], nullValue }: CsvOptions,
  type: ValueType | null | undefined,
): Promise<KeyColumns> {
  if (keyColumn.length === 0) return { ats: [], fields: null };
  const find = (name: string): number => indexOf(names, name, '--key-column');
  const ats = [...new Set(keyColumn.map(find))];
  const firstCell = async (): Promise<string | undefined> => {
    const hasValue = (cell = ''): boolean => cell !== '' && cell !== nullValue;
    const row = await findRow(file, (it) => isData(it, header) && hasValue(it.cells[ats[0]!]));
    return row?.cells[ats[0]!];
  };
  if (type?.kind === 'record') {
    const fields = await keyFieldsOf(
      ats.map((at) => names[at]!),
      type,
      firstCell,
    );
    if (fields !== null) return { ats, fields };
  }
  if (ats.length === 1) return { ats, fields: null };
  throw new UserError(
    'several --key-column options need --schema, and a key schema that is a record with a field for each: ' +
      'name one column, or register such a schema',
  );
}

/** Returns the options that describe how the file probably writes numbers and dates. */
function likelyOptions({ file, names }: Sheet, surveys: readonly Survey[]): string[] {
  // A column that fits only one format shows how the file writes them.
  const likely = surveys.flatMap(({ inference: { formats } }) =>
    formats.length === 1 ? formats[0]!.option : [],
  );
  // A spreadsheet that writes a decimal comma does not delimit with commas. Other delimiters occur with both marks.
  const hasCommas = file.delimiter === ',' && names.length > 1;
  const assumesPoint = hasCommas && !likely.some((it) => it.startsWith('--decimal'));
  return assumesPoint ? [...likely, DECIMAL_POINT.option] : likely;
}

async function rowAt(file: CsvFile, line: number): Promise<Row> {
  const row = await findRow(file, (it) => it.line === line);
  if (row !== null) return row;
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

/** Returns a function that starts the survey of a column, whose type is either given or to be inferred. */
function surveyFactory(
  names: readonly string[],
  { textColumn = [], decimal, dateOrder, timeZone }: CsvOptions,
  keyAts: readonly number[],
  skipped: ReadonlySet<number>,
): NewSurvey {
  const chosen = { number: decimal, date: dateOrder, boolean: undefined, json: undefined };
  const formats = CELL_FORMATS.filter(({ type, option }) => option.endsWith(chosen[type] ?? ''));
  const zone = timeZone === undefined ? null : openCellZone(timeZone);
  const text = new Set(
    textColumn.flatMap((it) =>
      it === '*' ? [...names.keys()] : indexOf(names, it, '--text-column'),
    ),
  );
  return (at, type, purpose) => {
    const name = names[at]!;
    if (text.has(at)) return { at, inference: new ColumnTypeInference(name, []) };
    const isId = keyAts.includes(at) || (!skipped.has(at) && isIdName(name));
    if (type === undefined)
      return { at, inference: new ColumnTypeInference(name, formats, null, isId) };
    const declared = { ...declaredTypeOf(type, formats, zone), purpose };
    return {
      at,
      inference: new ColumnTypeInference(name, formatsOf(type, formats, zone), declared, isId),
    };
  };
}

/** Adds every cell to the surveys of its column. */
async function survey(
  { file, header, names }: Sheet,
  surveys: readonly Survey[],
  nullValue: string | undefined,
  onProgress: (fraction: number) => void,
): Promise<TableSize> {
  const { size } = statSync(file.path);
  let last: Row | null = null;
  let rowCount = 0;
  let cellCharsMax = 0;
  for await (const rows of readRows(file, (bytes) => onProgress(bytes / size))) {
    for (const row of rows) {
      if (!isData(row, header)) continue;
      checkWidth(row, header);
      for (const { at, inference, check } of surveys) {
        const cell = row.cells[at] ?? '';
        if (cell === '' || cell === nullValue) continue;
        check?.(cell, row.line);
        inference.add(cell, row.line);
      }
      last = row;
      rowCount++;
      cellCharsMax = Math.max(cellCharsMax, charCount(row.cells));
    }
  }
  if (last === null) throw new UserError(`there is no row below the header in line ${header.line}`);
  const inferences = surveys.slice(0, names.length).map((it) => it.inference);
  if (await isTotalsRow(file, header, last, inferences)) {
    throw new UserError(`line ${last.line} is a totals row, not a record: remove it`);
  }
  return { rowCount, rowCharsMax: cellCharsMax + charCount(names) };
}

/** Counts the characters of cells, and a delimiter after each. */
function charCount(cells: readonly string[]): number {
  return cells.reduce((sum, cell) => sum + cell.length + 1, 0);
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
  for await (const rows of readRows(file)) {
    for (const row of rows) {
      if (!isData(row, header) || row.line === last.line) continue;
      for (const at of sums.keys()) sums[at]! += numberAt(row, at);
    }
  }
  return sums.some((sum, at) => sum !== 0 && Math.abs(numberAt(last, at) / sum - 1) < 0.001);
}
