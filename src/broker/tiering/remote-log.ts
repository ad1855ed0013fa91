/** One partition's part of the remote tier, as this broker knows it. */

import type { TieredLogView } from '../core/tiering/remote-retention.ts';
import { RemoteSegments } from '../core/tiering/remote-segments.ts';
import type { RemoteSegment, TopicIdPartition } from '../core/tiering/segment-event.ts';
import type { Log } from '../log/log.ts';
import type { Partition } from '../replication/partition.ts';

export class RemoteLog {
  readonly owner: TopicIdPartition;
  segments: RemoteSegments = new RemoteSegments();
  /** The partition of the metadata topic that has this log's events, or -1 until that topic exists. */
  metadataPartition = -1;
  /** The partition, while it is tiered and has a replica on this broker. */
  partition: Partition | null = null;
  /**
   * Set while this broker deletes all segments whose upload began by this wall-clock time, because the topic was deleted
   * or is no longer tiered. A later segment shows that tiering was turned on again.
   */
  purgesUpToMs: number | null = null;
  /** The monotonic time since which the image has no use for the segments, or null. */
  unwantedSinceMs: number | null = null;
  /** The segments whose objects `UploadChecks` has yet to find, oldest first. Null unless the cluster owns the tier. */
  unchecked: RemoteSegment[] | null = null;

  constructor(owner: TopicIdPartition) {
    this.owner = owner;
  }

  get isPurging(): boolean {
    return this.purgesUpToMs !== null;
  }

  get name(): string {
    return `${this.owner.name}-${this.owner.partition}`;
  }

  /** The local log of the tiered replica, or null if there is none or it is offline. */
  get log(): Log | null {
    const log = this.partition?.log ?? null;
    return log === null || log.isOffline ? null : log;
  }
}

export function viewOf(log: Log): TieredLogView {
  return {
    epochs: log.epochs.list(),
    startOffset: log.logStartOffset,
    localStartOffset: log.localLogStartOffset,
    endOffset: log.logEndOffset,
  };
}
