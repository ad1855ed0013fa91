/** Records that the broker refuses follow `onError`. The simulation covers them together with crashes. */
import { describe, expect, it } from 'vitest';
import {
  json,
  type OnError,
  RecordError,
  streams,
  text,
  topic,
  tumbling,
} from '../../src/streams/index.ts';
import type { TestBroker } from '../../src/testing/index.ts';
import { unlessFailed } from '../support/progress.ts';
import { input, latest, metric, output, processed, start, startKafka } from './instances.ts';

const HOUR_MS = 3_600_000;
const onError: OnError = { deadLetter: 'failed' };
const inOrder = (...values: string[]) =>
  values.map((value, at) => ({ key: `k${at}`, value, partition: 0 }));

async function deadLetters(kafka: TestBroker, count: number): Promise<Record<string, unknown>[]> {
  const records = await unlessFailed(kafka.records('failed', { count, decode: String }));
  return records.map(({ key, value, headers }) => {
    const details = Object.entries(headers).map(([name, it]) => [
      name.replace('__streams.errors.', ''),
      String(it),
    ]);
    return { key, value, ...Object.fromEntries(details) };
  });
}

describe.each([false, true])('with exactlyOnce: %s', (exactlyOnce) => {
  it('a record two hours ahead becomes a dead letter, and closes no window', async () => {
    const kafka = await startKafka({ failed: {} });
    const app = streams('app', { onError });
    const now = Date.now();
    app
      .stream(input, { timestamp: (value) => now + Number(value) * HOUR_MS })
      .groupByKey()
      .windowedBy(tumbling('1m'))
      .count({ name: 'counts' })
      .toStream()
      .map((count, { key }) => [key, String(count)])
      .to(output);
    await kafka.produce('input', inOrder('0', '2', '0'));
    const running = await start(app, kafka, { exactlyOnce });
    expect(await deadLetters(kafka, 1)).toMatchObject([
      { key: 'k1', value: '2', offset: '1', message: expect.stringMatching(/INVALID_TIMESTAMP/) },
    ]);
    await processed(kafka, 'input');
    expect(await latest(kafka)).toEqual({ k0: '1', k2: '1' });
    expect(metric(running, 'recoveries_total')).toBe(0);
  });

  it('an aggregate that outgrows its changelog keeps its last value, also after a restore', async () => {
    const kafka = await startKafka({ failed: {} });
    const app = streams('app', { onError });
    const joined = app
      .stream(input)
      .groupByKey()
      .reduce((all, value) => all + value, { name: 'joined' });
    const values = ['a'.repeat(600_000), 'b'.repeat(600_000), 'c'];
    for (const value of values) await kafka.produce('input', [{ key: 'k', value }]);
    const first = await start(app, kafka, { exactlyOnce });
    const [letter] = await deadLetters(kafka, 1);
    expect(letter!['message']).toMatch(
      /"app-joined-changelog" refuses the record with key "k": MESSAGE_TOO_LARGE/,
    );
    expect(letter!['value'] === values[1]).toBe(true);
    await unlessFailed(kafka.group('app').caughtUp());
    await first.close();
    const restored = await (await start(app, kafka, { exactlyOnce })).query(joined).get('k');
    expect(restored?.slice(599_999)).toBe('ac');
  });

  it('a refusal that no config predicts is recognized after a rollback', async () => {
    const kafka = await startKafka({
      failed: {},
      output: { config: { 'max.message.bytes': '1000' } },
    });
    kafka.faults.add({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
    const app = streams('app', { onError });
    app.stream(input).to(output);
    await kafka.produce('input', inOrder('a', 'b'.repeat(2000), 'c'));
    const running = await start(app, kafka, { exactlyOnce });
    expect(await deadLetters(kafka, 1)).toMatchObject([{ key: 'k1', topic: 'input', offset: '1' }]);
    await processed(kafka, 'input');
    expect(await latest(kafka)).toEqual({ k0: 'a', k2: 'c' });
    if (exactlyOnce) expect(await kafka.records('output')).toHaveLength(2);
    expect(metric(running, 'recoveries_total')).toBe(1);
  });
});

it("a refused record stops the instance by default, with its key and its input's offset", async () => {
  const kafka = await startKafka();
  const app = streams('app');
  app
    .stream(input)
    .mapValues((value) => 'x'.repeat(Number(value)))
    .to(output, { name: 'sink' });
  await kafka.produce('input', inOrder('1', '2000000'));
  const error = await (await start(app, kafka)).closed.catch((it: unknown) => it);
  expect(error).toBeInstanceOf(RecordError);
  expect(error).toMatchObject({ kind: 'produce', step: 'sink', topic: 'input', offset: 1 });
  expect(String(error)).toMatch(/with key "k1": MESSAGE_TOO_LARGE/);
});

it('a large record that compresses below the limit is produced', async () => {
  const kafka = await startKafka();
  const app = streams('app');
  app
    .stream(input)
    .mapValues(() => 'x'.repeat(2_000_000))
    .to(output);
  await kafka.produce('input', inOrder('a'));
  await start(app, kafka, { compression: 'gzip' });
  const [record] = await kafka.records('output', { count: 1, decode: (it) => it.length });
  expect(record!.value).toBe(2_000_000);
});

it('a dead letter that is too large omits its value, and a compacted topic refuses a record without a key', async () => {
  const kafka = await startKafka({
    failed: { config: { 'max.message.bytes': '20000' } },
    output: { config: { 'cleanup.policy': 'compact' } },
  });
  const app = streams('app', { onError });
  app.stream(input).to(output);
  await kafka.produce('input', [{ value: 'v'.repeat(30_000) }]);
  await start(app, kafka);
  expect(await deadLetters(kafka, 1)).toMatchObject([
    {
      value: null,
      omitted: 'value',
      message: expect.stringMatching(/without a key: INVALID_RECORD/),
    },
  ]);
});

it('an instance stops if a refused record differs after every rollback', async () => {
  const kafka = await startKafka({ output: { config: { 'max.message.bytes': '1000' } } });
  kafka.faults.add({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const app = streams('app', { onError: 'skip' });
  let attempt = 0;
  app
    .stream(input)
    .mapValues(() => String(attempt++).repeat(2000))
    .to(output);
  await kafka.produce('input', inOrder('a'));
  await expect((await start(app, kafka)).closed).rejects.toThrow(/key "k0".* differs each time/);
});

it('callbacks choose output and dead letter topics, and a missing topic fails only its record', async () => {
  const kafka = await startKafka({ eu: {}, us: { partitions: 3 }, failed: {} });
  const app = streams('app', {
    onError: (error) => (error.kind === 'decode' ? 'skip' : { deadLetter: 'failed' }),
  });
  app
    .stream(topic('input', { key: text, value: json<string>() }))
    .to((name) => ({ ...output, name }));
  kafka.faults.add({ api: 'Metadata', topic: 'asia', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await kafka.produce('input', inOrder('"eu"', '{', '"asia"', '"no name"', '"us"'));
  await start(app, kafka, { exactlyOnce: true });
  expect(await deadLetters(kafka, 2)).toMatchObject([{ key: 'k2' }, { key: 'k3' }]);
  expect(await unlessFailed(kafka.records('eu', { count: 1 }))).toMatchObject([{ key: 'k0' }]);
  expect(await unlessFailed(kafka.records('us', { count: 1 }))).toMatchObject([{ key: 'k4' }]);
});
