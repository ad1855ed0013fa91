/** A failed input record with the headers of Java's dead letter queue (KIP-1034). */

import { messageOf } from '../../../base/error-message.ts';
import { BY_KEY, type Header, type Origin, type OutputRecord } from '../message.ts';
import type { FailedRecord } from '../plan/graph.ts';

/**
 * The maximum length of each error header. An error that quotes a large value could otherwise make the dead letter too
 * large to produce.
 */
const TEXT_LENGTH_MAX = 4096;

/**
 * Returns the forms of a dead letter, from the complete one to the smallest. The task sends the first that the topic
 * accepts, because a record that failed for its timestamp or size would fail there too.
 */
export function deadLetters(
  topic: string,
  origin: Origin,
  { timestamp, headers, key, value }: FailedRecord,
  error: unknown,
  wallMs: number,
): OutputRecord[] {
  const details = {
    exception: error instanceof Error ? error.name : typeof error,
    message: messageOf(error),
    stacktrace: (error instanceof Error && error.stack) || '',
    topic: origin.topic,
    partition: String(origin.partition),
    offset: String(origin.offset),
  };
  const added = Object.entries(details).map(([name, text]) => errorHeader(name, text));
  const whole = {
    topic,
    partition: BY_KEY,
    windowBytes: 0,
    key,
    value,
    headers: [...headers, ...added],
  };
  const forms = [
    whole,
    { ...whole, value: null, headers: [...whole.headers, errorHeader('omitted', 'value')] },
    {
      ...whole,
      key: null,
      value: null,
      headers: [...added, errorHeader('omitted', 'key,value,headers')],
    },
  ];
  const times = timestamp < 0 ? [wallMs] : [timestamp, wallMs];
  return forms.flatMap((form) => times.map((it) => ({ ...form, timestamp: it })));
}

function errorHeader(name: string, text: string): Header {
  return { key: `__streams.errors.${name}`, value: Buffer.from(text.slice(0, TEXT_LENGTH_MAX)) };
}
