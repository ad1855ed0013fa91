/**
 * `KAFKA_*` environment variables as configs, in the spelling of Apache Kafka's Docker image
 * (kafka.docker.KafkaDockerWrapper): `_` is a dot, `__` an underscore, `___` a dash.
 */

/** Variables for the Java launcher and for clients, which are never broker configs. */
const NOT_CONFIGS: ReadonlySet<string> = new Set([
  'KAFKA_VERSION',
  'KAFKA_HOME',
  'KAFKA_HEAP_OPT',
  'KAFKA_HEAP_OPTS',
  'KAFKA_LOG4J_OPTS',
  'KAFKA_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_JMX_PORT',
  'KAFKA_JMX_HOSTNAME',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_GC_LOG_OPTS',
  'KAFKA_LOG4J_ROOT_LOGLEVEL',
  'KAFKA_LOG4J_LOGGERS',
  'KAFKA_TOOLS_LOG4J_LOGLEVEL',
  'KAFKA_BOOTSTRAP_SERVERS',
  'KAFKA_BOOTSTRAP',
  'KAFKA_BROKERS',
  'KAFKA_BROKER',
  'KAFKA_CONNECT_URL',
]);

/** Bitnami's image keeps the underscore of the listener names SASL_PLAINTEXT and SASL_SSL. */
const BITNAMI_LISTENER = /^(listener\.name\.sasl)\.(plaintext|ssl)\./;
/** The `ssl.*` configs of a listener that is named SASL. */
const TLS_OF_SASL_LISTENER =
  /^listener\.name\.sasl\.ssl\.(?:allow|cipher|client|en|key|principal\.mapping|protocol|provider|secure|trust)/;

export function propertiesFromEnvironment(
  environment: Readonly<Record<string, string | undefined>>,
): Map<string, string> {
  const properties = new Map<string, string>();
  for (const [variable, value] of Object.entries(environment)) {
    if (isConfig(variable, value)) properties.set(configNameOf(variable), value!);
  }
  return properties;
}

function isConfig(variable: string, value: string | undefined): boolean {
  // `KAFKA_REST_*` variables configure the REST proxy, not the broker.
  if (variable.startsWith('KAFKA_REST_')) return false;
  return variable.startsWith('KAFKA_') && !NOT_CONFIGS.has(variable) && !!value;
}

/** Returns the name of the variable that set a config, or undefined if none did. */
export function variableOf(
  config: string,
  environment: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const isSetter = ([variable, value]: [string, string | undefined]): boolean =>
    isConfig(variable, value) && configNameOf(variable) === config;
  return Object.entries(environment).findLast(isSetter)?.[0];
}

export function configNameOf(variable: string): string {
  // Bitnami's images use this variable.
  if (variable === 'KAFKA_KRAFT_CLUSTER_ID') return 'odradek.cluster.id';
  const prefix = variable.startsWith('KAFKA_CFG_') ? 'KAFKA_CFG_' : 'KAFKA_';
  const name = variable
    .slice(prefix.length)
    .toLowerCase()
    .replaceAll('_', '.')
    .replaceAll('...', '-')
    .replaceAll('..', '_');
  const isBitnami = prefix === 'KAFKA_CFG_' && !TLS_OF_SASL_LISTENER.test(name);
  return isBitnami ? name.replace(BITNAMI_LISTENER, '$1_$2.') : name;
}

/** Returns the sentence with which a startup names the variables that it has applied. */
export function appliedVariablesText(variables: readonly string[]): string {
  return `applied settings from the environment: ${variables.toSorted().join(', ')}`;
}
