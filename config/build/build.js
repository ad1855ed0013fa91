// Builds dist/ if it is older than the sources. Package managers run this as `prepare`: after an install in a clone,
// and when a project depends on this repository by its Git URL, where there is no other opportunity to build.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { builtCommit, isBuildCurrent, markBuilt } from './build-state.js';
import { findCommit, writeCommit } from './commit.js';
import { exclusively } from './exclusively.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const bundler = join(root, 'node_modules', 'rolldown');
/** File times come from a coarse clock, which lags by up to 10 ms on Linux and 16 ms on Windows. */
const FILE_CLOCK_LAG_MS = 50;

// An interrupted pack leaves package.json in its published form, without the `prepare` script. Restore it.
if (readFileSync(join(root, 'package.json'), 'utf8').includes('"prepare-clone":')) {
  run('config/build/packed-scripts.js', '--undo');
}

// A commit alone changes no source, so a build normally keeps the commit from which it was made. A release must name its own.
const hasOtherCommit = () =>
  process.argv.includes('--exact-commit') && builtCommit() !== findCommit(root);
const needsBuild = () => !isBuildCurrent() || hasOtherCommit();

// Another process may have built while this one waited.
if (needsBuild()) await exclusively(() => (needsBuild() ? build() : undefined));

async function build() {
  if (!existsSync(bundler)) {
    // An install without development dependencies builds elsewhere, so it must not fail here.
    console.error('odradek: not built: the build requires the development dependencies');
    return;
  }
  const startedAt = new Date();
  // A file that is saved after the build has read it must get a later time than `startedAt`.
  await sleep(FILE_CLOCK_LAG_MS);
  const commit = findCommit(root);
  const steps = Object.entries({
    'compiling the sources': () => compile(commit),
    'bundling the package': () => run('config/build/bundle.js'),
    'writing the type declarations': () => run('config/build/declarations.js'),
  });
  for (const [index, [title, step]] of steps.entries()) {
    console.error(`odradek: building, step ${index + 1} of ${steps.length}: ${title}`);
    await step();
  }
  markBuilt(startedAt, commit);
  console.error(`odradek: built in ${Math.round((Date.now() - startedAt) / 1000)} s`);
}

async function compile(commit) {
  rmSync(join(root, 'dist'), { recursive: true, force: true });
  (await import('./compile.js')).compileSources(root);
  if (commit !== null) writeCommit(root, commit);
}

function run(...args) {
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: ['ignore', 2, 2] });
  if (status !== 0) process.exit(status ?? 1);
}
