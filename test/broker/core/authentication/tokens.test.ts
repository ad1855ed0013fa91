/** Validation of unsecured tokens, and of the claims of signed tokens. */
import { describe, expect, it } from 'vitest';
import { validateSignedClaims } from '../../../../src/broker/core/authentication/signed-token.ts';
import { validateUnsecuredToken } from '../../../../src/broker/core/authentication/unsecured-token.ts';

const NOW_MS = 1_700_000_000_000;
const NOW = NOW_MS / 1000;
const RULES = {
  principalClaimName: 'sub',
  scopeClaimName: 'scope',
  requiredScope: [],
  clockSkewMs: 0,
};

function tokenOf(claims: object, header: object = { alg: 'none' }, signature = ''): string {
  const parts = [header, claims].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  );
  return `${parts.join('.')}.${signature}`;
}

function reasonOf(verdict: ReturnType<typeof validateSignedClaims>): string {
  return verdict.isValid ? `lets ${verdict.name} in` : verdict.reason;
}

describe('an unsecured token', () => {
  it('an unsecured token gives the principal and the expiry time', () => {
    const token = tokenOf({ sub: 'alice', iat: NOW - 5, exp: NOW + 60.5 });
    expect(validateUnsecuredToken(token, RULES, NOW_MS)).toEqual({
      isValid: true,
      name: 'alice',
      expiresAtMs: NOW_MS + 60_500,
    });
  });

  it.each([
    [{ exp: NOW + 1 }, 'claim sub must be a non-empty string'],
    [{ sub: ' ', exp: NOW + 1 }, 'claim sub must be a non-empty string'],
    [{ sub: 'alice' }, 'claim exp must be a number'],
    [{ sub: 'alice', exp: String(NOW + 1) }, 'claim exp must be a number'],
    [{ sub: 'alice', exp: NOW }, 'the token has expired'],
    [{ sub: 'alice', iat: NOW + 1, exp: NOW + 2 }, 'the token was issued in the future'],
  ])('an unsecured token with %j is rejected', (claims, reason) => {
    expect(reasonOf(validateUnsecuredToken(tokenOf(claims), RULES, NOW_MS))).toBe(reason);
  });

  it.each([
    ['a.b', 'the token does not have three dot-separated parts'],
    ['a.b.c', 'the token header or payload is not a JSON object'],
    [tokenOf({ sub: 'alice' }, { alg: 'HS256' }), 'the token algorithm is not "none"'],
    [tokenOf({ sub: 'alice' }, undefined, 'c2ln'), 'an unsecured token must not have a signature'],
  ])('an unsecured token is rejected when it is malformed: %j', (token, reason) => {
    expect(reasonOf(validateUnsecuredToken(token, RULES, NOW_MS))).toBe(reason);
  });

  it('an unsecured token is accepted after expiry within the allowed clock skew', () => {
    const token = tokenOf({ sub: 'alice', exp: NOW - 2 });
    expect(validateUnsecuredToken(token, { ...RULES, clockSkewMs: 2000 }, NOW_MS).isValid).toBe(
      false,
    );
    expect(validateUnsecuredToken(token, { ...RULES, clockSkewMs: 2001 }, NOW_MS).isValid).toBe(
      true,
    );
  });

  it('an unsecured token must have the required scopes, and a string counts as one scope', () => {
    const rules = { ...RULES, requiredScope: ['read', 'write'] };
    const withScope = (scope: unknown) =>
      validateUnsecuredToken(tokenOf({ sub: 'alice', exp: NOW + 1, scope }), rules, NOW_MS);
    expect(withScope(['write', 'read']).isValid).toBe(true);
    expect(withScope('read write')).toMatchObject({
      isValid: false,
      missingScope: '[read, write]',
    });
  });
});

describe('the claims of a signed token', () => {
  const rules = {
    audiences: ['kafka'],
    allowsAnyAudience: false,
    scopeClaimName: 'scp',
    principalClaimName: 'client_id',
  };

  it.each([
    [{ client_id: ' alice ', exp: 1 }, 'lets alice in'],
    [{ client_id: 'alice', exp: 1, scp: ['a', 'b'] }, 'lets alice in'],
    [{ client_id: 'alice', exp: 1, scp: 'a' }, 'lets alice in'],
    [{ client_id: 'alice', exp: 1, scp: ['a', 'a'] }, /claim scp has an empty or duplicate value/],
    [{ client_id: 'alice', exp: 1, scp: [''] }, /empty or duplicate value/],
    [{ sub: 'alice', exp: 1 }, 'claim client_id must be a non-empty string'],
  ])('validates the signed token claims %j', (claims, outcome) => {
    expect(reasonOf(validateSignedClaims(claims, rules))).toMatch(outcome);
  });

  it('a signed token must have no audience if none is expected', () => {
    const claims = { client_id: 'alice', exp: 1, aud: 'another' };
    expect(reasonOf(validateSignedClaims(claims, { ...rules, audiences: [] }))).toMatch(
      /has an audience/,
    );
  });
});
