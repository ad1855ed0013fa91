/** The accepted differences that concern records and idempotent producers. */
import { isDeepStrictEqual } from 'node:util';
import { CompressionType } from '../../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { LIMIT_OF_ONE_BATCH } from '../generator/records.ts';
import { CONNECTION_CLOSED } from '../peers/peer.ts';
import { isMessage, valuesAt } from '../step.ts';
import {
  type Accepted,
  earlier,
  ofDifferingPartition,
  parent,
  requested,
  type Scene,
} from './entry.ts';

export const BATCHES = 'topicData.partitionData.records.batch';
export const READ_COMMITTED = 1;
const FIRST_PRODUCE_WITH_ZSTD = 7;

export function lowWatermarks(scene: Scene): unknown[] {
  return earlier(scene, 'DeleteRecords').flatMap(({ kafka }) =>
    valuesAt(kafka, 'topics.partitions.lowWatermark'),
  );
}

/** Returns the offset to which DeleteRecords has raised the start of the differing partition, or 0. */
export function deletedEndOffset(scene: Scene): number {
  const topics = earlier(scene, 'DeleteRecords').flatMap(({ kafka }) => valuesAt(kafka, 'topics'));
  const partitions = ofDifferingPartition(scene, topics, 'partitions');
  return Math.max(0, ...partitions.map((it) => Number(it['lowWatermark'])));
}

function lastOffsetOf(partition: Message): number {
  return Number(valuesAt(partition, 'records.lastOffset').at(-1) ?? -1);
}

/** Returns whether this side's batches of a partition are a non-empty beginning of the other's. */
function isBeginning(scene: Scene, side: 'kafka' | 'odradek'): boolean {
  const part = valuesAt(parent(scene)[side], 'records');
  const all = valuesAt(parent(scene)[side === 'kafka' ? 'odradek' : 'kafka'], 'records');
  const isShorter = part.length > 0 && part.length < all.length;
  return isShorter && isDeepStrictEqual(part, all.slice(0, part.length));
}

/** Returns whether Kafka's batches are from before and after a restart, which raises the leader epoch. */
function spansRestart(scene: Scene): boolean {
  const epochs = valuesAt(parent(scene).kafka, 'records.leaderEpoch').map(Number);
  return scene.restartIndex >= 0 && epochs[0]! < epochs.at(-1)!;
}

/** A log rolls within a sequence only with a config of its segments, or after a record from 1970. */
export function mayHaveRolled({ history }: Scene): boolean {
  return history.some(({ step }) =>
    /segment\.|log\.roll|index\.size|"time":"zero"/.test(JSON.stringify(step.request)),
  );
}

/** Returns whether only this side has an element, which is a batch or a transaction that begins after the other's records. */
function isBeyondRecords(scene: Scene, side: 'kafka' | 'odradek'): boolean {
  const other = side === 'kafka' ? 'odradek' : 'kafka';
  const element = scene.difference[side];
  if (scene.difference[other] !== undefined || !isMessage(element)) return false;
  return (
    Number(element['baseOffset'] ?? element['firstOffset']) > lastOffsetOf(parent(scene)[other])
  );
}

/** Returns whether a response in a session omits a topic or a partition for which Kafka has records. */
function omitsRecords({ difference: { kafka, odradek } }: Scene): boolean {
  const records = [...valuesAt(kafka, 'records'), ...valuesAt(kafka, 'partitions.records')];
  return odradek === undefined && records.length > 0;
}

/** Returns whether a batch has an epoch below that of a new idempotent producer, or of a new transactional id. */
function hasEpochBelowFirst(scene: Scene): boolean {
  const epochs = earlier(scene, 'InitProducerId', 'EndTxn')
    .filter(({ step }) => step.actor === scene.exchange.step.actor)
    .map(({ kafka }) => Number(kafka['producerEpoch']))
    .filter((epoch) => epoch >= 0);
  return epochs.at(-1) === 0 && requested(scene, `${BATCHES}.epoch`).includes(-1);
}

/** Returns whether Kafka has found nothing, and Odradek's field could be that of a record of this sequence. */
function isRecordAgainstNothing({ difference: { kafka, odradek }, history }: Scene): boolean {
  if (kafka !== -1) return false;
  if (typeof odradek === 'string') return /^(time\+\d+|now)$/.test(odradek);
  const records = history.flatMap(({ step }) => valuesAt(step.request, `${BATCHES}.records`));
  return Number(odradek) >= 0 && Number(odradek) < records.length + history.length;
}

/** Returns whether a batch with zstd, which the request's version lacks, has a later one for the same partition. */
function overridesInvalidBatch(scene: Scene): boolean {
  const batches = requested(scene, 'topicData').flatMap((topic) =>
    valuesAt(topic, 'partitionData').map((data) => ({
      key: `${valuesAt(topic, 'name')}:${valuesAt(data, 'index')}`,
      isZstd: valuesAt(data, 'records.batch.codec').includes(CompressionType.ZSTD),
    })),
  );
  return (
    scene.exchange.step.v < FIRST_PRODUCE_WITH_ZSTD &&
    batches.some(
      ({ key, isZstd }, at) => isZstd && batches.findLastIndex((it) => it.key === key) > at,
    )
  );
}

