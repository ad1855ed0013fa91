/** Starts the Kafka services of a Compose project in the order that they need, and stops them. */
import { getOrMake } from '../../base/collections/maps.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import type { LazyServer } from '../../http/lazy-server.ts';
import { isPortTaken } from '../../platform/net/free-ports.ts';
import type { LaunchAddresses } from '../../start/addresses.ts';
import type { ServiceUrls } from '../../start/services/service-group.ts';
import type { ImageKind } from '../image/images.ts';
import type { KafkaAccess } from '../shell/machine.ts';
import type { Container } from '../stack/container.ts';
import type { StackSettings } from '../stack/server.ts';
import { Stack } from '../stack/stack.ts';
import { clusterKey } from './cluster-topics.ts';
import { CompletedSetUps } from './completed-set-ups.ts';
import { brokerDataDirs, createDataDir } from './data-directory.ts';
import { findUnversionedClusters, separateClustersText } from './debezium-broker.ts';
import type { ComposeProject } from './file/project.ts';
import { type HostEndpoint, hostEndpoints, unreachableWarning } from './host-addresses.ts';
import { SharedFiles } from './mounted-files.ts';
import { isBroker, isStarted, type PlannedService, planServices, servesClients } from './roles.ts';
import { RunningService } from './running-service.ts';
import type { Gate } from './script-watch.ts';
import { SetUpStamps } from './set-up-stamps.ts';
import { startUiConsole, uiPortOf } from './ui-console.ts';

export type ComposeSettings = StackSettings & {
  readonly skipped: readonly string[];
  /** Where the stamps of set-up scripts are written. Default: `dataDir`. */
  readonly stampDir?: string | undefined;
  /** The command that runs the same project in Docker, for advice. */
  readonly dockerCommand?: string;
  /** The warnings about the options. */
  readonly warnings?: readonly string[];
  readonly logger: BrokerLogger;
  /** Called when a server has failed after its startup. The reason has been logged. */
  readonly onFailure: () => void;
  /** Called for each connection to a published port. */
  readonly onClient: () => void;
};

const URL_FIELDS = [
  ['schemaRegistryUrl', 'schema-registry'],
  ['restUrl', 'rest'],
  ['connectUrl', 'connect'],
] as const;
const BROKER_RANK = 1;
/** A server can need those of a lower rank. */
const RANKS: Readonly<Record<ImageKind, number>> = {
  zookeeper: 0,
  kafka: BROKER_RANK,
  redpanda: BROKER_RANK,
  'schema-registry': 2,
  rest: 3,
  connect: 3,
  other: 4,
};

function rankOf({ container }: RunningService): number {
  return RANKS[container.image.kind];
}

export class ComposeStack {
  readonly services: readonly PlannedService[];
  readonly running: Map<string, RunningService> = new Map();
  /** The console of each UI, or the reason why it has none. */
  readonly consoles: Map<string, LazyServer | string> = new Map();
  /** The service that publishes each fixed port. `checkPorts` fills it. */
  readonly ownerByPort: Map<number, string> = new Map();
  private readonly project: ComposeProject;
  private readonly settings: ComposeSettings;
  private readonly stack: Stack;
  private readonly warnings: Set<string> = new Set();
  private readonly starts: Map<RunningService, Promise<void>> = new Map();
  private readonly completions: Map<RunningService, Promise<void>> = new Map();
  private readonly sharedFiles: SharedFiles = new SharedFiles();
  /** Null if the data is in memory. */
  private readonly setUps: CompletedSetUps | null;
  private restoring: Promise<void> | undefined;
  private closing: Promise<void> | null = null;
  private openingConsoles: Promise<void> | undefined;

  constructor(project: ComposeProject, settings: ComposeSettings) {
    this.project = project;
    this.settings = settings;
    this.services = planServices(project, settings.skipped);
    const hasOneBroker = this.services.filter(servesClients).length === 1;
    this.stack = new Stack({ ...settings, isComplete: true, hasOneBroker });
    for (const text of settings.warnings ?? []) this.report(text);
    for (const it of findUnversionedClusters(this.services.filter(servesClients)))
      this.report(
        `${separateClustersText(it)}. For one cluster, give it a tag such as 2.7, and start with --fresh`,
      );
    this.setUps =
      settings.dataDir === undefined
        ? null
        : new CompletedSetUps(
            new SetUpStamps(settings.dataDir, project, settings.stampDir),
            () => this.clusters,
            (name, text) => this.warn(name, text),
          );
    for (const service of this.services) {
      const { name, role, errors, where } = service;
      if (this.dependenciesOf(service).has(name))
        throw new UserError(`${where}: depends_on of ${name} forms a cycle`);
      if (role === 'other' && errors.length > 0) this.warn(name, errors[0]!.message);
      for (const it of isStarted(service) ? project.unsetVariables.get(name)! : []) {
        const advice = service.environment.get(it)
          ? `: write $$${it} for the container's own variable`
          : '';
        this.warn(name, `the variable ${it} is not set, so it is empty${advice}`);
      }
      if (role === 'server' || role === 'set-up') this.add(service);
    }
  }

