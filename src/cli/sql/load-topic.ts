/** Reads a topic up to its present end into a file, and creates the view through which DuckDB queries it. */

import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DuckDBConnection } from '@duckdb/node-api';
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import { partitionsWithLeaders } from '../../client/partition-offsets.ts';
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
  const { start, isCommittedOnly, schemas } = reading;
  const partitions = partitionsWithLeaders(await client.getTopic(topic, false));
  const bounds = await findBounds(client, partitions, start, isCommittedOnly);
  const offsetCount = [...bounds.values()].reduce((sum, it) => sum + it.end - it.start, 0);
  // Not every topic name is a valid file name.
  const path = join(directory, `${randomUUID()}.parquet`);
  const file = new RecordFile((bytes) => appendTo(path, bytes), reading.encoding);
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
    // Producers set the timestamps, so older records can follow the first one of `--since`.
    ...(start.kind === 'time' && {
      isWanted: ({ timestamp }) => timestamp >= start.timestampMs || timestamp < 0,
    }),
    sliceRecords: SLICE_RECORDS,
    prepare: async (records) => schemas?.load(records),
    print(record) {
      const decoded = schemas?.decode(record) ?? record;
      file.append(
        decoded,
        decoded.value === record.value ? undefined : schemas?.valueTypeOf(record),
      );
      return '';
    },
    progressText: (count) => `reading ${topic}: ${count} of about ${offsetCount} records`,
  });
  file.finish();
  const { sql, renamed } = topicViewSql(topic, path, file.shape);
  await connection.run(sql);
  const renames = Array.from(
    renamed,
    ([from, to]) => `the values have a field ${from}, so the other column of that name is ${to}`,
  );
  for (const note of [...file.notes(schemas !== null), ...renames])
    printNote(`${topic}: ${printableText(note)}`);
  return {
    keepTimesAsText: async () => {
      const hasTimes = file.shape.keepTimesAsText();
      if (hasTimes) await connection.run(topicViewSql(topic, path, file.shape).sql);
      return hasTimes;
    },
  };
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
