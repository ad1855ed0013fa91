/**
 * Hosts `WorkerCore`: it feeds the core with the two stores and the group's assignments, and lets `EffectRunner` carry
 * out what the core decides. Apache Kafka calls this part of a worker the herder.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import { KafkaError } from '../../../client/kafka-error.ts';
import { retryWhile } from '../../../client/retries.ts';
import { clearTimeout, nowMs, setTimeout } from '../../../platform/real-time.ts';
import { SerialQueue } from '../../../platform/serial-queue.ts';
import { sleep } from '../../../platform/timers.ts';
import { assignTasks, type GroupAssignment } from '../../core/assignment.ts';
import { classNameOf, decodeConfigRecord, encodeConfigRecord } from '../../core/config-records.ts';
import { type Command, decide } from '../../core/decide.ts';
import type { LogEntry } from '../../core/log-entry.ts';
import { decodeStatusRecord } from '../../core/status-records.ts';
import { parseTaskId, type TaskId } from '../../core/task-id.ts';
import { WorkerCore } from '../../core/worker-core.ts';
import type { WorkerSettings } from '../settings/worker-settings.ts';
import type { TaskMetrics, TaskRuntime } from '../tasks/task-runtime.ts';
import { WrongWorkerError } from './api-error.ts';
import { type EffectPorts, EffectRunner } from './effect-runner.ts';
import { LoggerLevels, parseLevel } from './logger-levels.ts';
import {
  type ConfigStore,
  ConfigTopicStore,
  MemoryStore,
  type Store,
  type StoreReader,
  TopicStore,
} from './stores.ts';
import {
  type GroupParticipant,
  KafkaWorkerGroup,
  SingleWorkerGroup,
  type WorkerGroup,
} from './worker-group.ts';
import { NO_MEMORY, type WorkerMemory } from './worker-memory.ts';

export type HerderOptions = {
  readonly settings: WorkerSettings;
  readonly runtime: TaskRuntime;
  /** The URL at which other workers reach this worker's REST API. */
  readonly url: string;
  readonly logger: BrokerLogger;
  readonly memory?: WorkerMemory;
};

/** The worker that must handle a request: this one, another one at a URL, or none until a rebalance has ended. */
export type Destination = 'self' | { readonly url: string } | null;

const REJOIN_BACKOFF_MS = 500;
/** How long shutdown waits for the last statuses to be written. */
const STATUS_FLUSH_TIMEOUT_MS = 2000;

export class Herder implements EffectPorts {
  readonly core: WorkerCore;
  readonly settings: WorkerSettings;
  readonly runtime: TaskRuntime;
  readonly configStore: ConfigStore;
  readonly statusStore: Store;
  readonly loggers: LoggerLevels;
  readonly logger: BrokerLogger;
  isClosed = false;
  /** Why the last attempt to join the group failed. Null if it succeeded. */
  groupProblem: string | null = null;
  private readonly group: WorkerGroup;
  private readonly effects: EffectRunner;
  private readonly commands = new SerialQueue();
  /** The pending calls of `until`. */
  private readonly waits: Set<() => void> = new Set();
  private assignment: GroupAssignment | null = null;
  /** Whether the stores have been read once. Until then, the core's state is incomplete. */
  private isLoaded = false;
  private isJoining = true;
  private isReconcileScheduled = false;
  private retryTimer: NodeJS.Timeout | undefined;

  constructor({
    settings,
    runtime,

    url,
    logger,
    memory = NO_MEMORY,
  }: HerderOptions) {
    const { mode, client } = settings;
    const hasExactlyOnceSources = mode.kind === 'distributed' && mode.exactlyOnce === 'enabled';
    this.core = new WorkerCore({ url, hasExactlyOnceSources });
    this.settings = settings;
    this.runtime = runtime;
    this.loggers = new LoggerLevels(logger);
    this.logger = this.loggers.logger('org.apache.kafka.connect.runtime');
    this.effects = new EffectRunner(this, memory);
    if (mode.kind === 'standalone') {
      this.configStore = new MemoryStore(this.newConfigReader(), memory);
      this.statusStore = new MemoryStore(this.newStatusReader());
      this.group = new SingleWorkerGroup(this.newParticipant());
    } else {
      const shared = { client, logger: this.logger };
      this.configStore = new ConfigTopicStore(mode, { ...shared, reader: this.newConfigReader() });
      this.statusStore = new TopicStore(mode.statusTopic, {
        ...shared,
        reader: this.newStatusReader(),
      });
      this.group = new KafkaWorkerGroup(mode, client, this.newParticipant());
    }
  }

