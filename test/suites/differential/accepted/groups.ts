/** The accepted differences that concern classic and consumer groups, and their offsets. */
import { isDeepStrictEqual } from 'node:util';
import { NO_RESPONSE } from '../peers/peer.ts';
import { isMessage, type RequestStep, valuesAt } from '../step.ts';
import {
  type Accepted,
  type Exchange,
  earlier,
  kafkaMessage,
  requested,
  type Scene,
} from './entry.ts';

/** Returns the requests to the same group that were sent while this one waited. */
function sentDuringWait({ exchange: { step, index }, sent }: Scene): RequestStep[] {
  const later = sent.slice(index + 1).filter((it) => it.api !== 'Restart');
  return later.filter(({ request }) => request['groupId'] === step.request['groupId']);
}

function isRepeated(scene: Scene): boolean {
  const { step, odradek } = scene.exchange;
  return (
    odradek['errorCode'] === 'REBALANCE_IN_PROGRESS' &&
    sentDuringWait(scene).some(
      ({ api, actor, request }) =>
        api === step.api && actor === step.actor && request['memberId'] !== '',
    )
  );
}

/** Returns whether a commit, or a request of a member, has succeeded on Kafka. */
function hasSucceeded({ kafka }: Exchange): boolean {
  return [kafka['errorCode'], ...valuesAt(kafka, 'topics.partitions.errorCode')].includes('NONE');
}

/** Returns the groups with offsets whose last member of the newer protocols was followed by a JoinGroup with a stale id. */
function hiddenGroups({ history }: Scene): unknown[] {
  const groupIds = new Set(history.map(({ step }) => step.request['groupId']));
  return [...groupIds].filter((groupId) => {
    const own = history.filter(({ step }) => step.request['groupId'] === groupId);
    const successes = own.filter(hasSucceeded);
    const last = successes.findLast(({ step }) => /GroupHeartbeat|JoinGroup/.test(step.api));
    const staleJoin = own.findLast(
      ({ step, kafka }) => step.api === 'JoinGroup' && kafka['errorCode'] === 'UNKNOWN_MEMBER_ID',
    );
    const commit = successes.findLast(({ step }) => step.api.endsWith('OffsetCommit'));
    const isModern = successes.some(({ step }) => /^(Consumer|Streams)GroupH/.test(step.api));
    return isModern && [last, commit].every((it) => it && staleJoin && it.index < staleJoin.index);
  });
}

function concernsHiddenGroup(scene: Scene): boolean {
  const { parents, odradek } = scene.difference;
  const named = [...parents.map((it) => it.odradek), odradek].flatMap((it) =>
    valuesAt(it, 'groupId'),
  );
  const groupIds = named.length > 0 ? named : requested(scene, 'groupId');
  return hiddenGroups(scene).some((groupId) => groupIds.includes(groupId));
}

/** Returns the offsets that the sequence has tried to commit, with their leader epochs and metadata. */
function committedValues(scene: Scene, field: string): unknown[] {
  const name = field === 'metadata' ? 'committedMetadata' : field;
  return earlier(scene, 'OffsetCommit', 'TxnOffsetCommit').flatMap(({ step }) =>
    valuesAt(step.request, `topics.partitions.${name}`),
  );
}

/** Kafka's responses for a missing group, with Odradek's for an empty classic one. */
const MISSING_OR_EMPTY = [
  ['GROUP_ID_NOT_FOUND', 'NONE'],
  ['GROUP_ID_NOT_FOUND', 'UNKNOWN_MEMBER_ID'],
  ['ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'],
  ['NONE', 'GROUP_ID_NOT_FOUND'],
  ['NONE', 'UNSTABLE_OFFSET_COMMIT'],
  ['UNKNOWN_MEMBER_ID', 'INCONSISTENT_GROUP_PROTOCOL'],
  ['Dead', 'Empty'],
];

function isMissingOnKafka(scene: Scene): boolean {
  const { kafka, odradek, path } = scene.difference;
  if (kafka === undefined) return isMessage(odradek);
  if (kafka === -1 || kafka === '')
    return committedValues(scene, path.split('.').at(-1)!).includes(odradek);
  return MISSING_OR_EMPTY.some((it) => isDeepStrictEqual(it, [kafka, odradek]));
}

const OFFSET_PATHS = [
  '',
  '.committedOffset',
  '.committedLeaderEpoch',
  '.metadata',
  '.errorCode',
].map((field) => `topics.partitions${field}`);

/** Returns whether a JoinGroup to this group has lacked the protocol of its latest generation. */
function hasDroppedProtocol(scene: Scene): boolean {
  const [groupId] = requested(scene, 'groupId');
  const generation = earlier(scene, 'JoinGroup').findLast(
    ({ step, kafka }) => step.request['groupId'] === groupId && kafka['errorCode'] === 'NONE',
  );
  if (generation === undefined) return false;
  return scene.sent.some(
    (step) =>
      step.api === 'JoinGroup' &&
      step.request['groupId'] === groupId &&
      !valuesAt(step.request, 'protocols.name').includes(generation.kafka['protocolName']),
  );
}

