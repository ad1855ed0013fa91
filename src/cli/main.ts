/**
 * The entry point of the CLI. It prints an expected error as a message and any other with its stack, and exits with
 * code 1.
 */
import { withoutCommands } from '../base/text/workflow-commands.ts';
import { UserError } from '../base/user-error.ts';
import { runCommandLine } from './command-line.ts';
import { hideSecretArguments } from './user-argument.ts';

/**
 * Node's exit code for an unsettled top-level await. Node sets it only for ES modules, and the bundled CLI is CommonJS.
 */
const EXIT_CODE_UNSETTLED = 13;

/** EPIPE means that the reader has closed the pipe, as `head` does. That is not an error. */
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0);
  process.stderr.write(`odradek: cannot write to standard output: ${error.message}\n`);
  process.exit(1);
});

/**
 * Fails the process if the event loop empties while the command is still pending, so that scripts do not see success.
 */
function reportUnsettled(): void {
  process.stderr.write('odradek: exited before the command completed\n');
  process.exitCode = EXIT_CODE_UNSETTLED;
}
process.once('beforeExit', reportUnsettled);

hideSecretArguments(process.argv.slice(2));
runCommandLine(process.argv.slice(2))
  .catch((error: unknown) => {
    const isExpected = error instanceof UserError;
    const text =
      error instanceof Error ? (isExpected ? error.message : error.stack) : String(error);
    process.stderr.write(withoutCommands(`odradek: ${text}\n`));
    process.exitCode = 1;
  })
  .finally(() => process.off('beforeExit', reportUnsettled));
