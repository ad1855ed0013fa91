// A suite of healthy KafkaJS tests, of which one has a mistake: node recall-suite.cjs MISTAKE TEST_COUNT
// The tests share the topic `purchases`. Each starts at its end with a new group, sends a record and receives it.
const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } =
  require('kafkajs');
const { kafkaAt, send, subscribed, fetching, withAdmin } = require('./hint-programs.cjs');

const TOPIC = 'purchases';

const once = (consumer, event) =>
  new Promise((resolve) => consumer.on(consumer.events[event], resolve));
const sendOne = (kafka, value, topic = TOPIC) => send(kafka, topic, [{ value }]);

async function healthy(kafka, groupId) {
  const consumer = await subscribed(kafka, { groupId, topic: TOPIC, fromBeginning: false });
  await fetching(consumer);
  await Promise.all([once(consumer, 'END_BATCH_PROCESS'), sendOne(kafka, '{}')]);
  await consumer.disconnect();
}

/** Runs `test` with a consumer in the group `loyalty`. Like a real test, it fails if the subscription does. */
async function withConsumer(kafka, topic, test) {
  const consumer = kafka.consumer({ groupId: 'loyalty', maxWaitTimeInMs: 50 });
  await consumer.connect();
  await consumer
    .subscribe({ topic })
    .then(
      () => test(consumer),
      () => {},
    )
    .finally(() => consumer.disconnect());
}

const mistakes = {
  none: async () => {},
  misspelledTopic: (kafka) =>
    withConsumer(kafka, 'purchase', async (consumer) => {
      await fetching(consumer);
      await sendOne(kafka, '{}');
    }),
  missingTopic: (kafka) => withConsumer(kafka, 'refunds', fetching),
  async lateConsumer(kafka) {
    await sendOne(kafka, '{}');
    await withConsumer(kafka, TOPIC, fetching);
  },
  poisonRecord: (kafka) =>
    withConsumer(kafka, TOPIC, async (consumer) => {
      const started = once(consumer, 'FETCH');
      await consumer.run({ eachMessage: async ({ message }) => JSON.parse(message.value) });
      await started;
      await Promise.all([once(consumer, 'END_BATCH_PROCESS'), sendOne(kafka, '{}')]);
      await Promise.all([once(consumer, 'CRASH'), sendOne(kafka, '{')]);
    }),
  /** Requires an authorizer that allows what has no ACL. */
  async missingAcl(kafka) {
    const acl = {
      resourceType: AclResourceTypes.TOPIC,
      resourceName: 'salaries',
      resourcePatternType: ResourcePatternTypes.LITERAL,
      principal: 'User:payroll',
      host: '*',
      operation: AclOperationTypes.ALL,
      permissionType: AclPermissionTypes.ALLOW,
    };
    await withAdmin(kafka, (admin) => admin.createAcls({ acl: [acl] }));
    await withConsumer(kafka, 'salaries', fetching);
  },
};

/** `afterMistake` stands for the wait in the faulty test. */
async function runSuite(kafka, mistake, testCount, afterMistake = async () => {}) {
  for (let i = 0; i < testCount; i++) {
    if (i === testCount >> 1) await mistakes[mistake](kafka).then(afterMistake);
    await healthy(kafka, `test-${i}`);
  }
}

module.exports = { runSuite, healthy, mistakes };

if (require.main === module) {
  const [mistake, testCount] = process.argv.slice(2);
  runSuite(kafkaAt(process.env.KAFKA_BROKERS), mistake, Number(testCount)).then(() =>
    process.exit(1),
  );
}
