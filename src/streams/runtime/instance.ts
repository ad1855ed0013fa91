/**
 * The main loop of an instance: it processes, commits and rebalances, one after the other.
 *
 * Fetching, restoring and heartbeats run in the background. The instance commits before every rebalance, so a task that
 * moves has no uncommitted work. After any recoverable failure, the instance discards all uncommitted work and its
 * producer, and continues from the last commit.
 */

import { messageOf } from '../../base/error-message.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Client } from '../../client/client.ts';
import { KafkaError } from '../../client/kafka-error.ts';
import { withRetries } from '../../client/retries.ts';
import { nowMs, wallMs } from '../../platform/real-time.ts';
import { sleep, yieldToEventLoop } from '../../platform/timers.ts';
import { CodecNotReadyError, StreamsError } from '../core/errors.ts';
import type { Layout } from '../core/plan/partition-counts.ts';
import { hasChangelog, type Topology } from '../core/plan/topology.ts';
import type { Engine } from '../core/stores/engine.ts';
import { CacheLimit } from './cache-limit.ts';
import { ChangelogReader } from './changelog-reader.ts';
import { ClassicMembership } from './classic-membership.ts';
import { DistinctWarnings } from './distinct-warnings.ts';
import { Health, type Phase } from './health/health.ts';
import type { FetchProgress } from './health/outage-detector.ts';
import { InputReader } from './input-reader.ts';
import type { Membership, MembershipEvents } from './membership.ts';
import { Committer, isRecoverable, transactionalIdOf } from './output/committer.ts';
import { TopicLimits } from './output/topic-limits.ts';
import type { Settings } from './settings.ts';
import { Signal, SLICE_MS } from './signal.ts';
import { StreamsMembership } from './streams-membership.ts';
import { type RunningTask, TaskSet } from './task-set.ts';
import { TopicMonitor } from './topic-monitor.ts';
import { updateLayout } from './topics.ts';

export type Counters = Record<
  'processed' | 'produced' | 'commits' | 'commitMs' | 'latencyMs' | 'rebalances' | 'recoveries',
  number
> & { readonly droppedByReason: Map<string, number> };

/** The number of records that a task processes before the next task has its turn. */
const RECORDS_PER_TASK_SLICE = 100;
/**
 * The longest time that the main loop sleeps when it has no work. It bounds how late the loop notices that
 * `maxTaskIdle` has elapsed.
 */
const IDLE_MS = 50;
const COMMIT_SPACING_MAX_MS = 2000;
const RECOVERY_BACKOFF_MS = 200;
/**
 * How often committed writes are saved to the state engine. This is less often than commits to Kafka, because a restore
 * replays the rest from the changelogs.
 */
const CHECKPOINT_INTERVAL_MS = 5000;
/**
 * How often processed repartition records are deleted and topics are checked, like Java's
 * `repartition.purge.interval.ms`.
 */
const MONITOR_INTERVAL_MS = 30_000;
const LEAVE_TIMEOUT_MS = 5000;

export class Instance {
  readonly tasks: TaskSet;
  readonly membership: Membership;
  readonly monitor: TopicMonitor;
  readonly changelogs: ChangelogReader;
  readonly counters: Counters = {
    processed: 0,
    produced: 0,
    commits: 0,
    commitMs: 0,
    rebalances: 0,
    recoveries: 0,
    latencyMs: 0,
    droppedByReason: new Map(),
  };
  readonly health: Health;
  phase: Phase = 'rebalancing';
  lastError: string | null = null;
  isPaused = false;
  /** When the last commit ended, including one that had nothing to commit, unless that was during an outage. */
  committedAtMs: number = nowMs();
  private readonly settings: Settings;
  private readonly inputs: InputReader;
  private readonly limits: TopicLimits;
  private readonly cacheLimit: CacheLimit;
  /**
   * Separate clients for processing, group membership and restore. A broker responds in order on each connection, so a
   * waiting join or fetch would delay other requests.
   */
  private readonly clients: Record<'main' | 'group' | 'restore', Client>;
  private readonly updateLayout: () => Promise<boolean>;
  private readonly newCommitter: () => Committer;
  private readonly warnings: DistinctWarnings;
  private readonly signal: Signal = new Signal();
  private committer: Committer | null = null;
  private failure: { readonly error: unknown } | null = null;
  private interrupt: (reason: unknown) => void = () => {};
  private isClosing = false;
  private isAbandoned = false;
  private isOpeningTasks = false;
  private readonly dueMs = {
    commit: 0,
    checkpoint: 0,
    monitor: 0,
    opening: 0,
    warmup: 0,
  };

