/** Serves Odradek's console in place of a Kafka UI, with no more rights than a client on the host has. */
import { posix } from 'node:path';
import type { BrokerLogger } from '../../base/logger.ts';
import { type LazyServer, listenLazily } from '../../http/lazy-server.ts';
import { CONSOLE_CLIENT_ID } from '../../protocol/client-kind.ts';
import type { Endpoint } from '../shell/machine.ts';
import type { Container } from '../stack/container.ts';
import { hostEndpoints } from './host-addresses.ts';
import { MountedFiles } from './mounted-files.ts';
import type { PlannedService } from './roles.ts';

/** The settings with which the UIs require a login or forbid changes, as variables, flags, YAML or JSON. */
const RESTRICTIONS: readonly RegExp[] = [
  /auth(?:[._]|"\W+)type\W+(?!disabled|none)\w|^\s*auth:\s+(?!\s|type:\W+disabled)/im,
  /spring[._]security|rest[._]authentication[._]method\W+(?!none)\w|basic-auth:|default-group\W+(?!admin)\w/i,
  /(?:security|login)[\W_]+enabled\W+true|^\s*(?:authentication|login)[:_]/im,
  // In YAML, other keys can precede `enabled` at the same indentation.
  /security:\s*\n( +)\S.*(?:[\r\n]+\1.*)*?[\r\n]+\1enabled\W+true/,
  /read[-_]?only\W+true|topic[._](?:delete|create)_?enabled\W+false/i,
];

export function uiPortOf({ ports, networkMode, environment }: PlannedService): number | undefined {
  if (networkMode === 'host') return Number(environment.get('SERVER_PORT') ?? 8080);
  return (ports.find(({ target }) => [8080, 9000, 9021].includes(target)) ?? ports[0])?.published;
}

/** Resolves to the console, or to the reason why there is none. `servers` are the containers that it may use. */
export async function startUiConsole(
  service: PlannedService,
  servers: readonly Container[],
  logger: BrokerLogger,
): Promise<LazyServer | string> {
  const port = uiPortOf(service);
  if (port === undefined) return 'it publishes no port';
  const settings = settingsText(service);
  if (RESTRICTIONS.some((it) => it.test(settings))) return 'it has its own login or restrictions';
  const isNamed = ({ networks }: Container): boolean =>
    [...networks.values()]
      .flat()
      .some((it) => new RegExp(`(?<![\\w-])${it.replace(/\W/g, '\\$&')}:\\d`, 'i').test(settings));
  const candidates = [...servers.filter(isNamed), ...servers];
  const broker = candidates.find((it) => it.server?.kafka !== undefined);
  if (broker === undefined) return 'the stack has only controllers';
  const { isSecured, adminClient } = broker.server!.kafka!;
  const listener = hostEndpoints(broker, 'kafka').find(
    (it) => it.isReachable && !/SSL$/.test(it.securityProtocol!),
  );
  const bootstrapServers = isSecured ? listener?.address : adminClient.get('bootstrap.servers');
  if (bootstrapServers === undefined) return 'the host has no listener without TLS';
  const urlOf = (kind: Endpoint['kind']): string => {
    const published = candidates.flatMap((it) => hostEndpoints(it, kind))[0]?.address;
    const inner = candidates
      .flatMap((it) => [...it.ports.endpoints.values()])
      .find((it) => it.kind === kind);
    return published ?? (inner === undefined || isSecured ? '' : `http://127.0.0.1:${inner.port}`);
  };
  const options = {
    host: 'localhost',
    port,
    client: { bootstrapServers, clientId: CONSOLE_CLIENT_ID },
    asksForLogin: isSecured && listener?.securityProtocol !== 'PLAINTEXT',
    services: { 'schema-registry': urlOf('schema-registry'), connect: urlOf('connect') },
    logger,
  };
  // The console loads at its first request, because many runs never open it.
  return listenLazily('localhost', port, async () =>
    (await import('../../console/start/standalone-console.ts')).openStandaloneConsole(options),
  );
}

function settingsText({ environment, entrypoint, command, mounts }: PlannedService): string {
  const files = new MountedFiles(mounts);
  const configs = files.paths
    .filter((it) => /\.(?:ya?ml|json|properties)$/.test(it))
    .map((it) => files.readText(it));
  // Compose mounts `configs` and `secrets` without an extension, and a secret may be binary.
  const secrets = [...mounts.keys()]
    .filter((it) => posix.extname(it) === '' && files.has(it))
    .map((it) => files.read(it).toString());
  const variables = [...environment].map((it) => it.join('=\n'));
  return [...variables, ...(entrypoint ?? []), ...(command ?? []), ...configs, ...secrets]
    .join('\n')
    .replace(/^[ \t]*#.*/gm, '');
}
