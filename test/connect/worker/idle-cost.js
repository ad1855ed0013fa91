// Prints the CPU time that a broker and its Connect worker spend on idle FileStream connectors. It needs Linux.
//
//   npm run suite -- idle-connectors source|sink [COUNT]
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Child } from '../../support/process/child.js';
import { until } from '../../support/until.js';
import { childrenOf, exactCpuSeconds } from '../../tools/bench/machine.js';

const CONFIGS = {
  source: { 'connector.class': 'FileStreamSource', file: 'lines.txt', topic: 'lines' },
  sink: { 'connector.class': 'FileStreamSink', file: 'lines.txt', topics: 'lines' },
};
const PROGRAM = join(import.meta.dirname, '../../../bin/odradek.js');
const START = 'start --memory -p 0 --connect-port 0 --json --log-level error --with-parent';
const START_TIMEOUT_MS = 600_000;
/** Tasks reach their slowest pace within this time. */
const SETTLE_SECONDS = 30;
const WINDOW_SECONDS = 60;

const [kind, count = '500'] = process.argv.slice(2);
if (!Object.hasOwn(CONFIGS, kind) || !/^[1-9]\d*$/.test(count))
  throw new Error('expected the arguments source|sink [COUNT]');

const cwd = mkdtempSync(join(tmpdir(), 'odradek-idle-'));
const connectors = Array.from({ length: count }, (_, at) => ({ name: `c${at}`, ...CONFIGS[kind] }));
writeFileSync(join(cwd, 'connectors.json'), JSON.stringify(connectors));
writeFileSync(join(cwd, 'lines.txt'), '');
const args = [PROGRAM, ...START.split(' '), '--connect', 'connectors.json'];
const broker = new Child(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
try {
  const { connectUrl } = JSON.parse((await broker.printed(/.*\n/))[0]);
  const isRunning = async () => {
    const all = await (await fetch(`${connectUrl}/connectors?expand=status`)).json();
    return connectors.every(({ name }) => all[name]?.status.tasks[0]?.state === 'RUNNING');
  };
  await until('every task to run', START_TIMEOUT_MS, isRunning, 2000);
  await sleep(SETTLE_SECONDS * 1000);
  const pids = [broker.pid, ...childrenOf(broker.pid)];
  const cpuSeconds = () => pids.reduce((sum, pid) => sum + exactCpuSeconds(pid), 0);
  const before = cpuSeconds();
  await sleep(WINDOW_SECONDS * 1000);
  const percent = (100 * (cpuSeconds() - before)) / WINDOW_SECONDS;
  console.log(`${count} idle ${kind}s: ${percent.toFixed(1)} % of a core`);
} finally {
  await broker.stop();
  rmSync(cwd, { recursive: true });
}
