// Tests connectors against real servers, which the suites install and start. The last line is `N passed, N failed`.
//
//   npm run test:connect                        the suites that CI runs
//   npm run test:connect -- --all               every suite
//   npm run test:connect -- --suite NAME        one suite; the option can be repeated
//   npm run test:connect -- --case PATTERN      only the tests whose name matches
//   npm run test:connect -- --full              a million rows in the pipeline suites
//   npm run test:connect -- --list              the names of the suites
//
// A suite is a vitest file `NAME.suite.ts` in this folder.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

/** The suites that run without `--all`. Together they should take less than three minutes. */
const IN_CI = /^(file-stream|debezium|jdbc)(?!.*-(java|long)$)/;
const ENDING = '.suite.ts';

const { values: options } = parseArgs({
  options: {
    all: { type: 'boolean', default: false },
    suite: { type: 'string', multiple: true },
    case: { type: 'string' },
    full: { type: 'boolean', default: false },
    list: { type: 'boolean', default: false },
  },
});
const folder = fileURLToPath(new URL('.', import.meta.url));
const suites = readdirSync(folder)
  .filter((name) => name.endsWith(ENDING))
  .map((name) => name.slice(0, -ENDING.length));
const unknown = options.suite?.find((name) => !suites.includes(name));

if (options.list) {
  for (const name of suites) console.log(IN_CI.test(name) ? name : `${name} (with --all)`);
} else if (unknown !== undefined) {
  console.error(`unknown suite "${unknown}": expected one of ${suites.join(', ')}`);
  process.exitCode = 2;
} else {
  run(options.suite ?? suites.filter((name) => options.all || IN_CI.test(name)));
}

function run(names) {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-connect-'));
  const report = join(directory, 'report.json');
  try {
    const { status } = spawnSync(
      process.execPath,
      [
        join('node_modules', 'vitest', 'vitest.mjs'),
        ...['run', '--config', 'config/build/vitest.connect.config.ts'],
        ...['--reporter=verbose', '--reporter=json', `--outputFile.json=${report}`],
        ...(options.case === undefined ? [] : ['-t', options.case]),
        ...names.map((name) => join(folder, name + ENDING)),
      ],
      { stdio: 'inherit', env: { ...process.env, CONNECT_TEST_FULL: String(options.full) } },
    );
    const totals = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')) : {};
    // A server that fails to start fails the run, but vitest counts no failed test.
    const failed = Math.max(totals.numFailedTests ?? 0, status === 0 ? 0 : 1);
    console.log(`${totals.numPassedTests ?? 0} passed, ${failed} failed`);
    process.exitCode = failed === 0 ? 0 : 1;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
