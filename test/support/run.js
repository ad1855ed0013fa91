// Runs the programs that the suites drive: package managers, compilers, Docker, other test runners.
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { temporaryDirectory } from './temporary-directory.js';

export { temporaryDirectory };

export const root = join(import.meta.dirname, '..', '..');

/** The default timeout only catches hangs. */
const TIMEOUT_MS = 20 * 60_000;
const REPORTED_CHARS_MAX = 8000;

/**
 * Runs a command, and resolves to its stdout and stderr. Rejects with the end of that output unless the command ends as
 * `exitCode` says.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {object} [options]
 * @param {string} [options.cwd]
 * @param {Record<string, string | undefined>} [options.env] Added to this process's variables; `undefined` removes one.
 * @param {number | string} [options.exitCode] An exit code, or the name of a signal. Default: 0.
 * @param {number} [options.timeoutMs]
 * @param {(line: string) => void} [options.onLine] Takes each line of the output at once. The output is then not kept.
 * @returns {Promise<string>}
 */
export function run(command, args, options = {}) {
  const { cwd, env, exitCode = 0, timeoutMs = TIMEOUT_MS, onLine } = options;
  // The npm_* variables from `npm run` would also configure the child's package manager.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'));
  const child = spawn(command, args, {
    cwd,
    env: { ...Object.fromEntries(inherited), ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const chunks = [];
  for (const input of [child.stdout, child.stderr]) {
    if (onLine) createInterface({ input }).on('line', onLine);
    else input.setEncoding('utf8').on('data', (text) => chunks.push(text));
  }
  return new Promise((resolve, reject) => {
    const fail = (reason) => {
      const title = `${[command, ...args].join(' ')}: ${reason}`;
      reject(new Error(`${title}\n${chunks.join('').slice(-REPORTED_CHARS_MAX)}`));
    };
    // A grandchild may keep the pipes open, so a timeout does not wait for `close`.
    const timer = setTimeout(() => {
      for (const stream of [child.stdout, child.stderr]) stream.destroy();
      child.kill('SIGKILL');
      fail(`timed out after ${timeoutMs / 1000} s`);
    }, timeoutMs);
    child.once('error', reject);
    child.once('close', (code, signal) => {
      clearTimeout(timer);
      if ((code ?? signal) === exitCode) resolve(chunks.join(''));
      else fail(`ended with ${code ?? signal}`);
    });
  });
}

/**
 * Runs vitest through `launch`, which passes on the given reporter options, and adds its counts to `totals`. Rejects if
 * vitest fails, which it can do without a failed test: a file may fail to load.
 *
 * @param {import('./suite.js').Totals} totals
 * @param {(reporterArgs: string[]) => Promise<unknown>} launch
 */
export async function countVitest(totals, launch) {
  const file = join(temporaryDirectory('vitest'), 'report.json');
  try {
    await launch(['--reporter=default', '--reporter=json', `--outputFile.json=${file}`]);
  } finally {
    const report = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
    totals.passed += report.numPassedTests ?? 0;
    totals.failed += report.numFailedTests ?? 0;
  }
}

/** Runs the vitest files of a suite, and prints vitest's output. */
export function runVitest(totals, args, env) {
  const vitest = ['node_modules/vitest/vitest.mjs', 'run'];
  const config = ['--config', 'config/build/vitest.suites.config.ts'];
  const options = { cwd: root, env, timeoutMs: 3 * TIMEOUT_MS, onLine: console.log };
  return countVitest(totals, (reporters) =>
    run(process.execPath, [...vitest, ...config, ...reporters, ...args], options),
  );
}

/** Installs those of the Debian packages that are missing. */
export function installDebianPackages(...packages) {
  return run('bash', [join(import.meta.dirname, 'debian.sh'), ...packages]);
}

/** Returns the path of a program on the PATH, or undefined. */
export function findProgram(name) {
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((it) => it !== '');
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}
