/**
 * Moves one member a step from its current tasks towards its target tasks (KIP-1071, CurrentAssignmentBuilder).
 *
 * Revocation comes first: while a member may still own a task that it must revoke, it keeps its epoch and is sent only
 * the tasks that it may keep. It receives a new active task only when no other member holds it as active. It never
 * receives a task that another member of its process holds, because a task has one state directory per process.
 *
 * A task that changes its role within a member is never taken away in between, so that its state stays open: an active
 * task becomes a standby as it is revoked, and a standby stays until it can become active.
 */
import { assert } from '../../../../base/assert.ts';
import { hasSameEntries, isSameList, isSameMap } from '../../../../base/collections/equality.ts';
import {
  type HeldTasks,
  NOTHING_HELD,
  processTaskKey,
  type StreamsCurrentAssignment,
  type StreamsMember,
  StreamsMemberState,
  type TaskEpochs,
  type TaskHolders,
  taskKey,
} from './streams-hard.ts';
import type { TaskAssignment, TaskIds } from './task-assignor.ts';
import { allTasks, commonTasks, filterTasks, type TaskTest, testFor } from './task-sets.ts';

export type TaskReconciliation = {
  readonly member: StreamsMember;
  readonly assignmentEpoch: number;
  readonly target: TaskAssignment;
  /** The tasks that the member reports as owned, or null if the request omits them. */
  readonly owned: TaskAssignment | null;
  /** True if the member is joining. It then owns no tasks and has discarded any earlier assignment. */
  readonly isJoining: boolean;
  readonly holders: TaskHolders;
};

/**
 * Returns the member's next assignment and state, the member itself if nothing changes, or null if the member must be
 * fenced.
 */
export function reconcileTasks(r: TaskReconciliation): StreamsCurrentAssignment | null {
  const after = step(r);
  if (after !== null && after !== r.member) assertHandover(r, after);
  return after;
}

/** Asserts the rules that keep a task from being active on two members. They hold for any stored state of the member. */
function assertHandover(
  { member, owned, holders }: TaskReconciliation,
  { assigned, pendingRevocation }: StreamsCurrentAssignment,
): void {
  for (const [id, epochs] of assigned.active) {
    for (const task of epochs.keys()) {
      assert(
        isActive(member.assigned, id, task) || !holders.active.has(taskKey(id, task)),
        'a member receives only active tasks that no member holds',
      );
    }
  }
  for (const [id, tasks] of owned?.active ?? []) {
    for (const task of tasks) {
      assert(
        !isActive(member.assigned, id, task) ||
          isActive(assigned, id, task) ||
          isActive(pendingRevocation, id, task),
        'an active task is not released while its member reports it as owned',
      );
    }
  }
}

function isActive({ active }: HeldTasks, subtopologyId: string, task: number): boolean {
  return active.get(subtopologyId)?.has(task) === true;
}

function step(r: TaskReconciliation): StreamsCurrentAssignment | null {
  const { member, assignmentEpoch, owned } = r;
  const { memberEpoch } = member;
  switch (member.state) {
    case StreamsMemberState.STABLE:
      return memberEpoch === assignmentEpoch ? member : nextTasks(r, memberEpoch);
    case StreamsMemberState.UNREVOKED_TASKS:
      if (owned === null || ownsAny(owned, member.pendingRevocation)) return member;
      return nextTasks(r, memberEpoch + 1);
    case StreamsMemberState.UNRELEASED_TASKS:
      return nextTasks(r, memberEpoch);
    default: {
      // The member's state is unknown (a later release wrote it). Reset the member if it owns no tasks, else fence it.
      const hasNothing = owned !== null && Object.values(owned).every(({ size }) => size === 0);
      return hasNothing ? nextTasks({ ...r, isJoining: true }, assignmentEpoch) : null;
    }
  }
}

export function isReconciledToTasks(
  member: StreamsCurrentAssignment,
  assignmentEpoch: number,
): boolean {
  return member.state === StreamsMemberState.STABLE && member.memberEpoch === assignmentEpoch;
}

