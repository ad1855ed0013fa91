/** The timer-driven behaviour of consumer groups: session and rebalance timeouts, regex resolution, and expiration. */
import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import type { ConsumerHeartbeatCommand } from '../../../../src/broker/core/group/group-command.ts';
import { newGroupSoft } from '../../../../src/broker/core/group/group-coordinator.ts';
import type { GroupConfig } from '../../../../src/broker/core/group/group-state.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { ConsumerGroupHeartbeatResponse } from '../../../../src/protocol/generated/consumer-group-heartbeat.ts';
import type { JoinGroupResponse } from '../../../../src/protocol/generated/join-group.ts';
import { FakeCluster, topicIdOf } from './fake-cluster.ts';
import { defaultGroupConfig, GroupHarness } from './group-harness.ts';
import { subscription } from './subscription-bytes.ts';

class Bench {
  readonly cluster = new FakeCluster();
  readonly harness: GroupHarness;
  private ticket = 0;

  constructor(consumer: Partial<GroupConfig['consumer']> = {}) {
    this.cluster.setTopic('a', 4);
    const config = {
      ...defaultGroupConfig,
      initialRebalanceDelayMs: 0,
      consumer: { ...defaultGroupConfig.consumer, assignmentIntervalMs: 0, ...consumer },
    };
    this.harness = new GroupHarness(config, 1, this.cluster);
  }

  beat(memberId: string, changes: Partial<ConsumerHeartbeatCommand> = {}): HeartbeatOutcome {
    this.sendBeat(memberId, changes);
    return this.answer() as HeartbeatOutcome;
  }

  sendBeat(memberId: string, changes: Partial<ConsumerHeartbeatCommand> = {}): void {
    const isJoining = (changes.memberEpoch ?? 0) === 0;
    this.harness.run({
      kind: 'consumerHeartbeat',
      principal: 'User:ANONYMOUS',
      ticket: ++this.ticket,
      apiVersion: 1,
      clientId: 'c',
      clientHost: '/h',
      groupId: 'g',
      memberId,
      memberEpoch: 0,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: isJoining ? 20_000 : -1,
      subscribedTopicNames: isJoining ? ['a'] : null,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: isJoining ? [] : null,
      ...changes,
    });
  }

  joinClassic(metadata: Buffer = subscription(['a'])): JoinGroupResponse {
    this.sendJoin(metadata);
    return this.answer() as JoinGroupResponse;
  }

  sendJoin(metadata: Buffer): void {
    this.harness.run({
      kind: 'join',
      principal: 'User:ANONYMOUS',
      ticket: ++this.ticket,
      apiVersion: 3,
      connectionId: 1,
      clientId: 'c',
      clientHost: '/h',
      groupId: 'g',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 20_000,
      memberId: '',
      groupInstanceId: null,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata }],
    });
    this.harness.advanceTo(this.harness.nowMs);
  }

  memberIds(): string[] {
    return [...(this.harness.hard.consumerGroupById.get('g')?.memberById.keys() ?? [])];
  }

  private answer(): object {
    const replies = this.harness.replies.splice(0);
    expect(replies.length).toBe(1);
    return replies[0]!.response;
  }
}

type HeartbeatOutcome = ConsumerGroupHeartbeatResponse;

it('expires a session without heartbeats and reassigns its partitions', () => {
  const bench = new Bench();
  bench.beat('m1');
  bench.beat('m2');
  bench.harness.advanceTo(30_000);
  bench.beat('m1', { memberEpoch: 2 });
  bench.harness.advanceTo(46_000);
  expect(bench.memberIds()).toEqual(['m1']);
  const owned = [{ topicId: topicIdOf('a'), partitions: [0, 1] }];
  const { assignment } = bench.beat('m1', { memberEpoch: 2, topicPartitions: owned });
  expect(assignment?.topicPartitions[0]?.partitions).toEqual([0, 1, 2, 3]);
});

it('expires simultaneous session timeouts one after the other', () => {
  const bench = new Bench();
  for (const memberId of ['m1', 'm2', 'm3']) bench.beat(memberId);
  const before = bench.harness.hard.consumerGroupById.get('g')!.groupEpoch;
  bench.harness.advanceTo(50_000);
  expect(bench.memberIds()).toEqual([]);
  expect(bench.harness.hard.consumerGroupById.get('g')!.groupEpoch).toBe(before + 3);
});

