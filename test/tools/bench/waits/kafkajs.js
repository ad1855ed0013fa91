// Drives KafkaJS. consumers.js describes the input and the output.
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel, Partitioners } from 'kafkajs';

async function run([action, , address, topic, id]) {
  const startMs = performance.now();
  const kafka = new Kafka({
    clientId: id || undefined,
    brokers: [address],
    logLevel: logLevel.NOTHING,
  });
  const admin = kafka.admin();
  // KafkaJS's own wait fails if Apache Kafka does not list the new topic at once.
  await admin.createTopics({ topics: [{ topic, numPartitions: 2 }], waitForLeaders: false });
  while (!(await admin.listTopics()).includes(topic)) await sleep(5);
  await admin.disconnect();
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.subscribe({ topic, fromBeginning: true });
  let hasRecord = false;
  await consumer.run({
    eachMessage: async () => {
      hasRecord = true;
    },
  });
  while (!hasRecord) {
    await producer.send({
      topic,
      messages: [0, 1].map((partition) => ({ partition, value: 'x' })),
    });
    await sleep(50);
  }
  await Promise.all([producer.disconnect(), action === 'test' && consumer.disconnect()]);
  console.log(topic, performance.now() - startMs);
}

for await (const line of createInterface({ input: process.stdin })) run(line.split(' '));
process.exit();
