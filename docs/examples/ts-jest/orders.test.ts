// jest
import { type Consumer, Kafka, logLevel, type Producer } from 'kafkajs';
import { type Broker, startBroker } from 'odradek';

let broker: Broker;
let producer: Producer;
let consumer: Consumer;

beforeAll(async () => {
  broker = await startBroker({ port: 0 });
  const brokers = broker.bootstrapServers.split(',');
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  producer = kafka.producer();
  consumer = kafka.consumer({ groupId: 'billing' });
  await Promise.all([producer.connect(), consumer.connect()]);
});

afterAll(async () => {
  await Promise.all([producer?.disconnect(), consumer?.disconnect()]);
  await broker?.stop();
});

test('consumes the order that was produced', async () => {
  await producer.send({ topic: 'orders', messages: [{ key: '42', value: 'two coffees' }] });
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  const value = await new Promise((resolve) => {
    consumer.run({ eachMessage: async ({ message }) => resolve(String(message.value)) });
  });
  expect(value).toBe('two coffees');
});
