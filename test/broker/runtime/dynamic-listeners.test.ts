/** Listeners that are added and removed through `listeners`, on real sockets. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { ConfigOperation } from '../../../src/broker/core/controller/configs/alter-configs.ts';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KERBEROS_MODULE, PLAIN_MODULE } from '../../../src/protocol/sasl/login-modules.ts';
import { startAdmin } from '../../../src/start/admin.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';
import { fileWriter, keytabBytes, keytabEntry } from '../../platform/kerberos/test-realm.ts';
import { authenticateClient } from '../../support/authenticate.ts';
import { freePort } from '../../support/free-port.js';
import { TcpClient } from '../../support/tcp-client.ts';
import { startBrokerProcess } from './start-process.ts';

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

async function start(config: Record<string, string> = {}, dataDir?: string, environment = {}) {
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
    config: new KafkaConfig(
      nodeProperties({ memory: dataDir === undefined, dataDir, overrides, environment }),
    ),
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
  /** Makes a change, waits for a log line, and returns what was logged. */
  const apply = async (changes: Changes, logged: string): Promise<string> => {
    lines.length = 0;
    expect(await alter(changes)).toBeNull();
    await vi.waitFor(() => expect(lines.join('\n')).toContain(logged), WAIT_MS);
    return lines.join('\n');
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

it('an added SASL listener takes its users from the JAAS file', async () => {
  const file = fileWriter()('jaas', `KafkaServer { ${PLAIN_MODULE} required user_bob="b"; };`);
  const environment = { KAFKA_OPTS: `-Djava.security.auth.login.config=${file}` };
  const config = { 'sasl.enabled.mechanisms': 'PLAIN' };
  const [port, { apply }] = [await freePort(), await start(config, undefined, environment)];
  await apply(adding(port, 'SASL_PLAINTEXT'), 'Opened');
  const { errorCode } = await authenticateClient(await open(port), 'PLAIN', 'bob', 'b');
  expect(errorCode).toBe(ErrorCode.NONE);
});

it('refuses to add a GSSAPI listener with an unusable keytab, and reads the keytab only when the listener opens', async () => {
  const write = fileWriter();
  vi.stubEnv('KRB5_CONFIG', write('krb5.conf', ''));
  onTestFinished(() => void vi.unstubAllEnvs());
  const keytab = JSON.stringify(write('keytab', 'x'));
  const [port, { alter, apply }] = [await freePort(), await start()];
  const added: Changes = {
    ...adding(port, 'SASL_PLAINTEXT'),
    'listener.name.added.gssapi.sasl.jaas.config': `${KERBEROS_MODULE} required useKeyTab=true keyTab=${keytab} principal="kafka/localhost@ODRADEK.TEST";`,
  };
  expect(await alter(added)).toMatch('keytab');
  write('keytab', keytabBytes(keytabEntry()));
  await apply(added, 'Opened');
  write('keytab', 'x');
  const other = {
    listeners: `${added['listeners']},OTHER://127.0.0.1:${await freePort()}`,
    [MAP]: `${added[MAP]},OTHER:PLAINTEXT`,
  };
  expect(await apply(other, 'Opened')).not.toContain('cannot set up');
  await apply({ listeners: null }, 'Closed');
  expect(await alter(added)).toMatch('keytab');
});

it("refuses to add a broker's first TLS listener with an unusable key store", async () => {
  const [port, { alter, apply }] = [await freePort(), await start()];
  const store = (password: string): Changes => ({
    'listener.name.added.ssl.keystore.location': fileURLToPath(new URL('broker.p12', stores)),
    'listener.name.added.ssl.keystore.password': password,
  });
  // The requests share a connection, so the later ones must wait behind the first while the TLS modules load.
  const refusals = await Promise.all([
    alter({ ...adding(port, 'SSL'), ...store('wrong') }),
    alter({ 'log.retention.ms': 'soon' }),
    alter(adding(port, 'SSL')),
  ]);
  expect(refusals).toEqual([
    expect.stringContaining('the password is incorrect'),
    expect.stringContaining('log.retention.ms'),
    expect.stringContaining('no key store is set'),
  ]);
  await apply({ ...adding(port, 'SSL'), ...store('store-secret') }, 'Opened');
  const socket = connect({ host: '127.0.0.1', port, ca: readFileSync(new URL('ca.pem', stores)) });
  onTestFinished(() => void socket.destroy());
  await expectAdvertised(await TcpClient.over(socket, 'secureConnect'), port);
});

it('logs a port that is in use, and tries again at the next change', async () => {
  const [other, port] = [createServer(), await freePort()];
  await once(other.listen(port, '127.0.0.1'), 'listening');
  const { apply } = await start();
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
