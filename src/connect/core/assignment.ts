/**
 * Distributes tasks among the workers of a group. The assignment is sticky and cooperative: a task keeps running
 * during a rebalance unless it has to move, and a task that moves is assigned to its new worker only in the rebalance
 * after its old worker has stopped it.
 *
 * A rebalance is a barrier. Before it joins, a worker reads the config topic and stops the tasks that are obsolete. The
 * assignment carries the lowest position of all members, and a task starts only if its config precedes that position. Old
 * and new tasks of a connector therefore never overlap on members of the group. A worker that has lost its membership is
 * stopped by fencing alone.
 */
import type { ConfigState } from './config-state.ts';
import { parseTaskId, type TaskId, taskId } from './task-id.ts';

/** What a worker sends when it joins the group. */
export type Subscription = {
  /** The URL of the worker's REST API. */
  readonly url: string;
  /** The worker has stopped every task that the config topic replaced or removed before this offset. */
  readonly configPosition: number;
  readonly ownedTasks: readonly TaskId[];
  /** The generation that assigned `ownedTasks`. If two workers claim a task, the later generation wins. */
  readonly generation: number;
};

export type Member = Subscription & { readonly memberId: string };

export type AssignedWorker = {
  readonly memberId: string;
  readonly url: string;
  readonly tasks: readonly TaskId[];
};

/** The result of a rebalance. Every member receives all of it, so that it can forward requests. */
export type GroupAssignment = {
  readonly leaderId: string;
  readonly workers: readonly AssignedWorker[];
  /**
   * The lowest `configPosition` of the members. No member still runs a task that was replaced before this offset, so
   * the tasks that were committed before it may start.
   */
  readonly barrier: number;
  /** The last change of the tasks that the leader had read. A member that has not read it must start no task. */
  readonly taskChangeOffset: number;
  /** Whether tasks are waiting for their old worker to stop them, so that another rebalance must follow. */
  readonly hasPendingMoves: boolean;
};

type Load = { readonly member: Member; readonly tasks: TaskId[]; quota: number };

export function assignTasks(
  config: ConfigState,
  members: readonly Member[],
  leaderId: string,
): GroupAssignment {
  const all = [...config.connectors.values()].flatMap(({ name, tasks }) =>
    tasks.map((_, task) => taskId(name, task)),
  );
  const loads = members.map((member): Load => ({ member, tasks: [], quota: 0 }));
  const ownerByTask = new Map<TaskId, Load>();
  for (const load of loads.toSorted((a, b) => a.member.generation - b.member.generation)) {
    for (const id of load.member.ownedTasks) ownerByTask.set(id, load);
  }
  for (const id of all) ownerByTask.get(id)?.tasks.push(id);
  // The workers that have the most tasks get the larger quotas, so that as few tasks as possible move.
  loads.sort((a, b) => b.tasks.length - a.tasks.length);
  const moving: TaskId[] = [];
  for (const [rank, load] of loads.entries()) {
    load.quota = Math.floor(all.length / loads.length) + (rank < all.length % loads.length ? 1 : 0);
    moving.push(...takeExcess(load));
  }
  const unowned = all.filter((id) => !ownerByTask.has(id));
  distribute(unowned, loads);
  return {
    leaderId,
    workers: loads.map(({ member: { memberId, url }, tasks }) => ({ memberId, url, tasks })),
    barrier: Math.min(...members.map(({ configPosition }) => configPosition)),
    taskChangeOffset: config.taskChangeOffset,
    hasPendingMoves: moving.length > 0,
  };
}

/** Removes the tasks above the quota. The highest task numbers go first, which spreads each connector. */
function takeExcess({ tasks, quota }: Load): TaskId[] {
  if (tasks.length <= quota) return [];
  tasks.sort((a, b) => parseTaskId(a).task - parseTaskId(b).task);
  return tasks.splice(quota);
}

/** Assigns the tasks in turn to the workers that have room, so that a connector's tasks go to different workers. */
function distribute(tasks: readonly TaskId[], loads: readonly Load[]): void {
  const leastLoadedFirst = loads.toReversed();
  let turn = 0;
  for (const id of tasks) {
    let load: Load;
    do load = leastLoadedFirst[turn++ % loads.length]!;
    while (load.tasks.length >= load.quota);
    load.tasks.push(id);
  }
}
