/** Members of a classic group and of a consumer group. They commit offsets of their partitions, and read them back. */
import { ErrorCode, isRetriable } from '../../../../src/protocol/error-codes.ts';
import { tagOf } from '../judge/groups.ts';
import type { Agent, Script } from './agent.ts';
import { type CoordinatorRoute, checkErrorCode, findTopic } from './routing.ts';

const TOPIC = 'plain';
export const SESSION_TIMEOUT_MS = 3000;
const REBALANCE_TIMEOUT_MS = 3000;
const CRASH_PROBABILITY = 0.02;
/** A member that paused for much longer would lose its session or its locks every time. */
export const MEMBER_PAUSE_MS_MAX = 2500;

type Membership = { memberId: string; epoch: number; partitions: readonly number[] };

/** Reads a committed offset, and shows it to the judge. Returns whether the coordinator responded with one. */
export function* readOffset(
  agent: Agent,
  coordinator: CoordinatorRoute,
  partition: number,
): Script<boolean> {
  const { stage } = agent;
  const nodeId = yield* coordinator.find();
  const read = { nodeId, startedAtMs: stage.wallMs, freshUpToMs: stage.freshUpToMs(nodeId) };
  const topics = [{ name: TOPIC, partitionIndexes: [partition] }];
  const request = { groupId: coordinator.key, topics, requireStable: true };
  const response = yield* agent.ask(nodeId, 'OffsetFetch', 7, request);
  const found = response?.topics[0]?.partitions[0];
  if (response?.errorCode !== ErrorCode.NONE || found?.errorCode !== ErrorCode.NONE) return false;
  const subject = `${coordinator.key} ${TOPIC} ${partition}`;
  stage.judge.groups.onOffsetRead(subject, { ...read, offset: found.committedOffset });
  return true;
}

/** Commits an offset of one of the member's partitions, or reads it. */
function* work(agent: Agent, coordinator: CoordinatorRoute, member: Membership): Script {
  const { stage } = agent;
  if (member.partitions.length === 0) return;
  const partitionIndex = stage.pick(member.partitions);
  if (stage.prng.chance(0.4)) {
    if (!(yield* readOffset(agent, coordinator, partitionIndex))) yield* coordinator.retry();
    return;
  }
  const nodeId = yield* coordinator.find();
  const subject = `${coordinator.key} ${TOPIC} ${partitionIndex}`;
  const commit = stage.judge.groups.beginCommit(subject, nodeId);
  const { offset } = commit;
  const partitions = [
    { partitionIndex, committedOffset: offset, committedMetadata: tagOf(offset) },
  ];
  const response = yield* agent.ask(nodeId, 'OffsetCommit', 9, {
    groupId: coordinator.key,
    memberId: member.memberId,
    generationIdOrMemberEpoch: member.epoch,
    topics: [{ name: TOPIC, partitions }],
  });
  const errorCode = response?.topics[0]?.partitions[0]?.errorCode;
  checkErrorCode(subject, nodeId, errorCode);
  if (response !== null)
    stage.judge.groups.onCommitResponse(subject, commit, errorCode === ErrorCode.NONE);
  if (errorCode === ErrorCode.NONE) agent.successes++;
  else yield* coordinator.retry();
}

/** Commits for a group that has no members. */
export function* commitAlone(agent: Agent, coordinator: CoordinatorRoute): Script {
  for (; ; yield agent.pause()) {
    yield* work(agent, coordinator, { memberId: '', epoch: -1, partitions: [0] });
  }
}

export function* beClassicMember(agent: Agent, coordinator: CoordinatorRoute): Script {
  const { stage } = agent;
  const member: Membership = { memberId: '', epoch: -1, partitions: [] };
  for (;;) {
    let errorCode = yield* joinClassic(agent, coordinator, member);
    while (errorCode === ErrorCode.NONE) {
      agent.successes++;
      yield* work(agent, coordinator, member);
      yield agent.pause(1000, MEMBER_PAUSE_MS_MAX);
      if (stage.prng.chance(CRASH_PROBABILITY)) break;
      const { memberId, epoch: generationId } = member;
      const request = { groupId: coordinator.key, memberId, generationId };
      errorCode = (yield* agent.ask(yield* coordinator.find(), 'Heartbeat', 4, request))?.errorCode;
    }
    checkErrorCode(coordinator.key, -1, errorCode);
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) stage.reached.add('a group member is fenced');
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.NONE)
      member.memberId = '';
    if (errorCode === undefined || isRetriable(errorCode)) yield* coordinator.retry();
  }
}

