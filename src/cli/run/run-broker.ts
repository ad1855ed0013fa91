/** Translates the options of `odradek run` into the broker of one run, and prints that broker's notes. */

import type { OptionValues } from 'commander';
import { appliedVariablesText } from '../../platform/config/environment.ts';
import { announceStartupCompiled } from '../../platform/process/code-cache-channels.ts';
import type { Announcement } from '../../start/addresses.ts';
import { bootstrapServersOf } from '../../start/addresses.ts';
import type { RunBroker, RunSettings } from '../../testing/run/run-settings.ts';
import { type ConnectionOptions, clientOptions } from '../client-options.ts';
import { printNote } from '../output.ts';
import { parseUser } from '../user-argument.ts';
import { brokerVariables, unusedBrokerNote, type Variable } from './run-environment.ts';
import { TemporaryBroker } from './temporary-broker.ts';

export type RunOptions = RunSettings & {
  /** The parsed options that describe the broker. */
  readonly options: OptionValues;
  readonly variables: readonly Variable[];
  /** Whether the broker logs to standard error. Otherwise its log appears only after a failure. */
  readonly showsLog: boolean;
  /** The broker of a run without an audit, which was spawned before this module was loaded. */
  readonly spawned?: TemporaryBroker | undefined;
};

type StartedBroker = RunBroker & {
  readonly process: TemporaryBroker;
  readonly connection: ConnectionOptions;
};

export async function startRunBroker(
  settings: RunOptions,
  { isFirst, isQuiet }: { readonly isFirst: boolean; readonly isQuiet: boolean },
): Promise<StartedBroker> {
  const { options, showsLog, audit } = settings;
  // A repetition must not overwrite the recording of the failure.
  const unrecorded = isQuiet && { record: undefined, recordMegabytes: undefined };
  const broker =
    settings.spawned ??
    new TemporaryBroker(
      { ...options, ...unrecorded, ...(audit && { testing: true }) },
      showsLog && !isQuiet,
    );
  announceStartupCompiled();
  const announcement = await broker.ready();
  const { warnings, consoleUrl, brokers, caFile, variables = [] } = announcement;
  if (isFirst && variables.length > 0) printNote(`odradek: ${appliedVariablesText(variables)}`);
  if (isFirst && !showsLog) for (const warning of warnings) printNote(`odradek: ${warning}`);
  if (options['compose'] && isFirst) printNote(announcement.lines.join('\n'));
  else if (consoleUrl !== null && !isQuiet) printNote(`odradek: console on ${consoleUrl}`);
  const [user] = options['user'];
  const connection = {
    bootstrapServer: broker.adminClient?.get('bootstrap.servers') ?? bootstrapServersOf(brokers),
    clientProperties: broker.adminClient,
    user,
    tlsCa: caFile,
  };
  return {
    process: broker,
    connection,
    adminUrl: announcement.adminUrl!,
    clientOptions: () => clientOptions(connection, process.env),
    login: user === undefined ? undefined : parseUser(user, process.env),
    env: variablesOf(announcement, settings),
    unusedNote: unusedBrokerNote(announcement, Boolean(options['compose'])),
  };
}

/** A suite that starts its own brokers gets only the variables of `--env`. The usual ones would divert a part of it. */
function variablesOf(
  announcement: Announcement,
  { variables, source }: RunOptions,
): Record<string, string> {
  const all = brokerVariables(announcement, variables, process.env);
  return source === undefined
    ? all
    : Object.fromEntries(variables.map(([name]) => [name, all[name]!]));
}
