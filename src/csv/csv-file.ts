/** Opens a CSV file as spreadsheets save it: checks its text, detects its delimiter, and streams its rows. */

import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import type { Options, Parser } from 'csv-parse';
import { loadPackage } from '../base/load-package.ts';
import { textChecker } from '../base/text/decode-text.ts';
import { UserError } from '../base/user-error.ts';
import { ROW_BYTES_MAX, TextCheck } from './text-check.ts';

export type Row = { readonly line: number; readonly cells: readonly string[] };

export type CsvFile = {
  readonly path: string;
  readonly charset: string;
  readonly delimiter: string;
};

/** The delimiters that are detected. If two fit equally well, the earlier one is chosen. */
const DELIMITERS = ['\t', ';', ',', '|'];
/** How many rows are examined to find the delimiter and the header. */
const SAMPLE_ROWS = 100;

export async function openCsvFile(
  path: string,
  options: { readonly charset?: string | undefined; readonly delimiter?: string | undefined },
): Promise<CsvFile> {
  const check = new TextCheck(options.charset);
  for await (const bytes of readBytes(path)) check.add(bytes);
  const charset = check.end();
  return { path, charset, delimiter: options.delimiter ?? (await detectDelimiter(path, charset)) };
}

/** Yields batches of the rows that have content. `onRead` receives the number of bytes read so far. */
export async function* readRows(
  { path, charset, delimiter }: CsvFile,
  onRead?: (bytes: number) => void,
): AsyncGenerator<Row[]> {
  const { parse } = loadPackage('csv-parse') as { parse(options: Options): Parser };
  const parser = parse({
    delimiter,
    record_delimiter: '\n',
    trim: true,
    relax_quotes: true,
    relax_column_count: true,
    max_record_size: ROW_BYTES_MAX,
  });
  const text = Readable.from(readText(path, charset, onRead));
  text.on('error', (error) => parser.destroy(error)).pipe(parser);
  let line = 1;
  try {
    for await (const first of parser) {
      const rows: Row[] = [];
      for (let cells: string[] | null = first; cells !== null; cells = parser.read()) {
        if (cells.some((cell) => cell !== '') && !isMarkup(cells, delimiter))
          rows.push({ line, cells });
        line++;
        for (const cell of cells) if (cell.includes('\n')) line += cell.split('\n').length - 1;
      }
      yield rows;
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw code?.startsWith('CSV_') ? new UserError(`invalid CSV: ${message}`) : error;
  } finally {
    text.destroy();
  }
}

export async function findRow(file: CsvFile, test: (row: Row) => boolean): Promise<Row | null> {
  for await (const rows of readRows(file)) {
    const row = rows.find(test);
    if (row !== undefined) return row;
  }
  return null;
}

export async function sampleRows(file: CsvFile): Promise<Row[]> {
  const rows: Row[] = [];
  await findRow(file, (row) => rows.push(row) === SAMPLE_ROWS);
  return rows;
}

/** Returns true for Excel's `sep=;` line, and for the code fence around a table that was copied from Markdown. */
function isMarkup(cells: readonly string[], delimiter: string): boolean {
  return (
    cells.length <= 2 &&
    /^[s`]/i.test(cells[0]!) &&
    /^(?:sep=.?|```\w*)$/i.test(cells.join(delimiter))
  );
}

/** Yields the file's text with every line break as `\n`. */
async function* readText(
  path: string,
  charset: string,
  onRead?: (bytes: number) => void,
): AsyncGenerator<string> {
  const decode = textChecker(charset);
  let held = '';
  let readCount = 0;
  for await (const bytes of readBytes(path)) {
    readCount += bytes.length;
    onRead?.(readCount);
    const text = held + decode(bytes);
    // The line feed of a CRLF may be in the next chunk.
    held = text.endsWith('\r') ? '\r' : '';
    yield text.slice(0, text.length - held.length).replace(/\r\n?/g, '\n');
  }
  yield decode(null);
}

async function* readBytes(path: string): AsyncGenerator<Buffer> {
  try {
    yield* createReadStream(path);
  } catch (error) {
    throw new UserError(`cannot read the file: ${(error as Error).message}`);
  }
}

/** Returns the delimiter that splits the most rows into the same number of cells. */
async function detectDelimiter(path: string, charset: string): Promise<string> {
  let best = { delimiter: ',', rowCount: 0, width: 0 };
  for (const delimiter of DELIMITERS) {
    // A wrong delimiter can make valid quoting look invalid. A file that no delimiter fits fails when it is read.
    const rows = await sampleRows({ path, charset, delimiter }).catch(() => []);
    const counts = new Map<number, number>();
    for (const { cells } of rows) counts.set(cells.length, (counts.get(cells.length) ?? 0) + 1);
    for (const [width, rowCount] of counts) {
      const isBetter =
        rowCount > best.rowCount || (rowCount === best.rowCount && width > best.width);
      // In a file with one column, a few values may contain a delimiter by chance.
      const isTable = width > 1 && (rowCount >= (counts.get(1) ?? 0) || rowCount > 2);
      if (isTable && isBetter) best = { delimiter, rowCount, width };
    }
  }
  return best.delimiter;
}
