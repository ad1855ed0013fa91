// Checks that real clients react to injected faults as their documentation says. It runs the examples for pytest, JUnit
// 5 and Go's testing package, which each start and stop a broker process, and Node tests with an in-process broker.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { launcher } from '../../../support/process/odradek.js';

const TIMEOUT_MS = 180_000;

function run([command, args], directory, environment = {}) {
  return new Promise((resolve) => {
    const env = { ...process.env, ...environment, ODRADEK: launcher };
    const cwd = join(import.meta.dirname, '..', directory);
    const child = spawn(command, args, { cwd, env, timeout: TIMEOUT_MS });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        output += chunk;
      });
    }
    child.on('error', (error) => resolve({ code: error.message, output }));
    child.on('close', (code, signal) => resolve({ code: code ?? signal, output }));
  });
}

/** Runs each test program as one case. `programs` maps a case name to its command, folder and environment. */
export async function runFaultsSuite({ suite, pattern, report }, programs) {
  for (const [name, { program, folder, environment }] of Object.entries(programs)) {
    if (!new RegExp(pattern).test(name)) continue;
    const { code, output } = await run(program, folder, environment);
    if (code === 0) {
      report(`ok ${suite} ${name}`);
    } else {
      report(`FAILED ${suite} ${name}: it ended with ${code}`);
      console.log(output.split('\n').slice(-60).join('\n'));
    }
  }
}
