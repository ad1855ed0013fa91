/** `odradek users`: manages SCRAM credentials (KIP-554). */

import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { findScramMechanism, SCRAM_MECHANISMS } from '../../protocol/sasl/scram-mechanism.ts';
import { type OutputOptions, printJson, printLine, printTable } from '../output.ts';

type MechanismOptions = OutputOptions & {
  /** The SCRAM mechanisms to act on. An empty list selects all mechanisms. */
  readonly mechanism: readonly string[];
};

export async function listUsers(
  admin: Admin,
  names: readonly string[],
  options: OutputOptions,
): Promise<void> {
  const credentials = await admin.users.credentials(names);
  if (options.json) printJson(credentials);
  else if (credentials.length === 0) printLine('no users');
  else {
    printTable(
      ['USER', 'MECHANISM', 'ITERATIONS'],
      credentials.map(({ user, mechanism, iterations }) => [user, mechanism, iterations]),
    );
  }
}

/**
 * Creates or replaces a user's credentials. `user` is `alice:secret`, or `alice` to read the password from standard
 * input.
 */
export async function setUser(
  admin: Admin,
  user: string,
  options: MechanismOptions & { readonly iterations: number },
): Promise<void> {
  const mechanisms = mechanismsOf(options);
  const end = user.indexOf(':');
  const name = end < 0 ? user : user.slice(0, end);
  const password = end < 0 ? await readPassword(name) : user.slice(end + 1);
  if (name === '' || password === '')
    throw new UserError('the user name and password must not be empty');
  for (const mechanism of mechanisms) {
    await admin.users.alter(name, {
      set: [{ mechanism, password, iterations: options.iterations }],
    });
  }
  if (options.json) printJson({ user: name, mechanisms });
  else printLine(`${name} can authenticate with ${mechanisms.join(', ')}`);
}

export async function deleteUsers(
  admin: Admin,
  names: readonly string[],
  options: MechanismOptions,
): Promise<void> {
  const chosen = mechanismsOf(options);
  const credentials = await admin.users.credentials(names);
  const deleted = credentials.filter(({ mechanism }) => chosen.includes(mechanism));
  for (const { user, mechanism } of deleted) {
    await admin.users.alter(user, { deleted: [mechanism] });
  }
  if (options.json) printJson(deleted.map(({ user, mechanism }) => ({ user, mechanism })));
  else for (const { user, mechanism } of deleted) printLine(`deleted ${user} (${mechanism})`);
}

function mechanismsOf({ mechanism }: MechanismOptions): readonly string[] {
  const unknown = mechanism.find((name) => findScramMechanism(name) === undefined);
  const known = SCRAM_MECHANISMS.map(({ name }) => name);
  if (unknown !== undefined)
    throw new UserError(
      `unknown SCRAM mechanism "${unknown}": expected one of ${known.join(', ')}`,
    );
  return mechanism.length === 0 ? known : mechanism;
}

/** Reads a line from standard input without echoing it. */
async function readPassword(name: string): Promise<string> {
  const { isTTY = false } = process.stdin;
  if (isTTY) process.stderr.write(`Password for ${name}: `);
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output, terminal: isTTY });
  try {
    for await (const line of lines) return line;
    return '';
  } finally {
    lines.close();
    if (isTTY) process.stderr.write('\n');
  }
}
