import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { sourceOf } from '../../../src/containers/docker/kafka-data.ts';
import { broker, plan, ZOOKEEPER } from './planned-project.ts';

const CONFLUENT = 'confluentinc/cp-kafka';

it.each([
  [CONFLUENT, 'data:/var/lib/kafka/data', {}, true],
  [CONFLUENT, './data:/var/lib/kafka/data/', {}, true],
  [CONFLUENT, '/var/lib/kafka/data', {}, false],
  // The image's own volume hides the directory `data` of this one.
  [CONFLUENT, 'data:/var/lib/kafka', {}, false],
  [CONFLUENT, 'data:/mnt', { KAFKA_LOG_DIRS: '/a, /mnt/logs' }, true],
  [CONFLUENT, 'data:/meta', { KAFKA_METADATA_LOG_DIR: '/meta' }, true],
  ['apache/kafka', 'data:/var/lib/kafka/data', {}, false],
  ['apache/kafka', 'data:/tmp/kraft-combined-logs', {}, true],
  ['bitnami/kafka', 'data:/bitnami', {}, true],
  ['wurstmeister/kafka', './data:/kafka', {}, false],
  ['redpandadata/redpanda', 'data:/var/lib/redpanda/data', {}, true],
])(
  'in place of %s with %s and %j, hides the data, and survives down: %s',
  (image, volume, environment, survives) => {
    const { mounts, environment: variables } = plan({
      kafka: { image, environment, volumes: [volume] },
    }).merged('kafka');
    const sources = [...mounts].flatMap(([target, it]) =>
      sourceOf(it) ? [[target, sourceOf(it)]] : [],
    );
    expect(sources).toEqual(survives ? [['/var/lib/odradek', 'odradek-kafka']] : []);
    expect(variables.get('ODRADEK_LOG_DIR')).toBe('/var/lib/odradek/data');
  },
);

it('hides a data directory that only a mounted properties file names', () => {
  const kafka = {
    image: 'apache/kafka',
    volumes: ['./config:/mnt/shared/config', 'data:/records'],
  };
  const { mounts } = plan({ kafka }, { 'config/server.properties': 'log.dirs=/records/a' }).merged(
    'kafka',
  );
  expect(sourceOf(mounts.get('/records'))).toBe('');
  expect(sourceOf(mounts.get('/mnt/shared/config'))).toMatch(/config$/);
});

it('writes the target of a mount as the file does, because Compose would otherwise keep both', () => {
  const volumes = [{ type: 'volume', source: 'data', target: '/var/lib/kafka/data/' }];
  expect(
    parse(plan({ kafka: { image: CONFLUENT, volumes } }).textFor(false)).services.kafka.volumes,
  ).toEqual([
    { type: 'tmpfs', target: '/var/lib/kafka/data/' },
    { type: 'volume', source: 'odradek-kafka', target: '/var/lib/odradek' },
  ]);
});

const SHARING = {
  zookeeper: { ...ZOOKEEPER, volumes: ['zk:/var/lib/zookeeper/data'] },
  kafka: broker(
    'kafka',
    { SECRET: 'hunter2' },
    { volumes: ['data:/var/lib/kafka/data', 'certs:/etc/kafka/secrets'] },
  ),
  wipe: { image: 'busybox', command: 'rm -r /data/a', volumes: ['data:/data', 'certs:/certs'] },
  db: { image: 'postgres', volumes: ['rows:/var/lib/postgresql'] },
};

it("hides Kafka's data from a helper container, and leaves every other mount", () => {
  const { merged } = plan(SHARING);
  const sources = (name: string): string[] =>
    [...merged(name).mounts.values()].map(sourceOf).filter(Boolean);
  expect(Object.keys(SHARING).map(sources)).toEqual([
    [],
    ['certs', 'odradek-kafka'],
    ['certs'],
    ['rows'],
  ]);
});

it('hides the data from a helper that mounts a directory above it or inside it', () => {
  const volumes = ['./data:/all', './data/kafka/orders-0:/one', './data/kafka-ui:/ui'];
  const { textFor } = plan(
    {
      // Docker would create the mount point of a directory that does not exist in the project.
      zookeeper: { ...ZOOKEEPER, volumes: ['./data/absent:/var/lib/zookeeper/data'] },
      kafka: broker('kafka', {}, { volumes: ['./data/kafka:/var/lib/kafka/data'] }),
      wipe: { image: 'busybox', command: 'rm -r /all/kafka/orders-0', volumes },
    },
    { 'data/kafka/orders-0/0.log': '' },
  );
  expect(parse(textFor(false)).services.wipe?.volumes).toEqual([
    { type: 'tmpfs', target: '/all/kafka' },
    { type: 'tmpfs', target: '/one' },
  ]);
});

it("takes Kafka's and ZooKeeper's volumes from those that down may delete", () => {
  const { textFor } = plan(SHARING);
  expect(textFor(true).match(/\w+(?=": !override \{external: true\})/g)).toEqual(['zk', 'data']);
  expect(textFor(false)).not.toContain('external');
});

it('also takes the data volumes of a broker that it does not recognize, and of a data container', () => {
  const { textFor } = plan({
    queue: { build: '.', volumes: ['a:/bitnami/kafka', 'scripts:/opt/kafka-scripts'] },
    events: { image: 'acme/events', environment: { KAFKA_LOG_DIRS: '/b/c' }, volumes: ['b:/b'] },
    store: { image: 'busybox', volumes: ['c:/var/lib/zookeeper/data'] },
    bus: { image: 'acme/bus', environment: { KAFKA_LOG_DIRS: './logs' }, volumes: ['d:/app/logs'] },
    db: { image: 'bitnami/postgresql', volumes: ['rows:/bitnami'] },
  });
  expect(textFor(true).match(/\w+(?=": !override)/g)).toEqual(['a', 'b', 'c', 'd']);
});

it.each([
  [
    'a set-up container that keeps its image',
    { image: CONFLUENT, command: 'zookeeper-shell' },
    true,
  ],
  ['a replaced set-up container', { image: CONFLUENT, command: 'kafka-topics --list' }, false],
  ['a Connect worker', { build: '.', environment: { CONNECT_GROUP_ID: 'workers' } }, false],
  ["Odradek's own image", { image: 'odradek' }, false],
])("decides whether down keeps a volume at Kafka's path in %s", (_, service, isKept) => {
  const { textFor } = plan({
    kafka: { image: CONFLUENT },
    connect: { ...service, depends_on: ['kafka'], volumes: ['data:/var/lib/kafka/data'] },
  });
  expect(textFor(true).includes('"data": !override {external: true}')).toBe(isKept);
});

it("does not take a helper's anonymous volume for the broker's", () => {
  const { textFor } = plan({
    kafka: { image: CONFLUENT, volumes: ['/var/lib/kafka/data'] },
    helper: { image: 'busybox', command: 'ls /cache', volumes: ['/cache'] },
  });
  expect(parse(textFor(false)).services.helper?.volumes).toBeUndefined();
});

it("repeats no secret, and applies --pull only to the file's own images", () => {
  const text = plan(SHARING).textFor(false, 'always');
  expect(text).not.toContain('hunter2');
  expect(parse(text).services).toMatchObject({
    kafka: { pull_policy: 'never', platform: 'linux/arm64' },
    db: { pull_policy: 'always' },
  });
});
