/** Kafka's two SCRAM mechanisms (ScramMechanism), and the credential that is stored for a password (RFC 5802). */
import { digest, type HashName, hmac } from '../../base/hash.ts';

export type ScramMechanism = {
  readonly name: string;
  /** ScramMechanism.type, the id used in records and requests. */
  readonly type: number;
  readonly hash: HashName;
  /** The length of the salted password and of each key. */
  readonly keyBytes: number;
};

/** What a server stores of a password. */
export type ScramCredentialImage = {
  readonly salt: Buffer;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
  readonly iterations: number;
};

export const SCRAM_MECHANISMS: readonly ScramMechanism[] = [
  { name: 'SCRAM-SHA-256', type: 1, hash: 'sha256', keyBytes: 32 },
  { name: 'SCRAM-SHA-512', type: 2, hash: 'sha512', keyBytes: 64 },
];

/** The range of PBKDF2 iterations that both SCRAM mechanisms allow (ScramMechanism.minIterations, maxIterations). */
export const SCRAM_ITERATIONS_MIN = 4096;
export const SCRAM_ITERATIONS_MAX = 16_384;

/** The length of the random nonce that each side generates for each authentication. */
export const SCRAM_NONCE_BYTES = 24;

export function findScramMechanism(name: string): ScramMechanism | undefined {
  return SCRAM_MECHANISMS.find((mechanism) => mechanism.name === name);
}

/**
 * Derives the stored credential from `saltedPassword`, the PBKDF2 of the password. The credential serves for mutual
 * authentication, and the salted password cannot be recovered from it.
 */
export function scramCredential(
  { hash }: ScramMechanism,
  salt: Buffer,
  iterations: number,
  saltedPassword: Buffer,
): ScramCredentialImage {
  const clientKey = hmac(hash, saltedPassword, Buffer.from('Client Key'));
  return {
    salt,
    storedKey: digest(hash, clientKey),
    serverKey: hmac(hash, saltedPassword, Buffer.from('Server Key')),
    iterations,
  };
}
