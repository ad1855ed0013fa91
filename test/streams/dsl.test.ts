/** What the cases from Java do not cover: types, names, validation, errors and async steps. */
import { describe, expect, expectTypeOf, it } from 'vitest';
import {
  bigint64,
  bytes,
  type Duration,
  float64,
  int32,
  int64,
  json,
  type KStream,
  keyValueStore,
  nullable,
  RecordError,
  type StandardSchema,
  session,
  streams,
  TopologyError,
  text,
  timeWindowed,
  topic,
  tumbling,
  type Windowed,
  windowStore,
} from '../../src/streams/index.ts';

type Order = { total: number; userId: string };

const input = topic('input', { key: text, value: text });
const output = topic('output', { key: text, value: text });
const orders = topic('orders', { key: text, value: json<Order>() });
const users = topic('users', { key: text, value: text });
const valuesOf = <V>(records: readonly { value: V }[]): V[] => records.map((it) => it.value);
const keyed = (...values: string[]) => values.map((value) => ({ key: 'k', value }));

describe('types and names', () => {
  it('accepts the durations that the CLI and virtual time accept', () => {
    expect(tumbling('1h30m')).toEqual(tumbling(5_400_000));
    expect(tumbling('1w')).toEqual(tumbling('7d'));
    expect(tumbling('1min500ms')).toEqual(tumbling('60.5s'));
    expect(tumbling('1h30m')).not.toEqual(tumbling('1h'));
    expectTypeOf<'' | '5 minutes' | '500'>().extract<Duration>().toBeNever();
  });

  it('infers types from the codecs through every step', () => {
    const app = streams('app');
    const totals = app
      .stream(orders)
      .groupBy((order) => order.userId, { key: text })
      .windowedBy(tumbling('1m', { grace: 0 }))
      .aggregate(
        () => 0,
        (sum, order) => sum + order.total,
        { name: 'totals' },
      )
      .toStream();
    expectTypeOf(totals).toEqualTypeOf<KStream<Windowed<string>, number | null>>();
    totals.to(topic('totals', { key: timeWindowed(text, '1m'), value: float64 }));
    // @ts-expect-error The values are numbers.
    totals.to(topic('wrong', { key: timeWindowed(text, '1m'), value: text }));
    expect(app.internalTopics().map((it) => it.name)).toEqual([
      'app-totals-repartition',
      'app-totals-changelog',
    ]);
  });

  it('requires a name for a stateful step, unless Java naming is enabled', () => {
    // @ts-expect-error The name is required.
    expect(() => streams('app').stream(input).groupByKey().count()).toThrow(
      /count\(\) keeps state.*"name"/,
    );
    const app = streams('app', { names: 'java' });
    app.stream(input).groupByKey().count();
    expect(app.internalTopics()[0]?.name).toBe(
      'app-KSTREAM-AGGREGATE-STATE-STORE-0000000001-changelog',
    );
  });

  it('describes the topology with its topics and stores', () => {
    const app = streams('app');
    app.stream(input, { name: 'read' }).groupByKey().count({ name: 'n' });
    expect(app.describe({ format: 'mermaid' }).split('\n')).toEqual([
      ...[
        'flowchart TD',
        '  subgraph sub0["Sub-topology 0"]',
        '  n0("read")',
        '  n1("n-count")',
        '  n2[("n")]',
      ],
      ...['  end', '  n3[/"input"/]', '  n0 --> n1', '  n1 -.- n2', '  n3 --> n0', ''],
    ]);
  });
});

