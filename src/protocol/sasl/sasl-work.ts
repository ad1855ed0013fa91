/**
 * Jobs that a SASL exchange needs but that are too slow to run in a tick, the broker's synchronous processing step. The
 * caller runs such a job asynchronously, and resumes the exchange with its result.
 */
import type { TypedConfigs } from '../config/typed-configs.ts';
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

/** The Kerberos settings of a client or a node. Only `platform/kerberos` interprets them. */
export type KerberosConfig = {
  /** The options of the `Krb5LoginModule`. */
  readonly options: ReadonlyMap<string, string>;
  readonly serviceName: string | null;
  readonly renewWindowFactor: number;
  readonly renewJitter: number;
  readonly reloginMsMin: number;
};

type GssapiWork = {
  /** The state of the exchange from the previous result; null for the first step. */
  readonly context: object | null;
  /** The token that the peer has sent; empty for a client's first step. */
  readonly token: Buffer;
};

/** A job that verifies a client's GSSAPI token with the listener's keytab. */
export type AcceptGssapi = GssapiWork & {
  readonly kind: 'acceptGssapi';
  /** `rules` is `sasl.kerberos.principal.to.local.rules`. */
  readonly listener: KerberosConfig & { readonly rules: readonly string[] };
};

/** A job that produces the next GSSAPI token for the broker on `host`. It may have to ask the KDC for a ticket. */
export type InitiateGssapi = GssapiWork & {
  readonly kind: 'initiateGssapi';
  readonly login: KerberosConfig;
  readonly host: string;
};

export type GssapiResult =
  | { readonly status: 'continued'; readonly token: Buffer; readonly context: object | null }
  /** `token` is this side's last, and `name` is the client's. */
  | { readonly status: 'completed'; readonly token: Buffer; readonly name: string }
  | { readonly status: 'failed'; readonly reason: string; readonly isRetriable: boolean };

export type SaslWork = SaltPassword | VerifyToken | AcceptGssapi | InitiateGssapi;
export type SaslOutcome = Buffer | TokenValidationResult | GssapiResult;

/** Reads the `sasl.kerberos.*` configs that brokers and clients share. */
export function readKerberosConfig(
  configs: TypedConfigs,
  options: ReadonlyMap<string, string>,
): KerberosConfig {
  return {
    options,
    serviceName: configs.text('sasl.kerberos.service.name'),
    renewWindowFactor: configs.number('sasl.kerberos.ticket.renew.window.factor'),
    renewJitter: configs.number('sasl.kerberos.ticket.renew.jitter'),
    reloginMsMin: configs.number('sasl.kerberos.min.time.before.relogin'),
  };
}

/** Returns the verdict for a token that is invalid for a reason other than its scope. */
export function invalidToken(reason: string): TokenValidationResult {
  return { isValid: false, reason, missingScope: null };
}
