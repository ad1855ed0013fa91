/** The members S0 and S1 of a share group (KIP-932), and its offsets. */
import { changedTopics, groupOf, memberEpoch, shareGroup } from './members.ts';
import { records } from './records.ts';
import type { Operation, Script } from './script.ts';

const GROUP_RESOURCE = 32;
const [GAP, ACCEPT, RELEASE, REJECT, RENEW] = [0, 1, 2, 3, 4];

function member(s: Script): string {
  return s.pick('S0', 'S0', 'S1');
}

/** With the prefix, the id has the 22 characters of a uuid. */
function idOf(m: string): string {
  return `~${m}AAAAAAAAAAAA`;
}

export function configureShareGroup(s: Script): void {
  const configs = [
    { name: 'share.auto.offset.reset', value: 'earliest' },
    { name: 'share.delivery.count.limit', value: s.pick('2', '5') },
  ];
  s.add('IncrementalAlterConfigs', {
    resources: [{ resourceType: GROUP_RESOURCE, resourceName: '~sg', configs }],
  });
}

export function joinShareGroup(s: Script, m: string): void {
  const request = {
    groupId: groupOf(s, m),
    memberId: s.mostly(idOf(m), ''),
    memberEpoch: 0,
    rackId: s.mostly(null, 'r1', ''),
    subscribedTopicNames: s.mostly(s.sometimes(['~a'], ['~a', '~b'], ['~missing']), null, []),
  };
  s.add('ShareGroupHeartbeat', request, { actor: m });
}

function acknowledgements(s: Script, m: string, topic: string, partition: number) {
  const kind = s.pick(ACCEPT, ACCEPT, RELEASE, RELEASE, REJECT, s.mostly(ACCEPT, GAP, RENEW, 9));
  const range = (firstOffset: number, lastOffset: number, ...acknowledgeTypes: number[]) => [
    { firstOffset, lastOffset, acknowledgeTypes },
  ];
  return s.mostly(
    `$${m}.acquired:${topic}:${partition}:${kind}`,
    range(0, 0, ACCEPT),
    range(0, 2, ACCEPT, RELEASE, REJECT),
    range(1, 50, ACCEPT),
    range(0, 2, ACCEPT, RELEASE),
  );
}

/** A request has one partition, because Kafka responds as soon as any partition is ready. */
function onePartition(s: Script, m: string, acknowledges: boolean) {
  const topic = s.mostly('~a', '~missing');
  const partitionIndex = s.mostly(0, 7);
  const acknowledgementBatches = acknowledges ? acknowledgements(s, m, topic, partitionIndex) : [];
  return [{ topicId: `$id:${topic}`, partitions: [{ partitionIndex, acknowledgementBatches }] }];
}

function fetch(s: Script): void {
  const m = member(s);
  const request = {
    groupId: s.mostly('~sg', '~nogroup', '', null),
    memberId: s.mostly(idOf(m), 'stranger', '', null),
    shareSessionEpoch: s.mostly(`$${m}.session`, 0, 0, -1, `$${m}.session+1`),
    // The first fetch must outlast the loading of the partition's state.
    maxWaitMs: 400,
    minBytes: 1,
    maxRecords: s.pick(500, 500, 1, 2),
    batchSize: s.pick(500, 500, 1, 2),
    shareAcquireMode: s.pick(0, 0, 1),
    topics: onePartition(s, m, s.chance(0.5)),
  };
  s.add('ShareFetch', request, { actor: m });
}

function acknowledge(s: Script): void {
  const m = member(s);
  const request = {
    groupId: s.mostly('~sg', '~nogroup', ''),
    memberId: s.mostly(idOf(m), 'stranger'),
    shareSessionEpoch: s.mostly(`$${m}.session`, 0, -1, -1, `$${m}.session+1`),
    isRenewAck: s.mostly(false, true),
    topics: onePartition(s, m, true),
  };
  s.add('ShareAcknowledge', request, { actor: m });
}

/** Kafka never responds to DescribeShareGroupOffsets for a partition that an existing topic lacks. */
function existingPartitions(s: Script) {
  const topicName = s.topic();
  const hasTwo = /^~[ab]$/.test(topicName) && !s.steps.some(({ api }) => api === 'DeleteTopics');
  return { topicName, partitions: s.some(() => (hasTwo ? s.pick(0, 0, 0, 1) : 0)) };
}

export const SHARE_OPERATIONS: Record<string, Operation> = {
  JoinShareGroup: (s) => joinShareGroup(s, s.pick('S0', 'S1')),
  ShareGroupHeartbeat: (s) => {
    const m = member(s);
    const request = {
      groupId: groupOf(s, m),
      memberId: s.mostly(idOf(m), 'stranger'),
      memberEpoch: s.chance(0.3) ? -1 : memberEpoch(s, m),
      subscribedTopicNames: changedTopics(s),
    };
    s.add('ShareGroupHeartbeat', request, { actor: m });
  },
  ProduceToShare: (s) => {
    const partitionData = [{ index: 0, records: { batch: { records: records(s) } } }];
    const topicData = [{ name: '~a', topicId: '$id:~a', partitionData }];
    s.add('Produce', { acks: -1, timeoutMs: 30_000, topicData });
  },
  ShareFetch: fetch,
  ShareAcknowledge: acknowledge,
  ShareGroupDescribe: (s) =>
    s.add('ShareGroupDescribe', {
      groupIds: s.some(() => shareGroup(s)),
      includeAuthorizedOperations: s.chance(0.3),
    }),
  DescribeShareGroupOffsets: (s) => {
    const topics = () => s.some(() => existingPartitions(s));
    s.add('DescribeShareGroupOffsets', {
      groups: s.some(() => ({ groupId: shareGroup(s), topics: s.chance(0.4) ? null : topics() })),
    });
  },
  AlterShareGroupOffsets: (s) =>
    s.add('AlterShareGroupOffsets', {
      groupId: shareGroup(s),
      topics: s.some(() => ({
        topicName: s.topic(),
        partitions: s.some(() => ({ partitionIndex: s.partition(), startOffset: s.offset() })),
      })),
    }),
  DeleteShareGroupOffsets: (s) =>
    s.add('DeleteShareGroupOffsets', {
      groupId: shareGroup(s),
      topics: s.some(() => ({ topicName: s.topic() })),
    }),
};
