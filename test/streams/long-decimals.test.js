/** JSON decimals that a number cannot hold keep their digits, or fail their record. */
import { describe, expect, it } from 'vitest';
import { storedValueCodec } from '../../src/streams/core/codec.ts';
import { bytes, json, schemaRegistry, streams, text, topic } from '../../src/streams/index.ts';

const LONG = '1.000000000000000001';
const ORDER = `{"id":7,"amount":${LONG},"parts":[0.5,{"fee":-12345678901234567890.25}]}`;
const REFUSAL = `a number cannot hold the decimal ${LONG}, which would become 1`;

/** Sends JSON text through the steps, and resolves to the text of the output. */
async function outputOf(steps, source = ORDER, codec = json()) {
  const app = streams('decimals');
  steps(app.stream(topic('in', { key: text, value: codec })), app).to(
    topic('out', { key: text, value: json() }),
  );
  const test = app.test({ partitions: 2 });
  await test.send(topic('in', { key: text, value: text }), [{ key: 'k', value: source }]);
  return test.read(topic('out', { key: text, value: text })).map(({ value }) => value);
}

/** A Standard Schema that builds a new object, as Zod does. */
const schemaOf = (transform) => ({
  '~standard': {
    validate: ({ id, amount, at }) =>
      typeof amount === 'number'
        ? { value: transform({ id, amount, at: at && new Date(at) }) }
        : { issues: [{ message: 'expected a number' }] },
  },
});

