/** Prints the result of a query as a table, as JSON lines or as CSV, one chunk of rows at a time. */

import type { DuckDBResult, DuckDBType, DuckDBValue } from '@duckdb/node-api';
import { csvCell } from '../../base/text/csv-cell.ts';
import { shortestFloat } from '../../base/text/shortest-float.ts';
import { forRunner, lineAligner, printableText, writeOut } from '../output.ts';
import { clearProgress } from '../progress.ts';

type ResultFormat = 'table' | 'json' | 'csv';

type Rows = readonly (readonly DuckDBValue[])[];

/** Returns the lines for some rows. The first call also returns the heading, if the format has one. */
type RowFormatter = (rows: Rows, isFirst: boolean) => string[];

const NUMBER_TYPE =
  /^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\(.*\)|BIGNUM)$/;
/** A table's column widths are those of its first rows. A longer cell in a later row shifts the rest of its line. */
const FIRST_ROWS = 1000;

/** Calls `onOutput` before each write, after which the query cannot be repeated. */
export async function printResult(
  result: DuckDBResult,
  format: ResultFormat,
  onOutput: () => void,
): Promise<void> {
  const isPlan = result.columnNames().join() === 'explain_key,explain_value';
  const formatter = {
    table: isPlan ? planFormatter : tableFormatter,
    json: jsonFormatter,
    csv: csvFormatter,
  }[format];
  const linesOf = formatter(result.deduplicatedColumnNames(), result.columnTypes());
  let held: Rows = [];
  let isFirst = true;
  const write = async (): Promise<void> => {
    const lines = linesOf(held, isFirst);
    held = [];
    isFirst = false;
    onOutput();
    clearProgress();
    if (lines.length > 0) await writeOut(Buffer.from(`${lines.join('\n')}\n`));
  };
  for await (const rows of result.yieldRows()) {
    held = [...held, ...rows];
    if (!isFirst || held.length >= FIRST_ROWS) await write();
  }
  await write();
}

function tableFormatter(names: readonly string[], types: readonly DuckDBType[]): RowFormatter {
  const isNumber = types.map((type) => NUMBER_TYPE.test(String(type)));
  let align: ((line: readonly string[]) => string) | undefined;
  return (rows, isFirst) => {
    const cells = rows.map((row) =>
      row.map((value, at) => (value === null ? 'NULL' : textOf(value, types[at]!))),
    );
    const lines = (isFirst ? [names, ...cells] : cells).map((line) => line.map(printableText));
    align ??= lineAligner(lines, isNumber);
    return lines.map(align).map(forRunner);
  };
}

/** Prints the result of EXPLAIN, which is a drawing of several lines. */
function planFormatter(): RowFormatter {
  return (rows) =>
    rows
      .flatMap(([, plan]) => String(plan).trimEnd().split('\n').map(printableText))
      .map(forRunner);
}

function csvFormatter(names: readonly string[], types: readonly DuckDBType[]): RowFormatter {
  const isNumber = types.map((type) => NUMBER_TYPE.test(String(type)));
  const cellOf = (value: DuckDBValue, at: number): string => {
    if (value === null) return '';
    return isNumber[at] ? textOf(value, types[at]!) : csvCell(textOf(value, types[at]!));
  };
  return (rows, isFirst) => [
    ...(isFirst ? [names.map(csvCell).join()] : []),
    ...rows.map((row) => row.map(cellOf).join()),
  ];
}

function jsonFormatter(names: readonly string[], types: readonly DuckDBType[]): RowFormatter {
  return (rows) =>
    rows.map((row) => objectJson(names.map((name, at) => [name, jsonOf(row[at]!, types[at]!)])));
}

/** Returns a value as text. Lists, structs and maps are JSON. */
function textOf(value: NonNullable<DuckDBValue>, type: DuckDBType): string {
  if (typeof value === 'object' && ('items' in value || 'entries' in value))
    return jsonOf(value, type);
  return typeof value === 'number' && String(type) === 'FLOAT'
    ? String(shortestFloat(value))
    : String(value);
}

/** Returns a value as JSON. Integers and decimals keep all their digits. */
function jsonOf(value: DuckDBValue, type: DuckDBType): string {
  if (value === null || typeof value === 'boolean') return String(value);
  // A line break in JSON text is whitespace between tokens.
  if (type.alias === 'JSON') return String(value).replace(/[\r\n]+/g, ' ');
  const valueType = (at: number): DuckDBType => {
    if ('entryTypes' in type) return type.entryTypes[at]!;
    return 'valueType' in type ? type.valueType : type;
  };
  if (typeof value === 'object' && 'items' in value) {
    return `[${value.items.map((item, at) => jsonOf(item, valueType(at))).join()}]`;
  }
  if (typeof value === 'object' && 'entries' in value) {
    const { entries } = value;
    const pairs = Array.isArray(entries)
      ? entries.map((it) => [String(it.key), it.value] as const)
      : ('entryNames' in type ? type.entryNames : Object.keys(entries)).map(
          (name) => [name, entries[name]!] as const,
        );
    return objectJson(pairs.map(([name, item], at) => [name, jsonOf(item, valueType(at))]));
  }
  const text = textOf(value, type);
  return NUMBER_TYPE.test(String(type)) && /^-?\d/.test(text) ? text : JSON.stringify(text);
}

function objectJson(members: readonly (readonly [name: string, json: string])[]): string {
  return `{${members.map(([name, json]) => `${JSON.stringify(name)}:${json}`).join()}}`;
}
