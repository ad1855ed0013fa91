/**
 * The contents of the config topic. `replay` is its only writer.
 *
 * The state keeps the offset of each record that took effect. A worker compares these offsets with the position at
 * which it started a task or computed task configs, so it derives its work from the state alone, and cannot miss an
 * event.
 */
import type { ConfigRecord, Properties, TargetState } from './config-records.ts';

/** The offset of a record that does not exist. It is lower than every position. */
export const NO_OFFSET = -1;

/** The offsets of the latest restart requests, by the instances that they apply to. */
type RestartOffsets = { all: number; failed: number };

export type StoredConnector = {
  readonly name: string;
  config: Properties;
  configOffset: number;
  /** The committed task configs. */
  tasks: readonly Properties[];
  /** The offset of the commit record, which identifies this generation of tasks. */
  tasksOffset: number;
  /** The offset at which the target state last changed to STARTED. */
  resumeOffset: number;
  readonly connectorRestarts: RestartOffsets;
  readonly taskRestarts: RestartOffsets;
};

type Fencing = { readonly taskCount: number; readonly offset: number };

export class ConfigState {
  /** The offset after the last record that was read. */
  position = 0;
  /** The offset of the last record that changed the set of tasks or their configs. */
  taskChangeOffset: number = NO_OFFSET;
  /** The connectors that have had a record since `WorkerCore` last emptied this set. */
  readonly changed: Set<string> = new Set();
  private readonly connectorByName: Map<string, StoredConnector> = new Map();
  /** Kept apart from the connectors, because an initial state is written before the connector's config. */
  private readonly targetStateByName: Map<string, TargetState> = new Map();
  /** Outlives a connector: the tasks of a deleted connector must be fenced if its name is used again. */
  private readonly fencingByName: Map<string, Fencing> = new Map();
  private readonly uncommittedTasks: Map<string, Map<number, Properties>> = new Map();

  get connectors(): ReadonlyMap<string, Readonly<StoredConnector>> {
    return this.connectorByName;
  }

  targetState(connector: string): TargetState {
    return this.targetStateByName.get(connector) ?? 'STARTED';
  }

  /** Returns whether earlier tasks may still hold transactional producers that have not been fenced. */
  needsFencing({ name, tasksOffset }: StoredConnector): boolean {
    return (this.fencingByName.get(name)?.offset ?? NO_OFFSET) < tasksOffset;
  }

  /** Returns the number of tasks in the last generation that was allowed to start with exactly-once delivery. */
  taskCountToFence(connector: string): number {
    return this.fencingByName.get(connector)?.taskCount ?? 0;
  }

  /** Moves the position past records that were compacted away, so that all workers at the end of the topic agree on it. */
  skipTo(position: number): void {
    this.position = Math.max(this.position, position);
  }

  replay(record: ConfigRecord, offset: number): void {
    this.position = offset + 1;
    if (record.type === 'logger') return;
    const name = record.connector;
    this.changed.add(name);
    const stored = this.connectorByName.get(name);
    switch (record.type) {
      case 'connector':
        if (record.config === null) this.remove(name, offset);
        else this.put(name, record.config, offset);
        break;
      case 'task': {
        const tasks = this.uncommittedTasks.get(name) ?? new Map<number, Properties>();
        this.uncommittedTasks.set(name, tasks.set(record.task, record.config));
        break;
      }
      case 'commit':
        this.commit(name, record.taskCount, offset);
        break;
      case 'target-state':
        if (stored && record.state === 'STARTED' && this.targetState(name) !== 'STARTED') {
          stored.resumeOffset = offset;
        }
        if (record.state === null) this.targetStateByName.delete(name);
        else this.targetStateByName.set(name, record.state);
        break;
      case 'restart': {
        const scope = record.onlyFailed ? 'failed' : 'all';
        if (stored) stored.connectorRestarts[scope] = offset;
        if (stored && record.includeTasks) stored.taskRestarts[scope] = offset;
        break;
      }
      case 'fencing':
        this.fencingByName.set(name, { taskCount: record.taskCount, offset });
        break;
    }
  }

  private put(name: string, config: Properties, configOffset: number): void {
    const stored = this.connectorByName.get(name) ?? {
      name,
      tasks: [],
      tasksOffset: NO_OFFSET,
      resumeOffset: NO_OFFSET,
      connectorRestarts: { all: NO_OFFSET, failed: NO_OFFSET },
      taskRestarts: { all: NO_OFFSET, failed: NO_OFFSET },
    };
    this.connectorByName.set(name, { ...stored, config, configOffset });
  }

  private remove(name: string, offset: number): void {
    this.uncommittedTasks.delete(name);
    this.connectorByName.delete(name);
    this.taskChangeOffset = offset;
  }

  private commit(name: string, taskCount: number, offset: number): void {
    const written = this.uncommittedTasks.get(name) ?? new Map<number, Properties>();
    this.uncommittedTasks.delete(name);
    this.taskChangeOffset = offset;
    const stored = this.connectorByName.get(name);
    // Compaction leaves the task records of a deleted connector behind. They must not become the tasks of a later
    // connector with the same name (KAFKA-16838).
    if (stored === undefined) return;
    const tasks: Properties[] = [];
    while (tasks.length < taskCount && written.has(tasks.length)) {
      tasks.push(written.get(tasks.length)!);
    }
    // A task record is missing if a later, unfinished write replaced it and the topic was compacted. The connector then
    // has no tasks until the leader writes them again.
    stored.tasks = tasks.length === taskCount ? tasks : [];
    stored.tasksOffset = offset;
  }
}
