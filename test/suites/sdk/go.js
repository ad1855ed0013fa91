// Tests the Go package: its format, and the example and `go/api_test.go` with the released module and executable.
import assert from 'node:assert/strict';
import { readFileSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { root } from '../../../config/release/files.js';
import { temporaryDirectory } from '../../support/run.js';
import { samplesOf, untilStopped } from './workspace.js';

/** The user's project, which the third case creates and the later ones use. */
let cwd;

/**
 * Unpacks the released module into the folder `odradektest` of a project, and makes the project use it. The project keeps
 * its import path, which differs in the examples of releases that were not published.
 */
export async function installModule(workspace, project) {
  const archive = join(workspace.release, `odradektest-${workspace.version}.tar.gz`);
  await workspace.run('tar', ['-xzf', archive], { cwd: project });
  const [path] = /\S+\/odradektest(?= v)/.exec(readFileSync(join(project, 'go.mod'), 'utf8'));
  const replace = `-replace=${path}=./odradektest`;
  await workspace.run('go', ['mod', 'edit', replace], { cwd: project });
}

function goTest(workspace, options, env, exitCode = 0) {
  return workspace.run('go', ['test', '-count=1', '-v', ...options], { cwd, env, exitCode });
}

/** Runs a test that must fail, checks that its broker ends, and returns the output. */
async function runFailing(workspace, name) {
  const env = { ODRADEK_EXECUTABLE: workspace.executable };
  const output = await goTest(workspace, ['-run', name], env, 1);
  await untilStopped(/^admin (\S+)/m.exec(output)[1]);
  return output;
}

export const goCases = {
  async 'gofmt and go vet accept the package'(workspace) {
    const folders = ['src/sdk/go', 'docs/examples/go', 'test/suites/sdk/go', 'test/tools/bench'];
    assert.equal(await workspace.run('gofmt', ['-d', ...folders], { cwd: root }), '');
    await workspace.run('go', ['vet'], { cwd: join(root, 'src/sdk/go') });
  },

  "the manual's recipes are those of the example"() {
    const example = readFileSync(join(root, 'docs/examples/go/main_test.go'), 'utf8');
    const recipes = samplesOf('docs/testing/go.md', 'go').slice(1);
    assert.deepEqual(
      recipes.map((code) => example.includes(code)),
      [true, true],
    );
  },

  async 'the tests pass with odradek on the PATH'(workspace) {
    cwd = workspace.copy('docs/examples/go', 'test/suites/sdk/go');
    await installModule(workspace, cwd);
    await workspace.run('go', ['vet'], { cwd });
    const bin = temporaryDirectory('bin');
    symlinkSync(workspace.executable, join(bin, 'odradek'));
    const env = { PATH: `${bin}${delimiter}${workspace.env.PATH}` };
    return (await goTest(workspace, ['-skip', 'TestFails'], env)).match(/--- PASS/g).length;
  },

  async "a failed test prints the broker's report"(workspace) {
    const output = await runFailing(workspace, 'TestFailsWaiting');
    assert.match(output, /api_test.go:\d+: odradektest: waited 1000 ms for 2 records in orders/);
    assert.match(output, /Recent client requests.*Produce v\d+ from kgo: orders\(0\), 1 record/s);
  },

  async 'each failed test logs one report and its cause once, and its parents do not repeat them'(
    workspace,
  ) {
    for (const [name, count] of Object.entries({
      TestFailsInSubtest: 1,
      TestFailsAtEachLevel: 3,
    })) {
      const output = await runFailing(workspace, name);
      assert.equal(output.match(/Recent client requests/g)?.length, count, output);
      assert.equal(output.match(/topic lost, which does not exist/g)?.length, count, output);
    }
  },

  async 'the broker ends when the test process is killed'(workspace) {
    assert.match(await runFailing(workspace, 'TestFailsKilled'), /signal: killed/);
  },
};

export const longGoCases = {
  async "go vet accepts the benchmarks' load generator"(workspace) {
    await workspace.run('go', ['vet'], { cwd: join(root, 'test/tools/bench/drivers/prebuilt') });
  },
};
