/**
 * Runs an HTTP service in a worker thread with a heap of its own, so that the service can neither stall the broker's event
 * loop nor exhaust its heap. The broker's thread keeps the listening socket and relays each request over a message port.
 *
 * The thread starts at the first request. If it fails, its open requests get 503, and the next request starts a new one.
 * A service with background work is started with `start` instead, and is restarted without waiting for a request. Its
 * thread may be in a child process (`service-process.ts`).
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { type Backoff, backoffMs } from '../../base/backoff.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import type { HttpApp } from '../../http/lazy-server.ts';
import { clearTimeout, nowMs, setTimeout } from '../../platform/real-time.ts';
import type {
  FromWorker,
  HostCalls,
  Post,
  RunnerFailure,
  ServiceName,
  ToWorker,
} from './messages.ts';
import { deliver, type Exchange, PortReader, PortWriter } from './port-streams.ts';
import type { Runner, startServiceThread } from './service-thread.ts';
import { acquireServiceThread, preloadServiceThread } from './thread-reuse.ts';

export { HEAP_CONFIG } from './service-thread.ts';

export type ServiceWorkerOptions<Settings> = {
  readonly name: ServiceName;
  /** The first argument of the service's open function. It must be structured-cloneable. */
  readonly settings: Settings;
  readonly host?: HostCalls | undefined;
  /**
   * Returns a number that changes when the service's state is outdated. The service's app is then reopened before the
   * next request.
   */
  readonly epoch?: (() => number) | undefined;
  /** The limit of the thread's heap. Default: Node's limit for a process. */
  readonly heapMegabytes?: number | undefined;
  /** Starts what the service runs in. Default: a thread of this process. */
  readonly startRunner?: typeof startServiceThread;
  /** Called when the service has failed, before it is restarted. */
  readonly onCrash?: (failure: RunnerFailure) => void;
  /** How long the service may take to shut down before its thread is terminated. Default: 10 s. */
  readonly closeTimeoutMs?: number;
  readonly logger: BrokerLogger;
  /** Returns the JSON body of an error response in the format of the service. */
  readonly errorBody: (status: number, message: string) => object;
};

const CLOSE_TIMEOUT_MS = 10_000;
/** The delay before a service that keeps failing is restarted. */
const RESTART_BACKOFF: Backoff = { initialMs: 250, maxMs: 30_000 };

export class ServiceWorker<Settings> implements HttpApp {
  private readonly options: ServiceWorkerOptions<Settings>;
  private thread: WorkerThread | null;
  private isClosed: boolean;
  private keepsRunning = false;
  private restartTimer: NodeJS.Timeout | null = null;
  private repeatedFailures = 0;
  private restartedAtMs = -Infinity;

  constructor(options: ServiceWorkerOptions<Settings>) {
    this.options = options;
    this.thread = null;
    this.isClosed = false;
  }

  routing(request: IncomingMessage, response: ServerResponse): void {
    // The client may have disconnected while this module was loading.
    if (this.isClosed || request.socket.destroyed) {
      response.destroy();
      return;
    }
    this.runningThread().relay(request, response);
  }

  /**
   * Opens the service now, and keeps it running from then on.
   *
   * @throws {UserError} If the service cannot be opened.
   */
  async start(): Promise<void> {
    // The service's background work can crash it before it has opened. `onCrash` prevents an endless repetition.
    for (let attempts = 1; ; attempts++) {
      const thread = this.runningThread();
      try {
        await thread.open();
        break;
      } catch (error) {
        const { failure } = thread;
        const isRetried = failure !== null && (attempts === 1 || Boolean(failure.activity));
        if (!isRetried || this.options.onCrash === undefined || this.isClosed) throw error;
      }
    }
    this.keepsRunning = true;
  }

  /** Shuts the service down until the next `start` or request. */
  async stop(): Promise<void> {
    this.keepsRunning = false;
    if (this.restartTimer !== null) clearTimeout(this.restartTimer);
    await this.thread?.close();
  }

  close(): Promise<void> {
    this.isClosed = true;
    return this.stop();
  }

