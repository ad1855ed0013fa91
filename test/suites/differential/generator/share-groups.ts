/** The members S0 and S1 of a share group (KIP-932), and its offsets. */
import { LONG_TIMEOUT_MS } from '../setups.ts';
import { changedTopics, groupOf, memberEpoch, shareGroup } from './members.ts';
import { records } from './records.ts';
import type { Operation, Script } from './script.ts';

const GROUP_RESOURCE = 32;
const FIRST_VERSION_WITH_RENEWAL = 2;
const [GAP, ACCEPT, RELEASE, REJECT, RENEW] = [0, 1, 2, 3, 4];

function member(s: Script): string {
  return s.pick('S0', 'S0', 'S1');
}

/** With the prefix, the id has the 22 characters of a uuid. */
function idOf(m: string): string {
  return `~${m}AAAAAAAAAAAA`;
}

/** The consumers that have probably joined the group, and those that probably have a share session. */
function consumers(s: Script): { joined: Set<string>; reading: Set<string> } {
  return s.habit('share consumers', () => ({ joined: new Set(), reading: new Set() }));
}

export function configureShareGroup(s: Script): void {
  const start = s.chance(0.1) ? 'by_duration:P1D' : 'earliest';
  // Kafka cannot start a group by duration in an empty partition.
  if (start !== 'earliest') produce(s);
  const configs = [
    { name: 'share.auto.offset.reset', value: start },
    { name: 'share.delivery.count.limit', value: s.pick('2', '3', '5') },
    { name: 'share.isolation.level', value: s.pick('read_uncommitted', 'read_committed') },
    { name: 'share.renew.acknowledge.enable', value: s.sometimes('true', 'false') },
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
  if (request.groupId === '~sg') consumers(s).joined.add(m);
}

/** Closes the member's share session, and leaves the group. */
function leave(s: Script, m: string): void {
  const { joined, reading } = consumers(s);
  const identity = { groupId: '~sg', memberId: idOf(m) };
  if (reading.delete(m)) {
    const topics = s.chance(0.5) ? onePartition(s, m, s.pick(ACCEPT, RELEASE)) : [];
    const api = s.pick('ShareAcknowledge', 'ShareAcknowledge', 'ShareFetch');
    s.add(api, { ...identity, shareSessionEpoch: -1, topics }, { actor: m });
  }
  if (joined.delete(m))
    s.add('ShareGroupHeartbeat', { ...identity, memberEpoch: -1 }, { actor: m });
}

/** Offsets can change only in an empty group. No consumer keeps its share session after it has left. */
function oftenEmptyGroup(s: Script): void {
  if (consumers(s).joined.size === 0 || s.chance(0.4)) for (const m of ['S0', 'S1']) leave(s, m);
}

function acknowledgeType(s: Script): number {
  return s.pick(ACCEPT, ACCEPT, RELEASE, RELEASE, RELEASE, REJECT, s.mostly(ACCEPT, GAP, RENEW, 9));
}

function acknowledgements(s: Script, acquired: string) {
  const range = (firstOffset: number, lastOffset: number, ...acknowledgeTypes: number[]) => [
    { firstOffset, lastOffset, acknowledgeTypes },
  ];
  return s.mostly(
    acquired,
    range(0, 0, ACCEPT),
    range(0, 2, ACCEPT, RELEASE, REJECT),
    range(1, 50, ACCEPT),
    range(0, 2, ACCEPT, RELEASE),
  );
}

/** A request has one partition, because Kafka responds as soon as any partition is ready. */
function onePartition(s: Script, m: string, type: number | null) {
  // With an authorizer, Kafka crashes on an unknown topic id.
  const topic = s.chance(s.setup.hasAuthorizer ? 0.001 : s.mistakeRate / 3) ? '~missing' : '~a';
  const partitionIndex = s.chance(s.mistakeRate / 3) ? 7 : 0;
  // A consumer that acknowledges explicitly gives each record its own type.
  const types = type === RENEW || s.chance(0.7) ? type : `${type},${acknowledgeType(s)}`;
  const acquired = `$${m}.acquired:${topic}:${partitionIndex}:${types}`;
  const acknowledgementBatches = type === null ? [] : acknowledgements(s, acquired);
  return [{ topicId: `$id:${topic}`, partitions: [{ partitionIndex, acknowledgementBatches }] }];
}

/** Returns a consumer, which has usually joined. A wrong id comes from another client, as each has one share session. */
function reader(s: Script) {
  const m = member(s);
  if (!consumers(s).joined.has(m) && !s.chance(s.mistakeRate)) joinShareGroup(s, m);
  const own = { actor: m, groupId: '~sg', memberId: idOf(m) };
  const invalid = s.pick({ groupId: null }, { memberId: '' }, { memberId: null });
  const stranger = { actor: 'S2', memberId: 'stranger' };
  const others = [{ actor: 'S3', groupId: '~nogroup' }, { actor: 'S4', groupId: '' }, invalid];
  return { ...own, ...s.mostly({}, ...others, ...(s.chance(0.2) ? [stranger] : [])) };
}

function fetch(s: Script): void {
  const { actor, ...identity } = reader(s);
  const { reading } = consumers(s);
  const isFirst = !reading.has(actor);
  const shareSessionEpoch = s.mostly(`$${actor}.session`, 0, 0, -1, `$${actor}.session+1`);
  if (shareSessionEpoch !== -1) reading.add(actor);
  if (!isFirst && s.chance(0.06)) {
    const topics = onePartition(s, actor, RENEW);
    const renewal = { shareSessionEpoch, isRenewAck: true, maxBytes: s.mostly(0, 1), topics };
    s.add('ShareFetch', { ...identity, ...renewal }, { actor, v: FIRST_VERSION_WITH_RENEWAL });
    return;
  }
  const type = s.chance(isFirst ? s.mistakeRate : 0.6) ? acknowledgeType(s) : null;
  const request = {
    ...identity,
    shareSessionEpoch,
    // The first fetch must outlast the loading of the partition's state.
    maxWaitMs: isFirst ? 1000 : 500,
    minBytes: 1,
    maxRecords: s.pick(500, 500, 1, 2),
    batchSize: s.pick(500, 500, 1, 2),
    shareAcquireMode: s.pick(0, 0, 1),
    topics: !isFirst && type === null && s.chance(0.5) ? [] : onePartition(s, actor, type),
  };
  s.add('ShareFetch', request, { actor });
}

function acknowledge(s: Script): void {
  const { actor, ...identity } = reader(s);
  if (!consumers(s).reading.has(actor) && !s.chance(s.mistakeRate)) {
    fetch(s);
    return;
  }
  const isRenewAck = s.chance(0.1);
  const request = {
    ...identity,
    shareSessionEpoch: s.mostly(`$${actor}.session`, 0, -1, -1, `$${actor}.session+1`),
    isRenewAck,
    topics: onePartition(s, actor, isRenewAck ? s.mostly(RENEW, ACCEPT) : acknowledgeType(s)),
  };
  s.add('ShareAcknowledge', request, { actor });
}

function produce(s: Script): void {
  const isTransactional = s.chance(0.2) && s.habit('shares transactions', () => s.chance(0.5));
  const actor = isTransactional ? 'P2' : undefined;
  const transactionalId = isTransactional ? '~tz' : null;
  if (isTransactional) {
    const request = { transactionalId, transactionTimeoutMs: LONG_TIMEOUT_MS };
    s.add('InitProducerId', request, { actor, v: 5 });
  }
  // After a record from 1970 the log rolls, and Kafka acquires the records of one segment at a time.
  const dated = records(s).map((it) =>
    it.time === 'zero' && s.chance(0.9) ? { ...it, time: 0 } : it,
  );
  const batch = { records: dated, ...(isTransactional && { actor, transactional: true }) };
  const partitionData = [{ index: 0, records: { batch } }];
  const topicData = [{ name: '~a', topicId: '$id:~a', partitionData }];
  const v = s.version('Produce', isTransactional ? 12 : 0);
  s.add('Produce', { transactionalId, acks: -1, timeoutMs: 30_000, topicData }, { actor, v });
  if (!isTransactional) return;
  const producer = { transactionalId: '~tz', producerId: '$P2.id', producerEpoch: '$P2.epoch' };
  s.add('EndTxn', { ...producer, committed: s.chance(0.5) }, { actor, v: 5 });
}

function heartbeat(s: Script): void {
  const m = member(s);
  if (s.chance(0.25) && consumers(s).joined.has(m)) {
    leave(s, m);
    return;
  }
  const request = {
    groupId: groupOf(s, m),
    memberId: s.mostly(idOf(m), 'stranger'),
    memberEpoch: memberEpoch(s, m),
    subscribedTopicNames: changedTopics(s),
  };
  s.add('ShareGroupHeartbeat', request, { actor: m });
}

function alterOffsets(s: Script): void {
  oftenEmptyGroup(s);
  // Kafka fails on a negative partition, after it has changed the group.
  const partition = () => (s.chance(0.003) ? -1 : Math.abs(s.partition()));
  s.add('AlterShareGroupOffsets', {
    groupId: shareGroup(s),
    topics: s.some(() => ({
      topicName: s.topic(),
      partitions: s.some(() => ({ partitionIndex: partition(), startOffset: s.offset() })),
    })),
  });
}

/** Kafka never responds to DescribeShareGroupOffsets for a partition that an existing topic lacks. */
function existingPartitions(s: Script) {
  const topicName = s.topic();
  const hasTwo = /^~[ab]$/.test(topicName) && !s.steps.some(({ api }) => api === 'DeleteTopics');
  return { topicName, partitions: s.some(() => (hasTwo ? s.pick(0, 0, 0, 1) : 0)) };
}

export const SHARE_OPERATIONS: Record<string, Operation> = {
  JoinShareGroup: (s) => joinShareGroup(s, s.pick('S0', 'S1')),
  ShareGroupHeartbeat: heartbeat,
  ProduceToShare: produce,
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
  AlterShareGroupOffsets: alterOffsets,
  DeleteShareGroupOffsets: (s) => {
    oftenEmptyGroup(s);
    s.add('DeleteShareGroupOffsets', {
      groupId: shareGroup(s),
      topics: s.some(() => ({ topicName: s.topic() })),
    });
  },
};
