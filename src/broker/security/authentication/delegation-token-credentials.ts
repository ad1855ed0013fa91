/**
 * Authentication with delegation tokens (KIP-48). The broker knows a token's password and derives the SCRAM credential
 * from it. That takes milliseconds, so it is done lazily, when the token is first used.
 */
import { hmac } from '../../../base/hash.ts';
import { splitPrincipal } from '../../../protocol/acl.ts';
import type { SaltPassword } from '../../../protocol/sasl/sasl-work.ts';
import type { ScramCredentialImage } from '../../../protocol/sasl/scram-mechanism.ts';
import {
  SCRAM_ITERATIONS_MIN,
  type ScramMechanism,
  scramCredential,
} from '../../../protocol/sasl/scram-mechanism.ts';
import type { ScramAccount } from '../../core/authentication/scram-exchange.ts';
import { readTokenKey, tokenHmac } from '../../core/metadata/delegation-token.ts';
import type { NodeView } from '../../node/node-view.ts';

const SALT_BYTES = 16;
/** The size of the credential cache. The oldest entry is evicted, and derived again when needed. */
const CREDENTIALS_MAX = 10_000;

export class DelegationTokenCredentials {
  private readonly node: NodeView;
  private readonly key: Buffer | null;
  private readonly saltKey: Buffer;
  /** The cached credentials of the tokens that have been used, by mechanism and password. */
  private readonly credentials: Map<string, ScramCredentialImage>;

  /** `saltKey` must be unpredictable: the salts are derived from it. */
  constructor(node: NodeView, saltKey: Buffer) {
    this.node = node;
    this.key = readTokenKey(node.config);
    this.saltKey = saltKey;
    this.credentials = new Map();
  }

  /**
   * Returns a delegation token's SCRAM credential if it is cached, or else a description of the password hashing that
   * derives it. Returns undefined if the token is unknown or expired, or if tokens are disabled.
   *
   * An expired token therefore fails authentication, and the client gets an error. Apache Kafka instead accepts an
   * expired token that is not removed yet, and disconnects the client at its next request.
   */
  find(mechanism: ScramMechanism, tokenId: string): ScramAccount | SaltPassword | undefined {
    const { image, wallMs } = this.node;
    const token = image.delegationTokens.get(tokenId);
    if (token === undefined || this.key === null) return undefined;
    const expiresAtMs = Math.min(token.expirationTimestamp, token.maxTimestamp);
    if (expiresAtMs < wallMs) return undefined;
    const password = tokenHmac(this.key, tokenId).toString('base64');
    const credential = this.credentials.get(credentialKey(mechanism, password));
    if (credential !== undefined) {
      return { credential, identityName: splitPrincipal(token.owner).name, expiresAtMs };
    }
    const salt = hmac('sha256', this.saltKey, Buffer.from(tokenId)).subarray(0, SALT_BYTES);
    return { kind: 'saltPassword', mechanism, password, salt, iterations: SCRAM_ITERATIONS_MIN };
  }

  onSalted({ mechanism, password, salt, iterations }: SaltPassword, saltedPassword: Buffer): void {
    const { credentials } = this;
    if (credentials.size >= CREDENTIALS_MAX) credentials.delete(credentials.keys().next().value!);
    const credential = scramCredential(mechanism, salt, iterations, saltedPassword);
    credentials.set(credentialKey(mechanism, password), credential);
  }
}

function credentialKey({ name }: ScramMechanism, password: string): string {
  return `${name} ${password}`;
}
