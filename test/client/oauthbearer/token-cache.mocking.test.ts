/** The refresh of a token, on a clock that the test moves. */
import { expect, it, vi } from 'vitest';
import { KafkaError } from '../../../src/client/kafka-error.ts';
import { TokenCache } from '../../../src/client/oauthbearer/token-cache.ts';

const clock = vi.hoisted(() => ({ nowMs: 0 }));
vi.mock('../../../src/platform/real-time.ts', async (original) => ({
  ...(await original<object>()),
  wallMs: () => clock.nowMs,
}));

/** Tokens are numbered by request, last 100 s, and are due after 80 s. */
function setUp() {
  clock.nowMs = 0;
  const issuer = { state: 'up', requests: 0, warnings: [] as string[] };
  const fetchToken = async () => {
    const value = String(++issuer.requests);
    if (issuer.state === 'down') throw new KafkaError('down', { retriable: true });
    if (issuer.state === 'silent') await new Promise(() => {});
    return { value, issuedAtMs: clock.nowMs, expiresAtMs: clock.nowMs + 100_000 };
  };
  const rules = { windowFactor: 0.8, windowJitter: 0, minPeriodMs: 0, bufferMs: 0 };
  const cache = new TokenCache(fetchToken, rules, (it) => issuer.warnings.push(it));
  const at = (seconds: number) => {
    clock.nowMs = seconds * 1000;
    return cache.get();
  };
  return { issuer, cache, at };
}

it('concurrent connections share a token until its refresh is due', async () => {
  const { at } = setUp();
  expect(await Promise.all([at(0), at(0)])).toEqual(['1', '1']);
  expect(await at(79)).toBe('1');
  expect(await Promise.all([at(80), at(80)])).toEqual(['2', '2']);
});

it('an outage of the issuer costs nothing until the token expires, and is retriable then', async () => {
  const { issuer, at } = setUp();
  await at(0);
  issuer.state = 'down';
  expect([await at(80), await at(89), await at(90)]).toEqual(['1', '1', '1']);
  expect(issuer).toMatchObject({
    requests: 3,
    warnings: Array(2).fill(expect.stringMatching(/^down/)),
  });
  await expect(at(100)).rejects.toMatchObject({ retriable: true });
  issuer.state = 'up';
  expect(await at(101)).toBe('5');
});

it('a silent issuer does not hold up a connection while the token is valid', async () => {
  const { issuer, at } = setUp();
  await at(0);
  issuer.state = 'silent';
  expect(await at(80)).toBe('1');
});

it('the failure of the first login is final, and is not repeated for the next bootstrap server', async () => {
  const { issuer, at } = setUp();
  issuer.state = 'down';
  await expect(at(0)).rejects.toMatchObject({ retriable: false });
  await expect(at(0)).rejects.toThrow('down');
  expect(issuer.requests).toBe(1);
});

it('a late refusal of an old token keeps the new one', async () => {
  const { cache, at } = setUp();
  cache.discard(await at(0));
  expect(await at(1)).toBe('2');
  cache.discard('1');
  expect(await at(2)).toBe('2');
});
