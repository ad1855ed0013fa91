/**
 * Runs `odradek start` as a child process, for `--brokers`, `--detach` and `odradek run`. The options travel in the
 * environment, because other users can read a command line and the options may contain passwords and keys.
 */

import type { OptionValues } from 'commander';
import type { PublishedEvent } from '../../broker/runtime/client-event-channel.ts';
import {
  type ChildProcess,
  type StdioOptions,
  startProcess,
} from '../../platform/process/child-process.ts';
import { flushWarnings } from '../../platform/process/pino-logger.ts';
import type { Announcement } from '../addresses.ts';

const OPTIONS_VARIABLE = 'ODRADEK_INHERITED_OPTIONS';

/** What a child tells its parent besides the announcement. */
export type ChildEvent =
  /** An application's client has sent its first request. */
  | { readonly event: 'client' }
  /** With the option `reportsClientEvents`: something that a hint after the command may need. */
  | ({ readonly event: 'clientEvent' } & PublishedEvent)
  /** How `odradek run` itself connects to a Compose stack. The properties have a password, so the announcement omits them. */
  | { readonly event: 'adminClient'; readonly properties: readonly [string, string][] }
  /** A broker of a local cluster has exited, and the others keep running. */
  | { readonly event: 'brokerExit'; readonly text: string };

/** Whether `spawnStart` has started this process. A user's program may have opened an IPC channel to it too. */
let hasParent = false;

export type ChildSettings = {
  /** The parsed options of `odradek start`. */
  readonly options: OptionValues;
  /** Options that also appear on the command line, where they identify the process. */
  readonly args?: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Standard input, output and error. The child also gets an IPC channel. */
  readonly stdio: Exclude<StdioOptions, string>;
};

/** Spawns the child in its own process group, so that Ctrl-C reaches only this process, which decides what follows. */
export function spawnStart({ options, args = [], env, stdio }: ChildSettings): ChildProcess {
  const [, launcher = ''] = process.argv;
  return startProcess(process.execPath, [...process.execArgv, launcher, 'start', ...args], {
    detached: true,
    env: { ...env, [OPTIONS_VARIABLE]: JSON.stringify(options) },
    stdio: [...stdio, 'ipc'],
  });
}

/** Returns the options from `spawnStart`, or null in a process that a user started. It removes their variable. */
export function takeInheritedOptions(): OptionValues | null {
  const text = process.env[OPTIONS_VARIABLE];
  delete process.env[OPTIONS_VARIABLE];
  hasParent = text !== undefined;
  return text === undefined ? null : JSON.parse(text);
}

/** Returns the environment without the `KAFKA_*` variables, which a broker would read as configs. */
export function withoutKafkaVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('KAFKA_')));
}

/** Sends the announcement to the parent. If the parent has exited, the send fails and `onLost` is called. */
export function announceToParent(announcement: Announcement, onLost: () => void = () => {}): void {
  flushWarnings();
  process.send!(announcement, (error: Error | null) => {
    if (error !== null) onLost();
  });
}

export function tellParent(event: ChildEvent): void {
  // The callback takes the error if the parent has disconnected, as that of `--detach` does.
  if (hasParent) process.send!(event, () => {});
}

export function onChildEvent(child: ChildProcess, listener: (event: ChildEvent) => void): void {
  child.on('message', (message: Announcement | ChildEvent) => {
    if ('event' in message) listener(message);
  });
}

/** Resolves to the child's announcement, or to null if the child exits without one. */
export function announcementOf(child: ChildProcess): Promise<Announcement | null> {
  return new Promise((resolve, reject) => {
    child.on('message', (message: Announcement | ChildEvent) => {
      if (!('event' in message)) resolve(message);
    });
    child.once('close', () => resolve(null));
    child.on('error', reject);
  });
}