  constructor(
    client: Client,
    topology: Topology,
    layout: Layout,
    settings: Settings,
    engine: Engine,
  ) {
    const admin = new Admin(client);
    const groupId = topology.applicationId;
    this.settings = settings;
    this.cacheLimit = new CacheLimit(settings.asyncStepsMs);
    this.warnings = new DistinctWarnings(settings.logger);
    this.health = new Health(this, settings);
    const written = [...topology.outputTopics, ...topology.internalTopics.map((it) => it.name)];
    const limits = new TopicLimits(admin, written, settings.compressionType);
    this.limits = limits;
    this.clients = {
      main: client,
      group: new Client(settings.client),
      restore: new Client(settings.client),
    };
    const events = {
      onProgress: this.signal.raise,
      onFailure: (error: unknown) => this.fail(error),
      onMissingTopic: (): boolean => {
        if (topology.patterns.length > 0) this.membership.member.requestRejoin();
        return topology.patterns.length > 0;
      },
      warn: this.warnings.add,
    };
    const inputs = new InputReader(client, settings.consumer, events);
    const changelogs = new ChangelogReader(this.clients.restore, settings.consumer, events);
    this.inputs = inputs;
    this.changelogs = changelogs;
    this.monitor = new TopicMonitor(admin, topology, layout, {
      warn: events.warn,
      onOutputGrown: (topic) => this.committer?.producer.setTopic(topic),
      onMatchesChanged: () => this.membership.member.requestRejoin(),
    });
    inputs.inspect = (batch) => {
      this.monitor.checkPartitioner(batch);
      limits.noteInputTime(batch.maxTimestamp);
    };
    this.tasks = new TaskSet({
      topology,
      layout,
      settings,
      admin,
      client,
      engine,
      inputs,
      changelogs,
      events,
      check: limits.check,
      drain: (running) => this.committer!.drain(running),
    });
    this.membership = newMembership(this.clients.group, topology, layout, settings, {
      localTasks: () => this.tasks.localTasks(),
      onLost: () => this.tasks.rollBack(true),
    });
    const ids = { groupId, transactionalId: transactionalIdOf(groupId, settings) };
    const { partitionCounts } = layout;
    this.updateLayout = () => updateLayout(client, admin, topology, settings, layout);
    this.newCommitter = () =>
      new Committer({ client, settings, partitionCounts, limits, counters: this.counters, ...ids });
  }

  /** Runs until `close` or a fatal error. `onJoined` is called after each rebalance. */
  async run(onJoined: () => void): Promise<void> {
    this.inputs.start();
    this.changelogs.start();
    this.health.start();
    this.dueMs.monitor = nowMs() + MONITOR_INTERVAL_MS;
    try {
      while (!this.isClosing) {
        if (this.failure !== null) throw this.failure.error;
        await this.step(onJoined).catch((error: unknown) => this.recover(error));
      }
      if (this.failure !== null) throw this.failure.error;
      await this.commitAtShutdown();
      this.phase = 'closed';
    } catch (error) {
      if (this.isAbandoned) {
        this.phase = 'closed';
        return;
      }
      this.phase = 'failed';
      this.lastError = messageOf(error);
      throw error;
    } finally {
      await this.release();
      this.health.report();
    }
  }

  close(): void {
    this.isClosing = true;
    this.interrupt(new KafkaError('the instance is closing', { retriable: true }));
    this.signal.raise();
  }

