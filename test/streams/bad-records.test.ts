/** Late records, timestamps in the future, and mistakes that would otherwise give wrong results without an error. */
import { describe, expect, it } from 'vitest';
import {
  bytes,
  hopping,
  int32,
  int64,
  json,
  keyValueStore,
  session,
  sliding,
  streams,
  text,
  topic,
  tumbling,
} from '../../src/streams/index.ts';
import { input, output } from './instances.ts';

const late = topic('late', { key: text, value: text });
const at = (...times: number[]) =>
  times.map((timestamp) => ({ key: 'k', value: `at ${timestamp}`, timestamp }));

describe('late records', () => {
  it.each([tumbling(10), hopping(20, 10), sliding(10), session(10)])(
    'go to the topic of onLate once if no $kind window takes them',
    async (windows) => {
      const app = streams('app', { onLate: { deadLetter: 'late' } });
      app
        .stream(input)
        .groupByKey()
        .windowedBy(windows as never)
        .count({ name: 'counts' });
      const test = app.test();
      await test.send(input, at(100, 50, 100));
      expect(test.read(late)).toMatchObject([{ value: 'at 50', timestamp: 50 }]);
    },
  );

  it('of a join and of a versioned table follow onLate', async () => {
    const app = streams('app', { onLate: 'fail' });
    const onLate = { deadLetter: 'late' };
    app.stream(input).join(app.stream(output), String, { name: 'pairs', within: 10, onLate });
    const prices = topic('prices', { key: text, value: text });
    app.table(prices, { history: 10 });
    const test = app.test();
    await test.send(input, at(100, 50));
    expect(test.read(late)).toMatchObject([{ value: 'at 50' }]);
    await expect(test.send(prices, at(100, 50))).rejects.toMatchObject({ kind: 'late', offset: 1 });
  });

  it('are not caused by a record beyond maxFuture', async () => {
    const app = streams('app', { onError: 'skip', onLate: 'fail' });
    const counts = app
      .stream(input, { maxFuture: 500 })
      .groupByKey()
      .windowedBy(tumbling(100))
      .count({ name: 'counts' });
    const test = app.test({ wallTime: 1000 });
    await test.send(input, at(1000, 1501, 1001));
    expect(test.store(counts).entries()).toMatchObject([{ value: 2 }]);
    expect(test.skipped).toMatchObject([
      { offset: 1, message: expect.stringMatching(/501 ms in the future/) },
    ]);
  });
});

it.each([
  [int32, int64],
  [text, json()],
])(
  'a join of keys that are partitioned differently is refused, unless there is one partition (%#)',
  (left, right) => {
    const app = streams('app');
    const table = app.table(topic('right', { key: right as never, value: text }));
    app.stream(topic('left', { key: left as never, value: text })).join(table, String);
    expect(() => app.test({ partitions: 3 })).toThrow(
      /"left" and "right" are joined, but their key codecs/,
    );
    expect(() => app.test()).not.toThrow();
  },
);

it('a join accepts two codecs that give the same bytes', () => {
  const app = streams('app');
  const key = { encode: (it: string) => Buffer.from(it), decode: String };
  app.stream(input).join(app.table(topic('right', { key, value: text })), String);
  expect(() => app.test({ partitions: 3 })).not.toThrow();
});

it('flatMapValues fails a record for which it gets a string, and splits the advised list', async () => {
  const valuesOf = async (mapper: (line: string) => Iterable<string>) => {
    const app = streams('app');
    app.stream(input).flatMapValues(mapper).to(output);
    const test = app.test();
    await test.send(input, [{ key: 'k', value: 'ab' }]);
    return test.read(output).map(({ value }) => value);
  };
  await expect(valuesOf((line) => line)).rejects.toThrow('returned a string or a Buffer');
  expect(await valuesOf((line) => [...line])).toEqual(['a', 'b']);
});

it('the record cache keeps copies of keys and headers instead of views of the fetched bytes', async () => {
  const fetched = Buffer.alloc(100_000, 'k');
  const kept: Buffer[] = [];
  const app = streams('app');
  const raw = topic('raw', { key: bytes, value: text });
  app
    .stream(raw)
    .toTable({ name: 'rows' })
    .toStream()
    .process(
      () =>
        ({ key, headers }) =>
          void kept.push(key, headers[0]!.value!),
    );
  const view = fetched.subarray(0, 2);
  await app
    .test({ cache: true })
    .send(raw, [{ key: view, value: 'v', headers: [{ key: 'h', value: view }] }]);
  expect(kept.map((it) => [String(it), it.buffer === fetched.buffer])).toEqual(
    Array(2).fill(['kk', false]),
  );
});

it('an error handler that throws or returns no action stops the application', async () => {
  const app = streams('app', { onError: () => undefined as never });
  app
    .stream(input)
    .mapValues(String)
    .mapValues((it) => JSON.parse(it));
  await expect(app.test().send(input, at(1))).rejects.toThrow(
    /must be 'fail', 'skip' or .* because step .* offset 0/,
  );
});

it.each([[['k', 'v']], [[['k', 'v']]], [[{ amount: 1 }]], [[]]])(
  'forward() fails for the arguments %j instead of sending a null record',
  async (args) => {
    const app = streams('app');
    app.stream(input).process((context) => () => context.forward(...(args as [never])));
    await expect(app.test().send(input, at(1))).rejects.toThrow(
      'forward() expects one argument: { key, value }',
    );
  },
);

it('the error for a processor that returns no handler says what to return', async () => {
  const app = streams('app');
  app.stream(input).process(() => undefined as never);
  await expect(async () => app.test().send(input, at(1))).rejects.toThrow(
    /result of the processor .* must be a record handler or \{ process, close \}, but is undefined/,
  );
});

it('the errors for an invalid dead letter topic name the mistake', () => {
  const withTopic = (deadLetter: unknown) => () =>
    streams('app', { onError: { deadLetter } as never });
  expect(withTopic(late)).toThrow(/"deadLetter" in .* must be a topic's name, but is an object/);
  expect(withTopic('a b')).toThrow(/the name of the dead letter topic in the option "onError"/);
});

it('the error for a prefix that is a number does not blame the store', () => {
  const app = streams('app');
  const store = keyValueStore('rows', { key: text, value: text });
  app.stream(input).process(() => () => {}, { stores: [store] });
  const reader = app.test().store(store);
  expect(() => reader.entries({ prefix: 1 as never })).toThrow(
    'the option "prefix" must be a string or a Buffer',
  );
});
