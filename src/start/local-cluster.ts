/**
 * Runs several nodes in this process, each with its own sockets and disk, to test how clients handle broker failures.
 * A node keeps its ports across restarts.
 */

import { resolve } from 'node:path';
import { UserError } from '../base/user-error.ts';
import { logVersion } from '../base/version.ts';
import type { KafkaConfig } from '../broker/core/config/kafka-config.ts';
import { BrokerProcess, type BrokerProcessOptions } from '../broker/runtime/broker-process.ts';
import { MemoryDisk } from '../broker/runtime/disk/memory-disk.ts';
import type { BoundListener } from '../broker/runtime/running-broker.ts';
import { withoutLink } from '../platform/files/symbolic-links.ts';
import { PortClaims } from '../platform/net/lasting-ports.ts';
import type { LazyPinoLogger } from '../platform/process/pino-logger.ts';
import { isListenerPortInUse } from '../platform/start-errors.ts';
import type { AnnouncedUrls } from '../protocol/describe-diagnostics.ts';
import type { NodeAddresses } from './addresses.ts';
import { startAdmin } from './admin.ts';
import {
  addressOf,
  CLUSTER_ID_CONFIG,
  clusterDataDir,
  configsOfNodes,
  picksPorts,
  prepareCluster,
} from './cluster-configs.ts';
import type { LaunchSpec } from './launch-spec.ts';
import type { ClusterBroker } from './library/cluster-options.ts';
import { announceTo, type NodeContext, type Nodes, newLogger } from './nodes.ts';

/** The maximum number of startup attempts. Another process can take a free port before the broker binds it. */
const PORT_ATTEMPTS = 5;

export class LocalCluster implements Nodes {
  protected readonly context: NodeContext;
  private readonly all: Member[] = [];
  private readonly claims: PortClaims = new PortClaims();
  private urls: AnnouncedUrls = {};

  constructor(context: NodeContext) {
    const { spec, logger } = context;
    logger.level = spec.startupLogLevel ?? spec.logLevel;
    logVersion(logger);
    this.context = context;
  }

  /** All nodes, including stopped ones and controllers. The array grows with `add`. */
  get brokers(): readonly ClusterBroker[] {
    return this.all;
  }

  get config(): KafkaConfig {
    return (this.serving[0] ?? this.all[0]!).config;
  }

  get listeners(): readonly BoundListener[] {
    return this.config.brokerListeners;
  }

  get clusterServers(): string {
    return this.serving.map((it) => it.bootstrapServers).join(',');
  }

  get addresses(): NodeAddresses {
    const dataDir = clusterDataDir(this.context.spec);
    const memberAdminUrls = this.serving.flatMap(({ adminUrl }) => adminUrl ?? []);
    return {
      brokers: this.serving.map(({ nodeId, bootstrapServers }) => ({ nodeId, bootstrapServers })),
      dataDirs: dataDir === null ? null : [resolve(dataDir)],
      adminUrl: null,
      memberAdminUrls,
      consoleUrl: this.config.boolean('odradek.console') ? (memberAdminUrls[0] ?? null) : null,
    };
  }

  /** The nodes that have the role broker. */
  private get serving(): Member[] {
    return this.all.filter(({ config }) => config.isBroker);
  }