describe('invalid topologies', () => {
  const stream = () => streams('app').stream(input);
  it.each<[RegExp, () => unknown]>([
    [
      /no option "nme"; its options are name/,
      () =>
        stream()
          .groupByKey()
          .count({ nme: 'a' } as never),
    ],
    [/name of count\(\) must be/, () => stream().groupByKey().count({ name: 'a b' })],
    [/must be a duration.*"5 minutes"/, () => tumbling('5 minutes' as never)],
    [/must be synchronous: use mapValuesAsync/, () => stream().mapValues(async (it) => it)],
    [/must be a codec/, () => topic('a', { value: json as never })],
    [/must be the result of topic/, () => stream().to('output' as never)],
    [/cannot combine two applications/, () => stream().merge(stream())],
    [
      /needs a windowed aggregation/,
      () => stream().toTable({ name: 't' }).suppress({ name: 's', until: 'windowCloses' }),
    ],
    [
      /windows need 60000 ms/,
      () => stream().groupByKey().windowedBy(tumbling('1m')).count({ name: 'n', retention: 5 }),
    ],
  ])('rejects an invalid topology: %s', (message, build) => {
    expect(build).toThrow(TopologyError);
    expect(build).toThrow(message);
  });

  it('rejects a join of topics with different partition counts', () => {
    const app = streams('app');
    app.stream(orders).join(app.table(users), (order) => order);
    expect(() => app.test({ partitions: { orders: 3, users: 2 } })).toThrow(
      /"orders" has 3, "users" has 2/,
    );
    expect(() => app.stream(input)).toThrow(/cannot be added after/);
  });

  it('rejects a join whose sides encode keys differently', () => {
    const app = streams('app');
    const counts = app
      .stream(orders)
      .groupBy((order) => order.userId)
      .count({ name: 'counts' });
    expect(() => counts.join(app.table(users), (count) => count)).toThrow(
      /only one side has a key codec/,
    );
    const moved = counts.toStream();
    expect(() => moved.join(app.stream(input), (count) => count, { name: 'j', within: 1 })).toThrow(
      /only one side has a key codec/,
    );
  });
});

describe('codecs', () => {
  it('an encoding error names the output topic and the part of the record', async () => {
    const app = streams('app');
    const counts = app
      .stream(input)
      .groupByKey()
      .windowedBy(tumbling('1m'))
      .count({ name: 'counts' });
    // @ts-expect-error The keys are windowed.
    counts.toStream().to(topic('totals', { key: text, value: int64 }));
    await expect(app.test().send(input, keyed('a'))).rejects.toThrow(
      'cannot encode the key for topic "totals": the text codec expects a string',
    );
  });

  it.each([
    [json, 'a function'],
    [[text], 'an array'],
    [new Date(0), 'a Date'],
  ])('rejects a value that is not a codec, and names its type in the error (%#)', (value, kind) => {
    expect(() => topic('wrong', { value: value as never })).toThrow(`but is ${kind}`);
  });

  it('codecs encode the same bytes as Java, and reject values that they cannot represent', () => {
    const hex = (data: Uint8Array) => Buffer.from(data).toString('hex');
    expect([
      hex(int32.encode(-2)),
      hex(bigint64.encode(2n ** 62n)),
      hex(float64.encode(1.5)),
    ]).toEqual(['fffffffe', '4000000000000000', '3ff8000000000000']);
    expect(() => int64.encode(1.5)).toThrow(/expects a safe integer, but got 1.5/);
    expect(() => int64.decode(Buffer.from('4000000000000000', 'hex'))).toThrow(/use bigint64/);
    expect(() => int32.decode(Buffer.alloc(3))).toThrow(/4 bytes, but got 3/);
    expect(json().decode(Buffer.from('\ufeff{"a":1}\r\n'))).toEqual({ a: 1 });
  });

  it('repartitions a stream with the key codec of the table that it joins', async () => {
    const app = streams('app');
    const names = ['ann', 'bob', 'cy', 'di', 'ed'];
    const byUser = app.stream(orders).selectKey((order) => order.userId);
    byUser.join(app.table(users), (_order, name) => name, { name: 'buyer' }).to(output);
    const test = app.test({ partitions: { orders: 2, users: 7 } });
    await test.send(
      users,
      names.map((name) => ({ key: name, value: name })),
    );
    await test.send(
      orders,
      names.map((userId) => ({ key: 'o', value: { userId, total: 1 } })),
    );
    expect(valuesOf(test.read(output))).toEqual(names);
  });

  it('the default key codec ignores the order of properties, and rejects a Set', async () => {
    const app = streams('app');
    const grouped = app
      .stream(input)
      .groupBy((it) => (it === 'x' ? { a: 1, b: 2 } : { b: 2, a: 1 }));
    const counts = grouped.count({ name: 'counts' });
    grouped.aggregate(
      () => new Set<string>(),
      (all, it) => all.add(it),
      { name: 'sets', onError: 'skip' },
    );
    const test = app.test({ partitions: 5 });
    await test.send(input, keyed('x', 'y'));
    expect(test.store(counts).get({ a: 1, b: 2 })).toBe(2);
    expect(test.skipped[0]?.message).toMatch(/default JSON codec cannot store a Set/);
  });
});

