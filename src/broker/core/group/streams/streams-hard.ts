/**
 * The hard state of a streams group (KIP-1071). It adds to modern-hard.ts a topology, and assigns tasks in three roles
 * (active, standby and warm-up) instead of partitions. `replayStreams` is the only writer.
 */
import { unreachable } from '../../../../base/assert.ts';
import type { StreamsGroupMemberMetadataValue } from '../../../../protocol/generated/streams-group-records.ts';
import {
  addCount,
  applyTargetEpoch,
  type GroupEpoch,
  groupToReplay,
  type MemberProgress,
  type ModernGroup,
  type ModernGroupView,
  type RecordOfGroup,
  type RecordOfMember,
  type TargetEpoch,
} from '../modern/modern-hard.ts';
import type { TaskAssignment, TaskIds } from './task-assignor.ts';
import type { Topology } from './topology.ts';

/** The member states of Kafka's CurrentAssignmentBuilder. A value from a later release is treated as UNKNOWN. */
export const StreamsMemberState = {
  STABLE: 1,
  UNREVOKED_TASKS: 2,
  UNRELEASED_TASKS: 3,
  UNKNOWN: 127,
} as const;

/** The metadata of a streams group member. Its client tags are sorted by key. */
export type StreamsMemberMetadata = Readonly<StreamsGroupMemberMetadataValue>;

/** The epoch in which each task was assigned to the member, by subtopology id and task number. */
export type TaskEpochs = ReadonlyMap<string, ReadonlyMap<number, number>>;

export type HeldTasks = {
  readonly active: TaskEpochs;
  readonly standby: TaskIds;
  readonly warmup: TaskIds;
};

export const NOTHING_HELD: HeldTasks = {
  active: new Map(),
  standby: new Map(),
  warmup: new Map(),
};

/** A streams group member's epoch, state and current tasks, as stored in StreamsGroupCurrentMemberAssignmentValue. */
export type StreamsCurrentAssignment = MemberProgress & {
  readonly assigned: HeldTasks;
  readonly pendingRevocation: HeldTasks;
};

export type StreamsMember = StreamsMemberMetadata &
  StreamsCurrentAssignment & {
    readonly memberId: string;
  };

/** Counts how many members own each task. A member owns a task while it is assigned or pending revocation. */
export type TaskHolders = {
  /** The number of members that own each task as an active task, keyed by `taskKey`. */
  readonly active: ReadonlyMap<string, number>;
  /**
   * The number of members of a Kafka Streams process that own a task as active, standby or warm-up, keyed by
   * `processTaskKey`.
   */
  readonly byProcess: ReadonlyMap<string, number>;
};

/** A streams group's epoch and the inputs that the epoch was based on, as stored in StreamsGroupMetadataValue. */
export type StreamsEpoch = GroupEpoch & {
  /**
   * The topology epoch that was validated against the cluster's topics, or -1 if the topics do not satisfy the
   * topology.
   */
  readonly validatedTopologyEpoch: number;
  /** The group configs that were passed to the task assignor, keyed without the `streams.` prefix. */
  readonly assignmentConfigs: ReadonlyMap<string, string>;
};

export type StreamsGroup = ModernGroup & {
  validatedTopologyEpoch: number;
  assignmentConfigs: ReadonlyMap<string, string>;
  /** The group's topology. It is null only until the group's first records have been replayed. */
  topology: Topology | null;
  readonly memberById: Map<string, StreamsMember>;
  readonly targetByMember: Map<string, TaskAssignment>;
  /** Derived from the members, like `holders`. */
  readonly memberIdByInstance: Map<string, string>;
  readonly holders: {
    readonly active: Map<string, number>;
    readonly byProcess: Map<string, number>;
  };
};

export type StreamsGroupView = ModernGroupView<StreamsMember, TaskAssignment> &
  StreamsEpoch & {
    readonly topology: Topology | null;
    readonly memberIdByInstance: ReadonlyMap<string, string>;
    readonly holders: TaskHolders;
  };

export type StreamsRecord =
  | RecordOfGroup<'streamsGroup', StreamsEpoch>
  | RecordOfGroup<'streamsTopology', Topology>
  | RecordOfGroup<'streamsTarget', TargetEpoch>
  | RecordOfMember<'streamsMember', StreamsMemberMetadata>
  | RecordOfMember<'streamsTargetMember', TaskAssignment>
  | RecordOfMember<'streamsCurrent', StreamsCurrentAssignment>;

