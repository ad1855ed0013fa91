/** The broker of debezium/kafka, whose entry script has variables of its own and starts from Kafka's sample configs. */
import { DEBEZIUM_KAFKA, findImage, type Image, splitReference } from '../image/images.ts';
import { parseZookeeperConnect } from '../image/server-list.ts';
import type { ComposeService } from './file/service.ts';

/** The first release of Debezium's image that contains each release of Kafka. */
const RELEASES: readonly (readonly [debezium: string, kafka: string])[] =
  '0.0=3.0 1.9=3.2 2.0=3.3 2.2=3.4 2.4=3.5 2.5=3.6 2.6=3.7 3.0=3.9 3.2=4.0 3.3=4.1 3.5=4.2 3.6=4.3'
    .split(' ')
    .map((it) => it.split('=') as [string, string]);
const SAMPLE_CONFIGS = {
  OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
  TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '1',
  TRANSACTION_STATE_LOG_MIN_ISR: '1',
};
const SHARE_CONFIGS = {
  SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: '1',
  SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: '1',
};
const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'].map((it) => `${it}:${it}`);

/** Returns the image with the variables of Apache's image that describe the same broker. */
export function debeziumBroker(service: ComposeService): Image {
  const tag = versionOf(service);
  const isReached = ([first]: readonly [string, string]): boolean =>
    tag !== undefined && first.localeCompare(tag, 'en', { numeric: true }) <= 0;
  const image = findImage(`apache/kafka:${RELEASES.findLast(isReached)?.[1] ?? 'latest'}`)!;
  const variables = Object.entries(configsOf(service, image.release)).flatMap(([name, it]) =>
    it === undefined ? [] : [[`KAFKA_${name}`, it] as const],
  );
  return { ...image, name: service.image, vendor: 'debezium', variables: new Map(variables) };
}

/**
 * Returns the groups of brokers that share a ZooKeeper, and of which one has Debezium's image without a version. Its older
 * releases form one cluster there, but the current one ignores ZooKeeper, and Odradek imitates that one.
 */
export function findUnversionedClusters<T extends ComposeService>(brokers: readonly T[]): T[][] {
  const groups = new Map<string, T[]>();
  for (const broker of brokers) {
    const { environment, image } = broker;
    const isDebezium = DEBEZIUM_KAFKA.test(image);
    if (isDebezium && environment.get('CLUSTER_ID')) continue;
    const prefixes = isDebezium ? ['KAFKA_', ''] : ['KAFKA_CFG_', 'KAFKA_'];
    const text = prefixes.map((it) => environment.get(`${it}ZOOKEEPER_CONNECT`)).find(Boolean);
    if (text === undefined) continue;
    const { servers, chroot } = parseZookeeperConnect(text);
    const key = `${servers.map(({ host }) => host).sort()[0]} ${chroot}`;
    groups.set(key, [...(groups.get(key) ?? []), broker]);
  }
  const isUnversioned = (it: T): boolean =>
    DEBEZIUM_KAFKA.test(it.image) && versionOf(it) === undefined;
  return [...groups.values()].filter((it) => it.length > 1 && it.some(isUnversioned));
}

/** Says what Odradek makes of such a group if it runs its brokers. */
export function separateClustersText(brokers: readonly ComposeService[]): string {
  return (
    `${brokers.map(({ name }) => name).join(', ')} share a ZooKeeper, but are not one cluster: ` +
    "Debezium's image without a version stands for its current release, which ignores ZooKeeper"
  );
}

function versionOf({ image }: ComposeService): string | undefined {
  return /^\d+\.\d+/.exec(splitReference(image).tag)?.[0];
}

/** The result is the same if the service already has these variables. */
function configsOf(
  { environment, name, networkMode }: ComposeService,
  release: string,
): Record<string, string | undefined> {
  const read = (...names: string[]): string | undefined =>
    names.map((it) => environment.get(it)).find(Boolean);
  const id = read('NODE_ID', 'BROKER_ID') ?? '1';
  const usesZookeeper = read('CLUSTER_ID') === undefined && release < '4';
  const role = read('NODE_ROLE');
  const isController = !usesZookeeper && role !== 'broker';
  const controllerPort = read('CONTROLLER_PORT') ?? '9093';
  const isBroker = usesZookeeper || role !== 'controller';
  const bound = read('KAFKA_HOST_NAME', 'HOST_NAME');
  // The image advertises the container's IP address, which is not known before it starts.
  const host =
    read('KAFKA_ADVERTISED_HOST_NAME', 'ADVERTISED_HOST_NAME') ??
    bound ??
    (networkMode === 'host' ? 'localhost' : name);
  const listeners = [
    isBroker && `PLAINTEXT://${bound ?? '0.0.0.0'}:${read('KAFKA_PORT', 'PORT') ?? 9092}`,
    isController && `CONTROLLER://${bound ?? '0.0.0.0'}:${controllerPort}`,
  ];
  const port = read('KAFKA_ADVERTISED_PORT', 'ADVERTISED_PORT') ?? 9092;
  const defaults = {
    ...SAMPLE_CONFIGS,
    ...(release >= '4' && SHARE_CONFIGS),
    LISTENERS: listeners.filter(Boolean).join(),
    ADVERTISED_LISTENERS: isBroker ? `PLAINTEXT://${host}:${port}` : undefined,
    CREATE_TOPICS: read('CREATE_TOPICS'),
    ...(usesZookeeper
      ? { GROUP_INITIAL_REBALANCE_DELAY_MS: '0' }
      : {
          PROCESS_ROLES: [isBroker && 'broker', isController && 'controller']
            .filter(Boolean)
            .join(),
          CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
          LISTENER_SECURITY_PROTOCOL_MAP: ['CONTROLLER:PLAINTEXT', ...PROTOCOLS].join(),
        }),
  };
  const [server] = read('KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS')?.split(',') ?? [];
  return {
    ...Object.fromEntries(
      Object.entries(defaults).map(([it, value]) => [it, read(`KAFKA_${it}`) ?? value]),
    ),
    BROKER_ID: id,
    ...(usesZookeeper
      ? { ZOOKEEPER_CONNECT: read('ZOOKEEPER_CONNECT') ?? 'localhost:2181' }
      : { NODE_ID: id }),
    // The image formats each controller as the only voter.
    ...(isController &&
      server !== undefined && {
        CONTROLLER_QUORUM_VOTERS: `${id}@${server}`,
        CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: '',
      }),
  };
}
