/**
 * The one launcher. It starts the nodes, creates the topics, starts the schema registry and the REST proxy, seeds the
 * topics and starts Connect, in that order. It stops the services before the nodes.
 */

import { assert } from '../base/assert.ts';
import type { KafkaConfig } from '../broker/core/config/kafka-config.ts';
import { StoppedAtStartError } from '../broker/runtime/broker-process.ts';
import type { LazyPinoLogger } from '../platform/process/pino-logger.ts';
import { withRealNextTick } from '../platform/real-time.ts';
import type { LaunchAddresses } from './addresses.ts';
import { prepareDefaultDataDir } from './default-data-dir.ts';
import type { LaunchSpec } from './launch-spec.ts';
import { startupWarnings } from './node-config.ts';
import { type NodeContext, type Nodes, newLogger } from './nodes.ts';
import { overrideWarnings } from './override-warnings.ts';
import { openSecurity, type Security } from './security/security.ts';
import { prepareService, ServiceGroup } from './services/service-group.ts';
import type { PreparedService, RunningService, ServiceSpec } from './services/service-spec.ts';

/** A description, with the steps that higher layers implement. */
export type LaunchPlan = LaunchSpec & {
  readonly topics?: TopicSteps | undefined;
  /** The last step of the startup. It may resolve to lines for the user. */
  readonly onReady?: ((launch: Launch) => Promise<readonly string[] | undefined>) | undefined;
};

export type TopicSteps = {
  readonly names: readonly string[];
  /** Throws if a broker with this config would refuse a topic. Only `checkLaunch` calls it. */
  check?(config: KafkaConfig): void;
  /** Runs before the services, which may need the topics. */
  create?(launch: Launch): Promise<void>;
  /** Runs after the schema registry has started, and before a connector can write to a topic. */
  seed?(launch: Launch): Promise<void>;
};

/** Reads the settings and files of the services, so that a mistake in them fails before a directory is formatted. */
export async function prepareLaunch<Own extends Nodes>(
  plan: LaunchPlan,
  newNodes: (context: NodeContext) => Own,
): Promise<Launch<Own>> {
  const prepared: PreparedService[] = [];
  for (const service of plan.services ?? []) prepared.push(await prepareService(service));
  return new Launch(plan, prepared, await openSecurity(plan), newNodes);
}

export class Launch<Own extends Nodes = Nodes> implements NodeContext {
  readonly spec: LaunchPlan;
  readonly security: Security;
  readonly logger: LazyPinoLogger;
  readonly services: ServiceGroup = new ServiceGroup();
  readonly nodes: Own;
  /** The result of `onReady`. */
  readyLines: readonly string[] = [];
  /** The ports that the configs of the nodes and the services name. */
  configuredPorts: readonly number[] = [];
  readonly prepared: readonly PreparedService[];
  private readonly warnings: Set<string> = new Set();
  private state: 'new' | 'started' | 'stopped' = 'new';

  constructor(
    plan: LaunchPlan,
    prepared: readonly PreparedService[],
    security: Security,
    newNodes: (context: NodeContext) => Own,
  ) {
    this.spec = plan;
    this.prepared = prepared;
    this.security = security;
    this.logger = newLogger(plan);
    this.nodes = newNodes(this);
  }

  get addresses(): LaunchAddresses {
    const { nodes, services, security, warnings } = this;
    return {
      ...services.urls,
      ...nodes.addresses,
      pid: process.pid,
      caFile: security.tls?.caFile,
      warnings: [...warnings],
    };
  }

  /**
   * Resolves when everything is ready. After an error, nothing is left running.
   *
   * @param announce The caller's last step, whose error also stops everything.
   * @throws {StoppedAtStartError} If `stop` or `kill` has interrupted the startup.
   */
  start(announce?: () => void): Promise<void> {
    return withRealNextTick(() => this.runStart(announce));
  }

