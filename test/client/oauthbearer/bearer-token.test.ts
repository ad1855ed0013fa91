/** OAUTHBEARER authentication, with each token source that a Java client's properties can configure. */

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { configDefinitions } from '../../../src/protocol/config/config-definitions.ts';
import { bearerClient } from '../../../src/protocol/sasl/sasl-client.ts';
import { mockServer } from '../../connect/connectors/sinks/sink-harness.ts';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const MODULE = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required';
const URL_KEY = 'sasl.oauthbearer.token.endpoint.url';
const directory = temporaryDirectory();
const asked: string[] = [];
let token = '';
const issuer = createServer(async (request, response) => {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk);
  asked.push(`${request.headers.authorization} ${Buffer.concat(chunks)}`);
  response.end(JSON.stringify({ access_token: token }));
});
let broker: Broker;
let issuerUrl = '';

beforeAll(async () => {
  await new Promise<void>((resolve) => issuer.listen(0, '127.0.0.1', resolve));
  issuerUrl = `http://127.0.0.1:${(issuer.address() as AddressInfo).port}/token`;
  broker = await startBroker({
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config': `${MODULE};`,
    },
  });
});
afterAll(async () => {
  await broker.stop();
  issuer.close();
});

function newClient(options: string, more: Readonly<Record<string, string>>): Client {
  const properties = new Map([
    ['security.protocol', 'SASL_PLAINTEXT'],
    ['sasl.mechanism', 'OAUTHBEARER'],
    ['sasl.jaas.config', `${MODULE}${options};`],
    ...Object.entries(more),
  ]);
  const client = new Client({ bootstrapServers: broker.bootstrapServers, properties });
  onTestFinished(() => client.close());
  return client;
}

async function brokerCount(options: string, more: Readonly<Record<string, string>> = {}) {
  const client = newClient(options, more);
  try {
    return (await client.fetchMetadata([])).brokers.length;
  } finally {
    await client.close();
  }
}

function unsigned(claims: object): string {
  const texts = [{ alg: 'none' }, claims].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  );
  return `${texts.join('.')}.`;
}

describe('OAUTHBEARER', () => {
  it('authenticates with an unsigned token', async () => {
    expect(await brokerCount(' unsecuredLoginStringClaim_sub="alice"')).toBe(1);
    await expect(brokerCount('')).rejects.toThrow('set unsecuredLoginStringClaim_sub');
    const expired = ' unsecuredLoginStringClaim_sub="alice" unsecuredLoginLifetimeSeconds="-60"';
    await expect(brokerCount(expired)).rejects.toThrow('invalid_token');
  });

  it('authenticates with a token from a file or from a token endpoint', async () => {
    token = unsigned({ sub: 'alice', exp: Math.floor(Date.now() / 1000) + 600 });
    const file = join(directory, 'token');
    writeFileSync(file, `${token}\n`);
    expect(await brokerCount('', { [URL_KEY]: pathToFileURL(file).href })).toBe(1);
    const options = ' clientId="app" clientSecret="s:1" scope="kafka"';
    expect(await brokerCount(options, { [URL_KEY]: issuerUrl })).toBe(1);
    const basic = Buffer.from('app:s:1').toString('base64');
    expect(asked).toEqual([`Basic ${basic} grant_type=client_credentials&scope=kafka`]);
    token = '';
    await expect(brokerCount('', { [URL_KEY]: issuerUrl })).rejects.toThrow('no access_token');
    await expect(brokerCount('', { [URL_KEY]: 'ftp://x' })).rejects.toThrow('is not an https');
  });
});

const validToken = () => unsigned({ sub: 'alice', exp: Math.floor(Date.now() / 1000) + 3600 });

/** Starts an issuer that gives these responses in turn. A number is a status, and after the last it is silent. */
async function issuerOf(...responses: (object | number)[]) {
  const state = { requests: 0, settings: {} };
  const url = await mockServer((_, response) => {
    const next = responses[state.requests++];
    if (typeof next === 'object') response.end(JSON.stringify(next));
    else if (next !== undefined) response.writeHead(next, { location: '/' }).end('{"error":"no"}');
  });
  return Object.assign(state, { settings: { [URL_KEY]: url } });
}

