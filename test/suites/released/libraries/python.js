// The API and the examples of the last release's Python library. Griffe compares the API.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { python } from '../../sdk/python.js';
import { samplesOf } from '../../sdk/workspace.js';
import { parseJUnitReport } from './reports.js';

const GRIFFE = 'griffe==2.4.1';

export async function comparePythonApi(checkout, workspace) {
  const run = await python(workspace);
  await run('pip', ['install', '-q', '--no-compile', GRIFFE]);
  await run('python', [
    join(import.meta.dirname, 'compare_api.py'),
    join(checkout, 'src/sdk/python'),
  ]);
}

export async function runPythonExamples(checkout, workspace) {
  const run = await python(workspace);
  const cwd = workspace.copy(join(checkout, 'docs/examples/python'));
  for (const [at, code] of samplesOf(join(checkout, 'docs/testing/python.md'), 'python').entries())
    writeFileSync(join(cwd, `test_manual_${at}.py`), code);
  const args = ['-n', '2', '--strict-markers', '-W', 'error', '--junitxml=report.xml'];
  await run('pytest', args, { cwd }).catch((error) => {
    // With this exit code, the tests have run, and the report names those that failed.
    if (!/: ended with 1\n.*\b\d+ (?:failed|errors?)\b/s.test(error.message)) throw error;
  });
  return parseJUnitReport(readFileSync(join(cwd, 'report.xml'), 'utf8'));
}
