/** Tests that Odradek's records go only when Kafka's would. The image suite plays the same with Docker. */
import { expect, it } from 'vitest';
import { parseComposeArguments } from '../../../src/containers/docker/compose-arguments.ts';
import type { ProjectContainer } from '../../../src/containers/docker/docker-cli.ts';
import { nextGeneration } from '../../../src/containers/docker/record-generations.ts';
import { broker, plan, ZOOKEEPER } from './planned-project.ts';

const DATA = '/var/lib/kafka/data';
const APACHE = { image: 'apache/kafka:4.0.0' };
const CONFLUENT = { image: 'confluentinc/cp-kafka' };
const running = (script: string): object => ({
  ...CONFLUENT,
  volumes: [`data:${DATA}`],
  command: ['bash', '-c', `${script}; /etc/confluent/docker/run`],
});

it.each<[object, string | undefined]>([
  [APACHE, 'recreation'],
  [{ ...CONFLUENT, environment: { KAFKA_LOG_DIRS: '/tmp/logs' } }, 'recreation'],
  [
    { ...APACHE, volumes: ['data:/tmp/kafka-logs-old', 'data:/tmp/kraft-combined-logs-old'] },
    'recreation',
  ],
  [{ ...CONFLUENT, tmpfs: [DATA] }, 'start'],
  [{ ...APACHE, volumes: [{ type: 'tmpfs', target: '/tmp' }] }, 'start'],
  [running(`echo fresh && rm -rf ${DATA}/*`), 'start'],
  [running(`rm -rf ${DATA} || true`), 'start'],
  ...[
    CONFLUENT,
    { image: 'bitnami/kafka' },
    { image: 'wurstmeister/kafka' },
    { image: 'redpandadata/redpanda' },
    { image: 'debezium/kafka' },
    { ...APACHE, volumes: ['/tmp'] },
    { ...APACHE, volumes: ['config:/mnt/shared/config'] },
    { ...APACHE, environment: { KAFKA_LOG_DIRS: `/tmp/a,${DATA}` } },
    { ...CONFLUENT, tmpfs: ['/var/lib'] },
    { ...CONFLUENT, environment: { KAFKA_LOG_DIRS: 'logs' }, volumes: ['data:/home/appuser/logs'] },
    { ...CONFLUENT, environment: { KAFKA_CFG_LOG_DIRS: '/tmp/a', KAFKA_LOG_DIR: '/tmp/b' } },
    { ...APACHE, command: ['sh', '-c', 'ln -s /a /tmp/kafka-logs; /etc/kafka/docker/run'] },
    running(`rm -rf ${DATA}/lost+found`),
    running(`rm -rf ${DATA}-old /var/lib/kaf`),
    { ...CONFLUENT, tmpfs: [`${DATA}2`, '/var/lib/kafka/dat'] },
    running(`rm -f ${DATA}/*`),
    running(`rm -rf "${DATA}/*"`),
    running(`[ -f ${DATA}/meta.properties ] || rm -rf ${DATA}/*`),
    running(`mkdir /first && rm -rf ${DATA}/*`),
    running(`echo "a; rm -rf ${DATA}/*"`),
    running(`if [ -n "$$RESET" ]; then rm -rf ${DATA}/*; fi`),
  ].map((it): [object, undefined] => [it, undefined]),
])('the broker %j loses its records at: %s', (kafka, expected) => {
  expect(plan({ kafka }).plans[0]!.replacement).toMatchObject({ data: { lostAt: expected } });
});

it('says that it keeps the records that a script may delete', () => {
  const kafka = running(`[ -f /keep ] || rm -rf ${DATA}/*`);
  const wipe = { image: 'busybox', command: 'rm -rf /a/*', volumes: ['data:/a'] };
  const table = plan({ kafka, wipe }).notes('up');
  expect(table).toContain(`keeps its records even if its script deletes ${DATA}`);
  expect(table).toMatch(/^wipe .*its script does not delete Odradek's records/m);
});

it('keeps the records if a later definition mounts a volume in place of a tmpfs', () => {
  const base = { ...CONFLUENT, volumes: [{ type: 'tmpfs', target: DATA }] };
  const files = { 'base.yaml': JSON.stringify({ services: { base } }) };
  const kafka = { extends: { file: 'base.yaml', service: 'base' }, volumes: [`data:${DATA}`] };
  expect(plan({ kafka }, files).plans[0]!.replacement).toMatchObject({
    data: { lostAt: undefined, survivesDown: true },
  });
});

it("keeps the records of brokers with ZooKeeper, because their volumes also hold ZooKeeper's metadata", () => {
  const services = { zookeeper: ZOOKEEPER, a: broker('a', {}, { tmpfs: [DATA] }) };
  expect(plan(services).merged('a').environment.has('ODRADEK_DATA_VOLATILE')).toBe(false);
  expect(plan(services).notes('up')).toContain('keeps its records where Kafka would lose them');
  const kraft = plan({ a: { ...CONFLUENT, tmpfs: [DATA] } });
  expect(kraft.merged('a').environment.get('ODRADEK_DATA_VOLATILE')).toBe('true');
  const cluster = plan({ ...services, b: broker('b') });
  expect(cluster.merged('a').environment.has('ODRADEK_DATA_VOLATILE')).toBe(false);
  expect(cluster.notes('up').match(/^\w+(?= .*keeps its records)/gm)).toEqual(['a']);
});

const OURS: ProjectContainer = {
  ...{ name: 'shop-kafka-1', service: 'kafka', image: 'ours', isOurs: true, isRunning: true },
  replaces: APACHE.image,
  generation: { id: 'old', definition: 'same' },
};
const UNLABELLED = { generation: { id: '', definition: '' } };

it.each<[string, Partial<ProjectContainer>, string | undefined, boolean]>([
  ['up', {}, 'same', false],
  ['up', {}, 'changed', true],
  ['up', {}, undefined, false],
  ['up', UNLABELLED, 'same', false],
  ['up', { ...UNLABELLED, replaces: 'apache/kafka:3.9.0' }, 'same', true],
  ['up --force-recreate', {}, 'same', true],
  ['up --force-recreate=false', {}, 'same', false],
  ['up --force-recreate app', {}, 'same', false],
  ['up --always-recreate-deps app', {}, 'same', true],
  ['up --always-recreate-deps', {}, 'same', false],
  ['up --force-recreate --later-option app', {}, 'same', false],
])(
  '%s beside the container %j with the hash %s discards the records: %s',
  (line, fields, hash, expected) => {
    const container = { ...OURS, ...fields };
    const oneOff = { ...OURS, isOneOff: true, generation: { id: 'other', definition: 'other' } };
    const { id } = nextGeneration(
      plan({ kafka: APACHE }).plans[0]!,
      parseComposeArguments(line.split(' ')),
      [oneOff, container],
      new Map(hash === undefined ? [] : [['kafka', hash]]),
    );
    expect(id !== container.generation!.id).toBe(expected);
  },
);
