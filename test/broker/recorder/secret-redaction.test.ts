/** A recording contains no usable credentials, and can still be replayed. */
import { pbkdf2Sync } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Replay } from '../../../src/broker/recorder/replay.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { findScramMechanism, scramCredential } from '../../../src/protocol/sasl/scram-mechanism.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { authenticateClient } from '../../support/authenticate.ts';
import { TcpClient } from '../../support/tcp-client.ts';

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const ALICE = 'alices-passw0rd';
const CAROL = 'carols-passw0rd';
const KEY_STORE = 'store-passw0rd';
const TOKEN_KEY = 'the-key-of-t0kens';
const CONFIG = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required user_alice="${ALICE}";`,
  'connection.failed.authentication.delay.ms': 0,
  'delegation.token.secret.key': TOKEN_KEY,
  'odradek.scram.for.plain.users': true,
};
const SALT = Buffer.from('carols-salt');

let directory: string;
let broker: Broker;
/** The secrets that must not appear in a recording, by name. */
const secrets = new Map<string, Buffer>(
  Object.entries({ ALICE, CAROL, KEY_STORE, TOKEN_KEY }).map(([name, it]) => [
    name,
    Buffer.from(it),
  ]),
);

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-secrets-'));
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

function start(record: string, config: object = {}): Promise<Broker> {
  const dataDir = join(directory, 'data');
  return startBroker({
    dataDir,
    config: { ...CONFIG, ...config },
    record: join(directory, record),
  });
}

async function open(listenerName = 'SASL_PLAINTEXT'): Promise<TcpClient> {
  return TcpClient.open(broker.listeners.find(({ name }) => name === listenerName)!.port);
}

async function as(name: string, password: string, isToken = false): Promise<TcpClient> {
  const client = await open();
  const answer = await authenticateClient(client, 'SCRAM-SHA-256', name, password, isToken);
  expect(answer.errorCode).toBe(0);
  const [, signature = ''] = answer.authBytes.toString().split('v=');
  secrets.set(`the answer to ${name}`, Buffer.from(signature, 'base64'));
  return client;
}

async function addCarol(admin: TcpClient): Promise<void> {
  const saltedPassword = pbkdf2Sync(CAROL, SALT, 4096, 32, 'sha256');
  const mechanism = findScramMechanism('SCRAM-SHA-256')!;
  const { storedKey, serverKey } = scramCredential(mechanism, SALT, 4096, saltedPassword);
  for (const [name, secret] of Object.entries({ saltedPassword, storedKey, serverKey })) {
    secrets.set(name, secret);
  }
  const carol = { name: 'carol', mechanism: 1, iterations: 4096, salt: SALT, saltedPassword };
  const { results } = await admin.request('AlterUserScramCredentials', 0, { upsertions: [carol] });
  expect(results[0]!.errorCode).toBe(0);
}

async function setKeyStorePassword(admin: TcpClient): Promise<void> {
  const name = 'listener.name.plaintext.ssl.keystore.password';
  const configs = [{ name, configOperation: 0, value: KEY_STORE }];
  const resources = [{ resourceType: 4, resourceName: '1', configs }];
  const { responses } = await admin.request('IncrementalAlterConfigs', 1, { resources });
  expect(responses[0]).toMatchObject({ errorCode: 0 });
}

/** Creates a delegation token for alice, authenticates with it and renews it. */
async function useToken(alice: TcpClient): Promise<Buffer> {
  const { hmac, tokenId } = await alice.request('CreateDelegationToken', 3, { maxLifetimeMs: -1 });
  secrets.set(`the token ${tokenId}`, hmac);
  await as(tokenId, hmac.toString('base64'), true);
  expect((await alice.request('DescribeDelegationToken', 3, { owners: null })).tokens).toHaveLength(
    1,
  );
  await renew(alice, hmac, 0);
  await renew(alice, Buffer.alloc(64, 1), 62);
  return hmac;
}

async function renew(client: TcpClient, hmac: Buffer, errorCode: number): Promise<void> {
  const answer = await client.request('RenewDelegationToken', 2, { hmac, renewPeriodMs: -1 });
  expect(answer.errorCode).toBe(errorCode);
}

function expectHarmless(record: string): void {
  const path = join(directory, record);
  const recorded = readFileSync(path);
  expect(recorded.includes('alice')).toBe(true);
  for (const [name, secret] of secrets) {
    const [base64, hex] = [secret.toString('base64'), secret.toString('hex')];
    const forms = { secret, base64, unpadded: base64.replace(/=*$/, ''), hex };
    for (const [form, bytes] of Object.entries(forms)) {
      expect(recorded.includes(bytes), `${name} (${form}) in ${record}`).toBe(false);
    }
  }
  const replay = new Replay(path);
  while (replay.step());
  expect(replay.ending).toEqual({ kind: 'end' });
}

it('a recording contains no password or derived secret, and replays to the same bytes', async () => {
  // Also cover metadata snapshots.
  broker = await start('first', { 'metadata.log.max.record.bytes.between.snapshots': 1 });
  const admin = await open('PLAINTEXT');
  await addCarol(admin);
  await as('carol', CAROL);
  expect(
    (await authenticateClient(await open(), 'SCRAM-SHA-256', 'carol', 'wrong')).errorCode,
  ).not.toBe(0);
  await setKeyStorePassword(admin);
  const hmac = await useToken(await as('alice', ALICE));
  await broker.stop();

  broker = await start('second');
  await as('carol', CAROL);
  await renew(await as('alice', ALICE), hmac, 0);
  await setKeyStorePassword(await open('PLAINTEXT'));
  await broker.stop();

  expectHarmless('first');
  expectHarmless('second');
});

it('a recording contains no token from a response that a fault delays or cuts off', async () => {
  const kafka = await startTestBroker({ config: CONFIG, record: join(directory, 'faults') });
  broker = kafka;
  const api = 'CreateDelegationToken';
  const when = 'after';
  const fates = [{ delayMs: 1 }, { connection: 'cut' }, { connection: 'silent', when }] as const;
  for (const fate of fates) {
    const fault = kafka.faults.add({ api, times: 1, ...fate });
    const alice = await as('alice', ALICE);
    // The last request stays pending until the broker stops.
    alice.request(api, 3, { maxLifetimeMs: -1 }).catch(() => {});
    await fault.hit({ timeoutMs: 60_000 });
  }
  const alice = await as('alice', ALICE);
  const { tokens } = await alice.request('DescribeDelegationToken', 3, { owners: null });
  expect(tokens).toHaveLength(fates.length);
  for (const { tokenId, hmac } of tokens) secrets.set(`the token ${tokenId}`, hmac);
  await broker.stop();

  expectHarmless('faults');
});
