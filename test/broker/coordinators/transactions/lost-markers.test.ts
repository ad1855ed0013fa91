import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { CoordinatorLookups } from '../../../../src/broker/coordinators/transactions/coordinator-lookups.ts';
import { PeerTransactionChannel } from '../../../../src/broker/coordinators/transactions/peer-transaction-channel.ts';
import { STANDARD_AUTHORIZER } from '../../../../src/broker/core/metadata/authorizer.ts';
import { MarkerReceipts } from '../../../../src/broker/core/transaction/marker-receipts.ts';
import { encodeSubjects } from '../../../../src/broker/core/transaction/producer-lookup.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { replace } from '../../../simulator/mutation.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { batchOf, produceRequest } from '../../../simulator/topics.ts';
import { createSimClusterTopic } from '../../../support/create-topic.ts';
import { Bench, type Layout, OFFSETS, STATE } from './lost-markers-bench.ts';

const REMOTE: Layout = { coordinatorId: 3, replicas: [2] };
const REPLICATED: Layout = { coordinatorId: 4, replicas: [2, 3] };

const inDoubt = (offset: number): unknown[] => [
  expect.stringMatching(`offsets ${offset} to ${offset} of t-0.*possibly committed`),
];

describe.each([1, 2])('transaction version %i', (version) => {
  describe.each([false, true])('committed: %s', (isCommit) => {
    const kept = isCommit ? ['a'] : [];
    const after = (layout?: Layout): Bench => {
      const bench = new Bench(version, layout);
      bench.transact('a', isCommit);
      return bench;
    };

    it.each(['restarts', 'keeps running', 'never returns'])(
      'a lost marker is restored if the producer %s',
      (what) => {
        const bench = after();
        bench.bounce(1, { t: 1 });
        if (what === 'restarts') bench.init();
        const goesOn = what !== 'never returns';
        if (goesOn) bench.transact('b', !isCommit);
        expect(bench.read()).toEqual(goesOn && !isCommit ? ['b'] : kept);
        expect(bench.doubts()).toEqual([]);
        expect(bench.cluster.node(1).sim.linesWith('has no marker')).toHaveLength(1);
      },
    );

    it('a lost marker is restored although the next transaction has added the partition and ended', () => {
      const bench = after(REMOTE);
      bench.write('b');
      bench.crash(2, { t: 2 });
      bench.end(!isCommit);
      bench.start(2);
      expect(bench.read()).toEqual(kept);
      expect(bench.doubts()).toEqual([]);
    });

    it('a lost marker is restored after other transactions and a restart of the coordinator', () => {
      const bench = after(REMOTE);
      bench.crash(2, { t: 1 });
      bench.init();
      bench.transact('b', !isCommit, 'other');
      bench.crash(3);
      bench.start(2, 3);
      expect(bench.read()).toEqual(kept);
    });

    it('a marker that all replicas have lost is restored after clean restarts have moved the leader', () => {
      const bench = after(REPLICATED);
      bench.crash(4);
      for (const nodeId of [2, 3]) bench.crash(nodeId, { t: 1 });
      bench.start(2, 3);
      for (const nodeId of [3, 2]) {
        bench.cluster.runFor(2000);
        bench.cluster.stopCleanly(nodeId);
        bench.start(nodeId);
      }
      expect(bench.leaderId).toBe(3);
      expect(bench.tryWrite('b')).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
      bench.start(4);
      bench.transact('b', !isCommit);
      expect(bench.read()).toEqual(isCommit ? ['a'] : ['b']);
    });

    it('a lost marker of transactional offsets is restored', () => {
      const bench = new Bench(version, REMOTE);
      bench.writeOffset(7);
      bench.end(isCommit);
      bench.crash(3);
      bench.bounce(2, { [OFFSETS]: 1 });
      bench.cluster.runFor(500);
      expect(bench.tryWriteOffset(8)).not.toBe(ErrorCode.NONE);
      bench.start(3);
      expect(bench.readOffset()).toBe(isCommit ? 7 : -1);
    });

    it('a marker in an offset gap is restored', () => {
      const bench = after();
      bench.log.roll(bench.cluster.clock.wallMs);
      requestNode(bench.cluster, 1, 'Produce', 11, produceRequest('t', 0, batchOf(['plain'])));
      bench.bounce(1, { t: 1 });
      expect(bench.read()).toEqual([...kept, 'plain']);
      expect(bench.doubts()).toEqual([]);
    });

    it('a transaction is aborted and reported if only the outcome of a later one is known', () => {
      const bench = after();
      bench.transact('b', true);
      bench.bounce(1, { t: 3 });
      expect(bench.read()).toEqual([]);
      expect(bench.doubts()).toEqual(inDoubt(0));
    });

    it('a coordinator that has lost the completion sends the marker again', () => {
      const bench = after();
      bench.bounce(1, { t: 1, [STATE]: 1 });
      expect(bench.read()).toEqual(kept);
      expect(bench.doubts()).toEqual([]);
    });
  });

  it.each([3, 4, 6, 7])(
    'an earlier commit decides nothing if the coordinator has lost %i records',
    (count) => {
      const bench = new Bench(version);
      bench.transact('a', true);
      bench.transact('b', false);
      bench.bounce(1, { t: 1, [STATE]: count });
      expect(bench.read()).toEqual(['a']);
      expect(bench.doubts()).toEqual(inDoubt(2));
    },
  );

  it('a running leader aborts a transaction that its coordinator has forgotten', () => {
    const bench = new Bench(version, REMOTE);
    bench.write('a');
    bench.bounce(3, { [STATE]: 1 });
    expect(bench.read()).toEqual([]);
    expect(bench.doubts()).toEqual(inDoubt(0));
  });

  it("the next transaction's abort marker waits for a lookup, however late that is", () => {
    const bench = new Bench(version, REMOTE);
    bench.transact('a', true);
    bench.write('b');
    bench.crash(2, { t: 2 });
    bench.end(false);
    const lookups = vi.spyOn(CoordinatorLookups.prototype, 'start').mockReturnValue();
    onTestFinished(() => lookups.mockRestore());
    bench.start(2);
    bench.cluster.runFor(7000);
    lookups.mockRestore();
    expect(bench.read()).toEqual(['a']);
    expect(bench.doubts()).toEqual([]);
  });

  it('a transaction times out although its coordinator has set its clock back', () => {
    const bench = new Bench(version);
    const { sim } = bench.cluster.node(1);
    sim.skewMs = 7_200_000;
    bench.write('a');
    sim.skewMs = 0;
    bench.cluster.runFor(59_000);
    expect(bench.log.lastStableOffset).toBe(0);
    bench.cluster.runFor(25_000);
    expect(bench.log.lastStableOffset).toBe(2);
    expect(bench.read()).toEqual([]);
  });

  it('a commit whose last records are lost is reported', () => {
    const bench = new Bench(version);
    bench.write('a');
    bench.transact('b', true);
    bench.bounce(1, { t: 2 });
    expect(bench.read()).toEqual(['a']);
    expect(bench.doubts()).toEqual([expect.stringContaining('only a part')]);
  });

  it('a transaction whose producer has written after an offset gap is reported', () => {
    const bench = new Bench(version);
    bench.transact('a', false);
    bench.log.roll(bench.cluster.clock.wallMs);
    bench.transact('b', true);
    bench.bounce(1, { t: 1 });
    expect(bench.doubts()).toEqual([expect.stringContaining('offsets 0 to 0')]);
  });

  it('an open transaction continues as soon as its coordinator has loaded, also at offsets that a lost one had', () => {
    const bench = new Bench(version);
    bench.transact('lost', false);
    bench.bounce(1, { t: 2 });
    bench.write('a');
    bench.bounce(1);
    const { transactions } = bench.cluster.node(1).sim.broker;
    bench.cluster.runUntil(() => !transactions.isLoading, 'a coordinator');
    expect(bench.tryWrite('b')).toBe(ErrorCode.NONE);
    bench.end(true);
    expect(bench.read()).toEqual(['a', 'b']);
    expect(bench.doubts()).toEqual([]);
  });

  it('an open transaction outlasts a failover while its coordinator is down', () => {
    const bench = new Bench(version, REPLICATED);
    bench.transact('aborted', false);
    bench.write('a');
    bench.crash(4);
    bench.crash(2);
    bench.cluster.runFor(20_000);
    bench.start(4);
    bench.transact('b', true);
    expect(bench.read()).toEqual(['a', 'b']);
    expect(bench.doubts()).toEqual([]);
  });

  describe('a coordinator that ignores the tagged fields, as Apache Kafka does', () => {
    let isHidden = false;
    beforeEach(() => {
      isHidden = false;
      return replace<'send', PeerTransactionChannel['send']>(
        PeerTransactionChannel.prototype,
        'send',
        (send) =>
          function (this: PeerTransactionChannel, api, request, tag) {
            const filter = isHidden ? { producerIdFilters: [-2] } : {};
            return send.call(this, api, { ...request, ...filter, extension: undefined }, tag);
          },
      );
    });

    it('a transaction without a receipt is aborted and reported', () => {
      const bench = new Bench(version, REMOTE);
      bench.transact('a', false);
      bench.crash(2, { t: 1 });
      bench.init();
      bench.start(2);
      bench.transact('b', true);
      expect(bench.read()).toEqual(['b']);
      expect(bench.doubts()).toEqual(inDoubt(0));
    });

    it.each([false, true])('an open transaction continues (hidden by an ACL: %s)', (hides) => {
      isHidden = hides;
      const bench = new Bench(version, REMOTE);
      bench.write('a');
      bench.bounce(2);
      bench.cluster.runFor(10_000);
      bench.transact('b', true);
      expect(bench.read()).toEqual(['a', 'b']);
      expect(bench.doubts()).toEqual([]);
    });

    it.each(['a higher epoch', 'the longest timeout'])(
      '%s ends a transaction that is not listed',
      (what) => {
        isHidden = true;
        const bench = new Bench(version, REMOTE);
        bench.transact('a', false);
        bench.bounce(2, { t: 1 });
        bench.cluster.runFor(5000);
        bench.init();
        if (what === 'a higher epoch') bench.transact('b', true);
        expect(bench.read()).not.toContain('a');
        expect(bench.doubts()).toEqual(inDoubt(0));
      },
    );
  });
});

