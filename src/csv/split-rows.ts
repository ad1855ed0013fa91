/**
 * Splits CSV text into rows of cells, and trims the unquoted cells. `csv-parse` defines the result. Papa Parse is several
 * times as fast, but misreads spaces around quotes and stray quotes, so it reads a text only up to the first of these.
 */
import { Readable } from 'node:stream';
import type { Options, Parser } from 'csv-parse';
import { loadPackage } from '../base/load-package.ts';
import { UserError } from '../base/user-error.ts';
import { ROW_BYTES_MAX } from './text-check.ts';

type Papa = {
  Parser: new (options: {
    delimiter: string;
    newline: string;
  }) => {
    parse(
      text: string,
      baseIndex: number,
      ignoresLastRow: boolean,
    ): { data: string[][]; errors: unknown[]; meta: { cursor: number } };
  };
};

/** Papa Parse reads an incomplete row again with each chunk, so a longer one is left to `csv-parse`. */
const HELD_CHARS_MAX = 1024 * 1024;

/**
 * Yields the rows in batches. A blank line is a row too.
 *
 * @param readText Reads the text from its start, with every line break as `\n`.
 */
export async function* splitRows(
  readText: () => AsyncIterable<string>,
  delimiter: string,
): AsyncGenerator<string[][]> {
  const papa = loadPackage('papaparse') as Papa;
  const parser = new papa.Parser({ delimiter, newline: '\n' });
  let rowCount = 0;
  let held = '';
  let isRegular = !/["\r\n\ufeff]/.test(delimiter);
  for await (const chunk of withEnd(readText())) {
    const text = held + (chunk ?? (held && '\n'));
    const { data, errors, meta } = parser.parse(text, 0, true);
    held = text.slice(meta.cursor);
    isRegular &&=
      errors.length === 0 && held.length < HELD_CHARS_MAX && trimUnquoted(data, text, delimiter);
    if (!isRegular) break;
    rowCount += data.length;
    yield data;
  }
  if (isRegular && held === '') return;
  for await (const cells of splitAnyRows(readText(), delimiter)) if (--rowCount < 0) yield [cells];
}

async function* withEnd(chunks: AsyncIterable<string>): AsyncGenerator<string | null> {
  yield* chunks;
  yield null;
}

/** Trims the cells that have no quotes in `text`. Returns false if there is a space outside the quotes of a cell. */
function trimUnquoted(rows: string[][], text: string, delimiter: string): boolean {
  let at = 0;
  for (const cells of rows) {
    for (let i = 0; i < cells.length; i++) {
      const cell = cells[i]!;
      const separator = i < cells.length - 1 ? delimiter : '\n';
      if (text[at] === '"') {
        at += cell.includes('"') ? cell.split('"').length + 1 : 2;
        if (!text.startsWith(separator, at + cell.length)) return false;
      } else {
        cells[i] = cell.trim();
        if (cells[i]![0] === '"') return false;
      }
      at += cell.length + separator.length;
    }
  }
  return true;
}

async function* splitAnyRows(
  chunks: AsyncIterable<string>,
  delimiter: string,
): AsyncGenerator<string[]> {
  const { parse } = loadPackage('csv-parse') as { parse(options: Options): Parser };
  const parser = parse({
    delimiter,
    record_delimiter: '\n',
    trim: true,
    relax_quotes: true,
    relax_column_count: true,
    max_record_size: ROW_BYTES_MAX,
  });
  const text = Readable.from(chunks);
  text.on('error', (error) => parser.destroy(error)).pipe(parser);
  try {
    yield* parser;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw code?.startsWith('CSV_') ? new UserError(`invalid CSV: ${message}`) : error;
  } finally {
    text.destroy();
  }
}
