/**
 * Assembles one broker from its ports (disk, sockets, clock, event loop) and runs it. This is the only place that
 * connects a broker to real I/O; both `odradek start` and `startBroker` use it.
 */

import { resolve } from 'node:path';
import { Durations, type DurationsView } from '../../base/durations.ts';
import { HaltError } from '../../base/halt.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { Prng } from '../../base/prng.ts';
import type { DirectoryLocks } from '../../platform/files/directory-lock.ts';
import { checkListenersFree } from '../../platform/net/free-ports.ts';
import { noteClient } from '../../platform/process/first-client.ts';
import { keepProcessAlive } from '../../platform/process/keep-process-alive.ts';
import { LoopDelay } from '../../platform/process/loop-delay.ts';
import { randomBytes } from '../../platform/random-bytes.ts';
import { nowMs, setImmediate, wallMs, withRealNextTick } from '../../platform/real-time.ts';
import { SerialQueue } from '../../platform/serial-queue.ts';
import { listenError } from '../../platform/start-errors.ts';
import { ConfigError } from '../../protocol/config/config-value.ts';
import {
  DOCKER_LISTENER,
  hostAndPortText,
  type Listener,
  SecurityProtocol,
} from '../../protocol/config/endpoints.ts';
import { Broker } from '../broker.ts';
import { clientsOf } from '../connection-handover.ts';
import type { Transport } from '../connections/transport.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { EndPoint } from '../core/metadata/image.ts';
import type { AdminServer, ProcessView } from '../inspect/process-view.ts';
import type { Intervention } from '../interventions.ts';
import { openRecorder } from '../recorder/open-recorder.ts';
import type { Recorder } from '../recorder/recorder.ts';
import { checkAccessConfig } from '../security/authentication/check-access-config.ts';
import { withLastDynamicConfigs } from '../storage/last-dynamic-configs.ts';
import { allLogDirs } from '../storage/storage-format.ts';
import type { BrokerProcessOptions } from './broker-process-options.ts';
import { clientEventListener } from './client-event-channel.ts';
import { DeferringDisk } from './disk/deferring-disk.ts';
import { FileDisk } from './disk/file-disk.ts';
import { MemoryDisk } from './disk/memory-disk.ts';
import { newWriteLane } from './disk/write-lane.ts';
import { DynamicListeners } from './dynamic-listeners.ts';
import { isUnformatted } from './is-unformatted.ts';
import type { KillEvidence } from './kill-evidence.ts';
import { lockLogDirs } from './lock-log-dirs.ts';
import { logDirError } from './log-dir-error.ts';
import { memoryDiskLimit } from './memory/memory-disk-limit.ts';
import { newClient, newServer } from './net/node-sockets.ts';
import { SocketEventRelay } from './net/socket-event-relay.ts';
import type { TcpClient } from './net/tcp-client.ts';
import { ListenError, type TcpServer } from './net/tcp-server.ts';
import { TcpTransport } from './net/tcp-transport.ts';
import type { BoundListener, RunningBroker } from './running-broker.ts';
import { ThreadSaslWorker } from './sasl-worker.ts';
import { systemSecrets } from './secrets.ts';
import { SummaryThread } from './summaries/summary-thread.ts';
import { TickConditions } from './tick-conditions.ts';
import { TickLoop } from './tick-loop.ts';
import { openTier, type Tier } from './tiering/open-tier.ts';
import { NodeTls } from './tls/node-tls.ts';

export type { BrokerProcessOptions };

/** How long shutdown waits for in-flight requests before it closes their connections. */
const STOP_TIMEOUT_MS = 5000;
/** Upper bound for controlled shutdown. The broker's own timeout expires earlier. */
const CONTROLLED_SHUTDOWN_TIMEOUT_MS = 30_000;
/** How long shutdown waits for flushes. The next startup recovers anything that is still unflushed. */
const FLUSH_TIMEOUT_MS = 60_000;
/** How long a lone node delays its clients to find out whether it can read its remote tier. */
const VERIFY_TIMEOUT_MS = 5000;
/** The longest delay that Node's timers support. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

const NO_TICKS: DurationsView = new Durations();

/** Thrown by startup if the broker was stopped before it began to serve. */
export class StoppedAtStartError extends Error {}

