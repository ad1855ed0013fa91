/**
 * A broker process that can restore snapshots. A new broker instance, built from the snapshot, replaces the current one
 * behind the same sockets, so clients stay connected.
 */

import { periodsBefore, type SnapshotPeriod } from '../../base/data-age.ts';
import type { Broker } from '../../broker/broker.ts';
import type { StateSeenByClients } from '../../broker/core/controller/bump-after-restore.ts';
import type { LateWritesByLog } from '../../broker/log/state/skipped-time.ts';
import { BrokerProcess, type BrokerProcessOptions } from '../../broker/runtime/broker-process.ts';
import { MemoryDisk } from '../../broker/runtime/disk/memory-disk.ts';
import { MemorySnapshot, onlyLogDir } from '../snapshots/snapshot.ts';
import type { SnapshotAge } from '../snapshots/snapshot-manifest.ts';
import { type ClockFollower, followClock, untilIdle } from '../time/follow-clock.ts';
import { TestClock } from '../time/test-clock.ts';
import type { ClockTarget } from '../time/time.ts';
import { waitError } from '../wait.ts';

/**
 * How long a restore waits for in-flight requests. Requests that wait for a rebalance or for records are completed
 * immediately.
 */
const DRAIN_TIMEOUT_MS = 5000;
/** How long a restore waits for `__consumer_offsets`. It continues without the topic, which a disk fault can delay. */
const CREATE_TIMEOUT_MS = 5000;
const READY_TIMEOUT_MS = 60_000;
/** How far the broker's skipped time may lag behind a frozen clock. A recording has an entry for each update. */
const SKIP_STEP_MS = 50;
/** A duration that exceeds every session timeout. */
const LONGEST_SESSION_MS = 3600_000;

export type TestProcessOptions = BrokerProcessOptions & {
  /** The snapshot that the broker starts from. Default: an empty broker. */
  readonly from?: MemorySnapshot | undefined;
};

export class TestProcess extends BrokerProcess implements ClockFollower, ClockTarget {
  readonly clock: TestClock;
  tickCount: number;
  restoreCount: number;
  /**
   * The time ranges between taking a snapshot and restoring it. Retention does not count them towards the data's age.
   */
  standstills: readonly SnapshotPeriod[];
  /** The late writes with which the next broker instance starts. Null for those of the current one. */
  nextLateWrites: LateWritesByLog | null;
  /**
   * Holds the startup error of the broker instance that is replacing the current one, so that its failure does not end
   * the process. Null while no replacement is starting.
   */
  private trial: { error: unknown } | null;
  /** The error that ended the broker, such as a full disk. Null if it has not failed. */
  private endedBy: Error | null;
  private readonly from: MemorySnapshot | undefined;

  constructor(options: TestProcessOptions, clock: TestClock = new TestClock()) {
    super(withDiskOf(options));
    this.from = options.from;
    this.clock = clock;
    this.tickCount = 0;
    this.restoreCount = 0;
    this.standstills = options.from?.pausesUntil(clock.nowMs()) ?? [];
    this.nextLateWrites = options.from?.age.lateWrites ?? null;
    this.trial = null;
    this.endedBy = null;
    this.closed.catch((error: Error) => {
      this.endedBy = error;
    });
  }

  override async start(): Promise<void> {
    const { from } = this;
    await super.start().catch((error: unknown) => {
      throw from?.explain(error, this.config) ?? error;
    });
    if (from !== undefined) await this.forgetMembers();
  }

  /** Returns a copy of the disk as a clean shutdown would leave it. The broker keeps running. */
  snapshot(): MemorySnapshot {
    const disk = this.liveDisk();
    const logDir = onlyLogDir(this.config);
    const broker = this.broker!;
    broker.intervene({ kind: 'saveCleanly' });
    const copy = disk.fork();
    broker.intervene({ kind: 'removeCleanMarkers' });
    return new MemorySnapshot(copy, logDir, this.age());
  }

  /** Restores a snapshot without modifying it. Concurrent calls run one at a time. */
  restore(snapshot: MemorySnapshot): Promise<void> {
    return this.serialQueue.run(() => this.restoreSnapshot(snapshot));
  }

  /**
   * Simulates a power loss and a restart. Unflushed data is lost and clients must reconnect, but producers and members
   * are not reset.
   */
  cutPower(): Promise<void> {
    return this.serialQueue.run(async () => {
      const flushed = this.liveDisk().forkFlushed();
      const left = new MemorySnapshot(flushed, onlyLogDir(this.config), this.age());
      this.broker!.intervene({ kind: 'closeConnections' });
      await this.restoreSnapshot(left, true);
    });
  }

