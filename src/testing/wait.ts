/** Polls for a condition until a timeout. The timeout error describes the last state that was seen. */
import { withoutCommands } from '../base/text/workflow-commands.ts';
import { keepProcessAlive } from '../platform/process/keep-process-alive.ts';
import { nowMs } from '../platform/real-time.ts';
import { sleep } from '../platform/timers.ts';
import type { OptionTypes } from '../start/option-validation.ts';
import { Deadline, TIMED_OUT } from './deadline.ts';

/** The options of every test helper that waits. */
export type WaitOptions = {
  /**
   * How long to wait, in ms. Default: the `timeoutMs` option of the broker, or 4000, which is just below the default
   * timeout of most test runners.
   */
  readonly timeoutMs?: number;
};

/** Thrown when a test helper times out. The message says what it waited for, what it found instead, and the possible causes. */
export class WaitError extends Error {
  constructor(message: string) {
    // A test runner prints the message, which has the names of groups and clients.
    super(withoutCommands(message));
    this.name = 'WaitError';
  }
}

/** Reports the state of an operation that has reached its deadline. The caller of a helper gets a `WaitError`. */
export class NotReadyError extends Error {}

/**
 * The result of one poll: the awaited value, or a description of the current state. `lastsMs` says that the result stays
 * the same for so long, unless the watched topic or group changes.
 */
export type PollResult<Thing> =
  | { readonly found: Thing }
  | { readonly instead: string; readonly lastsMs?: number };

/** One topic, or one group with the topics that it reads. */
export type Watched = { readonly topic?: string | undefined; readonly group?: string | undefined };

export type ChangeQuery = Watched & {
  readonly since?: string | undefined;
  readonly timeoutMs?: number;
};

/** Resolves to the version of the watched state, as soon as it differs from `since`, or else after `timeoutMs`. */
export type AwaitChange = (query: ChangeQuery) => Promise<string>;

/** The time between two polls. Its argument is how long the last result lasts. */
type Pause = (lastsMs: number) => Promise<void>;

/** What a failed wait asks the broker. `told` has the ids of the findings that its message already has. */
export type CauseQuery = {
  readonly topic?: string | undefined;
  readonly group?: string | undefined;
  readonly told?: readonly string[] | undefined;
};

/** Returns a line for each possible cause of a failed wait. */
export type FindCauses = (query: CauseQuery) => Promise<readonly string[]>;

/** The number of findings in the error of a wait. */
export const WAIT_FINDINGS_MAX = 3;
export const WAIT_OPTION_TYPES: OptionTypes<WaitOptions> = { timeoutMs: 'number' };
export const WAIT_TIMEOUT_MS = 4000;
/** The default timeout for creating topics with their initial records. */
export const SEED_TIMEOUT_MS = 30_000;
export const POLL_INTERVAL_MS = 10;
/**
 * A wait also polls without a change, to notice what no version covers, such as a lost connection. The pause is so long
 * that those polls take 1 % of the time.
 */
const UNCHANGED_PAUSE = { pollFactor: 100, minMs: 1000, maxMs: 30_000 } as const;
const NO_RESPONSE = 'the brokers did not respond';

/**
 * Polls `look` until it finds a value, and resolves to that value. Rejects with a `WaitError` after `timeoutMs`. The
 * error message names `wanted`, such as `2 records in orders`, and ends with the explanation that `why` returns.
 */
export function waitFor<Thing>(
  wanted: string,
  timeoutMs: number,
  look: (deadline: Deadline) => Promise<PollResult<Thing>>,
  { why = async () => '', pause }: { why?: () => Promise<string>; pause?: Pause } = {},
): Promise<Thing> {
  return keepProcessAlive(pollUntil(wanted, timeoutMs, look, why, pause));
}

/** Returns the pause of one wait, which lasts until the watched state changes. Without a version, the wait polls. */
export function untilChanged(awaitChange: AwaitChange, watched: Watched): Pause {
  let version: string | undefined;
  /** The version from before the last poll. */
  let since: string | undefined;
  let isFirst = true;
  let polledAtMs = nowMs();
  const update = async (timeoutMs: number): Promise<void> => {
    version = await awaitChange({ ...watched, since, timeoutMs }).catch(() => undefined);
  };
  return async (lastsMs) => {
    // The wait goes on meanwhile, because the testing API of another process may have to load first.
    if (isFirst) void update(0);
    isFirst = false;
    const { pollFactor, minMs, maxMs } = UNCHANGED_PAUSE;
    const pauseMs = Math.max(pollFactor * (nowMs() - polledAtMs), minMs);
    await sleep(POLL_INTERVAL_MS);
    const restMs = Math.ceil(Math.min(lastsMs - POLL_INTERVAL_MS, pauseMs, maxMs));
    if (since !== undefined && restMs > 0) await update(restMs);
    since = version;
    polledAtMs = nowMs();
  };
}

