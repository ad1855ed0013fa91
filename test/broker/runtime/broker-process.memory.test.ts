/** A whole broker on real sockets and real files. */
import { existsSync, mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { BrokerProcess, StoppedAtStartError } from '../../../src/broker/runtime/broker-process.ts';
import {
  type Broker,
  type StartBrokerOptions,
  type StartClusterOptions,
  startBroker,
  startCluster,
} from '../../../src/index.ts';
import { LazyPinoLogger } from '../../../src/platform/process/pino-logger.ts';
import { startAdmin } from '../../../src/start/admin.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';
import { encodeRequest } from '../../simulator/messages.ts';
import { batchesOf, batchOf, fetchRequest, produceRequest } from '../../simulator/topics.ts';
import { createTopicOverTcp } from '../../support/create-topic.ts';
import { freePort } from '../../support/free-port.js';
import { framed, TcpClient } from '../../support/tcp-client.ts';

const brokers: Broker[] = [];
const clients: TcpClient[] = [];
const directories: string[] = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await Promise.all(brokers.splice(0).map((broker) => broker.stop()));
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true });
});

async function start(options: StartBrokerOptions = {}): Promise<Broker> {
  const isNamed = options.config?.['listeners'] !== undefined;
  const broker = await startBroker(isNamed ? options : { port: 0, ...options });
  brokers.push(broker);
  return broker;
}

async function open(broker: Broker, listener = 0): Promise<TcpClient> {
  const { port, host } = broker.listeners[listener]!;
  const client = await TcpClient.open(port, host);
  clients.push(client);
  return client;
}

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-process-'));
  directories.push(directory);
  return directory;
}

async function produce(client: TcpClient, topic: string, ...values: string[]): Promise<number> {
  const request = produceRequest(topic, 0, batchOf(values));
  const response = await client.request('Produce', 9, request);
  const { errorCode, baseOffset } = response.responses[0]!.partitionResponses[0]!;
  expect(errorCode).toBe(0);
  return baseOffset;
}

async function readValues(client: TcpClient, topic: string): Promise<string[]> {
  const values: string[] = [];
  for (;;) {
    const response = await client.request('Fetch', 12, fetchRequest(topic, 0, values.length));
    const batches = batchesOf(response.responses[0]!.partitions[0]!);
    if (batches.length === 0) return values;
    values.push(...batches.flatMap(({ records }) => records.map(({ value }) => String(value))));
  }
}

describe('several log directories', () => {
  it('log directories are served even if one of them is a file', async () => {
    const directory = newDirectory();
    const [good, bad] = [join(directory, 'good'), join(directory, 'bad')];
    writeFileSync(bad, 'not a directory');
    const broker = await start({
      memory: false,
      config: { 'log.dirs': `${good},${bad}` },
    });
    const client = await open(broker);
    await createTopicOverTcp(client, 'kept');
    await produce(client, 'kept', 'value');
    const { results } = await client.request('DescribeLogDirs', 4, { topics: null });
    expect(results).toMatchObject([
      { logDir: good, errorCode: 0 },
      { logDir: bad, errorCode: 56 },
    ]);
  });

  it('clients know relative log directories by their absolute paths', async () => {
    const directory = newDirectory();
    const paths = ['disk-a', 'disk-b'].map((name) => join(directory, name));
    const config = { 'log.dirs': paths.map((path) => relative('.', path)).join() };
    const client = await open(await start({ memory: false, config }));
    await createTopicOverTcp(client, 't');
    const { results } = await client.request('DescribeLogDirs', 4, { topics: null });
    expect(results.map(({ logDir }) => logDir)).toEqual(paths);
    const dirs = [{ path: paths[1]!, topics: [{ name: 't', partitions: [0] }] }];
    const moved = await client.request('AlterReplicaLogDirs', 2, { dirs });
    expect(moved.results).toMatchObject([{ partitions: [{ errorCode: 0 }] }]);
  });
});

