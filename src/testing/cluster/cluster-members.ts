/** Manages the brokers of a test cluster as a unit: they share one clock, and restore a snapshot together. */
import { periodsBefore, type SnapshotPeriod } from '../../base/data-age.ts';
import type { Transport } from '../../broker/connections/transport.ts';
import type { StateSeenByClients } from '../../broker/core/controller/bump-after-restore.ts';
import type { BrokerProcess, BrokerProcessOptions } from '../../broker/runtime/broker-process.ts';
import { MemoryDisk } from '../../broker/runtime/disk/memory-disk.ts';
import { SerialQueue } from '../../platform/serial-queue.ts';
import type { ClusterBroker } from '../../start/library/cluster-options.ts';
import { stateSeenByClientsOf, TestProcess } from '../control/test-process.ts';
import type { TestFaults } from '../faults/faults.ts';
import { MemorySnapshot, onlyLogDir } from '../snapshots/snapshot.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import { followClock, untilIdle } from '../time/follow-clock.ts';
import { TestClock } from '../time/test-clock.ts';
import type { ClockTarget } from '../time/time.ts';
import { type PollResult, waitFor } from '../wait.ts';
import { ClusterSnapshot, findClusterSnapshot } from './cluster-snapshot.ts';
import { hasMajority } from './majority.ts';
import { TestNetwork } from './network.ts';

/** The time that a starting cluster gets for elections, broker registration and replicas catching up. */
const RESTORE_TIMEOUT_MS = 60_000;

class MemberProcess extends TestProcess {
  private readonly network: TestNetwork;
  /** Settles when the broker serves or has failed to start. */
  private starting: Promise<void> = Promise.resolve();

  constructor(options: BrokerProcessOptions, clock: TestClock, network: TestNetwork) {
    super(options, clock);
    this.network = network;
    network.expect(this.nodeId, this.ports);
  }

  override start(): Promise<void> {
    this.starting = super.start();
    return this.starting;
  }

  /** Waits for the startup to end. Errors are ignored here, because the caller of `start` receives them. */
  async untilStarted(): Promise<void> {
    await this.starting.catch(() => {});
  }

  get nodeId(): number {
    return this.config.nodeId;
  }

  get ports(): readonly number[] {
    return this.config.listeners.map(({ port }) => port);
  }

  /** Returns a snapshot of this stopped broker's in-memory disk, which holds the data that it would restart with. */
  remains(): MemorySnapshot {
    return new MemorySnapshot(this.memoryDisk().fork(), onlyLogDir(this.config), this.age());
  }

  /**
   * Validates a snapshot without changing anything, and returns a function that replaces the disk's content with it.
   */
  prepare(snapshot: MemorySnapshot): () => void {
    const disk: MemoryDisk = this.memoryDisk();
    const content = snapshot.diskFor(this.config);
    return () => {
      disk.takeContentOf(content);
      this.nextLateWrites = snapshot.age.lateWrites ?? {};
    };
  }

  /** Frees the disk's memory, even if the test still references the cluster. */
  releaseMemory(): void {
    const { disk } = this;
    if (!(disk instanceof MemoryDisk)) return;
    disk.takeContentOf(new MemoryDisk());
    disk.handOver(() => {});
  }

  protected override newTransport(): Transport {
    return this.network.join(this.nodeId, super.newTransport());
  }
}

export class ClusterMembers implements ClockTarget {
  readonly clock: TestClock = new TestClock();
  readonly network: TestNetwork = new TestNetwork();
  private readonly faults: TestFaults;
  private readonly first: ClusterSnapshot | null;
  private readonly serialQueue: SerialQueue = new SerialQueue();
  /** The current or most recent process of each broker, by node id. */
  private readonly lives: Map<number, MemberProcess> = new Map();
  private brokers: readonly ClusterBroker[] = [];
  /**
   * The time ranges between taking a snapshot and restoring it, which do not count towards retention. Every new broker
   * process receives them.
   */
  private standstills: readonly SnapshotPeriod[] = [];
  private hasStopped: boolean = false;

  /** Creates the manager. `first` is the snapshot that the cluster starts from, or null for an empty cluster. */
  constructor(faults: TestFaults, first: ClusterSnapshot | null) {
    this.faults = faults;
    this.first = first;
    if (first !== null) this.standstills = first.firstBroker.pausesUntil(this.clock.nowMs());
  }

