/** Decides from a container's variables which image it replaces: a broker's, or that of one of the services. */
import { UserError } from '../../base/user-error.ts';
import type { Environment } from '../../platform/config/config-sources.ts';

export type ContainerRole = 'broker' | 'schema-registry' | 'rest' | 'connect';

const BROKER_VARIABLE =
  /^KAFKA_(?:CFG_)?(?:(?:ADVERTISED_)?LISTENERS|PROCESS_ROLES|(?:NODE|BROKER)_ID|ZOOKEEPER_CONNECT|LOG_DIRS?)$/;
/**
 * Matches the variables that select the schema registry role. The ZooKeeper variable (`CONNECTION_URL`) matches too, so
 * that the registry reports it as unsupported instead of the container starting a broker.
 */
const REGISTRY_VARIABLE = /^SCHEMA_REGISTRY_KAFKASTORE_(?:BOOTSTRAP_SERVERS|CONNECTION_URL)$/;
const REST_VARIABLE = /^KAFKA_REST_(?:(?:CLIENT_)?BOOTSTRAP_SERVERS|ZOOKEEPER_CONNECT)$/;
const SERVICE_VARIABLES: readonly (readonly [ContainerRole, RegExp])[] = [
  ['schema-registry', REGISTRY_VARIABLE],
  ['rest', REST_VARIABLE],
  ['connect', /^CONNECT_BOOTSTRAP_SERVERS$/],
];
const DEBEZIUM_VARIABLES: readonly RegExp[] = [
  /^(?:BOOTSTRAP_SERVERS|GROUP_ID|REST_PORT|SHUTDOWN_TIMEOUT)$/,
  /^[A-Z]+_(?:STORAGE_TOPIC|CONVERTER)$/,
  /^(?:OFFSET_FLUSH|ADVERTISED)_\w+$/,
];

/**
 * Returns what the container runs. It runs a standalone registry, REST proxy or Connect worker only if the variables name that
 * service's brokers and configure no broker. `confluent-local` has both kinds of variables, and runs a broker.
 */
export function containerRole(variables: Environment): ContainerRole {
  const names = Object.keys(variables).filter((name) => variables[name]);
  if (names.some((name) => BROKER_VARIABLE.test(name))) return 'broker';
  const allNames = [...names, ...Object.keys(debeziumVariables(variables))];
  const [first, second] = SERVICE_VARIABLES.flatMap(([role, pattern]) => {
    const name = allNames.find((it) => pattern.test(it));
    return name === undefined ? [] : [{ role, name }];
  });
  if (first !== undefined && second !== undefined) {
    throw new UserError(
      `${first.name} and ${second.name} are both set: use one container for each service`,
    );
  }
  return first?.role ?? 'broker';
}

/** Returns a service's variables, with those of Debezium's and Bitnami's images under Confluent's names. */
export function serviceVariables({
  SCHEMA_REGISTRY_KAFKA_BROKERS: brokers,
  ...variables
}: Environment): Environment {
  const ofBitnami = brokers ? { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: brokers } : {};
  return { ...ofBitnami, ...debeziumVariables(variables), ...variables };
}

/** Returns the variables of Debezium's Connect image, which have no prefix, under their `CONNECT_*` names. */
export function debeziumVariables(variables: Environment): Environment {
  if (!variables['BOOTSTRAP_SERVERS'] || !variables['CONFIG_STORAGE_TOPIC']) return {};
  const found = Object.entries(variables).filter(([name]) =>
    DEBEZIUM_VARIABLES.some((it) => it.test(name)),
  );
  return Object.fromEntries(found.map(([name, value]) => [debeziumNameOf(name), value]));
}

/** Returns the `CONNECT_*` variable that Debezium's image sets from the variable `name`. */
export function debeziumNameOf(name: string): string {
  if (name === 'SHUTDOWN_TIMEOUT') return 'CONNECT_TASK_SHUTDOWN_GRACEFUL_TIMEOUT_MS';
  return `CONNECT_${name.replace(/^ADVERTISED/, 'REST_$&')}`;
}