describe.each([-5000, 0, 5000])(
  "version 1, and a leader's clock that is off by %i ms",
  (skewMs) => {
    const after = (isCommit: boolean): Bench => {
      const bench = new Bench(1, REMOTE);
      bench.cluster.node(2).sim.skewMs = skewMs;
      bench.transact('a', isCommit);
      return bench;
    };

    it.each([
      [true, [3]],
      [false, [3]],
      [true, [2, 3]],
    ])(
      'a repeated marker (commit: %s) decides no later transaction after a crash of %j',
      (isCommit, nodeIds) => {
        const bench = after(isCommit);
        bench.write('open');
        for (const nodeId of nodeIds) bench.crash(nodeId, nodeId === 3 ? { [STATE]: 2 } : {});
        bench.start(...nodeIds);
        expect(bench.read()).toEqual(isCommit ? ['a'] : []);
        expect(bench.doubts()).toEqual(inDoubt(2));
        bench.init();
        bench.transact('next', true);
        expect(bench.read()).toContain('next');
      },
    );

    it('a marker that is older than the previous one is reported', () => {
      const bench = after(true);
      bench.transact('b', true);
      bench.write('open');
      bench.bounce(3, { [STATE]: 5 });
      bench.read();
      expect(bench.doubts()).toEqual([
        expect.stringMatching('offsets 4 to 4 of t-0.*earlier transaction'),
      ]);
    });

    it.each(['receipts', 'clock'])(
      'a prepared commit outlasts kills without reliable %s',
      (what) => {
        const bench = after(true);
        const receipts = vi.spyOn(MarkerReceipts.prototype, 'find');
        onTestFinished(() => receipts.mockRestore());
        if (what === 'receipts') receipts.mockReturnValue(undefined);
        else bench.cluster.node(3).sim.skewMs = -5000;
        bench.write('b');
        bench.crash(2);
        bench.end(true);
        bench.crash(3);
        bench.start(2, 3);
        expect(bench.read()).toEqual(['a', 'b']);
        expect(bench.doubts()).toEqual([]);
      },
    );
  },
);

