// Tests the V8 code cache of the CLI (bin/compiled.cjs).
import { execFile, execFileSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { beforeEach, describe, expect, it } from 'vitest';
import { root } from '../../support/run.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, Odradek, preloading } from '../program-process.ts';

const runner = fileURLToPath(new URL('../../../bin/compiled.cjs', import.meta.url));
const RUN = 'require(process.argv[1]).runCommand(process.argv[2], false);';
/** Returns a script that listens like a broker until its code cache has been saved under this name. */
const brokerScript = (cacheName: 'start' | 'restart'): string => `
const [runner, dist, name] = process.argv.slice(1);
require(runner).runCommand(dist, true);
require('node:diagnostics_channel').channel('odradek:broker:${cacheName}').publish();
const server = require('node:net').createServer().listen(0, '127.0.0.1');
const { readdirSync } = require('node:fs');
const path = require('node:path').join('/${cacheName}', name);
const isKept = () => readdirSync(dist + '/compiled', { recursive: true }).some((it) => it.endsWith(path));
const timer = setInterval(() => {
  if (!isKept()) return;
  clearInterval(timer);
  server.close();
}, 20);
`;
const START = brokerScript('start');

const OTHER = 'other-C-aAdejE.cjs';
const SAID = 'first other main.cjs\n';
/** The mtime that files have in npm archives. */
const LONG_AGO = new Date('1985-10-26T08:15:00Z');

let dist: string;
const textOf = (word: string): string => `
const { name } = require('./${OTHER}');
exports.say = () => '${word} ' + name + ' ' + require('node:path').basename(__filename);
console.log(exports.say());
`;

function writeScript(name: string, text: string, time = LONG_AGO): void {
  const path = join(dist, 'bundle', name);
  writeFileSync(path, text);
  utimesSync(path, time, time);
}

beforeEach(() => {
  dist = temporaryDirectory();
  mkdirSync(join(dist, 'bundle'));
  writeScript('main.cjs', textOf('first'));
  writeScript(OTHER, "exports.name = 'other';");
});

const run = (program = RUN, ...flags: readonly string[]): string => {
  const args = [...flags, '-e', program, runner, dist, OTHER];
  return execFileSync(process.execPath, args, { encoding: 'utf8' });
};

/** Returns the cache files of the script, including temporary ones. */
const keptFiles = (): string[] => {
  const names = readdirSync(join(dist, 'compiled'), { recursive: true }) as string[];
  return names.filter((name) => name.includes(OTHER)).map((name) => join(dist, 'compiled', name));
};

/** Runs the command and returns whether it wrote a cache file, which it does when it cannot use the existing one. */
const isKeptAnew = (): boolean => {
  const before = keptFiles().map((path) => statSync(path).ctimeMs);
  expect(run()).toBe(SAID);
  return String(keptFiles().map((path) => statSync(path).ctimeMs)) !== String(before);
};

it('runs scripts that require each other, and reuses their code cache', () => {
  expect(run()).toBe(SAID);
  expect(keptFiles()).toHaveLength(1);
  expect(isKeptAnew()).toBe(false);
});

it('shares the cache of start with other commands, but not the reverse', () => {
  expect(run(START)).toBe(SAID);
  expect(keptFiles()).toHaveLength(1);
  expect(isKeptAnew()).toBe(false);
  rmSync(keptFiles()[0]!);
  run();
  run(START);
  expect(keptFiles()).toHaveLength(2);
});

it('saves the cache again at the first restart, and shares that one with other commands', () => {
  run(START);
  const [first] = keptFiles();
  expect(run(brokerScript('restart'))).toBe(SAID);
  rmSync(first!);
  expect(keptFiles()).toHaveLength(1);
  expect(isKeptAnew()).toBe(false);
});

it("removes a restart's cache that Node rejects when it saves that of a first startup", () => {
  run(brokerScript('restart'), '--no-opt');
  const [rejected] = keptFiles();
  run(START);
  expect(keptFiles()).toEqual([rejected!.replace('restart', 'start')]);
});

it('odradek start announces a restart only on a directory where a node has run', async () => {
  buildProgram();
  const listener = join(dist, 'listener.cjs');
  writeFileSync(
    listener,
    "require('node:diagnostics_channel').subscribe('odradek:broker:restart', () => console.log('RESTART'));",
  );
  const env = { ...process.env, NODE_OPTIONS: `--require ${JSON.stringify(listener)}` };
  for (const isRestart of [false, true]) {
    const program = new Odradek(['start', '--port=0', `--data-dir=${join(dist, 'data')}`], { env });
    await program.serving();
    expect(await program.stop()).toBe(0);
    expect(program.output.includes('RESTART')).toBe(isRestart);
  }
});

describe('on a fresh installation', () => {
  let installation: string;
  beforeEach(() => {
    buildProgram();
    installation = temporaryDirectory();
    for (const path of ['bin', 'dist/bundle', 'package.json'])
      cpSync(join(root, path), join(installation, path), { recursive: true });
    symlinkSync(join(root, 'node_modules'), join(installation, 'node_modules'), 'junction');
  });

  const odradek = (words: string[], env = {}) =>
    promisify(execFile)(process.execPath, [join(installation, 'bin/odradek.js'), ...words], {
      cwd: installation,
      env: { ...process.env, ...env },
    });
  const EMPTY_COMMAND = ['--', process.execPath, '-e', '0'];

  /** Returns the time of the last change of each cache file, by its directory and its name without the hash. */
  function cacheFiles(): Record<string, number> {
    const directory = join(installation, 'dist/compiled');
    const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' });
    const entries = paths
      .filter((path) => path.includes('.cjs'))
      .map((path) => [
        `${basename(dirname(path))}/${basename(path).replace(/-[\w-]{8}\.cjs$/, '')}`,
        statSync(join(directory, path)).ctimeMs,
      ]);
    return Object.fromEntries(entries);
  }

  /** Returns an environment in which each process of `odradek` first runs this code. */
  function withPreload(code: string) {
    writeFileSync(join(installation, 'preload.cjs'), code);
    return { NODE_OPTIONS: preloading(join(installation, 'preload.cjs')) };
  }

  it('a short odradek run leaves the caches of both its processes, and the next run keeps them', async () => {
    // On a busy machine, even this run lasts until the broker saves its cache from a timer.
    const env = withPreload(`
      const { setInterval } = globalThis;
      globalThis.setInterval = (act, ms, ...rest) => setInterval(act, ms === 1000 ? 1e6 : ms, ...rest);`);
    await odradek(['run', ...EMPTY_COMMAND], env);
    const saved = cacheFiles();
    const names = ['run/main-parts', 'run/client', 'start/main-parts', 'start/broker'];
    expect(Object.keys(saved)).toEqual(expect.arrayContaining(names));
    expect(Object.keys(saved).filter((name) => name.includes('.cjs'))).toEqual([]);
    await odradek(['run', ...EMPTY_COMMAND], env);
    expect(cacheFiles()).toEqual(saved);
  });

  it('odradek run removes the temporary file of a run that was interrupted while it saved its cache', async () => {
    const env = withPreload(`
      if (process.argv[2] === 'run') require('node:fs').renameSync = () => process.kill(process.pid, 'SIGKILL');`);
    const temporaryFiles = () =>
      Object.keys(cacheFiles()).filter((name) => /^run\/.*\.cjs\./.test(name));
    await expect(odradek(['run', ...EMPTY_COMMAND], env)).rejects.toThrow();
    expect(temporaryFiles()).toHaveLength(1);
    await odradek(['run', ...EMPTY_COMMAND]);
    expect(temporaryFiles()).toEqual([]);
  });

  it('odradek run spawns its broker before it loads the large chunks', async () => {
    const env = withPreload(`
      if (process.argv[2] === 'run') {
        const [fs, children] = [require('node:fs'), require('node:child_process')];
        const [{ openSync }, { spawn }] = [fs, children];
        fs.openSync = (path, ...rest) => {
          const [, chunk] = /bundle.(broker|client)-.{8}\\.cjs$/.exec(path) ?? [];
          if (chunk) console.log(chunk);
          return openSync(path, ...rest);
        };
        children.spawn = (...args) => {
          console.log('spawn');
          return spawn(...args);
        };
      }`);
    const { stdout } = await odradek(['run', ...EMPTY_COMMAND], env);
    expect(stdout.split('\n')[0]).toBe('spawn');
    expect(stdout).toContain('client');
  });

  it.each([
    ['start', '--help'],
    ['start', '--memory', '--port=0', '--override=num.partitions=many'],
  ])('%s %s leaves no cache, because it has run too little of the broker', async (...words) => {
    await odradek(words).catch(() => {});
    expect(cacheFiles()).toEqual({});
  });
});

it('removes the temporary file of a process that was killed while it saved the cache', () => {
  const kill = "require('node:fs').promises.rename = () => process.kill(process.pid, 'SIGKILL');";
  expect(() => run(kill + RUN)).toThrow();
  expect(keptFiles().map((path) => basename(path))).toEqual([expect.stringContaining(`${OTHER}.`)]);
  run();
  expect(keptFiles().map((path) => basename(path))).toEqual([OTHER]);
});

it('recompiles a changed source, even if its length is the same', () => {
  run();
  writeScript('main.cjs', textOf('later'));
  expect(run()).toBe('later other main.cjs\n');
  writeScript(OTHER, "exports.name = 'third';", new Date('1984-01-01'));
  expect(run()).toBe('later third main.cjs\n');
});

it.each<[string, (code: Buffer) => Uint8Array]>([
  ['is empty', () => Buffer.alloc(0)],
  ['is cut short', (code) => code.subarray(0, code.length / 2)],
  ['has a wrong byte', (code) => code.with(-20, 0xa5)],
  ['has wrong bytes', (code) => code.fill(0xa5, code.length / 2)],
  ['has lost its contents', (code) => code.fill(0)],
])('ignores and replaces a cache file that %s', (_, damage) => {
  run();
  const [path] = keptFiles();
  writeFileSync(path!, damage(readFileSync(path!)));
  expect(isKeptAnew()).toBe(true);
  expect(isKeptAnew()).toBe(false);
});

it('replaces a cache that Node created with other flags', () => {
  expect(run(RUN, '--no-opt')).toBe(SAID);
  expect(isKeptAnew()).toBe(true);
  expect(isKeptAnew()).toBe(false);
});

it('writes one complete cache file when several processes run concurrently', async () => {
  const args = ['-e', RUN, runner, dist];
  const runs = Array.from({ length: 4 }, () => promisify(execFile)(process.execPath, args));
  for (const { stdout } of await Promise.all(runs)) expect(stdout).toBe(SAID);
  expect(keptFiles()).toHaveLength(1);
  expect(isKeptAnew()).toBe(false);
});

it('leaves no temporary file when it cannot save the cache', () => {
  run();
  const [path] = keptFiles();
  rmSync(path!);
  mkdirSync(path!);
  expect(run()).toBe(SAID);
  expect(keptFiles()).toEqual([path]);
});

it('still runs when the cache directory cannot be created', () => {
  writeFileSync(join(dist, 'compiled'), 'no directory');
  expect(run()).toBe(SAID);
  expect(readFileSync(join(dist, 'compiled'), 'utf8')).toBe('no directory');
});

it('bundles no dynamic import, which cached scripts cannot use on Node 20', () => {
  buildProgram();
  const bundle = fileURLToPath(new URL('../../../dist/bundle/', import.meta.url));
  const scripts = readdirSync(bundle).filter((name) => name.endsWith('.cjs'));
  const importing = scripts.filter((name) =>
    /[^.\w]import\(/.test(readFileSync(join(bundle, name), 'utf8')),
  );
  expect(scripts.length).toBeGreaterThan(10);
  expect(importing).toEqual([]);
});

it("gives each large script a name with a hash, because Deno's cache compares only their lengths", () => {
  buildProgram();
  const bundle = fileURLToPath(new URL('../../../dist/bundle', import.meta.url));
  const large = readdirSync(bundle, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.cjs') && readFileSync(join(bundle, name)).length > 16_383,
  );
  expect(large.length).toBeGreaterThan(10);
  expect(large.filter((name) => !/-[\w-]{8}\.cjs$/.test(name))).toEqual([]);
});

it('keeps the testing API out of the chunk that every client command loads', () => {
  buildProgram();
  const bundle = fileURLToPath(new URL('../../../dist/bundle', import.meta.url));
  const name = readdirSync(bundle).find((it) => /^client-[\w-]{8}\.cjs$/.test(it));
  const text = readFileSync(join(bundle, name!), 'utf8');
  expect(['KafkaError', 'WaitError'].filter((it) => text.includes(it))).toEqual(['KafkaError']);
});