const NO_CURRENT: StreamsCurrentAssignment = {
  memberEpoch: 0,
  previousMemberEpoch: 0,
  state: StreamsMemberState.STABLE,
  assigned: NOTHING_HELD,
  pendingRevocation: NOTHING_HELD,
};

export function newStreamsGroup(groupId: string): StreamsGroup {
  return {
    groupId,
    groupEpoch: 1,
    metadataHash: 0n,
    validatedTopologyEpoch: -1,
    assignmentConfigs: new Map(),
    // Starts at 1 so that members have a valid epoch while the first assignment is delayed.
    assignmentEpoch: 1,
    assignmentTimestampMs: 0,
    topology: null,
    memberById: new Map(),
    targetByMember: new Map(),
    memberIdByInstance: new Map(),
    holders: { active: new Map(), byProcess: new Map() },
  };
}

/** Returns a new member with default metadata and no tasks. */
export function newStreamsMember(memberId: string): StreamsMember {
  return {
    memberId,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: '',
    userEndpoint: null,
    clientTags: [],
    ...NO_CURRENT,
  };
}

export function replayStreams(groupById: Map<string, StreamsGroup>, record: StreamsRecord): void {
  const { groupId } = record;
  const group = groupToReplay(groupById, groupId, record.value === null, newStreamsGroup);
  if (group === undefined) return;
  switch (record.kind) {
    case 'streamsGroup':
      if (record.value === null) groupById.delete(groupId);
      else Object.assign(group, record.value);
      return;
    case 'streamsTopology':
      group.topology = record.value;
      return;
    case 'streamsTarget':
      applyTargetEpoch(group, record.value);
      return;
    case 'streamsTargetMember':
      if (record.value === null) group.targetByMember.delete(record.memberId);
      else group.targetByMember.set(record.memberId, record.value);
      return;
    case 'streamsMember':
      if (record.value === null) putMember(group, record.memberId, undefined);
      else putMember(group, record.memberId, record.value);
      return;
    case 'streamsCurrent':
      // A tombstone for the current assignment means that the member is leaving. Its metadata tombstone comes later.
      if (record.value !== null) putMember(group, record.memberId, record.value);
      else if (group.memberById.has(record.memberId)) putMember(group, record.memberId, NO_CURRENT);
      return;
    default:
      unreachable(record);
  }
}

/**
 * Applies a change to a member, and updates the group's index of instances and its counts of task owners (`holders`).
 * A `change` of `undefined` removes the member.
 */
function putMember(
  group: StreamsGroup,
  memberId: string,
  change: StreamsMemberMetadata | StreamsCurrentAssignment | undefined,
): void {
  const before = group.memberById.get(memberId);
  if (before !== undefined) countHolder(group, before, -1);
  const { memberIdByInstance } = group;
  const instanceId = before?.instanceId ?? null;
  // In a compacted log, the record of a static member's replacement can precede the member's tombstone.
  if (instanceId !== null && memberIdByInstance.get(instanceId) === memberId)
    memberIdByInstance.delete(instanceId);
  if (change === undefined) {
    group.memberById.delete(memberId);
    return;
  }
  const after = { ...(before ?? newStreamsMember(memberId)), ...change };
  group.memberById.set(memberId, after);
  if (after.instanceId !== null) memberIdByInstance.set(after.instanceId, memberId);
  countHolder(group, after, 1);
}

function countHolder({ holders }: StreamsGroup, member: StreamsMember, difference: 1 | -1): void {
  const { processId } = member;
  for (const { active, standby, warmup } of [member.assigned, member.pendingRevocation]) {
    for (const [subtopologyId, epochs] of active) {
      for (const task of epochs.keys()) {
        addCount(holders.active, taskKey(subtopologyId, task), difference);
        addCount(holders.byProcess, processTaskKey(processId, subtopologyId, task), difference);
      }
    }
    for (const passive of [standby, warmup]) {
      for (const [subtopologyId, tasks] of passive) {
        for (const task of tasks) {
          addCount(holders.byProcess, processTaskKey(processId, subtopologyId, task), difference);
        }
      }
    }
  }
}

/** Returns a task id in Kafka's format. */
export function taskKey(subtopologyId: string, task: number): string {
  return `${subtopologyId}_${task}`;
}

/**
 * Returns a key for a task in a process. The process id may contain any character, so it is prefixed with its length.
 */
export function processTaskKey(processId: string, subtopologyId: string, task: number): string {
  return `${processId.length}:${processId}:${subtopologyId}_${task}`;
}