  private async runStart(announce?: () => void): Promise<void> {
    this.checkNotStopped();
    assert(this.state === 'new', 'a launch starts once');
    this.state = 'started';
    const { topics, onReady, logLevel } = this.spec;
    const isQuiet = this.logger.level !== logLevel;
    try {
      await this.nodes.start();
      this.announceServices();
      await topics?.create?.(this);
      for (const it of this.prepared) if (it.kind !== 'connect') await this.startService(it);
      await topics?.seed?.(this);
      for (const it of this.prepared) if (it.kind === 'connect') await this.startService(it);
      this.readyLines = (await onReady?.(this)) ?? [];
      if (isQuiet) this.logger.level = logLevel;
      announce?.();
    } catch (error) {
      // A node that has halted also fails its shutdown, which must not hide the first error.
      await this.stop().catch(() => {});
      throw error;
    }
  }

  /** Starts one more service beside the running nodes. It stops with them, unless it is closed before. */
  async addService(spec: ServiceSpec): Promise<RunningService> {
    return this.startService(await prepareService(spec));
  }

  /** Reports a warning once, and keeps it for users who do not see the log. */
  warn(text: string): void {
    if (this.warnings.has(text)) return;
    this.warnings.add(text);
    if (this.spec.onWarning === undefined) this.logger.warn(text);
    else this.spec.onWarning(text);
  }

  async review(configs: readonly KafkaConfig[]): Promise<void> {
    const { spec } = this;
    // The nodes that the launcher lays out differ in nothing that the user has set.
    const distinct =
      spec.cluster !== undefined && 'nodes' in spec.cluster ? configs : configs.slice(0, 1);
    const ofConfigs = distinct.flatMap((config) => startupWarnings(config, spec));
    // A stack's own controller keeps its id and its listeners whatever the overrides say.
    const brokers = spec.cluster === undefined ? distinct : distinct.filter((it) => it.isBroker);
    const ofOverrides = brokers.flatMap((config) => overrideWarnings(config, spec));
    for (const text of [...ofConfigs, ...ofOverrides]) this.warn(text);
    const listeners = configs.flatMap((it) => [it.listeners, it.adminListener ?? []].flat());
    this.configuredPorts = [...listeners, ...this.prepared].map(({ port }) => port);
    await spec.checkConfigs?.(configs, this.prepared);
    this.checkNotStopped();
    const logDirs = configs.flatMap((it) => (it.boolean('odradek.memory') ? [] : it.logDirs));
    prepareDefaultDataDir(logDirs, spec);
  }

  stop(stopsWholeCluster: boolean = false): Promise<void> {
    return this.end(() => this.nodes.stop(stopsWholeCluster));
  }

  /** Like `stop`, but the nodes end without a controlled shutdown. */
  kill(): Promise<void> {
    return this.end(() => this.nodes.kill());
  }

  private end(endNodes: () => Promise<void>): Promise<void> {
    this.state = 'stopped';
    return withRealNextTick(async () => {
      await this.services.close();
      await endNodes().finally(this.security.close);
    });
  }

  private async startService(prepared: PreparedService): Promise<RunningService> {
    this.checkNotStopped();
    const { nodes, logger, security, services } = this;
    const { config, listeners, clusterServers } = nodes;
    const service = await prepared.start({
      embedding: {
        broker: { config, listeners, clusterServers },
        logger,
        certificate: security.certificate,
      },
      login: security.login,
      registryUrl: services.urls.schemaRegistryUrl,
      registryPorts: services.registryPorts,
      restoreCount: () => nodes.restoreCount ?? 0,
      warn: (text) => this.warn(text),
    });
    if (this.state === 'stopped') await service.close();
    this.checkNotStopped();
    if (this.spec.unref === true) service.unref();
    const added = services.add(service);
    this.announceServices();
    return { ...added, close: () => added.close().finally(() => this.announceServices()) };
  }

  private announceServices(): void {
    const { nodes, services, state } = this;
    if (state === 'started')
      nodes.announce({ ...services.urls, adminUrl: nodes.addresses.adminUrl });
  }

  private checkNotStopped(): void {
    if (this.state === 'stopped')
      throw new StoppedAtStartError('the broker was stopped during startup');
  }
}
