/** Reads the headers that Spring, Connect, Streams and share groups add to a dead letter. */
import type { RecordHeader } from '../../protocol/records/record-cursor.ts';

/** The headers that name the original topic of a dead letter. */
export const ORIGINAL_TOPIC_HEADERS: readonly string[] = [
  'kafka_dlt-original-topic',
  'kafka_original-topic',
  'x-original-topic',
  '__connect.errors.topic',
  '__streams.errors.topic',
  '__dlq.errors.topic',
];
/** Spring writes these as big-endian integers. The other frameworks write their numbers as text. */
const BINARY_NUMBER = [
  /^(?:kafka_dlt-|kafka_|x-)original-(?:partition|offset|timestamp)$/,
  /^(?:retry_topic-(?:attempts|backoff-timestamp|original-timestamp)|kafka_deliveryAttempt)$/,
];

export type Origin = { readonly topic: string; readonly partition: number | null };

/** Returns the value of one of Spring's binary headers in decimal, and undefined for any other header. */
export function headerNumber({ key, value }: RecordHeader): string | undefined {
  if (value === null || value.length > 8 || !BINARY_NUMBER.some((it) => it.test(key)))
    return undefined;
  // Applications in other languages use the same names for text. No real number begins with a printable character.
  if (value.length === 0 || (value[0]! >= 0x20 && value[0] !== 0xff)) return undefined;
  return String(BigInt.asIntN(8 * value.length, BigInt(`0x${value.toString('hex')}`)));
}

export function withNumberAsText(header: RecordHeader): RecordHeader {
  const number = headerNumber(header);
  return number === undefined ? header : { ...header, value: Buffer.from(number) };
}

/** Returns where a dead letter failed first. Each retry topic appends its own headers after those. */
export function originOf(
  headers: readonly RecordHeader[],
  names: readonly string[] = ORIGINAL_TOPIC_HEADERS,
): Origin | null {
  const topic = headers.find(({ key, value }) => value?.length && names.includes(key));
  if (topic === undefined) return null;
  const name = topic.key.replace(/topic$/, 'partition');
  const header = name === topic.key ? undefined : headers.find(({ key }) => key === name);
  const text = String(header && withNumberAsText(header).value);
  return {
    topic: topic.value!.toString(),
    partition: /^\d{1,9}$/.test(text) ? Number(text) : null,
  };
}

/** Any producer can write a header, so a header alone must not direct a record to a topic such as `_schemas`. */
export function isAllowedOrigin(topic: string): boolean {
  return /^(?!_)[\w.-]{1,249}$/.test(topic);
}
