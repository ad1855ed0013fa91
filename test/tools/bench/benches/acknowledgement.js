// Counts how often a KafkaJS test misses its record because it installs its handler only after `await send()`. Such a test
// has a race, which it wins if the broker sends the Produce response before the Fetch response.
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel, Partitioners } from 'kafkajs';

const TESTS_PER_ROUND = 100;
/** The time for the consumer's next Fetch to reach the broker and wait there. */
const PAUSE_MS = 20;

/** Starts a consumer and a producer on a new topic. `test` resolves to whether the late handler missed its record. */
async function openClients(broker, topic) {
  await broker.createTopic(topic, 1);
  const kafka = new Kafka({ brokers: [broker.bootstrap], logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  // A short wait lets the consumer disconnect soon.
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 500 });
  let onRecord = () => {};
  await producer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async () => onRecord() });
  const test = async () => {
    let hasHandler = false;
    const isMissed = new Promise((resolve) => {
      onRecord = () => resolve(!hasHandler);
    });
    await producer.send({ topic, messages: [{ value: 'x' }] });
    hasHandler = true;
    return isMissed;
  };
  return { test, close: () => Promise.all([producer.disconnect(), consumer.disconnect()]) };
}

async function countFailures(broker, topic) {
  const { test, close } = await openClients(broker, topic);
  // The first record also waits for the group and for the producer's connection.
  await test();
  let count = 0;
  for (let i = 0; i < TESTS_PER_ROUND; i++) {
    await sleep(PAUSE_MS);
    if (await test()) count++;
  }
  await close();
  return count;
}

export async function run(bench) {
  const report = bench.report(
    'acknowledgement',
    'a KafkaJS test that installs its handler after `await send()`',
  );
  report.note(
    'The rounds share one broker of each kind, and each has its own topic, group and clients.',
  );
  await bench.withBrokers((brokers) =>
    bench.alternate(bench.rounds(5), async (kind, round) => {
      const count = await countFailures(brokers.get(kind), `late-handler-${round}`);
      report.add(kind, `failures in ${TESTS_PER_ROUND} tests`, 'tests', count);
    }),
  );
  return report;
}
