/** Implements `odradek restart`. */

import { existsSync } from 'node:fs';
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { PortClaims } from '../../platform/net/lasting-ports.ts';
import { namedDataDirs } from '../../start/default-data-dir.ts';
import { type DetachedStatus, logPath, portsOf } from '../../start/detached/control-files.ts';
import { findCrashed, forgetLastStart, type LastStart } from '../../start/detached/last-start.ts';
import { findStartupError } from '../../start/detached/spawn-detached.ts';
import { removeCrashed } from '../../start/detached/stop-broker.ts';
import {
  invocationOf,
  noBrokerError,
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

const SETTING_VARIABLE = /^(?:KAFKA|SCHEMA_REGISTRY|CONNECT)_/;

/** Restarts the broker on `port`, or this project's, with the options, the variables and the directory of its startup. */
export function restartDetached(port: number | undefined, options: RestartOptions): Promise<void> {
  if (options.yes === true && options.fresh !== true) throw new UserError('--yes requires --fresh');
  return withSurvey(printNote, async ({ running, silent }) => {
    const chosen = select(running, port);
    for (const broker of chosen) await restartOne(broker, options);
    if (chosen.length > 0) return;
    const [crashed] = findCrashed([...running.map(({ status }) => status.pid), ...silent], port);
    if (crashed === undefined) throw noBrokerError(running, port);
    await restartCrashed(crashed, options);
  });
}

async function restartOne(broker: Running, { fresh, yes, json }: RestartOptions): Promise<void> {
  const { status } = broker;
  const invocation = await invocationOf(broker);
  const { settings, options, env } = invocation;
  enterDirectoryOf(status);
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

async function restartCrashed(
  { status, needs, invocation }: LastStart,
  { fresh, json }: RestartOptions,
): Promise<void> {
  const crash = `process ${status.pid} has failed or was killed`;
  const start = `odradek start --detach${fresh ? ' --fresh' : ''} with its options in ${status.directory}`;
  if (fresh) throw new UserError(`${crash}, so --fresh needs a new start: run ${start}`);
  if (invocation === undefined) {
    throw new UserError(
      `${crash}, and its start needed what Odradek does not store: ${needs.join(', ')}. Run ${start}`,
    );
  }
  enterDirectoryOf(status);
  const { settings, options } = invocation;
  const { record } = options;
  const recordings = (record ? [`${record}`, `${record}.before`] : []).filter(existsSync);
  if (recordings.length > 0) {
    throw new UserError(
      `${crash}, and a restart would overwrite its recording: move or delete ${recordings.join(' and ')} in ${status.directory}`,
    );
  }
  const lost = status.dataDirs === null ? ', and its data was in memory' : '';
  printNote(`odradek: ${crash}${lost}: starting it again`);
  // No variable had set anything, so those of this shell must not either.
  const env = Object.entries(process.env).filter(([name]) => !SETTING_VARIABLE.test(name));
  await startDetached(
    settings,
    { ...options, ...chosenPorts(options, status), json },
    Object.fromEntries(env),
  );
  forgetLastStart(status.pid);
  if (existsSync(logPath(status.pid))) {
    const tail = removeCrashed(status.pid);
    if (tail !== '') printNote(`odradek: the log of process ${status.pid} ended with:\n${tail}`);
  }
}

function enterDirectoryOf({ pid, directory }: DetachedStatus): void {
  if (!existsSync(directory))
    throw new UserError(
      `cannot restart process ${pid}: its directory ${directory} has been removed`,
    );
  process.chdir(directory);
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
