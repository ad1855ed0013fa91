/** Connection limits on real sockets, including dynamic config changes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { type Broker, type ConfigOptions, startBroker } from '../../../../src/index.ts';
import { freePorts } from '../../../support/free-port.js';
import { TcpClient } from '../../../support/tcp-client.ts';

const brokers: Broker[] = [];
const clients: TcpClient[] = [];
const directories: string[] = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await Promise.all(brokers.splice(0).map((broker) => broker.stop()));
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true });
});

async function start(config: ConfigOptions = {}, dataDir?: string): Promise<Broker> {
  const port = config['listeners'] === undefined ? { port: 0 } : {};
  const place = dataDir === undefined ? {} : { dataDir };
  const broker = await startBroker({ ...port, ...place, config });
  brokers.push(broker);
  return broker;
}

async function openAt(port: number): Promise<TcpClient> {
  const client = await TcpClient.open(port);
  clients.push(client);
  return client;
}

function open(broker: Broker, listener = 0): Promise<TcpClient> {
  return openAt(broker.listeners[listener]!.port);
}

type Outcome = { readonly errorCode: number; readonly errorMessage: string | null };

async function change(client: TcpClient, name: string, value: string): Promise<Outcome> {
  const configs = [{ name, configOperation: 0, value }];
  const resources = [{ resourceType: 4, resourceName: '', configs }];
  const response = await client.request('IncrementalAlterConfigs', 1, { resources });
  return response.responses[0]!;
}

/** Reconnects until served, because a slot is free only after the server has seen the other connection close. */
async function untilServed(broker: Broker): Promise<void> {
  await vi.waitFor(async () => (await open(broker)).request('ApiVersions', 0, {}), 60_000);
}

describe('limits of connections', () => {
  it.each([
    { 'max.connections.per.ip': '2' },
    { 'max.connections.per.ip': '50', 'max.connections.per.ip.overrides': '127.0.0.1:2' },
    { 'max.connections.per.ip': '50', 'max.connections.per.ip.overrides': 'localhost:2' },
  ])('connections are limited per address: %o', async (config) => {
    const broker = await start(config);
    const allowed = [await open(broker), await open(broker)];
    for (const client of allowed) await client.request('ApiVersions', 0, {});
    const third = await open(broker);
    await third.closed;
    await allowed[0]!.close();
    await untilServed(broker);
  });

  it('max.connections: a client above the limit waits for a slot', async () => {
    const broker = await start({ 'max.connections': '2' });
    const allowed = [await open(broker), await open(broker)];
    for (const client of allowed) await client.request('ApiVersions', 0, {});
    const third = await open(broker);
    let isAnswered = false;
    const answer = third.request('ApiVersions', 0, {}).then(() => {
      isAnswered = true;
    });
    for (let i = 0; i < 20; i++) await allowed[0]!.request('ApiVersions', 0, {});
    expect(isAnswered).toBe(false);
    await allowed[1]!.close();
    await answer;
  });

  it('max.connections: a waiting client that closes frees its descriptor', async () => {
    const broker = await start({ 'max.connections': '1' });
    await (await open(broker)).request('ApiVersions', 0, {});
    const [silent, asking] = [await open(broker), await open(broker)];
    const answer = asking.request('ApiVersions', 0, {}).catch(() => null);
    // Half-closed sockets end only when the broker closes its side too.
    for (const { socket } of [silent, asking]) socket.end();
    await Promise.all([silent.closed, asking.closed]);
    expect(await answer).toBeNull();
  });

  it('connection limits can be changed while the broker runs', async () => {
    const broker = await start({ 'max.connections': '1' });
    const first = await open(broker);
    await first.request('ApiVersions', 0, {});
    const second = await open(broker);
    const answer = second.request('ApiVersions', 0, {});
    expect(await change(first, 'max.connections', '5')).toMatchObject({ errorCode: 0 });
    await answer;
    expect(await change(first, 'max.connections.per.ip', '2')).toMatchObject({ errorCode: 0 });
    await (await open(broker)).closed;
  });
});

const TWO_LISTENERS = {
  listeners: 'INNER://127.0.0.1:0,OUTER://127.0.0.1:0',
  'listener.security.protocol.map': 'INNER:PLAINTEXT,OUTER:PLAINTEXT',
  'inter.broker.listener.name': 'INNER',
};

/** Returns the indexes of the clients that are served while the first client completes 20 requests. */
async function servedOf(opened: readonly TcpClient[]): Promise<number[]> {
  const served = new Set<number>();
  opened.forEach((client, at) => {
    void client.request('ApiVersions', 0, {}).then(
      () => served.add(at),
      () => {},
    );
  });
  for (let i = 0; i < 20; i++) await opened[0]!.request('ApiVersions', 0, {});
  return [...served].sort();
}

describe('limits of one listener', () => {
  it('per-listener connection limits apply only to that listener, and can be changed', async () => {
    const name = 'listener.name.outer.max.connections';
    const broker = await start({ ...TWO_LISTENERS, [name]: 1 });
    const inner = [await open(broker, 0), await open(broker, 0)];
    expect(await servedOf(inner)).toEqual([0, 1]);
    const outer = [await open(broker, 1), await open(broker, 1), await open(broker, 1)];
    expect(await servedOf(outer)).toEqual([0]);
    expect(await change(inner[0]!, name, '2')).toMatchObject({ errorCode: 0 });
    await outer[1]!.request('ApiVersions', 0, {});
    expect(await servedOf(outer)).toEqual([0, 1]);
  });

  it('per-listener connection limits exempt inter-broker connections, and the longest idle client is closed instead', async () => {
    const broker = await start({ ...TWO_LISTENERS, 'max.connections': 2 });
    const [idle, busy] = [await open(broker, 1), await open(broker, 1)];
    expect(await servedOf([idle, busy])).toEqual([0, 1]);
    await busy.request('ApiVersions', 0, {});
    const ofBroker = await open(broker, 0);
    await ofBroker.request('ApiVersions', 0, {});
    await idle.closed;
    await busy.request('ApiVersions', 0, {});
  });
});

const LOCK_OUTS = ['max.connections', 'listener.name.plaintext.max.connection.creation.rate'];

describe('a dynamic config that would lock out all clients', () => {
  it.each(LOCK_OUTS)(
    'the dynamic config %s=0, which would lock out all clients, is rejected',
    async (name) => {
      const broker = await start();
      const client = await open(broker);
      const { errorCode, errorMessage } = await change(client, name, '0');
      expect(errorCode).toBe(42);
      expect(errorMessage).toContain(`Invalid ${name.replace('listener.name.plaintext.', '')} 0`);
      await (await open(broker)).request('ApiVersions', 0, {});
    },
  );

  // A request sent directly to the controller bypasses the broker's validation, like a value stored before that check
  // existed.
  it.each(LOCK_OUTS)('an already stored %s=0 does not lock out clients', async (name) => {
    const directory = mkdtempSync(join(tmpdir(), 'odradek-limits-'));
    directories.push(directory);
    const [port, controllerPort] = (await freePorts(2)) as [number, number];
    const config = {
      'process.roles': 'broker,controller',
      'node.id': 1,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    };
    const before = await start(config, directory);
    const stored = await change(await openAt(controllerPort), name, '0');
    expect(stored).toMatchObject({ errorCode: 0 });
    await (await open(before)).request('ApiVersions', 0, {});
    await Promise.all(clients.splice(0).map((client) => client.close()));
    await brokers.pop()!.stop();
    const after = await start(config, directory);
    const client = await open(after);
    expect(await change(client, name, '7')).toMatchObject({ errorCode: 0 });
  });
});
