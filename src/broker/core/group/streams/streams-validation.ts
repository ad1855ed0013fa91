/** Validates StreamsGroupHeartbeat requests, with Kafka's error messages (GroupCoordinatorService). */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { JOIN_GROUP_EPOCH, LEAVE_GROUP_STATIC_EPOCH } from '../modern/modern-hard.ts';
import { invalidRequest, isBlank, type Refusal, refusal } from '../modern/refusal.ts';
import type { StreamsHeartbeatCommand } from './streams-command.ts';
import { taskKey } from './streams-hard.ts';
import { type ConfiguredTopology, findTopologyError, type Topology } from './topology.ts';

type NamedTopics = {
  readonly sourceTopics: readonly string[];
  readonly repartitionSinkTopics: readonly string[];
  readonly repartitionSourceTopics: readonly { readonly name: string }[];
  readonly stateChangelogTopics: readonly { readonly name: string }[];
};

/** Returns all topics that a topology refers to. The member must be authorized to describe them. */
export function namedTopics(subtopologies: readonly NamedTopics[]): ReadonlySet<string> {
  const topics: Set<string> = new Set();
  for (const subtopology of subtopologies) {
    for (const name of subtopology.sourceTopics) topics.add(name);
    for (const name of subtopology.repartitionSinkTopics) topics.add(name);
    for (const { name } of subtopology.repartitionSourceTopics) topics.add(name);
    for (const { name } of subtopology.stateChangelogTopics) topics.add(name);
  }
  return topics;
}

export function findInvalidHeartbeat(command: StreamsHeartbeatCommand): Refusal | null {
  const { topology, memberEpoch } = command;
  const reason =
    findUnsupported(command) ??
    findBlankId(command) ??
    findInvalidField(command) ??
    findDuplicateOffset(command);
  if (reason !== null) return invalidRequest(reason);
  if (topology === null || memberEpoch !== JOIN_GROUP_EPOCH) return null;
  return findInvalidTopology(topology);
}

/** Returns an error message if the request uses a feature of KIP-1071 that Apache Kafka does not support yet. */
function findUnsupported(command: StreamsHeartbeatCommand): string | null {
  const hasRegex = command.topology?.subtopologies.some((it) => it.sourceTopicRegex.length > 0);
  return hasRegex ? 'Regular expressions for source topics are not supported yet.' : null;
}

function findBlankId({
  memberId,
  groupId,
  instanceId,
  rackId,
}: StreamsHeartbeatCommand): string | null {
  if (isBlank(memberId)) return "MemberId can't be empty.";
  if (isBlank(groupId)) return "GroupId can't be empty.";
  if (isBlank(instanceId)) return "InstanceId can't be empty.";
  return isBlank(rackId) ? "RackId can't be empty." : null;
}

function findInvalidField(command: StreamsHeartbeatCommand): string | null {
  const { memberEpoch, activeTasks, standbyTasks, warmupTasks, topology, clientTags } = command;
  if (memberEpoch === JOIN_GROUP_EPOCH) {
    const { rebalanceTimeoutMs } = command;
    if (rebalanceTimeoutMs === -1) return 'RebalanceTimeoutMs must be provided in first request.';
    if (activeTasks?.length !== 0) return 'ActiveTasks must be empty when (re-)joining.';
    if (standbyTasks?.length !== 0) return 'StandbyTasks must be empty when (re-)joining.';
    if (warmupTasks?.length !== 0) return 'WarmupTasks must be empty when (re-)joining.';
    if (topology === null) return 'Topology must be non-null when (re-)joining.';
  } else if (memberEpoch === LEAVE_GROUP_STATIC_EPOCH) {
    if (command.instanceId === null) return "InstanceId can't be null.";
  } else if (memberEpoch < LEAVE_GROUP_STATIC_EPOCH) {
    return `MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`;
  }
  const missing = [activeTasks, standbyTasks, warmupTasks].filter((tasks) => tasks === null);
  if (missing.length === 1 || missing.length === 2) {
    return 'If one task-type is non-null, all must be non-null.';
  }
  if (memberEpoch !== JOIN_GROUP_EPOCH && topology !== null) {
    return 'Topology can only be provided when (re-)joining.';
  }
  const keys = (clientTags ?? []).map(({ key }) => key);
  return new Set(keys).size < keys.length ? 'ClientTags must have different keys.' : null;
}

function findDuplicateOffset({
  taskOffsets,
  taskEndOffsets,
}: StreamsHeartbeatCommand): string | null {
  for (const offsets of [taskOffsets, taskEndOffsets]) {
    const keys: Set<string> = new Set();
    for (const { subtopologyId, partition } of offsets ?? []) {
      const key = taskKey(subtopologyId, partition);
      if (keys.has(key))
        return `Task offsets contain a duplicate entry for subtopology ${subtopologyId} and partition ${partition}.`;
      keys.add(key);
    }
  }
  return null;
}

function findInvalidTopology({ epoch, subtopologies }: Topology): Refusal | null {
  const invalid = (message: string): Refusal =>
    refusal(ErrorCode.STREAMS_INVALID_TOPOLOGY, message);
  for (const { stateChangelogTopics } of subtopologies) {
    for (const { name, partitions } of stateChangelogTopics) {
      if (partitions === 0) continue;
      const reason = `must have an undefined partition count, but it is set to ${partitions}.`;
      return invalid(`Changelog topic ${name} ${reason}`);
    }
  }
  // Apache Kafka lacks the checks below, and returns UNKNOWN_SERVER_ERROR for a topology that would fail them.
  if (epoch < 0) return invalid('Topology epoch must be non-negative.');
  const ids = new Set(subtopologies.map(({ subtopologyId }) => subtopologyId));
  if (ids.size < subtopologies.length) return invalid('Subtopologies must have different ids.');
  for (const { subtopologyId, sourceTopics, repartitionSourceTopics, ...rest } of subtopologies) {
    if (sourceTopics.length + repartitionSourceTopics.length === 0) {
      return invalid(`Subtopology ${subtopologyId} does not contain any source topics.`);
    }
    const isIn = (indexes: readonly number[], topics: readonly unknown[]): boolean =>
      indexes.every((index) => index >= 0 && index < topics.length);
    for (const group of rest.copartitionGroups) {
      const isValid =
        isIn(group.sourceTopics, sourceTopics) &&
        isIn(group.repartitionSourceTopics, repartitionSourceTopics);
      if (isValid) continue;
      return invalid(`Subtopology ${subtopologyId} co-partitions topics that it does not have.`);
    }
  }
  const error = findTopologyError({ epoch, subtopologies });
  return error === null ? null : invalid(error);
}

/** Returns an error if the member reports a task that is not in the topology, and null otherwise. */
export function findInvalidTask(
  { activeTasks, standbyTasks, warmupTasks }: StreamsHeartbeatCommand,
  { subtopologyById }: ConfiguredTopology,
): Refusal | null {
  for (const tasks of [activeTasks, standbyTasks, warmupTasks]) {
    for (const { subtopologyId, partitions } of tasks ?? []) {
      const count = subtopologyById?.get(subtopologyId)?.numberOfTasks;
      if (count === undefined) {
        return invalidRequest(`Subtopology ${subtopologyId} does not exist in the topology.`);
      }
      const task = partitions.find((partition) => partition < 0 || partition >= count);
      if (task === undefined) continue;
      const known = `Number of tasks for this subtopology: ${count}`;
      return invalidRequest(`Task ${task} for subtopology ${subtopologyId} is invalid. ${known}`);
    }
  }
  return null;
}
