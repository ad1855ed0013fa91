/** The SASL session rules, as observed with Apache Kafka 4.3.1. Expiry is tested in virtual time, and the rest over real sockets. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../../src/index.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { encodeRequest } from '../../../simulator/messages.ts';
import { authenticateVia, type SendRequest } from '../../../simulator/sasl-exchange.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { authenticateClient } from '../../../support/authenticate.ts';
import { framed, TcpClient } from '../../../support/tcp-client.ts';

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const DELAY_MS = 50;
const SESSION_MS = 3000;
const CLOSED = 'was closed';
const SOFTWARE = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };

let broker: Broker;
const clients: TcpClient[] = [];

beforeAll(async () => {
  broker = await startBroker({
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required user_alice="a" user_bob="b";`,
      'connection.failed.authentication.delay.ms': DELAY_MS,
      'connections.max.reauth.ms': SESSION_MS,
    },
  });
});

afterAll(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await broker.stop();
});

async function open(): Promise<TcpClient> {
  const { port } = broker.listeners.find(({ name }) => name === 'SASL_PLAINTEXT')!;
  const client = await TcpClient.open(port);
  clients.push(client);
  return client;
}

async function alice(): Promise<TcpClient> {
  const client = await open();
  expect(await authenticateClient(client, 'PLAIN', 'alice', 'a')).toMatchObject({
    errorCode: 0,
    sessionLifetimeMs: SESSION_MS,
  });
  return client;
}

/** Returns how long the client waited for the response to `asked`. */
async function waitedMs(asked: () => Promise<unknown>): Promise<number> {
  const startedAtMs = performance.now();
  await asked();
  return performance.now() - startedAtMs;
}

describe('before authentication', () => {
  it('ApiVersions is allowed once, and again only after an unsupported version', async () => {
    const client = await open();
    expect((await client.request('ApiVersions', 4, SOFTWARE)).errorCode).toBe(0);
    await expect(client.request('ApiVersions', 4, SOFTWARE)).rejects.toThrow(CLOSED);
    const newer = await open();
    const frame = encodeRequest('ApiVersions', 3, {}, 0);
    frame.writeInt16BE(99, 2);
    newer.socket.write(framed(frame));
    expect(await newer.expectResponse('ApiVersions', 0, 0)).toMatchObject({
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
    });
    expect((await newer.request('ApiVersions', 4, SOFTWARE)).errorCode).toBe(0);
    expect((await authenticateClient(newer, 'PLAIN', 'alice', 'a')).errorCode).toBe(0);
  });

  it('any other request after SaslHandshake gets ILLEGAL_SASL_STATE', async () => {
    const client = await open();
    await client.request('SaslHandshake', 1, { mechanism: 'PLAIN' });
    const errorCode = ErrorCode.ILLEGAL_SASL_STATE;
    expect(await client.request('FindCoordinator', 2, { key: 'g', keyType: 0 })).toMatchObject({
      errorCode,
    });
    await client.closed;
    const other = await open();
    await other.request('SaslHandshake', 1, { mechanism: 'PLAIN' });
    expect(await other.request('ApiVersions', 3, {})).toMatchObject({ errorCode });
    await other.closed;
  });

  it('the response to a disabled mechanism is delayed like that to a wrong password', async () => {
    const client = await open();
    const ms = await waitedMs(async () => {
      const answer = await client.request('SaslHandshake', 1, { mechanism: 'SCRAM-SHA-512' });
      expect(answer.errorCode).toBe(ErrorCode.UNSUPPORTED_SASL_MECHANISM);
    });
    expect(ms).toBeGreaterThanOrEqual(DELAY_MS - 1);
    await client.closed;
  });

  it('an oversized frame closes the connection after the delay, without a response', async () => {
    const client = await open();
    const ms = await waitedMs(async () => {
      client.socket.write(Buffer.from([0, 8, 0, 1]));
      await client.closed;
    });
    expect(ms).toBeGreaterThanOrEqual(DELAY_MS - 1);
  });
});

describe('the expiry of a session', () => {
  const ALICE = { mechanism: 'PLAIN', name: 'alice', password: 'a' };

  function connect() {
    const sim = new SimBroker({
      properties: {
        'listener.security.protocol.map':
          'PLAINTEXT:PLAINTEXT,INNER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.inner.plain.sasl.jaas.config': `${PLAIN_MODULE} required user_alice="a";`,
        'connections.max.reauth.ms': String(SESSION_MS),
      },
    });
    const connection = sim.connect('INNER');
    const ask: SendRequest = (apiName, apiVersion, request) =>
      sim.request(connection, apiName, apiVersion, request);
    const expectNextRequestToClose = (): void => {
      expect(connection.isClosed).toBe(false);
      connection.send('Metadata', 12, { topics: null });
      sim.runUntil(() => connection.isClosed || connection.replies.length > 0);
      expect(connection.replies).toEqual([]);
    };
    return { sim, ask, expectNextRequestToClose };
  }

  it('a SASL session that has expired is closed at its next request, not before', () => {
    const { sim, ask, expectNextRequestToClose } = connect();
    expect(authenticateVia(ask, ALICE).sessionLifetimeMs).toBe(SESSION_MS);
    sim.runFor(SESSION_MS / 2);
    expect(ask('Metadata', 12, { topics: null }).brokers).toHaveLength(1);
    sim.runFor(SESSION_MS / 2 + 1);
    expectNextRequestToClose();
  });

  it('a SASL session continues after a late re-authentication', () => {
    const { sim, ask } = connect();
    expect(authenticateVia(ask, ALICE).errorCode).toBe(0);
    sim.runFor(SESSION_MS + 1);
    expect(authenticateVia(ask, ALICE).errorCode).toBe(0);
    expect(ask('Metadata', 12, { topics: null }).brokers).toHaveLength(1);
  });

  it('a SASL session expires for old clients too', () => {
    const { sim, ask, expectNextRequestToClose } = connect();
    ask('SaslHandshake', 1, { mechanism: 'PLAIN' });
    expect(ask('SaslAuthenticate', 0, { authBytes: Buffer.from('\0alice\0a') }).errorCode).toBe(0);
    sim.runFor(SESSION_MS + 1);
    expectNextRequestToClose();
  });
});

describe('re-authentication', () => {
  it('a SASL session cannot change its principal by re-authenticating', async () => {
    const client = await alice();
    expect(await authenticateClient(client, 'PLAIN', 'bob', 'b')).toMatchObject({
      errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
      errorMessage: 'Cannot change principals during re-authentication from User.alice: User.bob',
    });
    await client.closed;
  });

  it('a SASL session cannot change its mechanism, which is detected at the next request', async () => {
    const client = await alice();
    const handshake = await client.request('SaslHandshake', 1, { mechanism: 'SCRAM-SHA-256' });
    expect(handshake.errorCode).toBe(0);
    const authBytes = Buffer.from('n,,n=alice,r=abc');
    await expect(client.request('SaslAuthenticate', 2, { authBytes })).rejects.toThrow(CLOSED);
  });
});
