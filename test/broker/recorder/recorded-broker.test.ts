/** Records real brokers over TCP and checks that every replay matches. */
import { pbkdf2, randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Replay } from '../../../src/broker/recorder/replay.ts';
import { UnreplayedRequests } from '../../../src/broker/recorder/unreplayed-requests.ts';
import { Client } from '../../../src/client/client.ts';
import { GroupMember } from '../../../src/client/group/group-member.ts';
import { startBroker } from '../../../src/index.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { findScramMechanism, scramCredential } from '../../../src/protocol/sasl/scram-mechanism.ts';
import { openRecording, startTestBroker, startTestCluster } from '../../../src/testing/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { authenticateClient } from '../../support/authenticate.ts';
import { TcpClient } from '../../support/tcp-client.ts';

const hashPassword = promisify(pbkdf2);

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-recorded-'));
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** Asserts that the replay matches the recording. The failure describes the difference. */
function expectSame(path: string): void {
  const handled: string[] = [];
  const replay = new Replay(path, {
    onRequest: ({ api, context }) => handled.push(`${api.name} v${context.apiVersion}`),
  });
  while (replay.step());
  expect(replay.ending).toEqual({ kind: 'end' });
  expect(replay.tickCount).toBeGreaterThan(10);
  // Extracting the requests without a replay, as another version would, finds the same ones.
  const sent = [...new UnreplayedRequests(path)].map(
    ({ api, version }) => `${api.name} v${version}`,
  );
  expect(sent.sort()).toEqual(handled.sort());
  expect([...replay.unreplayed]).toEqual([]);
}

const topics = { orders: { partitions: 2, records: [{ value: 'a' }, { value: 'b' }] } };

