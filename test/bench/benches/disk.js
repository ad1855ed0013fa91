// Measures the cost of an fsync before each acknowledgement on a real disk. Both brokers support flush.messages=1.
// Odradek also has odradek.flush.before.ack, where all waiting requests share one fsync.
import { runLoad } from '../load.js';
import { WireClient } from '../wire.js';

const PARTITIONS = 6;
const RECORD_BYTES = 1000;
const RATE = 100;
/**
 * Every setting writes the same amount. The cost per byte can grow with the amount, because the page cache needs new memory
 * and the kernel throttles a writer with many dirty pages.
 */
const MEGABYTES = 500;
const SETTINGS = [
  { name: 'usual' },
  { name: 'flush.messages=1', topicConfigs: { 'flush.messages': '1' } },
  {
    name: 'odradek.flush.before.ack=true',
    configs: { 'odradek.flush.before.ack': 'true' },
    isOurs: true,
  },
];

async function measure(bench, report, broker, { name, topicConfigs }) {
  const { kind } = broker;
  const client = await WireClient.open(broker.port);
  await client.createTopic('many', PARTITIONS, topicConfigs);
  await client.createTopic('timed', 1, topicConfigs);
  const flags = { r: RATE, s: RECORD_BYTES, d: bench.isQuick ? 3 : 10, w: 1, A: true };
  const { all } = await runLoad('latency', broker, 'timed', flags);
  report.add(kind, `${name}: p50 of an acknowledgement`, 'ms', all.p50);
  report.add(kind, `${name}: p99 of an acknowledgement`, 'ms', all.p99);
  const n = ((bench.options.megabytes ?? MEGABYTES) * 1e6) / RECORD_BYTES;
  const cpuBefore = broker.cpuSeconds();
  const produced = await runLoad('produce', broker, 'many', { n, s: RECORD_BYTES });
  const cpu = broker.cpuSeconds() - cpuBefore;
  const rate = produced.bytes / 1e6 / produced.seconds;
  report.add(kind, `${name}: throughput`, 'MB/s', rate, { better: 'higher' });
  report.add(kind, `${name}: CPU`, 's/GB', cpu / (produced.bytes / 1e9));
  client.close();
}

export async function run(bench) {
  const title = `produce to a disk, acks=all, ${RATE} records/s and as many as fit`;
  const report = bench.report('disk', title);
  for (let round = 0; round < bench.rounds(5); round++) {
    for (const setting of SETTINGS) {
      for (const kind of bench.kindsOf(round)) {
        if (setting.isOurs && kind === 'kafka') continue;
        bench.progress(`${kind}, ${setting.name}`);
        const broker = await bench.start(kind, { configs: setting.configs });
        try {
          await measure(bench, report, broker, setting);
        } finally {
          await broker.discard();
        }
      }
    }
  }
  return report;
}
