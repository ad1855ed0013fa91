import { describe, expect, it } from 'vitest';
import { Admin } from '../../../../src/client/admin/admin.ts';
import { topicResource } from '../../../../src/client/admin/configs.ts';
import { Client } from '../../../../src/client/client.ts';
import type { SourcePlugin } from '../../../../src/connect/data/plugin.ts';
import {
  DataError,
  defineConverter,
  defineSource,
  defineTransform,
  RetriableError,
} from '../../../../src/connect/index.ts';
import { DEFAULT_MODE } from '../../../../src/connect/worker/settings/worker-settings.ts';
import { expectToReach, unlessFailed, waitUntil } from '../../../support/progress.ts';
import { broker, connectorOf, listSource, numbered, valuesIn, worker } from './task-fixture.ts';

const SOURCE = { 'connector.class': 'ListSource' };
const EXACTLY_ONCE = { mode: { ...DEFAULT_MODE, exactlyOnce: 'enabled' as const } };

const rejectBad = defineTransform({
  className: 'RejectBad',
  create: () => (record) => {
    if (record.value.value === 'bad') throw new DataError('a bad record');
    return record;
  },
});
const REJECT_BAD = { ...SOURCE, transforms: 'r', 'transforms.r.type': 'RejectBad' };

describe('a source task', () => {
  it("stores its offset in Java's format, and resumes there", async () => {
    const kafka = await broker();
    const source = listSource(['a', 'b']);
    const { start } = await worker(kafka, [source.plugin], { offsetFlushIntervalMs: 1e9 });
    const first = start(SOURCE);
    await unlessFailed(kafka.records('out', { count: 2 }));
    await first.stop();
    expect([first.states, first.topics, source.committed, source.closed]).toEqual([
      ['RUNNING'],
      ['out'],
      [2],
      1,
    ]);
    expect(await kafka.records('connect-offsets')).toMatchObject([
      { key: '["test",{"list":"a"}]', value: { next: 2 } },
    ]);
    source.items.push('c');
    start(SOURCE);
    expect(await valuesIn(kafka, 'out', 3)).toEqual(['a', 'b', 'c']);
  });

  it('stops polling and stores no offset while the broker rejects records, and then loses nothing', async () => {
    const kafka = await broker({ topics: { out: {} } });
    const fault = kafka.faults.add({ api: 'Produce', topic: 'out', error: 'NOT_ENOUGH_REPLICAS' });
    const values = numbered(5000).map((it) => it.padEnd(100, '.'));
    const source = listSource(values);
    const { start } = await worker(kafka, [source.plugin]);
    start({ ...SOURCE, 'producer.override.buffer.memory': '50000' });
    await waitUntil(() => fault.hits > 3);
    expect(source.polled).toBeLessThan(1000);
    expect(source.committed).toEqual([]);
    fault.remove();
    expect(await valuesIn(kafka, 'out', 5000)).toEqual(values);
    await expectToReach(() => source.committed.at(-1), 5000);
  });

  it('a source task that starts paused is not created, and writes nothing while paused', async () => {
    const kafka = await broker({ topics: { out: {} } });
    const source = listSource(['a']);
    const { start } = await worker(kafka, [source.plugin]);
    const task = start(SOURCE, { isPaused: true });
    await expectToReach(() => task.states, ['PAUSED']);
    expect(source.polled).toBe(0);
    task.resume();
    await unlessFailed(kafka.records('out', { count: 1 }));
    task.pause();
    source.items.push('b');
    await expectToReach(() => task.states, ['PAUSED', 'RUNNING', 'PAUSED']);
    await task.stop();
    expect(await valuesIn(kafka, 'out')).toEqual(['a']);
    expect(source.committed).toEqual([1]);
  });

  it('fails at a bad record, and stores no offset that would skip it', async () => {
    const kafka = await broker();
    const shared = { partition: { list: 'a' }, offset: { next: 3 } };
    const bad = { value: { schema: null, value: 'bad' }, position: shared };
    const source = listSource(['a', { position: shared }, bad, 'd']);
    const { start } = await worker(kafka, [source.plugin, rejectBad]);
    const trace = await start(REJECT_BAD).trace();
    expect(trace).toMatch(
      /^\S+: a bad record\n.*Wrapped by: org.apache.kafka.connect.errors.ConnectException: Tolerance exceeded in error handler\n/s,
    );
    expect(trace).toContain('TRANSFORMATION (RejectBad) failed for a record of out: a bad record');
    expect([source.committed, source.closed]).toEqual([[1], 1]);
  });

  it('skips records that a transform or the broker rejects, with errors.tolerance=all', async () => {
    const kafka = await broker({ topics: { out: { config: { 'max.message.bytes': 500 } } } });
    const source = listSource(['a', 'bad', 'x'.repeat(1000), 'd']);
    const { start, log } = await worker(kafka, [source.plugin, rejectBad]);
    start({ ...REJECT_BAD, 'errors.tolerance': 'all', 'errors.log.enable': 'true' });
    await expectToReach(() => source.committed, [4]);
    expect(await valuesIn(kafka, 'out')).toEqual(['a', 'd']);
    expect(log.join('\n')).toMatch(
      /TRANSFORMATION.*a bad record\n.*skipped a record: KAFKA_PRODUCE.* of out/,
    );
  });

  it('skips no record during an outage, even with errors.tolerance=all', async () => {
    const kafka = await broker();
    const source = listSource(['a']);
    const { start, log } = await worker(kafka, [source.plugin]);
    start({ ...SOURCE, 'errors.tolerance': 'all' });
    await expectToReach(() => source.committed, [1]);
    const fault = kafka.faults.add({ clientId: 'connector-producer-test-0', connection: 'close' });
    source.items.push('b');
    await waitUntil(() => log.length > 0);
    // The retries have expired the topic's metadata by now, and every lookup fails.
    source.items.push('c');
    await expectToReach(() => source.polled, 3);
    const { hits } = fault;
    await waitUntil(() => fault.hits > hits + 5);
    fault.remove();
    await expectToReach(() => source.committed.at(-1), 3);
    expect(await valuesIn(kafka, 'out')).toEqual(['a', 'b', 'c']);
  });

  it('writes records with metadata.max.age.ms=0', async () => {
    const kafka = await broker();
    const { start } = await worker(kafka, [listSource(['a']).plugin]);
    start({ ...SOURCE, 'producer.override.metadata.max.age.ms': '0' });
    expect(await valuesIn(kafka, 'out', 1)).toEqual(['a']);
  });

  it('fails after delivery.timeout.ms and stores no offset, even with errors.tolerance=all', async () => {
    const kafka = await broker({ topics: { out: {} } });
    kafka.faults.add({ api: 'Produce', topic: 'out', error: 'NOT_ENOUGH_REPLICAS' });
    const source = listSource(['a']);
    const { start } = await worker(kafka, [source.plugin]);
    const config = { 'errors.tolerance': 'all', 'producer.override.delivery.timeout.ms': '50' };
    expect(await start({ ...SOURCE, ...config }).trace()).toContain('NOT_ENOUGH_REPLICAS');
    expect(source.committed).toEqual([]);
  });

  it('fails and stores no offset if the broker rejects a record', async () => {
    const kafka = await broker({ topics: { out: { config: { 'max.message.bytes': 500 } } } });
    const source = listSource(['x'.repeat(1000), 'b']);
    const { start } = await worker(kafka, [source.plugin], { offsetFlushIntervalMs: 1e9 });
    expect(await start(SOURCE).trace()).toContain('producing to out-0 failed');
    expect(source.committed).toEqual([]);
  });

  it("fails if the plug-in's acknowledged() throws", async () => {
    const kafka = await broker();
    const plugin = listSource(['a']).plugin as SourcePlugin;
    const acknowledged = (): void => {
      throw new Error('a bug in the plug-in');
    };
    const faulty: SourcePlugin = {
      ...plugin,
      create: async (...args) => ({ ...(await plugin.create(...args)), acknowledged }),
    };
    const { start } = await worker(kafka, [faulty]);
    expect(await start(SOURCE).trace()).toContain('a bug in the plug-in');
  });

  it('retries an asynchronous converter for errors.retry.timeout', async () => {
    const kafka = await broker();
    let failuresLeft = 2;
    const flaky = defineConverter({
      className: 'Flaky',
      roles: ['key', 'value', 'header'],
      create: () => ({
        async encode(_topic, { value }) {
          if (failuresLeft-- > 0) throw new RetriableError('the registry is down');
          return new TextEncoder().encode(`<${value}>`);
        },
        decode: () => ({ schema: null, value: null }),
      }),
    });
    const data = (value: string) => ({ schema: null, value });
    const source = listSource([
      { key: data('k'), value: data('v'), headers: [['h', data('x')]], timestamp: 7 },
    ]);
    const { start } = await worker(kafka, [source.plugin, flaky]);
    const config = {
      ...SOURCE,
      'key.converter': 'Flaky',
      'value.converter': 'Flaky',
      'header.converter': 'Flaky',
    };
    expect(await start(config).trace()).toContain('KEY_CONVERTER (Flaky)');
    start({ ...config, 'errors.retry.timeout': '-1', 'errors.retry.delay.max.ms': '1' });
    expect(await unlessFailed(kafka.records('out', { count: 1 }))).toMatchObject([
      { key: '<k>', value: '<v>', headers: { h: '<x>' }, timestamp: 7 },
    ]);
  });

  it("creates each topic with its group's settings, and applies the producer's overrides", async () => {
    const kafka = await broker({ config: { 'auto.create.topics.enable': false } });
    const source = listSource(['logs.a', 'logs.skip', 'other'].map((topic) => ({ topic })));
    const { start } = await worker(kafka, [source.plugin]);
    start({
      ...SOURCE,
      'topic.creation.default.partitions': '2',
      'topic.creation.default.replication.factor': '-1',
      'topic.creation.default.retention.ms': '777000',
      'topic.creation.groups': 'logs',
      'topic.creation.logs.include': 'logs\\..*',
      'topic.creation.logs.exclude': '.*skip',
      'topic.creation.logs.partitions': '5',
      'producer.override.compression.type': 'gzip',
    });
    await expectToReach(() => source.committed, [3]);
    const client = new Client(kafka);
    const admin = new Admin(client);
    const topics = await admin.topics.describe(['logs.a', 'logs.skip', 'other']);
    const { configs } = await admin.configs.describeOne(topicResource('logs.a'), {
      keys: ['retention.ms'],
    });
    await client.close();
    expect(topics.map(({ partitions }) => partitions.length)).toEqual([5, 2, 2]);
    expect(configs[0]!.value).toBe('777000');
    expect(kafka.requests({ api: 'Produce', topic: 'other' })[0]).toMatchObject({
      codec: 'gzip',
      clientId: 'connector-producer-test-0',
    });
  });

  it('is abandoned if it does not stop in time, and then writes nothing', async () => {
    const kafka = await broker();
    const never = () => new Promise<never>(() => {});
    const stuck = defineSource({
      className: 'Stuck',
      create: async () => ({ poll: never, close: never }),
    });
    const { start, log } = await worker(kafka, [stuck], { taskShutdownTimeoutMs: 20 });
    const task = start({ 'connector.class': 'Stuck' });
    await expectToReach(() => task.states, ['RUNNING']);
    await task.stop();
    expect(log).toEqual(['[test|task-0] abandoned the task, which did not stop within 20 ms']);
  });

  it("warns of converter settings that have no effect without the converter's class", async () => {
    const kafka = await broker();
    const { start, log } = await worker(kafka, [listSource(['a']).plugin]);
    start({ ...SOURCE, 'value.converter.schemas.enable': 'false' });
    await unlessFailed(kafka.records('out', { count: 1 }));
    expect(log).toEqual([
      expect.stringContaining('no effect unless the connector also sets value.converter'),
    ]);
  });
});

