/** `odradek.group.quick.restart` on a simulated broker, in virtual time. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { MemberConnections } from '../../../../src/broker/core/group/member-connections.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';
import { fetch, fetchRequest } from '../../../simulator/topics.ts';
import { createSimTopic } from '../../../support/create-topic.ts';
import { subscription } from '../../core/group/subscription-bytes.ts';
import { explanationsFor, findCoordinator, start } from '../../inspect/named-client.ts';

type Protocol = 'classic' | 'consumer';
const groupId = 'billing';
const STEP_MS = 100;
/** A ConsumerProtocolAssignment of `orders-0`. */
const ASSIGNMENT = Buffer.from(
  '0000000000010006' + '6f7264657273' + '0000000100000000ffffffff',
  'hex',
);

/** A consumer of a topic with one partition. All consumers have the same client id, as the runs of an application do. */
class Consumer {
  connection: SimConnection;
  memberId = '';
  hasPartition = false;
  isFenced = false;
  isPaused = false;
  private epoch = 0;
  private readonly protocol: Protocol;
  private readonly instanceId: string | null;
  private next: 'JoinGroup' | 'SyncGroup' | 'Heartbeat' | 'ConsumerGroupHeartbeat';
  private sentOn: SimConnection | null = null;

  constructor(sim: SimBroker, protocol: Protocol, instanceId: string | null) {
    this.connection = sim.connect();
    this.protocol = protocol;
    this.instanceId = instanceId;
    this.next = protocol === 'classic' ? 'JoinGroup' : 'ConsumerGroupHeartbeat';
    if (protocol === 'consumer') this.memberId = `member-${this.connection.connectionId}`;
  }

  /** Takes the response to the last request, if it has arrived, and sends the next request. */
  step(): void {
    const { connection } = this;
    if (connection.isClosed || this.isPaused || this.isFenced) return;
    if (this.sentOn === connection) {
      if (connection.replies.length === 0) return;
      this.receive();
    }
    this.sentOn = connection;
    const { memberId, epoch, instanceId } = this;
    const common = { groupId, memberId };
    const classic = { ...common, groupInstanceId: instanceId };
    if (this.protocol === 'consumer') {
      const joining = {
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: ['orders'],
        topicPartitions: [],
      };
      connection.send('ConsumerGroupHeartbeat', 1, {
        ...common,
        instanceId,
        memberEpoch: epoch,
        ...(epoch === 0 && joining),
      });
    } else if (this.next === 'JoinGroup') {
      const protocols = [{ name: 'range', metadata: subscription(['orders']) }];
      const timeouts = { sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 60_000 };
      connection.send('JoinGroup', 5, {
        ...classic,
        ...timeouts,
        protocolType: 'consumer',
        protocols,
      });
    } else {
      const assignments = [{ memberId, assignment: ASSIGNMENT }];
      connection.sendAny(this.next, 3, { ...classic, generationId: epoch, assignments });
    }
  }

  private receive(): void {
    const response = this.connection.takeReply(this.next);
    const isAccepted = response.errorCode === ErrorCode.NONE;
    this.isFenced = response.errorCode === ErrorCode.UNKNOWN_MEMBER_ID;
    if ('memberEpoch' in response) {
      if (isAccepted) this.epoch = response.memberEpoch;
      if (response.assignment !== null)
        this.hasPartition = response.assignment.topicPartitions.length > 0;
    } else if ('generationId' in response) {
      this.memberId = response.memberId;
      this.epoch = response.generationId;
      if (isAccepted) this.next = 'SyncGroup';
    } else {
      this.hasPartition = isAccepted;
      this.next = isAccepted ? 'Heartbeat' : 'JoinGroup';
    }
  }
}

class Group {
  readonly sim: SimBroker;
  /** The member that has the partition when a test begins. */
  readonly first: Consumer;
  private readonly protocol: Protocol;
  private readonly consumers: Consumer[] = [];

  constructor(protocol: Protocol, { isOn = true, instanceId = null as string | null } = {}) {
    this.protocol = protocol;
    this.sim = start({ properties: isOn ? { 'odradek.group.quick.restart': 'true' } : {} });
    createSimTopic(this.sim, this.sim.connect(), 'orders');
    findCoordinator(this.sim, groupId);
    this.first = this.join(protocol, instanceId);
    this.run(1000);
    expect(this.first.hasPartition).toBe(true);
  }

  get memberIds(): string[] {
    const { broker, clock } = this.sim;
    return broker.groups
      .statusOf(groupId, clock.nowMs, clock.wallMs)!
      .members.map((it) => it.memberId);
  }

  join(protocol = this.protocol, instanceId: string | null = null): Consumer {
    this.consumers.push(new Consumer(this.sim, protocol, instanceId));
    return this.consumers.at(-1)!;
  }

  run(ms: number): void {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += STEP_MS) {
      for (const consumer of this.consumers) consumer.step();
      this.sim.runFor(STEP_MS);
    }
  }

  resetOffsets(): number {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 0 }] }];
    const response = this.sim.requestOnce('OffsetCommit', 9, {
      groupId,
      generationIdOrMemberEpoch: -1,
      topics,
    });
    return response.topics[0]!.partitions[0]!.errorCode;
  }
}

