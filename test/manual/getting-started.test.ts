/**
 * Runs the commands of docs/getting-started.md in order, alone and after the README's quick start, and compares their
 * output with the page. Runs the first programs of the README and of two other pages.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { buildProgram, killAll, Odradek } from '../cli/program-process.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { codeBlocksOf, root, wordsOf } from './pages.ts';

type Step = { command: string; expected: string[] };
/** `env` leads Odradek's client commands to this broker. */
type Broker = { program: Odradek; env: NodeJS.ProcessEnv };

const TUTORIAL = 'docs/getting-started.md';
/** Matches a command that starts a broker, up to its options. */
const START = /^(?:npm start --|npx (?:\S+ )*?odradek\S* start)/;

let directory: string;

afterAll(killAll);

/** Splits output into lines, and masks what differs between runs: ports, the data directory and durations. */
function linesOf(output: string): string[] {
  return stripVTControlCharacters(output)
    .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
    .replace(/(?<=data in ).*(?=odradek-data)/, '')
    .replace(/(?<=no members for )[^:]+|(?<=\()[\d.]+ms/g, 'DURATION')
    .trimEnd()
    .split(/\r?\n/);
}

/** Returns the commands in the console blocks of a page, each with the output that the page shows. */
function stepsOf(page: string): Step[] {
  return codeBlocksOf(page)
    .filter(({ language }) => language === 'console')
    .flatMap(({ code }) => code.split(/^\$ /m).slice(1))
    .map((step) => {
      const [command, ...output] = step.split('\n');
      return { command: command!, expected: linesOf(output.join('\n')) };
    });
}

/** Writes the tutorial's test file into a project as `npm init -y` makes it. */
function writeProject(): void {
  const modules = join(directory, 'node_modules');
  mkdirSync(modules);
  symlinkSync(root, join(modules, 'odradek'), 'junction');
  for (const name of ['kafkajs', 'vitest'])
    symlinkSync(join(root, 'node_modules', name), join(modules, name), 'junction');
  writeFileSync(join(directory, 'package.json'), '{ "type": "commonjs" }');
  const { code } = codeBlocksOf(TUTORIAL).find(({ language }) => language === 'js')!;
  writeFileSync(join(directory, 'first.test.mjs'), code);
}

async function run(command: string, env: NodeJS.ProcessEnv, expectedCode = 0): Promise<string[]> {
  const [name, ...words] = wordsOf(command);
  const args = name === 'node' ? words : [join(root, 'bin', `${words[0]}.js`), ...words.slice(1)];
  const child = spawn(process.execPath, args, { cwd: directory, env });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
  }
  const [exitCode] = await once(child, 'close');
  expect(exitCode, `${command}\n${output}`).toBe(expectedCode);
  return linesOf(output);
}

/** Starts the broker as the page does, but on free ports. */
async function startBrokerOf(page: string): Promise<Broker> {
  const { command, expected } = stepsOf(page).find((it) => START.test(it.command))!;
  const freePorts = ['--port', '0', '--admin-port', '0', '--log-level', 'silent'];
  const args = ['start', ...wordsOf(command.replace(START, '')), ...freePorts];
  const program = new Odradek(args, { cwd: directory });
  const [address] = await program.serving();
  await vi.waitFor(() => expect(linesOf(program.output)).toEqual(expected), 60_000);
  const admin = /admin on (\S+)/.exec(program.output)![1];
  const env = { ...process.env, ODRADEK_BOOTSTRAP_SERVERS: address, ODRADEK_ADMIN: admin };
  return { program, env };
}

/** Produces and consumes as the quick start does. `npm test` does not require kcat, so Odradek's commands replace it. */
async function followQuickStart({ env }: Broker): Promise<void> {
  const steps = stepsOf('README.md').filter(({ command }) => command.includes('kcat'));
  expect(steps).toHaveLength(2);
  const [, value, written] = /^echo ('.*') \| kcat -P -b \S+ -t (\S+)$/.exec(steps[0]!.command)!;
  const [, read] = /^kcat -C -b \S+ -t (\S+) -e -q$/.exec(steps[1]!.command)!;
  await run(`npx odradek produce ${written} ${value}`, env);
  const lines = await run(`npx odradek consume ${read} --from-beginning --exit`, env);
  expect(lines).toEqual(steps[1]!.expected);
}