describe('listeners', () => {
  it('a listener on port 0 advertises the bound port', async () => {
    const broker = await start();
    const [listener] = broker.listeners;
    expect(broker.bootstrapServers).toBe(`127.0.0.1:${listener!.port}`);
    expect(listener!.port).toBeGreaterThan(0);
    const client = await open(broker);
    const { brokers: nodes } = await client.request('Metadata', 12, { topics: [] });
    expect(nodes).toMatchObject([{ host: '127.0.0.1', port: listener!.port }]);
  });

  it('the listeners of a controller-only node serve tools and close at shutdown', async () => {
    const port = await freePort();
    const broker = await start({
      config: {
        'process.roles': 'controller',
        'controller.listener.names': 'CONTROLLER',
        'node.id': '1',
        listeners: `CONTROLLER://127.0.0.1:${port}`,
        'controller.quorum.voters': `1@127.0.0.1:${port}`,
      },
    });
    expect(broker.bootstrapServers).toBe(`127.0.0.1:${port}`);
    const client = await TcpClient.open(port, '127.0.0.1');
    clients.push(client);
    const ask = (endpointType: number) => client.request('DescribeCluster', 1, { endpointType });
    let described = await ask(2);
    // Its own registration takes a commit.
    while (described.brokers.length === 0) described = await ask(2);
    const brokers = [{ brokerId: 1, host: '127.0.0.1', port }];
    expect(described).toMatchObject({ errorCode: 0, endpointType: 2, controllerId: 1, brokers });
    expect((await ask(1)).errorMessage).toBe(
      'The request was sent to an endpoint of type CONTROLLER, ' +
        'but we wanted an endpoint of type BROKER',
    );
    // Version 0 has no endpoint type.
    expect((await client.request('DescribeCluster', 0, {})).errorCode).toBe(42);
    await broker.stop();
  });

  it('the listeners of a standalone node include no controller listener, and none is advertised', async () => {
    const client = await open(await start());
    const partitions = [{ partitionIndex: 0 }];
    const topics = [{ topicName: '__cluster_metadata', partitions }];
    const { nodes } = await client.request('DescribeQuorum', 2, { topics });
    expect(nodes).toEqual([{ nodeId: 1, listeners: [] }]);
  });

  it('several listeners each get their own port', async () => {
    const broker = await start({
      config: {
        listeners: 'ONE://127.0.0.1:0,TWO://127.0.0.1:0',
        'advertised.listeners': 'ONE://one.test:0,TWO://two.test:4711',
        'listener.security.protocol.map': 'ONE:PLAINTEXT,TWO:PLAINTEXT,CONTROLLER:PLAINTEXT',
        'inter.broker.listener.name': 'ONE',
      },
    });
    const [one, two] = broker.listeners;
    expect(one!.port).not.toBe(two!.port);
    const addresses = [];
    for (const i of [0, 1]) {
      const client = await open(broker, i);
      const { brokers: nodes } = await client.request('Metadata', 12, { topics: [] });
      addresses.push(nodes.map(({ host, port }) => `${host}:${port}`));
    }
    expect(addresses).toEqual([[`one.test:${one!.port}`], ['two.test:4711']]);
  });

  it('a listener can bind an IPv6 address', async () => {
    const broker = await start({ host: '::1' });
    expect(broker.bootstrapServers).toBe(`[::1]:${broker.listeners[0]!.port}`);
    const client = await open(broker);
    const { brokers: nodes } = await client.request('Metadata', 12, { topics: [] });
    expect(nodes).toMatchObject([{ host: '::1', port: broker.listeners[0]!.port }]);
  });

  it('a port in use fails startup, is named in the error, and leaves the data directory unlocked', async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    const { port } = other.address() as { port: number };
    const dataDir = newDirectory();
    const value = `PLAINTEXT://127.0.0.1:${port}`;
    await expect(startBroker({ port, dataDir })).rejects.toMatchObject({
      key: 'listeners',
      value,
      message:
        `listeners: cannot listen on ${value}: the port is in use: is another broker running? ` +
        'Set port: 0 to use any free port',
    });
    other.close();
    const broker = await start({ dataDir });
    expect((await (await open(broker)).request('ApiVersions', 0, {})).errorCode).toBe(0);
  });

  it('a listener on the address of another machine is rejected', async () => {
    const value = 'PLAINTEXT://203.0.113.1:0';
    await expect(startBroker({ host: '203.0.113.1', port: 0 })).rejects.toMatchObject({
      key: 'listeners',
      value,
      message: `listeners: cannot listen on ${value}: this machine has no such address`,
    });
  });
});

describe('frames', () => {
  it('frames are read when they arrive byte by byte, or several in one chunk', async () => {
    const client = await open(await start());
    const replies = [1, 2, 3, 4].map((id) => client.expectResponse('ApiVersions', 0, id));
    for (const byte of framed(encodeRequest('ApiVersions', 0, {}, 1))) {
      client.socket.write(Buffer.of(byte));
    }
    expect((await replies[0]!).errorCode).toBe(0);
    const frames = [2, 3, 4].map((id) => framed(encodeRequest('ApiVersions', 0, {}, id)));
    client.socket.write(Buffer.concat(frames));
    await Promise.all(replies);
  });

  it.each([
    { what: 'above socket.request.max.bytes', size: 5001 },
    { what: 'of a negative size', size: -1 },
    { what: 'that is another protocol', size: 0x47455420 },
  ])('frames $what close the connection', async ({ size }) => {
    const broker = await start({ config: { 'socket.request.max.bytes': '5000' } });
    const client = await open(broker);
    const head = Buffer.alloc(4);
    head.writeInt32BE(size);
    client.socket.write(head);
    await client.closed;
    expect((await (await open(broker)).request('ApiVersions', 0, {})).errorCode).toBe(0);
  });

  it('frames that a disconnecting client leaves incomplete do not affect other clients', async () => {
    const broker = await start();
    const client = await open(broker);
    client.socket.write(framed(encodeRequest('ApiVersions', 0, {}, 1)).subarray(0, 7));
    await client.close();
    expect((await (await open(broker)).request('ApiVersions', 0, {})).errorCode).toBe(0);
  });
});

