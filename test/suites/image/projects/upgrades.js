// Tests that no command empties a broker because Odradek, its options, Compose or the container's user has changed.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '../../../support/process/child.js';
import { BASE_IMAGE } from '../daemon.js';
import {
  buildNextVersion,
  hasRecord,
  inBroker,
  inspectBroker,
  NEXT_VERSION,
  produce,
} from './broker-container.js';
import { COMPOSE_RELEASES, CURRENT_COMPOSE, OLDEST_COMPOSE, Project } from './project.js';
import { buildStubs, STUB_KAFKA } from './stub-kafka.js';

/** This release leaves an `env_file` out of `config --hash`, and hashes such a service differently for `scale`. */
const EARLIER_COMPOSE = '5.1.4';
const IN_VOLUME = { image: 'confluentinc/cp-kafka:7.6.0' };
const IN_LAYER = { image: 'apache/kafka:3.9.0' };
const BITNAMI = { image: 'bitnami/kafka:3.6' };
const IDLE = { image: BASE_IMAGE, command: 'sleep infinity', stop_signal: 'SIGKILL' };
const STARTS = [undefined, ...COMPOSE_RELEASES];
const UP = 'up --detach';
/** Every command of Compose that can recreate a container, and whether it leaves the broker stopped. */
const RECREATING = [
  ['run --rm tests'],
  ['scale app=2'],
  ['scale --no-deps kafka=1'],
  [UP],
  [`${UP} app`],
  [`${UP} --renew-anon-volumes app`],
  [`${UP} --scale app=1`],
  ['create', true],
  ['up --no-start', true],
  ['watch'],
];

const after = (commit) => (commit ? `, after ${commit}` : '');

export const upgradeCases = [
  ...[CURRENT_COMPOSE, EARLIER_COMPOSE, OLDEST_COMPOSE].map((it) => [
    `every command that recreates a container keeps the records, with Compose ${it}`,
    () => playEveryCommand(it),
  ]),
  ...COMPOSE_RELEASES.map((it) => [
    `up, run and scale keep the records of ${it}`,
    () => takeOver(it),
  ]),
  ['run keeps its streams and its exit code, and starts only its dependencies', keepMeaningOfRun],
  ...[CURRENT_COMPOSE, OLDEST_COMPOSE].map((it) => [
    `run leaves a broker running that it may not need, with Compose ${it}`,
    () => keepRunning(it),
  ]),
  ['a command that drops the volume of the records says so', announceLosses],
  ['run after a change to the service discards the records, and says so', discardInRun],
  ...STARTS.flatMap((it) => [
    [`another version of Compose keeps the records${after(it)}`, () => switchCompose(it)],
    [`the broker starts with an image that has another user${after(it)}`, () => switchImage(it)],
    [`a named volume keeps its records for another user${after(it)}`, () => switchUser(it)],
  ]),
  ['after an upgrade, a broker gets its own image only if the user asks', refuseSwitch],
  ['another node id names the way to keep the records', adviseNodeId],
  ['a second broker of another user does not take the records of a running one', refuseSecondUser],
].map(([name, play]) => ({ name: `odradek compose: ${name}`, run: play }));

/** The broker depends on another service and has an `env_file`, because releases of Compose hash both differently. */
function filesWith(broker) {
  const watch = [{ action: 'sync', path: './source', target: '/tmp' }];
  const services = {
    first: IDLE,
    kafka: { ...broker, env_file: 'kafka.env', depends_on: ['first'] },
    app: { ...IDLE, image: undefined, build: 'source', depends_on: ['kafka'], develop: { watch } },
    tests: { image: BASE_IMAGE, command: 'true', profiles: ['tests'], depends_on: ['kafka'] },
  };
  return {
    'compose.yaml': { services, volumes: { data: {} } },
    'kafka.env': 'KAFKA_NUM_PARTITIONS=1\n',
    'source/Dockerfile': `FROM ${BASE_IMAGE}\n`,
  };
}

