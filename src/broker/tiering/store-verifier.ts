/**
 * Checks at startup that the configured store has the segments which the metadata topic lists, and that they are
 * readable. A wrong bucket, prefix or key, or encrypted segments, would otherwise go unnoticed until a consumer needs old
 * records, while new segments went to the wrong place.
 *
 * One readable manifest ends the check. An outage does not fail it: a broker must start while its store is down.
 */
import { HaltError } from '../../base/halt.ts';
import type { MetadataReader } from './metadata-reader.ts';
import { Unavailable } from './object-cache.ts';
import type { RemoteLog } from './remote-log.ts';
import { openSegment, type SegmentAccess } from './segment-objects.ts';

/** One failure can be a race with retention, or a single lost object. */
const FAILURES_MAX = 3;

export class StoreVerifier {
  private readonly access: SegmentAccess;
  private readonly metadata: MetadataReader;
  /** The logs that this broker had at startup, as long as they may have a segment to try. */
  private candidates: RemoteLog[];
  private failures = 0;

  constructor(access: SegmentAccess, metadata: MetadataReader, candidates: Iterable<RemoteLog>) {
    this.access = access;
    this.metadata = metadata;
    this.candidates = [...candidates];
  }

  get isDone(): boolean {
    return this.candidates.length === 0;
  }

  /** Throws a `HaltError` if the store cannot be the one that has the segments. */
  advance(): void {
    const { metadata } = this;
    this.candidates = this.candidates.filter(
      (it) => !metadata.isLoaded(it) || it.segments.newest !== undefined,
    );
    const remote = this.candidates.find((it) =>
      this.failures === 0 ? metadata.isLoaded(it) : metadata.isCaughtUp(it),
    );
    if (remote === undefined) return;
    const result = openSegment(this.access, remote, remote.segments.newest!);
    if (!(result instanceof Unavailable) || this.access.cache.outageCount > 0) {
      this.candidates = [];
    } else if (result.error !== null) {
      if (++this.failures === FAILURES_MAX) {
        throw new HaltError(
          `the remote segments of ${remote.name} cannot be read: ${result.error}. Check --tier or the rsm.config.* settings, ` +
            'or set odradek.tier.verify=false to start without these segments.',
        );
      }
      // The reader may lack the event with which another broker has deleted the segment.
      for (const it of this.candidates) if (metadata.isLoaded(it)) metadata.catchUp(it);
      this.candidates = [...this.candidates.filter((it) => it !== remote), remote];
      this.advance();
    }
  }
}
