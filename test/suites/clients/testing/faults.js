// Checks that real clients react to injected faults as their documentation says. It runs the examples for pytest, JUnit
// 5 and Go's testing package, which each start and stop a broker process, and Node tests with an in-process broker.
import { join } from 'node:path';
import { launcher } from '../../../support/process/odradek.js';
import { run } from '../../../support/run.js';
import { tryCase } from '../run-case.js';

const TIMEOUT_MS = 180_000;

/** Runs each test program as one case. `programs` maps a case name to its command, folder and environment. */
export async function runFaultsSuite(context, programs) {
  for (const [name, { program, folder, environment }] of Object.entries(programs)) {
    const cwd = join(import.meta.dirname, '..', folder);
    const options = { cwd, env: { ...environment, ODRADEK: launcher }, timeoutMs: TIMEOUT_MS };
    await tryCase(context, name, async () => void (await run(...program, options)));
  }
}
