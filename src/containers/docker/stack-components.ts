/** Recognizes the services of a project that belong to its Kafka stack, even those that Odradek cannot replace. */
import { statSync } from 'node:fs';
import { RefusalError } from '../../interpreter/errors.ts';
import { MountedFiles } from '../compose/mounted-files.ts';
import { addressedHosts, type PlannedService } from '../compose/roles.ts';
import { commandLines } from '../compose/script-commands.ts';
import { scriptText } from '../compose/script-text.ts';
import { startsServer } from '../compose/server-start.ts';
import { imageOf } from '../compose/service-image.ts';
import { DEBEZIUM_KAFKA, findImage, type ServiceKind, splitReference } from '../image/images.ts';
import { parseServers } from '../image/server-list.ts';
import { settingOf } from './clusters.ts';

export type StackComponent = 'broker' | 'zookeeper' | ServiceKind | 'set-up';

const BROKER_NAME = /^(?:kafka|(?:kafka[-_]?)?broker|redpanda)[-_]?\d*$/;
const BROKER_REPOSITORY = /(?:^|\/|docker-)kafka(?:-kraft|-native|-docker)?$|fast-data-dev$/;
const SERVER_NAME = /(?:kafka|broker|controller|zoo|zookeeper|redpanda)(?:[-_]?\d+|[-_][a-z])?$/;
const IMAGE_ID = /^(?:sha256:)?[\da-f]{12,}$/;
const CONFIG_FILE = /\.(?:xml|ya?ml|properties|conf|cfg|toml|json|ini)$/;
const CONFIG_DIRECTORY = /^\/etc\/|conf/;
const CONFIG_BYTES_MAX = 2 ** 20;

/**
 * Recognizes a server by the name of its service and its image, which is empty if the project builds it. `likely` and
 * `possible` are too uncertain to plan with, but suffice to leave a container alone.
 */
export function recognizeServer(
  service: string,
  image: string,
): 'broker' | 'zookeeper' | 'likely' | 'possible' | null {
  const { kind } = findImage(image) ?? {};
  const isBuilt = image === '';
  const { repository } = splitReference(image);
  if (kind === 'kafka' || kind === 'redpanda') return 'broker';
  if (isBuilt ? BROKER_NAME.test(service) : BROKER_REPOSITORY.test(repository)) return 'broker';
  if (isBuilt ? /^zoo(?:keeper)?[-_]?\d*$/.test(service) : image.includes('zookeeper'))
    return 'zookeeper';
  if (kind !== undefined) return 'likely';
  if (!/kafka|broker|zoo|redpanda/.test(service)) return null;
  // An image whose tag has moved on is listed by its id.
  return SERVER_NAME.test(service) || IMAGE_ID.test(image) ? 'likely' : 'possible';
}

export function recognizeService({
  name,
  image,
  isBuilt,
}: PlannedService): ReturnType<typeof recognizeServer> {
  return recognizeServer(name, isBuilt ? '' : image);
}

export function componentOf(service: PlannedService): StackComponent | null {
  const { role, environment, isBuilt, name } = service;
  const { kind, vendor } = imageOf(service) ?? {};
  if (vendor === 'odradek') return null;
  if (role === 'set-up') return kind === undefined ? null : 'set-up';
  if (role === 'server' || (isBuilt && kind !== undefined))
    return kind === 'kafka' || kind === 'redpanda' ? 'broker' : (kind as StackComponent);
  if (kind !== undefined) return null;
  if (environment.has('CONNECT_GROUP_ID') && /connect|debezium/.test(name + service.image))
    return 'connect';
  if (isBuilt && recognizeService(service) === 'zookeeper') return 'zookeeper';
  return isForeignBroker(service) ? 'broker' : null;
}

/** Returns whether a service's variables or scripts name a server. */
export function names(service: PlannedService, { hosts }: PlannedService): boolean {
  const values = [...service.environment.values()].map((it) => it.toLowerCase());
  return [...addressedHosts(service, scriptText(service)), ...values].some((it) =>
    hosts.includes(it),
  );
}

/** Returns whether a mounted config file has a server's name, as those of ClickHouse and Solr have ZooKeeper's. */
export function mentionsInFiles({ mounts }: PlannedService, { hosts }: PlannedService): boolean {
  const isConfig = (target: string, path: string): boolean => {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() ? stats.size < CONFIG_BYTES_MAX : CONFIG_DIRECTORY.test(target);
  };
  try {
    const files = new MountedFiles(
      new Map([...mounts].filter(([target, it]) => !('path' in it) || isConfig(target, it.path))),
    );
    return files.paths
      .filter((it) => CONFIG_FILE.test(it))
      .some((it) =>
        files
          .readText(it)
          .toLowerCase()
          .split(/[^\w.-]+/)
          .some((word) => hosts.includes(word)),
      );
  } catch (error) {
    // A file that cannot be read may name it.
    if (error instanceof RefusalError || (error as NodeJS.ErrnoException).syscall) return true;
    throw error;
  }
}

/** An application can share a broker's `env_file`, so the variables count only if they describe this very service. */
function isForeignBroker(service: PlannedService): boolean {
  const { image, hosts, ports, isBuilt, role, environment } = service;
  const advertised =
    settingOf(service, 'ADVERTISED_LISTENERS') || environment.get('ADVERTISED_LISTENERS');
  const isOwn = parseServers(advertised).some(
    ({ host, port }) =>
      hosts.includes(host.toLowerCase()) || ports.some((it) => it.published === port),
  );
  // With a command such as `watch-topic`, Debezium's image is a client.
  const isClient = !isBuilt && DEBEZIUM_KAFKA.test(image) && !startsServer(commandLines(service));
  const hasName = !isClient && recognizeService(service) === 'broker';
  return role === 'other' && (isOwn || hasName);
}
