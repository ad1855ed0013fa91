/** The accepted differences that concern share groups. */
import { isDeepStrictEqual } from 'node:util';
import type { ApiName } from '../../../simulator/messages.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { valuesAt } from '../step.ts';
import { type Accepted, type Exchange, earlier, parent, requested, type Scene } from './entry.ts';
import { mayHaveRolled } from './records.ts';

const READING_APIS: readonly ApiName[] = ['ShareFetch', 'ShareAcknowledge'];
const FETCHED_PATHS = [
  'responses',
  'responses.partitions',
  'responses.partitions.acquiredRecords',
  'responses.partitions.records',
];
const CRASH = 'UNKNOWN_SERVER_ERROR';
/** No generated partition has this many records. */
const OFFSET_MAX = 200;

function groupOf(scene: Scene): unknown {
  const { parents, kafka } = scene.difference;
  return valuesAt(parents[1]?.kafka ?? kafka, 'groupId')[0] ?? requested(scene, 'groupId')[0];
}

function structsAt(message: Message, path: string): Message[] {
  return valuesAt(message, path) as Message[];
}

function hasDeletedGroup({ step, kafka }: Exchange, groupId: unknown): boolean {
  const results = step.api === 'DeleteGroups' ? structsAt(kafka, 'results') : [];
  return results.some((it) => it['groupId'] === groupId && it['errorCode'] === 'NONE');
}

function hasAltered({ step, kafka }: Exchange, groupId: unknown): boolean {
  if (step.api !== 'AlterShareGroupOffsets' || step.request['groupId'] !== groupId) return false;
  return valuesAt(kafka, 'responses.partitions.errorCode').includes('NONE');
}

function hasChangedOffsets(exchange: Exchange, groupId: unknown): boolean {
  const { step, kafka } = exchange;
  if (step.api !== 'DeleteShareGroupOffsets')
    return hasAltered(exchange, groupId) || hasDeletedGroup(exchange, groupId);
  const codes = valuesAt(kafka, 'responses.errorCode');
  return step.request['groupId'] === groupId && codes.includes('NONE');
}

/** Returns how often the offsets of the group's present incarnation were altered. */
function alterationCount(scene: Scene): number {
  const groupId = groupOf(scene);
  const deletedAt = scene.history.findLastIndex((it) => hasDeletedGroup(it, groupId));
  return scene.history.slice(deletedAt + 1).filter((it) => hasAltered(it, groupId)).length;
}

/** Returns whether the group's offsets were altered or deleted while one of its share sessions was open. */
function hasOutlivedOffsets(scene: Scene): boolean {
  const groupId = groupOf(scene);
  const open = new Set<unknown>();
  return scene.history.some((exchange) => {
    const { api, request } = exchange.step;
    if (READING_APIS.includes(api) && request['groupId'] === groupId) {
      if (exchange.kafka['errorCode'] !== 'NONE') return false;
      if (request['shareSessionEpoch'] === -1) open.delete(request['memberId']);
      else open.add(request['memberId']);
    }
    return open.size > 0 && hasChangedOffsets(exchange, groupId);
  });
}

/** Returns the group's earlier fetches, if it starts at `latest` or `by_duration`. */
function fetchesAtMovingStart(scene: Scene): Exchange[] {
  const groupId = groupOf(scene);
  const startsAtEarliest = earlier(scene, 'IncrementalAlterConfigs')
    .flatMap(({ step }) => structsAt(step.request, 'resources'))
    .some(
      (it) => it['resourceName'] === groupId && valuesAt(it, 'configs.value').includes('earliest'),
    );
  if (startsAtEarliest) return [];
  return earlier(scene, 'ShareFetch').filter(
    ({ step, kafka }) => step.request['groupId'] === groupId && kafka['errorCode'] === 'NONE',
  );
}

/** Returns whether Kafka has unloaded a partition, whose start offset it may not have stored. */
function mayHaveLostStart(scene: Scene): boolean {
  const [first] = fetchesAtMovingStart(scene);
  const isClosing = ({ index, step }: Exchange): boolean =>
    index > first!.index && step.request['shareSessionEpoch'] === -1;
  return first !== undefined && (scene.restartIndex > first.index || scene.history.some(isClosing));
}

function isOffset(value: unknown): boolean {
  return typeof value === 'number' && value >= 0 && value < OFFSET_MAX;
}

function firstAcquired(response: Message): number {
  return Math.min(
    ...valuesAt(response, 'responses.partitions.acquiredRecords.firstOffset').map(Number),
  );
}

