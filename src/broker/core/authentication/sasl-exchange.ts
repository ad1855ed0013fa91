/**
 * The server side of one SASL exchange: it takes a client token and returns the next step. Exchanges know nothing about
 * Kafka requests; `sasl-session.ts` carries their tokens.
 */
import type { SaslOutcome, SaslWork } from '../../../protocol/sasl/sasl-work.ts';

/** The identity that an exchange has authenticated. */
export type Identity = {
  /** The principal name without its type, such as `alice`. */
  readonly name: string;
  /** True if the client authenticated with a delegation token. It may then not request further tokens (KIP-48). */
  readonly isByToken: boolean;
  /** The wall-clock time at which the credential expires; `Infinity` if it does not. */
  readonly expiresAtMs: number;
};

export type SaslStep =
  /**
   * The exchange needs an asynchronous job, such as PBKDF2, before it can respond. The caller runs `work` and passes
   * the result to `resume`.
   */
  | { readonly kind: 'working'; readonly work: SaslWork }
  | { readonly kind: 'continued'; readonly token: Buffer }
  | { readonly kind: 'completed'; readonly token: Buffer; readonly identity: Identity }
  | {
      readonly kind: 'refused';
      /**
       * The error message for the client. Null selects a generic one, which does not reveal whether the user exists.
       */
      readonly message: string | null;
      /** The reason for the authentication failure, which this node writes to its log. */
      readonly reason: string;
      /** True to close the connection without a response, so that the client retries instead of giving up. */
      readonly isRetriable?: boolean;
    };

export interface SaslExchange {
  respond(token: Buffer): SaslStep;
  /**
   * Continues the exchange with the result of the asynchronous job that an earlier step of kind `working` requested.
   */
  resume(outcome: SaslOutcome): SaslStep;
}

/**
 * Implements `SaslExchange.resume` for a mechanism that never requests an asynchronous job, such as PLAIN. It always
 * throws.
 */
export function nothingToResume(): never {
  throw new Error('the SASL exchange has no pending work');
}

export function completed(name: string, token: Buffer = Buffer.alloc(0)): SaslStep {
  const identity = { name, isByToken: false, expiresAtMs: Infinity };
  return { kind: 'completed', token, identity };
}

/** Fails the exchange with a message for the client. The message must not reveal whether a user exists. */
export function failedWithMessage(message: string): SaslStep {
  return { kind: 'refused', message, reason: message };
}

export function failedSilently(reason: string): SaslStep {
  return { kind: 'refused', message: null, reason };
}
