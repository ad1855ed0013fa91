/** What the parts of `WorkerCore` read, and the effects that they ask for. */
import type { GroupAssignment } from './assignment.ts';
import type { Properties } from './config-records.ts';
import type { ConfigState } from './config-state.ts';
import type { InstanceState, StatusRecord } from './status-records.ts';
import type { TaskId } from './task-id.ts';
import type { Unsettled } from './unsettled.ts';

/** This worker's part of the group's current assignment. */
export type Membership = Omit<GroupAssignment, 'leaderId' | 'workers'> & {
  readonly generation: number;
  readonly isLeader: boolean;
  readonly tasks: ReadonlySet<TaskId>;
};

export type ConnectorClass = { readonly kind: 'source' | 'sink'; readonly version: string };

export type WorkerView = {
  readonly config: ConfigState;
  readonly unsettled: Unsettled;
  /** Null before the first rebalance, after the session was lost, and during shutdown. */
  readonly membership: Membership | null;
  /** Returns the connector's plug-in: null if this worker does not have it, and undefined while it is loading. */
  classOf(config: Properties): ConnectorClass | null | undefined;
  /** Returns whether the connector's tasks write in transactions, and so must be fenced. */
  isExactlyOnce(config: Properties): boolean;
};

/** The state of a connector or task that this worker is responsible for. */
export type LocalInstanceState = { readonly state: InstanceState; readonly trace: string | null };

/** Work for the host. The comments name the method through which the host reports the outcome. */
export type Effect =
  /** `tasks.onState`, any number of times. */
  | {
      readonly type: 'start-task';
      readonly id: TaskId;
      readonly connectorConfig: Properties;
      readonly taskConfig: Properties;
      readonly tasksOffset: number;
      readonly isPaused: boolean;
    }
  | { readonly type: 'pause-task' | 'resume-task'; readonly id: TaskId }
  /** `tasks.onStopped`. */
  | { readonly type: 'stop-task'; readonly id: TaskId }
  /** Compute the task configs and submit `put-tasks`; then `connectors.onFinished`. */
  | {
      readonly type: 'configure';
      readonly connector: string;
      readonly config: Properties;
      readonly configOffset: number;
      /** If true, the connector gets no tasks and its plug-in is not called. */
      readonly isStopped: boolean;
    }
  /** Fence the producers of `taskCount` tasks and submit `record-fencing`; then `connectors.onFinished`. */
  | {
      readonly type: 'fence';
      readonly connector: string;
      readonly config: Properties;
      readonly taskCount: number;
      readonly tasksOffset: number;
    }
  /** Write the records and read them back; then `onStatusesWritten`, also after a failure. */
  | { readonly type: 'write-statuses'; readonly records: readonly StatusRecord[] };