describe("after compaction of the coordinator's log, below transaction version 2", () => {
  it.each([
    [true, 'aborts'],
    [false, 'commits'],
    [true, 'is fenced'],
  ])('a lost marker (commit: %s) is restored if the next transaction %s', (isCommit, next) => {
    const bench = new Bench(1, REMOTE);
    const reload = (): void => {
      bench.compactState();
      bench.crash(3);
      bench.cluster.restart(3);
      bench.cluster.start().runFor(500);
    };
    bench.transact('a', isCommit);
    bench.crash(2, { t: 1 });
    bench.transact('b', true, 'other');
    reload();
    bench.add();
    reload();
    if (next === 'is fenced') expect(bench.tryInit()).toBe(ErrorCode.CONCURRENT_TRANSACTIONS);
    else bench.end(next === 'commits');
    reload();
    bench.start(2);
    expect(bench.read()).toEqual(isCommit ? ['a'] : []);
    expect(bench.doubts()).toEqual([]);
  });

  it("the receipts of a producer's last completion outlast those of 5,000 other partitions", () => {
    const bench = new Bench(1, REMOTE);
    const { cluster } = bench;
    const partitions = Array.from({ length: 100 }, (_, index) => index);
    createSimClusterTopic(cluster, 1, 'wide', { replicas: partitions.map(() => [1]) });
    cluster.runFor(500);
    bench.transact('a', true);
    bench.crash(2, { t: 1 });
    for (let i = 0; i < 50; i++) {
      const transactionalId = `busy-${i}`;
      const init = { transactionalId, transactionTimeoutMs: 60_000 };
      const { producerId, producerEpoch } = requestNode(cluster, 3, 'InitProducerId', 4, init);
      requestNode(cluster, 3, 'AddPartitionsToTxn', 3, {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: 'wide', partitions }],
      });
      const end = { transactionalId, producerId, producerEpoch, committed: true };
      expect(requestNode(cluster, 3, 'EndTxn', 3, end).errorCode).toBe(ErrorCode.NONE);
    }
    cluster.runFor(500);
    bench.add();
    bench.compactState();
    bench.crash(3);
    cluster.restart(3);
    cluster.start().runFor(500);
    bench.end(false);
    bench.start(2);
    expect(bench.read()).toEqual(['a']);
    expect(bench.doubts()).toEqual([]);
  });

  it('they also outlast the earlier completions of a producer with 10,000 partitions', () => {
    const bench = new Bench(1, REMOTE);
    bench.transact('a', true);
    bench.crash(2, { t: 1 });
    const others = Array.from({ length: 10_000 }, (_, partitionIndex) => partitionIndex);
    const find = (original: MarkerReceipts['find']): MarkerReceipts['find'] =>
      function (this: MarkerReceipts, subject, id) {
        const range = { firstOffset: 0, lastOffset: 0, leaderEpoch: 0, isCommit: true };
        for (const partitionIndex of others)
          this.add('busy', [{ ...subject, ...range, producerId: 1e6, partitionIndex }]);
        return original.call(this, subject, id);
      };
    onTestFinished(replace(MarkerReceipts.prototype, 'find', find));
    bench.add();
    bench.end(false);
    bench.start(2);
    expect(bench.read()).toEqual(['a']);
    expect(bench.doubts()).toEqual([]);
  });

  it.each([
    ['kept', false],
    ['expired', true],
  ])('open transactions outlast restarts and elections with %s receipts', (_, hasExpired) => {
    const bench = new Bench(1, REPLICATED);
    if (hasExpired) onTestFinished(replace(MarkerReceipts.prototype, 'add', () => () => {}));
    bench.transact('a', true);
    for (const [value, isCommit] of Object.entries({ b: false, c: true })) {
      bench.write(value);
      bench.compactState();
      for (const nodeId of [4, 2, 3]) {
        bench.cluster.stopCleanly(nodeId);
        bench.start(nodeId);
        bench.cluster.runFor(2000);
      }
      bench.end(isCommit);
    }
    expect(bench.read()).toEqual(['a', 'c']);
    expect(bench.doubts()).toEqual([]);
  });
});

