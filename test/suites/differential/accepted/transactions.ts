/** The accepted differences that concern transactions. */
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { LATEST_TIMESTAMP } from '../../../../src/protocol/list-offsets-timestamps.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { CONNECTION_CLOSED } from '../peers/peer.ts';
import { isMessage, valuesAt } from '../step.ts';
import { type Accepted, type Exchange, earlier, parent, requested, type Scene } from './entry.ts';
import { BATCHES, lowWatermarks, READ_COMMITTED } from './records.ts';

const MARKER_BYTES = 78;
/** The attributes of a transactional control batch, and the flag of the timestamp type. */
const MARKER_ATTRIBUTES = 0x30;
const LOG_APPEND_TIME_FLAG = 0x08;

function transactionalIdOf(scene: Scene, { step, index }: Exchange): unknown {
  const id = step.request['transactionalId'];
  if (!String(id).startsWith('$')) return id;
  const init = earlier(scene, 'InitProducerId', 'EndTxn').findLast(
    (it) =>
      it.index < index && it.step.actor === step.actor && Number(it.kafka['producerEpoch']) >= 0,
  );
  return init === undefined ? '~tx' : transactionalIdOf(scene, init);
}

/** Returns whether the latest change of the transactional id's epoch was an abort, whose new epoch the request lacks. */
function missesAbort(scene: Scene): boolean {
  const id = transactionalIdOf(scene, scene.exchange);
  const bump = earlier(scene, 'InitProducerId', 'EndTxn').findLast(
    (it) =>
      transactionalIdOf(scene, it) === id &&
      (Number(it.kafka['producerEpoch']) >= 0 ||
        it.kafka['errorCode'] === 'CONCURRENT_TRANSACTIONS'),
  );
  if (bump === undefined) return false;
  const { api, actor, request } = bump.step;
  if (api === 'InitProducerId') return bump.kafka['errorCode'] !== 'NONE';
  return !request['committed'] && !requested(scene, 'producerEpoch').includes(`$${actor}.epoch`);
}

/** Returns whether the request's epoch is one behind, as if the latest abort, which was below EndTxn 5, had raised it. */
function isBehindOldAbort(scene: Scene): boolean {
  const id = transactionalIdOf(scene, scene.exchange);
  const last = earlier(scene, 'InitProducerId', 'EndTxn').findLast(
    (it) => transactionalIdOf(scene, it) === id && it.kafka['errorCode'] === 'NONE',
  );
  return (
    last?.step.request['committed'] === false &&
    String(requested(scene, 'producerEpoch')[0]).endsWith('.epoch-1')
  );
}

/** Returns the earlier batches whose epoch was ahead of their producer's. */
function forgedBatches(scene: Scene): Message[] {
  return earlier(scene, 'Produce')
    .flatMap(({ step }) => valuesAt(step.request, BATCHES) as Message[])
    .filter((batch) => batch['epoch'] === 1);
}

/** Only a marker or a batch outside a transaction reaches a log without the coordinator's verification. */
export function hasStoredForgedEpoch(scene: Scene): boolean {
  const markerEpochs = earlier(scene, 'WriteTxnMarkers').flatMap(({ step }) =>
    valuesAt(step.request, 'markers.producerEpoch'),
  );
  return (
    markerEpochs.some((epoch) => String(epoch).endsWith('+1')) ||
    forgedBatches(scene).some((batch) => !batch['transactional'] && batch['actor'] !== 'P2')
  );
}

/** Returns whether Kafka shows a prepared transaction, and Odradek a later state. */
function isStillPrepared(scene: Scene): boolean {
  const { kafka, odradek, path } = scene.difference;
  if (path.endsWith('.topics'))
    return (
      isMessage(kafka) &&
      odradek === undefined &&
      String(parent(scene).kafka['transactionState']).startsWith('Prepare')
    );
  // Produce reports CONCURRENT_TRANSACTIONS to older producers as NOT_ENOUGH_REPLICAS.
  if (kafka === 'CONCURRENT_TRANSACTIONS' || kafka === 'NOT_ENOUGH_REPLICAS')
    return String(odradek) in ErrorCode;
  if (kafka === CONNECTION_CLOSED) return odradek === 'connection kept';
  return (
    String(kafka).startsWith('Prepare') && odradek === String(kafka).replace('Prepare', 'Complete')
  );
}

function requestedConfigs({ history }: Scene): Message[] {
  return history.flatMap(({ step }) =>
    ['topics.configs', 'resources.configs'].flatMap((path) => valuesAt(step.request, path)),
  ) as Message[];
}

/** Returns whether the sequence has asked for a limit of batches or segments that no marker meets. */
function hasLimitBelowMarker(scene: Scene): boolean {
  return requestedConfigs(scene).some(
    ({ name, value }) =>
      /^(max\.message|message\.max|segment)\.bytes$/.test(String(name)) &&
      Number.parseInt(String(value), 10) < MARKER_BYTES,
  );
}

