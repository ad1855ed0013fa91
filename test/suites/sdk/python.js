// The wheel: its sources' lint and types, its command, and the pytest plug-in.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../config/release/files.js';
import { temporaryDirectory } from '../../support/run.js';
import { checkRun, samplesOf, untilStopped } from './workspace.js';

const SOURCES = join(root, 'src/sdk/python');
const FOLDERS = ['docs/examples/python', 'test/suites/sdk/python'];
/** Python code that is linted here, and run by other suites. */
const LINTED_ONLY = [
  'test/suites/upstream',
  'test/suites/connect',
  'test/tools/bench/hosts',
  'test/suites/released/libraries',
];
const LINTED_FILES = ['test/suites/clients/python/relay.py'];
let environment;

/** Installs the wheel and the tools into a virtual environment once. Resolves to a function that runs its commands. */
export function python(workspace) {
  environment ??= (async () => {
    const directory = temporaryDirectory('venv');
    const run = (command, args, options) =>
      workspace.run(join(directory, 'bin', command), args, options);
    await workspace.run('python3', ['-m', 'venv', directory]);
    await run('pip', [
      'install',
      '-q',
      '--no-compile',
      '-r',
      join(root, 'test/suites/sdk/python/requirements.txt'),
    ]);
    const wheel = readdirSync(workspace.release).find((name) =>
      name.endsWith(`${workspace.platform.wheelTag}.whl`),
    );
    await run('pip', ['install', '-q', '--no-index', join(workspace.release, wheel)]);
    return run;
  })();
  return environment;
}

export const pythonCases = {
  async 'ruff and mypy --strict'(workspace) {
    const run = await python(workspace);
    const config = join(SOURCES, 'pyproject.toml');
    for (const [cwd, ...files] of [
      [SOURCES],
      ...[...FOLDERS, ...LINTED_ONLY].map((folder) => [join(root, folder)]),
      [root, ...LINTED_FILES],
    ]) {
      await run('ruff', ['check', '--no-cache', '--config', config, ...files], { cwd });
      await run('ruff', ['format', '--no-cache', '--config', config, '--diff', ...files], { cwd });
    }
    const cache = temporaryDirectory('mypy');
    await run('mypy', ['--cache-dir', cache, 'odradek', join(root, FOLDERS[0], 'billing.py')], {
      cwd: SOURCES,
    });
  },

  async 'the odradek command'(workspace) {
    const run = await python(workspace);
    assert.ok((await run('odradek', ['--version'])).includes(workspace.version));
    assert.match(await run('odradek', ['strat'], { exitCode: 1 }), /strat/);
  },

  async 'odradek run'(workspace) {
    const run = await python(workspace);
    await checkRun(workspace, (args, options) => run('odradek', args, options));
  },

  async "the manual's examples and the API, with pytest-xdist"(workspace) {
    const run = await python(workspace);
    const cwd = workspace.copy(...FOLDERS);
    for (const [at, code] of samplesOf('docs/testing/python.md', 'python').entries()) {
      writeFileSync(join(cwd, `test_manual_${at}.py`), code);
    }
    const output = await run('pytest', ['-n', '2', '--strict-markers', '-W', 'error'], { cwd });
    return Number(/(\d+) passed/.exec(output)[1]);
  },

  async "a failed test and a failed fixture print the broker's report"(workspace) {
    const run = await python(workspace);
    const options = { cwd: workspace.copy(...FOLDERS), exitCode: 1 };
    const output = await run('pytest', ['-n', '1', 'failing.py', '-k', 'test_fails'], options);
    assert.equal(output.match(/-- Kafka broker 127\.0\.0\.1:\d+ --/g)?.length, 2, output);
    assert.equal(output.match(/Produce v\d+ from shop: orders/g)?.length, 2, output);
  },

  async "a failed wait names its cause once, at the test's line"(workspace) {
    const run = await python(workspace);
    const options = { cwd: workspace.copy(...FOLDERS), exitCode: 1 };
    const output = await run('pytest', ['-rN', 'failing.py::test_waits'], options);
    assert.equal(output.match(/Did you mean orders\?/g)?.length, 1, output);
    assert.match(output, /^failing\.py:\d+: WaitError$/m);
    assert.doesNotMatch(output, /_api\.py/);
  },

  async 'an exception that wraps or hides a failed wait has its cause once'(workspace) {
    const run = await python(workspace);
    const options = { cwd: workspace.copy(...FOLDERS), exitCode: 1 };
    const output = await run('pytest', ['-rN', 'failing.py::test_wraps'], options);
    const failures = output.split(/^_+ test_wraps.+$/m).slice(1);
    const counts = failures.map((it) => it.match(/Did you mean orders\?/g)?.length);
    assert.deepEqual(counts, [1, 1, 1], output);
  },

  async 'the broker stops when pytest is killed'(workspace) {
    const run = await python(workspace);
    const cwd = workspace.copy(...FOLDERS);
    await run('pytest', ['failing.py::test_killed'], { cwd, exitCode: 'SIGKILL' });
    await untilStopped(readFileSync(join(cwd, 'admin-url'), 'utf8'));
  },
};
