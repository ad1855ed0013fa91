/** An instance's membership in its group, as the main loop sees it under either group protocol. */
import type { Member } from '../../client/group/member.ts';
import type { TopicPartition } from '../../client/partition-offsets.ts';
import type { InstanceAssignment } from '../core/assignment/task-assignor.ts';
import type { TaskSpec } from '../core/plan/partition-counts.ts';

export type Endpoint = { readonly host: string; readonly port: number };

/**
 * The tasks for which an instance has local state: up-to-date standby copies (`caughtUp`), and state of any age
 * (`stored`).
 */
export type LocalTasks = {
  readonly caughtUp: readonly string[];
  readonly stored: readonly string[];
};

/** The active tasks of one instance, and the address at which it serves interactive queries. */
export type Owner = { readonly endpoint: Endpoint | null; readonly tasks: readonly string[] };

export type MembershipEvents = {
  readonly localTasks: () => LocalTasks;
  /** Called when the group has removed this instance, so that other instances may already have run its tasks. */
  readonly onLost: () => void;
};

export interface Membership {
  readonly member: Member;
  /** This instance's address for interactive queries. It must be set before the first `join`. */
  endpoint: Endpoint | null;
  /** The latest known owners of the group's tasks. A task that is moving has none. */
  readonly owners: readonly Owner[];
  /** Why the group cannot give this instance any task, or null. */
  readonly idleReason: string | null;
  /** Takes part in a rebalance, and returns this instance's tasks. The running tasks must have committed. */
  join(): Promise<InstanceAssignment>;
}

export function inputPartitions({ inputTopics, partition }: TaskSpec): TopicPartition[] {
  return inputTopics.map((topic) => ({ topic, partition }));
}
