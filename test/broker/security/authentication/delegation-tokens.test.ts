/** Delegation tokens over real sockets: creating them, authenticating with them, and the errors for other clients. */
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../../src/index.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { CreateDelegationTokenResponse } from '../../../../src/protocol/generated/create-delegation-token.ts';
import { authenticateClient } from '../../../support/authenticate.ts';
import { TcpClient } from '../../../support/tcp-client.ts';

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const CONFIG = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required user_alice="a" user_bob="b" user_carol="c" user_dave="d";`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:alice',
  'connection.failed.authentication.delay.ms': 0,
  'delegation.token.secret.key': 'secret',
};
const NOBODY = { ownerPrincipalType: null, ownerPrincipalName: null };
const USER = 7;
const DELEGATION_TOKEN = 6;

let broker: Broker;
const clients: TcpClient[] = [];

beforeAll(async () => {
  broker = await startBroker({ config: CONFIG });
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
});

afterAll(() => broker.stop());

async function open(listenerName = 'SASL_PLAINTEXT'): Promise<TcpClient> {
  const { port } = broker.listeners.find(({ name }) => name === listenerName)!;
  const client = await TcpClient.open(port);
  clients.push(client);
  return client;
}

async function as(name: string): Promise<TcpClient> {
  const client = await open();
  expect(await authenticateClient(client, 'PLAIN', name, name.slice(0, 1))).toMatchObject({
    errorCode: 0,
  });
  return client;
}

async function withToken(
  { tokenId, hmac }: Pick<CreateDelegationTokenResponse, 'tokenId' | 'hmac'>,
  mechanism = 'SCRAM-SHA-256',
) {
  const client = await open();
  return {
    client,
    answer: await authenticateClient(client, mechanism, tokenId, hmac.toString('base64'), true),
  };
}

function create(client: TcpClient, request: object = {}, version = 3) {
  const whole = { ...NOBODY, renewers: [], maxLifetimeMs: -1, ...request };
  return client.request('CreateDelegationToken', version, whole);
}

async function allow(resourceType: number, resourceName: string, operation: number): Promise<void> {
  const admin = await open('PLAINTEXT');
  const acl = {
    resourceType,
    resourceName,
    resourcePatternType: 3,
    principal: 'User:bob',
    host: '*',
    operation,
    permissionType: 3,
  };
  const { results } = await admin.request('CreateAcls', 3, { creations: [acl] });
  expect(results[0]!.errorCode).toBe(0);
}

describe('a delegation token', () => {
  it.each(['SCRAM-SHA-256', 'SCRAM-SHA-512'])(
    'a delegation token authenticates its owner with %s',
    async (mechanism) => {
      const startMs = Date.now();
      const token = await create(await as('alice'), { maxLifetimeMs: 600_000 });
      expect(token.errorCode).toBe(0);
      const { client, answer } = await withToken(token, mechanism);
      expect(answer.errorCode).toBe(0);
      expect(answer.sessionLifetimeMs).toBeGreaterThan(599_000 - (Date.now() - startMs));
      expect(answer.sessionLifetimeMs).toBeLessThanOrEqual(600_000);
      const topics = [{ name: `of-${mechanism}`, numPartitions: 1, replicationFactor: 1 }];
      const created = await client.request('CreateTopics', 7, { topics, timeoutMs: 60_000 });
      expect(created.topics[0]!.errorCode).toBe(0);
      // The second authentication uses the credential that was cached by the first.
      expect((await withToken(token, mechanism)).answer.errorCode).toBe(0);
    },
  );

  it('a delegation token is rejected with a wrong secret, and after it has expired', async () => {
    const alice = await as('alice');
    const token = await create(alice);
    const invalid =
      'Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-256';
    const refused = { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage: invalid };
    const forged = { ...token, hmac: Buffer.alloc(64) };
    expect((await withToken(forged)).answer).toMatchObject(refused);
    expect((await withToken({ ...token, tokenId: 'alice' })).answer).toMatchObject(refused);
    // A token id is not accepted as a SCRAM user name.
    const { tokenId, hmac } = token;
    const asUser = await authenticateClient(
      await open(),
      'SCRAM-SHA-256',
      tokenId,
      hmac.toString('base64'),
    );
    expect(asUser).toMatchObject(refused);
    expect((await withToken(token)).answer.errorCode).toBe(0);
    await alice.request('ExpireDelegationToken', 2, { hmac, expiryTimePeriodMs: -1 });
    expect((await withToken(token)).answer).toMatchObject(refused);
  });

  it('a delegation token is denied to unauthenticated clients, and to clients that authenticated with a token', async () => {
    const { client } = await withToken(await create(await as('alice')));
    const errorCode = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    const hmac = Buffer.from('hmac');
    for (const it of [client, await open('PLAINTEXT')]) {
      expect(await create(it)).toMatchObject({ errorCode, expiryTimestampMs: -1 });
      expect(await it.request('RenewDelegationToken', 2, { hmac, renewPeriodMs: 1 })).toMatchObject(
        {
          errorCode,
        },
      );
      expect(
        await it.request('ExpireDelegationToken', 2, { hmac, expiryTimePeriodMs: 1 }),
      ).toMatchObject({ errorCode });
      expect(await it.request('DescribeDelegationToken', 3, { owners: null })).toMatchObject({
        errorCode,
        tokens: [],
      });
    }
  });

  it('a delegation token can be changed only by its owner and renewers', async () => {
    const bob = await as('bob');
    const carol = await as('carol');
    const { hmac } = await create(bob);
    const renew = async (client: TcpClient, secret: Buffer): Promise<number> =>
      (await client.request('RenewDelegationToken', 2, { hmac: secret, renewPeriodMs: -1 }))
        .errorCode;
    expect(await renew(bob, hmac)).toBe(0);
    expect(await renew(carol, hmac)).toBe(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    expect(await renew(carol, Buffer.from('?'))).toBe(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    const renewers = [{ principalType: 'User', principalName: 'carol' }];
    expect(await renew(carol, (await create(bob, { renewers })).hmac)).toBe(0);
    const groups = [{ principalType: 'Group', principalName: 'carol' }];
    expect((await create(bob, { renewers: groups })).errorCode).toBe(
      ErrorCode.INVALID_PRINCIPAL_TYPE,
    );
  });

  it('a delegation token can be created and described for another user with the required ACLs', async () => {
    const bob = await as('bob');
    const forDave = { ownerPrincipalType: 'User', ownerPrincipalName: 'dave' };
    expect((await create(bob, forDave)).errorCode).toBe(
      ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
    );
    await allow(USER, 'User:dave', 13);
    const token = await create(bob, forDave);
    expect(token).toMatchObject({
      errorCode: 0,
      principalName: 'dave',
      tokenRequesterPrincipalName: 'bob',
    });
    const owners = [{ principalType: 'User', principalName: 'dave' }];
    const idsSeenBy = async (client: TcpClient): Promise<string[]> =>
      (await client.request('DescribeDelegationToken', 3, { owners })).tokens.map(
        (it) => it.tokenId,
      );
    const own = await create(await as('dave'));
    const another = await create(await as('dave'));
    expect(await idsSeenBy(await as('dave'))).toContain(token.tokenId);
    // The requester of a token may see it, but not renew it.
    expect(await idsSeenBy(bob)).toEqual([token.tokenId]);
    const renewal = { hmac: token.hmac, renewPeriodMs: -1 };
    expect((await bob.request('RenewDelegationToken', 2, renewal)).errorCode).toBe(
      ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH,
    );
    await allow(DELEGATION_TOKEN, own.tokenId, 8);
    expect(await idsSeenBy(bob)).toEqual([token.tokenId, own.tokenId]);
    await allow(USER, 'User:dave', 14);
    expect(await idsSeenBy(bob)).toEqual([token.tokenId, own.tokenId, another.tokenId]);
    expect(await idsSeenBy(bob)).toEqual(await idsSeenBy(await as('alice')));
    const none = await bob.request('DescribeDelegationToken', 3, { owners: [] });
    expect(none).toEqual({ errorCode: 0, tokens: [], throttleTimeMs: 0 });
  });

  it('a delegation token is described as it was created, in every version', async () => {
    const carol = await as('carol');
    const renewers = [{ principalType: 'User', principalName: 'bob' }];
    for (const version of [1, 2, 3]) {
      const token = await create(carol, { renewers }, version);
      const { tokens } = await carol.request('DescribeDelegationToken', version, { owners: null });
      expect(tokens.at(-1)).toMatchObject({
        principalName: 'carol',
        tokenRequesterPrincipalName: version < 3 ? '' : 'carol',
        tokenId: token.tokenId,
        hmac: token.hmac,
        issueTimestamp: token.issueTimestampMs,
        expiryTimestamp: token.expiryTimestampMs,
        maxTimestamp: token.maxTimestampMs,
        renewers,
      });
    }
  });
});
