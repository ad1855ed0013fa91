/** Tests what `odradek compose` hands to Docker. */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, it, vi } from 'vitest';
import { runCompose } from '../../../src/cli/compose/run-compose.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { answerTo, compose, type Docker, removeFakeDocker, SERVICES } from './fake-docker.ts';

const REAL = 'shop-kafka-1\tconfluentinc/cp-kafka\texited\tkafka\t\n';
const OURS = 'shop-kafka-1\tours\texited\tkafka\tconfluentinc/cp-kafka\n';

afterEach(removeFakeDocker);

it.each<[string, Docker, string]>([
  ['up -d', { stopped: REAL }, "may hold real Kafka's data"],
  ['down', { stopped: OURS + REAL }, "may hold real Kafka's data"],
  ['exec kafka true', { stopped: REAL }, "may hold real Kafka's data"],
  ['--keep kafka down -v', {}, 'would delete the data of the real broker'],
  ['down -v', { dotEnv: 'ODRADEK_KEEP=db,kafka' }, 'would delete the data of the real broker'],
  ['up', { lacksImage: true }, 'the Docker daemon has no image ours'],
  ['--file - down -v', {}, '--file - is not supported'],
])('odradek compose %s with %j does not run Compose', async (line, docker, reason) => {
  expect(await compose(line, docker)).toMatchObject({
    commands: [],
    error: expect.stringContaining(reason),
  });
});

it.each<[string, Docker, string[], number]>([
  ['up -d', { stopped: OURS }, ['up -d'], 0],
  ['logs', { stopped: REAL }, ['logs'], 0],
  ['down', {}, ['down'], 0],
  ['start', { stopped: OURS, lacksImage: true }, ['start'], 0],
  ['down -v db', {}, ['config --quiet db', 'down -v db'], 0],
  ['down -v', { isFileInvalid: true }, ['config --quiet'], 15],
  ['down', { isFileInvalid: true, dotEnv: 'COMPOSE_PROJECT_NAME=real' }, ['config --quiet'], 15],
])(
  'odradek compose %s with %j runs %j, and exits with %i',
  async (line, docker, commands, code) => {
    expect(await compose(line, docker)).toMatchObject({ commands, error: `exit ${code}` });
  },
);

it.each([
  ['down -v', true],
  ['down', true],
  ['up', false],
])(
  "for %s, the generated file hides Kafka's volume, and makes it external: %s",
  async (line, is) => {
    const { generated } = await compose(line);
    expect(generated).toContain('{"type":"tmpfs","target":"/var/lib/kafka/data"}');
    expect(generated.includes('"data": !override {external: true}')).toBe(is);
  },
);

it.each(['down -v', 'rm -f', 'up'])(
  'without a Compose file, %s does not reach a project by its name alone',
  async (line) => {
    const spawn = vi.spyOn(childProcess, 'spawn').mockImplementation(() => {
      throw new Error('Compose was run');
    });
    vi.spyOn(childProcess, 'execFile').mockImplementation(spawn as never);
    vi.stubEnv('COMPOSE_FILE', undefined);
    syncBuiltinESMExports();
    const words = ['--project-directory', temporaryDirectory('empty'), '-p', 'shop'];
    await expect(runCompose([...words, ...line.split(' ')])).rejects.toThrow(
      'there is no compose.yaml',
    );
  },
);

it.each(['shop', 'SHOP'])(
  'without a Compose file, exec in the project %s does not enter real Kafka',
  async (name) => {
    const execFile = (_: string, args: string[], __: object, done: (...all: unknown[]) => void) =>
      done(null, answerTo(args, { stopped: REAL }), '');
    vi.spyOn(childProcess, 'execFile').mockImplementation(execFile as never);
    vi.spyOn(childProcess, 'spawn').mockImplementation(() => {
      throw new Error('Compose was run');
    });
    vi.stubEnv('COMPOSE_FILE', undefined);
    syncBuiltinESMExports();
    const words = ['--project-directory', temporaryDirectory('empty'), '-p', name];
    await expect(runCompose([...words, 'exec', 'kafka', 'sh'])).rejects.toThrow(
      "may hold real Kafka's data",
    );
  },
);

