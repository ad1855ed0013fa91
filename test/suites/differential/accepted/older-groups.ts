/** The accepted differences that come from the group coordinator of Apache Kafka 3.9.2, which Kafka 4 has replaced. */
import { isDeepStrictEqual } from 'node:util';
import { NO_RESPONSE } from '../peers/peer.ts';
import { isMessage, valuesAt } from '../step.ts';
import {
  type Accepted,
  type Exchange,
  earlier,
  isOlderRelease,
  parent,
  requested,
  type Scene,
} from './entry.ts';

/** The bits of DESCRIBE_CONFIGS and ALTER_CONFIGS. */
const CONFIG_OPERATIONS = (1 << 10) | (1 << 11);

/** Returns the earlier exchanges of these APIs with the group that the difference concerns. */
function earlierInGroup(scene: Scene, ...apis: Exchange['step']['api'][]): Exchange[] {
  const { parents, kafka, odradek } = scene.difference;
  const named = [...parents.map((it) => it.kafka), kafka, odradek].flatMap((it) =>
    valuesAt(it, 'groupId'),
  );
  const groupIds = named.length > 0 ? named : requested(scene, 'groupId');
  return earlier(scene, ...apis).filter(({ step }) => groupIds.includes(step.request['groupId']));
}

function hasSucceeded({ kafka }: Exchange): boolean {
  return [kafka['errorCode'], ...valuesAt(kafka, 'topics.partitions.errorCode')].includes('NONE');
}

/** The responses for a missing group, with those for an empty one. */
const MISSING_OR_EMPTY = [
  ['GROUP_ID_NOT_FOUND', 'NONE'],
  ['GROUP_ID_NOT_FOUND', 'UNKNOWN_MEMBER_ID'],
  ['ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'],
  ['UNKNOWN_MEMBER_ID', 'INCONSISTENT_GROUP_PROTOCOL'],
  ['Dead', 'Empty'],
];

function isMissingOn(side: 'kafka' | 'odradek', { difference }: Scene): boolean {
  const pair = [difference[side], difference[side === 'kafka' ? 'odradek' : 'kafka']];
  if (pair[0] === undefined) return isMessage(pair[1]);
  return MISSING_OR_EMPTY.some((it) => isDeepStrictEqual(it, pair));
}

/** Returns whether a member has been given an id, and has not joined with it. */
function hasAbandonedId(scene: Scene): boolean {
  const joins = earlierInGroup(scene, 'JoinGroup').map(({ kafka }) => kafka);
  const joined = [...joins, scene.exchange.kafka].filter(({ errorCode }) => errorCode === 'NONE');
  return joins.some(
    ({ errorCode, memberId }) =>
      errorCode === 'MEMBER_ID_REQUIRED' && !joined.some((it) => it['memberId'] === memberId),
  );
}

/** Returns whether Kafka has started the group afresh: without its pending members, generation and protocol type. */
function isNewOnKafka(scene: Scene): boolean {
  const { path, kafka, odradek } = scene.difference;
  if (path === 'generationId')
    return kafka === 1 && Number(odradek) > 1 && Number(odradek) < scene.history.length;
  if (path === 'groups.protocolType')
    return kafka === '' && (odradek === 'consumer' || odradek === 'connect');
  // Odradek still waits for the member that was about to join, or starts a rebalance for it.
  if (path === 'outcome')
    return odradek === NO_RESPONSE && kafka === 'response' && hasAbandonedId(scene);
  return kafka === 'UNKNOWN_MEMBER_ID' && odradek === 'NONE';
}

/** Returns whether the brokers have chosen different assignors, each of which a member prefers to the other. */
function isTied({ exchange: { kafka, odradek }, sent }: Scene): boolean {
  const chosen = [kafka['protocolName'], odradek['protocolName']];
  const votes = sent.map((step) =>
    valuesAt(step, 'request.protocols.name').find((name) => chosen.includes(name)),
  );
  return chosen[0] !== chosen[1] && chosen.every((name) => votes.includes(name));
}

function hasRemovedSeveral({ kafka }: Exchange): boolean {
  return valuesAt(kafka, 'members.errorCode').filter((it) => it === 'NONE').length > 1;
}

const GROUP_APIS = [
  'JoinGroup',
  'OffsetCommit',
  'OffsetDelete',
  'ListGroups',
  'DescribeGroups',
  'DeleteGroups',
] as const;
const GROUP_PATHS = [
  'errorCode',
  'results.errorCode',
  'topics.partitions.errorCode',
  'groups',
  'groups.groupState',
];

