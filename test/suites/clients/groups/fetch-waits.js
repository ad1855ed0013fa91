// Checks which libraries get early Fetch responses from a local broker. Each member has its library's default settings,
// and a client id that does not name the library. With `--target kafka`, every library must get the whole wait.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../../support/free-port.js';
import { Program } from '../../../support/process/program.js';
import { startTarget } from '../../../support/process/target.js';
import { until } from '../../../support/until.js';
import { newNode } from '../installed.js';
import { runCase } from '../run-case.js';
import { connectKafkaJs } from './group-matrix.js';

const EARLY = ['KafkaJS', 'Sarama', 'Sarama 1.43', 'kafka-go', 'Java'];
const DEADLINE_MS = 90_000;
const topic = 'orders';

/** A slow machine only lengthens a wait. The margin allows for a broker that reads its clock once for several requests. */
const isEarly = ({ askedMs, waitedMs }) => waitedMs < askedMs * 0.8;

/** Starts a broker with an empty topic behind a `FetchTimer`. */
async function startScene(context) {
  const { FetchTimer } = await import('./fetch-timer.js');
  const port = await freePort();
  const timer = new FetchTimer(port);
  const address = await timer.listen();
  const configs = {
    'advertised.listeners': `PLAINTEXT://${address}`,
    // Without this default of Apache Kafka, kafka-python can hang on a busy machine, with either broker.
    'group.initial.rebalance.delay.ms': '3000',
  };
  context.server = await startTarget(context.target, join(context.directory, 'data'), {
    port,
    configs,
  });
  const kafka = connectKafkaJs(address);
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false });
  await until('the topic', DEADLINE_MS, async () => (await admin.listTopics()).includes(topic));
  await admin.disconnect();
  return { timer, address, kafka };
}

async function checkWaits({ target }, timer, library, clientId, member) {
  await until('three empty responses', DEADLINE_MS, () => {
    member?.assertAlive();
    return timer.emptyFetchesOf(clientId).length >= 3;
  });
  const fetches = timer.emptyFetchesOf(clientId);
  const summary = fetches.map((it) => `${Math.round(it.waitedMs)} of ${it.askedMs} ms`).join(', ');
  assert.equal(fetches.some(isEarly), target === 'odradek' && EARLY.includes(library), summary);
  return summary;
}

const kcatMember = (address, id, ...more) => [
  'kcat',
  [
    '-b',
    address,
    '-G',
    id,
    '-X',
    `client.id=${id}`,
    '-X',
    'auto.offset.reset=earliest',
    '-q',
    '-u',
    ...more,
    topic,
  ],
];

async function runLibraries(context) {
  const { CLIENTS, Consumers, OLDER_SARAMA } = await import(
    '../../../tools/bench/waits/consumers.js'
  );
  const { timer, address } = await startScene(context);
  const libraries = [...CLIENTS, OLDER_SARAMA];
  const consumers = new Consumers(address, libraries);
  try {
    for (const [index, library] of libraries.entries()) {
      await runCase(context, library, async () => {
        await consumers.idle(library, `shop-${index}`);
        return checkWaits(context, timer, library, `shop-${index}`);
      });
    }
  } finally {
    consumers.stop();
  }
  const idleMember = (node, library) => (id) => [
    node,
    ['node/idle-member.js', library, address, topic, id],
  ];
  const programs = {
    kcat: (id) => kcatMember(address, id),
    platformatic: idleMember(newNode(), 'platformatic'),
    'confluent-javascript': idleMember(process.execPath, 'confluent'),
  };
  for (const [index, [library, program]] of Object.entries(programs).entries()) {
    const clientId = `billing-${index}`;
    const member = new Program(library, program(clientId));
    const check = () => checkWaits(context, timer, library, clientId, member);
    await runCase(context, library, check).finally(() => member.kill());
  }
}

/** `kcat -e` exits at the first empty response. Its long wait keeps a slow producer from ending the case. */
async function readToEnd(context) {
  const { timer, address, kafka } = await startScene(context);
  const producer = kafka.producer();
  await producer.connect();
  const command = kcatMember(address, 'reader', '-e', '-X', 'fetch.wait.max.ms=5000');
  const kcat = new Program('kcat', command);
  const values = Array.from({ length: 8 }, (_, index) => `order-${index}`);
  try {
    await until('the first Fetch', DEADLINE_MS, () => timer.fetches.length > 0);
    for (const value of values) {
      await producer.send({ topic, messages: [{ value }] });
      // This pause is the input: it is longer than the wait before an early response.
      await sleep(200);
    }
    await until('kcat to exit', DEADLINE_MS, () => !kcat.isRunning);
  } finally {
    await Promise.all([producer.disconnect(), kcat.kill()]);
  }
  assert.deepEqual([kcat.exitCode, kcat.said], [0, values]);
}

export const fetchWaitSuites = [
  {
    name: 'fetch-waits',
    needs: ['system', 'confluent-javascript', 'python', 'java'],
    waits: true,
    run: runLibraries,
  },
  {
    name: 'fetch-waits-kcat',
    needs: ['system', 'node'],
    waits: true,
    run: (context) =>
      runCase(context, 'reads to the end beside a producer', () => readToEnd(context)),
  },
];
