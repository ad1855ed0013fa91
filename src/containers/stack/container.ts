/** A replaced container: its state, and its main process, which interprets the start script and runs the image's server. */

import { EventEmitter, once, setMaxListeners } from 'node:events';
import { messageOf } from '../../base/error-message.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import type { Step } from '../../interpreter/machine.ts';
import type { Output } from '../../interpreter/process.ts';
import { SerialQueue } from '../../platform/serial-queue.ts';
import { sleep, waitAtMost } from '../../platform/timers.ts';
import type { HostAndPort } from '../../protocol/config/endpoints.ts';
import { RejectedSettingError } from '../errors.ts';
import type { Warn } from '../image/container-files.ts';
import { containerRole } from '../image/container-role.ts';
import { foreignVariableWarnings } from '../image/entry/foreign-variables.ts';
import { BALANCE_DELAY_MS, balanceLines, inOwnImageForm } from '../image/ready-log-lines.ts';
import type { Properties, ServerCall, Startup } from '../shell/machine.ts';
import type { Process } from '../shell/process.ts';
import { runProgram } from '../shell/shell.ts';
import type { Cluster } from './brokers/cluster.ts';
import { ContainerBroker } from './brokers/container-broker.ts';
import { afterInitScript } from './brokers/init-script.ts';
import { ContainerLog } from './container-log.ts';
import { type ContainerDescription, ContainerMachine } from './container-machine.ts';
import { startSocat } from './forwarders/socat.ts';
import type { StackNetwork } from './network.ts';
import type { Server, ServerContext, StackSettings } from './server.ts';
import { startZookeeper, zookeeperPortOf } from './services/zookeeper.ts';

export type { ContainerDescription };

export const EXIT_CODE_KILLED = 137;
const EXIT_CODE_NOT_FOUND = 127;
/** How long `start` waits for a start script that neither sleeps nor starts a server. */
const SETTLE_TIMEOUT_MS = 10_000;
/** A longer sleep is no poll for a file. */
const POLL_MS_MAX = 500;

/** What the containers of a stack share. */
export type SharedState = {
  readonly settings: StackSettings;
  readonly network: StackNetwork;
  readonly clusters: Set<Cluster>;
  readonly containers: Set<Container>;
};

export type ContainerHooks = {
  readonly warn: Warn;
  /** Takes each line of the server's own log. */
  readonly onLog?: (line: string) => void;
  readonly onServing?: (server: Server) => void;
  /** Called when the container has stopped by itself. */
  readonly onExit?: () => void;
  /** Takes over a container that cannot run here, or rejects with the error to report. Default: reports `cause`. */
  readonly handOver?: (cause: unknown) => Promise<void>;
};

type ProcessSpec = { readonly variables?: Properties; readonly directory?: string | undefined };

export class Container extends ContainerMachine implements Startup {
  readonly log: ContainerLog = new ContainerLog();
  /** Emits `exit`, `advertise`, and `settled` when the main process has done all that it can do for now. */
  readonly events: EventEmitter = new EventEmitter().setMaxListeners(0);
  exitCode: number = 0;
  startedAt: Date | null = null;
  finishedAt: Date | null = null;
  /** The server, from when it is ready until the container stops. */
  server: Server | null = null;
  hasServed: boolean = false;
  private readonly stack: SharedState;
  private readonly hooks: ContainerHooks;
  /** Orders the starts and stops of the server. */
  private readonly queue: SerialQueue = new SerialQueue();
  private broker: ContainerBroker | null = null;
  private advertised: string | null = null;
  private clusterId: string | null = null;
  /** Whether the start script is in a sleep that a new file ends. */
  private isPolling: boolean = false;
  private failure: unknown = null;
  /** Aborted when the container stops, which ends all of its processes. */
  private life: AbortController = new AbortController();
  /** Aborted to wake the start script. */
  private alarm: AbortController = new AbortController();

  constructor(stack: SharedState, description: ContainerDescription, hooks: ContainerHooks) {
    super(description, stack.network, stack.settings.tools);
    this.stack = stack;
    this.hooks = hooks;
    stack.containers.add(this);
  }

  get hasBroker(): boolean {
    return this.broker !== null;
  }

  /** Resolves when the server is ready, or waits for a file or another container. Returns false if it was running. */
  async start(): Promise<boolean> {
    if (this.isRunning) return false;
    const isStarted = await this.queue.run(async () => {
      if (this.isRunning) return false;
      await this.ports.publish();
      this.life = new AbortController();
      setMaxListeners(0, this.life.signal);
      this.status = 'running';
      this.startedAt = new Date();
      this.exitCode = 0;
      return true;
    });
    if (isStarted) await this.settleAfter(() => void this.runMain());
    return isStarted;
  }

