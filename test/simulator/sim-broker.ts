/**
 * A whole broker on a simulated disk, network and clock. It ticks only when a test tells it to. The same seed and the
 * same calls produce the same bytes.
 */
import { areBytesEqual, pbkdf2 } from '../../src/base/hash.ts';
import type { BrokerLogger } from '../../src/base/logger.ts';
import { Prng } from '../../src/base/prng.ts';
import { Broker } from '../../src/broker/broker.ts';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import type { EndPoint } from '../../src/broker/core/metadata/image.ts';
import type { Disk } from '../../src/broker/log/disk.ts';
import { Recorder } from '../../src/broker/recorder/recorder.ts';
import { MemoryDisk } from '../../src/broker/runtime/disk/memory-disk.ts';
import type { FaultPort } from '../../src/broker/server/fault-port.ts';
import type { ApiName, PartialRequest, ResponseOf } from './messages.ts';
import { SimClock } from './sim-clock.ts';
import type { SimDisk } from './sim-disk.ts';
import { type SimConnection, SimNet } from './sim-net.ts';
import type { SimObjectStore } from './sim-object-store.ts';
import { SimSaslWorker } from './sim-sasl-worker.ts';
import { SimSendfile } from './sim-sendfile.ts';
import { SimSummarizer } from './sim-summarizer.ts';

export type SimBrokerOptions = {
  readonly seed?: number;
  readonly properties?: Readonly<Record<string, string>>;
  /** Defaults to a MemoryDisk. */
  readonly disk?: SimDisk;
  readonly faultPort?: FaultPort;
  /** Defaults to the budget of a real broker. */
  readonly tickBudgetMicros?: number | undefined;
  /** Whether fetches may be sent as file ranges. Defaults to false. */
  readonly hasSendfile?: boolean | undefined;
  /** The store of a broker whose properties enable tiered storage. */
  readonly objectStore?: SimObjectStore | undefined;
  /** The path of a recording for `Replay`. The file is complete after `endRecording`. */
  readonly record?: string;
  /**
   * Set for a cluster member, which shares the clock, has its own listeners and becomes ready only with the other
   * nodes.
   */
  readonly member?: {
    readonly clock: SimClock;
    readonly endPoints: readonly EndPoint[];
    readonly controllerEndPoints: readonly EndPoint[];
  };
};

export type LogLine = { readonly level: string; readonly message: string; readonly fields: object };

/** A broker that needs more ticks than this is considered hung. */
const TICKS_MAX = 20_000;
/** The longest time step, because disk completions may be pending even when no deadline is. */
const IDLE_STEP_MS = 10;

const SINGLE_NODE: Readonly<Record<string, string>> = {
  'node.id': '1',
  'process.roles': 'broker,controller',
  listeners: 'PLAINTEXT://127.0.0.1:9092,INNER://127.0.0.1:9095',
  'advertised.listeners': 'PLAINTEXT://127.0.0.1:9092,INNER://inner:9095',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INNER:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'controller.listener.names': 'CONTROLLER',
  'inter.broker.listener.name': 'PLAINTEXT',
  'log.dirs': '/data',
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '2',
  'group.initial.rebalance.delay.ms': '0',
};

export class SimBroker {
  readonly clock: SimClock;
  readonly net: SimNet = new SimNet();
  readonly lines: LogLine[] = [];
  readonly disk: Disk;
  readonly sendfile: SimSendfile | undefined;
  broker: Broker;
  /** How far the stopwatch advances on each read. Work takes no time by default; only timing tests set this. */
  microsPerLook = 0;
  private micros = 0;
  /** How far this machine's wall clock is ahead. */
  skewMs = 0;
  /** The deadline that the last tick returned. */
  deadlineMs = 0;
  /** What the lock files of a real process would show. A power loss or a restore ends it. */
  intactEpochs: readonly number[] = [];
  private readonly member: SimBrokerOptions['member'] | null;
  private readonly simDisk: SimDisk | null;
  private readonly prng: Prng;
  private readonly faultPort: FaultPort | null;
  private readonly objectStore: SimObjectStore | undefined;
  private readonly tickBudgetMicros: number | undefined;
  private readonly recorder: Recorder | null;
  private properties: Readonly<Record<string, string>>;

  constructor(options: SimBrokerOptions = {}) {
    this.member = options.member ?? null;
    this.clock = options.member?.clock ?? new SimClock();
    this.simDisk = options.disk ?? null;
    this.disk = options.disk ?? new MemoryDisk();
    this.prng = new Prng(options.seed ?? 1);
    if (options.hasSendfile === true)
      this.sendfile = new SimSendfile(this.net, this.disk, this.prng.split());
    this.net.sendfile = this.sendfile;
    this.faultPort = options.faultPort ?? null;
    this.objectStore = options.objectStore;
    this.tickBudgetMicros = options.tickBudgetMicros;
    this.recorder =
      options.record === undefined ? null : new Recorder(options.record, this.newLogger());
    this.properties = options.properties ?? {};
    this.broker = this.start();
  }

  /** Runs one tick, then delivers the broker's output to the clients. */
  tick(): number {
    // A tick that halts the broker leaves no evidence.
    this.intactEpochs = [];
    this.deadlineMs = this.clock.tick(this.broker, this.skewMs);
    this.intactEpochs = this.broker.intactEpochs;
    this.net.deliverAll();
    return this.deadlineMs;
  }

  /** Ticks through virtual time until the condition holds. */
  runUntil(
    condition: () => boolean,
    what = 'what the test waits for',
    stepMsMax: number = IDLE_STEP_MS,
  ): void {
    for (let count = 0; count < TICKS_MAX; count++) {
      if (condition()) return;
      const deadlineMs = this.tick();
      if (condition()) return;
      if (deadlineMs > this.clock.nowMs) this.clock.advanceTo(deadlineMs, stepMsMax);
    }
    throw new Error(`${what} does not come`);
  }

