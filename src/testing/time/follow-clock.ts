/** Makes brokers do the work that has become due after their wall clock has jumped. */
import { sumOf } from '../../base/collections/sums.ts';
import type { Broker } from '../../broker/broker.ts';
import { sleep } from '../../platform/timers.ts';
import type { Deadline } from '../deadline.ts';
import { WAIT_TIMEOUT_MS, withinTimeout } from '../wait.ts';
import {
  type DueWork,
  WATCHES,
  type WatchWork,
  watchFailover,
  watchNewLeaders,
} from './due-work.ts';

export interface ClockFollower {
  readonly broker: Broker | null;
  /** The number of ticks that the broker has run so far. */
  readonly tickCount: number;
  /** False once the broker has stopped or failed. */
  readonly isAlive: boolean;
  /** With `sparesLogs`, only the coordinators react. */
  onClockSet(sparesLogs: boolean): void;
  nextTurn(): Promise<void>;
}

/**
 * The number of consecutive event loop turns without a tick after which brokers count as idle. A response from another
 * broker takes one or two turns, and a new connection takes more.
 */
const QUIET_TURNS = 5;
/** Clients can keep brokers from ever being idle. Replication counts as stuck after this many turns without progress. */
const STUCK_TURNS = 2000;
/** Busy brokers get this many turns to pass on what is not a record, such as a log start offset. */
const SETTLE_TURNS = 50;
/** A coordinator that was loading, or in the middle of a cleanup, misses the first round. The logs need only the second. */
const ROUNDS = 2;
/** A tiered segment is closed, uploaded and deleted twice, and each step waits for the next periodic check. */
const TIERED_ROUNDS = 6;

/**
 * Resolves when all due work is done. Rejects with a `WaitError` if that work has stopped advancing, but not before
 * `timeoutMs`. `brokers` must be one or more brokers of the same cluster, and `findDownIds` returns its other members.
 */
export async function followClock(
  brokers: readonly ClockFollower[],
  timeoutMs: number,
  findDownIds: () => readonly number[] = () => [],
): Promise<void> {
  const wanted = 'the work that is due at the new time';
  const isTiered = brokers.some(({ broker }) => broker?.tier?.hasLogs === true);
  const findBrokers = (): Broker[] =>
    brokers.flatMap(({ isAlive, broker }) => (isAlive && broker !== null ? [broker] : []));
  const watches = [watchFailover(findDownIds), watchNewLeaders(findBrokers), ...WATCHES];
  await withinTimeout(wanted, Math.max(timeoutMs, WAIT_TIMEOUT_MS), async (deadline) => {
    for (let round = 0; round < (isTiered ? TIERED_ROUNDS : ROUNDS); round++) {
      for (const it of brokers) if (it.isAlive) it.onClockSet(round === 0);
      for (const watch of watches) await untilDone(brokers, watch, deadline);
      if (deadline.isAbandoned) return;
    }
    await untilIdle(brokers, () => deadline.noteProgress());
  });
}

/** Waits until each broker has once been without work of this kind, or has stopped. */
async function untilDone(
  brokers: readonly ClockFollower[],
  watch: WatchWork,
  deadline: Deadline,
): Promise<void> {
  const turns = new Turns(brokers);
  for (const follower of brokers) {
    const { broker } = follower;
    const find = watch(broker!);
    let seen: DueWork | null = null;
    // A restore replaces the broker, and with it the work.
    while (follower.isAlive && follower.broker === broker && !deadline.isAbandoned) {
      const work = find();
      if (work === null) break;
      if (work.progress !== seen?.progress) deadline.noteProgress();
      seen = work;
      deadline.state = work.text;
      await turns.next();
      if (turns.isQuiet) await sleep(1);
    }
  }
}

/** Counts the turns of the event loop in which no broker has ticked. */
class Turns {
  private readonly brokers: readonly ClockFollower[];
  private tickCount = -1;
  private quietCount = 0;

  constructor(brokers: readonly ClockFollower[]) {
    this.brokers = brokers;
  }

  get isQuiet(): boolean {
    return this.quietCount >= QUIET_TURNS;
  }

  async next(): Promise<void> {
    const tickCount = sumOf(this.brokers, (broker) => broker.tickCount);
    this.quietCount = tickCount === this.tickCount ? this.quietCount + 1 : 0;
    this.tickCount = tickCount;
    await this.brokers[0]!.nextTurn();
  }
}

/**
 * Resolves when the brokers have stopped ticking. If clients keep them busy, it resolves when the records that the logs
 * have now are committed, however many there are, or when a fault keeps them from being committed.
 */
export async function untilIdle(
  brokers: readonly ClockFollower[],
  onProgress: () => void = () => {},
): Promise<void> {
  const uncommitted = brokers.flatMap(({ broker }) =>
    [...broker!.logs.logs()]
      .filter((log) => log.highWatermark < log.logEndOffset)
      .map((log) => ({ log, endOffset: log.logEndOffset })),
  );
  const turns = new Turns(brokers);
  let lagBefore = -1;
  for (let turnsLeft = 1; turnsLeft > 0 && !turns.isQuiet; turnsLeft--) {
    const lag = sumOf(uncommitted, (it) => Math.max(0, it.endOffset - it.log.highWatermark));
    if (lag !== lagBefore) turnsLeft = lag === 0 ? SETTLE_TURNS : STUCK_TURNS;
    lagBefore = lag;
    onProgress();
    await turns.next();
  }
}
