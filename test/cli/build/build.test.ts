// Tests config/build/set-up.js, which prepares a clone, and build.js, which also runs after an install.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const FILES = [
  'package.json',
  'tsconfig.json',
  'config/build/build.js',
  'config/build/build-state.js',
  'config/build/commit.js',
  'config/build/exclusively.js',
  'config/build/packed-scripts.js',
  'config/build/set-up.js',
];

let clone: string;
beforeEach(() => {
  clone = temporaryDirectory();
  for (const name of ['config/build', 'src', 'dist'])
    mkdirSync(join(clone, name), { recursive: true });
  for (const name of FILES) copyFileSync(join(root, name), join(clone, name));
  writeFileSync(
    join(clone, 'config/build/compile.js'),
    "export * from '../../node_modules/compile.mjs';",
  );
  writeFileSync(join(clone, 'dist', '.built'), '');
});

const run = (script: string): void => {
  execFileSync(process.execPath, [script], { cwd: clone, stdio: 'pipe' });
};

it('restores package.json after a pack that was interrupted', () => {
  const path = join(clone, 'package.json');
  utimesSync(path, 1_700_000_000.0004, 1_700_000_000.0004);
  const { mtimeMs } = statSync(path);
  const text = readFileSync(path, 'utf8');
  run('config/build/packed-scripts.js');
  expect(JSON.parse(readFileSync(path, 'utf8')).scripts).not.toHaveProperty('prepare');
  run('config/build/build.js');
  expect(readFileSync(path, 'utf8')).toBe(text);
  expect(statSync(path).mtimeMs).toBeCloseTo(mtimeMs, 1);
});

function installCompiler(script: string): void {
  mkdirSync(join(clone, 'node_modules/rolldown'), { recursive: true });
  writeFileSync(
    join(clone, 'node_modules/compile.mjs'),
    `import fs from 'node:fs'; export function compileSources() { fs.mkdirSync('dist'); ${script} }`,
  );
}

/** Builds with a compiler that runs this script. Returns what the build has printed. */
function buildWith(script: string): string {
  installCompiler(script);
  const { status, stderr } = spawnSync(process.execPath, ['config/build/build.js'], {
    cwd: clone,
    encoding: 'utf8',
  });
  expect(status, stderr).toBe(0);
  return stderr;
}

function removeBuild(): void {
  rmSync(join(clone, 'dist'), { recursive: true });
  for (const step of ['bundle', 'declarations'])
    writeFileSync(join(clone, `config/build/${step}.js`), '');
}

it('announces each step of a build before it runs', () => {
  removeBuild();
  expect(buildWith("console.error('compiled')").trimEnd().split('\n')).toEqual([
    'odradek: building, step 1 of 3: compiling the sources',
    'compiled',
    'odradek: building, step 2 of 3: bundling the package',
    'odradek: building, step 3 of 3: writing the type declarations',
    expect.stringMatching(/^odradek: built in \d+ s$/),
  ]);
});

it.each(['src/saved.ts', 'package-lock.json'])(
  'builds again if %s was saved during the last build, but not for other files',
  (input) => {
    removeBuild();
    expect(buildWith(`fs.writeFileSync('${input}', '')`)).toContain('building');
    expect(buildWith('')).toContain('building');
    mkdirSync(join(clone, 'config/site'));
    expect(buildWith('')).not.toContain('building');
  },
);

it('passes npm no list of arguments through a shell, which Node 24 warns about', () => {
  writeFileSync(join(clone, 'package-lock.json'), '');
  writeFileSync(
    join(clone, 'windows.cjs'),
    `Object.defineProperty(process, 'platform', { value: 'win32' });
    require('node:child_process').spawnSync = (...call) => {
      console.log(call.at(-1).shell && Array.isArray(call[1]) && call[1].length > 0 ? 'deprecated' : 'accepted');
      return { status: 7 };
    };`,
  );
  const args = ['--require', './windows.cjs', 'config/build/set-up.js'];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: clone, encoding: 'utf8' });
  expect([status, stdout]).toEqual([7, 'accepted\n']);
});

