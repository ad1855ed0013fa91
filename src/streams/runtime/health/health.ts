/** Derives the state of an instance, and tells its logger and its listeners what changes. */

import { messageOf } from '../../../base/error-message.ts';
import { clearInterval, nowMs, setInterval } from '../../../platform/real-time.ts';
import type { InstanceState, InstanceStatus } from '../../api/running-application.ts';
import { isRestored, lagOf, type Replica } from '../changelog-reader.ts';
import type { Settings } from '../settings.ts';
import type { TaskSet } from '../task-set.ts';
import { LateWarnings } from './late-warnings.ts';
import { measureMemory, memoryWarning } from './memory-warning.ts';
import { type FetchProgress, OutageDetector } from './outage-detector.ts';

/** What the main loop is doing. */
export type Phase = 'rebalancing' | 'processing' | 'recovering' | 'closed' | 'failed';

/** The facts about an instance that determine its state. */
export type Observed = {
  readonly phase: Phase;
  readonly lastError: string | null;
  readonly isPaused: boolean;
  readonly tasks: TaskSet;
  readonly membership: { readonly idleReason: string | null };
  fetchProgress(): FetchProgress[];
  probe(): Promise<unknown>;
};

/** How often an instance that fetches nothing checks that the cluster responds. */
const PROBE_INTERVAL_MS = 2000;
const CHECK_INTERVAL_MS = 500;
const MEMORY_CHECK_INTERVAL_MS = 2000;
const MEMORY_WARNING_INTERVAL_MS = 60_000;

export type StoreSize = {
  readonly task: string;
  readonly store: string;
  readonly storage: 'memory' | 'disk';
  readonly bytes: number;
};

export class Health {
  readonly outages: OutageDetector = new OutageDetector();
  readonly late: LateWarnings;
  private readonly instance: Observed;
  private readonly settings: Settings;
  private timer: NodeJS.Timeout | null = null;
  private probeDueMs = 0;
  private memoryDueMs = 0;
  private reportedState: InstanceState | null = null;
  /** The count of restored records that the listener has been told, or Infinity once the restore has ended. */
  private readonly reportedByReplica: WeakMap<Replica, number> = new WeakMap();

  constructor(instance: Observed, settings: Settings) {
    this.instance = instance;
    this.settings = settings;
    this.late = new LateWarnings((message) => settings.logger.warn(message));
  }

  get current(): Omit<InstanceStatus, 'tasks'> {
    const { phase, lastError, isPaused, tasks, membership } = this.instance;
    const { outage } = this.outages;
    if (phase === 'closed') return { state: phase, error: null };
    if (phase === 'failed' || phase === 'recovering') return { state: phase, error: lastError };
    if (outage !== null) return { state: 'recovering', error: outage };
    if (phase === 'rebalancing') return { state: phase, error: null };
    if (membership.idleReason !== null) return { state: 'waiting', error: membership.idleReason };
    if (tasks.isRestoring) return { state: 'restoring', error: null };
    return { state: isPaused ? 'paused' : 'running', error: null };
  }

  storeSizes(): StoreSize[] {
    const byDefault = this.settings.stateDir === undefined ? 'memory' : 'disk';
    return [...this.instance.tasks.hostedById.values()].flatMap(({ id: task, replica }) =>
      [...(replica?.state.storeByPlan.keys() ?? [])].map((plan) => {
        const storage = plan.settings?.storage ?? byDefault;
        return { task, store: plan.name, storage, bytes: replica!.state.sizeBytesOf(plan) };
      }),
    );
  }

  /** Starts the periodic check, which also runs while the main loop waits for the cluster. */
  start(): void {
    this.timer = setInterval(() => this.check(), CHECK_INTERVAL_MS);
  }

  close(): void {
    if (this.timer !== null) clearInterval(this.timer);
    this.late.flush(true);
  }

  /** Calls the listeners if the state or a restore has changed. */
  report(): void {
    const { onStateChange, onRestore } = this.settings;
    if (onRestore !== undefined) this.reportRestores(onRestore);
    if (onStateChange === undefined) return;
    const { state, error } = this.current;
    const previous = this.reportedState;
    this.reportedState = state;
    if (state !== previous)
      this.guard('onStateChange', () => onStateChange({ state, previous, error }));
  }

  /** Runs a callback of the application whose failure must not stop the instance. */
  guard(name: string, callback: () => unknown): void {
    new Promise((resolve) => resolve(callback())).catch((error: unknown) =>
      this.settings.logger.warn(`${name} failed: ${messageOf(error)}`),
    );
  }

  private check(): void {
    const { outages, settings } = this;
    const hadOutage = outages.outage !== null;
    outages.check(this.instance.fetchProgress());
    if (outages.needsProbe && nowMs() >= this.probeDueMs) {
      this.probeDueMs = nowMs() + PROBE_INTERVAL_MS;
      void outages.probe(this.instance.probe());
    }
    if (outages.outage !== null && !hadOutage) settings.logger.warn(outages.outage);
    if (outages.outage === null && hadOutage) settings.logger.info('the cluster responds again');
    this.late.flush();
    if (nowMs() >= this.memoryDueMs) this.checkMemory();
    this.report();
  }

  private checkMemory(): void {
    const inMemory = this.storeSizes().filter((it) => it.storage === 'memory');
    const warning = memoryWarning(
      measureMemory(),
      inMemory.reduce((sum, it) => sum + it.bytes, 0),
    );
    this.memoryDueMs =
      nowMs() + (warning === null ? MEMORY_CHECK_INTERVAL_MS : MEMORY_WARNING_INTERVAL_MS);
    if (warning !== null) this.settings.logger.warn(warning);
  }

  private reportRestores(listener: NonNullable<Settings['onRestore']>): void {
    for (const { id, role, replica } of this.instance.tasks.hostedById.values()) {
      if (!replica?.changelogs.length || role === 'standby' || role === 'warmup') continue;
      const restored = replica.restoredCount;
      const isDone = isRestored(replica);
      const progress = isDone ? Infinity : restored;
      if (progress <= (this.reportedByReplica.get(replica) ?? -1)) continue;
      this.reportedByReplica.set(replica, progress);
      const remaining = isDone ? 0 : lagOf(replica);
      this.guard('onRestore', () => listener({ task: id, restored, remaining, isDone }));
    }
  }
}