/** Runs `work` beside a broker with one record, which `commit` has started. */
function withRecord(broker, { commit, composeVersion }, work) {
  return new Project(filesWith(broker), composeVersion).use(async (project) => {
    await project.released(commit, UP);
    await produce(project);
    await work(project);
  });
}

const containerId = (project) => inspectBroker(project, '{{.Id}}');

async function playEveryCommand(composeVersion) {
  for (const broker of composeVersion === CURRENT_COMPOSE ? [IN_VOLUME, IN_LAYER] : [IN_VOLUME])
    await withRecord(broker, { composeVersion }, async (project) => {
      await buildNextVersion(project);
      // Each command has another image or another option than the one before, or both.
      const options = [
        `--image ${NEXT_VERSION} `,
        '--short-waits ',
        '',
        `--image ${NEXT_VERSION} --short-waits `,
      ];
      for (const [at, [command, staysStopped]] of RECREATING.entries()) {
        const line = options[at % options.length] + command;
        const before = await containerId(project);
        if (command === 'watch') await watch(project, line);
        else assert.doesNotMatch(await project.odradek(line), /its records/, line);
        if (staysStopped) await project.odradek('start');
        assert.notEqual(await containerId(project), before, line);
        assert.ok(await hasRecord(project), line);
      }
      await project.odradek(`--short-waits ${UP} --force-recreate`);
      assert.equal(await hasRecord(project), broker === IN_VOLUME);
      await produce(project);
      assert.match(await project.odradek(`${UP} --renew-anon-volumes`), /kafka loses its records/);
      assert.equal(await hasRecord(project), false);
      await produce(project);
      await project.odradek('down');
      await project.odradek('run --rm tests');
      assert.equal(await hasRecord(project), false);
    });
}

async function watch(project, line) {
  const env = { ...process.env, ...project.env };
  const child = new Child(process.execPath, project.argumentsOf(line), {
    cwd: project.directory,
    env,
  });
  try {
    await child.printed(/watch(?:ing| enabled| configuration)/i);
  } finally {
    await child.stop();
  }
  await project.odradek('start');
}

async function takeOver(commit) {
  const wiped = {
    ...IN_VOLUME,
    command: ['bash', '-c', 'rm -rf /var/lib/kafka/data/*; /etc/confluent/docker/run'],
  };
  const all = [UP, 'run --rm tests', 'scale app=2'];
  for (const [broker, lines] of [
    [IN_VOLUME, all],
    [IN_LAYER, all],
    [wiped, [UP]],
  ])
    for (const line of lines)
      await withRecord(broker, { commit }, async (project) => {
        for (const it of [line, UP, `--short-waits ${line}`]) {
          assert.doesNotMatch(await project.odradek(it), /its records/, it);
          assert.ok(await hasRecord(project), `${it} for ${JSON.stringify(broker)}`);
        }
      });
}

async function keepMeaningOfRun() {
  await withRecord(IN_VOLUME, {}, async (project) => {
    const before = await containerId(project);
    await project.odradek('--short-waits run --rm --no-deps tests');
    await project.odradek('--short-waits run --rm kafka true');
    await project.odradek('--short-waits run --rm absent', { exitCode: 1 });
    // Compose may refuse `run` itself in this mode.
    const dry = await project.type(
      'odradek compose --short-waits --dry-run run --rm tests || true',
    );
    assert.match(dry, /kafka-1 +Recreate/);
    await project.odradek('run --rm tests');
    assert.equal(await containerId(project), before);
    await project.odradek('--short-waits run --typo tests', { exitCode: 1 });
    assert.ok(await hasRecord(project));
    await project.odradek('stop');
    const line = "echo input | odradek compose run --rm -T tests sh -c 'cat; exit 7' 2>/dev/null";
    assert.equal(await project.type(line, { exitCode: 7 }), 'input\n');
    assert.deepEqual((await project.odradek('ps --services')).trim().split('\n'), [
      'first',
      'kafka',
    ]);
    assert.ok(await hasRecord(project));
  });
}