describe('an exactly-once source task', () => {
  it('writes each poll and its offset in one transaction, and aborts a poll that fails', async () => {
    const kafka = await broker();
    const source = listSource(['a', 'b', 'c', 'bad'], 2);
    const { start } = await worker(kafka, [source.plugin, rejectBad], EXACTLY_ONCE);
    await start(REJECT_BAD).trace();
    expect(source.committed).toEqual([2]);
    source.items[3] = 'd';
    start(REJECT_BAD);
    expect(await valuesIn(kafka, 'out', 4)).toEqual(['a', 'b', 'c', 'd']);
    const ids = kafka.requests({ api: 'Produce' }).map(({ transactionalId }) => transactionalId);
    expect(new Set(ids)).toEqual(new Set(['connect-cluster-test-0']));
  });

  it('cannot write after it has been fenced, and its successor writes no duplicate', async () => {
    const kafka = await broker();
    const source = listSource(['a']);
    const { start, runtime } = await worker(kafka, [source.plugin], EXACTLY_ONCE);
    const zombie = start(SOURCE);
    await expectToReach(() => source.committed, [1]);
    await runtime.fenceProducers(connectorOf(SOURCE), 1);
    source.items.push('b');
    await zombie.trace();
    start(SOURCE);
    await expectToReach(() => source.committed, [1, 2]);
    expect(await valuesIn(kafka, 'out', 2)).toEqual(['a', 'b']);
  });

  it('commits several polls together with transaction.boundary=interval, and at shutdown', async () => {
    const kafka = await broker();
    const source = listSource(numbered(6), 2);
    const { start } = await worker(kafka, [source.plugin], EXACTLY_ONCE);
    const task = start({
      ...SOURCE,
      'transaction.boundary': 'interval',
      'transaction.boundary.interval.ms': '600000',
    });
    await expectToReach(
      () => kafka.requests({ api: 'Produce' }).reduce((sum, it) => sum + it.recordCount!, 0),
      6,
    );
    expect(source.committed).toEqual([]);
    await task.stop();
    expect(source.committed).toEqual([6]);
    expect(await valuesIn(kafka, 'out', 6)).toEqual(numbered(6));
  });

  it('does not start if newer task configs exist', async () => {
    const kafka = await broker();
    const source = listSource(['a']);
    const { start } = await worker(kafka, [source.plugin], EXACTLY_ONCE);
    const task = start(SOURCE, { checkIsCurrent: () => Promise.reject(new Error('outdated')) });
    expect(await task.trace()).toContain('outdated');
    expect(source.polled).toBe(0);
  });
});
