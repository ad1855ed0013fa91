import type { ProduceResponse } from '../../protocol/generated/produce.ts';
import { durationText } from '../core/why/formatting.ts';
import type { ProducedPartition } from '../handlers/records/append-records.ts';
import type { LocatedError } from './response-errors.ts';

/** Says how the first refused timestamp of a partition relates to the broker's clock, or else returns the error's message. */
export function describeTimestampRefusal(
  { responses }: ProduceResponse,
  error: LocatedError,
): string | null {
  const partition: ProducedPartition | undefined = responses
    .find(({ name, topicId }) => name === error.topic && topicId === error.topicId)
    ?.partitionResponses.find(({ index }) => index === error.partition);
  if (partition?.timestampRefusal === undefined) return error.message;
  const { timestamp, wallMs, limitMs } = partition.timestampRefusal;
  const [verdict, side] = timestamp < wallMs ? ['old', 'before'] : ['new', 'after'];
  const distance = durationText(Math.abs(timestamp - wallMs));
  const allowed = durationText(limitMs);
  const clock = `the broker's time of ${new Date(wallMs).toISOString()}`;
  return `${timestamp} is too ${verdict}, ${distance} ${side} ${clock}; message.timestamp.${side}.max.ms allows ${allowed}`;
}