describe('several processes in one clone', () => {
  /** Records a run, and then blocks until the test creates the file `go` or its clone is deleted. */
  const BLOCK = `fs.appendFileSync('runs', 'run ');
    while (fs.existsSync('runs') && !fs.existsSync('go')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);`;
  const lockFiles = () => readdirSync(clone).filter((name) => name.startsWith('.lock-'));

  function start(args: string[], env = process.env) {
    const child = spawn(process.execPath, args, { cwd: clone, env });
    const started = { child, stderr: '', ended: new Promise((end) => child.once('close', end)) };
    child.stderr.on('data', (chunk) => {
      started.stderr += chunk;
    });
    onTestFinished(() => void child.kill());
    return started;
  }

  async function expectOneRun(args: string[], env = process.env) {
    const all = [1, 2, 3, 4].map(() => start(args, env));
    await expect.poll(() => all.every(({ stderr }) => stderr.includes('odradek: '))).toBe(true);
    writeFileSync(join(clone, 'go'), '');
    const statuses = await Promise.all(all.map(({ ended }) => ended));
    expect(readFileSync(join(clone, 'runs'), 'utf8')).toBe('run ');
    expect(statuses).toEqual([0, 0, 0, 0]);
    expect(all.map(({ stderr }) => stderr).join()).toContain('odradek: waiting for another');
    expect(lockFiles()).toEqual([]);
  }

  it('build once', async () => {
    removeBuild();
    installCompiler(BLOCK);
    await expectOneRun(['config/build/build.js']);
  });

  it('install once, and the installation can run the build', async () => {
    removeBuild();
    installCompiler('');
    const tools = temporaryDirectory();
    writeFileSync(
      join(tools, 'npm'),
      `#!/usr/bin/env node\nconst fs = require('node:fs'); ${BLOCK}
      fs.writeFileSync('node_modules/.package-lock.json', '');
      require('node:child_process').execFileSync(process.execPath, ['config/build/build.js'], { timeout: 60_000 });`,
      { mode: 0o755 },
    );
    writeFileSync(join(tools, 'npm.cmd'), '@node "%~dp0npm"');
    writeFileSync(join(clone, 'package-lock.json'), '');
    await expectOneRun(['config/build/set-up.js', '--no-build'], {
      ...process.env,
      PATH: `${tools}${delimiter}${process.env['PATH']}`,
    });
    expect(existsSync(join(clone, 'dist/.built'))).toBe(true);
  });

  it('do not install during a build', async () => {
    removeBuild();
    installCompiler(BLOCK);
    writeFileSync(join(clone, 'package-lock.json'), '');
    start(['config/build/build.js']);
    await expect.poll(() => existsSync(join(clone, 'runs'))).toBe(true);
    // Without a PATH, an installation that does begin finds no npm.
    const setUp = start(['config/build/set-up.js'], { ...process.env, PATH: '' });
    await expect.poll(() => setUp.stderr).toContain('odradek: ');
    expect(setUp.stderr).toContain('waiting for another');
  });

  it('do not wait for a build that was killed', async () => {
    removeBuild();
    installCompiler(BLOCK);
    const { child, ended } = start(['config/build/build.js']);
    await expect.poll(() => existsSync(join(clone, 'runs'))).toBe(true);
    child.kill('SIGKILL');
    await ended;
    expect(lockFiles()).toHaveLength(1);
    expect(buildWith('')).toMatch(/^odradek: building/);
    expect(lockFiles()).toEqual([]);
  });

  it('fail on an old lock whose process ID is still in use, and name its file', async () => {
    removeBuild();
    const name = `.lock-${process.pid}`;
    writeFileSync(join(clone, name), '');
    utimesSync(join(clone, name), 0, 0);
    const started = start(['config/build/build.js']);
    await expect.poll(() => started.stderr).toMatch(/began over 10 minutes ago; .* delete /);
    expect(await started.ended).toBe(1);
    expect(started.stderr).toContain(name);
    expect(lockFiles()).toEqual([name]);
  });

  it('find no lock after a build that failed', async () => {
    removeBuild();
    installCompiler('');
    writeFileSync(join(clone, 'config/build/bundle.js'), 'process.exit(3)');
    expect(await start(['config/build/build.js']).ended).toBe(3);
    expect(lockFiles()).toEqual([]);
  });
});
