// An order service on KafkaJS, with one mistake each or none: node service-programs.cjs NAME
// A program takes the bootstrap servers. It expects the topics `orders` and `invoices`, and leaves no client open.
const { connect } = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');
const { CompressionTypes, Partitioners } = require('kafkajs');
const { kafkaAt, send, subscribed } = require('./hint-programs.cjs');

const INVOICE = { topic: 'invoices', messages: [{ value: 'due' }] };
const HUGE = { topic: 'invoices', messages: [{ value: 'x'.repeat(2 ** 21) }] };
const OFFSETS = {
  consumerGroupId: 'billing',
  topics: [{ topic: 'orders', partitions: [{ partition: 0, offset: '1' }] }],
};
/** The time after which an open transaction that holds up a group is a cause. */
const OPEN_MS = 1000;

const letter = (topic, headers) => ({ topic, messages: [{ value: 'a', headers }] });

/** Lets the service handle one order, which only a transaction can commit. */
function serving(handle, options = { transactionalId: 'billing-tx' }) {
  return async (servers) => {
    const kafka = kafkaAt(servers);
    await send(kafka, 'orders', [{ value: 'a' }]);
    const producer = kafka.producer({
      createPartitioner: Partitioners.DefaultPartitioner,
      ...options,
    });
    await producer.connect();
    const consumer = await subscribed(kafka);
    await new Promise((resolve, reject) => {
      const eachMessage = () => handle(producer, kafka).then(resolve, reject);
      consumer.run({ autoCommit: !options.transactionalId, eachMessage });
    });
    await consumer.disconnect();
    await producer.disconnect();
  };
}

const plain = (handle) => serving(handle, {});

async function transact(producer, record, end) {
  const transaction = await producer.transaction();
  await transaction.send(record).catch(() => {});
  if (end !== 'abort') await transaction.sendOffsets(OFFSETS);
  if (end !== null) await transaction[end]();
}

/** Resolves when the broker has written the marker that follows the first invoice. */
async function untilAborted(kafka) {
  const admin = kafka.admin();
  await admin.connect();
  while ((await admin.fetchTopicOffsets('invoices'))[0].high < 2) await sleep(20);
  await admin.disconnect();
}

const SHORT_TIMEOUT = { transactionalId: 'billing-tx', transactionTimeout: 1000 };

const programs = {
  deadLetter: plain((producer) =>
    producer.send({
      ...letter('orders.DLT', {
        'kafka_dlt-exception-fqcn': 'java.lang.IllegalStateException',
        'kafka_dlt-exception-message': 'no price for sku 7\n\tat Billing.java',
      }),
      compression: CompressionTypes.GZIP,
    }),
  ),
  refusedThenDeadLetter: plain((producer) =>
    producer.send(HUGE).catch(() => producer.send(letter('orders-dlq'))),
  ),
  refusedThenCommitted: plain((producer) => producer.send(HUGE).catch(() => {})),
  refusedDeadLetter: plain((producer) =>
    producer.send({ ...HUGE, topic: 'orders.DLT' }).catch(() => {}),
  ),
  similarTopic: plain((producer) => producer.send({ ...INVOICE, topic: 'invoice' })),
  prefixedTopic: plain((producer) => producer.send({ ...INVOICE, topic: 'dev.invoices' })),
  refusedThenAborted: serving((producer) => transact(producer, HUGE, 'abort')),
  aborted: serving((producer) => transact(producer, INVOICE, 'abort')),
  forgottenCommit: serving(async (producer) => {
    await transact(producer, INVOICE, null);
    await sleep(OPEN_MS);
  }),
  timedOut: serving(async (producer, kafka) => {
    await transact(producer, INVOICE, null);
    await untilAborted(kafka);
  }, SHORT_TIMEOUT),
  timedOutThenFenced: serving(async (producer, kafka) => {
    const transaction = await producer.transaction();
    await transaction.send(INVOICE);
    await untilAborted(kafka);
    await transaction.sendOffsets(OFFSETS).catch(() => {});
  }, SHORT_TIMEOUT),
  async sharedId(servers) {
    const newProducer = () => kafkaAt(servers).producer({ transactionalId: 'billing-tx' });
    const producers = [newProducer(), newProducer()];
    const transactions = [];
    for (const producer of producers) {
      await producer.connect();
      transactions.push(await producer.transaction());
    }
    await transactions[0].send(INVOICE).catch(() => {});
    for (const producer of producers) await producer.disconnect();
  },
  retriedThenDeadLetter: plain(async (producer) => {
    for (const topic of ['orders.retry', 'orders.retry', 'orders.dlq'])
      await producer.send(letter(topic, { error: 'no price' }));
  }),
  async abandonedOnPurpose(servers) {
    const kafka = kafkaAt(servers);
    const producer = kafka.producer(SHORT_TIMEOUT);
    await producer.connect();
    await (await producer.transaction()).send(INVOICE);
    await producer.disconnect();
    await untilAborted(kafka);
  },
  async saslWithoutSasl(servers) {
    const sasl = { mechanism: 'plain', username: 'shop', password: 'secret' };
    await send(kafkaAt(servers, { sasl, retry: { retries: 0 } })).catch(() => {});
  },
  async http(servers) {
    const [host, port] = servers.split(':');
    const socket = connect(Number(port), host).on('error', () => {});
    socket.resume().write('GET / HTTP/1.1\r\n\r\n');
    await new Promise((resolve) => socket.on('close', resolve));
  },

  committed: serving((producer) => transact(producer, INVOICE, 'commit')),
  abortedThenCommitted: serving(async (producer) => {
    await transact(producer, HUGE, 'abort');
    await transact(producer, INVOICE, 'commit');
  }),
  async abortedOnPurpose(servers) {
    const producer = kafkaAt(servers).producer({ transactionalId: 'test-tx' });
    await producer.connect();
    await transact(producer, INVOICE, 'abort');
    await producer.disconnect();
  },
  async expectedDeadLetter(servers) {
    await programs.deadLetter(servers);
    const consumer = await subscribed(kafkaAt(servers), { topic: 'orders.DLT', groupId: 'test' });
    const committed = new Promise((resolve) =>
      consumer.on(consumer.events.COMMIT_OFFSETS, resolve),
    );
    await Promise.all([consumer.run({ eachMessage: async () => {} }), committed]);
    await consumer.disconnect();
  },
  otherOutputs: plain(async (producer) => {
    for (const topic of ['payments.failed', 'invoices-2', 'audit'])
      await producer.send(letter(topic, { source: 'billing' }));
  }),
  /** The group subscribes to its changelog, as Quix Streams does, and commits only its input. */
  async changelog(servers) {
    const kafka = kafkaAt(servers);
    const topics = ['orders', 'changelog__billing--totals'];
    for (const topic of topics) await send(kafka, topic, [{ value: 'a' }]);
    const consumer = await subscribed(kafka);
    await consumer.subscribe({ topic: topics[1], fromBeginning: true });
    let count = 0;
    await new Promise((resolve) =>
      consumer.run({ autoCommit: false, eachMessage: async () => ++count === 2 && resolve() }),
    );
    await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '1' }]);
    await consumer.disconnect();
  },
  /** The first FindCoordinator request on a new broker fails, because it creates the offsets topic. */
  async shortRun(servers) {
    const retry = { retries: 0, restartOnFailure: async () => false };
    const consumer = kafkaAt(servers, { retry }).consumer({ groupId: 'billing', retry });
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: async () => {} });
    await consumer.disconnect();
  },
};

module.exports = { programs };

if (require.main === module)
  programs[process.argv[2]](process.env.KAFKA_BROKERS).then(() => process.exit(1));