  /** Ends a shutdown that takes too long, without waiting for async calls or the cluster. */
  abandon(): void {
    this.isAbandoned = true;
    this.settings.logger.warn(
      'the shutdown timed out: the next owners of the tasks repeat the uncommitted work',
    );
    this.fail(new StreamsError('the shutdown timed out'));
    for (const client of Object.values(this.clients)) void client.close().catch(() => {});
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    this.health.report();
    this.signal.raise();
  }

  /** Resolves when a broker responds. */
  probe(): Promise<unknown> {
    const { main } = this.clients;
    return withRetries(main, () => main.fetchMetadata([]), Infinity);
  }

  fetchProgress(): FetchProgress[] {
    return [this.inputs.progress(), this.changelogs.progress()];
  }

  /** Stops the instance without a commit. */
  fail(error: unknown): void {
    this.failure ??= { error };
    this.interrupt(error);
    this.signal.raise();
  }

  private async step(onJoined: () => void): Promise<void> {
    const { member } = this.membership;
    if (this.committer === null) {
      const committer = this.newCommitter();
      await this.unlessInterrupted(this.health.outages.watch('the producer', committer.init()));
      this.committer = committer;
    }
    if (member.mustRejoin) {
      await this.rebalance();
      return onJoined();
    }
    this.phase = 'processing';
    this.tasks.replaceDamaged();
    this.tasks.runRestored();
    this.health.report();
    this.runBackgroundWork();
    const running = this.tasks.running;
    const hasMore = !this.isPaused && this.process(running);
    const isOverBudget = bufferedBytes(running) > this.settings.bufferBytes;
    if (
      isOverBudget ||
      this.areCachesFull(running) ||
      nowMs() >= this.dueMs.commit ||
      running.some(({ task }) => task.isCommitRequested)
    ) {
      // Every commit empties the caches. Writes wait until they fill half of the buffer, because larger runs need fewer merges.
      const areWritesMany = isOverBudget && 2 * cachedBytes(running) <= bufferedBytes(running);
      await this.commit(areWritesMany || nowMs() >= this.dueMs.checkpoint);
    }
    const { committer, health } = this;
    if (committer.isBlocked(running))
      await health.outages.watch('a topic lookup', committer.sendAll(running));
    if (committer.producer.isFull)
      await health.outages.watch('the producer', committer.producer.waitForBufferSpace());
    await (hasMore ? yieldToEventLoop() : this.signal.wait(this.idleMs(running)));
  }

  private idleMs(running: readonly RunningTask[]): number {
    if (this.isPaused) return IDLE_MS;
    const punctuationMs = Math.min(...running.map(({ task }) => task.wallDeadlineMs)) - wallMs();
    return Math.max(1, Math.min(IDLE_MS, this.dueMs.commit - nowMs(), punctuationMs));
  }

  /**
   * Processes records of the tasks in turn for up to `SLICE_MS`. Returns true if it stopped before the records ran
   * out.
   */
  private process(running: RunningTask[]): boolean {
    const sliceEndMs = nowMs() + SLICE_MS;
    // The task that has waited the longest goes first, so that slow callbacks starve no task.
    running.sort((a, b) => a.lastRecordAtMs - b.lastRecordAtMs);
    for (let hasProgressed = true; hasProgressed; ) {
      hasProgressed = false;
      for (const it of running) {
        const count = it.task.process(wallMs(), RECORDS_PER_TASK_SLICE);
        this.collect(it);
        if (count === 0) continue;
        hasProgressed = true;
        this.counters.processed += count;
        it.lastRecordAtMs = nowMs();
        this.inputs.notify();
        if (it.lastRecordAtMs >= sliceEndMs || this.areCachesFull(running)) return true;
      }
    }
    return false;
  }

  private areCachesFull(running: readonly RunningTask[]): boolean {
    const { bytes } = this.cacheLimit;
    return bytes < Infinity && cachedBytes(running) > bytes;
  }

