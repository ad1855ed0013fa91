// node pipeline.js COUNT: produces orders with KafkaJS, and copies them to another topic in a consumer group.
import kafkajs from 'kafkajs';

const count = Number(process.argv[2]);
const brokers = [process.env['KAFKA_BOOTSTRAP_SERVERS']];
const client = new kafkajs.Kafka({ brokers, logLevel: 0 });
const settings = { groupId: 'billing', maxWaitTimeInMs: 50, maxBytesPerPartition: 200_000 };
const [producer, consumer] = [client.producer(), client.consumer(settings)];
await producer.connect();
for (let first = 0; first < count; first += 1000) {
  const ids = Array.from({ length: 1000 }, (_, at) => first + at);
  const messages = ids.map((id) => ({ key: `${id}`, value: `order number ${id}` }));
  await producer.send({ topic: 'orders', messages });
}
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await new Promise((resolve) => {
  const eachBatch = async ({ batch }) => {
    const messages = batch.messages.map(({ key, value }) => ({ key, value }));
    await producer.send({ topic: 'bills', messages });
    if (Number(batch.lastOffset()) === count - 1) resolve();
  };
  void consumer.run({ eachBatch });
});
await consumer.disconnect();
await producer.disconnect();
