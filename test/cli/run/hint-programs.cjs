// Small KafkaJS tests for the hints of `odradek run`: node hint-programs.cjs NAME [EXIT_CODE]
// A program takes a Kafka instance, and returns false if its own assertion fails. The tests of the libraries call them too.
const { randomUUID } = require('node:crypto');
const { Kafka, Partitioners } = require('kafkajs');

const TOPIC = 'orders';

function kafkaAt(servers, options = {}) {
  const brokers = servers.split(',');
  return new Kafka({
    brokers,
    clientId: 'shop',
    logLevel: 0,
    connectionTimeout: 60_000,
    ...options,
  });
}

async function connected(client) {
  await client.connect();
  return client;
}

async function send(kafka, topic = TOPIC, messages = [{ value: 'a' }, { value: 'b' }]) {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await (await connected(producer)).send({ topic, messages });
  await producer.disconnect();
}

async function subscribed(
  kafka,
  { groupId = 'billing', topic = TOPIC, fromBeginning = true } = {},
) {
  const consumer = kafka.consumer({ groupId, heartbeatInterval: 100, maxWaitTimeInMs: 50 });
  await (await connected(consumer)).subscribe({ topic, fromBeginning });
  return consumer;
}

/** Resolves after the consumer's first fetch, to the values that it receives then and later. */
async function fetching(consumer) {
  const values = [];
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  await consumer.run({ eachMessage: async ({ message }) => void values.push(`${message.value}`) });
  await fetched;
  return values;
}

async function consume(kafka, options) {
  const consumer = await subscribed(kafka, options);
  await fetching(consumer);
  await consumer.disconnect();
}

async function withAdmin(kafka, work) {
  const admin = await connected(kafka.admin());
  await work(admin).finally(() => admin.disconnect());
}

const create = (admin) => admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: 2 }] });

