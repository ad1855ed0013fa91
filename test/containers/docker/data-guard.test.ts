import { expect, it } from 'vitest';
import { parseComposeArguments } from '../../../src/containers/docker/compose-arguments.ts';
import {
  guardData,
  guardEntry,
  needsValidFiles,
} from '../../../src/containers/docker/data-guard.ts';
import type { ProjectContainer } from '../../../src/containers/docker/docker-cli.ts';
import { broker, plan, ZOOKEEPER } from './planned-project.ts';

const SERVICES = {
  zookeeper: ZOOKEEPER,
  kafka: broker('kafka', {}, { depends_on: ['zookeeper'] }),
  app: { build: '.', links: ['kafka:queue'] },
  db: { image: 'postgres' },
  kaf: { image: 'redis' },
  'kafka-ui': { image: 'nginx' },
};
const REAL = {
  name: 'shop-kafka-1',
  service: 'kafka',
  image: 'confluentinc/cp-kafka',
  isOurs: false,
  isRunning: false,
};

function guard(line: string, containers: readonly ProjectContainer[], kept: string[] = []): void {
  const { project, plans } = plan(SERVICES, {}, kept);
  guardData(parseComposeArguments(line.split(' ')), project, plans, containers);
}

it.each([
  ...[
    'up -d',
    'create',
    'down',
    'down -v',
    'rm -fs',
    'start',
    'restart kafka',
    'watch',
    'later-command',
  ],
  ...[
    'up app',
    'run --rm -e A=1 app db',
    'down zookeeper',
    'up --exit-code-from db',
    'up --later-option db',
  ],
  ...['up --remove-orphans db', 'scale kafka=0', '--dry-run=false up --no-deps=false app'],
  ...['wait db --down-project', 'exec -u 0 -T kafka rm -v a', 'cp -a a kafka:/var/lib/kafka/data'],
])('refuses %s while the broker has a container of its own image', (line) => {
  expect(() => guard(line, [REAL])).toThrow(
    /shop-kafka-1 \(confluentinc.*docker compose -p shop -f compose.yaml /s,
  );
  expect(() => guard(line, [{ ...REAL, isOurs: true }])).not.toThrow();
});

it.each([
  'ps',
  'logs -f',
  'stop',
  'wait db',
  'exec -e A=1 app rm -v kafka',
  'cp kafka app:/kafka',
  'up -d db',
  'up --no-deps app',
  'run db kafka',
  'down -t 0 app',
  'rm app',
  ...['rm kaf', 'rm kafka-ui', 'cp a kafka-ui:/a', 'cp a kaf:/a', 'exec kafka-ui sh', 'down kaf'],
])('allows %s, which leaves that container alone', (line) =>
  expect(() => guard(line, [REAL])).not.toThrow(),
);

it.each(['up -d db', 'up --no-deps app', 'run --no-deps app', 'restart --no-deps app', 'start db'])(
  'refuses %s while the real broker runs, which any container may write to',
  (line) => {
    const running = { ...REAL, isRunning: true };
    expect(() => guard(line, [running])).toThrow(/shop-kafka-1.*docker stop shop-kafka-1$/ms);
    expect(() => guard(line, [{ ...running, isOurs: true }])).not.toThrow();
    expect(() => guard(line, [running], ['kafka'])).not.toThrow();
    expect(() => guard(line, [{ ...running, service: 'db', image: 'postgres' }])).not.toThrow();
  },
);

it.each([
  ['exec kafka rm -r a', REAL, true],
  ['cp a queue:/a', { ...REAL, service: 'queue' }, true],
  ['exec kafka sh', { ...REAL, image: '0123456789ab' }, true],
  ['exec --later-option db sh', REAL, true],
  ['exec kafka sh', { ...REAL, isOurs: true }, false],
  ['exec db kafka', REAL, false],
  ['exec kafka-1 sh', { ...REAL, service: 'kafka-1', image: 'shop-kafka' }, true],
  ['exec kafka-ui sh', { ...REAL, service: 'kafka-ui', image: 'kafbat/kafka-ui' }, false],
  ['exec kafka-app sh', { ...REAL, service: 'kafka-app', image: 'shop-kafka-app' }, false],
  ['exec db sh', { ...REAL, service: 'db', image: 'postgres' }, false],
])('without a Compose file, %s beside %j is refused: %s', (line, container, isRefused) => {
  const enter = () => guardEntry(parseComposeArguments(line.split(' ')), [container]);
  if (isRefused) expect(enter).toThrow("may hold real Kafka's data");
  else expect(enter).not.toThrow();
});

it('refuses to remove a real broker of another file as an orphan', () => {
  const orphan = { ...REAL, service: 'queue' };
  expect(() => guard('down --remove-orphans', [orphan])).toThrow('shop-kafka-1');
  expect(() => guard('wait --down-project db', [orphan])).toThrow('shop-kafka-1');
  expect(() => guard('down', [orphan])).not.toThrow();
  expect(() => guard('down --remove-orphans', [{ ...orphan, image: 'redis' }])).not.toThrow();
});

it('runs a broker that keeps its image, but never deletes its volumes', () => {
  for (const line of ['up', 'down', 'down --volumes=false'])
    expect(() => guard(line, [REAL], ['kafka'])).not.toThrow();
  for (const line of ['down -vt 0', 'down --volume', 'rm -fv'])
    expect(() => guard(line, [], ['kafka'])).toThrow(
      'would delete the data of the real broker kafka',
    );
});

it('never deletes the volumes of the ZooKeeper of a real broker', () => {
  expect(() => guard('rm -sv zookeeper', [], ['kafka'])).toThrow('the real ZooKeeper zookeeper');
  expect(() => guard('rm -sv db', [], ['kafka'])).not.toThrow();
  expect(() => guard('down -v', [], ['zookeeper'])).not.toThrow();
});

it.each([
  ['down', 'COMPOSE_PROJECT_NAME=real', true],
  ['rm -f kafka', 'COMPOSE_PROJECT_NAME=real', true],
  ['wait --down-project db', 'COMPOSE_PROJECT_NAME=real', true],
  ['logs', 'COMPOSE_PROJECT_NAME=real', false],
  ['down', '', false],
  ['down -v', '', true],
])('before %s with the .env "%s", has Compose validate the files: %s', (line, text, expected) => {
  const { project } = plan(SERVICES, { '.env': text });
  expect(needsValidFiles(parseComposeArguments(line.split(' ')), project)).toBe(expected);
});

it('refuses to remove services whose names it cannot have validated', () => {
  const { project, plans } = plan(SERVICES, { '.env': 'COMPOSE_PROJECT_NAME=shop' });
  const args = parseComposeArguments(['down', '-v=true', 'kafka', 'typo']);
  expect(() => guardData(args, project, plans, [])).toThrow('cannot read its options');
});

const PLAIN = 'docker compose -p shop -f compose.yaml';
const KEEP = 'odradek compose --keep db --keep kafka -p shop -f compose.yaml';
const REMOVE = 'docker stop shop-kafka-1 && docker rm --force shop-kafka-1';
const BESIDE =
  'docker stop shop-kafka-1 && odradek compose --keep db -p shop-odradek -f compose.yaml';
const PROFILE = process.platform === 'win32' ? '"--profile=a"' : '--profile=a';

it.each([
  ['--profile a up -d', [REMOVE, ...[BESIDE, KEEP, PLAIN].map((it) => `${it} ${PROFILE} up -d`)]],
  ['down', [REMOVE, `${KEEP} down`, `${PLAIN} down`]],
  ['down -v', [REMOVE, `${PLAIN} down -v`]],
  ['exec kafka ls', [`${KEEP} exec kafka ls`, `${PLAIN} exec kafka ls`]],
])('the ways out of %s name the containers, or the project and its files', (line, expected) => {
  const { project, plans } = plan(SERVICES, { '.env': 'ODRADEK_KEEP=db' });
  const args = parseComposeArguments(line.split(' '));
  let message = '';
  try {
    guardData(args, project, plans, [{ ...REAL, isRunning: true }]);
  } catch (error) {
    message = (error as Error).message;
  }
  expect(message.match(/(?<=^ {4}).+/gm)).toEqual(expected);
});

it('refuses to scale a replaced broker', () => {
  expect(() => guard('up --scale kafka=3', [])).toThrow('cannot scale the broker kafka');
  expect(() => guard('up --scale app=3', [])).not.toThrow();
});

it("separates the options of Odradek, of the project and of the container's command", () => {
  const line =
    '-fa.yaml --file b.yaml -p=shop --keep db --profile x run --pull always app tool --pull never -f c';
  const { options, passed, rest, pullPolicy } = parseComposeArguments(line.split(' '));
  expect(Object.fromEntries(options)).toMatchObject({
    file: ['a.yaml', 'b.yaml'],
    'project-name': ['shop'],
    keep: ['db'],
  });
  expect([passed, rest.join(' '), pullPolicy]).toEqual([
    ['--profile=x'],
    'app tool --pull never -f c',
    'always',
  ]);
});

it.each([
  ['--context=other up', 'unknown option --context'],
  ['--file', '--file needs a value'],
  ['up -d --keep db', '--keep must come before up'],
  ['down --image=a', '--image must come before down'],
])('refuses the command line %s', (line, message) => {
  expect(() => parseComposeArguments(line.split(' '))).toThrow(message);
});
