/** Where an instance starts to read, and that each result reaches its topic on the rarer paths. */
import { expect, it, onTestFinished } from 'vitest';
import { streams, text, topic } from '../../../src/streams/index.ts';
import type { TestBroker } from '../../../src/testing/index.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { RawClient } from '../../testing/audit/raw-clients.ts';
import { input, lines, loggerInto, output, start, startKafka } from '../instances.ts';

const SINGLE = { input: { partitions: 1 }, output: { partitions: 1 } };
const named = (name: string) => topic(name, { key: text, value: text });
const valuesOf = async (kafka: TestBroker, name: string, count?: number) =>
  (await kafka.records(name, { ...(count && { count }), decode: String })).map(
    ({ value }) => value,
  );

it('an offset that was deleted resets to the earliest record, and offsetReset: latest skips old records', async () => {
  // The audit rightly reports this reset as a loss, so `startKafka` does not fit.
  const kafka = await startTestBroker({ topics: { ...SINGLE, orders: {} }, timeoutMs: 60_000 });
  onTestFinished(() => kafka.stop());
  await kafka.produce('input', lines('old'));
  await kafka.produce('orders', lines('read', 'deleted', 'kept'));
  const admin = await RawClient.open(kafka);
  await admin.commit(1, 'app');
  await admin.deleteBefore(2);
  const app = streams('app');
  app
    .stream(named('orders'))
    .merge(app.stream(input, { offsetReset: 'latest' }))
    .to(output);
  await start(app, kafka);
  expect(await valuesOf(kafka, 'output', 1)).toEqual(['kept']);
  await kafka.produce('input', lines('new'));
  expect(await valuesOf(kafka, 'output', 2)).toEqual(['kept', 'new']);
});

it('records for chosen topics arrive once and in order, and only a refused one becomes a dead letter', async () => {
  const kafka = await startKafka({
    ...SINGLE,
    a: {},
    b: { config: { 'max.message.bytes': '500' } },
    failed: {},
  });
  kafka.faults.add({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const large = 'b'.repeat(500);
  await kafka.produce('input', lines('a1', 'b1', large, '?', 'a2', 'b2'));
  const app = streams('app', { onError: { deadLetter: 'failed' } });
  app.stream(input).to((value) => ({ ...output, name: value[0]! }));
  const running = await start(app, kafka, { exactlyOnce: true });
  await kafka.records('b', { count: 2 });
  await running.close();
  expect(await valuesOf(kafka, 'failed')).toEqual([large, '?']);
  expect(await valuesOf(kafka, 'a')).toEqual(['a1', 'a2']);
  expect(await valuesOf(kafka, 'b')).toEqual(['b1', 'b2']);
});

it('a member of a streams group keeps two global tables apart, and retries an async call in a transaction', async () => {
  const kafka = await startKafka({ ...SINGLE, a: {}, b: {} });
  const app = streams('app');
  let joined = app.stream(input);
  for (const name of 'ab') {
    await kafka.produce(name, lines(name));
    joined = joined.join(app.globalTable(named(name), { name }), (value, row) => value + row);
  }
  joined
    .repartition({ name: 'again' })
    .mapValuesAsync(
      async (value, _key, { attempt }) =>
        attempt < 3 ? Promise.reject(new Error()) : value + attempt,
      { retries: 2, backoff: 1 },
    )
    .to(output);
  await kafka.produce('input', lines('x'));
  const warnings: string[] = [];
  const running = await start(app, kafka, {
    logger: loggerInto(warnings),
    exactlyOnce: true,
    groupProtocol: 'streams',
  });
  expect(await Promise.race([valuesOf(kafka, 'output', 1), running.closed])).toEqual(['xab3']);
  expect(await running.close({ timeout: '2m' })).toBe(true);
  expect(running.status().state).toBe('closed');
  await running.close({ timeoutMs: 1, force: true } as never);
  expect(warnings.at(-1)).toContain('close() ignores');
  // The shutdown purges the repartition topic, and no other.
  expect(await kafka.records('input')).toHaveLength(1);
});

it('an instance refuses a changelog with another number of partitions than its input', async () => {
  const kafka = await startKafka({ ...SINGLE, 'app-rows-changelog': { partitions: 2 } });
  const app = streams('app');
  app.table(input, { name: 'rows' });
  await expect(start(app, kafka)).rejects.toThrow('has 2 partitions');
});
