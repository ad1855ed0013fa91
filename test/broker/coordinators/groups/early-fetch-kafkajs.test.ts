/** Early Fetch responses with the real KafkaJS, whose reconnections the recorded requests do not show. */
import { Kafka, logLevel } from 'kafkajs';
import { expect, it } from 'vitest';
import { startTestBroker } from '../../../../src/testing/index.ts';
import { customAssignor } from '../../../support/kafkajs-assignor.ts';
import { waitUntil } from '../../../support/progress.ts';

/** Longer than the test's timeout, so only an early response can end a Fetch. */
const MAX_WAIT_MS = 3_600_000;

it('KafkaJS with a custom assignor gets early responses after it has lost a connection', async () => {
  await using kafka = await startTestBroker({ topics: { orders: {} } });
  const consumer = new Kafka({
    brokers: [kafka.bootstrapServers],
    logLevel: logLevel.NOTHING,
    enforceRequestTimeout: false,
  }).consumer({
    groupId: 'shop',
    partitionAssigners: [customAssignor],
    maxWaitTimeInMs: MAX_WAIT_MS,
    heartbeatInterval: 100,
  });
  let fetchCount = 0;
  consumer.on(consumer.events.FETCH, () => fetchCount++);
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async () => {} });
  const fault = kafka.faults.add({ api: 'Heartbeat', connection: 'close', times: 1 });
  await waitUntil(() => fault.hits > 0);
  fetchCount = 0;
  await waitUntil(() => fetchCount >= 3);
  await consumer.disconnect();
  expect(fault.hits).toBe(1);
});
