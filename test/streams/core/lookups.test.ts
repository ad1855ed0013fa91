/** Tables that are read through other operators, and state that the recorded cases of Kafka Streams do not reach. */
import { expect, it } from 'vitest';
import {
  type Application,
  type KTable,
  session,
  streams,
  text,
  topic,
  tumbling,
} from '../../../src/streams/index.ts';
import { input, output } from '../instances.ts';

const [left, right] = [
  topic('left', { key: text, value: text }),
  topic('right', { key: text, value: text }),
];
const pair = (a: unknown, b: unknown): string => `${a ?? '-'}${b ?? '-'}`;

/** Sends `TOPIC KEY VALUE TIMESTAMP` records, where `-` is null, and returns the output's values. */
async function play(app: Application, script: string): Promise<string> {
  const test = app.test();
  for (const [name, key, value, timestamp = 0] of script.split(', ').map((it) => it.split(' '))) {
    if (name === 'crash') await test.crash();
    else
      await test.send({ input, left, right }[name!]!, [
        { key: key!, value: value === '-' ? null : value!, timestamp: +timestamp },
      ]);
  }
  return test
    .read(output)
    .map(({ value }) => value)
    .join(' ');
}

const lookUp = (app: Application, table: KTable<string, string>) =>
  app
    .stream(input)
    .leftJoin(table, (_, row) => row ?? 'none')
    .to(output);

it.each([
  ['join', 'none none LR none'],
  ['leftJoin', 'none L- LR none'],
  ['outerJoin', 'none L- LR -R'],
] as const)('a stream reads the %s of two tables, which has no store', async (kind, expected) => {
  const app = streams('app');
  lookUp(
    app,
    app.table(left, { name: 'l' })[kind as 'outerJoin'](app.table(right, { name: 'r' }), pair),
  );
  expect(
    await play(app, 'input k ?, left k L, input k ?, right k R, input k ?, left k -, input k ?'),
  ).toBe(expected);
});

it('a stream reads a suppressed table without its waiting updates, also after a restore', async () => {
  const app = streams('app');
  lookUp(app, app.table(left, { name: 'l' }).suppress({ until: 10, name: 's' }));
  expect(
    await play(
      app,
      'left k a 0, input k ?, left x x 10, input k ?, left k b 11, left k c 12, crash, input k ?',
    ),
  ).toBe('none a a');
});

it.each([
  ['tumbling', tumbling(10), '1a 2a 2ab 1c'],
  ['session', session(5), '1a 2ab 1c'],
])(
  'a join of two %s aggregations pairs the rows of the same window',
  async (_name, windows, expected) => {
    const app = streams('app');
    const windowed = (source: typeof left) =>
      app
        .stream(source)
        .groupByKey()
        .windowedBy(windows as ReturnType<typeof tumbling>);
    windowed(left)
      .count({ name: 'l' })
      .join(windowed(right).reduce(pair, { name: 'r' }), pair)
      .toStream()
      .filter((value): value is string => value !== null)
      .selectKey((_, { key }) => key)
      .to(output);
    expect(
      await play(
        app,
        'left k x 1, right k a 1, left k x 2, right k b 2, left k x 20, right k c 20',
      ),
    ).toBe(expected);
  },
);

it('an outer join emits each unmatched record once, and no matched one, across restores', async () => {
  const app = streams('app');
  app.stream(left).outerJoin(app.stream(right), pair, { within: 10, name: 'j' }).to(output);
  const script =
    'left a A 1, right b B 2, left c C 3, right c D 4, crash, left x X 100, crash, left y Y 101';
  expect(await play(app, script)).toBe('CD A- -B');
});

it('an older version of a row changes neither an aggregate nor a foreign-key join', async () => {
  const long = 'n'.repeat(200);
  const [grouped, joined] = [streams('app'), streams('app')];
  const versioned = (app: Application, source = left) =>
    app.table(source, { name: source.name, history: '1h' });
  versioned(grouped)
    .groupBy((value) => ['all', value])
    .reduce(pair, (sum, it) => sum.replace(it, ''), { name: 'sum' })
    .toStream()
    .mapValues(String)
    .to(output);
  expect(await play(grouped, `left k a 5, left k old 1, left k ${long} 6`)).toBe(`a ${long}`);
  versioned(joined)
    .join(versioned(joined, right), pair, { name: 'j', foreignKey: (it) => it })
    .toStream()
    .mapValues(String)
    .to(output);
  expect(await play(joined, 'right f R 5, left k f 5, right f old 1, left k old 1')).toBe('fR');
});

it('a branch that changes its value in place changes nothing for the other branch', async () => {
  const app = streams('app');
  const values = app
    .stream(input)
    .mapValues(() => ({ list: [{ n: 0 }], map: new Map([[0, { n: 0 }]]), set: new Set() }));
  for (const branch of 'ab')
    values
      .mapValues(({ list, map, set }) => `${++list[0]!.n}${++map.get(0)!.n}${set.add(branch).size}`)
      .to(output);
  expect(await play(app, 'input k v')).toBe('111 111');
});

const fail = (): never => {
  throw new Error('the cause');
};

it.each<[string, RegExp, (app: Application) => unknown]>([
  [
    'a promise from a synchronous step',
    /promise/i,
    (app) =>
      app
        .stream(input)
        .filter(() => Promise.resolve(false))
        .to(output),
  ],
  [
    'three values from map',
    /key, value/,
    (app) =>
      app
        .stream(input)
        .map(() => ['a', 'b', 'c'] as never as [string, string])
        .to(output),
  ],
  [
    'a partition beyond the last',
    /no partition 1/,
    (app) => app.stream(input).to(output, { partitioner: (_value, _key, count) => count }),
  ],
  [
    'a negative timestamp',
    /timestamp -1/,
    (app) => app.stream(input, { timestamp: () => -1 }).to(output),
  ],
  [
    'an error in a punctuation',
    /the cause/,
    (app) =>
      app.stream(input).process((context) => {
        context.schedule(1, 'stream', fail);
        return () => {};
      }),
  ],
  [
    "an error in a global table's codec",
    /the cause/,
    (app) =>
      app.globalTable(topic('input', { key: text, value: { ...text, decode: fail } }), {
        name: 'g',
      }),
  ],
])('%s stops the application', async (_name, cause, define) => {
  const app = streams('app');
  define(app);
  await expect(app.test().send(input, [{ key: 'k', value: 'v' }])).rejects.toThrow(cause);
});

it("a name that makes an internal topic longer than Kafka's limit is refused", () => {
  const testWith = (topicLength: number) => () => {
    const app = streams('a'.repeat(100));
    app.table(left, { name: 'n'.repeat(topicLength - 100 - '--changelog'.length) });
    app.test();
  };
  expect(testWith(249)).not.toThrow();
  expect(testWith(250)).toThrow('249');
});
