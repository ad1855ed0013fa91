/** Performs what `core/replica/repair-table.ts` decides when a replica's role changes, and owns the parts that repair a log. */
import type { BrokerLifecycle } from '../../controller/broker-lifecycle.ts';
import { HAS, NO_PEER, PENDING } from '../../core/replica/peer-answer.ts';
import { type Action, actionFor } from '../../core/replica/repair-table.ts';
import type { Log } from '../../log/log.ts';
import type { LogManager } from '../../log/manager/log-manager.ts';
import { parseProducerSnapshot } from '../../log/producers/producer-snapshot.ts';
import { describeGaps } from '../../log/state/missing-ranges.ts';
import { producerSnapshotAt } from '../../log/state/producer-rebuild.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { PeerOutcome, PeerSender } from '../../peers/peers.ts';
import { FollowerTruncations } from '../follower-truncations.ts';
import type { LossReports } from '../loss-reports.ts';
import type { Partition } from '../partition.ts';
import type { PartitionTable } from '../partition-table.ts';
import { LostStarts, type LostStartTag } from './lost-starts.ts';
import { type RepairTag, ReplicaRepairs } from './replica-repairs.ts';

export class MissingRecords {
  readonly truncations: FollowerTruncations;
  readonly repairs: ReplicaRepairs;
  private readonly node: NodeView;
  private readonly losses: LossReports;
  private readonly lostStarts: LostStarts;

  constructor(
    node: NodeView,
    logs: LogManager,
    partitions: PartitionTable,
    lifecycle: BrokerLifecycle | null,
    peers: PeerSender<RepairTag | LostStartTag>,
    losses: LossReports,
  ) {
    this.node = node;
    this.losses = losses;
    this.truncations = new FollowerTruncations(node, logs.store);
    this.lostStarts = new LostStarts(node, losses, peers);
    this.repairs = new ReplicaRepairs(node, logs, partitions, lifecycle, peers, this.lostStarts);
  }

  onOutcome(tag: RepairTag | LostStartTag, outcome: PeerOutcome<unknown>): void {
    if (tag.kind === 'repair') this.repairs.onOutcome(tag, outcome);
    else this.lostStarts.onOutcome(tag, outcome);
  }

  /** Truncates a follower's log to its first gap. The leader must have responded, and the follower must not have fetched. */
  truncateToGap(partition: Partition, log: Log): void {
    const { topic, partitionIndex, leaderId } = partition;
    this.node.logger.warn(
      `${topic}-${partitionIndex} lacks ${describeGaps(log.missing.lost)}; copying them from broker ${leaderId}.`,
    );
    // The leader is expected to have the records after the gap. `LossReports` reports it if they do not return.
    this.truncations.truncateSync(log, log.gapStartOffset, false);
  }

  /** Must run at each change of the partition, and before the replica leads. */
  onPartitionChanged(partition: Partition, isr: readonly number[]): void {
    const { nodeId } = this.node;
    const { log, leaderId } = partition;
    if (log === null) {
      this.losses.forget(partition);
      return;
    }
    const role = leaderId === nodeId ? 'leader' : 'follower';
    const peers = partition.replicaCount === 1 ? NO_PEER : PENDING;
    const mayLackStart = log.segments.count > 1 && log.segments.first.sizeBytes === 0;
    if (mayLackStart && actionFor('lostStart', log, role, peers) === 'report')
      this.lostStarts.giveUp(partition, log, Infinity);
    if (log.isOffline || leaderId < 0) return;
    if (actionFor('gap', log, role, peers) === 'report') this.accept(partition, log);
    if (isr.includes(nodeId)) this.losses.onInSync(partition, log);
    if (actionFor('catchUp', log, role, peers) === 'mark')
      log.attempt('writing to', () => log.missing.failCatchUp());
    if (actionFor('needsCopy', log, role, peers) === 'report') this.reportUncopied(partition, log);
  }

  /** The mark stays while there are other replicas, so that this one copies the log once it follows one of them. */
  private reportUncopied(partition: Partition, log: Log): void {
    const sentence =
      `Broker ${this.node.nodeId} leads ${log.topic}-${log.partition} with a compacted log that an unclean election has ` +
      'truncated. A key whose newest record was truncated may be missing or outdated. Produce such keys again.';
    this.losses.raise(partition, 'truncated compaction', 'recordsMissing', sentence);
    if (partition.replicaCount === 1)
      log.attempt('writing to', () => log.missing.setNeedsCopy(false));
  }

  private accept(partition: Partition, log: Log): void {
    const { node } = this;
    const { topic, partitionIndex } = partition;
    const sentence =
      `Broker ${node.nodeId} leads ${topic}-${partitionIndex} without ${describeGaps(log.missing.lost)}, ` +
      'which a power loss or disk damage has removed. Consumers skip these offsets. ' +
      (partition.replicaCount > 1
        ? "Look for the records in the other replicas' logs and set-aside files, and produce them again."
        : 'Produce the records again if you need them.');
    this.losses.raise(partition, 'gap', 'recordsMissing', sentence);
    reportTransactionsAcrossGaps(this.node, this.losses, partition);
    log.acceptGaps();
  }
}

/** Returns what a follower does about a gap in its log. */
export function gapAction({ log }: Partition, isLeaderServing: boolean): Action {
  if (log === null || log.isOffline) return 'proceed';
  return actionFor('gap', log, 'follower', isLeaderServing ? HAS : PENDING);
}

/**
 * Reports the transactions that were open at an offset gap, and whose producers have written after it. If the gap held such a
 * transaction's marker, the producer's next marker decides it, and no appended marker can come before that one.
 */
function reportTransactionsAcrossGaps(
  node: NodeView,
  losses: LossReports,
  partition: Partition,
): void {
  const { topic, partitionIndex, log } = partition;
  const transactions = describeTransactionsAcrossGaps(log!, node.wallMs);
  if (transactions.length === 0) return;
  const sentence =
    `The offset gap of ${topic}-${partitionIndex} on broker ${node.nodeId} may have held the transaction marker of ` +
    `${transactions.join(', and of ')}. These records take the outcome of their producer's next marker, so they may be ` +
    'visible although aborted, or hidden although committed: see "Lost transaction markers" in docs/internals/recovery.md.';
  losses.raise(partition, 'gap', 'transactionInDoubt', sentence);
}

/** Returns texts such as "producer 7 at offsets 5 to 9". */
function describeTransactionsAcrossGaps(log: Log, wallMs: number): string[] {
  const found = new Set<string>();
  log.attempt('reading', () => {
    for (const { endOffset } of log.missing.lost) {
      for (const before of parseProducerSnapshot(producerSnapshotAt(log, endOffset, wallMs)) ??
        []) {
        const { producerId, currentTxnFirstOffset: firstOffset, lastDataOffset } = before;
        const now = log.producers.find(producerId);
        const isUnchanged =
          now?.currentTxnFirstOffset === firstOffset && now.lastDataOffset === lastDataOffset;
        if (firstOffset >= 0 && !isUnchanged)
          found.add(`producer ${producerId} at offsets ${firstOffset} to ${lastDataOffset}`);
      }
    }
  });
  return [...found];
}
