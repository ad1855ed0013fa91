// A group member with its library's default settings, for test/suites/clients/groups/fetch-waits.js. It runs until it is killed.
const [library, address, topic, clientId] = process.argv.slice(2);
const groupId = clientId;

if (library === 'platformatic') {
  const { Consumer } = await import('@platformatic/kafka');
  const consumer = new Consumer({ clientId, groupId, bootstrapBrokers: [address] });
  (await consumer.consume({ topics: [topic] })).resume();
} else {
  const { Kafka } = (await import('@confluentinc/kafka-javascript')).default.KafkaJS;
  const kafka = new Kafka({ kafkaJS: { clientId, brokers: [address] } });
  const consumer = kafka.consumer({ kafkaJS: { groupId } });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic] });
  await consumer.run({ eachMessage: async () => {} });
}
