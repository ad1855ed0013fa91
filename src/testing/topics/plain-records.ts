/**
 * Refuses a key or value without a schema id where the test expects a schema. Plain JSON would look like decoded Avro, so the
 * test would pass although the producer has no serializer. The test's own invalid records stay readable.
 */
import { hash } from 'node:crypto';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import { framedPart, type RecordPart } from '../../schema/core/schema-id.ts';

type Parts = Pick<ProducerRecord, 'key' | 'value' | 'headers'>;

/** How often the helpers have produced each record with a plain key or value, by topic and digest. */
export type OwnRecords = Map<string, Map<string, number>>;

export class PlainRecordError extends Error {
  readonly record: FetchedRecord;
  readonly part: RecordPart;

  constructor(record: FetchedRecord, part: RecordPart, producers: readonly string[] = []) {
    const { topic, partition, offset } = record;
    const who = producers.length === 0 ? 'its producer' : `client ${producers.join(' or ')}`;
    super(
      `the ${part} at offset ${offset} of ${topic}-${partition} has no schema id: ` +
        `${who} wrote it without the schema registry's serializer. Set schema to false to read it as it is`,
    );
    this.record = record;
    this.part = part;
  }
}

export function noteOwnRecords(own: OwnRecords, topic: string, records: readonly Parts[]): void {
  const counts = own.get(topic) ?? new Map<string, number>();
  for (const record of records) {
    if (!isPlain(record, 'key') && !isPlain(record, 'value')) continue;
    const digest = digestOf(record);
    counts.set(digest, (counts.get(digest) ?? 0) + 1);
  }
  own.set(topic, counts);
}

/** Throws a `PlainRecordError` for the first record of which `partsOf` names a plain part, unless it is one of `own`. */
export function checkSchemaIds(
  records: readonly FetchedRecord[],
  own: ReadonlyMap<string, number> | undefined,
  partsOf: (record: FetchedRecord) => readonly RecordPart[],
): void {
  const counts = new Map<string, number>();
  for (const record of records) {
    const part = partsOf(record).find((it) => isPlain(record, it));
    if (part === undefined) continue;
    const digest = digestOf(record);
    counts.set(digest, (counts.get(digest) ?? 0) + 1);
    if (counts.get(digest)! > (own?.get(digest) ?? 0)) throw new PlainRecordError(record, part);
  }
}

function isPlain(record: Parts, part: RecordPart): boolean {
  return record[part] !== null && framedPart(record, part) === null;
}

function digestOf({ key, value }: Parts): string {
  return [key, value].map((bytes) => bytes && hash('sha256', bytes, 'base64')).join();
}