it('uses the session timeout from the group config if it is set', () => {
  const bench = new Bench();
  bench.cluster.setGroupConfig('g', 'consumer.session.timeout.ms', '60000');
  bench.cluster.setGroupConfig('g', 'consumer.heartbeat.interval.ms', '7000');
  expect(bench.beat('m1').heartbeatIntervalMs).toBe(7000);
  bench.harness.advanceTo(59_000);
  expect(bench.memberIds()).toEqual(['m1']);
  bench.harness.advanceTo(60_000);
  expect(bench.memberIds()).toEqual([]);
});

it('fences a member that heartbeats but does not revoke partitions in time', () => {
  const bench = new Bench();
  bench.beat('m1');
  bench.beat('m2');
  const owned = [{ topicId: topicIdOf('a'), partitions: [0, 1, 2, 3] }];
  bench.beat('m1', { memberEpoch: 2, topicPartitions: owned });
  bench.harness.advanceTo(19_000);
  bench.beat('m1', { memberEpoch: 2 });
  bench.beat('m2', { memberEpoch: 3 });
  bench.harness.advanceTo(20_000);
  expect(bench.memberIds()).toEqual(['m2']);
  expect(bench.beat('m1', { memberEpoch: 2 }).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

it('computes an assignment no more often than its interval allows', () => {
  const bench = new Bench({ assignmentIntervalMs: 1000 });
  expect(bench.beat('m1').memberEpoch).toBe(2);
  expect(bench.beat('m2').memberEpoch).toBe(2);
  bench.harness.advanceTo(1000);
  expect(bench.beat('m2', { memberEpoch: 2 }).memberEpoch).toBe(3);
});

it('keeps its epoch while two members ask for different assignors, except in strict mode', () => {
  const epochAfterHeartbeat = (favoursRequester: boolean): number => {
    const bench = new Bench({ favoursRequester });
    const { memberEpoch } = bench.beat('m1', { serverAssignor: 'range' });
    bench.beat('m2', { serverAssignor: 'uniform' });
    return bench.beat('m1', { memberEpoch, topicPartitions: [] }).memberEpoch;
  };
  expect([epochAfterHeartbeat(false), epochAfterHeartbeat(true)]).toEqual([3, 4]);
});

it('reassigns the partitions of a member whose new expression matches nothing', () => {
  const bench = new Bench();
  const epochOf = (memberId: string): number =>
    bench.harness.hard.consumerGroupById.get('g')!.memberById.get(memberId)!.memberEpoch;
  const beat = (memberId: string, changes = {}) =>
    bench.beat(memberId, { memberEpoch: epochOf(memberId), topicPartitions: [], ...changes });
  bench.beat('m1', { subscribedTopicNames: null, subscribedTopicRegex: 'a' });
  bench.harness.advanceTo(1);
  bench.beat('m2');
  bench.harness.advanceTo(11_000);
  beat('m1', { subscribedTopicRegex: 'nothing' });
  bench.harness.advanceTo(11_001);
  beat('m1');
  expect(beat('m2').assignment?.topicPartitions[0]?.partitions).toEqual([0, 1, 2, 3]);
});

it('ends the waits of a classic group that it refuses to upgrade only in strict mode', () => {
  const endedWaits = (endsWaitsBeforeUpgrade: boolean): number => {
    const bench = new Bench({ endsWaitsBeforeUpgrade });
    bench.joinClassic(Buffer.from('not a subscription'));
    bench.sendJoin(subscription(['a']));
    bench.sendBeat('m1');
    const errorCodes = bench.harness.replies.map(
      ({ response }) => (response as JoinGroupResponse).errorCode,
    );
    expect(errorCodes).toContain(ErrorCode.GROUP_ID_NOT_FOUND);
    return errorCodes.filter((it) => it === ErrorCode.REBALANCE_IN_PROGRESS).length;
  };
  expect([endedWaits(false), endedWaits(true)]).toEqual([0, 1]);
});

it('resolves expressions again when there are new topics', () => {
  const bench = new Bench();
  const regex = { subscribedTopicNames: null, subscribedTopicRegex: '[a-z]' };
  expect(bench.beat('m1', regex).assignment?.topicPartitions).toEqual([]);
  bench.harness.advanceTo(1);
  expect(bench.beat('m1', { memberEpoch: 1 }).assignment?.topicPartitions.length).toBe(1);
  bench.cluster.setTopic('b', 1);
  bench.cluster.setTopic('long', 1);
  bench.harness.run({ kind: 'metadataChanged', hasNewTopics: true });
  bench.beat('m1', { memberEpoch: 2 });
  // An expression is resolved at most once in ten seconds.
  bench.harness.advanceTo(9000);
  expect(bench.beat('m1', { memberEpoch: 2 }).assignment).toBe(null);
  bench.harness.advanceTo(10_001);
  expect(bench.beat('m1', { memberEpoch: 2 }).assignment).toBe(null);
  bench.harness.advanceTo(10_002);
  expect(bench.beat('m1', { memberEpoch: 2 }).assignment?.topicPartitions.length).toBe(2);
});

it('resolves expressions again when topics were created while the log was loading', () => {
  const bench = new Bench();
  const { harness, cluster } = bench;
  bench.beat('m1', { subscribedTopicNames: null, subscribedTopicRegex: '[a-z]' });
  harness.advanceTo(1);
  harness.soft = newGroupSoft(defaultGroupConfig, new Prng(1), cluster);
  cluster.setTopic('b', 1);
  harness.run({ kind: 'activated' });
  harness.advanceTo(10_001);
  bench.beat('m1', { memberEpoch: 1 });
  harness.advanceTo(10_002);
  const { regexByPattern } = harness.hard.consumerGroupById.get('g')!;
  expect(regexByPattern.get('[a-z]')?.topics).toEqual(['a', 'b']);
});

it('updates the assignment when a topic grows or is deleted', () => {
  const bench = new Bench();
  bench.beat('m1');
  bench.cluster.setTopic('a', 6);
  bench.harness.run({ kind: 'metadataChanged', hasNewTopics: false });
  const grown = bench.beat('m1', { memberEpoch: 2 }).assignment;
  expect(grown?.topicPartitions[0]?.partitions).toEqual([0, 1, 2, 3, 4, 5]);
  bench.cluster.removeTopic('a');
  bench.harness.run({ kind: 'metadataChanged', hasNewTopics: false });
  bench.beat('m1', { memberEpoch: 3, topicPartitions: [] });
  expect(bench.beat('m1', { memberEpoch: 3, topicPartitions: [] }).memberEpoch).toBe(4);
});

it('deletes an empty group without offsets', () => {
  const bench = new Bench();
  bench.beat('m1');
  bench.beat('m1', { memberEpoch: -1 });
  bench.harness.advanceTo(600_000);
  expect(bench.harness.hard.consumerGroupById.size).toBe(0);
});

it('migrates between protocols only if the migration policy allows it', () => {
  const bench = new Bench({ canUpgrade: false, canDowngrade: false });
  const first = bench.joinClassic();
  expect(first.errorCode).toBe(ErrorCode.NONE);
  expect(bench.beat('m1').errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
  const other = new Bench({ canUpgrade: false, canDowngrade: false });
  other.beat('m1');
  expect(other.joinClassic().errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
});

it('rejects a new member when the group is full', () => {
  const bench = new Bench({ maxSize: 1 });
  bench.beat('m1');
  expect(bench.beat('m2').errorCode).toBe(ErrorCode.GROUP_MAX_SIZE_REACHED);
  expect(bench.beat('m1', { memberEpoch: 2 }).errorCode).toBe(ErrorCode.NONE);
});

it('pauses between attempts to fence a member whose removal converts the group', () => {
  const bench = new Bench();
  bench.beat('m1', { rebalanceTimeoutMs: 0 });
  const { memberId } = bench.joinClassic();
  bench.beat('m1', { memberEpoch: 2 });
  bench.harness.refusesWrites = true;
  bench.harness.advanceTo(2000);
  expect(bench.memberIds()).toEqual(['m1', memberId]);
  bench.harness.refusesWrites = false;
  bench.harness.advanceTo(3000);
  expect([...bench.harness.soft.groupById.get('g')!.memberById.keys()]).toEqual([memberId]);
});
