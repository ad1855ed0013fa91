/**
 * Runs three instances of the real runtime and client on simulated brokers, while instances crash, restart, freeze and
 * lose their network, connections break, and brokers crash. A seed determines the options, the faults and all timing.
 *
 * The topology has a repartition, a table join, an aggregation and, in most modes, an async step. `History` checks its
 * committed output. After the faults, all orders must arrive, every task must run on exactly one instance, and the state
 * must be complete, both on those instances and on a new one that restores it from the changelogs. The broker refuses
 * some outputs, which must reach the dead letter topic. Every instance must report an outage of the whole cluster.
 */

import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { KafkaError } from '../../../src/client/kafka-error.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { withRetries } from '../../../src/client/retries.ts';
import { sleep } from '../../../src/platform/timers.ts';
import type { Topology } from '../../../src/streams/core/plan/topology.ts';
import { MemoryEngine } from '../../../src/streams/core/storage/memory-engine.ts';
import type { StartOptions } from '../../../src/streams/index.ts';
import { Instance } from '../../../src/streams/runtime/instance.ts';
import { readSettings } from '../../../src/streams/runtime/settings.ts';
import { prepareTopics } from '../../../src/streams/runtime/topics.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { History } from './history.ts';
import { ordersTopology, RECEIPT_LIMITS } from './topology.ts';
import { SimProcess, World } from './world.ts';

export type Mode = {
  readonly exactlyOnce: boolean;
  readonly groupProtocol: 'classic' | 'streams';
  /**
   * With exactly-once, an async step makes the instance hold its records until the commit. Only a topology without one
   * has a transaction open between commits.
   */
  readonly hasAsyncStep: boolean;
};

const PARTITIONS = 3;
const ACCOUNTS = Array.from({ length: 8 }, (_, at) => `account-${at}`);
const OUTPUTS = ['seen', 'totals', 'receipts', 'refused'];
const TASK_COUNT = 2 * PARTITIONS;
const FAULT_COUNT = 8;
const SESSION_TIMEOUT_MS = 1500;
/** An instance without tasks probes every two seconds, and an outage is reported after five more. */
const OUTAGE_NOTICED_MS = 8000;
/** For this long after that, no retry or rollback may end the outage or reset the ages in the metrics. */
const OUTAGE_WATCHED_MS = 5000;
const OUTAGE_SAMPLE_MS = 500;
const RETRY_MS = 120_000;

const PROPERTIES = {
  'transaction.state.log.num.partitions': '2',
  'transaction.state.log.min.isr': '1',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
  'broker.session.timeout.ms': '2000',
  'broker.heartbeat.interval.ms': '400',
  'group.min.session.timeout.ms': '1000',
  'group.streams.min.session.timeout.ms': '1000',
  'group.streams.session.timeout.ms': String(SESSION_TIMEOUT_MS),
  'group.streams.min.heartbeat.interval.ms': '100',
  'group.streams.heartbeat.interval.ms': '300',
  'group.streams.initial.rebalance.delay.ms': '0',
};

/** A machine that runs one instance at a time. Its engine stands for a state directory, which survives a crash. */
type Host = {
  readonly name: string;
  engine: MemoryEngine;
  process: SimProcess;
  instance: Instance | null;
  hasExited: boolean;
  isDisturbed: boolean;
};

export class StreamsSimulation {
  /** Faults, the instances' log messages and the output, each with its virtual time. */
  readonly trace: string[] = [];
  private readonly cluster: SimCluster;
  private readonly world: World;
  private readonly topology: Topology;
  private readonly options: StartOptions;
  private readonly hasStaticMembers: boolean;
  private readonly hasZombies: boolean;
  private readonly history: History;
  /** The process that produces the input and reads the output. */
  private readonly driver: SimProcess;
  private readonly hosts: Host[] = [];
  private producer!: Producer;
  private failure: { readonly error: unknown } | null = null;

  constructor(seed: number, { hasAsyncStep, ...mode }: Mode) {
    const standbyReplicas = seed % 2;
    const properties = {
      ...PROPERTIES,
      'group.streams.num.standby.replicas': `${standbyReplicas}`,
    };
    this.cluster = new SimCluster({ seed, nodes: seed % 3 === 0 ? 3 : 1, properties }).start();
    const { prng, nodes } = this.cluster;
    const isClassic = mode.groupProtocol === 'classic';
    this.world = new World(this.cluster);
    this.driver = new SimProcess(this.world);
    this.topology = ordersTopology(hasAsyncStep ? () => sleep(prng.below(20)) : null);
    this.options = {
      ...mode,
      bootstrapServers: nodes.map(({ nodeId }) => `node${nodeId}:9092`).join(','),
      commitInterval: [50, 200, 600][prng.below(3)]!,
      cache: prng.chance(0.5),
      // A small buffer makes nearly every commit write a checkpoint.
      bufferBytes: prng.chance(0.5) ? 2000 : 1_000_000,
      ...(mode.exactlyOnce ? { transactionTimeout: 4000 } : {}),
      ...(isClassic ? { standbyReplicas, sessionTimeout: SESSION_TIMEOUT_MS } : {}),
    };
    this.hasStaticMembers = isClassic && prng.chance(0.3);
    this.hasZombies = mode.exactlyOnce || prng.chance(0.5);
    const isExactlyOnce = mode.exactlyOnce;
    this.history = new History({ isExactlyOnce, keepsState: isExactlyOnce || !this.hasZombies });
  }

