// Measures what early Fetch responses cost a broker whose ten consumers are idle. KafkaJS and kafka-go ask for the
// longest waits, so they send the most additional requests. The rounds are successive periods after the first minute.
import { setTimeout as sleep } from 'node:timers/promises';
import { exactCpuSeconds } from '../machine.js';
import { Consumers } from '../waits/consumers.js';

const CLIENTS = Array.from({ length: 5 }, () => ['KafkaJS', 'kafka-go']).flat();
const IDLE_MS = 60_000;
/** A round is a little longer than kafka-go's wait. */
const ROUND_MS = 12_000;

/** Resolves to the CPU time that each broker uses in the period, in ms per second. */
async function measure(brokers, durationMs) {
  const before = brokers.map(({ pid }) => exactCpuSeconds(pid));
  await sleep(durationMs);
  return brokers.map(
    ({ pid }, index) => ((exactCpuSeconds(pid) - before[index]) * 1e6) / durationMs,
  );
}

function add(report, period, [early, whole], goal) {
  report.add('odradek', `${period}: CPU with early responses`, 'ms/s', early);
  report.add('odradek', `${period}: CPU without`, 'ms/s', whole);
  report.add('odradek', `${period}: ratio`, '', early / whole, { goal });
}

export async function run(bench) {
  const report = bench.report('idle-consumers', 'ten idle consumers', ['odradek']);
  const brokers = [
    await bench.start('odradek', { configs: { 'odradek.fetch.early.response': 'auto' } }),
    await bench.start(bench.kinds.includes('other') ? 'other' : 'odradek'),
  ];
  const all = brokers.map(({ bootstrap }) => new Consumers(bootstrap, CLIENTS));
  try {
    await Promise.all(all.flatMap((consumers) => CLIENTS.map((it) => consumers.idle(it))));
    add(report, 'first minute', await measure(brokers, IDLE_MS));
    for (let round = 0; round < bench.rounds(5); round++)
      add(report, 'after a minute', await measure(brokers, ROUND_MS), { max: 2 });
  } finally {
    for (const consumers of all) consumers.stop();
    for (const broker of brokers) await broker.discard();
  }
  return report;
}