  /** Ticks through at least `ms` of virtual time: at each deadline, and at least every `stepMsMax`. */
  runFor(ms: number, stepMsMax: number = IDLE_STEP_MS): void {
    const endMs = this.clock.nowMs + ms;
    this.runUntil(() => this.clock.nowMs >= endMs, 'the time', stepMsMax);
  }

  /** Runs a few ticks without advancing time, to finish all work that needs no time to pass. */
  settle(): void {
    for (let count = 0; count < 5; count++) this.tick();
  }

  connect(listenerName = 'PLAINTEXT'): SimConnection {
    return this.net.openClient(listenerName);
  }

  request<A extends ApiName>(
    connection: SimConnection,
    apiName: A,
    apiVersion: number,
    request: PartialRequest<A>,
  ): ResponseOf<A> {
    return this.requestAny(connection, apiName, apiVersion, request) as ResponseOf<A>;
  }

  /** Sends a request on a new connection and returns the response. */
  requestOnce<A extends ApiName>(
    apiName: A,
    apiVersion: number,
    request: PartialRequest<A>,
  ): ResponseOf<A> {
    const connection = this.connect();
    const response = this.request(connection, apiName, apiVersion, request);
    connection.cut();
    return response;
  }

  requestAny(
    connection: SimConnection,
    apiName: ApiName,
    apiVersion: number,
    request: object,
  ): unknown {
    const correlationId = connection.sendAny(apiName, apiVersion, request);
    this.runUntil(
      () => connection.isClosed || connection.replies.at(-1)?.correlationId === correlationId,
      `the reply to ${apiName}`,
    );
    const reply = connection.replies.pop();
    if (reply?.correlationId !== correlationId) {
      throw new Error(`${apiName} v${apiVersion}: the connection was closed`);
    }
    return reply.body;
  }

  linesWith(text: string): LogLine[] {
    return this.lines.filter(({ message }) => message.includes(text));
  }

  /** Restarts the broker after a graceful shutdown (`clean`), a process crash or a power loss. */
  restart(
    kind: 'clean' | 'process' | 'power',
    properties: Readonly<Record<string, string>> = this.properties,
  ): void {
    if (kind === 'clean') this.stop();
    else this.crash(kind);
    this.properties = properties;
    this.net.loseAll();
    this.broker = this.start();
  }

  /** Simulates a process crash or a power loss. `revive` starts the broker again. */
  crash(kind: 'process' | 'power'): void {
    this.simDisk?.crash(kind);
    if (kind === 'power') this.intactEpochs = [];
    this.net.loseAll();
  }

  revive(changed: Readonly<Record<string, string>> = {}): void {
    this.properties = { ...this.properties, ...changed };
    this.broker = this.start();
  }

  stop(): void {
    // Follows the shutdown phases of the real process, with at least one tick each.
    this.broker.beginStop();
    this.tick();
    this.runUntil(() => this.broker.isDrained, 'the end of what is in flight');
    this.broker.beginControlledShutdown();
    this.runUntil(() => this.broker.isControlledShutdownDone, 'leave to go');
    this.broker.beginClose();
    this.runUntil(() => this.broker.hasShutDown, 'the shutdown in the metadata log');
    this.broker.close();
  }

  async endRecording(): Promise<void> {
    await this.recorder?.close();
  }

  private start(): Broker {
    const { clock, net } = this;
    const given = Object.entries({ ...SINGLE_NODE, ...this.properties });
    const seed = this.prng.uint32();
    // An empty value unsets the property.
    const config = new KafkaConfig(new Map(given.filter(([, value]) => value !== '')));
    const logDirs = [...config.logDirs, config.metadataLogDir];
    const disk = this.simDisk?.mount(logDirs, this.newLogger()) ?? this.disk;
    const options = {
      config,
      disk,
      newTier: this.objectStore?.connect(config, disk, clock) ?? null,
      transport: net,
      prng: new Prng(seed),
      peerLoginWorker: new SimSaslWorker(),
      saslWorker: new SimSaslWorker(),
      summarizer: new SimSummarizer(seed),
      secrets: {
        randomBytes: (sizeBytes: number) => this.prng.bytes(sizeBytes),
        saltPassword: pbkdf2,
        areEqual: areBytesEqual,
      },
      logger: this.newLogger(),
      stopwatch: { micros: () => (this.micros += this.microsPerLook) },
      findKeyStoreProblem: () => null,
      endPoints: this.member?.endPoints ?? [
        { name: 'PLAINTEXT', host: '127.0.0.1', port: 9092, securityProtocol: 0 },
        { name: 'INNER', host: 'inner', port: 9095, securityProtocol: 0 },
      ],
      controllerEndPoints: this.member?.controllerEndPoints ?? [],
      intactEpochs: this.intactEpochs,
      faultPort: this.faultPort,
      tickBudgetMicros: this.tickBudgetMicros,
    };
    const times = [clock.nowMs, clock.wallMs + this.skewMs] as const;
    const broker =
      this.recorder?.newBroker(options, seed, ...times) ?? new Broker(options, ...times);
    this.broker = broker;
    this.intactEpochs = broker.intactEpochs;
    net.broker = broker;
    if (this.member === null) this.runUntil(() => broker.isReady, 'a broker that is ready');
    return broker;
  }

  private newLogger(): BrokerLogger {
    return {
      debug: () => {},
      info: (message, fields) => this.note('info', message, fields),
      warn: (message, fields) => this.note('warn', message, fields),
      error: (message, fields) => this.note('error', message, fields),
    };
  }

  private note(level: string, message: string, fields: object = {}): void {
    this.lines.push({ level, message, fields });
  }
}
