// Runs two kafkajs members that start at the end of the log, for test/suites/clients/testing/ready.js.
import kafkajs from 'kafkajs';

const { Kafka, logLevel } = kafkajs;
const name = 'kafkajs-classic';
const kafka = new Kafka({ brokers: [process.env['BOOTSTRAP']], logLevel: logLevel.NOTHING });

async function run() {
  const consumer = kafka.consumer({ groupId: name, maxWaitTimeInMs: 500 });
  await consumer.subscribe({ topics: [name] });
  await consumer.run({
    eachMessage: async ({ message }) => console.log(`record ${message.value}`),
  });
}

await Promise.all([run(), run()]);
