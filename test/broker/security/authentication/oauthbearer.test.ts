/** OAUTHBEARER over real sockets, with signed tokens whose JWKS is in a file or at the issuer's URL. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exportJWK, generateKeyPair, type JWK, SignJWT } from 'jose';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { TokenVerifier } from '../../../../src/broker/runtime/oauthbearer/token-verifier.ts';
import { type Broker, startBroker } from '../../../../src/index.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { freePort } from '../../../support/free-port.js';
import { TcpClient } from '../../../support/tcp-client.ts';

const PREFIX = 'listener.name.sasl_plaintext.oauthbearer.';
const PACKAGE = 'org.apache.kafka.common.security.oauthbearer';
const MODULE = `${PACKAGE}.OAuthBearerLoginModule`;
const INVALID = '{"status":"invalid_token"}';
const CONFIG = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  'connection.failed.authentication.delay.ms': 0,
  [`${PREFIX}sasl.jaas.config`]: `${MODULE} required;`,
};

type Key = Awaited<ReturnType<typeof newKey>>;

async function newKey(kid: string) {
  const { publicKey, privateKey } = await generateKeyPair('ES256', { extractable: true });
  const jwk: JWK = { ...(await exportJWK(publicKey)), kid, alg: 'ES256', use: 'sig' };
  return { kid, jwk, privateKey };
}

type Claims = { sub?: string; iss?: string; aud?: string; scope?: string; exp?: number };

function sign({ kid, privateKey }: Key, claims: Claims = {}): Promise<string> {
  const now = Math.floor(Date.now() / 1000);
  const payload = { sub: 'alice', iss: 'issuer', aud: 'kafka', iat: now, exp: now + 60, ...claims };
  return new SignJWT(payload).setProtectedHeader({ alg: 'ES256', kid }).sign(privateKey);
}

let old: Key;
let young: Key;
let directory: string;
let broker: Broker | null = null;
let issuer: Server | null = null;
const clients: TcpClient[] = [];

beforeAll(async () => {
  [old, young] = await Promise.all([newKey('old'), newKey('young')]);
});

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-jwks-'));
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await broker?.stop();
  broker = null;
  issuer?.close();
  issuer = null;
  rmSync(directory, { recursive: true });
});

async function start(url: string, config: Record<string, string> = {}): Promise<void> {
  broker = await startBroker({
    config: {
      ...CONFIG,
      [`${PREFIX}sasl.server.callback.handler.class`]: `${PACKAGE}.OAuthBearerValidatorCallbackHandler`,
      [`${PREFIX}sasl.oauthbearer.jwks.endpoint.url`]: url,
      'sasl.oauthbearer.expected.issuer': 'issuer',
      'sasl.oauthbearer.expected.audience': 'other,kafka',
      ...config,
    },
  });
}

function writeKeys(...keys: readonly Key[]): string {
  const path = join(directory, 'keys.json');
  // The file has a BOM and CRLF, as a Windows editor would save it.
  writeFileSync(path, `\uFEFF${JSON.stringify({ keys: keys.map(({ jwk }) => jwk) })}\r\n`);
  return pathToFileURL(path).href;
}

async function show(token: string) {
  const { port } = broker!.listeners.find(({ name }) => name === 'SASL_PLAINTEXT')!;
  const client = await TcpClient.open(port);
  clients.push(client);
  await client.request('SaslHandshake', 1, { mechanism: 'OAUTHBEARER' });
  const authBytes = Buffer.from(`n,,\x01auth=Bearer ${token}\x01\x01`);
  const answer = await client.request('SaslAuthenticate', 2, { authBytes });
  return { client, answer, text: answer.authBytes.toString() };
}

describe('a signed token', () => {
  it('a signed token authenticates its subject until it expires', async () => {
    await start(writeKeys(old));
    const { client, answer } = await show(await sign(old));
    expect(answer).toMatchObject({ errorCode: 0, authBytes: Buffer.alloc(0) });
    expect(answer.sessionLifetimeMs).toBeGreaterThan(50_000);
    expect(answer.sessionLifetimeMs).toBeLessThanOrEqual(60_000);
    expect((await client.request('Metadata', 12, { topics: null })).brokers).toHaveLength(1);
  });

  it('a signed token is rejected in two steps: an error challenge, then a failure', async () => {
    await start(writeKeys(old));
    const { client, answer, text } = await show(await sign(old, { aud: 'another' }));
    expect(answer.errorCode).toBe(0);
    expect(text).toBe(INVALID);
    const authBytes = Buffer.from([1]);
    expect(await client.request('SaslAuthenticate', 2, { authBytes })).toMatchObject({
      errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
      errorMessage: INVALID,
    });
    await client.closed;
  });

  it.each([
    ['false', INVALID],
    ['true', ''],
  ])(
    'without an expected audience and issuer, and with allow.unverified=%s',
    async (allows, reply) => {
      await start(writeKeys(old), {
        'sasl.oauthbearer.expected.issuer': '',
        'sasl.oauthbearer.expected.audience': '',
        'sasl.oauthbearer.allow.unverified.issuer': allows,
        [`${PREFIX}sasl.oauthbearer.allow.unverified.audience`]: allows,
      });
      expect((await show(await sign(old, { iss: 'another' }))).text).toBe(reply);
    },
  );

  it('a signed token must have a valid signature, issuer, expiry and subject', async () => {
    await start(writeKeys(old));
    const now = Math.floor(Date.now() / 1000);
    const forged = await sign({ ...young, kid: 'old' });
    const [header, , signature] = (await sign(old)).split('.');
    const changed = Buffer.from(JSON.stringify({ sub: 'root', exp: now + 60, iat: now }));
    const refused = [
      forged,
      `${header}.${changed.toString('base64url')}.${signature}`,
      `${Buffer.from('{"alg":"none"}').toString('base64url')}.${changed.toString('base64url')}.`,
      await sign(old, { iss: 'another' }),
      await sign(old, { exp: now - 31 }),
      await sign(old, { sub: '' }),
      'no-token',
    ];
    for (const token of refused) expect((await show(token)).text, token).toBe(INVALID);
  });

  it('a signed token that has just expired gets a session of zero length, so the next request closes the connection', async () => {
    await start(writeKeys(old));
    const now = Math.floor(Date.now() / 1000);
    const { client, answer } = await show(await sign(old, { exp: now - 5 }));
    expect(answer).toMatchObject({ errorCode: 0, sessionLifetimeMs: 0 });
    await expect(client.request('Metadata', 12, { topics: null })).rejects.toThrow('was closed');
  });

  it('a signed token may be signed with a key that was added to the JWKS file later', async () => {
    await start(writeKeys(old));
    expect((await show(await sign(young))).text).toBe(INVALID);
    writeKeys(young);
    expect((await show(await sign(young))).answer.sessionLifetimeMs).toBeGreaterThan(0);
    expect((await show(await sign(old))).text).toBe(INVALID);
  });

  it('a signed token may be signed with a key that the issuer has rotated in since', async () => {
    let keys = [old];
    let askedCount = 0;
    issuer = createServer((_request, response) => {
      askedCount++;
      response.end(JSON.stringify({ keys: keys.map(({ jwk }) => jwk) }));
    });
    await new Promise<void>((resolve) => issuer!.listen(0, '127.0.0.1', resolve));
    await start(`http://127.0.0.1:${(issuer.address() as AddressInfo).port}/keys`);
    expect((await show(await sign(old))).text).toBe('');
    keys = [young];
    expect((await show(await sign(young))).text).toBe('');
    expect(askedCount).toBe(2);
    // Unknown key ids must not trigger a JWKS request each time.
    for (let i = 0; i < 5; i++) {
      expect((await show(await sign({ ...young, kid: `made-up-${i}` }))).text).toBe(INVALID);
    }
    expect(askedCount).toBe(3);
  });

  it('a signed token waits for an issuer that is not reachable yet', async () => {
    issuer = createServer((_request, response) => {
      response.end(JSON.stringify({ keys: [old.jwk] }));
    });
    const port = await freePort();
    await start(`http://127.0.0.1:${port}/keys`);
    const shown = show(await sign(old));
    issuer.listen(port, '127.0.0.1');
    expect((await shown).text).toBe('');
  });
});

describe('a listener with OAUTHBEARER', () => {
  const signed = {
    [`${PREFIX}sasl.server.callback.handler.class`]: `${PACKAGE}.OAuthBearerValidatorCallbackHandler`,
  };
  const urlKey = `${PREFIX}sasl.oauthbearer.jwks.endpoint.url`;

  it.each([
    [{ [`${PREFIX}sasl.jaas.config`]: 'com.example.Module required;' }, 'com.example.Module is no'],
    [
      { [`${PREFIX}sasl.server.callback.handler.class`]: 'com.example.Mine' },
      'does not run Java classes',
    ],
    [signed, 'no URL is set, so token signatures cannot be verified'],
    [
      { ...signed, [`${PREFIX}sasl.jaas.config`]: `${MODULE} required ssl.truststore.type="PEM";` },
      'ssl.truststore.type is not supported: the issuer is verified against the CA certificates of Node',
    ],
    [{ ...signed, [urlKey]: 'ftp://x/y' }, 'is not an https, http or file URL'],
    [
      { ...signed, [urlKey]: pathToFileURL('/not/there.json').href },
      'is not a readable JSON Web Key Set file',
    ],
  ])('fails startup with %j', async (config, message) => {
    await expect(startBroker({ config: { ...CONFIG, ...config } })).rejects.toThrow(message);
  });

  it('accepts unsecured tokens if no validator is configured', async () => {
    broker = await startBroker({ config: CONFIG });
    const claims = { sub: 'alice', exp: Math.floor(Date.now() / 1000) + 60 };
    const parts = [{ alg: 'none' }, claims].map((part) =>
      Buffer.from(JSON.stringify(part)).toString('base64url'),
    );
    const { answer } = await show(`${parts.join('.')}.`);
    expect(answer.sessionLifetimeMs).toBeGreaterThan(0);
    expect((await show(await sign(old))).text).toBe(INVALID);
  });
});

describe('key sets as issuers publish them', () => {
  const cases = readFileSync(new URL('../../../fixtures/jwks/cases.jsonl', import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  /** jose4j skips a key with `"d": null`. A null member counts as absent here, and the signature is verified as usual. */
  const ACCEPTED_HERE_ONLY = ['null members'];

  it.each(cases)(
    '$name: Apache Kafka accepts the token: $isAccepted',
    async ({ name, keys, token, isAccepted }) => {
      await start(writeKeys(...keys.map((jwk: JWK) => ({ jwk }))));
      expect((await show(token)).text).toBe(
        isAccepted || ACCEPTED_HERE_ONLY.includes(name) ? '' : INVALID,
      );
    },
  );
});

it.each([false, true])(
  'unverified claims get a warning, unless they are allowed: %s',
  (isAllowed) => {
    const warnings: string[] = [];
    const logger = {
      debug() {},
      info() {},
      warn: (message: string) => warnings.push(message),
      error() {},
    };
    const rules = {
      ...{
        jwksUrl: new URL(writeKeys(old)),
        jwksUrlKey: '',
        refreshMs: 1000,
        retryBackoffMs: 1,
        retryBackoffMaxMs: 1,
      },
      ...{ scopeClaimName: 'scope', principalClaimName: 'sub', clockSkewSeconds: 0 },
      ...{ audiences: [], issuer: null, allowsAnyAudience: isAllowed, allowsAnyIssuer: isAllowed },
    };
    new TokenVerifier(rules, logger).close();
    const claims = warnings.map((it) => /expected\.(\w+) is not set/.exec(it)?.[1]);
    expect(claims).toEqual(isAllowed ? [] : ['audience', 'issuer']);
  },
);
