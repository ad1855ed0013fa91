/**
 * The port for secure random bytes and password hashing. `broker/runtime/secrets.ts` uses the system's generator, and the
 * simulator derives the bytes from its seed.
 */
import type { AreEqual, HashName } from '../../../base/hash.ts';

export interface Secrets {
  randomBytes(sizeBytes: number): Buffer;
  /** Runs PBKDF2. It takes milliseconds, so call it at startup and not in a tick. */
  saltPassword(
    hash: HashName,
    password: string,
    salt: Buffer,
    iterations: number,
    keyBytes: number,
  ): Buffer;
  /** Compares a proof with its expected value. For SCRAM, a recording stores only the result of this comparison. */
  readonly areEqual: AreEqual;
}
