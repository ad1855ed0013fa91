// Tests the mounts that hold Kafka's data and also something else, and the services that still reach that data.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../../support/run.js';
import { BASE_IMAGE } from '../daemon.js';
import { hasRecord, produce } from './broker-container.js';
import { buildImage, COMPOSE_RELEASES, OLDEST_COMPOSE, Project } from './project.js';
import { buildStubs, STUB_KAFKA } from './stub-kafka.js';

const FOLDER = '/bitnami/kafka';
const HELPER_IMAGE = 'stub.invalid/busybox';
const PREPARING_SCRIPTS = [
  `mkdir -p ${FOLDER}/data ${FOLDER}/config && chown -R 1001:1001 ${FOLDER}`,
  'chown -R 1001:1001 .',
  `chown -R $$(id -u):$$(id -g) ${FOLDER}`,
  `cd / && chown -R 1001 ${FOLDER.slice(1)}/data ${FOLDER}/config && ls -l ${FOLDER}/config`,
  'for d in data config; do mkdir -p $$d; chmod -R g+w $$d; done',
  'mkdir -p config && cp /server.properties config/ && echo a=1 >> config/server.properties',
  'touch config/new && grep -q partitions config/server.properties',
  'rm -rf ./* && mkdir data config',
];
const ODD_NAMES = ['export-10:00.json', 'a,b=c.csv', '$HOME "x".txt', 'Grüße\u0085\u007f.txt'];

export const mountCases = [
  ["a config, a script and seed data beside Kafka's data", () => playMixedMount()],
  ["files beside Kafka's data, with the oldest Compose", () => playMixedMount(OLDEST_COMPOSE)],
  ["helpers prepare the broker's folder", () => prepareFolder()],
  ...COMPOSE_RELEASES.map((it) => [
    `helpers prepare the broker's folder after ${it}`,
    () => prepareFolder(it),
  ]),
  ["files beside Kafka's data have odd names, and come and go", () => changeFiles()],
  [
    "files beside Kafka's data come and go, with the oldest Compose",
    () => changeFiles(undefined, OLDEST_COMPOSE),
  ],
  ...COMPOSE_RELEASES.map((it) => [
    `files beside Kafka's data come and go after ${it}`,
    () => changeFiles(it),
  ]),
  ["a helper that plain Compose has created does not pass Kafka's data on", replacePlainHelper],
  ['run names a broker that keeps its image', nameKeptBroker],
].map(([name, play]) => ({ name: `odradek compose: ${name}`, run: play }));

