/**
 * Parses `--user alice:secret`. An omitted password comes from the environment, which keeps it out of process listings.
 */
import { holdsSecret } from '../base/text/patterns/secrets.ts';
import { UserError } from '../base/user-error.ts';

const PASSWORD_VARIABLE = 'ODRADEK_PASSWORD';

type UserAndPassword = { readonly name: string; readonly password: string };

/** Splits `NAME:PASSWORD` at the first colon. Without a colon, the password is `$ODRADEK_PASSWORD`. */
export function parseUser(text: string, environment: NodeJS.ProcessEnv): UserAndPassword {
  const end = text.indexOf(':');
  const name = end < 0 ? text : text.slice(0, end);
  const password = end < 0 ? environment[PASSWORD_VARIABLE] : text.slice(end + 1);
  if (name === '') throw new UserError('--user has no user name: expected NAME:PASSWORD');
  if (password) return { name, password };
  throw new UserError(
    `--user ${name} has no password: use NAME:PASSWORD, or set ${PASSWORD_VARIABLE}`,
  );
}

/** Overwrites the secrets in the command line that other users see in `ps`. Windows has no way to do that. */
export function hideSecretArguments(words: readonly string[]): void {
  const isSecret = (word: string, at: number): boolean =>
    holdsSecret(word) ||
    ((words[at - 1] === '--user' || word.startsWith('--user=')) && word.includes(':'));
  if (process.platform === 'win32' || !words.some(isSecret)) return;
  process.title = ['odradek', ...words.map((it, at) => (isSecret(it, at) ? '***' : it))].join(' ');
}
