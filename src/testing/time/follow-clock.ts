/** Makes brokers do the work that has become due after their wall clock has jumped. */

export interface ClockFollower {
  /** The number of ticks that the broker has run so far. */
  readonly tickCount: number;
  /** Whether retention or another pass over the logs has started and not ended. */
  readonly isInPass: boolean;
  onClockSet(): void;
  nextTurn(): Promise<void>;
}

const TURNS_MAX = 2000;
/** Retention takes a few turns for each partition. This limit only ends the wait for a disk that a fault has stalled. */
const PASS_TURNS_MAX = 100_000;
/**
 * The number of consecutive event loop turns without a tick after which brokers count as idle. A response from another
 * broker takes one or two turns, and a new connection takes more.
 */
const QUIET_TURNS = 5;

/** Resolves when all due work is done. `brokers` must be one or more brokers of the same cluster. */
export async function followClock(brokers: readonly ClockFollower[]): Promise<void> {
  // Two rounds: old segments are deleted only after their successors have been flushed, which the first round triggers.
  for (let round = 0; round < 2; round++) {
    for (const broker of brokers) broker.onClockSet();
    await untilIdle(brokers);
  }
}

/** Resolves when the brokers have stopped ticking, or after a bounded number of turns if clients keep them busy. */
export async function untilIdle(brokers: readonly ClockFollower[]): Promise<void> {
  let seen = -1;
  let quietTurns = 0;
  let turns = 0;
  let passTurns = 0;
  while (turns < TURNS_MAX && passTurns < PASS_TURNS_MAX && quietTurns < QUIET_TURNS) {
    if (brokers.some(({ isInPass }) => isInPass)) passTurns++;
    else turns++;
    const tickCount = brokers.reduce((sum, broker) => sum + broker.tickCount, 0);
    quietTurns = tickCount === seen ? quietTurns + 1 : 0;
    seen = tickCount;
    await brokers[0]!.nextTurn();
  }
}