export class BrokerProcess implements RunningBroker, ProcessView {
  readonly closed: Promise<void>;
  readonly config: KafkaConfig;
  /** Number of client connections above the limit, as last reported to the broker. */
  private excessCount: number;
  private readonly logger: BrokerLogger;
  private readonly server: TcpServer;
  private readonly tls: NodeTls;
  private readonly client: TcpClient;
  private readonly saslWorker: ThreadSaslWorker;
  private readonly summarizer: SummaryThread;
  private readonly dynamicListeners: DynamicListeners;
  protected readonly disk: DeferringDisk | MemoryDisk;
  /** The `FileDisk` that `disk` wraps, or null in memory mode. */
  private readonly fileDisk: FileDisk | null = null;
  /** Whether shutdown can skip all writes: the node is standalone and its in-memory disk ends with the process. */
  private readonly leavesNothing: boolean;
  broker: Broker | null;
  private relay: SocketEventRelay | null;
  isServing: boolean;
  private readonly unref: boolean;
  private readonly options: BrokerProcessOptions;
  private tier: Tier | null = null;
  private recorder: Recorder | null;
  /** The pending broker restart that rotates a size-limited `--record` file, or null if no rotation is in progress. */
  private turn: Promise<void> | null;
  private readonly loopDelay: LoopDelay;
  private admin: AdminServer | null;
  protected loop: TickLoop | null;
  protected readonly serialQueue: SerialQueue;
  private locks: DirectoryLocks | null;
  private evidence: KillEvidence = { intactEpochs: [] };
  private stopping: Promise<void> | null;
  private resolveClosed: () => void = () => {};
  private rejectClosed: (error: unknown) => void = () => {};
  protected readonly conditions: TickConditions;

  constructor(options: BrokerProcessOptions) {
    checkAccessConfig(options.config);
    this.config = options.config;
    this.excessCount = 0;
    this.logger = options.logger;
    this.unref = options.unref ?? false;
    this.options = options;
    this.recorder = null;
    this.turn = null;
    this.server = newServer(options.config, options.logger, this.unref, () => this.disk);
    this.tls = new NodeTls(options.logger, this.server);
    this.client = newClient(options.config, options.logger, this.unref);
    const wake = (): void => this.loop?.wake();
    this.saslWorker = new ThreadSaslWorker(wake, options.logger);
    this.summarizer = new SummaryThread(options.logger);
    const { server, tls, saslWorker, logger } = this;
    const ports = { server, tls, saslWorker, logger, wake };
    this.dynamicListeners = new DynamicListeners(options.config, ports);
    const isInMemory = options.config.boolean('odradek.memory');
    this.leavesNothing = isInMemory && options.memoryDisk === undefined && options.config.isAlone;
    if (isInMemory) {
      this.disk = options.memoryDisk ?? new MemoryDisk();
      this.disk.handOver(wake, memoryDiskLimit(options.config, options.sharedLimit));
      this.evidence = this.disk;
      this.disk.faults = options.diskFaults ?? null;
    } else {
      this.fileDisk = new FileDisk(wake);
      this.fileDisk.logger = logger;
      this.fileDisk.writeLane = newWriteLane(this.summarizer);
      const roots = allLogDirs(options.config);
      this.disk = new DeferringDisk(this.fileDisk, { roots, nowMs, logger: options.logger });
    }
    this.broker = null;
    this.relay = null;
    this.isServing = false;
    this.loopDelay = new LoopDelay();
    this.admin = null;
    this.loop = null;
    this.serialQueue = new SerialQueue();
    this.locks = null;
    this.stopping = null;
    this.closed = new Promise((resolveClosed, rejectClosed) => {
      this.resolveClosed = resolveClosed;
      this.rejectClosed = rejectClosed;
    });
    // Avoid an unhandled rejection. A caller that ignores `closed` still sees the failure in the log.
    this.closed.catch(() => {});
    this.conditions = new TickConditions(this.closed);
  }