  private collect(running: RunningTask): void {
    const { task, calls } = running;
    const { counters } = this;
    this.committer!.send(running);
    counters.latencyMs += task.latency.totalMs;
    task.latency.totalMs = 0;
    calls.startNew();
    if (task.dropCounts.size === 0) return;
    for (const error of task.skipped.splice(0))
      this.warnings.add(`skipped a record: ${error.message}`);
    for (const [reason, count] of task.dropCounts) {
      counters.droppedByReason.set(reason, (counters.droppedByReason.get(reason) ?? 0) + count);
    }
    task.dropCounts.clear();
    for (const [step, late] of task.lateByStep) this.health.late.add(step, late);
    task.lateByStep.clear();
  }

  /** Flushes the tasks' caches, and waits for their async calls. */
  private async flush(running: readonly RunningTask[]): Promise<void> {
    const flushedBytes = cachedBytes(running);
    const startMs = nowMs();
    // Keep the wall time fixed, or a punctuation that is more frequent than its async calls would never let this end.
    const startWallMs = wallMs();
    for (let waiting = running; waiting.length > 0; ) {
      if (this.failure !== null) throw this.failure.error;
      waiting = waiting.filter((it) => {
        const isFlushed = it.task.flush(this.isPaused ? it.task.wallMs : startWallMs);
        this.collect(it);
        return !isFlushed;
      });
      if (waiting.length > 0) await this.signal.wait(IDLE_MS);
    }
    this.cacheLimit.adapt(flushedBytes, nowMs() - startMs);
  }

  private async commit(checkpoints: boolean): Promise<void> {
    const running = this.tasks.running;
    const startMs = nowMs();
    await this.flush(running);
    const { outages } = this.health;
    const hasCommitted = await outages.watch(
      'a commit',
      this.committer!.commit(running, this.membership.member),
    );
    if (hasCommitted) {
      this.counters.commits++;
      this.counters.commitMs += nowMs() - startMs;
    }
    if (hasCommitted || outages.outage === null) this.committedAtMs = nowMs();
    for (const it of running) {
      // A rollback cannot restore a store without a changelog, so its writes are saved with every commit.
      if (checkpoints || !it.task.spec.subtopology.stores.every(hasChangelog))
        this.committer!.checkpoint(it);
    }
    if (checkpoints) {
      // Delete unused task state after ten minutes on disk (Java's `state.cleanup.delay.ms`), or one minute in memory.
      this.tasks.maintain(this.settings.stateDir === undefined ? 60_000 : 600_000);
      this.dueMs.checkpoint = nowMs() + CHECKPOINT_INTERVAL_MS;
    }
    // A commit pauses processing, so leave at least its duration, up to a limit, before the next commit.
    const spacingMs = Math.min(nowMs() - startMs, COMMIT_SPACING_MAX_MS);
    this.dueMs.commit = nowMs() + Math.max(this.settings.commitIntervalMs, spacingMs);
  }

  private async rebalance(): Promise<void> {
    this.phase = 'rebalancing';
    this.health.report();
    await this.commit(true);
    // Every instance looks at the topics before it joins, so that all of them plan the same tasks.
    if (await this.updateLayout()) this.tasks.rollBack(true);
    const assignment = await this.unlessInterrupted(this.membership.join());
    this.tasks.reassign(assignment);
    this.counters.rebalances++;
    this.dueMs.opening = 0;
    this.dueMs.warmup = nowMs() + RECOVERY_BACKOFF_MS;
    const { active, standby, warmup } = assignment;
    this.settings.logger.info(
      `rebalanced: active tasks [${active}], standby [${standby}], warm-up [${warmup}]`,
    );
  }

  private runBackgroundWork(): void {
    const { tasks, dueMs } = this;
    const { member } = this.membership;
    const warnIfRetriable = (error: unknown): void =>
      isRecoverable(error) ? this.warnings.add(`${messageOf(error)}; retrying`) : this.fail(error);
    const starting = tasks.starting;
    if (starting.length > 0 && !this.isOpeningTasks && nowMs() >= dueMs.opening) {
      this.isOpeningTasks = true;
      void this.health.outages
        .watch('an offset lookup', tasks.open(starting, member))
        .catch(warnIfRetriable)
        .finally(() => {
          this.isOpeningTasks = false;
          dueMs.opening = nowMs() + IDLE_MS;
        });
    }
    if (nowMs() >= dueMs.warmup && tasks.hasFinishedWarmup) member.requestRejoin();
    if (nowMs() >= dueMs.monitor) {
      dueMs.monitor = nowMs() + MONITOR_INTERVAL_MS;
      Promise.all([this.monitor.run(tasks.running), this.limits.refresh()]).catch(
        (error: unknown) => {
          if (error instanceof KafkaError) this.warnings.add(error.message);
          else this.fail(error);
        },
      );
    }
  }

