/**
 * The `sticky` task assignor for streams groups (StickyTaskAssignor, KIP-1071).
 *
 * An active task stays with its previous member, or moves to a member that has its state, as long as that member
 * is below its quota. The remaining tasks go to the process with the fewest tasks per member. Standby tasks are then
 * assigned in the same way, and a process never gets the same task twice.
 */
import { getOrMake } from '../../../../base/collections/maps.ts';
import { inComputedHashOrder, inHashOrder } from '../../../../base/text/java-hash.ts';
import { JavaQueue } from './java-order.ts';
import { type TaskOwner, TaskProcess, taskCountOf } from './task-process.ts';
import type { ConfiguredSubtopology } from './topology.ts';

/** Task numbers (partitions) by subtopology id, in ascending order. Subtopologies without tasks are omitted. */
export type TaskIds = ReadonlyMap<string, readonly number[]>;

export type TaskAssignment = {
  readonly active: TaskIds;
  readonly standby: TaskIds;
  /** Warm-up tasks. Always empty, because Apache Kafka does not assign any. */
  readonly warmup: TaskIds;
};

export const NO_TASKS: TaskAssignment = {
  active: new Map(),
  standby: new Map(),
  warmup: new Map(),
};

export type TaskAssignorMember = {
  /** The id of the member's process. Members of one process share its local state. */
  readonly processId: string;
  /** The member's current tasks, which the assignor preserves as far as balance allows. */
  readonly tasks: TaskAssignment;
  /** The sum of the changelog offsets of each task whose state the member has reported. */
  readonly taskOffsets: readonly {
    readonly subtopologyId: string;
    readonly partition: number;
    readonly offset: number;
  }[];
};

export type TaskAssignorInput = {
  readonly memberById: ReadonlyMap<string, TaskAssignorMember>;
  /** The subtopologies, in ascending order of id. */
  readonly subtopologyById: ReadonlyMap<
    string,
    Pick<ConfiguredSubtopology, 'numberOfTasks' | 'isStateful'>
  >;
  /** The number of standby replicas of each stateful task (the group's `streams.num.standby.replicas`). */
  readonly standbyReplicas: number;
};

/** The new target assignment of every input member. */
export type TaskAssignorOutput = ReadonlyMap<string, TaskAssignment>;

/** A task during assignment. It is identified by its index in `Draft.tasks`. */
type Task = {
  readonly subtopologyId: string;
  /** The position of the task's subtopology among all subtopologies. */
  readonly order: number;
  readonly partition: number;
  readonly isStateful: boolean;
  activeBefore: TaskOwner | null;
  /** The members that have the task's state: first its standbys, and among equals the most recent state first. */
  readonly candidates: Candidate[];
};

type Candidate = { readonly owner: TaskOwner; readonly isStandby: boolean; offset: number };

/**
 * The task quota of a member. `perMember` is `taskCount / memberCount`, rounded up. Both counts exclude the members
 * that have reached their quota, and those members' tasks.
 */
type Quota = { taskCount: number; memberCount: number; perMember: number };

type Draft = {
  readonly tasks: readonly Task[];
  readonly owners: readonly TaskOwner[];
  readonly processes: readonly TaskProcess[];
  readonly activeQuota: Quota;
  readonly totalQuota: Quota;
};

export function assignTasks(input: TaskAssignorInput): TaskAssignorOutput {
  if (input.memberById.size === 0) return new Map();
  const draft = openDraft(input);
  assignActive(draft);
  if (input.standbyReplicas > 0) assignStandby(draft, input.standbyReplicas);
  return new Map(
    draft.owners.map(({ memberId, active, standby }) => [
      memberId,
      { active: idsOf(draft, active), standby: idsOf(draft, standby), warmup: NO_TASKS.warmup },
    ]),
  );
}

function openDraft({ memberById, subtopologyById, standbyReplicas }: TaskAssignorInput): Draft {
  const tasks: Task[] = [];
  const firstById: Map<string, { first: number; count: number }> = new Map();
  let standbyCount = 0;
  for (const [subtopologyId, { numberOfTasks, isStateful }] of subtopologyById) {
    const order = firstById.size;
    firstById.set(subtopologyId, { first: tasks.length, count: numberOfTasks });
    if (isStateful) standbyCount += numberOfTasks * standbyReplicas;
    for (let partition = 0; partition < numberOfTasks; partition++) {
      const before = { activeBefore: null, candidates: [] };
      tasks.push({ subtopologyId, order, partition, isStateful, ...before });
    }
  }
  const processById: Map<string, TaskProcess> = new Map();
  const owners = inHashOrder(memberById.keys()).map((memberId) => {
    const { processId, tasks: current, taskOffsets } = memberById.get(memberId)!;
    const process = getOrMake(processById, processId, () => new TaskProcess());
    const owner = process.addMember(memberId);
    for (const task of tasksOf(current.active)) task.activeBefore = owner;
    for (const task of tasksOf(current.standby))
      task.candidates.push({ owner, isStandby: true, offset: 0 });
    for (const { subtopologyId, partition, offset } of taskOffsets) {
      const candidates = findTask(subtopologyId, partition)?.candidates;
      const last = candidates?.at(-1);
      if (last?.owner === owner) last.offset = offset;
      else candidates?.push({ owner, isStandby: false, offset });
    }
    return owner;
  });
  const processIds = owners.map(({ memberId }) => memberById.get(memberId)!.processId);
  for (const { candidates } of tasks)
    candidates.sort((a, b) => Number(b.isStandby) - Number(a.isStandby) || b.offset - a.offset);
  return {
    tasks,
    owners,
    processes: inComputedHashOrder(processIds, memberById.size).map((id) => processById.get(id)!),
    activeQuota: quotaOf(tasks.length, owners.length),
    totalQuota: quotaOf(tasks.length + standbyCount, owners.length),
  };

  /** Yields the tasks for these ids, skipping tasks that no longer exist. */
  function* tasksOf(ids: TaskIds): Generator<Task> {
    for (const [subtopologyId, partitions] of ids) {
      for (const partition of partitions) {
        const task = findTask(subtopologyId, partition);
        if (task !== undefined) yield task;
      }
    }
  }

  function findTask(subtopologyId: string, partition: number): Task | undefined {
    const { first, count } = firstById.get(subtopologyId) ?? { first: 0, count: 0 };
    return partition >= 0 && partition < count ? tasks[first + partition] : undefined;
  }
}

