/** `odradek run --chaos` as a process. test/suites/clients/testing/chaos.js runs it with programs that have classic bugs. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { runInForeground } from '../../../src/platform/process/foreground-command.ts';
import { accepts } from '../../support/accepts.js';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const PROGRAMS = fileURLToPath(
  new URL('../../suites/clients/node/chaos-programs.js', import.meta.url),
);
const DOUBLES = [process.execPath, PROGRAMS, 'retry-without-idempotence', 'buggy'];
const node = (code: string): string[] => [process.execPath, '-e', code];

async function run(options: string[], command: string[]): Promise<[number | string, string]> {
  const program = new Odradek(['run', '--topic', 'orders', ...options, '--', ...command]);
  await new Promise((resolve) => program.child.once('close', resolve));
  return [await program.ended, program.output];
}

beforeAll(buildProgram);
afterEach(killAll);

it('reduces a failure to one fault, repeats it, and prints a command that fails again', async () => {
  const [code, output] = await run(['--chaos', '--seed', '7', '--runs', '1'], DOUBLES);
  expect(code).toBe(1);
  expect(output).toContain('odradek chaos: without faults: passed\n');
  expect(output).toMatch(
    /RECORDS WERE DOUBLED with seed 7, after 1 fault \(reduced from 2\):\n {2}The broker handled the 1st write of client shop to orders, but the acknowledgement was lost.\nIt happened again in 3 of 3 repetitions.\n/,
  );
  // Only the run of the seed shows the command's output.
  expect(output.match(/AssertionError/g)).toHaveLength(1);
  const [, options] = /^To repeat it: odradek run --topic orders (.*?) -- /m.exec(output)!;
  expect(options).toBe('--chaos --seed 7 --faults write-1-1');
  expect(await run(options!.split(' '), DOUBLES)).toEqual([1, expect.stringContaining('DOUBLED')]);
});

it('moves a leader to another broker of a cluster', async () => {
  const options = ['--chaos', '--brokers', '3', '--seed', '9', '--faults', 'write-1-1'];
  const [code, output] = await run(options, DOUBLES);
  expect(output).toMatch(
    /The leader of orders-0 moved from broker (\d) to (?!\1)\d during the 1st/,
  );
  expect(code).toBe(0);
});

it('closes a connection that a client has leaked, so that its process can exit', async () => {
  const leaks = `
    const { Kafka } = require(${JSON.stringify(createRequire(import.meta.url).resolve('kafkajs'))});
    const brokers = process.env.KAFKA_BROKERS.split(',');
    const producer = new Kafka({ brokers, logLevel: 0, connectionTimeout: 60000 }).producer();
    producer.connect().then(() => producer.send({ topic: 'orders', messages: [{ value: 'a' }] }));
    setTimeout(() => process.exit(3), 60000).unref();`;
  const [code] = await run(['--chaos', '--seed', '7', '--faults', 'write-1-1'], node(leaks));
  expect(code).toBe(0);
});

it('tries no seed if the command fails without faults, and exits as the command did', async () => {
  const [code, output] = await run(['--chaos', '--runs', '5'], node('process.exit(7)'));
  expect(code).toBe(7);
  expect(output).toContain('the command failed (exit code 7), although no fault was injected');
  expect(output).not.toContain('seed');
});

it('starts no further run after a signal that the command has handled', async () => {
  const waits = `process.on('SIGTERM', () => process.exit(0)); console.log('waiting'); setInterval(() => {}, 1000)`;
  const program = new Odradek(['run', '--chaos', '--runs', '5', '--', ...node(waits)]);
  await waitUntil(() => program.output.includes('waiting'), 'the command to start');
  expect(await program.stop()).toBe('SIGTERM');
  expect(program.output).toBe('waiting\nodradek chaos: interrupted in the run without faults\n');
});

it('a time limit also ends a descendant that ignores SIGTERM', async () => {
  const directory = temporaryDirectory();
  const file = join(directory, 'port');
  const listens = `process.on('SIGTERM', () => {});
    const server = net.createServer().listen(0, '127.0.0.1', () => fs.writeFileSync(process.argv[1], String(server.address().port)))`;
  const command = ['sh', '-c', '"$@"; exit', 'sh', ...node(listens), file];
  expect(await runInForeground(command, process.env, { output: 'none', limitMs: 10_000 })).toBe(
    'SIGTERM',
  );
  const address = `127.0.0.1:${readFileSync(file, 'utf8')}`;
  await waitUntil(async () => !(await accepts(address)), 'the descendant to exit');
});

it.each([
  [[], 0],
  [['--fail-on', 'untested'], 1],
])('says that nothing was tested, and with %j exits with %i', async (options, code) => {
  const verdict = 'odradek audit: not tested, because no Kafka client connected';
  expect(await run(['--chaos', ...options], node(''))).toEqual([
    code,
    expect.stringContaining(verdict),
  ]);
});

it('fails without running the command if the worker cannot start', async () => {
  const [code, output] = await run(
    ['--audit', '--worker', 'exit 3'],
    node('console.log("ran", 1)'),
  );
  expect([code, output]).toEqual([1, expect.stringContaining('the worker failed (exit code 3)')]);
  expect(output).not.toContain('ran 1');
});

it('ends the worker after a signal that arrives before the command has started', async () => {
  const listens = `s = net.createServer().listen(0, '127.0.0.1', () => console.log('port', s.address().port))`;
  const program = new Odradek([
    'run',
    '--chaos',
    '--worker',
    `"${process.execPath}" -e "${listens}"`,
    '--',
    ...node(''),
  ]);
  await waitUntil(() => /port .*\n/.test(program.output), 'the worker to start');
  // A Windows process cannot die of a signal, so it exits with the code that a shell reports for it.
  expect(await program.stop()).toBe(process.platform === 'win32' ? 143 : 'SIGTERM');
  expect(await accepts(`127.0.0.1:${/port (\d+)/.exec(program.output)![1]}`)).toBe(false);
});

it.each([
  [['--fail-on', 'risk'], '--fail-on requires --audit'],
  [['--audit', '--fail-on', 'risks'], '"risks" is not one of risk, untested'],
  [['--audit', '--expect-keys', 'orders'], 'as in orders:bills'],
  [['--chaos', '--inject', 'killWorker'], 'requires --worker'],
  [['--seed', '1'], '--seed requires --chaos'],
  [['--chaos', '--runs', '0'], '--runs'],
  [['--chaos', '--faults', 'write-1-1'], '--faults requires --seed'],
  [['--chaos', '--seed', '1', '--faults', 'write-1-5'], 'seed 1 has no fault "write-1-5"'],
  [['--chaos', '--data-dir', 'data'], 'each run needs a new broker'],
])('refuses %j', async (options, message) => {
  const [code, output] = await run(options, node(''));
  expect(code).not.toBe(0);
  expect(output).toContain(message);
});

it.each([
  ['--check --seed 1', "'--check' cannot be used with option '--seed"],
  ['--check --budget soon', 'It must be a duration'],
  ['--chaos --exactly-once', '--exactly-once requires --check'],
  ['--inject redeliver', '--inject requires --chaos or --check'],
  ['--budget 1m', '--budget requires --check'],
  ['--check', 'NOT TESTED: covered 0 of 0 points in 1 run; no Kafka client connected'],
])('%s fails for a command that does nothing', async (options, message) => {
  const [code, output] = await run(options.split(' '), node('0'));
  expect(output).toContain(message);
  expect(code).not.toBe(0);
});

it('keeps a worker running until its records have arrived again', async () => {
  const worker = `"${process.execPath}" "${join(PROGRAMS, '../pairs.js')}" revoked corrected`;
  const options = [
    '--chaos',
    '--inject',
    'redeliver',
    '--seed',
    '5',
    '--topic',
    'bills',
    '--worker',
    worker,
  ];
  const [code, output] = await run(options, [
    process.execPath,
    join(PROGRAMS, '../pairs.js'),
    'no-flush',
    'corrected',
  ]);
  expect(output).toContain('Group billing received orders-0 again from offset 0');
  expect(code).toBe(0);
});