/** Returns the partitions that only Odradek lists. With a topic's last one, Kafka omits the topic too. */
function surplusPartitions({ difference: { kafka, odradek, path } }: Scene): Message[] {
  if (kafka !== undefined || !isMessage(odradek)) return [];
  return path === 'responses' ? (valuesAt(odradek, 'partitions') as Message[]) : [odradek];
}

/** Returns whether the previous response for each surplus partition had a diverging epoch. */
function followsDivergence(scene: Scene): boolean {
  const topic =
    scene.difference.path === 'responses'
      ? (scene.difference.odradek as Message)
      : parent(scene).odradek;
  const previous = earlier(scene, 'Fetch')
    .flatMap(({ kafka }) => valuesAt(kafka, 'responses') as Message[])
    .filter((it) => it['topic'] === topic['topic'] && it['topicId'] === topic['topicId'])
    .flatMap((it) => valuesAt(it, 'partitions') as Message[]);
  return surplusPartitions(scene).every(({ partitionIndex }) => {
    const last = previous.findLast((it) => it['partitionIndex'] === partitionIndex);
    return Number(valuesAt(last, 'divergingEpoch.epoch')[0]) >= 0;
  });
}

/** Returns the names of the partitions in a Fetch response that pass a test. */
function partitionsOf(response: Message, test: (partition: Message) => boolean): string[] {
  return (valuesAt(response, 'responses') as Message[]).flatMap((topic) =>
    (valuesAt(topic, 'partitions') as Message[])
      .filter(test)
      .map((it) => `${topic['topic']} ${topic['topicId']} ${it['partitionIndex']}`),
  );
}

/** Returns whether only Odradek has spent a session's byte limit on a partition that has had an error. */
function prefersFailedPartition(scene: Scene): boolean {
  const hasRecords = (it: Message): boolean => valuesAt(it, 'records').length > 0;
  const kafka = partitionsOf(scene.exchange.kafka, hasRecords);
  const odradek = partitionsOf(scene.exchange.odradek, hasRecords);
  const failed = earlier(scene, 'Fetch').flatMap((it) =>
    partitionsOf(it.kafka, ({ errorCode }) => errorCode !== 'NONE'),
  );
  return (
    requested(scene, 'sessionId').includes('$F.id') &&
    kafka.some((it) => !odradek.includes(it)) &&
    odradek.some((it) => !kafka.includes(it) && failed.includes(it))
  );
}