/**
 * Runs `work` once, and rejects with a `WaitError` if it has not finished at the timeout. The work reports its own
 * timeout with a `NotReadyError`.
 */
export async function withinTimeout<Result>(
  wanted: string,
  timeoutMs: number,
  work: (deadline: Deadline) => Promise<Result>,
): Promise<Result> {
  checkTimeout(timeoutMs);
  const deadline = new Deadline(timeoutMs);
  const result = await deadline.race(work(deadline)).catch((error: unknown) => {
    throw error instanceof NotReadyError ? waitError(wanted, timeoutMs, error.message) : error;
  });
  if (result === TIMED_OUT) throw waitError(wanted, timeoutMs, deadline.state ?? NO_RESPONSE);
  return result;
}

/** Returns the result of a wait. If it times out, its error ends with the possible causes. */
export async function withCauses<Result>(
  waiting: Promise<Result>,
  findCauses: FindCauses,
  query: CauseQuery = {},
): Promise<Result> {
  try {
    return await waiting;
  } catch (error) {
    if (!(error instanceof WaitError)) throw error;
    throw new WaitError(`${error.message}${causesText(await findCauses(query).catch(() => []))}`);
  }
}

/** Returns the end of an error message or a failure report. */
export function causesText(lines: readonly string[]): string {
  return lines.length === 0 ? '' : ['\nPossible causes:', ...lines].join('\n  ');
}

/** Polls `look` until it finds a value. Throws a `NotReadyError` with the last state if the deadline passes first. */
export async function poll<Thing>(
  deadline: Deadline,
  look: (deadline: Deadline) => Promise<PollResult<Thing>>,
  pause: Pause = () => sleep(POLL_INTERVAL_MS),
): Promise<Thing> {
  for (;;) {
    // The last poll starts after the deadline, because on a busy machine the condition may have come true since the
    // previous one.
    const isLast = deadline.remainingMs === 0;
    const seen = await look(deadline);
    if ('found' in seen) return seen.found;
    if (isLast || deadline.isAbandoned) throw new NotReadyError(seen.instead);
    await pause(Math.min(seen.lastsMs ?? 0, deadline.remainingMs));
  }
}

/** Throws a `TypeError` unless `timeoutMs` is a non-negative number. A JavaScript caller can pass any type. */
export function checkTimeout(timeoutMs: number): void {
  if (typeof timeoutMs === 'number' && timeoutMs >= 0) return;
  throw new TypeError(`timeoutMs must be a non-negative number, not ${String(timeoutMs)}`);
}

/** Throws a `RangeError` unless `count` is undefined or a non-negative integer. */
export function checkCount(name: string, count: number | undefined): void {
  if (count === undefined || (Number.isInteger(count) && count >= 0)) return;
  throw new RangeError(`${name} must be a non-negative integer, not ${count}`);
}

async function pollUntil<Thing>(
  wanted: string,
  timeoutMs: number,
  look: (deadline: Deadline) => Promise<PollResult<Thing>>,
  why: () => Promise<string>,
  pause: Pause | undefined,
): Promise<Thing> {
  checkTimeout(timeoutMs);
  const deadline = new Deadline(timeoutMs);
  let lastState = NO_RESPONSE;
  const lookAndNote = async (): Promise<PollResult<Thing>> => {
    const seen = await look(deadline);
    if ('instead' in seen) lastState = seen.instead;
    return seen;
  };
  try {
    const found = await deadline.race(poll(deadline, lookAndNote, pause));
    if (found !== TIMED_OUT) return found;
  } catch (error) {
    if (!(error instanceof NotReadyError)) throw error;
  }
  throw waitError(wanted, timeoutMs, `${lastState}${await why()}`);
}

export function waitError(wanted: string, timeoutMs: number, state: string): WaitError {
  return new WaitError(`waited ${timeoutMs} ms for ${wanted}: ${state}`);
}
