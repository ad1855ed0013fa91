// Tests `odradek compose` in place of Debezium's broker image, and of an image that the user has declared.
import assert from 'node:assert/strict';
import { run } from '../../../support/run.js';
import { hasRecord, produce } from './broker-container.js';
import { OLDEST_COMPOSE, Project } from './project.js';
import { buildStubs, STUB_DEBEZIUM } from './stub-kafka.js';
import { postgres } from './whole-projects.js';

const KRAFT = {
  kafka: {
    image: 'quay.io/debezium/kafka:3.5',
    environment: {
      ...{
        CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
        NODE_ID: 4,
        KAFKA_CONTROLLER_QUORUM_VOTERS: '4@kafka:9093',
      },
      KAFKA_LISTENERS: 'PLAINTEXT://kafka:9092,CONTROLLER://kafka:9093',
    },
  },
};
const WITH_ZOOKEEPER = {
  zookeeper: { image: 'quay.io/debezium/zookeeper:2.7' },
  kafka: {
    image: 'quay.io/debezium/kafka:2.7',
    command: 'start',
    environment: { ZOOKEEPER_CONNECT: 'zookeeper:2181' },
  },
};

const UNTAGGED = 'stub.invalid/debezium/kafka';
const WORKER = 'stub.invalid/debezium/connect:2.7';
const untagged = (id, fields) => ({
  image: UNTAGGED,
  environment: { ZOOKEEPER_CONNECT: 'zookeeper:2181', BROKER_ID: id },
  ...fields,
});

export const debeziumCases = [
  ["Debezium's images deliver a changed row", () => captureChange(KRAFT, '4.2')],
  [
    "Debezium's images with ZooKeeper deliver a changed row",
    () => captureChange(WITH_ZOOKEEPER, '3.7'),
  ],
  ["Debezium's broker stays while it has data, until the user switches", keepEarlierData],
  ["Debezium's untagged brokers and its worker with Apicurio keep their images", keepAmbiguous],
  ["Debezium's untagged brokers that have run as Odradek stay, with a warning", warnOfSeparate],
  ["the commands of Debezium's broker image work in run", runImageCommands],
  ['a declared image is replaced, and not built', replaceDeclared],
].map(([name, play]) => ({ name: `odradek compose: ${name}`, run: play }));

async function captureChange(brokers, release) {
  const { service: db, sql } = postgres();
  const connect = {
    image: 'quay.io/debezium/connect:3.5',
    environment: {
      BOOTSTRAP_SERVERS: 'kafka:9092',
      CONFIG_STORAGE_TOPIC: 'configs',
      OFFSET_STORAGE_TOPIC: 'offsets',
      STATUS_STORAGE_TOPIC: 'statuses',
    },
    healthcheck: { test: 'curl -f localhost:8083/connectors', interval: '300ms', retries: 400 },
  };
  const config = {
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    ...{
      'database.hostname': 'db',
      'database.user': 'postgres',
      'database.dbname': 'postgres',
      'topic.prefix': 'shop',
    },
  };
  const register = [
    'curl',
    '-fs',
    '-H',
    'Content-Type:application/json',
    '-d',
    JSON.stringify({ name: 'shop', config }),
  ];
  const consume = (count) =>
    'exec -T kafka /kafka/bin/kafka-console-consumer.sh --bootstrap-server kafka:9092 --topic shop.public.orders ' +
    `--from-beginning --max-messages ${count}`;
  await new Project({ 'compose.yaml': { services: { ...brokers, db, connect } } }).use(
    async (project) => {
      assert.match(
        await project.odradek('up --detach --wait'),
        new RegExp(`Odradek: broker, as Kafka ${release}$`, 'm'),
      );
      await project.odradek(
        sql(
          "create table orders (id int primary key, city text); insert into orders values (1, 'Oslo')",
        ),
      );
      await project.odradek(['exec', '-T', 'connect', ...register, 'localhost:8083/connectors']);
      assert.match(await project.odradek(consume(1)), /"Oslo".*"op":"r"/);
      await project.odradek(sql("update orders set city = 'Rome'"));
      assert.match(await project.odradek(consume(2)), /"Rome".*"op":"u"/);
      assert.doesNotMatch(await project.odradek('logs kafka'), /warning/);
    },
  );
}

async function keepEarlierData() {
  await buildStubs();
  const kafka = {
    image: STUB_DEBEZIUM,
    volumes: ['data:/kafka/data'],
    environment: { KAFKA_LOG_DIRS: '/kafka/data' },
  };
  await new Project({ 'compose.yaml': { services: { kafka }, volumes: { data: {} } } }).use(
    async (project) => {
      const kept =
        /unchanged, because the project has a container or data of that image\n.*to switch kafka/;
      await project.docker('up --detach');
      assert.match(await project.odradek('up --detach'), kept);
      await project.odradek('down');
      assert.match(await project.odradek('create'), kept);
      await project.odradek('down');
      await project.odradek('--replace kafka up --detach');
      await project.odradek('down');
      assert.match(await project.odradek('up --detach'), /Odradek: broker/);
      await project.odradek('down --volumes');
      assert.match(await project.docker('run --rm kafka cat /kafka/data/records'), /^started$/m);
    },
  );
}

