/** The accepted differences in the requests of share sessions. */
import type { ApiName } from '../../../simulator/messages.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { isMessage, valuesAt } from '../step.ts';
import { type Accepted, type Exchange, earlier, requested, type Scene } from './entry.ts';
import { lowWatermarks, mayHaveRolled } from './records.ts';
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

const READING_APIS: readonly ApiName[] = ['ShareFetch', 'ShareAcknowledge'];

function hasChangedOffsets(exchange: Exchange, groupId: unknown): boolean {
  const { step, kafka } = exchange;
  if (step.api !== 'DeleteShareGroupOffsets')
    return hasAltered(exchange, groupId) || hasDeletedGroup(exchange, groupId);
  const codes = valuesAt(kafka, 'responses.errorCode');
  return step.request['groupId'] === groupId && codes.includes('NONE');
}

/** Returns the first exchange that altered or deleted the group's offsets while one of its share sessions was open. */
function findOutlivedChange(scene: Scene): Exchange | undefined {
  const groupId = groupOf(scene);
  const open = new Set<unknown>();
  return scene.history.find((exchange) => {
    const { api, request } = exchange.step;
    if (READING_APIS.includes(api) && request['groupId'] === groupId) {
      if (exchange.kafka['errorCode'] !== 'NONE') return false;
      if (request['shareSessionEpoch'] === -1) open.delete(request['memberId']);
      else open.add(request['memberId']);
    }
    return open.size > 0 && hasChangedOffsets(exchange, groupId);
  });
}

/** Returns whether a write may have been fenced since that change. No response shows the write that closes a session. */
function hasWrittenStaleState(scene: Scene): boolean {
  const change = findOutlivedChange(scene);
  if (change === undefined) return false;
  const isClosing = ({ index, step }: Exchange): boolean =>
    index > change.index &&
    step.request['groupId'] === groupOf(scene) &&
    step.request['shareSessionEpoch'] === -1;
  const codes = valuesAt(scene.exchange.odradek, 'responses.partitions.acknowledgeErrorCode');
  return codes.includes('NOT_LEADER_OR_FOLLOWER') || scene.history.some(isClosing);
}

function isBeginning(part: readonly string[], all: readonly string[]): boolean {
  return part.length > 0 && part.length < all.length && part.every((it, i) => it === all[i]);
}

/** Returns whether Odradek's records are a beginning of Kafka's, which an earlier request may have read from disk. */
function endsWithCachedRead(scene: Scene): boolean {
  const { kafka, odradek } = scene.exchange;
  // Each restart raises the leader epoch.
  const epochs = valuesAt(kafka, 'responses.partitions.records.leaderEpoch').map(Number);
  const read = earlier(scene, 'ShareFetch', 'Fetch', 'ListOffsets').find(
    ({ index }) => index > scene.restartIndex,
  );
  return (
    isBeginning(acquiredOffsets(odradek), acquiredOffsets(kafka)) &&
    scene.restartIndex >= 0 &&
    epochs[0]! < epochs.at(-1)! &&
    read !== undefined &&
    earlier(scene, 'Produce', 'EndTxn').some(({ index }) => index > read.index)
  );
}

/** Returns whether Kafka's records begin below a log start offset, and Odradek's with the first of the others. */
function differsByDeletedRecords(scene: Scene): boolean {
  const { kafka, odradek } = scene.exchange;
  const startOffset = firstAcquired(odradek);
  const isKept = (it: string): boolean => Number.parseInt(it, 10) >= startOffset;
  const own = acquiredOffsets(odradek);
  // The deleted records count towards Kafka's limit.
  return (
    firstAcquired(kafka) < startOffset &&
    lowWatermarks(scene).includes(startOffset) &&
    valuesAt(kafka, 'responses.partitions.records.baseOffset')[0] ===
      valuesAt(odradek, 'responses.partitions.records.baseOffset')[0] &&
    acquiredOffsets(kafka)
      .filter(isKept)
      .every((it, i) => it === own[i])
  );
}