  /** The properties of a client with all rights on the first cluster of a stack that is ready. */
  get adminClient(): ReadonlyMap<string, string> {
    return this.hostListeners()[0]!.kafka!.adminClient;
  }

  get isStopping(): boolean {
    return this.closing !== null;
  }

  /** Resolves when the servers are ready and the set-up is complete. After an error, the caller must call `stop`. */
  async start(): Promise<LaunchAddresses> {
    await this.checkPorts();
    if (this.settings.dataDir !== undefined) createDataDir(this.settings.dataDir);
    const served = Promise.all(this.servers.map((it) => this.started(it))).then(() => {
      this.openingConsoles = this.openConsoles();
      return this.openingConsoles;
    });
    const completions = [...this.running.values()].map((it) => this.completed(it));
    await Promise.all([served, this.topicsRestored(), ...completions]);
    return this.publishAddresses();
  }

  stop(): Promise<void> {
    this.closing ??= this.close();
    return this.closing;
  }

  private get dockerCommand(): string {
    return this.settings.dockerCommand ?? 'odradek compose up';
  }

  private get servers(): RunningService[] {
    return [...this.running.values()].filter((it) => it.isServer);
  }

  private get containers(): Container[] {
    return this.servers.map((it) => it.container);
  }

  private get clusters(): Map<string, KafkaAccess> {
    const brokers = this.containers.flatMap((it) => it.server?.kafka ?? []);
    return new Map(brokers.map((it) => [clusterKey(it), it]));
  }

  private async close(): Promise<void> {
    // `start` reports this error.
    await this.openingConsoles?.catch(() => {});
    for (const it of this.consoles.values()) if (typeof it !== 'string') await it.close();
    await this.stack.close();
  }

  private warn(name: string, problem: string): void {
    this.report(`${name}: ${problem}`);
  }

  private report(text: string): void {
    if (!this.warnings.has(text)) this.settings.logger.warn(text);
    this.warnings.add(text);
  }

  private add(service: PlannedService): void {
    const { name } = service;
    const { logger, onFailure, onClient } = this.settings;
    const running: RunningService = new RunningService(service, {
      stack: this.stack,
      setUps: this.setUps,
      sharedFiles: this.sharedFiles,
      dockerCommand: this.dockerCommand,
      gate: (client) => this.untilUsable(running, client),
      warn: (text) => this.warn(name, text),
      onLog: (record) => {
        const { level, msg, time: _, ...fields } = JSON.parse(record);
        logger[level as 'debug' | 'info' | 'warn' | 'error'](`${name}: ${msg}`, fields);
      },
      onOutput: (text) => {
        for (const line of text.match(/.+/g) ?? []) logger.info(`${name}: ${line}`);
      },
      onFailure: (reason) => {
        logger.error(`the service ${name} failed, because ${reason}`);
        if (running.isServer) onFailure();
      },
    });
    running.container.ports.onHostConnection = onClient;
    this.running.set(name, running);
  }

  /** Returns the direct and indirect dependencies of a service. */
  private dependenciesOf({ dependsOn }: PlannedService): Set<string> {
    const names = new Set(dependsOn);
    for (const name of names)
      for (const it of this.services.find((other) => other.name === name)?.dependsOn ?? [])
        names.add(it);
    return names;
  }

  private setUpsBefore({ service }: RunningService): RunningService[] {
    return [...this.dependenciesOf(service)]
      .flatMap((it) => this.running.get(it) ?? [])
      .filter((it) => !it.isServer);
  }

  /** A service waits only for set-up scripts. Servers find each other, and the voters of a quorum must start together. */
  private started(running: RunningService): Promise<void> {
    return getOrMake(this.starts, running, async () => {
      await Promise.all(this.setUpsBefore(running).map((it) => this.completed(it)));
      if (this.isStopping) throw new UserError('the stack was stopped during startup');
      await running.start();
    });
  }

  private completed(running: RunningService): Promise<void> {
    return getOrMake(this.completions, running, () =>
      this.started(running).then(() => running.complete()),
    );
  }

