// Starts three combined brokers and controllers of Odradek or Apache Kafka from properties files. Apart from their
// addresses and the caller's configs, the nodes have Apache Kafka's defaults.
import { join } from 'node:path';
import { Cluster as Quorum } from '../../support/process/cluster.js';
import { until } from '../../support/until.js';
import { exactCpuSeconds, loopSeconds } from './machine.js';
import { askBroker, POLL_MS } from './wire.js';

const NODE_IDS = [1, 2, 3];
const TIMEOUT_MS = 180_000;

/** Writes each node's properties and formats its storage, so that neither is part of a measured startup. */
async function prepare(bench, kind, configs) {
  const directories = NODE_IDS.map(() => bench.newDirectory(kind));
  const quorum = new Quorum(bench.directory, { isStatic: true });
  // Odradek's tool formats for both kinds, because it is quicker.
  for (const id of NODE_IDS)
    await quorum.addNode(
      id,
      'odradek',
      'broker,controller',
      configs,
      join(directories[id - 1], 'data'),
    );
  await quorum.formatAll();
  return directories;
}

export class Cluster {
  /** `optionsOf(directory)` returns the options of `startBroker` for a node. All nodes get `configs`. */
  static async start(bench, kind, optionsOf = () => ({}), configs = {}) {
    const directories = await prepare(bench, kind, configs);
    const cluster = new Cluster(kind, (id) => {
      const directory = directories[id - 1];
      return bench.start(kind, { directory, ...optionsOf(directory) });
    });
    const startMs = performance.now();
    await Promise.all(NODE_IDS.map((id) => cluster.startNode(id)));
    await cluster.awaitOnAll(
      'three brokers',
      [],
      ({ brokers }) => brokers.length === NODE_IDS.length,
    );
    cluster.readyMs = performance.now() - startMs;
    return cluster;
  }

  constructor(kind, launch) {
    this.kind = kind;
    this.launch = launch;
    /** The running brokers, by node id. */
    this.nodes = new Map();
  }

  get bootstrap() {
    return [...this.nodes.values()].map(({ bootstrap }) => bootstrap).join();
  }

  async startNode(id) {
    this.nodes.set(id, await this.launch(id));
  }

  async kill(id) {
    const broker = this.nodes.get(id);
    this.nodes.delete(id);
    await broker.kill();
  }

  ask(id, ask) {
    return askBroker(this.nodes.get(id), ask);
  }

  /** Waits until the metadata of every running broker meets the condition. */
  async awaitOnAll(what, topics, condition) {
    for (const broker of this.nodes.values()) {
      await askBroker(broker, (client) =>
        until(what, TIMEOUT_MS, async () => condition(await client.metadata(topics)), POLL_MS),
      );
    }
  }

  awaitInSync(topic) {
    return this.awaitOnAll(`the ISR of ${topic}`, [topic], ({ topics: [{ partitions }] }) => {
      return (
        partitions.length > 0 &&
        partitions.every(({ isrNodes }) => isrNodes.length === NODE_IDS.length)
      );
    });
  }

  /** Creates a topic with a replica on every node. Its partitions are led by `firstLeader` and the next nodes in turn. */
  async createTopic(name, partitionCount, firstLeader = 1) {
    const assignments = Array.from({ length: partitionCount }, (_, partitionIndex) => {
      const brokerIds = NODE_IDS.map(
        (_id, at) => 1 + ((firstLeader - 1 + partitionIndex + at) % NODE_IDS.length),
      );
      return { partitionIndex, brokerIds };
    });
    const configs = [{ name: 'min.insync.replicas', value: '2' }];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }];
    const response = await this.ask(firstLeader, (client) =>
      client.request('CreateTopics', { topics, timeoutMs: 60_000, validateOnly: false }),
    );
    if (response.topics[0].errorCode !== 0)
      throw new Error(`creating ${name}: ${response.topics[0].errorMessage}`);
    await this.awaitInSync(name);
  }

  deleteTopic(name) {
    return this.ask(1, (client) => client.deleteTopic(name));
  }

  get dataDirectories() {
    return [...this.nodes.values()].map(({ dataDirectory }) => dataDirectory);
  }

  /** Returns the id of the active controller. */
  async controllerId() {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const response = await this.ask(1, (client) => client.request('DescribeQuorum', { topics }));
    return response.topics[0].partitions[0].leaderId;
  }

  sum(figureOf) {
    return [...this.nodes.values()].reduce((sum, broker) => sum + figureOf(broker), 0);
  }

  cpuSeconds() {
    return this.sum((broker) =>
      this.kind === 'kafka' ? broker.cpuSeconds() : exactCpuSeconds(broker.pid),
    );
  }

  compilerSeconds() {
    return this.sum((broker) => broker.compilerSeconds());
  }

  loopSeconds() {
    return this.sum(({ pid }) => loopSeconds(pid));
  }

  /** Kills the nodes, because the last ones of a quorum wait for a controller before they shut down. */
  async discard() {
    const brokers = [...this.nodes.values()];
    await Promise.all(brokers.map((broker) => broker.kill()));
    for (const broker of brokers) await broker.discard();
  }
}
