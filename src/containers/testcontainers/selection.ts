/**
 * Decides which containers are replaced. Beside a daemon, the default is only a single plaintext broker, because real
 * containers cannot reach a replaced one.
 */

import { RefusalError } from '../../interpreter/errors.ts';
import { propertiesFromEnvironment } from '../../platform/config/environment.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { entriesOf, listenerNameOf, protocolsOf } from '../image/container-listeners.ts';
import { type Image, splitReference } from '../image/images.ts';
import type { Properties } from '../shell/machine.ts';
import { checkServable } from '../stack/brokers/broker-plan.ts';
import { type ContainerSpec, networksOf, variablesOf } from './container-spec.ts';

const DEFAULT_REPOSITORY =
  /(?:(?:apache|bitnami(?:legacy)?)\/kafka(?:-native)?|\/cp-kafka|\/confluent-local|\/redpanda)$/;
/** Suites mount the socket for scripts of wurstmeister/kafka. A script that uses it is refused by the interpreter. */
const DOCKER_SOCKET = /\/docker\.sock(?::\w+)?$/;

function optional(reason: string): string {
  return `${reason} (--replace-all replaces it)`;
}

export function refuseOptional(reason: string): never {
  throw new RefusalError(optional(reason));
}

export const ON_NETWORK: string = optional('other containers may reach it over a network');

export function isReplacedByDefault({ name }: Image): boolean {
  return DEFAULT_REPOSITORY.test(splitReference(name).repository);
}

/** Returns why a container needs Docker, or null. Its start script may yet give a reason. */
export function findObstacle(
  image: Image,
  spec: ContainerSpec,
  replacesAll: boolean,
): string | null {
  const { Binds, VolumesFrom, Mounts, NetworkMode } = spec.HostConfig ?? {};
  const mounted = (Mounts ?? []).flatMap(({ Type, Target = '' }) =>
    Type === 'tmpfs' ? [] : [Target],
  );
  if (
    [Binds ?? [], VolumesFrom ?? [], mounted]
      .flat()
      .some((it) => !replacesAll || !DOCKER_SOCKET.test(it))
  )
    return 'it mounts a volume or a file of the host';
  if (/^(?:host$|none$|container:)/.test(NetworkMode ?? ''))
    return `its network mode is ${NetworkMode}`;
  const properties = propertiesFromEnvironment(Object.fromEntries(variablesOf(spec.Env)));
  try {
    checkServable(properties);
    if (replacesAll) return null;
    if (
      networksOf(spec).size > 0 ||
      spec.Env?.some((it) => /ADVERTISED.*host\.docker\.internal/.test(it))
    )
      return ON_NETWORK;
    checkSinglePlaintext(properties);
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    return error.message;
  }
  return isReplacedByDefault(image) ? null : optional('its image is not replaced by default');
}

/** Throws a `RefusalError` unless the broker is a single plaintext node without a jar or a config file. */
export function checkSinglePlaintext(
  properties: Properties,
  ownFiles: readonly string[] = [],
): void {
  if (ownFiles.length > 0) refuseOptional(`it has its own ${ownFiles[0]}`);
  const list = (key: string): string[] => entriesOf(properties.get(key));
  const protocols = protocolsOf(properties);
  for (const name of [...list('listeners'), ...list('advertised.listeners')].map(listenerNameOf)) {
    const protocol = protocols.get(name) ?? name;
    if (/^(?:SSL$|SASL_)/.test(protocol)) refuseOptional(`its listener ${name} uses ${protocol}`);
  }
  const quorums = [list('controller.quorum.voters'), list('controller.quorum.bootstrap.servers')];
  if (list('process.roles').length === 1 || quorums.some(({ length }) => length > 1))
    refuseOptional('it is one node of a cluster');
  if (list('zookeeper.connect').some((server) => !isLoopback(server.split(':')[0]!)))
    refuseOptional('it uses ZooKeeper in another container');
}
