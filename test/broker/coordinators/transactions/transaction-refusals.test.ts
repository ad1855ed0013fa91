/** Transactions whose partitions are on other brokers, and requests that the transaction APIs refuse. */
import { describe, expect, it } from 'vitest';
import { produceError } from '../../../../src/broker/handlers/records/produce-transactions.ts';
import { readEndTxnMarker } from '../../../../src/broker/log/producers/end-txn-marker.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { buildEndTxnMarkerBatch } from '../../../../src/protocol/records/control-record.ts';
import { RecordBatchBuilder } from '../../../../src/protocol/records/record-batch-builder.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { SimCluster } from '../../../simulator/sim-cluster.ts';
import {
  initProducer,
  produceInTransaction,
  TRANSACTION_PROPERTIES,
  transactionalBatch,
} from '../../../simulator/transactions.ts';
import { createSimClusterTopic, createSimTopic } from '../../../support/create-topic.ts';

it('a commit reaches the partitions of every broker, and completes', () => {
  const cluster = new SimCluster({ properties: TRANSACTION_PROPERTIES }).start();
  createSimClusterTopic(cluster, 1, 't', { replicas: [[1], [2], [3], [1], [2], [3]] });
  const transactionalId = 'tx';
  let coordinator = -1;
  let producer = { producerId: -1, producerEpoch: -1 };
  cluster.runUntil(() => {
    const keys = { keyType: 1, coordinatorKeys: [transactionalId] };
    coordinator = requestNode(cluster, 1, 'FindCoordinator', 4, keys).coordinators[0]!.nodeId;
    const request = { transactionalId, transactionTimeoutMs: 60_000 };
    if (coordinator > 0) producer = requestNode(cluster, coordinator, 'InitProducerId', 4, request);
    return producer.producerId >= 0;
  }, 'the producer id');
  const { producerId, producerEpoch } = producer;
  const ids = { transactionalId, producerId, producerEpoch };
  for (const nodeId of [1, 2, 3]) {
    const partitionData = [nodeId - 1, nodeId + 2].map((index) => {
      return { index, records: transactionalBatch(ids, ['v']) };
    });
    const topicData = [{ name: 't', partitionData }];
    requestNode(cluster, nodeId, 'Produce', 12, { transactionalId, acks: 1, topicData });
  }
  const stableOffsets = (): number[] =>
    [0, 1, 2, 3, 4, 5].map(
      (index) =>
        cluster.node(1 + (index % 3)).sim.broker.logs.findLog('t', index)!.lastStableOffset,
    );
  expect(stableOffsets()).toEqual(Array(6).fill(0));
  requestNode(cluster, coordinator, 'EndTxn', 5, { ...ids, committed: true });
  cluster.runFor(200);
  expect(stableOffsets()).toEqual(Array(6).fill(2));
  expect(requestNode(cluster, coordinator, 'ListTransactions', 0, {})).toMatchObject({
    transactionStates: [{ transactionState: 'CompleteCommit' }],
  });
});

describe('a request is refused', () => {
  function start() {
    const sim = new SimBroker({ properties: TRANSACTION_PROPERTIES });
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 2);
    return { sim, connection, producer: initProducer(sim, connection, 'tx') };
  }

  it('if its batches have different producer ids', () => {
    const { sim, producer } = start();
    const partitionData = [producer, { ...producer, producerId: 99 }].map((it, index) => {
      return { index, records: transactionalBatch(it, ['v']) };
    });
    const topicData = [{ name: 't', partitionData }];
    const { responses } = sim.requestOnce('Produce', 12, {
      transactionalId: 'tx',
      acks: 1,
      topicData,
    });
    const refused = { errorCode: ErrorCode.INVALID_PRODUCER_ID_MAPPING };
    expect(responses[0]!.partitionResponses).toMatchObject([refused, refused]);
  });

  it('if a marker ends the transaction while its batch is being verified', () => {
    const { sim, connection, producer } = start();
    const transactions = [{ ...producer, topics: [{ name: 't', partitions: [0] }] }];
    sim.requestOnce('AddPartitionsToTxn', 4, { transactions });
    const { verifier } = sim.broker.transactions;
    const log = sim.broker.logs.findLog('t', 0)!;
    const verify = verifier.verify.bind(verifier);
    verifier.verify = (...args) => {
      const { producerId, producerEpoch } = producer;
      const marker = buildEndTxnMarkerBatch(false, 0, producerId, producerEpoch, sim.clock.wallMs);
      log.appendAsLeader(marker, 0, sim.clock.wallMs, 'coordinator');
      verify(...args);
    };
    const old = { apiVersion: 11 };
    const errorCode = produceInTransaction(sim, connection, producer, 't', 0, ['late'], old);
    expect(errorCode).toBe(ErrorCode.INVALID_TXN_STATE);
    expect(log.logEndOffset).toBe(1);
  });

  it('if it lists a transaction twice, but not if it lists none', () => {
    const { sim, producer } = start();
    const one = { ...producer, topics: [{ name: 't', partitions: [0] }] };
    const add = (...transactions: (typeof one)[]) =>
      sim.requestOnce('AddPartitionsToTxn', 4, { transactions });
    const nothing = { resultsByTransaction: [] };
    expect(add(one, one)).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST, ...nothing });
    expect(add()).toMatchObject({ errorCode: ErrorCode.NONE, ...nothing });
  });
});

it.each([
  ['CONCURRENT_TRANSACTIONS', 12, 'CONCURRENT_TRANSACTIONS'],
  ['CONCURRENT_TRANSACTIONS', 11, 'NOT_ENOUGH_REPLICAS'],
  ['NETWORK_EXCEPTION', 12, 'NOT_ENOUGH_REPLICAS'],
  ['COORDINATOR_LOAD_IN_PROGRESS', 12, 'NOT_ENOUGH_REPLICAS'],
  ['COORDINATOR_NOT_AVAILABLE', 12, 'NOT_ENOUGH_REPLICAS'],
  ['NOT_COORDINATOR', 12, 'NOT_ENOUGH_REPLICAS'],
  ['PRODUCER_FENCED', 12, 'PRODUCER_FENCED'],
] as const)('the verification error %s reaches Produce v%i as %s', (error, version, expected) => {
  expect(produceError(ErrorCode[error], version).errorCode).toBe(ErrorCode[expected]);
});

it.each([
  ['an abort marker', '00000000', '000000000007', { isAbort: true, coordinatorEpoch: 7 }],
  ['a commit marker', '00000001', '000000000007', { isAbort: false, coordinatorEpoch: 7 }],
  ['another type', '00000002', '000000000007', null],
  ['a short key', '000000', '000000000007', null],
  ['a short value', '00000001', '0000000007', null],
])('a control record that has %s is read as such', (_, key, value, expected) => {
  const builder = new RecordBatchBuilder({ isControlBatch: true });
  builder.append(1000, Buffer.from(key, 'hex'), Buffer.from(value, 'hex'));
  expect(readEndTxnMarker(builder.build(), 0)).toEqual(
    expected && { ...expected, timestamp: 1000 },
  );
});
