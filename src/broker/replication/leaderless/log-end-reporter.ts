/**
 * Tracks the leaderless partitions that have a replica on this broker. It reports where their logs end, so that the
 * controller can elect the most complete one (`core/controller/partitions/unclean-recovery.ts`), and logs why they stay
 * offline.
 */
import type { LogEndReport } from '../../../protocol/log-end-reports.ts';
import type { BrokerLifecycle } from '../../controller/broker-lifecycle.ts';
import { isActive } from '../../core/controller/brokers/broker-state.ts';
import type { IntactReplicas } from '../../core/controller/partitions/intact-replicas.ts';
import { reportsLogEnds } from '../../core/controller/partitions/log-ends.ts';
import type { MetadataDeltaView } from '../../core/metadata/delta.ts';
import { MetadataVersion } from '../../core/metadata/features.ts';
import {
  DIRECTORY_UNASSIGNED,
  metadataVersionOf,
  NO_LEADER,
  type PartitionImage,
} from '../../core/metadata/image.ts';
import { formatCount, formatPartition } from '../../core/why/formatting.ts';
import { noLeaderText } from '../../core/why/no-leader.ts';
import type { Log } from '../../log/log.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { PeerOutcome, PeerSender } from '../../peers/peers.ts';
import type { LossReports } from '../loss-reports.ts';
import type { Partition } from '../partition.ts';
import type { PartitionTable } from '../partition-table.ts';
import { electionFacts } from './election-facts.ts';
import { LogEndProbe, type LogEndProbeTag } from './log-end-probe.ts';

/** A partition that gets a leader within this time, as during an ordinary restart, is not logged. */
const WARNING_DELAY_MS = 3000;

export class LogEndReporter {
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly lifecycle: BrokerLifecycle | null;
  private readonly peers: PeerSender<LogEndProbeTag>;
  private readonly intact: IntactReplicas;
  private readonly losses: LossReports;
  private readonly leaderless: Map<Partition, PartitionImage> = new Map();
  /** The probes of the brokers that send no reports, by broker id. */
  private readonly probes: Map<number, LogEndProbe> = new Map();
  private warnAtMs = Infinity;
  private warnings: ReadonlySet<string> = new Set();

  constructor(
    node: NodeView,
    partitions: PartitionTable,
    lifecycle: BrokerLifecycle | null,
    peers: PeerSender<LogEndProbeTag>,
    intact: IntactReplicas,
    losses: LossReports,
  ) {
    this.node = node;
    this.partitions = partitions;
    this.lifecycle = lifecycle;
    this.peers = peers;
    this.intact = intact;
    this.losses = losses;
  }

  /** Finds the leaderless partitions at startup, once their logs are open. */
  loadAll(): void {
    // A kill removes no record, so one incomplete log casts doubt on all.
    if (this.losses.hasSuspected) this.intact.clear();
    for (const partition of this.partitions.values()) this.track(partition);
    if (this.leaderless.size > 0) this.onChanged();
  }

  /** Call this method after the replicas have taken their new roles. */
  applyDelta({ changedPartitions, changedBrokers, deletedTopics }: MetadataDeltaView): void {
    let hasChanged = false;
    for (const { topicId, partitionIndex } of changedPartitions) {
      const partition = this.partitions.findById(topicId, partitionIndex);
      if (partition !== undefined && this.track(partition)) hasChanged = true;
    }
    if (this.leaderless.size > 0 && changedBrokers.length + deletedTopics.length > 0) {
      for (const partition of this.leaderless.keys()) this.track(partition);
      hasChanged = true;
    }
    if (hasChanged) this.onChanged();
  }

  onOutcome({ probe }: LogEndProbeTag, outcome: PeerOutcome<unknown>): void {
    if (this.probes.get(probe.brokerId) === probe && probe.onOutcome(outcome)) this.report();
  }

  nextDeadlineMs(): number {
    let deadlineMs = this.warnAtMs;
    for (const { retryAtMs } of this.probes.values()) deadlineMs = Math.min(deadlineMs, retryAtMs);
    return deadlineMs;
  }

  onDeadlines(nowMs: number): void {
    for (const probe of this.probes.values()) if (probe.retryAtMs <= nowMs) probe.send();
    if (this.warnAtMs <= nowMs) this.warn();
  }