/** Returns whether only Odradek delivers the first kept record, after a member has held a deleted one. */
function waitsAfterDeletedRecord(scene: Scene): boolean {
  const { kafka, odradek } = scene.exchange;
  const startOffset = firstAcquired(odradek);
  return (
    acquiredOffsets(kafka).length === 0 &&
    lowWatermarks(scene).includes(startOffset) &&
    earlier(scene, 'ShareFetch').some((it) => firstAcquired(it.kafka) < startOffset)
  );
}

/** Returns whether a member has closed a reopened session that lacks the partition of its acquired records. */
function hasClosedWithoutPartition(scene: Scene): boolean {
  const holding = new Set<unknown>();
  const lacking = new Set<unknown>();
  const reopening = new Set<unknown>();
  return earlier(scene, ...READING_APIS).some(({ step: { api, actor, request }, kafka }) => {
    if (request['groupId'] !== groupOf(scene)) return false;
    if (kafka['errorCode'] === 'INVALID_SHARE_SESSION_EPOCH') reopening.add(actor);
    if (kafka['errorCode'] !== 'NONE') return false;
    const epoch = request['shareSessionEpoch'];
    if (epoch === -1) return holding.delete(actor) && lacking.has(actor);
    if (api !== 'ShareFetch') return false;
    if ((reopening.delete(actor) || epoch === 0) && holding.has(actor)) lacking.add(actor);
    if (namesFirstPartition(request)) lacking.delete(actor);
    if (acquiredOffsets(kafka).length > 0) holding.add(actor);
    return false;
  });
}

/** Only this partition has records for the generated share groups. */
function namesFirstPartition(request: Message): boolean {
  return structsAt(request, 'topics').some(
    (it) => it['topicId'] === '$id:~a' && valuesAt(it, 'partitions.partitionIndex').includes(0),
  );
}

/** Returns whether the request acknowledges an offset that a group with `read_committed` has never been given. */
function acknowledgesAbortedRecord(scene: Scene): boolean {
  const delivered = earlier(scene, 'ShareFetch')
    .flatMap(({ kafka }) => acquiredOffsets(kafka))
    .map((it) => Number.parseInt(it, 10));
  const offsets = ['firstOffset', 'lastOffset'].flatMap((it) =>
    requested(scene, `topics.partitions.acknowledgementBatches.${it}`),
  );
  const isolates = ({ step }: Exchange): boolean =>
    valuesAt(step.request, 'resources.configs.value').includes('read_committed');
  return (
    offsets.some((it) => !delivered.includes(Number(it))) &&
    earlier(scene, 'IncrementalAlterConfigs').some(isolates) &&
    earlier(scene, 'EndTxn').some(({ step }) => step.request['committed'] === false)
  );
}

function hasNothingInFlight({ exchange }: Scene): boolean {
  return ['errorMessage', 'acknowledgeErrorMessage']
    .flatMap((field) => valuesAt(exchange.odradek, `responses.partitions.${field}`))
    .includes('No record of the partition is in flight.');
}

/** An id such as `~a#2` belongs to the second topic of that name. */
function wasDeleted(scene: Scene, topicId: unknown): boolean {
  const [name, incarnation] = String(topicId).split('#');
  const deletions = earlier(scene, 'DeleteTopics')
    .flatMap(({ kafka }) => structsAt(kafka, 'responses'))
    .filter((it) => it['errorCode'] === 'NONE' && it['name'] === name);
  return deletions.length >= Number(incarnation);
}

