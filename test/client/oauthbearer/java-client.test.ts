/** The OAUTHBEARER login against recordings of Java's client (test/fixtures/oauthbearer/Record.java). */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compactVerify, decodeJwt, decodeProtectedHeader } from 'jose';
import { expect, it, onTestFinished, vi } from 'vitest';
import { BearerLogin } from '../../../src/client/oauthbearer/bearer-login.ts';
import { LoginSettings } from '../../../src/client/oauthbearer/login-settings.ts';
import { readRefreshRules, refreshTimeOf } from '../../../src/client/oauthbearer/token-cache.ts';
import { parseJaasConfig } from '../../../src/protocol/sasl/jaas.ts';
import { bearerClient } from '../../../src/protocol/sasl/sasl-client.ts';
import { mockServer } from '../../connect/connectors/sinks/sink-harness.ts';

type Request = { authorization: string | null; form: string };
type Case = {
  name: string;
  properties?: Record<string, string>;
  options?: string;
  isUnsigned?: true;
  /** The issuer's first responses, and the field that has the token. */
  statuses?: number[];
  field?: string;
  /** What Odradek reports: a part of its error, or the number of its warnings. */
  error?: string;
  warns?: number;
  requests: Request[];
  message: string | null;
  lifetime?: [number, number];
  refreshSeconds: number;
};

const fixture = (name: string) => join(import.meta.dirname, '../../fixtures/oauthbearer', name);
const CASES: Case[] = readFileSync(fixture('cases.jsonl'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));
const TOKEN = 'e30.eyJzdWIiOiJhIiwiZXhwIjo5OTk5OTk5OTk5fQ.x';
const EC_KEY = Buffer.from(readFileSync(fixture('ec.base64'), 'utf8'), 'base64');
const PUBLIC_KEYS = {
  RS256: createPublicKey(readFileSync(fixture('rsa.pem'))),
  ES256: createPublicKey(createPrivateKey({ key: EC_KEY, format: 'der', type: 'pkcs8' })),
};

/** Verifies a token that the client has built, and returns what does not depend on the time or on chance. */
async function contentOf(token: string): Promise<unknown> {
  const header = decodeProtectedHeader(token);
  if (header.alg === undefined) return token;
  if (header.alg !== 'none') await compactVerify(token, PUBLIC_KEYS[header.alg as 'RS256']);
  const { iat, exp, nbf, jti, ...claims } = decodeJwt(token);
  const times = [exp, nbf].map((it) => it && Math.round(it - iat!));
  return { header, claims, times, jti: typeof jti };
}

async function requestOf({ authorization, form }: Request): Promise<unknown> {
  const fields = [...new URLSearchParams(form)].map(async ([name, value]) => [
    name,
    name.endsWith('assertion') ? await contentOf(value) : value,
  ]);
  return [authorization, await Promise.all(fields)];
}

async function messageOf(message: string): Promise<unknown> {
  const [, start, token, rest] = /^(.*Bearer )([\w.-]+)(.*)$/s.exec(message)!;
  // The order of the extensions has no meaning.
  return [
    start,
    await contentOf(token!),
    rest!.replace(/[ -~]+/g, 'x'),
    rest!.split('\x01').sort(),
  ];
}

it.each(CASES.filter((it) => !it.lifetime))('logs in as Java does: $name', async (java) => {
  const requests: Request[] = [];
  const url = await mockServer(({ headers }, response, body) => {
    response.writeHead(java.statuses?.[requests.length] ?? 200);
    requests.push({ authorization: headers.authorization ?? null, form: String(body) });
    response.end(JSON.stringify({ [java.field ?? 'access_token']: TOKEN }));
  });
  const properties = new Map(
    Object.entries(java.properties ?? {}).map(([key, value]) => [
      key,
      key.endsWith('.file') ? fixture(value) : value,
    ]),
  );
  if (!java.isUnsigned) properties.set('sasl.oauthbearer.token.endpoint.url', url);
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const logIn = async () => {
    const { options } = parseJaasConfig(`Module required ${java.options ?? ''};`);
    const login = new BearerLogin(properties, options);
    const { token, extensions } = await login.credentials().finally(() => login.close());
    return String((bearerClient(token, extensions).first() as { token: Buffer }).token);
  };
  if (java.message === null) {
    await expect(logIn()).rejects.toThrow(java.error!);
    // Java requests a token before it checks the extensions, so only its retries are compared.
    if (java.statuses) expect(requests).toHaveLength(java.requests.length);
    return;
  }
  expect(await messageOf(await logIn())).toEqual(await messageOf(java.message));
  expect(await Promise.all(requests.map(requestOf))).toEqual(
    await Promise.all(java.requests.map(requestOf)),
  );
  expect(warn.mock.calls).toHaveLength(java.warns ?? 0);
});

it.each(CASES.filter((it) => it.lifetime))('refreshes when Java does: $name', (java) => {
  const [issuedAtMs, expiresAtMs] = java.lifetime!.map((it) => it * 1000) as [number, number];
  const settings = new LoginSettings(new Map(Object.entries(java.properties!)), new Map());
  const token = { value: '', issuedAtMs, expiresAtMs };
  expect(refreshTimeOf(token, readRefreshRules(settings), 0, 1)).toBe(java.refreshSeconds * 1000);
});

it('the jitter delays a refresh by up to 5 % of the lifetime', () => {
  const rules = readRefreshRules(new LoginSettings(new Map(), new Map()));
  const token = { value: '', issuedAtMs: 0, expiresAtMs: 10_000_000 };
  expect(refreshTimeOf(token, rules, 0, 1)).toBeCloseTo(8_500_000);
});
