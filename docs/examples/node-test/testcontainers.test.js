// A suite that used Testcontainers. The comments show the lines that Odradek has replaced.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
// import { KafkaContainer } from '@testcontainers/kafka';
import { startBroker } from 'odradek';

let broker;
let kafka;

before(async () => {
  // broker = await new KafkaContainer(image).withEnvironment({ KAFKA_NUM_PARTITIONS: '3' }).start();
  broker = await startBroker({
    port: 0,
    config: { 'num.partitions': 3 },
  });
  // const brokers = [`${broker.getHost()}:${broker.getMappedPort(9093)}`];
  const brokers = [broker.bootstrapServers];
  kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
});

after(() => broker.stop());

test('an order is stored in the third partition', async (context) => {
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  context.after(() => Promise.all([admin.disconnect(), producer.disconnect()]));
  await Promise.all([admin.connect(), producer.connect()]);
  await admin.createTopics({ topics: [{ topic: 'orders' }] });

  const messages = [{ partition: 2, value: 'two coffees' }];
  const [{ partition, baseOffset }] = await producer.send({ topic: 'orders', messages });

  assert.deepEqual([partition, baseOffset], [2, '0']);
});