  private async restoreSnapshot(
    snapshot: MemorySnapshot,
    isPowerCut: boolean = false,
  ): Promise<void> {
    const disk = this.liveDisk();
    // An incompatible snapshot is rejected here, while the broker is still serving.
    const content = snapshot.diskFor(this.config);
    const before = this.broker!;
    const { groups } = before;
    const hasConsumers = !groups.formerMembers.isEmpty || groups.connectedMembers().length > 0;
    before.intervene({ kind: 'takeRequests', takesRequests: false });
    // Close the connections that a `silent` fault has muted, or their clients would still wait during the next test.
    before.intervene({ kind: 'closeSilent' });
    before.beginStop();
    await this.until(() => before.isDrained, DRAIN_TIMEOUT_MS);
    const present = disk.fork();
    const { standstills, lateWrites } = this;
    try {
      this.nextLateWrites = snapshot.age.lateWrites ?? {};
      this.standstills = snapshot.pausesUntil(this.wallMs());
      await this.replaceBrokerWith(content);
      await this.advanceEpochsAndIds(stateSeenByClientsOf(before));
      if (!isPowerCut) {
        this.broker!.intervene({ kind: 'forgetProducers' });
        if (hasConsumers) await this.createOffsetsTopic();
        await this.forgetMembers();
      }
    } catch (error) {
      // The broker may have been stopped in the meantime.
      this.checkServing();
      // The restore failed: roll back to the previous state. If the rollback fails too, the broker reports its own
      // error.
      this.standstills = standstills;
      this.nextLateWrites = lateWrites;
      await this.replaceBrokerWith(present).catch(() => {});
      throw error;
    } finally {
      if (!this.isStopping) {
        this.broker!.intervene({ kind: 'takeRequests', takesRequests: true });
        this.loop!.wake();
      }
    }
  }

  /**
   * Replaces the broker instance with one that starts from `content` and takes over the connections. It accepts no
   * requests yet.
   */
  private async replaceBrokerWith(content: MemoryDisk): Promise<void> {
    const disk = this.liveDisk();
    disk.takeContentOf(content);
    this.restoreCount++;
    disk.handOver(this.loop!.wake);
    const broker = this.replaceBroker();
    const trial: { error: unknown } = { error: null };
    this.trial = trial;
    await this.until(() => broker.isReady || trial.error !== null, READY_TIMEOUT_MS);
    this.trial = null;
    if (broker.isReady) return;
    throw trial.error ?? new Error('the broker did not become ready after restoring the snapshot');
  }

  /**
   * Makes this broker the coordinator of all groups, also if the snapshot is older than the first group. A heartbeat would
   * otherwise get NOT_COORDINATOR, after which KafkaJS 1 rejoins with its old member id and crashes.
   */
  private async createOffsetsTopic(): Promise<void> {
    const broker = this.broker!;
    broker.intervene({ kind: 'createOffsetsTopic' });
    await this.until(() => broker.groups.shardCount > 0, CREATE_TIMEOUT_MS);
  }

  /**
   * Expires all group members, so that connected consumers rejoin and resume at the restored offsets. The members
   * stored in the snapshot have either left since, or have consumed past those offsets.
   */
  async forgetMembers(): Promise<void> {
    const { groups } = this.broker!;
    await this.require('the groups to be loaded', () => !groups.isLoading);
    this.expireSessions(LONGEST_SESSION_MS);
    // Wait only for the session expirations. This does not run retention: expired records stay until the next retention
    // check, or until the test advances the clock.
    await untilIdle([this]);
  }

  /** Expires every member session whose timeout is shorter than `durationMs`. */
  expireSessions(durationMs: number): void {
    const broker = this.broker!;
    const atMs = broker.nowMs + durationMs;
    broker.intervene({ kind: 'expireSessions', atMs, wallMs: this.wallMs() });
    this.loop!.wake();
  }

  endStandstills(atMs: number): void {
    const standstills = periodsBefore(this.standstills, atMs);
    this.standstills = standstills;
    if (this.isAlive) this.broker!.intervene({ kind: 'standStill', standstills });
  }

  nextTick(): Promise<void> {
    return this.conditions.wait(() => true, 0);
  }

  get isAlive(): boolean {
    return this.broker !== null && !this.isStopping && this.endedBy === null;
  }

  get lateWrites(): LateWritesByLog {
    return this.nextLateWrites ?? this.broker?.logs.store.skippedTime.save() ?? {};
  }

  async followClock(timeoutMs: number): Promise<void> {
    await followClock([this], timeoutMs);
    this.checkServing();
  }

