/** Idempotence and transaction checks, with the same results as Apache Kafka's ProducerAppendInfo. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import type { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import {
  formatProducerSnapshot,
  parseProducerSnapshot,
} from '../../../src/broker/log/producers/producer-snapshot.ts';
import type { AbortedEntry } from '../../../src/broker/log/segments/transaction-index.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { buildEndTxnMarkerBatch } from '../../../src/protocol/records/control-record.ts';
import { batchOf, cleanUp, newManager, openLog, ROOT, settle, WALL_MS } from './store.ts';

const PRODUCER_ID = 9;
const SEQUENCE_MAX = 0x7fff_ffff;

function newLog(): { disk: MemoryDisk; manager: LogManager; log: Log } {
  const disk = new MemoryDisk();
  const { manager } = newManager(disk);
  return { disk, manager, log: openLog(manager) };
}

function append(
  log: Log,
  baseSequence: number,
  count = 1,
  producerEpoch = 0,
  isTransactional = false,
): string {
  const values = new Array<string>(count).fill('v');
  const options = { producerId: PRODUCER_ID, producerEpoch, baseSequence, isTransactional };
  const info = log.appendAsLeader(batchOf(values, options), 0, WALL_MS);
  if (info.errorCode !== ErrorCode.NONE) return `error ${info.errorCode}`;
  return `${info.isDuplicate ? 'duplicate' : 'ok'} ${info.firstOffset}-${info.lastOffset}`;
}

function mark(
  log: Log,
  committed: boolean,
  producerEpoch = 0,
  coordinatorEpoch = 0,
  tv = 0,
): string {
  const marker = buildEndTxnMarkerBatch(
    committed,
    coordinatorEpoch,
    PRODUCER_ID,
    producerEpoch,
    WALL_MS,
  );
  const info = log.appendAsLeader(marker, 0, WALL_MS, 'coordinator', tv);
  return info.errorCode === ErrorCode.NONE ? `ok ${info.firstOffset}` : `error ${info.errorCode}`;
}

describe('sequences', () => {
  it('a duplicate batch returns the timestamp of the original append', () => {
    const { log } = newLog();
    const options = { producerId: PRODUCER_ID, producerEpoch: 0, baseSequence: 0 };
    const batch = (): Buffer => batchOf(['v'], options);
    expect(log.appendAsLeader(batch(), 0, WALL_MS).logAppendTimeMs).toBe(-1);
    const retry = log.appendAsLeader(batch(), 0, WALL_MS + 500);
    expect(retry).toMatchObject({ isDuplicate: true, logAppendTimeMs: WALL_MS });
  });

  it.each([
    ['no index entry', [], 0],
    ['an entry in the window', [100, 950], 950],
    ['entries only before the window', [100, 200], 200],
    ['entries only after the window', [1000], 0],
  ])('the search for an old duplicate starts at a batch if there is %s', (_, entries, start) => {
    const { log } = newLog();
    const { offsetIndex } = log.segments.active;
    for (const positionBytes of entries) offsetIndex.append(positionBytes, positionBytes);
    expect(offsetIndex.startOfWindow(1000, 100)).toBe(start);
  });

  it('producer sequences must be contiguous', () => {
    const { log } = newLog();
    expect(append(log, 0, 3)).toBe('ok 0-2');
    expect(append(log, 3, 2)).toBe('ok 3-4');
    expect(append(log, 6)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
    expect(append(log, 5)).toBe('ok 5-5');
    expect(log.logEndOffset).toBe(6);
  });

  it('producer sequences may start anywhere for a producer that is not known', () => {
    const { log } = newLog();
    expect(append(log, 17)).toBe('ok 0-0');
    expect(append(log, 18)).toBe('ok 1-1');
  });

  it('duplicates of the last five batches return their original offsets, and older ones are out of order', () => {
    const { log } = newLog();
    for (let i = 0; i < 6; i++) expect(append(log, i * 2, 2)).toBe(`ok ${i * 2}-${i * 2 + 1}`);
    for (let i = 1; i < 6; i++) {
      expect(append(log, i * 2, 2)).toBe(`duplicate ${i * 2}-${i * 2 + 1}`);
    }
    expect(append(log, 0, 2)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
    // The same first sequence with a different record count is not a duplicate.
    expect(append(log, 10, 1)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
    expect(log.logEndOffset).toBe(12);
  });

  it('producer sequences wrap from 2^31 - 1 to 0', () => {
    const { log } = newLog();
    expect(append(log, SEQUENCE_MAX - 1, 2)).toBe('ok 0-1');
    expect(append(log, 0)).toBe('ok 2-2');
    expect(append(log, SEQUENCE_MAX - 1, 2)).toBe('duplicate 0-1');
  });

  it('producer sequences wrap inside a batch', () => {
    const { log } = newLog();
    expect(append(log, SEQUENCE_MAX, 3)).toBe('ok 0-2');
    expect(append(log, SEQUENCE_MAX, 3)).toBe('duplicate 0-2');
    expect(append(log, 2)).toBe('ok 3-3');
  });

  it('producer sequences start at zero with a new epoch; an old epoch is fenced', () => {
    const { log } = newLog();
    expect(append(log, 0)).toBe('ok 0-0');
    expect(append(log, 5, 1, 1)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
    expect(append(log, 0, 1, 1)).toBe('ok 1-1');
    expect(append(log, 1, 1, 0)).toBe(`error ${ErrorCode.INVALID_PRODUCER_EPOCH}`);
    expect(append(log, 0, 1, 0)).toBe(`error ${ErrorCode.INVALID_PRODUCER_EPOCH}`);
  });

  it('duplicates of the last five batches are found in the log after a restart from a snapshot', () => {
    const { disk, manager, log } = newLog();
    for (let i = 0; i < 7; i++) append(log, i * 2, 2);
    settle(disk, manager);
    manager.closeCleanly();
    const again = openLog(newManager(disk).manager);
    expect(append(again, 6, 2)).toBe('duplicate 6-7');
    expect(append(again, 12, 2)).toBe('duplicate 12-13');
    expect(append(again, 4, 2)).toBe('duplicate 4-5');
    expect(append(again, 2, 2)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
    expect(append(again, 16, 2)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
    expect(append(again, 14, 2)).toBe('ok 14-15');
    expect(append(again, 4, 2)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
  });

  it("duplicates are found among other producers' batches, up to the scan limit", () => {
    const { disk, manager, log } = newLog();
    const others = 'x'.repeat(100_000);
    for (let i = 0; i < 3; i++) {
      append(log, i);
      for (let k = 0; k < 7; k++) log.appendAsLeader(batchOf([others]), 0, WALL_MS);
    }
    settle(disk, manager);
    manager.closeCleanly();
    const again = openLog(newManager(disk).manager);
    expect(append(again, 1)).toBe('duplicate 8-8');
    const { recalledFromOffset } = again.producers;
    expect(recalledFromOffset).toBeGreaterThan(0);
    expect(append(again, 0)).toBe('duplicate 0-0');
    again.producers.loadSnapshot([...again.producers.activeProducers()], 24, WALL_MS);
    again.producers.find(PRODUCER_ID)!.batches.splice(0, 2);
    again.producers.recallBytesLeft = 1;
    expect(append(again, 0)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
  });

  it('the duplicate search scans up to a limit per tick, and continues in the next tick', () => {
    const { disk, manager, log } = newLog();
    for (let i = 0; i < 3; i++) append(log, i);
    settle(disk, manager);
    manager.closeCleanly();
    const { manager: next } = newManager(disk);
    const again = openLog(next);
    again.store.recallBytesLeft = 0;
    expect(append(again, 0)).toBe(`error ${ErrorCode.REQUEST_TIMED_OUT}`);
    next.beginTick(0, WALL_MS);
    expect(append(again, 0)).toBe('duplicate 0-0');
  });

  it.each([
    ['clean', true, false],
    ['clean, with the segments gone', true, true],
    ['unclean', false, false],
    ['unclean, with the segments gone', false, true],
  ])(
    'producer sequences survive DeleteRecords up to the log end and a shutdown that is %s',
    (_, isClean, isCut) => {
      const { disk, manager, log } = newLog();
      for (let i = 0; i < 3; i++) append(log, i);
      settle(disk, manager);
      log.updateHighWatermark(3);
      log.deleteRecordsBefore(3);
      if (isCut) {
        log.roll(WALL_MS);
        settle(disk, manager);
        cleanUp(disk, manager, WALL_MS);
        expect(log.segments.first.baseOffset).toBe(3);
        settle(disk, manager);
      }
      if (isClean) manager.closeCleanly();
      const again = openLog(newManager(disk).manager);
      expect(again.logStartOffset).toBe(isClean || isCut ? 3 : 0);
      expect(append(again, 2)).toBe('duplicate 2-2');
      expect(append(again, 4)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
      expect(append(again, 3)).toBe('ok 3-3');
    },
  );

  it('producer sequences are all restored when the log is replayed', () => {
    const { disk, manager, log } = newLog();
    for (let i = 0; i < 3; i++) append(log, i);
    settle(disk, manager);
    const again = openLog(newManager(disk).manager);
    expect(append(again, 0)).toBe('duplicate 0-0');
    expect(append(again, 1)).toBe('duplicate 1-1');
  });

  it('producer sequences are forgotten when the producer expires', () => {
    const { log } = newLog();
    append(log, 0);
    log.producers.removeExpired(WALL_MS + 24 * 3600 * 1000 - 1);
    expect(append(log, 7)).toBe(`error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`);
    log.producers.removeExpired(WALL_MS + 24 * 3600 * 1000);
    expect(append(log, 7)).toBe('ok 1-1');
  });

  it('producer sequences of several batches in one append are checked in order', () => {
    const { log } = newLog();
    const options = { producerId: PRODUCER_ID, producerEpoch: 0 };
    const pair = Buffer.concat([
      batchOf(['a'], { ...options, baseSequence: 0 }),
      batchOf(['b'], { ...options, baseSequence: 1 }),
    ]);
    expect(log.appendAsLeader(pair, 0, WALL_MS)).toMatchObject({ firstOffset: 0, lastOffset: 1 });
    expect(append(log, 2)).toBe('ok 2-2');
  });
});

describe('transactions', () => {
  it('transactions hold the last stable offset until the marker is replicated', () => {
    const { disk, manager, log } = newLog();
    append(log, 0, 2, 0, true);
    append(log, 2, 1, 0, true);
    log.appendAsLeader(batchOf(['plain']), 0, WALL_MS);
    settle(disk, manager);
    log.updateHighWatermark(4);
    expect(log.lastStableOffset).toBe(0);
    expect(log.producers.hasOngoingTransaction(PRODUCER_ID, 0)).toBe(true);
    expect(mark(log, true)).toBe('ok 4');
    expect(log.lastStableOffset).toBe(0);
    settle(disk, manager);
    log.updateHighWatermark(5);
    expect(log.lastStableOffset).toBe(5);
    expect(log.findAbortedTransactions(0, 5)).toEqual([]);
  });

  it('a non-transactional batch is rejected while a transaction is open', () => {
    const { log } = newLog();
    append(log, 0, 1, 0, true);
    expect(append(log, 1)).toBe(`error ${ErrorCode.INVALID_TXN_STATE}`);
  });

  it('aborted transactions are listed, also after a clean or unclean restart', () => {
    const { disk, manager, log } = newLog();
    append(log, 0, 2, 0, true);
    expect(mark(log, false)).toBe('ok 2');
    append(log, 2, 1, 0, true);
    expect(mark(log, true)).toBe('ok 4');
    append(log, 3, 1, 0, true);
    expect(mark(log, false)).toBe('ok 6');
    const aborted = [
      { producerId: PRODUCER_ID, firstOffset: 0 },
      { producerId: PRODUCER_ID, firstOffset: 5 },
    ];
    expect(log.findAbortedTransactions(0, 7)).toEqual(aborted);
    expect(log.findAbortedTransactions(3, 7)).toEqual(aborted.slice(1));
    expect(log.findAbortedTransactions(0, 5)).toEqual(aborted.slice(0, 1));
    settle(disk, manager);
    const recovered = newManager(disk).manager;
    expect(openLog(recovered).findAbortedTransactions(0, 7)).toEqual(aborted);
    recovered.closeCleanly();
    expect(openLog(newManager(disk).manager).findAbortedTransactions(0, 7)).toEqual(aborted);
  });

  it('the epochs of transaction markers are checked by transaction version', () => {
    const { log } = newLog();
    append(log, 0, 1, 5, true);
    expect(mark(log, true, 4)).toBe(`error ${ErrorCode.INVALID_PRODUCER_EPOCH}`);
    expect(mark(log, true, 5, 0, 2)).toBe(`error ${ErrorCode.INVALID_PRODUCER_EPOCH}`);
    expect(mark(log, true, 6, 3, 2)).toBe('ok 1');
    // The coordinator retries the marker because the response was lost (KAFKA-19999).
    expect(mark(log, true, 6, 3, 2)).toBe('ok 2');
    expect(mark(log, true, 6, 2)).toBe(`error ${ErrorCode.TRANSACTION_COORDINATOR_FENCED}`);
    expect(append(log, 0, 1, 5)).toBe(`error ${ErrorCode.INVALID_PRODUCER_EPOCH}`);
  });

  it('transactions that have begun with the highest epoch can be ended with it', () => {
    const { log } = newLog();
    append(log, 0, 1, 0x7fff, true);
    expect(mark(log, false, 0x7fff, 0, 2)).toBe('ok 1');
    expect(log.producers.hasOngoingTransaction(PRODUCER_ID, 0x7fff)).toBe(false);
  });

  it('an open transaction keeps its producer from expiring', () => {
    const { log } = newLog();
    append(log, 0, 1, 0, true);
    log.producers.removeExpired(WALL_MS * 2);
    expect([...log.producers.activeProducers()]).toHaveLength(1);
  });
});

describe('transaction verification', () => {
  const ask = (log: Log, baseSequence: number, producerEpoch = 0, hasEpochPerTransaction = false) =>
    log.producers.startVerification(
      PRODUCER_ID,
      producerEpoch,
      baseSequence,
      hasEpochPerTransaction,
      WALL_MS,
    );
  const isOpenFor = (log: Log, verification: ReturnType<typeof ask>): boolean =>
    log.producers.isInTransaction(PRODUCER_ID, 0, verification ?? undefined);
  const outOfOrder = `error ${ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER}`;

  it('transaction verification requires the first batch to have the lowest sequence seen', () => {
    const { log } = newLog();
    const verification = ask(log, 3);
    expect(ask(log, 2)).toBe(verification);
    expect(ask(log, 5)).toBe(verification);
    expect(append(log, 3, 1, 0, true)).toBe(outOfOrder);
    expect(append(log, 2, 1, 0, true)).toBe('ok 0-0');
    expect(append(log, 3, 1, 0, true)).toBe('ok 1-1');
    expect(ask(log, 4)).toBeNull();
  });

  it('transaction verification requires sequence 0 from an unknown producer with transaction version 2', () => {
    const { log } = newLog();
    ask(log, 3, 0, true);
    expect(append(log, 3, 1, 0, true)).toBe(outOfOrder);
    ask(log, 0, 1, true);
    expect(append(log, 0, 1, 1, true)).toBe('ok 0-0');
    expect(ask(log, 1, 0, true)).toBeNull();
  });

  it('transaction verification is invalidated by a marker', () => {
    const { log } = newLog();
    const late = ask(log, 0);
    expect(isOpenFor(log, late)).toBe(true);
    mark(log, false);
    expect(isOpenFor(log, late)).toBe(false);
    const next = ask(log, 0);
    expect([isOpenFor(log, late), isOpenFor(log, next)]).toEqual([false, true]);
    append(log, 0, 1, 0, true);
    expect(isOpenFor(log, late)).toBe(true);
  });

  it('transaction verification of the next transaction survives the marker of the previous one', () => {
    const { log } = newLog();
    append(log, 0, 1, 0, true);
    const next = ask(log, 0, 1, true);
    mark(log, true, 1, 0, 2);
    expect(log.producers.findVerification(PRODUCER_ID)).toBe(next);
    log.producers.removeExpired(WALL_MS + 24 * 3600 * 1000);
    expect(log.producers.findVerification(PRODUCER_ID)).toBeUndefined();
  });
});

describe('snapshots', () => {
  it('producer snapshots round-trip byte for byte, and are rejected when corrupt', () => {
    const { disk, manager, log } = newLog();
    append(log, 0, 3, 2, true);
    settle(disk, manager);
    manager.closeCleanly();
    const content = disk.readFile(`${ROOT}/topic-0/00000000000000000003.snapshot`)!;
    const entries = parseProducerSnapshot(content)!;
    expect(entries).toMatchObject([
      { producerId: PRODUCER_ID, producerEpoch: 2, currentTxnFirstOffset: 0 },
    ]);
    expect(formatProducerSnapshot(entries).equals(content)).toBe(true);
    for (let i = 0; i < content.length; i++) {
      const damaged = Buffer.from(content);
      damaged[i]! ^= 1;
      expect(parseProducerSnapshot(damaged)).toBeNull();
      expect(parseProducerSnapshot(content.subarray(0, i))).toBeNull();
    }
  });
});

describe('a follower that appends many batches at once', () => {
  /** Returns the next batch of one of three producers, which is a marker for half of the open transactions. */
  function appendRandom(leader: Log, prng: Prng): Buffer {
    const producerId = prng.below(3);
    const entry = leader.producers.find(producerId);
    const isMarker = (entry?.currentTxnFirstOffset ?? -1) >= 0 && prng.chance(0.5);
    const baseSequence = (entry?.lastSequence ?? -1) + 1;
    const batch = isMarker
      ? buildEndTxnMarkerBatch(prng.chance(0.5), 0, producerId, 0, WALL_MS)
      : batchOf(['v'], { producerId, producerEpoch: 0, baseSequence, isTransactional: true });
    // The append writes the batch's offset and leader epoch into it.
    expect(
      leader.appendAsLeader(batch, 0, WALL_MS, isMarker ? 'coordinator' : 'client').errorCode,
    ).toBe(0);
    return batch;
  }

  function transactionsOf(log: Log): object {
    const aborted: AbortedEntry[] = [];
    log.segments.active.txnIndex.collect(0, Infinity, aborted);
    const { firstUndecidedOffset, firstUnstableOffset } = log.producers;
    return { firstUndecidedOffset, firstUnstableOffset, aborted };
  }

  it("has its leader's last stable offset and index of aborted transactions", () => {
    const prng = new Prng(1);
    const [leader, follower] = [newLog().log, newLog().log];
    for (let fetch = 0; fetch < 40; fetch++) {
      const batches = Array.from({ length: 1 + prng.below(12) }, () => appendRandom(leader, prng));
      expect(follower.appendAsFollower(Buffer.concat(batches), WALL_MS).errorCode).toBe(0);
      expect(transactionsOf(follower)).toEqual(transactionsOf(leader));
      for (const log of [leader, follower]) log.producers.onHighWatermark(log.logEndOffset);
    }
  });
});
