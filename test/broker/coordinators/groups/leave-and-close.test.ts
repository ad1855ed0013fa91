/**
 * An interrupted Java consumer sends its leave request and closes the connection without waiting for the response. The
 * `kafka` suite excludes two tests of that case, because the client often closes before it has sent the request.
 */
import { expect, it } from 'vitest';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const groupId = 'billing';

/** Each function joins the group, and returns the member's commit fields and a function that sends its leave request. */
const JOIN = {
  classic(sim: SimBroker, connection: SimConnection) {
    const { memberId, generationId } = sim.request(connection, 'JoinGroup', 3, {
      groupId,
      sessionTimeoutMs: 45_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'test',
      protocols: [{ name: 'range', metadata: Buffer.alloc(1) }],
    });
    sim.request(connection, 'SyncGroup', 2, { groupId, memberId, generationId });
    return {
      member: { groupId, memberId, generationIdOrMemberEpoch: generationId },
      sendLeave: () => connection.send('LeaveGroup', 2, { groupId, memberId }),
    };
  },
  consumer(sim: SimBroker, connection: SimConnection) {
    const ids = { groupId, memberId: 'member' };
    const { memberEpoch } = sim.request(connection, 'ConsumerGroupHeartbeat', 1, {
      ...ids,
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    });
    return {
      member: { ...ids, generationIdOrMemberEpoch: memberEpoch },
      sendLeave: () => connection.send('ConsumerGroupHeartbeat', 1, { ...ids, memberEpoch: -1 }),
    };
  },
};

it.each(['classic', 'consumer'] as const)(
  'a %s group handles the last commit and the leave request of a member that has already closed its connection',
  (protocol) => {
    const sim = new SimBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
    const connection = sim.connect();
    createSimTopic(sim, connection, 'orders');
    sim.request(connection, 'FindCoordinator', 3, { key: groupId });
    const { member, sendLeave } = JOIN[protocol](sim, connection);
    const groups = () => sim.requestOnce('ListGroups', 4, {}).groups;
    expect(groups()).toMatchObject([{ groupState: 'Stable' }]);

    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 7 }] }];
    connection.send('OffsetCommit', 9, { ...member, topics });
    sendLeave();
    connection.cut();
    sim.settle();

    expect(groups()).toMatchObject([{ groupState: 'Empty' }]);
    expect(sim.requestOnce('OffsetFetch', 7, { groupId, topics: null })).toMatchObject({ topics });
  },
);
