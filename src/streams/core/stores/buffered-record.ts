/** A record that waits in the buffer of `suppress` or of a join, in Java's `BufferValue` format. */
import {
  type ByteString,
  ByteStringReader,
  fromByteString,
  int32Bytes,
  int64Bytes,
  sized,
  toByteString,
  utf8Bytes,
  utf8Text,
} from '../byte-string.ts';
import type { Header, Origin } from '../message.ts';

export type BufferedRecord = {
  readonly timestamp: number;
  readonly origin: Pick<Origin, 'topic' | 'partition' | 'offset'>;
  readonly headers: readonly Header[];
  /** The row's value before the first update that was buffered. */
  readonly priorValue: ByteString | null;
  readonly oldValue: ByteString | null;
  readonly newValue: ByteString | null;
  /** The time by which the buffer orders its records. */
  readonly bufferTimeMs: number;
};

const SAME_AS_PRIOR = -2;

export function encodeBufferedRecord(record: BufferedRecord): ByteString {
  const { origin, headers, priorValue, oldValue } = record;
  return [
    int64Bytes(record.timestamp),
    int64Bytes(origin.offset),
    sized(utf8Bytes(origin.topic)),
    int32Bytes(origin.partition),
    int32Bytes(headers.length),
    ...headers.map(({ key, value }) => sized(utf8Bytes(key)) + sized(value && toByteString(value))),
    sized(priorValue),
    oldValue !== null && oldValue === priorValue ? int32Bytes(SAME_AS_PRIOR) : sized(oldValue),
    sized(record.newValue),
    int64Bytes(record.bufferTimeMs),
  ].join('');
}

export function decodeBufferedRecord(bytes: ByteString): BufferedRecord {
  const reader = new ByteStringReader(bytes);
  const timestamp = reader.int64();
  const offset = reader.int64();
  const topic = utf8Text(reader.sized() ?? '');
  const origin = { topic, partition: reader.int32(), offset };
  const headers: Header[] = [];
  for (let left = reader.int32(); left > 0; left--) {
    const key = utf8Text(reader.sized() ?? '');
    const value = reader.sized();
    headers.push({ key, value: value === null ? null : fromByteString(value) });
  }
  const priorValue = reader.sized();
  const oldLength = reader.int32();
  let oldValue = oldLength === SAME_AS_PRIOR ? priorValue : null;
  if (oldLength >= 0) oldValue = reader.take(oldLength);
  const newValue = reader.sized();
  const bufferTimeMs = reader.int64();
  return { timestamp, origin, headers, priorValue, oldValue, newValue, bufferTimeMs };
}

/** Returns the origin of a record that leaves a buffer. */
export function originOf(key: ByteString, { origin, newValue }: BufferedRecord): Origin {
  const value = newValue === null ? null : fromByteString(newValue);
  return { key: fromByteString(key), value, ...origin };
}