/** Returns the topic ids of the request and, for a ShareFetch, those of its client's session. */
function checkedTopicIds(scene: Scene): unknown[] {
  const { exchange, restartIndex } = scene;
  const { api, actor } = exchange.step;
  const own = earlier(scene, ...READING_APIS).filter(
    ({ step, index, kafka }) =>
      step.actor === actor && index > restartIndex && kafka['errorCode'] === 'NONE',
  );
  const closedAt = own.findLastIndex(({ step }) => step.request['shareSessionEpoch'] === -1);
  const session = api === 'ShareFetch' ? own.slice(closedAt + 1) : [];
  return [...session, exchange].flatMap(({ odradek }) => valuesAt(odradek, 'responses.topicId'));
}

/** Returns the partitions of the element that only Odradek's ShareFetch response has. */
function surplusPartitions({ difference: { path, kafka, odradek } }: Scene): Message[] {
  if (kafka !== undefined || typeof odradek !== 'object') return [];
  return path === 'responses' ? structsAt(odradek as Message, 'partitions') : [odradek as Message];
}

function partitionsOfOneSide(scene: Scene): Message[] {
  const { kafka, odradek } = scene.difference;
  const swapped = { ...scene, difference: { ...scene.difference, kafka: odradek, odradek: kafka } };
  return [...surplusPartitions(scene), ...surplusPartitions(swapped)];
}

