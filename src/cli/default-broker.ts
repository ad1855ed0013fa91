/**
 * Chooses the broker of a client command that names none. That is the project's broker, unless something listens on
 * Kafka's default port: scripts rely on that default.
 */
import { UserError } from '../base/user-error.ts';
import { acceptsConnections } from '../platform/net/listen.ts';
import { type BrokerEntry, readBrokerEntries } from '../start/project/broker-entries.ts';
import { ofNearestDirectory } from '../start/project/project-directories.ts';
import { printNote } from './output.ts';

const HOST = '127.0.0.1';
const PORT = 9092;
export const DEFAULT_BOOTSTRAP_SERVERS: string = `${HOST}:${PORT}`;
const LOCAL_ADDRESS = /(?:^|,)(?:127\.0\.0\.1|localhost|0\.0\.0\.0):/;

let ofProject: readonly BrokerEntry[] = [];
let isDefaultPortTaken = false;
let hasNoted = false;

/**
 * Looks for the project's brokers. It runs once before a client command, so that `findProjectBroker` can be synchronous.
 *
 * @param isQuiet Suppresses the note about the choice, which would disturb the shell's completion.
 */
export async function surveyProject(isQuiet: boolean = false): Promise<void> {
  hasNoted = isQuiet;
  ofProject = ofNearestDirectory(readBrokerEntries()).map(withBoundAddress);
  isDefaultPortTaken = ofProject.length > 0 && (await acceptsConnections(HOST, PORT));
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

/** Returns whether the project has several brokers, and nothing listens on the default port. */
export function isBrokerAmbiguous(): boolean {
  return ofProject.length > 1 && !isDefaultPortTaken;
}

/**
 * Returns the project's broker, or undefined if the command uses the default address. Call it only if nothing else names a
 * broker, because it tells the user when it passes over the project's.
 *
 * @throws {UserError} If the project has several brokers to choose from.
 */
export function findProjectBroker(): BrokerEntry | undefined {
  const usual = ofProject.find(hasDefaultPort);
  if (usual !== undefined || ofProject.length === 0) return usual;
  const choices = ofProject.map((it) => `-b ${it.bootstrapServers}`).join(' or ');
  if (isBrokerAmbiguous()) throw new UserError(`this project has several brokers: pass ${choices}`);
  if (!isDefaultPortTaken) return ofProject[0];
  if (!hasNoted)
    printNote(
      `odradek: using the broker on ${DEFAULT_BOOTSTRAP_SERVERS}, not this project's: for that one, pass ${choices}`,
    );
  hasNoted = true;
  return undefined;
}
