/** Turns a command into records of the config topic. Only the leader decides, one command at a time. */
import { hasSameEntries } from '../../base/collections/equality.ts';
import type { ConfigRecord, Properties, RestartScope, TargetState } from './config-records.ts';
import type { ConfigState, StoredConnector } from './config-state.ts';

export type Command = { readonly connector: string } & (
  | { readonly type: 'put'; readonly config: Properties; readonly initialState?: TargetState }
  | { readonly type: 'delete' }
  | { readonly type: 'set-target-state'; readonly state: TargetState }
  | ({ readonly type: 'restart' } & RestartScope)
  /** Stores the task configs that were computed from the connector config at `configOffset`. */
  | {
      readonly type: 'put-tasks';
      readonly configOffset: number;
      readonly tasks: readonly Properties[];
    }
  /** Records that the predecessors of the tasks committed at `tasksOffset` have been fenced. */
  | { readonly type: 'record-fencing'; readonly tasksOffset: number }
);

/** Returns no records for a command that is obsolete, for example because its connector has been deleted. */
export function decide(state: ConfigState, command: Command): ConfigRecord[] {
  const { connector } = command;
  const stored = state.connectors.get(connector);
  if (command.type === 'put') return put(state, command);
  if (stored === undefined) return [];
  switch (command.type) {
    case 'delete':
      return [
        { type: 'connector', connector, config: null },
        { type: 'target-state', connector, state: null },
      ];
    case 'set-target-state': {
      const record: ConfigRecord = { type: 'target-state', connector, state: command.state };
      // The tasks are removed first, so that a stopped connector never has any.
      return command.state === 'STOPPED' ? [...taskRecords(connector, []), record] : [record];
    }
    case 'restart':
      return [command];
    case 'put-tasks': {
      const isStopped = state.targetState(connector) === 'STOPPED';
      if (command.configOffset !== stored.configOffset) return [];
      if (isStopped && command.tasks.length > 0) return [];
      return hasTasks(stored, command.tasks) ? [] : taskRecords(connector, command.tasks);
    }
    case 'record-fencing':
      if (command.tasksOffset !== stored.tasksOffset) return [];
      return [{ type: 'fencing', connector, taskCount: stored.tasks.length }];
  }
}

function put(state: ConfigState, command: Extract<Command, { type: 'put' }>): ConfigRecord[] {
  const { connector, config, initialState } = command;
  const stored = state.connectors.get(connector);
  const record: ConfigRecord = { type: 'connector', connector, config };
  if (stored !== undefined) {
    // As in Apache Kafka, an unchanged config restarts the connector but not its tasks.
    const restart = { type: 'restart', connector, includeTasks: false, onlyFailed: false } as const;
    return [hasSameEntries(stored.config, config) ? restart : record];
  }
  // An interrupted creation or deletion may have left a target state behind.
  if (initialState === undefined && state.targetState(connector) === 'STARTED') return [record];
  return [{ type: 'target-state', connector, state: initialState ?? 'STARTED' }, record];
}

/**
 * Returns whether the tasks are stored already. Equal task configs that precede the connector's config do not count:
 * after compaction, a new worker would ignore them.
 */
function hasTasks(stored: StoredConnector, tasks: readonly Properties[]): boolean {
  if (stored.tasks.length !== tasks.length) return false;
  if (tasks.length > 0 && stored.tasksOffset < stored.configOffset) return false;
  return tasks.every((config, task) => hasSameEntries(config, stored.tasks[task]!));
}

function taskRecords(connector: string, tasks: readonly Properties[]): ConfigRecord[] {
  return [
    ...tasks.map((config, task): ConfigRecord => ({ type: 'task', connector, task, config })),
    { type: 'commit', connector, taskCount: tasks.length },
  ];
}
