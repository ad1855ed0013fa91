// Checks that /inspect/why and `odradek why` give the right explanation for stuck and for healthy clients. The broker
// and the kafkajs clients run in this process. The librdkafka clients run in child processes, so that they can be
// killed.
import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import kafkajs from 'kafkajs';
import { startTestBroker, startTestCluster } from '../../../../dist/testing/index.js';
import { until } from '../../../support/until.js';
import { runCases } from './cases.js';

const { CompressionTypes, Kafka, logLevel } = kafkajs;
const run = promisify(execFile);
const launcher =
  process.env['ODRADEK_BIN'] ?? join(import.meta.dirname, '../../../../bin/odradek.js');
const python = process.env['PYTHON'];

// When a request fails, kafkajs also leaves internal promises rejected. Only the request's own promise matters here.
process.on('unhandledRejection', (error) => {
  if (!error?.name?.startsWith('KafkaJS')) throw error;
});
const children = new Set();
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});

const config = {
  'auto.create.topics.enable': false,
  'group.initial.rebalance.delay.ms': 0,
  'group.min.session.timeout.ms': 1000,
};
const one = (...values) => ({ records: values.map((value) => ({ value })) });
const two = { partitions: 2, records: [0, 1].map((partition) => ({ value: 'a', partition })) };
const kafka = await startTestBroker({
  adminPort: 0,
  config,
  timeoutMs: 30_000,
  topics: {
    dead: two,
    tx: one('a'),
    range: one('a', 'b', 'c', 'd'),
    paused: two,
    quota: {},
    large: { config: { 'max.message.bytes': 1000 } },
    gone: one('a'),
    jobs: one('a', 'b'),
    static: two,
    busy: one('a'),
  },
});

/** Returns a kafkajs client with few retries and no logging. */
function client(clientId, { broker = kafka, ...options } = {}) {
  const brokers = broker.bootstrapServers.split(',');
  const retry = { retries: 1, initialRetryTime: 50, ...options.retry };
  return new Kafka({ clientId, brokers, logLevel: logLevel.NOTHING, ...options, retry });
}

/** Starts a librdkafka consumer in a child process. `kill` ends it without leaving its group. */
function reader(clientId, groupId, topic, settings = {}) {
  const all = {
    'bootstrap.servers': kafka.bootstrapServers,
    'client.id': clientId,
    'group.id': groupId,
    'auto.offset.reset': 'earliest',
    ...settings,
  };
  const program = join(import.meta.dirname, '../python/why_reader.py');
  const child = spawn(python, [program, JSON.stringify(all), topic], {
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  children.add(child);
  return {
    kill: () => {
      children.delete(child);
      return new Promise((resolve) => {
        child.on('close', resolve);
        child.kill('SIGKILL');
      });
    },
  };
}

async function explain(name, { adminUrl }) {
  const response = await fetch(`${adminUrl}/inspect/why?name=${encodeURIComponent(name)}`);
  if (response.status === 404) return [];
  return (await response.json()).explanations;
}

/**
 * Waits until the explanation for a group, client or topic has `cause` as its first reason and matches `pattern`, and
 * checks that the CLI prints the same. A null `cause` means that nothing blocks it.
 */
async function expectWhy(name, cause, pattern, broker = kafka) {
  let seen = [];
  const isSaid = async () => {
    seen = await explain(name, broker);
    const own = seen.find((it) => it.name === name);
    return (
      own !== undefined && (own.reasons[0]?.cause ?? null) === cause && pattern.test(own.sentence)
    );
  };
  const what = () =>
    `${cause}: ${pattern}, instead of ${JSON.stringify(seen.map((it) => it.sentence))}`;
  await until(what, 30_000, isSaid);
  const { stdout } = await run(process.execPath, [
    launcher,
    'why',
    name,
    '--admin',
    broker.adminUrl,
  ]);
  if (!pattern.test(stdout.split('\n')[0])) throw new Error(`odradek why ${name}: ${stdout}`);
}

/** Starts a kafkajs consumer that reads the topic from the beginning until it is disconnected. */
async function consume(clientId, groupId, topic, options = {}) {
  const consumer = client(clientId, { retry: { retries: 100 } }).consumer({
    groupId,
    maxWaitTimeInMs: 200,
    heartbeatInterval: 300,
    sessionTimeout: 6000,
    ...options,
  });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: options.eachMessage ?? (async () => {}) });
  return consumer;
}

