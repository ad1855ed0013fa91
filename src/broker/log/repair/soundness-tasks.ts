/** The background work that keeps the logs sound: the checks that readers wait for, the scrubber, and one repair at a time. */
import type { Log } from '../log.ts';
import { BackgroundTask } from '../soundness/background-task.ts';
import type { LogStore } from '../state/log-store.ts';
import { RequestedChecks } from './requested-checks.ts';
import { Scrubber, type ScrubOptions } from './scrubber.ts';

const NO_SCRUBBING: ScrubOptions = { bytesPerSecond: 0, intervalMs: Infinity };

export class SoundnessTasks {
  readonly checks: RequestedChecks;
  readonly scrubber: Scrubber;
  /** `replication/repair/replica-repairs.ts` starts and drives this task, because it needs the other replicas. */
  readonly repair: BackgroundTask;
  private readonly store: LogStore;
  private readonly tasks: readonly BackgroundTask[];

  constructor(store: LogStore, logs: ReadonlyMap<string, Log>, scrub: ScrubOptions = NO_SCRUBBING) {
    this.store = store;
    this.checks = new RequestedChecks(store, logs);
    this.scrubber = new Scrubber(store, logs, scrub);
    this.repair = new BackgroundTask(store);
    this.tasks = [this.checks.task, this.scrubber.task, this.repair];
  }

  /** Handles a disk completion. Returns false if no task waits for it. */
  onCompleted(id: number, sizeBytes: number, error: Error | null): boolean {
    for (const { io } of this.tasks) if (io.onCompleted(id, sizeBytes, error)) return true;
    return false;
  }

  get pendingIoCount(): number {
    return this.tasks.filter(({ io }) => io.isPending).length + this.store.wantedChecks.size;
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
    for (const task of this.tasks) task.stop();
  }
}