  get listeners(): BoundListener[] {
    return this.config.brokerListeners.map(({ name, host }) => {
      return { name, host, port: this.server.boundPort(name) };
    });
  }

  get tickTimes(): DurationsView {
    return this.loop?.times ?? NO_TICKS;
  }

  get busyTickTimes(): DurationsView {
    return this.loop?.busyTimes ?? NO_TICKS;
  }

  get loopDelays(): DurationsView {
    return this.loopDelay.delays;
  }

  get receivePoolBytes(): number {
    return this.server.receivePoolBytes;
  }

  get isStopping(): boolean {
    return this.stopping !== null;
  }

  nowMs(): number {
    return nowMs();
  }

  wallMs(): number {
    return wallMs();
  }

  nextTurn(): Promise<void> {
    return new Promise((resolveTurn) => setImmediate(resolveTurn));
  }

  async refreshEndOffsets(topics: readonly string[]): Promise<void> {
    const { broker } = this;
    if (broker === null || !broker.hasOthers || !this.isServing) return;
    broker.intervene({ kind: 'refreshEndOffsets', topics, nowMs: this.nowMs() });
    await this.until(() => broker.leaderEndOffsets.isSettled || broker !== this.broker);
  }

  get adminUrl(): string | null {
    return this.admin?.url ?? null;
  }

  /** The advertised client listeners, or the controller listeners on a controller-only node. */
  get bootstrapServers(): string {
    const { advertisedListeners, advertisedControllerListeners } = this.config;
    const isBroker = advertisedListeners.length > 0;
    return this.endPoints(isBroker ? advertisedListeners : advertisedControllerListeners)
      .filter(({ name }) => name !== DOCKER_LISTENER)
      .map(({ host, port }) => hostAndPortText(host, port))
      .join(',');
  }

  /** Resolves when the broker is serving. A quorum node may wait for other nodes, and can be stopped meanwhile. */
  start(): Promise<void> {
    return this.holdingProcess(this.runStart());
  }

  private async runStart(): Promise<void> {
    const { config } = this;
    try {
      // Check the ports now only if the node is unformatted. Otherwise its previous process may still have them open.
      if (isUnformatted(config)) await checkListenersFree(config.listeners);
      if (!config.boolean('odradek.memory')) await this.lockLogDirs();
      await this.openAdmin();
      this.dynamicListeners.applyLimits(config);
      const findDynamic = () => withLastDynamicConfigs(config, this.disk);
      await this.tls.open(config, findDynamic, this.client);
      await this.saslWorker.open(config);
      await this.server.bindEphemeral();
      this.tier = await openTier(this.options, this.disk, () => this.loop?.wake());
      this.recorder = await openRecorder(this.options, config, this.logger);
      this.checkNotStopped();
      this.broker = this.newBroker();
      this.loop = new TickLoop(this, (error) => this.fail(error), this.unref);
      this.fileDisk?.keepSpareFiles();
      this.relay = new SocketEventRelay(
        this.broker,
        this.dynamicListeners.prepareRequest,
        this.loop.wake,
      );
      this.client.start(this.relay, this.loop.wake);
      await this.server.serveControllers(this.relay, this.loop.wake);
      this.loop.wake();
      await this.untilReady();
      await this.dynamicListeners.settled();
      if (this.tier !== null && config.isAlone)
        await this.until(() => !this.broker?.tier?.isVerifying, VERIFY_TIMEOUT_MS);
      await this.server.serve();
      this.checkNotStopped();
      this.recorder?.onReady();
      this.loop.isServing = true;
      this.isServing = true;
    } catch (error) {
      // Close what is open so far, unless a concurrent shutdown is already doing so.
      this.stopping ??= this.shutDownWith(() => this.runKill());
      await this.stopping;
      // Close the recorder and admin server again: a concurrent shutdown misses what startup was still opening.
      await this.closeRecorderAndAdmin();
      this.locks?.release();
      throw this.startError(error);
    }
  }

