// Tests `odradek compose` in place of Debezium's broker image, and of an image that the user has declared.
import assert from 'node:assert/strict';
import { run } from '../../../support/run.js';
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

export const debeziumCases = [
  ["Debezium's images deliver a changed row", () => captureChange(KRAFT, '4.2')],
  [
    "Debezium's images with ZooKeeper deliver a changed row",
    () => captureChange(WITH_ZOOKEEPER, '3.7'),
  ],
  ["Debezium's broker stays while it has data, until the user switches", keepEarlierData],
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
