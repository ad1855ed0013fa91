/** The SASL credentials of an `rpk` command, and the command that creates a user. */
import { parseArgs } from 'node:util';
import { unsupported } from '../../interpreter/process.ts';
import { print } from '../../interpreter/utilities.ts';
import { curl } from './http-clients.ts';
import type { Process } from './process.ts';

type Words = readonly string[];

/** The client finds the mechanism itself. */
const LOGIN_OPTION = /^(?:-X[= ]?|--)(user|pass|password|sasl[.-]mechanism)(?:=(.*))?$/s;

/** Separates the login from the other words. */
export function takeLogin(
  args: Words,
  { environment }: Process,
): { login: { user: string; password: string } | undefined; rest: Words } {
  let user = environment.get('RPK_USER');
  let password = environment.get('RPK_PASS') ?? '';
  const rest: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const word = args[at] === '-X' ? `-X${args[++at] ?? ''}` : args[at]!;
    const [, name, attached] = LOGIN_OPTION.exec(word) ?? [];
    const value = name === undefined ? '' : (attached ?? args[++at] ?? '');
    if (name === undefined) rest.push(word);
    else if (name === 'user') user = value;
    else if (name.startsWith('pass')) password = value;
  }
  return { login: user ? { user, password } : undefined, rest };
}

/** Runs `rpk security user create` or its older name, and returns null for any other command. */
export async function createRpkUser(args: Words, process: Process): Promise<number | null> {
  if (!/(?:acl|security) user create/.test(args.join(' '))) return null;
  // Without `--user`, `--password` is that of the new user.
  const words = args.some((it) => it.startsWith('--user'))
    ? args
    : args.map((it) => it.replace(/^--password/, '--new-password'));
  const { login, rest } = takeLogin(words, process);
  const {
    admin,
    brokers = 'localhost',
    settings,
    others,
  } = process.machine.tools.parseRpk(rest, Object.fromEntries(process.environment));
  if (settings.size > 0) throw unsupported(`rpk -X ${[...settings.keys()][0]}`);
  const options = {
    'new-password': { type: 'string', short: 'p' },
    mechanism: { type: 'string' },
  } as const;
  const { values, positionals } = parseArgs({ args: [...others], options, allowPositionals: true });
  const [username, password] = [positionals[3], values['new-password']];
  if (!username || !password)
    throw unsupported('rpk security user create without a name or a password');
  const body = JSON.stringify({
    username,
    password,
    algorithm: values.mechanism?.toUpperCase() ?? 'SCRAM-SHA-256',
  });
  const address = (admin?.split(',')[0] ?? brokers.split(/[:,]/)[0]!).replace(
    /(?<!:\d+)$/,
    ':9644',
  );
  const code = await curl(
    [
      '--fail-with-body',
      ...(login ? [`--user=${login.user}:${login.password}`] : []),
      '--json',
      body,
      `${address}/v1/security/users`,
    ],
    process,
  );
  return code === 0 ? print([`Created user "${username}".`], process) : 1;
}
