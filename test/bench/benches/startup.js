// Measures the time from exec to the first ApiVersions response on a new directory, idle memory and shutdown time.
// --full adds a restart on the same directory. Formatting Apache Kafka's new directory is not counted.
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { ENVIRONMENT } from '../broker.js';

const IDLE_MS = 3000;
const START_GOAL = { goal: { max: 150 } };

/** Returns the run time of an empty Node program, the lower bound for any Node startup on this machine. */
function measureBareNode() {
  const startMs = performance.now();
  const { status } = spawnSync(process.execPath, ['-e', '0'], { env: ENVIRONMENT });
  if (status !== 0) throw new Error(`node -e 0 ended with ${status}`);
  return performance.now() - startMs;
}

async function measureRestart(bench, report, kind, directory) {
  const broker = await bench.start(kind, { directory });
  report.add(kind, 'exec to ApiVersions, old directory', 'ms', broker.readyMs, START_GOAL);
  report.add(kind, 'CPU until then', 's', broker.cpuSeconds());
  await broker.discard();
  if (kind === 'kafka') return;
  const bareMs = measureBareNode();
  report.add(kind, 'a bare `node -e 0`', 'ms', bareMs);
  const label = 'old directory, in times of a bare `node -e 0`';
  report.add(kind, label, 'x', broker.readyMs / bareMs, { goal: { max: 2.4 } });
}

export async function run(bench) {
  const report = bench.report('startup', 'startup, idle memory and clean shutdown');
  // The first start of a build saves its code cache, which is a cost of the installation.
  for (const kind of bench.kinds.filter((it) => it !== 'kafka')) {
    const broker = await bench.start(kind);
    await sleep(IDLE_MS);
    await broker.discard();
  }
  await bench.alternate(bench.rounds(5, 2), async (kind) => {
    const directory = bench.newDirectory(kind);
    const broker = await bench.start(kind, { directory });
    report.add(kind, 'exec to ApiVersions, new directory', 'ms', broker.readyMs, START_GOAL);
    await sleep(IDLE_MS);
    const memory = broker.residentMegabytes();
    report.add(kind, 'resident memory, idle', 'MB', memory, { goal: { max: 90 } });
    report.add(kind, 'clean stop', 'ms', await broker.stop(), { goal: { max: 300 } });
    if (bench.isFull) await measureRestart(bench, report, kind, directory);
    else await broker.discard();
  });
  return report;
}
