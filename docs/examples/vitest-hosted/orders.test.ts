// Each test gets a new broker from a host that all test files share.
import { Kafka, logLevel } from 'kafkajs';
import { vitestBroker } from 'odradek/hosted';
import { test as base, expect } from 'vitest';

const test = base.extend({ kafka: vitestBroker({ topics: { orders: { partitions: 3 } } }) });

for (const item of ['two coffees', 'a tea']) {
  test(`an order of ${item} is the only one`, async ({ kafka }) => {
    const client = new Kafka({
      brokers: kafka.bootstrapServers.split(','),
      logLevel: logLevel.NOTHING,
    });
    const producer = client.producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: item }] });
    await producer.disconnect();
    const orders = await kafka.records('orders', { count: 1 });
    expect(orders.map(({ value }) => value)).toEqual([item]);
  });
}
