/** The accepted differences that concern records and idempotent producers. */
import { isDeepStrictEqual } from 'node:util';
import type { Message } from '../../../support/tcp-client.ts';
import { isMessage, valuesAt } from '../step.ts';
import { type Accepted, earlier, parent, requested, type Scene } from './entry.ts';

export const BATCHES = 'topicData.partitionData.records.batch';

function lastOffsetOf(partition: Message): number {
  return Number(valuesAt(partition, 'records.lastOffset').at(-1) ?? -1);
}

/** Returns whether Kafka's batches of a partition are a non-empty beginning of Odradek's. */
function isBeginning(scene: Scene): boolean {
  const kafka = valuesAt(parent(scene).kafka, 'records');
  const odradek = valuesAt(parent(scene).odradek, 'records');
  const isShorter = kafka.length > 0 && kafka.length < odradek.length;
  return isShorter && isDeepStrictEqual(kafka, odradek.slice(0, kafka.length));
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

export const RECORD_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'fetch-over-a-segment-roll',
    reason:
      "Kafka returns the batches of one segment at a time. Odradek's recent batches are in memory, whatever their segment.",
    manual: 'A Fetch reaches the end of a segment',
    apis: ['Fetch'],
    paths: ['responses.partitions.records', 'responses.partitions.abortedTransactions'],
    values: (scene) => isBeyondRecords(scene, 'odradek'),
    when: (scene) => isBeginning(scene) && mayHaveRolled(scene),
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
      earlier(scene, 'DeleteRecords').some(({ kafka }) =>
        valuesAt(kafka, 'topics.partitions.lowWatermark').some(
          (start) => Number(start) > 0 && Number(start) <= Number(parent(scene).odradek['offset']),
        ),
      ),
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
      ['connection closed', 'connection kept'],
    ],
    when: hasEpochBelowFirst,
    endsSequence: true,
  },
];