async function keepRunning(composeVersion) {
  const optional = { condition: 'service_started', required: false };
  const client = (fields) => ({
    image: BASE_IMAGE,
    command: 'true',
    profiles: ['tests'],
    ...fields,
  });
  const fileWith = (fields) => ({
    services: {
      kafka: { ...IN_VOLUME, depends_on: { extra: optional }, ...fields },
      extra: { ...IDLE, profiles: ['optional'] },
      absent: client({ image: 'odradek.invalid/absent', pull_policy: 'never' }),
      optional: client({ depends_on: { kafka: optional }, profiles: ['optional'] }),
      failing: client({ depends_on: ['kafka', 'absent'] }),
      sharing: client({ pid: 'service:kafka' }),
    },
  });
  await new Project({ 'compose.yaml': fileWith({}) }, composeVersion).use(async (project) => {
    await project.odradek(UP);
    await produce(project);
    const steps = [
      [{}, 'run --rm optional'],
      [{}, '--short-waits run --rm sharing'],
      [{}, 'run --rm failing', { exitCode: 1 }],
      [{ profiles: ['kafka'] }, '--short-waits run --rm optional'],
    ];
    for (const [fields, line, options] of steps) {
      project.write({ 'compose.yaml': fileWith(fields) });
      await project.odradek(line, options);
      assert.ok(await hasRecord(project), line);
    }
  });
}

async function discardInRun() {
  for (const broker of [IN_VOLUME, IN_LAYER])
    await withRecord(broker, {}, async (project) => {
      for (const [line, fields] of [
        ['run --rm tests', { mem_limit: '1g' }],
        ['scale app=2', {}],
      ]) {
        project.write(filesWith({ ...broker, ...fields }));
        assert.doesNotMatch(await project.odradek('run --rm --no-deps tests'), /its records/);
        assert.ok(await hasRecord(project));
        assert.match(await project.odradek(line), /kafka loses its records, as Kafka would/);
        assert.equal(await hasRecord(project), false, line);
        await produce(project);
        await project.odradek(`--short-waits ${UP}`);
        assert.ok(await hasRecord(project));
      }
    });
}

