/** `odradek run`, with Node scripts and a shell as its command. */
import { once } from 'node:events';
import { closeSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { accepts } from '../../support/accepts.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const KAFKAJS = JSON.stringify(
  fileURLToPath(new URL('../../../node_modules/kafkajs', import.meta.url)),
);
const PATIENT = { timeout: 60_000 };
/** Prints the address, and runs until its standard input closes. */
const WAITS = 'console.log(process.env.KAFKA_BROKERS); process.stdin.resume()';
/** Newer versions of Node warn about a negative timeout in KafkaJS. */
const QUIET = ['--disable-warning=TimeoutNegativeWarning'];
const cwd = temporaryDirectory();

beforeAll(buildProgram);
afterEach(killAll);

class Run extends Odradek {
  /** Resolves to the exit status when the output is complete. */
  readonly closed = once(this.child, 'close').then(([code, signal]) => code ?? signal);

  constructor(words: string[], env = {}) {
    super(['run', ...words], { cwd, env: { ...process.env, ...env }, stdio: 'pipe' });
  }

  static script(code: string, options: string[] = [], env = {}): Run {
    return new Run([...options, '--', process.execPath, ...QUIET, '-e', code], env);
  }

  async firstLine(): Promise<string> {
    await expect.poll(() => this.output, PATIENT).toContain('\n');
    return this.output.split('\n')[0]!;
  }
}

it('gives the command the address of a broker, adds no output, and leaves nothing behind', async () => {
  const code = `
    const { Kafka } = require(${KAFKAJS});
    const brokers = [process.env.KAFKA_BOOTSTRAP_SERVERS];
    const admin = new Kafka({ brokers, logLevel: 0, connectionTimeout: 60000 }).admin();
    admin.connect().then(() => admin.listTopics()).then((topics) => {
      console.log(JSON.stringify({ topics, ...process.env }));
      return admin.disconnect();
    });`;
  const options = [
    '--topic',
    'orders',
    '--env',
    'APP_BROKERS',
    '-e',
    'APP_URL=kafka://{host}/{port}',
  ];
  // The application's variable would make startup fail if it reached the broker.
  const run = Run.script(code, options, { KAFKA_NUM_PARTITIONS: 'many' });
  expect(await run.closed).toBe(0);
  const seen = JSON.parse(run.output);
  const address = seen.KAFKA_BOOTSTRAP_SERVERS;
  expect(seen).toMatchObject({
    topics: ['orders'],
    KAFKA_BROKERS: address,
    SPRING_KAFKA_BOOTSTRAP_SERVERS: address,
    APP_BROKERS: address,
    APP_URL: `kafka://${address.replace(':', '/')}`,
    KAFKA_NUM_PARTITIONS: 'many',
  });
  expect(await accepts(address)).toBe(false);
  expect(readdirSync(cwd)).toEqual([]);
});

it('exits with the code of a failed command, and says what the broker has refused', async () => {
  const code = `
    const { Kafka } = require(${KAFKAJS});
    const brokers = [process.env.KAFKA_BROKERS];
    const producer = new Kafka({ brokers, clientId: 'shop', logLevel: 0, connectionTimeout: 60000 }).producer();
    const record = { topic: 'orders', messages: [{ value: 'x'.repeat(2000) }] };
    producer.connect().then(() => producer.send(record)).catch(() => process.exit(7));`;
  const run = Run.script(code, ['-o', 'message.max.bytes=1000', '-o', 'num.partitons=2']);
  expect(await run.closed).toBe(7);
  expect(run.output).toMatch(/^odradek: unknown config num.partitons/);
  expect(run.output).toMatch(/the command failed\. Possible causes:\n.*shop.*orders/);
});

it('no broker outlives odradek run after SIGKILL', async () => {
  const run = Run.script(WAITS, ['--brokers', '3']);
  const addresses = (await run.firstLine()).split(',');
  const findAccepting = () => Promise.all(addresses.map(accepts));
  expect(await findAccepting()).not.toContain(false);
  await run.stop('SIGKILL');
  await expect.poll(findAccepting, PATIENT).not.toContain(true);
});