async function playMixedMount(composeVersion) {
  const image = 'bitnami/kafka:3.6';
  const services = {
    queue: { image, volumes: ['./queue:/bitnami/kafka'] },
    seed: {
      image,
      profiles: ['tools'],
      depends_on: ['queue'],
      volumes: ['./queue:/scripts'],
      command: 'bash /scripts/seed.sh',
    },
    backup: { image: BASE_IMAGE, volumes: ['./queue/data:/source'], command: 'true' },
  };
  const files = {
    'compose.yaml': { services },
    'queue/config/server.properties': 'num.partitions=6\n',
    'queue/data/meta.properties': 'real',
    'queue/seed/parcels.txt': 'first\n',
    'queue/seed.sh': `set -e
      kafka-console-producer.sh -bootstrap-server queue:9092 -topic parcels </scripts/seed/parcels.txt
      kafka-console-consumer.sh --bootstrap-server queue:9092 --topic parcels --from-beginning --max-messages 1
      kafka-topics.sh --bootstrap-server queue:9092 --describe --topic parcels
      ls -R /scripts; touch /scripts/seed/new; chmod 666 /scripts/seed/parcels.txt || true`,
  };
  await new Project(files, composeVersion).use(async (project) => {
    const table = await project.odradek('up --detach');
    assert.match(table, /^backup .* still mounts Kafka's data at \/source$/m);
    assert.doesNotMatch(table, /odradek: warning/);
    const output = await project.odradek('run --rm seed');
    for (const it of [/^first$/m, /PartitionCount: 6/, /Read-only file system/])
      assert.match(output, it);
    assert.doesNotMatch(output, /meta\.properties/);
    assert.deepEqual(readdirSync(join(project.directory, 'queue/seed')), ['parcels.txt']);
    assert.doesNotMatch(await project.odradek('exec -T queue ls -R /bitnami'), /meta\.properties/);
    assert.equal(
      readFileSync(join(project.directory, 'queue/data/meta.properties'), 'utf8'),
      'real',
    );
  });
}

/** Each helper runs one script. With `commit`, that release has created the containers. */
async function prepareFolder(commit) {
  await buildImage(HELPER_IMAGE, { 'server.properties': import.meta.filename }, '');
  const volumes = [`./queue:${FOLDER}`];
  const helpers = PREPARING_SCRIPTS.map((script, at) => [
    `prepare-${at}`,
    { image: HELPER_IMAGE, working_dir: FOLDER, volumes, command: ['sh', '-ec', script] },
  ]);
  const completed = helpers.map(([name]) => [
    name,
    { condition: 'service_completed_successfully' },
  ]);
  const kafka = { image: 'bitnami/kafka:3.6', volumes, depends_on: Object.fromEntries(completed) };
  const files = {
    'compose.yaml': { services: { kafka, ...Object.fromEntries(helpers) } },
    'queue/config/server.properties': 'num.partitions=6\n',
    'queue/data/meta.properties': 'real',
    // The last release cannot create its containers with this name.
    ...(commit ? {} : { 'queue/backup-10:00/a': '' }),
  };
  await new Project(files).use(async (project) => {
    const stateOfHost = () =>
      readdirSync(join(project.directory, 'queue'), { recursive: true }).map((name) => {
        const { uid, mode, size } = statSync(join(project.directory, 'queue', name));
        return { name, uid, mode, size };
      });
    const before = stateOfHost();
    if (commit) await project.released(commit, 'create');
    assert.doesNotMatch(await project.odradek('up --detach'), /odradek: warning/);
    await produce(project);
    assert.ok(await hasRecord(project));
    assert.deepEqual(stateOfHost(), before);
  });
}

async function replacePlainHelper() {
  await buildStubs();
  await buildImage(HELPER_IMAGE, { 'server.properties': import.meta.filename }, '');
  for (const [source, line] of [
    ['./data', 'up --detach'],
    ['data', 'up --detach'],
    ['data', 'start wipe'],
  ]) {
    const services = {
      wipe: { image: HELPER_IMAGE, volumes: [`${source}:/a`], command: 'sh -c "rm -rf /a/*"' },
      kafka: { image: STUB_KAFKA, volumes: [`${source}:/var/lib/kafka/data`] },
    };
    await new Project({ 'compose.yaml': { services, volumes: { data: {} } } }).use(
      async (project) => {
        await project.docker('create wipe');
        await project.docker('run --rm kafka touch /var/lib/kafka/data/real');
        await project.odradek(line);
        await run('docker', ['wait', `${project.name}-wipe-1`]);
        assert.match(
          await project.docker('run --rm kafka ls /var/lib/kafka/data'),
          /^real$/m,
          line,
        );
      },
    );
  }
}

/** With `commit`, that release has created the container. */
async function changeFiles(commit, composeVersion) {
  const kafka = {
    image: 'apache/kafka:3.9.0',
    environment: { KAFKA_LOG_DIRS: '/data/kafka' },
    volumes: ['./data:/data'],
  };
  const files = { 'compose.yaml': { services: { kafka } }, 'data/kafka/meta.properties': 'real' };
  await new Project(files, composeVersion).use(async (project) => {
    const path = join(project.directory, 'data/parcels.csv');
    project.write({ 'data/parcels.csv': 'first' });
    await project.released(commit, 'up --detach');
    await produce(project);
    for (const line of ['start', 'restart', 'up --detach --no-recreate', 'up --detach']) {
      if (line !== 'restart') await project.odradek('stop');
      rmSync(path);
      await project.odradek(line);
      assert.ok(!existsSync(path), line);
      assert.ok(await hasRecord(project), line);
      project.write({ 'data/parcels.csv': 'first' });
      await project.odradek('up --detach');
    }
    // A container without a stale mount is only started.
    await project.odradek('stop');
    assert.doesNotMatch(await project.odradek('start'), /odradek:|Recreate/);
    project.write(Object.fromEntries(ODD_NAMES.map((it) => [`data/${it}`, `<${it}>`])));
    await project.odradek('up --detach');
    assert.ok(await hasRecord(project));
    const shown = await project.odradek([
      'exec',
      '-T',
      'kafka',
      'cat',
      ...ODD_NAMES.map((it) => `/data/${it}`),
    ]);
    assert.ok(shown.includes(ODD_NAMES.map((it) => `<${it}>`).join('')), shown);
  });
}

async function nameKeptBroker() {
  await buildStubs();
  const services = {
    queue: { image: STUB_KAFKA, volumes: ['./server.properties:/etc/kafka/server.properties'] },
    shop: { image: BASE_IMAGE, depends_on: ['queue'] },
  };
  await new Project({ 'compose.yaml': { services }, 'server.properties': '' }).use(
    async (project) => {
      assert.match(
        await project.odradek('run --rm shop true'),
        /^odradek: queue runs real Kafka, because it has its own \/etc\/kafka\/server.properties$/m,
      );
    },
  );
}
