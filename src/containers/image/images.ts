/** Recognizes the images that Odradek can replace, and reads the Kafka release from their tags. */
import { KAFKA_RELEASE } from '../../protocol/generated/kafka-version.ts';
import { releaseRows } from '../../protocol/generated/release-rows.ts';

export type ServiceKind = 'schema-registry' | 'rest' | 'connect';
/** A container of the kind `other` can only run scripts. */
export type ImageKind = 'kafka' | 'redpanda' | 'zookeeper' | ServiceKind | 'other';

type Utility = 'kcat' | 'openssl' | 'socat' | 'sshd';

export type Image = {
  /** The reference as the user wrote it. */
  readonly name: string;
  /** The user's own image, if the user has declared it to be the image `name`. */
  readonly declaredName?: string;
  readonly kind: ImageKind;
  /** The owner of the repository, such as `confluentinc`. */
  readonly vendor: string;
  /** The minor release of Kafka that stands for the image, such as `3.5`. */
  readonly release: string;
  /** The ports that the image exposes. The first is the default of its server. */
  readonly ports: readonly number[];
  /** The variables that the image itself sets. */
  readonly variables: ReadonlyMap<string, string>;
  /** The program for which a utility image exists. */
  readonly program?: Utility;
};

/** A registry or a mirror's path may precede each repository. */
const REPOSITORIES: readonly (readonly [ImageKind, ports: number[], pattern: string])[] = [
  [
    'kafka',
    [9092],
    '(apache|bitnami|bitnamilegacy|soldevelo|wurstmeister)/kafka|apache/kafka-native',
  ],
  [
    'kafka',
    [9092],
    'confluentinc/(cp-kafka|cp-server|cp-enterprise-kafka|confluent-local)|odradek',
  ],
  ['redpanda', [9092, 8081, 8082, 9644], '(redpandadata|vectorized)/redpanda'],
  ['zookeeper', [2181], 'confluentinc/cp-zookeeper|zookeeper'],
  ['schema-registry', [8081], '(confluentinc/cp-|bitnami(legacy)?/)schema-registry'],
  ['rest', [8082], 'confluentinc/cp-kafka-rest'],
  ['connect', [8083], '(confluentinc/cp-(kafka|server)-|debezium/)connect(-base)?'],
  ['connect', [8083], 'cnfldemos/(kafka|cp-server)-connect-datagen'],
];
const UTILITY_REPOSITORIES: readonly (readonly [Utility, RegExp])[] = [
  ['kcat', /(?:^|\/)(?:edenhill\/|confluentinc\/cp-)k(?:afka)?cat$/],
  ['openssl', /(?:^|\/)alpine\/openssl$/],
  ['socat', /(?:^|\/)alpine\/socat$/],
  ['sshd', /(?:^|\/)testcontainers\/sshd$/],
];
/** Confluent Platform 7.x contains Kafka 3.x, and 8.x contains 4.x. */
const CONFLUENT_MAJOR_LEAD = 4;
/** With ZooKeeper and in Redpanda, every release has SCRAM. The metadata log has it since this one. */
const FIRST_WITH_SCRAM = '3.5';
const LOCAL_REST_PROXY = ['KAFKA_REST_LISTENERS', 'http://0.0.0.0:8082'] as const;

/** The variable that tells Odradek's image which image it replaces. */
export const REPLACES_VARIABLE = 'ODRADEK_REPLACES';
/** Only Compose projects are served in place of this image. */
export const DEBEZIUM_KAFKA: RegExp = /(?:^|\/)debezium\/kafka(?:[:@]|$)/;
export const CONFLUENT_HOME = '/home/appuser';
export const KAFKA_ENTRY_POINT = '/etc/kafka/docker/run';
export const REDPANDA_ENTRY_POINT = '/entrypoint.sh';

export function splitReference(name: string): { repository: string; tag: string } {
  const [, repository = '', tag = 'latest'] = /^(.*?)(?::([\w.-]+))?(?:@.*)?$/s.exec(name) ?? [];
  return { repository, tag };
}