describe('with POSIX signals', () => {
  it('passes a signal on, and keeps the broker running while the command cleans up', async () => {
    const code = `process.on('SIGINT', () => console.log('cleaning up')); ${WAITS}`;
    const run = Run.script(code);
    const address = await run.firstLine();
    run.signal('SIGINT');
    await expect.poll(() => run.output, PATIENT).toContain('cleaning up');
    expect(await accepts(address)).toBe(true);
    expect(await run.stop('SIGTERM')).toBe('SIGTERM');
    expect(await accepts(address)).toBe(false);
  });

  // Only the foreground process group may read a terminal, and a pipe in place of a stream is no terminal.
  it.each([[[]], [['--audit', '--json']]])(
    'with %j, the command has the process group and the very streams of odradek run',
    async (options) => {
      const [input, output] = ['input', 'output'].map((it) => join(temporaryDirectory(), it));
      writeFileSync(input!, 'typed');
      const files = [openSync(input!, 'r'), openSync(output!, 'a')];
      onTestFinished(() => files.forEach((it) => void closeSync(it)));
      const script =
        '[ "$(ps -o pgid= -p $$)" = "$(ps -o pgid= -p $PPID)" ] && ' +
        '[ -f /dev/fd/0 ] && [ -f /dev/fd/1 ] && [ -f /dev/fd/2 ] && echo "read: $(cat)"';
      const run = new Odradek(['run', ...options, '--', 'sh', '-c', script], {
        cwd,
        stdio: [files[0], files[1], files[1]],
      });
      await once(run.child, 'close');
      expect(readFileSync(output!, 'utf8')).toMatch(/^read: typed$/m);
    },
  );

  it('exits with 128 plus the number of a signal that reports a crash', async () => {
    expect(await new Run(['--', 'sh', '-c', 'ulimit -c 0; kill -ABRT $$']).closed).toBe(134);
  });

  it('reports a broker that dies before the command ends', async () => {
    const killBroker = 'for p in $(pgrep -P $PPID); do [ $p = $$ ] || kill -9 $p; done';
    const untilReaped = 'while [ "$(pgrep -P $PPID)" != $$ ]; do :; done';
    const run = new Run(['--', 'sh', '-c', `${killBroker}; ${untilReaped}`]);
    expect(await run.closed).toBe(0);
    expect(run.output).toContain('the broker exited before the command (signal SIGKILL)');
  });
});

it('gives the services free ports, and names them in variables', async () => {
  const code = `
      const { SCHEMA_REGISTRY_URL: a, KAFKA_REST_URL: b, KAFKA_CONNECT_URL: c, ODRADEK_ADMIN: d } = process.env;
      const urls = [a + '/subjects', b + '/topics', c + '/connectors', d + '/health/ready'];
      Promise.all(urls.map((url) => fetch(url))).then((all) => console.log(all.map((it) => it.status).join(), ...urls));`;
  const run = Run.script(code, ['--schema-registry', '--rest', '--connect', '--console']);
  expect(await run.closed).toBe(0);
  expect(run.output).toContain('200,200,200,200 ');
  expect(run.output).not.toMatch(/:(?:808\d|9644)\//);
});

it('without --, the options after the name of the command belong to the command', async () => {
  const words = ['--version', '-V', '--help', '-n', '2', '--', '--strict'];
  const script = join(cwd, 'print-arguments.js');
  writeFileSync(script, 'console.log(...process.argv.slice(2))');
  onTestFinished(() => rmSync(script));
  const run = new Run(['--topic', 'orders', process.execPath, script, ...words]);
  expect([await run.closed, run.output.split('\n')[0]]).toEqual([0, words.join(' ')]);
});

it('runs echo, which on Windows is a command of cmd.exe without a file', async () => {
  const run = new Run(['--', 'echo', 'greeting']);
  expect([await run.closed, run.output]).toEqual([0, expect.stringMatching(/^"?greeting/)]);
});

const FAILURES: [string[], number, string][] = [
  [['--topic', '--', 'a'], 1, "option '--topic <name[:partitions]>' argument missing before '--'"],
  [['--', 'npm test'], 127, 'command not found\nThe command does not run in a shell'],
  [['--', 'no-such-command'], 127, 'cannot run no-such-command: command not found'],
  [['--', 'no-such.cmd'], 127, 'cannot run no-such.cmd: command not found'],
  [['-o', 'num.partitions=0', '--', 'no-such-command'], 1, 'Value must be at least 1'],
  [['--env', 'A={hots}', '--', 'a'], 1, 'It has {hots}: use {servers}, {host} or {port}'],
];

it.each(FAILURES)('odradek run %j exits with %i and the reason', async (words, code, message) => {
  const run = new Run(words);
  expect(await run.closed).toBe(code);
  expect(run.output).toContain(message);
});

it.each([[[]], [['--brokers', '3']], [['--brokers', '3', '--testing']]])(
  'with %j, says so if no client of the command has connected',
  async (more) => {
    const options = ['--topic', 'orders', ...more];
    const idle = Run.script('', options);
    expect(await idle.closed).toBe(0);
    expect(idle.output).toMatch(/no Kafka client connected .*--env NAME.*--port 9092/);
    const code = `
      const { Kafka } = require(${KAFKAJS});
      const brokers = process.env.KAFKA_BROKER.split(',');
      const admin = new Kafka({ brokers, logLevel: 0, connectionTimeout: 60000 }).admin();
      admin.connect().then(() => admin.disconnect()).then(() => console.log(process.env.KAFKA_BOOTSTRAP));`;
    const used = Run.script(code, options, { KAFKA_BOOTSTRAP: 'mine' });
    expect(await used.closed).toBe(0);
    expect(used.output).toBe('mine\n');
  },
  120_000,
);

it.each([
  ['./gradlew test', './gradlew test --rerun --no-configuration-cache'],
  ['./gradlew test --rerun', undefined],
  ['go test ./...', 'go test -count=1'],
  ['cargo test', undefined],
])('after "%s" without a client, the remedy for cached tests is %s', async (line, remedy) => {
  const run = new Run(['--', process.execPath, '-e', '', line]);
  expect(await run.closed).toBe(0);
  expect(/every time, use "(.*)"/.exec(run.output)?.[1]).toBe(remedy);
});
