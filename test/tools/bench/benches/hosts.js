// Measures broker hosts: a further broker beside a new process in each language, tests that run in parallel, and a
// hosted broker in each test file beside kfake. --full adds a host's memory over 5,000 brokers.
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { run as runCommand } from '../../../support/run.js';
import { root } from '../commits.js';
import { buildDriver, DRIVER_ENV } from '../language-drivers.js';
import { driverPath } from '../load.js';
import { treeMegabytes } from '../machine.js';
import { median } from '../median.js';
import { startServer } from '../server.js';
import { FILES, FILES_PER_ROUND, runFiles } from './suite.js';

const PROGRAM = join(root, 'bin', 'odradek.js');
const HOSTED = pathToFileURL(join(root, 'dist', 'bundle', 'hosted.js')).href;
const OWN_COUNT = 3;
const HOSTED_COUNT = 100;

/** Resolves to the median ms of a broker in a new process, of the first hosted one, and of the further ones. */
async function runDriver([command, ...args], ownCount, hostedCount) {
  const kinds = [...Array(ownCount).fill('own'), ...Array(hostedCount).fill('hosted')];
  const output = await runCommand(command, [...args, ...kinds], { env: DRIVER_ENV });
  const samples = JSON.parse(/^\[.*\]$/m.exec(output)[0]);
  const [first, ...further] = samples.splice(ownCount);
  return { own: median(samples), first, further: median(further) };
}

async function measureLanguages(report, drivers) {
  const addTimes = (name, { own, first, further }) => {
    report.add('odradek', `${name}: in a new process`, 'ms', own);
    report.add('odradek', `${name}: the first in a host`, 'ms', first);
    report.add('odradek', `${name}: a further one`, 'ms', further);
    return (100 * further) / own;
  };
  for (const [name, driver] of Object.entries(drivers)) {
    const share = addTimes(name, await runDriver(driver, OWN_COUNT, HOSTED_COUNT));
    const label = `${name}: a further broker's share of a new process`;
    report.add('odradek', label, '%', share, { goal: { max: 5 } });
  }
  const parallel = [...drivers.Go, '-parallel', `${Math.max(2, availableParallelism())}`];
  addTimes('Go, one broker with 1,000 records on each core', await runDriver(parallel, 1, 4));
}

async function startHost() {
  const { lines, stop } = await startServer(process.execPath, [PROGRAM, 'host'], {
    serving: /^(\{.*)/,
  });
  return { ...JSON.parse(lines.serving.text), stop };
}

/** The startup of a new host and of its first broker counts once, and the time of the files is scaled. */
async function measureFiles(bench, report, count) {
  const { startHostedBroker } = await import(HOSTED);
  const without = await runFiles(bench, count, {});
  const add = (kind, { seconds }, onceSeconds) => {
    const added = onceSeconds + ((seconds - without.seconds) * FILES) / count;
    const label = `${FILES} test files with a broker each: time added to the run`;
    report.add(kind, label, 's', added, { goal: { ratioMax: 1 } });
  };
  add('kfake', await runFiles(bench, count, { PROGRAM: driverPath('kfake') }), 0);
  const startMs = performance.now();
  const { hostUrl, stop } = await startHost();
  process.env['ODRADEK_HOSTS'] = hostUrl;
  await (await startHostedBroker({ topics: { orders: {} } })).stop();
  const onceSeconds = (performance.now() - startMs) / 1000;
  const files = await runFiles(bench, count, { LIBRARY: HOSTED, ODRADEK_HOSTS: hostUrl });
  add('odradek', files, onceSeconds);
  await stop();
}

async function measureMemory(report) {
  const { startHostedBroker } = await import(HOSTED);
  const { hostUrl, pid, stop } = await startHost();
  process.env['ODRADEK_HOSTS'] = hostUrl;
  for (let count = 1; count <= 5000; count++) {
    await (await startHostedBroker({ topics: { orders: {} } })).stop();
    if (count % 1000 === 0)
      report.add('odradek', `a host's memory after ${count} brokers`, 'MB', treeMegabytes(pid));
  }
  await stop();
}

export async function run(bench) {
  const report = bench.report('hosts', 'brokers in a warm host', ['odradek', 'kfake']);
  bench.progress('building the drivers');
  const drivers = {};
  for (const language of ['Python', 'Java', 'Go'])
    drivers[language] = await buildDriver(language, 'Brokers');
  // A host that runs for a second saves the code cache, which new processes use too.
  await runDriver(drivers.Go, 1, 3 * HOSTED_COUNT);
  const count = bench.isQuick ? 4 : bench.isFull ? FILES : FILES_PER_ROUND;
  for (let round = 0; round < bench.rounds(5); round++) {
    bench.progress(`round ${round + 1}`);
    await measureLanguages(report, drivers);
    await measureFiles(bench, report, count);
    if (bench.isFull) await measureMemory(report);
  }
  report.note(
    `Each time covers the startup of a broker with one topic, and its removal. "A further one" is the median of a host's first ${HOSTED_COUNT}. ` +
      'All packages run the npm package on this Node. The test files are those of the benchmark `suite`: ' +
      `a round runs ${count} on a new host, scales their time to ${FILES}, and adds the startup of the host and its first broker.`,
  );
  return report;
}
