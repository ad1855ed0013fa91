/** Scans, counts and options of stores, global stores, aligned windows, and the types that narrow. */
import { inspect } from 'node:util';
import { describe, expect, expectTypeOf, it } from 'vitest';
import {
  type Codec,
  int32,
  json,
  type KStream,
  type KTable,
  keyValueStore,
  type StoreEntry,
  session,
  streams,
  text,
  topic,
  tumbling,
  type WritableStore,
} from '../../src/streams/index.ts';
import { input, output } from './instances.ts';

const keyed = (...keys: string[]) => keys.map((key) => ({ key, value: 'v', timestamp: 1000 }));

describe('a scan of a large store in a processor', () => {
  const ROWS = 2000;
  const keyAt = (at: number): string => String(at).padStart(5, '0');

  /** Fills a store, and then calls each step in a record handler of its own. Returns the number of decoded values. */
  async function run(
    ...steps: ((store: WritableStore<string, string>) => void)[]
  ): Promise<number> {
    let decodedCount = 0;
    const value: Codec<string> = {
      encode: text.encode,
      decode: (bytes) => {
        decodedCount++;
        return String(bytes);
      },
    };
    const rows = keyValueStore('rows', { key: text, value, changelog: false });
    const fill = (store: WritableStore<string, string>): void => {
      for (let at = 0; at < ROWS; at++) store.put(keyAt(at), 'old');
    };
    const all = [fill, ...steps];
    const app = streams('app');
    app
      .stream(input)
      .process((context) => () => all.shift()!(context.store(rows)), { stores: [rows] });
    await app.test().send(input, keyed(...all.map(String)));
    expect(all).toEqual([]);
    return decodedCount;
  }

  it('decodes only the rows that the loop reads', async () => {
    const decodedCount = await run((store) => {
      for (const { key } of store.entries()) if (key === keyAt(9)) break;
    });
    expect(decodedCount).toBe(10);
  });

  it('does not see the writes of its loop, however large they are', async () => {
    await run((store) => {
      const seen: string[] = [];
      for (const { key, value } of store.entries()) {
        seen.push(value);
        store.delete(keyAt(Number(key) + 1));
        // These values exceed the size at which uncommitted writes leave the heap.
        store.put(`${key}+`, 'n'.repeat(20_000));
      }
      expect(seen).toEqual(Array(ROWS).fill('old'));
      expect(store.count()).toBe(ROWS + 1);
    });
  });

  it('is an array of the rows at the time of the call, also in a later callback', async () => {
    const kept: StoreEntry<string, string>[][] = [];
    await run(
      (store) => {
        kept.push(store.entries(), store.entries(), store.entries({ limit: 300, reverse: true }));
        for (const { key } of kept[1]!) store.delete(key);
        expect([Array.isArray(kept[2]), kept[2]!.length, kept[2]![0]!.key]).toEqual([
          true,
          300,
          keyAt(ROWS - 1),
        ]);
      },
      (store) =>
        expect([
          store.entries(),
          ...kept.map((it) => JSON.parse(JSON.stringify(it)).length),
        ]).toEqual([[], ROWS, ROWS, 300]),
    );
  });

  it('shows its rows in a log line', async () => {
    await run((store) => expect(inspect(store.entries())).toContain(`key: '${keyAt(0)}'`));
  });

  describe('that a loop has left', () => {
    let kept: StoreEntry<string, string>[];
    let first: unknown;
    const leave = (store: WritableStore<string, string>): void => {
      kept = store.entries();
      for (first of kept) break;
    };
    const fillWith = (value: string) => (store: WritableStore<string, string>) => {
      for (let at = 0; at <= ROWS; at++) store.put(keyAt(at), value);
    };

    it('still has the rows of its time in a later callback', async () => {
      const scanAgain = (store: WritableStore<string, string>): void => {
        for (const { key } of store.entries()) {
          store.delete(key);
          break;
        }
      };
      // The large values make the task hand its uncommitted writes to the engine.
      await run(leave, scanAgain, fillWith('n'.repeat(20_000)), () => {
        expect([...kept].map(({ key, value }) => [key, value])).toEqual(
          Array.from({ length: ROWS }, (_, at) => [keyAt(at), 'old']),
        );
        expect(kept[0]).toBe(first);
      });
    });

    it('still has the rows of its time after more than 32 MB of them have changed', async () => {
      const large = 'n'.repeat(20_000);
      await run(fillWith(large), leave, fillWith('new'), () =>
        expect(kept.map(({ value }) => value === large)).toEqual(Array(ROWS + 1).fill(true)),
      );
    });
  });
});

it.each([text, json<string>()])(
  'every kind of store has prefix scans, reverse scans and a count (%#)',
  async (key) => {
    const app = streams('app');
    const source = topic('input', { key, value: text });
    const grouped = app.stream(source).groupByKey();
    const plain = [
      grouped.count({ name: 'plain' }),
      grouped.count({ name: 'versioned', history: '1h' }),
    ];
    const windowed = [
      grouped.windowedBy(tumbling('1m')).count({ name: 'windows' }),
      grouped.windowedBy(session('1m')).count({ name: 'sessions' }),
    ];
    const test = app.test({ partitions: 3 });
    await test.send(source, keyed('a', 'ab', 'abc', 'abd', 'ac', 'b'));
    const range = { prefix: 'ab', reverse: true, to: 'abc' };
    for (const table of plain)
      expect(
        test
          .store(table)
          .entries(range)
          .map((it) => it.key),
      ).toEqual(['abc', 'ab']);
    for (const table of windowed)
      expect(
        test
          .store(table)
          .entries(range)
          .map((it) => it.key.key),
      ).toEqual(['abc', 'ab']);
    expect([...plain, ...windowed].map((it) => test.store<unknown, number>(it).count())).toEqual([
      6, 6, 6, 6,
    ]);
  },
);