function nextTasks(r: TaskReconciliation, memberEpoch: number): StreamsCurrentAssignment {
  const { member, target, holders, assignmentEpoch } = r;
  const { assigned, processId } = member;
  const current = tasksOf(assigned);
  const promoted = commonTasks(current.standby, target.active);
  const demoted = commonTasks(current.active, target.standby);
  /** Returns a test of whether the process holds a task, other than as one of the member's tasks in `own`. */
  const heldBeside = (own: TaskIds): TaskTest => {
    const isOwn = testFor(own);
    return (id, task) =>
      (holders.byProcess.get(processTaskKey(processId, id, task)) ?? 0) > (isOwn(id, task) ? 1 : 0);
  };
  const isProcessHolding = heldBeside(promoted);
  const isHeld: TaskTest = (id, task) =>
    holders.active.has(taskKey(id, task)) || isProcessHolding(id, task);
  const active = difference(current.active, target.active, isHeld);
  const standby = difference(
    current.standby,
    allTasks(target.standby, promoted),
    heldBeside(demoted),
  );
  const warmup = difference(current.warmup, target.warmup, heldBeside(new Map()));
  const epochs = (tasks: TaskIds): TaskEpochs =>
    withEpochs(tasks, assigned.active, assignmentEpoch);
  const pendingRevocation: HeldTasks = {
    active: epochs(active.revoked),
    standby: standby.revoked,
    warmup: warmup.revoked,
  };
  const previousMemberEpoch = member.memberEpoch;
  const kept = { active: active.kept, standby: standby.kept, warmup: warmup.kept };
  if (mayOwnRevokedTasks(r, pendingRevocation, kept)) {
    return {
      memberEpoch,
      previousMemberEpoch,
      state: StreamsMemberState.UNREVOKED_TASKS,
      assigned: {
        active: epochs(kept.active),
        standby: allTasks(kept.standby, commonTasks(demoted, standby.next)),
        warmup: kept.warmup,
      },
      pendingRevocation,
    };
  }
  const isGranted = testFor(active.next);
  const standbyNext = filterTasks(standby.next, (id, task) => !isGranted(id, task));
  const isWaiting = active.isWaiting || standby.isWaiting || warmup.isWaiting;
  return {
    memberEpoch: assignmentEpoch,
    previousMemberEpoch,
    state: isWaiting ? StreamsMemberState.UNRELEASED_TASKS : StreamsMemberState.STABLE,
    assigned: { active: epochs(active.next), standby: standbyNext, warmup: warmup.next },
    pendingRevocation: NOTHING_HELD,
  };
}

/**
 * Returns true if the member may still run any of the `revoked` tasks, so the coordinator must wait before it reassigns
 * them. `kept` holds the tasks that stay with the member.
 *
 * The result is true if the heartbeat has no task report (`owned` is null) or reports a revoked task. Unless the member
 * is joining, it is also true if the report differs from `kept`: the member is then still applying an earlier
 * assignment, which Kafka Streams completes before it revokes tasks and reports again. (Apache Kafka reassigns the task
 * immediately in this case, and two members run it briefly.) The result is false if the report equals `kept`, because
 * such a member may not report again for minutes.
 */
function mayOwnRevokedTasks(
  { owned, isJoining }: TaskReconciliation,
  revoked: HeldTasks,
  kept: TaskAssignment,
): boolean {
  if (revoked.active.size + revoked.standby.size + revoked.warmup.size === 0) return false;
  if (owned === null || ownsAny(owned, revoked)) return true;
  return !isJoining && !isSameAssignment(owned, kept);
}

/**
 * Returns true if the member's assignment must be sent again, because the tasks that it reports (`owned`) differ from
 * that assignment and the response may have been lost. A member that has revoked some but not all of its tasks pending
 * revocation evidently received the response, so the result is then false.
 */