export const SHARE_SESSION_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'share-fetch-over-a-segment-roll',
    reason: 'Kafka acquires the records of one segment at a time.',
    manual: 'A Fetch reaches the end of a segment',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: areStructs,
    when: (scene) => {
      const { kafka, odradek } = scene.exchange;
      return isBeginning(acquiredOffsets(kafka), acquiredOffsets(odradek)) && mayHaveRolled(scene);
    },
    endsSequence: true,
  },
  {
    name: 'share-fetch-over-a-restart',
    reason:
      'Odradek ends a response with the records that an earlier request has read from disk, and leaves the newer ones for the next fetch.',
    manual: 'A Fetch or ShareFetch reads records from before and after a restart',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: areStructs,
    when: endsWithCachedRead,
    endsSequence: true,
  },
  {
    name: 'share-deleted-part-of-batch',
    reason:
      'Kafka acquires the deleted records of the batch that contains the log start offset. Odradek delivers no deleted record.',
    manual: 'A share group reaches a batch whose first records were deleted',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: areStructs,
    when: differsByDeletedRecords,
    endsSequence: true,
  },
  {
    name: 'share-fetch-after-deleted-release',
    reason:
      'Kafka spends a fetch on a deleted record that has been released, and delivers the later records with the next one.',
    manual: 'A share consumer releases a record that has been deleted',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: areStructs,
    when: waitsAfterDeletedRecord,
    endsSequence: true,
  },
  {
    name: 'share-topic-recreated',
    reason:
      "Kafka crashes when a share session reads a topic that has been recreated, unless the new topic's ACLs deny it first.",
    manual: "A share session's topic is recreated",
    apis: ['ShareFetch'],
    paths: ['responses.partitions.errorCode', 'responses'],
    // The crash may come after the response, if another partition has records.
    values: (scene) =>
      scene.difference.kafka === CRASH || scene.difference.kafka === 'TOPIC_AUTHORIZATION_FAILED'
        ? scene.difference.odradek === 'UNKNOWN_TOPIC_OR_PARTITION'
        : surplusPartitions(scene).some((it) => it['errorCode'] === 'UNKNOWN_TOPIC_OR_PARTITION'),
    when: (scene) => {
      const topic = scene.difference.parents[1]?.odradek ?? scene.difference.odradek;
      return wasDeleted(scene, valuesAt(topic, 'topicId')[0]);
    },
  },
  {
    name: 'share-topic-recreated-elsewhere',
    reason:
      "Kafka looks up a session's topic by its name, and so names the leader of the topic that has replaced it. Clients refresh their metadata after both errors.",
    manual: "A share session's topic is recreated",
    apis: ['ShareFetch'],
    paths: ['responses.partitions.errorCode', 'nodeEndpoints'],
    values: ({ difference: { path, kafka, odradek } }) =>
      path === 'nodeEndpoints'
        ? isMessage(kafka) && odradek === undefined
        : kafka === 'NOT_LEADER_OR_FOLLOWER' && odradek === 'UNKNOWN_TOPIC_OR_PARTITION',
    when: (scene) =>
      scene.setup.nodeCount > 1 &&
      valuesAt(scene.exchange.odradek, 'responses.topicId').some((it) => wasDeleted(scene, it)),
    endsSequence: true,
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
      checkedTopicIds(scene).some((it) => it === 'unknown' || wasDeleted(scene, it)),
    endsSequence: true,
  },
  {
    name: 'share-empty-group-id-in-cluster',
    reason:
      "Another node's share coordinator returns no result for an empty group id. Kafka then crashes, and Odradek counts it as unavailable.",
    apis: ['ShareFetch'],
    paths: ['responses.partitions.errorCode'],
    values: [[CRASH, 'COORDINATOR_NOT_AVAILABLE']],
    when: ({ setup, exchange }) => setup.nodeCount > 1 && exchange.step.request['groupId'] === '',
  },
  {
    name: 'share-close-without-partition',
    reason:
      "When a session closes, Odradek releases all its member's records, and Kafka only those of the session's present partitions.",
    manual: 'A share consumer closes while it holds records of a partition that its session lacks',
    apis: ['ShareFetch', 'DescribeShareGroupOffsets'],
    paths: [
      ...FETCHED_PATHS,
      'groups.topics.partitions.startOffset',
      'groups.topics.partitions.lag',
    ],
    // The release also stores the start offset, and archives the records at their delivery limit.
    values: (scene) => {
      const { path, kafka, odradek } = scene.difference;
      const [lower, higher] = path.endsWith('lag') ? [odradek, kafka] : [kafka, odradek];
      const hasAdvanced = isOffset(kafka) && Number(lower) < Number(higher);
      return areStructs(scene) || ((kafka === -1 || hasAdvanced) && isOffset(odradek));
    },
    when: hasClosedWithoutPartition,
    endsSequence: true,
  },
  {
    name: 'share-acknowledge-aborted-record',
    reason:
      'Both brokers ignore an acknowledgement below the start offset, which in Odradek has already passed the aborted records.',
    apis: READING_APIS,
    paths: ['responses.partitions.errorCode', 'responses.partitions.acknowledgeErrorCode'],
    values: [['INVALID_RECORD_STATE', 'NONE']],
    when: acknowledgesAbortedRecord,
    endsSequence: true,
  },
  {
    name: 'share-acknowledge-past-the-end',
    reason:
      'Kafka crashes on a range from a completed offset to one that was never delivered, if no record is in flight.',
    apis: READING_APIS,
    paths: ['errorCode'],
    values: [[CRASH, 'NONE']],
    when: hasNothingInFlight,
    endsSequence: true,
  },
  {
    name: 'share-acknowledge-past-deleted-records',
    reason:
      'Both brokers refuse a range that ends with offsets which were never delivered. Only Kafka still tracks the deleted records in it.',
    apis: READING_APIS,
    paths: ['responses.partitions.errorCode', 'responses.partitions.acknowledgeErrorCode'],
    values: [['INVALID_REQUEST', 'INVALID_RECORD_STATE']],
    when: (scene) => hasNothingInFlight(scene) && lowWatermarks(scene).some((it) => Number(it) > 0),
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
    when: (scene) => findOutlivedChange(scene) !== undefined,
    endsSequence: true,
  },
  {
    name: 'share-fetch-outlives-offsets',
    reason:
      'Once a write of such a session is fenced, Odradek reads from the new offsets, while Kafka still reads from the former ones.',
    apis: ['ShareFetch'],
    paths: FETCHED_PATHS,
    values: areStructs,
    when: hasWrittenStaleState,
    endsSequence: true,
  },
];