describe('a replay matches the recording', () => {
  it('a replay matches a recording of clients and groups, and prints their requests', async () => {
    const record = join(directory, 'group');
    const kafka = await startTestBroker({ record, topics });
    const client = new Client(kafka);
    const member = new GroupMember(client, 'billing', ['orders']);
    expect(await member.join()).toHaveLength(2);
    await member.leave();
    await client.close();
    await kafka.stop();
    // Windows has no permission bits.
    if (process.platform !== 'win32') expect(statSync(record).mode & 0o077).toBe(0);

    const recording = openRecording(record);
    recording.run({ until: 20 });
    expect(recording.ticks).toBe(20);
    expect(recording.run()).toEqual({ kind: 'end' });
    expect(recording.requests({ api: 'JoinGroup' })[0]).toMatchObject({ groups: ['billing'] });
    expect(recording.report()).toContain('JoinGroup');

    const { stdout, stderr } = await runCommand(['replay', record, '--print', 'requests']);
    expect(stderr).toMatch(/^\d+ ticks replayed to the end: the output is identical\n$/);
    expect(stdout.toString()).toMatch(/ request .* api=JoinGroup .*"groupId":"billing"/);
    expect(stdout.toString()).toMatch(/ answer .* api=JoinGroup .*"generationId":1/);
    // In an earlier tick, a request may be in flight.
    const ticks = recording.ticks - 1;
    const stopped = await runCommand(['replay', record, '--until', `${ticks}`, '--print', 'state']);
    expect(JSON.parse(stopped.stdout.toString())).toMatchObject({ ticks, tickets: [] });
  });

  it('a replay matches a recording of snapshots, faults, virtual time and power cuts', async () => {
    const record = join(directory, 'testing');
    const kafka = await startTestBroker({ record, topics });
    const before = await kafka.snapshot();
    const error = 'NOT_LEADER_OR_FOLLOWER';
    const own = { api: 'Produce', clientId: 'odradek-testing', topic: 'orders', times: 1 } as const;
    const faults = [
      kafka.faults.add({ ...own, error }),
      kafka.faults.add({ ...own, delayMs: 20 }),
      kafka.faults.add({ api: 'ListGroups', delayMs: 20, times: 1 }),
    ];
    kafka.faults.add({ disk: 'slow', delayMs: 5, times: 2 });
    const client = await TcpClient.open(kafka.listeners[0]!.port);
    await client.request('ListGroups', 4, { statesFilter: [], typesFilter: [] });
    await client.close();
    await kafka.produce('orders', [{ value: 'c' }]);
    expect(faults.map(({ hits }) => hits)).toEqual([1, 1, 1]);
    await kafka.restore(before);
    await kafka.time.advance('8d');
    await kafka.produce('orders', [{ value: 'd' }]);
    await kafka.cutPower();
    await kafka.produce('orders', [{ value: 'e' }]);
    await kafka.stop();
    expectSame(record);
    const recording = openRecording(record);
    recording.run();
    // A delayed response is reported when it is sent.
    expect(recording.requests({ api: 'ListGroups' })).toMatchObject([{ errors: [] }]);
  });

  it('a replay matches a recording of a broker that halts', async () => {
    const record = join(directory, 'full');
    const kafka = await startTestBroker({ record, topics });
    const fault = kafka.faults.add({ disk: 'full' });
    const client = await TcpClient.open(kafka.listeners[0]!.port);
    const request = produceRequest('orders', 0, batchOf(['c']));
    // Keep the thread pool busy, so that the last events are written late.
    const others = Array.from({ length: 8 }, () => hashPassword('a', 'b', 300_000, 32, 'sha512'));
    // The refusal races with the halt, which closes the connection.
    await client.request('Produce', PRODUCE_BY_NAME, request).then(
      ({ responses }) =>
        expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR),
      ({ message }) => expect(message).toContain('closed'),
    );
    await client.closed;
    await fault.hit({ timeoutMs: 60_000 });
    await kafka.stop();
    const recording = openRecording(record);
    expect(recording.run()?.kind).toBe('failed');
    expect(recording.report()).toContain(
      'Produce v12 from conf, returned KAFKA_STORAGE_ERROR: orders(0), 1 record',
    );
    await Promise.all(others);
  });

  it('a replay matches a recording of existing data in several log directories', async () => {
    const logDirs = ['one', 'two'].map((name) => join(directory, name)).join(',');
    const options = { memory: false, config: { 'log.dirs': logDirs } };
    const records = Array.from({ length: 100 }, (_, i) => ({ value: `${i} ${'x'.repeat(100)}` }));
    const first = await startTestBroker(options);
    await first.produce('orders', records);
    await first.stop();
    const record = join(directory, 'data');
    const kafka = await startTestBroker({ ...options, record });
    expect(await kafka.records('orders')).toHaveLength(100);
    await kafka.stop();
    expectSame(record);
  });

  it('a replay matches a recording of SASL authentication, without the passwords', async () => {
    const record = join(directory, 'login');
    const users = { alice: 'no-secret-at-all' };
    const broker = await startBroker({ port: 0, users, tls: false, record });
    const { port } = broker.listeners[0]!;
    for (const mechanism of ['PLAIN', 'SCRAM-SHA-256']) {
      const client = await TcpClient.open(port);
      expect((await authenticateClient(client, mechanism, 'alice', users.alice)).errorCode).toBe(0);
      await client.request('Metadata', 12, { topics: null });
      client.socket.destroy();
      const stranger = await TcpClient.open(port);
      const refused = await authenticateClient(stranger, mechanism, 'alice', 'another-secret');
      expect(refused.errorCode).not.toBe(0);
    }
    await broker.stop();
    const text = readFileSync(record, 'latin1');
    expect(text).toContain('alice');
    expect(text).not.toContain('secret');
    expectSame(record);
  });

  it('a replay matches a recording of each broker of a cluster, without the passwords of its metadata', async () => {
    const record = join(directory, 'cluster');
    const cluster = await startTestCluster({ record, topics, timeoutMs: 60_000 });
    const saltedPassword = randomBytes(32);
    const salt = Buffer.from('salt');
    const mechanism = findScramMechanism('SCRAM-SHA-256')!;
    const { storedKey, serverKey } = scramCredential(mechanism, salt, 4096, saltedPassword);
    const addUsers = async (address: string, names: readonly string[]): Promise<void> => {
      const client = await TcpClient.open(Number(address.split(':').at(-1)));
      const credential = { mechanism: 1, iterations: 4096, salt, saltedPassword };
      const upsertions = names.map((name) => ({ name, ...credential }));
      const { results } = await client.request('AlterUserScramCredentials', 0, { upsertions });
      expect(results.filter(({ errorCode }) => errorCode !== 0)).toEqual([]);
      client.socket.destroy();
    };
    const addresses = cluster.bootstrapServers.split(',');
    for (const [at, address] of addresses.entries()) await addUsers(address, [`user${at}`]);
    await cluster.moveLeader('orders', 0, 2);
    await cluster.brokers[1]!.stop();
    // The restarted broker fetches all these credentials in one large response.
    const many = Array.from({ length: 600 }, (_, at) => `late${at}`);
    await addUsers(addresses[0]!, many);
    await cluster.brokers[1]!.restart();
    await cluster.produce('orders', { value: 'c' });
    await cluster.stop();
    for (const life of ['1.1', '2.1', '2.2', '3.1']) {
      expectSame(`${record}.${life}`);
      const recorded = readFileSync(`${record}.${life}`);
      expect(recorded.includes('user2')).toBe(true);
      for (const secret of [saltedPassword, storedKey, serverKey]) {
        expect(recorded.includes(secret)).toBe(false);
      }
    }
    expect(existsSync(`${record}.1.2`)).toBe(false);
  });
});

it('a recording that cannot be written fails startup', async () => {
  const record = join(directory, 'nowhere', 'file');
  await expect(startBroker({ port: 0, record })).rejects.toThrow(/the recording cannot .*ENOENT/);
});
