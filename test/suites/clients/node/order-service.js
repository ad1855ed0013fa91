// Handles one order with @platformatic/kafka, and makes the mistake in its argument. For test/suites/clients/testing/service-hints.js.
import { Consumer, Producer, stringSerializers } from '@platformatic/kafka';

const mistake = process.argv[2];
const client = { clientId: 'shop', bootstrapBrokers: [process.env['BOOTSTRAP']] };
const newProducer = (options) =>
  new Producer({
    ...client,
    serializers: stringSerializers,
    idempotent: true,
    transactionalId: 'billing-tx',
    retries: 1,
    autocreateTopics: true,
    ...options,
  });
const OUTPUTS = {
  'dead-letter': { topic: 'orders.DLT', value: 'a', headers: { 'x-error': 'no price' } },
  'too-large': { topic: 'invoices', value: 'x'.repeat(20_000) },
  'other-topic': { topic: 'invoice', value: 'a' },
};

async function handle(producer, consumer, message) {
  const transaction = await producer.beginTransaction();
  try {
    await transaction.send({ messages: [OUTPUTS[mistake] ?? { topic: 'invoices', value: 'a' }] });
  } catch {
    return transaction.abort();
  }
  if (mistake === 'abort') return transaction.abort();
  await transaction.addConsumer(consumer);
  await transaction.addOffset(message);
  if (mistake !== 'no-commit') await transaction.commit();
}

async function serve() {
  const isRestart = mistake.startsWith('restart');
  const options = mistake === 'restart-fixed' ? { producerId: -1n, producerEpoch: -1 } : {};
  // The first producer of a broker gets the id 0.
  for (const transactionalId of isRestart ? ['other-tx', 'billing-tx', 'billing-tx'] : [])
    await newProducer({ ...options, transactionalId }).beginTransaction();
  const consumer = new Consumer({ ...client, groupId: 'billing' });
  const start = mistake === 'latest' ? {} : { mode: 'committed', fallbackMode: 'earliest' };
  const stream = await consumer.consume({ topics: ['orders'], autocommit: false, ...start });
  const message = await new Promise((resolve) => stream.once('data', resolve));
  await handle(newProducer(options), consumer, message);
}

await serve().catch((error) => console.log(error.message));
console.log('handled');
