// Tests `odradek compose` on projects whose client runs in a container. No image of Kafka exists here, so each must be replaced.
import assert from 'node:assert/strict';
import { symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { Child } from '../../../support/process/child.js';
import { hostExecutable } from '../../../support/release.js';
import { run, temporaryDirectory } from '../../../support/run.js';
import { until } from '../../../support/until.js';
import { postgresPrograms } from '../../connect/servers/install.js';
import { BASE_IMAGE } from '../daemon.js';
import { CLIENT_IMAGE, OLDEST_COMPOSE, Project } from './project.js';

const CONFLUENT = 'confluentinc/cp-kafka:7.4.0';
const TIMEOUT_MS = 120_000;
const healthy = (name) => ({ [name]: { condition: 'service_healthy' } });
const check = (test) => ({ test, interval: '300ms', retries: 400 });

const ZOOKEEPER = {
  image: 'confluentinc/cp-zookeeper:7.4.0',
  environment: { ZOOKEEPER_CLIENT_PORT: 2181 },
  healthcheck: check('zookeeper-shell localhost:2181 ls /'),
};

/** `release` is the directory of `--release`, if any. */
export const wholeProjectCases = (release) => [
  { name: 'odradek compose: a project with its client in a container', run: playProject },
  ...[
    ['three brokers with ZooKeeper', playCluster],
    ['change capture from a PostgreSQL container', playChangeCapture],
    [
      'the profiles of a project that is only named, and commands without effect',
      playSmallCommands,
    ],
    ["Compose's options, exit codes and signals", () => playOptions()],
    ["Compose's options, with the oldest Compose", () => playOptions(OLDEST_COMPOSE)],
    ['a Compose that is too old', refuseOldCompose],
    ['the executable builds the image', () => playExecutable(release)],
  ].map(([name, play]) => ({ name: `odradek compose: ${name}`, run: play, isLong: true })),
];

function broker(name, environment = {}) {
  return {
    image: CONFLUENT,
    depends_on: healthy('zookeeper'),
    environment: {
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${name}:9092`,
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
      ...environment,
    },
    healthcheck: check('echo x | nc localhost 9092'),
  };
}

/** This case comes first, and so builds the image. */
async function playProject() {
  const services = {
    zookeeper: ZOOKEEPER,
    kafka: {
      ...broker('kafka', { KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false' }),
      volumes: ['data:/var/lib/kafka/data'],
    },
    init: {
      image: CONFLUENT,
      // The tool starts before the broker, and must wait for it.
      depends_on: healthy('zookeeper'),
      command: [
        'bash',
        '-c',
        'echo ruok | nc zookeeper 2181 | grep imok && kafka-topics --zookeeper zookeeper:2181 --create --topic orders',
      ],
    },
    app: {
      image: CLIENT_IMAGE,
      depends_on: { ...healthy('kafka'), init: { condition: 'service_completed_successfully' } },
      command: 'kafka:9092 orders 1 first',
    },
  };
  await new Project({ 'compose.yaml': { services, volumes: { data: {} } } }).use(
    async (project) => {
      const output = await project.odradek('up --detach');
      assert.match(output, /^kafka +confluentinc\/cp-kafka:7.4.0 +Odradek: broker, as Kafka 3.4$/m);
      assert.match(
        await run('docker', ['logs', '--follow', `${project.name}-app-1`]),
        /read first$/m,
      );
      await project.odradek('down');
      assert.doesNotMatch(await project.odradek('up --detach --no-deps kafka'), /building/);
      assert.match(
        await project.odradek('run --rm --no-deps app kafka:9092 orders 2 second'),
        /read first,second$/m,
      );
    },
  );
}

async function playExecutable(release) {
  const built = await run('docker', ['image', 'ls', '--quiet', 'odradek.invalid/odradek']);
  for (const id of built.match(/\S+/g) ?? []) await run('docker', ['image', 'rm', '--force', id]);
  const app = { image: CLIENT_IMAGE, profiles: ['tools'] };
  const services = { zookeeper: ZOOKEEPER, kafka: broker('kafka'), app };
  const project = new Project({ 'compose.yaml': { services } });
  await project.withExecutable(await hostExecutable(release)).use(async () => {
    assert.match(await project.odradek('--dry-run up --detach'), /first builds the image/);
    const output = await project.odradek('up --detach --wait');
    assert.match(output, /building the image/);
    assert.doesNotMatch(output, /RECOVERY/);
    assert.match(await project.odradek('run --rm app kafka:9092 orders 1 first'), /read first$/m);
  });
}

async function playCluster() {
  const names = ['kafka-1', 'kafka-2', 'kafka-3'];
  const replicas = {
    KAFKA_DEFAULT_REPLICATION_FACTOR: 3,
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3,
  };
  const brokers = names.map((it, at) => [it, broker(it, { ...replicas, KAFKA_BROKER_ID: at + 1 })]);
  const app = { image: CLIENT_IMAGE, profiles: ['tools'] };
  const services = { zookeeper: ZOOKEEPER, ...Object.fromEntries(brokers), app };
  await new Project({ 'compose.yaml': { services } }).use(async (project) => {
    await project.odradek('up --detach --wait');
    await project.odradek('exec -T kafka-1 cub kafka-ready -b kafka-1:9092 3 100');
    assert.match(await project.odradek('run --rm app kafka-1:9092 orders 1 first'), /read first$/m);
    const topic = await project.odradek(
      'exec -T kafka-2 kafka-topics --zookeeper zookeeper:2181 --describe --topic orders',
    );
    assert.match(topic, /Isr: \d,\d,\d/);
    await project.odradek('stop kafka-1');
    assert.match(
      await project.odradek('run --rm app kafka-2:9092 orders 2 second'),
      /read first,second$/m,
    );
  });
}

/** The database is this machine's PostgreSQL, which the base image mounts. */
export function postgres() {
  const bin = postgresPrograms();
  const server = `${bin}/initdb -A trust -U postgres /tmp/db && echo 'host all all all trust' >>/tmp/db/pg_hba.conf &&
    exec ${bin}/postgres -D /tmp/db -h '*' -k /tmp -c wal_level=logical`;
  const asUser = `echo postgres:x:999:999::/tmp:/bin/sh >>/etc/passwd && exec setpriv --reuid=999 sh -c "${server}"`;
  const directories = new Set(['/usr', bin.startsWith('/usr/') ? '/usr' : dirname(bin)]);
  return {
    service: {
      image: BASE_IMAGE,
      volumes: [...directories].map((it) => `${it}:${it}:ro`),
      command: ['sh', '-c', asUser],
      healthcheck: check(`${bin}/pg_isready -h localhost -U postgres`),
    },
    sql: (text) => [
      'exec',
      '-T',
      'db',
      `${bin}/psql`,
      '-h',
      'localhost',
      '-U',
      'postgres',
      '-c',
      text,
    ],
  };
}

async function playChangeCapture() {
  const { service, sql } = postgres();
  const config = {
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    ...{ 'database.hostname': 'db', 'database.user': 'postgres', 'database.dbname': 'postgres' },
    ...{ 'plugin.name': 'pgoutput', 'topic.prefix': 'shop' },
  };
  const services = {
    zookeeper: ZOOKEEPER,
    kafka: broker('kafka'),
    db: service,
    connect: {
      image: 'quay.io/debezium/connect:2.7',
      environment: {
        ...{ BOOTSTRAP_SERVERS: 'kafka:9092', GROUP_ID: 1, CONFIG_STORAGE_TOPIC: 'configs' },
        ...{ OFFSET_STORAGE_TOPIC: 'offsets', STATUS_STORAGE_TOPIC: 'statuses' },
      },
      healthcheck: check('curl -f localhost:8083/connectors'),
    },
    register: {
      image: CONFLUENT,
      profiles: ['tools'],
      depends_on: healthy('kafka'),
      volumes: ['./shop.json:/shop.json'],
      command: 'curl -fi -H Content-Type:application/json -d @/shop.json connect:8083/connectors',
    },
    app: { image: CLIENT_IMAGE, profiles: ['tools'] },
  };
  await new Project({ 'compose.yaml': { services }, 'shop.json': { name: 'shop', config } }).use(
    async (project) => {
      await project.odradek('up --detach --wait');
      await project.odradek(
        sql("create table orders (city text primary key); insert into orders values ('Oslo')"),
      );
      assert.match(await project.odradek('run --rm register'), /HTTP\/1.1 201/);
      assert.match(
        await project.odradek('run --rm app kafka:9092 shop.public.orders 1'),
        /"Oslo".*"op":"r"/,
      );
      await project.odradek(sql("insert into orders values ('Rome')"));
      assert.match(
        await project.odradek('run --rm app kafka:9092 shop.public.orders 2'),
        /"Rome".*"op":"c"/,
      );
    },
  );
}

async function playOptions(composeVersion) {
  const app = { image: BASE_IMAGE, environment: { CITY: '$CITY', OF: '$COMPOSE_PROJECT_NAME' } };
  const files = {
    'compose.yaml': { services: { kafka: { image: 'bitnami/kafka:3.6' }, app } },
    'compose.override.yaml': { services: { app: { command: 'sleep infinity', init: true } } },
    '.env': 'CITY=Oslo',
    'sub/.env': 'CITY=Rome',
    'other/dev.env': 'CITY=Bern',
  };
  await new Project(files, composeVersion).use(async (project) => {
    const sub = { cwd: join(project.directory, 'sub') };
    const link = join(temporaryDirectory('link'), 'linked');
    symlinkSync(project.directory, link);
    for (const [options, place] of [
      ['', { cwd: link, env: { PWD: link } }],
      [''],
      // The oldest Compose ignores the `.env` of a subfolder, which Odradek applies.
      ...(composeVersion === OLDEST_COMPOSE ? [] : [['', sub]]),
      ['-f ../compose.yaml -p shop ', sub],
      ['--env-file other/dev.env '],
      ['', { env: { COMPOSE_ENV_FILES: 'other/dev.env', COMPOSE_PROJECT_NAME: 'shop' } }],
      ['--project-directory .. ', sub],
      ['-f compose.yaml --project-directory sub '],
    ]) {
      const line = `${options}config app`;
      // Compose's warnings begin with the time.
      const [ours, own] = await Promise.all([
        project.odradek(line, place),
        project.docker(line, place),
      ]);
      assert.equal(ours.replace(/^time=.*\n/gm, ''), own.replace(/^time=.*\n/gm, ''), line);
    }
    // The daemon's proxy refuses every pull.
    await project.odradek('pull --policy always kafka');
    await project.odradek('up --detach --pull=always kafka');
    await project.odradek('exec -T kafka cub kafka-ready -b localhost:9092 1 100');
    const outside = { cwd: dirname(project.directory) };
    assert.match(
      await project.odradek(`-p ${project.name} logs kafka`, outside),
      /serving on [\da-f]{12}:9092/,
    );
    await project.odradek('run --rm app node -e process.exit(7)', { exitCode: 7 });
    const { cwd, env } = project.optionsWith();
    const child = new Child(process.execPath, project.argumentsOf('up'), {
      cwd,
      env: { ...process.env, ...env },
      stdio: 'ignore',
    });
    const running = async () =>
      (await project.docker('ps --services --status running')).match(/\S+/g) ?? [];
    await until('the application to run', TIMEOUT_MS, async () =>
      (await running()).includes('app'),
    );
    assert.notEqual(await child.stop(), 'SIGKILL', 'the command did not exit after SIGTERM');
    assert.deepEqual(await running(), []);
  });
}

async function playSmallCommands() {
  const tools = { image: BASE_IMAGE, command: 'sleep infinity', init: true, profiles: ['tools'] };
  const services = { kafka: { image: 'apache/kafka' }, tools };
  await new Project({ 'compose.yaml': { services } }).use(async (project) => {
    const named = `-p ${project.name}`;
    const labelled = ['--filter', `label=com.docker.compose.project=${project.name}`];
    const offline = { env: { DOCKER_HOST: `unix://${project.directory}/absent.sock` } };
    assert.match(await project.odradek('--env-file /dev/null config', offline), /ODRADEK_LOG_DIR/);
    await project.odradek(`${named} --profile tools up --detach`);
    // Docker Desktop passes the files of this label to Compose.
    const label = '{{index .Config.Labels "com.docker.compose.project.config_files"}}';
    const files = await run('docker', ['inspect', '--format', label, `${project.name}-kafka-1`]);
    const again = files
      .trim()
      .split(',')
      .flatMap((it) => ['-f', it]);
    assert.doesNotMatch(await project.docker([...again, 'up', '--detach']), /Recreate/);
    await project.odradek(`${named} down`);
    assert.equal(await run('docker', ['ps', '--all', '--quiet', ...labelled]), '');
  });
}

async function refuseOldCompose() {
  const project = new Project({
    'compose.yaml': { services: { kafka: { image: 'apache/kafka' } } },
  });
  const bin = temporaryDirectory('bin');
  writeFileSync(join(bin, 'docker'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  writeFileSync(join(bin, 'docker-compose'), '#!/bin/sh\necho 1.29.2\n', { mode: 0o755 });
  const env = { PATH: `${bin}${delimiter}${process.env['PATH']}` };
  assert.match(
    await project.odradek('up', { env, exitCode: 1 }),
    /needs Docker Compose 2.26 or newer, but docker-compose is version 1.29.2.*odradek start --compose/,
  );
}