/** Returns each acquired offset with its delivery count. */
function acquiredOffsets(response: Message): string[] {
  return structsAt(response, 'responses.partitions.acquiredRecords').flatMap((range) => {
    const first = Number(range['firstOffset']);
    const length = Number(range['lastOffset']) - first + 1;
    return Array.from({ length }, (_, i) => `${first + i} x${range['deliveryCount']}`);
  });
}

function isBeginning(part: readonly string[], all: readonly string[]): boolean {
  return part.length > 0 && part.length < all.length && part.every((it, i) => it === all[i]);
}

function wasDeleted(scene: Scene, topicId: unknown): boolean {
  return earlier(scene, 'DeleteTopics').some(({ kafka }) =>
    structsAt(kafka, 'responses').some(
      (it) => it['errorCode'] === 'NONE' && String(topicId).startsWith(`${it['name']}#`),
    ),
  );
}

/** Returns whether the assignments that the response shows were computed for several members. */
function hasSeveralMembers(scene: Scene): boolean {
  const members = new Set<unknown>();
  let wereSeveral = false;
  for (const { step, kafka } of [...scene.history, scene.exchange]) {
    const isOwn = step.api === 'ShareGroupHeartbeat' && step.request['groupId'] === groupOf(scene);
    if (!isOwn || kafka['errorCode'] !== 'NONE') continue;
    if (kafka['memberEpoch'] === -1) members.delete(kafka['memberId']);
    else wereSeveral = members.add(kafka['memberId']).size > 1;
  }
  return wereSeveral;
}

/** Returns whether the member has as many partitions on both brokers, except for one of each topic. */
function isEquallyBalanced({ difference }: Scene): boolean {
  const { kafka, odradek } = difference.parents.findLast((it) => 'assignment' in it.kafka)!;
  if (kafka['assignment'] === null || odradek['assignment'] === null) return true;
  const countOf = (it: Message) => valuesAt(it, 'assignment.topicPartitions.partitions').length;
  const topicIds = [kafka, odradek].flatMap((it) =>
    valuesAt(it, 'assignment.topicPartitions.topicId'),
  );
  return Math.abs(countOf(kafka) - countOf(odradek)) <= new Set(topicIds).size;
}

function areStructs({ difference: { kafka, odradek } }: Scene): boolean {
  return [kafka, odradek].every((it) => it === undefined || typeof it === 'object');
}

/** Returns the partitions of the element that only Odradek's ShareFetch response has. */
function surplusPartitions({ difference: { path, kafka, odradek } }: Scene): Message[] {
  if (kafka !== undefined || typeof odradek !== 'object') return [];
  return path === 'responses' ? structsAt(odradek as Message, 'partitions') : [odradek as Message];
}

/** Returns the topics of the group's earlier successful AlterShareGroupOffsets responses. */
function alteredTopics(scene: Scene): Message[] {
  return earlier(scene, 'AlterShareGroupOffsets')
    .filter(({ step }) => step.request['groupId'] === groupOf(scene))
    .flatMap(({ kafka }) => structsAt(kafka, 'responses'))
    .filter(({ topicId }) => topicId !== 'zero');
}

/** Returns whether the offsets of the topic were altered without those of this partition. */
function wasLeftOut(scene: Scene, topicId: unknown, partition: unknown): boolean {
  return alteredTopics(scene).some(
    (it) =>
      it['topicId'] === topicId && !valuesAt(it, 'partitions.partitionIndex').includes(partition),
  );
}

function partitionsOfOneSide(scene: Scene): Message[] {
  const { kafka, odradek } = scene.difference;
  const swapped = { ...scene, difference: { ...scene.difference, kafka: odradek, odradek: kafka } };
  return [...surplusPartitions(scene), ...surplusPartitions(swapped)];
}

