/**
 * Finds the variables that Odradek applies, but that the replaced image's entry script ignores or refuses. Odradek reads the
 * variables of every image, so without a warning the same file would start another server under Docker.
 */
import type { Environment } from '../../../platform/config/config-sources.ts';
import { configNameOf, propertiesFromEnvironment } from '../../../platform/config/environment.ts';
import { findBrokerDefinition } from '../../../protocol/config/config-definitions.ts';
import { BITNAMI_FILE_VARIABLE, BITNAMI_TLS_VARIABLE } from '../bitnami-files.ts';
import { BITNAMI_USER_VARIABLE } from '../bitnami-users.ts';
import { debeziumNameOf, debeziumVariables } from '../container-role.ts';
import { type Image, isBitnami, isConfluentLocal } from '../images.ts';

/** Returns whether Odradek applies a variable that the image ignores. */
type Rule = (name: string, variables: Environment) => boolean;

/** The configs that bitnami/kafka also reads without `CFG_` (`kafka_create_alias_environment_variables`). */
const BITNAMI_ALIASES: ReadonlySet<string> = new Set([
  ...['broker.id', 'node.id', 'process.roles', 'controller.quorum.voters', 'log.dirs'],
  ...['listeners', 'advertised.listeners', 'listener.security.protocol.map'],
  ...['inter.broker.listener.name', 'ssl.endpoint.identification.algorithm'],
  ...['auto.create.topics.enable', 'delete.topic.enable', 'message.max.bytes'],
  ...['num.partitions', 'default.replication.factor', 'offsets.topic.replication.factor'],
  ...['transaction.state.log.min.isr', 'transaction.state.log.replication.factor'],
  ...['log.flush.interval.messages', 'log.flush.interval.ms', 'log.message.format.version'],
  ...['log.retention.bytes', 'log.retention.hours', 'log.segment.bytes'],
  ...['num.io.threads', 'num.network.threads', 'num.recovery.threads.per.data.dir'],
  ...['socket.receive.buffer.bytes', 'socket.request.max.bytes', 'socket.send.buffer.bytes'],
]);
const BITNAMI_VARIABLE =
  /^KAFKA_(?:CFG_\w+|KRAFT_CLUSTER_ID|(?:BROKER_ID|NODE_ID|CONTROLLER_QUORUM_VOTERS)_COMMAND)$/;
const WURSTMEISTER_VARIABLE = /^(?:KAFKA_CREATE_TOPICS|(?:HOSTNAME|PORT|RACK)_COMMAND)$/;
const SECRET_VARIABLE = /^KAFKA_SSL_(KEY|KEYSTORE|TRUSTSTORE)_(?:FILENAME|CREDENTIALS)$/;
/** Confluent's broker images exit if one of these is set. */
const REFUSED_BY_CONFLUENT = /^KAFKA_(?:ADVERTISED_)?(?:HOST|PORT)$/;
/** Debezium's image always sets these, from its own variables or to a default. Undefined stands for no fixed default. */
const DEBEZIUM_DEFAULTS: Environment = {
  CONNECT_BOOTSTRAP_SERVERS: undefined,
  CONNECT_CONFIG_STORAGE_TOPIC: undefined,
  CONNECT_OFFSET_STORAGE_TOPIC: undefined,
  CONNECT_REST_HOST_NAME: undefined,
  CONNECT_REST_ADVERTISED_HOST_NAME: undefined,
  CONNECT_GROUP_ID: '1',
  CONNECT_KEY_CONVERTER: 'org.apache.kafka.connect.json.JsonConverter',
  CONNECT_VALUE_CONVERTER: 'org.apache.kafka.connect.json.JsonConverter',
  CONNECT_OFFSET_FLUSH_INTERVAL_MS: '60000',
  CONNECT_OFFSET_FLUSH_TIMEOUT_MS: '5000',
  CONNECT_REST_PORT: '8083',
  CONNECT_REST_ADVERTISED_PORT: '8083',
  CONNECT_TASK_SHUTDOWN_GRACEFUL_TIMEOUT_MS: '10000',
};
/** The switches of monitoring agents are left out, because no connector depends on them. */
const DEBEZIUM_EXTENSIONS: ReadonlyMap<string, string> = new Map([
  ['APICURIO_REGISTRY', "Apicurio's converters"],
  ['ENABLE_APICURIO_CONVERTERS', "Apicurio's converters"],
  ['ENABLE_DEBEZIUM_SCRIPTING', "Debezium's scripted transforms"],
  ['ENABLE_DEBEZIUM_KC_REST_EXTENSION', "Debezium's REST extension"],
  ['ENABLE_OTEL', "Debezium's tracing"],
  ['ENABLE_CHRONICLE_QUEUE', 'Chronicle Queue'],
]);

