/** The life cycle that source and sink tasks share: start, pause, failure, graceful shutdown and abandonment. */

import { type Backoff, backoffMs } from '../../../base/backoff.ts';
import { messageOf } from '../../../base/error-message.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { excerpt } from '../../../base/text/excerpt.ts';
import { Client, type ClientOptions } from '../../../client/client.ts';
import { KafkaError } from '../../../client/kafka-error.ts';
import { clearTimeout, setImmediate, setTimeout } from '../../../platform/real-time.ts';
import { TIMER_MAX_MS, yieldToEventLoop } from '../../../platform/timers.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { RetriableError } from '../../data/errors.ts';
import type { HostedTaskContext } from '../../data/hosted-plugin.ts';
import { errorTrace } from './error-trace.ts';
import type { TaskHandle, TaskListener, TaskSpec, TaskState } from './task-runtime.ts';

/** An error's message may quote a whole record. */
const LOG_LINE_LENGTH_MAX = 8192;
const BACKOFF: Backoff = { initialMs: 100, maxMs: 5000 };

export class TaskControl implements TaskHandle {
  readonly log: BrokerLogger;
  readonly metrics: { records: number; skippedRecords: number } = { records: 0, skippedRecords: 0 };
  isPaused: boolean;
  /** True from the call of `stop`, or from a failure, on. The task then commits what it can and closes. */
  isStopping = false;
  /** True once the task has ended or was abandoned. It must not store offsets after that. */
  isFinished = false;
  private readonly spec: TaskSpec;
  private readonly shutdownTimeoutMs: number;
  private listener: TaskListener | null;
  private readonly stopController: AbortController = new AbortController();
  private readonly clients: Client[] = [];
  private readonly sleepers: Set<() => void> = new Set();
  private readonly reportedTopics: Set<string> = new Set();
  private reportedState: TaskState['state'] | null = null;
  private isRunning = false;
  private failure: { readonly error: unknown } | null = null;
  private deadline: NodeJS.Timeout | null = null;
  /** Resolves when `isFinished` becomes true. */
  readonly finished: Promise<void>;
  private resolveFinished: () => void = () => {};

  constructor(
    spec: TaskSpec,
    listener: TaskListener,
    logger: BrokerLogger,
    shutdownTimeoutMs: number,
  ) {
    this.log = prefixedLogger(spec.logger ?? logger, `[${spec.connector.name}|task-${spec.task}]`);
    this.isPaused = spec.isPaused;
    this.spec = spec;
    this.listener = listener;
    this.shutdownTimeoutMs = shutdownTimeoutMs;
    this.finished = new Promise((resolve) => {
      this.resolveFinished = resolve;
    });
  }

  /** Aborted when `isStopping` becomes true. */
  get stopSignal(): AbortSignal {
    return this.stopController.signal;
  }

  get hasFailed(): boolean {
    return this.failure !== null;
  }

  /** Runs the task. As in Java, a task that starts paused is not created until it is resumed. */
  async run(body: () => Promise<void>): Promise<void> {
    await yieldToEventLoop();
    try {
      this.reportState();
      await this.untilResumed();
      if (!this.isStopping) await body();
    } catch (error) {
      this.fail(error);
    }
    this.finish();
  }

  pause(): void {
    this.setPaused(true);
  }

  resume(): void {
    this.setPaused(false);
  }

  forgetTopics(): void {
    this.reportedTopics.clear();
  }

  stop(): Promise<void> {
    this.listener = null;
    this.beginStop();
    return this.finished;
  }

  /** Stops the task, which then reports FAILED. An error during shutdown is usually caused by it, and only logged. */
  fail(error: unknown): void {
    if (this.isStopping) {
      this.log.debug(`error during shutdown: ${messageOf(error)}`);
      return;
    }
    this.failure = { error };
    const message = messageOf(error);
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause.message : '';
    this.log.error(`the task has failed: ${message}${message.includes(cause) ? '' : `: ${cause}`}`);
    this.beginStop();
  }

  markRunning(): void {
    this.isRunning = true;
    this.reportState();
  }

  recordActiveTopic(topic: string): void {
    if (this.reportedTopics.has(topic)) return;
    this.reportedTopics.add(topic);
    this.listener?.onTopic(topic);
  }