  /** Runs the simulation, and throws if a guarantee is violated, an instance fails, or processing gets stuck. */
  async run(): Promise<void> {
    const { prng } = this.cluster;
    await this.driver.complete('the topics', () => this.createTopics());
    this.spawn(this.driver, () => this.readOutput());
    let isProducing = true;
    this.spawn(this.driver, async () => {
      for (; isProducing; await sleep(prng.below(100)))
        this.produceOrder(ACCOUNTS[prng.below(ACCOUNTS.length)]!);
    });
    for (const name of ['a', 'b', 'c']) this.addHost(name);
    this.world.lossProbability = prng.chance(0.5) ? 0.003 : 0;
    for (let count = 0; count < FAULT_COUNT; count++) {
      await this.world.runFor(prng.below(2500));
      this.injectFault();
    }
    this.world.lossProbability = 0;
    await this.until('the faults to end', () => this.hosts.every((it) => !it.isDisturbed));
    isProducing = false;
    await this.checkOutcome();
    await this.checkOutage();

    for (const host of this.hosts) this.shutDown(host);
    await this.until('the shutdown', () => this.hosts.every((it) => it.hasExited));
    this.hosts.length = 0;
    this.addHost('d');
    await this.checkOutcome();
  }

  /** Waits for a stable assignment, and then sends one more order to each account, whose result shows its state. */
  private async checkOutcome(): Promise<void> {
    await this.until('every task to run on one instance', () => {
      const ids = this.hosts.flatMap(
        (it) => it.instance?.tasks.running.map(({ task }) => task.taskId) ?? [],
      );
      return ids.length === TASK_COUNT && new Set(ids).size === TASK_COUNT;
    });
    await this.until('the output of all orders', () => this.history.isComplete);
    await this.driver.complete('the last orders', async () => {
      for (const account of ACCOUNTS) this.produceOrder(account);
    });
    await this.until('the output of the last orders', () => this.history.isComplete);
    this.history.checkState();
  }

  /** Stops all brokers, or cuts the instances off without any error, while the instances have nothing to do. */
  private async checkOutage(): Promise<void> {
    const { cluster, hosts } = this;
    const states = (): string[] =>
      hosts.map((it) => it.instance?.health.current.state ?? 'starting');
    const areRunning = (): boolean => states().every((it) => it === 'running');
    await this.until('every instance to run', areRunning);
    const isSilent = this.hasZombies && cluster.prng.chance(0.5);
    this.note(`outage: ${isSilent ? 'no packets arrive' : 'all brokers crash'}`);
    const ends = isSilent
      ? hosts.map((it) => it.process.isolate())
      : cluster.nodes.map(({ nodeId }) => {
          cluster.kill(nodeId);
          return () => cluster.restart(nodeId);
        });
    await this.world.runFor(OUTAGE_NOTICED_MS);
    const noticedAtMs = this.world.nowMs;
    for (let elapsedMs = 0; elapsedMs <= OUTAGE_WATCHED_MS; elapsedMs += OUTAGE_SAMPLE_MS) {
      if (states().some((it) => it !== 'recovering'))
        throw new Error(`the states in an outage are ${states()}`);
      for (const { instance } of hosts) {
        if (instance!.health.outages.fetchedAtMs > noticedAtMs)
          throw new Error('the age of the last fetch was reset in an outage');
        if (instance!.committedAtMs > noticedAtMs)
          throw new Error('the age of the last commit was reset in an outage');
      }
      await this.world.runFor(OUTAGE_SAMPLE_MS);
    }
    for (const end of ends) end();
    await this.until('every instance to run after the outage', areRunning);
  }

  private until(what: string, condition: () => boolean): Promise<void> {
    return this.world.runUntil(
      what,
      () => {
        if (this.failure !== null) throw this.failure.error;
        return condition();
      },
      60_000,
    );
  }

  private note(message: string): void {
    this.trace.push(`${this.world.nowMs} ${message}`);
  }

  private spawn(process: SimProcess, work: () => Promise<void>): void {
    process.later(0, () =>
      work().catch((error: unknown) => {
        this.failure ??= { error };
      }),
    );
  }

