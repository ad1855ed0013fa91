/**
 * Decides whether the owner of an assigned partition has a position in it, from the ListOffsets and Fetch requests that
 * the brokers see.
 *
 * These requests name no group, only a client id, and consumers of different groups often share their library's
 * default client id. The claims of one client id on one partition are therefore confirmed together, once as many
 * connections have sent a Fetch request as there are unconfirmed claims. A connection that may belong to one of several
 * groups could be a running consumer of another group, so each of these groups needs a connection too.
 *
 * A ListOffsets request confirms nothing: Kafka Streams, for one, measures its lag before it has a position. But a paused
 * consumer sends nothing else, so a position is assumed after a while. The first Fetch request shows if that was wrong.
 */
import { getOrMake } from '../../base/collections/maps.ts';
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
  /** The groups that those connections may belong to. */
  readonly fetcherGroupIds: Set<string> = new Set();
  hasCommittedOffset: boolean = false;
  firstEvidenceAtMs: number = Infinity;
  /** Whether the owner has asked for the committed offset, which is the first step towards a position. */
  isLookingUp: boolean = false;
  /** Whether the latest ListOffsets request is in flight or has failed. */
  isListing: boolean = false;
  /** Whether a ListOffsets request has returned an offset since the owner asked for the committed one. */
  hasListed: boolean = false;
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

/** What a connection's first Fetch request for a partition has shown. */
type Origin = {
  /**
   * The groups that the connection may serve: those that had not fetched the partition by then. This keeps a consumer
   * that is already running from confirming the claim of a new group.
   */
  readonly groupIds: ReadonlySet<string>;
  /**
   * Whether every group had fetched it. `groupIds` then has them all, because a running consumer may have reconnected. It
   * may also be a reader outside the groups, so it counts only for a claim whose owner has looked up an offset.
   */
  readonly isLate: boolean;
};

export class PartitionClaims {
  private readonly claimsByKey: Map<string, Set<Claim>> = new Map();
  private readonly originsByConnection: WeakMap<object, Map<string, Origin>> = new WeakMap();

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
      claim.hasListed ||= hasOffset && claim.isLookingUp;
    }
  }

  /** Returns the unconfirmed claims whose owner seems to begin with this Fetch request. */
  noteFetch(connection: object, clientId: string, partitionKey: string): Claim[] {
    const key = keyOf(clientId, partitionKey);
    const claims = [...(this.claimsByKey.get(key) ?? [])];
    const open = claims.filter(({ fetchers }) => fetchers !== null);
    const origins = this.originsByConnection.get(connection) ?? new Map<string, Origin>();
    this.originsByConnection.set(connection, origins);
    const isFirst = !origins.has(key);
    const { groupIds, isLate } = getOrMake(origins, key, () => ({
      groupIds: groupIdsOf(open.length > 0 ? open : claims),
      isLate: open.length === 0,
    }));
    if (open.length === 0) return [];
    const begun = open.filter(
      (it) =>
        groupIds.has(it.groupId) &&
        !it.fetchers!.has(connection) &&
        (!isLate || it.hasListed || it.hasCommittedOffset),
    );
    for (const claim of begun) {
      claim.fetchers!.add(connection);
      for (const groupId of groupIds) claim.fetcherGroupIds.add(groupId);
      claim.noteEvidence();
    }
    const rivals = runningRivals(claims, open);
    if (byConnections([...open, ...rivals], (it) => it.fetchers ?? []).certainty === 'certain')
      for (const claim of open) claim.fetchers = null;
    return isFirst || !rivals.some(({ groupId }) => groupIds.has(groupId)) ? begun : [];
  }
}

function groupIdsOf(claims: readonly Claim[]): Set<string> {
  return new Set(claims.map(({ groupId }) => groupId));
}

/** Returns a claim of each group that has its position, and whose connection may be among the fetchers of an open claim. */
function runningRivals(claims: readonly Claim[], open: readonly Claim[]): Claim[] {
  const openIds = groupIdsOf(open);
  const rivals = claims.filter(
    ({ groupId }) => !openIds.has(groupId) && open.some((it) => it.fetcherGroupIds.has(groupId)),
  );
  return [...new Map(rivals.map((it) => [it.groupId, it])).values()];
}

function keyOf(clientId: string, partitionKey: string): string {
  return `${partitionKey} ${clientId}`;
}
