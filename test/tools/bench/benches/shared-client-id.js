// Measures the broker's CPU time for each Fetch of many idle KafkaJS groups on one topic. The broker finds a Fetch's
// member by its client id, so groups that share an id must cost no more than groups with distinct ids.
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { exactCpuSeconds } from '../machine.js';

const GROUP_COUNT = 200;
const PARTITION_COUNT = 24;
const ROUND_MS = 5000;
const topic = 'orders';

/** Starts a broker and the groups, and counts their fetches. */
async function startGroups(bench, kind, clientIdOf) {
  // Earlier builds lack `auto`.
  const configs = { 'odradek.fetch.early.response': kind === 'other' ? 'true' : 'auto' };
  const broker = await bench.start(kind, { configs });
  const options = {
    brokers: [broker.bootstrap],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
  };
  const admin = new Kafka(options).admin();
  await admin.createTopics({ topics: [{ topic, numPartitions: PARTITION_COUNT }] });
  await admin.disconnect();
  const consumers = Array.from({ length: GROUP_COUNT }, (_, index) =>
    new Kafka({ ...options, clientId: clientIdOf(index) }).consumer({ groupId: `group-${index}` }),
  );
  const groups = { broker, consumers, fetchCount: 0 };
  await Promise.all(
    consumers.map(async (consumer) => {
      consumer.on(consumer.events.FETCH, () => groups.fetchCount++);
      await consumer.subscribe({ topic });
      await consumer.run({ eachMessage: async () => {} });
    }),
  );
  return groups;
}

/** Resolves to the broker's CPU time for each Fetch in one round, in ms. It includes the members' heartbeats. */
async function measure(groups) {
  const before = exactCpuSeconds(groups.broker.pid);
  groups.fetchCount = 0;
  await sleep(ROUND_MS);
  return ((exactCpuSeconds(groups.broker.pid) - before) * 1000) / groups.fetchCount;
}

export async function run(bench) {
  const kinds = bench.kinds.includes('other') ? bench.kinds : ['odradek'];
  const report = bench.report('shared-client-id', `${GROUP_COUNT} idle KafkaJS groups`, kinds);
  for (const kind of kinds) {
    const both = await Promise.all([
      startGroups(bench, kind, () => 'shop'),
      startGroups(bench, kind, (index) => `shop-${index}`),
    ]);
    try {
      for (let round = 0; round < bench.rounds(5); round++) {
        const [shared, distinct] = await Promise.all(both.map(measure));
        report.add(kind, 'CPU per Fetch with one client id', 'ms', shared);
        report.add(kind, 'CPU per Fetch with distinct ids', 'ms', distinct);
        report.add(kind, 'ratio', '', shared / distinct, { goal: { max: 2 } });
      }
    } finally {
      await Promise.all(both.flatMap(({ consumers }) => consumers.map((it) => it.disconnect())));
      for (const { broker } of both) await broker.discard();
    }
  }
  return report;
}
