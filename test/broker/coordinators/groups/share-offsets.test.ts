/** Describing, altering and deleting share group offsets through the admin APIs and the share coordinator. */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';
import { batchOf, PRODUCE_BY_NAME } from '../../../simulator/topics.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const DONE = { errorCode: ErrorCode.NONE, errorMessage: null };
const NOWHERE = { startOffset: -1, leaderEpoch: 0, lag: -1 };

class Admin {
  readonly sim = new SimBroker({
    properties: { 'share.coordinator.state.topic.num.partitions': '2' },
  });
  readonly connection: SimConnection = this.sim.connect();
  readonly topicId: string = createSimTopic(this.sim, this.connection, 't', 2);

  constructor() {
    const request = { keyType: 0, coordinatorKeys: ['g'] };
    this.sim.request(this.connection, 'FindCoordinator', 6, request);
    const partitionData = [{ index: 0, records: batchOf(['a', 'b', 'c', 'd', 'e']) }];
    const produce = { acks: 1, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] };
    this.sim.request(this.connection, 'Produce', PRODUCE_BY_NAME, produce);
  }

  alter(partitionIndex: number, startOffset: number, topicName = 't') {
    const topics = [{ topicName, partitions: [{ partitionIndex, startOffset }] }];
    return this.sim.request(this.connection, 'AlterShareGroupOffsets', 0, { groupId: 'g', topics });
  }

  describe(topics: { topicName: string; partitions: number[] }[] | null, groupId = 'g') {
    const request = { groups: [{ groupId, topics }] };
    return this.sim.request(this.connection, 'DescribeShareGroupOffsets', 1, request).groups[0]!;
  }

  delete(...names: string[]) {
    const topics = names.map((topicName) => ({ topicName }));
    return this.sim.request(this.connection, 'DeleteShareGroupOffsets', 0, {
      groupId: 'g',
      topics,
    });
  }
}

describe('offsets of a share group', () => {
  it('share group offsets are altered, described with their lag, and deleted', () => {
    const admin = new Admin();
    const { topicId } = admin;
    const altered = admin.alter(0, 2);
    const topic = { topicName: 't', topicId };
    expect(altered).toMatchObject({
      ...DONE,
      responses: [{ ...topic, partitions: [{ partitionIndex: 0, ...DONE }] }],
    });
    const known = { ...DONE, partitionIndex: 0, startOffset: 2, leaderEpoch: 0, lag: 3 };
    expect(admin.describe(null)).toEqual({
      ...DONE,
      groupId: 'g',
      topics: [{ ...topic, partitions: [known] }],
    });
    const named = [
      { topicName: 't', partitions: [1, 0, 7] },
      { topicName: 'u', partitions: [0] },
    ];
    expect(admin.describe(named).topics).toEqual([
      {
        ...topic,
        partitions: [
          { ...DONE, ...NOWHERE, partitionIndex: 1 },
          known,
          { ...DONE, ...NOWHERE, partitionIndex: 7 },
        ],
      },
      {
        topicName: 'u',
        topicId: 'AAAAAAAAAAAAAAAAAAAAAA',
        partitions: [{ ...DONE, ...NOWHERE, partitionIndex: 0 }],
      },
    ]);
    const unknown = { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
    expect(admin.delete('t', 'u')).toMatchObject({
      ...DONE,
      responses: [
        { ...topic, ...DONE },
        { topicName: 'u', ...unknown },
      ],
    });
    expect(admin.describe(null)).toEqual({ ...DONE, groupId: 'g', topics: [] });
    expect(admin.delete('t').responses).toMatchObject([
      { ...unknown, errorMessage: 'There is no offset information to delete.' },
    ]);
  });

  it('share group offsets cannot be altered for an unknown partition, or while the group has members', () => {
    const admin = new Admin();
    const { UNKNOWN_TOPIC_OR_PARTITION, NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND } = ErrorCode;
    const errorMessage = 'This server does not host this topic-partition.';
    for (const answer of [admin.alter(2, 0), admin.alter(-1, 0), admin.alter(0, 0, 'u')]) {
      const partition = { errorCode: UNKNOWN_TOPIC_OR_PARTITION, errorMessage };
      expect(answer).toMatchObject({ ...DONE, responses: [{ partitions: [partition] }] });
    }
    expect(admin.delete('t')).toMatchObject({
      errorCode: GROUP_ID_NOT_FOUND,
      errorMessage: 'Group g not found.',
    });
    const joining = { groupId: 'g', memberId: 'm', memberEpoch: 0, subscribedTopicNames: ['t'] };
    admin.sim.request(admin.connection, 'ShareGroupHeartbeat', 1, joining);
    const refused = { errorCode: NON_EMPTY_GROUP, errorMessage: 'The group is not empty.' };
    expect(admin.alter(0, 0)).toMatchObject({ ...refused, responses: [] });
    expect(admin.delete('t')).toMatchObject({ ...refused, responses: [] });
  });
});
