/** Chooses the broker of a client command that names none: the project's broker, or without one Kafka's default port. */
import { UserError } from '../base/user-error.ts';
import { findCrashed } from '../start/detached/last-start.ts';
import {
  type BrokerEntry,
  readBrokerEntries,
  readCrashedEntries,
  readEntries,
} from '../start/project/broker-entries.ts';
import { ofNearestDirectory } from '../start/project/project-directories.ts';

const HOST = '127.0.0.1';
const PORT = 9092;
export const DEFAULT_BOOTSTRAP_SERVERS: string = `${HOST}:${PORT}`;
const LOCAL_ADDRESS = /(?:^|,)(?:127\.0\.0\.1|localhost|0\.0\.0\.0):/;

let ofProject: readonly BrokerEntry[] = [];
/** The command that starts the project's crashed broker again, or null if none has crashed. */
let restartCommand: string | null = null;
let addressOption = '-b';

/** Looks for the project's brokers. It runs once before a client command, whose `option` names a broker. */
export function surveyProject(option = '-b'): void {
  addressOption = option;
  const entries = readBrokerEntries();
  // A crashed broker still hides the brokers of the directories above its own.
  ofProject = ofNearestDirectory(entries, readEntries()).map(withBoundAddress);
  const livePids = entries.map(({ pid }) => pid);
  if (ofProject.length > 0) restartCommand = null;
  else if (findCrashed(livePids, undefined).length > 0) restartCommand = 'restart';
  else restartCommand = readCrashedEntries().length > 0 ? 'start' : null;
}

export function projectBrokers(): readonly BrokerEntry[] {
  return ofProject;
}

/** Adds the address that a broker listens on, because this machine may not resolve the advertised one. */
function withBoundAddress(entry: BrokerEntry): BrokerEntry {
  const { bootstrapServers, loopbackPorts = [] } = entry;
  const isAdvertised = (port: number): boolean => localAddress(port).test(bootstrapServers);
  if (loopbackPorts.length === 0 || [PORT, ...loopbackPorts].some(isAdvertised)) return entry;
  if (loopbackPorts.includes(PORT))
    return { ...entry, bootstrapServers: DEFAULT_BOOTSTRAP_SERVERS };
  if (LOCAL_ADDRESS.test(bootstrapServers)) return entry;
  // The advertised address stays first, because a certificate may be valid only for its host.
  return { ...entry, bootstrapServers: `${bootstrapServers},${HOST}:${loopbackPorts[0]}` };
}

function localAddress(port: number): RegExp {
  return new RegExp(`${LOCAL_ADDRESS.source}${port}\\b`);
}

/** Whether the default port leads to this broker, if only through a listener whose advertised address is for containers. */
function hasDefaultPort(entry: BrokerEntry): boolean {
  const { bootstrapServers, loopbackPorts = [], dockerBootstrapServers = '' } = entry;
  return (
    localAddress(PORT).test(bootstrapServers) ||
    loopbackPorts.includes(PORT) ||
    dockerBootstrapServers.split(',').some((it) => it.endsWith(`:${PORT}`))
  );
}

/** Returns whether the project has several brokers, and none of them has the default port. */
export function isBrokerAmbiguous(): boolean {
  return ofProject.length > 1 && !ofProject.some(hasDefaultPort);
}

/** Returns whether `findProjectBroker` would fail. */
export function isBrokerUnclear(): boolean {
  return restartCommand !== null || isBrokerAmbiguous();
}

/**
 * Returns the project's broker, or undefined if it has none.
 *
 * @throws {UserError} If the project has several brokers to choose from, or if its broker has crashed.
 */
export function findProjectBroker(): BrokerEntry | undefined {
  // The default port may belong to another project.
  if (restartCommand !== null) {
    throw new UserError(
      `this project's broker has failed or was killed: run odradek ${restartCommand} or odradek stop, or pass ${addressOption}`,
    );
  }
  if (!isBrokerAmbiguous()) return ofProject.find(hasDefaultPort) ?? ofProject[0];
  const choices = ofProject.map((it) => `${addressOption} ${it.bootstrapServers}`).join(' or ');
  throw new UserError(`this project has several brokers: pass ${choices}`);
}
