/**
 * The follower's side of an incremental fetch session (KIP-227; FetchSessionHandler). It tracks what the leader knows
 * about the fetched partitions, so that a request lists only the changes.
 *
 * Only one request is in flight at a time, and the caller reports its outcome before it takes the next. Whenever the
 * leader's session state is uncertain, the next request is a full fetch, which closes the old session and opens a new
 * one.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { INITIAL_EPOCH, nextSessionEpoch } from '../../../protocol/session-epochs.ts';
import type { FetchPartitionRequest } from './follower.ts';

const NO_SESSION_ID = 0;

export type SessionRequest<Partition> = {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly wanted: readonly {
    readonly partition: Partition;
    readonly asked: FetchPartitionRequest;
  }[];
  readonly forgotten: readonly Partition[];
};

export class FetchSessionClient<Partition> {
  private sessionId: number;
  private sessionEpoch: number;
  /** The fetch offset and epochs of every partition in the session, including changes not yet sent to the leader. */
  private readonly askedByPartition: Map<Partition, FetchPartitionRequest>;
  /** The partitions whose changes have not been sent to the leader yet. */
  private readonly changed: Set<Partition>;
  private readonly forgotten: Set<Partition>;

  constructor() {
    this.sessionId = NO_SESSION_ID;
    this.sessionEpoch = INITIAL_EPOCH;
    this.askedByPartition = new Map();
    this.changed = new Set();
    this.forgotten = new Set();
  }

  get size(): number {
    return this.askedByPartition.size;
  }

  /**
   * Returns the fetch offset and epochs requested for a partition, or undefined if it is not in the session. The caller
   * needs them to interpret the partition's response.
   */
  findRequested(partition: Partition): FetchPartitionRequest | undefined {
    return this.askedByPartition.get(partition);
  }

  setPartition(partition: Partition, asked: FetchPartitionRequest): void {
    const known = this.askedByPartition.get(partition);
    if (known !== undefined && isSame(known, asked)) return;
    this.askedByPartition.set(partition, asked);
    this.changed.add(partition);
    // Cancel a pending removal of this partition. The leader applies removals last, so it would undo the addition.
    this.forgotten.delete(partition);
  }

  forget(partition: Partition): void {
    if (!this.askedByPartition.delete(partition)) return;
    this.changed.delete(partition);
    if (this.sessionEpoch !== INITIAL_EPOCH) this.forgotten.add(partition);
  }

  takeRequest(): SessionRequest<Partition> {
    const { sessionId, sessionEpoch, askedByPartition } = this;
    const isFull = sessionEpoch === INITIAL_EPOCH;
    const wanted: { partition: Partition; asked: FetchPartitionRequest }[] = [];
    for (const partition of isFull ? askedByPartition.keys() : this.changed) {
      wanted.push({ partition, asked: askedByPartition.get(partition)! });
    }
    const forgotten = [...this.forgotten];
    this.changed.clear();
    this.forgotten.clear();
    return { sessionId, sessionEpoch, wanted, forgotten };
  }

  /**
   * Updates the session from a response. Returns false for a top-level error, which means there is no partition data.
   */
  onResponse(errorCode: number, sessionId: number): boolean {
    if (errorCode !== ErrorCode.NONE) {
      this.restart(errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND ? NO_SESSION_ID : null);
      return false;
    }
    if (sessionId === NO_SESSION_ID) {
      // The leader's session cache is full, or the leader has closed this session.
      this.restart(NO_SESSION_ID);
    } else {
      this.sessionId = sessionId;
      this.sessionEpoch = nextSessionEpoch(this.sessionEpoch);
    }
    return true;
  }

  /** Forces a full fetch, for when it is unknown whether the leader received the last request. */
  forceFullFetch(): void {
    this.restart(null);
  }

  /**
   * Makes the next request a full fetch. If `sessionId` is null, the current session id is kept, so that the full fetch
   * closes the old session on the leader.
   */
  private restart(sessionId: number | null): void {
    if (sessionId !== null) this.sessionId = sessionId;
    this.sessionEpoch = INITIAL_EPOCH;
    this.changed.clear();
    this.forgotten.clear();
  }
}

function isSame(a: FetchPartitionRequest, b: FetchPartitionRequest): boolean {
  return (
    a.fetchOffset === b.fetchOffset &&
    a.currentLeaderEpoch === b.currentLeaderEpoch &&
    a.lastFetchedEpoch === b.lastFetchedEpoch &&
    a.logStartOffset === b.logStartOffset
  );
}

/** Returns true for errors that mean the session is out of sync. An immediate full fetch recovers from them. */
export function isSessionError(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND ||
    errorCode === ErrorCode.INVALID_FETCH_SESSION_EPOCH
  );
}