const PROTOCOLS = ['classic', 'consumer'] as const;
const disconnect = ({ first }: Group): void => first.connection.cut();

describe.each(PROTOCOLS)('a quick restart with the %s protocol', (protocol) => {
  it.each(PROTOCOLS)('gives the partition to a %s successor after a second', (next) => {
    const group = new Group(protocol);
    group.first.connection.cut();
    const successor = group.join(next);
    group.run(900);
    expect(group.memberIds).toContain(group.first.memberId);
    group.run(700);
    expect(successor.hasPartition).toBe(true);
    expect(group.memberIds).toEqual([successor.memberId]);
  });

  it('fences a member that returns after its removal', () => {
    const group = new Group(protocol);
    group.first.connection.cut();
    group.join();
    group.run(1500);
    group.first.connection = group.sim.connect();
    group.run(200);
    expect(group.first.isFenced).toBe(true);
  });

  it('removes a predecessor that exits only after its successor has joined', () => {
    const group = new Group(protocol);
    group.first.isPaused = true;
    const successor = group.join();
    group.run(500);
    group.first.connection.cut();
    group.run(1500);
    expect(successor.hasPartition).toBe(true);
  });

  it('serves the last of many runs that were killed at random moments', () => {
    const prng = new Prng(7);
    const group = new Group(protocol);
    let last = group.first;
    for (let round = 0; round < 20; round++) {
      for (let kills = 1 + prng.below(4); kills > 0; kills--) {
        group.run(prng.below(14) * STEP_MS);
        last.connection.cut();
        group.run(prng.below(3) * STEP_MS);
        last = group.join();
      }
      group.run(1900);
      expect([last.hasPartition, group.memberIds]).toEqual([true, [last.memberId]]);
    }
  });
});

describe.each(PROTOCOLS)('a %s group with a member that may be alive', (protocol) => {
  it('keeps a member of a stable group that reconnects late in its session', () => {
    const group = new Group(protocol);
    const other = group.join();
    group.run(3000);
    group.first.connection.cut();
    group.run(15_000);
    group.sim.requestOnce('DescribeGroups', 5, { groups: [groupId] });
    expect(group.resetOffsets()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    group.run(15_000);
    group.first.connection = group.sim.connect();
    group.run(500);
    expect(group.memberIds).toEqual([group.first.memberId, other.memberId]);
    expect(group.first.hasPartition).toBe(true);
  });

  it('keeps a member that reconnects within a second while another waits', () => {
    const group = new Group(protocol);
    group.first.connection.cut();
    const other = group.join();
    group.run(800);
    group.first.connection = group.sim.connect();
    group.run(3000);
    expect(group.memberIds).toEqual([group.first.memberId, other.memberId]);
  });
});

describe.each(PROTOCOLS)('a Fetch after a member of a %s group has disconnected', (protocol) => {
  const fetchOn = ({ sim }: Group, connection: SimConnection, topic = 'orders') =>
    fetch(sim, connection, topic, 0, 0);

  /** The first member reconnects after 200 ms and fetches. A second one joins 1.1 s after the disconnect. */
  function reconnected() {
    const group = new Group(protocol);
    disconnect(group);
    group.run(200);
    fetchOn(group, group.sim.connect());
    group.run(900);
    return { group, other: group.join() };
  }

  it('keeps the member until its next heartbeat', () => {
    const { group, other } = reconnected();
    group.run(4000);
    expect(other.hasPartition).toBe(false);
    group.first.connection = group.sim.connect();
    group.run(1000);
    expect(group.memberIds).toEqual([group.first.memberId, other.memberId]);
  });

  it('keeps the member no longer than a third of its session', () => {
    const { group, other } = reconnected();
    group.run(15_600);
    expect([other.hasPartition, group.memberIds]).toEqual([true, [other.memberId]]);
  });

  it('does not delay the removal after a heartbeat and another disconnect', () => {
    const { group, other } = reconnected();
    group.first.connection = group.sim.connect();
    group.run(1000);
    disconnect(group);
    const third = group.join();
    group.run(1600);
    expect(group.memberIds).toEqual([other.memberId, third.memberId]);
  });

  it.each<[string, (group: Group) => () => void]>([
    [
      'its connection has fetched before',
      (group) => {
        const connection = group.sim.connect();
        fetchOn(group, connection);
        return () => fetchOn(group, connection);
      },
    ],
    [
      'its connection has closed since',
      (group) => () => {
        const connection = group.sim.connect();
        fetchOn(group, connection);
        connection.cut();
      },
    ],
    [
      'its client has just looked up where to start',
      (group) => () => {
        const connection = group.sim.connect();
        const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: -2 }] }];
        group.sim.request(connection, 'ListOffsets', 7, { replicaId: -1, topics });
        fetchOn(group, connection);
      },
    ],
    [
      'it reads another topic',
      (group) => {
        createSimTopic(group.sim, group.sim.connect(), 'bills');
        return () => fetchOn(group, group.sim.connect(), 'bills');
      },
    ],
    [
      'it comes from another host',
      (group) => () => fetchOn(group, group.sim.net.openClient('PLAINTEXT', '127.0.0.2')),
    ],
    [
      'it has another client id',
      ({ sim }) =>
        () => {
          sim.connect().sendAny('Fetch', 12, fetchRequest('orders', 0, 0), 'kcat');
          sim.tick();
        },
    ],
    [
      'it comes more than five seconds later',
      (group) => () => {
        group.run(5100);
        fetchOn(group, group.sim.connect());
      },
    ],
    [
      'a connected member of another group may have sent it',
      (group) => {
        const { sim } = group;
        const connection = sim.connect();
        const { assignment } = sim.request(connection, 'ConsumerGroupHeartbeat', 1, {
          ...{ groupId: 'shipping', memberId: 'neighbour', rebalanceTimeoutMs: 60_000 },
          ...{ subscribedTopicNames: ['orders'], topicPartitions: [] },
        });
        expect(assignment!.topicPartitions).toHaveLength(1);
        return () => fetchOn(group, sim.connect());
      },
    ],
  ])('does not delay a successor if %s', (_, prepare) => {
    const group = new Group(protocol);
    const act = prepare(group);
    disconnect(group);
    group.run(200);
    act();
    const successor = group.join();
    group.run(1400);
    expect(successor.hasPartition).toBe(true);
  });
});

