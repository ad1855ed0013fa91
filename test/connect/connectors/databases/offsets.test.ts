/** Where change capture resumes, for each form of a stored offset. */
import { describe, expect, it } from 'vitest';
import * as mysql from '../../../../src/connect/connectors/debezium/mysql/offsets.ts';
import * as postgres from '../../../../src/connect/connectors/debezium/postgres/offsets.ts';
import { ConnectError } from '../../../../src/connect/data/errors.ts';
import type { Flat } from '../../../../src/connect/data/record.ts';

describe('PostgreSQL', () => {
  const at = (messageType: string, lsn: bigint, countAtLsn = 1, txId = 7n) => ({
    commitLsn: 50n,
    txId,
    lsn,
    countAtLsn,
    messageType,
    timeMicros: 0n,
  });
  const offsetAt = (position: postgres.StreamPosition) => postgres.streamOffset(position, {});
  /** BEGIN has the LSN of the first change, and the rows of a COPY share one. */
  const TRANSACTION = [
    at('BEGIN', 100n),
    at('UPDATE', 100n),
    at('INSERT', 110n, 1),
    at('INSERT', 110n, 2),
    at('INSERT', 110n, 3),
    at('DELETE', 120n),
    at('COMMIT', 120n),
  ];

  it.each([0, 1, 2, 3, 4, 5])(
    'a restart after event %i of a transaction emits exactly the later ones',
    (last) => {
      const offset = offsetAt(TRANSACTION[last]!);
      expect(postgres.isWithinTransaction(offset)).toBe(true);
      expect(TRANSACTION.filter((it) => !postgres.wasEmitted(it, offset))).toEqual(
        TRANSACTION.slice(last + 1),
      );
    },
  );

  it.each<[string, postgres.StreamPosition, Flat, boolean]>([
    ['an earlier change of another transaction', at('INSERT', 90n, 1, 8n), {}, false],
    [
      'a change whose transaction ID has wrapped',
      at('INSERT', 90n),
      { txId: 2n ** 32n + 7n },
      true,
    ],
    ['the first row at an offset without a count', at('INSERT', 110n, 1), {}, true],
    ['the second row at an offset without a count', at('INSERT', 110n, 2), {}, false],
  ])('a restart knows whether it has emitted %s', (_name, position, offset, expected) => {
    expect(postgres.wasEmitted(position, { txId: 7, lsn_proc: 110, ...offset })).toBe(expected);
  });

  it.each<[Flat, boolean]>([
    [postgres.snapshotOffset(at('', 100n), false), true],
    [postgres.snapshotOffset(at('', 100n), true), false],
    [{ snapshot: true }, true],
    [{ snapshot: true, last_snapshot_record: true }, false],
    [{ snapshot: 'INITIAL', snapshot_completed: true }, false],
    [offsetAt(at('INSERT', 100n)), false],
  ])('the snapshot is repeated at %o: %s', (offset, expected) => {
    expect(postgres.isSnapshotIncomplete(offset)).toBe(expected);
  });

  it.each<[string, Flat, commitLsn: bigint | null, slotLsnMax: bigint, isWithin: boolean]>([
    ['a change', offsetAt(at('INSERT', 100n)), 50n, 50n, true],
    ['a commit', offsetAt({ ...at('COMMIT', 100n), commitLsn: 100n }), 100n, 100n, false],
    [
      'the first transaction',
      offsetAt({ ...at('INSERT', 100n), commitLsn: null }),
      null,
      100n,
      true,
    ],
    ['a message outside transactions', { lsn: 100, lsn_proc: 100 }, null, 100n, false],
    ['a snapshot', { lsn: 100, snapshot: true }, null, 100n, false],
    ['the end of a snapshot', { lsn: 100, txId: 7 }, null, 100n, false],
    ['an operator', { lsn: 100 }, 100n, 100n, false],
  ])(
    'the slot must keep what follows the offset of %s',
    (_name, offset, commitLsn, slotLsnMax, isWithin) => {
      postgres.checkOffset(offset);
      expect(postgres.commitLsnOf(offset)).toBe(commitLsn);
      expect(postgres.isSlotAhead(slotLsnMax, offset)).toBe(false);
      expect(postgres.isSlotAhead(slotLsnMax + 1n, offset)).toBe(true);
      expect(postgres.isWithinTransaction(offset)).toBe(isWithin);
    },
  );

  it.each<Flat>([{}, { lsn: -1 }, { lsn: '0/1' }, { lsn: 1, txId: 1.5 }])(
    'the offset %o is refused',
    (offset) => {
      expect(() => postgres.checkOffset(offset)).toThrow(ConnectError);
    },
  );

  it('an LSN has two hexadecimal halves', () => {
    expect(postgres.parseLsn('16/B374D848')).toBe(0x16_b374_d848n);
    expect(postgres.formatLsn(0x16_b374_d848n)).toBe('16/B374D848');
  });
});

describe('MySQL', () => {
  const SERVER = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
  const START = { file: 'db.bin.999999', pos: 500 };

  it.each<[Flat, boolean]>([
    [{ snapshot: true }, true],
    [{ snapshot: 'INITIAL' }, true],
    [{ snapshot: 'INITIAL', snapshot_completed: false }, true],
    [{ snapshot: 'INITIAL', snapshot_completed: true }, false],
    [{ snapshot: false }, false],
    [{}, false],
  ])('the snapshot is repeated at %o: %s', (offset, expected) => {
    expect(mysql.isSnapshotIncomplete({ ...START, ...offset })).toBe(expected);
  });

  it.each<[Flat, boolean]>([
    [{ pos: 499 }, true],
    [{ pos: 500 }, true],
    [{ pos: 501 }, false],
    [{ file: 'db.bin.999998', pos: 900 }, true],
    [{ file: 'db.bin.1000000', pos: 4 }, false],
  ])('a schema change at %o precedes the file position: %s', (recorded, expected) => {
    expect(mysql.precedes({ ...START, ...recorded }, START, null, false)).toBe(expected);
  });

  it.each<[Flat, boolean]>([
    [{ gtids: `${SERVER}:1-4` }, true],
    [{ gtids: `${SERVER}:1-5` }, false],
    [{ gtids: `${SERVER}:1-5`, snapshot: true }, true],
    [{ gtids: `${SERVER}:1-6`, snapshot: true }, false],
    [{ gtids: '' }, true],
    [{ gtids: '0-1-9' }, true],
    [{}, true],
  ])('a schema change after %o precedes transaction 6: %s', (recorded, expected) => {
    const gtids = mysql.gtidsOf({ gtids: `${SERVER}:1-5` }, false);
    expect(mysql.precedes({ ...START, pos: 900, ...recorded }, START, gtids, false)).toBe(expected);
  });

  it.each<Flat>([
    { file: null },
    { pos: null },
    { pos: -1 },
    { event: 0.5 },
    { row: 'x' },
    { gtids: 'x' },
  ])('an offset with %o is refused', (change) => {
    mysql.checkOffset(START);
    expect(() => mysql.checkOffset({ ...START, ...change })).toThrow(ConnectError);
  });
});
