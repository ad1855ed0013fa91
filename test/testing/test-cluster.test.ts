import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { startTestCluster, type TestCluster } from '../../src/testing/index.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

let kafka: TestCluster;
let client: Client;

beforeEach(async () => {
  const records = [{ value: 'a' }];
  kafka = await startTestCluster({ topics: { orders: { records } }, timeoutMs: 60_000 });
  client = new Client(kafka);
});

afterEach(async () => {
  await client.close();
  await kafka.stop();
});

async function leaderOf(topic: string): Promise<number> {
  return (await client.getTopic(topic, false)).partitions[0]!.leaderId;
}

async function values(count: number): Promise<unknown[]> {
  return (await kafka.records('orders', { count })).map(({ value }) => value);
}

it('moves a leader to the requested broker', async () => {
  for (const nodeId of [3, 1, 2]) {
    await kafka.moveLeader('orders', 0, nodeId);
    expect(await leaderOf('orders')).toBe(nodeId);
  }
  await expect(kafka.moveLeader('orders', 1, 1)).rejects.toThrow(
    'partition 1 does not exist: orders has 1 partition',
  );
  await expect(kafka.moveLeader('orders', 0, 9)).rejects.toThrow('moving orders-0');
  const slip = { timeout: 1 } as object;
  await expect(kafka.moveLeader('orders', 0, 1, slip)).rejects.toThrow('has no option timeout');
});

it('fails over when the leader is isolated, and returns it to the ISR after heal()', async () => {
  await kafka.moveLeader('orders', 0, 3);
  expect(() => kafka.partition([1], [1, 2])).toThrow('broker 1 is listed more than once');
  expect(() => kafka.partition([4])).toThrow('there is no broker 4');
  kafka.partition([3], [1, 2]);
  // This client connects to the majority side of the network partition.
  const [first] = kafka.brokers;
  const majority = new Client(first!);
  const leader = async (): Promise<number> => {
    return (await majority.getTopic('orders', false)).partitions[0]!.leaderId;
  };
  await expect.poll(leader, { timeout: 60_000, interval: 100 }).not.toBe(3);
  kafka.heal();
  const inSync = async (): Promise<number> => {
    return (await majority.getTopic('orders', false)).partitions[0]!.isrNodes.length;
  };
  await expect.poll(inSync, { timeout: 60_000, interval: 100 }).toBe(3);
  await majority.close();
  await kafka.produce('orders', { value: 'b' });
  expect(await values(2)).toEqual(['a', 'b']);
});

it('produces to the new leader when the first bootstrap broker is isolated', async () => {
  await kafka.moveLeader('orders', 0, 1);
  expect(() => kafka.partition(1 as never, 2 as never)).toThrow('partition([1], [2, 3]), not 1');
  kafka.partition([1]);
  try {
    await kafka.produce('orders', { value: 'c' });
  } finally {
    kafka.heal();
  }
  expect((await kafka.records('orders')).at(-1)!.value).toBe('c');
});

it('loses no records or offsets when a broker is killed', async () => {
  await kafka.moveLeader('orders', 0, 2);
  const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
  const coordinators = await Promise.all(names.map((name) => client.findGroupCoordinator(name)));
  const group = kafka.group(names[coordinators.indexOf(2)]!);
  await group.reset({ topics: ['orders'] });
  await kafka.brokers[1]!.kill();
  expect(await group.offsets()).toMatchObject([{ topic: 'orders', offset: 0 }]);
  await expect.poll(() => leaderOf('orders'), { timeout: 60_000, interval: 100 }).not.toBe(2);
  await kafka.produce('orders', { value: 'd' });
  expect(await values(2)).toEqual(['a', 'd']);
  await kafka.brokers[1]!.restart();
});

it('applies faults and the request log to clients only, not to inter-broker traffic', async () => {
  await kafka.produce('copied-to-all', { value: 'a' });
  await client.fetchMetadata(['copied-to-all']);
  const fault = kafka.faults.add({ connection: 'close' });
  await kafka.produce('copied-to-all', { value: 'b' });
  await expect(client.fetchMetadata(['copied-to-all'])).rejects.toThrow();
  fault.remove();
  expect(fault.hits).toBe(1);
  const nobodys = { broker: 4, connection: 'close' } as const;
  expect(() => kafka.faults.add(nobodys)).toThrow('there is no broker 4: valid ids are 1, 2, 3');
  const clientIds = new Set(kafka.requests().map(({ clientId }) => clientId));
  expect([...clientIds]).toEqual(['odradek-cli']);
});

