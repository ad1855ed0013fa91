/** Listeners that are added and removed through `listeners`, on real sockets. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { ConfigOperation } from '../../../src/broker/core/controller/configs/alter-configs.ts';
import { startBrokerProcess } from '../../../src/broker/runtime/broker-process.ts';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { PLAIN_MODULE } from '../../../src/protocol/sasl/login-modules.ts';
import { startAdmin } from '../../../src/start/admin.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';
import { authenticateClient } from '../../support/authenticate.ts';
import { freePort } from '../../support/free-port.js';
import { TcpClient } from '../../support/tcp-client.ts';

/** Null deletes a config. */
type Changes = Readonly<Record<string, string | null>>;

const WAIT_MS = 60_000;
const STATIC = 'PLAINTEXT://127.0.0.1:0';
const MAP = 'listener.security.protocol.map';
const JAAS = 'listener.name.added.plain.sasl.jaas.config';
const stores = new URL('../../fixtures/keystores/', import.meta.url);

function adding(port: number, protocol = 'PLAINTEXT'): Changes {
  return {
    listeners: `${STATIC},ADDED://127.0.0.1:${port}`,
    [MAP]: `PLAINTEXT:PLAINTEXT,ADDED:${protocol}`,
  };
}

function withPassword(password: string): Changes {
  return {
    'listener.name.added.sasl.enabled.mechanisms': 'PLAIN',
    [JAAS]: `${PLAIN_MODULE} required user_alice="${password}";`,
  };
}

async function open(port: number): Promise<TcpClient> {
  const client = await TcpClient.open(port);
  onTestFinished(() => client.close());
  return client;
}

async function start(config: Record<string, string> = {}, dataDir?: string) {
  const lines: string[] = [];
  const note = (message: string): void => void lines.push(message);
  const overrides = new Map(
    Object.entries({
      listeners: STATIC,
      'connection.failed.authentication.delay.ms': '0',
      ...config,
    }),
  );
  const broker = await startBrokerProcess({
    config: new KafkaConfig(nodeProperties({ memory: dataDir === undefined, dataDir, overrides })),
    logger: { debug() {}, info: note, warn: note, error: note },
    startAdmin,
  });
  onTestFinished(() => broker.stop());
  const admin = await open(broker.listeners[0]!.port);
  /** Returns null if the broker accepts the changes, and otherwise its error message. */
  const alter = async (changes: Changes): Promise<string | null> => {
    const configs = Object.entries(changes).map(([name, value]) => {
      return {
        name,
        value,
        configOperation: value === null ? ConfigOperation.DELETE : ConfigOperation.SET,
      };
    });
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '1', configs }];
    return (await admin.request('IncrementalAlterConfigs', 1, { resources })).responses[0]!
      .errorMessage;
  };
  /** Makes a change, and waits for a log line. */
  const apply = async (changes: Changes, logged: string): Promise<void> => {
    lines.length = 0;
    expect(await alter(changes)).toBeNull();
    await vi.waitFor(() => expect(lines.join('\n')).toContain(logged), WAIT_MS);
  };
  return { broker, alter, apply };
}

async function expectAdvertised(client: TcpClient, port: number): Promise<void> {
  const ports = async (): Promise<number[]> =>
    (await client.request('Metadata', 12, { topics: [] })).brokers.map((it) => it.port);
  await expect.poll(ports, { timeout: WAIT_MS }).toEqual([port]);
}

it('opens and advertises an added listener, also after a restart, and closes it with its connections', async () => {
  const [port, dataDir] = [await freePort(), mkdtempSync(join(tmpdir(), 'odradek-listeners-'))];
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const first = await start({}, dataDir);
  expect(await first.alter(adding(0))).toMatch('its port cannot be 0');
  await first.apply(adding(port), 'Opened');
  await expectAdvertised(await open(port), port);
  await first.broker.stop();
  const { apply } = await start({}, dataDir);
  const client = await open(port);
  await expectAdvertised(client, port);
  await apply({ listeners: null }, 'Closed');
  await client.closed;
  await expect(open(port)).rejects.toThrow('ECONNREFUSED');
});

it('an added SASL listener authenticates its clients, and takes new passwords only when it is added again', async () => {
  const [port, { alter, apply }] = [await freePort(), await start()];
  const logIn = async (password: string): Promise<number> =>
    (await authenticateClient(await open(port), 'PLAIN', 'alice', password)).errorCode;
  expect(await alter(adding(port, 'SASL_PLAINTEXT'))).toMatch('GSSAPI (Kerberos) requires');
  await apply({ ...adding(port, 'SASL_PLAINTEXT'), ...withPassword('first') }, 'Opened');
  expect(await logIn('first')).toBe(ErrorCode.NONE);
  await expect((await open(port)).request('Metadata', 12, { topics: [] })).rejects.toThrow(
    'closed',
  );
  for (const change of [withPassword('second'), { [JAAS]: null }]) {
    expect(await alter(change)).toMatch(
      'Configs cannot be updated dynamically for existing listener',
    );
  }
  expect(await alter(adding(port, 'PLAINTEXT'))).toMatch('Security protocol cannot be updated');
  expect(await alter(adding(1, 'SASL_PLAINTEXT'))).toMatch('The address cannot be updated');
  await apply({ listeners: null, ...withPassword('second') }, 'Closed');
  await apply(adding(port, 'SASL_PLAINTEXT'), 'Opened');
  expect([await logIn('first'), await logIn('second')]).toEqual([
    ErrorCode.SASL_AUTHENTICATION_FAILED,
    ErrorCode.NONE,
  ]);
});

it('an added TLS listener stays closed until its key store is usable', async () => {
  const [port, { alter, apply }] = [await freePort(), await start()];
  const store = (password: string): Changes => ({
    'listener.name.added.ssl.keystore.location': fileURLToPath(new URL('broker.p12', stores)),
    'listener.name.added.ssl.keystore.password': password,
  });
  await apply({ ...adding(port, 'SSL'), ...store('wrong') }, 'cannot set up the listener ADDED');
  await expect(open(port)).rejects.toThrow('ECONNREFUSED');
  expect(await alter(store('still wrong'))).toMatch('SSLFactory failed');
  await apply(store('store-secret'), 'Opened');
  const socket = connect({ host: '127.0.0.1', port, ca: readFileSync(new URL('ca.pem', stores)) });
  onTestFinished(() => void socket.destroy());
  await expectAdvertised(await TcpClient.over(socket, 'secureConnect'), port);
});

it('logs a port that is in use, and tries again at the next change', async () => {
  const other = createServer();
  await once(other.listen(0, '127.0.0.1'), 'listening');
  const [{ port }, { apply }] = [other.address() as AddressInfo, await start()];
  await apply(adding(port), 'EADDRINUSE').finally(() => other.close());
  await apply({ 'log.retention.ms': '1000' }, 'Opened');
});

it('removes a static listener only if it is not advertised', async () => {
  const { broker, alter, apply } = await start({
    listeners: `${STATIC},ADDED://127.0.0.1:0`,
    [MAP]: 'PLAINTEXT:PLAINTEXT,ADDED:PLAINTEXT',
    'advertised.listeners': STATIC,
  });
  const client = await open(broker.listeners[1]!.port);
  expect(await alter({ listeners: 'ADDED://127.0.0.1:0' })).toMatch('subset');
  await apply({ listeners: STATIC }, 'Closed');
  await client.closed;
});
