import type { ProduceResponse } from '../../protocol/generated/produce.ts';
import { durationText } from '../core/why/formatting.ts';
import type { LocatedError } from './response-errors.ts';

/** Matches Kafka's record error, which is the only place where a response has the refused timestamp. */
const OUT_OF_RANGE = /^Timestamp (\S+) .* within \[(\S+), (\S+)\]$/;

/** Says how the first refused timestamp of a partition relates to the broker's clock, or else returns the error's message. */
export function describeTimestampRefusal(
  { responses }: ProduceResponse,
  error: LocatedError,
  wallMs: number,
): string | null {
  const match = responses
    .find(({ name, topicId }) => name === error.topic && topicId === error.topicId)
    ?.partitionResponses.find(({ index }) => index === error.partition)
    ?.recordErrors.find((it) => OUT_OF_RANGE.test(it.batchIndexErrorMessage ?? ''))
    ?.batchIndexErrorMessage?.match(OUT_OF_RANGE);
  if (!match) return error.message;
  const timestamp = Number(match[1]);
  const [verdict, side, boundMs] =
    timestamp < Number(match[2]) ? ['old', 'before', match[2]] : ['new', 'after', match[3]];
  const distance = durationText(Math.abs(timestamp - wallMs));
  const allowed = durationText(Math.abs(Number(boundMs) - wallMs));
  const clock = `the broker's time of ${new Date(wallMs).toISOString()}`;
  return `${timestamp} is too ${verdict}, ${distance} ${side} ${clock}; message.timestamp.${side}.max.ms allows ${allowed}`;
}
