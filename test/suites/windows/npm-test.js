// Runs `npm test` with Node for Windows under Wine, in a copy of the checkout on drive C:. The arguments go to vitest:
//
//   npm run suite -- windows-tests test/platform --maxWorkers=2 --testTimeout=60000
//
// docs/internals/contributing.md says which tests fail because of Wine.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, openSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram, root, run, temporaryDirectory } from '../../support/run.js';
import { driveC, nodeExe, setUpWine, stopWine, wineEnvironment } from './wine.js';

const checkout = join(driveC, 'odradek');

/** Installs Node and npm as Node's installer does. */
function installNode() {
  const directory = join(driveC, 'nodejs');
  const npm = join(realpathSync(findProgram('npm')), '..', '..');
  const copy = join(directory, 'node_modules', 'npm');
  if (!existsSync(copy)) cpSync(npm, copy, { recursive: true, dereference: true });
  for (const name of ['npm.cmd', 'npx.cmd']) cpSync(join(npm, 'bin', name), join(directory, name));
  cpSync(nodeExe, join(directory, 'node.exe'));
}

async function copyCheckout() {
  mkdirSync(checkout, { recursive: true });
  const script = `find . -mindepth 1 -maxdepth 1 ! -name node_modules -exec rm -rf {} +
    tar -C "$0" --exclude=./node_modules --exclude=./.git --format=posix -c . | tar -x
    cmp -s package-lock.json node_modules/.installed ||
      { npm ci --os=win32 --cpu=x64 --ignore-scripts --prefer-offline && cp package-lock.json node_modules/.installed; }
    touch node_modules/.package-lock.json`;
  await run('sh', ['-ec', script, root], { cwd: checkout });
}

await setUpWine();
installNode();
await copyCheckout();

// Node for Windows cannot write to a Linux pipe (EBADF).
const path = join(temporaryDirectory(), 'output');
const output = openSync(path, 'a');
const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'));
const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--config=config/build/vitest.config.ts'];
const wine = spawn('wine', ['C:\\nodejs\\node.exe', ...vitest, ...process.argv.slice(2)], {
  cwd: checkout,
  env: {
    ...Object.fromEntries(inherited),
    ...wineEnvironment,
    // Wine's mount manager makes each `stat` five times slower.
    WINEDLLOVERRIDES: `mountmgr.sys,${wineEnvironment.WINEDLLOVERRIDES}`,
    WINEPATH: 'C:\\nodejs',
    NODE_OPTIONS: '--require C:/odradek/test/suites/windows/wine-preload.cjs',
  },
  stdio: ['ignore', output, output],
});
// A process that Wine's shutdown ends has the exit code 0, so a signal must not wait for that code.
process.once('exit', stopWine);
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
const tail = spawn('tail', ['-c+1', '-f', `--pid=${wine.pid}`, path], { stdio: 'inherit' });
const [[status]] = await Promise.all([once(wine, 'exit'), once(tail, 'exit')]);
process.exitCode = status ?? 1;
