/**
 * The remote segments of one partition, as replayed from the metadata topic (Kafka's RemoteLogMetadataCache). Every
 * broker applies the same events in the same order, and ignores those that would move a segment to an earlier state.
 * Retried events, and late ones of a former leader, are therefore harmless.
 *
 * Invariant: `readable` has exactly the segments in COPY_FINISHED, ordered by start offset.
 */
import { assert } from '../../../base/assert.ts';
import { partitionPoint } from '../../../base/collections/binary-search.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { epochAt, type Lineage, sharedEndOffset } from './lineage.ts';
import { type RemoteSegment, type SegmentEvent, SegmentState } from './segment-event.ts';

/** A readable segment, with the offset before which its records belong to the log. */
export type SharedSegment = { readonly segment: RemoteSegment; readonly endOffset: number };

export class RemoteSegments {
  /** The highest end offset of a readable segment that a leader has deleted, which it does only below its log start. */
  deletedEndOffset = 0;
  /** The total size of the readable segments, including those that overlap. */
  readableBytes = 0;
  private readonly byId: Map<Uuid, RemoteSegment> = new Map();
  private readonly readable: RemoteSegment[] = [];
  /** The most offsets that one segment has had. It bounds the search for the segments that contain an offset. */
  private spanMax = 0;
  private lostIds: Set<Uuid> | null = null;

  /** The number of segments whose deletion has not finished. */
  get count(): number {
    return this.byId.size;
  }

  get newest(): RemoteSegment | undefined {
    return this.readable.at(-1);
  }

  all(): IterableIterator<RemoteSegment> {
    return this.byId.values();
  }

  stateOf(id: Uuid): SegmentState | undefined {
    return this.byId.get(id)?.state;
  }

  apply(event: SegmentEvent): void {
    const before = this.byId.get(event.id);
    if (event.state === SegmentState.COPY_STARTED) {
      if (before === undefined) this.byId.set(event.id, event);
      return;
    }
    if (before === undefined || event.state <= before.state) return;
    if (event.state === SegmentState.DELETE_FINISHED) {
      if (before.state === SegmentState.DELETE_STARTED) this.byId.delete(event.id);
      return;
    }
    const after = { ...before, state: event.state, customMetadata: event.customMetadata };
    this.byId.set(event.id, after);
    const at = this.indexAfter(after.startOffset);
    if (after.state === SegmentState.COPY_FINISHED) {
      this.readable.splice(at, 0, after);
      this.readableBytes += after.sizeBytes;
      this.spanMax = Math.max(this.spanMax, after.endOffset - after.startOffset);
    } else if (before.state === SegmentState.COPY_FINISHED) {
      const index = this.readable.lastIndexOf(before, at - 1);
      assert(index >= 0, 'a segment in COPY_FINISHED must be readable');
      this.readable.splice(index, 1);
      this.readableBytes -= before.sizeBytes;
      this.deletedEndOffset = Math.max(this.deletedEndOffset, before.endOffset);
    }
  }

  /** Notes that a readable segment has no objects. It then holds no offset, and its records count as not uploaded. */
  markLost(id: Uuid): void {
    this.lostIds ??= new Set();
    this.lostIds.add(id);
  }

  /**
   * Returns the last segment of the tier's latest history, if that goes beyond a log with this end offset and last
   * leader epoch. A log with a later epoch has left that history in an unclean election.
   */
  findContinuation(endOffset: number, leaderEpoch: number): RemoteSegment | undefined {
    let last: RemoteSegment | undefined;
    let lastEpoch = leaderEpoch;
    for (const segment of this.readable) {
      const epoch = segment.epochs.at(-1)!.leaderEpoch;
      if ((epoch - lastEpoch || segment.endOffset - (last?.endOffset ?? 0)) < 0) continue;
      last = segment;
      lastEpoch = epoch;
    }
    return last !== undefined && last.endOffset > endOffset ? last : undefined;
  }

  /** Returns whether the segment has reached or passed the event's state, so that its writer may continue. */
  hasReached({ id, state }: SegmentEvent): boolean {
    const current = this.stateOf(id);
    return current === undefined ? state !== SegmentState.COPY_STARTED : current >= state;
  }

  /** Returns the segment that has the log's record at `offset`, and the most records after it. */
  find(offset: number, lineage: Lineage): SharedSegment | undefined {
    let best: SharedSegment | undefined;
    for (const segment of this.containing(offset)) {
      const endOffset = sharedEndOffset(segment, lineage);
      if (endOffset > (best?.endOffset ?? offset)) best = { segment, endOffset };
    }
    return best;
  }

  /**
   * Returns a segment whose record at `offset` has this leader epoch. Its later records may be lost to an unclean election, so
   * each `attempt` gets another segment: first one without later records, and then the latest history.
   */
  findByEpoch(offset: number, leaderEpoch: number, attempt: number): RemoteSegment | undefined {
    const rankOf = ({ endOffset, epochs }: RemoteSegment): number =>
      endOffset === offset + 1 ? Number.MAX_SAFE_INTEGER : epochs.at(-1)!.leaderEpoch;
    const found = this.containing(offset)
      .filter((segment) => epochAt(segment, offset) === leaderEpoch)
      .sort((a, b) => rankOf(b) - rankOf(a));
    return found[attempt % Math.max(1, found.length)];
  }

  /** Returns the first offset from `offset` on that the remote tier has of this log, or Infinity. */
  firstOffsetFrom(offset: number, lineage: Lineage): number {
    if (this.find(offset, lineage) !== undefined) return offset;
    for (let i = this.indexAfter(offset); i < this.readable.length; i++) {
      const segment = this.readable[i]!;
      if (sharedEndOffset(segment, lineage) > segment.startOffset) return segment.startOffset;
    }
    return Infinity;
  }

  /**
   * Returns the end of the unbroken run of uploaded records that begins at `offset`. A segment counts only if all of it
   * belongs to the log, because a new follower resumes from the producer snapshot at its end.
   */
  uploadedEndOffset(offset: number, lineage: Lineage): number {
    for (let end = offset; ; ) {
      const from = end;
      for (const segment of this.containing(from)) {
        const isWhole = sharedEndOffset(segment, lineage) === segment.endOffset;
        if (isWhole) end = Math.max(end, segment.endOffset);
      }
      if (end === from) return end;
    }
  }

  private containing(offset: number): RemoteSegment[] {
    const found: RemoteSegment[] = [];
    for (let i = this.indexAfter(offset) - 1; i >= 0; i--) {
      const segment = this.readable[i]!;
      if (segment.startOffset + this.spanMax <= offset) break;
      if (segment.endOffset > offset && !this.lostIds?.has(segment.id)) found.push(segment);
    }
    return found;
  }

  /** Returns the index of the first readable segment that starts after `offset`. */
  private indexAfter(offset: number): number {
    const { readable } = this;
    return partitionPoint(0, readable.length, (i) => readable[i]!.startOffset <= offset);
  }
}
