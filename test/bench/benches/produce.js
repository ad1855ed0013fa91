// Measures produce throughput and the broker's CPU time per GB on warm brokers, with one and with eight librdkafka
// producers. --full adds the first gigabyte after startup, other record sizes, partition counts, acks and codecs, and
// Apache Kafka's perf tool.
import { runLoad, runPerfTool } from '../load.js';
import { WireClient } from '../wire.js';

const USUAL = { size: 1000, partitions: 6, acks: 'all', codec: 'none', producers: 1 };
const VALUES = {
  size: [100, 1000, 10_000],
  partitions: [1, 6, 100],
  acks: ['1', 'all'],
  codec: ['none', 'lz4', 'zstd'],
  producers: [1, 8],
};
const WARM_UP_RUNS = 3;

/** Returns the base case, followed by every case that differs from it in one parameter. */
function oneAtATime() {
  const cases = [USUAL];
  for (const [key, values] of Object.entries(VALUES)) {
    for (const value of values) if (value !== USUAL[key]) cases.push({ ...USUAL, [key]: value });
  }
  return cases;
}

function sizeText(sizeBytes) {
  return sizeBytes >= 1000 ? `${sizeBytes / 1000} KB` : `${sizeBytes} B`;
}

function labelOf({ size, partitions, acks, codec, producers }) {
  const parts = [sizeText(size), `${partitions} partition${partitions > 1 ? 's' : ''}`];
  parts.push(`acks=${acks}`);
  if (codec !== 'none') parts.push(codec);
  if (producers > 1) parts.push(`${producers} producers`);
  return parts.join(', ');
}

/** Calls `act` with a new topic, and deletes the topic afterwards to free its space. */
async function withTopic(broker, partitions, act) {
  const client = await WireClient.open(broker.port);
  const topic = `produced-${Math.random().toString(36).slice(2)}`;
  await client.createTopic(topic, partitions);
  try {
    return await act(topic);
  } finally {
    await client.deleteTopic(topic);
    client.close();
  }
}

function produceOnce(broker, one, megabytes) {
  return withTopic(broker, one.partitions, async (topic) => {
    const cpuBefore = broker.cpuSeconds();
    const figures = await runLoad('produce', broker, topic, {
      n: Math.round((megabytes * 1e6) / one.size),
      s: one.size,
      a: one.acks,
      z: one.codec,
      p: one.producers,
    });
    const gigabytes = figures.bytes / 1e9;
    return {
      megabytesPerSecond: figures.bytes / 1e6 / figures.seconds,
      cpuPerGigabyte: (broker.cpuSeconds() - cpuBefore) / gigabytes,
    };
  });
}

function produceWithPerfTool(broker, megabytes) {
  return withTopic(broker, USUAL.partitions, async (topic) => {
    const cpuBefore = broker.cpuSeconds();
    const megabytesPerSecond = await runPerfTool(broker, topic, megabytes, USUAL.size);
    return {
      megabytesPerSecond,
      cpuPerGigabyte: (broker.cpuSeconds() - cpuBefore) / (megabytes / 1000),
    };
  });
}

function addTo(report, kind, label, figures, goals) {
  const rate = { better: 'higher', goal: goals?.rate };
  report.add(kind, `${label}: throughput`, 'MB/s', figures.megabytesPerSecond, rate);
  report.add(kind, `${label}: CPU`, 's/GB', figures.cpuPerGigabyte, { goal: goals?.cpu });
}

const WARM_GOALS = { rate: { ratioMin: 1.5 }, cpu: { ratioMax: 0.7 } };
const COLD_GOALS = { rate: { ratioMin: 1.8 }, cpu: { ratioMax: 0.4 } };
const SMALL_GOALS = { rate: { ratioMin: 1.1 }, cpu: { ratioMax: 0.7 } };

/** The goals of each case, identified by its difference from the base case. */
const GOALS = [
  [{}, WARM_GOALS],
  [{ size: 100 }, SMALL_GOALS],
  [{ codec: 'lz4' }, { rate: { ratioMin: 1.3 } }],
  [{ codec: 'zstd' }, { rate: { ratioMin: 1.2 } }],
  [{ producers: 8 }, { rate: { ratioMin: 1.2 } }],
];

function goalsOf(one) {
  const label = labelOf(one);
  return GOALS.find(([change]) => labelOf({ ...USUAL, ...change }) === label)?.[1];
}

async function measureCold(bench, report, rounds, megabytes) {
  await bench.alternateFresh(rounds, async (broker) => {
    const figures = await produceOnce(broker, USUAL, megabytes);
    addTo(report, broker.kind, `first data after start, ${labelOf(USUAL)}`, figures, COLD_GOALS);
  });
}

async function measureWarm(bench, report, brokers, megabytes) {
  const rounds = bench.rounds(5);
  for (const [kind, broker] of brokers) {
    bench.progress(`warming ${kind} up`);
    for (let run = 0; run < WARM_UP_RUNS; run++) await produceOnce(broker, USUAL, megabytes);
  }
  for (const one of bench.isFull ? oneAtATime() : [USUAL, { ...USUAL, producers: 8 }]) {
    bench.progress(labelOf(one));
    await bench.alternate(rounds, async (kind) => {
      const figures = await produceOnce(brokers.get(kind), one, megabytes);
      addTo(report, kind, labelOf(one), figures, goalsOf(one));
    });
  }
  if (bench.isFull) {
    await bench.alternate(rounds, async (kind) => {
      const figures = await produceWithPerfTool(brokers.get(kind), megabytes);
      addTo(report, kind, `${labelOf(USUAL)}, Apache Kafka's perf tool`, figures);
    });
  }
  for (const [kind, broker] of brokers) {
    report.add(kind, 'peak resident memory', 'MB', broker.peakMegabytes(), { goal: { max: 200 } });
  }
}

export async function run(bench) {
  const megabytes = bench.options.megabytes ?? (bench.isQuick ? 200 : 1000);
  const report = bench.report('produce', `${megabytes} MB at a time`);
  report.note(
    `The rounds share one broker of each kind, warmed up with ${WARM_UP_RUNS * megabytes} MB.`,
  );
  if (bench.isFull) await measureCold(bench, report, bench.rounds(5), megabytes);
  await bench.withBrokers((brokers) => measureWarm(bench, report, brokers, megabytes));
  return report;
}
