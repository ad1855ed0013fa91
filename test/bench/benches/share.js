// Measures four share consumers (KIP-932) on one partition with Apache Kafka's perf tool: records per second, and the
// broker's CPU time per GB.
import { javaArguments } from '../broker.js';
import { runClient, runLoad } from '../load.js';
import { WireClient } from '../wire.js';

const RECORD_BYTES = 1000;
const CONSUMERS = 4;
const TOPIC = 'shared';
/** A short heartbeat interval gives members their assignments quickly, on both brokers. */
const CONFIGS = {
  'group.share.min.heartbeat.interval.ms': '200',
  'group.share.heartbeat.interval.ms': '200',
  'share.coordinator.state.topic.num.partitions': '5',
};
const GOALS = { rate: { ratioMin: 1 }, cpu: { ratioMax: 0.8 } };

/** Consumes the whole topic with four members of a new share group. Returns records per second and CPU seconds. */
export async function readShared(broker, client, topic, groupId, records) {
  // If the share coordinator is not ready yet, Apache Kafka retries only after 30 s.
  await client.waitForCoordinators([`${groupId}:${client.topicIdByName.get(topic)}:0`], 2);
  await client.alterGroup(groupId, { 'share.auto.offset.reset': 'earliest' });
  const args = ['--bootstrap-server', broker.bootstrap, '--topic', topic, '--group', groupId];
  args.push('--num-records', String(records), '--threads', String(CONSUMERS));
  // This timeout also limits the whole run.
  args.push('--timeout', '600000', '--hide-header');
  const tool = 'org.apache.kafka.tools.ShareConsumerPerformance';
  const cpuBefore = broker.cpuSeconds();
  const output = await runClient('java', ['-Xmx512m', ...javaArguments(tool, args)]).finished;
  const cpu = broker.cpuSeconds() - cpuBefore;
  // The columns are start, end, MB, MB/s, records/s, records and fetch ms.
  const line = output.split('\n').find((one) => /^\d{4}-\d\d-\d\d .*, /.test(one));
  const fields = line.split(',').map((field) => field.trim());
  return { rate: Number(fields[4]), cpu };
}

async function measure(bench, report, broker, megabytes) {
  const { kind } = broker;
  const client = await WireClient.open(broker.port);
  await client.createTopic(TOPIC, 1);
  const records = Math.round((megabytes * 1e6) / RECORD_BYTES);
  await runLoad('produce', broker, TOPIC, { n: records, s: RECORD_BYTES });
  await readShared(broker, client, TOPIC, 'warm', records);
  bench.progress('read');
  const { rate, cpu } = await readShared(broker, client, TOPIC, 'measured', records);
  report.add(kind, 'throughput', 'records/s', rate, { better: 'higher', goal: GOALS.rate });
  report.add(kind, 'CPU', 's/GB', cpu / (megabytes / 1000), { goal: GOALS.cpu });
  client.close();
}

export async function run(bench) {
  const megabytes = bench.options.megabytes ?? (bench.isQuick ? 100 : 500);
  const what = `${CONSUMERS} share consumers, 1 partition, ${megabytes} MB, 1 KB records`;
  const report = bench.report('share', what);
  report.note('After one group that is left out.');
  await bench.alternateFresh(
    bench.rounds(5),
    (broker) => measure(bench, report, broker, megabytes),
    { configs: CONFIGS },
  );
  return report;
}
