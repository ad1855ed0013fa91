// The API and the example of the last release's Go library. The Go project's apidiff compares the API.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { temporaryDirectory } from '../../../support/run.js';
import { installModule } from '../../sdk/go.js';
import { findGoFailure } from './reports.js';

const APIDIFF = 'golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f';
const EXAMPLE = 'docs/examples/go';
const TEST_NAME = /(?<=^func )Test(?!Main\()\w+/gm;

export async function compareGoApi(checkout, workspace) {
  await workspace.run('go', ['install', APIDIFF], { env: { GOBIN: workspace.directory } });
  const apidiff = (cwd, ...args) =>
    workspace.run(join(workspace.directory, 'apidiff'), args, { cwd });
  const project = workspace.copy(EXAMPLE);
  await installModule(workspace, project);
  const released = join(project, 'released.api');
  await apidiff(join(checkout, 'src/sdk/go'), '-w', released, '.');
  const changes = await apidiff(join(project, 'odradektest'), '-incompatible', released, '.');
  assert.ok(changes === '', changes);
}

/** Each test has its own process, because a panic would end the tests after it. */
export async function runGoExample(checkout, workspace) {
  const cwd = workspace.copy(join(checkout, EXAMPLE));
  await installModule(workspace, cwd);
  const program = join(cwd, 'released.test');
  await workspace.run('go', ['test', '-c', '-o', program], { cwd });
  const tests = readdirSync(cwd)
    .filter((name) => name.endsWith('_test.go'))
    .map((name) => join(cwd, name));
  // The example looks for the executable on the PATH.
  const bin = temporaryDirectory('bin');
  symlinkSync(workspace.executable, join(bin, 'odradek'));
  const env = { PATH: `${bin}${delimiter}${workspace.env.PATH}` };
  const results = [];
  for (const title of tests.flatMap((path) => readFileSync(path, 'utf8').match(TEST_NAME) ?? [])) {
    const output = await workspace
      .run(program, ['-test.v', `-test.run=^${title}$`], { cwd, env })
      .catch(({ message }) => message.replace(/^.*: ended with [12]\n/, ''));
    results.push({ title, failure: findGoFailure(title, output) });
  }
  return results;
}