  /** Reads the stores and joins the group. After a failure, the caller must call `close`. */
  async open(): Promise<void> {
    await Promise.all([this.configStore.open(), this.statusStore.open()]);
    this.isLoaded = true;
    await this.joinFirst();
    void this.maintainMembership();
  }

  /** Stops the tasks, marks them UNASSIGNED and leaves the group, so that other workers take over at once. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    this.core.onMembershipLost();
    await this.until(() => !this.core.tasks.isStopping);
    await this.effects.connectors.close();
    await this.until(() => this.core.isIdle, STATUS_FLUSH_TIMEOUT_MS);
    this.isLoaded = false;
    clearTimeout(this.retryTimer);
    await Promise.all([this.group.leave(), this.configStore.close(), this.statusStore.close()]);
    this.reconcile();
  }

  /** Returns the counters of this worker's tasks. */
  taskMetrics(): [TaskId, TaskMetrics][] {
    return this.effects.taskMetrics();
  }

  findLeader(): Destination {
    if (this.core.membership?.isLeader) return 'self';
    const { workers = [], leaderId } = this.assignment ?? {};
    return workers.find(({ memberId }) => memberId === leaderId) ?? null;
  }

  findOwner(id: TaskId): Destination {
    if (this.core.membership?.tasks.has(id)) return 'self';
    return this.assignment?.workers.find(({ tasks }) => tasks.includes(id)) ?? null;
  }

  /**
   * Writes the records of a command to the config store, and resolves when this worker has acted on them.
   *
   * @throws {WrongWorkerError} If this worker is not the leader.
   */
  submit(command: Command): Promise<void> {
    const checkIsLeader = (): void => {
      if (!this.core.membership?.isLeader) throw new WrongWorkerError();
    };
    return this.commands.run(async () => {
      checkIsLeader();
      await this.configStore.update(() => {
        checkIsLeader();
        return decide(this.core.config, command).map(encodeConfigRecord);
      });
      this.reconcile();
    });
  }

  /** Restarts a task of this worker. It resolves when the task has stopped. */
  async restartTask(id: TaskId): Promise<void> {
    if (this.findOwner(id) !== 'self') throw new WrongWorkerError();
    this.effects.endQuarantine(parseTaskId(id).connector);
    for (const effect of this.core.tasks.requestRestart(id)) this.effects.run(effect);
    await this.until(() => !this.core.tasks.isStopping);
  }