describe('a long decimal', () => {
  it.each([
    ['a filter on another field', (orders) => orders.filter(({ id }) => id === 7)],
    ['a filter on the decimal', (orders) => orders.filter(({ amount }) => amount > 0.5)],
    ['a filter on its type', (orders) => orders.filter((it) => Number.isFinite(it.amount))],
    [
      'a branch',
      (orders) =>
        orders
          .split()
          .branch('large', ({ amount }) => amount > 2)
          .defaultBranch('small').small,
    ],
    [
      'a copy for another step',
      (orders) => {
        const first = orders.filter(() => true);
        orders.foreach(() => {});
        return first;
      },
    ],
    ['a repartition', (orders) => orders.repartition({ name: 'moved' })],
    [
      'the default codec',
      (orders) =>
        orders
          .mapValues((order) => ({ order }))
          .repartition({ name: 'moved' })
          .mapValues(({ order }) => order),
    ],
    [
      'a store',
      (orders) =>
        orders
          .toTable({ name: 'latest' })
          .filter(({ amount }) => amount < 2)
          .toStream(),
    ],
  ])('keeps its digits through %s', async (_, steps) => {
    expect(await outputOf(steps)).toEqual([ORDER]);
  });

  it.each(['12345678901234.567', '1e400', '1e-400', '9007199254740993.0'])(
    'such as %s keeps its digits through a filter',
    async (amount) => {
      const source = `{"amount":${amount}}`;
      expect(await outputOf((orders) => orders.filter(() => true), source)).toEqual([source]);
    },
  );

  it('keeps its digits in a table that is restored from its changelog', async () => {
    const app = streams('decimals');
    const table = app.table(topic('in', { key: text, value: json() }), { name: 'orders' });
    const keys = topic('keys', { key: text, value: text });
    app
      .stream(keys)
      .join(table, (_, order) => order)
      .to(topic('out', { key: text, value: json() }));
    const test = app.test();
    await test.send(topic('in', { key: text, value: text }), [{ key: 'k', value: ORDER }]);
    await test.crash();
    await test.send(keys, [{ key: 'k', value: '' }]);
    expect(test.read(topic('out', { key: text, value: text }))[0].value).toBe(ORDER);
  });

  it.each([
    ['arithmetic', (orders) => orders.mapValues(({ amount }) => amount * 100)],
    ['a spread', (orders) => orders.mapValues((order) => ({ ...order }))],
    ['a side effect', (orders) => orders.peek((order) => JSON.stringify(order))],
    ['a filter that its last digit decides', (orders) => orders.filter(({ amount }) => amount > 1)],
  ])('fails its record in %s', async (_, steps) => {
    await expect(outputOf(steps)).rejects.toThrow(REFUSAL);
  });

  it('fails a comparison with a decimal that has the same nearest number', async () => {
    const paid = (orders) => orders.filter(({ amount, due }) => amount >= due);
    await expect(outputOf(paid, `{"amount":${LONG},"due":${LONG}1}`)).rejects.toThrow(REFUSAL);
  });

  it('follows onError, and can be replaced without being read', async () => {
    const skipping = (orders) => orders.mapValues(({ amount }) => amount, { onError: 'skip' });
    expect(await outputOf(skipping)).toEqual([]);
    const replacing = (orders) => orders.mapValues((order) => Object.assign(order, { amount: 2 }));
    expect(await outputOf(replacing)).toEqual([ORDER.replace(LONG, '2')]);
  });

  it('is rounded with the option that the error names', async () => {
    const rounding = json(undefined, { longDecimals: 'round' });
    const doubled = (orders) => orders.mapValues(({ amount }) => amount * 2);
    expect(await outputOf(doubled, ORDER, rounding)).toEqual(['2']);
    expect(() => json({ longDecimals: 'round' })).toThrow('json(undefined, options)');
  });

  it('passes a schema and a repartition, unless the schema computes with it', async () => {
    const source = `{"id":7,"amount":${LONG},"at":"2026-01-31T00:00:00.000Z"}`;
    const steps = (orders) =>
      orders.repartition({ name: 'moved' }).filter(({ at }) => at instanceof Date);
    expect(await outputOf(steps, source, json(schemaOf((order) => order)))).toEqual([source]);
    const inCents = json(schemaOf(({ amount }) => amount * 100));
    await expect(outputOf(steps, source, inCents)).rejects.toThrow(REFUSAL);
  });

  it('follows onError if a schema returns its error as a promise, as Zod does', async () => {
    const validate = (order) => {
      try {
        return { value: order.amount * 100 };
      } catch (error) {
        return Promise.reject(error);
      }
    };
    const schema = { '~standard': { validate } };
    const app = streams('decimals', { onError: 'skip' });
    app.stream(topic('in', { value: json(schema) })).to(topic('out', { value: json() }));
    const test = app.test();
    await test.send(topic('in', { value: text }), [{ value: ORDER }]);
    expect(test.skipped.map(({ message }) => message)).toEqual([expect.stringContaining(REFUSAL)]);
  });

  it('keeps its digits with a JSON Schema of a registry', async () => {
    const registry = schemaRegistry({ url: 'mock://long-decimals' });
    const options = { type: 'JSON', schema: { type: 'object' } };
    const codec = await registry.codec('orders', options);
    const record = Buffer.concat([codec.encode({}).subarray(0, 5), Buffer.from(ORDER)]);
    const app = streams('decimals');
    app
      .stream(topic('in', { value: codec }))
      .filter(({ amount }) => amount > 0)
      .to(topic('out', { value: codec }));
    const test = app.test();
    await test.send(topic('in', { value: bytes }), [{ value: record }]);
    expect(String(test.read(topic('out', { value: bytes }))[0].value)).toBe(String(record));
    expect(() => codec.decode(record).amount).toThrow(REFUSAL);
    const rounding = await registry.codec('orders', { ...options, longDecimals: 'round' });
    expect(rounding.decode(record).amount).toBe(1);
  });

  it("is rounded in a store that Java's Kafka Streams has written", () => {
    expect(storedValueCodec(json()).decode(Buffer.from(ORDER)).amount).toBe(1);
  });
});

it.each([
  ['JavaScript', '0.30000000000000004'],
  ["C's %.17g", '0.10000000000000001'],
  ["C's %.20f", '0.10000000000000000555'],
  ["C's %.20f, with a tie", '1.00000047683715820312'],
  ["Java's BigDecimal", '0.1000000000000000055511151231257827021181583404541015625'],
  ['Java 17', '2.0E-3'],
  ['Grisu2, whose digits are not the nearest', '0.30000000000000005'],
])('a callback reads a double that %s has printed', async (_, amount) => {
  const steps = (orders) => orders.mapValues((order) => ({ ...order }).amount);
  expect(await outputOf(steps, `{"amount":${amount}}`)).toEqual([String(Number(amount))]);
});
