import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { int64At, int64Bytes } from '../../../src/streams/core/byte-string.ts';
import { Cursor } from '../../../src/streams/core/storage/cursor.ts';
import { MemoryEngine } from '../../../src/streams/core/storage/memory-engine.ts';
import {
  BufferedTable,
  type TableSnapshot,
} from '../../../src/streams/core/stores/buffered-table.ts';
import { scan } from '../../../src/streams/core/stores/engine.ts';
import { recordKeyOf, terminatedKey } from '../../../src/streams/core/stores/ordered-key.ts';
import { TableHistory } from '../../../src/streams/core/stores/table-history.ts';
import {
  decodeOffsetMetadata,
  encodeOffsetMetadata,
} from '../../../src/streams/core/task/offset-metadata.ts';

const randomKey = (prng: Prng): string =>
  Array.from({ length: prng.below(7) }, () => '\0\x01a\xff'[prng.below(4)]).join('');

describe('a table with uncommitted writes', () => {
  it.each([1, 2, 3])('a table with uncommitted writes reads like a sorted map, seed %i', (seed) => {
    const prng = new Prng(seed);
    const storage = new MemoryEngine().open('0_0');
    const table = new BufferedTable(storage.table('t'));
    const model = new Map<string, string>();
    for (let step = 0; step < 6000; step++) {
      const key = randomKey(prng);
      if (prng.chance(step < 4000 ? 0.2 : 0.8)) {
        table.put(key, null);
        model.delete(key);
      } else {
        table.put(key, String(step));
        model.set(key, String(step));
      }
      if (prng.chance(0.004)) {
        storage.commit(new Map([['t', table.writes]]), new Map());
        table.rebase(storage.table('t'));
      }
      if (step % 50 !== 0) continue;
      const [from, to, isReverse] = [
        randomKey(prng),
        prng.chance(0.3) ? null : randomKey(prng),
        prng.chance(0.5),
      ];
      const wanted = [...model].filter(([it]) => it >= from && (to === null || it < to));
      wanted.sort(([a], [b]) => (a < b !== isReverse ? -1 : 1));
      expect([...scan(table, from, to, isReverse)]).toEqual(wanted);
      expect(table.page(from, to, 1, isReverse)).toEqual(wanted.slice(0, 1));
      expect(table.count).toBe(model.size);
      expect(table.get(from)).toBe(model.get(from));
    }
  });

  it.each([1, 2, 3])('a queue and its snapshots read like sorted maps, seed %i', (seed) => {
    const prng = new Prng(seed);
    const storage = new MemoryEngine().open('0_0');
    const table = new BufferedTable(storage.table('t'), undefined, (it) => storage.retain('t', it));
    const isFull = vi
      .spyOn(TableHistory.prototype, 'isFull', 'get')
      .mockImplementation(() => prng.chance(0.01));
    onTestFinished(() => isFull.mockRestore());
    const model = new Map<string, string>();
    const sorted = () => [...model].sort(([a], [b]) => (a < b ? -1 : 1));
    const suspended: [TableSnapshot, [string, string][]][] = [];
    for (let round = 0; round < 150; round++) {
      const [snapshot, frozen] = [table.snapshot(), sorted()];
      for (let step = 0; step < 12; step++) {
        const to = prng.chance(0.5) ? null : randomKey(prng);
        const wanted = sorted().find(([key]) => to === null || key < to);
        expect(table.page('', to, 1, false)[0]).toEqual(wanted);
        if (wanted !== undefined && prng.chance(0.7)) {
          table.put(wanted[0], null);
          model.delete(wanted[0]);
        } else {
          const key = randomKey(prng);
          table.put(key, `${round}.${step}`);
          model.set(key, `${round}.${step}`);
        }
        if (prng.chance(0.3)) expect([...scan(snapshot.table, '', null)]).toEqual(frozen);
      }
      snapshot.suspend();
      suspended.push([snapshot, frozen]);
      storage.commit(new Map([['t', table.writes]]), new Map());
      table.rebase(storage.table('t'));
      expect([...scan(storage.table('t'), '', null)]).toEqual(sorted());
      while (suspended.length > 0 && prng.chance(0.4)) {
        const [old, rows] = suspended.splice(prng.below(suspended.length), 1)[0]!;
        old.resume();
        expect([...scan(old.table, '', null)]).toEqual(rows);
        old.release();
      }
    }
  });

  it('a queue steps over the tombstones of its deleted entries only once', () => {
    const storage = new MemoryEngine().open('0_0');
    const table = new BufferedTable(storage.table('t'));
    const move = vi.spyOn(Cursor.prototype, 'move');
    onTestFinished(() => move.mockRestore());
    for (let at = 0; at < 1000; at++) table.put(int64Bytes(at), 'v');
    for (let sweep = 0; sweep < 100; sweep++) {
      storage.commit(new Map([['t', table.writes]]), new Map());
      table.rebase(storage.table('t'));
      move.mockClear();
      for (const [key] of table.page('', null, 5, false)) table.put(key, null);
      expect(move.mock.calls.length).toBeLessThan(20);
    }
  });

  it('short-lived keys leave no tombstones behind, although an older run exists', () => {
    const storage = new MemoryEngine().open('0_0');
    const large = Array.from({ length: 2000 }, (_, at) => [`k${at}`, 'v'.repeat(100)] as const);
    storage.commit(new Map([['other', new Map(large)]]), new Map());
    const table = new BufferedTable(storage.table('t'));
    for (let at = 1; at <= 3000; at++) {
      table.put(int64Bytes(at - 1), null);
      table.put(int64Bytes(at), 'session');
      if (at % 10 !== 0) continue;
      expect(table.writes.size).toBe(2);
      storage.commit(new Map([['t', table.writes]]), new Map());
      table.rebase(storage.table('t'));
    }
    expect(storage.table('t').sizeBytes).toBeLessThan(400);
  });
});

describe('byte layouts', () => {
  it('the key encoding preserves the order of keys that are followed by a timestamp', () => {
    const prng = new Prng(4);
    for (let round = 0; round < 2000; round++) {
      const [a, b] = [randomKey(prng), randomKey(prng)];
      const local = (key: string): string => terminatedKey(key) + int64Bytes(prng.uint32() * 1000);
      if (a !== b) expect(local(a) < local(b)).toBe(a < b);
      expect(recordKeyOf(local(a), 8)).toBe(a);
    }
  });

  it.each([0, 1, -1, 2 ** 31, -(2 ** 32) - 5, Number.MAX_SAFE_INTEGER])(
    'encodes the int64 %d as Java does',
    (value) => {
      expect(Buffer.from(int64Bytes(value), 'latin1').readBigInt64BE()).toBe(BigInt(value));
      expect(int64At(int64Bytes(value), 0)).toBe(value);
    },
  );

  it('decodes offset commit metadata, and ignores the metadata of other clients', () => {
    const metadata = { partitionTimeMs: 1_700_000_000_000, timeByName: new Map([['counts', 5]]) };
    expect(decodeOffsetMetadata(encodeOffsetMetadata(metadata))).toEqual(metadata);
    for (const text of ['', 'reset by a tool', 'AgA='])
      expect(decodeOffsetMetadata(text).partitionTimeMs).toBe(-1);
  });
});