const GROUP_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'share-assignment-in-hash-order',
    reason:
      'Kafka divides the partitions in the hash order of member ids and topic ids, which are random.',
    manual: 'Several members of a share group',
    apis: ['ShareGroupHeartbeat', 'ShareGroupDescribe'],
    paths: ['', '.topicPartitions', '.topicPartitions.partitions'].flatMap((it) => [
      `assignment${it}`,
      `groups.members.assignment${it}`,
    ]),
    values: (scene) => areStructs(scene) && isEquallyBalanced(scene),
    when: hasSeveralMembers,
  },
  {
    name: 'share-offsets-repeated-entry',
    reason:
      'Odradek responds to each entry of a request that repeats a topic or a partition. Kafka merges them.',
    apis: ['DescribeShareGroupOffsets', 'AlterShareGroupOffsets'],
    paths: ['groups.topics.partitions', 'responses.partitions'],
    values: (scene) => {
      const { kafka, odradek } = scene.difference;
      const listed = valuesAt(parent(scene).odradek, 'partitions');
      return (
        kafka === undefined && listed.filter((it) => isDeepStrictEqual(it, odradek)).length > 1
      );
    },
    when: (scene) => {
      const { request } = scene.exchange.step;
      const keys = [
        ...structsAt(request, 'topics'),
        ...structsAt(request, 'groups.topics'),
      ].flatMap((topic) =>
        valuesAt(topic, 'partitions').map(
          (it) => `${topic['topicName']}:${valuesAt(it, 'partitionIndex')[0] ?? it}`,
        ),
      );
      return new Set(keys).size < keys.length;
    },
  },
  {
    name: 'share-delete-offsets-without-state',
    reason: 'Kafka omits every topic from its response if the group has never had offsets.',
    manual: 'The offsets of a share group that has never had any',
    apis: ['DeleteShareGroupOffsets'],
    paths: ['responses'],
    values: ({ difference }) =>
      difference.kafka === undefined &&
      valuesAt(difference.odradek, 'errorCode').includes('UNKNOWN_TOPIC_OR_PARTITION'),
    when: ({ exchange }) =>
      valuesAt(exchange.kafka, 'responses.errorCode').every(
        (it) => it === 'TOPIC_AUTHORIZATION_FAILED',
      ) && !valuesAt(exchange.odradek, 'responses.errorCode').includes('NONE'),
  },
];