  pluginContext(signal: AbortSignal): HostedTaskContext {
    const { connector, task } = this.spec;
    const reconfigure = (): void => this.listener?.onReconfigure();
    return {
      connector: connector.name,
      taskId: task,
      signal,
      log: this.log,
      reconfigure,
      connectorConfig: connector.config,
      finished: this.finished,
    };
  }

  /** Returns a client that is closed when the task ends, which is what cuts off an abandoned task. */
  newClient(options: ClientOptions): Client {
    const client = new Client(options);
    this.clients.push(client);
    if (this.isFinished) void client.close();
    return client;
  }

  /** Waits for `delayMs`, or until the task is paused, resumed or stopping. */
  sleep(delayMs: number): Promise<void> {
    if (this.isStopping) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.sleepers.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.min(delayMs, TIMER_MAX_MS));
      this.sleepers.add(wake);
    });
  }

  async untilResumed(): Promise<void> {
    while (this.isPaused && !this.isStopping) await this.sleep(Infinity);
  }

  /** Waits before the next attempt after `failures` consecutive ones, and logs the first. */
  backOff(
    what: string,
    error: unknown,
    failures: number,
    delayMs: number = backoffMs(BACKOFF, failures),
  ): Promise<void> {
    this.log[failures === 1 ? 'warn' : 'debug'](`${what} failed, retrying: ${messageOf(error)}`);
    return this.sleep(delayMs);
  }

  /** Repeats `attempt` while its error is temporary. Unlike `retryWhile`, it gives up as soon as the task is stopping. */
  async retry<Result>(
    what: string,
    attempt: () => Promise<Result>,
    isTemporary: (error: unknown) => boolean = isRetriable,
  ): Promise<Result> {
    for (let failures = 1; ; failures++) {
      try {
        return await attempt();
      } catch (error) {
        if (this.isStopping || !isTemporary(error)) throw error;
        await this.backOff(what, error, failures);
        if (this.isStopping) throw error;
      }
    }
  }

  /** Runs a step of the shutdown, which continues if the step fails. */
  async attempt(what: string, step: () => Promise<unknown>): Promise<void> {
    try {
      await step();
    } catch (error) {
      this.log[this.isFinished ? 'debug' : 'warn'](`${what} failed: ${messageOf(error)}`);
    }
  }

  private setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    for (const wake of this.sleepers) wake();
    setImmediate(() => this.reportState());
  }

  private reportState(): void {
    const state = this.isPaused ? 'PAUSED' : this.isRunning ? 'RUNNING' : null;
    if (state === null || state === this.reportedState || this.isStopping) return;
    this.reportedState = state;
    this.listener?.onState({ state });
  }

  private beginStop(): void {
    if (this.isStopping) return;
    this.isStopping = true;
    this.deadline = setTimeout(
      () => {
        this.log.warn(`abandoned the task, which did not stop within ${this.shutdownTimeoutMs} ms`);
        this.finish();
      },
      Math.min(this.shutdownTimeoutMs, TIMER_MAX_MS),
    );
    for (const wake of this.sleepers) wake();
    this.stopController.abort();
  }

  private finish(): void {
    if (this.isFinished) return;
    this.beginStop();
    this.isFinished = true;
    clearTimeout(this.deadline!);
    for (const client of this.clients) void client.close('the task has stopped');
    if (this.failure !== null) {
      const { error } = this.failure;
      this.listener?.onState({
        state: 'FAILED',
        trace: errorTrace(error),
        isFenced: isFenced(error),
      });
    }
    this.listener = null;
    this.resolveFinished();
  }
}

export function isRetriable(error: unknown): boolean {
  return error instanceof RetriableError || (error instanceof KafkaError && error.retriable);
}

function isFenced(error: unknown): boolean {
  const code = error instanceof KafkaError ? error.code : null;
  return code === ErrorCode.PRODUCER_FENCED || code === ErrorCode.INVALID_PRODUCER_EPOCH;
}

function prefixedLogger(logger: BrokerLogger, prefix: string): BrokerLogger {
  const at = (level: 'debug' | 'info' | 'warn' | 'error') => (message: string, fields?: object) => {
    logger[level](`${prefix} ${excerpt(message, LOG_LINE_LENGTH_MAX)}`, fields);
  };
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}
