/**
 * Translates the flags of `rpk redpanda start` and the file redpanda.yaml into node options. The translation is pure,
 * and flags override the file. Settings for cores and memory are ignored.
 */
import { basename, dirname } from 'node:path/posix';
import { loadPackage } from '../../base/load-package.ts';
import { UserError } from '../../base/user-error.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { propertiesFromEnvironment } from '../../platform/config/environment.ts';
import { findBrokerDefinition } from '../../protocol/config/config-definitions.ts';
import { ConfigError, parseConfigValue } from '../../protocol/config/config-value.ts';
import { type HostAndPort, hostAndPortText, isAnyHost } from '../../protocol/config/endpoints.ts';
import {
  ALWAYS_ON,
  CONFIG_BY_PROPERTY,
  configText,
} from '../../protocol/config/redpanda-properties.ts';
import { type NodeOptions, WILDCARD_ADVERTISED_HOST } from '../../start/node-properties.ts';
import { findAccessConfig } from './access-control.ts';
import type { ContainerFiles, Warn } from './container-files.ts';
import { entriesOf } from './container-listeners.ts';
import { forceLogDir, readStoredIds, warnOfUnusedVolumes } from './data-volumes.ts';
import { isNonConfigVariable } from './non-config-variables.ts';
import { joinSeeds, type RedpandaNode } from './redpanda-cluster.ts';
import { type RedpandaSecurity, redpandaSecurity, SECURITY_SETTING } from './redpanda-security.ts';
import { isOn, listOf, type Table, tableOf } from './yaml-tables.ts';

export const REDPANDA_CONFIG_FILE = '/etc/redpanda/redpanda.yaml';
/** The file with the cluster properties that Redpanda reads at its first startup. */
const CLUSTER_FILE = '/etc/redpanda/.bootstrap.yaml';
const DATA_DIR = '/var/lib/redpanda/data';
const ANY = '0.0.0.0';
const RPC_PORT = 33145;
const LONG_FLAGS: { readonly [letter: string]: string } = { c: 'config', s: 'seeds' };
/** The variable that `rpk redpanda start` reads in place of each flag that is missing. */
const VARIABLE_BY_FLAG: ReadonlyMap<string, string> = new Map([
  ['seeds', 'REDPANDA_SEEDS'],
  ['kafka-addr', 'REDPANDA_KAFKA_ADDRESS'],
  ['advertise-kafka-addr', 'REDPANDA_ADVERTISE_KAFKA_ADDRESS'],
  ['rpc-addr', 'REDPANDA_RPC_ADDRESS'],
  ['advertise-rpc-addr', 'REDPANDA_ADVERTISE_RPC_ADDRESS'],
  ['schema-registry-addr', 'REDPANDA_SCHEMA_REGISTRY_ADDRESS'],
  ['pandaproxy-addr', 'REDPANDA_PANDAPROXY_ADDRESS'],
]);

/** Includes the former name of `log_retention_ms`, which Redpanda still accepts. */
const CONFIG_BY_NAME: ReadonlyMap<string, string> = new Map([
  ['delete_retention_ms', 'log.retention.ms'],
  ...CONFIG_BY_PROPERTY,
]);

type Yaml = { readonly parse: (text: string) => unknown };
type Address = HostAndPort & { readonly name: string };

export type RedpandaOptions = {
  readonly options: NodeOptions;
  readonly security?: RedpandaSecurity | undefined;
  readonly registries: readonly HostAndPort[];
  readonly restProxies: readonly HostAndPort[];
};

/** The settings that describe a node in redpanda.yaml, as opposed to cluster properties. */
const NODE_SETTING =
  /^(?:data_directory|node_id|seed_servers|admin|rpc_server|kafka_api(?:_tls)?|advertised_\w+)$/;

/** Matches a `--set` that turns on TLS, authentication or authorization, also within a table or a list. */
const ENABLES_SECURITY = /(?:sasl|auth|tls).*(?:true|\b(?:y|yes|on)\b|sasl|basic|mtls)/is;

/**
 * Returns the options for the arguments of `rpk redpanda start`. Only a caller that protects the HTTP ports as
 * `security` says may set `servesSecurity`.
 */
