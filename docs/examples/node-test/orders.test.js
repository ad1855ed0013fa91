// node --test orders.test.js
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { startBroker } from 'odradek';

const broker = await startBroker({ port: 0, unref: true });
after(() => broker.stop());

const brokers = broker.bootstrapServers.split(',');
const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });

test('consumes the order that was produced', async (context) => {
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'billing' });
  context.after(() => Promise.all([producer.disconnect(), consumer.disconnect()]));

  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ key: '42', value: 'two coffees' }] });

  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  const message = await new Promise((resolve) => {
    consumer.run({ eachMessage: async (payload) => resolve(payload.message) });
  });
  assert.equal(String(message.value), 'two coffees');
});
