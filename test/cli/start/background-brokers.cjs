// A test script whose helpers each start a broker in the background, wait until it is ready, and exit. The addresses go to
// the files `free` and, for a broker with `--with-parent`, `owned` in the directory `RESULTS`.
const { execFileSync, spawn } = require('node:child_process');
const { openSync, readFileSync } = require('node:fs');
const { join } = require('node:path');

const [mode, name, ...options] = process.argv.slice(2);
const pathOf = (file) => join(process.env.RESULTS, file);

if (mode === '--helper') {
  const args = ['bin/odradek.js', 'start', '--port', '0', '--memory', '--json', ...options];
  const stdio = ['ignore', openSync(pathOf(name), 'w'), 'ignore'];
  spawn(process.execPath, args, { stdio, detached: true }).on('exit', () => process.exit(1));
  setInterval(() => readFileSync(pathOf(name), 'utf8').endsWith('\n') && process.exit(), 10);
} else {
  execFileSync(process.execPath, [__filename, '--helper', 'free']);
  execFileSync(process.execPath, [__filename, '--helper', 'owned', '--with-parent']);
}
