/** The faults of chaos that last until the client has reacted to them. */
import { ApiKey } from '../../protocol/api-keys.ts';
import type { Membership } from '../faults/events/event-targets.ts';
import { FaultRule } from '../faults/fault-rule.ts';
import type { TestFaults } from '../faults/faults.ts';
import { type FetchedPartition, type SeenRequest, withoutRecords } from '../faults/seen-request.ts';
import { looksUpOffsets } from './offset-lookup.ts';

/** When the leader is back for a client that does not refresh its metadata. */
const LEADER_AWAY_MS_MAX = 1000;
/** When a member that does not rejoin gets records again. Clients send a heartbeat every 3 s by default. */
const PAUSE_MS_MAX = 5000;
/** How long after its SyncGroup request a member that looks up no offsets gets records again. */
const LOOKUP_WAIT_MS_MAX = 200;
/** Keeps a paused member from polling in a tight loop. */
const PAUSED_FETCH_DELAY_MS = 100;

type Outage = {
  readonly rule: FaultRule;
  readonly remove: () => void;
  readonly endsAtMs: number;
  /** Returns whether a request shows that the client has reacted. */
  readonly isReaction: (seen: SeenRequest) => boolean;
};

export class Outages {
  private readonly faults: TestFaults;
  private readonly all: Set<Outage> = new Set();

  constructor(faults: TestFaults) {
    this.faults = faults;
  }

  get isActive(): boolean {
    return this.all.size > 0;
  }

  /**
   * Stands in for a leader move on a single broker. Like a former leader, the broker refuses every write to the partition
   * until the client has refreshed its metadata. Refusing only one would let a pipelined write overtake it.
   */
  refuseWrites(seen: SeenRequest, partition: FetchedPartition): void {
    const error = 'NOT_LEADER_OR_FOLLOWER';
    const rule = new FaultRule({ api: 'Produce', ...senderOf(seen), ...partition, error });
    this.begin(rule, seen.node.nowMs + LEADER_AWAY_MS_MAX, ({ api, clientId }) => {
      return api.key === ApiKey.Metadata && clientId === seen.clientId;
    });
  }

  /** Withholds the records of a topic from an evicted member until it has rejoined its group. */
  pauseReads(seen: SeenRequest, topic: string, { group, member }: Membership): void {
    const selector = { api: 'Fetch', ...senderOf(seen), topic, hasRecords: true } as const;
    const rule = new FaultRule({ ...selector, delayMs: PAUSED_FETCH_DELAY_MS });
    rule.recordFilter = withoutRecords;
    this.begin(rule, seen.node.nowMs + PAUSE_MS_MAX, watchRejoin(group.groupId, member.memberId));
  }

  /** Returns whether an outage of the topic applies to this request. */
  affects(seen: SeenRequest, topic: string): boolean {
    return [...this.all].some(
      ({ rule }) => rule.options.topic === topic && rule.matchesContext(seen),
    );
  }

  /** Ends the outages that must not affect this request. */
  endBefore(seen: SeenRequest): void {
    for (const outage of this.all) {
      if (seen.node.nowMs < outage.endsAtMs && !outage.isReaction(seen)) continue;
      outage.remove();
      this.all.delete(outage);
    }
  }

  endAll(): void {
    for (const { remove } of this.all) remove();
    this.all.clear();
  }

  private begin(rule: FaultRule, endsAtMs: number, isReaction: Outage['isReaction']): void {
    this.all.add({ rule, remove: this.faults.insert(rule), endsAtMs, isReaction });
  }
}

/**
 * Follows an evicted member's requests until it has its new assignment. aiokafka keeps fetching during a classic
 * rebalance and then discards those records, which the audit would count as read.
 */
function watchRejoin(groupId: string, evictedId: string): Outage['isReaction'] {
  let hasJoined = false;
  let syncedAtMs: number | null = null;
  return (seen) => {
    const { api, request, node } = seen;
    if (syncedAtMs !== null)
      return node.nowMs >= syncedAtMs + LOOKUP_WAIT_MS_MAX || looksUpOffsets(seen, groupId);
    if (request['groupId'] !== groupId) return false;
    const isEvicted = request['memberId'] === '' || request['memberId'] === evictedId;
    hasJoined ||= isEvicted && api.key === ApiKey.JoinGroup;
    if (hasJoined && api.key === ApiKey.SyncGroup) syncedAtMs = node.nowMs;
    // In the newer protocols, a member gives up its partitions before it rejoins.
    return isEvicted && request['memberEpoch'] === 0;
  };
}

function senderOf({ clientId }: SeenRequest): { readonly clientId?: string } {
  return clientId === null ? {} : { clientId };
}
