/**
 * The leader's work for each connector: computing its task configs and fencing its earlier tasks. Unlike in Apache
 * Kafka, a connector is never assigned to another worker, so workers never send task
 * configs or fencing requests to each other.
 */

import { type Backoff, backoffMs } from '../../base/backoff.ts';
import type { StoredConnector } from './config-state.ts';
import { truncateTrace } from './status-records.ts';
import type { Effect, LocalInstanceState, WorkerView } from './worker-view.ts';

type Job = Extract<Effect, { type: 'configure' | 'fence' }>;

type Failure = {
  readonly trace: string;
  /** The config position at which the job failed. */
  readonly position: number;
  readonly count: number;
  readonly retryAtMs: number;
};

type LeaderConnectorState = {
  /** Identifies this entry. A restart, a resumption, a new config or a new leadership begins another run. */
  readonly run: number;
  /** Whether the connector's instance has asked for new task configs since their computation last began. */
  isOutdated: boolean;
  /** The config position at which the task configs were last computed. */
  position: number;
  /** The commit record that was current after that computation. Null if the task configs are not known to be right. */
  tasksOffset: number | null;
  isRestarting: boolean;
  failure: Failure | null;
};

const BACKOFF: Backoff = { initialMs: 250, maxMs: 60_000 };

export class LeaderJobs {
  private readonly view: WorkerView;
  private readonly stateByName: Map<string, LeaderConnectorState> = new Map();
  /** At most one job runs for a connector. A job outlives the deletion of its connector and the loss of leadership. */
  private readonly jobByName: Map<
    string,
    { readonly job: Job; readonly led: LeaderConnectorState }
  > = new Map();

  private lastRun = 0;

  constructor(view: WorkerView) {
    this.view = view;
  }

  /** When `reconcile` must be called again to retry a failed job, or Infinity. */
  get nextRetryAtMs(): number {
    let earliest = Infinity;
    for (const name of this.view.unsettled.connectors) {
      const failure = this.stateByName.get(name)?.failure;
      if (failure && !this.jobByName.has(name)) earliest = Math.min(earliest, failure.retryAtMs);
    }
    return earliest;
  }

  /** A connector reports its target state only when its task configs are stored and its earlier tasks have stopped. */
  stateOf(stored: StoredConnector): LocalInstanceState {
    const led = this.stateByName.get(stored.name);
    if (led?.failure) return { state: 'FAILED', trace: led.failure.trace };
    if (led?.tasksOffset !== stored.tasksOffset || !this.isPastBarrier(stored)) {
      return { state: led?.isRestarting ? 'RESTARTING' : 'UNASSIGNED', trace: null };
    }
    const target = this.view.config.targetState(stored.name);
    return { state: target === 'STARTED' ? 'RUNNING' : target, trace: null };
  }

  /** Returns whether only an event can give the leader work for the connector. Valid after `reconcile`. */
  isSettled(name: string): boolean {
    const { config } = this.view;
    const [led, stored] = [this.stateByName.get(name), config.connectors.get(name)];
    if (this.jobByName.has(name)) return false;
    if (led === undefined || stored === undefined) return true;
    return (
      led.failure === null && led.tasksOffset === stored.tasksOffset && this.isPastBarrier(stored)
    );
  }

  /** Returns the run for which a Java connector needs an instance on this worker, or null. Valid after `reconcile`. */
  runOf(name: string): number | null {
    const led = this.stateByName.get(name);
    if (led === undefined || led.failure?.retryAtMs === Infinity) return null;
    return this.view.config.targetState(name) === 'STARTED' || this.jobByName.has(name)
      ? led.run
      : null;
  }

  /** Computes the task configs again, without a restart of the instance that asks for it. */
  onReconfigure(name: string, run: number): void {
    if (this.runOf(name) !== run) return;
    this.stateByName.get(name)!.isOutdated = true;
    this.view.unsettled.add(name);
  }

  /** As in Apache Kafka, a connector whose instance has failed stays FAILED until it is restarted. */
  onInstanceFailed(name: string, run: number, trace: string): void {
    if (this.runOf(name) !== run) return;
    const { position } = this.view.config;
    this.stateByName.get(name)!.failure = {
      trace: truncateTrace(trace),
      position,
      count: 1,
      retryAtMs: Infinity,
    };
    this.view.unsettled.add(name);
  }