  onClockSet(sparesLogs: boolean): void {
    const broker = this.broker!;
    broker.intervene({ kind: 'skipTime', skippedMs: this.clock.skippedMs });
    broker.intervene({ kind: 'followClock', wallMs: this.wallMs(), sparesLogs });
    if (!sparesLogs) broker.intervene({ kind: 'catchUpLogs' });
    this.loop!.wake();
  }

  override wallMs(): number {
    return this.clock.nowMs();
  }

  override tick(nowMs: number, _wallMs: number): number {
    this.tickCount++;
    const { trial } = this;
    try {
      this.followFrozenClock();
      return super.tick(nowMs, this.wallMs());
    } catch (error) {
      if (trial === null) throw error;
      trial.error = error;
      this.conditions.check();
      return Infinity;
    }
  }

  /** The real time catches up with a frozen clock, so less and less of it is skipped. */
  private followFrozenClock(): void {
    const broker = this.broker!;
    const skippedMs = Math.max(0, this.clock.skippedMs);
    if (broker.logs.store.skippedTime.skippedMs - skippedMs >= SKIP_STEP_MS)
      broker.intervene({ kind: 'skipTime', skippedMs });
  }

  /**
   * Raises leader epochs and producer ids above the values that clients saw before a restore. Call it on the active
   * controller, before serving clients.
   */
  async advanceEpochsAndIds(remembered: StateSeenByClients): Promise<void> {
    const broker = this.broker!;
    broker.intervene({ kind: 'goAbove', remembered });
    const endOffset = broker.quorum.nextOffset;
    this.loop!.wake();
    const isApplied = (): boolean => broker.image.metadataOffset >= endOffset - 1;
    await this.require('the new leader epochs to be committed', isApplied);
  }

  /** Waits for a condition, and throws a `WaitError` if a broker that still runs has not met it in time. */
  private async require(wanted: string, condition: () => boolean): Promise<void> {
    await this.until(condition, READY_TIMEOUT_MS);
    if (this.isAlive && !condition())
      throw waitError(wanted, READY_TIMEOUT_MS, `broker ${this.config.nodeId} is stuck`);
  }

  /** Throws with the reason if the broker has stopped or failed. */
  checkServing(): void {
    if (this.broker === null || this.isStopping) throw new Error('the broker has stopped');
    if (this.endedBy !== null) throw new Error(failureText(this.endedBy));
  }

  /**
   * Returns the timing to store in a snapshot that is taken now: the broker's current time, and the time ranges that
   * the data has spent in earlier snapshots.
   */
  protected age(): SnapshotAge {
    const { standstills, lateWrites } = this;
    const hasLateWrites = Object.keys(lateWrites).length > 0;
    return { takenAtMs: this.wallMs(), standstills, ...(hasLateWrites && { lateWrites }) };
  }

  protected override newBroker(): Broker {
    const broker = super.newBroker();
    const { standstills, lateWrites } = this;
    this.nextLateWrites = null;
    broker.intervene({ kind: 'skipTime', skippedMs: this.clock.skippedMs, lateWrites });
    if (standstills.length > 0) broker.intervene({ kind: 'standStill', standstills });
    return broker;
  }

  private liveDisk(): MemoryDisk {
    this.checkServing();
    return this.memoryDisk();
  }

  protected memoryDisk(): MemoryDisk {
    if (this.disk instanceof MemoryDisk) return this.disk;
    const how = 'start it without dataDir, or with --memory on the command line';
    throw new Error(`snapshots and power cuts require an in-memory broker: ${how}`);
  }
}

/** Returns the options with a disk that holds the snapshot `from`, if there is one. */
function withDiskOf({ from, ...options }: TestProcessOptions): BrokerProcessOptions {
  if (from === undefined) return options;
  if (options.config.boolean('odradek.memory')) {
    return { ...options, memoryDisk: from.diskFor(options.config) };
  }
  throw new Error(
    'from cannot be combined with dataDir: a broker that starts from a snapshot runs in memory',
  );
}

/** Returns the error message for calls to a broker that has failed. */
export function failureText({ message }: Error): string {
  return `the broker has failed: ${message}`;
}

export function stateSeenByClientsOf({ image }: Broker): StateSeenByClients {
  let leaderEpoch = -1;
  for (const { partitions } of image.topicsByName.values()) {
    for (const partition of partitions) leaderEpoch = Math.max(leaderEpoch, partition.leaderEpoch);
  }
  return { leaderEpoch, nextProducerId: image.producerIds.nextProducerId };
}
