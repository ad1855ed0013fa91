// The project's own client on three nodes of Odradek or Apache Kafka, which are killed in turn with SIGKILL. Meanwhile an
// idempotent producer writes, a group reads and commits, and pairs of consume-transform-produce loops copy the input in
// transactions. The checkers of the other suites judge the outcome. KILLS sets the number of kills (default: 1, the short
// form; 3 kills each node once).
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../../../support/until.js';
import { Node, newNodes } from '../cluster/cluster-kill.js';
import { runCase } from '../cluster/quorum.js';
import { checkCopied } from '../transactions/copy-history.js';

const run = promisify(execFile);
const KILLS = Number(process.env['KILLS'] ?? 1);
const PROGRESS_TIMEOUT_MS = 180_000;
const JAVA_FOLDER = join(import.meta.dirname, '../../../support/kafka');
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

/** Returns the class of a node that runs this version of Apache Kafka. */
async function kafkaNodeClass(version) {
  const env = { ...process.env, KAFKA_VERSION: version };
  const { stdout } = await run('bash', [join(JAVA_FOLDER, 'kafka.sh'), 'jars'], { env });
  const logging = `-Dlog4j2.configurationFile=${join(JAVA_FOLDER, 'log4j2.yaml')}`;
  const jvm = [
    '-Xmx384m',
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    logging,
    '-cp',
    stdout.trim(),
  ];
  return class extends Node {
    get file() {
      return `${this.configs['log.dirs']}.properties`;
    }

    async format() {
      const { 'odradek.cluster.id': clusterId, ...configs } = this.configs;
      const lines = Object.entries({ ...configs, ...KAFKA_CONFIGS }).map(
        ([key, value]) => `${key}=${value}\n`,
      );
      writeFileSync(this.file, lines.join(''));
      await run('java', [
        ...jvm,
        'kafka.tools.StorageTool',
        'format',
        '-t',
        clusterId,
        '-c',
        this.file,
      ]);
    }

    command() {
      return ['java', [...jvm, 'kafka.Kafka', this.file]];
    }
  };
}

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
    if (exited) throw new Error(`node ${exited.nodeId} exited while the suite waited for ${what}`);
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
    await victim.start();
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
  const NodeClass = context.target === 'kafka' ? await kafkaNodeClass(kafkaVersion) : Node;
  const { nodes, bootstrap } = await newNodes(context.directory, () => CONFIGS, NodeClass);
  // KIP-848 groups are generally available from Kafka 4.0 on.
  const protocols = ['eager', 'cooperative', ...(kafkaVersion.startsWith('3.') ? [] : ['kip-848'])];
  try {
    await Promise.all(nodes.map((node) => node.format?.()));
    for (const node of nodes) await node.start();
    await checkHistories(context, nodes, bootstrap, protocols);
  } catch (error) {
    for (const { nodeId, tail } of nodes) console.log(`node ${nodeId}:\n${tail.join('\n')}`);
    throw error;
  } finally {
    for (const node of nodes) if (node.isRunning) await node.kill();
  }
}
