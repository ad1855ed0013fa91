/** Finds the mounts in which a service's own image keeps Kafka's data. Odradek's containers never get them. */
import { join, posix } from 'node:path';
import type { ComposeMount, ComposeService } from '../compose/file/service.ts';
import { configText, scriptText } from '../compose/script-text.ts';
import { entriesOf } from '../image/container-listeners.ts';
import { MOUNTED_CONFIGS } from '../image/container-options.ts';
import { type Image, isBitnami, workingDirectoryOf } from '../image/images.ts';
import { alwaysDeletedTrees, deletedTrees } from './deleting-script.ts';

/** Odradek's image declares a volume here, and so do Confluent's and Apache's. */
export const IMAGE_VOLUME = '/var/lib/kafka/data';
/** Matches the mount points of ZooKeeper's snapshots and logs. */
export const ZOOKEEPER_DATA: RegExp = /data|log|zookeeper\/?$/;

const DEBEZIUM_VOLUME = '/kafka/data';
/** One of the replaced images declares a volume at or above each of these paths, or has done so. */
const DECLARED_VOLUME = /^\/(?:var\/lib\/(?:kafka|redpanda)|bitnami|kafka|etc|mnt\/shared)(?:\/|$)/;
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
  /** The data directories in the container. */
  readonly directories: readonly string[];
  /** The directories of the host that hold nothing but data. A mount may be above one, and hold scripts too. */
  readonly hostDirectories: readonly string[];
  /** Whether the file's own broker would find its records again after `down` and `up`. */
  readonly survivesDown: boolean;
  /** Set only if that broker would certainly lose its records at each start, or with its container. */
  readonly lostAt?: 'start' | 'recreation' | undefined;
  /** A data directory that the service's script deletes in some cases, which Odradek cannot follow. */
  readonly mayDelete?: string | undefined;
};

export const NO_DATA: KafkaData = {
  mounts: new Map(),
  directories: [],
  hostDirectories: [],
  survivesDown: false,
};

export function brokerData(service: ComposeService, image: Image): KafkaData {
  const texts = [
    ...logDirVariables(service),
    ...[...configText(service).matchAll(LOG_DIR_SETTING)].map(([, it]) => it!),
  ];
  const configured = texts
    .flatMap(entriesOf)
    .flatMap((it) => placesOf(it, service, workingDirectoryOf(image)));
  const [, ...defaults] = DEFAULT_LOG_DIRS.find(([it]) => it.test(image.name))!;
  const isDebezium = image.vendor === 'debezium';
  const used = isDebezium ? [DEBEZIUM_VOLUME] : configured.length > 0 ? configured : defaults;
  const holdsData = (target: string): boolean =>
    isBelow(target, IMAGE_VOLUME) || used.some((it) => isBelow(it, target) || isBelow(target, it));
  const isDurable = (directory: string): boolean => {
    // Without `hostname`, each container of wurstmeister/kafka begins a new directory.
    if (directory.endsWith('$HOSTNAME') && service.hostName === '') return false;
    const declared = /^(?:confluentinc|apache)$/.test(image.vendor) ? [IMAGE_VOLUME] : [];
    const innermost = innermostMount(service, directory, isDebezium ? [DEBEZIUM_VOLUME] : declared);
    return sourceOf(service.mounts.get(innermost)) !== '';
  };
  const mounts = mountsWhere(service, holdsData);
  const hostDirectories = [...mounts].flatMap(([target, mount]) =>
    used.flatMap((it) =>
      'path' in mount && isBelow(it, target) ? join(mount.path, posix.relative(target, it)) : [],
    ),
  );
  // The image may ignore any other setting, and then use its default.
  const variables = ['KAFKA_LOG_DIRS', ...(isBitnami(image) ? ['KAFKA_CFG_LOG_DIRS'] : [])];
  const isCertain =
    isDebezium || (image.kind === 'kafka' && variables.some((it) => service.environment.get(it)));
  // A relative directory lies in the image's working directory, which is not known for every image.
  const isPlaced =
    service.workingDir !== '' || texts.flatMap(entriesOf).every((it) => it.startsWith('/'));
  const lostAt = isPlaced
    ? findLoss(service, isCertain ? used : [...used, ...defaults], isCertain)
    : undefined;
  const deleted = lostAt === 'start' ? [] : deletedTrees(service);
  const mayDelete = used.find((it) => deleted.some((tree) => isBelow(it, tree)));
  const nodeDirectory = `${DEBEZIUM_VOLUME}/${image.variables.get('KAFKA_BROKER_ID')}`;
  const survivesDown = (isDebezium ? [nodeDirectory] : used).some(isDurable);
  return { mounts, directories: used, hostDirectories, survivesDown, lostAt, mayDelete };
}

/** Returns where a directory may lie. If the working directory is unknown, a mount that ends in a relative path counts too. */
function placesOf(directory: string, service: ComposeService, imageDirectory: string): string[] {
  if (/^[/$]/.test(directory)) return [posix.resolve('/', service.workingDir, directory)];
  const path = posix.resolve('/', service.workingDir || imageDirectory, directory);
  if (service.workingDir !== '' || imageDirectory !== '/') return [path];
  return [path, ...[...service.mounts.keys()].filter((it) => it !== path && it.endsWith(path))];
}

function findLoss(
  service: ComposeService,
  directories: readonly string[],
  isConfigured: boolean,
): KafkaData['lostAt'] {
  const targets = [...service.mounts.keys()];
  // A company's own image, a link, or a config that was not read, may put the data elsewhere. Any mention of `ln`
  // counts, because the script may write another one.
  const mayBeElsewhere =
    service.declaredImage !== undefined ||
    /\bln\s/.test(scriptText(service)) ||
    directories.some((it) => it.includes('$')) ||
    (!isConfigured &&
      targets.some((it) => isBelow(it, MOUNTED_CONFIGS) || isBelow(MOUNTED_CONFIGS, it)));
  if (mayBeElsewhere) return undefined;
  const deleted = alwaysDeletedTrees(service);
  const losses = directories.map((directory) => {
    if (deleted.some((it) => isBelow(directory, it))) return 'start';
    if (targets.some((it) => it.startsWith(`${directory}/`))) return undefined;
    const mount = innermostMount(service, directory, []);
    // An image's own volume would take precedence over a mount above it.
    if (DECLARED_VOLUME.test(directory) && mount !== directory) return undefined;
    return service.tmpfs.includes(mount) ? 'start' : mount === '' ? 'recreation' : undefined;
  });
  if (losses.includes(undefined)) return undefined;
  return losses.includes('recreation') ? 'recreation' : 'start';
}

/** Returns the mount point below which a directory lies, or the empty string for the container's own layer. */
function innermostMount(
  service: ComposeService,
  directory: string,
  declared: readonly string[],
): string {
  const [innermost = ''] = [...service.mounts.keys(), ...service.tmpfs, ...declared]
    .filter((it) => isBelow(directory, it))
    .sort((a, b) => b.length - a.length);
  return innermost;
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
  return { ...NO_DATA, mounts, hostDirectories };
}

/** Returns the named volumes that look like Kafka's, for a service that may be a broker with an unknown image or script. */
export function likelyDataVolumes(service: ComposeService): string[] {
  const configured = logDirVariables(service)
    .flatMap(entriesOf)
    .flatMap((it) => placesOf(it, service, '/'));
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
