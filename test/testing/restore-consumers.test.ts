/** Consumers that stay connected during `restore()`: how soon they rejoin and close, and what `ready()` knows of them. */
import { join } from 'node:path';
import { Kafka, logLevel, type PartitionAssigner, PartitionAssigners } from 'kafkajs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { LATEST_TIMESTAMP } from '../../src/protocol/list-offsets-timestamps.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { openRecording } from '../../src/testing/library/recording.ts';
import { customAssignor } from '../support/kafkajs-assignor.ts';
import { waitUntil } from '../support/progress.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

/** Longer than the test's timeout, so only an early response can end an empty Fetch. */
const MAX_WAIT_MS = 3_600_000;
const NOW = { timeoutMs: 0, positions: true };
const options = { topics: { orders: {} }, timeoutMs: 60_000 };

function spyOnWarnings() {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return warn;
}

async function startKafkaJs(
  kafka: TestBroker,
  assignor: PartitionAssigner = PartitionAssigners.roundRobin,
) {
  const consumer = new Kafka({
    brokers: [kafka.bootstrapServers],
    logLevel: logLevel.NOTHING,
    enforceRequestTimeout: false,
  }).consumer({
    groupId: 'billing',
    partitionAssigners: [assignor],
    maxWaitTimeInMs: MAX_WAIT_MS,
    heartbeatInterval: 300,
  });
  const seen = { values: [] as string[], joinCount: 0, fetchCount: 0 };
  consumer.on(consumer.events.GROUP_JOIN, () => seen.joinCount++);
  consumer.on(consumer.events.FETCH, () => seen.fetchCount++);
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => void seen.values.push(String(message.value)),
  });
  const fetched = (count: number) => {
    const wanted = seen.fetchCount + count;
    return waitUntil(() => seen.fetchCount >= wanted);
  };
  return { consumer, seen, fetched };
}

describe('KafkaJS', () => {
  it.each([
    ['its own', PartitionAssigners.roundRobin],
    ['a custom', customAssignor],
  ])(
    'an idle consumer with %s assignor rejoins and closes without waiting for a Fetch',
    async (_name, assignor) => {
      await using kafka = await startTestBroker(options);
      const empty = await kafka.snapshot();
      const { consumer, fetched } = await startKafkaJs(kafka, assignor);
      await fetched(1);
      for (const restoreCount of [1, 2]) {
        for (let i = 0; i < restoreCount; i++) await kafka.restore(empty);
        expect(await kafka.group('billing').ready()).toHaveLength(1);
        await fetched(3);
      }
      await consumer.disconnect();
    },
  );

  it('a consumer resumes at the restored offsets, in a recording that replays', async () => {
    const record = join(temporaryDirectory(), 'run.odr');
    const kafka = await startTestBroker({ ...options, record });
    onTestFinished(() => kafka.stop());
    const { consumer, seen, fetched } = await startKafkaJs(kafka, customAssignor);
    const group = kafka.group('billing');
    await kafka.produce('orders', { value: 'a' });
    await group.caughtUp();
    await consumer.stop();
    await kafka.produce('orders', { value: 'b' });
    const beforeB = await kafka.snapshot();
    await consumer.run({
      eachMessage: async ({ message }) => void seen.values.push(String(message.value)),
    });
    await group.caughtUp();
    await kafka.restore(beforeB);
    await group.ready();
    await group.caughtUp();
    await fetched(3);
    await consumer.disconnect();
    await kafka.stop();
    expect(seen.values).toEqual(['a', 'b', 'b']);
    expect(openRecording(record).run()).toMatchObject({ kind: 'end' });
  });

  it('the first Fetch after each restore proves the position, and nothing is reported as skipped', async () => {
    const warn = spyOnWarnings();
    await using kafka = await startTestBroker(options);
    const empty = await kafka.snapshot();
    const { consumer, seen, fetched } = await startKafkaJs(kafka);
    for (const value of ['a', 'b', 'c', 'd']) {
      await kafka.produce('orders', { value });
      await kafka.group('billing').caughtUp();
      await fetched(2);
      const { joinCount } = seen;
      await kafka.restore(empty);
      await waitUntil(() => seen.joinCount > joinCount);
      await fetched(1);
      expect(await kafka.group('billing').ready(NOW)).toHaveLength(1);
    }
    await consumer.disconnect();
    expect(seen.values).toEqual(['a', 'b', 'c', 'd']);
    expect(warn.mock.calls).toEqual([]);
  });

  it('an idle consumer rejoins without waiting for a Fetch after its session was expired', async () => {
    await using kafka = await startTestBroker(options);
    const { consumer, fetched } = await startKafkaJs(kafka);
    await fetched(1);
    await kafka.time.advance('1h', { expireSessions: true });
    expect(await kafka.group('billing').ready()).toHaveLength(1);
    await consumer.disconnect();
  });
});