/** Returns the warnings about a container's variables. They name no value, which may be a secret. */
export function foreignVariableWarnings(image: Image, variables: Environment): string[] {
  if (image.vendor === 'odradek') return [];
  const names = Object.keys(variables).filter((it) => variables[it]);
  const isIgnored = ruleOf(image);
  const ignored = names.filter((it) => isIgnored(it, variables));
  const isConfluentBroker = image.vendor === 'confluentinc' && image.kind === 'kafka';
  const refused = isConfluentBroker ? names.filter((it) => REFUSED_BY_CONFLUENT.test(it)) : [];
  return [
    ignored.length > 0 &&
      `the real ${image.name} ignores ${ignored.join(', ')}, which Odradek applies`,
    refused.length > 0 && `the real ${image.name} does not start with ${refused.join(', ')}`,
    ...debeziumExtensions(image, variables).map(
      ([name, it]) => `${name} is ignored, so the worker lacks ${it}`,
    ),
  ].filter((it) => it !== false);
}

/** Returns each variable that adds Java code to Debezium's worker, and what that code is. */
export function debeziumExtensions(image: Image, variables: Environment): [string, string][] {
  if (image.vendor !== 'debezium' || image.kind !== 'connect') return [];
  return [...DEBEZIUM_EXTENSIONS].filter(([name]) =>
    name.startsWith('ENABLE_') ? variables[name] === 'true' : variables[name],
  );
}

function ruleOf(image: Image): Rule {
  if (image.kind === 'kafka') return (name, all) => isIgnoredByBroker(image, name, all);
  if (image.kind === 'connect')
    return image.vendor === 'debezium' ? isIgnoredByDebezium : isDebeziumVariableInEffect;
  if (image.kind !== 'schema-registry' || isBitnami(image)) return () => false;
  return (name, all) =>
    name === 'SCHEMA_REGISTRY_KAFKA_BROKERS' &&
    !all['SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS'];
}

function isIgnoredByBroker(image: Image, name: string, variables: Environment): boolean {
  const isWurstmeister = image.vendor === 'wurstmeister';
  if (name === 'SCHEMA_REGISTRY_LISTENERS') return true;
  if (name === 'KAFKA_REST_LISTENERS') return !isConfluentLocal(image);
  if (name === 'BROKER_ID_COMMAND') return !isWurstmeister && !isBitnami(image);
  if (image.variables.has(name)) return false;
  if (WURSTMEISTER_VARIABLE.test(name)) return !isWurstmeister;
  if (BITNAMI_FILE_VARIABLE.test(name)) return !isBitnami(image);
  if ([BITNAMI_VARIABLE, BITNAMI_USER_VARIABLE, BITNAMI_TLS_VARIABLE].some((it) => it.test(name)))
    return !isBitnami(image) && !isRepeated(name, variables);
  if (SECRET_VARIABLE.test(name)) return isIgnoredSecret(image, name, variables);
  const [key] = propertiesFromEnvironment({ [name]: variables[name] }).keys();
  if (key === undefined || !isBitnami(image) || BITNAMI_ALIASES.has(key)) return false;
  const isConfig = findBrokerDefinition(key) !== undefined || key.startsWith('listener.name.');
  return isConfig && !key.startsWith('odradek.') && !isRepeated(name, variables);
}

/** Returns whether another variable, in the other image's spelling, gives the same config the same value. */
function isRepeated(name: string, variables: Environment): boolean {
  const isSame = (other: string): boolean =>
    configNameOf(other) === configNameOf(name) && variables[other] === variables[name];
  return Object.keys(variables).some((it) => it !== name && it.startsWith('KAFKA_') && isSame(it));
}

/**
 * Apache's and Confluent's images read the stores only for a listener whose name ends in SSL, and the trust store only to
 * verify clients.
 */
function isIgnoredSecret({ vendor }: Image, name: string, variables: Environment): boolean {
  const read = (suffix: string): string => variables[`KAFKA_${suffix}`] ?? '';
  const store = SECRET_VARIABLE.exec(name)![1];
  const config = `SSL_${store}_${name.endsWith('FILENAME') ? 'LOCATION' : 'PASSWORD'}`;
  const usesTls = /SSL\b/.test(
    ['LISTENERS', 'LISTENER_SECURITY_PROTOCOL_MAP', 'ADVERTISED_LISTENERS'].map(read).join(),
  );
  if (!usesTls || read(config) !== '') return false;
  if (vendor !== 'apache' && vendor !== 'confluentinc') return true;
  if (!read('ADVERTISED_LISTENERS').includes('SSL://')) return true;
  return store === 'TRUSTSTORE' && !/required|requested/.test(read('SSL_CLIENT_AUTH'));
}

function isIgnoredByDebezium(name: string, variables: Environment): boolean {
  if (name === 'HEADER_CONVERTER') return isDebeziumVariableInEffect(name, variables);
  const own = { ...DEBEZIUM_DEFAULTS, ...debeziumVariables(variables) };
  return name in own && name !== 'CONNECT_HEADER_CONVERTER' && own[name] !== variables[name];
}

function isDebeziumVariableInEffect(name: string, variables: Environment): boolean {
  const target = debeziumNameOf(name);
  return target in debeziumVariables(variables) && variables[target] === undefined;
}
