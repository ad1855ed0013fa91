/**
 * Runs the user's Compose command, and the auxiliary commands that recreate and restart containers around it. Only the
 * user's command writes to standard output, so that scripts can parse it.
 */
import { listContainers } from '../../containers/docker/docker-cli.ts';
import type { ServicePlan } from '../../containers/docker/project-plan.ts';
import { mayNotNeed, type Steps } from '../../containers/docker/recreation.ts';
import {
  type ExitStatus,
  INTERRUPTS,
  runInForeground,
} from '../../platform/process/foreground-command.ts';
import { printNote } from '../output.ts';
import type { Invocation } from './invocation.ts';

type Words = readonly string[];

export function run(command: Words): Promise<ExitStatus> {
  return runInForeground(command, process.env, { output: 'inherit', note: printNote });
}

/**
 * Runs `first`, and then the user's command. `first` leaves the brokers that it recreates stopped, so this function starts
 * those that the user's command would not.
 *
 * @param compose The words that start Compose and name the project.
 */
export async function runSteps(
  { args, project }: Invocation,
  compose: Words,
  { first, command, running }: Steps,
): Promise<ExitStatus> {
  const startRecreated = async (brokers: readonly ServicePlan[]): Promise<ExitStatus> => {
    const containers = brokers.length === 0 ? [] : await listContainers(project.name);
    const names = brokers.flatMap(({ name }) =>
      containers.some((it) => it.service === name && it.isNew && !it.isOneOff) ? name : [],
    );
    return names.length === 0 ? 0 : runAuxiliary([...compose, 'start', ...names]);
  };
  let status = first === undefined ? 0 : await runAuxiliary([...compose, ...first]);
  if (status === 0)
    status = await startRecreated(running.filter((it) => mayNotNeed(args, project, it)));
  if (status === 0) status = await run([...compose, ...command]);
  // A failed command may not have started the brokers that it depends on. After a signal, nothing more is started.
  if (typeof status === 'number' && status !== 0) await startRecreated(running);
  return status;
}

/** Runs a command that the user did not type, with its output on standard error. */
async function runAuxiliary(command: Words): Promise<ExitStatus> {
  // The user's command prints Compose's warning about orphaned containers, and once is enough.
  const environment = { ...process.env, COMPOSE_IGNORE_ORPHANS: 'true' };
  let interrupt: NodeJS.Signals | undefined;
  const status = await runInForeground(command, environment, {
    output: 'stderr',
    note: printNote,
    onSignal: (it) => {
      if (INTERRUPTS.includes(it)) interrupt = it;
    },
  });
  // Compose turns Ctrl-C into an exit code, which the caller would take for an ordinary failure.
  return interrupt ?? status;
}