describe('back-pressure', () => {
  it('a client that does not read is paused, and receives every response once it reads', async () => {
    const broker = await start();
    const client = await open(broker);
    await createTopicOverTcp(client, 't');
    const value = 'x'.repeat(900_000);
    await produce(client, 't', value);
    client.socket.pause();
    const count = 60;
    const replies = Array.from({ length: count }, () => {
      return client.request('Fetch', 12, fetchRequest('t', 0, 0));
    });
    const other = await open(broker);
    const before = process.memoryUsage();
    for (let i = 0; i < 50; i++) await other.request('Metadata', 12, { topics: null });
    const after = process.memoryUsage();
    expect(after.arrayBuffers - before.arrayBuffers).toBeLessThan(32 * 1024 * 1024);
    client.socket.resume();
    for (const { responses } of await Promise.all(replies)) {
      expect(batchesOf(responses[0]!.partitions[0]!)).toHaveLength(1);
    }
  });
});

describe('shutdown', () => {
  it('shutdown completes a long poll, closes connections, and can be requested twice', async () => {
    const broker = await start();
    const client = await open(broker);
    await createTopicOverTcp(client, 't');
    const poll = client.request('Fetch', 12, fetchRequest('t', 0, 0, { maxWaitMs: 60_000 }));
    // A response to a later request on another connection shows that the poll has been received.
    await (await open(broker)).request('Metadata', 12, { topics: [] });
    await Promise.all([broker.stop(), broker.stop()]);
    expect((await poll).responses[0]!.partitions[0]!.errorCode).toBe(0);
    await client.closed;
    await expect(TcpClient.open(broker.listeners[0]?.port ?? 1)).rejects.toThrow();
  });

  it('shutdown keeps all records for the next startup', async () => {
    const dataDir = newDirectory();
    const first = await start({ dataDir });
    const client = await open(first);
    await createTopicOverTcp(client, 't');
    expect(await produce(client, 't', 'a', 'b')).toBe(0);
    await first.stop();
    const second = await start({ dataDir });
    const again = await open(second);
    expect(await readValues(again, 't')).toEqual(['a', 'b']);
    expect(await produce(again, 't', 'c')).toBe(2);
    expect(await readValues(again, 't')).toEqual(['a', 'b', 'c']);
  });
});

describe('shutdown during startup', () => {
  it('shutdown during startup leaves nothing open, whatever was being opened', async () => {
    const dataDir = newDirectory();
    const config = new KafkaConfig(nodeProperties({ port: 0, adminPort: 0, dataDir }));
    const logger = new LazyPinoLogger({ level: 'silent', fd: 2, pretty: false });
    const process = new BrokerProcess({ config, logger, startAdmin });
    const started = expect(process.start()).rejects.toThrow(StoppedAtStartError);
    await process.stop();
    await started;
    expect(process.adminUrl).toBeNull();
    await start({ dataDir });
  });
});

describe('a data directory', () => {
  it('a second broker cannot use a data directory, and does not affect the first', async () => {
    const dataDir = newDirectory();
    const first = await start({ dataDir });
    await expect(startBroker({ port: 0, dataDir })).rejects.toThrow(/in use/);
    const client = await open(first);
    await createTopicOverTcp(client, 't');
    expect(await produce(client, 't', 'a')).toBe(0);
  });

  it('an in-memory data directory is not shared between brokers', async () => {
    const [one, two] = [await start({ memory: true }), await start({ memory: true })];
    await createTopicOverTcp(await open(one), 't');
    const { topics } = await (await open(two)).request('Metadata', 12, { topics: null });
    expect(topics).toEqual([]);
  });
});

