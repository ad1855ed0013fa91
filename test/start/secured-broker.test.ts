/** Tests `startBroker({ users, tls })` and `odradek start --user … --tls` from a client's side. */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { secureStart } from '../../src/cli/start/start-security.ts';
import { type Broker, startBroker } from '../../src/index.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { authenticateClient } from '../support/authenticate.ts';
import { TcpClient } from '../support/tcp-client.ts';

const users = { alice: 'alice-secret', 'böb "b"': 'p=a,s\\s:"ö' };
const directory = mkdtempSync(join(tmpdir(), 'odradek-secured-'));
const brokers: Broker[] = [];

afterEach(async () => {
  await Promise.all(brokers.splice(0).map((broker) => broker.stop()));
});
afterAll(() => rmSync(directory, { recursive: true }));

async function start(options: Parameters<typeof startBroker>[0]): Promise<Broker> {
  const broker = await startBroker({ port: 0, ...options });
  brokers.push(broker);
  return broker;
}

function open({ listeners, tls }: Broker): Promise<TcpClient> {
  const { port, host } = listeners[0]!;
  if (tls === null) return TcpClient.open(port, host);
  return TcpClient.over(connect({ port, host, ca: tls.ca }), 'secureConnect');
}

async function codeOfLogin(
  broker: Broker,
  mechanism: string,
  name: string,
  password: string,
): Promise<number> {
  const client = await open(broker);
  const { errorCode } = await authenticateClient(client, mechanism, name, password);
  if (errorCode === 0) await client.request('Metadata', 12, { topics: [] });
  await client.close();
  return errorCode;
}

describe('startBroker', () => {
  it('startBroker authenticates its users with every mechanism, and rejects a wrong password', async () => {
    for (const tls of [false, true]) {
      const broker = await start({ users, tls });
      for (const mechanism of ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512']) {
        for (const [name, password] of Object.entries(users)) {
          expect(await codeOfLogin(broker, mechanism, name, password)).toBe(0);
        }
        expect(await codeOfLogin(broker, mechanism, 'alice', 'wrong')).toBe(
          ErrorCode.SASL_AUTHENTICATION_FAILED,
        );
      }
    }
  });

  it('startBroker writes its CA certificate to a file, and deletes it at shutdown', async () => {
    const broker = await startBroker({ port: 0, tls: true });
    const { ca, caFile } = broker.tls!;
    expect(readFileSync(caFile, 'utf8')).toBe(ca);
    expect(broker.clientSettings().kafkajs).toEqual({
      brokers: [broker.bootstrapServers],
      ssl: { ca: [ca] },
    });
    await broker.stop();
    expect(existsSync(caFile)).toBe(false);
  });

  it('startBroker rejects empty users or passwords, and users combined with explicit listeners', async () => {
    await expect(start({ users: {} })).rejects.toThrow('at least one user is required');
    await expect(start({ users: { alice: '' } })).rejects.toThrow('must be a non-empty string');
    const config = { listeners: 'PLAINTEXT://127.0.0.1:0' };
    await expect(startBroker({ users, config })).rejects.toThrow('cannot be used when the config');
    const plain = await start({ users });
    expect(() => plain.clientSettings('carol')).toThrow('without a user carol');
    expect(plain.clientSettings().confluent).toMatchObject({ 'sasl.username': 'alice' });
  });
});

describe('odradek start', () => {
  it('odradek start keeps its certificate beside the data', () => {
    const options = { dataDir: join(directory, 'data') };
    const { security, invitation } = secureStart(options, ['alice:se:cret'], true);
    const caFile = join(options.dataDir, 'ca.pem');
    expect(invitation('127.0.0.1:1')).toBe(
      `odradek: try odradek topics list -b 127.0.0.1:1 --tls-ca ${caFile} --user alice:PASSWORD`,
    );
    expect(security.protocol).toBe('SASL_SSL');
    // Windows has no permission bits.
    if (process.platform !== 'win32')
      expect(statSync(join(options.dataDir, 'broker-key.pem')).mode & 0o777).toBe(0o600);
    expect(secureStart(options, ['alice:se:cret'], true).security).toEqual(security);
    // A different host gets a new certificate.
    const other = secureStart({ ...options, host: 'broker.test' }, [], true);
    expect(other.security.properties.get('ssl.keystore.key')).not.toBe(
      security.properties.get('ssl.keystore.key'),
    );
  });

  it('odradek start rejects users without a name or a password', () => {
    expect(() => secureStart({}, [':secret'], false)).toThrow('has no user name');
    expect(() => secureStart({}, ['alice'], false)).toThrow('ODRADEK_PASSWORD');
    expect(() => secureStart({}, ['alice:a', 'alice:b'], false)).toThrow('more than once');
    const environment = { ODRADEK_PASSWORD: 'secret' };
    const { security } = secureStart({ environment }, ['alice'], false);
    expect([...security.properties.values()].join()).toContain('user_alice=secret');
  });
});
