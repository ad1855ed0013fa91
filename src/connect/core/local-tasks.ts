/** The tasks on this worker: which to start, stop, pause and resume so that they match the config and the assignment. */
import type { StoredConnector } from './config-state.ts';
import { truncateTrace } from './status-records.ts';
import { parseTaskId, type TaskId } from './task-id.ts';
import type { Effect, LocalInstanceState, WorkerView } from './worker-view.ts';

type LocalTask = {
  /** The commit record that the task's config came from. */
  readonly tasksOffset: number;
  /** The config position at which the task started. A restart request at or after it applies to the task. */
  readonly startPosition: number;
  /** The config position at which the task failed, or Infinity. */
  failurePosition: number;
  /** The group's generation in which the task failed because it was fenced, or Infinity. */
  fencedGeneration: number;
  /** Whether the task replaces one that was fenced. If it is fenced too, the cause persists, so it stays FAILED. */
  readonly replacesFenced: boolean;
  isPaused: boolean;
  own: LocalInstanceState;
};

const UNASSIGNED: LocalInstanceState = { state: 'UNASSIGNED', trace: null };
const RESTARTING: LocalInstanceState = { state: 'RESTARTING', trace: null };

export class LocalTasks {
  private readonly view: WorkerView;
  private readonly taskById: Map<TaskId, LocalTask> = new Map();
  /** The tasks that are stopped in order to start again. */
  private readonly restarting: Set<TaskId> = new Set();
  /** The restarting tasks that were fenced. */
  private readonly fenced: Set<TaskId> = new Set();
  private readonly stopping: Set<TaskId> = new Set();
  /** The tasks that have failed because they were fenced, and are not stopping yet. */
  private readonly awaitingRebalance: Set<TaskId> = new Set();

  constructor(view: WorkerView) {
    this.view = view;
  }

  /** Whether a task has been told to stop and may still be running. */
  get isStopping(): boolean {
    return this.stopping.size > 0;
  }

  /**
   * Whether a fenced task waits for a rebalance. Either this worker is a zombie, or a zombie that was starting the task
   * has fenced its rightful successor. Only the group knows which, so the task restarts if it is assigned here again.
   */
  get hasFencedTask(): boolean {
    return this.awaitingRebalance.size > 0;
  }

  has(id: TaskId): boolean {
    return this.taskById.has(id);
  }

  /** Returns whether only an event can give the task work. Valid after `reconcile`. */
  isSettled(id: TaskId): boolean {
    if (this.stopping.has(id) || this.awaitingRebalance.has(id)) return false;
    return this.taskById.has(id) === (this.view.membership?.tasks.has(id) ?? false);
  }

  /** Returns the state of a task that is assigned to this worker. */
  stateOf(id: TaskId): LocalInstanceState {
    return this.restarting.has(id) ? RESTARTING : (this.taskById.get(id)?.own ?? UNASSIGNED);
  }

  onState(
    id: TaskId,
    { state, trace, isFenced }: LocalInstanceState & { readonly isFenced?: boolean },
  ): void {
    const task = this.taskById.get(id);
    if (task === undefined || this.stopping.has(id)) return;
    this.view.unsettled.addTask(id);
    this.restarting.delete(id);
    task.own = { state, trace: trace && truncateTrace(trace) };
    if (state === 'FAILED') task.failurePosition = this.view.config.position;
    if (!isFenced || task.replacesFenced) return;
    task.fencedGeneration = this.view.membership?.generation ?? -1;
    this.awaitingRebalance.add(id);
  }

  onStopped(id: TaskId): void {
    this.taskById.delete(id);
    this.stopping.delete(id);
  }

  /** Stops a task. `reconcile` starts it again once it has stopped. */
  requestRestart(id: TaskId): Effect[] {
    const task = this.taskById.get(id);
    if (task === undefined || this.stopping.has(id)) return [];
    this.restarting.add(id);
    return [this.stop(id, task)];
  }

  reconcile(ids: readonly TaskId[]): Effect[] {
    const changes: Effect[] = [];
    const starts: Effect[] = [];
    for (const id of ids) {
      const task = this.taskById.get(id);
      const isAssigned = this.view.membership?.tasks.has(id) ?? false;
      if (task !== undefined && !this.stopping.has(id))
        changes.push(...this.update(id, task, isAssigned));
      if (task === undefined && isAssigned) starts.push(...this.start(id));
      if (!isAssigned) for (const set of [this.restarting, this.fenced]) set.delete(id);
    }
    return [...changes, ...starts];
  }

  private stop(id: TaskId, task: LocalTask): Effect {
    this.stopping.add(id);
    this.awaitingRebalance.delete(id);
    this.view.unsettled.addTask(id);
    task.own = UNASSIGNED;
    return { type: 'stop-task', id };
  }

  private update(id: TaskId, task: LocalTask, isAssigned: boolean): Effect[] {
    const { config } = this.view;
    const stored = config.connectors.get(parseTaskId(id).connector);
    if (!isAssigned || stored?.tasksOffset !== task.tasksOffset) return [this.stop(id, task)];
    const { all, failed } = stored.taskRestarts;
    if (all >= task.startPosition || failed >= task.failurePosition) return this.requestRestart(id);
    if (this.view.membership!.generation > task.fencedGeneration) {
      this.fenced.add(id);
      return this.requestRestart(id);
    }
    const isPaused = config.targetState(stored.name) !== 'STARTED';
    if (isPaused === task.isPaused) return [];
    task.isPaused = isPaused;
    return [{ type: isPaused ? 'pause-task' : 'resume-task', id }];
  }

  private start(id: TaskId): Effect[] {
    const { config } = this.view;
    const { connector, task } = parseTaskId(id);
    const stored = config.connectors.get(connector);
    const taskConfig = stored?.tasks[task];
    if (stored === undefined || taskConfig === undefined || !this.mayStart(stored)) return [];
    const { tasksOffset } = stored;
    const isPaused = config.targetState(connector) !== 'STARTED';
    this.taskById.set(id, {
      tasksOffset,
      startPosition: config.position,
      failurePosition: Infinity,
      fencedGeneration: Infinity,
      replacesFenced: this.fenced.delete(id),
      isPaused,
      own: UNASSIGNED,
    });
    const connectorConfig = stored.config;
    return [{ type: 'start-task', id, connectorConfig, taskConfig, tasksOffset, isPaused }];
  }

  /** New tasks start only after their predecessors have stopped on every worker or, failing that, have been fenced. */
  private mayStart(stored: StoredConnector): boolean {
    const { config, membership } = this.view;
    if (membership === null || stored.tasksOffset >= membership.barrier) return false;
    if (config.position <= membership.taskChangeOffset) return false;
    if (this.view.classOf(stored.config) === undefined) return false;
    return !this.view.isExactlyOnce(stored.config) || !config.needsFencing(stored);
  }
}