/** Runs the commands that follow the tutorial's `start`, and stops the broker. */
async function followTutorial({ program, env }: Broker): Promise<void> {
  const steps = stepsOf(TUTORIAL).filter(({ command }) => !START.test(command));
  expect(steps.at(-1)!.command).toContain('first.test.mjs');
  for (const { command, expected } of steps) {
    const lines = await run(command, env);
    // The summary that Node's test runner prints differs between versions, so the page omits it.
    const shown = command.startsWith('node') ? lines.filter((it) => it.startsWith('✔')) : lines;
    expect(shown, command).toEqual(expected);
  }
  expect(await program.stop('SIGINT')).toBe(0);
}

beforeAll(buildProgram);
beforeEach(() => {
  directory = temporaryDirectory();
  writeProject();
});

it('every command of the tutorial prints what the page shows', async () => {
  await followTutorial(await startBrokerOf(TUTORIAL));
});

it("the tutorial works on the running broker of the README's quick start", async () => {
  const broker = await startBrokerOf('README.md');
  await followQuickStart(broker);
  await followTutorial(broker);
});

it("the tutorial works on the data that the README's quick start has left", async () => {
  const broker = await startBrokerOf('README.md');
  await followQuickStart(broker);
  expect(await broker.program.stop('SIGINT')).toBe(0);
  await followTutorial(await startBrokerOf(TUTORIAL));
});

it("the README's test passes", async () => {
  const { code } = codeBlocksOf('README.md').find(({ language }) => language === 'js')!;
  writeFileSync(join(directory, 'retry.test.mjs'), code);
  const lines = await run('node --test --test-reporter=tap retry.test.mjs', process.env);
  expect(lines).toContain('# pass 1');
  expect(lines.filter((line) => line.includes('kafkajs'))).toEqual([]);
});

it('the Node program of docs/connecting.md produces its record under odradek run', async () => {
  const { code } = codeBlocksOf('docs/connecting.md').find(({ language }) => language === 'js')!;
  const check = `
    const consume = [${JSON.stringify(join(root, 'bin', 'odradek.js'))}, 'consume', 'orders', '--from-beginning', '--exit'];
    (await import('node:child_process')).execFileSync(process.execPath, consume, { stdio: 'inherit' });`;
  writeFileSync(join(directory, 'send-order.mjs'), code + check);
  expect(await run('npx odradek run -- node send-order.mjs', process.env)).toContain('one pizza');
});

describe('the samples of docs/testing/javascript.md', () => {
  const COMMAND = 'node --test --test-reporter=tap billing.test.js';

  /** Writes the page's test for a runner, and the application that it describes. `billKey` is the expression for a bill's key. */
  function writeBilling(runner: string, billKey: string): void {
    const samples = codeBlocksOf('docs/testing/javascript.md');
    const { code } = samples.find((it) => it.code.includes(`from '${runner}'`))!;
    const application = `
      import { Kafka, logLevel } from 'kafkajs';
      export async function startBilling(bootstrapServers) {
        const client = new Kafka({ brokers: [bootstrapServers], clientId: 'shop', logLevel: logLevel.NOTHING });
        const producer = client.producer();
        const consumer = client.consumer({ groupId: 'billing' });
        await producer.connect();
        await consumer.subscribe({ topic: 'orders', fromBeginning: true });
        await consumer.run({
          eachMessage: ({ message }) => producer.send({ topic: 'bills', messages: [{ key: ${billKey}, value: 'due' }] }),
        });
        return { stop: () => consumer.disconnect().then(() => producer.disconnect()) };
      }`;
    writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(directory, 'billing.js'), application);
    writeFileSync(join(directory, 'billing.test.js'), code);
  }

  it('the test for Vitest passes', async () => {
    writeBilling('vitest', 'message.key');
    const lines = await run('node node_modules/vitest/vitest.mjs run billing', process.env);
    expect(lines).toContainEqual(expect.stringMatching(/Tests +1 passed/));
  });

  it('the test for node --test passes without a report', async () => {
    writeBilling('node:test', 'message.key');
    const lines = await run(COMMAND, process.env);
    expect(lines).toContain('# pass 1');
    expect(lines.filter((line) => line.includes('shop'))).toEqual([]);
  });

  it("the test for node --test prints the report of the application's requests and exits, if its assertion fails", async () => {
    writeBilling('node:test', "'wrong'");
    const lines = await run(COMMAND, process.env, 1);
    expect(lines).toContain('# fail 1');
    expect(lines).toContainEqual(expect.stringMatching(/shop.*Produce|Produce.*shop/));
  });
});