  /** Resolves to true when `condition` holds after `reconcile`, or to false after the timeout. */
  until(condition: () => boolean, timeoutMs?: number): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (isMet: boolean): void => {
        this.waits.delete(check);
        clearTimeout(timer);
        resolve(isMet);
      };
      const check = (): void => void (condition() && end(true));
      const timer = timeoutMs === undefined ? undefined : setTimeout(() => end(false), timeoutMs);
      this.waits.add(check);
      this.scheduleReconcile();
    });
  }

  /** Reconciles once after the current batch of records. */
  scheduleReconcile(): void {
    if (this.isReconcileScheduled) return;
    this.isReconcileScheduled = true;
    void Promise.resolve().then(() => {
      this.isReconcileScheduled = false;
      this.reconcile();
    });
  }

  private reconcile(): void {
    const { core } = this;
    if (this.isLoaded) {
      for (const effect of core.reconcile(nowMs())) this.effects.run(effect);
      this.effects.connectors.stopObsolete();
      if (!this.isJoining && !this.isClosed && core.needsRebalance) this.group.requestRebalance();
      clearTimeout(this.retryTimer);
      const delayMs = core.connectors.nextRetryAtMs - nowMs();
      if (delayMs < Infinity)
        this.retryTimer = setTimeout(() => this.reconcile(), Math.max(delayMs, 1));
    }
    // A condition must not see a change that the core has not acted on yet.
    if (!this.isReconcileScheduled) for (const check of this.waits) check();
  }

  private async joinFirst(): Promise<void> {
    // The first JoinGroup can wait for a killed member's session to expire, which may outlast the request's timeout.
    const { mode } = this.settings;
    const deadlineMs = nowMs() + (mode.kind === 'distributed' ? 2 * mode.rebalanceTimeoutMs : 0);
    const shouldRetry = (error: unknown): boolean =>
      error instanceof KafkaError && error.retriable && nowMs() <= deadlineMs;
    await retryWhile(shouldRetry, REJOIN_BACKOFF_MS, () => this.join());
  }

  /** Has its own retries, because it survives every error and runs until the worker closes. */
  private async maintainMembership(): Promise<void> {
    while (!this.isClosed) {
      if (this.groupProblem === null) {
        const rebalance = this.group.untilRebalance();
        this.isJoining = false;
        this.reconcile();
        await rebalance;
        this.isJoining = true;
      }
      try {
        if (!this.isClosed) await this.join();
        this.groupProblem = null;
      } catch (error) {
        if (this.isClosed) return;
        const { message } = error as Error;
        if (message !== this.groupProblem)
          this.logger.warn(`cannot rejoin the Connect group, retrying: ${message}`);
        this.groupProblem = message;
        await sleep(REJOIN_BACKOFF_MS);
      }
    }
  }

  private async join(): Promise<void> {
    const { assignment, memberId, generation } = await this.group.join();
    if (this.isClosed) return;
    const { workers } = assignment;
    if (workers.length !== this.assignment?.workers.length) {
      const urls = workers.map(({ url }) => url);
      this.logger.info(`the Connect workers are ${urls.join(', ')}`, { generation });
      if (new Set(urls).size < urls.length) {
        this.logger.warn(
          'several workers have the same URL and cannot forward requests: set rest.advertised.host.name',
        );
      }
    }
    this.assignment = assignment;
    this.core.onAssignment(assignment, memberId, generation);
  }

  private newParticipant(): GroupParticipant {
    const readConfigs = async (): Promise<void> => {
      await this.configStore.readToEnd();
      this.core.config.skipTo(this.configStore.position);
    };
    return {
      prepare: async () => {
        await readConfigs();
        let subscription = this.core.subscription();
        await this.until(() => {
          subscription = this.core.subscription();
          return !this.core.tasks.isStopping;
        });
        return subscription;
      },
      assign: async (members, leaderId) => {
        if (members.some(({ configPosition }) => configPosition > this.core.config.position))
          await readConfigs();
        return assignTasks(this.core.config, members, leaderId);
      },
      onLost: () => this.loseMembership(),
    };
  }

  private loseMembership(): void {
    if (this.core.membership !== null) {
      this.logger.warn(
        'this worker is no longer a member of the Connect group, and stops its tasks',
      );
    }
    this.assignment = null;
    this.core.onMembershipLost();
    this.scheduleReconcile();
  }

  private newConfigReader(): StoreReader {
    return {
      onEntry: (entry, offset) => this.onConfigEntry(entry, offset),
      onReset: () => {
        this.loseMembership();
        this.core.onTopicReset('config');
        this.group.reset();
      },
    };
  }

  private onConfigEntry(entry: LogEntry, offset: number): void {
    const record = decodeConfigRecord(entry);
    if (record === 'malformed')
      this.logger.warn(`skipped the malformed config record ${entry.key} at offset ${offset}`);
    if (typeof record === 'string') return;
    if (this.isLoaded && (record.type === 'connector' || record.type === 'restart'))
      this.effects.endQuarantine(record.connector);
    this.core.config.replay(record, offset);
    this.scheduleReconcile();
    if (record.type === 'connector' && record.config !== null) {
      if (!this.core.classOf(record.config)) void this.loadClass(classNameOf(record.config));
    }
    // As in Apache Kafka, a level applies only to the workers that are running when it is set.
    const level = record.type === 'logger' && this.isLoaded ? parseLevel(record.level) : undefined;
    if (record.type === 'logger' && level !== undefined) this.loggers.set(record.namespace, level);
  }

  private async loadClass(name: string): Promise<void> {
    // The failure is reported in the connector's status, when its task configs are computed.
    const plugin = await this.runtime.plugins.find('connector', name).catch(() => null);
    this.core.onClassLoaded(name, plugin);
    this.scheduleReconcile();
  }

  private newStatusReader(): StoreReader {
    return {
      onEntry: (entry, offset) => {
        const record = decodeStatusRecord(entry);
        if (record === null) {
          this.logger.warn(`skipped the malformed status record ${entry.key} at offset ${offset}`);
          return;
        }
        this.core.onStatusRecord(record);
        if (record.type === 'topic' && record.use === null)
          this.effects.forgetTopics(record.connector);
        this.scheduleReconcile();
      },
      onReset: () => this.core.onTopicReset('status'),
    };
  }
}
