/**
 * Finds the HTTP services of the broker that a command addresses. Their default ports may belong to another project,
 * whose schema ids would decode this broker's records to wrong fields.
 */
import { UserError } from '../base/user-error.ts';
import { type Address, Client, parseBootstrapServers } from '../client/client.ts';
import { UnavailableError } from '../client/kafka-error.ts';
import { waitAtMost } from '../platform/timers.ts';
import { hostAndPortText } from '../protocol/config/endpoints.ts';
import {
  type AnnouncedServices,
  DIAGNOSTICS_CLIENT_ID,
  describeDiagnostics,
  SERVICES_PAGE,
} from '../protocol/describe-diagnostics.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { isLoopback } from '../services/client-listener.ts';
import {
  DEFAULT_ADMIN_PORT,
  DEFAULT_CONNECT_PORT,
  DEFAULT_REGISTRY_PORT,
} from '../services/default-ports.ts';
import { type BrokerEntry, readBrokerEntries } from '../start/project/broker-entries.ts';
import { type ConnectionOptions, clientOptions, findBootstrapServers } from './client-options.ts';
import {
  DEFAULT_BOOTSTRAP_SERVERS,
  findProjectBroker,
  isBrokerAmbiguous,
  projectBrokers,
} from './default-broker.ts';
import { printNote } from './output.ts';
import { compareClusters } from './service-cluster.ts';

const SERVICES = {
  schemaRegistryUrl: { title: 'schema registry', flag: '--registry', port: DEFAULT_REGISTRY_PORT },
  connectUrl: { title: 'Connect worker', flag: '--url', port: DEFAULT_CONNECT_PORT },
  adminUrl: { title: 'admin server', flag: '--admin', port: DEFAULT_ADMIN_PORT },
} as const;
const TIMEOUT_MS = 10_000;

type ServiceName = 'schemaRegistryUrl' | 'connectUrl' | 'adminUrl';

/** `services` is null for a broker that does not announce them, such as Apache Kafka. */
export type BrokerServices = {
  readonly reached: Address;
  readonly services: AnnouncedServices | null;
};

/** `doubt` says why the URL may not be the broker's service. A null URL stands for the default port. */
type Choice = { readonly url: string | null; readonly doubt: string | null };

export type Lookup = { readonly timeoutMs?: number; readonly isQuiet?: boolean };

/**
 * Returns the URL of a service that no option or variable names. If it has to guess, it says so on standard error.
 *
 * @throws {UserError} If the only candidate may serve another cluster.
 */
export async function findServiceUrl(
  name: ServiceName,
  options: ConnectionOptions,
  { timeoutMs = TIMEOUT_MS, isQuiet = false }: Lookup = {},
): Promise<string> {
  const { title, flag, port } = SERVICES[name];
  const found = await askForServices(options, timeoutMs).catch((error: unknown) => {
    // A service can be used without access to its brokers, but a broker that `-b` names must not be passed over.
    if (!(error instanceof UserError) || options.bootstrapServer !== undefined) throw error;
    return error;
  });
  const choice =
    found instanceof UserError
      ? chooseWithoutBroker(name, options, found)
      : chooseUrl(name, found, options.user !== undefined);
  const url = choice.url ?? `http://127.0.0.1:${port}`;
  if (choice.doubt === null) return url;
  const refusal = (reason: string): UserError =>
    new UserError(`${choice.doubt}, and ${url} ${reason}: name the ${title} with ${flag}`);
  const owner = choice.url === null ? findOtherOwner(name) : undefined;
  if (owner !== undefined) throw refusal(`belongs to the broker in ${owner.directory}`);
  if (!(found instanceof UserError)) {
    if (name === 'adminUrl') throw refusal("may be another broker's");
    const verdict = await compareClusters(name, url, options, brokerCaFile(options), timeoutMs);
    if (verdict === 'same') return url;
    if (verdict === 'other') throw refusal('serves another cluster');
    // Redpanda's registry does not name its cluster, and its broker does not name its services.
    if (verdict === 'unknown' && found.services !== null)
      throw refusal('does not say which cluster it serves');
  }
  if (!isQuiet)
    printNote(`odradek: using ${url}, but ${choice.doubt}: name the right one with ${flag}`);
  return url;
}

