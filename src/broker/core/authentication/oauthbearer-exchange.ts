/**
 * The server side of SASL/OAUTHBEARER (RFC 7628, OAuthBearerSaslServer). The client presents a token. If it is
 * rejected, the server sends an error challenge, and the exchange fails when the client acknowledges that challenge.
 */
import { assert } from '../../../base/assert.ts';
import type {
  SaslOutcome,
  TokenValidationResult,
  VerifyToken,
} from '../../../protocol/sasl/sasl-work.ts';
import {
  failedSilently,
  failedWithMessage,
  type SaslExchange,
  type SaslStep,
} from './sasl-exchange.ts';

/**
 * Validates a bearer token and returns the result. If validation is asynchronous, as for a signed token, the function
 * returns a `VerifyToken` job for the caller to run instead.
 */
export type ValidateToken = (token: string) => TokenValidationResult | VerifyToken;

type InitialResponse = {
  readonly token: string;
  /** The authorization id that the client requested; empty if none. */
  readonly authorizationId: string;
};

const SEPARATOR = '\x01';
const HEADER = /^n,(?:a=((?:[^=,\0\u0080-\uffff]|=2C|=3D)+))?,$/;
const PAIR = /^([A-Za-z]+)=([\x21-\x7e \t\r\n]+)$/;
const BEARER = /^bearer +([-_~+/.a-zA-Z0-9]+=*)$/i;

export class OAuthBearerExchange implements SaslExchange {
  private readonly validate: ValidateToken;
  private authorizationId: string;
  /**
   * The error challenge that was sent to the client for a rejected token, and the reason to log; null if no token was
   * rejected.
   */
  private refusal: { readonly challenge: string; readonly reason: string } | null;

  constructor(validate: ValidateToken) {
    this.validate = validate;
    this.authorizationId = '';
    this.refusal = null;
  }

  respond(message: Buffer): SaslStep {
    const { refusal } = this;
    if (refusal !== null && message.length === 1 && message[0] === 1) {
      return { kind: 'refused', message: refusal.challenge, reason: refusal.reason };
    }
    const response = parseInitialResponse(message.toString('utf8'));
    if (response === null) return failedSilently('invalid OAUTHBEARER client first message');
    this.authorizationId = response.authorizationId;
    const verdict = this.validate(response.token);
    return 'kind' in verdict ? { kind: 'working', work: verdict } : this.applyVerdict(verdict);
  }

  resume(outcome: SaslOutcome): SaslStep {
    assert('isValid' in outcome);
    return this.applyVerdict(outcome);
  }

  private applyVerdict(verdict: TokenValidationResult): SaslStep {
    if (!verdict.isValid) {
      const { reason, missingScope } = verdict;
      const challenge =
        missingScope === null
          ? '{"status":"invalid_token"}'
          : `{"status":"insufficient_scope", "scope":"${missingScope}"}`;
      this.refusal = { challenge, reason };
      return { kind: 'continued', token: Buffer.from(challenge) };
    }
    const { name, expiresAtMs } = verdict;
    const { authorizationId } = this;
    if (authorizationId !== '' && authorizationId !== name) {
      return failedWithMessage(
        `Authentication failed: Client requested an authorization id (${authorizationId}) ` +
          `that is different from the token's principal name (${name})`,
      );
    }
    const identity = { name, isByToken: false, expiresAtMs };
    return { kind: 'completed', token: Buffer.alloc(0), identity };
  }
}

/**
 * Parses `n,a=NAME,^Aauth=Bearer TOKEN^Akey=value^A^A`, where ^A is the byte 1. Returns null for a malformed message.
 */
function parseInitialResponse(message: string): InitialResponse | null {
  const [first = '', ...pairs] = message.split(SEPARATOR);
  const header = HEADER.exec(first);
  // Each key-value pair ends with the separator byte, and one more separator ends the message.
  if (header === null || pairs.pop() !== '' || pairs.pop() !== '') return null;
  let auth: string | undefined;
  for (const pair of pairs) {
    const [, key, value] = PAIR.exec(pair) ?? [];
    if (key === undefined) return null;
    // Keys other than `auth` are SASL extensions, which Apache Kafka's validators ignore.
    if (key === 'auth') auth = value;
  }
  const token = BEARER.exec(auth ?? '')?.[1];
  return token === undefined ? null : { token, authorizationId: header[1] ?? '' };
}
