// Measures throughput and the broker's CPU time per GB over TLS 1.3: producing right after startup, producing to a warm
// broker, and consuming from the beginning. The certificate has an elliptic-curve key. librdkafka's OpenSSL negotiates
// AES-256-GCM with both brokers.
import { CA_FILE } from '../broker.js';
import { runLoad } from '../load.js';
import { WireClient } from '../wire.js';

const RECORD_BYTES = 1000;
const PARTITIONS = 6;
const GOALS = { rate: { ratioMin: 1.5 }, cpu: { ratioMax: 0.6 } };

async function measureLoad(report, broker, label, mode, topic, flags) {
  const cpuBefore = broker.cpuSeconds();
  const encrypted = { bootstrap: broker.tlsBootstrap };
  const figures = await runLoad(mode, encrypted, topic, { C: CA_FILE, ...flags });
  const rate = { better: 'higher', goal: GOALS.rate };
  const cpu = (broker.cpuSeconds() - cpuBefore) / (figures.bytes / 1e9);
  report.add(
    broker.kind,
    `${label}: throughput`,
    'MB/s',
    figures.bytes / 1e6 / figures.seconds,
    rate,
  );
  report.add(broker.kind, `${label}: CPU`, 's/GB', cpu, { goal: GOALS.cpu });
}

async function measure(bench, report, broker, megabytes) {
  const client = await WireClient.open(broker.port);
  const records = Math.round((megabytes * 1e6) / RECORD_BYTES);
  const produce = async (label, topic) => {
    bench.progress(label);
    await client.createTopic(topic, PARTITIONS);
    const flags = { n: records, s: RECORD_BYTES, a: 'all' };
    await measureLoad(report, broker, label, 'produce', topic, flags);
  };
  await produce('produce, first data after start', 'first');
  await client.deleteTopic('first');
  await produce('produce, warm', 'second');
  bench.progress('catch-up');
  const flags = { n: records, P: PARTITIONS, c: 1 };
  await measureLoad(report, broker, 'catch-up', 'consume', 'second', flags);
  client.close();
}

export async function run(bench) {
  const megabytes = bench.options.megabytes ?? (bench.isQuick ? 200 : 2000);
  const title = `${megabytes} MB at a time, 1 KB records, ${PARTITIONS} partitions, acks=all`;
  const report = bench.report('tls', title);
  const act = (broker) => measure(bench, report, broker, megabytes);
  await bench.alternateFresh(bench.rounds(5), act, { hasTls: true });
  return report;
}
