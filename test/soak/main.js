// Runs every simulator with fresh seeds for a given time, and prints a command that repeats each failure.
//
//   --minutes N      how long to start new batches of seeds. Default: 10
//   --jobs N         the number of batches that run at once. Default: the number of cores
//   --case PATTERN   only the simulators whose names match
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { root, run, temporaryDirectory } from '../support/run.js';
import { parseOptions, runSuite, selectByPattern } from '../support/suite.js';

/** Each row has a name, a test file, the title of its seeded test, and the number of seeds in a batch. */
const SIMULATORS = [
  ['cluster', 'simulator/cluster-seeds', 'no lost records', 10],
  ['broker', 'simulator/simulation', 'upholds its guarantees', 100],
  ['quorum', 'simulator/quorum', 'is safe', 20],
  ['transactions', 'simulator/transaction-simulation', 'show no anomaly', 50],
  ['share delivery', 'simulator/share-simulation', 'completes every record', 5],
  ['classic groups', 'broker/core/group/group-simulation', 'seeded simulation', 200],
  ['consumer groups', 'broker/core/group/consumer-simulation', 'seeded simulation', 200],
  ['share groups', 'broker/core/group/share-simulation', 'seeded simulation', 30],
  ['streams groups', 'broker/core/group/streams-simulation', 'seeded simulation', 40],
  ['mixed groups', 'broker/core/group/mixed-simulation', 'seeded simulation', 60],
  ['log crashes', 'broker/log/crash', 'random crash histories', 150],
  ['log model', 'broker/log/model', 'random histories satisfy', 60],
  ['compaction', 'broker/log/compaction', 'compaction keeps the newest', 60],
  ['random requests', 'broker/server/hostile-requests', 'end in responses', 12],
  ['Connect', 'connect/core/connect-simulation', 'runs every task exactly once', 200],
  ['Streams', 'streams/simulation', 'keeps its processing guarantee', 2],
].map(([name, file, title, count]) => ({
  name,
  file: `test/${file}.test.ts`,
  title,
  count,
  batches: [],
}));

const options = parseOptions({
  minutes: { type: 'string', default: '10' },
  jobs: { type: 'string', default: String(availableParallelism()) },
});
const [minutes, jobs] = [options.minutes, options.jobs].map(Number);
if (!(minutes > 0 && jobs >= 1)) throw new Error('--minutes and --jobs take positive numbers');
const simulators = selectByPattern(SIMULATORS, options);

async function runBatch({ file, title, count, batches }, firstSeed) {
  const report = join(temporaryDirectory('soak'), 'report.json');
  const vitest = [
    'node_modules/vitest/vitest.mjs',
    'run',
    '--config=config/build/vitest.config.ts',
  ];
  const args = [...vitest, '--reporter=json', `--outputFile=${report}`, file, '-t', title];
  const env = { SEED: String(firstSeed), SEEDS: String(count) };
  const error = await run(process.execPath, args, { cwd: root, env }).then(
    () => null,
    (reason) => reason,
  );
  const { testResults, numPassedTests } = JSON.parse(readFileSync(report, 'utf8'));
  const failed = testResults
    .flatMap((it) => it.assertionResults)
    .filter(({ status }) => status === 'failed');
  // Vitest also fails for an error outside the tests, such as an unhandled rejection.
  if (failed.length === 0 && error !== null) throw error;
  if (failed.length + numPassedTests === 0)
    throw new Error(`no test in ${file} matches "${title}"`);
  batches.push(firstSeed);
  if (failed.length === 0) return;
  const lines = failed.map(({ fullName, failureMessages: [message] }) => {
    const [, seed] = /(?:SEED=|, seed )(\d+)/.exec(`${fullName} ${message}`) ?? [];
    const seeds = seed === undefined ? `SEED=${firstSeed} SEEDS=${count}` : `SEED=${seed}`;
    return `  ${seeds} npm test -- ${file} -t '${title}'\n    ${message.split('\n')[0]}`;
  });
  throw Object.assign(new Error(), { stack: `\n${lines.join('\n')}` });
}

function* batchesUntil(endMs) {
  for (let turn = 0; performance.now() < endMs && simulators.length > 0; turn++) {
    const simulator = simulators[turn % simulators.length];
    const seed = randomInt(1000, 2 ** 31 - 1000);
    yield {
      name: `${simulator.name}, seeds ${seed} to ${seed + simulator.count - 1}`,
      run: () => runBatch(simulator, seed),
    };
  }
}

function tearDown() {
  for (const { name, count, batches } of simulators)
    console.log(`${name}: ${batches.length * count} seeds`);
}

const cases = options.list ? simulators : batchesUntil(minutes * 60_000);
await runSuite({ cases, jobs, tearDown }, options);