  newProcess(options: BrokerProcessOptions): BrokerProcess {
    this.checkNotStopped();
    const process = new MemberProcess(
      { ...options, ...this.faults.portsOf(options.config) },
      this.clock,
      this.network,
    );
    process.standstills = this.standstills;
    process.nextLateWrites = this.lives.get(process.nodeId)?.lateWrites ?? null;
    this.lives.set(process.nodeId, process);
    if (this.first !== null && this.brokers.length === 0) {
      process.prepare(this.first.of(process.nodeId))();
    }
    return process;
  }

  /**
   * Starts tracking the brokers, and waits until they have registered their addresses. Call it after the brokers have
   * started and before any client connects.
   */
  async follow(brokers: readonly ClusterBroker[]): Promise<void> {
    this.brokers = brokers;
    await this.untilOwnAddresses();
    if (this.first !== null) await this.forgetClients({ leaderEpoch: -1, nextProducerId: 0 });
  }

  /** Frees all memory after the cluster has stopped permanently. */
  releaseMemory(): void {
    this.hasStopped = true;
    for (const life of this.lives.values()) life.releaseMemory();
    this.lives.clear();
    this.network.releaseMemory();
  }

  /** Returns this object. Throws if the cluster has stopped permanently. */
  requireNotStopped(): this {
    this.checkNotStopped();
    return this;
  }

  private checkNotStopped(): void {
    if (this.hasStopped) throw new Error('the cluster has stopped');
  }

  /**
   * Waits until followers have caught up, then snapshots all brokers in one event loop turn, so that nothing is in
   * flight between them.
   */
  snapshot(): Promise<Snapshot> {
    return this.serialQueue.run(async () => {
      this.checkNotStopped();
      const running = this.running();
      if (running.length > 0) await untilIdle(running);
      const all = this.brokers.map(({ nodeId }): [number, MemorySnapshot] => {
        const life = this.lives.get(nodeId)!;
        return [nodeId, running.includes(life) ? life.snapshot() : life.remains()];
      });
      return new ClusterSnapshot(new Map(all));
    });
  }

  /**
   * Restores a snapshot and heals the network. Running brokers restart with the restored data, and stopped ones get it
   * when they start. Clients are refused until leader epochs and producer ids exceed those that clients have seen.
   */
  restore(from: Snapshot): Promise<void> {
    return this.serialQueue.run(async () => {
      const snapshot = await findClusterSnapshot(from);
      // A starting broker would wait forever for a missing majority, so check before and after waiting for it.
      this.checkMajority();
      // A network partition could also keep a broker from starting.
      this.network.heal();
      await Promise.all([...this.lives.values()].map((life) => life.untilStarted()));
      this.checkMajority();
      const serve = this.faults.refuseClients();
      await this.restoreSnapshot(snapshot).finally(serve);
    });
  }

  /** Throws if brokers are running that could not start again. With none running, a restore only replaces the data. */
  private checkMajority(): void {
    this.checkNotStopped();
    const down = this.brokers.filter(({ isRunning }) => !isRunning).map(({ nodeId }) => nodeId);
    if (down.length === this.brokers.length || hasMajority(this.brokers, (it) => it.isRunning))
      return;
    throw new Error(
      'cannot restore the snapshot without a majority of the controllers: ' +
        `restart the brokers that are down (${down.join(', ')}) first`,
    );
  }

  /** Returns the address of a running broker on the largest side of the network partition, or null if there is none. */
  preferredServer(): string | null {
    const largest = this.network.largestSide() ?? [];
    const first = this.brokers.find((it) => it.isRunning && largest.includes(it.nodeId));
    return first?.bootstrapServers ?? null;
  }

  private async restoreSnapshot(snapshot: ClusterSnapshot): Promise<void> {
    const changes = this.brokers.map(({ nodeId }) => {
      return this.lives.get(nodeId)!.prepare(snapshot.of(nodeId));
    });
    const running = this.brokers.filter(({ isRunning }) => isRunning);
    const remembered = this.remembered();
    await Promise.all(running.map((broker) => broker.kill()));
    for (const change of changes) change();
    this.faults.audit.onRewind();
    this.standstills = snapshot.firstBroker.pausesUntil(this.clock.nowMs());
    this.network.heal();
    await Promise.all(running.map((broker) => broker.restart()));
    await this.untilOwnAddresses();
    await this.forgetClients(remembered);
  }

