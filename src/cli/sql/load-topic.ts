/** Reads a topic up to its present end into a file, and creates the view through which DuckDB queries it. */

import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DuckDBConnection } from '@duckdb/node-api';
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { committedBatches } from '../../client/consumer/transaction-markers.ts';
import { partitionsWithLeaders, type Range } from '../../client/partition-offsets.ts';
import { TEMPORARY_VARIABLE } from '../../platform/files/temporary-files.ts';
import { RecordFile } from '../../sql/record-file.ts';
import type { LoadedTopic } from '../../sql/run-query.ts';
import { topicViewSql } from '../../sql/topic-view.ts';
import { printableText, printNote } from '../output.ts';
import { consume } from '../records/consume-loop.ts';
import { findBounds, type Start } from '../records/consume-start.ts';
import type { Encoding } from '../records/record-text.ts';
import type { SchemaRecords } from '../records/schema-records.ts';

export type LoadOptions = {
  readonly start: Start;
  readonly isCommittedOnly: boolean;
  readonly encoding: Encoding;
  /** Decodes records with their schemas. It is null without `--schema`. */
  readonly schemas: SchemaRecords | null;
};

/** A poll can return so many small records that the garbage collector would copy them while they wait. */
const SLICE_RECORDS = 1000;

export async function loadTopic(
  client: Client,
  connection: DuckDBConnection,
  topic: string,
  directory: string,
  reading: LoadOptions,
): Promise<LoadedTopic> {
  // Not every topic name is a valid file name.
  const path = join(directory, `${randomUUID()}.parquet`);
  const file = new RecordFile((bytes) => appendTo(path, bytes), reading.encoding);
  await copyRecords(client, topic, file, reading);
  file.finish();
  const { sql, columns, renamed } = topicViewSql(topic, path, file.shape);
  await connection.run(sql);
  const renames = Array.from(
    renamed,
    ([from, to]) => `the values have a field ${from}, so the other column of that name is ${to}`,
  );
  for (const note of [...file.notes(reading.schemas !== null), ...renames])
    printNote(`${topic}: ${printableText(note)}`);
  return {
    columns,
    keepTimesAsText: async () => {
      const hasTimes = file.shape.keepTimesAsText();
      if (hasTimes) await connection.run(topicViewSql(topic, path, file.shape).sql);
      return hasTimes;
    },
  };
}

async function copyRecords(
  client: Client,
  topic: string,
  file: RecordFile,
  { start, isCommittedOnly, schemas }: LoadOptions,
): Promise<void> {
  const partitions = partitionsWithLeaders(await client.getTopic(topic, false));
  const bounds = await findBounds(client, partitions, start, isCommittedOnly);
  const offsetCount = [...bounds.values()].reduce((sum, it) => sum + it.end - it.start, 0);
  // Producers set the timestamps, so older records can follow the first one of `--since`.
  const isWanted = ({ timestamp }: FetchedRecord): boolean =>
    start.kind !== 'time' || timestamp >= start.timestampMs || timestamp < 0;
  const append = (record: FetchedRecord): string => {
    const decoded = schemas?.decode(record) ?? record;
    file.append(decoded, decoded.value === record.value ? undefined : schemas?.valueTypeOf(record));
    return '';
  };
  const unstable = new Map<number, Range>();
  await consume(client, {
    topics: { names: [topic], patterns: [] },
    waitsForTopics: false,
    partitions: null,
    start,
    endsAtEnd: true,
    group: null,
    maxRecords: Infinity,
    idleMsMax: Infinity,
    isCommittedOnly,
    onUnstable(ranges) {
      for (const range of ranges) unstable.set(range.partition, range);
    },
    isWanted,
    sliceRecords: SLICE_RECORDS,
    prepare: async (records) => schemas?.load(records),
    print: append,
    progressText: (count) => `reading ${topic}: ${count} of about ${offsetCount} records`,
  });
  for (const range of unstable.values()) {
    for await (const batch of committedBatches(client, range)) {
      const records = batch.records().filter(isWanted);
      await schemas?.load(records);
      records.forEach(append);
    }
  }
}

function appendTo(path: string, bytes: Buffer): void {
  try {
    appendFileSync(path, bytes);
  } catch (error) {
    throw new UserError(
      'cannot copy the records to the temporary directory; ' +
        `set ${TEMPORARY_VARIABLE} to one with enough space: ${(error as Error).message}`,
    );
  }
}
