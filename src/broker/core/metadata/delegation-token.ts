/**
 * Delegation token secrets (KIP-48, DelegationTokenManager). The metadata log stores only token ids. Each node derives
 * a token's HMAC from its id with the secret key in the node's config.
 */
import { hmac } from '../../../base/hash.ts';
import type { KafkaConfig } from '../config/kafka-config.ts';

/** Returns `delegation.token.secret.key`, or null if delegation tokens are disabled. */
export function readTokenKey(config: KafkaConfig): Buffer | null {
  const key = config.nullableString('delegation.token.secret.key');
  return key === null || key === '' ? null : Buffer.from(key);
}

/** Returns a token's HMAC. Requests identify the token by it, and its base64 form is the token's SCRAM password. */
export function tokenHmac(key: Buffer, tokenId: string): Buffer {
  return hmac('sha512', key, Buffer.from(tokenId));
}
