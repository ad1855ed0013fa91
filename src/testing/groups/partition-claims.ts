/**
 * Decides whether the owner of an assigned partition has a position in it, from the ListOffsets and Fetch requests that
 * the brokers see.
 *
 * These requests name no group, only a client id, and consumers of different groups often share their library's
 * default client id. The claims of one client id on one partition are therefore confirmed together, once as many
 * connections have sent a Fetch request as there are unconfirmed claims.
 *
 * A ListOffsets request confirms nothing: Kafka Streams, for one, measures its lag before it has a position. But a paused
 * consumer sends nothing else, so a position is assumed after a while. The first Fetch request shows if that was wrong.
 */
import { nowMs } from '../../platform/real-time.ts';
import { byConnections } from '../verdict/model/attribution.ts';

/**
 * How long ambiguous evidence is distrusted. The number of connections never adds up if groups share one client, or if
 * a member has died without leaving its group. A consumer that has listed its offsets and is paused never fetches.
 */
const AMBIGUITY_MS = 2000;

/** One member's ownership of one partition, from the response that assigned it until it is revoked. */
export class Claim {
  readonly groupId: string;
  /** Identifies the client id and the partition. */
  readonly key: string;
  /** The connections that have fetched the partition and may belong to the owner. Null once the owner has fetched it. */
  fetchers: Set<object> | null = new Set();
  hasCommittedOffset: boolean = false;
  firstEvidenceAtMs: number = Infinity;
  /** Whether the owner has asked for the committed offset, which is the first step towards a position. */
  isLookingUp: boolean = false;
  /** Whether the latest ListOffsets request is in flight or has failed. */
  isListing: boolean = false;
  /** The partition's end offset when `ready` first returned without proof of a position, or null. */
  readyOffset: number | null = null;

  constructor(groupId: string, key: string) {
    this.groupId = groupId;
    this.key = key;
  }

  get hasPosition(): boolean {
    if (this.hasCommittedOffset || this.fetchers === null) return true;
    if (this.isListing && this.fetchers.size === 0) return false;
    return nowMs() - this.firstEvidenceAtMs >= AMBIGUITY_MS;
  }

  noteEvidence(): void {
    this.firstEvidenceAtMs = Math.min(this.firstEvidenceAtMs, nowMs());
  }
}

export class PartitionClaims {
  private readonly claimsByKey: Map<string, Set<Claim>> = new Map();
  /**
   * The groups that each connection may serve: those that had not fetched a partition when the connection first did.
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
      // An earlier ListOffsets request probably had another purpose, so the wait begins again.
      if (!claim.isLookingUp && claim.firstEvidenceAtMs < Infinity)
        claim.firstEvidenceAtMs = nowMs();
      claim.isLookingUp = true;
      if (isCommitted) claim.hasCommittedOffset = true;
    }
  }

  noteListOffsetsRequest(clientId: string, partitionKey: string): void {
    for (const claim of this.claimsByKey.get(keyOf(clientId, partitionKey)) ?? [])
      claim.isListing = true;
  }

  /** Records a ListOffsets response without an error. A lookup by time may find no offset. */
  noteListOffsets(clientId: string, partitionKey: string, hasOffset: boolean = true): void {
    for (const claim of this.claimsByKey.get(keyOf(clientId, partitionKey)) ?? []) {
      claim.isListing = false;
      if (hasOffset) claim.noteEvidence();
    }
  }

  /** Returns the unconfirmed claims for which this is the connection's first Fetch request. */
  noteFetch(connection: object, clientId: string, partitionKey: string): Claim[] {
    const key = keyOf(clientId, partitionKey);
    const open = [...(this.claimsByKey.get(key) ?? [])].filter(({ fetchers }) => fetchers !== null);
    const groupIds = this.groupsOf(connection, key, open);
    const begun = open.filter((it) => groupIds.has(it.groupId) && !it.fetchers!.has(connection));
    for (const claim of begun) {
      claim.fetchers!.add(connection);
      claim.noteEvidence();
    }
    if (byConnections(open, ({ fetchers }) => fetchers!).certainty === 'certain')
      for (const claim of open) claim.fetchers = null;
    return begun;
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
