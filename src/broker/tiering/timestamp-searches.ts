/**
 * Searches tiered logs by timestamp, and holds the searches that wait for the store (Kafka's DelayedRemoteListOffsets).
 * The metadata selects the segment, its time index the first batch to scan. A search keeps its position between ticks.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { batchSizeBytes, partitionLeaderEpoch } from '../../protocol/records/record-batch.ts';
import { findRecordByTimestamp } from '../../protocol/records/timestamp-search.ts';
import type { Log } from '../log/log.ts';
import {
  CheckPending,
  type FoundOffset,
  searchErrorCode,
} from '../log/reading/timestamp-lookup.ts';
import type { NotePlace } from '../node/ticket-place.ts';
import type { TimestampSearchResult } from '../replication/offset-searches.ts';
import { Unavailable } from './object-cache.ts';
import type { RemoteLog } from './remote-log.ts';
import type { RemoteReader } from './remote-reader.ts';
import type { TierHost } from './remote-tier.ts';
import { openSegment } from './segment-objects.ts';

type Search = {
  readonly ticket: number;
  readonly remote: RemoteLog;
  readonly timestamp: number;
  readonly deadlineMs: number;
  /** No record before this offset matches. */
  offset: number;
  /** The check of a local segment that the search waits for. */
  check: CheckPending | null;
};

const SCAN_BYTES = 256 * 1024;

export class TimestampSearches {
  private readonly host: TierHost;
  private readonly reader: RemoteReader;
  private readonly searches: Set<Search> = new Set();

  constructor(host: TierHost, reader: RemoteReader) {
    this.host = host;
    this.reader = reader;
  }

  start(ticket: number, remote: RemoteLog, timestamp: number, timeoutMs: number): void {
    const search = {
      ticket,
      remote,
      timestamp,
      deadlineMs: this.host.node.nowMs + timeoutMs,
      offset: 0,
      check: null,
    };
    this.searches.add(search);
    this.run(search);
  }

  /** Continues all searches. Returns whether any has ended. */
  advance(): boolean {
    const { size } = this.searches;
    for (const search of this.searches) this.run(search);
    return this.searches.size < size;
  }

  get hasEndedChecks(): boolean {
    for (const { check } of this.searches) if (check?.hasEnded === true) return true;
    return false;
  }

  nextDeadlineMs(): number {
    let deadlineMs = Infinity;
    for (const search of this.searches) deadlineMs = Math.min(deadlineMs, search.deadlineMs);
    return deadlineMs;
  }

  notePlaces(note: NotePlace): void {
    for (const { ticket, deadlineMs } of this.searches)
      note(ticket, { kind: 'remoteTier', deadlineMs });
  }

  private run(search: Search): void {
    const { nowMs, isStopping } = this.host.node;
    const { log } = search.remote;
    if (log === null || isStopping) {
      this.end(search, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    search.check = null;
    try {
      const found = this.find(search, log);
      // After a disk error the local search finds nothing, which would start a share group at the end of the log.
      if (log.isOffline) this.end(search, ErrorCode.KAFKA_STORAGE_ERROR);
      else if (!(found instanceof Unavailable)) this.end(search, ErrorCode.NONE, found);
      else if (found.error !== null) this.end(search, ErrorCode.UNKNOWN_SERVER_ERROR);
      else if (nowMs >= search.deadlineMs) this.end(search, ErrorCode.REQUEST_TIMED_OUT);
    } catch (error) {
      if (!(error instanceof CheckPending)) this.end(search, searchErrorCode(error));
      else if (nowMs >= search.deadlineMs) this.end(search, ErrorCode.REQUEST_TIMED_OUT);
      else search.check = error;
    }
  }

  private find(search: Search, log: Log): FoundOffset | Unavailable | null {
    const { reader } = this;
    const { remote, timestamp } = search;
    search.offset = Math.max(search.offset, log.logStartOffset);
    while (search.offset < log.localLogStartOffset) {
      const shared = reader.locate(remote, log, search.offset);
      if (shared instanceof Unavailable) return shared;
      if (shared.segment.maxTimestamp < timestamp) {
        search.offset = shared.endOffset;
        continue;
      }
      const objects = openSegment(reader.access, remote, shared.segment);
      const index = objects instanceof Unavailable ? objects : objects.timeIndex();
      if (index instanceof Unavailable) return index;
      // An entry names the last offset of a batch, which is read from its first record.
      const offset = Math.min(
        Math.max(search.offset, index.lookUp(timestamp)),
        shared.endOffset - 1,
      );
      const request = {
        offset,
        endOffset: Infinity,
        sizeBytesMax: SCAN_BYTES,
        atLeastOne: true,
        isReadCommitted: false,
        isParsed: true,
      };
      const read = reader.read(remote, log, request, 0);
      if (read instanceof Unavailable) return read;
      if (read === null) break;
      const found = findInBatches(read.chunks, timestamp, log.logStartOffset);
      if (found !== null) return found;
      search.offset = read.sizeBytes > 0 ? read.nextOffset : shared.endOffset;
    }
    return log.findOffsetByTimestamp(timestamp);
  }

  private end(search: Search, errorCode: ErrorCode, found: FoundOffset | null = null): void {
    this.searches.delete(search);
    this.host.responses.put(search.ticket, { errorCode, found } satisfies TimestampSearchResult);
  }
}

function findInBatches(
  chunks: readonly Buffer[],
  timestamp: number,
  startOffset: number,
): FoundOffset | null {
  for (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += batchSizeBytes(chunk, at)) {
      const record = findRecordByTimestamp(chunk, at, timestamp, startOffset);
      if (record !== null) return { ...record, leaderEpoch: partitionLeaderEpoch(chunk, at) };
    }
  }
  return null;
}
