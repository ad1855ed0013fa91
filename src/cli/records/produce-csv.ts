/** `odradek produce --csv`: produces the rows of CSV files, or of standard input, as JSON objects. */

import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { UserError } from '../../base/user-error.ts';
import type { Producer } from '../../client/producer/producer.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import {
  type CsvOptions,
  type CsvRecord,
  type CsvTable,
  openCsvTable,
} from '../../csv/csv-table.ts';
import type { SchemaTypes } from '../../csv/schema-columns.ts';
import { TextCheck } from '../../csv/text-check.ts';
import type { TopicRules } from '../../csv/topic-rules.ts';
import { printableText, printNote } from '../output.ts';
import { Progress } from '../progress.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { withEscapes } from './record-text.ts';

export type CsvTarget = {
  readonly topic: string;
  /** Returns the record for a row. `key` is undefined if no column is the key. Throws if the row cannot be encoded. */
  recordOf(key: Buffer | null | undefined, value: Buffer): ProducerRecord;
  /** The types of the topic's schemas, or null if rows are produced as JSON. Only a schema can refuse a row. */
  readonly types: SchemaTypes | null;
  /** Creates the topic if it is missing. */
  openProducer(): Promise<Producer>;
  loadRules(): Promise<TopicRules>;
};

type ImportOptions = CsvOptions & { readonly quiet?: boolean | undefined };

/** `name` is what messages call the file. */
type NamedTable = { readonly name: string; readonly table: CsvTable };

/**
 * An upper bound of the bytes of a record for each character of its row: a character takes six in a JSON escape, and
 * may be in both the key and the value.
 */
const BYTES_PER_CHAR_MAX = 16;

/** Validates all files, and only then produces their rows. Returns the producer, which the caller flushes. */
export function produceCsv(
  paths: readonly string[],
  options: ImportOptions,
  target: CsvTarget,
): Promise<Producer> {
  const { delimiter } = options;
  if (delimiter === '') throw new UserError('--delimiter must not be empty');
  const progress = new Progress(false);
  const reading = { ...options, delimiter: delimiter && withEscapes(delimiter) };
  const csv = new CsvImport(reading, target, progress);
  return withTemporaryDirectory(async (directory) => {
    const tables: NamedTable[] = [];
    for (const path of paths.length === 0 ? ['-'] : paths) {
      const name = path === '-' ? 'standard input' : path;
      const copy = join(directory, `${tables.length}.csv`);
      const table = await inFile(name, async () =>
        csv.open(await rereadable(path, copy, options.charset), name),
      );
      tables.push({ name, table });
    }
    const producer = await target.openProducer();
    const rules = await target.loadRules();
    for (const it of tables) await inFile(it.name, () => csv.checkRules(it, rules));
    await csv.produce(tables, producer);
    return producer;
  }).finally(() => progress.clear());
}

class CsvImport {
  private readonly options: ImportOptions;
  private readonly target: CsvTarget;
  private readonly progress: Progress;

  constructor(options: ImportOptions, target: CsvTarget, progress: Progress) {
    this.options = options;
    this.target = target;
    this.progress = progress;
  }

  /** Checks a file by itself and against the schemas, and prints how it is read. */
  async open(path: string, name: string): Promise<CsvTable> {
    const { options, target, progress } = this;
    const table = await openCsvTable(path, options, target.types, (fraction) =>
      progress.update(() => `${name}: checking the rows: ${Math.floor(100 * fraction)} %`),
    );
    if (target.types !== null) {
      const action = `${name}: checking against the schema`;
      await this.forEachRecord(table, rowCounter(progress, action, table.rowCount));
    }
    for (const note of options.quiet === true ? [] : table.notes)
      printNote(`${name}: ${printableText(note)}`);
    return table;
  }

  /** Reads a file once more only if one of its rows may break a rule. */
  async checkRules({ name, table }: NamedTable, rules: TopicRules): Promise<void> {
    const mayBeTooLarge = table.rowCharsMax * BYTES_PER_CHAR_MAX > rules.batchBytesMax;
    if (!mayBeTooLarge && (table.hasAllKeys || !rules.needsKey)) return;
    const action = `${name}: checking against the topic's configs`;
    const countRow = rowCounter(this.progress, action, table.rowCount);
    await this.forEachRecord(table, (record) => {
      rules.check(record);
      countRow();
    });
  }

  async produce(tables: readonly NamedTable[], producer: Producer): Promise<void> {
    const total = tables.reduce((sum, it) => sum + it.table.rowCount, 0);
    const countRow = rowCounter(this.progress, 'producing', total);
    for (const { table } of tables) {
      await table.forEachRecord((row) => {
        producer.append(this.target.topic, this.recordOf(row));
        countRow();
        return producer.isFull ? producer.waitForBufferSpace() : undefined;
      });
    }
  }

  private forEachRecord(table: CsvTable, check: (record: ProducerRecord) => void): Promise<void> {
    return table.forEachRecord((row) => {
      try {
        check(this.recordOf(row));
      } catch (error) {
        throw located(`line ${row.line}`, error);
      }
    });
  }

  private recordOf({ key, json }: CsvRecord): ProducerRecord {
    const keyBytes = key === null ? null : Buffer.from(key);
    const hasKeyColumn = (this.options.keyColumn?.length ?? 0) > 0;
    return this.target.recordOf(hasKeyColumn ? keyBytes : undefined, Buffer.from(json));
  }
}

/** Returns a function that counts one row, and shows the count. */
function rowCounter(progress: Progress, action: string, total: number): () => void {
  let count = 0;
  return () => {
    if (++count % 1000 === 0) progress.update(() => `${action}: ${count} of ${total} rows`);
  };
}

async function inFile<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw located(name, error);
  }
}

function located(place: string, error: unknown): unknown {
  if (!(error instanceof UserError)) return error;
  return new UserError(`${place}: ${printableText(error.message)}`);
}

/** Returns the path of a file that can be read several times. Standard input and pipes are first copied to `copy`. */
async function rereadable(
  path: string,
  copy: string,
  charset: string | undefined,
): Promise<string> {
  try {
    if (path !== '-' && statSync(path).isFile()) return path;
    if (path === '-' && process.stdin.isTTY)
      printNote('enter CSV with a header row; end with Ctrl-D');
    // An endless device must not fill the disk.
    const check = new TextCheck(charset);
    async function* checked(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
      for await (const chunk of chunks) {
        check.add(chunk);
        yield chunk;
      }
    }
    const source = path === '-' ? process.stdin : createReadStream(path);
    await pipeline(checked(source), createWriteStream(copy));
    return copy;
  } catch (error) {
    if (error instanceof UserError) throw error;
    throw new UserError(`cannot read the file: ${(error as Error).message}`);
  }
}
