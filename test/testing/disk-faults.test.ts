/** Tests the disk faults of a test broker: a full disk, a slow disk, and a power cut. */
import { expect, it } from 'vitest';
import { MemoryDisk } from '../../src/broker/runtime/disk/memory-disk.ts';
import { TestFaults } from '../../src/testing/faults/faults.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../simulator/topics.ts';
import { TcpClient } from '../support/tcp-client.ts';

const topics = { orders: { records: [{ value: 'a' }] } };

it('a power failure loses unflushed records, and clients reconnect', async () => {
  await using kafka = await startTestBroker({ topics });
  const { port } = kafka.listeners[0]!;
  const client = await TcpClient.open(port);
  await kafka.cutPower();
  await client.closed;
  expect(await kafka.records('orders')).toEqual([]);
  await kafka.produce('orders', { value: 'b' });
  expect((await kafka.records('orders')).map(({ value }) => value)).toEqual(['b']);
});

it('a power failure keeps flushed records', async () => {
  const config = { 'log.flush.interval.messages': 1 };
  await using kafka = await startTestBroker({ topics, config });
  await kafka.cutPower();
  await kafka.produce('orders', { value: 'b' });
  expect((await kafka.records('orders')).map(({ value }) => value)).toEqual(['a', 'b']);
});

it('a wait for records continues after a power failure, without the lost records', async () => {
  await using kafka = await startTestBroker({ topics, timeoutMs: 60_000 });
  const fault = kafka.faults.add({ api: 'Fetch', clientId: 'odradek-testing', delayMs: 0 });
  const waiting = kafka.records('orders', { count: 2 });
  await fault.hit({ timeoutMs: 60_000 });
  await kafka.cutPower();
  await kafka.produce('orders', [{ value: 'b' }, { value: 'c' }]);
  expect((await waiting).map(({ value }) => value)).toEqual(['b', 'c']);
});

it('a slow disk keeps producers waiting', async () => {
  await using kafka = await startTestBroker({ topics });
  const fault = kafka.faults.add({ disk: 'slow', delayMs: 200 });
  const startMs = performance.now();
  await kafka.produce('orders', { value: 'b' });
  expect(performance.now() - startMs).toBeGreaterThan(190);
  await fault.hit({ timeoutMs: 60_000 });
});

it('a slow disk delays and counts only asynchronous operations', () => {
  const faults = new TestFaults(0, true);
  const fault = faults.add({ disk: 'slow', delayMs: 1, times: 1 });
  const disk = new MemoryDisk();
  disk.faults = faults.disk;
  const content = Buffer.from('a');
  disk.writeFileAtomic('checkpoint', content, true);
  const file = disk.open('log', true);
  disk.writeSync(file, 0, content);
  disk.flushSync(file);
  expect(fault.hits).toBe(0);
  const writtenAtOnce = [1, 2].map((writeId) => disk.write(file, 0, [content], writeId));
  expect(writtenAtOnce).toEqual([false, true]);
  expect(fault.hits).toBe(1);
});

it('a full disk shuts the broker down, as in Apache Kafka, and stop() still works', async () => {
  const kafka = await startTestBroker({ topics });
  const client = await TcpClient.open(kafka.listeners[0]!.port);
  const fault = kafka.faults.add({ disk: 'full' });
  const request = produceRequest('orders', 0, batchOf(['b']));
  await expect(client.request('Produce', PRODUCE_BY_NAME, request)).rejects.toThrow('closed');
  await fault.hit({ timeoutMs: 60_000 });
  await kafka.stop();
});

it('every call on a failed broker reports the cause of the failure', async () => {
  const kafka = await startTestBroker({ topics });
  const before = await kafka.snapshot();
  kafka.faults.add({ disk: 'full' });
  const group = kafka.group('billing');
  for (const act of [
    () => kafka.produce('orders', { value: 'b' }),
    () => kafka.records('orders'),
    () => group.ready(),
    () => kafka.snapshot(),
    () => kafka.restore(before),
    () => kafka.cutPower(),
    () => kafka.time.advance('1d'),
    async () => kafka.faults.add({ delayMs: 1 }),
  ]) {
    await expect(act()).rejects.toThrow(/^the broker has failed: .*ENOSPC/);
  }
  await kafka.stop();
});
