// The project's own client on three nodes of Odradek or Apache Kafka, which are killed in turn with SIGKILL. Meanwhile an
// idempotent producer writes, a group reads and commits, and pairs of consume-transform-produce loops copy the input in
// transactions. The checkers of the other suites judge the outcome. KILLS sets the number of kills (default: 1, the short
// form; 3 kills each node once).
import { kafkaJava } from '../../../support/kafka/java.js';
import { until } from '../../../support/until.js';
import { threeNodes } from '../cluster/three-nodes.js';
import { runCase } from '../run-case.js';
import { checkCopied } from '../transactions/copy-history.js';

const KILLS = Number(process.env['KILLS'] ?? 1);
const PROGRESS_TIMEOUT_MS = 180_000;
const CONFIGS = {
  'offsets.topic.num.partitions': 3,
  'offsets.topic.replication.factor': 3,
  'transaction.state.log.num.partitions': 3,
  'transaction.state.log.replication.factor': 3,
  'transaction.state.log.min.isr': 2,
  'group.initial.rebalance.delay.ms': 0,
  'group.consumer.min.heartbeat.interval.ms': 500,
  'group.consumer.heartbeat.interval.ms': 500,
  // Leadership stays where a kill moved it, so that later kills hit leaders too.
  'auto.leader.rebalance.enable': false,
};

const KAFKA_CONFIGS = {
  // A broker exits if it cannot register in time, and three JVMs start slowly on a busy machine.
  'initial.broker.registration.timeout.ms': 2 * PROGRESS_TIMEOUT_MS,
  // Kafka's default. A shorter session fences brokers that are only slow.
  'broker.session.timeout.ms': 9000,
  // The default of 128 MiB is a third of the heap.
  'log.cleaner.dedupe.buffer.size': 8 * 1024 * 1024,
};

const KAFKA_JVM = ['-Xmx384m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

/** Waits until every workload has done more than it has now. */
function progressOf(workloads) {
  const before = workloads.map(({ progress }) => progress);
  const stuck = () => workloads.filter((it, at) => it.checked().progress <= before[at] + 1);
  const what = () => `progress of ${stuck().map(({ name }) => name)}`;
  return until(what, PROGRESS_TIMEOUT_MS, () => stuck().length === 0);
}

/** Waits for the cluster, and fails at once if a node has exited. */
function untilCluster(what, nodes, condition) {
  return until(what, PROGRESS_TIMEOUT_MS, () => {
    const exited = nodes.find(({ isRunning }) => !isRunning);
    if (exited) throw new Error(`node ${exited.id} exited while the suite waited for ${what}`);
    return condition();
  });
}

async function killInTurn(nodes, cluster, workloads) {
  const fullIsr = () => untilCluster('a full ISR', nodes, () => cluster.isInSync());
  for (let kill = 0; kill < KILLS; kill++) {
    await progressOf(workloads);
    // A topic can be created before all its replicas are unfenced.
    await fullIsr();
    const victim = nodes[kill % nodes.length];
    await victim.kill();
    await progressOf(workloads);
    victim.start();
    await fullIsr();
  }
}

async function checkHistories(context, nodes, bootstrap, protocols) {
  const { Cluster, Copier, Reader, Writer } = await import('./workloads.js');
  const cluster = new Cluster(bootstrap);
  const workloads = [];
  try {
    const topics = ['input', ...protocols];
    await untilCluster('the topics', nodes, () => cluster.createTopics(topics));
    const writer = new Writer(bootstrap);
    const reader = new Reader(bootstrap);
    const copiers = protocols.map((protocol) => new Copier(bootstrap, protocol));
    workloads.push(writer, reader, ...copiers);
    await runCase(context, 'progress under kills', async () => {
      await killInTurn(nodes, cluster, workloads);
      await writer.stop();
      return `${KILLS} kills, transaction.version ${await cluster.transactionVersion()}`;
    });
    const input = await cluster.readAll('input');
    await runCase(context, 'idempotent producer', async () => {
      for (const [at, values] of input.entries())
        checkCopied(`input-${at}`, writer.sent[at], values);
      return `${input.flat().length} records`;
    });
    const ends = input.map(({ length }) => length);
    for (const workload of [reader, ...copiers]) {
      await runCase(context, workload.name, async () => {
        const isDone = () => workload.checked() && cluster.hasCommitted(workload.groupId, ends);
        await until('the group to reach the end', PROGRESS_TIMEOUT_MS, isDone);
        await workload.stop();
        if (workload === reader) return reader.history.check(ends);
        const output = await cluster.readAll(workload.groupId);
        for (const [at, values] of output.entries()) checkCopied(`output-${at}`, input[at], values);
        return `${workload.progress} commits, ${workload.abortCount} aborts`;
      });
    }
  } finally {
    await Promise.allSettled([cluster.close(), ...workloads.map((it) => it.abandon())]);
  }
}

export async function runOwnClientSuite(context, kafkaVersion = context.kafkaVersion) {
  const kind = context.target;
  const configs = { ...CONFIGS, ...(kind === 'kafka' && KAFKA_CONFIGS) };
  const java = kafkaJava(kafkaVersion, KAFKA_JVM);
  const cluster = await threeNodes(context.directory, () => configs, { kind, java });
  // KIP-848 groups are generally available from Kafka 4.0 on.
  const protocols = ['eager', 'cooperative', ...(kafkaVersion.startsWith('3.') ? [] : ['kip-848'])];
  try {
    cluster.startAll();
    await checkHistories(context, cluster.all, cluster.bootstrap, protocols);
  } catch (error) {
    console.log(cluster.logTails());
    throw error;
  } finally {
    await cluster.killAll();
  }
}
