// kafkajs programs with classic bugs, for test/suites/clients/testing/chaos.js. The arguments are a program's name, and `buggy` or `fixed`.
// Each program checks its own result, as a test would.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';

const [name, version] = process.argv.slice(2);
const isFixed = version === 'fixed';
const brokers = process.env['KAFKA_BROKERS'].split(',');
const kafka = new kafkajs.Kafka({ brokers, clientId: 'shop', logLevel: kafkajs.logLevel.NOTHING });
const ORDERS = Array.from({ length: 20 }, (_, at) => `order ${at}`);
const GROUP = { groupId: 'billing', heartbeatInterval: 100, maxWaitTimeInMs: 100 };

async function withProducer(options, use) {
  const producer = kafka.producer(options);
  await producer.connect();
  await use((value) => producer.send({ topic: 'orders', messages: [{ value }] }));
  await producer.disconnect();
}

/** Sends the orders, and then end markers until `isDone` returns true. */
function sendOrders(isDone) {
  return withProducer({ idempotent: true }, async (send) => {
    for (const order of ORDERS) await send(order).then(() => sleep(10));
    while (!isDone()) await send('end').then(() => sleep(200));
  });
}

const programs = {
  /** Expects each order exactly once, but retries without idempotence. */
  async 'retry-without-idempotence'() {
    await withProducer({ idempotent: isFixed }, async (send) => {
      for (const order of ORDERS) await send(order);
    });
    const admin = kafka.admin();
    const [{ high }] = await admin.fetchTopicOffsets('orders');
    await admin.disconnect();
    assert.equal(Number(high), ORDERS.length);
  },

  /** Starts at the end of the log whenever the group has no committed offset. */
  async 'offset-reset-latest'() {
    const seen = new Set();
    const consumer = kafka.consumer(GROUP);
    const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
    await consumer.subscribe({ topics: ['orders'], fromBeginning: isFixed });
    await consumer.run({ eachMessage: async ({ message }) => void seen.add(`${message.value}`) });
    await fetched;
    await sendOrders(() => seen.has('end'));
    await consumer.disconnect();
    assert.deepEqual(seen, new Set([...ORDERS, 'end']));
  },

  /** Lets auto-commit run ahead of its work, which it cancels when the partitions are assigned again. */
  async 'auto-commit-with-async-work'() {
    const billed = new Set();
    let assignment = 0;
    const bill = async (order) => {
      const own = assignment;
      await sleep(isFixed ? 20 : 600);
      if (own === assignment) billed.add(order);
    };
    const consumer = kafka.consumer(GROUP);
    consumer.on(consumer.events.GROUP_JOIN, () => assignment++);
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => {
        const billing = bill(`${message.value}`);
        if (isFixed) await billing;
      },
    });
    await sendOrders(() => billed.has('end'));
    await consumer.disconnect();
    assert.deepEqual(billed, new Set([...ORDERS, 'end']));
  },
};

await programs[name]();