export const OLDER_GROUP_DIFFERENCES: readonly Accepted[] = [
  {
    name: '3.9-group-operations',
    reason: 'Groups have configs since Kafka 4.0, and so two more operations.',
    manual: 'include DESCRIBE_CONFIGS and ALTER_CONFIGS',
    apis: ['DescribeGroups'],
    paths: ['groups.authorizedOperations'],
    values: ({ difference: { kafka, odradek } }) =>
      typeof odradek === 'number' && kafka === (odradek & ~CONFIG_OPERATIONS),
    when: isOlderRelease,
  },
  {
    name: '3.9-assignment-in-rebalance',
    reason: 'Kafka 3.9 describes the assignments only of a stable group.',
    manual: 'previous assignments during a rebalance',
    apis: ['DescribeGroups'],
    paths: ['groups.members.memberAssignment'],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === '' && (odradek === 'text' || String(odradek).startsWith('\0\0')),
    when: (scene) =>
      isOlderRelease(scene) && String(parent(scene, 1).kafka['groupState']).endsWith('Rebalance'),
  },
  {
    name: '3.9-assignor-tie',
    reason:
      "Kafka 3.9 breaks a tie of votes by the order of Scala's hash map, and Kafka 4 by that of Java's.",
    manual: 'A tie in the vote for an assignor',
    apis: ['JoinGroup'],
    paths: ['protocolName', 'members.metadata'],
    values: (scene) => {
      const { path, kafka, odradek } = scene.difference;
      const names = requested(scene, 'protocols.name');
      if (path === 'protocolName') return names.includes(kafka) && names.includes(odradek);
      return [kafka, odradek].every(
        (it) => it === '' || it === 'text' || String(it).startsWith('\0'),
      );
    },
    when: (scene) => isOlderRelease(scene) && isTied(scene),
    endsSequence: true,
  },
  {
    name: '3.9-offset-fetch-without-groups',
    reason: 'Kafka 3.9 never responds to a request without groups.',
    apis: ['OffsetFetch'],
    paths: ['outcome'],
    values: [[NO_RESPONSE, 'response']],
    when: (scene) =>
      isOlderRelease(scene) &&
      scene.exchange.step.v >= 8 &&
      requested(scene, 'groups').length === 0,
  },
  {
    name: '3.9-commit-to-zookeeper',
    reason:
      "Both brokers refuse OffsetCommit 0. Kafka then also replaces the other partitions' own errors.",
    manual: 'OffsetCommit 0 and OffsetFetch 0',
    apis: ['OffsetCommit'],
    paths: ['topics.partitions.errorCode'],
    values: [
      ['UNSUPPORTED_VERSION', 'UNKNOWN_TOPIC_OR_PARTITION'],
      ['UNSUPPORTED_VERSION', 'TOPIC_AUTHORIZATION_FAILED'],
    ],
    when: (scene) => isOlderRelease(scene) && scene.exchange.step.v === 0,
  },
  {
    name: '3.9-commit-to-missing-group',
    reason: "Both brokers refuse a member's commit to a missing group, with different errors.",
    manual: 'A refused commit may get another error',
    apis: ['OffsetCommit', 'TxnOffsetCommit'],
    paths: ['topics.partitions.errorCode'],
    values: ({ exchange: { step }, difference: { kafka, odradek } }) =>
      step.api === 'OffsetCommit'
        ? step.v >= 9 && kafka === 'ILLEGAL_GENERATION' && odradek === 'GROUP_ID_NOT_FOUND'
        : kafka === 'UNKNOWN_MEMBER_ID' && odradek === 'ILLEGAL_GENERATION',
    when: (scene) => {
      const last = earlierInGroup(scene, 'JoinGroup', 'SyncGroup', 'Heartbeat').findLast(
        hasSucceeded,
      );
      const deletions = earlier(scene, 'DeleteGroups');
      return isOlderRelease(scene) && (!last || deletions.some((it) => it.index > last.index));
    },
  },
  {
    name: '3.9-group-of-refused-request',
    reason: 'Kafka 3.9 creates an empty group before it checks a JoinGroup or TxnOffsetCommit.',
    manual: 'leaves no empty group behind',
    apis: GROUP_APIS,
    paths: GROUP_PATHS,
    values: (scene) => isMissingOn('odradek', scene),
    when: (scene) =>
      isOlderRelease(scene) &&
      earlierInGroup(scene, 'JoinGroup', 'TxnOffsetCommit').some((it) => !hasSucceeded(it)),
  },
  {
    name: '3.9-state-filter-with-spaces',
    reason: 'Kafka 3.9 does not trim the names of states, which no client pads.',
    apis: ['ListGroups'],
    paths: ['groups'],
    values: ({ difference: { kafka, odradek } }) => kafka === undefined && isMessage(odradek),
    when: (scene) =>
      isOlderRelease(scene) &&
      requested(scene, 'statesFilter').includes(
        ` ${valuesAt(scene.difference.odradek, 'groupState')} `,
      ),
  },
  {
    name: '3.9-leave-one-by-one',
    reason:
      'Kafka 3.9 can complete a rebalance between the members of one LeaveGroup, for a member that it removes next.',
    manual: 'removes all its members before',
    apis: ['JoinGroup', 'SyncGroup'],
    paths: ['errorCode', 'generationId', 'members'],
    values: ({ difference: { path, kafka, odradek } }) => {
      if (path === 'generationId') return Number(kafka) === Number(odradek) + 1;
      if (path === 'members') return isMessage(kafka) && odradek === undefined;
      return (
        odradek === 'UNKNOWN_MEMBER_ID' && (kafka === 'NONE' || kafka === 'REBALANCE_IN_PROGRESS')
      );
    },
    when: (scene) =>
      isOlderRelease(scene) && earlierInGroup(scene, 'LeaveGroup').some(hasRemovedSeveral),
    endsSequence: true,
  },
  {
    name: '3.9-empty-group-removed',
    reason:
      'DeleteTopics and OffsetDelete make Kafka 3.9 remove the groups without members and offsets, even one that a member is about to join.',
    manual: 'do not remove a group without members and offsets',
    apis: [...GROUP_APIS, 'LeaveGroup'],
    paths: [...GROUP_PATHS, 'members.errorCode', 'generationId', 'groups.protocolType', 'outcome'],
    values: (scene) => isMissingOn('kafka', scene) || isNewOnKafka(scene),
    when: (scene) => {
      const [first] = earlierInGroup(scene, 'JoinGroup', 'OffsetCommit', 'TxnOffsetCommit');
      const isLater = ({ index, kafka }: Exchange): boolean =>
        index > (first?.index ?? Infinity) &&
        valuesAt(kafka, 'responses.errorCode').includes('NONE');
      const hasCause =
        earlier(scene, 'DeleteTopics').some(isLater) ||
        earlierInGroup(scene, 'OffsetDelete').some(hasSucceeded);
      return isOlderRelease(scene) && hasCause;
    },
    endsSequence: true,
  },
];