/** The requests that show whether a transaction is still prepared. */
const STATE_OF_TRANSACTION = {
  apis: [
    'InitProducerId',
    'AddPartitionsToTxn',
    'AddOffsetsToTxn',
    'TxnOffsetCommit',
    'EndTxn',
    'Produce',
    'DescribeTransactions',
    'ListTransactions',
  ],
  paths: [
    'outcome',
    'errorCode',
    'resultsByTopicV3AndBelow.resultsByPartition.partitionErrorCode',
    'topics.partitions.errorCode',
    'responses.partitionResponses.errorCode',
    'transactionStates.transactionState',
    'transactionStates.topics',
  ],
} as const;

export const TRANSACTION_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'commit-after-abort',
    reason:
      "Odradek has Kafka's later fix KAFKA-20785: a producer whose transaction was aborted for it is fenced.",
    manual: 'after an abort by a successor',
    apis: ['EndTxn'],
    paths: ['errorCode'],
    values: [['INVALID_TXN_STATE', 'PRODUCER_FENCED']],
    when: (scene) =>
      requested(scene, 'committed').includes(true) &&
      (missesAbort(scene) || isBehindOldAbort(scene)),
  },
  {
    name: 'stable-offset-before-start',
    reason:
      'Kafka reports a last stable offset that DeleteRecords has removed. A consumer that seeks there is out of range, and resets its position.',
    manual: 'DeleteRecords removes the beginning of an open transaction',
    apis: ['ListOffsets', 'Fetch'],
    paths: ['topics.partitions.offset', 'responses.partitions.lastStableOffset'],
    values: (scene) => {
      const { kafka, odradek } = scene.difference;
      return (
        Number(kafka) >= 0 &&
        Number(kafka) < Number(odradek) &&
        lowWatermarks(scene).includes(odradek)
      );
    },
    when: (scene) =>
      scene.exchange.step.api === 'Fetch'
        ? parent(scene).kafka['logStartOffset'] === scene.difference.odradek
        : requested(scene, 'isolationLevel').includes(READ_COMMITTED) &&
          requested(scene, 'topics.partitions.timestamp').includes(LATEST_TIMESTAMP),
  },
  {
    name: 'commit-below-unknown-generation',
    reason:
      'Odradek takes every negative generation for a commit without a member, and a consumer group of Kafka only -1. No client sends another.',
    apis: ['TxnOffsetCommit'],
    paths: ['topics.partitions.errorCode'],
    values: [['UNKNOWN_MEMBER_ID', 'NONE']],
    when: (scene) => {
      const [generation] = requested(scene, 'generationIdOrMemberEpoch');
      const actor = /^\$(\w+)\.epoch-1$/.exec(String(generation))?.[1];
      const hasJoined = scene.history.some(
        ({ step, kafka }) => step.actor === actor && kafka['errorCode'] === 'NONE',
      );
      return actor !== undefined && !hasJoined;
    },
    endsSequence: true,
  },
  {
    name: 'rejected-marker',
    reason:
      "Kafka leaves a transaction prepared for ever if a partition rejects its marker's epoch. Odradek completes it.",
    manual: 'A partition rejects a marker with INVALID_PRODUCER_EPOCH',
    ...STATE_OF_TRANSACTION,
    values: isStillPrepared,
    when: hasStoredForgedEpoch,
    endsSequence: true,
  },
  {
    name: 'marker-without-log-append-time',
    reason:
      "Odradek's markers never have the type LogAppendTime, because their time can be the coordinator's. Clients do not deliver markers.",
    apis: ['Fetch', 'ShareFetch'],
    paths: ['responses.partitions.records.attributes'],
    values: [[MARKER_ATTRIBUTES | LOG_APPEND_TIME_FLAG, MARKER_ATTRIBUTES]],
    when: (scene) => requestedConfigs(scene).some(({ value }) => value === 'LogAppendTime'),
  },
  {
    name: 'marker-above-size-limit',
    reason:
      "Kafka applies a topic's size limits to markers, so a limit below 78 bytes keeps its transactions from ever ending. Odradek writes the marker.",
    manual: 'is below the 78 bytes of a transaction marker',
    apis: [...STATE_OF_TRANSACTION.apis, 'WriteTxnMarkers'],
    paths: [...STATE_OF_TRANSACTION.paths, 'markers.topics.partitions.errorCode'],
    values: (scene) => {
      if (scene.exchange.step.api !== 'WriteTxnMarkers') return isStillPrepared(scene);
      const { kafka, odradek } = scene.difference;
      return (
        /^(MESSAGE|RECORD_LIST)_TOO_LARGE$/.test(String(kafka)) && String(odradek) in ErrorCode
      );
    },
    when: hasLimitBelowMarker,
    endsSequence: true,
  },
  {
    name: 'sequence-after-forged-epoch',
    reason:
      'A refused batch with an epoch that was never issued still counts as the first of the next transaction. ' +
      'Odradek keeps that order over the marker of an earlier epoch, so that no batch overtakes another.',
    apis: ['Produce'],
    paths: ['responses.partitionResponses.errorCode', 'outcome'],
    values: [
      ['NONE', 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
      ['connection kept', 'connection closed'],
    ],
    when: (scene) =>
      forgedBatches(scene).some(
        (batch) => batch['transactional'] && batch['actor'] === scene.exchange.step.actor,
      ) && earlier(scene, 'EndTxn', 'WriteTxnMarkers').length > 0,
    endsSequence: true,
  },
];
