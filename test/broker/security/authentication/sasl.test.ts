/** SASL listeners over real sockets: successful authentication, the resulting principals, and the errors on failure. */
import { pbkdf2Sync } from 'node:crypto';
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../../src/index.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { authenticateClient } from '../../../support/authenticate.ts';
import { tryCreateTopicOverTcp } from '../../../support/create-topic.ts';
import { framed, TcpClient } from '../../../support/tcp-client.ts';

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const CONFIG = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required user_alice="alice-secret" user_bob="bob-secret";`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:alice',
  'connection.failed.authentication.delay.ms': 50,
};

let broker: Broker;
const clients: TcpClient[] = [];

beforeEach(async () => {
  broker = await startBroker({ config: CONFIG });
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await broker.stop();
});

async function open(listenerName = 'SASL_PLAINTEXT'): Promise<TcpClient> {
  const { port } = broker.listeners.find(({ name }) => name === listenerName)!;
  const client = await TcpClient.open(port);
  clients.push(client);
  return client;
}

async function setScramUser(name: string, mechanism: number, password: string): Promise<void> {
  const salt = Buffer.from('salt');
  const [hash, keyBytes] = mechanism === 1 ? ['sha256', 32] : ['sha512', 64];
  const saltedPassword = pbkdf2Sync(password, salt, 4096, Number(keyBytes), String(hash));
  const admin = await open('PLAINTEXT');
  const { results } = await admin.request('AlterUserScramCredentials', 0, {
    deletions: [],
    upsertions: [{ name, mechanism, iterations: 4096, salt, saltedPassword }],
  });
  expect(results[0]!.errorCode).toBe(0);
}

describe('a listener with SASL', () => {
  it('authenticates users with PLAIN, each with their own permissions', async () => {
    const alice = await open();
    await alice.request('ApiVersions', 3, {
      clientSoftwareName: 'test',
      clientSoftwareVersion: '1',
    });
    expect(await authenticateClient(alice, 'PLAIN', 'alice', 'alice-secret')).toMatchObject({
      errorCode: 0,
    });
    expect(await tryCreateTopicOverTcp(alice, 'hers')).toBe(0);
    const bob = await open();
    await authenticateClient(bob, 'PLAIN', 'bob', 'bob-secret');
    expect(await tryCreateTopicOverTcp(bob, 'his')).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  });

  it.each([
    ['SCRAM-SHA-256', 1],
    ['SCRAM-SHA-512', 2],
  ] as const)('applies changes to %s credentials at runtime', async (mechanism, type) => {
    const invalid = `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`;
    const refused = { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage: invalid };
    expect(await authenticateClient(await open(), mechanism, 'carol', 'first')).toMatchObject(
      refused,
    );
    await setScramUser('carol', type, 'first');
    expect(await authenticateClient(await open(), mechanism, 'carol', 'first')).toMatchObject({
      errorCode: 0,
    });
    await setScramUser('carol', type, 'second');
    expect(await authenticateClient(await open(), mechanism, 'carol', 'first')).toMatchObject(
      refused,
    );
    expect(await authenticateClient(await open(), mechanism, 'carol', 'second')).toMatchObject({
      errorCode: 0,
    });
    const admin = await open('PLAINTEXT');
    await admin.request('AlterUserScramCredentials', 0, {
      deletions: [{ name: 'carol', mechanism: type }],
      upsertions: [],
    });
    expect(await authenticateClient(await open(), mechanism, 'carol', 'second')).toMatchObject(
      refused,
    );
  });

  it('delays the response to a wrong password, then closes the connection', async () => {
    const client = await open();
    const startedAtMs = performance.now();
    expect(await authenticateClient(client, 'PLAIN', 'alice', 'wrong')).toMatchObject({
      errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
      errorMessage: 'Authentication failed: Invalid username or password',
    });
    // A timer can fire up to a millisecond early.
    expect(performance.now() - startedAtMs).toBeGreaterThanOrEqual(49);
    await client.closed;
  });

  it('rejects a dynamic change of its PLAIN users, which would not take effect', async () => {
    const admin = await open('PLAINTEXT');
    const name = 'listener.name.sasl_plaintext.plain.sasl.jaas.config';
    const configs = [{ name, configOperation: 0, value: `${PLAIN_MODULE} required user_bob="b";` }];
    const resources = [{ resourceType: 4, resourceName: '1', configs }];
    const { responses } = await admin.request('IncrementalAlterConfigs', 1, { resources });
    expect(responses[0]).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: expect.stringContaining('for existing listener ListenerName(SASL_PLAINTEXT)'),
    });
  });

  it('lists its mechanisms when a client requests an unsupported one', async () => {
    const client = await open();
    expect(await client.request('SaslHandshake', 1, { mechanism: 'GSSAPI' })).toEqual({
      errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM,
      mechanisms: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'],
    });
    await client.closed;
  });

  it('closes the connection on a request before authentication, and keeps serving others', async () => {
    const client = await open();
    await expect(client.request('Metadata', 12, { topics: null })).rejects.toThrow('was closed');
    const alice = await open();
    await authenticateClient(alice, 'PLAIN', 'alice', 'alice-secret');
    const stranger = await open();
    await stranger.request('SaslHandshake', 1, { mechanism: 'PLAIN' });
    expect(await stranger.request('Metadata', 13, { topics: null })).toMatchObject({
      errorCode: ErrorCode.ILLEGAL_SASL_STATE,
      brokers: [],
    });
    await stranger.closed;
    expect(await tryCreateTopicOverTcp(alice, 'hers')).toBe(0);
  });

  it('rejects large frames before authentication, and accepts them afterwards', async () => {
    const stranger = await open();
    stranger.socket.write(Buffer.from([0, 8, 0, 1]));
    await stranger.closed;
    const alice = await open();
    await authenticateClient(alice, 'PLAIN', 'alice', 'alice-secret');
    const names = Array.from({ length: 3000 }, (_, i) => ({ name: `${i}-${'x'.repeat(200)}` }));
    const metadata = await alice.request('Metadata', 1, { topics: names });
    expect(metadata.topics).toHaveLength(3000);
  });

  it('accepts raw tokens from clients without SaslAuthenticate', async () => {
    const client = await open();
    await client.request('SaslHandshake', 0, { mechanism: 'PLAIN' });
    client.socket.removeAllListeners('data');
    const answered = once(client.socket, 'data');
    client.socket.write(framed(Buffer.from('\0alice\0alice-secret')));
    // The response is an empty token.
    expect(await answered).toEqual([Buffer.alloc(4)]);
  });
});

describe('a listener without SASL', () => {
  it('responds to SaslHandshake with ILLEGAL_SASL_STATE, like Apache Kafka', async () => {
    const client = await open('PLAINTEXT');
    expect(await client.request('SaslHandshake', 1, { mechanism: 'PLAIN' })).toEqual({
      errorCode: ErrorCode.ILLEGAL_SASL_STATE,
      mechanisms: [],
    });
    expect(await tryCreateTopicOverTcp(client, 'mine')).toBe(0);
  });
});

describe('an invalid SASL listener config', () => {
  it.each([
    [{ 'sasl.enabled.mechanisms': 'GSSAPI' }, 'GSSAPI (Kerberos) requires listener.name.'],
    [{ 'sasl.enabled.mechanisms': 'PLAIN,CRAM-MD5' }, 'CRAM-MD5 is not supported'],
    [{ 'sasl.enabled.mechanisms': '' }, 'No SASL mechanisms are enabled'],
    [
      { 'listener.name.sasl_plaintext.plain.sasl.jaas.config': 'com.example.Module required;' },
      'com.example.Module is not a supported login module for PLAIN',
    ],
    [
      { 'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required a=";` },
      'unterminated quoted value in JAAS config',
    ],
    [
      {
        'listener.name.sasl_plaintext.plain.sasl.server.callback.handler.class': 'com.example.Mine',
      },
      'com.example.Mine cannot be loaded',
    ],
  ])('startup fails with the SASL config %j', async (config, message) => {
    await expect(startBroker({ config: { ...CONFIG, ...config } })).rejects.toThrow(message);
  });
});
