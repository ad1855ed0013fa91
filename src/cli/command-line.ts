/**
 * Dispatches the arguments of `odradek` to a native command, or to the replacement for a Kafka tool or Redpanda's
 * `rpk`.
 */
import { type Command, CommanderError } from 'commander';
import { COMMIT } from '../base/version.ts';
import { newProgram } from './program.ts';

export async function runCommandLine(words: readonly string[]): Promise<void> {
  const [first, ...rest] = words;
  // Only Kafka's tool has this option, and it requires it.
  const isOfKafka = first === 'dump-log' && rest.some((it) => /^--files(?:=|$)/.test(it));
  const name = isOfKafka ? 'kafka-dump-log' : first;
  const runOwn = (own: readonly string[]): Promise<unknown> =>
    newProgram(own[0])
      .hook('preAction', (_, command) => useProjectDefaults(command))
      .parseAsync(own, { from: 'user' });
  // A tool of a replaced container reaches only that container's network.
  const routesFile = process.env['ODRADEK_ROUTES_FILE'];
  if (routesFile) (await import('../platform/net/confine-network.ts')).confineNetwork(routesFile);
  try {
    if (name?.startsWith('kafka-') === true) {
      const { runKafkaTool } = await import('./kafka-tools/tools.ts');
      process.exitCode = await runKafkaTool(name, rest, runOwn);
    } else if (name === 'rpk') {
      const { runRpk } = await import('./rpk/rpk.ts');
      await runRpk(rest, runOwn);
    } else if (name === 'compose') {
      await (await import('./compose/run-compose.ts')).runCompose(rest);
      await runOwn([name, '--help']);
    } else if (name === 'zookeeper-stand-in') {
      await (await import('./compose/zookeeper-stand-in.ts')).runZookeeperStandIn(rest[0]);
    } else if (name === 'kcat' && routesFile) {
      await (await import('./kcat/kcat.ts')).runKcat(rest[0]!);
    } else {
      await runOwn(words);
    }
  } catch (error) {
    // For a `CommanderError`, commander has already printed the error or the help text.
    if (!(error instanceof CommanderError)) throw error;
    process.exitCode = error.exitCode;
    // Scripts compare the standard output of `--version` with a version, so the commit goes to standard error.
    if (error.code === 'commander.version' && COMMIT !== null)
      process.stderr.write(`commit ${COMMIT}\n`);
    if (error.exitCode === 0) return;
    const { findHint } = await import('./syntax-hints.ts');
    const hint = findHint(words);
    if (hint !== null) process.stderr.write(`${hint}\n`);
  }
}

/** Lets a command that connects to a broker or its services find those of the project. */
async function useProjectDefaults(command: Command): Promise<void> {
  const has = (flag: string): boolean => command.options.some(({ long }) => long === flag);
  // `start` and `run`, which have `--memory`, bring their own broker.
  const connects =
    !has('--memory') && ['--bootstrap-server', '--admin', '--registry', '--url'].some(has);
  if (!connects || command.getOptionValue('bootstrapServer') !== undefined) return;
  const { surveyProject } = await import('./default-broker.ts');
  surveyProject();
}
