/** The accepted differences between `--kafka-version 3.9` and Apache Kafka 3.9.2 in records, transactions and offsets. */
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { Message } from '../../../support/tcp-client.ts';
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
import { BATCHES, lowWatermarks } from './records.ts';
import { hasStoredForgedEpoch } from './transactions.ts';

/** Returns whether the request names a partition twice. */
function repeatsPartition(scene: Scene): boolean {
  const topics = [...requested(scene, 'topics'), ...requested(scene, 'groups.topics')];
  const keys = topics.flatMap((topic) =>
    [...valuesAt(topic, 'partitions.partitionIndex'), ...valuesAt(topic, 'partitionIndexes')].map(
      (index) => `${valuesAt(topic, 'name')}:${index}`,
    ),
  );
  return new Set(keys).size < keys.length;
}

/** Returns whether one broker has a further entry for a partition that both have. */
function isFurtherEntry(scene: Scene): boolean {
  const isOnKafka = scene.exchange.step.api === 'ListOffsets';
  const [side, other] = isOnKafka
    ? (['kafka', 'odradek'] as const)
    : (['odradek', 'kafka'] as const);
  const entry = scene.difference[side];
  if (scene.difference[other] !== undefined || !isMessage(entry)) return false;
  return valuesAt(parent(scene)[other], 'partitions.partitionIndex').includes(
    entry['partitionIndex'],
  );
}

/** Returns whether the sequence has sent transactional data through this request's API, so that a transaction may be open. */
function mayContinueTransaction(scene: Scene): boolean {
  return earlier(scene, scene.exchange.step.api).some(
    ({ step, kafka }) =>
      step.request['transactionalId'] !== null &&
      (step.request['acks'] === 0 || JSON.stringify(kafka).includes('"NONE"')),
  );
}

/** Returns whether Kafka's coordinator has refused the transactional id, while a marker may have told the log a later epoch. */
function hasWrongIdAfterMarker(scene: Scene): boolean {
  const causes = earlier(scene, 'AddOffsetsToTxn', 'AddPartitionsToTxn', 'WriteTxnMarkers');
  return (
    causes.length > 0 &&
    /^INVALID_(REQUEST|PRODUCER_ID_MAPPING)$/.test(String(scene.difference.kafka))
  );
}

function isEmpty(transaction: unknown): boolean {
  return valuesAt(transaction, 'transactionState').includes('Empty');
}

function hasLaterEpoch(scene: Scene): boolean {
  return (
    requested(scene, `${BATCHES}.epoch`).includes(1) ||
    requested(scene, 'producerEpoch').some((it) => String(it).endsWith('+1'))
  );
}

const ERROR_PATHS = ['responses.partitionResponses.errorCode', 'topics.partitions.errorCode'];
/** The errors that Kafka 3.9 finds before it compares the epoch with the log's. */
const EARLIER_ERRORS = [
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'FENCED_INSTANCE_ID',
  'OFFSET_METADATA_TOO_LARGE',
  'INVALID_REQUIRED_ACKS',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_REQUEST',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'MESSAGE_TOO_LARGE',
];

/** Returns whether the request has a timestamp for the differing partition that only later versions define. */
function asksForLaterTimestamp(scene: Scene): boolean {
  return (requested(scene, 'topics.partitions') as Message[]).some(
    ({ partitionIndex, timestamp }) =>
      partitionIndex === parent(scene).kafka['partitionIndex'] && Number(timestamp) < -2,
  );
}

/** Returns whether the producer sends a batch outside a transaction, after one within that had an earlier epoch. */
function followsFencedBatch(scene: Scene): boolean {
  const isFenced = ({ step, odradek }: Exchange): boolean =>
    valuesAt(step.request, `${BATCHES}.transactional`).includes(true) &&
    /INVALID_PRODUCER_EPOCH|connection closed/.test(JSON.stringify(odradek));
  return (
    requested(scene, `${BATCHES}.transactional`).includes(false) &&
    earlier(scene, 'Produce').some(isFenced)
  );
}