it("a member's heartbeat gets UNKNOWN_MEMBER_ID after the restore of a snapshot without groups", async () => {
  await using kafka = await startTestBroker(options);
  const empty = await kafka.snapshot();
  const raw = await TcpClient.open(kafka.listeners[0]!.port);
  const client = new Client(kafka);
  onTestFinished(async () => void (await Promise.all([client.close(), raw.close()])));
  const hasOffsetsTopic = async () => {
    const { topics } = await raw.request('Metadata', 1, { topics: null });
    return topics.some(({ name }) => name === '__consumer_offsets');
  };
  const member = new GroupMember(client, 'billing', ['orders']);
  await member.join();
  await kafka.restore(empty);
  const heartbeat = { groupId: 'billing', memberId: 'old', generationId: 1 };
  expect((await raw.request('Heartbeat', 1, heartbeat)).errorCode).toBe(
    ErrorCode.UNKNOWN_MEMBER_ID,
  );
  await member.leave();
  await kafka.restore(empty);
  expect(await hasOffsetsTopic()).toBe(false);
});

describe('consumers with one client id', () => {
  /** Returns a consumer that takes each step only when the test says so. */
  async function steppedConsumer(kafka: TestBroker, groupId: string) {
    const client = new Client({ bootstrapServers: kafka.bootstrapServers, clientId: 'app' });
    const raw = await TcpClient.open(kafka.listeners[0]!.port, '127.0.0.1', 'app');
    onTestFinished(async () => void (await Promise.all([client.close(), raw.close()])));
    const name = 'orders';
    return {
      join: () => new GroupMember(client, groupId, [name]).join(),
      lookUp: async () => {
        await raw.request('OffsetFetch', 5, { groupId, topics: [{ name, partitionIndexes: [0] }] });
        const partitions = [{ partitionIndex: 0, timestamp: LATEST_TIMESTAMP }];
        await raw.request('ListOffsets', 1, { replicaId: -1, topics: [{ name, partitions }] });
      },
      fetch: (fetchOffset = 0) => {
        const topics = [{ topic: name, partitions: [{ partition: 0, fetchOffset }] }];
        return raw.request('Fetch', 4, { replicaId: -1, topics });
      },
    };
  }

  it('a paused consumer that skips records after a restore is reported once', async () => {
    const warn = spyOnWarnings();
    await using kafka = await startTestBroker(options);
    const empty = await kafka.snapshot();
    const paused = await steppedConsumer(kafka, 'billing');
    await paused.join();
    await paused.lookUp();
    await kafka.group('billing').ready();
    await kafka.restore(empty);
    await paused.join();
    await paused.lookUp();
    await kafka.group('billing').ready();
    await kafka.produce('orders', { value: 'a' });
    await paused.fetch(1);
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining('billing has skipped offsets 0 to 0 of orders-0'), 'OdradekWarning'],
    ]);
  });

  it("a running consumer does not confirm another group's position after a restore", async () => {
    await using kafka = await startTestBroker(options);
    const empty = await kafka.snapshot();
    const running = await steppedConsumer(kafka, 'running');
    const slow = await steppedConsumer(kafka, 'slow');
    for (const consumer of [running, slow]) {
      await consumer.join();
      await consumer.fetch();
    }
    await kafka.restore(empty);
    await slow.join();
    await running.fetch();
    await expect(kafka.group('slow').ready(NOW)).rejects.toThrow('no position in orders-0');
    await slow.fetch();
    expect(await kafka.group('slow').ready(NOW)).toHaveLength(1);
  });
});
