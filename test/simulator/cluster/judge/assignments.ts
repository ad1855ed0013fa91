/** The nodes that are the replicas of one partition, and those that a reassignment may leave. */
import type { Copy } from './disks.ts';

export class Assignments {
  /** The replicas in the committed metadata. Null until the partition exists. */
  private nodeIds: readonly number[] | null = null;
  private isMoving = false;
  /** The replicas before and after each reassignment that a client has asked for. */
  private readonly requested: (readonly number[])[] = [];
  /** When each node last ceased to be a replica. */
  private readonly removedAtMs: Map<number, number> = new Map();

  get hasRemovedReplica(): boolean {
    return this.removedAtMs.size > 0;
  }

  onRequested(from: readonly number[], to: readonly number[]): void {
    this.requested.push(from, to);
  }

  /** `isMoving` says that the partition has more replicas than it will keep. */
  onCommitted(nodeIds: readonly number[], isMoving: boolean, nowMs: number): void {
    for (const id of this.nodeIds ?? []) if (!nodeIds.includes(id)) this.removedAtMs.set(id, nowMs);
    this.nodeIds = nodeIds;
    this.isMoving = isMoving;
  }

  isReplica(nodeId: number): boolean {
    return this.nodeIds?.includes(nodeId) ?? true;
  }

  isReplicaSince(nodeId: number, sinceMs: number): boolean {
    return this.isReplica(nodeId) && (this.removedAtMs.get(nodeId) ?? -Infinity) < sinceMs;
  }

  /**
   * Groups the copies by the sets of replicas that may remain. That is one set, except during a reassignment: its
   * completion or cancellation may be on its way when a fault strikes.
   */
  replicaSets(copies: readonly Copy[]): (readonly Copy[])[] {
    const current = copies.filter(({ nodeId }) => this.isReplica(nodeId));
    const outcomes = this.requested
      .filter((ids) => this.isMoving && ids.every((id) => this.isReplica(id)))
      .map((ids) => current.filter(({ nodeId }) => ids.includes(nodeId)));
    return [current, ...outcomes];
  }
}
