/**
 * The server side of SCRAM-SHA-256 and SCRAM-SHA-512 (RFC 5802, RFC 7677), like Apache Kafka's ScramSaslServer: no
 * channel binding, and the extension `tokenauth=true` for delegation tokens.
 *
 * Departures from Apache Kafka: an unknown user also gets a salt and fails at the same step as a wrong password, which
 * prevents user enumeration. User names may contain non-ASCII characters.
 */

import { type AreEqual, digest, hmac } from '../../../base/hash.ts';
import { isKafka3, type KafkaRelease } from '../../../protocol/kafka-release.ts';
import type { SaltPassword } from '../../../protocol/sasl/sasl-work.ts';
import type { ScramCredentialImage } from '../../../protocol/sasl/scram-mechanism.ts';
import {
  SCRAM_ITERATIONS_MIN,
  type ScramMechanism,
} from '../../../protocol/sasl/scram-mechanism.ts';
import { failedSilently, type SaslExchange, type SaslStep } from './sasl-exchange.ts';

export type ScramAccount = {
  readonly credential: ScramCredentialImage;
  /** The principal name that the credential authenticates. For a delegation token, this is its owner. */
  readonly identityName: string;
  /** The wall-clock time at which the credential expires; `Infinity` if it does not. */
  readonly expiresAtMs: number;
};

/**
 * Looks up a SCRAM credential by user name or delegation token id. If the credential must first be derived, the
 * function returns a PBKDF2 job; call it again after that job is done.
 */
export type FindScramAccount = (
  name: string,
  isToken: boolean,
) => ScramAccount | SaltPassword | undefined;

export type ScramSecrets = {
  /** An unpredictable nonce: at least 128 random bits, printable and free of commas. */
  readonly serverNonce: string;
  /**
   * The key from which decoy salts for unknown users are derived, so that a name gets the same salt on every attempt.
   */
  readonly decoyKey: Buffer;
  readonly areEqual: AreEqual;
};

const SASL_NAME = '(?:[^=,\\0]|=2C|=3D)+';
const NONCE = '[\\x21-\\x2b\\x2d-\\x7e]+';
const EXTENSIONS = '(?:,[A-Za-z]+=[^,\\0]+)*';
const BASE64 = '(?:[a-zA-Z0-9/+]{4})*(?:[a-zA-Z0-9/+]{3}=|[a-zA-Z0-9/+]{2}==)?';
const CLIENT_FIRST = new RegExp(
  `^n,(?:a=(?<authorization>${SASL_NAME}))?,` +
    `(?<bare>(?:m=[^,\\0]+,)?n=(?<name>${SASL_NAME}),r=(?<nonce>${NONCE})(?<extensions>${EXTENSIONS}))$`,
);
const CLIENT_FINAL = new RegExp(
  `^(?<withoutProof>c=${BASE64},r=(?<nonce>${NONCE})${EXTENSIONS}),p=(?<proof>${BASE64})$`,
);

type StartedExchange = {
  readonly login: ScramAccount;
  readonly isByToken: boolean;
  readonly nonce: string;
  /** client-first-message-bare and server-first-message, which are signed together with the client's final message. */
  readonly firstMessages: string;
};

export class ScramExchange implements SaslExchange {
  private readonly mechanism: ScramMechanism;
  private readonly findLogin: FindScramAccount;
  private readonly secrets: ScramSecrets;
  /** librdkafka before 2.6.1 repeats its own nonce before the combined one, which Kafka accepts before 4.0. */
  private readonly acceptsNoncePrefix: boolean;
  /** The client's first message, kept while its credential is being derived. */
  private first: string;
  private begun: StartedExchange | null;

  constructor(
    mechanism: ScramMechanism,
    findLogin: FindScramAccount,
    secrets: ScramSecrets,
    release: KafkaRelease | null = null,
  ) {
    this.acceptsNoncePrefix = isKafka3(release);
    this.mechanism = mechanism;
    this.findLogin = findLogin;
    this.secrets = secrets;
    this.first = '';
    this.begun = null;
  }

