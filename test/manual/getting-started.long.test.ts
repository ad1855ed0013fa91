/** Runs the commands of docs/getting-started.md in order, and compares their output with the page. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, expect, it, vi } from 'vitest';
import { buildProgram, killAll, Program } from '../cli/program-process.ts';
import { codeBlocksOf, root, wordsOf } from './pages.ts';

const blocks = codeBlocksOf('docs/getting-started.md');
const directory = mkdtempSync(join(tmpdir(), 'odradek-tutorial-'));

afterAll(async () => {
  await killAll();
  rmSync(directory, { recursive: true });
});

/** Splits output into lines, and masks what differs between runs: ports, the data directory and durations. */
function linesOf(output: string): string[] {
  return stripVTControlCharacters(output)
    .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
    .replace(/(?<=data in ).*(?=odradek-data)/, '')
    .replace(/(?<=no members for )[^:]+|(?<=\()[\d.]+ms/g, 'DURATION')
    .trimEnd()
    .split(/\r?\n/);
}

const steps = blocks
  .filter(({ language }) => language === 'console')
  .flatMap(({ code }) => code.split(/^\$ /m).slice(1))
  .map((step) => {
    const [command, ...output] = step.split('\n');
    return { command: command!, expected: linesOf(output.join('\n')) };
  });

/** Writes the tutorial's test file, with the packages that it finds in a clone. */
function writeProject(): void {
  const modules = join(directory, 'node_modules');
  mkdirSync(modules);
  symlinkSync(root, join(modules, 'odradek'), 'junction');
  symlinkSync(join(root, 'node_modules', 'kafkajs'), join(modules, 'kafkajs'), 'junction');
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  const { code } = blocks.find(({ language }) => language === 'js')!;
  writeFileSync(join(directory, 'first.test.js'), code);
}

async function run(command: string, env: NodeJS.ProcessEnv): Promise<string[]> {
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
  expect(exitCode, `${command}\n${output}`).toBe(0);
  return linesOf(output);
}

it('every command of the tutorial prints what the page shows', async () => {
  buildProgram();
  writeProject();
  const [start, ...rest] = steps;
  const freePorts = ['--port', '0', '--admin-port', '0', '--log-level', 'silent'];
  const broker = new Program([...wordsOf(start!.command).slice(2), ...freePorts], {
    cwd: directory,
  });
  const [address] = await broker.serving();
  await vi.waitFor(() => expect(linesOf(broker.output)).toEqual(start!.expected), 60_000);
  const admin = /admin on (\S+)/.exec(broker.output)![1];
  const env = { ...process.env, ODRADEK_BOOTSTRAP_SERVERS: address, ODRADEK_ADMIN: admin };
  expect(rest.at(-1)!.command).toContain('first.test.js');
  for (const { command, expected } of rest) {
    const lines = await run(command, env);
    // The summary that Node's test runner prints differs between versions, so the page omits it.
    const shown = command.startsWith('node') ? lines.filter((it) => it.startsWith('✔')) : lines;
    expect(shown, command).toEqual(expected);
  }
  expect(await broker.stop('SIGINT')).toBe(0);
});
