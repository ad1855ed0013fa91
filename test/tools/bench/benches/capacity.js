// Measures the throughput at which the broker is the bottleneck, and its CPU time per GB. drivers/prebuilt sends prebuilt
// requests and only counts what it fetches, whereas a real client needs more CPU time than the broker.
import { DRIVER, PARTITIONS, produceFlags, USUAL, warmUp } from '../prebuilt-load.js';
import { addLoad, measureLoad, measureProduce, PROMPT_DELETION } from '../throughput.js';

/** Each case lists its differences from `USUAL`. Small requests come first, because they warm a JVM up the most. */
const PRODUCE_CASES = {
  'produce, one record per request': { records: 1, share: 0.04, rate: 1.5 },
  'produce, 16 KB batches, 1 connection': { connections: 1, records: 16, share: 0.2, rate: 2 },
  produce: { rate: 1 },
  'produce, lz4': { codec: 'lz4', rate: 1.1 },
  'produce, snappy': { codec: 'snappy', rate: 1.5 },
  'produce, zstd': { codec: 'zstd', share: 0.8, rate: 1.2 },
  'produce, gzip': { codec: 'gzip', share: 0.5, rate: 1.2 },
};
const CONSUME_CONNECTIONS = { 'consume, 1 connection': 1, 'consume, 4 connections': 4 };
const CONSUME_GOALS = { rate: 1.5 };
const WARM_UP_SHARE = 0.25;

async function measureProducers(bench, report, brokers, megabytes) {
  await warmUp(brokers, megabytes * WARM_UP_SHARE);
  for (const [label, { rate, ...change }] of Object.entries(PRODUCE_CASES)) {
    const flags = produceFlags(change, megabytes);
    const load = { label, partitions: PARTITIONS, flags, goals: { rate } };
    if (bench.includes(label)) await measureProduce(bench, report, brokers, load);
  }
}

async function measureConsumers(bench, report, brokers, megabytes) {
  const cases = Object.entries(CONSUME_CONNECTIONS).filter(([label]) => bench.includes(label));
  if (cases.length === 0) return;
  const topic = 'consumed';
  const read = (broker, c) => measureLoad(broker, 'consume', topic, { ...DRIVER, c });
  for (const broker of brokers.values()) {
    await broker.createTopic(topic, PARTITIONS);
    await measureLoad(broker, 'produce', topic, produceFlags({}, megabytes));
    await read(broker, USUAL.connections);
  }
  await bench.alternate(bench.rounds(5), async (kind) => {
    for (const [label, connections] of cases) {
      addLoad(report, kind, label, await read(brokers.get(kind), connections), CONSUME_GOALS);
    }
  });
}

export async function run(bench) {
  const megabytes = bench.options.megabytes ?? (bench.isQuick ? 200 : 1000);
  const report = bench.report('capacity', `prebuilt requests, ${PARTITIONS} partitions, acks=all`);
  report.note(
    `Unless a row says otherwise, ${USUAL.connections} connections each keep five requests in flight, with one batch of ` +
      `${USUAL.records} JSON records of 1 KB. Sizes are before compression. A round has up to ${megabytes} MB. The rounds share ` +
      `one broker of each kind, warmed up with ${megabytes * WARM_UP_SHARE} MB of one-record requests and one round of each case.`,
  );
  const measure = async (brokers) => {
    await measureProducers(bench, report, brokers, megabytes);
    await measureConsumers(bench, report, brokers, megabytes);
    for (const [kind, broker] of brokers) {
      report.add(kind, 'peak resident memory', 'MB', broker.peakMegabytes());
    }
  };
  await bench.withBrokers(measure, { configs: PROMPT_DELETION });
  return report;
}
