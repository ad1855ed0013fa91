/** Tests the AddPartitionsToTxn requests sent to a coordinator on another broker, and how its responses are handled. */
import { describe, expect, it } from 'vitest';
import type { TransactionTag } from '../../../../src/broker/coordinators/transactions/peer-transaction-channel.ts';
import {
  type Verification,
  VerificationSender,
} from '../../../../src/broker/coordinators/transactions/verification-sender.ts';
import type { BrokerImage } from '../../../../src/broker/core/metadata/image.ts';
import type { PeerTag } from '../../../../src/broker/node-parts.ts';
import type { PeerRequest } from '../../../../src/broker/peers/peer-connection.ts';
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import {
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnResponse,
  addPartitionsToTxn,
} from '../../../../src/protocol/generated/add-partitions-to-txn.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';
import { produceRequest } from '../../../simulator/topics.ts';
import { TRANSACTION_PROPERTIES, transactionalBatch } from '../../../simulator/transactions.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const COORDINATOR = 2;
const COORDINATOR_END_POINT = {
  name: 'PLAINTEXT',
  host: 'other',
  port: 9999,
  securityProtocol: 0,
};

function response(...results: readonly (readonly [string, number])[]): AddPartitionsToTxnResponse {
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    resultsByTransaction: results.map(([transactionalId, partitionErrorCode]) => ({
      transactionalId,
      topicResults: [
        { name: 't', resultsByPartition: [{ partitionIndex: 0, partitionErrorCode }] },
      ],
    })),
    resultsByTopicV3AndBelow: [],
  };
}

describe('verification by another broker', () => {
  function newSender(): {
    readonly sender: VerificationSender;
    readonly sent: AddPartitionsToTxnRequest[];
    readonly outcomes: string[];
  } {
    const sent: AddPartitionsToTxnRequest[] = [];
    const outcomes: string[] = [];
    const channel = {
      sendMarkers: () => false,
      sendAddPartitions: (_: number, request: AddPartitionsToTxnRequest) => sent.push(request) > 0,
    };
    const sender = new VerificationSender({
      channel,
      onVerified: ({ producer }, { errorCode, topics }) => {
        const ofPartition = topics[0]!.partitions[0]!.errorCode;
        const words = [producer.transactionalId, errorName(errorCode), errorName(ofPartition)];
        outcomes.push(words.join(' '));
      },
    });
    return { sender, sent, outcomes };
  }

  function verification(transactionalId: string): Verification {
    return {
      producer: { transactionalId, producerId: 1, producerEpoch: 0 },
      topics: [{ topic: 't', partitions: [0] }],
      mode: 'add',
      retryEndMs: 0,
      ticket: 1,
    };
  }

  function idsOf(requests: AddPartitionsToTxnRequest[]): string[] {
    return requests.splice(0).map(({ transactions }) => {
      return transactions.map(({ transactionalId }) => transactionalId).join(' ');
    });
  }

  it('verification by another broker has one request in flight, with each transactional ID at most once', () => {
    const { sender, sent, outcomes } = newSender();
    for (const id of ['a', 'b', 'c', 'b']) sender.enqueue(COORDINATOR, verification(id));
    expect(idsOf(sent)).toEqual(['a']);
    sender.onReply(COORDINATOR, response(['a', ErrorCode.NONE]));
    expect(idsOf(sent)).toEqual(['b c']);
    sender.onReply(
      COORDINATOR,
      response(['c', ErrorCode.TRANSACTION_ABORTABLE], ['b', ErrorCode.CONCURRENT_TRANSACTIONS]),
    );
    expect(idsOf(sent)).toEqual(['b']);
    expect(outcomes).toEqual([
      'a NONE NONE',
      'b CONCURRENT_TRANSACTIONS CONCURRENT_TRANSACTIONS',
      'c NONE TRANSACTION_ABORTABLE',
    ]);
  });

  it('verification by another broker fails when the response is missing, has a top-level error, or omits the transaction', () => {
    const { sender, outcomes } = newSender();
    sender.enqueue(COORDINATOR, verification('a'));
    sender.onReply(COORDINATOR, null);
    sender.enqueue(COORDINATOR, verification('b'));
    const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    sender.onReply(COORDINATOR, { ...response(), errorCode });
    sender.enqueue(COORDINATOR, verification('c'));
    sender.onReply(COORDINATOR, response());
    // A response without a request in flight.
    sender.onReply(COORDINATOR, response(['c', ErrorCode.NONE]));
    expect(outcomes).toEqual([
      'a NETWORK_EXCEPTION NETWORK_EXCEPTION',
      'b INVALID_TXN_STATE INVALID_TXN_STATE',
      'c UNKNOWN_SERVER_ERROR UNKNOWN_SERVER_ERROR',
    ]);
  });

  it('verification by another broker needs a coordinator', () => {
    const { sender, outcomes } = newSender();
    sender.enqueue(-1, verification('a'));
    expect(outcomes).toEqual(['a COORDINATOR_NOT_AVAILABLE COORDINATOR_NOT_AVAILABLE']);
  });

  it('fails all pending verifications at shutdown', () => {
    const { sender, outcomes } = newSender();
    for (const id of ['a', 'b']) sender.enqueue(COORDINATOR, verification(id));
    sender.dropAll();
    expect(outcomes).toEqual([
      'a NETWORK_EXCEPTION NETWORK_EXCEPTION',
      'b NETWORK_EXCEPTION NETWORK_EXCEPTION',
    ]);
    sender.onReply(COORDINATOR, response(['a', ErrorCode.NONE]));
    expect(outcomes).toHaveLength(2);
  });
});

