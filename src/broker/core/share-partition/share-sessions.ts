/**
 * Share sessions: the partitions that each share group member fetches from this broker, so that its requests list only
 * changes (ShareSessionCache, KIP-932). A session ends when its connection closes.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { FINAL_EPOCH, nextSessionEpoch } from '../../../protocol/session-epochs.ts';

export type ShareSessionPartition = {
  readonly topicId: Uuid;
  readonly partition: number;
  /** Whether the topic existed when the session added the partition. */
  readonly wasKnown?: boolean;
};

export type ShareSession = {
  readonly groupId: string;
  readonly memberId: string;
  readonly connectionId: number;
  /** The session epoch that the next request must have. */
  epoch: number;
  /** The session's partitions, keyed by topic id and partition, in the order in which they were added. */
  readonly partitions: Map<string, ShareSessionPartition>;
  /** The keys of the partitions that the next response lists even without records: new ones, and those that had an error. */
  readonly unreported: Set<string>;
};

export class ShareSessions {
  private readonly byKey: Map<string, ShareSession> = new Map();
  private readonly keysByConnection: Map<number, Set<string>> = new Map();

  get size(): number {
    return this.byKey.size;
  }

  /** Opens a session, replacing any that the member had. Returns an error code if the session limit is reached. */
  open(
    groupId: string,
    memberId: string,
    connectionId: number,
    partitions: readonly ShareSessionPartition[],
    sessionsMax: number,
  ): ShareSession | ErrorCode {
    const key = keyOf(groupId, memberId);
    this.remove(groupId, memberId);
    if (this.byKey.size >= sessionsMax) return ErrorCode.SHARE_SESSION_LIMIT_REACHED;
    const session = {
      groupId,
      memberId,
      connectionId,
      epoch: 1,
      partitions: new Map(),
      unreported: new Set<string>(),
    };
    this.byKey.set(key, session);
    const keys = this.keysByConnection.get(connectionId) ?? new Set();
    this.keysByConnection.set(connectionId, keys.add(key));
    read(session, partitions, []);
    return session;
  }

  /**
   * Validates a request's session epoch, advances the session's epoch, and returns the session or an error code.
   * FINAL_EPOCH, which closes a session, is always accepted and does not advance the epoch.
   */
  advanceEpoch(groupId: string, memberId: string, epoch: number): ShareSession | ErrorCode {
    const session = this.byKey.get(keyOf(groupId, memberId));
    if (session === undefined) return ErrorCode.SHARE_SESSION_NOT_FOUND;
    if (epoch === FINAL_EPOCH) return session;
    if (epoch !== session.epoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    session.epoch = nextSessionEpoch(epoch);
    return session;
  }

  remove(groupId: string, memberId: string): ShareSession | undefined {
    const key = keyOf(groupId, memberId);
    const session = this.byKey.get(key);
    if (session === undefined) return undefined;
    this.byKey.delete(key);
    const keys = this.keysByConnection.get(session.connectionId);
    keys?.delete(key);
    if (keys?.size === 0) this.keysByConnection.delete(session.connectionId);
    return session;
  }

  /** Removes the sessions of a closed connection and returns them. */
  onConnectionClosed(connectionId: number): ShareSession[] {
    const keys = this.keysByConnection.get(connectionId) ?? [];
    const sessions = [...keys].map((key) => this.byKey.get(key)!);
    for (const { groupId, memberId } of sessions) this.remove(groupId, memberId);
    return sessions;
  }

  find(groupId: string, memberId: string): ShareSession | undefined {
    return this.byKey.get(keyOf(groupId, memberId));
  }

  hasGroup(groupId: string): boolean {
    for (const session of this.byKey.values()) if (session.groupId === groupId) return true;
    return false;
  }
}

export function read(
  { partitions, unreported }: ShareSession,
  added: readonly ShareSessionPartition[],
  forgotten: readonly ShareSessionPartition[],
): void {
  for (const one of added) {
    const key = partitionKey(one);
    if (partitions.has(key)) continue;
    unreported.add(key);
    partitions.set(key, one);
  }
  for (const one of forgotten) {
    partitions.delete(partitionKey(one));
    unreported.delete(partitionKey(one));
  }
}

/** Returns the partitions that a response must list even without records, given those for which it has an error. */
export function takeUnreported(
  { partitions, unreported }: ShareSession,
  failed: readonly ShareSessionPartition[],
): ShareSessionPartition[] {
  const due = [...unreported].map((key) => partitions.get(key)!);
  unreported.clear();
  for (const key of failed.map(partitionKey)) if (partitions.has(key)) unreported.add(key);
  return due;
}

function partitionKey({ topicId, partition }: ShareSessionPartition): string {
  return `${topicId}:${partition}`;
}

function keyOf(groupId: string, memberId: string): string {
  return `${groupId.length}:${groupId}${memberId}`;
}
