/** Tests snapshots: restoring them, starting copies from them, and saving them to disk. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { startBroker } from '../../src/index.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import type { MemorySnapshot } from '../../src/testing/snapshots/snapshot.ts';
import { batchOf, fetchRequest, produceRequest } from '../simulator/topics.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

let directory: string;

beforeAll(() => {
  directory = temporaryDirectory();
});

async function valuesOf(kafka: TestBroker, topic: string): Promise<unknown[]> {
  return (await kafka.records(topic)).map(({ value }) => value);
}

const topics = { orders: { partitions: 2, records: [{ value: 'a' }, { value: 'b' }] } };

describe('a snapshot', () => {
  it('a snapshot can be restored repeatedly', async () => {
    await using kafka = await startTestBroker({ topics });
    const before = await kafka.snapshot();
    for (const value of ['c', 'd']) {
      await kafka.produce('orders', { value });
      await kafka.produce('new', { value });
      expect(await valuesOf(kafka, 'orders')).toEqual(['a', 'b', value]);
      await kafka.restore(before);
      expect(await valuesOf(kafka, 'orders')).toEqual(['a', 'b']);
      expect(await valuesOf(kafka, 'new')).toEqual([]);
    }
    const empty = await startTestBroker();
    const other = await empty.snapshot();
    await empty.stop();
    await kafka.restore(other);
    await expect(empty.snapshot()).rejects.toThrow('the broker has stopped');
    await expect(kafka.restore({} as typeof before)).rejects.toThrow('expected a snapshot');
    await expect(kafka.restore(undefined as never)).rejects.toThrow('expected a snapshot');
  });

  it('a pending read does not return records that a restore removed', async () => {
    await using kafka = await startTestBroker({ topics });
    const before = await kafka.snapshot();
    await kafka.produce('orders', { value: 'c' });
    const error = 'NOT_LEADER_OR_FOLLOWER';
    const fault = kafka.faults.add({ api: 'Fetch', clientId: 'odradek-testing', error });
    const read = valuesOf(kafka, 'orders');
    await fault.hit({ timeoutMs: 60_000 });
    await kafka.restore(before);
    fault.remove();
    expect(await read).toEqual(['a', 'b']);
  });

  it.each<[string, Record<string, string>, string]>([
    ['of another broker', { 'node.id': '7' }, 'belongs to broker 1, not to broker 7'],
    [
      'of another cluster',
      { 'odradek.cluster.id': '4L6g3nShT-eMCtK--X86sw' },
      'belongs to cluster',
    ],
    ['that has no place', { 'log.dirs': '/a,/b' }, 'with exactly one log directory'],
  ])('rejects a snapshot %s, and the broker keeps running', async (_, config, message) => {
    await using other = await startTestBroker();
    await using kafka = await startTestBroker({ config, topics });
    await expect(kafka.restore(await other.snapshot())).rejects.toThrow(message);
    expect(await valuesOf(kafka, 'orders')).toEqual(['a', 'b']);
  });

  it('a snapshot that fails to start leaves the current broker serving', async () => {
    await using kafka = await startTestBroker({ topics });
    const broken = (await kafka.snapshot()) as MemorySnapshot;
    const path = `${broken['logDir']}/meta.properties`;
    broken['disk'].writeFileAtomic(path, Buffer.from('{'), false);
    const client = new Client(kafka);
    await client.fetchMetadata(['orders']);
    await expect(kafka.restore(broken)).rejects.toThrow('meta.properties');
    await client.fetchMetadata(['orders']);
    await client.close();
    await kafka.produce('orders', { value: 'c' });
    expect(await valuesOf(kafka, 'orders')).toEqual(['a', 'b', 'c']);
  });

  it('a snapshot starts other brokers that are isolated from each other', async () => {
    await using kafka = await startTestBroker({ topics });
    const before = await kafka.snapshot();
    const twins = await Promise.all([0, 1].map(() => startTestBroker({ from: before })));
    await Promise.all([kafka, ...twins].map((it, i) => it.produce('orders', { value: `${i}` })));
    const seen = await Promise.all([kafka, ...twins].map((it) => valuesOf(it, 'orders')));
    expect(seen).toEqual([0, 1, 2].map((i) => ['a', 'b', `${i}`]));
    await Promise.all(twins.map((it) => it.stop()));
  });

  it('a snapshot is saved as a data directory', async () => {
    const saved = join(directory, 'saved');
    await using kafka = await startTestBroker({ topics });
    await (await kafka.snapshot()).save(saved);
    await expect((await kafka.snapshot()).save(saved)).rejects.toThrow('is not empty');
    for (let i = 0; i < 2; i++) {
      await using again = await startTestBroker({ from: saved });
      await again.produce('orders', { value: 'c' });
      expect(await valuesOf(again, 'orders')).toEqual(['a', 'b', 'c']);
    }
    // The snapshot has its own .gitignore, because most projects ignore *.log.
    expect(readFileSync(join(saved, '.gitignore'), 'utf8')).toBe('!*\n');
    const broker = await startBroker({ port: 0, dataDir: saved });
    await broker.stop();
    await using after = await startTestBroker({ from: saved });
    expect(await valuesOf(after, 'orders')).toEqual(['a', 'b']);
    await expect(startTestBroker({ from: directory })).rejects.toThrow('is not a data directory');
    const dataDir = join(directory, 'other');
    await expect(startTestBroker({ from: saved, dataDir })).rejects.toThrow(
      'cannot be combined with dataDir',
    );
    await using onDisk = await startTestBroker({ dataDir });
    for (const refused of [onDisk.snapshot(), onDisk.cutPower()]) {
      await expect(refused).rejects.toThrow('snapshots and power cuts require an in-memory broker');
    }
  });

  it('rejects a snapshot with a corrupt or missing file, and the error names the file', async () => {
    const saved = join(directory, 'damaged');
    await using kafka = await startTestBroker({ topics });
    await (await kafka.snapshot()).save(saved);
    const metadataLog = join(saved, '__cluster_metadata-0', '00000000000000000000.log');
    const before = readFileSync(metadataLog);
    writeFileSync(metadataLog, Buffer.from(before).fill(0xff, 100, 110));
    await expect(startTestBroker({ from: saved })).rejects.toThrow(`${metadataLog} is damaged`);
    writeFileSync(metadataLog, before);
    rmSync(join(saved, 'orders-1', '00000000000000000000.log'));
    await expect(startTestBroker({ from: saved })).rejects.toThrow(
      `${join(saved, 'orders-1')} has no .log files: check whether a .gitignore excludes *.log`,
    );
  });

  it('rejects a snapshot with a truncated file, but opens it unchecked without odradek-snapshot.json', async () => {
    const saved = join(directory, 'short');
    await using kafka = await startTestBroker({ topics });
    await (await kafka.snapshot()).save(saved);
    const damage = async (folder: string, leftBytes: number): Promise<void> => {
      const path = join(saved, folder, '00000000000000000000.log');
      const before = readFileSync(path);
      writeFileSync(path, before.subarray(0, leftBytes));
      await expect(startTestBroker({ from: saved })).rejects.toThrow(
        `${path} has ${leftBytes} of its ${before.length} bytes: the snapshot is incomplete`,
      );
      writeFileSync(path, before);
    };
    await damage('__cluster_metadata-0', 0);
    await damage('orders-0', 20);
    const contents = join(saved, 'odradek-snapshot.json');
    writeFileSync(contents, readFileSync(contents).subarray(0, 20));
    await expect(startTestBroker({ from: saved })).rejects.toThrow(`${contents} is corrupt`);
    rmSync(contents);
    writeFileSync(join(saved, 'orders-0', '00000000000000000000.log'), '');
    await using old = await startTestBroker({ from: saved });
    expect(await valuesOf(old, 'orders')).toEqual(['b']);
  });
});

describe('the data in a snapshot does not age', () => {
  it('snapshot data does not age when it is restored days later', async () => {
    const dated = { records: [{ value: 'old', timestamp: new Date('2020-01-01') }] };
    await using kafka = await startTestBroker({ topics: { ...topics, dated } });
    const group = kafka.group('billing');
    await group.reset({ topics: ['orders'] });
    const before = await kafka.snapshot();
    await kafka.restore(before);
    // No retention check has run yet.
    expect(await valuesOf(kafka, 'dated')).toEqual(['old']);
    for (let i = 0; i < 2; i++) {
      await kafka.time.advance('8d');
      expect(await valuesOf(kafka, 'orders')).toEqual([]);
      expect(await group.offsets()).toEqual([]);
      await kafka.restore(before);
      await kafka.time.advance('1h');
      expect(await valuesOf(kafka, 'orders')).toEqual(['a', 'b']);
      expect(await group.offsets()).toHaveLength(2);
    }
  });

  it('snapshot data does not age when a broker starts from it years after it was saved', async () => {
    const saved = join(directory, 'years');
    await using kafka = await startTestBroker();
    await kafka.time.set('2020-01-01');
    await kafka.produce('orders', { value: 'a' });
    await kafka.group('billing').reset({ topics: ['orders'] });
    await (await kafka.snapshot()).save(saved);
    for (const saysWhen of [true, false]) {
      // Without this file, the snapshot looks like the data directory of any other broker.
      if (!saysWhen) rmSync(join(saved, 'odradek-snapshot.json'));
      await using again = await startTestBroker({ from: saved });
      await again.time.advance('1h');
      expect(await valuesOf(again, 'orders')).toEqual(['a']);
      expect(await again.group('billing').offsets()).toHaveLength(1);
      await again.time.advance('8d');
      expect(await valuesOf(again, 'orders')).toEqual([]);
    }
  });
});

describe('a client that is connected during a restore', () => {
  it('during a restore, a client gets its pending response, and stays connected', async () => {
    await using kafka = await startTestBroker({ topics, users: { alice: 'secret' } });
    const plain = await startTestBroker({ topics });
    const client = await TcpClient.open(plain.listeners[0]!.port);
    const before = await plain.snapshot();
    // This fetch is parked at the log end offset, and is still pending when the snapshot is restored.
    const atEnd = { ...fetchRequest('orders', 0, 1), maxWaitMs: 600_000, minBytes: 1 };
    const poll = client.request('Fetch', 12, atEnd);
    await plain.restore(before);
    await plain.produce('orders', { value: 'c', partition: 0 });
    expect((await poll).responses[0]!.partitions[0]!.errorCode).toBe(0);
    const produced = await client.request(
      'Produce',
      9,
      produceRequest('orders', 0, batchOf(['d'])),
    );
    expect(produced.responses[0]!.partitionResponses[0]!.baseOffset).toBe(2);
    await client.close();
    await plain.stop();
    // The test helpers' own connections stay authenticated after a restore.
    await kafka.restore(await kafka.snapshot());
    expect(await valuesOf(kafka, 'orders')).toEqual(['a', 'b']);
  });

  it('during a restore, a client is disconnected if a fault had silenced its connection', async () => {
    await using kafka = await startTestBroker({ topics });
    const before = await kafka.snapshot();
    const client = await TcpClient.open(kafka.listeners[0]!.port);
    const fault = kafka.faults.add({ api: 'ListGroups', connection: 'silent', times: 1 });
    const asked = [1, 2].map(() => client.request('ListGroups', 4, { statesFilter: [] }));
    const answers = Promise.allSettled(asked);
    await fault.hit({ timeoutMs: 60_000 });
    await kafka.restore(before);
    const closed = new Error('ListGroups: the connection was closed');
    expect(await answers).toEqual([1, 2].map(() => ({ status: 'rejected', reason: closed })));
  });

  it('after a restore, a client sees increasing leader epochs and unique producer ids', async () => {
    await using kafka = await startTestBroker({ topics });
    const client = await TcpClient.open(kafka.listeners[0]!.port);
    const before = await kafka.snapshot();
    const epochs: number[] = [];
    const producerIds: number[] = [];
    for (let i = 0; i < 3; i++) {
      const { topics: seen } = await client.request('Metadata', 12, { topics: null });
      const orders = seen.find(({ name }) => name === 'orders')!;
      epochs.push(orders.partitions[0]!.leaderEpoch);
      const init = { transactionalId: null, transactionTimeoutMs: 1000 };
      producerIds.push((await client.request('InitProducerId', 4, init)).producerId);
      await kafka.restore(before);
    }
    expect(epochs[1]).toBeGreaterThan(epochs[0]!);
    expect(epochs[2]).toBeGreaterThan(epochs[1]!);
    expect(new Set(producerIds).size).toBe(3);
    await client.close();
  });

  it('after a restore, a client rejoins its group at the restored offsets', async () => {
    await using kafka = await startTestBroker({ topics });
    const client = new Client(kafka);
    const member = new GroupMember(client, 'billing', ['orders']);
    await member.join();
    await member.commit([{ topic: 'orders', partition: 0, nextOffset: 1 }]);
    const before = await kafka.snapshot();
    await member.commit([{ topic: 'orders', partition: 1, nextOffset: 1 }]);
    await kafka.restore(before);
    expect(await member.commit([{ topic: 'orders', partition: 0, nextOffset: 0 }])).toBe(false);
    const group = kafka.group('billing');
    expect((await group.offsets()).map(({ partition, offset }) => [partition, offset])).toEqual([
      [0, 1],
    ]);
    await member.join();
    expect(await group.ready({ members: 1 })).toHaveLength(1);
    member.reconnect();
    expect(await member.commit([{ topic: 'orders', partition: 0, nextOffset: 1 }])).toBe(false);
    await member.join();
    await member.leave();
    await client.close();
    await using twin = await startTestBroker({ from: before });
    await twin.group('billing').reset({ to: 'latest' });
    expect(await twin.group('billing').offsets()).toHaveLength(2);
  });
});
