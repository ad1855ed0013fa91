/**
 * Incremental fetch sessions (KIP-227; org.apache.kafka.server.FetchSession). The broker remembers a fetcher's
 * partitions, so that requests and responses contain only the partitions that changed.
 *
 * Invariants: a session's partitions are served in order, and one that returned data moves to the end, so that a busy
 * partition does not starve the others. A partition whose topic cannot be resolved stays in the session, and returns
 * its error in every response until the fetcher removes it (KIP-516).
 */
import type { Prng } from '../../base/prng.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { nextSessionEpoch } from '../../protocol/session-epochs.ts';
import type { FetchPartition } from './fetch-item.ts';
import { SessionPartitions } from './session-partitions.ts';

export const INVALID_SESSION_ID = 0;

/**
 * An unused session is dropped after this time, the default of `connections.max.idle.ms`. Apache Kafka keeps it until its slot
 * is needed, but here it would keep the logs of deleted topics in memory. A client that returns creates a new session.
 */
const UNUSED_MS_MAX = 600_000;

export type FetchSession = {
  readonly sessionId: number;
  readonly usesTopicIds: boolean;
  /**
   * Whether the session belongs to a follower. It can evict consumer sessions, but consumers cannot evict it while it
   * is in use.
   */
  readonly isPrivileged: boolean;
  readonly partitions: SessionPartitions;
  readonly createdAtMs: number;
  lastUsedAtMs: number;
  nextSessionEpoch: number;
};

export class FetchSessions {
  /** The sessions by id, least recently used first. */
  private readonly byId: Map<number, FetchSession> = new Map();
  private readonly slotsMax: number;
  private readonly evictionMs: number;
  private readonly prng: Prng;
  /** The number of sessions evicted since startup. */
  evictedCount: number;
  /** When `dropUnused` is next due. */
  nextDeadlineMs: number = Infinity;

  constructor(slotsMax: number, evictionMs: number, prng: Prng) {
    this.slotsMax = slotsMax;
    this.evictionMs = evictionMs;
    this.prng = prng;
    this.evictedCount = 0;
  }

  get size(): number {
    return this.byId.size;
  }

  /** The total number of partitions in all sessions. */
  get partitionCount(): number {
    let count = 0;
    for (const { partitions } of this.byId.values()) count += partitions.size;
    return count;
  }

  /** Returns the session of an incremental fetch and advances its epoch, or returns an error code. */
  findForFetch(
    sessionId: number,
    sessionEpoch: number,
    usesTopicIds: boolean,
    nowMs: number,
  ): FetchSession | ErrorCode {
    const session = this.byId.get(sessionId);
    if (session === undefined) return ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
    if (session.nextSessionEpoch !== sessionEpoch) return ErrorCode.INVALID_FETCH_SESSION_EPOCH;
    if (session.usesTopicIds !== usesTopicIds) return ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR;
    session.nextSessionEpoch = nextSessionEpoch(sessionEpoch);
    session.lastUsedAtMs = nowMs;
    this.byId.delete(sessionId);
    this.byId.set(sessionId, session);
    return session;
  }

  remove(sessionId: number): void {
    this.byId.get(sessionId)?.partitions.close();
    this.byId.delete(sessionId);
  }

  dropUnused(nowMs: number): void {
    if (nowMs < this.nextDeadlineMs) return;
    for (const { sessionId, lastUsedAtMs } of this.byId.values()) {
      this.nextDeadlineMs = lastUsedAtMs + UNUSED_MS_MAX;
      if (nowMs < this.nextDeadlineMs) return;
      this.remove(sessionId);
    }
    this.nextDeadlineMs = Infinity;
  }

  /** Creates a session. Returns null if the cache is full and no session may be evicted for this one. */
  create(
    partitions: readonly FetchPartition[],
    usesTopicIds: boolean,
    isPrivileged: boolean,
    nowMs: number,
  ): FetchSession | null {
    if (this.slotsMax <= 0) return null;
    const isFull = this.byId.size >= this.slotsMax;
    if (isFull && !this.evictFor(partitions.length, isPrivileged, nowMs)) return null;
    let sessionId = 0;
    while (sessionId === 0 || this.byId.has(sessionId)) sessionId = this.prng.uint32() >>> 1;
    const session: FetchSession = {
      sessionId,
      usesTopicIds,
      isPrivileged,
      partitions: new SessionPartitions(),
      createdAtMs: nowMs,
      lastUsedAtMs: nowMs,
      nextSessionEpoch: 1,
    };
    for (const partition of partitions) session.partitions.add(partition);
    this.nextDeadlineMs = Math.min(this.nextDeadlineMs, nowMs + UNUSED_MS_MAX);
    this.byId.set(sessionId, session);
    return session;
  }

  /**
   * Makes room for a new session, and returns whether it succeeded. It evicts a session that has been unused for
   * `evictionMs`, or else the lowest-ranked evictable session if that ranks below the new one. Follower sessions rank
   * above consumer sessions, and larger sessions above smaller ones.
   */
  private evictFor(partitionCount: number, isPrivileged: boolean, nowMs: number): boolean {
    for (const [sessionId, session] of this.byId) {
      if (nowMs - session.lastUsedAtMs <= this.evictionMs) break;
      this.evictedCount++;
      this.remove(sessionId);
      return true;
    }
    let least: FetchSession | null = null;
    for (const session of this.byId.values()) {
      const isOld = nowMs - session.createdAtMs > this.evictionMs;
      if (!isOld && (session.isPrivileged || !isPrivileged)) continue;
      if (least === null || hasLowerPriority(session, least.isPrivileged, least.partitions.size)) {
        least = session;
      }
    }
    if (least === null || !hasLowerPriority(least, isPrivileged, partitionCount)) return false;
    this.evictedCount++;
    this.remove(least.sessionId);
    return true;
  }
}

function hasLowerPriority(
  session: FetchSession,
  isPrivileged: boolean,
  partitionCount: number,
): boolean {
  if (session.isPrivileged !== isPrivileged) return isPrivileged;
  return session.partitions.size < partitionCount;
}