export const RECORD_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'session-order-after-error',
    reason:
      'Kafka puts a partition with an error last in a new session, and Odradek keeps the order of the request. Both then serve the partitions in turn.',
    manual: 'A fetch session begins with an error for one partition',
    apis: ['Fetch'],
    paths: [
      'responses',
      'responses.partitions',
      'responses.partitions.records',
      'responses.partitions.abortedTransactions',
    ],
    values: ({ difference: { kafka, odradek } }) =>
      [kafka, odradek].includes(undefined) && isMessage(kafka ?? odradek),
    when: prefersFailedPartition,
    endsSequence: true,
  },
  {
    name: 'fetch-over-a-segment-roll',
    reason:
      "Kafka returns the batches of one segment at a time. Odradek's recent batches are in memory, whatever their segment.",
    manual: 'A Fetch reaches the end of a segment',
    apis: ['Fetch'],
    paths: ['responses.partitions.records', 'responses.partitions.abortedTransactions'],
    values: (scene) => isBeyondRecords(scene, 'odradek'),
    when: (scene) => isBeginning(scene, 'kafka') && mayHaveRolled(scene),
  },
  {
    name: 'fetch-over-a-restart',
    reason:
      'Odradek ends a response with the records that an earlier request has read from disk, and leaves the newer ones for the next fetch.',
    manual: 'A Fetch or ShareFetch reads records from before and after a restart',
    apis: ['Fetch'],
    paths: ['responses.partitions.records', 'responses.partitions.abortedTransactions'],
    values: (scene) => isBeyondRecords(scene, 'kafka'),
    when: (scene) => isBeginning(scene, 'odradek') && spansRestart(scene),
  },
  {
    name: 'fetch-before-segment-check',
    reason:
      "Odradek reports one partition's error at once, without waiting for the check of another's segment after a restart. The next fetch has their records.",
    manual: 'has an error for one partition, and is the first to read',
    apis: ['Fetch'],
    paths: [
      'responses',
      'responses.partitions',
      'responses.partitions.records',
      'responses.partitions.abortedTransactions',
    ],
    values: (scene) => isBeyondRecords(scene, 'kafka') || omitsRecords(scene),
    when: (scene) =>
      scene.restartIndex >= 0 &&
      valuesAt(parent(scene).odradek, 'records').length === 0 &&
      valuesAt(scene.exchange.odradek, 'responses.partitions.errorCode').some(
        (it) => it !== 'NONE',
      ),
    endsSequence: true,
  },
  {
    name: 'partition-after-divergence',
    reason:
      "After a diverging epoch, Odradek's next response in the session repeats the partition's high watermark, as after an error. No consumer sends its last fetched epoch.",
    apis: ['Fetch'],
    paths: ['responses', 'responses.partitions'],
    values: (scene) => {
      const partitions = surplusPartitions(scene);
      const isEmpty = (it: Message) =>
        it['errorCode'] === 'NONE' && valuesAt(it, 'records').length === 0;
      return partitions.length > 0 && partitions.every(isEmpty);
    },
    when: followsDivergence,
  },
  {
    name: 'aborted-beyond-the-records',
    reason:
      'Kafka may list aborted transactions that begin after the returned records. A consumer never applies those.',
    manual: 'aborted transactions that begin after',
    apis: ['Fetch'],
    paths: ['responses.partitions.abortedTransactions'],
    values: (scene) => isBeyondRecords(scene, 'kafka'),
    when: (scene) => {
      const { kafka, odradek } = parent(scene);
      return isDeepStrictEqual(kafka['records'], odradek['records']);
    },
  },
  {
    name: 'aborted-without-records',
    reason:
      "Kafka has no list of aborted transactions if a partition's first batch exceeds the byte limit. A consumer reads that as an empty list.",
    manual: "A fetch's byte limit falls inside a batch",
    apis: ['Fetch'],
    paths: ['responses.partitions.abortedTransactions'],
    values: [[null, []]],
    when: (scene) =>
      valuesAt(parent(scene).kafka, 'records').length === 0 &&
      parent(scene).kafka['errorCode'] === 'NONE' &&
      valuesAt(scene.exchange.kafka, 'responses.partitions.records').length > 0,
  },
  {
    name: 'size-of-recompressed-batch',
    reason:
      "The brokers' compressors give a batch different sizes, so a byte limit may admit it on only one.",
    manual: 'compresses a batch for `compression.type`',
    apis: ['Fetch'],
    paths: ['responses.partitions.records'],
    values: (scene) => isBeyondRecords(scene, 'odradek') || isBeyondRecords(scene, 'kafka'),
    when: (scene) =>
      scene.history.some(({ step }) => JSON.stringify(step.request).includes('compression.type')) &&
      [
        ...requested(scene, 'maxBytes'),
        ...requested(scene, 'topics.partitions.partitionMaxBytes'),
      ].includes(LIMIT_OF_ONE_BATCH),
    endsSequence: true,
  },
  {
    name: 'repeated-partition-with-invalid-batch',
    reason:
      'If a request has a valid and an invalid batch for one partition, Kafka stores the valid one but reports the error. ' +
      'Odradek takes the last one. No client repeats a partition.',
    apis: ['Produce'],
    paths: ['responses.partitionResponses.errorCode', 'outcome'],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === 'UNSUPPORTED_COMPRESSION_TYPE'
        ? String(odradek) in ErrorCode
        : kafka === CONNECTION_CLOSED && odradek === 'connection kept',
    when: overridesInvalidBatch,
    endsSequence: true,
  },
  {
    name: 'time-after-deleted-records',
    reason:
      'Kafka searches only the first segment that reaches the timestamp, and finds nothing if DeleteRecords has removed ' +
      'its matches. A consumer would then skip the later records.',
    manual: 'ListOffsets searches by time after DeleteRecords',
    apis: ['ListOffsets'],
    paths: ['offset', 'timestamp', 'leaderEpoch'].map((field) => `topics.partitions.${field}`),
    values: isRecordAgainstNothing,
    when: (scene) =>
      parent(scene).kafka['offset'] === -1 &&
      mayHaveRolled(scene) &&
      lowWatermarks(scene).some(
        (start) => Number(start) > 0 && Number(start) <= Number(parent(scene).odradek['offset']),
      ),
  },
  {
    name: 'time-before-large-record',
    reason: 'A search by time skips deleted batches. Kafka fails on their large records.',
    manual: 'a deleted record above `max.decompressed.message.bytes`',
    apis: ['ListOffsets'],
    paths: ['topics.partitions.errorCode'],
    values: [['INVALID_RECORD', 'NONE']],
    when: (scene) => deletedEndOffset(scene) > 0,
  },
  {
    name: 'recompressed-without-epoch',
    reason:
      'Kafka crashes when it rebuilds a batch that has a producer id and the epoch -1, which no client sends.',
    apis: ['Produce'],
    paths: ['responses.partitionResponses.errorCode', 'outcome'],
    values: [
      ['UNKNOWN_SERVER_ERROR', 'NONE'],
      ['UNKNOWN_SERVER_ERROR', 'INVALID_PRODUCER_EPOCH'],
      [CONNECTION_CLOSED, 'connection kept'],
    ],
    when: hasEpochBelowFirst,
    endsSequence: true,
  },
];
