/**
 * Resolves the offset gaps that log recovery has found, once the replica's role is known. A follower truncates to its
 * first gap and copies the rest from the leader. A leader keeps what it has and reports the loss. Until a leader has
 * responded, the log stays as it is, because it may be the best copy: after a power loss of all nodes, the metadata still
 * names a leader that is down.
 */
import type { Log } from '../../log/log.ts';
import { parseProducerSnapshot } from '../../log/producers/producer-snapshot.ts';
import { firstStoredOffset } from '../../log/soundness/lost-start.ts';
import { acceptGaps, describeGaps } from '../../log/state/offset-gaps.ts';
import { producerSnapshotAt } from '../../log/state/producer-rebuild.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { FollowerTruncations } from '../follower-truncations.ts';
import type { LossReports } from '../loss-reports.ts';
import type { Partition } from '../partition.ts';

/** The last record that a follower truncated to repair a gap. */
type LastTruncated = { readonly offset: number; readonly leaderEpoch: number };

export class GapResolver {
  private readonly node: NodeView;
  private readonly truncations: FollowerTruncations;
  private readonly losses: LossReports;
  private readonly repairs: WeakMap<Partition, LastTruncated> = new WeakMap();

  constructor(node: NodeView, truncations: FollowerTruncations, losses: LossReports) {
    this.node = node;
    this.truncations = truncations;
    this.losses = losses;
  }

  /** Truncates a follower's log to its first gap. The leader must have responded, and the follower must not have fetched. */
  repair(partition: Partition, log: Log): void {
    const { topic, partitionIndex, leaderId } = partition;
    this.node.logger.warn(
      `${topic}-${partitionIndex} lacks ${describeGaps(log.gaps)}; copying them from broker ${leaderId}.`,
    );
    const offset = log.logEndOffset - 1;
    this.repairs.set(partition, { offset, leaderEpoch: log.epochForOffset(offset) });
    // The leader is expected to have the records after the gap. `checkRepair` reports it if they do not return.
    this.truncations.truncateSync(log, log.gapStartOffset, false);
  }

  /** Must run at each change of the partition, and before the replica leads. */
  onPartitionChanged(partition: Partition, isr: readonly number[]): void {
    const { nodeId } = this.node;
    const { log, leaderId } = partition;
    if (log === null) this.repairs.delete(partition);
    else if (
      partition.replicaCount === 1 &&
      log.segments.count > 1 &&
      log.segments.first.sizeBytes === 0
    )
      this.acceptLostStart(partition, log, Infinity);
    if (log === null || log.isOffline || leaderId < 0) return;
    if (log.gapStartOffset < 0) {
      if (isr.includes(nodeId)) this.checkRepair(partition, log);
    } else if (leaderId === nodeId) {
      this.accept(partition, log);
    }
  }

  /** Moves the log start offset past removed segments, but not past the first offset that another replica stores. */
  acceptLostStart(partition: Partition, log: Log, peersStartOffset: number): void {
    if (log.config.remoteStorageEnable) return;
    const end = Math.min(firstStoredOffset(log), peersStartOffset);
    if (end <= log.logStartOffset) return;
    const from = log.logStartOffset;
    if (end > log.segments.active.baseOffset) log.roll(this.node.wallMs);
    log.moveLogStartOffset(end);
    const sentence =
      `Broker ${this.node.nodeId} has lost offsets ${from} to ${end - 1} of ${log.topic}-${log.partition}: their segment ` +
      `files in ${log.directory} were removed or emptied, and no other replica has the records. The log now starts at ` +
      `offset ${end}. To free space, lower retention.ms or retention.bytes instead.`;
    this.losses.raise(partition, `lost start at ${from}`, 'recordsMissing', sentence);
  }

  private accept(partition: Partition, log: Log): void {
    const { node } = this;
    const { topic, partitionIndex } = partition;
    const sentence =
      `Broker ${node.nodeId} leads ${topic}-${partitionIndex} without ${describeGaps(log.gaps)}, ` +
      'which a power loss or disk damage has removed. Consumers skip these offsets. ' +
      (partition.replicaCount > 1
        ? "Look for the records in the other replicas' logs and set-aside files, and produce them again."
        : 'Produce the records again if you need them.');
    this.losses.raise(partition, 'gap', 'recordsMissing', sentence);
    reportTransactionsAcrossGaps(this.node, this.losses, partition);
    acceptGaps(log);
  }

  /** Reports truncated records that have not returned. An ISR member has all of the leader's records of earlier epochs. */
  private checkRepair(partition: Partition, log: Log): void {
    const last = this.repairs.get(partition);
    if (last === undefined) return;
    this.repairs.delete(partition);
    const { offset, leaderEpoch } = last;
    if (leaderEpoch === partition.leaderEpoch || offset < log.logStartOffset) return;
    if (offset < log.logEndOffset && log.epochForOffset(offset) === leaderEpoch) return;
    const { node } = this;
    const { topic, partitionIndex } = partition;
    const sentence =
      `Broker ${node.nodeId} had records of ${topic}-${partitionIndex} after an offset gap, up to offset ${offset}, ` +
      'that the leader does not have. They may have been acknowledged: read the *.unconfirmed.log files of the ' +
      `partition in ${log.logDirectory.path} with odradek dump-log.`;
    this.losses.raise(partition, 'gap', 'recordsSetAside', sentence);
  }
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
    'visible although aborted, or hidden although committed: see docs/operating/lost-markers.md.';
  losses.raise(partition, 'gap', 'transactionInDoubt', sentence);
}

/** Returns texts such as "producer 7 at offsets 5 to 9". */
function describeTransactionsAcrossGaps(log: Log, wallMs: number): string[] {
  const found = new Set<string>();
  log.store.attempt(log.logDirectory, `reading ${log.directory}`, () => {
    for (const { endOffset } of log.gaps) {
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
