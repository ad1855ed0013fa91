// Tests config/build/build.js, which runs after an install in a clone.
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temporary-directory.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const FILES = [
  'package.json',
  'tsconfig.json',
  'config/build/build.js',
  'config/build/build-state.js',
  'config/build/commit.js',
  'config/build/packed-scripts.js',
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
  const { mtimeMs } = statSync(path);
  const text = readFileSync(path, 'utf8');
  run('config/build/packed-scripts.js');
  expect(JSON.parse(readFileSync(path, 'utf8')).scripts).not.toHaveProperty('prepare');
  run('config/build/build.js');
  expect(readFileSync(path, 'utf8')).toBe(text);
  expect(statSync(path).mtimeMs).toBeCloseTo(mtimeMs, 0);
});

/** Builds with a compiler that runs this script. Returns what the build has printed. */
function buildWith(script: string): string {
  mkdirSync(join(clone, 'node_modules/rolldown'), { recursive: true });
  writeFileSync(
    join(clone, 'node_modules/compile.mjs'),
    `import fs from 'node:fs'; export function compileSources() { fs.mkdirSync('dist'); ${script} }`,
  );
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
