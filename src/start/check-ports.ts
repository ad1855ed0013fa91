/** Checks all ports of a startup before any is opened, so that one error names every port that is taken. */
import { UserError } from '../base/user-error.ts';
import type { KafkaConfig } from '../broker/core/config/kafka-config.ts';
import { checkNotInUse, DirectoryInUseError } from '../platform/files/directory-lock.ts';
import { isPortTaken } from '../platform/net/free-ports.ts';
import {
  DEFAULT_HOST,
  DOCKER_LISTENER,
  type HostAndPort,
  hostAndPortText,
  isAnyHost,
  type Listener,
} from '../protocol/config/endpoints.ts';
import type { LaunchSpec } from './launch-spec.ts';
import type { ServiceAddress } from './services/service-spec.ts';

type Server = HostAndPort & {
  /** The config or the server that errors name. */
  readonly name: string;
  readonly scheme?: string;
  /** The option or the config that moves the server to another port. */
  readonly setting: string;
};

const SERVICES = {
  schemaRegistry: { name: 'schema registry', setting: '--schema-registry' },
  rest: { name: 'REST proxy', setting: '--rest' },
  connect: { name: 'Connect REST API', setting: '--connect-port' },
} as const;

/** `freedPorts` is set for a dry run, and counts as free. */
export async function checkPorts(
  spec: LaunchSpec,
  configs: readonly KafkaConfig[],
  services: readonly ServiceAddress[],
  freedPorts?: readonly number[],
): Promise<void> {
  const clientHost = configs[0]!.brokerListeners[0]?.host ?? '';
  const servers: Server[] = [
    ...configs.flatMap((config) => serversOf(config, spec)),
    ...services.map(({ kind, port, host = kind === 'connect' ? DEFAULT_HOST : clientHost }) => ({
      ...SERVICES[kind],
      host,
      port,
    })),
  ];
  if (freedPorts !== undefined) checkDistinct(servers);
  const taken: Server[] = [];
  for (const server of servers) {
    if (freedPorts?.includes(server.port)) continue;
    if (await isPortTaken(server.name, server.host, server.port, server.scheme)) taken.push(server);
  }
  // If this very broker is running, the lock on its directory gives the better error, or is waited for.
  if (taken.length === 0 || (freedPorts === undefined && configs.some(isRunning))) return;
  const lines = taken.map(
    ({ name, scheme = '', host, port, setting }) =>
      `${name}: cannot listen on ${scheme}${hostAndPortText(host, port)}: the port is in use. Choose another with ${setting}`,
  );
  throw new UserError(
    (lines.length === 1
      ? lines
      : [`${lines.length} ports are in use: is another broker running?`, ...lines]
    ).join('\n  '),
  );
}

/** A real startup finds this mistake when it opens the second server. */
function checkDistinct(servers: readonly Server[]): void {
  const addressOf = ({ host }: Server): string => (host === 'localhost' ? DEFAULT_HOST : host);
  const overlap = (a: Server, b: Server): boolean =>
    a.port === b.port && (addressOf(a) === addressOf(b) || [a, b].some((it) => isAnyHost(it.host)));
  for (const [at, server] of servers.entries()) {
    // The validation of the configs has its own rules for two listeners.
    if (server.port === 0 || server.name === 'listeners') continue;
    const other = servers.find((it, index) => index !== at && overlap(it, server));
    if (other !== undefined)
      throw new UserError(
        `${other.setting} and ${server.setting} both use the port ${server.port}`,
      );
  }
}

function serversOf(config: KafkaConfig, spec: LaunchSpec): Server[] {
  // A cluster that has picked its own ports picks others if it loses one.
  const isPicked =
    spec.cluster !== undefined &&
    'brokers' in spec.cluster &&
    spec.cluster.ports === undefined &&
    (spec.port ?? spec.defaultPort) === 0;
  const servers = config.listeners
    .filter(({ name }) => !isPicked || name === DOCKER_LISTENER)
    .flatMap((it) => (isBesideLoopback(it) ? [{ ...it, host: DEFAULT_HOST }, it] : it))
    .map(({ name, host, port }): Server => {
      const setting = name === DOCKER_LISTENER ? '--docker' : listenerSetting(config, spec);
      return { name: 'listeners', scheme: `${name}://`, host, port, setting };
    });
  if (config.adminListener === null) return servers;
  const name = config.boolean('odradek.console') ? 'console' : 'admin server';
  return [...servers, { ...config.adminListener, name, setting: '--admin-port' }];
}

function isBesideLoopback({ name, host }: Listener): boolean {
  return name === DOCKER_LISTENER && host !== DEFAULT_HOST && !isAnyHost(host);
}

function listenerSetting({ staticProperties }: KafkaConfig, { cluster, host }: LaunchSpec): string {
  if (cluster !== undefined && 'brokers' in cluster)
    return cluster.ports === undefined ? '--port' : '--ports';
  // Only the listener that the options describe has a host from `--host`, or else listens on both loopback addresses.
  const isFromOptions = host !== undefined || staticProperties.has('odradek.ipv6.loopback');
  return isFromOptions && cluster === undefined ? '--port' : 'the config listeners';
}

function isRunning(config: KafkaConfig): boolean {
  try {
    if (!config.boolean('odradek.memory')) checkNotInUse(config.metadataLogDir);
    return false;
  } catch (error) {
    return error instanceof DirectoryInUseError;
  }
}
