/** Checks the segments that readers wait for (`LogState.requestCheck`), one at a time and as fast as the disk allows. */
import type { Log } from '../log.ts';
import type { Segment } from '../segments/segment.ts';
import { BackgroundTask } from '../soundness/background-task.ts';
import { verifySegment } from '../soundness/verify-segment.ts';
import type { LogStore } from '../state/log-store.ts';

/** A slice is one read of 256 KiB. */
const SLICES_PER_CALL = 8;

export class RequestedChecks {
  readonly task: BackgroundTask;
  /** Whether a check has ended in this tick. Another tick must follow, which wakes its readers. */
  hasEnded = false;
  private readonly store: LogStore;
  private readonly logs: ReadonlyMap<string, Log>;

  constructor(store: LogStore, logs: ReadonlyMap<string, Log>) {
    this.store = store;
    this.logs = logs;
    this.task = new BackgroundTask(store);
  }

  get isDue(): boolean {
    return this.store.wantedChecks.size > 0 && !this.task.io.isPending;
  }

  advance(): void {
    const { store, task } = this;
    for (let slice = 0; slice < SLICES_PER_CALL && this.isDue; slice++) {
      const [segment, { log, readId }] = store.wantedChecks.entries().next().value!;
      const own = this.logs.get(`${log.topic}-${log.partition}`);
      if (!task.isRunning && own === log) this.start(own, segment);
      task.step();
      if (task.isRunning) continue;
      store.wantedChecks.delete(segment);
      this.hasEnded = true;
      store.coldReads.completed.push({ log, readId });
    }
  }

  private start(log: Log, segment: Segment): void {
    const { task, store } = this;
    function* steps(): ReturnType<typeof verifySegment> {
      const { soundness } = segment;
      const countFindings = (): number => soundness.damage.length + store.rebuiltFileCount;
      const countBefore = countFindings();
      yield* verifySegment(log, segment, task.io);
      // Without this, a reader would suspect the same sound bytes again.
      const isSuspected = store.wantedChecks.get(segment)?.isSuspected === true;
      if (isSuspected && countFindings() === countBefore) soundness.isIrregular = true;
    }
    task.start(log, steps(), () => segment.file.isRetired);
  }
}