const programs = {
  subscribeFirst: (kafka) => consume(kafka),
  subscribeToNewName: (kafka) => consume(kafka, { topic: `orders-${randomUUID()}` }),
  /** A fixture deletes its topic while a consumer is still subscribed. Run it without auto-creation. */
  async deleteWhileSubscribed(kafka) {
    await withAdmin(kafka, create);
    await fetching(await subscribed(kafka));
    await withAdmin(kafka, async (admin) => {
      await admin.deleteTopics({ topics: [TOPIC] });
      await admin.fetchTopicMetadata({ topics: [TOPIC] }).catch(() => {});
    });
  },
  /** A test expects the refusal of a large record, and its producer then continues with another topic. */
  async expectedRefusal(kafka) {
    const producer = await connected(
      kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner }),
    );
    await producer
      .send({ topic: TOPIC, messages: [{ value: 'x'.repeat(2 ** 21) }] })
      .catch(() => {});
    await producer.send({ topic: 'bills', messages: [{ value: 'x' }] });
  },
  async readerThenTypo(kafka) {
    await programs.sendFirst(kafka);
    await consume(kafka, { topic: 'order', groupId: 'loyalty' });
  },
  async sevenLostRaces(kafka) {
    for (const name of 'abcdefg') {
      await send(kafka, name);
      await consume(kafka, { topic: name, groupId: name, fromBeginning: false });
    }
  },
  async neverCommits(kafka, groupId = 'billing') {
    await send(kafka);
    const consumer = await subscribed(kafka, { groupId });
    await new Promise((resolve) =>
      consumer.run({ autoCommit: false, eachMessage: async () => resolve() }),
    );
    await consumer.disconnect();
  },
  async sendFirst(kafka) {
    await send(kafka);
    await consume(kafka);
  },
  async createFirst(kafka) {
    await withAdmin(kafka, create);
    await consume(kafka);
  },
  /** Another test of the suite then uses the topic, with the same client id. */
  async failedSubscriberThenProducer(kafka) {
    await subscribed(kafka).catch(() => {});
    await send(kafka);
  },
  handledErrors: (kafka) =>
    withAdmin(kafka, async (admin) => {
      await admin.fetchTopicMetadata({ topics: [TOPIC] }).catch(() => create(admin));
      await create(admin);
    }),
  waitForDeletion: (kafka) =>
    withAdmin(kafka, async (admin) => {
      await create(admin);
      await admin.deleteTopics({ topics: [TOPIC] });
      await admin.fetchTopicMetadata({ topics: [TOPIC] }).catch(() => {});
    }),
  invalidConfig: (kafka) =>
    withAdmin(kafka, (admin) =>
      admin.createTopics({
        topics: [{ topic: TOPIC, configEntries: [{ name: 'retention.ms', value: 'soon' }] }],
      }),
    ),
  async lostRace(kafka) {
    await send(kafka);
    await consume(kafka, { fromBeginning: false });
  },
  async wonRace(kafka) {
    const consumer = await subscribed(kafka, { fromBeginning: false });
    const values = await fetching(consumer);
    const received = new Promise((resolve) =>
      consumer.on(consumer.events.END_BATCH_PROCESS, resolve),
    );
    await send(kafka);
    await received;
    await consumer.disconnect();
    return values.length > 0;
  },
  /** The second group has the client id of the first, which is waiting at the end, and an admin client lists that end. */
  async twoGroups(kafka) {
    const first = await subscribed(kafka, { fromBeginning: false });
    await fetching(first);
    await send(kafka);
    await consume(kafka, { groupId: 'audit' });
    await withAdmin(kafka, (admin) => admin.fetchTopicOffsets(TOPIC));
    await first.disconnect();
  },
  /** Asserts that the first member never has both partitions. The members do not leave their group. */
  async twoMembers(kafka) {
    await withAdmin(kafka, create);
    await consume(kafka, { groupId: 'warm-up' });
    const [first, second] = [await subscribed(kafka), await subscribed(kafka)];
    const joined = new Promise((resolve) => first.on(first.events.GROUP_JOIN, resolve));
    void fetching(first);
    // With an initial delay, the first member has no partitions until the second has asked to join.
    await withAdmin(kafka, async (admin) => {
      const isWaiting = async () =>
        (await admin.describeGroups(['billing'])).groups[0].members.length === 0;
      while (await isWaiting());
    });
    await fetching(second);
    return (await joined).payload.memberAssignment[TOPIC].length === 1;
  },
  /** The second member is late, but the records are written afterwards. */
  async twoMembersThenRecords(kafka, secondTopic = TOPIC) {
    await withAdmin(kafka, create);
    await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic: 'refunds' }] }));
    const members = [await subscribed(kafka), await subscribed(kafka, { topic: secondTopic })];
    for (const member of members) await fetching(member);
    if (secondTopic === TOPIC) {
      // A member that stopped with a response in flight would leave without a commit.
      const received = members.map(
        (it) => new Promise((resolve) => it.on(it.events.END_BATCH_PROCESS, resolve)),
      );
      await send(
        kafka,
        TOPIC,
        [0, 1].map((partition) => ({ partition, value: 'a' })),
      );
      await Promise.all(received);
    }
    await Promise.all(members.map((it) => it.disconnect()));
  },
  /** The second member has no partition to gain, or starts only after the first one has committed. */
  async secondMemberAfter(kafka, hasCommit = false) {
    if (hasCommit) await withAdmin(kafka, create);
    const first = await subscribed(kafka);
    await fetching(first);
    if (hasCommit) await first.commitOffsets([{ topic: TOPIC, partition: 0, offset: '0' }]);
    await consume(kafka);
    await first.disconnect();
  },
  secondMemberAfterCommit: (kafka) => programs.secondMemberAfter(kafka, true),
  twoMembersOfTwoTopics: (kafka) => programs.twoMembersThenRecords(kafka, 'refunds'),
  async successiveMembers(kafka) {
    await consume(kafka);
    await consume(kafka);
  },
  async leftBehind(kafka) {
    await programs.sendFirst(kafka);
    await send(kafka);
  },
};

module.exports = { programs, kafkaAt, send, subscribed, fetching, consume, withAdmin };

if (require.main === module) {
  const [name, exitCode] = process.argv.slice(2);
  programs[name](kafkaAt(process.env.KAFKA_BROKERS)).then(
    (isOk) => process.exit(Number(exitCode ?? (isOk === false ? 1 : 0))),
    () => process.exit(Number(exitCode ?? 1)),
  );
}
