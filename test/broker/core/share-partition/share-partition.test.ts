/** Tests how one partition's records are delivered to the members of a share group. */
import { describe, expect, it } from 'vitest';
import { acknowledge } from '../../../../src/broker/core/share-partition/acknowledge.ts';
import { type Acquisition, acquire } from '../../../../src/broker/core/share-partition/acquire.ts';
import {
  complete,
  deliveryCompleteCountOf,
  expireLocks,
  fetchOffset,
  moveStart,
  newSharePartition,
  releaseMember,
  type SharePartitionConfig,
  type SharePartitionState,
} from '../../../../src/broker/core/share-partition/share-partition.ts';
import { AcknowledgeType } from '../../../../src/protocol/acknowledge-type.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { seedsOf } from '../../../support/seeds.ts';
import { SharePartitionSimulation } from './share-partition-simulation.ts';

const CONFIG: SharePartitionConfig = {
  inFlightMax: 200,
  deliveryCountMax: 5,
  lockMs: 30_000,
  isRenewEnabled: true,
  hasDeadLetterQueue: false,
};
const { ACCEPT, RELEASE, REJECT, RENEW } = AcknowledgeType;

/** Acquires records from a log with batches of ten, from the fetch offset to `endOffset`, and describes the result. */
function take(
  partition: SharePartitionState,
  memberId: string,
  fields: Partial<Acquisition> = {},
  nowMs = 0,
  endOffset = 1000,
): string {
  const from = fetchOffset(partition, CONFIG);
  if (from === null) return 'nothing';
  const fetched = [];
  for (let first = from - (from % 10); first < endOffset; first += 10) {
    fetched.push({ firstOffset: first, lastOffset: first + 9 });
  }
  const asked = { memberId, recordsMax: 20, isStrict: false, batchRecords: 500, fetchOffset: from };
  const acquired = acquire(partition, CONFIG, { ...asked, fetched, aborted: [], ...fields }, nowMs);
  return acquired.map((it) => `${it.firstOffset}-${it.lastOffset} x${it.deliveryCount}`).join(', ');
}

function say(
  partition: SharePartitionState,
  memberId: string,
  firstOffset: number,
  lastOffset: number,
  ...acknowledgeTypes: number[]
): ErrorCode {
  const batches = [{ firstOffset, lastOffset, acknowledgeTypes }];
  const outcome = acknowledge(partition, CONFIG, memberId, batches, 0);
  if (outcome.kind === 'refused') return outcome.errorCode;
  complete(partition, CONFIG, outcome.transitionId, true, 0);
  return ErrorCode.NONE;
}

