/**
 * Reads batches from the remote tier (Kafka's RemoteLogManager.read). A read uses only what `ObjectCache` has in memory,
 * and stays within one segment. It loads the following blocks in the background, so that a consumer that catches up
 * rarely waits for the store.
 */
import type { SharedSegment } from '../core/tiering/remote-segments.ts';
import type { Log } from '../log/log.ts';
import type { AbortedEntry, AbortedTransaction } from '../log/segments/transaction-index.ts';
import { scanBatches } from './batch-scan.ts';
import type { MetadataReader } from './metadata-reader.ts';
import { PENDING, Unavailable } from './object-cache.ts';
import { type RemoteLog, viewOf } from './remote-log.ts';
import type { RemoteRead, RemoteReadRequest } from './remote-tier.ts';
import { openSegment, type SegmentAccess } from './segment-objects.ts';

export type RemoteBatches = Extract<RemoteRead, { kind: 'data' }>;

export class RemoteReader {
  readonly access: SegmentAccess;
  private readonly metadata: MetadataReader;
  /** The local log start offset at which a missing segment last made the reader of the metadata catch up. */
  private readonly caughtUpAt: WeakMap<RemoteLog, number> = new WeakMap();

  constructor(access: SegmentAccess, metadata: MetadataReader) {
    this.access = access;
    this.metadata = metadata;
  }

  /** Returns null if the remote tier has no batch between the offset and the local log start offset. */
  read(
    remote: RemoteLog,
    log: Log,
    request: RemoteReadRequest,
    aheadBytes: number,
  ): RemoteBatches | Unavailable | null {
    for (let { offset } = request; offset < log.localLogStartOffset; ) {
      const shared = this.locate(remote, log, offset);
      if (shared instanceof Unavailable) return shared;
      const objects = openSegment(this.access, remote, shared.segment);
      if (objects instanceof Unavailable) return objects;
      const scan = scanBatches(
        objects,
        offset,
        Math.min(request.endOffset, shared.endOffset),
        request,
      );
      if (scan instanceof Unavailable) return scan;
      const { sizeBytes, nextOffset, position } = scan;
      // Compaction may have removed the end of the segment before the topic was tiered.
      if (sizeBytes === 0 && position >= objects.sizeBytes) {
        offset = shared.endOffset;
        continue;
      }
      const needsAborted = request.isReadCommitted && scan.hasTransactions;
      const aborted = needsAborted ? this.findAborted(remote, log, offset, nextOffset) : [];
      if (aborted instanceof Unavailable) return aborted;
      const slices = objects.slices(position - sizeBytes, sizeBytes);
      const chunks = request.isParsed && sizeBytes > 0 ? [Buffer.concat(slices)] : slices;
      if (sizeBytes > 0)
        this.readAhead(remote, log, shared, objects.readAhead(position, aheadBytes));
      return { kind: 'data', chunks, sizeBytes, nextOffset, aborted };
    }
    return null;
  }

  /** Returns the segment with the log's record at this offset. A gap is an error, so that no consumer skips it unnoticed. */
  locate(remote: RemoteLog, log: Log, offset: number): SharedSegment | Unavailable {
    if (!this.metadata.isLoaded(remote)) return PENDING;
    const shared = remote.segments.find(offset, viewOf(log));
    if (shared !== undefined) return shared;
    // The segment's event was committed before the local copy was deleted, but it may not have been read yet.
    if (this.caughtUpAt.get(remote) !== log.localLogStartOffset) {
      this.caughtUpAt.set(remote, log.localLogStartOffset);
      this.metadata.catchUp(remote);
    }
    if (!this.metadata.isCaughtUp(remote)) return PENDING;
    return this.access.cache.reject(
      remote,
      `${remote.name}@${offset}`,
      `no remote segment has offset ${offset}`,
    );
  }

  /** Continues reading ahead at the start of the segment after `current`. */
  private readAhead(remote: RemoteLog, log: Log, current: SharedSegment, aheadBytes: number): void {
    const lineage = viewOf(log);
    for (
      let [{ endOffset }, left] = [current, aheadBytes];
      left > 0 && endOffset < log.localLogStartOffset;
    ) {
      const next = remote.segments.find(endOffset, lineage);
      if (next === undefined || this.access.cache.freeSlots <= 1) return;
      const objects = openSegment(this.access, remote, next.segment);
      if (objects instanceof Unavailable) return;
      objects.offsetIndex();
      left = objects.readAhead(0, left);
      endOffset = next.endOffset;
    }
  }

  /** Returns the aborted transactions that overlap the range. Their markers may be in any later segment, remote or local. */
  private findAborted(
    remote: RemoteLog,
    log: Log,
    startOffset: number,
    endOffset: number,
  ): AbortedTransaction[] | Unavailable {
    const found: AbortedEntry[] = [];
    let isComplete = false;
    let offset = startOffset;
    while (!isComplete && offset < log.localLogStartOffset) {
      const shared = this.locate(remote, log, offset);
      if (shared instanceof Unavailable) return shared;
      if (!shared.segment.isTxnIndexEmpty) {
        const objects = openSegment(this.access, remote, shared.segment);
        const index = objects instanceof Unavailable ? objects : objects.txnIndex();
        if (index instanceof Unavailable) return index;
        isComplete = index.collect(offset, endOffset, found, shared.endOffset);
      }
      offset = shared.endOffset;
    }
    if (!isComplete && log.lacksStartSnapshot) return PENDING;
    const obstacle = isComplete ? null : log.findTransactionObstacle(offset, endOffset);
    if (obstacle?.kind === 'pending') return PENDING;
    if (obstacle !== null) return new Unavailable('a local transaction marker cannot be read');
    const local = isComplete ? [] : log.findAbortedTransactions(offset, endOffset);
    if (local === null) return new Unavailable('the log directory is offline');
    return [...found.map(({ producerId, firstOffset }) => ({ producerId, firstOffset })), ...local];
  }
}
