/**
 * The client side of PLAIN, SCRAM, OAUTHBEARER and GSSAPI, used between nodes and by Odradek's own client (ScramSaslClient,
 * OAuthBearerSaslClient).
 */
import { type AreEqual, areBytesEqual, digest, hmac } from '../../base/hash.ts';
import type { GssapiResult, InitiateGssapi, KerberosConfig, SaslOutcome } from './sasl-work.ts';
import type { ScramMechanism } from './scram-mechanism.ts';
import { SCRAM_ITERATIONS_MIN } from './scram-mechanism.ts';

export type ClientStep =
  | { readonly kind: 'send'; readonly token: Buffer }
  /**
   * The caller must run PBKDF2 on the password, which takes milliseconds, and pass the result to `onOutcome`.
   */
  | { readonly kind: 'derive'; readonly salt: Buffer; readonly iterations: number }
  /** The caller must do the work, and pass the result to `onOutcome`. */
  | { readonly kind: 'work'; readonly work: InitiateGssapi }
  | { readonly kind: 'completed' }
  /** The server failed to prove its identity, rejected the token, or sent an invalid message. */
  | { readonly kind: 'failed'; readonly reason: string };

export interface SaslClient {
  first(): ClientStep;
  onToken(token: Buffer): ClientStep;
  onOutcome(outcome: SaslOutcome): ClientStep;
}

/** A client that sends a single token. */
class OneTokenClient implements SaslClient {
  private readonly token: Buffer;

  constructor(token: Buffer) {
    this.token = token;
  }

  first(): ClientStep {
    return { kind: 'send', token: this.token };
  }

  onToken(token: Buffer): ClientStep {
    if (token.length === 0) return { kind: 'completed' };
    return { kind: 'failed', reason: token.toString('utf8').slice(0, 256) };
  }

  onOutcome(): never {
    throw new Error('this SASL mechanism has no pending work');
  }
}

/** Acknowledges an error challenge (RFC 7628, 3.2.3). Only then does a broker fail the exchange, and log its reason. */
class BearerClient extends OneTokenClient {
  private refusal: ClientStep | null = null;

  override onToken(token: Buffer): ClientStep {
    if (this.refusal !== null) return this.refusal;
    const step = super.onToken(token);
    if (step.kind !== 'failed') return step;
    this.refusal = step;
    return { kind: 'send', token: Buffer.of(1) };
  }
}

export function plainClient(name: string, password: string): SaslClient {
  return new OneTokenClient(Buffer.from(`\0${name}\0${password}`));
}

/** Returns an OAUTHBEARER client that presents the token (RFC 7628) and the SASL extensions (KIP-342). */
export function bearerClient(token: string, extensions: ReadonlyMap<string, string>): SaslClient {
  const pairs = [...extensions].map(([name, value]) => `${name}=${value}\x01`).join('');
  return new BearerClient(Buffer.from(`n,,\x01auth=Bearer ${token}\x01${pairs}\x01`));
}

/** A GSSAPI client. Its caller produces every token, with code that is loaded on demand (`platform/kerberos`). */
export class GssapiClient implements SaslClient {
  private readonly login: KerberosConfig;
  private readonly host: string;
  private context: object | null = null;
  private hasSentLast = false;

  constructor(login: KerberosConfig, host: string) {
    this.login = login;
    this.host = host;
  }

  first(): ClientStep {
    return this.onToken(Buffer.alloc(0));
  }

  onToken(received: Buffer): ClientStep {
    if (this.hasSentLast) return { kind: 'completed' };
    const { login, host, context } = this;
    const token = Buffer.from(received);
    return { kind: 'work', work: { kind: 'initiateGssapi', login, host, context, token } };
  }

  onOutcome(outcome: SaslOutcome): ClientStep {
    const result = outcome as GssapiResult;
    if (result.status === 'failed') return { kind: 'failed', reason: result.reason };
    if (result.status === 'completed') this.hasSentLast = true;
    else this.context = result.context;
    return { kind: 'send', token: result.token };
  }
}

const SERVER_FIRST = /^r=([!-+\--~]+),s=([a-zA-Z0-9/+]+={0,2}),i=([0-9]{1,7})(?:,.*)?$/;
/** Bounds the PBKDF2 work that a server can demand. The limit is higher than any Kafka tool allows for a credential. */
const ITERATIONS_MAX = 1_000_000;

export class ScramClient implements SaslClient {
  private readonly mechanism: ScramMechanism;
  private readonly areEqual: AreEqual;
  private readonly bare: string;
  private readonly nonce: string;
  private signed: string;
  private finalWithoutProof: string;
  private serverSignature: Buffer | null;

  /**
   * Creates the client side of a SCRAM exchange. `nonce` must have at least 128 random bits, and be printable and free
   * of commas.
   */
  constructor(
    mechanism: ScramMechanism,
    name: string,
    nonce: string,
    isToken: boolean,
    areEqual: AreEqual = areBytesEqual,
  ) {
    const saslName = name.replaceAll('=', '=3D').replaceAll(',', '=2C');
    this.mechanism = mechanism;
    this.areEqual = areEqual;
    this.nonce = nonce;
    this.bare = `n=${saslName},r=${nonce}${isToken ? ',tokenauth=true' : ''}`;
    this.signed = '';
    this.finalWithoutProof = '';
    this.serverSignature = null;
  }

  first(): ClientStep {
    return { kind: 'send', token: Buffer.from(`n,,${this.bare}`) };
  }

  onToken(token: Buffer): ClientStep {
    const message = token.toString('utf8');
    if (this.serverSignature !== null) {
      const signature = Buffer.from(/^v=([^,]+)/.exec(message)?.[1] ?? '', 'base64');
      if (this.areEqual(signature, this.serverSignature)) return { kind: 'completed' };
      return { kind: 'failed', reason: 'the server has not proved that it knows the password' };
    }
    const [, nonce, salt, count] = SERVER_FIRST.exec(message) ?? [];
    const iterations = Number(count);
    if (nonce === undefined || !nonce.startsWith(this.nonce) || nonce === this.nonce) {
      return { kind: 'failed', reason: 'the server sent an invalid SCRAM message' };
    }
    if (iterations < SCRAM_ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
      return {
        kind: 'failed',
        reason: `the server asks for an unsupported iteration count: ${iterations}`,
      };
    }
    this.finalWithoutProof = `c=biws,r=${nonce}`;
    this.signed = `${this.bare},${message},${this.finalWithoutProof}`;
    return { kind: 'derive', salt: Buffer.from(salt!, 'base64'), iterations };
  }

  onOutcome(outcome: SaslOutcome): ClientStep {
    const saltedPassword = outcome as Buffer;
    const { hash } = this.mechanism;
    const signed = Buffer.from(this.signed);
    const clientKey = hmac(hash, saltedPassword, Buffer.from('Client Key'));
    const signature = hmac(hash, digest(hash, clientKey), signed);
    const proof = Buffer.from(clientKey.map((byte, i) => byte ^ signature[i]!));
    this.serverSignature = hmac(
      hash,
      hmac(hash, saltedPassword, Buffer.from('Server Key')),
      signed,
    );
    const token = Buffer.from(`${this.finalWithoutProof},p=${proof.toString('base64')}`);
    return { kind: 'send', token };
  }
}