it('rejects a prefix for numeric keys, and store options for a step without a store', () => {
  const app = streams('app');
  const table = app.table(topic('numbers', { key: int32, value: text }), { name: 'numbers' });
  expect(() => table.filter(Boolean, { cache: false })).toThrow(
    /need a store: add the option "name"/,
  );
  expect(() =>
    app
      .test()
      .store(table)
      .entries({ prefix: 1 as never }),
  ).toThrow(/needs keys that are strings or bytes/);
});

it('a store can opt out of the record cache', async () => {
  const app = streams('app');
  const grouped = app.stream(input).groupByKey();
  for (const cache of [true, false]) {
    grouped
      .count({ name: `cache-${cache}`, cache })
      .toStream()
      .mapValues((it) => `${cache} ${it}`)
      .to(output);
  }
  const test = app.test({ cache: true });
  await test.send(input, keyed('k', 'k'));
  expect(test.read(output).map((it) => it.value)).toEqual(['false 1', 'false 2', 'true 2']);
});

it('a global store holds what its callback writes, also after a restore', async () => {
  const app = streams('app');
  const users = topic('users', { key: text, value: text });
  const byEmail = app.globalStore(
    users,
    keyValueStore<string, string>('by-email'),
    ({ key, value }, store) => {
      if (value !== null) store.put(value, key);
    },
  );
  app
    .stream(input)
    .join(byEmail, (_value, user) => user)
    .to(output);
  const test = app.test({ partitions: 2 });
  await test.send(users, [{ key: 'ann', value: 'ann@example.com' }]);
  await test.crash();
  await test.send(input, keyed('ann@example.com', 'ann'));
  expect(test.read(output)).toMatchObject([{ value: 'ann' }]);
});

it.each([
  // Berlin's clocks go forward on 29 March 2026. Santiago's skip midnight on 6 September 2026.
  [{ timeZone: 'Europe/Berlin' }, '2026-03-29T12:00Z', '2026-03-28T23:00Z', '2026-03-29T22:00Z'],
  [{ timeZone: 'Europe/Berlin' }, '2026-10-25T22:30Z', '2026-10-24T22:00Z', '2026-10-25T23:00Z'],
  [{ timeZone: 'America/Santiago' }, '2026-09-06T04:00Z', '2026-09-06T04:00Z', '2026-09-07T03:00Z'],
  [
    { timeZone: 'Asia/Kolkata', offset: '6h' },
    '2026-01-02T00:00Z',
    '2026-01-01T00:30Z',
    '2026-01-02T00:30Z',
  ],
  [{ offset: '6h' }, '2026-01-02T05:59Z', '2026-01-01T06:00Z', '2026-01-02T06:00Z'],
] as const)(
  'a day with %o that contains %s lasts from %s to %s',
  async (options, time, from, to) => {
    const [timestamp, start, end] = [time, from, to].map(Date.parse) as [number, number, number];
    const app = streams('app');
    app
      .stream(input)
      .groupByKey()
      .windowedBy(tumbling('1d', options), { emit: 'close' })
      .count({ name: 'days' })
      .toStream()
      .map((count, window) => [window.key, `${count} ${window.start} ${window.end}`])
      .to(output);
    const test = app.test();
    await test.send(
      input,
      [timestamp, start, end - 1].map((it) => ({ key: 'k', value: 'v', timestamp: it })),
    );
    expect(test.read(output)).toEqual([]);
    await test.send(input, [{ key: 'k', value: 'v', timestamp: end }]);
    expect(test.read(output)).toMatchObject([{ value: `3 ${start} ${end}` }]);
  },
);

it('types narrow unions, widen keys, and exclude null from final results', () => {
  type Cat = { kind: 'cat' };
  type Dog = { kind: 'dog' };
  const isCat = (pet: Cat | Dog): pet is Cat => pet.kind === 'cat';
  const app = streams('app');
  const pets = app.stream(
    topic('pets', { key: text as Codec<string> as Codec<'a' | 'b'>, value: json<Cat | Dog>() }),
  );
  const { cats, others } = pets.split().branch('cats', isCat).defaultBranch('others');
  expectTypeOf(cats).toEqualTypeOf<KStream<'a' | 'b', Cat>>();
  expectTypeOf(others).toEqualTypeOf<KStream<'a' | 'b', Dog>>();
  const owners = app.table(topic('owners', { key: text, value: json<Cat | Dog>() }));
  expectTypeOf(owners.filter(isCat)).toEqualTypeOf<KTable<string, Cat>>();
  expectTypeOf(pets.join(owners, (_pet, owned) => owned.kind)).toEqualTypeOf<
    KStream<'a' | 'b', 'cat' | 'dog'>
  >();
  // @ts-expect-error The keys are strings.
  pets.join(app.table(topic('numbers', { key: int32, value: text })), String);
  const grouped = pets.groupByKey();
  const final = grouped.windowedBy(tumbling('1m'), { emit: 'close' }).count({ name: 'final' });
  const updates = grouped.windowedBy(tumbling('1m')).count({ name: 'updates' });
  final.toStream().foreach((it) => expectTypeOf(it).toEqualTypeOf<number>());
  updates.toStream().foreach((it) => expectTypeOf(it).toEqualTypeOf<number | null>());
  updates
    .suppress({ name: 'held', until: 'windowCloses' })
    .toStream()
    .foreach((it) => expectTypeOf(it).toEqualTypeOf<number>());
  updates.join(final satisfies typeof updates, (a, b) => a + b);
  owners.join(owners.filter(isCat), (a) => a);
});
