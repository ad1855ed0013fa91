/**
 * Translates the flags of `rpk redpanda start` and the file redpanda.yaml into node options. The translation is pure,
 * and flags override the file. Settings for cores, memory and Redpanda's own RPC protocol are ignored.
 */
import { loadPackage } from '../../base/load-package.ts';
import { UserError } from '../../base/user-error.ts';
import { type HostAndPort, hostAndPortText, isAnyHost } from '../../protocol/config/endpoints.ts';
import { type NodeOptions, WILDCARD_ADVERTISED_HOST } from '../node-properties.ts';

const CONFIG_FILE = '/etc/redpanda/redpanda.yaml';
/** The file with the cluster properties that Redpanda reads at its first startup. */
const CLUSTER_FILE = '/etc/redpanda/.bootstrap.yaml';
const DATA_DIR = '/var/lib/redpanda/data';
const ANY = '0.0.0.0';

type Yaml = { readonly parse: (text: string) => unknown };
type Table = { readonly [key: string]: unknown };
type Address = HostAndPort & { readonly name: string };

export type RedpandaOptions = {
  readonly options: NodeOptions;
  readonly registries: readonly HostAndPort[];
  readonly restProxies: readonly HostAndPort[];
};

/** Returns the options for the arguments of `rpk redpanda start`. `readFile` returns null for a missing file. */
export function redpandaOptions(
  words: readonly string[],
  readFile: (path: string) => string | null,
): RedpandaOptions {
  const flags = parseFlags(words);
  const file = flags.get('config') ?? CONFIG_FILE;
  const config = readYaml(file, readFile);
  const cluster = readYaml(CLUSTER_FILE, readFile);
  const node = tableOf(config['redpanda']);
  refuseUnsupported(node, cluster, flags);
  const listeners = addressesOf('kafka-addr', flags, node['kafka_api'], 9092);
  const isAdvertised =
    flags.has('advertise-kafka-addr') || node['advertised_kafka_api'] !== undefined;
  const advertised = isAdvertised
    ? addressesOf('advertise-kafka-addr', flags, node['advertised_kafka_api'], 9092)
    : listeners.map((one) =>
        isAnyHost(one.host) ? { ...one, host: WILDCARD_ADVERTISED_HOST } : one,
      );
  const properties = new Map([
    ['node.id', String(flags.get('node-id') ?? node['node_id'] ?? 0)],
    ['log.dirs', String(node['data_directory'] ?? DATA_DIR)],
    ['listeners', listenersText(listeners)],
    ['advertised.listeners', listenersText(advertised)],
    ['listener.security.protocol.map', listeners.map(({ name }) => `${name}:PLAINTEXT`).join(',')],
    ['inter.broker.listener.name', listeners[0]!.name],
    ['odradek.admin.listener', adminListener(node['admin'])],
  ]);
  const autoCreates =
    cluster['auto_create_topics_enabled'] ?? node['auto_create_topics_enabled'] ?? true;
  properties.set('auto.create.topics.enable', String(autoCreates));
  return { options: { overrides: properties }, ...otherServers(config, flags) };
}

/** Parses the flags. Some compose files pass a flag and its value as a single argument. */
function parseFlags(words: readonly string[]): Map<string, string> {
  const flags = new Map<string, string>();
  const split = words.flatMap((word) => (word.startsWith('-') ? word.trim().split(/\s+/) : [word]));
  for (let at = 0; at < split.length; at++) {
    const [, name, attached] = /^--?([\w-]+)(?:=(.*))?$/s.exec(split[at]!) ?? [];
    if (name === undefined)
      throw new UserError(`rpk redpanda start: unexpected argument ${split[at]}`);
    const next = split[at + 1];
    const hasNext = attached === undefined && next !== undefined && !next.startsWith('-');
    flags.set(name === 'c' ? 'config' : name, attached ?? (hasNext ? next : 'true'));
    if (hasNext) at++;
  }
  return flags;
}

