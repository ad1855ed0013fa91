/**
 * Keeps local retention from trusting metadata that another cluster may have made untrue. The owner of the tier can have
 * deleted objects that a restored copy still lists, and the copy's local segment is then the last one.
 *
 * A cluster that does not own the tier therefore keeps its local segments. Once it owns the tier, it looks for the
 * manifest of each, which a deletion removes first. A segment without one is uploaded again. This happens after every
 * startup, because a copy of a cluster that has died can become the owner without a takeover.
 */
import { objectKeyOf } from '../core/tiering/object-layout.ts';
import { type RemoteSegment, SegmentState } from '../core/tiering/segment-event.ts';
import type { ClaimContext, ClaimKeeper } from './claim-keeper.ts';
import type { ObjectCompletion } from './object-store.ts';
import type { RemoteLog } from './remote-log.ts';

export class UploadChecks {
  private readonly context: ClaimContext;
  private readonly claim: ClaimKeeper;
  private readonly queue: Set<RemoteLog> = new Set();
  /** The segments whose manifest was missing once. Their deletion may have been an event that this broker had yet to read. */
  private readonly missed: WeakSet<RemoteSegment> = new WeakSet();
  private request: {
    readonly id: number;
    readonly remote: RemoteLog;
    readonly segments: RemoteSegment[];
  } | null = null;
  private notBeforeMs = 0;

  constructor(context: ClaimContext, claim: ClaimKeeper) {
    this.context = context;
    this.claim = claim;
  }

  /** Updates `unchecked` of a log whose metadata is loaded. */
  review(remote: RemoteLog, localStartOffset: number): void {
    if (!this.claim.isOwner) {
      remote.unchecked = null;
      return;
    }
    remote.unchecked ??= [...remote.segments.all()]
      .filter((it) => it.state === SegmentState.COPY_FINISHED && it.endOffset > localStartOffset)
      .sort((a, b) => a.startOffset - b.startOffset);
    if (remote.unchecked.length > 0) this.queue.add(remote);
  }

  /** Starts the next check. A retry needs no deadline, because each poll of the claim leads to a call. */
  advance(nowMs: number): void {
    const { store, keyScheme, metadata } = this.context;
    for (const remote of this.queue) {
      if (this.request !== null || nowMs < this.notBeforeMs) return;
      this.queue.delete(remote);
      const segments = remote.unchecked ?? [];
      if (segments[0] === undefined) continue;
      // The reader marks the log as changed when it has caught up.
      if (this.missed.has(segments[0]) && !metadata.isCaughtUp(remote)) continue;
      const key = objectKeyOf(segments[0], keyScheme, 'rsm-manifest');
      this.request = { id: store.start({ kind: 'find', key }), remote, segments };
    }
  }

  /** Returns whether the completion belonged to a check. */
  onCompleted({ requestId, result }: ObjectCompletion): boolean {
    if (this.request?.id !== requestId) return false;
    const { remote, segments } = this.request;
    const { host, metadata, warnings } = this.context;
    const { nowMs, config } = host.node;
    const partition = remote.name;
    this.request = null;
    metadata.changed.add(remote);
    if (!Buffer.isBuffer(result)) {
      this.notBeforeMs = nowMs + config.long('remote.log.manager.task.retry.backoff.ms');
      warnings.warn(nowMs, 'cannot read from the remote tier', {
        partition,
        error: result.message,
      });
      return true;
    }
    const segment = segments[0]!;
    const { id, startOffset } = segment;
    // Retention may have deleted the segment since it was queued.
    const isMissing =
      result.length === 0 && remote.segments.stateOf(id) === SegmentState.COPY_FINISHED;
    if (isMissing && !this.missed.has(segment)) {
      this.missed.add(segment);
      metadata.catchUp(remote);
      return true;
    }
    segments.shift();
    if (!isMissing) return true;
    remote.segments.markLost(id);
    const message = 'a segment is missing from the remote tier, so its local copy stays';
    warnings.warn(nowMs, message, { partition, startOffset });
    return true;
  }
}