it.each<[string, Docker, string | undefined]>([
  ['--short-waits up -d', {}, 'true'],
  ['up -d', { dotEnv: 'ODRADEK_SHORT_WAITS=1' }, 'true'],
  ['--short-waits=false up -d', { dotEnv: 'ODRADEK_SHORT_WAITS=true' }, 'false'],
  ['up -d', {}, undefined],
])(
  'odradek compose %s with %j gives the broker ODRADEK_SHORT_WAITS=%s',
  async (line, docker, value) => {
    const { commands, generated } = await compose(line, docker);
    expect(commands).toEqual(['up -d']);
    expect(/"ODRADEK_SHORT_WAITS":"(\w+)"/.exec(generated)?.[1]).toBe(value);
  },
);

const WITH_TESTS = {
  kafka: { image: 'confluentinc/cp-kafka' },
  tests: { image: 'node', depends_on: ['kafka'] },
  db: { image: 'postgres' },
};
const RUNNING = OURS.replace('exited', 'running');
const UP = 'up --remove-orphans=false';

it.each<[string, Docker, string[]]>([
  ['run --rm tests', { stopped: OURS }, [`${UP} --no-start kafka`, 'run --rm tests']],
  [
    'run -q --build tests',
    { stopped: OURS },
    [`--progress=quiet ${UP} --no-start --build kafka`, 'run -q --build tests'],
  ],
  [
    'run --dry-run tests',
    { stopped: OURS },
    [`${UP} --dry-run --no-start kafka`, 'run --dry-run tests'],
  ],
  ['run --later tests', { stopped: RUNNING }, [`${UP} --no-start kafka`, 'run --later tests']],
  [
    'scale tests=2 db=0',
    { stopped: OURS },
    [`${UP} --detach --scale=tests=2 --scale=db=0 tests db`],
  ],
  [
    'scale --no-deps kafka=1',
    { stopped: OURS },
    [`${UP} --detach --no-deps --scale=kafka=1 kafka`],
  ],
  ['up -V tests', { stopped: OURS }, [`${UP} --no-start kafka`, 'up -V tests']],
  ['scale tests=+2', { stopped: OURS }, [`${UP} --detach --scale=tests=+2 tests`]],
  [
    'run tests',
    {
      stopped: OURS,
      services: { ...WITH_TESTS, tests: { image: 'node', pid: 'service:kafka', profiles: ['t'] } },
    },
    [`--profile=t ${UP} --no-start kafka`, 'run tests'],
  ],
  ['run tests', { stopped: OURS, isFileInvalid: true }, [`${UP} --no-start kafka`]],
])('odradek compose %s with %j lets up recreate the broker: %j', async (line, docker, commands) => {
  expect(await compose(line, { services: WITH_TESTS, ...docker })).toMatchObject({
    commands,
    error: docker.isFileInvalid ? 'exit 15' : 'exit 0',
  });
});

it.each<[string, Docker]>([
  ['run tests', { stopped: '' }],
  ['run tests', { services: { ...WITH_TESTS, kafka: SERVICES.kafka } }],
  ['run --no-deps tests', {}],
  ['run db', {}],
  ['run kafka true', {}],
  ['run absent', {}],
  ['run', {}],
  ['scale db=2', {}],
  ['scale tests=many', {}],
  ['up', {}],
  ['up -V', {}],
  ['up -V kafka tests', {}],
  ['up -V --always-recreate-deps tests', {}],
  ['start', {}],
])(
  'odradek compose %s with %j, which endangers no records, runs as typed',
  async (line, docker) => {
    const { commands } = await compose(line, { services: WITH_TESTS, stopped: OURS, ...docker });
    expect(commands).toEqual([line]);
  },
);