  /** Reports the end of a `configure` or `fence` effect. `trace` is null if it succeeded. */
  onFinished(connector: string, trace: string | null, nowMs: number): void {
    const { job, led } = this.jobByName.get(connector)!;
    const { config } = this.view;
    this.jobByName.delete(connector);
    if (led.failure?.retryAtMs === Infinity) return;
    if (trace === null) {
      const stored = config.connectors.get(connector);
      if (job.type === 'configure') led.tasksOffset = stored?.tasksOffset ?? null;
      led.failure = null;
    } else {
      if (job.type === 'configure') led.tasksOffset = null;
      const count = (led.failure?.count ?? 0) + 1;
      const retryAtMs = nowMs + backoffMs(BACKOFF, count);
      led.failure = { trace: truncateTrace(trace), position: config.position, count, retryAtMs };
    }
    led.isRestarting = false;
  }

  reconcile(names: readonly string[], nowMs: number): Effect[] {
    const { config, membership } = this.view;
    const isLeader = membership?.isLeader === true;
    if (!isLeader) this.stateByName.clear();
    const jobs: Job[] = [];
    for (const name of isLeader ? names : []) {
      const stored = config.connectors.get(name);
      if (stored === undefined) {
        this.stateByName.delete(name);
        continue;
      }
      const led = this.refresh(stored);
      if (this.jobByName.has(stored.name) || nowMs < (led.failure?.retryAtMs ?? nowMs)) continue;
      const job = this.nextJob(stored, led);
      if (job === null) led.failure = null;
      else {
        this.jobByName.set(stored.name, { job, led });
        jobs.push(job);
      }
    }
    return jobs;
  }

  /** Returns the connector's entry, or a new one if a record has made its task configs obsolete. */
  private refresh(stored: StoredConnector): LeaderConnectorState {
    const { config } = this.view;
    const led = this.stateByName.get(stored.name);
    const { all, failed } = stored.connectorRestarts;
    const isRestarting =
      led !== undefined && (all >= led.position || failed >= (led.failure?.position ?? Infinity));
    if (led !== undefined && !isRestarting) {
      const isChanged = Math.max(stored.configOffset, stored.resumeOffset) >= led.position;
      const isFailureObsolete = led.failure !== null && !this.hasWork(stored);
      if (!isChanged && !isFailureObsolete) return led;
    }
    const fresh = {
      run: ++this.lastRun,
      isOutdated: false,
      position: config.position,
      tasksOffset: null,
      isRestarting,
      failure: null,
    };
    this.stateByName.set(stored.name, fresh);
    return fresh;
  }

  /** A connector that is not started gets no tasks, but the tasks that it has must match its config. */
  private hasWork(stored: StoredConnector): boolean {
    return this.view.config.targetState(stored.name) === 'STARTED' || stored.tasks.length > 0;
  }

  private nextJob(stored: StoredConnector, led: LeaderConnectorState): Job | null {
    const { config: state } = this.view;
    const { name: connector, config, configOffset, tasksOffset } = stored;
    if (!this.hasWork(stored)) {
      led.tasksOffset = tasksOffset;
      led.isRestarting = false;
      return null;
    }
    if (this.view.classOf(config) === undefined) return null;
    if (led.tasksOffset !== tasksOffset || led.isOutdated) {
      led.isOutdated = false;
      const isStopped = state.targetState(connector) === 'STOPPED';
      return { type: 'configure', connector, config, configOffset, isStopped };
    }
    const needsFencing = this.view.isExactlyOnce(config) && state.needsFencing(stored);
    // Fencing waits for the barrier, so that healthy tasks commit their last transaction.
    if (!needsFencing || stored.tasks.length === 0 || !this.isPastBarrier(stored)) return null;
    const previous = state.taskCountToFence(connector);
    // A single task fences its only predecessor by itself, because both have the same transactional id.
    const taskCount = previous === 1 && stored.tasks.length === 1 ? 0 : previous;
    return { type: 'fence', connector, config, taskCount, tasksOffset };
  }

  private isPastBarrier({ tasksOffset }: StoredConnector): boolean {
    return tasksOffset < (this.view.membership?.barrier ?? 0);
  }
}