function readYaml(path: string, readFile: (path: string) => string | null): Table {
  const text = readFile(path);
  if (text === null) return {};
  const { parse } = loadPackage('yaml') as Yaml;
  try {
    return tableOf(parse(text));
  } catch (error) {
    throw new UserError(`${path}: ${(error as Error).message}`);
  }
}

/**
 * Throws for unsupported Redpanda settings. Ignoring a security setting would admit clients that Redpanda refuses, and
 * ignoring a seed list would make each node form a cluster of its own.
 */
function refuseUnsupported(node: Table, cluster: Table, flags: ReadonlyMap<string, string>): void {
  const refuse = (what: string): UserError => {
    const instead = "configure it with the KAFKA_* variables of Apache Kafka's image instead";
    return new UserError(`${what} is not supported by rpk redpanda start: ${instead}`);
  };
  const methods = listOf(node['kafka_api']).map((one) => one['authentication_method'] ?? 'none');
  if (methods.some((method) => method !== 'none')) throw refuse('authentication_method');
  if (listOf(node['kafka_api_tls']).some(({ enabled }) => enabled === true)) {
    throw refuse('kafka_api_tls');
  }
  for (const key of ['kafka_enable_authorization', 'enable_sasl']) {
    if ((cluster[key] ?? node[key]) === true) throw refuse(key);
  }
  const seeds = (flags.get('seeds') ?? '').split(',').filter((seed) => seed !== '');
  if (seeds.length > 1 || listOf(node['seed_servers']).length > 1) {
    throw refuse('a cluster of several nodes');
  }
}

function addressesOf(
  flag: string,
  flags: ReadonlyMap<string, string>,
  inFile: unknown,
  port: number,
): Address[] {
  const text = flags.get(flag);
  const addresses =
    text === undefined
      ? listOf(inFile).map((one, at) => addressOf(one, at, port))
      : text.split(',').map((one, at) => parseAddress(flag, one.trim(), at));
  return addresses.length === 0
    ? [{ name: listenerName(undefined, 0), host: ANY, port }]
    : addresses;
}

function addressOf(table: Table, at: number, port: number): Address {
  const host = String(table['address'] ?? ANY);
  return { name: listenerName(table['name'], at), host, port: Number(table['port'] ?? port) };
}

function parseAddress(flag: string, text: string, at: number): Address {
  const [, name, host, port] = /^(?:(.+):\/\/)?\[?([^/]*?)\]?:(\d+)$/.exec(text) ?? [];
  if (port === undefined) {
    throw new UserError(`--${flag}: invalid address "${text}": expected name://host:port`);
  }
  return { name: listenerName(name, at), host: host!, port: Number(port) };
}

/**
 * Returns a listener's name. Unnamed listeners are named by position, which pairs them with their advertised addresses.
 */
function listenerName(name: unknown, at: number): string {
  if (name !== undefined) return String(name).toUpperCase();
  return at === 0 ? 'PLAINTEXT' : `PLAINTEXT-${at}`;
}

function listenersText(addresses: readonly Address[]): string {
  return addresses
    .map(({ name, host, port }) => `${name}://${hostAndPortText(host, port)}`)
    .join(',');
}

function adminListener(admin: unknown): string {
  const [{ address = ANY, port = 9644 } = {}] = listOf(admin);
  return hostAndPortText(String(address), Number(port));
}

function otherServers(
  config: Table,
  flags: ReadonlyMap<string, string>,
): Pick<RedpandaOptions, 'registries' | 'restProxies'> {
  const registry = tableOf(config['schema_registry'])['schema_registry_api'];
  const proxy = tableOf(config['pandaproxy'])['pandaproxy_api'];
  return {
    registries: addressesOf('schema-registry-addr', flags, registry, 8081),
    restProxies: addressesOf('pandaproxy-addr', flags, proxy, 8082),
  };
}

function tableOf(value: unknown): Table {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as Table)
    : {};
}

/** Returns a YAML value as a list. A single entry may be written without one. */
function listOf(value: unknown): Table[] {
  if (value === undefined || value === null) return [];
  return Array.isArray(value) ? value.map(tableOf) : [tableOf(value)];
}
