/** Finds the mounts in which a service's own image keeps Kafka's data. Odradek's containers never get them. */
import { join, posix } from 'node:path';
import type { ComposeMount, ComposeService } from '../compose/file/service.ts';
import { configText } from '../compose/script-text.ts';
import { entriesOf } from '../image/container-listeners.ts';
import type { Image } from '../image/images.ts';

/** Odradek's image declares a volume here, and so do Confluent's and Apache's. */
export const IMAGE_VOLUME = '/var/lib/kafka/data';
/** Matches the mount points of ZooKeeper's snapshots and logs. */
export const ZOOKEEPER_DATA: RegExp = /data|log|zookeeper\/?$/;

const LOG_DIR_VARIABLE = /^KAFKA_(?:CFG_)?(?:METADATA_)?LOG_DIRS?$/;
const LOG_DIR_SETTING = /\b(?:log[._]dirs?|data_directory|\w+_LOG_DIRS?) *[=:] *["']?([^\s"';]+)/g;
/** The mount points that only Kafka, Redpanda and ZooKeeper use. */
const WELL_KNOWN_TARGET =
  /^\/(?:(?:var\/lib|bitnami)\/(?:kafka|redpanda|zookeeper)|kafka\/data|tmp\/(?:kafka|kraft-combined)-logs)(?:\/|$)/;
/** The directories of an image if nothing sets one. The first is the usual one. */
const DEFAULT_LOG_DIRS: readonly (readonly [image: RegExp, ...directories: string[]])[] = [
  [/redpanda/, '/var/lib/redpanda/data'],
  [/bitnami|soldevelo/, '/bitnami/kafka/data'],
  [/wurstmeister/, '/kafka/kafka-logs-$HOSTNAME'],
  [/confluent-local/, '/tmp/kraft-combined-logs'],
  [/confluentinc/, IMAGE_VOLUME],
  [/(?:)/, '/tmp/kafka-logs', '/tmp/kraft-combined-logs'],
];

export type KafkaData = {
  /** The mounts that hold data or could, by their path in the container. */
  readonly mounts: ReadonlyMap<string, ComposeMount>;
  /** The directories of the host that hold nothing but data. A mount may be above one, and hold scripts too. */
  readonly hostDirectories: readonly string[];
  /** Whether the file's own broker would find its records again after `down` and `up`. */
  readonly survivesDown: boolean;
};

export function brokerData(service: ComposeService, image: Image): KafkaData {
  const texts = [
    ...logDirVariables(service),
    ...[...configText(service).matchAll(LOG_DIR_SETTING)].map(([, it]) => it!),
  ];
  const configured = texts
    .flatMap(entriesOf)
    .map((it) => posix.resolve('/', service.workingDir, it));
  const [, ...defaults] = DEFAULT_LOG_DIRS.find(([it]) => it.test(image.name))!;
  const used = configured.length > 0 ? configured : defaults;
  const holdsData = (target: string): boolean =>
    isBelow(target, IMAGE_VOLUME) || used.some((it) => isBelow(it, target) || isBelow(target, it));
  const isDurable = (directory: string): boolean => {
    // Without `hostname`, each container of wurstmeister/kafka begins a new directory.
    if (directory.endsWith('$HOSTNAME') && service.hostName === '') return false;
    const declared = /^(?:confluentinc|apache)$/.test(image.vendor) ? [IMAGE_VOLUME] : [];
    const [innermost = ''] = [...service.mounts.keys(), ...service.tmpfs, ...declared]
      .filter((it) => isBelow(directory, it))
      .sort((a, b) => b.length - a.length);
    return sourceOf(service.mounts.get(innermost)) !== '';
  };
  const mounts = mountsWhere(service, holdsData);
  const hostDirectories = [...mounts].flatMap(([target, mount]) =>
    used.flatMap((it) =>
      'path' in mount && isBelow(it, target) ? join(mount.path, posix.relative(target, it)) : [],
    ),
  );
  return { mounts, hostDirectories, survivesDown: used.some(isDurable) };
}

/** The stand-in needs none of ZooKeeper's volumes and directories. A single file is a config, which `tmpfs` cannot hide. */
export function zookeeperData(
  service: ComposeService,
  isFile: (path: string) => boolean,
): KafkaData {
  const mounts = mountsWhere(service, (it) => !isFile(it));
  const hostDirectories = [...mounts].flatMap(([target, it]) =>
    'path' in it && ZOOKEEPER_DATA.test(target) ? it.path : [],
  );
  return { mounts, hostDirectories, survivesDown: false };
}

/** Returns the named volumes that look like Kafka's, for a service that may be a broker with an unknown image or script. */
export function likelyDataVolumes(service: ComposeService): string[] {
  const configured = logDirVariables(service).flatMap(entriesOf);
  const holdsData = (target: string): boolean =>
    WELL_KNOWN_TARGET.test(target) || configured.some((it) => isBelow(it, target));
  return [...mountsWhere(service, holdsData).values()].flatMap(
    (it) => ('volume' in it && it.volume) || [],
  );
}

/** Identifies what two services can share: a named volume or a path of the host. It is empty for other mounts. */
export function sourceOf(mount: ComposeMount | undefined): string {
  if (mount === undefined || 'content' in mount) return '';
  return 'path' in mount ? mount.path : mount.volume;
}

export function isBelow(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}

function logDirVariables({ environment }: ComposeService): string[] {
  return [...environment].flatMap(([name, it]) => (LOG_DIR_VARIABLE.test(name) ? it : []));
}

function mountsWhere(
  { mounts }: ComposeService,
  matches: (target: string) => boolean,
): Map<string, ComposeMount> {
  return new Map([...mounts].filter(([target, it]) => !('content' in it) && matches(target)));
}