export const GROUP_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'second-join-while-waiting',
    reason:
      'Kafka never responds to a JoinGroup or SyncGroup that its member repeats while it waits. A client has closed the first connection by then.',
    apis: ['JoinGroup', 'SyncGroup'],
    paths: ['outcome'],
    values: [[NO_RESPONSE, 'response']],
    when: isRepeated,
  },
  {
    name: 'removed-while-syncing',
    reason: 'Kafka never responds to the SyncGroup of a member that is removed while it waits.',
    manual: 'is removed while its SyncGroup waits',
    apis: ['SyncGroup'],
    paths: ['outcome'],
    values: [[NO_RESPONSE, 'response']],
    when: (scene) =>
      sentDuringWait(scene).some(({ api }) => api === 'LeaveGroup') &&
      scene.exchange.odradek['errorCode'] === 'UNKNOWN_MEMBER_ID',
  },
  {
    name: 'pending-member-with-instance-id',
    reason:
      'Kafka crashes when a member that got its id without an instance id then joins with one. No client changes its instance id.',
    apis: ['JoinGroup'],
    paths: ['errorCode'],
    values: [
      ['UNKNOWN_SERVER_ERROR', 'UNKNOWN_MEMBER_ID'],
      ['UNKNOWN_SERVER_ERROR', 'FENCED_INSTANCE_ID'],
    ],
    when: (scene) =>
      requested(scene, 'groupInstanceId').some((it) => it !== null) &&
      earlier(scene, 'JoinGroup').some(
        ({ step, kafka }) =>
          step.actor === scene.exchange.step.actor && kafka['errorCode'] === 'MEMBER_ID_REQUIRED',
      ),
  },
  {
    name: 'stale-join-hides-offsets',
    reason:
      'When Kafka refuses a stale member of an empty consumer or streams group, it forgets the group and hides its offsets. A client that found no offsets would skip or repeat records.',
    manual: 'Hides the group and its offsets',
    apis: [
      'OffsetFetch',
      'OffsetCommit',
      'TxnOffsetCommit',
      'OffsetDelete',
      'ListGroups',
      'DescribeGroups',
      'DeleteGroups',
      'JoinGroup',
      'ShareGroupHeartbeat',
      'AlterShareGroupOffsets',
    ],
    paths: [
      ...['topics', ...OFFSET_PATHS].flatMap((path) => [path, `groups.${path}`]),
      'errorCode',
      'results.errorCode',
      'groups',
      'groups.errorCode',
      'groups.groupState',
    ],
    values: isMissingOnKafka,
    when: concernsHiddenGroup,
    endsSequence: true,
  },
  {
    name: 'repeated-protocol',
    reason:
      'Kafka never selects a protocol that a JoinGroup lists twice. No client repeats a protocol.',
    apis: ['JoinGroup'],
    paths: ['protocolName'],
    values: [['sticky', 'range']],
    when: (scene) => requested(scene, 'protocols.name').filter((it) => it === 'range').length > 1,
    endsSequence: true,
  },
  {
    name: 'upgrade-during-assignor-change',
    reason:
      "Kafka crashes if it upgrades a rebalancing group in which a member no longer lists the group's assignor.",
    manual: 'joins a classic group that is changing its assignor',
    apis: ['ConsumerGroupHeartbeat'],
    paths: ['errorCode'],
    values: [
      ['UNKNOWN_SERVER_ERROR', 'NONE'],
      ['UNKNOWN_SERVER_ERROR', 'GROUP_ID_NOT_FOUND'],
      ['UNKNOWN_SERVER_ERROR', 'INVALID_REGULAR_EXPRESSION'],
    ],
    when: (scene) => requested(scene, 'memberEpoch').includes(0) && hasDroppedProtocol(scene),
    endsSequence: true,
  },
  {
    name: 'downgrade-without-subscription',
    reason:
      "Kafka refuses the request that would downgrade a group if a member's metadata for the chosen protocol is empty. Every consumer sends a subscription.",
    apis: ['ConsumerGroupHeartbeat', 'JoinGroup', 'LeaveGroup'],
    paths: ['errorCode'],
    values: [['GROUP_ID_NOT_FOUND', 'NONE']],
    // Only ConsumerGroupHeartbeat has an error message.
    when: (scene) =>
      scene.exchange.step.api === 'ConsumerGroupHeartbeat'
        ? /^Cannot downgrade .*: Buffer underflow/.test(kafkaMessage(scene))
        : valuesAt(scene, 'sent.request.protocols.metadata').includes(''),
    endsSequence: true,
  },
];
