/** Producer ids and transactions. P1 often takes P0's transactional id, and so fences it. */
import type { ApiName } from '../../../simulator/messages.ts';
import { LONG_TIMEOUT_MS } from '../setups.ts';
import { commits, committer } from './offsets.ts';
import { IDEMPOTENT, produce } from './records.ts';
import type { Operation, Script } from './script.ts';

/** The first versions of the transaction protocol of KIP-890. */
const SECOND_PROTOCOL = { Produce: 12, TxnOffsetCommit: 5, EndTxn: 5 } satisfies Partial<
  Record<ApiName, number>
>;
/** The next version is for two-phase commits, and Kafka marks it as unstable. */
const LAST_INIT_VERSION = 5;
/** Later versions of AddPartitionsToTxn are for brokers. */
const LAST_ADD_VERSION = 3;

function producer(s: Script): string {
  return s.pick('P0', 'P0', 'P0', 'P1');
}

function producerIdentity(s: Script, p: string) {
  return {
    producerId: s.mostly(`$${p}.id`, `$${producer(s)}.id`, -1),
    producerEpoch: s.mostly(`$${p}.epoch`, `$${p}.epoch-1`, `$${p}.epoch-1`, `$${p}.epoch+1`),
  };
}

function transaction(s: Script, p: string) {
  const transactionalId = s.mostly(`$${p}.transactionalId`, '~tx', '~notx', '');
  return { transactionalId, ...producerIdentity(s, p) };
}

function usesSecondProtocol(s: Script): boolean {
  return s.habit(
    'second protocol',
    () => s.serves('EndTxn', SECOND_PROTOCOL.EndTxn) && s.chance(0.5),
  );
}

/** Returns a version of the sequence's transaction protocol, and rarely one of the other. */
function protocolVersion(s: Script, api: keyof typeof SECOND_PROTOCOL): number {
  const first = SECOND_PROTOCOL[api];
  const isSecond = usesSecondProtocol(s) !== s.chance(0.03) && s.serves(api, first);
  return isSecond ? s.version(api, first) : s.version(api, 0, first - 1);
}

export function initFirstProducer(s: Script): void {
  const request = { transactionalId: '~tx', transactionTimeoutMs: LONG_TIMEOUT_MS };
  s.add('InitProducerId', request, { actor: 'P0', v: LAST_INIT_VERSION });
}

export function initIdempotentProducer(s: Script): void {
  const request = {
    transactionalId: null,
    transactionTimeoutMs: s.pick(-1, 2147483647),
    ...(s.chance(0.3) && producerIdentity(s, IDEMPOTENT)),
  };
  const v = s.version('InitProducerId', 0, LAST_INIT_VERSION);
  s.add('InitProducerId', request, { actor: IDEMPOTENT, v });
}

function initTransactionalProducer(s: Script): void {
  const actor = producer(s);
  const request = {
    transactionalId: s.mostly(actor === 'P0' ? '~tx' : s.pick('~tx', '~ty'), ''),
    transactionTimeoutMs: s.mostly(LONG_TIMEOUT_MS, 0, -1, 900_001, 700_000),
    ...(s.chance(0.3) && producerIdentity(s, actor)),
  };
  const v = s.version('InitProducerId', 0, LAST_INIT_VERSION);
  s.add('InitProducerId', request, { actor, v });
  // A client repeats the request that has aborted an open transaction.
  if (s.chance(0.7)) s.add('InitProducerId', request, { actor, v });
}

function addPartitions(
  s: Script,
  actor: string,
  topics: { name: string; partitions: number[] }[],
): void {
  const { transactionalId, producerId, producerEpoch } = transaction(s, actor);
  const request = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: topics,
  };
  s.add('AddPartitionsToTxn', request, {
    actor,
    v: s.version('AddPartitionsToTxn', 0, LAST_ADD_VERSION),
  });
}

export const TRANSACTION_OPERATIONS: Record<string, Operation> = {
  InitIdempotentProducer: initIdempotentProducer,
  InitTransactionalProducer: initTransactionalProducer,
  AddPartitionsToTxn: (s) => {
    const topics = s.some(() => ({ name: s.topic(), partitions: s.partitions() }));
    addPartitions(s, producer(s), topics);
  },
  TransactionalProduce: (s) => {
    const actor = producer(s);
    if (!usesSecondProtocol(s) && s.chance(0.7))
      addPartitions(s, actor, [{ name: '~a', partitions: [0, 1] }]);
    produce(s, actor, s.mostly(true, false), protocolVersion(s, 'Produce'));
  },
  TxnOffsetCommit: (s) => {
    const actor = producer(s);
    const member = committer(s);
    if (!usesSecondProtocol(s) && s.chance(0.85))
      s.add('AddOffsetsToTxn', { ...transaction(s, actor), groupId: member.groupId }, { actor });
    const request = { ...transaction(s, actor), ...member, topics: commits(s) };
    s.add('TxnOffsetCommit', request, { actor, v: protocolVersion(s, 'TxnOffsetCommit') });
  },
  EndTxn: (s) => {
    const actor = producer(s);
    const request = { ...transaction(s, actor), committed: s.chance(0.6) };
    s.add('EndTxn', request, { actor, v: protocolVersion(s, 'EndTxn') });
  },
  AbortAsAdmin: (s) => {
    const p = producer(s);
    const marker = {
      producerId: `$${p}.id`,
      producerEpoch: producerIdentity(s, p).producerEpoch,
      transactionResult: false,
      coordinatorEpoch: s.mostly(0, -1),
      topics: [{ name: s.topic(), partitionIndexes: [s.partition()] }],
    };
    s.add('WriteTxnMarkers', { markers: [marker] });
  },
  DescribeTransactions: (s) =>
    s.add('DescribeTransactions', {
      transactionalIds: s.some(() => s.mostly(s.pick('~tx', '~tx', '~ty'), '')),
    }),
  ListTransactions: (s) =>
    s.add('ListTransactions', {
      stateFilters: s.sometimes(
        [],
        ['Ongoing'],
        ['Empty', 'CompleteCommit'],
        ['ongoing'],
        ['Dead'],
        ['Unknown'],
      ),
      producerIdFilters: s.sometimes([], ['$P0.id']),
      durationFilter: s.sometimes(-1, 3_600_000),
      transactionalIdPattern: s.sometimes(null, '~t.*', 'tx', '', '[', '*'),
    }),
};