export function needsAssignmentResend(
  { assigned, pendingRevocation }: StreamsCurrentAssignment,
  owned: TaskAssignment | null,
): boolean {
  if (owned === null || isSameAssignment(owned, tasksOf(assigned))) return false;
  return !ownsAny(owned, pendingRevocation) || ownsAll(owned, pendingRevocation);
}

function ownsAny(owned: TaskAssignment, { active, standby, warmup }: HeldTasks): boolean {
  return (
    overlap(owned.active, taskIdsOf(active)) ||
    overlap(owned.standby, standby) ||
    overlap(owned.warmup, warmup)
  );
}

function ownsAll(owned: TaskAssignment, { active, standby, warmup }: HeldTasks): boolean {
  return (
    isTaskSubset(taskIdsOf(active), owned.active) &&
    isTaskSubset(standby, owned.standby) &&
    isTaskSubset(warmup, owned.warmup)
  );
}

export function isTaskSubset(tasks: TaskIds, others: TaskIds): boolean {
  return [...tasks].every(([subtopologyId, numbers]) => {
    const known = new Set(others.get(subtopologyId));
    return numbers.every((task) => known.has(task));
  });
}

function overlap(a: TaskIds, b: TaskIds): boolean {
  return commonTasks(a, b).size > 0;
}

type Difference = {
  readonly kept: TaskIds;
  readonly revoked: TaskIds;
  /**
   * The member's next tasks: those that it keeps, plus the new target tasks that their previous owners have released.
   */
  readonly next: TaskIds;
  /**
   * True if some of the member's target tasks cannot be assigned yet, because their previous owners have not released
   * them.
   */
  readonly isWaiting: boolean;
};

function difference(current: TaskIds, target: TaskIds, isHeld: TaskTest): Difference {
  const isWanted = testFor(target);
  const isKept = testFor(current);
  const isFree: TaskTest = (id, task) => isKept(id, task) || !isHeld(id, task);
  return {
    kept: filterTasks(current, isWanted),
    revoked: filterTasks(current, (id, task) => !isWanted(id, task)),
    next: filterTasks(target, isFree),
    isWaiting: [...target].some(([id, tasks]) => tasks.some((task) => !isFree(id, task))),
  };
}

export function tasksOf({ active, standby, warmup }: HeldTasks): TaskAssignment {
  return { active: taskIdsOf(active), standby, warmup };
}

export function taskIdsOf(active: TaskEpochs): TaskIds {
  return new Map([...active].map(([id, epochs]) => [id, [...epochs.keys()]]));
}

function withEpochs(tasks: TaskIds, before: TaskEpochs, newEpoch: number): TaskEpochs {
  return new Map(
    [...tasks].map(([subtopologyId, numbers]) => {
      const epochs = before.get(subtopologyId);
      return [subtopologyId, new Map(numbers.map((it) => [it, epochs?.get(it) ?? newEpoch]))];
    }),
  );
}

export function isSameCurrentTasks(
  a: StreamsCurrentAssignment,
  b: StreamsCurrentAssignment,
): boolean {
  return (
    a === b ||
    (a.memberEpoch === b.memberEpoch &&
      a.previousMemberEpoch === b.previousMemberEpoch &&
      a.state === b.state &&
      isSameHeld(a.assigned, b.assigned) &&
      isSameHeld(a.pendingRevocation, b.pendingRevocation))
  );
}

export function isSameHeld(a: HeldTasks, b: HeldTasks): boolean {
  return (
    a === b ||
    (isSameMap(a.active, b.active, hasSameEntries) &&
      isSameTasks(a.standby, b.standby) &&
      isSameTasks(a.warmup, b.warmup))
  );
}

export function isSameAssignment(a: TaskAssignment, b: TaskAssignment): boolean {
  return (
    isSameTasks(a.active, b.active) &&
    isSameTasks(a.standby, b.standby) &&
    isSameTasks(a.warmup, b.warmup)
  );
}

function isSameTasks(a: TaskIds, b: TaskIds): boolean {
  return isSameMap(a, b, isSameList);
}