type Sent = PeerRequest<PeerTag>;

describe('a transaction with a remote coordinator', () => {
  function newBroker(knowsCoordinator = true): {
    readonly sim: SimBroker;
    readonly connection: SimConnection;
    readonly sent: Sent[];
  } {
    const sim = new SimBroker({
      properties: { ...TRANSACTION_PROPERTIES, 'offsets.topic.num.partitions': '1' },
    });
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 1);
    sim.request(connection, 'FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] });
    const sent: Sent[] = [];
    const { broker } = sim;
    broker.transactions.topic.leaderFor = () => COORDINATOR;
    broker.peers.send = (request) => sent.push(request);
    if (knowsCoordinator) {
      const brokers = broker.image.brokers as Map<number, BrokerImage>;
      brokers.set(COORDINATOR, { ...brokers.get(1)!, endPoints: [COORDINATOR_END_POINT] });
    }
    return { sim, connection, sent };
  }

  function produce(knowsCoordinator = true): ReturnType<typeof newBroker> {
    const { sim, connection, sent } = newBroker(knowsCoordinator);
    const producer = { transactionalId: 'tx', producerId: 7, producerEpoch: 3 };
    const request = produceRequest('t', 0, transactionalBatch(producer, ['a']));
    connection.send('Produce', 12, { ...request, transactionalId: 'tx' });
    sim.settle();
    return { sim, connection, sent };
  }

  function answer(sim: SimBroker, { tag }: Sent, errorCode: number | null): void {
    const outcome =
      errorCode === null
        ? ({ kind: 'failed', tag, reason: 'disconnected' } as const)
        : ({
            kind: 'replied',
            tag,
            response: response(['tx', errorCode]),
            frame: Buffer.alloc(0),
          } as const);
    sim.broker.transactions.onOutcome(tag as TransactionTag, outcome);
  }

  it('accepts a batch once the coordinator has added the partition', () => {
    const { sim, connection, sent } = produce();
    expect(connection.replies).toEqual([]);
    const producer = { transactionalId: 'tx', producerId: 7, producerEpoch: 3 };
    const topics = [{ name: 't', partitions: [0] }];
    expect(sent).toMatchObject([
      {
        address: { host: 'other', port: 9999 },
        api: addPartitionsToTxn,
        request: { transactions: [{ ...producer, verifyOnly: false, topics }] },
      },
    ]);
    answer(sim, sent[0]!, ErrorCode.CONCURRENT_TRANSACTIONS);
    // The producer's previous transaction is still being completed.
    sim.runUntil(() => sent.length === 2, 'the second request');
    expect(connection.replies).toEqual([]);
    answer(sim, sent[1]!, ErrorCode.NONE);
    sim.runUntil(() => connection.replies.length > 0);
    const { responses } = connection.takeReply('Produce');
    expect(responses[0]!.partitionResponses[0]).toMatchObject({ errorCode: 0, baseOffset: 0 });
  });

  it.each([
    ['the coordinator does not respond', true, null],
    ['the coordinator has no known address', false, null],
    [
      'the coordinator does not know another partition yet',
      true,
      ErrorCode.OPERATION_NOT_ATTEMPTED,
    ],
  ])('rejects a batch with a retriable error when %s', (_, knowsCoordinator, answered) => {
    const { sim, connection, sent } = produce(knowsCoordinator);
    expect(sent).toHaveLength(knowsCoordinator ? 1 : 0);
    for (const one of sent) answer(sim, one, answered);
    sim.runUntil(() => connection.replies.length > 0);
    const { responses } = connection.takeReply('Produce');
    const { errorCode } = responses[0]!.partitionResponses[0]!;
    expect(errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  });

  it.each([
    [5, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS],
    [2, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS],
    [1, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  ])(
    'rejects offsets at version %i with a retriable error when the coordinator does not respond',
    (version, expected) => {
      const { sim, connection, sent } = newBroker();
      connection.send('TxnOffsetCommit', version, {
        transactionalId: 'tx',
        producerId: 7,
        producerEpoch: 3,
        groupId: 'g',
        topics: [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }],
      });
      sim.runUntil(() => sent.length > 0, 'a request');
      answer(sim, sent[0]!, null);
      sim.runUntil(() => connection.replies.length > 0);
      const { topics } = connection.takeReply('TxnOffsetCommit');
      const { errorCode } = topics[0]!.partitions[0]!;
      expect(errorCode).toBe(expected);
    },
  );
});
