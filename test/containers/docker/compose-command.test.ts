/** Tests what `odradek compose` hands to Docker. The test answers in place of the program `docker`, and records its calls. */
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { runCompose } from '../../../src/cli/compose/run-compose.ts';
import { runCommand } from '../../cli/run-command.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

type Docker = {
  /** The stopped containers of the project `shop`, as `docker ps` prints them. */
  readonly stopped?: string;
  readonly isFileInvalid?: boolean;
  readonly dotEnv?: string;
  readonly isPodman?: boolean;
};
type Outcome = { commands: string[]; generated: string; error: string };

const REAL = 'shop-kafka-1\tconfluentinc/cp-kafka\texited\tkafka\t\n';
const OURS = 'shop-kafka-1\tours\texited\tkafka\tconfluentinc/cp-kafka\n';
const SERVICES = {
  kafka: { image: 'confluentinc/cp-kafka', volumes: ['data:/var/lib/kafka/data'] },
  db: { image: 'postgres' },
};

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  syncBuiltinESMExports();
});

function answerTo(args: readonly string[], { stopped = '', isPodman }: Docker): string {
  if (args[0] === '--version' && isPodman) return 'podman version 4.3.1\n';
  if (args[0] === 'compose') return '2.40.0\n';
  if (args[0] === 'version') return 'linux/amd64\n';
  const isListed = ['ps', '--all', 'label=com.docker.compose.project=shop'].every((it) =>
    args.includes(it),
  );
  return isListed ? stopped : '';
}

/** Returns the commands that Compose was given, without their global options, and the generated file. */
async function compose(line: string, docker: Docker = {}): Promise<Outcome> {
  const directory = temporaryDirectory('project');
  const file = join(directory, 'compose.yaml');
  writeFileSync(file, JSON.stringify({ services: SERVICES }));
  writeFileSync(join(directory, '.env'), docker.dotEnv ?? '');
  const outcome: Outcome = { commands: [], generated: '', error: '' };
  const execFile = (_: string, args: string[], __: object, done: (...all: unknown[]) => void) =>
    done(
      docker.isPodman && args[0] === 'version' ? new Error('template') : null,
      answerTo(args, docker),
      '',
    );
  const spawn = (_: string, args: string[]): EventEmitter => {
    const [, project, ...others] = args.filter((it) => !it.startsWith('--env-file='));
    const [own, generated = '', ...command] = others;
    if (project !== '--project-name=shop' || own !== `--file=${file}`)
      outcome.commands.push(`in another project: ${args.join(' ')}`);
    outcome.commands.push(command.join(' '));
    outcome.generated = readFileSync(generated.slice('--file='.length), 'utf8');
    const child = new EventEmitter();
    setImmediate(() => child.emit('exit', docker.isFileInvalid ? 15 : 0, null));
    return child;
  };
  // On Windows, a program that is not on the PATH would be started through cmd.exe.
  writeFileSync(join(directory, 'docker.exe'), '');
  vi.stubEnv('PATH', directory);
  vi.stubEnv('ODRADEK_KEEP', undefined);
  vi.stubEnv('ODRADEK_CACHE', temporaryDirectory('cache'));
  vi.spyOn(childProcess, 'execFile').mockImplementation(execFile as never);
  vi.spyOn(childProcess, 'spawn').mockImplementation(spawn as never);
  vi.spyOn(process, 'exit').mockImplementation((code) => {
    throw new Error(`exit ${code}`);
  });
  syncBuiltinESMExports();
  const words = ['-f', file, '-p', 'shop', '--image', 'ours', ...line.split(' ')];
  await runCommand(words, [], runCompose).catch((error: Error) => {
    outcome.error = error.message;
  });
  return outcome;
}

it.each<[string, Docker, string]>([
  ['up -d', { stopped: REAL }, "may hold real Kafka's data"],
  ['down', { stopped: OURS + REAL }, "may hold real Kafka's data"],
  ['exec kafka true', { stopped: REAL }, "may hold real Kafka's data"],
  ['--keep kafka down -v', {}, 'would delete the data of the real broker'],
  ['down -v', { dotEnv: 'ODRADEK_KEEP=db,kafka' }, 'would delete the data of the real broker'],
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

it('names Podman if its imitation of the command docker fails', async () => {
  expect(await compose('up', { isPodman: true })).toMatchObject({
    commands: [],
    error: expect.stringContaining('needs Docker, but the command docker is podman version 4.3.1.'),
  });
});
