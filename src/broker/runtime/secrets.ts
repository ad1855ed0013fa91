/** The Secrets port on the system's cryptography: random keys and nonces, password salting, and comparison. */
import { areBytesEqual, pbkdf2 } from '../../base/hash.ts';
import { randomBytes } from '../../platform/random-bytes.ts';
import type { Secrets } from '../security/authentication/secrets.ts';

export const systemSecrets: Secrets = {
  randomBytes,
  saltPassword: pbkdf2,
  areEqual: areBytesEqual,
};