it.each([
  [1, 3],
  [2, 1],
] as const)('under transaction version %i, compaction keeps %i records', (version, count) => {
  const bench = new Bench(version, REMOTE);
  for (const round of ['a', 'b']) {
    for (const topic of ['t', 'other', 't', 'other']) bench.transact(round, true, topic);
    bench.write('open');
    expect(bench.compactState()).toBe(count);
    bench.end(false);
  }
});

it('a single broker whose clock was set back does not abort a committed transaction', () => {
  const bench = new Bench(1);
  const { sim } = bench.cluster.node(1);
  sim.skewMs = 600_000;
  bench.transact('a', true);
  sim.skewMs = 0;
  // Compaction removes a receipt once the producer has completed a transaction in other partitions.
  const receipts = vi.spyOn(MarkerReceipts.prototype, 'find').mockReturnValue(undefined);
  onTestFinished(() => receipts.mockRestore());
  bench.bounce(1, {});
  bench.transact('b', true);
  expect(bench.read()).toEqual(['a', 'b']);
  expect(bench.doubts()).toEqual([]);
});

it.each(['continues', 'restarts'])(
  'a commit outlasts a crash after which the clock is ahead again, if the producer %s',
  (what) => {
    const bench = new Bench(1);
    const { sim } = bench.cluster.node(1);
    const receipts = vi.spyOn(MarkerReceipts.prototype, 'find').mockReturnValue(undefined);
    onTestFinished(() => receipts.mockRestore());
    sim.skewMs = 600_000;
    bench.transact('a', true);
    sim.skewMs = 0;
    if (what === 'restarts') bench.init();
    bench.transact('b', true);
    sim.skewMs = 600_000;
    bench.bounce(1, { t: 1, [STATE]: 1 });
    expect(bench.read()).toEqual(['a', 'b']);
    expect(bench.doubts()).toEqual([]);
  },
);

