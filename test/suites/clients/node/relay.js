// A kafkajs relay from orders to bills, for test/suites/clients/testing/mistakes.js. The argument names its mistake, or is `none`.
// It ends when it has handled the last of the ten records in both partitions.
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';

const [mistake] = process.argv.slice(2);
const brokers = process.env['KAFKA_BROKERS'].split(',');
const kafka = new kafkajs.Kafka({ brokers, clientId: 'shop', logLevel: kafkajs.logLevel.NOTHING });
const producer = kafka.producer();
const consumer = kafka.consumer({
  groupId: 'billing',
  heartbeatInterval: 500,
  maxWaitTimeInMs: 200,
});
const step = { 'too-far': 2, 'one-behind': 0 }[mistake] ?? 1;
const offsets = new Map();
const finished = new Set();

async function bill({ key, value }) {
  const messages = [{ key, value }];
  const sent = producer.send({ topic: 'bills', messages });
  if (mistake === 'no-flush') return;
  await sent.catch(
    () => mistake === 'ignored-error' || producer.send({ topic: 'unbilled', messages }),
  );
}

async function commit(partition, { offset }) {
  if (mistake !== 'revoked') offsets.clear();
  offsets.set(partition, { topic: 'orders', partition, offset: String(Number(offset) + step) });
  // After a refused commit, the next heartbeat makes the consumer rejoin.
  await consumer.commitOffsets([...offsets.values()]).catch(() => {});
}

async function handle(partition, message) {
  if (mistake === 'commit-first') await commit(partition, message);
  await bill(message);
  if (mistake !== 'commit-first') await commit(partition, message);
}

async function eachBatch({ batch: { partition, messages }, heartbeat, resolveOffset }) {
  // Short batches make the partitions take turns.
  const some = messages.slice(0, 2);
  if (mistake === 'out-of-order') {
    await Promise.all(
      some.map((it, at) => sleep(100 - 100 * at).then(() => handle(partition, it))),
    );
  } else {
    for (const message of some) await handle(partition, message);
  }
  resolveOffset(some.at(-1).offset);
  await heartbeat();
  if (some.at(-1).offset === '9' && finished.add(partition).size === 2) void stop();
}

async function stop() {
  await consumer.disconnect();
  process.exit(0);
}

await producer.connect();
await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
await consumer.run({ autoCommit: false, eachBatchAutoResolve: false, eachBatch });