it('the connections of clients with the same settings share a token, also after a 503', async () => {
  const issuer = await issuerOf(
    503,
    { access_token: validToken() },
    { access_token: validToken() },
  );
  const options = ' extension_logicalCluster="lkc-1"';
  await newClient(options, issuer.settings).fetchMetadata([]);
  await brokerCount(options, issuer.settings);
  await brokerCount(options, issuer.settings);
  expect(issuer.requests).toBe(2);
  await brokerCount(`${options} clientId="other"`, issuer.settings);
  expect(issuer.requests).toBe(3);
});

it('the client acknowledges an error challenge, because only then does the broker record its reason', () => {
  const client = bearerClient('token', new Map());
  const challenge = '{"status":"invalid_token"}';
  expect(client.onToken(Buffer.from(challenge))).toEqual({ kind: 'send', token: Buffer.of(1) });
  expect(client.onToken(Buffer.alloc(0))).toEqual({ kind: 'failed', reason: challenge });
});

it('a cached token that the broker refuses is replaced once', async () => {
  const refused = { access_token: 'opaque', expires_in: 3600 };
  const issuer = await issuerOf(refused, refused, { access_token: validToken() });
  const client = newClient('', issuer.settings);
  for (const requests of [1, 2]) {
    await expect(client.fetchMetadata([])).rejects.toThrow('invalid_token');
    expect(issuer.requests).toBe(requests);
  }
  await client.fetchMetadata([]);
});

it('a redirect, a refusal and a silent issuer are reported', async () => {
  const issuer = await issuerOf(302, 401);
  await expect(brokerCount('', issuer.settings)).rejects.toThrow('HTTP 302');
  await expect(brokerCount('', issuer.settings)).rejects.toThrow('HTTP 401: no');
  const impatient = { 'sasl.login.read.timeout.ms': '50', 'sasl.login.retry.backoff.max.ms': '0' };
  await expect(brokerCount('', { ...issuer.settings, ...impatient })).rejects.toThrow(
    'silent for 0.05 s',
  );
});

it('closing a client ends its wait for a token, but not that of another client', async () => {
  const issuer = await issuerOf();
  const settings = { ...issuer.settings, 'sasl.login.read.timeout.ms': '0' };
  const [first, second] = [newClient('', settings), newClient('', settings)];
  const results = [first, second].map((it) => it.fetchMetadata([]).catch(String));
  await waitUntil(() => issuer.requests === 1, 'the request');
  await first.close('first');
  await second.close('second');
  expect(await Promise.all(results)).toEqual(['KafkaError: first', 'KafkaError: second']);
});

it('the JAAS options give the trust store for the issuer', async () => {
  const store = (name: string) => join(import.meta.dirname, '../../fixtures/keystores', name);
  const [cert, key] = [readFileSync(store('chain.pem')), readFileSync(store('key-plain.pem'))];
  const secure = createSecureServer({ cert, key }, (_, response) =>
    response.end(JSON.stringify({ access_token: validToken() })),
  );
  await once(secure.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => secure.close().closeAllConnections());
  const settings = { [URL_KEY]: `https://127.0.0.1:${(secure.address() as AddressInfo).port}/` };
  await expect(brokerCount('', settings)).rejects.toThrow('certificate');
  const options = ` ssl.truststore.type="PEM" ssl.truststore.location=${JSON.stringify(store('ca.pem'))}`;
  expect(await brokerCount(options, settings)).toBe(1);
});

it('each setting that does not apply is reported once', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const keys = [...configDefinitions('broker').keys()].filter(
    (key) => /^sasl\.(oauthbearer|login|client)\./.test(key) && key !== URL_KEY,
  );
  const settings = Object.fromEntries(keys.map((key) => [key, '1']));
  const options = ' unsecuredLoginStringClaim_sub="alice" oauth.client.id="a"';
  await brokerCount(options, settings);
  await brokerCount(options, settings);
  const warnings = warn.mock.calls.map(([text]) => String(text));
  expect(warnings.map((it) => it.split(' has no effect')[0])).toEqual([
    ...keys,
    'sasl.jaas.config: the option oauth.client.id',
  ]);
  expect(warnings).toContain('sasl.login.class has no effect: Odradek does not run Java classes');
  const plain = { 'sasl.mechanism': 'PLAIN', 'sasl.oauthbearer.scope': 'a' };
  await expect(brokerCount(' username="a" password="b"', plain)).rejects.toThrow('not enabled');
  expect(warn.mock.lastCall![0]).toContain('sasl.mechanism is not OAUTHBEARER');
});
