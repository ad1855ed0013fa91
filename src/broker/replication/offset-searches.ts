/**
 * Runs the searches by timestamp that may have to wait. A search of a log with remote records goes to the remote tier.
 * A local search is parked here while a segment that could hold its result is verified.
 *
 * A parked search has no deadline, like a Fetch that waits for the disk: the check ends as fast as the disk allows.
 * A search in the remote tier keeps that tier's time limit, also while it waits for a check.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { MAX_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import type { Log } from '../log/log.ts';
import {
  CheckPending,
  type FoundOffset,
  searchErrorCode,
} from '../log/reading/timestamp-lookup.ts';
import type { NodeView } from '../node/node-view.ts';
import type { ResponseQueue } from '../node/response-queue.ts';
import type { NotePlace } from '../node/ticket-place.ts';
import type { Partition } from './partition.ts';

export type TimestampSearchResult = {
  readonly errorCode: ErrorCode;
  readonly found: FoundOffset | null;
};

export interface RemoteSearcher {
  /** Finds the first record, remote or local, at or after `timestamp`. The ticket gets a `TimestampSearchResult`. */
  search(ticket: number, partition: Partition, timestamp: number, timeoutMs: number): void;
}

export type OffsetSearch = {
  /** The internal ticket that gets the `TimestampSearchResult`. */
  readonly ticket: number;
  /** The ticket of the client's request, or NO_TICKET. */
  readonly asker: number;
  readonly partition: Partition;
  /** A timestamp, or MAX_TIMESTAMP. */
  readonly timestamp: number;
  /** The time limit in the remote tier, or 0 for `remote.list.offsets.request.timeout.ms`. */
  readonly remoteTimeoutMs: number;
  /** A local search fails at a larger compressed record. */
  readonly recordBytesMax?: number | null;
};

/** Returns whether a search must include the remote tier. */
export function isRemoteSearch(log: Log, timestamp: number): boolean {
  return timestamp >= 0 && log.hasRemoteRecords;
}

export class OffsetSearches {
  private readonly node: NodeView;
  private readonly tier: RemoteSearcher | null;
  private readonly responses: ResponseQueue;
  private readonly parked: Map<OffsetSearch, CheckPending> = new Map();

  constructor(node: NodeView, tier: RemoteSearcher | null, responses: ResponseQueue) {
    this.node = node;
    this.tier = tier;
    this.responses = responses;
  }

  /** Starts or repeats a search. While it was parked, the log may have moved its oldest records to the remote tier. */
  run(search: OffsetSearch): void {
    const { ticket, partition, timestamp, remoteTimeoutMs } = search;
    const { log, isDeleted } = partition;
    const { config, isStopping } = this.node;
    if (log === null || isDeleted || isStopping) {
      this.end(search, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    } else if (isRemoteSearch(log, timestamp)) {
      const timeoutMs = remoteTimeoutMs || config.long('remote.list.offsets.request.timeout.ms');
      this.tier!.search(ticket, partition, timestamp, timeoutMs);
    } else {
      this.searchLocally(search, log);
    }
  }

  /** Repeats the searches whose check has ended. At shutdown, it ends all searches. */
  advance(): void {
    if (this.parked.size === 0) return;
    for (const [search, check] of [...this.parked]) {
      if (!check.hasEnded && !this.node.isStopping) continue;
      this.parked.delete(search);
      this.run(search);
    }
  }

  /** Ends the searches of a request whose connection has closed. */
  forget(asker: number): void {
    for (const search of this.parked.keys()) {
      if (search.asker !== asker) continue;
      this.parked.delete(search);
      this.end(search, ErrorCode.REQUEST_TIMED_OUT);
    }
  }

  notePlaces(note: NotePlace): void {
    for (const { ticket, partition } of this.parked.keys()) {
      const partitions = [{ topic: partition.topic, partition: partition.partitionIndex }];
      note(ticket, { kind: 'segmentCheck', partitions });
    }
  }

  private searchLocally(search: OffsetSearch, log: Log): void {
    const { timestamp, recordBytesMax } = search;
    try {
      const found =
        timestamp === MAX_TIMESTAMP
          ? log.findOffsetOfMaxTimestamp(recordBytesMax)
          : log.findOffsetByTimestamp(timestamp, recordBytesMax);
      this.end(search, log.isOffline ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE, found);
    } catch (error) {
      if (error instanceof CheckPending) this.parked.set(search, error);
      else this.end(search, searchErrorCode(error));
    }
  }

  private end(search: OffsetSearch, errorCode: ErrorCode, found: FoundOffset | null = null): void {
    this.responses.put(search.ticket, { errorCode, found } satisfies TimestampSearchResult);
  }
}