async function produce(clientId, topic, messages, options = {}) {
  const producer = client(clientId, options).producer(options);
  await producer.connect();
  const sent = producer.send({
    topic,
    messages,
    compression: CompressionTypes.None,
    timeout: 1000,
  });
  return { producer, sent };
}

// --- ten ways to be stuck ---

async function deadMember() {
  const dead = reader('c2', 'dead-group', 'dead', { 'session.timeout.ms': 60_000 });
  await kafka.group('dead-group').ready({ members: 1 });
  await kafka.group('dead-group').caughtUp();
  await dead.kill();
  await expectWhy(
    'dead-group',
    'memberSilent',
    /^member c2-[-0-9a-f]+ of dead-group has disconnected, has sent no heartbeat for [\d.]+ s, and its session expires in [\d.]+ s: until then no other member consumes dead-0 and dead-1$/,
  );
  const waiting = reader('c3', 'dead-group', 'dead');
  await expectWhy(
    'dead-group',
    'rebalance',
    /^dead-group is rebalancing: member c2-[-0-9a-f]+ has not rejoined since the rebalance began .+, has disconnected, has sent no heartbeat for .+ s, and its session expires in [\d.]+ s$/,
  );
  await waiting.kill();
}

async function openTransaction() {
  const producer = client('tx-writer').producer({
    transactionalId: 'tx-7',
    transactionTimeout: 50_000,
    maxInFlightRequests: 1,
    idempotent: true,
  });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'tx', messages: [{ value: 'b' }, { value: 'c' }] });
  const consumer = await consume('tx-reader', 'tx-group', 'tx');
  const pattern =
    /^tx-0 is readable with read_committed up to offset 1: 2 records are blocked by the transaction of tx-7, open for [\d.]+ s, timing out in \d+ s$/;
  for (const name of ['tx-group', 'tx-reader', 'tx'])
    await expectWhy(name, 'openTransaction', pattern);
  await transaction.commit();
  await expectWhy(
    'tx-group',
    null,
    /^tx-group has 1 member and is caught up, waiting for new records$/,
  );
  await consumer.disconnect();
  await producer.disconnect();
}

async function offsetOutOfRange() {
  const admin = client('admin').admin();
  await admin.connect();
  await admin.setOffsets({
    groupId: 'range-group',
    topic: 'range',
    partitions: [{ partition: 0, offset: '1' }],
  });
  await admin.deleteTopicRecords({ topic: 'range', partitions: [{ partition: 0, offset: '3' }] });
  await admin.disconnect();
  const stuck = reader('range-reader', 'range-group', 'range', { 'auto.offset.reset': 'error' });
  const pattern =
    /^(group range-group|client range-reader) fetched offset 1 of range-0 .+, but the log starts at 3: auto.offset.reset determines/;
  await expectWhy('range-group', 'offsetOutOfRange', pattern);
  await expectWhy('range-reader', 'offsetOutOfRange', pattern);
  await stuck.kill();
}

async function pausedPartition() {
  const consumer = await consume('paused-reader', 'paused-group', 'paused');
  await kafka.group('paused-group').caughtUp();
  consumer.pause([{ topic: 'paused', partitions: [1] }]);
  await kafka.produce('paused', [{ value: 'b', partition: 1 }]);
  await expectWhy(
    'paused-group',
    'notAskedFor',
    /^member paused-reader-\S+ of paused-group has not fetched paused-1 for [\d.]+ s, with a lag of 1 record: the application has paused the partition, is still processing/,
  );
  consumer.resume([{ topic: 'paused', partitions: [1] }]);
  await expectWhy('paused-group', null, /^paused-group has \d+ members? and is caught up/);
  await consumer.disconnect();
}