  /** Creates a broker instance on the ports of this process, from the data on its disk. */
  protected newBroker(): Broker {
    const seed = randomBytes(4).readUInt32LE();
    const options = {
      config: this.config,
      disk: this.disk,
      transport: this.newTransport(),
      prng: new Prng(seed),
      secrets: systemSecrets,
      peerLoginWorker: new ThreadSaslWorker(() => this.loop?.wake(), this.logger),
      saslWorker: this.saslWorker,
      summarizer: this.summarizer,
      logger: this.logger,
      stopwatch: { micros: () => nowMs() * 1000 },
      findKeyStoreProblem: (config: KafkaConfig, name: string) =>
        this.options.listenersFixedBecause ??
        this.tls.findProblem(config, name) ??
        this.saslWorker.findProblem(config, name),
      endPoints: this.endPoints(this.config.advertisedListeners),
      controllerEndPoints: this.endPoints(this.config.advertisedControllerListeners),
      absoluteLogDirs: this.fileDisk === null ? undefined : absolutePaths(this.config.logDirs),
      intactEpochs: this.evidence.intactEpochs,
      faultPort: this.options.newFaultPort?.() ?? null,
      onClientEvent: clientEventListener(this.config, this.options.onClientEvent),
      newTier: this.tier?.newTier ?? null,
    };
    const times = [this.nowMs(), this.wallMs()] as const;
    const broker =
      this.recorder?.newBroker(options, seed, ...times) ?? new Broker(options, ...times);
    this.evidence.intactEpochs = broker.intactEpochs;
    return broker;
  }

  protected newTransport(): Transport {
    return new TcpTransport(this.server, this.client);
  }

  /** Replaces the broker with a new instance that takes over its clients but does not process requests yet. */
  protected replaceBroker(): Broker {
    const clients = clientsOf(this.broker!);
    const consumers = this.broker!.earlyFetches?.knownConsumers();
    this.saslWorker.reset();
    const broker = this.newBroker();
    broker.intervene({ kind: 'takeRequests', takesRequests: false });
    broker.intervene({ kind: 'announceServices', services: this.broker!.announcedServices });
    broker.takeClients(clients);
    if (consumers !== undefined) broker.intervene({ kind: 'inheritConsumers', consumers });
    this.excessCount = 0;
    this.relay!.broker = broker;
    this.broker = broker;
    return broker;
  }

  private async lockLogDirs(): Promise<void> {
    const checkWait = (): void => this.checkNotStopped();
    const { locks, evidence } = await lockLogDirs(this.config, this.disk, this.logger, checkWait);
    this.locks = locks;
    this.evidence = evidence;
    locks.keep((error) => this.fail(error));
  }

  /** Withdraws the kill evidence at a shutdown or a halt. A broker that never registered wrote no record, and keeps it. */
  private endEvidence(): void {
    const { broker, evidence } = this;
    if (broker !== null) evidence.intactEpochs = broker.brokerEpoch < 0 ? broker.intactEpochs : [];
  }

  /** Waits until the broker is registered and unfenced, which in a cluster depends on the other nodes. */
  private async untilReady(): Promise<void> {
    const key = 'server.max.startup.time.ms';
    const timeoutMs = Math.max(1, this.config.long(key));
    const isReady = (): boolean => this.broker?.isReady === true;
    const isLimited = timeoutMs <= TIMEOUT_MS_MAX;
    await this.until(() => isReady() || this.stopping !== null, isLimited ? timeoutMs : 0);
    this.checkNotStopped();
    if (isReady()) return;
    const message = `${key}: the broker did not start within ${timeoutMs} ms`;
    throw new ConfigError(
      key,
      String(timeoutMs),
      message,
      'a timeout long enough for the controllers to become available',
    );
  }

