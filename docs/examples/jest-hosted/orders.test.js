// Each test gets a new broker from a host that all test files share.
const { Kafka, logLevel } = require('kafkajs');
const { jestBroker } = require('odradek/hosted');

const kafka = jestBroker({ topics: { orders: { partitions: 3 } } });
let producer;

beforeEach(async () => {
  const brokers = kafka.bootstrapServers.split(',');
  producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
});

afterEach(() => producer.disconnect());

test.each(['two coffees', 'a tea'])('an order of %s is the only one', async (item) => {
  await producer.send({ topic: 'orders', messages: [{ value: item }] });
  const orders = await kafka.records('orders', { count: 1 });
  expect(orders.map(({ value }) => value)).toEqual([item]);
});