/** Joins and synchronizes. The leader assigns the partitions at random, one byte for each. Returns the error code. */
function* joinClassic(
  agent: Agent,
  coordinator: CoordinatorRoute,
  member: Membership,
): Script<number | undefined> {
  const { stage } = agent;
  const groupId = coordinator.key;
  const nodeId = yield* coordinator.find();
  const join = {
    groupId,
    memberId: member.memberId,
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
    protocolType: 'simulated',
    protocols: [{ name: 'random', metadata: Buffer.alloc(0) }],
  };
  const joined = yield* agent.ask(nodeId, 'JoinGroup', 5, join, 2 * REBALANCE_TIMEOUT_MS);
  if (joined?.errorCode === ErrorCode.MEMBER_ID_REQUIRED) member.memberId = joined.memberId;
  if (joined?.errorCode !== ErrorCode.NONE) return joined?.errorCode;
  const { memberId, generationId, members } = joined;
  const { partitionCount } = stage.world.topics.find(({ name }) => name === TOPIC)!;
  const owners = Array.from({ length: partitionCount }, () => stage.prng.below(members.length));
  const assignments = members.map((it, i) => ({
    memberId: it.memberId,
    assignment: Buffer.from([...owners.keys()].filter((partition) => owners[partition] === i)),
  }));
  const sync = { groupId, memberId, generationId, assignments };
  const askedAtMs = stage.nowMs;
  const synced = yield* agent.ask(nodeId, 'SyncGroup', 3, sync, 2 * REBALANCE_TIMEOUT_MS);
  if (synced?.errorCode !== ErrorCode.NONE) return synced?.errorCode;
  Object.assign(member, { memberId, epoch: generationId, partitions: [...synced.assignment] });
  for (const partition of member.partitions)
    stage.judge.groups.onAssigned(groupId, generationId, partition, memberId, askedAtMs);
  return ErrorCode.NONE;
}

export function* beConsumerMember(agent: Agent, coordinator: CoordinatorRoute): Script {
  const { stage } = agent;
  const groupId = coordinator.key;
  const { topicId } = yield* findTopic(agent, TOPIC);
  const newMember = (): Membership => ({ memberId: stage.unique('m'), epoch: 0, partitions: [] });
  for (let member = newMember(); ; yield agent.pause(1000, MEMBER_PAUSE_MS_MAX)) {
    const { memberId, epoch, partitions } = member;
    const nodeId = yield* coordinator.find();
    const askedAtMs = stage.nowMs;
    const response = yield* agent.ask(nodeId, 'ConsumerGroupHeartbeat', 1, {
      groupId,
      memberId,
      memberEpoch: epoch,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      subscribedTopicNames: [TOPIC],
      topicPartitions: partitions.length === 0 ? [] : [{ topicId, partitions: [...partitions] }],
    });
    checkErrorCode(groupId, nodeId, response?.errorCode);
    if (response === null || isRetriable(response.errorCode)) {
      yield* coordinator.retry();
    } else if (response.errorCode !== ErrorCode.NONE) {
      stage.reached.add('a group member is fenced');
      member = { memberId, epoch: 0, partitions: [] };
    } else {
      agent.successes++;
      member.epoch = response.memberEpoch;
      member.partitions =
        response.assignment?.topicPartitions.flatMap((it) => it.partitions) ?? partitions;
      for (const partition of member.partitions)
        stage.judge.groups.onAssigned(groupId, member.epoch, partition, memberId, askedAtMs);
      yield* work(agent, coordinator, member);
      if (stage.prng.chance(CRASH_PROBABILITY)) member = newMember();
    }
  }
}
