// What the JavaScript test library costs in the process of a test: schemas, and waits while nothing changes.
import kafkajs from 'kafkajs';
import { startTestBroker } from 'odradek/testing';
import { ORDER_AVRO, order, orders, ownCpuSeconds } from '../feature-context.js';
import { waitCase } from '../idle-share.js';

const valueSchema = { type: 'AVRO', schema: ORDER_AVRO };
const TIMEOUT = { timeoutMs: 60_000 };

async function startFor(context, options) {
  const kafka = await startTestBroker(options);
  context.defer(() => kafka.stop());
  return kafka;
}

/** Returns a measure of `count` calls of `work`, after one call that loads its code. */
async function repeating(count, work) {
  await work(0);
  return () =>
    ownCpuSeconds(async () => {
      for (let id = 0; id < count; id++) await work(id);
    });
}

function waiting(name, of, sizes, prepareWait) {
  return waitCase(`JavaScript: waiting for ${name}`, of, sizes, async (context, size) => {
    return { begin: await prepareWait(context, size), cpuOf: ownCpuSeconds };
  });
}

export const cases = [
  {
    name: 'JavaScript: startTestBroker with a schema',
    baseline: 'without',
    sizes: [2, 10],
    of: 'brokers',
    ratioMax: 3,
    async prepare(_context, size) {
      const starts = (options) =>
        repeating(size, async () => (await startTestBroker(options)).stop());
      return {
        ours: await starts({ schemaRegistry: true, topics: { orders: { valueSchema } } }),
        baseline: await starts({ topics: { orders: {} } }),
      };
    },
  },
  {
    name: 'JavaScript: produce with a schema',
    baseline: 'without',
    sizes: [20, 200],
    of: 'calls',
    ratioMax: 1.5,
    async prepare(context, size) {
      const topics = { typed: { valueSchema }, plain: {} };
      const kafka = await startFor(context, { schemaRegistry: true, topics });
      const calls = (topic) => repeating(size, (id) => kafka.produce(topic, { value: order(id) }));
      return { ours: await calls('typed'), baseline: await calls('plain') };
    },
  },
  waiting('records', 'records read', [0, 50_000], async (context, size) => {
    const topics = { orders: { partitions: 3, records: orders(size) } };
    const kafka = await startFor(context, { topics });
    let count = size;
    return async () => {
      const wait = kafka.records('orders', { count: ++count, ...TIMEOUT });
      await kafka.records('orders', TIMEOUT);
      return () => Promise.all([wait, kafka.produce('orders', { value: 'last' })]);
    };
  }),
  waiting('a group', 'partitions', [1, 100], async (context, partitions) => {
    const kafka = await startFor(context, { topics: { orders: { partitions } } });
    const client = new kafkajs.Kafka({ brokers: [kafka.bootstrapServers], logLevel: 0 });
    return async () => {
      const groupId = context.name('billing');
      const [group, consumer] = [
        kafka.group(groupId),
        client.consumer({ groupId, maxWaitTimeInMs: 50 }),
      ];
      await group.reset({ topics: ['orders'], to: 'latest' });
      await kafka.produce('orders', { value: 'last' });
      const waits = Promise.all([group.caughtUp(TIMEOUT), group.ready(TIMEOUT)]);
      return async () => {
        await consumer.subscribe({ topic: 'orders' });
        await consumer.run({ eachMessage: async () => {} });
        await waits;
        await consumer.disconnect();
      };
    };
  }),
];
