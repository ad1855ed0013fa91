// Runs the console's browser tests. Installs Debian's Chromium if none is found. The last line is `N passed, N failed`.
//
//   npm run test:console                       test all pages
//   SCREENSHOTS=1 npm run test:console         also write the screenshots of docs/operating/console.md
//   REVIEW=DIR npm run test:console            also write screenshots of many pages: wide and narrow, light and dark
//   npm run test:console -- FILE -t PATTERN    run only some tests
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PACKAGE = 'chromium-headless-shell';
const PATHS = [`/usr/bin/${PACKAGE}`, '/usr/bin/chromium', '/usr/bin/google-chrome'];

const find = () => process.env['CHROMIUM'] ?? PATHS.find((it) => existsSync(it));
const problem = find() === undefined ? install() : null;
if (problem === null) runTests(find());
else {
  // No test ran, so the totals report neither a failure nor a pass.
  console.log(
    `the console was NOT tested: there is no Chromium, and apt-get cannot install one: ${problem}`,
  );
  console.log('0 passed, 0 failed');
}

/** Installs Chromium with apt-get. Returns null on success, and otherwise the reason for the failure. */
function install() {
  console.log(`installing ${PACKAGE}`);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  for (const args of [['update'], ['install', '-y', '--no-install-recommends', PACKAGE]]) {
    const { error, status, stderr } = spawnSync('apt-get', ['-qq', ...args], {
      env,
      encoding: 'utf8',
    });
    if (error !== undefined) return error.message;
    if (status !== 0) return stderr.trim();
  }
  return null;
}

function runTests(chromium) {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-console-'));
  const report = join(directory, 'report.json');
  try {
    const vitest = join('node_modules', 'vitest', 'vitest.mjs');
    const args = [vitest, 'run', '--config', 'config/build/vitest.console.config.ts'];
    const reporters = ['--reporter=verbose', '--reporter=json', `--outputFile.json=${report}`];
    const { status } = spawnSync(
      process.execPath,
      [...args, ...reporters, ...process.argv.slice(2)],
      {
        env: { ...process.env, CHROMIUM: chromium },
        stdio: 'inherit',
      },
    );
    const { numPassedTests, numFailedTests } = JSON.parse(readFileSync(report, 'utf8'));
    // A test file that fails to load fails the run, but vitest counts no failed test.
    const failed = status !== 0 && numFailedTests === 0 ? 1 : numFailedTests;
    console.log(`${numPassedTests} passed, ${failed} failed`);
    process.exitCode = status ?? 1;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
