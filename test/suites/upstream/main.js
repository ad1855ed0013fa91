// Runs the tests that the authors of Kafka clients ship in their packages. Nothing of them is copied into this project. They use
// fixed ports and host names, so each client runs in namespaces of its own, whose only network is loopback.
// test/support/suite.js has the options, besides these:
//
//   --target kafka   run the same tests against Apache Kafka
//   --test PATTERN   run only the tests whose names match, even if they are excluded

import { join } from 'node:path';
import { kafkaJars } from '../../support/kafka/java.js';
import { installDebianPackages, run, temporaryDirectory } from '../../support/run.js';
import { addTotalsLine, parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import { CLIENTS } from './clients.js';

/** The end of the PID namespace also ends the brokers and the proxy. */
const NAMESPACES = ['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
const TIMEOUT_MS = 40 * 60_000;

const options = parseOptions({
  target: { type: 'string', default: 'odradek' },
  test: { type: 'string', default: '' },
});

function runIsolated(name, totals) {
  const program = [join(import.meta.dirname, 'run-client.js'), name, options.target, options.test];
  return run('unshare', [...NAMESPACES, process.execPath, ...program], {
    // This process removes the nodes' data, because the nodes write to it until their namespace has ended.
    env: { TMPDIR: temporaryDirectory(name) },
    timeoutMs: TIMEOUT_MS,
    onLine: (line) => addTotalsLine(totals, line) || console.log(line),
  });
}

async function prepare(cases) {
  await installDebianPackages('iproute2');
  for (const { install, kafkaVersion } of cases) {
    await install();
    if (options.target === 'kafka') kafkaJars(kafkaVersion);
  }
}

const cases = CLIENTS.map((client) => ({
  ...client,
  countsTests: true,
  run: (totals) => runIsolated(client.name, totals),
}));
await runSuite({ cases: selectByPattern(cases, options), jobs: 2, prepare }, options);