export function redpandaOptions(
  words: readonly string[],
  files: ContainerFiles,
  hostName: string,
  warn: Warn,
  servesSecurity: boolean = false,
): RedpandaOptions {
  const given = parseFlags(words);
  const flags = new Map(given);
  const config = readYaml(flags.get('config') ?? REDPANDA_CONFIG_FILE, files);
  const cluster = readYaml(CLUSTER_FILE, files);
  const node = tableOf(config['redpanda']);
  const sets = given.filter(([name]) => name === 'set').map(([, text]) => text);
  if (!servesSecurity) refuseUnsupported(config, cluster, sets);
  const listeners = addressesOf('kafka-addr', flags, node['kafka_api'], 9092);
  const isAdvertised =
    flags.has('advertise-kafka-addr') || node['advertised_kafka_api'] !== undefined;
  const advertised = isAdvertised
    ? addressesOf('advertise-kafka-addr', flags, node['advertised_kafka_api'], 9092)
    : listeners.map((one) =>
        isAnyHost(one.host) ? { ...one, host: WILDCARD_ADVERTISED_HOST } : one,
      );
  const properties = new Map([
    ['log.dirs', String(node['data_directory'] ?? DATA_DIR)],
    ['listeners', listenersText(listeners)],
    ['advertised.listeners', listenersText(advertised)],
    ['listener.security.protocol.map', listeners.map(({ name }) => `${name}:PLAINTEXT`).join(',')],
    ['inter.broker.listener.name', listeners[0]!.name],
    ['odradek.admin.listener', adminListener(node['admin'])],
    // Redpanda returns a topic to the request that creates it.
    ['odradek.strict', 'false'],
  ]);
  properties.set('auto.create.topics.enable', 'true');
  for (const [property, key] of CONFIG_BY_NAME) {
    const value = cluster[property] ?? node[property];
    if (value !== undefined && value !== null) setProperty(properties, key, String(value), warn);
  }
  const security = servesSecurity
    ? readSecurity(config, cluster, sets, listeners, files)
    : undefined;
  for (const [key, value] of security?.properties ?? []) properties.set(key, value);
  const isLeft = (text: string): boolean =>
    !security || !SECURITY_SETTING.test(text.replace(/^redpanda\.|=.*/gs, ''));
  warnOfIgnoredProperties(
    Object.fromEntries(Object.entries({ ...node, ...cluster }).filter(([it]) => isLeft(it))),
    warn,
  );
  for (const text of sets.filter(isLeft)) applySet(properties, text, warn);
  forceLogDir(properties, files);
  const logDirs = [properties.get('log.dirs')!];
  const stored = readStoredIds(logDirs, files);
  joinSeeds(properties, { ...clusterSettings(node, flags), hostName, stored }, warn);
  warnOfUnusedVolumes(properties, logDirs, files, warn);
  return { options: { overrides: properties }, security, ...otherServers(config, flags) };
}

/** Returns the arguments of `rpk redpanda start`, preceded by flags for its variables. The last of two equal flags applies. */
export function withRedpandaVariables(
  words: readonly string[],
  environment: Environment,
  warn: Warn,
): string[] {
  if (environment['ENABLE_DEFAULT_LISTENERS'])
    warn('ENABLE_DEFAULT_LISTENERS is ignored: pass --kafka-addr and --advertise-kafka-addr');
  const flags = [...VARIABLE_BY_FLAG].flatMap(([flag, name]) =>
    environment[name]?.trim() ? [`--${flag}`, environment[name].trim()] : [],
  );
  return [...flags, ...words];
}

/** Returns undefined if nothing asks for security. Throws for a security setting that is not translated. */
function readSecurity(
  config: Table,
  cluster: Table,
  sets: readonly string[],
  listeners: readonly Address[],
  files: ContainerFiles,
): RedpandaSecurity | undefined {
  const redpanda: Record<string, unknown> = { ...tableOf(config['redpanda']), ...cluster };
  const refuse = (name: string): Error => new RefusalError(`it has the security setting ${name}`);
  for (const [name = '', text = ''] of sets.map((it) => it.split(/=(.*)/s))) {
    const key = name.replace(/^redpanda\./, '');
    if (SECURITY_SETTING.test(key)) redpanda[key] = (loadPackage('yaml') as Yaml).parse(text);
    else if (ENABLES_SECURITY.test(`${name}=${text}`)) throw refuse(name);
  }
  // The other tables configure clients.
  const servers = {
    redpanda,
    schema_registry: config['schema_registry'],
    pandaproxy: config['pandaproxy'],
  };
  const enabled = securitySettings(servers);
  const unknown = enabled.find(
    (it) => it !== 'authentication_method' && !SECURITY_SETTING.test(it),
  );
  if (unknown !== undefined) throw refuse(unknown);
  if (enabled.length > 0) return redpandaSecurity(servers, listeners, files);
  const [misplaced] = securitySettings(config);
  if (misplaced !== undefined) throw refuse(misplaced);
  return undefined;
}