  async start(): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await this.startMembers(await prepareCluster(this.context, this.claims));
        return;
      } catch (error) {
        await this.claims.release();
        const mayRetry = picksPorts(this.context.spec) && attempt < PORT_ATTEMPTS;
        if (!mayRetry || !isListenerPortInUse(error)) throw error;
      }
    }
  }

  /** Starts one more node in a running cluster whose nodes have their own properties (`ClusterSpec`). */
  async add(properties: ReadonlyMap<string, string>): Promise<ClusterBroker> {
    return (await this.startMembers([await this.configOf(properties)]))[0]!;
  }

  /** Like `add`, but if the cluster already has the node, that restarts from its data with the new properties. */
  async startWith(nodeId: number, properties: ReadonlyMap<string, string>): Promise<void> {
    const member = this.all.find((it) => it.nodeId === nodeId);
    if (member !== undefined) member.config = await this.configOf(properties);
    await (member?.restart() ?? this.add(properties));
  }

  /** Kills a node, and discards the data that it has in memory. Its id can start again as an empty node. */
  async remove(nodeId: number): Promise<void> {
    await this.all.find((it) => it.nodeId === nodeId)?.discard();
  }

  processOf(nodeId: number): BrokerProcess | null {
    return this.all.find((it) => it.nodeId === nodeId)?.process ?? null;
  }

  announce(urls: AnnouncedUrls): void {
    this.urls = urls;
    for (const member of this.all) member.announce(urls);
  }

  async stop(): Promise<void> {
    await Promise.all(this.all.map((member) => member.stopWithAll())).finally(() =>
      this.claims.release(),
    );
  }

  async kill(): Promise<void> {
    await Promise.all(this.all.map((member) => member.kill())).finally(() => this.claims.release());
  }

  /** Creates a node's process. It is called for every startup and restart. */
  protected newProcess(options: BrokerProcessOptions): BrokerProcess {
    return new BrokerProcess(options);
  }

  private async configOf(properties: ReadonlyMap<string, string>): Promise<KafkaConfig> {
    const clusterId = this.config.staticProperties.get(CLUSTER_ID_CONFIG);
    const configs = configsOfNodes(this.context.spec, [properties], clusterId);
    await this.context.review(configs);
    return configs[0]!;
  }

  /** If one of the new nodes fails to start, none of them remains. */
  private async startMembers(configs: readonly KafkaConfig[]): Promise<Member[]> {
    const { spec } = this.context;
    const ids = [...this.all, ...configs].map(({ nodeId }) => nodeId);
    const repeated = ids.find((id, at) => ids.indexOf(id) !== at);
    if (repeated !== undefined)
      throw new UserError(`two nodes of the cluster have node.id=${repeated}`);
    const members = configs.map((config) => new Member(config, spec, (it) => this.newProcess(it)));
    this.all.push(...members);
    for (const member of members) member.announce(this.urls);
    try {
      await Promise.all(members.map((member) => member.start()));
    } catch (error) {
      await Promise.all(members.map((member) => member.kill()));
      this.all.splice(this.all.indexOf(members[0]!), members.length);
      throw error;
    }
    for (const { logger } of members) logger.level = spec.logLevel;
    return members;
  }
}

class Member implements ClusterBroker {
  readonly nodeId: number;
  readonly bootstrapServers: string;
  config: KafkaConfig;
  readonly logger: LazyPinoLogger;
  private readonly nextProcess: () => BrokerProcess;
  /** The broker's process, from the beginning of its startup until it has ended. Otherwise null. */
  process: BrokerProcess | null = null;
  private memoryDisk: MemoryDisk = new MemoryDisk();
  private urls: AnnouncedUrls = {};

  constructor(
    config: KafkaConfig,
    spec: LaunchSpec,
    newProcess: (options: BrokerProcessOptions) => BrokerProcess,
  ) {
    const { unref = false, record } = spec;
    const logger = newLogger(spec, spec.startupLogLevel);
    this.nodeId = config.nodeId;
    this.bootstrapServers = addressOf(config);
    this.config = config;
    this.logger = logger;
    const lasting = {
      logger,
      startAdmin,
      unref,
      listenersFixedBecause: spec.listenersFixedBecause,

      sharedLimit: spec.newLimit?.(),
    };
    let runCount = 0;
    this.nextProcess = () =>
      newProcess({
        ...lasting,
        config: this.config,
        memoryDisk: this.memoryDisk,
        record: record && withoutLink(`${record}.${config.nodeId}.${++runCount}`),
      });
  }

  get isRunning(): boolean {
    return this.process !== null;
  }

  get adminUrl(): string | null {
    return this.process?.adminUrl ?? null;
  }

  async start(): Promise<void> {
    const process = this.nextProcess();
    this.process = process;
    const forget = (): void => {
      if (this.process === process) this.process = null;
    };
    process.closed.then(forget, forget);
    await process.start();
    announceTo(process, this.urls);
  }

  announce(urls: AnnouncedUrls): void {
    this.urls = urls;
    announceTo(this.process, urls);
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  async stop(): Promise<void> {
    await this.process?.stop();
  }

  async kill(): Promise<void> {
    await this.process?.kill();
  }

  async discard(): Promise<void> {
    await this.kill();
    this.memoryDisk = new MemoryDisk();
  }

  async stopWithAll(): Promise<void> {
    await this.process?.stop(true);
  }
}