  tick(nowMs: number, wallMs: number): number {
    this.locks?.check(wallMs);
    this.relay?.throwFailure();
    const broker = this.broker!;
    const { excessCount } = this.server;
    if (excessCount !== this.excessCount) {
      this.excessCount = excessCount;
      broker.closeExcess(excessCount);
    }
    const deadlineMs = broker.tick(nowMs, wallMs);
    this.evidence.intactEpochs = broker.intactEpochs;
    this.dynamicListeners.applyLimits(broker.config);
    if (broker.hasSetConfigs) {
      broker.hasSetConfigs = false;
      if (broker.isReady) this.dynamicListeners.apply(broker.config);
      this.tls.reconfigure(broker.config);
    }
    this.conditions.check();
    if (broker.connections.hasServedClient) noteClient();
    if (this.recorder?.isPartFull === true) this.turnOver();
    return deadlineMs;
  }

  /** Applies an intervention to the serving broker, and runs the tick that acts on it. */
  intervene(intervention: Intervention): void {
    this.broker!.intervene(intervention);
    this.loop!.wake();
  }

  /** Rotates a full `--record` file. Each file must begin with a startup, so this restarts the broker instance. */
  private turnOver(): void {
    if (this.turn !== null || !this.isServing || this.isStopping) return;
    this.turn = this.serialQueue.run(() => this.runTurn());
    this.turn.then(
      () => {
        this.turn = null;
      },
      (error: unknown) => {
        if (!this.loop!.isStopped) this.fail(error);
      },
    );
  }

  /** Shuts the broker instance down cleanly, rotates the recording and starts a new instance. Client requests wait. */
  private async runTurn(): Promise<void> {
    const before = this.broker!;
    before.intervene({ kind: 'takeRequests', takesRequests: false });
    before.beginStop();
    await this.until(() => before.isDrained, STOP_TIMEOUT_MS);
    before.beginControlledShutdown(true);
    before.beginClose();
    // Wait with no timeout, since two instances must never write the same files. Only a shutdown ends the wait.
    await this.until(() => before.hasShutDown || this.isStopping);
    if (this.loop!.isStopped || !before.hasShutDown) return;
    before.close();
    this.recorder!.beginPart();
    const broker = this.replaceBroker();
    await this.until(() => broker.isReady && !broker.isLoading);
    this.recorder!.onReady();
    // Run delayed tasks such as retention now, because the next rotation may restart the broker before they are due.
    broker.intervene({ kind: 'followClock', wallMs: this.wallMs() });
    broker.intervene({ kind: 'removeDeleted' });
    broker.intervene({ kind: 'takeRequests', takesRequests: true });
    this.loop!.wake();
  }

  stop(stopsWholeCluster: boolean = false): Promise<void> {
    this.stopping ??= this.shutDownWith(() => this.runStop(stopsWholeCluster));
    return this.stopping;
  }

  private async runStop(stopsWholeCluster: boolean): Promise<void> {
    if (this.turn !== null) {
      this.loop?.wake();
      await this.turn;
    }
    const { broker, loop, server } = this;
    if (broker !== null && loop !== null) {
      const leave = async (): Promise<void> => {
        broker.beginControlledShutdown(stopsWholeCluster);
        await this.until(() => broker.isControlledShutdownDone, CONTROLLED_SHUTDOWN_TIMEOUT_MS);
      };
      // In a cluster, hand over leadership first so that clients move. A lone node drains its clients first.
      const { hasOthers } = broker;
      if (hasOthers) await leave();
      server.stopAccepting(false);
      broker.beginStop();
      await this.until(() => broker.isDrained, STOP_TIMEOUT_MS);
      await server.closeAll(false);
      const isForgotten = this.leavesNothing && !hasOthers;
      if (!isForgotten) {
        if (!hasOthers) await leave();
        loop.isServing = false;
        broker.beginClose();
        await this.until(() => broker.hasShutDown, FLUSH_TIMEOUT_MS);
      }
      loop.stop();
      if (loop.times.count > 0) this.logger.debug('the times of ticks', loop.summary());
      if (!isForgotten) broker.close();
      this.endEvidence();
    }
    this.client.closeAll();
    this.saslWorker.close();
    server.stopAccepting(false);
    server.stopAccepting(true);
    await server.closeAll(true);
    if (this.disk instanceof DeferringDisk) await this.disk.shutDown();
    this.fileDisk?.dropSpareFiles();
    await this.closeRecorderAndAdmin();
    this.locks?.release();
    this.resolveClosed();
  }

