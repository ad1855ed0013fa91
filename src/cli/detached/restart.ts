/** Implements `odradek restart`. */

import { existsSync } from 'node:fs';
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { PortClaims } from '../../platform/net/lasting-ports.ts';
import { namedDataDirs } from '../../start/default-data-dir.ts';
import type { DetachedStatus } from '../../start/detached/control-files.ts';
import { findStartupError } from '../../start/detached/spawn-detached.ts';
import {
  invocationOf,
  noBrokerError,
  portsOf,
  type Running,
  select,
  withSurvey,
} from '../../start/detached/survey.ts';
import { type OutputOptions, printNote } from '../output.ts';
import { confirmDeletion, deleteData } from '../start/fresh-data.ts';
import { planStart } from '../start/plan-start.ts';
import { startDetached } from './detach.ts';
import { stopOne } from './stop.ts';

type RestartOptions = OutputOptions & { readonly fresh?: boolean; readonly yes?: boolean };

/** Restarts the broker on `port`, or this project's, with the options, the variables and the directory of its startup. */
export function restartDetached(port: number | undefined, options: RestartOptions): Promise<void> {
  if (options.yes === true && options.fresh !== true) throw new UserError('--yes requires --fresh');
  return withSurvey(printNote, async ({ running }) => {
    const chosen = select(running, port);
    if (chosen.length === 0) throw noBrokerError(running, port);
    for (const broker of chosen) await restartOne(broker, options);
  });
}

async function restartOne(broker: Running, { fresh, yes, json }: RestartOptions): Promise<void> {
  const { status } = broker;
  const invocation = await invocationOf(broker);
  const { settings, options, env } = invocation;
  if (!existsSync(status.directory))
    throw new UserError(
      `cannot restart process ${status.pid}: its directory ${status.directory} has been removed`,
    );
  process.chdir(status.directory);
  const dataDirs =
    fresh === true ? [...(status.dataDirs ?? []), status.metadataDir ?? []].flat() : [];
  const freedPorts = [...portsOf(status), ...(status.configuredPorts ?? [])];
  const reason = await findStartupError(invocation, { isFresh: fresh === true, freedPorts });
  if (reason !== null)
    throw new UserError(
      `the broker would not start again\n${reason}\nThe broker keeps running. Fix the cause, and restart it again`,
    );
  // The names of a stack's directories are never the user's.
  const named =
    dataDirs.length === 0 || options['compose'] ? [] : namedDataDirs(await planStart(options, env));
  await confirmDeletion({ dataDirs, named }, yes === true);
  const chosen = chosenPorts(options, status);
  // The claims end with this process.
  await new PortClaims().add(Object.values(chosen).flatMap((it) => it ?? []));
  await stopOne(broker, printNote);
  if (status.dataDirs === null)
    printNote('odradek: the data was in memory, so the restart discards it');
  await deleteData({ dataDirs, named });
  try {
    await startDetached(settings, { ...options, ...chosen, json }, env);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(
      `${error.message}\nThe broker is now stopped. ` +
        `Fix the cause, and run odradek start --detach with its options in ${status.directory}`,
    );
  }
}

/** Returns the options that keep the ports which were chosen for port 0, because applications have been given them. */
function chosenPorts(options: OptionValues, status: DetachedStatus): OptionValues {
  const urls = {
    adminPort: status.adminUrl,
    schemaRegistry: status.schemaRegistryUrl,
    rest: status.restUrl,
    connectPort: status.connectUrl,
  };
  const kept: OptionValues = {};
  for (const [name, url] of Object.entries(urls)) {
    const isChosen =
      options[name] === 0 ||
      (name === 'adminPort' && options['testing'] === true && url?.includes('//127.0.0.1:'));
    if (isChosen && url) kept[name] = Number(new URL(url).port);
  }
  if (options['port'] !== 0 && options['ports'] === undefined) return kept;
  return { ...kept, port: undefined, ports: portsOf(status) };
}