describe.each(PROTOCOLS)('a %s group', (protocol) => {
  it.each<[string, ConstructorParameters<typeof Group>[1], (group: Group) => void]>([
    ['the config is off', { isOn: false }, disconnect],
    ['the member is static', { instanceId: 'one' }, disconnect],
    ['the member is only paused', {}, () => {}],
    [
      'the broker closed the connection',
      {},
      ({ sim: { broker }, first }) =>
        broker.connections.close(broker.connections.find(first.connection.connectionId)!),
    ],
    [
      'the transport closed the connection',
      {},
      ({ sim, first }) =>
        sim.broker.onClosed(first.connection.connectionId, 'closed by the broker'),
    ],
    ['the coordinator has reloaded', {}, ({ sim }) => sim.broker.groups.reload(groupId)],
    [
      'the member has another connection',
      {},
      (group) => {
        group.first.connection = group.sim.connect();
        group.run(200);
        disconnect(group);
      },
    ],
  ])('waits for the session timeout if %s', (_, options, act) => {
    const group = new Group(protocol, options);
    act(group);
    group.first.isPaused = true;
    group.run(200);
    expect(group.resetOffsets()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    const successor = group.join();
    group.run(40_000);
    expect(successor.hasPartition).toBe(false);
    group.run(7000);
    expect(successor.hasPartition).toBe(true);
  });
});

describe.each(PROTOCOLS)('the quick restart of a %s group', (protocol) => {
  it('lets an administrator reset the offsets right after the disconnect', () => {
    const group = new Group(protocol);
    disconnect(group);
    expect(group.resetOffsets()).toBe(ErrorCode.NONE);
  });

  it('lets an administrator delete the group right after the disconnect', () => {
    const group = new Group(protocol);
    disconnect(group);
    const { results } = group.sim.requestOnce('DeleteGroups', 2, { groupsNames: [groupId] });
    expect(results).toMatchObject([{ errorCode: ErrorCode.NONE }]);
  });

  it('is the remedy that `why` names for a disconnected member whose successor has the same client id', () => {
    const group = new Group(protocol, { isOn: false });
    disconnect(group);
    group.join();
    group.run(1500);
    const sentences = explanationsFor(group.sim, groupId)[0]!.reasons.map((it) => it.sentence);
    expect(sentences[0]).toContain('has disconnected');
    expect(sentences[1]).toContain('set odradek.group.quick.restart=true');
  });
});

it('replaces the disconnected member of a share group', () => {
  const sim = start({ properties: { 'odradek.group.quick.restart': 'true' } });
  findCoordinator(sim, groupId);
  for (const memberId of ['old', 'new'])
    sim.requestOnce('ShareGroupHeartbeat', 1, {
      groupId,
      memberId,
      memberEpoch: 0,
      subscribedTopicNames: ['orders'],
    });
  const { groups } = sim.requestOnce('ShareGroupDescribe', 1, { groupIds: [groupId] });
  expect(groups[0]!.members).toMatchObject([{ memberId: 'new' }]);
});

it('forgets the connections of former members, and only those', () => {
  const connections = new MemberConnections();
  for (let id = 0; id < 1000; id++) {
    if (connections.needsPruning) connections.prune((_, memberId) => memberId === '0');
    connections.onRequest(groupId, String(id), id);
    connections.onClosed(id, false, 5);
  }
  expect(connections.disconnectedOf(groupId).size).toBeLessThanOrEqual(64);
  expect(connections.disconnectedOf(groupId).get('0')).toBe(5);
});