  private runningThread(): WorkerThread {
    if (this.thread === null || this.thread.hasEnded) {
      this.thread = new WorkerThread(this.options, () => this.scheduleRestart());
    }
    return this.thread;
  }

  /** Restarts a started service, at once unless it has failed recently. Returns false if it is not restarted. */
  private scheduleRestart(): boolean {
    if (!this.keepsRunning) return false;
    const isRepeated = nowMs() - this.restartedAtMs < 2 * RESTART_BACKOFF.maxMs;
    this.repeatedFailures = isRepeated ? this.repeatedFailures + 1 : 0;
    const delayMs = isRepeated ? backoffMs(RESTART_BACKOFF, this.repeatedFailures) : 0;
    if (this.restartTimer !== null) clearTimeout(this.restartTimer);
    this.restartTimer = setTimeout(() => void this.restart(), delayMs).unref();
    return true;
  }

  private async restart(): Promise<void> {
    this.restartedAtMs = nowMs();
    const thread = this.runningThread();
    try {
      await thread.open();
    } catch (error) {
      // A thread that has ended has already logged its failure and scheduled a restart.
      if (thread.hasEnded || !this.scheduleRestart()) return;
      this.options.logger.warn(
        `the ${this.options.name} service cannot start: ${(error as Error).message}`,
      );
    }
  }
}

/** Loads the schema registry's code in the background, in a process that reuses threads. */
export function preloadRegistry(): void {
  preloadServiceThread({ entry: entryPath(), name: 'schema-registry', settings: null });
}

type RelayedExchange = Exchange & { readonly response: ServerResponse };

/** One worker thread, from its start until it is closed or fails. */
class WorkerThread {
  hasEnded: boolean;
  failure: RunnerFailure | null = null;
  private readonly options: ServiceWorkerOptions<unknown>;
  private readonly runner: Runner;
  private readonly post: Post<ToWorker>;
  private readonly exchanges: Map<number, RelayedExchange>;
  private lastId: number;
  private epoch: number | undefined;
  private onEnded: () => void;
  private onOpened: (failure: string | null) => void = () => {};
  private readonly onFailure: () => boolean;

  /** `onFailure` is called if the thread fails, and returns whether a restart is scheduled. */
  constructor(options: ServiceWorkerOptions<unknown>, onFailure: () => boolean) {
    const { name, settings, heapMegabytes, startRunner = acquireServiceThread } = options;
    this.onFailure = onFailure;
    this.hasEnded = false;
    this.options = options;
    this.runner = startRunner(
      { entry: entryPath(), name, settings, heapMegabytes },
      { onMessage: (message) => this.onMessage(message), onFailure: (it) => this.fail(it) },
    );
    this.post = this.runner.post;
    this.exchanges = new Map();
    this.lastId = 0;
    this.epoch = options.epoch?.();
    this.onEnded = () => {};
    // The service must not keep the process alive. Only the HTTP server does that.
    this.runner.setReferenced(false);
  }

  async open(): Promise<void> {
    this.runner.setReferenced(true);
    const failure = await new Promise<string | null>((resolve) => {
      this.onOpened = resolve;
      this.post({ kind: 'open' });
    });
    this.runner.setReferenced(false);
    if (failure !== null) throw new UserError(failure);
  }

  relay(request: IncomingMessage, response: ServerResponse): void {
    const epoch = this.options.epoch?.();
    if (epoch !== this.epoch) this.post({ kind: 'reopen' });
    this.epoch = epoch;
    const id = ++this.lastId;
    const writer = new PortWriter(id, this.post);
    const reader = new PortReader(id, this.post);
    this.exchanges.set(id, { reader, writer, response, reset: () => response.destroy() });
    const { method = 'GET', url = '/', headers } = request;
    const encrypted = (request.socket as Partial<TLSSocket>).encrypted === true;
    this.post({ kind: 'request', id, head: { method, url, headers: { ...headers }, encrypted } });
    request.pipe(writer);
    const release = (): void => {
      if (!this.exchanges.delete(id)) return;
      if (!reader.readableEnded) this.post({ kind: 'reset', id });
      // Discard the unread request body, so that the connection stays usable if the service responded early.
      request.unpipe(writer);
      request.resume();
    };
    response.once('finish', release).once('close', release);
  }