  private injectFault(): void {
    const { cluster, world } = this;
    const { prng } = cluster;
    const host = this.hosts[prng.below(this.hosts.length)]!;
    const kinds = ['crash', 'crash and disk loss', 'shutdown', 'broker crash'];
    if (this.hasZombies) kinds.push('freeze', 'freeze', 'isolation');
    const kind = kinds[prng.below(kinds.length)]!;
    if (host.isDisturbed || (kind === 'broker crash' && cluster.nodes.some((it) => !it.isUp)))
      return;
    // About half of the faults outlast the session timeout.
    const durationMs = prng.below(3 * SESSION_TIMEOUT_MS);
    this.note(`fault: ${kind} (${host.name}) for ${durationMs} ms`);
    host.isDisturbed = true;
    const end = this.beginFault(kind, host);
    const tryToEnd = (): void => {
      if (kind === 'shutdown' && !host.hasExited) {
        world.events.add(world.nowMs + 100, tryToEnd);
        return;
      }
      host.isDisturbed = false;
      end();
    };
    world.events.add(world.nowMs + durationMs, tryToEnd);
  }

  /** Begins a fault, and returns the function that ends it. */
  private beginFault(kind: string, host: Host): () => void {
    const { cluster } = this;
    if (kind === 'freeze') return host.process.freeze();
    if (kind === 'isolation') return host.process.isolate();
    if (kind === 'broker crash') {
      const nodeId = 1 + cluster.prng.below(cluster.nodes.length);
      cluster.kill(nodeId);
      return () => cluster.restart(nodeId);
    }
    if (kind === 'shutdown') this.shutDown(host);
    else this.exit(host);
    if (kind === 'crash and disk loss') host.engine = new MemoryEngine();
    return () => this.boot(host);
  }

  private addHost(name: string): void {
    const process = new SimProcess(this.world);
    const host = {
      name,
      engine: new MemoryEngine(),
      process,
      instance: null,
      hasExited: true,
      isDisturbed: false,
    };
    this.hosts.push(host);
    this.boot(host);
  }

  private shutDown(host: Host): void {
    host.process.later(0, () => (host.instance === null ? this.exit(host) : host.instance.close()));
  }

  private exit(host: Host): void {
    host.process.kill();
    host.instance = null;
    host.hasExited = true;
  }

  private boot(host: Host): void {
    const { topology } = this;
    const log = (message: string): void => this.note(`${host.name}: ${message}`);
    const settings = readSettings(topology, {
      ...this.options,
      ...(this.hasStaticMembers ? { instanceId: host.name } : {}),
      logger: { info: log, warn: log },
    });
    host.process = new SimProcess(this.world);
    host.hasExited = false;
    this.spawn(host.process, async () => {
      const client = new Client(settings.client);
      // `start()` rejects if the cluster is unavailable, and a supervisor would then start the program again.
      const prepare = () => prepareTopics(client, new Admin(client), topology, settings);
      const layout = await withRetries(client, prepare, RETRY_MS);
      host.instance = new Instance(client, topology, layout, settings, host.engine);
      await host.instance.run(() => {});
      this.exit(host);
    });
  }

  private async createTopics(): Promise<void> {
    const client = new Client(this.options);
    const names = ['orders', 'accounts', ...OUTPUTS];
    const results = await new Admin(client).topics.create(
      names.map((name) => ({
        name,
        partitions: PARTITIONS,
        configs: Object.entries(name === 'receipts' ? RECEIPT_LIMITS : {}),
      })),
    );
    if (results.some((it) => it.errorCode !== 0)) throw new KafkaError(JSON.stringify(results));
    await sleep(200);
    this.producer = new Producer(client, { retryMs: RETRY_MS });
    for (const name of names) await this.producer.loadTopic(name);
    for (const account of ACCOUNTS) this.append('accounts', account, account, 0);
    await this.producer.flush();
  }

  private produceOrder(account: string): void {
    const id = this.history.accounts.push(account) - 1;
    this.append('orders', String(id), JSON.stringify({ id, account }), 1 + id);
  }

  private append(topic: string, key: string, value: string, offsetMs: number): void {
    const timestampMs = 1_700_000_000_000 + offsetMs;
    this.producer.append(topic, {
      key: Buffer.from(key),
      value: Buffer.from(value),
      headers: [],
      timestampMs,
      partition: null,
    });
  }

  private async readOutput(): Promise<void> {
    const client = new Client(this.options);
    const consumer = new Consumer(client, { isCommittedOnly: true });
    consumer.assign(
      OUTPUTS.flatMap((topic) =>
        Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition, nextOffset: 0 })),
      ),
    );
    for (;;) {
      for (const { topic, key, value } of await withRetries(
        client,
        () => consumer.pollRecords(),
        RETRY_MS,
      )) {
        const parsed = JSON.parse(String(value));
        this.note(`output: ${topic} ${key} ${topic === 'totals' ? parsed.length : ''}`);
        if (topic === 'seen') this.history.onSeen(parsed);
        else if (topic === 'totals') this.history.onAggregate(String(key), parsed);
        else this.history.onReceipt(Number(key), topic === 'refused');
      }
    }
  }
}
