// Measures a catch-up read of a topic that is in the remote tier. Both brokers get the same properties: Aiven's plug-in
// with a directory as its store, a cache of 64 MiB, and 8 MiB of read-ahead.
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { tieredConfigs } from '../../../support/kafka/tiered-configs.js';
import { until } from '../../../support/until.js';
import { runLoad } from '../load.js';
import { WireClient } from '../wire.js';

const RECORD_BYTES = 1000;
const MEBIBYTE = 1024 * 1024;
const TOPIC = 'tiered';
const WARM_UP_READS = 3;

export { TIERED_KAFKA as KAFKA_VERSION } from '../../../support/kafka-releases.js';

const READ_AHEAD = {
  'rsm.config.chunk.size': String(4 * MEBIBYTE),
  'rsm.config.fetch.chunk.cache.class': 'io.aiven.kafka.tieredstorage.fetch.cache.MemoryChunkCache',
  'rsm.config.fetch.chunk.cache.size': String(64 * MEBIBYTE),
  'rsm.config.fetch.chunk.cache.prefetch.max.size': String(8 * MEBIBYTE),
};

async function fill(broker, records) {
  const client = await WireClient.open(broker.port);
  const configs = {
    'remote.storage.enable': 'true',
    'local.retention.bytes': '1',
    'segment.bytes': String(32 * MEBIBYTE),
  };
  await client.createTopic(TOPIC, 1, configs);
  client.close();
  await runLoad('produce', broker, TOPIC, { n: records, s: RECORD_BYTES });
  const directory = join(broker.directory, 'data', `${TOPIC}-0`);
  const segments = () => readdirSync(directory).filter((name) => name.endsWith('.log'));
  await until(`the uploads of ${broker.kind}`, 300_000, () => segments().length === 1);
}

async function read(broker, records) {
  const cpuBefore = broker.cpuSeconds();
  const { bytes, seconds } = await runLoad('consume', broker, TOPIC, { n: records, P: 1, c: 1 });
  return { rate: bytes / 1e6 / seconds, cpu: (broker.cpuSeconds() - cpuBefore) / (bytes / 1e9) };
}

export async function run(bench) {
  process.env['CLIENTS_CACHE'] ??= join(homedir(), '.cache', 'odradek-clients');
  execFileSync('bash', [join(import.meta.dirname, '../../../suites/clients/prepare.sh'), 'aiven']);
  const megabytes = bench.options.megabytes ?? (bench.isQuick ? 300 : 500);
  const records = Math.round((megabytes * 1e6) / RECORD_BYTES);
  const report = bench.report(
    'tiered',
    `${megabytes} MB in a directory, 1 KB records, one partition`,
  );
  const configs = { ...tieredConfigs(bench.newDirectory('remote')), ...READ_AHEAD };
  const measure = async (brokers) => {
    for (const broker of brokers.values()) {
      bench.progress(`${broker.kind}, uploading and warming up`);
      await fill(broker, records);
      for (let count = 0; count < WARM_UP_READS; count++) await read(broker, records);
    }
    await bench.alternate(bench.rounds(5), async (kind) => {
      const { rate, cpu } = await read(brokers.get(kind), records);
      report.add(kind, 'remote catch-up: throughput', 'MB/s', rate, {
        better: 'higher',
        goal: { ratioMin: 1 },
      });
      report.add(kind, 'remote catch-up: CPU', 's/GB', cpu, { goal: { ratioMax: 1 } });
    });
    for (const [kind, broker] of brokers)
      report.add(kind, 'peak resident memory', 'MB', broker.peakMegabytes());
  };
  await bench.withBrokers(measure, { configs });
  return report;
}
