/**
 * Decides whether the owner of an assigned partition has a position in it, from the ListOffsets and Fetch requests that
 * the brokers see.
 *
 * These requests name no group, only a client id, and consumers of different groups often share their library's
 * default client id. The claims of one client id on one partition are therefore confirmed together, once as many
 * connections have sent a request as there are unconfirmed claims.
 */
import { nowMs } from '../../platform/real-time.ts';

/** A request that shows a position: a ListOffsets request that has succeeded, or a Fetch request. */
export type Evidence = 'listed' | 'fetched';

/**
 * How long ambiguous evidence is distrusted. The number of connections never adds up if groups share one client, or if
 * a member has died without leaving its group.
 */
const AMBIGUITY_MS = 2000;

/** One member's ownership of one partition, from the response that assigned it until it is revoked. */
export class Claim {
  readonly groupId: string;
  /** Identifies the client id and the partition. */
  readonly key: string;
  /** The connections that may belong to the owner, by evidence. Null once that evidence is no longer expected. */
  readonly candidates: Record<Evidence, Set<object> | null> = {
    listed: new Set(),
    fetched: new Set(),
  };
  firstEvidenceAtMs: number = Infinity;
  /** Whether the owner has asked for the committed offset, which is the first step towards a position. */
  isLookingUp: boolean = false;

  constructor(groupId: string, key: string) {
    this.groupId = groupId;
    this.key = key;
  }

  get hasPosition(): boolean {
    return this.candidates.listed === null || nowMs() - this.firstEvidenceAtMs >= AMBIGUITY_MS;
  }

  /** Records that the owner has a position, so that it will not list the partition's offsets. */
  confirm(): void {
    this.candidates.listed = null;
  }
}

export class PartitionClaims {
  private readonly claimsByKey: Map<string, Set<Claim>> = new Map();
  /**
   * The groups that each connection may serve: those that lacked the evidence when the connection first provided it.
   * This keeps a consumer that is already running from confirming the claim of a new group.
   */
  private readonly groupsByConnection: WeakMap<object, Map<string, ReadonlySet<string>>> =
    new WeakMap();

  add(groupId: string, clientId: string, partitionKey: string): Claim {
    const claim = new Claim(groupId, keyOf(clientId, partitionKey));
    this.claimsByKey.set(claim.key, (this.claimsByKey.get(claim.key) ?? new Set()).add(claim));
    return claim;
  }

  remove(claim: Claim): void {
    const claims = this.claimsByKey.get(claim.key);
    claims?.delete(claim);
    if (claims?.size === 0) this.claimsByKey.delete(claim.key);
  }

  /** Records an OffsetFetch response. A committed offset is a position. */
  noteOffsetFetch(
    groupId: string,
    clientId: string,
    partitionKey: string,
    isCommitted: boolean,
  ): void {
    for (const claim of this.claimsByKey.get(keyOf(clientId, partitionKey)) ?? []) {
      if (claim.groupId !== groupId) continue;
      claim.isLookingUp = true;
      if (isCommitted) claim.confirm();
    }
  }

  note(evidence: Evidence, connection: object, clientId: string, partitionKey: string): void {
    const key = keyOf(clientId, partitionKey);
    const claims = [...(this.claimsByKey.get(key) ?? [])];
    const open = claims.filter(({ candidates }) => candidates[evidence] !== null);
    // An application may look up offsets before it subscribes. That says nothing about the connection's group.
    if (open.length === 0 && evidence === 'listed') return;
    const groupIds = this.groupsOf(connection, `${evidence} ${key}`, open);
    for (const claim of open) {
      const isCandidate = groupIds.has(claim.groupId);
      if (isCandidate) claim.candidates[evidence]!.add(connection);
      if (!isCandidate && evidence === 'fetched') continue;
      claim.firstEvidenceAtMs = Math.min(claim.firstEvidenceAtMs, nowMs());
    }
    const connections = new Set(open.flatMap(({ candidates }) => [...candidates[evidence]!]));
    if (connections.size < open.length) return;
    for (const claim of open) {
      claim.candidates[evidence] = null;
      claim.confirm();
    }
  }

  private groupsOf(connection: object, key: string, open: readonly Claim[]): ReadonlySet<string> {
    const groupsByKey = this.groupsByConnection.get(connection) ?? new Map();
    this.groupsByConnection.set(connection, groupsByKey);
    if (!groupsByKey.has(key)) groupsByKey.set(key, new Set(open.map(({ groupId }) => groupId)));
    return groupsByKey.get(key);
  }
}

function keyOf(clientId: string, partitionKey: string): string {
  return `${partitionKey} ${clientId}`;
}