async function announceLosses() {
  await buildStubs();
  const anonymous = { image: STUB_KAFKA };
  const named = { ...anonymous, volumes: ['data:/var/lib/kafka/data'] };
  const histories = [
    [
      anonymous,
      'scale kafka=0',
      /kafka loses its records, as Kafka would, because its container is removed/,
    ],
    [anonymous, `${UP} --no-recreate --scale kafka=0`, /kafka loses its records/],
    [anonymous, `--keep kafka ${UP}`, /kafka loses Odradek's records/],
    [
      named,
      UP,
      /kafka loses its records, as Kafka would, because its data now lies in a named volume/,
    ],
  ];
  for (const [broker, line, notice] of histories)
    await withRecord(anonymous, {}, async (project) => {
      project.write(filesWith(broker));
      assert.match(await project.odradek(line), notice);
      assert.doesNotMatch(await project.odradek(line), /loses/);
    });
  await withRecord(named, {}, async (project) => {
    for (const line of [`${UP} -V`, 'scale kafka=0', UP])
      assert.doesNotMatch(await project.odradek(line), /loses/);
    assert.ok(await hasRecord(project));
  });
}

async function switchCompose(commit) {
  await withRecord(IN_LAYER, { commit, composeVersion: EARLIER_COMPOSE }, async (project) => {
    for (const [version, line] of [
      [CURRENT_COMPOSE, UP],
      [OLDEST_COMPOSE, 'run --rm tests'],
      [CURRENT_COMPOSE, UP],
    ]) {
      project.switchCompose(version);
      await project.odradek(line);
      assert.ok(await hasRecord(project), version);
    }
    project.write({ 'kafka.env': 'KAFKA_NUM_PARTITIONS=2\n' });
    await project.odradek(UP);
    assert.equal(await hasRecord(project), false);
  });
}

async function switchImage(commit) {
  await withRecord(BITNAMI, { commit }, async (project) => {
    project.write(filesWith(IN_LAYER));
    assert.match(await project.odradek(UP), /kafka loses its records, as Kafka would/);
    assert.equal(await hasRecord(project), false);
    await produce(project);
    project.write(filesWith({ image: 'bitnami/kafka:3.9' }));
    await project.odradek(UP);
    assert.ok(await hasRecord(project));
    assert.equal(await inBroker(project, 'id -u'), '1001\n');
  });
}

async function switchUser(commit) {
  const named = { ...BITNAMI, volumes: ['data:/bitnami/kafka'] };
  await withRecord(named, { commit }, async (project) => {
    const apache = {
      ...IN_LAYER,
      environment: { KAFKA_LOG_DIRS: '/data' },
      volumes: ['data:/data'],
    };
    for (const [at, broker] of [apache, { ...named, user: '0' }, named, apache].entries()) {
      project.write(filesWith(broker));
      await project.odradek(at === 0 ? 'down' : 'kill kafka');
      await project.odradek(UP);
      // Each user adds a record to those of the others.
      await produce(project);
      const offsets = await inBroker(
        project,
        'kafka-get-offsets --bootstrap-server localhost:9092 --topic parcels',
      );
      assert.equal(offsets, `parcels:0:${at + 2}\n`);
    }
  });
}

/** The Latin-1 file and the variable must leave the broker with the image that the release has given it. */
async function refuseSwitch() {
  await buildStubs();
  const script = 'Z="--zookeeper zookeeper:2181"; kafka-topics $$Z --list';
  const environment = { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' };
  const fileWith = (fields) => ({
    services: {
      zookeeper: { image: 'confluentinc/cp-zookeeper:7.6.0' },
      kafka: { image: STUB_KAFKA, environment, env_file: 'kafka.env', ...fields },
      tool: { image: BASE_IMAGE, command: ['sh', '-c', script], profiles: ['tool'] },
    },
  });
  await new Project({ 'compose.yaml': fileWith({}), 'auth.jar': '' }).use(async (project) => {
    writeFileSync(join(project.directory, 'kafka.env'), '# Köln\nA=1\n', 'latin1');
    await project.released('6defb8e', `${UP} kafka`);
    await produce(project);
    project.write({ 'compose.yaml': fileWith({ volumes: ['./auth.jar:/usr/share/java/a.jar'] }) });
    const refusal = await project.odradek(`${UP} kafka`, { exitCode: 1 });
    assert.match(refusal, /kafka would get its own image: it has its own \S+a\.jar/);
    project.write({ 'compose.yaml': fileWith({}) });
    await project.odradek(`${UP} kafka`);
    assert.ok(await hasRecord(project));
    await buildNextVersion(project);
    project.write({ 'compose.yaml': fileWith({ volumes: ['./auth.jar:/usr/share/java/a.jar'] }) });
    const again = await project.odradek(`--image ${NEXT_VERSION} ${UP} kafka`, { exitCode: 1 });
    await project.type(/^ +(odradek compose .*)/m.exec(again)[1]);
    assert.equal(await inspectBroker(project, '{{.Config.Image}}'), STUB_KAFKA);
  });
}

async function adviseNodeId() {
  const withId = (broker, id) => ({
    ...broker,
    environment: { KAFKA_NODE_ID: id, KAFKA_LOG_DIRS: '/data' },
    volumes: ['data:/data'],
  });
  await withRecord(withId(BITNAMI, 0), {}, async (project) => {
    project.write(filesWith(withId(IN_LAYER, 1)));
    assert.match(
      await project.odradek('up --exit-code-from kafka kafka', { exitCode: 1 }),
      /To keep the records, give the service the node id 0 again/,
    );
    project.write(filesWith(withId(IN_LAYER, 0)));
    await project.odradek(UP);
    assert.ok(await hasRecord(project));
  });
}

async function refuseSecondUser() {
  await withRecord({ ...BITNAMI, volumes: ['data:/bitnami/kafka'] }, {}, async (project) => {
    const output = await project.odradek('run --rm --user 1000 kafka', { exitCode: 1 });
    assert.match(output, /\/var\/lib\/odradek\/data is in use/);
    assert.equal(await inBroker(project, 'ls /var/lib/odradek'), 'data\n');
    assert.ok(await hasRecord(project));
  });
}
