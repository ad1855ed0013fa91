/** Prints and alters SCRAM credentials for `odradek kafka-configs`. */

import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import { checkResult } from '../../../client/admin/result.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { findScramMechanism } from '../../../protocol/sasl/scram-mechanism.ts';
import { printLine } from '../../output.ts';
import type { ConfigChanges } from './config-entities.ts';

export function isScramMechanism(key: string): boolean {
  return findScramMechanism(key) !== undefined;
}

/** Prints the SCRAM credentials of a user, or of all users if `user` is undefined. */
export async function describeScram(admin: Admin, user: string | undefined): Promise<void> {
  if (!(await admin.users.isSupported())) return;
  const described = await admin.users.describe(user === undefined ? [] : [user]);
  checkResult(described);
  for (const result of described.users) {
    if (result.errorCode === ErrorCode.RESOURCE_NOT_FOUND) continue;
    checkResult(result);
    const infos = result.credentials.map((it) => `${it.mechanism}=iterations=${it.iterations}`);
    printLine(
      `SCRAM credential configs for user-principal '${result.user}' are ${infos.join(', ')}`,
    );
  }
}

export async function alterScram(
  admin: Admin,
  user: string,
  { added, deleted }: ConfigChanges,
): Promise<void> {
  const set = Array.from(added, ([mechanism, text]) => {
    const [, count = '-1', password] = /^(?:iterations=(-?\d+),)?password=(.*)$/s.exec(text) ?? [];
    if (password === undefined)
      throw new UserError(`Invalid credential property ${mechanism}=${text}`);
    return { mechanism, password, iterations: count === '-1' ? undefined : Number(count) };
  });
  await admin.users.alter(user, { set, deleted });
}
