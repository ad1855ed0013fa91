/** The OAUTHBEARER exchange as a state machine: client messages and the server's responses. */
import { describe, expect, it } from 'vitest';
import { OAuthBearerExchange } from '../../../../src/broker/core/authentication/oauthbearer-exchange.ts';
import type { TokenValidationResult } from '../../../../src/protocol/sasl/sasl-work.ts';

const ALICE: TokenValidationResult = { isValid: true, name: 'alice', expiresAtMs: 5000 };

function respond(message: string, verdict: TokenValidationResult = ALICE) {
  const seen: string[] = [];
  const exchange = new OAuthBearerExchange((token) => {
    seen.push(token);
    return verdict;
  });
  return { exchange, seen, step: exchange.respond(Buffer.from(message)) };
}

describe('OAUTHBEARER', () => {
  it.each([
    ['n,,\x01auth=Bearer a.b.c\x01\x01', 'a.b.c'],
    ['n,,\x01auth=bearer   a_b-c~d+e/f==\x01\x01', 'a_b-c~d+e/f=='],
    ['n,a=alice,\x01traceId=12 3\x01auth=Bearer a.b.\x01\x01', 'a.b.'],
  ])('OAUTHBEARER reads the token of %j', (message, token) => {
    const { step, seen } = respond(message);
    expect(seen).toEqual([token]);
    expect(step).toEqual({
      kind: 'completed',
      token: Buffer.alloc(0),
      identity: { name: 'alice', isByToken: false, expiresAtMs: 5000 },
    });
  });

  it.each([
    '',
    '\x01',
    'n,,',
    'n,,\x01\x01',
    'n,,\x01auth=Bearer a\x01',
    'n,,\x01auth=Bearer a',
    'n,,\x01auth=Basic a\x01\x01',
    'n,,\x01auth=Bearer a b\x01\x01',
    'n,,\x01auth=Bearer a\x01\x01\x01',
    'y,,\x01auth=Bearer a\x01\x01',
    'n,a=a,b,\x01auth=Bearer a\x01\x01',
    'n,,\x01a1=x\x01auth=Bearer a\x01\x01',
  ])('OAUTHBEARER rejects the malformed message %j', (message) => {
    const { step, seen } = respond(message);
    expect(step).toMatchObject({ kind: 'refused', message: null });
    expect(seen).toEqual([]);
  });

  it('OAUTHBEARER sends an error challenge for an invalid token, and fails when the client acknowledges it', () => {
    const verdict = {
      isValid: false,
      reason: 'the token has expired',
      missingScope: null,
    } as const;
    const { exchange, step } = respond('n,,\x01auth=Bearer a\x01\x01', verdict);
    const challenge = '{"status":"invalid_token"}';
    expect(step).toEqual({ kind: 'continued', token: Buffer.from(challenge) });
    expect(exchange.respond(Buffer.from('\x01'))).toEqual({
      kind: 'refused',
      message: challenge,
      reason: 'the token has expired',
    });
  });

  it('OAUTHBEARER names the scope that is missing', () => {
    const verdict = { isValid: false, reason: '', missingScope: '[a, b]' } as const;
    expect(respond('n,,\x01auth=Bearer a\x01\x01', verdict).step).toEqual({
      kind: 'continued',
      token: Buffer.from('{"status":"insufficient_scope", "scope":"[a, b]"}'),
    });
  });

  it('OAUTHBEARER rejects an authorization id that differs from the principal', () => {
    expect(respond('n,a=bob,\x01auth=Bearer a\x01\x01').step).toMatchObject({
      kind: 'refused',
      message: expect.stringContaining('authorization id (bob) that is different from'),
    });
  });

  it('OAUTHBEARER resumes with the result of asynchronous validation', () => {
    const work = { kind: 'verifyToken', listenerName: 'L', token: 'a' } as const;
    const exchange = new OAuthBearerExchange((token) => ({ ...work, token }));
    const step = exchange.respond(Buffer.from('n,,\x01auth=Bearer a\x01\x01'));
    expect(step).toEqual({ kind: 'working', work });
    expect(exchange.resume(ALICE).kind).toBe('completed');
  });
});
