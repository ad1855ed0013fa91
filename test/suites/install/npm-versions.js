// Runs the manual's npm commands and the set-ups of private registries with each supported major version of npm. npm 12
// refuses Git dependencies and skips install scripts unless the project allows them.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NPMS, pathWithNpm } from '../../support/kept-packages.js';
import { root, temporaryDirectory } from '../../support/run.js';
import { BUILD_TIMEOUT_MS, here, packedFile, repository, run } from './project.js';

const PAGE = readFileSync(join(root, 'docs/installing.md'), 'utf8');

/** Returns the block of commands on the installation page that has the placeholder, with `value` in its place. */
function commandsWith(placeholder, value) {
  const blocks = PAGE.match(/(^ {4}.+\n)+/gm);
  return blocks.find((block) => placeholder.test(block)).replace(placeholder, value);
}

async function shell(major, cwd, commands) {
  const env = { PATH: await pathWithNpm(major) };
  return run('sh', ['-ec', commands], { cwd, env, timeoutMs: BUILD_TIMEOUT_MS });
}

/** Installs the package into a new project, and again from the lock file, as the project's CI would. */
async function install(major, commands, npmrc = '') {
  const cwd = temporaryDirectory('project');
  writeFileSync(join(cwd, 'package.json'), '{ "name": "project", "private": true }\n');
  writeFileSync(join(cwd, '.npmrc'), npmrc);
  copyFileSync(join(here, 'smoke.cjs'), join(cwd, 'smoke.cjs'));
  assert.match(await shell(major, cwd, 'npm --version'), new RegExp(`^${major}\\.`, 'm'));
  await shell(major, cwd, `${commands}node -e "require('odradek')"`);
  await shell(major, cwd, 'npm ci\nnode smoke.cjs');
}

async function startAndTest(major) {
  const cwd = temporaryDirectory('clone');
  await run('git', ['clone', '--quiet', await repository(), cwd]);
  // The broker's input is a pipe that ends when the broker has printed its address.
  const start = `mkfifo output
    { grep -m 1 'serving on' >&2; exec >&-; cat >&2; } <output | npm start -- --port=0 --with-stdin >output`;
  assert.match(await shell(major, cwd, start), /odradek: serving on /);
  // These are the tests that run npm themselves.
  await shell(major, cwd, 'rm output\nnpm test -- test/cli/install/');
}

const COMMANDS = {
  tarball: async (major) => install(major, commandsWith(/\S+\.tgz/, await packedFile())),
  Git: async (major) =>
    install(
      major,
      commandsWith(/\/path\/to\/odradek/, await repository()),
      /`(allow-git=\w+)`/.exec(PAGE)[1],
    ),
  'npm start and some of npm test in a new clone': startAndTest,
};

const commandCases = Object.entries(COMMANDS).flatMap(([row, check]) =>
  Object.keys(NPMS).map((major) => ({
    table: "The manual's commands",
    row,
    column: `npm ${major}`,
    isQuick: row === 'tarball' && major === '12',
    run: () => check(major),
  })),
);

/** `npm test` compares Odradek with recorded verdicts of npm. These cases compare the verdicts with npm itself. */
const verdictCases = [null, ...Object.keys(NPMS)].map((major) => ({
  table: 'Private registries',
  row: "npm's verdicts",
  column: major === null ? 'this npm' : `npm ${major}`,
  isQuick: major === null,
  run: async () => {
    const vitest = ['node_modules/vitest/vitest.mjs', 'run'];
    const config = ['--config', 'config/build/vitest.suites.config.ts'];
    const env = major === null ? {} : { PATH: await pathWithNpm(major) };
    await run('node', [...vitest, ...config, 'install/npm-verdicts'], { cwd: root, env });
  },
}));

export const npmVersionCases = [...commandCases, ...verdictCases];