it.each<[string, string, string, boolean]>([
  ['start', OURS, '/data/gone.csv', true],
  ['restart', RUNNING, '/data/gone.csv', true],
  ['up --no-recreate', OURS, '/data/gone.csv', true],
  ['start', RUNNING, '/data/gone.csv', false],
  ['start', OURS, '/data/own.csv', false],
  ['start', OURS, '/elsewhere', false],
])(
  'odradek compose %s beside %j, which mounts %s, first recreates it: %s',
  async (line, stopped, bind, is) => {
    const kafka = {
      image: 'confluentinc/cp-kafka',
      environment: { KAFKA_LOG_DIRS: '/data/kafka' },
      volumes: ['./data:/data', './own.csv:/data/own.csv'],
    };
    const { commands } = await compose(line, { services: { kafka }, stopped, binds: [bind] });
    expect(commands).toEqual(is ? [`${UP} --no-start --no-deps kafka`, line] : [line]);
  },
);

it("odradek compose start recreates no container for a tmpfs beside Kafka's data", async () => {
  const docker = { stopped: OURS, tmpfs: ['/var/lib/kafka/data/logs'] };
  expect((await compose('start', docker)).commands).toEqual(['start']);
});

const HELPER = 'shop-fix-1\tbusybox\texited\tfix\t\n';
const WITH_HELPER = {
  kafka: SERVICES.kafka,
  fix: { image: 'busybox', volumes: ['data:/a'] },
  db: SERVICES.db,
};

it.each<[string, string, string[]]>([
  ['up -d', '/a', ['config --quiet', 'docker rm --force shop-fix-1', 'up -d']],
  [
    'start',
    '/a',
    ['config --quiet', 'docker rm --force shop-fix-1', `${UP} --no-start --no-deps fix`, 'start'],
  ],
  ['up --dry-run', '/a', ['config --quiet', 'up --dry-run']],
  ['up -d db', '/a', ['up -d db']],
  ['up -d', '/b', ['up -d']],
])(
  "odradek compose %s beside a helper's container that mounts %s runs %j",
  async (line, bind, commands) => {
    const docker = { services: WITH_HELPER, stopped: HELPER, binds: [bind] };
    expect(await compose(line, docker)).toMatchObject({ commands, error: 'exit 0' });
  },
);

it.each([
  [HELPER.replace('exited', 'running'), ['docker stop shop-fix-1', 'docker rm --force shop-fix-1']],
  [HELPER.replace('\n', '\tTrue\n'), []],
])(
  'a helper is stopped before its removal, and one of run stays: %j',
  async (stopped, expected) => {
    const { commands } = await compose('up', { services: WITH_HELPER, stopped, binds: ['/a'] });
    expect(commands.filter((it) => it.startsWith('docker'))).toEqual(expected);
  },
);

it.each<[string, Docker, string[], RegExp]>([
  [
    'up',
    { hasAnonymousVolume: true },
    [],
    /would get Kafka's data at \/a .*\n +docker rm --force shop-fix-1$/,
  ],
  ['up --typo', {}, [], /would get Kafka's data/],
  ['up', { isFileInvalid: true }, ['config --quiet'], /^exit 15$/],
])(
  "odradek compose %s with %j does not remove a container that has Kafka's data",
  async (line, docker, commands, error) => {
    expect(
      await compose(line, { services: WITH_HELPER, stopped: HELPER, binds: ['/a'], ...docker }),
    ).toMatchObject({
      commands,
      error: expect.stringMatching(error),
    });
  },
);

it('advises a command that works after npx, and after variables for one command', async () => {
  vi.stubEnv('npm_lifecycle_event', 'npx');
  vi.stubEnv('npm_lifecycle_script', 'odradek');
  vi.stubEnv('ODRADEK_IMAGE_ALIASES', 'team/bus=apache/kafka:3.9');
  const variable =
    process.platform === 'win32' ? '' : 'ODRADEK_IMAGE_ALIASES=team/bus=apache/kafka:3.9 ';
  expect((await compose('up --scale kafka=2')).error).toContain(
    `\n    ${variable}npx odradek compose --image=ours --keep kafka -p shop`,
  );
});

it('names Podman if its imitation of the command docker fails', async () => {
  expect(await compose('up', { isPodman: true })).toMatchObject({
    commands: [],
    error: expect.stringContaining('needs Docker, but the command docker is podman version 4.3.1.'),
  });
});