describe('failed records', () => {
  const positive: StandardSchema<number> = {
    '~standard': {
      validate: (it) =>
        Number(it) > 0 ? { value: Number(it) } : { issues: [{ message: 'too small' }] },
    },
  };
  const numbers = topic('input', { key: text, value: json(positive) });

  it('a failed record stops the application, and the error includes its position', async () => {
    const app = streams('app');
    app.stream(numbers).mapValues(String).to(output);
    const failure = app.test().send(input, keyed('1', '-1'));
    await expect(failure).rejects.toThrow(RecordError);
    await expect(failure).rejects.toThrow(
      /cannot decode the record at offset 1 of topic "input", partition 0: .*too small/,
    );
  });

  it("sends a failed record to a dead letter topic with Java's headers", async () => {
    const app = streams('app', { onError: { deadLetter: 'failed' } });
    app
      .stream(numbers)
      .mapValues((it) => it.toFixed(it))
      .to(output);
    const test = app.test();
    await test.send(input, [...keyed('{', '1', '999'), { key: 'k', value: null }]);
    expect(valuesOf(test.read(output))).toEqual(['1.0']);
    const failed = test.read(topic('failed', { key: text, value: nullable(text) }));
    expect(valuesOf(failed)).toEqual(['{', '999', null]);
    expect(
      Object.fromEntries(failed[1]!.headers.map(({ key, value }) => [key, String(value)])),
    ).toMatchObject({
      '__streams.errors.exception': 'RangeError',
      '__streams.errors.topic': 'input',
      '__streams.errors.offset': '2',
    });
  });

  it('applies the onError option of the step that threw, not of an earlier step', async () => {
    const app = streams('app');
    app
      .stream(input)
      .peek(() => {}, { onError: 'skip' })
      .mapValues((it) => JSON.parse(it), { name: 'parse' });
    await expect(app.test().send(input, keyed('{'))).rejects.toThrow(/step parse cannot process/);
  });

  it('treats a record with an invalid extracted timestamp as failed', async () => {
    const app = streams('app', { onError: 'skip' });
    app.stream(input, { timestamp: (it) => Date.parse(it) }).to(output);
    const test = app.test();
    await test.send(input, keyed('never', '1970-01-01T00:00:07Z'));
    expect(test.read(output).map((it) => it.timestamp)).toEqual([7000]);
    expect(test.skipped[0]?.message).toMatch(/invalid timestamp NaN/);
  });
});