it('restores a snapshot on all brokers, and clients keep working', async () => {
  await kafka.produce('kept', [{ value: 'a' }, { value: 'b' }]);
  const member = new GroupMember(client, 'billing', ['kept']);
  await member.join();
  await member.commit([{ topic: 'kept', partition: 0, nextOffset: 1 }]);
  const before = await kafka.snapshot();
  for (const value of ['c', 'd']) {
    await kafka.produce('kept', { value });
    await kafka.produce('dropped', { value });
    await member.commit([{ topic: 'kept', partition: 0, nextOffset: 3 }]);
    await kafka.restore(before);
    expect((await kafka.records('kept')).map((record) => record.value)).toEqual(['a', 'b']);
    expect(await kafka.records('dropped')).toEqual([]);
    const group = kafka.group('billing');
    expect((await group.offsets()).map(({ offset }) => offset)).toEqual([1]);
    expect(await member.commit([{ topic: 'kept', partition: 0, nextOffset: 2 }])).toBe(false);
    await member.join();
    expect(await group.ready({ members: 1 })).toHaveLength(1);
  }
  await member.leave();
  await expect(kafka.restore({} as typeof before)).rejects.toThrow(
    'expected a snapshot of a test cluster',
  );
});

it('waits for a restarting broker before it restores a snapshot', async () => {
  await kafka.produce('early', { value: 'a' });
  const before = await kafka.snapshot();
  await kafka.produce('early', { value: 'b' });
  const [first] = kafka.brokers;
  await first!.kill();
  await Promise.all([first!.restart(), kafka.restore(before)]);
  expect(kafka.brokers.every(({ isRunning }) => isRunning)).toBe(true);
  expect((await kafka.records('early')).map(({ value }) => value)).toEqual(['a']);
});

it('starts copies from a snapshot, in memory or saved', async () => {
  const directory = temporaryDirectory();
  const saved = join(directory, 'saved');
  await kafka.produce('copied', { value: 'a' });
  const before = await kafka.snapshot();
  await before.save(saved);
  await kafka.produce('copied', { value: 'b' });
  for (const options of [{ from: before }, { from: saved }, { dataDir: saved }]) {
    await using copy = await startTestCluster({ ...options, timeoutMs: 60_000 });
    await copy.produce('copied', { value: 'c' });
    const seen = (await copy.records('copied')).map(({ value }) => value);
    expect(seen).toEqual(['a', 'c']);
    if (options.dataDir === undefined) continue;
    await expect(copy.snapshot()).rejects.toThrow('require an in-memory broker');
  }
  await expect(startTestCluster({ from: saved, brokers: 1 })).rejects.toThrow('contains 3 brokers');
});

it('a copy that is restored while a broker is down does not advertise the broker of the original', async () => {
  // The cluster has no partitions, so that the restore has no replicas to wait for.
  await using original = await startTestCluster();
  const before = await original.snapshot();
  await using copy = await startTestCluster({ from: before });
  const [dead, second] = copy.brokers;
  await dead!.kill();
  await copy.restore(before);
  const asking = new Client(second!);
  const nodeIds = await asking.fetchNodeIds().finally(() => asking.close());
  expect(nodeIds.sort()).toEqual([2, 3]);
});

it('shares one clock among all brokers', async () => {
  await kafka.produce('week', { value: 'old' });
  await kafka.time.advance('8d');
  await kafka.produce('week', { value: 'new' });
  expect((await kafka.records('week')).map(({ value }) => value)).toEqual(['new']);
  expect(kafka.time.now().getTime()).toBeGreaterThan(Date.now() + 7 * 86_400_000);
  const before = await kafka.snapshot();
  await kafka.time.advance('8d');
  await kafka.restore(before);
  await kafka.time.advance('1h');
  expect((await kafka.records('week')).map(({ value }) => value)).toEqual(['new']);
});