it('a commit that was completed without its markers, as by Apache Kafka at shutdown, is kept', () => {
  const bench = new Bench(2, REMOTE);
  bench.write('a');
  // A leader that acknowledges the marker without a receipt, and then lacks it, leaves the same logs.
  onTestFinished(
    replace<'send', PeerTransactionChannel['send']>(
      PeerTransactionChannel.prototype,
      'send',
      (send) =>
        function (this: PeerTransactionChannel, api, request, tag) {
          const plain = 'markers' in request ? { ...request, extension: undefined } : request;
          return send.call(this, api, plain, tag);
        },
    ),
  );
  bench.end(true);
  bench.cluster.runFor(1000);
  bench.crash(3);
  bench.crash(2, { t: 1 });
  bench.start(2, 3);
  expect(bench.read()).toEqual(['a']);
  expect(bench.doubts()).toEqual([expect.stringMatching('has committed .* no receipt')]);
});

it('a rolled-back coordinator completes a transaction that its partition has left behind', () => {
  const bench = new Bench(2, REMOTE);
  bench.transact('a', true);
  bench.transact('b', true);
  bench.bounce(3, { [STATE]: 4 });
  bench.cluster.runFor(2000);
  const { transactionStates } = requestNode(bench.cluster, 3, 'ListTransactions', 1, {});
  expect(transactionStates.map((it) => it.transactionState)).toEqual(['CompleteCommit']);
  expect(bench.read()).toEqual(['a', 'b']);
});

it('a producer of version 2 cannot continue a transaction that was aborted in doubt', () => {
  const bench = new Bench(2, REMOTE);
  bench.write('a');
  bench.writeOffset(7);
  bench.bounce(3, { [STATE]: 2 });
  bench.cluster.runUntil(() => bench.doubts().length === 2, 'both aborts');
  expect(bench.tryWrite('b')).toBe(ErrorCode.INVALID_TXN_STATE);
  expect(bench.tryWriteOffset(8)).toBe(ErrorCode.INVALID_TXN_STATE);
  bench.end(false);
  bench.transact('c', true);
  expect(bench.read()).toEqual(['c']);
});

it('a transaction that was aborted while its volume was missing does not join the next one', () => {
  const bench = new Bench(1, REMOTE);
  const { disk } = bench.cluster.node(2).sim;
  bench.transact('a', true);
  bench.write('aborted');
  bench.crash(2);
  disk.rename('/data', '/unmounted');
  bench.start(2);
  bench.end(false);
  bench.add();
  bench.crash(2);
  disk.rename('/data', '/interim');
  disk.rename('/unmounted', '/data');
  bench.start(2);
  bench.end(true);
  expect(bench.read()).toEqual(['a']);
  expect(bench.doubts()).toEqual(inDoubt(2));
});

it('an operator can abort a transaction whose coordinator stays down', () => {
  const bench = new Bench(1, REMOTE);
  bench.write('a');
  bench.crash(3);
  bench.bounce(2);
  const send = (transactionResult: boolean): number => {
    const marker = {
      ...bench.producer,
      transactionResult,
      topics: [{ name: 't', partitionIndexes: [0] }],
    };
    const { markers } = requestNode(bench.cluster, 2, 'WriteTxnMarkers', 1, { markers: [marker] });
    return markers[0]!.topics[0]!.partitions[0]!.errorCode;
  };
  bench.cluster.runFor(10_000);
  expect([send(true), send(false)]).toEqual([ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NONE]);
  expect(bench.read()).toEqual([]);
});

it.each([
  ['from a broker', 'User:ANONYMOUS', encodeSubjects([]), true],
  ['without ClusterAction', 'User:other', encodeSubjects([]), false],
  ['that is malformed', 'User:ANONYMOUS', Buffer.from('7fffffff00', 'hex'), false],
])('a lookup of producers %s', (_, superUser, extension, isServed) => {
  const sim = new SimBroker({
    properties: { 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': superUser },
  });
  const response = sim.requestOnce('ListTransactions', 1, { extension });
  expect(response.extension !== undefined).toBe(isServed);
});