function assignActive(draft: Draft): void {
  const { tasks, processes, activeQuota, totalQuota } = draft;
  const keep = (number: number, owner: TaskOwner | null): boolean => {
    if (owner === null || taskCountOf(owner) >= activeQuota.perMember) return false;
    noteCount(owner.process.give(owner, number, true));
    return true;
  };
  const noteCount = (taskCount: number): void => {
    fill(activeQuota, taskCount);
    fill(totalQuota, taskCount);
  };
  // Iterate by partition, so that tasks with the same partition number, which are often co-located, stay together.
  const all = tasks.map((_, number) => number);
  const rest = all
    .sort((a, b) => byPartition(tasks[a]!, tasks[b]!))
    .filter((number) => !keep(number, tasks[number]!.activeBefore))
    .filter((number) => !keep(number, leastLoaded(tasks[number]!.candidates, null)))
    .sort((a, b) => a - b);
  const byLoad = new JavaQueue(processes, (process) => process.load);
  for (const number of rest) {
    const process = byLoad.poll()!;
    noteCount(process.giveLeastLoaded(number, true));
    byLoad.add(process);
  }
}

function assignStandby(draft: Draft, standbyReplicas: number): void {
  const { tasks, processes, totalQuota } = draft;
  const keep = (number: number, owner: TaskOwner | null): boolean => {
    if (owner === null || owner.process.hasTask(number)) return false;
    if (taskCountOf(owner) >= totalQuota.perMember) return false;
    fill(totalQuota, owner.process.give(owner, number, false));
    return true;
  };
  const stateful = tasks.flatMap(({ isStateful }, number) => (isStateful ? [number] : []));
  const missing: { number: number; replicas: number }[] = [];
  for (const number of stateful.sort((a, b) => byPartition(tasks[b]!, tasks[a]!))) {
    const { activeBefore, candidates } = tasks[number]!;
    let replicas = standbyReplicas;
    while (
      replicas > 0 &&
      (keep(number, activeBefore) || keep(number, leastLoaded(candidates, number)))
    )
      replicas--;
    if (replicas > 0) missing.push({ number, replicas });
  }
  const byLoad = new JavaQueue(processes, (process) => process.load);
  for (const { number, replicas } of missing.sort((a, b) => b.number - a.number)) {
    for (let left = replicas; left > 0; left--) {
      // Stop if every process already has this task: the task then gets fewer standby replicas than configured.
      if (!giveStandby(byLoad, number, totalQuota)) break;
    }
  }
}

/** Assigns a standby task to the least loaded process that does not have it. Returns false if there is none. */
function giveStandby(byLoad: JavaQueue<TaskProcess>, number: number, totalQuota: Quota): boolean {
  const looked: TaskProcess[] = [];
  let isGiven = false;
  while (!isGiven && byLoad.size > 0) {
    const process = byLoad.poll()!;
    looked.push(process);
    if (process.hasTask(number)) continue;
    fill(totalQuota, process.giveLeastLoaded(number, false));
    isGiven = true;
  }
  for (const process of looked.reverse()) byLoad.add(process);
  return isGiven;
}

/**
 * Returns the least loaded of a task's candidates, or null if there are none. If `task` is not null, members whose
 * process already has that task are skipped. As in Kafka, a later candidate replaces an earlier one only if both its
 * process load and its own task count are lower.
 */
function leastLoaded(candidates: readonly Candidate[], task: number | null): TaskOwner | null {
  let least: TaskOwner | null = null;
  for (const { owner } of candidates) {
    if (task !== null && owner.process.hasTask(task)) continue;
    if (
      least === null ||
      (owner.process.load < least.process.load && taskCountOf(owner) < taskCountOf(least))
    )
      least = owner;
  }
  return least;
}

function quotaOf(taskCount: number, memberCount: number): Quota {
  const perMember = memberCount === 0 ? 0 : Math.ceil(taskCount / memberCount);
  return { taskCount, memberCount, perMember };
}

/**
 * Recomputes the quota if a member's new `taskCount` has reached it, by dividing the remaining tasks among the
 * remaining members.
 */
function fill(quota: Quota, taskCount: number): void {
  if (taskCount !== quota.perMember) return;
  Object.assign(quota, quotaOf(quota.taskCount - taskCount, quota.memberCount - 1));
}

function byPartition(a: Task, b: Task): number {
  return a.partition - b.partition || a.order - b.order;
}

function idsOf({ tasks }: Draft, numbers: ReadonlySet<number>): TaskIds {
  const ids: Map<string, number[]> = new Map();
  for (const number of [...numbers].sort((a, b) => a - b)) {
    const { subtopologyId, partition } = tasks[number]!;
    getOrMake(ids, subtopologyId, () => []).push(partition);
  }
  return ids;
}
