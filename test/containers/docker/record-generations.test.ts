/** Tests that Odradek's records go only when Kafka's would. The image suite plays the same with Docker. */
import { expect, it } from 'vitest';
import { parseComposeArguments } from '../../../src/containers/docker/compose-arguments.ts';
import { type Definition, NO_DEFINITION } from '../../../src/containers/docker/container-labels.ts';
import type { ProjectContainer } from '../../../src/containers/docker/docker-cli.ts';
import {
  definitionOf,
  hasGenerations,
  nextGeneration,
} from '../../../src/containers/docker/record-generations.ts';
import { broker, plan, ZOOKEEPER } from './planned-project.ts';

const DATA = '/var/lib/kafka/data';
const APACHE = { image: 'apache/kafka:4.0.0' };
const CONFLUENT = { image: 'confluentinc/cp-kafka' };
const running = (script: string, environment: object = {}): object => ({
  ...CONFLUENT,
  environment,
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
  [running(`echo "$$(date) ***"; export D=${DATA}; rm -rf "$$D"/*`), 'start'],
  ...[
    CONFLUENT,
    { image: 'bitnami/kafka' },
    { image: 'wurstmeister/kafka' },
    { image: 'redpandadata/redpanda' },
    { image: 'debezium/kafka' },
    { ...APACHE, volumes: ['/tmp'] },
    { ...APACHE, volumes: ['config:/mnt/shared/config'] },
    { ...APACHE, volumes: ['config:/mnt/shared'] },
    { ...APACHE, volumes: ['./server.properties:/mnt/shared/config/server.properties'] },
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
    running(`rm -rf "${DATA} old"`),
    running(`export KAFKA_LOG_DIRS=/tmp/a; rm -rf $$KAFKA_LOG_DIRS`, { KAFKA_LOG_DIRS: DATA }),
    running(`rm -rf '$$D'`, { D: DATA }),
    running(`rm -rf $\${D:-${DATA}}`),
    running(`rm -rf ${DATA}/\\*`),
    running(`rm -rf ${DATA}/*; echo "unclosed`),
    running(`if [ -n "$$RESET" ]; then rm -rf ${DATA}/*; fi`),
  ].map((it): [object, undefined] => [it, undefined]),
])('the broker %j loses its records at: %s', (kafka, expected) => {
  expect(plan({ kafka }).plans[0]!.replacement).toMatchObject({ data: { lostAt: expected } });
});