export function findImage(name: string): Image | null {
  const { repository, tag } = splitReference(name);
  const row = REPOSITORIES.find(([, , it]) => new RegExp(`(^|/)(${it})$`).test(repository));
  if (row === undefined) return null;
  const [kind, ports] = row;
  const vendor = repository.endsWith('odradek') ? 'odradek' : (repository.split('/').at(-2) ?? '');
  const variables = new Map(isConfluentLocal({ name }) ? [LOCAL_REST_PROXY] : []);
  const release = kind === 'redpanda' ? redpandaRelease(tag) : kafkaRelease(vendor, tag);
  return { name, kind, vendor, release, ports, variables };
}

/** `soldevelo` continues Bitnami's images. */
export function isBitnami({ vendor }: Image): boolean {
  return /^(?:bitnami(?:legacy)?|soldevelo)$/.test(vendor);
}

/** Returns the image's `WORKDIR`. The root also stands for one that is not known. */
export function workingDirectoryOf({ vendor, name }: Image): string {
  if (DEBEZIUM_KAFKA.test(name)) return '/kafka';
  const isConfluent = vendor === 'confluentinc' || /(?:^|\/)confluentinc\/cp-/.test(name);
  return isConfluent && !/^[3-5]\./.test(splitReference(name).tag) ? CONFLUENT_HOME : '/';
}

export function isConfluentLocal({ name }: Pick<Image, 'name'>): boolean {
  return splitReference(name).repository.endsWith('confluent-local');
}

export function findUtilityImage(name: string): Image | null {
  const [program] =
    UTILITY_REPOSITORIES.find(([, it]) => it.test(splitReference(name).repository)) ?? [];
  return program === undefined ? null : { ...otherImage(name), program };
}

export function otherImage(name: string): Image {
  return {
    name,
    kind: 'other',
    vendor: '',
    release: KAFKA_RELEASE,
    ports: [],
    variables: new Map(),
  };
}

/** Returns the Kafka release that a broker offers in place of an image. */
export function servedRelease({ release }: Image, needsScram: boolean): string {
  return needsScram && release < FIRST_WITH_SCRAM ? FIRST_WITH_SCRAM : release;
}

/** Returns the command line of a container's main process, with the image's defaults. */
export function commandOf(
  { kind, program }: Image,
  entryPoint: readonly string[] = [],
  command: readonly string[] = [],
): string[] {
  if (entryPoint.length > 0) return [...entryPoint, ...command];
  // Only some of kcat's images have it as their entry point.
  if (program === 'kcat' && /^[^-]/.test(command[0] ?? '')) return [...command];
  if (program !== undefined && program !== 'sshd') return [program, ...command];
  if (kind !== 'redpanda') return command.length > 0 ? [...command] : [KAFKA_ENTRY_POINT];
  return [REDPANDA_ENTRY_POINT, ...(command.length > 0 ? command : ['redpanda', 'start'])];
}

/**
 * Redpanda has topic ids since 25.2, and only for reading. Kafka needs them in Fetch since 3.1, and in Produce, OffsetCommit
 * and the new group protocols since 4.x.
 */
function redpandaRelease(tag: string): string {
  const [, year = Infinity, feature] = /^v?(\d+)\.(\d+)/.exec(tag)?.map(Number) ?? [];
  return year < 25 || (year === 25 && feature === 1) ? '3.0' : '3.9';
}

/** Returns the newest known release that is not after the tag's, or else the oldest one. */
function kafkaRelease(vendor: string, tag: string): string {
  const known = [...releaseRows.keys()];
  // The last image of wurstmeister/kafka has Kafka 2.8.
  if (vendor === 'wurstmeister') return known[0]!;
  const match = /^(\d+)(?:\.(\d+)|$)/.exec(tag);
  if (vendor === 'odradek' || match === null) return KAFKA_RELEASE;
  const major = Number(match[1]) - (vendor === 'confluentinc' ? CONFLUENT_MAJOR_LEAD : 0);
  const minor = Number(match[2] ?? Infinity);
  const isReached = (release: string): boolean => {
    const [itsMajor = 0, itsMinor = 0] = release.split('.').map(Number);
    return itsMajor < major || (itsMajor === major && itsMinor <= minor);
  };
  return known.findLast(isReached) ?? known[0]!;
}
