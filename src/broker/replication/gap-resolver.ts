/**
 * Resolves the offset gaps that log recovery has found, once the replica's role is known. A follower truncates to its
 * first gap and copies the rest from the leader. A leader keeps what it has and reports the loss. While the partition has
 * no leader, the log stays as it is, because it may be the best copy.
 */
import { acceptGaps, describeGaps } from '../log/offset-gaps.ts';
import type { NodeView } from '../node/node-view.ts';
import type { FollowerTruncations } from './follower-truncations.ts';
import type { Partition } from './partition.ts';

/** How long a loss is reported. Nothing repairs it, so only time can end the finding. */
const REPORT_MS = 24 * 3600 * 1000;

export class GapResolver {
  private readonly node: NodeView;
  private readonly truncations: FollowerTruncations;
  private readonly reportedUntilMs: Map<Partition, number> = new Map();

  constructor(node: NodeView, truncations: FollowerTruncations) {
    this.node = node;
    this.truncations = truncations;
  }

  /** Must run before the replica leads or fetches. */
  resolve(partition: Partition): void {
    const { node } = this;
    const { log, leaderId, topic } = partition;
    if (log === null || log.isOffline || log.gapStartOffset < 0 || leaderId < 0) return;
    const name = `${topic}-${partition.partitionIndex}`;
    const missing = describeGaps(log.gaps);
    if (leaderId !== node.nodeId) {
      node.logger.warn(`${name} lacks ${missing}; copying them from broker ${leaderId}.`);
      // The leader is expected to have the records after the gap, so setting them aside raises no finding.
      this.truncations.truncateSync(log, log.gapStartOffset, false);
      return;
    }
    const sentence =
      `Broker ${node.nodeId} leads ${name} without ${missing}, which a power loss or disk damage has removed. ` +
      'Consumers skip these offsets. Produce the records again if you need them.';
    node.findings.raise(
      subjectOf(partition),
      { cause: 'recordsMissing', sentence, topic },
      'error',
    );
    this.reportedUntilMs.set(partition, node.nowMs + REPORT_MS);
    acceptGaps(log);
  }

  /** Clears the findings that have expired, or whose replica was deleted. */
  clearOutdated(): void {
    if (this.reportedUntilMs.size === 0) return;
    for (const [partition, untilMs] of this.reportedUntilMs) {
      if (this.node.nowMs < untilMs && partition.log !== null) continue;
      this.reportedUntilMs.delete(partition);
      this.node.findings.clear(subjectOf(partition), 'recordsMissing');
    }
  }
}

function subjectOf({ topic, partitionIndex }: Partition): string {
  return `gap in ${topic}-${partitionIndex}`;
}