  /** Resolves to false if the main process has ended without a server. Rejects if it cannot run here. */
  async untilServing(): Promise<boolean> {
    while (this.isRunning && this.server === null) await once(this.events, 'settled');
    if (this.failure !== null) throw this.failure;
    return this.server !== null;
  }

  /** Wakes a start script that polls for a file, and resolves when it has reacted. */
  async onNewFiles(): Promise<void> {
    if (this.isRunning && this.server === null && this.isPolling)
      await this.settleAfter(() => this.alarm.abort());
  }

  /** Closes the ports and ends all processes at once. Resolves when the server has stopped, or to false if none ran. */
  async stop(exitCode: number): Promise<boolean> {
    if (!this.isRunning) return false;
    const { server } = this;
    if (this.status === 'paused') server?.setPaused?.(false);
    this.status = 'exited';
    this.exitCode = exitCode;
    this.finishedAt = new Date();
    this.server = null;
    this.life.abort();
    this.alarm.abort();
    this.ports.close();
    this.network.events.emit('change');
    this.events.emit('exit');
    await this.queue
      .run(async () => server?.stop(exitCode === EXIT_CODE_KILLED))
      .catch((error: unknown) => this.hooks.warn(`the shutdown has failed: ${messageOf(error)}`));
    return true;
  }

  setPaused(isPaused: boolean): void {
    this.status = isPaused ? 'paused' : 'running';
    this.ports.setFrozen(isPaused);
    this.server?.setPaused?.(isPaused);
  }

  async remove(): Promise<void> {
    // A start may still be publishing the ports.
    if (!this.isRunning) await this.queue.run(async () => {});
    // A client may be waiting for a container that has never started.
    if (!(await this.stop(EXIT_CODE_KILLED))) this.events.emit('exit');
    this.life.abort();
    await this.queue.run(async () => this.broker?.remove());
    this.leaveNetwork();
    this.stack.containers.delete(this);
  }

  /** Runs a command beside the main process, and returns its exit code. */
  async exec(
    spec: ProcessSpec & { readonly command: readonly string[] },
    out: Output,
    err: Output,
  ): Promise<number> {
    const process = this.newProcess(spec, out, err);
    try {
      return await runProgram(spec.command, process);
    } catch (error) {
      if (process.signal.aborted) return EXIT_CODE_KILLED;
      const message = `cannot run a command, because ${messageOf(error)}`;
      // Many suites do not look at the exit code.
      this.hooks.warn(message);
      err(`odradek: ${message}\n`);
      return EXIT_CODE_NOT_FOUND;
    }
  }

  newProcess({ variables, directory }: ProcessSpec, out: Output, err: Output): Process {
    return {
      out,
      err,
      input: () => Buffer.alloc(0),
      machine: this,
      startup: null,
      signal: this.life.signal,
      directory: directory ? `/${directory}` : this.directory,
      environment: new Map([...this.variables, ...(variables ?? [])]),
      depth: 0,
      supervisor: this.description.supervisor,
    };
  }

  async advertise(listeners: string): Promise<void> {
    const { server } = this;
    this.advertised = listeners;
    this.server = null;
    await this.queue.run(async () => server?.stop(false));
    this.events.emit('advertise');
    await this.untilServing();
  }

  forward(port: number, target: HostAndPort, signal: AbortSignal): Promise<void> {
    return startSocat(port, target, this.ports, this.newContext(signal));
  }

  onStep(step: Step): void {
    if (!this.hasServed) this.stack.settings.checkStartStep?.(step);
  }

  format(clusterId: string): void {
    this.clusterId ??= clusterId;
  }

  async idle(durationMs: number): Promise<void> {
    if (this.alarm.signal.aborted) this.alarm = new AbortController();
    this.events.emit('settled');
    this.isPolling = durationMs <= POLL_MS_MAX;
    await sleep(durationMs, (this.isPolling ? this.alarm : this.life).signal);
  }

  async runServer(call: ServerCall): Promise<void> {
    const { signal } = this.life;
    const server = await this.queue
      .run(() => this.serve(call, signal))
      .catch((error: unknown) => {
        if (error instanceof RefusalError) throw error;
        const [reason] = messageOf(error).split('\n');
        throw new RejectedSettingError(`Odradek does not start with its settings (${reason})`, {
          cause: error,
        });
      });
    void server.ended?.then((failure) => {
      if (failure === null || this.server !== server) return;
      this.hooks.warn(`the broker has failed: ${failure.message}`);
      this.exit(1);
    });
    await once(this.events, 'advertise', { signal });
    return this.runServer(call);
  }