  /** A topic may need all brokers for its replicas. */
  private topicsRestored(): Promise<void> {
    this.restoring ??= Promise.all(
      this.servers.filter((it) => rankOf(it) <= BROKER_RANK).map((it) => this.started(it)),
    ).then(() => this.setUps?.restoreTopics());
    return this.restoring;
  }

  /** Waits for the servers that a script's client may use, except those that cannot start before the script goes on. */
  private untilUsable(
    own: RunningService,
    { needsOnlyBrokers, isBesideServer }: Parameters<Gate>[0],
  ): Promise<unknown> {
    const blocked = this.servers.filter((it) =>
      it === own ? !isBesideServer : this.setUpsBefore(it).includes(own),
    );
    const highest = Math.min(
      needsOnlyBrokers ? BROKER_RANK : Infinity,
      ...blocked.map((it) => rankOf(it) - 1),
    );
    return Promise.all([
      ...this.servers.filter((it) => rankOf(it) <= highest).map((it) => this.started(it)),
      highest >= BROKER_RANK && this.topicsRestored(),
    ]);
  }

  /** Throws if a published port is in use, other than `freedPorts`. It starts nothing. */
  async checkPorts(freedPorts: readonly number[] = []): Promise<void> {
    const taken: string[] = [];
    const owners = this.ownerByPort;
    for (const service of this.services) {
      const { name, role, where } = service;
      const ports =
        role === 'console'
          ? [uiPortOf(service) ?? 0]
          : (this.running.get(name)?.container.ports.hostPorts.values() ?? []);
      for (const port of [...ports].filter(Boolean)) {
        if (owners.has(port))
          throw new UserError(
            `${where}: ${owners.get(port)} and ${name} both publish the port ${port}`,
          );
        owners.set(port, name);
        if (!freedPorts.includes(port) && (await isPortTaken(name, 'localhost', port)))
          taken.push(`${where}: the port ${port} of ${name} is in use`);
      }
    }
    if (taken.length > 0)
      throw new UserError(
        `${taken.join('\n')}\nIf the stack already runs, stop it with odradek stop, or find its containers with docker ps`,
      );
  }

  private async openConsoles(): Promise<void> {
    for (const it of this.services)
      if (it.role === 'console' && !this.isStopping)
        this.consoles.set(it.name, await startUiConsole(it, this.containers, this.settings.logger));
  }

  private hostListeners(): HostEndpoint[] {
    const listeners = this.containers.flatMap((container) => {
      const [listener] = hostEndpoints(container, 'kafka');
      if (listener?.isReachable === false)
        this.warn(container.name, unreachableWarning(container, listener, this.stack.settings));
      return listener ?? [];
    });
    if (listeners.length > 0) return listeners;
    const { where, name } = this.servers.map((it) => it.service).find(isBroker)!;
    throw new UserError(
      `${where}: the broker ${name} publishes no port of a Kafka listener, so no client on the host can reach it. ` +
        `For clients in containers, use ${this.dockerCommand}`,
    );
  }

  /** Returns the addresses of the file's first cluster, and tells that cluster where its services are. */
  private publishAddresses(): LaunchAddresses {
    const { dataDir, testing } = this.settings;
    const listeners = this.hostListeners();
    const { launch } = listeners[0]!.kafka!;
    const others = this.containers
      .filter((it) => (it.server?.kafka?.launch ?? launch) !== launch)
      .map((it) => it.name);
    if (others.length > 0 && testing !== undefined)
      throw new UserError(
        `an audit covers one cluster, but the file has several: leave out ${others.join(', ')} with --compose-skip`,
      );
    const urls: ServiceUrls = Object.fromEntries(
      URL_FIELDS.flatMap(([field, kind]) =>
        this.containers
          .flatMap((it) => hostEndpoints(it, kind))
          .slice(0, 1)
          .map((it) => [field, it.address]),
      ),
    );
    const brokerPorts = this.containers.flatMap((it) =>
      it.hasBroker ? [...it.ports.hostPorts.values()] : [],
    );
    if (others.length === 0)
      launch.nodes.announce({ ...urls, brokerPorts, adminUrl: launch.addresses.adminUrl });
    return {
      ...urls,
      pid: process.pid,
      brokers: listeners
        .filter((it) => it.kafka!.launch === launch)
        .map((it) => ({ nodeId: it.kafka!.nodeId, bootstrapServers: it.address })),
      dataDirs: dataDir === undefined ? null : brokerDataDirs(dataDir, this.project),
      adminUrl: testing === undefined ? null : launch.addresses.adminUrl,
      consoleUrl: [...this.consoles.values()].find((it) => typeof it !== 'string')?.url ?? null,
      warnings: [...this.warnings],
    };
  }
}