  async close(): Promise<void> {
    if (!this.hasEnded) {
      const ended = new Promise<void>((resolve) => {
        this.onEnded = resolve;
      });
      const { closeTimeoutMs = CLOSE_TIMEOUT_MS } = this.options;
      const late = { cause: `it did not shut down within ${closeTimeoutMs} ms` };
      const timer = setTimeout(() => this.fail(late), closeTimeoutMs);
      this.post({ kind: 'close' });
      await ended;
      clearTimeout(timer);
    }
    await this.runner.terminate();
  }

  private onMessage(message: FromWorker): void {
    if (message.kind === 'log') {
      this.options.logger[message.level](message.message, message.fields);
    } else if (message.kind === 'call') {
      void this.call(message.callId, message.name, message.args);
    } else if (message.kind === 'closed') {
      this.end('the service is shutting down');
    } else if (message.kind === 'opened') {
      this.onOpened(message.failure);
    } else if (message.kind === 'response') {
      this.respond(message);
    } else if (message.kind === 'unopened') {
      this.options.logger.warn(`the ${this.options.name} service cannot start: ${message.message}`);
      this.refuse(this.exchanges.get(message.id), 500, message.message);
    } else if (message.kind !== 'pong') {
      deliver(message, this.exchanges.get(message.id));
    }
  }

  private respond({ id, status, headers, isFlushed }: FromWorker & { kind: 'response' }): void {
    const exchange = this.exchanges.get(id);
    if (exchange === undefined || exchange.response.headersSent) return;
    try {
      exchange.response.writeHead(status, headers);
    } catch (error) {
      // An invalid header from the service must not throw in the broker's thread.
      this.options.logger.error(`the ${this.options.name} service sent an invalid header`, {
        error: (error as Error).message,
      });
      exchange.reset();
      return;
    }
    if (isFlushed) exchange.response.flushHeaders();
    exchange.reader.pipe(exchange.response);
  }

  private async call(callId: number, name: string, args: readonly unknown[]): Promise<void> {
    try {
      const value = await this.options.host![name]!(...(args as never[]));
      this.post({ kind: 'return', callId, value });
    } catch (error) {
      this.post({ kind: 'throw', callId, message: (error as Error).message });
    }
  }

  private fail(failure: RunnerFailure): void {
    if (this.hasEnded) return;
    const { cause, stack } = failure;
    this.failure = failure;
    const when = this.onFailure() ? 'now' : 'at the next request';
    const message = `the ${this.options.name} service failed and restarts ${when}: ${cause}`;
    this.onOpened(`the ${this.options.name} service failed during startup: ${cause}`);
    this.options.logger.error(message, stack === undefined ? {} : { stack });
    this.options.onCrash?.(failure);
    this.end(message);
  }

  private end(message: string): void {
    this.hasEnded = true;
    for (const exchange of [...this.exchanges.values()]) this.refuse(exchange, 503, message);
    this.onOpened(message);
    this.onEnded();
  }

  /**
   * Sends an error response. If the headers have already been sent, it aborts the response instead, so that the client
   * cannot mistake a partial response for a complete one.
   */
  private refuse(exchange: RelayedExchange | undefined, status: number, message: string): void {
    if (exchange === undefined || exchange.response.writableEnded) return;
    const { response } = exchange;
    if (response.headersSent) {
      response.destroy();
      return;
    }
    response.writeHead(status, { 'content-type': 'application/json; charset=utf-8' });
    response.end(JSON.stringify(this.options.errorBody(status, message)));
  }
}

/**
 * Returns the path of the worker's entry file. In the bundle, it is next to this file. When run from source, it is a
 * loader, because Node 20 cannot load TypeScript.
 */
function entryPath(): string {
  const url = import.meta.url;
  const isBundled = !/\/services\/worker\/service-worker\.[jt]s$/.test(url);
  const unbundled = url.endsWith('.ts')
    ? '../../../config/build/service-worker-sources.js'
    : '../../service-worker.js';
  return fileURLToPath(new URL(isBundled ? './service-worker.js' : unbundled, url));
}
