/** Runs the commands of Compose that carry out one command of the user. Only the user's own writes to standard output. */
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

/** `compose` has the words that start Compose and name the project. */
export async function runSteps(
  { args, project }: Invocation,
  compose: Words,
  { first, command, running }: Steps,
): Promise<ExitStatus> {
  const startAgain = async (brokers: readonly ServicePlan[]): Promise<ExitStatus> => {
    const containers = brokers.length === 0 ? [] : await listContainers(project.name);
    const names = brokers.flatMap(({ name }) =>
      containers.some((it) => it.service === name && it.isNew && !it.isOneOff) ? name : [],
    );
    return names.length === 0 ? 0 : runAside([...compose, 'start', ...names]);
  };
  let status = first === undefined ? 0 : await runAside([...compose, ...first]);
  if (status === 0)
    status = await startAgain(running.filter((it) => mayNotNeed(args, project, it)));
  if (status === 0) status = await run([...compose, ...command]);
  // The command may have failed before it started its dependencies. A signal ends all further work.
  if (typeof status === 'number' && status !== 0) await startAgain(running);
  return status;
}

async function runAside(command: Words): Promise<ExitStatus> {
  // The user's own command warns of orphans.
  const environment = { ...process.env, COMPOSE_IGNORE_ORPHANS: 'true' };
  let interrupt: NodeJS.Signals | undefined;
  const status = await runInForeground(command, environment, {
    output: 'stderr',
    note: printNote,
    onSignal: (it) => {
      if (INTERRUPTS.includes(it)) interrupt = it;
    },
  });
  // Compose responds to Ctrl-C with an exit code.
  return interrupt ?? status;
}
