/** The Secrets port on the system's cryptography: random keys and nonces, password salting, and comparison. */
import { randomBytes } from 'node:crypto';
import { areBytesEqual, pbkdf2 } from '../../base/hash.ts';
import type { Secrets } from '../security/authentication/secrets.ts';

export const systemSecrets: Secrets = {
  randomBytes: (sizeBytes) => randomBytes(sizeBytes),
  saltPassword: pbkdf2,
  areEqual: areBytesEqual,
};