  kill(): Promise<void> {
    this.stopping ??= this.shutDownWith(() => this.runKill());
    return this.stopping;
  }

  private async runKill(): Promise<void> {
    this.loop?.stop();
    this.client.closeAll();
    this.saslWorker.close();
    this.server.stopAccepting(false);
    this.server.stopAccepting(true);
    await this.server.destroyAll();
    await this.closeRecorderAndAdmin();
    await this.abandonDisk();
    this.resolveClosed();
  }

  private async abandonDisk(): Promise<void> {
    this.server.sendfile.revokeQueued();
    if (this.fileDisk !== null) await this.fileDisk.abandon();
    this.locks?.release();
  }

  /** Starts the admin server before the broker exists, so that it can report what startup is waiting for. */
  private async openAdmin(): Promise<void> {
    const { adminListener } = this.config;
    if (adminListener === null) return;
    const { host, port } = adminListener;
    try {
      this.admin = await this.options.startAdmin(this, host, port);
    } catch (error) {
      throw listenError('odradek.admin.listener', hostAndPortText(host, port), error);
    }
    if (this.unref) this.admin.unref();
    this.loopDelay.start();
    this.logger.info(`The admin server listens on ${this.admin.url}`);
    this.checkNotStopped();
  }

  /** Closes the recorder, the admin server, the remote tier and the summary thread. */
  private async closeRecorderAndAdmin(): Promise<void> {
    const { admin } = this;
    this.admin = null;
    this.loopDelay.stop();
    this.tier?.close();
    this.summarizer.close();
    await Promise.all([this.recorder?.close(), admin?.close()]);
  }

  /**
   * Returns a promise for `work`. If the `unref` option is set, it also keeps the process alive until `work` settles.
   */
  private holdingProcess(work: Promise<void>): Promise<void> {
    return this.unref ? keepProcessAlive(work) : work;
  }

  private shutDownWith(run: () => Promise<void>): Promise<void> {
    return this.holdingProcess(withRealNextTick(run));
  }

  private startError(error: unknown): unknown {
    if (!(error instanceof ListenError)) return logDirError(this.config, error);
    const { name, host, port } = error.listener;
    return listenError('listeners', `${name}://${hostAndPortText(host, port)}`, error.cause);
  }

  private checkNotStopped(): void {
    if (this.stopping !== null)
      throw new StoppedAtStartError('the broker was stopped during startup');
  }

  /** Waits until the condition holds after a tick. Returns without an error after `timeoutMs`, unless that is 0. */
  async until(condition: () => boolean, timeoutMs = 0): Promise<void> {
    this.loop?.wake();
    await this.conditions.wait(condition, timeoutMs);
  }

  /** Halts the broker after a fatal error. Nothing more is written, including the clean-shutdown marker. */
  private fail(error: unknown): void {
    this.loop?.stop();
    const { message, stack } = error instanceof Error ? error : new Error(String(error));
    this.logger.error(
      `the broker is shutting down: ${message}`,
      error instanceof HaltError ? {} : { stack },
    );
    this.client.closeAll();
    this.saslWorker.close();
    this.server.stopAccepting(false);
    this.server.stopAccepting(true);
    void this.server.closeAll(false);
    void this.server.closeAll(true);
    // Closing the recorder writes the recording synchronously, before a handler of `closed` can exit or read the file.
    void this.closeRecorderAndAdmin();
    this.endEvidence();
    void this.abandonDisk();
    this.rejectClosed(error);
  }

  private endPoints(listeners: readonly Listener[]): EndPoint[] {
    return listeners.map(({ name, host, port, securityProtocol }) => ({
      name,
      host,
      port: port === 0 ? this.server.boundPort(name) : port,
      securityProtocol: SecurityProtocol[securityProtocol],
    }));
  }
}

function absolutePaths(paths: readonly string[]): Map<string, string> {
  return new Map(paths.map((path) => [path, resolve(path)]));
}