export const OLDER_RECORD_DIFFERENCES: readonly Accepted[] = [
  {
    name: '3.9-repeated-partition',
    reason:
      'Kafka 3.9 and Kafka 4 differ in how often they respond for a partition that a request repeats. No client repeats one.',
    apis: ['ListOffsets', 'OffsetCommit', 'TxnOffsetCommit', 'OffsetFetch', 'OffsetDelete'],
    paths: ['topics.partitions', 'groups.topics.partitions'],
    values: isFurtherEntry,
    when: (scene) => isOlderRelease(scene) && repeatsPartition(scene),
  },
  {
    name: '3.9-fenced-in-open-transaction',
    reason:
      'Kafka 3.9 compares the epoch with the partition only when it appends, so it may find another error first.',
    manual: 'A fenced producer gets INVALID_PRODUCER_EPOCH before',
    apis: ['Produce', 'TxnOffsetCommit'],
    paths: [...ERROR_PATHS, 'responses.partitionResponses.logStartOffset'],
    values: (scene) => {
      const { path, kafka, odradek } = scene.difference;
      // The epoch -1 makes Kafka crash, which replaces the errors of the other partitions too.
      if (kafka === 'UNKNOWN_SERVER_ERROR')
        return (
          String(odradek) in ErrorCode &&
          valuesAt(scene.exchange.odradek, path).includes('INVALID_PRODUCER_EPOCH')
        );
      if (parent(scene).odradek['errorCode'] !== 'INVALID_PRODUCER_EPOCH') return false;
      // After a marker with a later epoch, Kafka asks the coordinator first, which knows of no open transaction.
      if (kafka === 'INVALID_TXN_STATE' || kafka === 'TRANSACTION_ABORTABLE')
        return odradek === 'INVALID_PRODUCER_EPOCH' && hasStoredForgedEpoch(scene);
      if (!path.endsWith('logStartOffset'))
        return odradek === 'INVALID_PRODUCER_EPOCH' && EARLIER_ERRORS.includes(String(kafka));
      return odradek === -1 && [0, ...lowWatermarks(scene)].includes(kafka);
    },
    when: (scene) =>
      isOlderRelease(scene) &&
      (mayContinueTransaction(scene) ||
        hasStoredForgedEpoch(scene) ||
        hasWrongIdAfterMarker(scene)),
  },
  {
    name: '3.9-forged-epoch',
    reason:
      'Within an open transaction, Kafka 3.9 stores records with an epoch that was never issued.',
    apis: ['Produce', 'TxnOffsetCommit'],
    paths: [...ERROR_PATHS, 'outcome'],
    values: [
      ['NONE', 'INVALID_PRODUCER_EPOCH'],
      ['NONE', 'INVALID_PRODUCER_ID_MAPPING'],
      ['connection kept', 'connection closed'],
    ],
    when: (scene) => isOlderRelease(scene) && hasLaterEpoch(scene) && mayContinueTransaction(scene),
    endsSequence: true,
  },
  {
    name: '3.9-sequence-after-fenced-batch',
    reason:
      "Kafka 3.9 remembers the sequence number of a fenced batch until the next transaction's first batch. No client sends a batch outside a transaction in between.",
    apis: ['Produce'],
    paths: ['responses.partitionResponses.errorCode', 'outcome'],
    values: [
      ['OUT_OF_ORDER_SEQUENCE_NUMBER', 'NONE'],
      ['connection closed', 'connection kept'],
    ],
    when: (scene) => isOlderRelease(scene) && followsFencedBatch(scene),
    endsSequence: true,
  },
  {
    name: '3.9-later-timestamp',
    reason: 'No client sends the special timestamps of later versions in ListOffsets 0.',
    apis: ['ListOffsets'],
    paths: ['topics.partitions.errorCode'],
    values: [
      ['UNSUPPORTED_VERSION', 'NONE'],
      ['UNSUPPORTED_VERSION', 'UNKNOWN_TOPIC_OR_PARTITION'],
    ],
    when: (scene) =>
      isOlderRelease(scene) && scene.exchange.step.v === 0 && asksForLaterTimestamp(scene),
  },
  {
    name: '3.9-start-of-empty-transaction',
    reason: 'Kafka 3.9 keeps the start time of the previous transaction after InitProducerId.',
    manual: 'no start time after InitProducerId',
    apis: ['DescribeTransactions', 'ListTransactions'],
    paths: ['transactionStates.transactionStartTimeMs', 'transactionStates'],
    values: (scene) => {
      const { kafka, odradek } = scene.difference;
      if (scene.exchange.step.api === 'DescribeTransactions')
        return kafka === 'now' && odradek === -1 && isEmpty(parent(scene).kafka);
      // A transaction without a start time passes every filter of the duration.
      const [durationMs] = requested(scene, 'durationFilter');
      return kafka === undefined && isEmpty(odradek) && Number(durationMs) > 0;
    },
    when: (scene) => isOlderRelease(scene) && earlier(scene, 'InitProducerId').length > 1,
  },
];
