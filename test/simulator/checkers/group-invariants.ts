/**
 * The invariants of a group coordinator's state between decisions. They hold whatever clients send, provided that a
 * correct coordinator wrote the log.
 */
import { assert } from '../../../src/base/assert.ts';
import { hasSameEntries } from '../../../src/base/collections/equality.ts';
import type { ConsumerGroupView } from '../../../src/broker/core/group/consumer/consumer-hard.ts';
import type { GroupHardView } from '../../../src/broker/core/group/group-hard.ts';
import { hasGroup } from '../../../src/broker/core/group/group-kinds.ts';
import type {
  ClassicGroup,
  GroupSoft,
  MemberTimer,
} from '../../../src/broker/core/group/group-state.ts';
import {
  MemberState,
  type ModernGroupView,
} from '../../../src/broker/core/group/modern/modern-hard.ts';
import type { ShareGroupView } from '../../../src/broker/core/group/share/share-hard.ts';
import {
  type StreamsGroupView,
  taskKey,
} from '../../../src/broker/core/group/streams/streams-hard.ts';

export function checkGroupInvariants(hard: GroupHardView, soft: GroupSoft): void {
  const groupIds: Set<string> = new Set();
  const checkAll = <Group>(groups: ReadonlyMap<string, Group>, check: (group: Group) => void) => {
    for (const [groupId, group] of groups) {
      try {
        assert(!groupIds.has(groupId), 'the id belongs to groups of two types');
        groupIds.add(groupId);
        check(group);
      } catch (cause) {
        throw new Error(`group ${groupId}: ${(cause as Error).message}`, { cause });
      }
    }
  };
  checkAll(soft.groupById, (group) => {
    checkClassicMembers(group);
    checkClassicPhase(soft, group);
  });
  checkAll(hard.consumerGroupById, (group) => checkConsumerGroup(soft, group));
  checkAll(hard.shareGroupById, (group) => checkShareGroup(soft, group));
  checkAll(hard.streamsGroupById, (group) => checkStreamsGroup(soft, group));
  for (const [groupId, { timer }] of soft.watchByGroup)
    assert(
      soft.timers.isScheduled(timer),
      `the held requests of group ${groupId} are never decided`,
    );
  for (const [groupId, { generationId }] of hard.metadataByGroup) {
    const live = soft.groupById.get(groupId);
    assert(
      live !== undefined && live.generationId >= generationId,
      `group ${groupId} is behind its stored generation`,
    );
  }
  checkOffsets(hard, soft);
}

function checkClassicMembers(group: ClassicGroup): void {
  const { leaderId, memberById, memberCountByProtocol } = group;
  const members = [...memberById.values()];
  assert(
    leaderId === null ? members.length === 0 : memberById.has(leaderId),
    'the leader is not a member',
  );
  const protocols = members.flatMap((it) => [...new Set(it.protocols.map(({ name }) => name))]);
  assertCounts('protocols', memberCountByProtocol, protocols);
  assert(
    members.length === 0 || [...memberCountByProtocol.values()].includes(members.length),
    'the members have no protocol in common',
  );
  assertInstances(
    group.memberIdByInstance,
    members.map((it) => [it.groupInstanceId, it.memberId]),
  );
  assert(
    group.awaitedJoinCount === members.filter((it) => it.awaitedJoin !== null).length,
    'the count of pending JoinGroup requests is wrong',
  );
}

/** Checks that requests wait only in their own phase, and that a timer ends every wait. */
function checkClassicPhase({ timers }: GroupSoft, group: ClassicGroup): void {
  const { state, memberById, pendingSyncMemberIds } = group;
  const isPreparing = state === 'PreparingRebalance';
  assert(
    isPreparing || (state === 'Empty') === (memberById.size === 0),
    `${state} does not match the number of members`,
  );
  assert(isPreparing === timers.isScheduled(group.joinTimer), `wrong join timer in ${state}`);
  for (const { awaitedJoin, awaitedSyncTicket, session } of memberById.values()) {
    const [isJoining, isSyncing] = [awaitedJoin !== null, awaitedSyncTicket !== null];
    assert(!isJoining || isPreparing, `a JoinGroup waits in ${state}`);
    assert(!isSyncing || state === 'CompletingRebalance', `a SyncGroup waits in ${state}`);
    assert(isJoining || isSyncing || timers.isScheduled(session), 'a member never expires');
  }
  for (const { session } of group.pendingMemberById.values())
    assert(timers.isScheduled(session), 'a pending member never expires');
  for (const memberId of pendingSyncMemberIds) {
    assert(memberById.has(memberId), 'a removed member is expected to sync');
    assert(timers.isScheduled(group.syncTimer), 'the wait for SyncGroup never ends');
  }
}

function checkModernGroup(soft: GroupSoft, group: ModernGroupView, session: MemberTimer): void {
  const { groupId, groupEpoch, assignmentEpoch, memberById } = group;
  assert(assignmentEpoch <= groupEpoch, 'the assignment epoch is ahead of the group epoch');
  for (const [memberId, { memberEpoch }] of memberById) {
    assert(memberEpoch <= assignmentEpoch, `${memberId} is ahead of the assignment epoch`);
    const timer = soft.modernSoftByGroup.get(groupId)?.byMember.get(memberId)?.get(session);
    assert(timer !== undefined && soft.timers.isScheduled(timer), `${memberId} never expires`);
  }
  for (const memberId of group.targetByMember.keys())
    assert(memberById.has(memberId), `${memberId} has a target assignment but is not a member`);
}

