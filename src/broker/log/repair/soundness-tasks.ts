/** The background work that keeps the logs sound: the checks that readers wait for, the scrubber, and one repair at a time. */
import type { Log } from '../log.ts';
import type { LogStore } from '../state/log-store.ts';
import type { Lane } from '../tasks/task-runner.ts';
import { RequestedChecks } from './requested-checks.ts';
import { Scrubber, type ScrubOptions } from './scrubber.ts';

const NO_SCRUBBING: ScrubOptions = { bytesPerSecond: 0, intervalMs: Infinity };

export class SoundnessTasks {
  readonly checks: RequestedChecks;
  readonly scrubber: Scrubber;
  /** `replication/repair/replica-repairs.ts` starts and drives this lane, because it needs the other replicas. */
  readonly repair: Lane;

  constructor(store: LogStore, logs: ReadonlyMap<string, Log>, scrub: ScrubOptions = NO_SCRUBBING) {
    this.checks = new RequestedChecks(store, logs);
    this.scrubber = new Scrubber(store, logs, scrub);
    this.repair = store.runner.newLane();
  }

  nextDeadlineMs(): number {
    const { isDue, hasEnded } = this.checks;
    return isDue || hasEnded ? 0 : this.scrubber.nextDeadlineMs();
  }

  advance(nowMs: number): void {
    this.checks.hasEnded = false;
    this.scrubber.advance(nowMs);
  }

  close(): void {
    for (const lane of [this.checks.lane, this.scrubber.lane, this.repair]) lane.stop();
  }
}