async function fullDisk() {
  const directories = { 'log.dirs': 'a,b', 'metadata.log.dir': 'c' };
  const broker = await startTestBroker({ adminPort: 0, config: directories, topics: { disk: {} } });
  try {
    broker.faults.add({ disk: 'full', times: 1 });
    const { producer, sent } = await produce('disk-writer', 'disk', [{ value: 'a' }], { broker });
    await sent.catch(() => {});
    await expectWhy(
      'disk-writer',
      'logDirectoryFailed',
      /^client disk-writer received an error from Produce for disk-0 .+: the log of disk-0 is offline until the broker is restarted: [ab]: the disk is full/,
      broker,
    );
    await producer.disconnect();
  } finally {
    await broker.stop();
  }
}

async function missingAcl() {
  const users = { alice: 'secret', root: 'secret' };
  const acls = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:root',
  };
  const broker = await startTestBroker({ adminPort: 0, users, config: acls });
  try {
    // Each client needs its own options object, because kafkajs stores authentication state in it.
    const [sasl, wrong] = ['secret', 'wrong'].map((password) => {
      return { mechanism: 'plain', username: 'alice', password };
    });
    const { producer, sent } = await produce('acl-writer', 'orders', [{ value: 'a' }], {
      broker,
      sasl,
    });
    await sent.catch(() => {});
    const pattern =
      /^client acl-writer, as User:alice, is not authorized to (DESCRIBE|WRITE) topic orders: no ACL allows it/;
    await expectWhy('acl-writer', 'denied', pattern, broker);
    await producer.disconnect();
    await produce('login-writer', 'orders', [], { broker, sasl: wrong }).catch(() => {});
    const away = /^client login-writer from 127\.0\.0\.1 was rejected by listener \S+ .+: PLAIN: /;
    await expectWhy('login-writer', 'turnedAway', away, broker);
  } finally {
    await broker.stop();
  }
}

async function quota() {
  const words = ['client-id=quota-writer', '--set', 'producer_byte_rate=1000'];
  await run(process.execPath, [
    launcher,
    'quotas',
    'alter',
    ...words,
    '-b',
    kafka.bootstrapServers,
  ]);
  const { producer, sent } = await produce('quota-writer', 'quota', [
    { value: 'x'.repeat(30_000) },
  ]);
  await sent;
  await expectWhy(
    'quota-writer',
    'quota',
    /^client quota-writer is throttled for another [\d.]+ s: it exceeds its quota, producer_byte_rate=1000$/,
  );
  await producer.disconnect();
}

async function largeRecord() {
  const { producer, sent } = await produce('large-writer', 'large', [{ value: 'x'.repeat(2000) }]);
  await sent.catch(() => {});
  await expectWhy(
    'large-writer',
    'recordTooLarge',
    /^client large-writer received an error from Produce for large-0 .+: a batch in a request of 2,\d+ bytes exceeds the topic's max.message.bytes, 1,000 bytes \[MESSAGE_TOO_LARGE\]$/,
  );
  await producer.disconnect();
}

async function replicaBehind() {
  const configs = { 'min.insync.replicas': 3, 'replica.lag.time.max.ms': 2000 };
  const cluster = await startTestCluster({ adminPort: 0, config: configs, topics: { isr: {} } });
  try {
    await cluster.moveLeader('isr', 0, 1);
    await cluster.brokers[2].kill();
    const [broker] = cluster.brokers;
    const { producer, sent } = await produce('isr-writer', 'isr', [{ value: 'a' }], { broker });
    const gaveUp = sent.catch(() => {});
    const takesNone =
      /isr-0 rejects writes with acks=all until broker 3 is online and has caught up: the ISR has 2 replicas, min.insync.replicas is 3/;
    await expectWhy('isr', 'replicasBehind', takesNone, broker);
    await gaveUp;
    await expectWhy('isr-writer', 'replicasBehind', takesNone, broker);
    await producer.disconnect();
  } finally {
    await cluster.stop();
  }
}

