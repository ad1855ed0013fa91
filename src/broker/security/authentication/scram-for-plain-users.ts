/**
 * Creates SCRAM credentials for the users of PLAIN (`odradek.scram.for.plain.users`). This happens at startup, because
 * hashing a password takes milliseconds, which is too long for a tick.
 */

import type { ScramCredentialImage } from '../../../protocol/sasl/scram-mechanism.ts';
import {
  findScramMechanism,
  SCRAM_ITERATIONS_MIN,
  scramCredential,
} from '../../../protocol/sasl/scram-mechanism.ts';
import type { SaslConfig } from '../../core/authentication/sasl-config.ts';
import type { Secrets } from './secrets.ts';

/** SCRAM credentials by mechanism type, then by user name, as in the metadata image. */
export type ScramUsers = ReadonlyMap<number, ReadonlyMap<string, ScramCredentialImage>>;

export function scramCredentialsForPlainUsers(
  { mechanisms, plainPasswords }: SaslConfig,
  secrets: Secrets,
): ScramUsers {
  const users = new Map<number, ReadonlyMap<string, ScramCredentialImage>>();
  for (const name of mechanisms) {
    const mechanism = findScramMechanism(name);
    if (mechanism === undefined) continue;
    const { type, hash, keyBytes } = mechanism;
    const credentials = [...plainPasswords].map(([user, password]) => {
      const salt = secrets.randomBytes(keyBytes);
      const iterations = SCRAM_ITERATIONS_MIN;
      const salted = secrets.saltPassword(hash, password, salt, iterations, keyBytes);
      return [user, scramCredential(mechanism, salt, iterations, salted)] as const;
    });
    users.set(type, new Map(credentials));
  }
  return users;
}
