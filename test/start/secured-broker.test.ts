/** Tests `startBroker({ users, tls })` and `odradek start --user … --tls` from a client's side. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterEach, describe, expect, it } from 'vitest';
import { describeLaunch } from '../../src/cli/start/describe-launch.ts';
import { planStart } from '../../src/cli/start/plan-start.ts';
import { type Broker, startBroker } from '../../src/index.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { prepareLaunch } from '../../src/start/launch.ts';
import { openSecurity } from '../../src/start/security/security.ts';
import { plainNode } from '../../src/start/single-node.ts';
import { authenticateClient } from '../support/authenticate.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const users = { alice: 'alice-secret', 'böb "b"': 'p=a,s\\s:"ö' };
const directory = temporaryDirectory();
const brokers: Broker[] = [];

afterEach(async () => {
  await Promise.all(brokers.splice(0).map((broker) => broker.stop()));
});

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
  const plan = (options: object) =>
    planStart({
      user: [],
      override: [],
      connectPlugin: [],
      port: 0,
      logLevel: 'silent',
      ...options,
    });

  it('odradek start keeps its certificate beside the data', async () => {
    const dataDir = join(directory, 'data');
    const spec = await plan({ dataDir, user: ['alice:se:cret'], tls: true });
    const launch = await prepareLaunch(spec, plainNode);
    await launch.start();
    const { lines, brokers } = describeLaunch(launch);
    await launch.stop();
    expect(lines).toEqual([
      `odradek: try odradek topics list -b ${brokers[0]!.bootstrapServers} --tls-ca ${join(dataDir, 'ca.pem')} --user alice:PASSWORD`,
    ]);
    const { node, certificate } = launch.security;
    expect(node!.protocol).toBe('SASL_SSL');
    // Windows has no permission bits.
    if (process.platform !== 'win32')
      expect(statSync(join(dataDir, 'broker-key.pem')).mode & 0o777).toBe(0o600);
    expect((await openSecurity(spec)).node).toEqual(node);
    // A different host gets a new certificate.
    const other = await openSecurity({ ...spec, host: 'broker.test' });
    expect(other.certificate!.key).not.toBe(certificate!.key);
  });

  it('odradek start rejects users without a name or a password', async () => {
    await expect(plan({ user: [':secret'] })).rejects.toThrow('has no user name');
    await expect(plan({ user: ['alice'] })).rejects.toThrow('ODRADEK_PASSWORD');
    await expect(plan({ user: ['alice:a', 'alice:b'] })).rejects.toThrow('more than once');
    process.env['ODRADEK_PASSWORD'] = 'secret';
    const spec = await plan({ user: ['alice'] }).finally(
      () => delete process.env['ODRADEK_PASSWORD'],
    );
    const { node } = await openSecurity(spec);
    expect([...node!.properties.values()].join()).toContain('user_alice=secret');
  });
});
