/** A failed input record with the headers of Java's dead letter queue (KIP-1034). */
import { messageOf } from '../../../base/error-message.ts';
import { BY_KEY, type Header, type Origin, type OutputRecord } from '../message.ts';

/**
 * The maximum length of each error header. An error that quotes a large value could otherwise make the dead letter too
 * large to produce.
 */
const TEXT_LENGTH_MAX = 4096;

export function deadLetter(
  topic: string,
  origin: Origin,
  { timestamp, headers }: { readonly timestamp: number; readonly headers: readonly Header[] },
  error: unknown,
): OutputRecord {
  const details = {
    exception: error instanceof Error ? error.name : typeof error,
    message: messageOf(error),
    stacktrace: (error instanceof Error && error.stack) || '',
    topic: origin.topic,
    partition: String(origin.partition),
    offset: String(origin.offset),
  };
  const added = Object.entries(details).map(([name, text]) => ({
    key: `__streams.errors.${name}`,
    value: Buffer.from(text.slice(0, TEXT_LENGTH_MAX)),
  }));
  const { key, value } = origin;
  const all = [...headers, ...added];
  return { topic, partition: BY_KEY, windowBytes: 0, key, value, timestamp, headers: all };
}