async function deletedTopic() {
  const subscribed = reader('gone-reader', 'gone-group', 'gone', { 'group.protocol': 'consumer' });
  await kafka.group('gone-group').caughtUp();
  const admin = client('admin').admin();
  await admin.connect();
  await admin.deleteTopics({ topics: ['gone'] });
  await admin.disconnect();
  await expectWhy('gone-reader', 'noTopic', /^client gone-reader .+ which does not exist/);
  await expectWhy(
    'gone-group',
    'noTopic',
    /^group gone-group requests topic gone, which does not exist/,
  );
  await subscribed.kill();
}

// --- further cases ---

async function wrongListener() {
  const { producer } = await produce('tls-writer', 'dead', [], { ssl: true }).catch(() => ({}));
  await producer?.disconnect();
  await expectWhy(
    '127.0.0.1',
    'turnedAway',
    /^a client without id from 127\.0\.0\.1 was rejected by listener PLAINTEXT .+: TLS, which this listener does not accept/,
  );
}

async function heldRecords() {
  const words = ['--group', 'workers', '--set', 'share.auto.offset.reset=earliest'];
  await run(process.execPath, [
    launcher,
    'configs',
    'alter',
    ...words,
    '-b',
    kafka.bootstrapServers,
  ]);
  const mode = { 'share.acknowledgement.mode': 'explicit', 'auto.offset.reset': undefined };
  const worker = reader('worker', 'workers', 'jobs', mode);
  await expectWhy(
    'workers',
    'recordsHeld',
    /^member \S+ of workers has held 2 records of jobs-0 for [\d.]+ s without acknowledging them: the acquisition lock expires in [\d.]+ s$/,
  );
  await worker.kill();
}

async function staticMember() {
  const settings = { 'group.instance.id': 'one', 'session.timeout.ms': 20_000 };
  const member = reader('static-reader', 'static-group', 'static', settings);
  await kafka.group('static-group').caughtUp();
  await expectWhy('static-group', null, /^static-group has \d+ members? and is caught up/);
  await member.kill();
  await expectWhy(
    'static-group',
    'memberSilent',
    /^member one \(group.instance.id\) of static-group has disconnected, .+ until then no other member consumes static-0 and static-1$/,
  );
}

async function busyProgram() {
  let finish;
  const work = new Promise((resolve) => {
    finish = resolve;
  });
  const consumer = await consume('busy-reader', 'busy-group', 'busy', {
    eachMessage: () => work,
    sessionTimeout: 120_000,
  });
  await expectWhy(
    'busy-group',
    'notAskedFor',
    /^member busy-reader-\S+ of busy-group has not fetched for [\d.]+ s, with a lag of 1 record from offset 0 of busy-\d: the application is still processing/,
  );
  finish();
  await expectWhy('busy-group', null, /^busy-group has \d+ members? and is caught up/);
  await consumer.disconnect();
}

await runCases([
  ['a-dead-member', deadMember],
  ['an-open-transaction', openTransaction],
  ['an-offset-out-of-range', offsetOutOfRange],
  ['a-paused-partition', pausedPartition],
  ['a-full-disk', fullDisk],
  ['a-missing-acl', missingAcl],
  ['a-quota', quota],
  ['a-record-over-the-limit', largeRecord],
  ['a-replica-behind', replicaBehind],
  ['a-deleted-topic', deletedTopic],
  ['a-wrong-listener', wrongListener],
  ['held-records', heldRecords],
  ['a-static-member', staticMember],
  ['a-busy-program', busyProgram],
]);
