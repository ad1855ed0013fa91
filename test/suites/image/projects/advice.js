// Types every command that `odradek compose` advises, in a directory whose default file runs another stack with real Kafka.
import assert from 'node:assert/strict';
import { run } from '../../../support/run.js';
import { BASE_IMAGE } from '../daemon.js';
import { Project } from './project.js';
import { buildStubs, STUB_DEBEZIUM, STUB_KAFKA } from './stub-kafka.js';

const REFUSED = { exitCode: 1 };
const QUEUE = { image: STUB_KAFKA, volumes: ['data:/var/lib/kafka/data'] };
const APP = { image: BASE_IMAGE, command: 'sleep infinity', init: true };
const FILE = "-f 'my test.yaml'";
const REAL_UP = `docker compose ${FILE} up -d`;

/**
 * `outcomes` has one entry for each advised command: `repeat` if the user's command must then succeed, or else what the stack
 * must consist of. `real` and `ours` are running brokers.
 */
const SITUATIONS = [
  { before: REAL_UP, line: `${FILE} up -d`, outcomes: ['repeat', 'beside', 'real', 'real'] },
  {
    before: `${REAL_UP} && docker compose ${FILE} stop`,
    line: `${FILE} down -v`,
    outcomes: ['repeat', 'none'],
  },
  { before: REAL_UP, line: `${FILE} down`, outcomes: ['repeat', 'none', 'none'] },
  { before: REAL_UP, line: `${FILE} exec -T queue true`, outcomes: ['real', 'real'] },
  { before: REAL_UP, line: `${FILE} run --rm --no-deps app true`, outcomes: ['repeat', 'real'] },
  // `down` leaves the container of `run`.
  {
    before: `docker compose ${FILE} run queue true`,
    line: `${FILE} up -d`,
    outcomes: ['repeat', 'beside', 'real', 'real'],
  },
  // The variables of one command are gone when the user types the next.
  {
    before: REAL_UP,
    prefix: "COMPOSE_FILE='my test.yaml' ODRADEK_KEEP=app",
    line: 'up -d',
    outcomes: ['repeat', 'beside', 'real', 'real'],
  },
  {
    before: REAL_UP,
    file: 'orphans.yaml',
    line: '-f orphans.yaml up -d --remove-orphans',
    outcomes: ['repeat', 'none', 'none'],
  },
  { before: REAL_UP, line: `${FILE} --keep queue down -v`, outcomes: ['none'] },
  { line: `${FILE} up -d --scale queue=2`, outcomes: ['real'] },
  { prefix: 'COMPOSE_PROJECT_NAME=$STACK', line: `${FILE} down -v=true`, outcomes: ['none'] },
  {
    before: REAL_UP,
    line: '-p $STACK --project-directory / exec -T queue true',
    outcomes: ['real'],
  },
  { line: '-f bind.yaml up -d', isWarning: true, outcomes: ['real'] },
  {
    before: 'odradek compose -f bind.yaml up -d',
    line: '-f bind.yaml down -v',
    isWarning: true,
    outcomes: ['no volume'],
  },
  {
    before: 'docker compose -f debezium.yaml up -d',
    line: '-f debezium.yaml up -d',
    isWarning: true,
    outcomes: ['ours'],
  },
  // The command that prints the advice then creates a real container.
  {
    before: 'docker compose -f debezium.yaml up -d && docker compose -f debezium.yaml down',
    line: '-f debezium.yaml up -d',
    isWarning: true,
    outcomes: ['ours'],
  },
];

export const adviceCases = [
  {
    name: 'odradek compose: every advised command works, and leaves another stack intact',
    run: typeAllAdvice,
  },
];

async function typeAllAdvice() {
  await buildStubs();
  const stack = `second-${process.pid}`;
  const file = (services) => ({ name: stack, services, volumes: { data: {} } });
  const project = new Project({
    'compose.yaml': {
      services: { queue: { ...QUEUE, environment: { KAFKA_LOG_DIRS: '/tmp/logs' } } },
      volumes: { data: {} },
    },
    'my test.yaml': file({ queue: QUEUE, app: { ...APP, depends_on: ['queue'] } }),
    'orphans.yaml': file({ app: APP }),
    'bind.yaml': file({
      queue: {
        image: STUB_KAFKA,
        volumes: ['./queue:/mnt'],
        environment: { KAFKA_LOG_DIRS: '/mnt/data' },
      },
    }),
    'queue/plugin.jar': '',
    'debezium.yaml': file({ queue: { image: STUB_DEBEZIUM, volumes: ['data:/kafka/data'] } }),
  });
  const type = (line, options) => project.type(line, { ...options, env: { STACK: stack } });
  const everyday = () =>
    type(
      `docker inspect --format '{{.Id}} {{.State.StartedAt}} {{.State.Running}}' ${project.name}-queue-1 && ` +
        `docker volume inspect --format '{{.CreatedAt}}' ${project.name}_data`,
    );
  await project.use(async () => {
    await project.docker('up --detach');
    const intact = await everyday();
    for (const { before = 'true', prefix = '', line, isWarning, outcomes } of SITUATIONS) {
      for (const [at, outcome] of outcomes.entries()) {
        try {
          await type(before);
          const own = `${prefix} odradek compose ${line}`;
          const output = await type(own, isWarning ? {} : REFUSED);
          const commands = output.match(/(?<=^ {4}|mounts: )(?:docker|odradek) .*/gm) ?? [];
          assert.equal(commands.length, outcomes.length, output);
          await type(commands[at]);
          if (outcome === 'repeat') await type(own);
          else await expectOutcome(stack, outcome, commands[at]);
          assert.equal(await everyday(), intact, commands[at]);
        } finally {
          for (const name of [stack, `${stack}-odradek`])
            await type(`docker compose -p ${name} down --volumes --remove-orphans --timeout=0`);
        }
      }
    }
  });
}

async function expectOutcome(stack, outcome, command) {
  if (outcome === 'no volume') {
    assert.equal(
      await run('docker', ['volume', 'ls', '--quiet', `--filter=name=${stack}_odradek`]),
      '',
    );
    return;
  }
  const running = async (name) => {
    const labels = [`project=${name}`, 'service=queue'].map(
      (it) => `--filter=label=com.docker.compose.${it}`,
    );
    const images = await run('docker', ['ps', ...labels, '--format={{.Image}}']);
    return images === '' ? 'none' : images.startsWith('odradek.invalid') ? 'ours' : 'real';
  };
  assert.equal(await running(stack), outcome === 'beside' ? 'none' : outcome, command);
  if (outcome !== 'beside') return;
  assert.equal(await running(`${stack}-odradek`), 'ours', command);
  const kept = await run('docker', [
    'ps',
    '--all',
    `--filter=label=com.docker.compose.project=${stack}`,
  ]);
  assert.match(kept, /cp-kafka/, command);
}