  private async serve(call: ServerCall, signal: AbortSignal): Promise<Server> {
    signal.throwIfAborted();
    const server = await this.startServer(call, this.newContext(signal));
    this.hasServed = true;
    await this.ports.serve(server.endpoints, this.address, this.hooks.warn);
    if (signal.aborted) {
      this.ports.close();
      await server.stop(true);
      throw signal.reason;
    }
    this.server = server;
    this.network.events.emit('change');
    this.hooks.onServing?.(server);
    const lines =
      this.image.vendor === 'odradek' ? inOwnImageForm(server.readyLines) : server.readyLines;
    for (const line of lines) this.logAsImage(line);
    void this.logBalance(server, signal);
    this.events.emit('settled');
    return server;
  }

  /** Redpanda logs to standard error, and Rust's library waits for a line on only one stream. */
  private logAsImage(line: string): void {
    this.log.write(this.image.kind === 'redpanda' ? 2 : 1, `${line}\n`);
  }

  /** Rust's module does not wait for its command that sets the advertised listeners, but takes these late lines for its end. */
  private async logBalance(server: Server, signal: AbortSignal): Promise<void> {
    if (server.kafka?.zookeeper === undefined) return;
    if (this.advertised === null) await sleep(BALANCE_DELAY_MS, signal);
    if (this.server === server)
      for (const line of balanceLines(server.kafka.nodeId)) this.logAsImage(line);
  }

  private async startServer(call: ServerCall, context: ServerContext): Promise<Server> {
    const { image, clusterId, advertised } = this;
    const kind =
      image.vendor === 'odradek' ? containerRole(Object.fromEntries(call.variables)) : image.kind;
    if (image.program === 'sshd')
      return (await import('./forwarders/sshd.ts')).startSshd(this.ports, context);
    if (kind === 'other')
      throw new RefusalError(`Odradek does not replace the server of ${image.name}`);
    // A server with a properties file of its own has bypassed the image's entry script.
    if (call.configFile === undefined)
      for (const it of foreignVariableWarnings(image, Object.fromEntries(call.variables)))
        context.warn(it);
    if (kind === 'zookeeper') return startZookeeper(zookeeperPortOf(call.variables), context.warn);
    if (kind === 'schema-registry' || kind === 'rest' || kind === 'connect')
      return (await import('./services/start-service.ts')).startService(kind, call, context);
    const variables = new Map(call.variables);
    if (clusterId !== null) variables.set('CLUSTER_ID', clusterId);
    const { log } = this;
    const process = this.newProcess({}, log.write.bind(log, 1), log.write.bind(log, 2));
    const prepared = await afterInitScript(
      { ...call, variables, advertised },
      process,
      context.warn,
    );
    this.broker ??= new ContainerBroker(this.stack.clusters);
    return this.broker.start(prepared, context);
  }

  private newContext(signal: AbortSignal): ServerContext {
    const { network, confinement, hooks } = this;
    return {
      network,
      confinement,
      signal,
      container: this,
      settings: this.stack.settings,
      warn: hooks.warn,
      label: this.description.label,
      onLog: (line) => {
        this.log.write(2, `${line}\n`);
        hooks.onLog?.(line);
      },
      logAsImage: (line) => this.logAsImage(line),
      onWaiting: () => this.events.emit('settled'),
      routesFile: () => this.routesFile('routesOf'),
    };
  }

  private async runMain(): Promise<void> {
    const { log } = this;
    const process = this.newProcess({}, log.write.bind(log, 1), log.write.bind(log, 2));
    try {
      const code = await runProgram(this.command, { ...process, startup: this, log: process.out });
      if (!process.signal.aborted) this.exit(code);
    } catch (error) {
      if (!process.signal.aborted) await this.giveUp(error);
    }
    // After a restart, the waiting request belongs to the next main process.
    if (process.signal === this.life.signal) this.events.emit('settled');
  }

  private exit(exitCode: number): void {
    if (!this.isRunning) return;
    void this.stop(exitCode);
    this.hooks.onExit?.();
  }

  private async giveUp(cause: unknown): Promise<void> {
    try {
      await (this.hooks.handOver?.(cause) ?? Promise.reject(cause));
    } catch (error) {
      this.failure = error;
      this.log.write(2, `${messageOf(error)}\n`);
      this.exit(1);
    }
  }

  private async settleAfter(action: () => void): Promise<void> {
    const settled = once(this.events, 'settled');
    this.failure = null;
    action();
    await waitAtMost(settled, SETTLE_TIMEOUT_MS);
    if (this.failure !== null) throw this.failure;
  }
}