const OFFSET_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'share-alter-raises-epoch',
    reason: 'Odradek has a later fix of Kafka, in which a new epoch fences the former offsets.',
    manual: 'AlterShareGroupOffsets raises the group epoch',
    apis: ['ShareGroupHeartbeat', 'ShareGroupDescribe'],
    paths: [
      'memberEpoch',
      'groups.groupEpoch',
      'groups.assignmentEpoch',
      'groups.members.memberEpoch',
    ],
    values: (scene) =>
      Number(scene.difference.odradek) - Number(scene.difference.kafka) === alterationCount(scene),
    when: (scene) => alterationCount(scene) > 0,
  },
  {
    name: 'share-start-stored-early',
    reason: 'Odradek stores the start offset before the first delivery, and Kafka only after it.',
    manual: 'Stores it before the first delivery',
    apis: ['DescribeShareGroupOffsets'],
    paths: ['groups.topics.partitions.startOffset', 'groups.topics.partitions.lag'],
    values: ({ difference }) => difference.kafka === -1 && isOffset(difference.odradek),
    when: (scene) =>
      parent(scene).kafka['startOffset'] === -1 && fetchesAtMovingStart(scene).length > 0,
  },
  {
    name: 'share-start-chosen-again',
    reason:
      'Kafka chooses a start offset again if it has unloaded the partition before storing one, and skips the records in between.',
    manual: 'Stores it before the first delivery',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: areStructs,
    when: (scene) =>
      firstAcquired(scene.exchange.odradek) < firstAcquired(scene.exchange.kafka) &&
      mayHaveLostStart(scene),
    endsSequence: true,
  },
  {
    name: 'share-later-partition-described',
    reason:
      'Kafka starts at offset 0 in each partition of a topic whose other partitions already have offsets.',
    manual: 'A share group starts to read a partition later than the other partitions',
    apis: ['DescribeShareGroupOffsets'],
    paths: ['groups.topics.partitions.startOffset', 'groups.topics.partitions.lag'],
    values: ({ difference: { kafka, odradek } }) =>
      isOffset(kafka) && (odradek === -1 || isOffset(odradek)),
    when: (scene) =>
      parent(scene).kafka['startOffset'] === 0 &&
      parent(scene).odradek['startOffset'] !== 0 &&
      wasLeftOut(scene, parent(scene, 1).kafka['topicId'], parent(scene).kafka['partitionIndex']),
  },
  {
    name: 'share-later-partition-read',
    reason:
      'Kafka then also delivers the records from offset 0, whatever `share.auto.offset.reset` says.',
    manual: 'A share group starts to read a partition later than the other partitions',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: areStructs,
    when: (scene) =>
      firstAcquired(scene.exchange.kafka) !== firstAcquired(scene.exchange.odradek) &&
      structsAt(scene.exchange.kafka, 'responses').some(({ topicId }) =>
        wasLeftOut(scene, topicId, 0),
      ),
    endsSequence: true,
  },
  {
    name: 'share-refused-alteration-creates-group',
    reason:
      'Kafka creates a group although it refuses the offset of every partition, if one of the topics exists.',
    manual: 'only for partitions that their topics lack',
    apis: [
      'DeleteGroups',
      'DeleteShareGroupOffsets',
      'ShareGroupDescribe',
      'ShareGroupHeartbeat',
      'ListGroups',
    ],
    paths: ['results.errorCode', 'groups.errorCode', 'errorCode', 'groups'],
    values: ({ difference: { kafka, odradek } }) =>
      odradek === undefined
        ? valuesAt(kafka, 'groupState').includes('Empty')
        : odradek === 'GROUP_ID_NOT_FOUND' && (kafka === 'NONE' || kafka === 'UNKNOWN_MEMBER_ID'),
    when: (scene) => alteredTopics(scene).length > 0 && alterationCount(scene) === 0,
    endsSequence: true,
  },
  {
    name: 'share-deletion-after-empty-alteration',
    reason:
      'Kafka crashes when it deletes the offsets of a topic that was altered without any existing partition.',
    manual: 'may later fail to delete it',
    apis: ['DeleteGroups', 'DeleteShareGroupOffsets'],
    paths: ['results.errorCode', 'errorCode', 'responses.errorCode'],
    values: [[CRASH, 'NONE']],
    when: (scene) =>
      alteredTopics(scene).some((it) => !valuesAt(it, 'partitions.errorCode').includes('NONE')),
    endsSequence: true,
  },
  {
    name: 'share-start-by-duration-at-end',
    reason:
      'Kafka fails a fetch until the partition has a record within the duration. Odradek starts at the end.',
    manual: 'and the partition has no record within that duration',
    apis: ['ShareFetch'],
    paths: ['responses.partitions.errorCode'],
    values: [['OFFSET_NOT_AVAILABLE', 'NONE']],
    when: (scene) =>
      earlier(scene, 'IncrementalAlterConfigs')
        .flatMap(({ step }) => valuesAt(step.request, 'resources.configs.value'))
        .some((value) => String(value).startsWith('by_duration:')),
    endsSequence: true,
  },
  {
    name: 'share-start-passes-aborted-records',
    reason:
      'The start offset passes aborted records at once, and in Kafka only with a later acknowledgement. The lag is the same.',
    manual: 'A share group with `read_committed` meets aborted records',
    apis: ['DescribeShareGroupOffsets'],
    paths: ['groups.topics.partitions.startOffset'],
    values: ({ difference: { kafka, odradek } }) =>
      isOffset(kafka) && isOffset(odradek) && Number(kafka) < Number(odradek),
    when: (scene) =>
      parent(scene).kafka['lag'] === parent(scene).odradek['lag'] &&
      earlier(scene, 'EndTxn').some(({ step }) => step.request['committed'] === false),
  },
  {
    name: 'share-offsets-incomplete-request',
    reason: 'Kafka crashes on an empty group id, and on a topic without partitions.',
    apis: ['DescribeShareGroupOffsets'],
    paths: ['groups.errorCode'],
    values: [[CRASH, 'NONE']],
    when: (scene) =>
      groupOf(scene) === '' ||
      (requested(scene, 'groups') as Message[])
        .filter(({ groupId }) => groupId === groupOf(scene))
        .flatMap((group) => valuesAt(group, 'topics'))
        .some((topic) => topic !== null && valuesAt(topic, 'partitions').length === 0),
  },
  {
    name: 'share-offsets-negative-partition',
    reason: 'Kafka crashes when it alters the offset of a negative partition.',
    apis: ['AlterShareGroupOffsets'],
    paths: ['errorCode', 'responses.partitions.errorCode'],
    values: [
      [CRASH, 'NONE'],
      [CRASH, 'UNKNOWN_TOPIC_OR_PARTITION'],
    ],
    when: (scene) => requested(scene, 'topics.partitions.partitionIndex').includes(-1),
    endsSequence: true,
  },
  {
    name: 'share-alter-denied-topic',
    reason: 'Odradek does not reveal the id of a topic that the user may not read.',
    apis: ['AlterShareGroupOffsets'],
    paths: ['responses.topicId'],
    values: ({ difference }) =>
      /^~\w+#/.test(String(difference.kafka)) && difference.odradek === 'zero',
    when: (scene) =>
      valuesAt(parent(scene).kafka, 'partitions.errorCode').includes('TOPIC_AUTHORIZATION_FAILED'),
  },
];