  /**
   * Waits until all brokers have registered their own addresses. Restored metadata holds the addresses of the original
   * cluster, which may still be running, and clients must not be directed to that cluster.
   */
  private untilOwnAddresses(): Promise<void> {
    return waitFor('the brokers to register their new addresses', RESTORE_TIMEOUT_MS, async () => {
      return pollAddresses(this.running(), [...this.lives.values()]);
    });
  }

  expireSessions(durationMs: number): void {
    for (const life of this.running()) life.expireSessions(durationMs);
  }

  endStandstills(atMs: number): void {
    this.standstills = periodsBefore(this.standstills, atMs);
    for (const life of this.lives.values()) life.endStandstills(atMs);
  }

  async followClock(timeoutMs: number): Promise<void> {
    const running = this.running();
    const findDownIds = (): number[] =>
      this.brokers.flatMap(({ nodeId, isRunning }) => (isRunning ? [] : [nodeId]));
    if (running.length > 0) await followClock(running, timeoutMs, findDownIds);
  }

  /**
   * Returns the running brokers. A process that has only just been asked to start has no broker yet, and is omitted.
   */
  running(): readonly MemberProcess[] {
    return this.brokers.flatMap(({ nodeId, isRunning }) => {
      const life = this.lives.get(nodeId)!;
      return isRunning && life.broker !== null ? [life] : [];
    });
  }

  private remembered(): StateSeenByClients {
    const all = this.running().map((life) => stateSeenByClientsOf(life.broker!));
    return {
      leaderEpoch: Math.max(-1, ...all.map(({ leaderEpoch }) => leaderEpoch)),
      nextProducerId: Math.max(0, ...all.map(({ nextProducerId }) => nextProducerId)),
    };
  }

  /**
   * Makes connected clients start over after a restore: raises leader epochs and producer ids above those in
   * `remembered`, and discards producer state and group members. It runs before any client is served.
   */
  private async forgetClients(remembered: StateSeenByClients): Promise<void> {
    const running = this.running();
    if (running.length === 0) return;
    const controller = await waitFor('an active controller', RESTORE_TIMEOUT_MS, async () => {
      const found = running.find(({ broker }) => broker!.controller.isActive);
      return found === undefined ? { instead: 'no controller is active' } : { found };
    });
    await controller.advanceEpochsAndIds(remembered);
    await waitFor('all replicas to be in sync', RESTORE_TIMEOUT_MS, async () =>
      pollInSync(running),
    );
    for (const life of running) {
      life.broker!.intervene({ kind: 'forgetProducers' });
      await life.forgetMembers();
    }
  }
}

/**
 * Polls once whether every running broker's metadata has the current ports of the other brokers. Fenced brokers are
 * skipped, because clients never see them.
 */
function pollAddresses(
  running: readonly MemberProcess[],
  all: readonly MemberProcess[],
): PollResult<void> {
  for (const { nodeId, broker } of running) {
    for (const other of all) {
      const registered = broker!.image.brokers.get(other.nodeId);
      if (registered === undefined || registered.fenced) continue;
      const current = other.config.advertisedListeners.map(({ port }) => port);
      const old = registered.endPoints.find(({ port }) => !current.includes(port));
      if (old === undefined) continue;
      return {
        instead: `broker ${nodeId} still has the old port ${old.port} for broker ${other.nodeId}`,
      };
    }
  }
  return { found: undefined };
}

/** Checks that all brokers have the same metadata offset, and that every replica on a running broker is in the ISR. */
function pollInSync(running: readonly MemberProcess[]): PollResult<void> {
  const nodeIds = running.map(({ nodeId }) => nodeId);
  const images = running.map(({ broker }) => broker!.image);
  const offsets = images.map(({ metadataOffset }) => metadataOffset);
  if (new Set(offsets).size > 1) {
    return { instead: `the brokers are at metadata offsets ${offsets.join(', ')}` };
  }
  for (const { name, partitions } of images[0]!.topicsByName.values()) {
    for (const [index, { replicas, isr, leader }] of partitions.entries()) {
      const missing = replicas.filter((it) => nodeIds.includes(it) && !isr.includes(it));
      // A partition whose replicas are all down cannot get a leader.
      if (!replicas.some((it) => nodeIds.includes(it))) continue;
      if (leader >= 0 && missing.length === 0) continue;
      return { instead: `${name}-${index} has leader ${leader} and ISR [${isr.join(', ')}]` };
    }
  }
  return { found: undefined };
}