  respond(token: Buffer): SaslStep {
    const message = token.toString('utf8');
    return this.begun === null ? this.begin(message) : this.finish(this.begun, message);
  }

  resume(): SaslStep {
    return this.begin(this.first);
  }

  private begin(message: string): SaslStep {
    const parts = CLIENT_FIRST.exec(message)?.groups;
    if (parts === undefined) return failedSilently('invalid SCRAM client first message');
    const name = withoutEscapes(parts['name']!);
    const authorization = parts['authorization'];
    if (authorization !== undefined && withoutEscapes(authorization) !== name) {
      return {
        kind: 'refused',
        message:
          'Authentication failed: Client requested an authorization id that is different from username',
        reason: 'the authorization id differs from the username',
      };
    }
    const isByToken = isTokenAuthentication(parts['extensions']!);
    const login = this.findLogin(name, isByToken) ?? this.decoyFor(name);
    if ('kind' in login) {
      this.first = message;
      return { kind: 'working', work: login };
    }
    const { salt, iterations } = login.credential;
    if (iterations < SCRAM_ITERATIONS_MIN) {
      return failedSilently(`the credential has too few iterations: ${iterations}`);
    }
    const nonce = parts['nonce']! + this.secrets.serverNonce;
    const answer = `r=${nonce},s=${salt.toString('base64')},i=${iterations}`;
    this.begun = { login, isByToken, nonce, firstMessages: `${parts['bare']},${answer}` };
    return { kind: 'continued', token: Buffer.from(answer) };
  }

  private finish(
    { login, isByToken, nonce, firstMessages }: StartedExchange,
    message: string,
  ): SaslStep {
    const parts = CLIENT_FINAL.exec(message)?.groups;
    if (parts === undefined) return failedSilently('invalid SCRAM client final message');
    if (this.acceptsNoncePrefix ? !parts['nonce']!.endsWith(nonce) : parts['nonce'] !== nonce)
      return failedSilently(
        'the nonce in the client final message does not match: librdkafka before 2.6.1 must use PLAIN',
      );
    const { hash } = this.mechanism;
    const { storedKey, serverKey } = login.credential;
    const signed = Buffer.from(`${firstMessages},${parts['withoutProof']}`);
    const clientSignature = hmac(hash, storedKey, signed);
    const proof = Buffer.from(parts['proof']!, 'base64');
    if (proof.length !== clientSignature.length) return failedSilently(WRONG);
    const clientKey = proof.map((byte, i) => byte ^ clientSignature[i]!);
    if (!this.secrets.areEqual(digest(hash, Buffer.from(clientKey)), storedKey)) {
      return failedSilently(WRONG);
    }
    return {
      kind: 'completed',
      token: Buffer.from(`v=${hmac(hash, serverKey, signed).toString('base64')}`),
      identity: { name: login.identityName, isByToken, expiresAtMs: login.expiresAtMs },
    };
  }

  /** Returns a decoy credential for an unknown user. Its stored key has no known preimage, so no proof matches. */
  private decoyFor(name: string): ScramAccount {
    const { hash } = this.mechanism;
    const make = (what: string): Buffer =>
      hmac(hash, this.secrets.decoyKey, Buffer.from(`${what} ${name}`));
    const credential = {
      // Imitate the salts of Kafka's tools: a random number in base 36.
      salt: Buffer.from(BigInt(`0x${make('salt').toString('hex', 0, 16)}`).toString(36)),
      storedKey: make('stored key'),
      serverKey: make('server key'),
      iterations: SCRAM_ITERATIONS_MIN,
    };
    return { credential, identityName: name, expiresAtMs: Infinity };
  }
}

const WRONG = 'wrong password or unknown user';

/**
 * Returns whether the extensions include `tokenauth=true`, which Kafka's ScramLoginModule sends. Others are ignored.
 */
function isTokenAuthentication(extensions: string): boolean {
  return extensions.split(',').some((extension) => /^tokenauth=true$/i.test(extension));
}

function withoutEscapes(saslName: string): string {
  return saslName.replaceAll('=2C', ',').replaceAll('=3D', '=');
}
