import { plural } from '../../base/text/plural.ts';
import { pathWord } from '../../platform/process/shell-word.ts';
import { DOCKER_LISTENER, hostAndPortText, isAnyHost } from '../../protocol/config/endpoints.ts';
import type { Announcement } from '../../start/addresses.ts';
import { bootstrapServersOf } from '../../start/addresses.ts';
import type { Launch } from '../../start/launch.ts';
import { appliedVariables } from '../../start/node-config.ts';
import { WILDCARD_ADVERTISED_HOST } from '../../start/node-properties.ts';

const SERVICE_NAMES = {
  schemaRegistry: 'schema registry',
  rest: 'REST proxy',
  connect: 'Connect',
} as const;

/** Returns the addresses of a launch that is ready, with the lines that follow them in the text form. */
export function describeLaunch(launch: Launch): Announcement {
  const { addresses, spec, services, security, readyLines, nodes, prepared } = launch;
  const { brokers, caFile } = addresses;
  const trust = caFile === undefined ? '' : ` --tls-ca ${pathWord(caFile)}`;
  const login = security.login === null ? '' : ` --user ${security.login.name}:PASSWORD`;
  const example = `odradek: try odradek topics list -b ${bootstrapServersOf(brokers)}${trust}${login}`;
  const topicLines =
    spec.topics === undefined ? [] : [`odradek: topics ${spec.topics.names.join(', ')}`];
  const pidLines = brokers.flatMap(({ nodeId, pid }) =>
    pid === undefined ? [] : [`odradek: broker ${nodeId} has pid ${pid}`],
  );
  const lines = [
    ...topicLines,
    ...services.running.map(({ kind, url }) => `odradek: ${SERVICE_NAMES[kind]} on ${url}`),
    ...dockerLines(launch),
    ...readyLines,
    ...pidLines,
    ...(security.node === undefined ? [] : [example]),
  ];
  const variables = [
    ...appliedVariables(nodes.config, spec),
    ...prepared.flatMap((it) => it.variables),
  ];
  const isStoredNode = spec.cluster === undefined && addresses.dataDirs !== null;
  return {
    ...addresses,
    lines,
    startupLines: [...topicLines, ...pidLines, example],
    configuredPorts: launch.configuredPorts,
    loopbackPorts: nodes.config.brokerListeners
      .filter(
        ({ name, host, port }) =>
          name !== DOCKER_LISTENER &&
          port !== 0 &&
          (isAnyHost(host) || ['127.0.0.1', 'localhost'].includes(host)),
      )
      .map(({ port }) => port),
    variables: spec.logLevel === 'silent' ? [] : variables,
    neededVariables: variables,
    dockerBootstrapServers: dockerServersOf(launch),
    metadataDir: isStoredNode ? nodes.config.metadataLogDir : undefined,
  };
}

function dockerServersOf({ spec: { docker }, addresses }: Launch): string | undefined {
  return (
    docker &&
    addresses.brokers.map((_, at) => hostAndPortText(docker.host, docker.port + at)).join(',')
  );
}

function dockerLines(launch: Launch): string[] {
  const { docker } = launch.spec;
  if (docker === undefined) return [];
  const services = exposedServices(launch).map(({ kind, url }) => {
    const { protocol, port } = new URL(url);
    return `, ${SERVICE_NAMES[kind]} on ${protocol}//${docker.host}:${port}`;
  });
  const lines = [`odradek: for containers: ${dockerServersOf(launch)}${services.join('')}`];
  // Only Docker Desktop defines this name by itself.
  if (process.platform === 'linux' && docker.host === 'host.docker.internal')
    lines.push(`odradek: start a container with --add-host ${docker.host}:host-gateway`);
  return lines;
}

function exposedServices({ services }: Launch): Launch['services']['running'] {
  return services.running.filter(({ kind }) => kind !== 'connect');
}

/** Returns the warning about who can reach the servers of a launch that is ready, or null if none is due. */
export function findReachWarning(launch: Launch): string | null {
  const {
    spec: { docker },
    addresses,
    nodes,
    security,
  } = launch;
  if (docker !== undefined) {
    if (!docker.isExposed) return null;
    const ports = [
      ...addresses.brokers.map((_, at) => docker.port + at),
      ...exposedServices(launch).map(({ url }) => new URL(url).port),
    ];
    const access =
      security.login === null
        ? 'can read and write all data. Add --user to require a password'
        : 'can connect with a password';
    const opened = `${plural(ports.length, 'port')} ${ports.join(', ')}`;
    const where = isAnyHost(docker.bind) ? 'all network interfaces' : docker.bind;
    return `--docker opens ${opened} on ${where}: every machine that reaches this one ${access}`;
  }
  const { advertisedListeners, brokerListeners } = nodes.config;
  const advertisesLocalhost = advertisedListeners.every(
    ({ host }) => host === WILDCARD_ADVERTISED_HOST,
  );
  if (!advertisesLocalhost || !brokerListeners.some(({ host }) => isAnyHost(host))) return null;
  return (
    'the broker advertises localhost, so only clients on this machine can connect: ' +
    'set advertised.listeners to an address that remote clients can reach'
  );
}
