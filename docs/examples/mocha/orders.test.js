// mocha orders.test.js
import assert from 'node:assert/strict';
import { Kafka, logLevel } from 'kafkajs';
import { startBroker } from 'odradek';

describe('orders', () => {
  let broker;
  let producer;
  let consumer;

  before(async () => {
    broker = await startBroker({ port: 0 });
    const brokers = broker.bootstrapServers.split(',');
    const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
    producer = kafka.producer();
    consumer = kafka.consumer({ groupId: 'billing' });
    await Promise.all([producer.connect(), consumer.connect()]);
  });

  after(async () => {
    await Promise.all([producer?.disconnect(), consumer?.disconnect()]);
    await broker?.stop();
  });

  it('are consumed as they were produced', async () => {
    await producer.send({ topic: 'orders', messages: [{ key: '42', value: 'two coffees' }] });
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    const message = await new Promise((resolve) => {
      consumer.run({ eachMessage: async (payload) => resolve(payload.message) });
    });
    assert.equal(String(message.value), 'two coffees');
  });
});
