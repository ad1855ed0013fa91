/** The variables of wurstmeister/kafka: values that a command prints, addresses from before `listeners`, and topics. */
import { UserError } from '../../base/user-error.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { configNameOf } from '../../platform/config/environment.ts';
import { DEFAULT_PORT, hostAndPortText, isAnyHost } from '../../protocol/config/endpoints.ts';
import { WILDCARD_ADVERTISED_HOST } from '../../start/node-properties.ts';
import type { Warn } from './container-files.ts';

/** The variables whose command prints the value of another variable. Bitnami's image has those with the prefix. */
const TARGET_BY_COMMAND: ReadonlyMap<string, string> = new Map([
  ['BROKER_ID_COMMAND', 'KAFKA_BROKER_ID'],
  ['KAFKA_BROKER_ID_COMMAND', 'KAFKA_BROKER_ID'],
  ['KAFKA_NODE_ID_COMMAND', 'KAFKA_NODE_ID'],
  ['KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND', 'KAFKA_CONTROLLER_QUORUM_VOTERS'],
  ['RACK_COMMAND', 'KAFKA_BROKER_RACK'],
  ['HOSTNAME_COMMAND', 'KAFKA_ADVERTISED_HOST_NAME'],
  ['PORT_COMMAND', 'KAFKA_ADVERTISED_PORT'],
]);
/** Shell commands that run before the broker starts. */
export const INIT_SCRIPT = 'CUSTOM_INIT_SCRIPT';
const PORT_MAX = 65_535;
const ADDRESS_VARIABLES: readonly string[] = [
  'KAFKA_ADVERTISED_HOST_NAME',
  'KAFKA_ADVERTISED_PORT',
  'KAFKA_HOST_NAME',
  'KAFKA_PORT',
];

/**
 * Returns the variables with those of wurstmeister/kafka replaced by their equivalents. `run` returns the output of a
 * shell command, and `others` has the configs of files and arguments. Throws a `UserError` if a placeholder such as
 * `_{HOSTNAME_COMMAND}` has no value.
 */
export function translateWurstmeister(
  given: Environment,
  others: ReadonlyMap<string, string>,
  run: (command: string) => string,
  warn: Warn,
): Environment {
  const variables = { ...given };
  const isSet = (name: string): boolean =>
    Boolean(variables[name] || variables[name.replace('KAFKA_', 'KAFKA_CFG_')]);
  for (const [name, target] of TARGET_BY_COMMAND) {
    const command = variables[name];
    delete variables[name];
    const placeholder = `_{${name}}`;
    const users = Object.keys(variables).filter((it) => variables[it]?.includes(placeholder));
    if (!command || (isSet(target) && users.length === 0)) continue;
    const output = run(command).trim();
    if (output === '' && users.length > 0) {
      throw new UserError(`${name} printed nothing: replace ${placeholder} in ${users.join(', ')}`);
    }
    for (const user of users) variables[user] = variables[user]!.split(placeholder).join(output);
    if (users.length > 0) continue;
    if (target.endsWith('_ID') ? /^\d{1,9}$/.test(output) : output !== '')
      variables[target] = output;
    else warn(`${name} is ignored, because it printed "${output}": set ${target} instead`);
  }
  // With ZooKeeper, -1 asks for a generated id.
  for (const name of ['KAFKA_BROKER_ID', 'KAFKA_CFG_BROKER_ID']) {
    if (variables[name]?.trim() === '-1') delete variables[name];
  }
  if (!others.has('listeners') && !others.has('advertised.listeners')) {
    translateAddress(variables, isSet, warn);
  }
  return variables;
}