  /** Returns whether the partition is or was leaderless. */
  private track(partition: Partition): boolean {
    const { topicId, partitionIndex, hasReplicaHere } = partition;
    const image = this.node.image.topicsById.get(topicId)?.partitions[partitionIndex];
    if (image?.leader !== NO_LEADER || !hasReplicaHere) return this.leaderless.delete(partition);
    this.leaderless.set(partition, image);
    return true;
  }

  private onChanged(): void {
    const { image, nodeId, nowMs } = this.node;
    const isOffline = this.leaderless.size > 0 && isActive(image, nodeId);
    this.warnAtMs = isOffline ? Math.min(this.warnAtMs, nowMs + WARNING_DELAY_MS) : Infinity;
    this.probes.clear();
    if (isOffline) {
      this.startProbes();
      this.report();
    } else {
      this.warnings = new Set();
      this.lifecycle?.reportLogEnds([]);
    }
  }

  private startProbes(): void {
    const { node, probes } = this;
    for (const [partition, { replicas }] of this.leaderless) {
      for (const brokerId of replicas) {
        if (brokerId === node.nodeId) continue;
        if (!isActive(node.image, brokerId) || reportsLogEnds(node.image, brokerId)) continue;
        if (!probes.has(brokerId))
          probes.set(brokerId, new LogEndProbe(node, this.peers, brokerId));
        probes.get(brokerId)!.add(partition);
      }
    }
    for (const probe of probes.values()) probe.send();
  }

  private report(): void {
    const reports = [...this.probes.values()].flatMap((it) => it.reports);
    for (const [partition, state] of this.leaderless) {
      const { log } = partition;
      if (log === null || log.isOffline) continue;
      const condition = this.conditionOf(partition, state, log);
      reports.push({ condition, ...reportOf(this.node, partition, log) });
    }
    this.lifecycle?.reportLogEnds(reports);
  }

  private conditionOf(
    partition: Partition,
    state: PartitionImage,
    log: Log,
  ): LogEndReport['condition'] {
    if (this.losses.isRecreated(partition)) return 'recreated';
    const { image, nodeId } = this.node;
    const assigned = state.directories[state.replicas.indexOf(nodeId)];
    const isInPlace =
      assigned === log.logDirectory.directoryId ||
      assigned === DIRECTORY_UNASSIGNED ||
      metadataVersionOf(image) < MetadataVersion.DIRECTORY_ASSIGNMENT;
    const isIntact = this.intact.has(partition.topicId, partition.partitionIndex);
    return isIntact && isInPlace && log.damage.length === 0 ? 'intact' : undefined;
  }

  /** Logs each new reason once, for all partitions that share it. */
  private warn(): void {
    const { image, logger } = this.node;
    const byReason = new Map<string, Partition[]>();
    for (const [partition, state] of this.leaderless) {
      const reason = noLeaderText(electionFacts(image, state));
      if (!byReason.has(reason)) byReason.set(reason, []);
      byReason.get(reason)!.push(partition);
    }
    for (const [reason, [first, ...others]] of byReason) {
      if (this.warnings.has(reason)) continue;
      const more =
        others.length > 0 ? `, like ${formatCount(others.length, 'other partition')},` : '';
      logger.warn(`${formatPartition(first!.topic, first!.partitionIndex)}${more} ${reason}`);
    }
    this.warnings = new Set(byReason.keys());
    this.warnAtMs = Infinity;
  }
}

function reportOf(node: NodeView, partition: Partition, log: Log): LogEndReport {
  const { logEndOffset, gapStartOffset, epochs } = log;
  const endOffset = gapStartOffset < 0 ? logEndOffset : gapStartOffset;
  const highWatermark = Math.min(log.highWatermark, endOffset);
  const committedEpoch = epochs.epochForOffset(highWatermark - 1);
  return {
    topicId: partition.topicId,
    partitionIndex: partition.partitionIndex,
    leaderEpoch: partition.leaderEpoch,
    brokerId: node.nodeId,
    brokerEpoch: node.brokerEpoch,
    endOffset,
    lastEpoch: epochs.epochForOffset(endOffset - 1),
    logEndOffset,
    highWatermark,
    recentEpochs: epochs
      .list()
      .filter((it) => it.leaderEpoch >= committedEpoch && it.startOffset < endOffset),
  };
}