  private async recover(error: unknown): Promise<void> {
    const isNotReady = error instanceof CodecNotReadyError;
    if (!isNotReady && !isRecoverable(error) && !this.limits.learn(error)) throw error;
    this.tasks.rollBack(false);
    // A producer that has not failed is discarded even at shutdown, or the final commit would include its records.
    if (this.isClosing && !isNotReady) return;
    this.phase = 'recovering';
    this.lastError = messageOf(error);
    this.counters.recoveries++;
    this.health.report();
    this.warnings.add(`continuing from the last commit: ${this.lastError}`);
    // Close without aborting: the next producer's `initTransactions` aborts the open transaction.
    await this.committer?.producer.close();
    this.committer = null;
    if (isNotReady) await this.loadSchema(error);
    await sleep(RECOVERY_BACKOFF_MS);
  }

  /**
   * Waits for a schema that a codec needs. The registry may be down, so the load is retried until the instance stops.
   * A stop is not an error, whereas `retryWhile` would throw the last failure.
   */
  private async loadSchema({ load }: CodecNotReadyError): Promise<void> {
    while (!this.isClosing && this.failure === null) {
      try {
        return void (await this.unlessInterrupted(Promise.resolve(load())));
      } catch (error) {
        if (!this.isClosing)
          this.warnings.add(`loading a schema failed, and is retried: ${messageOf(error)}`);
        await sleep(RECOVERY_BACKOFF_MS);
      }
    }
  }

  /**
   * Makes the final commit. A recoverable failure is only logged, because the next owner of each task repeats the
   * uncommitted work.
   */
  private async commitAtShutdown(): Promise<void> {
    if (this.committer === null) return;
    try {
      await this.commit(true);
      await this.monitor.run(this.tasks.running).catch(() => {});
    } catch (error) {
      const isNotReady = error instanceof CodecNotReadyError;
      if (!isNotReady && !isRecoverable(error) && !this.limits.learn(error)) throw error;
      this.settings.logger.warn(`the final commit failed: ${messageOf(error)}`);
    }
  }

  /**
   * Awaits `work`, but rejects as soon as the instance closes or fails. A shutdown must not wait for a join, which can
   * take the whole rebalance timeout.
   */
  private unlessInterrupted<Result>(work: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.interrupt = reject;
      work.then(resolve, reject);
      if (this.isClosing) this.close();
    });
  }

  private async release(): Promise<void> {
    try {
      this.tasks.closeAll();
    } finally {
      this.warnings.close();
      this.health.close();
      await Promise.allSettled([
        this.committer?.close(),
        this.inputs.close(),
        this.changelogs.close(),
      ]);
      await this.membership.member.close(LEAVE_TIMEOUT_MS).catch(() => {});
      await Promise.allSettled(Object.values(this.clients).map((client) => client.close()));
    }
  }
}

function newMembership(
  client: Client,
  topology: Topology,
  layout: Layout,
  settings: Settings,
  events: MembershipEvents,
): Membership {
  return settings.groupProtocol === 'streams'
    ? new StreamsMembership(client, topology, layout, settings, events)
    : new ClassicMembership(client, topology.applicationId, layout, settings, events);
}

function cachedBytes(running: readonly RunningTask[]): number {
  return running.reduce((sum, { task }) => sum + task.cachedBytes, 0);
}

function bufferedBytes(running: readonly RunningTask[]): number {
  return running.reduce((sum, { task }) => sum + task.cachedBytes + task.state.uncommittedBytes, 0);
}
