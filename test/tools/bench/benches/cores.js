// Measures scaling across cores: `odradek start --brokers N` with 1, 2 and 4 brokers, and the clients on the same
// machine. It reports the total throughput and the utilization of the busiest event loop. At 100 % that loop is the
// bottleneck, and only another broker on a free core helps.

import { availableParallelism } from 'node:os';
import { SERVING } from '../../../support/process/child.js';
import { usualLauncher } from '../broker.js';
import { runLoad } from '../load.js';
import { childrenOf, exactCpuSeconds, loopSeconds } from '../machine.js';
import { startServer } from '../server.js';
import { WireClient } from '../wire.js';

const BROKERS = [1, 2, 4];
const PARTITIONS = 12;
const CLIENTS = 2;

function sumOf(pids, secondsOf) {
  return pids.reduce((sum, pid) => sum + secondsOf(pid), 0);
}

async function measure(bench, report, count, megabytes) {
  const directory = bench.newDirectory('odradek');
  const args = [usualLauncher, 'start', '--brokers', `${count}`, '--port', '0'];
  args.push('--data-dir', directory, '--log-level', 'error');
  const server = await startServer(process.execPath, args, { serving: SERVING });
  const bootstrap = server.lines.serving.text;
  const pids = childrenOf(server.pid);
  const client = await WireClient.open(Number(/:(\d+)/.exec(bootstrap)[1]));
  const use = async (label, mode, topic, sizeBytes, flags) => {
    bench.progress(label);
    const before = pids.map(loopSeconds);
    const cpuBefore = sumOf(pids, exactCpuSeconds);
    const n = Math.round((megabytes * 1e6) / sizeBytes);
    const { bytes, seconds } = await runLoad(mode, { bootstrap }, topic, { n, ...flags });
    const cpu = sumOf(pids, exactCpuSeconds) - cpuBefore;
    const busiest = Math.max(...pids.map((pid, at) => loopSeconds(pid) - before[at]));
    report.addAt(count, `${label}: throughput`, 'MB/s', bytes / 1e6 / seconds);
    report.addAt(count, `${label}: CPU of all brokers`, 's/GB', cpu / (bytes / 1e9));
    // The ratio can exceed 100 %, because the clients' first and last requests fall outside their timed interval.
    const percent = Math.min(100, (100 * busiest) / seconds);
    report.addAt(count, `${label}: busiest event loop`, '%', percent);
  };
  for (const sizeBytes of [1000, 100]) {
    const topic = `records-${sizeBytes}`;
    const what = sizeBytes === 1000 ? '1 KB' : `${sizeBytes} B`;
    await client.createTopic(topic, PARTITIONS);
    await use(`produce ${what}`, 'produce', topic, sizeBytes, { s: sizeBytes, p: CLIENTS });
  }
  const flags = { P: PARTITIONS, c: CLIENTS };
  await use('consume 1 KB', 'consume', 'records-1000', 1000, flags);
  client.close();
  await server.stop();
}

export async function run(bench) {
  const megabytes = bench.options.megabytes ?? (bench.isQuick ? 200 : 1000);
  const cores = availableParallelism();
  const title = `several brokers on ${cores} cores, ${megabytes} MB at a time`;
  const report = bench.report('cores', title, ['odradek']);
  report.columns = 'brokers';
  report.note(`${CLIENTS} clients share the cores with them. Topics have one replica.`);
  for (let round = 0; round < bench.rounds(5); round++) {
    for (const count of BROKERS) await measure(bench, report, count, megabytes);
  }
  return report;
}