/** Warns about `KAFKA_*` configs, and throws for those that a user has added to secure the broker. */
export function checkKafkaVariables(environment: Environment, warn: Warn): void {
  const names = Object.entries(environment)
    .filter(([name, value]) => propertiesFromEnvironment({ [name]: value }).size > 0)
    .filter(([name, value]) => !isNonConfigVariable(name, value!))
    .map(([name]) => name);
  if (names.length === 0) return;
  const advice = 'To configure the broker with KAFKA_* variables, remove that command';
  const securing = names.find(
    (name) =>
      name === 'KAFKA_CLIENT_USERS' ||
      findAccessConfig(propertiesFromEnvironment({ [name]: environment[name] })) !== undefined,
  );
  if (securing !== undefined)
    throw new UserError(`redpanda start cannot apply the security setting ${securing}. ${advice}`);
  warn(`redpanda start ignores ${names.join(', ')}. ${advice}`);
}

function warnOfIgnoredProperties(given: Table, warn: Warn): void {
  // The Testcontainers modules write these defaults.
  const defaults = ['superusers=', 'kafka_enable_authorization=false'];
  const names = Object.keys(given).filter((it) => !defaults.includes(`${it}=${given[it]}`));
  const ignored = names.filter(
    (it) => !CONFIG_BY_NAME.has(it) && !ALWAYS_ON.test(it) && !NODE_SETTING.test(it),
  );
  if (ignored.length === 0) return;
  warn(`these properties in Redpanda's files are ignored: ${ignored.join(', ')}`);
}

/** Applies `--set redpanda.PROPERTY=VALUE`. */
function applySet(properties: Map<string, string>, text: string, warn: Warn): void {
  const [name = '', value = ''] = text.split(/=(.*)/s);
  const property = name.replace(/^redpanda\./, '');
  const key = CONFIG_BY_NAME.get(property);
  if (key !== undefined && value !== 'null') setProperty(properties, key, value, warn);
  else if (!ALWAYS_ON.test(property) && !(SECURITY_SETTING.test(property) && value === 'false'))
    warn(`--set ${name} is ignored`);
}

/** Sets the equivalent of a cluster property, unless Kafka has no such value. */
function setProperty(
  properties: Map<string, string>,
  key: string,
  value: string,
  warn: Warn,
): void {
  const text = configText(key, value);
  try {
    parseConfigValue(findBrokerDefinition(key)!, text);
    properties.set(key, text);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    warn(`a cluster property is ignored: ${error.message}`);
  }
}

function clusterSettings(
  node: Table,
  flags: ReadonlyMap<string, string>,
): Omit<RedpandaNode, 'hostName' | 'stored'> {
  const find = (flag: string, inFile: unknown): Address[] => {
    const text = flags.get(flag);
    if (text === undefined) return listOf(inFile).map((one, at) => addressOf(one, at, RPC_PORT));
    // `parseFlags` gives a flag with an empty value the value `true`.
    const entries = entriesOf(text).filter((it) => it !== 'true');
    return entries.map((it, at) => parseAddress(flag, it, at, RPC_PORT));
  };
  const [bound] = find('rpc-addr', node['rpc_server']);
  const [rpc = bound] = find('advertise-rpc-addr', node['advertised_rpc_api']);
  const inFile = listOf(node['seed_servers']).map((seed) => seed['host'] ?? seed);
  const nodeId = flags.get('node-id') ?? node['node_id'];
  return {
    nodeId: nodeId === undefined ? undefined : Number(nodeId),
    rpc: rpc === undefined || isAnyHost(rpc.host) ? undefined : rpc,
    rpcPort: (bound ?? rpc)?.port ?? RPC_PORT,
    seeds: find('seeds', inFile),
  };
}