describe('a share partition', () => {
  it('gives each member its own whole batches, up to the in-flight limit', () => {
    const partition = newSharePartition(0, []);
    expect(take(partition, 'a', { recordsMax: 15 })).toBe('0-19 x1');
    expect(take(partition, 'b', { recordsMax: 15, isStrict: true })).toBe('20-34 x1');
    expect(take(partition, 'c', { recordsMax: 5 })).toBe('35-39 x1');
    expect(take(partition, 'c', { recordsMax: 60, batchRecords: 20 })).toBe(
      '40-59 x1, 60-79 x1, 80-99 x1',
    );
    expect(take(partition, 'd', { recordsMax: 500 })).toBe('100-199 x1');
    expect(take(partition, 'e')).toBe('nothing');
    expect(say(partition, 'a', 0, 19, ACCEPT)).toBe(ErrorCode.NONE);
    expect(take(partition, 'e', { recordsMax: 500 })).toBe('200-219 x1');
  });

  it('redelivers released records and records whose locks expired', () => {
    const partition = newSharePartition(0, []);
    take(partition, 'a');
    expect(say(partition, 'a', 5, 7, RELEASE, REJECT, ACCEPT)).toBe(ErrorCode.NONE);
    expect(deliveryCompleteCountOf(partition)).toBe(2);
    expect(take(partition, 'b', { recordsMax: 1 })).toBe('5-5 x2');
    expect(say(partition, 'a', 8, 19, RENEW)).toBe(ErrorCode.NONE);
    expireLocks(partition, CONFIG, 29_999);
    expect(take(partition, 'b', { recordsMax: 1, isStrict: true })).toBe('20-20 x1');
    expect(expireLocks(partition, CONFIG, 30_000).stateBatches).toHaveLength(3);
    expect(take(partition, 'b', { recordsMax: 8, isStrict: true })).toBe('0-4 x2, 5-5 x3, 8-9 x2');
    releaseMember(partition, CONFIG, 'b');
    expect(take(partition, 'c', { recordsMax: 5 })).toBe('0-4 x3, 5-5 x4, 8-9 x3, 10-11 x2');
  });

  it('redelivers the records of a departed member in the batches in which it acquired them', () => {
    const partition = newSharePartition(0, []);
    expect(take(partition, 'a', { recordsMax: 60, batchRecords: 20 })).toBe(
      '0-19 x1, 20-39 x1, 40-59 x1',
    );
    releaseMember(partition, CONFIG, 'a');
    expect(take(partition, 'b', { recordsMax: 5 })).toBe('0-19 x2');
    expect(take(partition, 'c', { recordsMax: 15 })).toBe('20-39 x2');
    expect(take(partition, 'c', { recordsMax: 30 })).toBe('40-59 x2, 60-69 x1');
  });

  it('rejects an acknowledgement of records that the member does not hold, and changes nothing', () => {
    const partition = newSharePartition(0, []);
    take(partition, 'a', { recordsMax: 10 });
    take(partition, 'b', { recordsMax: 10 });
    const before = partition.runs;
    expect(say(partition, 'a', 5, 14, ACCEPT)).toBe(ErrorCode.INVALID_RECORD_STATE);
    expect(say(partition, 'a', 0, 20, ACCEPT)).toBe(ErrorCode.INVALID_REQUEST);
    expect(partition.runs).toEqual(before);
    expect(say(partition, 'a', 0, 9, ACCEPT)).toBe(ErrorCode.NONE);
    // The member repeats the acknowledgement, as after a lost response.
    expect(say(partition, 'a', 0, 9, ACCEPT)).toBe(ErrorCode.NONE);
    expect(partition.startOffset).toBe(10);
  });

  it('redelivers a failing record in smaller batches, and finally alone', () => {
    const partition = newSharePartition(0, []);
    const tried: string[] = [];
    for (;;) {
      const text = take(partition, 'a', { recordsMax: 8, isStrict: true }, 0, 10);
      if (text === '' || tried.length > 60) break;
      tried.push(text);
      releaseMember(partition, CONFIG, 'a');
      if (partition.startOffset > 0) break;
    }
    expect(tried).toEqual(['0-7 x1', '0-7 x2', '0-7 x3', '0-4 x4', '0-0 x5']);
    expect(partition.startOffset).toBe(1);
  });

  it('rolls back an acknowledgement that cannot be persisted, and releases it if the lock expired', () => {
    const partition = newSharePartition(0, []);
    take(partition, 'a', { recordsMax: 10 });
    const accept = { firstOffset: 0, lastOffset: 9, acknowledgeTypes: [ACCEPT] };
    for (const nowMs of [100, 30_000]) {
      const outcome = acknowledge(partition, CONFIG, 'a', [accept], 0);
      if (outcome.kind === 'refused') throw new Error(outcome.errorMessage);
      expect(expireLocks(partition, CONFIG, nowMs).stateBatches).toEqual([]);
      expect(say(partition, 'a', 0, 9, ACCEPT)).toBe(ErrorCode.INVALID_RECORD_STATE);
      complete(partition, CONFIG, outcome.transitionId, false, nowMs);
    }
    expect(take(partition, 'b', { recordsMax: 10 })).toBe('0-9 x2');
  });

  it('follows a log whose start offset advances or that has gaps', () => {
    const partition = newSharePartition(3, [
      { firstOffset: 10, lastOffset: 12, deliveryState: 2, deliveryCount: 1 },
    ]);
    expect(take(partition, 'a', { recordsMax: 7, isStrict: true })).toBe('3-9 x1');
    moveStart(partition, 8);
    expect(say(partition, 'a', 3, 9, ACCEPT)).toBe(ErrorCode.NONE);
    expect(partition.startOffset).toBe(13);
    const fetched = [{ firstOffset: 20, lastOffset: 29 }];
    expect(take(partition, 'a', { fetched })).toBe('20-29 x1');
    expect(partition.startOffset).toBe(20);
  });

  it('loads stored state batches that are unsorted, overlap, or have invalid offsets and states', () => {
    const stored = [
      [8, 9, 2],
      [0, 5, 1],
      [5, 6, 7],
      [12, 11, 2],
      [10, 2 ** 62, 2],
    ].map(([first, last, state]) => {
      return { firstOffset: first!, lastOffset: last!, deliveryState: state!, deliveryCount: 1 };
    });
    const partition = newSharePartition(3, stored);
    expect(take(partition, 'a', { recordsMax: 7, isStrict: true })).toBe(
      '3-4 x2, 5-6 x2, 7-7 x1, 10-11 x1',
    );
  });

  it('forms batches of the records between two stored batches, and keeps their delivery counts', () => {
    const partition = newSharePartition(0, [
      { firstOffset: 30, lastOffset: 39, deliveryState: 2, deliveryCount: 1 },
    ]);
    expect(take(partition, 'a', { recordsMax: 5 })).toBe('0-9 x1');
    releaseMember(partition, CONFIG, 'a');
    expect(take(partition, 'a', { recordsMax: 15 })).toBe('0-9 x2, 10-19 x1');
    releaseMember(partition, CONFIG, 'a');
    expect(take(partition, 'a', { recordsMax: 30 })).toBe('0-9 x3, 10-19 x2, 20-29 x1');
  });

  it('archives aborted records', () => {
    const partition = newSharePartition(0, []);
    const aborted = [
      { firstOffset: 0, lastOffset: 9 },
      { firstOffset: 20, lastOffset: 29 },
    ];
    expect(take(partition, 'a', { recordsMax: 40, aborted })).toBe('10-19 x1, 30-39 x1');
    expect(partition.startOffset).toBe(10);
    expect(deliveryCompleteCountOf(partition)).toBe(10);
  });

  it('archives aborted batches that are inside the acquired range, overlap its end, or are redelivered', () => {
    const partition = newSharePartition(0, []);
    take(partition, 'a');
    expect(say(partition, 'a', 0, 19, RELEASE)).toBe(ErrorCode.NONE);
    const aborted = [
      { firstOffset: 2, lastOffset: 3 },
      { firstOffset: 5, lastOffset: 5 },
      { firstOffset: 18, lastOffset: 21 },
      { firstOffset: 39, lastOffset: 50 },
    ];
    expect(take(partition, 'b', { recordsMax: 40, aborted })).toBe(
      '0-1 x2, 4-4 x2, 6-17 x2, 22-38 x1',
    );
    expect(deliveryCompleteCountOf(partition)).toBe(2 + 1 + 4 + 1);
  });

  it.each(seedsOf(20, 40))('loses no record and never locks one for two members, seed %i', (seed) =>
    new SharePartitionSimulation(seed, false).run(),
  );

  it.each(seedsOf(10, 40))('archives no record without its dead letter, seed %i', (seed) =>
    new SharePartitionSimulation(seed, true).run(),
  );
});

it('adjacent records that two members acquire at the same time keep their owners', () => {
  const partition = newSharePartition(0, []);
  for (const memberId of 'abc') take(partition, memberId);
  releaseMember(partition, CONFIG, 'a');
  expect(take(partition, 'd', { recordsMax: 100 }, 0, 60)).toBe('0-19 x2');
});

it('a record at its last delivery is not delivered together with others', () => {
  const batches = [1, 4].map((deliveryCount, at) => ({
    firstOffset: at,
    lastOffset: at,
    deliveryState: 0,
    deliveryCount,
  }));
  const partition = newSharePartition(0, batches);
  expect([take(partition, 'a'), take(partition, 'b')]).toEqual(['0-0 x2', '1-1 x5']);
});
