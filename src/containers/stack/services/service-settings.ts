/** Confines the variables of a service's container, and finds its brokers. */
import type { ClientOptions } from '../../../client/client.ts';
import { RefusalError } from '../../../interpreter/errors.ts';
import { configNameOf } from '../../../platform/config/environment.ts';
import { hostAndPortText } from '../../../protocol/config/endpoints.ts';
import { RejectedSettingError } from '../../errors.ts';
import { serviceVariables } from '../../image/container-role.ts';
import type { ServiceKind } from '../../image/images.ts';
import { parseServers, parseZookeeperConnect } from '../../image/server-list.ts';
import { findUnreadServiceFile } from '../../image/unread-files.ts';
import type { Properties } from '../../shell/machine.ts';
import { PEER_TIMEOUT_MS, type ServerContext, untilFound, untilOpen } from '../server.ts';

type Variables = Record<string, string | undefined>;

export const PREFIXES: Readonly<Record<ServiceKind, string>> = {
  'schema-registry': 'SCHEMA_REGISTRY_',
  rest: 'KAFKA_REST_',
  connect: 'CONNECT_',
};
/** The variables with which old releases found their brokers, and the successor of each. */
export const ZOOKEEPER_VARIABLES: Properties = new Map([
  ['SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL', 'SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS'],
  ['KAFKA_REST_ZOOKEEPER_CONNECT', 'KAFKA_REST_BOOTSTRAP_SERVERS'],
]);
/** The settings that would load code or open files of the host. */
const OUTSIDE_SETTING = /^odradek\.|resource\.extension\.class/;
/** The directories of `plugin.path` are the container's, which has no plug-ins. */
const UNUSED_SETTING = /^(?:plugin\.path|offset\.storage\.file\.filename|log4j\..*)$/;
const JAVA_OPTIONS: readonly string[] = ['KAFKA_OPTS', 'SCHEMA_REGISTRY_OPTS', 'KAFKAREST_OPTS'];

/** Returns the variables that hold the service's settings. None of them names a file of the host. */
export async function confineVariables(
  kind: ServiceKind,
  given: Properties,
  context: ServerContext,
): Promise<Variables> {
  const unread = findUnreadServiceFile(context.container.files.paths);
  if (unread !== undefined) throw new RefusalError(`it has its own ${unread}`);
  const prefix = PREFIXES[kind];
  const variables: Variables = {};
  for (const [name, value = ''] of Object.entries(serviceVariables(Object.fromEntries(given)))) {
    const key = configNameOf(`KAFKA_${name.slice(prefix.length)}`);
    if (!name.startsWith(prefix) || UNUSED_SETTING.test(key)) continue;
    if (OUTSIDE_SETTING.test(key)) throw new RefusalError(`it sets ${name}`);
    variables[name] = context.confinement.confine(key, value);
  }
  for (const [name, successor] of ZOOKEEPER_VARIABLES) {
    if (variables[name]) variables[successor] ||= await findBrokers(variables[name], context);
    delete variables[name];
  }
  return variables;
}

export function javaOptionsOf(variables: Properties): string {
  return JAVA_OPTIONS.map((it) => variables.get(it)).join(' ');
}

/**
 * Waits for a broker, and fails with the reason if the service could never use the listener that its settings name. A short
 * `initTimeoutMs` does not shorten this wait, because Confluent's images wait for the brokers before they start the service.
 */
export async function reachBrokers(
  given: Properties,
  variables: Properties,
  context: ServerContext,
  initTimeoutMs: number = 0,
): Promise<ClientOptions> {
  const { network, container, confinement } = context;
  const properties = confinement.withLogin(given, javaOptionsOf(variables));
  const bootstrapServers = properties.get('bootstrap.servers');
  if (bootstrapServers === undefined)
    throw new RejectedSettingError('its variables name no bootstrap servers');
  properties.delete('bootstrap.servers');
  const { advertised, securityProtocol } = await untilOpen(
    context,
    'kafka',
    parseServers(bootstrapServers),
    Math.max(initTimeoutMs, PEER_TIMEOUT_MS),
  );
  const protocol = properties.get('security.protocol')?.toUpperCase() || 'PLAINTEXT';
  if (protocol !== securityProtocol)
    throw new RejectedSettingError(
      `it uses ${protocol}, but the listener at ${bootstrapServers} uses ${securityProtocol}`,
    );
  if (
    advertised &&
    typeof network.resolve(container, advertised.host, advertised.port) === 'string'
  ) {
    const address = hostAndPortText(advertised.host, advertised.port);
    throw new RejectedSettingError(
      `the listener at ${bootstrapServers} advertises ${address}, which leads to no broker from this container`,
    );
  }
  return { bootstrapServers, properties: protocol === 'PLAINTEXT' ? undefined : properties };
}

async function findBrokers(zookeeper: string, context: ServerContext): Promise<string> {
  const { network, container } = context;
  await untilOpen(context, 'zookeeper', parseZookeeperConnect(zookeeper).servers);
  return untilFound(
    context,
    `no broker of the ZooKeeper at ${zookeeper} has a plaintext listener that it can reach`,
    () => {
      const reachable = network
        .listenersBehind(container, zookeeper)
        .flatMap((it) => (it.securityProtocol === 'PLAINTEXT' && it.advertised) || [])
        .filter(({ host, port }) => typeof network.resolve(container, host, port) !== 'string');
      return reachable.map(({ host, port }) => hostAndPortText(host, port)).join() || undefined;
    },
  );
}
