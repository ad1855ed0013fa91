/**
 * Validates the remaining claims of a signed token after its signature, timestamps, issuer and audience have been
 * verified (BrokerJwtValidator, ClaimValidationUtils).
 */

import { invalidToken, type TokenValidationResult } from '../../../protocol/sasl/sasl-work.ts';
import type { SignedTokenRules } from './bearer-config.ts';

export function validateSignedClaims(
  claims: { readonly [name: string]: unknown },
  rules: Pick<
    SignedTokenRules,
    'audiences' | 'allowsAnyAudience' | 'scopeClaimName' | 'principalClaimName'
  >,
): TokenValidationResult {
  const { audiences, scopeClaimName, principalClaimName } = rules;
  if (audiences.length === 0 && !rules.allowsAnyAudience && claims['aud'] !== undefined) {
    return invalidToken(
      'the token has an audience, but sasl.oauthbearer.expected.audience is not set',
    );
  }
  const name = textOf(claims[principalClaimName]);
  if (name === null) return invalidToken(`claim ${principalClaimName} must be a non-empty string`);
  const scope = claims[scopeClaimName];
  const scopes = Array.isArray(scope) ? scope.map(textOf) : [];
  if (typeof scope === 'string') scopes.push(textOf(scope));
  if (scopes.includes(null) || new Set(scopes).size < scopes.length) {
    return invalidToken(`claim ${scopeClaimName} has an empty or duplicate value`);
  }
  const expirySeconds = claims['exp'];
  if (typeof expirySeconds !== 'number') return invalidToken('claim exp must be a number');
  return { isValid: true, name, expiresAtMs: Math.round(expirySeconds * 1000) };
}

/** Returns the trimmed claim, or null if it is blank or not a string. */
function textOf(claim: unknown): string | null {
  return typeof claim === 'string' && claim.trim() !== '' ? claim.trim() : null;
}
