// The application of the test projects, on KafkaJS.
//   client.cjs BROKERS TOPIC COUNT [VALUE]   produces VALUE, if given, and prints the first COUNT records of the topic
const { Kafka, logLevel, Partitioners } = require('kafkajs');

const [brokers, topic, count, value] = process.argv.slice(2);
const retry = { initialRetryTime: 50, maxRetryTime: 100, retries: 2000 };
const kafka = new Kafka({ brokers: brokers.split(','), retry, logLevel: logLevel.NOTHING });

/** KafkaJS does not retry every error of a broker that is still starting. */
async function patiently(attempt) {
  for (const end = Date.now() + 200_000; ; ) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > end) throw error;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}

async function main() {
  if (value !== undefined) {
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await patiently(async () => {
      await producer.connect();
      await producer.send({ topic, messages: [{ partition: 0, value }] });
    });
    console.log('produced');
  }
  const values = await patiently(consume);
  process.stdout.write(`read ${values.join()}\n`, () => process.exit());
}

/** `run` does not reject if the consumer crashes, which it can do on a broker that is still starting. */
async function consume() {
  const consumer = kafka.consumer({ groupId: `at-${Date.now()}` });
  await consumer.subscribe({ topic, fromBeginning: true });
  const values = [];
  return new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => {
      if (!payload.restart) reject(payload.error);
    });
    const eachMessage = async ({ message }) => {
      if (values.push(String(message.value)) === Number(count)) resolve([...values]);
    };
    consumer.run({ eachMessage }).catch(reject);
  });
}

main();
