/** Selects the transactions that may explain a failed test. Each is one finding, whatever it blocks. */
import { isInternalTopic } from '../../../base/internal-topics.ts';
import type { ClusterFacts } from '../why/node-facts.ts';
import { STALL_THRESHOLD_MS } from '../why/stalled-consumer-reasons.ts';
import type { TransactionFacts } from '../why/why-view.ts';
import type { Abort } from './aborted-transactions.ts';
import type { TransactionTimeoutEvent } from './client-events.ts';
import { isHandledError } from './last-errors.ts';
import type { UncommittedRecord } from './uncommitted-records.ts';

/** Kafka Streams commits every 100 ms with exactly-once semantics, and a hand-written service after each batch. */
const OPEN_MS_MIN = 1000;

type Context = {
  readonly uncommitted: readonly UncommittedRecord[];
  readonly isWait: boolean;
  readonly awaited: string | undefined;
};

/** A transaction that holds back the awaited topic counts at once, and one that holds up no known work only after a while. */
export function openTransactions(
  facts: ClusterFacts | null,
  { uncommitted, isWait, awaited }: Context,
): TransactionFacts[] {
  const msMin = isWait || uncommitted.length > 0 ? OPEN_MS_MIN : STALL_THRESHOLD_MS;
  return (facts?.nodes ?? [])
    .flatMap((it) => it.transactions)
    .filter(({ state }) => state === 'Ongoing')
    .filter((it) => (it.openMs ?? 0) >= msMin || it.partitions.some((it) => it.topic === awaited));
}

export function hasOffsets({ partitions }: TransactionFacts): boolean {
  return partitions.some(({ topic }) => isInternalTopic(topic));
}

export function topicsOf({ partitions }: TransactionFacts): string[] {
  return [...new Set(partitions.map(({ topic }) => topic))].filter((it) => !isInternalTopic(it));
}

/** Tests abort on purpose, and so does a service in a rebalance. Such an abort counts only if it has left its input behind. */
export function isSuspect(abort: Abort, { uncommitted, awaited }: Context): boolean {
  if (abort.error !== null && !isHandledError(abort.error.errorCode)) return true;
  return abort.topics.includes(awaited ?? '') || uncommitted.some((it) => isInputOf(it, abort));
}

/** Tests also abandon transactions on purpose. Outside a wait, one counts only if it was to commit a group's input. */
export function isSuspectTimeout(
  { topics, hasOffsets, startedAtMs: wallMs }: TransactionTimeoutEvent,
  { uncommitted, isWait, awaited }: Context,
): boolean {
  if (topics.includes(awaited ?? '')) return true;
  return (isWait || hasOffsets) && uncommitted.some((it) => isInputOf(it, { wallMs }));
}

/** Returns whether a group held a record at that moment of a transaction. */
export function isInputOf(
  { firstAtMs, leftAtMs }: UncommittedRecord,
  { wallMs }: Pick<Abort, 'wallMs'>,
): boolean {
  return firstAtMs <= wallMs && wallMs <= (leftAtMs ?? Infinity);
}
