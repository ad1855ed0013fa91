/** Reports a child process of `odradek start` that has exited before it was ready. */
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { readableLine } from './log-lines.ts';

/** A stack can fail while its brokers run, as it does for a set-up script. */
export function startupError(options: OptionValues, exit: string, log: string): UserError {
  const subject = options['compose'] ? 'the Compose stack' : 'the broker';
  const reason = log.split('\n').map(readableLine).join('\n');
  return new UserError(`${subject} did not start (${exit})\n${reason}`.trimEnd());
}
