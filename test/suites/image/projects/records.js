// Tests that Odradek's records go when Kafka's would, and survive everything else, above all a new version of Odradek.
import assert from 'node:assert/strict';
import { buildNextVersion, hasRecord, NEXT_VERSION, produce } from './broker-container.js';
import { OLDEST_COMPOSE, Project } from './project.js';

const DATA = '/var/lib/kafka/data';
const CONFLUENT = 'confluentinc/cp-kafka:7.6.0';
const RUN = '/etc/confluent/docker/run';
const IN_LAYER = { image: 'apache/kafka:4.0.0', environment: { KAFKA_LOG_DIRS: '/tmp/logs' } };
const WIPED = {
  image: CONFLUENT,
  volumes: [`data:${DATA}`],
  command: ['bash', '-c', `rm -rf ${DATA}/* && ${RUN}`],
};
const ZOOKEEPER = {
  image: 'confluentinc/cp-zookeeper:7.6.0',
  environment: { ZOOKEEPER_CLIENT_PORT: 2181 },
};
const WITH_ZOOKEEPER = {
  KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
  KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092',
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
};
const [UP, UPGRADE] = ['up -d', `--image ${NEXT_VERSION} up -d`];

/** Each step is a command, or a change of the service that `up` then applies, and whether the record survives it. */
const HISTORIES = [
  [
    "in the container's layer",
    IN_LAYER,
    [
      [UP, true],
      ['restart', true],
      [UPGRADE, true],
      ['--short-waits up -d', true],
      ['--dry-run up -d --force-recreate', true],
      ['up -d --force-recreate', false],
      [UP, true],
      [UPGRADE, true],
      [{ image: 'apache/kafka:3.7.0' }, false],
      [{ hostname: 'other' }, false],
    ],
  ],
  [
    "in the container's layer, with the oldest Compose",
    IN_LAYER,
    [
      [UPGRADE, true],
      [{ hostname: 'other' }, false],
    ],
    OLDEST_COMPOSE,
  ],
  [
    'in an anonymous volume',
    { image: CONFLUENT },
    [
      ['up -d --force-recreate', true],
      [{ image: 'confluentinc/cp-kafka:7.7.0' }, true],
    ],
  ],
  [
    'in a tmpfs',
    { image: CONFLUENT, tmpfs: [DATA] },
    [
      [UPGRADE, true],
      ['restart', false],
    ],
  ],
  [
    'in a directory that the script empties',
    WIPED,
    [
      [UP, true],
      ['restart', false],
      [UPGRADE, true],
      ['down', false],
    ],
  ],
  [
    'in a directory that the script empties only if it is unformatted',
    {
      ...WIPED,
      command: ['bash', '-c', `[ -f ${DATA}/meta.properties ] || rm -rf ${DATA}/*; ${RUN}`],
    },
    [
      ['restart', true],
      ['down', true],
      ['down -v', false],
    ],
  ],
  [
    'in a relative directory',
    {
      image: CONFLUENT,
      environment: { KAFKA_LOG_DIRS: 'logs' },
      volumes: ['data:/home/appuser/logs'],
    },
    [
      ['up -d --force-recreate', true],
      ['down', true],
    ],
  ],
  [
    'in a tmpfs, with its topics in ZooKeeper',
    { image: CONFLUENT, tmpfs: [DATA], environment: WITH_ZOOKEEPER, depends_on: ['zookeeper'] },
    [
      ['restart kafka', true],
      ['up -d --force-recreate', true],
    ],
  ],
  ['in a bind mount', { image: CONFLUENT, volumes: [`./data:${DATA}`] }, [['down -v', true]]],
];

export const recordCases = [
  ...HISTORIES.map(([where, ...history]) => [
    `records that Kafka would keep ${where}`,
    () => playHistory(...history),
  ]),
  ['an older tag names what is wrong with the records', refuseOlderTag],
].map(([name, play]) => ({ name: `odradek compose: ${name}`, run: play }));

const fileWith = (kafka) => ({
  services: { kafka, ...(kafka.depends_on && { zookeeper: ZOOKEEPER }) },
  volumes: { data: {} },
});

async function playHistory(first, steps, composeVersion) {
  let kafka = first;
  await new Project({ 'compose.yaml': fileWith(kafka) }, composeVersion).use(async (project) => {
    await project.odradek(UP);
    await buildNextVersion(project);
    await produce(project);
    for (const [step, survives] of steps) {
      if (typeof step === 'string') await project.odradek(step);
      else kafka = { ...kafka, ...step };
      project.write({ 'compose.yaml': fileWith(kafka) });
      if (typeof step !== 'string' || step.startsWith('down')) await project.odradek(UP);
      assert.equal(await hasRecord(project), survives, JSON.stringify(step));
      if (!survives) await produce(project);
    }
  });
}

async function refuseOlderTag() {
  const file = fileWith({ image: 'confluentinc/cp-kafka:$TAG' });
  await new Project({ 'compose.yaml': file, '.env': 'TAG=8.0.0' }).use(async (project) => {
    await project.odradek(UP);
    await produce(project);
    assert.match(
      await project.odradek('up --exit-code-from kafka', { env: { TAG: '7.7.0' }, exitCode: 1 }),
      /the records are newer than confluentinc\/cp-kafka:7.7.0. Go back to the earlier tag/,
    );
    await project.odradek(UP);
    assert.ok(await hasRecord(project));
  });
}
