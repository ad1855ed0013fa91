/**
 * Jobs that a SASL exchange needs but that are too slow to run in a tick, the broker's synchronous processing step. The
 * caller runs such a job asynchronously, and resumes the exchange with its result.
 */
import type { ScramMechanism } from './scram-mechanism.ts';

/** A job that runs PBKDF2 on the password. Its outcome is the salted password. */
export type SaltPassword = {
  readonly kind: 'saltPassword';
  readonly mechanism: ScramMechanism;
  readonly password: string;
  readonly salt: Buffer;
  readonly iterations: number;
};

/** A job that verifies a token's signature with the keys of the listener's issuer, and validates its claims. */
export type VerifyToken = {
  readonly kind: 'verifyToken';
  readonly listenerName: string;
  readonly token: string;
};

/** The result of validating a bearer token. */
export type TokenValidationResult =
  | {
      readonly isValid: true;
      readonly name: string;
      /** The wall-clock time at which the token expires. */
      readonly expiresAtMs: number;
    }
  | {
      readonly isValid: false;
      /** The reason why the token was rejected, for this node's log. It never contains any part of the token. */
      readonly reason: string;
      /** The required scope to report to the client; null if the token was rejected for another reason. */
      readonly missingScope: string | null;
    };

export type SaslWork = SaltPassword | VerifyToken;
export type SaslOutcome = Buffer | TokenValidationResult;

/** Returns the verdict for a token that is invalid for a reason other than its scope. */
export function invalidToken(reason: string): TokenValidationResult {
  return { isValid: false, reason, missingScope: null };
}