async function imagesOf({ name }) {
  const filter = `label=com.docker.compose.project=${name}`;
  const lines = await run('docker', ['ps', '--filter', filter, '--format={{.Image}}']);
  return lines.trim().split('\n').sort();
}

async function buildUntaggedStubs() {
  await buildStubs();
  for (const it of [UNTAGGED, WORKER]) await run('docker', ['tag', STUB_DEBEZIUM, it]);
}

async function keepAmbiguous() {
  await buildUntaggedStubs();
  const environment = {
    BOOTSTRAP_SERVERS: 'kafka:9092',
    CONFIG_STORAGE_TOPIC: 'configs',
    OFFSET_STORAGE_TOPIC: 'offsets',
    ENABLE_APICURIO_CONVERTERS: 'true',
  };
  const services = {
    ...KRAFT,
    a: untagged(1),
    b: untagged(2),
    worker: { image: WORKER, environment },
  };
  await new Project({ 'compose.yaml': { services } }).use(async (project) => {
    for (const commit of [undefined, 'c30f6d4']) {
      // That release does not replace the broker `kafka`, whose image is not here.
      if (commit) await project.released(commit, 'up --detach a b');
      const table = await project.odradek('up --detach');
      assert.match(table, /^worker .*unchanged, because ENABLE_APICURIO_CONVERTERS adds/m);
      assert.match(table, /^b .*unchanged, because it shares a ZooKeeper/m);
      assert.deepEqual((await imagesOf(project)).slice(1), [WORKER, UNTAGGED, UNTAGGED]);
      await project.odradek('down');
    }
  });
}

async function warnOfSeparate() {
  await buildUntaggedStubs();
  const services = { kafka: untagged(1, { volumes: ['data:/kafka/data'] }), other: untagged(2) };
  await new Project({ 'compose.yaml': { services, volumes: { data: {} } } }).use(
    async (project) => {
      await project.released('c2acb79', 'up --detach');
      await produce(project);
      const warning = /warning: kafka, other share a ZooKeeper, but are not one cluster.*\n +(.*)/;
      assert.match(await project.odradek('up --detach'), warning);
      assert.ok(await hasRecord(project));
      await project.odradek('down');
      const [, advice] = warning.exec(await project.odradek('up --detach'));
      assert.ok(await hasRecord(project));
      await project.type(advice);
      assert.deepEqual(await imagesOf(project), [UNTAGGED, UNTAGGED]);
    },
  );
}

async function runImageCommands() {
  await new Project({ 'compose.yaml': { services: WITH_ZOOKEEPER } }).use(async (project) => {
    await project.odradek('up --detach --wait');
    await produce(project);
    const inRun = (line, options) =>
      project.odradek(`run --rm --env KAFKA_BROKER=kafka:9092 kafka ${line}`, options);
    assert.doesNotMatch(await inRun('create-topic -p 3 -c compact loans'), /warning/);
    assert.match(
      await project.odradek(
        'exec -T kafka kafka-topics --bootstrap-server kafka:9092 --describe --topic loans',
      ),
      /PartitionCount: 3.*cleanup.policy=compact/,
    );
    assert.match(await inRun('watch-topic -a -k parcels --max-messages 1'), /^null\tparcel$/m);
    assert.match(await inRun('create-topic', { exitCode: 1 }), /A topic name must be specified/);
    const listed = await project.odradek('run --rm kafka list-topics');
    for (const it of [/^loans\nparcels$/m, /needs --env KAFKA_BROKER=kafka:9092/])
      assert.match(listed, it);
  });
}

async function replaceDeclared() {
  const events = { image: 'team/event-bus:1', build: 'absent' };
  const files = {
    'compose.yaml': { services: { events } },
    '.env': 'ODRADEK_IMAGE_ALIASES=team/event-bus=apache/kafka:3.9',
  };
  for (const version of [undefined, OLDEST_COMPOSE])
    await new Project(files, version).use(async (project) => {
      assert.match(
        await project.odradek('up --detach --build'),
        /^events +team\/event-bus:1 +Odradek: broker, as Kafka 3.9$/m,
      );
      await project.odradek('exec -T events kafka-topics --bootstrap-server events:9092 --list');
      assert.equal(await run('docker', ['images', '--quiet', 'team/event-bus']), '');
    });
}
