// The kafkajs programs of ../testing/verdicts.js. Usage: pairs.js NAME buggy|corrected
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';

const [name, version] = process.argv.slice(2);
const isBuggy = version === 'buggy';
const brokers = process.env['KAFKA_BROKERS'].split(',');
const kafka = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: 'billing' });

async function consume(options) {
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run(options);
}

const programs = {
  /** A test with one record, which asserts as soon as the handler has run. */
  async counter() {
    const charged = [];
    await consume({
      async eachMessage({ message: { key } }) {
        if (isBuggy || !charged.includes(`${key}`)) charged.push(`${key}`);
      },
    });
    await producer.send({ topic: 'orders', messages: [{ key: 'order-1', value: '10' }] });
    for (let count = 0; count < 500 && charged.length === 0; count++) await sleep(10);
    assert.deepEqual(charged, ['order-1']);
    process.exit(0);
  },

  /** A test of a handler that sends each order to one of two topics, and ignores a failure. */
  async router() {
    const routed = new Set();
    await consume({
      async eachMessage({ message: { key, value } }) {
        const topic = Number(value) > 100 ? 'journal' : 'bills';
        await producer
          .send({ topic, messages: [{ key, value }] })
          .catch(() => isBuggy || process.exit(1));
        routed.add(`${key}`);
      },
    });
    const messages = ['10', '1000'].map((value) => ({ key: `order-${value}`, value }));
    await producer.send({ topic: 'orders', messages });
    for (let count = 0; count < 1500 && routed.size < 2; count++) await sleep(10);
    assert.equal(routed.size, 2);
    await consumer.disconnect();
    process.exit(0);
  },

  /** A job that gives its last write some time instead of awaiting it. */
  async 'no-flush'() {
    const send = (value) => producer.send({ topic: 'orders', messages: [{ value }] });
    await send('first');
    const last = send('last');
    await (isBuggy ? sleep(200) : last);
    process.exit(0);
  },

  /** A worker that commits the offsets of every partition that it has ever owned. */
  async revoked() {
    const offsets = new Map();
    await consume({
      autoCommit: false,
      async eachMessage({ topic, partition, message: { key, value, offset } }) {
        await producer
          .send({ topic: 'bills', messages: [{ key, value }] })
          .catch(() => process.exit(1));
        if (!isBuggy) offsets.clear();
        offsets.set(partition, { topic, partition, offset: `${Number(offset) + 1}` });
        await consumer.commitOffsets([...offsets.values()]).catch(() => {});
      },
    });
  },
};

await producer.connect();
await programs[name]();
