// Installs the packed package and the single executable for Windows, and runs scenarios.js against them under Wine.
// The last line is `N passed, N failed`.
//
//   npm run test:windows                      all scenarios
//   npm run test:windows -- --case retention  the scenarios whose names match
import { spawnSync } from 'node:child_process';
import {
  closeSync,
  copyFileSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { root, version } from '../../config/release/files.js';
import { newDirectory, run, temporary } from '../install/project.js';
import { driveC, nodeExe, setUpWine, stopWine, wineEnvironment } from './wine.js';

const TIMEOUT_MS = 20 * 60_000;
const FILES = ['scenarios.js', 'broker-process.js', 'executable.js', 'signal-bridge.cjs'];

const [release] = await Promise.all([buildRelease(), setUpWine()]);
// Windows paths often contain a space.
const project = mkdtempSync(join(driveC, 'my project '));
try {
  await install();
  const { status, output } = runScenarios();
  process.stdout.write(output);
  if (!/^\d+ passed, \d+ failed$/m.test(output))
    console.log('FAILED before the last scenario\n0 passed, 1 failed');
  process.exitCode = status ?? 1;
} finally {
  stopWine();
  for (const directory of [project, temporary]) rmSync(directory, { recursive: true, force: true });
}

/** Builds the npm package and the single executable, and resolves to their directory. */
async function buildRelease() {
  const out = newDirectory();
  const script = join(root, 'config/release/main.js');
  await run(process.execPath, [
    script,
    '--platform',
    'windows-x64',
    '--only',
    'executable',
    '--out',
    out,
  ]);
  return out;
}

async function install() {
  const archive = join(release, `odradek-${version}.tgz`);
  copyFileSync(join(release, `odradek-${version}-windows-x64.exe`), join(project, 'odradek.exe'));
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }\n');
  const options = [
    '--os=win32',
    '--cpu=x64',
    '--prefer-offline',
    '--ignore-scripts',
    '--no-audit',
    '--no-fund',
  ];
  await run('npm', ['install', ...options, archive, 'kafkajs@2.2.4'], { cwd: project });
  for (const name of FILES)
    copyFileSync(fileURLToPath(new URL(name, import.meta.url)), join(project, name));
}

/** The output goes through a file, because Node for Windows cannot write to a Linux pipe (EBADF). */
function runScenarios() {
  const path = join(newDirectory(), 'output');
  const file = openSync(path, 'a');
  // The variables of `npm run` describe the Linux side.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'));
  const { status } = spawnSync('wine', [nodeExe, 'scenarios.js', ...process.argv.slice(2)], {
    cwd: project,
    env: { ...Object.fromEntries(inherited), ...wineEnvironment },
    stdio: ['ignore', file, file],
    timeout: TIMEOUT_MS,
  });
  closeSync(file);
  return { status, output: readFileSync(path, 'utf8') };
}