it("keeps the records of a company's own image, which may put them elsewhere", () => {
  const files = { '.env': 'ODRADEK_IMAGE_ALIASES=team/bus=apache/kafka:4.0.0' };
  const { replacement } = plan({ kafka: { image: 'team/bus' } }, files).plans[0]!;
  expect(replacement).toMatchObject({ data: { lostAt: undefined } });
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

const SAME = { hash: 'same', composeVersion: '5.5.1', source: 'same' };
const CHANGED = { ...SAME, hash: 'changed', source: 'changed' };
const OURS: ProjectContainer = {
  name: 'shop-kafka-1',
  service: 'kafka',
  image: 'ours',
  isOurs: true,
  isRunning: true,
  generation: { id: 'old', definition: SAME },
};
const UNLABELLED = { generation: { id: '', definition: NO_DEFINITION } };
/** The release before the label for the source had only Compose's hash. */
const HASH_ONLY = { generation: { id: 'old', definition: { ...NO_DEFINITION, hash: 'same' } } };

type Outcome = 'keeps' | 'keeps, and says so' | 'discards, and says so' | 'discards';

function outcomeOf(
  kafka: { image: string },
  line: string,
  fields: Partial<ProjectContainer>,
  definition: Definition | undefined,
): Outcome {
  const container = { ...OURS, replaces: kafka.image, ...fields };
  const oneOff = { ...OURS, isOneOff: true, generation: { id: 'other', definition: CHANGED } };
  const { generation, notice } = nextGeneration(
    plan({ kafka }).plans[0]!,
    parseComposeArguments(line.split(' ')),
    [oneOff, container],
    definition,
  );
  const verb = generation.id === container.generation!.id ? 'keeps' : 'discards';
  if (notice === undefined) return verb;
  expect(notice).toMatch(verb === 'keeps' ? /^keeps its records/ : /^loses its records/);
  return `${verb}, and says so`;
}

it.each<[string, Partial<ProjectContainer>, Definition | undefined, Outcome]>([
  ['up', {}, SAME, 'keeps'],
  ['up', {}, CHANGED, 'discards, and says so'],
  ['run app', {}, CHANGED, 'discards, and says so'],
  ['up', {}, undefined, 'keeps'],
  ['up', {}, { ...SAME, source: 'reformatted' }, 'keeps'],
  ['up', {}, { ...SAME, hash: 'of another build with the same version' }, 'keeps'],
  ['up', {}, { ...SAME, hash: 'of another version', composeVersion: '6.0.0' }, 'keeps'],
  ['up', {}, { ...CHANGED, composeVersion: '6.0.0' }, 'keeps, and says so'],
  ['up', HASH_ONLY, SAME, 'keeps'],
  ['up', HASH_ONLY, CHANGED, 'keeps, and says so'],
  ['up', { ...HASH_ONLY, replaces: 'apache/kafka:3.9.0' }, CHANGED, 'discards, and says so'],
  ['up', UNLABELLED, SAME, 'keeps'],
  ['up', { ...UNLABELLED, replaces: 'apache/kafka:3.9.0' }, SAME, 'discards, and says so'],
  ['up --force-recreate', {}, SAME, 'discards, and says so'],
  ['up --force-recreate=false', {}, SAME, 'keeps'],
  ['up --force-recreate app', {}, SAME, 'keeps'],
  ['up --always-recreate-deps app', {}, SAME, 'discards, and says so'],
  ['up --always-recreate-deps', {}, SAME, 'keeps'],
  ['up --force-recreate --later-option app', {}, SAME, 'keeps'],
])(
  "for data in the container's layer, %s beside the container %j with the definition %j %s",
  (line, fields, definition, expected) => {
    expect(outcomeOf(APACHE, line, fields, definition)).toBe(expected);
  },
);

it.each<[string, Partial<ProjectContainer>, Definition, Outcome]>([
  ['up', {}, CHANGED, 'keeps'],
  ['up --force-recreate', {}, SAME, 'keeps'],
  ['run app', {}, SAME, 'keeps'],
  ['run app', UNLABELLED, SAME, 'keeps'],
  ['run app', {}, CHANGED, 'discards, and says so'],
  ['up -V app', {}, SAME, 'keeps'],
  ['up -V app', {}, CHANGED, 'discards, and says so'],
  ['scale app=2', {}, CHANGED, 'discards, and says so'],
])(
  'for data in an anonymous volume, %s beside the container %j with the definition %j %s',
  (line, fields, definition, expected) => {
    expect(outcomeOf(CONFLUENT, line, fields, definition)).toBe(expected);
  },
);

it('gives no generation to a broker with a named volume or with ZooKeeper', () => {
  const named = { ...CONFLUENT, volumes: [`data:${DATA}`] };
  const { plans } = plan({ zookeeper: ZOOKEEPER, old: broker('old'), named, kafka: CONFLUENT });
  expect(plans.filter(hasGenerations).map(({ name }) => name)).toEqual(['kafka']);
});

it("hashes every field and variable of a service's source, and nothing of another service", () => {
  const sourceOf = (fields: object, variables = 'A=1', app = {}) => {
    const services = { kafka: { ...APACHE, env_file: 'a.env', ...fields }, app };
    return definitionOf(plan(services, { 'a.env': variables }).project, 'kafka', '', '').source;
  };
  expect(sourceOf({}, 'A=1\n# A comment', { image: 'other' })).toBe(sourceOf({}));
  const others = [sourceOf({ mem_limit: '1g' }), sourceOf({ labels: ['a'] }), sourceOf({}, 'A=2')];
  expect(new Set([sourceOf({}), ...others]).size).toBe(4);
});