const SESSION_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'share-fetch-over-a-segment-roll',
    reason:
      'Kafka acquires the records of one segment at a time. After a restart, Odradek too may leave some for the next fetch.',
    manual: 'A Fetch reaches the end of a segment',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: areStructs,
    when: (scene) => {
      const kafka = acquiredOffsets(scene.exchange.kafka);
      const odradek = acquiredOffsets(scene.exchange.odradek);
      if (isBeginning(kafka, odradek)) return mayHaveRolled(scene);
      return isBeginning(odradek, kafka) && scene.restartIndex >= 0;
    },
    endsSequence: true,
  },
  {
    name: 'share-topic-recreated',
    reason: 'Kafka crashes when a share session reads a topic that has been recreated.',
    manual: "A share session's topic is recreated",
    apis: ['ShareFetch'],
    paths: ['responses.partitions.errorCode', 'responses'],
    // The crash may come after the response, if another partition has records.
    values: (scene) =>
      scene.difference.kafka === CRASH
        ? scene.difference.odradek === 'UNKNOWN_TOPIC_OR_PARTITION'
        : surplusPartitions(scene).some((it) => it['errorCode'] === 'UNKNOWN_TOPIC_OR_PARTITION'),
    when: (scene) => {
      const topic = scene.difference.parents[1]?.odradek ?? scene.difference.odradek;
      return wasDeleted(scene, valuesAt(topic, 'topicId')[0]);
    },
  },
  {
    name: 'share-partition-without-news',
    reason:
      'Odradek lists a new partition of a session once, even without records. Kafka does so only when it has read it.',
    apis: ['ShareFetch'],
    paths: ['responses', 'responses.partitions'],
    values: (scene) => partitionsOfOneSide(scene).length > 0,
    when: (scene) =>
      partitionsOfOneSide(scene).every(
        (it) =>
          it['errorCode'] === 'NONE' &&
          it['acknowledgeErrorCode'] === 'NONE' &&
          valuesAt(it, 'records').length === 0,
      ),
  },
  {
    name: 'share-unknown-topic-with-authorizer',
    reason: 'Kafka crashes when its authorizer checks a topic id that has no name.',
    manual: 'an unknown topic id',
    apis: READING_APIS,
    paths: ['errorCode'],
    values: [[CRASH, 'NONE']],
    when: (scene) =>
      scene.setup.hasAuthorizer &&
      (earlier(scene, 'DeleteTopics').length > 0 ||
        [...earlier(scene, 'ShareFetch'), scene.exchange].some(({ step }) =>
          valuesAt(step.request, 'topics.topicId').includes('$id:~missing'),
        )),
    endsSequence: true,
  },
  {
    name: 'share-acknowledge-past-the-end',
    reason:
      'Kafka crashes on a range from a completed offset to one that was never delivered, if no record is in flight.',
    apis: READING_APIS,
    paths: ['errorCode'],
    values: [[CRASH, 'NONE']],
    when: (scene) =>
      ['errorMessage', 'acknowledgeErrorMessage']
        .flatMap((field) => valuesAt(scene.exchange.odradek, `responses.partitions.${field}`))
        .includes('No record of the partition is in flight.'),
    endsSequence: true,
  },
  {
    name: 'share-session-outlives-offsets',
    reason:
      "A consumer closes its session before it leaves. If it does not, and the group's offsets are changed, the brokers' epochs fence different writes.",
    apis: READING_APIS,
    paths: [
      'responses.partitions.errorCode',
      'responses.partitions.acknowledgeErrorCode',
      'nodeEndpoints',
    ],
    values: (scene) => {
      const { path, kafka, odradek } = scene.difference;
      if (path === 'nodeEndpoints') return areStructs(scene);
      return [kafka, odradek].sort().join() === 'NONE,NOT_LEADER_OR_FOLLOWER';
    },
    when: hasOutlivedOffsets,
    endsSequence: true,
  },
];

export const SHARE_DIFFERENCES: readonly Accepted[] = [
  ...GROUP_DIFFERENCES,
  ...OFFSET_DIFFERENCES,
  ...SESSION_DIFFERENCES,
];
