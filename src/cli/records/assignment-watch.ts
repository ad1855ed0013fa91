import { UserError } from '../../base/user-error.ts';

const NOTE_AFTER_MS = 10_000;
const END_AFTER_MS = 60_000;

/**
 * Detects a share group member that receives no partitions. Every member of a share group should get some (KIP-932), so
 * this indicates a cluster problem that no broker response reports.
 */
export class AssignmentWatch {
  private readonly groupId: string;
  /** Whether the command exits on its own. If false, it runs until it is interrupted. */
  private readonly endsByItself: boolean;
  private unassignedSinceMs: number | null;
  private hasWarned: boolean;

  constructor(groupId: string, endsByItself: boolean) {
    this.groupId = groupId;
    this.endsByItself = endsByItself;
    this.unassignedSinceMs = null;
    this.hasWarned = false;
  }

  /**
   * Tracks how long the member has had no partitions. Returns a warning, only once, when that has lasted 10 s, and
   * otherwise null. Throws a `UserError` after 60 s, unless the command is meant to run until it is interrupted.
   */
  update(isAssigned: boolean, nowMs: number): string | null {
    if (isAssigned) {
      this.unassignedSinceMs = null;
      return null;
    }
    this.unassignedSinceMs ??= nowMs;
    const waitedMs = nowMs - this.unassignedSinceMs;
    const reason =
      `group ${this.groupId} has assigned no partitions: the share state topic may be missing because ` +
      'share.coordinator.state.topic.replication.factor exceeds the number of brokers';
    if (this.endsByItself && waitedMs >= END_AFTER_MS) throw new UserError(reason);
    if (this.hasWarned || waitedMs < NOTE_AFTER_MS) return null;
    this.hasWarned = true;
    return `${reason}: waiting`;
  }
}