describe('a failed startup', () => {
  it('a failed startup keeps no file open', async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    const { port } = other.address() as { port: number };
    const dataDir = newDirectory();
    // Lists the open files in the data directory, on systems with /proc.
    const openHere = (): string[] =>
      (existsSync('/proc/self/fd') ? readdirSync('/proc/self/fd') : []).flatMap((fd) => {
        const target = targetOf(`/proc/self/fd/${fd}`);
        return target.startsWith(dataDir) ? [target] : [];
      });
    // Only a node that is already formatted opens its logs before it finds the port taken.
    await (await start({ dataDir })).stop();
    await expect(startBroker({ port, dataDir })).rejects.toThrow('the port is in use');
    // Loading the logs has removed the marker.
    expect(existsSync(join(dataDir, '.kafka_cleanshutdown'))).toBe(false);
    // A check of the lock file may still be in flight.
    await expect.poll(openHere).toEqual([]);
    other.close();
  });

  it('a failed startup names the directory that cannot be used', async () => {
    const file = join(newDirectory(), 'file');
    writeFileSync(file, '');
    const [below, isFile] = [join(file, 'below'), `${file} exists and is not a directory`];
    // Windows has no error for a parent that is a file, so the broker meets the file itself.
    const isBelow = process.platform === 'win32' ? /exists and/ : /a parent of .*/;
    for (const [dataDir, why] of [
      [file, isFile],
      [below, process.platform === 'win32' ? isFile : `a parent of ${below} is not a directory`],
    ]) {
      await expect(startBroker({ port: 0, dataDir: dataDir! })).rejects.toMatchObject({
        key: 'log.dirs',
        value: dataDir,
        message: `log.dirs: ${dataDir} cannot be used: ${why}`,
      });
    }
    await expect(startCluster({ dataDir: below })).rejects.toMatchObject({
      key: 'log.dirs',
      message: expect.stringMatching(`${isBelow.source} is not a directory`),
    });
  });
});

function targetOf(link: string): string {
  try {
    return readlinkSync(link);
  } catch {
    return '';
  }
}

describe('options', () => {
  it('options with misspelled names are rejected', async () => {
    const slip = { port: 0, datadir: '/nowhere' } as StartBrokerOptions;
    await expect(startBroker(slip)).rejects.toThrow(
      'startBroker has no option datadir: valid options are port, host, dataDir, memory, ',
    );
    const nodes = { nodes: 3 } as StartClusterOptions;
    await expect(startCluster(nodes)).rejects.toThrow(
      'startCluster has no option nodes: valid options are ',
    );
    await expect(startCluster({ brokers: 1.5 })).rejects.toThrow(
      'brokers must be a whole number from 1 to 100, got 1.5',
    );
  });

  it.each([
    [{ tls: 'yes' }, 'startBroker: tls must be a boolean'],
    [{ users: 'alice:secret' }, 'startBroker: users must be an object'],
    [{ users: ['alice'] }, 'startBroker: users must be an object'],
    [{ port: '0' }, 'startBroker: port must be a number'],
    [{ port: 65536 }, 'a port is a number from 0 to 65535, not 65536'],
    [0, 'startBroker: the options must be an object, not 0'],
    [null, 'startBroker: the options must be an object, not null'],
  ])('rejects %o, which could be misinterpreted', async (options, message) => {
    await expect(startBroker(options as object)).rejects.toThrow(message);
  });

  it('options with unknown configs cause a process warning', async () => {
    const warned = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    await start({ config: { 'num.partition': 3, 'num.partitions': 3 } });
    expect(warned.mock.calls).toEqual([
      ['unknown config num.partition is ignored: did you mean num.partitions?', 'OdradekWarning'],
    ]);
    warned.mockRestore();
  });

  it('options that leave the data directory unused fail startup', async () => {
    const dataDir = join(newDirectory(), 'data');
    await expect(start({ dataDir, memory: true })).rejects.toThrow('dataDir cannot be combined');
    expect(existsSync(dataDir)).toBe(false);
  });
});

describe('unsupported Java plugins', () => {
  it.each([
    'create.topic.policy.class.name',
    'alter.config.policy.class.name',
    'client.quota.callback.class',
  ])('%s fails startup, because ignoring it would weaken security', async (key) => {
    const config = { [key]: 'com.example.Policy' };
    await expect(startBroker({ port: 0, config })).rejects.toMatchObject({
      message:
        `${key}: com.example.Policy cannot be loaded: ` +
        'Odradek does not run Java classes, and ignoring this one would allow requests that it rejects',
      valid: 'not set',
    });
  });

  it('a principal builder of one listener fails startup', async () => {
    const key = 'listener.name.plaintext.principal.builder.class';
    await expect(startBroker({ port: 0, config: { [key]: 'com.example.Mine' } })).rejects.toThrow(
      `Invalid value com.example.Mine for configuration ${key}`,
    );
  });

  it('an authorizer other than Apache Kafka’s own is rejected', async () => {
    const config = { 'authorizer.class.name': 'com.example.Mine' };
    await expect(startBroker({ port: 0, config })).rejects.toThrow(/only org/);
  });
});
