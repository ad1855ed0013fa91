/** The accepted differences that concern share groups. Those of assignments and sessions have files of their own. */
import { isDeepStrictEqual } from 'node:util';
import type { Message } from '../../../support/tcp-client.ts';
import { valuesAt } from '../step.ts';
import {
  type Accepted,
  type Exchange,
  earlier,
  isSurplusCopy,
  parent,
  requested,
  type Scene,
} from './entry.ts';
import { lowWatermarks } from './records.ts';
import { SHARE_ASSIGNMENT_DIFFERENCES } from './share-assignments.ts';
import {
  acquiredOffsets,
  areStructs,
  CRASH,
  FETCHED_PATHS,
  firstAcquired,
  groupOf,
  hasAltered,
  hasDeletedGroup,
  isOffset,
  structsAt,
} from './share-history.ts';
import { SHARE_SESSION_DIFFERENCES } from './share-sessions.ts';

const DEFAULT_DELIVERY_LIMIT = 5;

/** Returns how often the offsets of the group's present incarnation were altered. */
function alterationCount(scene: Scene): number {
  const groupId = groupOf(scene);
  const deletedAt = scene.history.findLastIndex((it) => hasDeletedGroup(it, groupId));
  return scene.history.slice(deletedAt + 1).filter((it) => hasAltered(it, groupId)).length;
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
  return first !== undefined && endIndexOfSessions(scene) > first.index;
}

function passesKafkasStart({ difference: { kafka, odradek } }: Scene): boolean {
  return isOffset(kafka) && isOffset(odradek) && Number(kafka) < Number(odradek);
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

/** Returns whether the group has acquired this offset for its last attempt. */
function hasReachedLimit(scene: Scene, offset: unknown): boolean {
  const config = earlier(scene, 'IncrementalAlterConfigs')
    .flatMap(({ step }) => structsAt(step.request, 'resources'))
    .filter(({ resourceName }) => resourceName === groupOf(scene))
    .flatMap((it) => structsAt(it, 'configs'))
    .findLast(({ name }) => name === 'share.delivery.count.limit');
  const lastAttempt = `${offset} x${config?.['value'] ?? DEFAULT_DELIVERY_LIMIT}`;
  return earlier(scene, 'ShareFetch').some(
    ({ step, kafka }) =>
      step.request['groupId'] === groupOf(scene) && acquiredOffsets(kafka).includes(lastAttempt),
  );
}

/** Returns the position of the latest step that has ended a share session, or -1. */
function endIndexOfSessions({ history, restartIndex }: Scene): number {
  const closing = history.findLast(({ step }) => step.request['shareSessionEpoch'] === -1);
  return Math.max(restartIndex, closing?.index ?? -1);
}

const GROUP_DIFFERENCES: readonly Accepted[] = [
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
    name: 'share-delete-offsets-repeated-topic',
    reason:
      'Kafka repeats its error for a topic that the request repeats. Clients keep the topics in a set.',
    apis: ['DeleteShareGroupOffsets'],
    paths: ['responses'],
    values: (scene) => isSurplusCopy(scene, 'kafka'),
    when: (scene) => {
      const names = requested(scene, 'topics.topicName');
      return new Set(names).size < names.length;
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
    name: 'share-start-below-minus-one',
    reason:
      'Kafka needs an empty fetch to move a negative start offset to the log start. Odradek delivers those records at once.',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: (scene) => areStructs(scene) && firstAcquired(scene.exchange.kafka) === Infinity,
    when: (scene) =>
      earlier(scene, 'AlterShareGroupOffsets').some(
        (it) =>
          hasAltered(it, groupOf(scene)) &&
          valuesAt(it.step.request, 'topics.partitions.startOffset').includes(-2),
      ),
    endsSequence: true,
  },
  {
    name: 'share-start-chosen-again',
    reason:
      'Kafka chooses a start offset again if it has unloaded the partition before storing one, and skips the records in between.',
    manual: 'Stores it before the first delivery',
    apis: ['ShareFetch'],
    paths: [...FETCHED_PATHS, 'responses.partitions.acknowledgeErrorCode'],
    // Kafka ignores an acknowledgement of the records that it has skipped.
    values: (scene) => {
      const { kafka, odradek } = scene.difference;
      return areStructs(scene) || (kafka === 'NONE' && odradek === 'INVALID_RECORD_STATE');
    },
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
    values: passesKafkasStart,
    when: (scene) =>
      parent(scene).kafka['lag'] === parent(scene).odradek['lag'] &&
      earlier(scene, 'EndTxn').some(({ step }) => step.request['committed'] === false),
  },
  {
    name: 'share-start-passes-spent-records',
    reason:
      'The start offset passes the records that a closed session held for their last attempt at once, and in Kafka only with a later acknowledgement. The lag is the same.',
    manual: 'A share consumer closes while it holds records at their delivery limit',
    apis: ['DescribeShareGroupOffsets'],
    paths: ['groups.topics.partitions.startOffset'],
    values: passesKafkasStart,
    when: (scene) =>
      parent(scene).kafka['lag'] === parent(scene).odradek['lag'] &&
      endIndexOfSessions(scene) >= 0 &&
      hasReachedLimit(scene, parent(scene).kafka['startOffset']),
  },
  {
    name: 'share-start-held-by-deleted-record',
    reason:
      "Kafka's start offset stays at the log start offset while a member holds a deleted record. The lag is the same.",
    manual: 'A share consumer holds a record that has been deleted',
    apis: ['DescribeShareGroupOffsets'],
    paths: ['groups.topics.partitions.startOffset'],
    values: passesKafkasStart,
    when: (scene) => {
      const { startOffset, lag } = parent(scene).kafka;
      return (
        lag === parent(scene).odradek['lag'] &&
        lowWatermarks(scene).includes(startOffset) &&
        earlier(scene, 'ShareFetch').some(({ kafka }) => firstAcquired(kafka) < Number(startOffset))
      );
    },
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

export const SHARE_DIFFERENCES: readonly Accepted[] = [
  ...SHARE_ASSIGNMENT_DIFFERENCES,
  ...GROUP_DIFFERENCES,
  ...OFFSET_DIFFERENCES,
  ...SHARE_SESSION_DIFFERENCES,
];