/** As in Kafka before 3.0, these variables describe the listener PLAINTEXT unless the newer configs do. */
function translateAddress(
  variables: Record<string, string | undefined>,
  isSet: (name: string) => boolean,
  warn: Warn,
): void {
  const [host, advertisedPort, boundHost, boundPort] = ADDRESS_VARIABLES.map((it) => variables[it]);
  // On its own, KAFKA_PORT is more likely a variable of an application.
  if (!host && !advertisedPort) return;
  const listeners = variables['KAFKA_LISTENERS'] || variables['KAFKA_CFG_LISTENERS'] || '';
  const listenerPort = /^\s*PLAINTEXT:\/\/[^,]*:(\d+)[\s,]*$/.exec(listeners)?.[1];
  const isAdvertised = isSet('KAFKA_ADVERTISED_LISTENERS');
  if (!isAdvertised && listeners !== '' && listenerPort === undefined) return;
  for (const name of ADDRESS_VARIABLES) delete variables[name];
  if (isAdvertised) return;
  const port = listenerPort ?? /^\d+$/.exec(boundPort ?? '')?.[0] ?? DEFAULT_PORT;
  const name = (host || boundHost || '').trim();
  const published = (advertisedPort || String(port)).trim();
  if (!/^[\w.:-]*$/.test(name) || !/^[1-9]\d*$/.test(published) || Number(published) > PORT_MAX) {
    warn(
      `the advertised address "${name}:${published}" is invalid, and is ignored: set KAFKA_ADVERTISED_LISTENERS`,
    );
    return;
  }
  // Listeners that are derived from the advertised one also include the controller's.
  if (listeners === '' && published !== String(port)) {
    variables['KAFKA_LISTENERS'] = `PLAINTEXT://0.0.0.0:${port}`;
  }
  const address = hostAndPortText(
    isAnyHost(name) ? WILDCARD_ADVERTISED_HOST : name,
    Number(published),
  );
  variables['KAFKA_ADVERTISED_LISTENERS'] = `PLAINTEXT://${address}`;
}

/** Keeps the id of existing data if a command has printed another, as it may in each new container. */
export function keepStoredId(
  properties: Map<string, string>,
  given: Environment,
  storedId: string | undefined,
  warn: Warn,
): void {
  for (const [name, target] of TARGET_BY_COMMAND) {
    const isFixed = given[target] || given[target.replace('KAFKA_', 'KAFKA_CFG_')];
    if (storedId === undefined || !target.endsWith('_ID') || !given[name] || isFixed) continue;
    const key = configNameOf(target);
    if (properties.get(key) === storedId) continue;
    properties.set(key, storedId);
    warn(`${name} is ignored, because the data directory belongs to broker ${storedId}`);
  }
}

/** Returns whether wurstmeister/kafka would ask a mounted Docker socket for the published port. */
export function asksForPort(given: Environment): boolean {
  const names = [
    'KAFKA_ADVERTISED_PORT',
    'PORT_COMMAND',
    'KAFKA_LISTENERS',
    'KAFKA_ADVERTISED_LISTENERS',
  ];
  return !names.some((name) => given[name]);
}

export function warnOfGuessedPort(given: Environment, translated: Environment, warn: Warn): void {
  const advertised = translated['KAFKA_ADVERTISED_LISTENERS'];
  if (advertised === undefined || !asksForPort(given)) return;
  warn(
    `the Docker socket is not used, so the broker advertises ${advertised}. ` +
      'If the published port differs, set KAFKA_ADVERTISED_PORT',
  );
}

export type ListedTopic = {
  readonly name: string;
  readonly partitions: number | undefined;
  readonly replicas: number | undefined;
  readonly cleanupPolicy: string | undefined;
};

/** Matches a comma, except the one in the policy `compact,delete`. */
const COMMA_BETWEEN_TOPICS = /,(?!(?<=:(?:compact|delete),)(?:compact|delete)\s*(?:,|$))/;

/** Parses `KAFKA_CREATE_TOPICS`, a list of `name:partitions:replicas:cleanup.policy`. It skips an invalid entry. */
export function listedTopics(variables: Environment, warn: Warn): ListedTopic[] {
  const separator = variables['KAFKA_CREATE_TOPICS_SEPARATOR'] || ',';
  // Compose files give a line break as the shell would write it, and often leave quotes around the list.
  const list = (variables['KAFKA_CREATE_TOPICS'] ?? '').trim().replace(/^(["'])(.*)\1$/s, '$2');
  const splitter = separator === ',' ? COMMA_BETWEEN_TOPICS : separator;
  const entries = list.split(separator.includes('\\n') ? '\n' : splitter).map((it) => it.trim());
  return entries.filter(Boolean).flatMap((entry) => {
    const match = /^([\w.-]+)(?::(\d{1,9})?(?::(\d{1,4})?(?::([a-z,]+)?)?)?)?$/.exec(entry);
    if (match === null) {
      warn(
        `KAFKA_CREATE_TOPICS: "${entry}" is ignored: expected name:partitions:replicas[:cleanup.policy]`,
      );
      return [];
    }
    const [partitions, replicas] = [match[2], match[3]].map((it) => (it ? Number(it) : undefined));
    return [{ name: match[1]!, partitions, replicas, cleanupPolicy: match[4] }];
  });
}