/** Parses the flags. Some compose files pass a flag and its value as a single argument. */
function parseFlags(words: readonly string[]): [string, string][] {
  const flags: [string, string][] = [];
  const split = words.flatMap((word) => (word.startsWith('-') ? word.trim().split(/\s+/) : [word]));
  for (let at = 0; at < split.length; at++) {
    const [, name, attached] = /^--?([\w-]+)(?:=(.*))?$/s.exec(split[at]!) ?? [];
    if (name === undefined)
      throw new UserError(`rpk redpanda start: unexpected argument ${split[at]}`);
    const next = split[at + 1];
    const hasNext = attached === undefined && next !== undefined && !next.startsWith('-');
    flags.push([LONG_FLAGS[name] ?? name, attached ?? (hasNext ? next : 'true')]);
    if (hasNext) at++;
  }
  return flags;
}

function readYaml(path: string, files: ContainerFiles): Table {
  if (!files.list(dirname(path)).includes(basename(path))) return {};
  const text = files.readText(path);
  const { parse } = loadPackage('yaml') as Yaml;
  try {
    return tableOf(parse(text));
  } catch (error) {
    throw new UserError(`${path}: ${(error as Error).message}`);
  }
}

/** Returns the keys, at any depth, that enable TLS, authentication or authorization. */
function securitySettings(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const isEnabled = /true|sasl|basic|mtls/.test(JSON.stringify(inner, (_, it) => isOn(it) || it));
    return /sasl|auth|tls/.test(key) && isEnabled ? [key] : securitySettings(inner);
  });
}

/** Throws for Redpanda's security settings. Ignoring them would admit clients that Redpanda refuses. */
function refuseUnsupported(config: Table, cluster: Table, sets: readonly string[]): void {
  const refuse = (what: string): UserError => {
    const instead = "remove that command, and use the KAFKA_* variables of Apache Kafka's image";
    return new UserError(`${what} is not supported by rpk redpanda start: ${instead}`);
  };
  const node = tableOf(config['redpanda']);
  for (const [table, api] of [
    [node, 'kafka_api'],
    [node, 'admin_api'],
    [node, 'rpc_server'],
    [tableOf(config['schema_registry']), 'schema_registry_api'],
    [tableOf(config['pandaproxy']), 'pandaproxy_api'],
  ] as const) {
    const methods = listOf(table[api]).map((one) => one['authentication_method'] ?? 'none');
    if (methods.some((method) => method !== 'none')) throw refuse('authentication_method');
    if (listOf(table[`${api}_tls`]).some(({ enabled }) => isOn(enabled)))
      throw refuse(`${api}_tls`);
  }
  for (const key of ['kafka_enable_authorization', 'enable_sasl', 'admin_api_require_auth']) {
    if (isOn(cluster[key] ?? node[key])) throw refuse(key);
  }
  // `cloud_storage_disable_tls` concerns no client. Under `odradek compose`, a broker with it keeps its own image.
  const set = sets.find((it) => ENABLES_SECURITY.test(it.replace('disable_tls', '')));
  if (set !== undefined) throw refuse(`the security setting in --set ${set.split('=')[0]}`);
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
      : text.split(',').map((one, at) => parseAddress(flag, one.trim(), at, port));
  return addresses.length === 0
    ? [{ name: listenerName(undefined, 0), host: ANY, port }]
    : addresses;
}

function addressOf(table: Table, at: number, port: number): Address {
  const host = String(table['address'] ?? ANY);
  return { name: listenerName(table['name'], at), host, port: Number(table['port'] ?? port) };
}

function parseAddress(flag: string, text: string, at: number, defaultPort: number): Address {
  // `parseFlags` gives a flag without a value the value `true`.
  const lacksPort = text !== 'true' && /^(?:.+:\/\/)?(?:[\w.-]+|\[.+\])$/.test(text);
  const address = lacksPort ? `${text}:${defaultPort}` : text;
  const [, name, host, port] = /^(?:(.+):\/\/)?\[?([^/]*?)\]?:(\d+)$/.exec(address) ?? [];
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
