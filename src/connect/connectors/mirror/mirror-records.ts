/** The records of MirrorMaker's internal topics, in the formats that Java's `RemoteClusterUtils` reads. */
import type { TopicPartition } from '../../../client/partition-offsets.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';
import type { Data } from '../../data/data.ts';
import type { Flat, SourceRecord } from '../../data/record.ts';
import { primitiveSchema } from '../../data/schemas.ts';

/** The record at `upstream` in the source partition is at `downstream` in its replica. */
export type OffsetSync = TopicPartition & {
  readonly upstream: number;
  readonly downstream: number;
};

/** A group's committed offset in the source, and its translation. `topic` is the name in the target. */
export type Checkpoint = OffsetSync & { readonly group: string; readonly metadata: string };

export type Entry = { readonly key: Buffer; readonly value: Buffer };

const VERSION = 0;
const BYTES = primitiveSchema('bytes', { optional: true });

export function bytesData(value: Uint8Array | null): Data {
  return { schema: BYTES, value };
}

function write(fields: (writer: WireWriter) => void): Buffer {
  const writer = new WireWriter(64);
  fields(writer);
  return writer.toBuffer();
}

export function encodeOffsetSync({ topic, partition, upstream, downstream }: OffsetSync): Entry {
  const key = write((writer) => {
    writer.string(topic);
    writer.int32(partition);
  });
  return {
    key,
    value: write((writer) => [upstream, downstream].map((offset) => writer.int64(offset))),
  };
}

export function decodeOffsetSync(entry: Entry): OffsetSync {
  const [key, value] = [new WireReader(entry.key), new WireReader(entry.value)];
  return {
    topic: key.string(),
    partition: key.int32(),
    upstream: value.int64(),
    downstream: value.int64(),
  };
}

export function encodeCheckpoint({
  group,
  topic,
  partition,
  upstream,
  downstream,
  metadata,
}: Checkpoint): Entry {
  const key = write((writer) => {
    writer.string(group);
    writer.string(topic);
    writer.int32(partition);
  });
  const value = write((writer) => {
    writer.int16(VERSION);
    writer.int64(upstream);
    writer.int64(downstream);
    writer.string(metadata);
  });
  return { key, value };
}

export function decodeCheckpoint(entry: Entry): Checkpoint {
  const [key, value] = [new WireReader(entry.key), new WireReader(entry.value)];
  const version = value.int16();
  if (version !== VERSION) throw new Error(`unknown checkpoint version ${version}`);
  return {
    ...{ group: key.string(), topic: key.string(), partition: key.int32() },
    ...{ upstream: value.int64(), downstream: value.int64(), metadata: value.string() },
  };
}

export function encodeHeartbeat(
  sourceAlias: string,
  targetAlias: string,
  timestampMs: number,
): Entry {
  const value = write((writer) => {
    writer.int16(VERSION);
    writer.int64(timestampMs);
  });
  return {
    key: write((writer) => [sourceAlias, targetAlias].map((alias) => writer.string(alias))),
    value,
  };
}

/** Returns a record for the only partition of an internal topic. Its source offset is always 0, as in Java. */
export function internalRecord(
  topic: string,
  { key, value }: Entry,
  partition: Flat,
  timestamp: number,
): SourceRecord {
  const position = { partition, offset: { offset: 0 } };
  return {
    topic,
    partition: 0,
    timestamp,
    key: bytesData(key),
    value: bytesData(value),
    headers: [],
    position,
  };
}