/** Takes the service from what the project's brokers have recorded, which needs no credentials. */
function chooseWithoutBroker(
  name: ServiceName,
  { commandConfig }: ConnectionOptions,
  error: UserError,
): Choice {
  const { title, flag } = SERVICES[name];
  const doubt = `no broker could be asked for its ${title} (${error.message})`;
  const isNamed = (commandConfig ?? findBootstrapServers(process.env)) !== undefined;
  if (isNamed || projectBrokers().length === 0) return { url: null, doubt };
  const brokers = isBrokerAmbiguous() ? projectBrokers() : [findProjectBroker()!];
  const urls = brokers.flatMap((it) => it[name] ?? []);
  const url = urls.length === 1 ? urls[0] : urls.find((it) => hasDefaultPort(name, it));
  if (url === undefined) throw new UserError(`${doubt}: name it with ${flag}`);
  return { url, doubt: null };
}

/** Returns the broker of another directory that runs the service on its default port. */
export function findOtherOwner(name: ServiceName): BrokerEntry | undefined {
  const isOwn = ({ pid }: BrokerEntry): boolean => projectBrokers().some((it) => it.pid === pid);
  return readBrokerEntries().find((it) => !isOwn(it) && hasDefaultPort(name, it[name]));
}

function hasDefaultPort(name: ServiceName, url: string | null | undefined): boolean {
  return new RegExp(`//(?:127\\.0\\.0\\.1|localhost):${SERVICES[name].port}$`).test(url ?? '');
}

/** Returns the PEM file that the command trusts for its broker. The broker's services have the same certificate. */
export function brokerCaFile(options: ConnectionOptions): string | undefined {
  const bootstrapServer = isBrokerAmbiguous() ? DEFAULT_BOOTSTRAP_SERVERS : options.bootstrapServer;
  const { properties } = clientOptions({ ...options, bootstrapServer }, process.env);
  return properties?.get('ssl.truststore.type') === 'PEM'
    ? properties.get('ssl.truststore.location')
    : undefined;
}

export async function askForServices(
  given: ConnectionOptions,
  timeoutMs: number = TIMEOUT_MS,
): Promise<BrokerServices> {
  const options = clientOptions(given, process.env);
  const client = new Client({ ...options, clientId: DIAGNOSTICS_CLIENT_ID });
  const asking = client.connectionToAny().then(async (connection) => {
    const reached = parseBootstrapServers(connection.address)[0]!;
    if (!connection.supportsApi(describeDiagnostics)) return { reached, services: null };
    const { errorCode, page } = await client.request(describeDiagnostics, SERVICES_PAGE);
    return {
      reached,
      services:
        errorCode === ErrorCode.NONE ? (JSON.parse(page.toString()).services ?? null) : null,
    };
  });
  if (await waitAtMost(asking, timeoutMs).finally(() => client.close())) return asking;
  throw new UnavailableError(
    `no response from ${options.bootstrapServers} within ${timeoutMs / 1000} s`,
  );
}

/** Translates a URL that is valid on the broker's machine for this one. */
export function chooseUrl(
  name: ServiceName,
  { reached, services }: BrokerServices,
  hasPassword: boolean,
): Choice {
  const { title } = SERVICES[name];
  const broker = `the broker at ${hostAndPortText(reached.host, reached.port)}`;
  const named = services?.[name] ?? null;
  if (services === null || named === null)
    return { url: null, doubt: `${broker} names no ${title}` };
  const url = new URL(named);
  // A service that listens on all interfaces calls itself localhost.
  if (url.hostname === 'localhost')
    url.host = hostAndPortText(
      reached.host,
      Number(url.port || (url.protocol === 'http:' ? 80 : 443)),
    );
  else if (isLoopback(url.hostname) && !isLoopback(reached.host))
    return {
      url: null,
      doubt: `the ${title} of ${broker} listens only on ${url.host} of that machine`,
    };
  if (hasPassword && url.protocol === 'http:' && !isLoopback(url.hostname))
    return {
      url: null,
      doubt: `${broker} names ${url.origin}, to which the password would travel unencrypted`,
    };
  if (services.brokerPorts.includes(reached.port)) return { url: url.origin, doubt: null };
  return {
    url: url.origin,
    doubt: `${broker} is behind a port mapping, so its ${title} may have another port`,
  };
}
