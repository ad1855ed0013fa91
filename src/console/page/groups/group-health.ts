/** Decides whether a group is stuck although Kafka reports it as `Stable`, which only means that it is not rebalancing. */
import type { Cause, Explanation } from '../../../broker/core/why/explanation.ts';
import { formatDuration } from '../format.ts';

/** Causes that the group's state already shows, or that do not block it. */
const HARMLESS: readonly Cause[] = ['noMembers', 'rebalance', 'noPartitionLeft'];
/** How long a group may have lag without committing. It is twice the default commit interval of Kafka Streams. */
const UNCOMMITTED_MS_MAX = 60_000;
const GROUPS_MAX = 100_000;

/** Returns the broker's first reason why the group is blocked, or null if it has none. */
export function blockingReason(explanation: Explanation | undefined): string | null {
  return explanation?.reasons.find(({ cause }) => !HARMLESS.includes(cause))?.sentence ?? null;
}

/**
 * Detects groups whose committed offsets stand still although they have lag. A broker can explain only the groups that
 * it coordinates, and this also works for the others.
 */
export class CommitWatch {
  private readonly lastByGroup: Map<string, { readonly sum: number; readonly sinceMs: number }> =
    new Map();

  /** Records the sum of a group's committed offsets. Returns a description of its stall, or null if there is none. */
  note(groupId: string, sum: number, isExpectedToCommit: boolean, nowMs: number): string | null {
    const last = this.lastByGroup.get(groupId);
    if (!isExpectedToCommit) this.lastByGroup.delete(groupId);
    else if (last?.sum !== sum) {
      if (this.lastByGroup.size >= GROUPS_MAX) this.lastByGroup.clear();
      this.lastByGroup.set(groupId, { sum, sinceMs: nowMs });
    } else if (nowMs - last.sinceMs >= UNCOMMITTED_MS_MAX) {
      return `${groupId} has lag, but has committed no offsets for ${formatDuration(nowMs - last.sinceMs)}`;
    }
    return null;
  }
}
