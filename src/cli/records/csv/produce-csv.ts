/** `odradek produce --csv`: produces the rows of CSV files, or of standard input, as JSON objects. */
import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { UserError } from '../../../base/user-error.ts';
import type { Producer } from '../../../client/producer/producer.ts';
import type { ProducerRecord } from '../../../client/producer/producer-types.ts';
import { printableText, printNote } from '../../output.ts';
import { Progress } from '../../progress.ts';
import { withTemporaryDirectory } from '../../temporary-directory.ts';
import { withEscapes } from '../record-text.ts';
import { type CsvOptions, type CsvTable, openCsvTable } from './csv-table.ts';
import type { SchemaTypes } from './schema-columns.ts';

export type CsvTarget = {
  readonly topic: string;
  /** Returns the record for a row. `key` is undefined if no column is the key. Throws if the row cannot be encoded. */
  recordOf(key: Buffer | null | undefined, value: Buffer): ProducerRecord;
  /** The types of the topic's schemas, or null if rows are produced as JSON. Only a schema can refuse a row. */
  readonly types: SchemaTypes | null;
  openProducer(): Promise<Producer>;
};

/** Validates all files, and only then produces their rows. Returns the producer, which the caller flushes. */
export function produceCsv(
  paths: readonly string[],
  options: CsvOptions & { readonly quiet?: boolean | undefined },
  target: CsvTarget,
): Promise<Producer> {
  const { delimiter, keyColumn } = options;
  if (delimiter === '') throw new UserError('--delimiter must not be empty');
  const reading = { ...options, delimiter: delimiter && withEscapes(delimiter) };
  const forEachRecord = async (
    table: CsvTable,
    use: (record: ProducerRecord) => Promise<void> | void,
  ): Promise<void> => {
    for await (const { line, key, json } of table.records()) {
      const keyBytes = key === null ? null : Buffer.from(key);
      const record = withErrorLocation(`line ${line}`, () =>
        target.recordOf(keyColumn === undefined ? undefined : keyBytes, Buffer.from(json)),
      );
      await use(record);
    }
  };
  const progress = new Progress(false);
  const check = async (path: string, name: string): Promise<CsvTable> => {
    const table = await openCsvTable(path, reading, target.types, (fraction) =>
      progress.update(() => `${name}: checking the rows: ${Math.floor(100 * fraction)} %`),
    );
    if (target.types !== null)
      await forEachRecord(
        table,
        rowCounter(progress, `${name}: checking against the schema`, table.rowCount),
      );
    return table;
  };
  return withTemporaryDirectory(async (directory) => {
    const tables: CsvTable[] = [];
    for (const path of paths.length === 0 ? ['-'] : paths) {
      const name = path === '-' ? 'standard input' : path;
      try {
        const table = await check(
          await rereadable(path, join(directory, `${tables.length}.csv`)),
          name,
        );
        for (const note of options.quiet === true ? [] : table.notes)
          printNote(`${name}: ${printableText(note)}`);
        tables.push(table);
      } catch (error) {
        throw error instanceof UserError
          ? new UserError(`${name}: ${printableText(error.message)}`)
          : error;
      }
    }
    const producer = await target.openProducer();
    const countRow = rowCounter(
      progress,
      'producing',
      tables.reduce((sum, it) => sum + it.rowCount, 0),
    );
    for (const table of tables) {
      await forEachRecord(table, (record) => {
        producer.append(target.topic, record);
        countRow();
        return producer.isFull ? producer.waitForBufferSpace() : undefined;
      });
    }
    return producer;
  }).finally(() => progress.clear());
}

/** Returns a function that counts one row, and shows the count. */
function rowCounter(progress: Progress, action: string, total: number): () => void {
  let count = 0;
  return () => {
    if (++count % 1000 === 0) progress.update(() => `${action}: ${count} of ${total} rows`);
  };
}

function withErrorLocation<Result>(place: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof UserError ? new UserError(`${place}: ${error.message}`) : error;
  }
}

/** Returns the path of a file that can be read several times. Standard input and pipes are first copied to `copy`. */
async function rereadable(path: string, copy: string): Promise<string> {
  try {
    if (path !== '-' && statSync(path).isFile()) return path;
    if (path === '-' && process.stdin.isTTY)
      printNote('enter CSV with a header row; end with Ctrl-D');
    await pipeline(path === '-' ? process.stdin : createReadStream(path), createWriteStream(copy));
    return copy;
  } catch (error) {
    throw new UserError(`cannot read the file: ${(error as Error).message}`);
  }
}
