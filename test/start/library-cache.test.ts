// Tests the V8 code cache of the built library (config/build/cached-chunks.js), each time in a copy of the package.
import { execFile } from 'node:child_process';
import { cpSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'rolldown';
import { beforeAll, beforeEach, expect, it } from 'vitest';
import { buildProgram } from '../cli/program-process.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const root = join(import.meta.dirname, '../..');
const PROGRAM = `
import { startTestBroker } from 'odradek/testing';
const broker = await startTestBroker({ topics: { orders: { records: [{ value: 'first' }] } } });
console.log((await broker.records('orders'))[0].value);
await broker.stop();
`;
let directory: string;

beforeAll(buildProgram, 600_000);
beforeEach(() => {
  directory = temporaryDirectory();
  for (const path of ['package.json', 'bin', 'dist/bundle']) {
    cpSync(join(root, path), join(directory, path), { recursive: true });
  }
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'), 'junction');
  writeFileSync(join(directory, 'program.js'), PROGRAM);
});

async function run(...args: string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, args, { cwd: directory })).stdout;
}

/** Returns the inode of each file of the library's cache. A cache that is saved again gets a new inode. */
function cacheFiles(): number[] {
  const compiled = join(directory, 'dist/compiled');
  return readdirSync(compiled, { recursive: true, encoding: 'utf8' })
    .filter((path) => basename(path).startsWith('body-'))
    .map((path) => statSync(join(compiled, path)).ino);
}

it('the library saves one cache per chunk in parallel first runs, and reuses it', async () => {
  expect(await Promise.all([run('program.js'), run('program.js')])).toEqual(['first\n', 'first\n']);
  const saved = cacheFiles();
  expect(saved).toHaveLength(2);
  expect(await run('program.js')).toBe('first\n');
  expect(cacheFiles()).toEqual(saved);
});

it('the library runs where no cache can be saved', async () => {
  writeFileSync(join(directory, 'dist/compiled'), '');
  expect(await run('program.js')).toBe('first\n');
});

it('the library gives import and require the same copy', async () => {
  const code =
    "import('odradek/testing').then((it) => console.log(it.ConfigError === require('odradek').ConfigError))";
  expect(await run('-e', code)).toBe('true\n');
});

it('the library can be bundled into a program', async () => {
  const output = { dir: join(directory, 'out') };
  await build({ cwd: directory, input: './program.js', platform: 'node', output });
  // The broker requires these files at run time, which no bundler follows.
  cpSync(join(directory, 'dist/bundle/packages'), join(output.dir, 'packages'), {
    recursive: true,
  });
  for (const path of ['dist', 'bin']) rmSync(join(directory, path), { recursive: true });
  expect(await run('out/program.js')).toBe('first\n');
});
