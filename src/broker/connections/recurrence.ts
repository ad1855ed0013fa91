/**
 * Tells a client that reconnects and tries again from one that has finished, for `odradek why`. Neither has a connection
 * between two attempts, so a client counts as retrying only while its attempts keep their pace.
 */
import { clientKindOf } from '../../protocol/client-kind.ts';

/** The history of an event that may repeat, such as an error response to one client id. */
export type Recurrence = {
  /** The connection of the last occurrence. */
  readonly connectionId: number;
  readonly lastAtMs: number;
  /** Connection ids only rise, so a higher one means that the client has connected again. */
  readonly connectionIdMax: number;
  readonly attemptCount: number;
  readonly attemptAtMs: number;
  /** The longest pause between two occurrences. */
  readonly pauseMsMax: number;
};

/** A short-lived program opens several connections too, so those that open within this time are one attempt. */
const ATTEMPT_MS_MIN = 1000;
/** A command that the user has only run again is no retry loop. */
const ATTEMPTS_MIN = 3;
/** Clients double their backoff, and add jitter. */
const PAUSE_GROWTH_MAX = 3;
const PAUSE_MS_MIN = 1000;
/** A longer pause ends a series. It is twice the longest default backoff, which is that of KafkaJS. */
const SERIES_PAUSE_MS_MAX = 60_000;

/** Returns the history after one more occurrence. */
export function recur(
  before: Recurrence | undefined,
  connectionId: number,
  nowMs: number,
): Recurrence {
  const isFirst = before === undefined || nowMs - before.lastAtMs > SERIES_PAUSE_MS_MAX;
  const isAttempt =
    isFirst ||
    (connectionId > before.connectionIdMax && nowMs - before.attemptAtMs >= ATTEMPT_MS_MIN);
  return {
    connectionId,
    lastAtMs: nowMs,
    connectionIdMax: Math.max(connectionId, isFirst ? 0 : before.connectionIdMax),
    attemptCount: isFirst ? 1 : before.attemptCount + Number(isAttempt),
    attemptAtMs: isAttempt ? nowMs : before.attemptAtMs,
    pauseMsMax: isFirst ? 0 : Math.max(before.pauseMsMax, nowMs - before.lastAtMs),
  };
}

/** Returns whether the event has recurred on new connections, and the next attempt is not overdue. */
export function isReconnecting(clientId: string, recurrence: Recurrence, nowMs: number): boolean {
  return recurrence.attemptCount >= ATTEMPTS_MIN && mayReturn(clientId, recurrence, nowMs);
}

/**
 * Returns whether the next occurrence is not overdue. Odradek's commands share one client id and print their own errors,
 * so one without a connection counts as finished, however often it has been run.
 */
export function mayReturn(
  clientId: string,
  { lastAtMs, pauseMsMax }: Pick<Recurrence, 'lastAtMs' | 'pauseMsMax'>,
  nowMs: number,
): boolean {
  if (clientKindOf(clientId) === 'command') return false;
  return nowMs - lastAtMs <= Math.max(PAUSE_MS_MIN, PAUSE_GROWTH_MAX * pauseMsMax);
}