describe('state', () => {
  it('state is not affected by callbacks that modify their arguments', async () => {
    const app = streams('app');
    const stream = app.stream(orders);
    stream.peek((order) => Object.assign(order, { total: 0 }));
    const lists = stream.groupByKey().aggregate(
      (): number[] => [],
      (all, it) => (all.push(it.total) ? all : all),
      { name: 'lists' },
    );
    const sizes = lists
      .groupBy((all) => ['all', all.length])
      .reduce(
        (a, b) => a + b,
        (a, b) => a - b,
        { name: 'sizes' },
      );
    const test = app.test();
    await test.send(
      orders,
      [1, 2, 3].map((total) => ({ key: 'k', value: { total, userId: 'u' } })),
    );
    expect([test.store(lists).get('k'), test.store(sizes).get('all')]).toEqual([[1, 2, 3], 3]);
  });

  it('emits a window that one record both closes and expires, which Java loses', async () => {
    const app = streams('app');
    const counts = app
      .stream(input)
      .groupByKey()
      .windowedBy(tumbling(10), { emit: 'close' })
      .count({ name: 'n' });
    counts
      .toStream()
      .map((count, window) => [`${window.start}`, `${count}`])
      .to(output);
    const test = app.test();
    await test.send(
      input,
      [101, 150, 152, 200].map((timestamp) => ({ key: 'k', value: '', timestamp })),
    );
    expect(test.read(output).map((it) => `${it.key}:${it.value}`)).toEqual(['100:1', '150:2']);
  });

  it('queries stores by key, range, window and time', async () => {
    const app = streams('app');
    const visits = app
      .stream(input)
      .groupByKey()
      .windowedBy(session(5))
      .count({ name: 'visits', retention: '1h' });
    const names = app.table(users, { history: '1h' });
    const test = app.test({ partitions: 3 });
    await test.send(
      input,
      [1, 4, 20].map((timestamp) => ({ key: 'k', value: '', timestamp })),
    );
    await test.send(
      users,
      [...'dacba'].map((key, at) => ({ key, value: `v${at}`, timestamp: at })),
    );
    expect(test.store(visits).get({ key: 'k', start: 1, end: 4 })).toBe(2);
    expect(valuesOf(test.store(visits).windows('k', { from: 10 }))).toEqual([1]);
    expect(
      test
        .store(names)
        .entries({ from: 'b', limit: 2 })
        .map((it) => it.key),
    ).toEqual(['b', 'c']);
    expect([test.store(names).get('a', { asOf: 3 }), test.store(names).get('a')]).toEqual([
      'v1',
      'v4',
    ]);
  });

  it('accepts an older version after a row was added and deleted at the same time, as Java does', async () => {
    const app = streams('app');
    const names = app.table(users, { history: 10 });
    const test = app.test();
    const rows = [
      ['k', 'new', 44],
      ['k', null, 44],
      ['k', 'old', 39],
      ['other', 'later', 99],
    ] as const;
    await test.send(
      users,
      rows.map(([key, value, timestamp]) => ({ key, value, timestamp })),
    );
    expect(test.store(names).get('k')).toBe('old');
  });

  it('state that processors write survives a crash', async () => {
    const seen = windowStore('seen', { key: text, value: bytes, size: 10, retention: 20 });
    const app = streams('app');
    const dropRepeats = app.stream(input).processValues(
      ({ store, forward }) =>
        (record) => {
          const { value: key, timestamp: start } = record;
          if (store(seen).windows(key, { from: start - 10 }).length === 0) forward(record);
          store(seen).put({ key, start, end: start + 10 }, Buffer.alloc(0));
        },
      { stores: [seen] },
    );
    dropRepeats.to(output);
    const test = app.test();
    for (const timestamp of [1, 5, 40]) {
      await test.send(input, [{ key: 'k', value: 'id', timestamp }]);
      await test.crash();
    }
    expect(test.read(output).map((it) => it.timestamp)).toEqual([1, 40]);
    expect(test.store(seen).entries()).toHaveLength(1);
    const unlisted = streams('app');
    unlisted.stream(input).process((context) => () => context.store(keyValueStore('other')));
    await expect(unlisted.test().send(input, keyed('a'))).rejects.toThrow(
      /must list store "other"/,
    );
  });
});

describe('async steps', () => {
  it('an async step runs up to `concurrency` calls, and preserves order also where another path merges', async () => {
    const app = streams('app');
    const stream = app.stream(input);
    const pending: (() => void)[] = [];
    let mostPending = 0;
    const slow = stream.mapValuesAsync(
      (value) =>
        new Promise<string>((resolve) => {
          mostPending = Math.max(
            mostPending,
            pending.push(() => resolve(value.toUpperCase())),
          );
          setImmediate(() => pending.pop()!());
        }),
      { concurrency: 3 },
    );
    slow.merge(stream).to(output);
    const test = app.test();
    await test.send(input, keyed(...'abcde'));
    expect([valuesOf(test.read(output)).join(''), mostPending]).toEqual(['AaBbCcDdEe', 3]);
  });

  it('an async step retries, times out with an aborted signal, and then applies onError', async () => {
    const app = streams('app');
    const signals: AbortSignal[] = [];
    const call = (
      value: string,
      _key: string,
      { attempt, signal }: { attempt: number; signal: AbortSignal },
    ) => {
      if (value === 'hangs') return new Promise<string>(() => signals.push(signal));
      return attempt < 2 ? Promise.reject(new Error('busy')) : Promise.resolve(value);
    };
    app
      .stream(input)
      .mapValuesAsync(call, { timeout: 20, retries: 1, backoff: 1, onError: 'skip' })
      .to(output);
    const test = app.test();
    await test.send(input, keyed('hangs', 'flaky'));
    expect(valuesOf(test.read(output))).toEqual(['flaky']);
    expect(signals.map((it) => it.aborted)).toEqual([true, true]);
    expect(test.skipped.map((it) => it.message)).toEqual([
      expect.stringMatching(/offset 0.*timed out after 20 ms/),
    ]);
  });

  it('rejects an async step between two uses of the same store', () => {
    const app = streams('app');
    const table = app.table(users);
    table
      .toStream()
      .mapValuesAsync(async (it) => it)
      .join(table, (it) => it);
    expect(() => app.test()).toThrow(/both before and after an async step/);
  });
});
