/**
 * Validates unsigned OAUTHBEARER tokens. They are for tests only, because a client can claim any principal. Source:
 * OAuthBearerUnsecuredValidatorCallbackHandler, OAuthBearerUnsecuredJws.
 */
import { tryParseJson } from '../../../base/json/try-parse.ts';
import { invalidToken, type TokenValidationResult } from '../../../protocol/sasl/sasl-work.ts';

/** The `unsecuredValidator…` options of an OAuthBearerLoginModule. */
export type UnsecuredTokenRules = {
  readonly principalClaimName: string;
  readonly scopeClaimName: string;
  /** The scopes that a token must all have. */
  readonly requiredScope: readonly string[];
  readonly clockSkewMs: number;
};

type Claims = { readonly [name: string]: unknown };

class InvalidToken extends Error {}

export function validateUnsecuredToken(
  token: string,
  rules: UnsecuredTokenRules,
  wallMs: number,
): TokenValidationResult {
  try {
    return validateClaims(claimsOf(token), rules, wallMs);
  } catch (error) {
    if (!(error instanceof InvalidToken)) throw error;
    return invalidToken(error.message);
  }
}

function validateClaims(
  claims: Claims,
  rules: UnsecuredTokenRules,
  wallMs: number,
): TokenValidationResult {
  const { principalClaimName, clockSkewMs } = rules;
  const name = claims[principalClaimName];
  if (typeof name !== 'string' || name.trim() === '') {
    return invalidToken(`claim ${principalClaimName} must be a non-empty string`);
  }
  const issuedSeconds = claims['iat'] === undefined ? null : secondsOf(claims, 'iat');
  const expirySeconds = secondsOf(claims, 'exp');
  if (issuedSeconds !== null && issuedSeconds * 1000 > wallMs + clockSkewMs) {
    return invalidToken('the token was issued in the future');
  }
  if (wallMs - clockSkewMs >= expirySeconds * 1000) return invalidToken('the token has expired');
  if (issuedSeconds !== null && expirySeconds <= issuedSeconds) {
    return invalidToken('the token expired before it was issued');
  }
  const scope = scopeOf(claims[rules.scopeClaimName]);
  if (rules.requiredScope.some((required) => !scope.includes(required))) {
    // Format the scopes like Java's List.toString.
    const missingScope = `[${rules.requiredScope.join(', ')}]`;
    return {
      isValid: false,
      reason: `the token scope does not include all of ${missingScope}`,
      missingScope,
    };
  }
  return { isValid: true, name, expiresAtMs: Math.round(expirySeconds * 1000) };
}

function claimsOf(token: string): Claims {
  const parts = token.split('.');
  if (parts.length !== 3)
    throw new InvalidToken('the token does not have three dot-separated parts');
  const [header, claims, signature] = parts as [string, string, string];
  if (parseObject(header)['alg'] !== 'none')
    throw new InvalidToken('the token algorithm is not "none"');
  if (signature !== '') throw new InvalidToken('an unsecured token must not have a signature');
  return parseObject(claims);
}

function parseObject(part: string): Claims {
  const value = tryParseJson(Buffer.from(part, 'base64url').toString('utf8'));
  if (typeof value === 'object' && value !== null) return value as Claims;
  throw new InvalidToken('the token header or payload is not a JSON object');
}

function secondsOf(claims: Claims, name: string): number {
  const seconds = claims[name];
  if (typeof seconds === 'number') return seconds;
  throw new InvalidToken(`claim ${name} must be a number`);
}

/** Returns the scopes of a claim. A string is a single scope, even if it contains spaces. */
function scopeOf(claim: unknown): readonly string[] {
  const values: readonly unknown[] = Array.isArray(claim) ? claim : [claim];
  return values.filter((value) => typeof value === 'string').map((value) => value.trim());
}