function checkConsumerGroup(soft: GroupSoft, group: ConsumerGroupView): void {
  checkModernGroup(soft, group, 'consumerSession');
  const members = [...group.memberById.values()];
  const topics = members.flatMap((it) => it.subscribedTopicNames);
  assertCounts('subscribed topics', group.memberCountByTopic, topics);
  const patterns = members.flatMap((it) => it.subscribedTopicRegex || []);
  assertCounts('regular expressions', group.memberCountByRegex, patterns);
  assertInstances(
    group.memberIdByInstance,
    members.map((it) => [it.instanceId, it.memberId]),
  );
  let unmatchedOwners = 0;
  for (const owners of group.ownerByPartition.values()) unmatchedOwners += owners.size;
  for (const { memberId, state, assigned, pendingRevocation } of members) {
    assert(
      pendingRevocation.size === 0 || state === MemberState.UNREVOKED_PARTITIONS,
      `${memberId} has partitions to revoke in state ${state}`,
    );
    for (const [topicId, epochs] of [...assigned, ...pendingRevocation]) {
      for (const partition of epochs.keys()) {
        const owner = group.ownerByPartition.get(topicId)?.get(partition);
        assert(owner === memberId, `a partition of ${memberId} belongs to ${owner}`);
        unmatchedOwners--;
      }
    }
  }
  assert(unmatchedOwners === 0, 'the partition owners do not match the assignments');
  assertDisjoint(group.targetByMember.values());
}

function checkShareGroup(soft: GroupSoft, group: ShareGroupView): void {
  checkModernGroup(soft, group, 'shareSession');
  const { initializing, initialized } = group.states;
  for (const { topicName, partitions } of [...initializing.values(), ...initialized.values()]) {
    assert(
      partitions.length > 0 && partitions.every((it, i) => it > (partitions[i - 1] ?? -1)),
      `the partitions with share state of ${topicName} are missing or out of order`,
    );
  }
}

function checkStreamsGroup(soft: GroupSoft, group: StreamsGroupView): void {
  checkModernGroup(soft, group, 'streamsSession');
  assert(group.topology !== null, 'the topology is missing');
  const active = [...group.memberById.values()]
    .flatMap(({ assigned, pendingRevocation }) => [...assigned.active, ...pendingRevocation.active])
    .flatMap(([id, epochs]) => Array.from(epochs.keys(), (task) => taskKey(id, task)));
  assertCounts('active tasks', group.holders.active, active);
  assert(group.holders.active.size === active.length, 'a task is active on two members');
  assertDisjoint(Array.from(group.targetByMember.values(), (target) => target.active));
}

/** Offsets without a group could be neither fetched nor expired. */
function checkOffsets(hard: GroupHardView, soft: GroupSoft): void {
  const assertGroup = (groupId: string): void =>
    assert(hasGroup({ hard, soft }, groupId), `the offsets of ${groupId} have no group`);
  for (const [groupId, byTopic] of hard.offsetsByGroup) {
    assertGroup(groupId);
    assert(
      byTopic.size > 0 && [...byTopic.values()].every(({ size }) => size > 0),
      `the deleted offsets of ${groupId} left an empty map`,
    );
  }
  for (const pending of hard.pendingByProducer.values())
    for (const { groupId } of pending.values()) assertGroup(groupId);
  assertPendingIndex(hard);
}

function assertPendingIndex({ pendingByProducer, pendingByGroup }: GroupHardView): void {
  const unindexed = new Set([...pendingByProducer.values()].flatMap((it) => [...it.values()]));
  for (const [groupId, byKey] of pendingByGroup) {
    const isExact = [...byKey.values()].every(
      (byProducer) =>
        byProducer.size > 0 && [...byProducer.values()].every((it) => unindexed.delete(it)),
    );
    assert(byKey.size > 0 && isExact, `the index of the pending offsets of ${groupId} is stale`);
  }
  assert(unindexed.size === 0, 'a pending offset is not indexed by its group');
}

function assertCounts(what: string, counts: ReadonlyMap<string, number>, keys: string[]): void {
  const expected: Map<string, number> = new Map();
  for (const key of keys) expected.set(key, (expected.get(key) ?? 0) + 1);
  assert(hasSameEntries(expected, counts), `the counts of ${what} do not match the members`);
}

function assertInstances(
  memberIdByInstance: ReadonlyMap<string, string>,
  members: (readonly [instanceId: string | null, memberId: string])[],
): void {
  const statics = members.filter(([instanceId]) => instanceId !== null);
  assert(
    statics.length === memberIdByInstance.size &&
      statics.every(([instanceId, memberId]) => memberIdByInstance.get(instanceId!) === memberId),
    'the instance ids do not match the members',
  );
}

function assertDisjoint(targets: Iterable<ReadonlyMap<string, readonly number[]>>): void {
  const keys = [...targets]
    .flatMap((target) => [...target])
    .flatMap(([id, numbers]) => numbers.map((number) => `${id}:${number}`));
  assert(new Set(keys).size === keys.length, 'the target assignments overlap');
}
