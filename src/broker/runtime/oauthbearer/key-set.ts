/**
 * Parses a JSON Web Key Set and selects keys for a token as jose4j does in Apache Kafka (`VerificationJwkSelector`).
 * `createLocalJWKSet` of `jose` is stricter: it refuses a key with another `alg`, further `key_ops` or private members.
 */
import {
  createPublicKey,
  createSecretKey,
  type JsonWebKeyInput,
  type KeyObject,
} from 'node:crypto';
import type { JWK, JWSHeaderParameters } from 'jose';

export type IssuerKey = { readonly jwk: JWK; readonly key: KeyObject };

const KEY_TYPE_BY_PREFIX: { readonly [prefix: string]: string } = {
  RS: 'RSA',
  PS: 'RSA',
  ES: 'EC',
  Ed: 'OKP',
  HS: 'oct',
};
const CURVE_BY_ALGORITHM: { readonly [alg: string]: string } = {
  ES256: 'P-256',
  ES384: 'P-384',
  ES512: 'P-521',
};

/** Parses a JWKS, skipping keys that cannot verify signatures (RFC 7517). Throws if the text is not a key set. */
export function parseKeySet(text: string): IssuerKey[] {
  const { keys } = JSON.parse(text) as { readonly keys?: readonly JWK[] };
  if (!Array.isArray(keys)) throw new Error('the document has no array "keys"');
  return keys.flatMap((jwk: JWK) => {
    try {
      const canVerify = (jwk.use ?? 'sig') === 'sig' && (jwk.key_ops?.includes('verify') ?? true);
      return canVerify ? [{ jwk, key: importKey(jwk) }] : [];
    } catch {
      return [];
    }
  });
}

function importKey({ kty, crv, n, e, x, y, k }: JWK): KeyObject {
  if (kty === 'oct') return createSecretKey(k!, 'base64url');
  return createPublicKey({
    key: { kty, crv, n, e, x, y } as JsonWebKeyInput['key'],
    format: 'jwk',
  });
}

/** Returns the keys that may have signed a token with this header. */
export function selectKeys(keys: readonly IssuerKey[], header: JWSHeaderParameters): KeyObject[] {
  const alg = String(header.alg);
  const agreesOn = (jwk: JWK, member: 'alg' | 'x5t' | 'x5t#S256'): boolean =>
    header[member] === undefined || (jwk[member] ?? header[member]) === header[member];
  const candidates = keys.filter(
    ({ jwk, key }) =>
      (header.kid === undefined || jwk.kid === header.kid) &&
      agreesOn(jwk, 'x5t') &&
      agreesOn(jwk, 'x5t#S256') &&
      jwk.kty === KEY_TYPE_BY_PREFIX[alg.slice(0, 2)] &&
      (jwk.kty !== 'EC' || jwk.crv === CURVE_BY_ALGORITHM[alg]) &&
      // An HMAC secret must be at least as long as the hash (RFC 7518).
      (jwk.kty !== 'oct' || key.symmetricKeySize! * 8 >= Number(alg.slice(2))),
  );
  // Filter by the key's `alg` only if several keys match; a single match is used whatever its `alg` says.
  const selected =
    candidates.length > 1 ? candidates.filter(({ jwk }) => agreesOn(jwk, 'alg')) : candidates;
  return selected.map(({ key }) => key);
}
