// A start as a user sees it: from exec to the first ApiVersions reply on a new directory and on one that was cleanly stopped, the
// memory of the idle broker, and the clean stop. (Apache Kafka's formatting of the new directory is left out.)
// Both are left alone for a moment before they are stopped: what a broker puts off until after its start is no part of a stop.
import { spawnSync } from 'node:child_process';
import { ENVIRONMENT } from '../broker.js';
import { pause } from '../wire.js';

const IDLE_MS = 3000;
const SETTLE_MS = 500;

/** The least that any program for Node takes here. */
function measureBareNode() {
  const startMs = performance.now();
  const { status } = spawnSync(process.execPath, ['-e', '0'], { env: ENVIRONMENT });
  if (status !== 0) throw new Error(`node -e 0 ended with ${status}`);
  return performance.now() - startMs;
}

export async function run(bench) {
  const report = bench.report('startup', 'start, idle memory and clean stop');
  const rounds = bench.rounds(5, 2);
  await bench.alternate(rounds, async (kind, round) => {
    const directory = bench.newDirectory(kind);
    const first = await bench.start(kind, { directory });
    const goal = { max: 150 };
    report.add(kind, 'exec to ApiVersions, new directory', 'ms', first.readyMs, { goal });
    await pause(SETTLE_MS);
    report.add(kind, 'clean stop', 'ms', await first.stop(), { goal: { max: 300 } });
    const second = await bench.start(kind, { directory });
    report.add(kind, 'exec to ApiVersions, old directory', 'ms', second.readyMs, { goal });
    report.add(kind, 'CPU until then', 's', second.cpuSeconds());
    if (round < 3 || bench.kinds.includes('other')) {
      await pause(IDLE_MS);
      const memory = second.residentMegabytes();
      report.add(kind, 'resident memory, idle', 'MB', memory, { goal: { max: 90 } });
    }
    await second.stop();
    await second.discard();
    if (kind === 'kafka') return;
    const bareMs = measureBareNode();
    report.add(kind, 'a bare `node -e 0`', 'ms', bareMs);
    const times = second.readyMs / bareMs;
    const label = 'old directory, in times of a bare `node -e 0`';
    report.add(kind, label, 'x', times, { goal: { max: 2.4 } });
  });
  return report;
}
