/**
 * Delivers processed records again, as after a crash before their commit. The group's commits store its earlier offsets
 * until the member has rejoined. Commits in transactions are left alone, because no crash separates them from their output.
 */
import { groupBy } from '../../../base/collections/maps.ts';
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { QueuedResponse } from '../../../broker/node/response-queue.ts';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { isApplication } from '../../../protocol/client-kind.ts';
import type { FetchRequest } from '../../../protocol/generated/fetch.ts';
import type { ListOffsetsRequest } from '../../../protocol/generated/list-offsets.ts';
import type { OffsetCommitRequest } from '../../../protocol/generated/offset-commit.ts';
import { hasTrait } from '../../../protocol/libraries/known-clients.ts';
import { EARLIEST_TIMESTAMP } from '../../../protocol/list-offsets-timestamps.ts';
import { partitionNameOf, type TopicFields } from '../../audit/watch.ts';
import { findMemberships, type Membership } from '../../faults/events/event-targets.ts';
import {
  type FetchedPartition,
  partitionsOf,
  type SeenRequest,
} from '../../faults/seen-request.ts';
import { isEagerAssignor } from '../../verdict/faults/assignors.ts';
import type { ApplicationKind, ApplicationPlan } from '../../verdict/faults/chaos-kinds.ts';
import { BATCH_MS, scopeOf, VARIANTS } from '../../verdict/faults/fault.ts';
import { type ChaosFault, ordinal } from '../../verdict/faults/fault-text.ts';
import { byAssignment, byLookup } from '../../verdict/model/attribution.ts';
import { looksUpOffsets } from '../offset-lookup.ts';
import { GROUP_API_KEYS, GroupChaos, SLOWED_MS_MAX, SLOWED_RESPONSE_MS } from './group-chaos.ts';
import { LastRecord } from './last-record.ts';
import { deliveredEnds, LaterRounds } from './later-rounds.ts';

const PARTITIONS_MAX = 10_000;
/** A member that still fetches this long after a repeat has had time to handle it. */
const SETTLING_MS = 200;
/** After a repeat, the last record waits this long, so that a test which takes a fixed number of records ends without it. */
const LAST_RECORD_MS = 800;
const LAST_RECORD_MS_MAX = 10_000;

type Position = { readonly connectionId: unknown; readonly start: number; readonly offset: number };

type Withheld = { readonly last: LastRecord; readonly release: () => void };

type Rewind = {
  readonly plan: ApplicationPlan;
  readonly membership: Membership;
  readonly topic: string;
  /** The offsets to return to, by `topic-partition`. */
  readonly offsets: ReadonlyMap<string, number>;
  readonly startMs: number;
  /** When the commits are left alone again. */
  endsAtMs: number;
  isEvicted: boolean;
  /** Whether a rebalance makes the member give up its positions, which lets it commit first. */
  isEager: boolean;
  withheld?: Withheld;
  /** Whether a commit has shown that the application, and not only its client, took the first delivery. */
  isHandled: boolean;
  rejoinedAtMs: number | null;
  /** The client ids that have looked up where to continue since the rejoin. No other client's fetch is the repeat. */
  readonly lookups: Set<string>;
  repeatedAtMs: number | null;
};

export class Redeliver extends GroupChaos {
  protected readonly kind: ApplicationKind = 'redeliver';
  protected readonly apiKeys: readonly number[] = [
    ...GROUP_API_KEYS,
    ApiKey.InitProducerId,
    ApiKey.LeaveGroup,
    ApiKey.OffsetFetch,
    ApiKey.ListOffsets,
  ];
  /** Where each client id reads each partition. The start stands in for a missing committed offset. */
  private readonly positions: RecentItems<Position> = new RecentItems(PARTITIONS_MAX);
  /** The rewinds that have not settled, by group id. */
  private readonly rewinds: Map<string, Rewind> = new Map();
  private readonly later: LaterRounds | null = scopeOf(this.context.fault).isLater
    ? new LaterRounds((gap) => this.faults.audit.addGap(gap))
    : null;
  private hasTransactions: boolean = false;

  override beforeResponse(
    seen: SeenRequest,
    fetched: readonly FetchedPartition[],
    answer: QueuedResponse,
  ): void {
    if (fetched.length === 0 || seen.api.key !== ApiKey.Fetch || !isApplication(seen)) return;
    // A seed cannot know yet whether this group commits in transactions.
    if (this.hasTransactions && this.context.aim === null) return;
    for (const membership of findMemberships(this.faults.events.brokers, {}, { seen, fetched })) {
      for (const [topic, partitions] of groupBy(fetched, (it) => it.topic))
        this.onDelivery(seen, membership, topic, partitions, answer);
    }
  }

  override list(): ChaosFault[] {
    return this.later?.merge(super.list()) ?? super.list();
  }

  protected override holdsAckOf(topic: string): boolean {
    if (!super.holdsAckOf(topic)) return false;
    if (this.later === null) return true;
    return (
      ![...this.rewinds.values()].some((it) => it.topic === topic) && this.later.takeWrite(topic)
    );
  }

  private onDelivery(
    seen: SeenRequest,
    membership: Membership,
    topic: string,
    fetched: readonly FetchedPartition[],
    answer: QueuedResponse,
  ): void {
    const { groupId } = membership.group;
    const stream = this.streamOf(groupId, topic);
    const own = this.planOf(stream);
    if (own === null || this.injected.has(own.id)) return;
    const isRewinding = this.rewinds.has(groupId);
    const plan =
      this.later === null
        ? own
        : this.later.takeDelivery(own, topic, deliveredEnds(seen, answer, topic), isRewinding);
    if (plan === null || isRewinding) return;
    const offsets = new Map(
      fetched
        .map(topicPartitionKey)
        .map((it) => [it, this.positions.find(`${it} ${seen.clientId}`)?.offset ?? Infinity]),
    );
    const { fault } = this.context;
    if (fault.type === 'split') {
      if (this.later !== null || this.next(stream)) this.withholdLast(seen, topic, fault.delayMs);
      return;
    }
    if ((this.timingOf(plan) ?? 'immediate') === 'immediate') return;
    const rewind = this.begin(seen, { plan, membership, topic, offsets });
    if (this.timingOf(plan) === 'lastRecord') {
      rewind.withheld = this.withholdLast(seen, topic, LAST_RECORD_MS_MAX);
      this.hurry(seen);
      const taken = this.wait(BATCH_MS);
      this.atHeartbeat(membership, () => taken.then(() => this.rebalance(rewind)));
    } else this.deliverAtHeartbeat(seen, topic, membership, () => this.rebalance(rewind));
  }

  private withholdLast({ clientId }: SeenRequest, topic: string, durationMs: number): Withheld {
    const last = new LastRecord();
    const positionOf = (partition: number): number =>
      this.positions.find(`${topicPartitionKey({ topic, partition })} ${clientId}`)?.offset ?? 0;
    const selector = clientId === null ? {} : { clientId };
    const release = this.withhold(
      topic,
      durationMs,
      (it) => last.withhold(it, positionOf),
      selector,
    );
    return { last, release };
  }

  protected override onRequest(seen: SeenRequest): Promise<unknown> | undefined {
    const { key } = seen.api;
    const { groupId, memberId, memberEpoch, transactionalId } = seen.request;
    const rewind = this.rewinds.get(groupId as string);
    if (key === ApiKey.OffsetCommit) return memberId === '' ? undefined : this.onCommit(seen);
    if (key === ApiKey.InitProducerId) this.hasTransactions ||= typeof transactionalId === 'string';
    else if (key === ApiKey.Fetch) this.onFetch(seen);
    else if (key === ApiKey.OffsetFetch || key === ApiKey.ListOffsets) this.onLookup(seen);
    else if (rewind === undefined) return super.onRequest(seen);
    else if (key === ApiKey.JoinGroup || memberEpoch === 0) {
      rewind.endsAtMs = -Infinity;
      rewind.rejoinedAtMs ??= nowMs();
    } else if (key === ApiKey.LeaveGroup || (memberEpoch as number) < 0) {
      // No crash follows an orderly shutdown, so what the next member receives proves nothing. kafka-go also leaves
      // when its first join after an eviction fails.
      const isRejoining =
        rewind.isEvicted && rewind.rejoinedAtMs !== null && rewind.repeatedAtMs === null;
      if (!isRejoining) this.end(rewind);
    }
    return super.onRequest(seen);
  }

  private onLookup(seen: SeenRequest): void {
    for (const it of this.rewinds.values())
      if (it.rejoinedAtMs !== null && findsEarlierOffset(seen, it))
        it.lookups.add(seen.clientId ?? '');
  }

  private onFetch(seen: SeenRequest): void {
    const { connectionId } = seen.requester;
    const clientId = seen.clientId ?? '';
    const { candidates: own } = byAssignment(
      clientId,
      this.rewinds.values(),
      (it) => it.membership.member,
    );
    for (const topic of (seen.request as FetchRequest).topics) {
      for (const { partition, fetchOffset: offset } of topic.partitions) {
        const name = nameOf(seen, topic, partition);
        const key = `${name} ${seen.clientId}`;
        const known = this.positions.find(key);
        this.positions.put(key, {
          connectionId,
          offset,
          start: known?.connectionId === connectionId ? known.start : offset,
        });
        const { candidates } = byLookup({ clientId, offset }, this.rewinds.values(), (it) => {
          const committed = it.lookups.has(clientId) ? it.offsets.get(name) : undefined;
          return committed === undefined ? null : { clientId, committed, earliest: -1, latest: -1 };
        });
        for (const it of candidates) {
          if (
            it.repeatedAtMs === null &&
            (it.withheld?.last.hasDelivered(partition, offset) ?? true)
          )
            this.onRepeat(it, name, offset);
        }
      }
    }
    for (const it of own) {
      if (nowMs() - (it.repeatedAtMs ?? Infinity) >= SETTLING_MS) {
        if (this.hasTakenFirstDelivery(it)) this.amend(it.plan, { reach: 'settled' });
        this.end(it);
      } else if (
        it.repeatedAtMs === null &&
        nowMs() - (it.rejoinedAtMs ?? Infinity) >= SETTLING_MS
      ) {
        // A control run has no repeat, and must take as long as the run that has one.
        if (this.context.fault.type === 'rebalance') this.end(it);
      }
    }
  }

  /**
   * Returns whether the application got the first delivery. Only a commit proves that. The delivery is assumed for a member
   * that could not commit because it was evicted, and for one that had `BATCH_MS` to poll. It is never assumed for
   * a library that discards a batch that it is still collecting.
   */
  private hasTakenFirstDelivery({
    isHandled,
    isEvicted,
    isEager,
    withheld,
    membership,
  }: Rewind): boolean {
    if (isHandled) return true;
    if (hasTrait(this.faults.audit.libraryOf(membership.member.clientId), 'discardsOpenBatch'))
      return false;
    return withheld !== undefined || (isEvicted && !isEager);
  }

  private onRepeat(rewind: Rewind, name: string, offset: number): void {
    const { plan, membership, startMs } = rewind;
    rewind.repeatedAtMs = nowMs();
    const crash = `a crash before its ${this.commitText(plan)}`;
    const text = `Group ${membership.group.groupId} received ${name} again from offset ${offset}, as after ${crash}.`;
    this.amend(plan, {
      text,
      isIncomplete: undefined,
      reach: 'fetched',
      mayChangeBatches: rewind.withheld !== undefined || (rewind.isEager && !rewind.isHandled),
      heldMs: Math.ceil(nowMs() - startMs),
    });
  }

  private onCommit(seen: SeenRequest): Promise<unknown> | undefined {
    const { groupId, topics } = seen.request as OffsetCommitRequest;
    const known = this.rewinds.get(groupId);
    const rewind = known ?? this.beginAtCommit(seen);
    if (rewind === null) return undefined;
    const timing = this.timingOf(rewind.plan);
    const event = known === undefined ? this.rebalance(rewind) : undefined;
    let isAdvance = false;
    const earlier = topics.map((topic) => {
      const partitions = topic.partitions.map((it) => {
        const offset = rewind.offsets.get(nameOf(seen, topic, it.partitionIndex)) ?? Infinity;
        if (offset >= it.committedOffset) return it;
        isAdvance = true;
        return { ...it, committedOffset: offset, committedLeaderEpoch: -1 };
      });
      return { ...topic, partitions };
    });
    if (rewind.repeatedAtMs === null) rewind.isHandled ||= isAdvance;
    else if (isAdvance && rewind.isHandled) this.amend(rewind.plan, { reach: 'committed' });
    if (isAdvance) {
      const mayFail = timing === 'immediate' || rewind.rejoinedAtMs !== null;
      const isStale =
        rewind.isEvicted &&
        seen.request['memberId'] === rewind.membership.member.memberId &&
        rewind.membership.group.protocol === 'classic';
      this.amend(rewind.plan, {
        mayHaveStopped: mayFail && (rewind.repeatedAtMs === null || isStale),
      });
    }
    // The commit waits for the eviction and fails, which tells the member at once.
    if (timing === 'immediate') return event;
    if (nowMs() >= rewind.endsAtMs) return undefined;
    this.hitNow(seen, timing === null ? { delayMs: SLOWED_RESPONSE_MS } : {}).replacedFields = {
      topics: this.context.fault.type === 'rebalance' ? topics : earlier,
      // A commit that has waited behind the held heartbeat was sent before the eviction, so it succeeds.
      ...(timing !== null &&
        rewind.isEvicted && { memberId: '', generationIdOrMemberEpoch: -1, groupInstanceId: null }),
    };
    return undefined;
  }

  private beginAtCommit(seen: SeenRequest): Rewind | null {
    const [membership] = findMemberships(this.faults.events.brokers, {}, { seen });
    if (membership === undefined || this.later !== null || this.context.fault.type === 'split')
      return null;
    const offsets = this.offsetsBefore(seen, membership);
    const topic = partitionsOf(seen).find((it) => offsets.has(topicPartitionKey(it)))?.topic;
    if (topic === undefined) return null;
    const plan = this.next(this.streamOf(membership.group.groupId, topic));
    if (plan === null || this.injected.has(plan.id)) return null;
    this.hurry(seen);
    return this.begin(seen, { plan, membership, topic, offsets });
  }

  private begin(
    seen: SeenRequest,
    fields: Pick<Rewind, 'plan' | 'membership' | 'topic' | 'offsets'>,
  ): Rewind {
    const {
      plan,
      membership: {
        group: { groupId },
      },
      topic,
    } = fields;
    const startMs = nowMs();
    const rewind = {
      ...fields,
      startMs,
      endsAtMs: startMs + SLOWED_MS_MAX,
      isEvicted: false,
      isEager: false,
      isHandled: false,
      rejoinedAtMs: null,
      lookups: new Set<string>(),
      repeatedAtMs: null,
    };
    this.rewinds.set(groupId, rewind);
    const text = `The ${this.commitText(plan)} of group ${groupId} was undone, but no member fetched its records again.`;
    this.note(plan, seen, {
      moment: 'commit',
      text,
      isIncomplete: true,
      isPending: true,
      reader: `${topic} ${groupId}`,
    });
    return rewind;
  }

  private commitText({ position }: ApplicationPlan): string {
    return `${this.later === null ? ordinal(position) : 'next'} commit`;
  }

  private rebalance(rewind: Rewind): Promise<void> {
    const {
      plan,
      membership: {
        group: { groupId, protocol },
        member: { memberId, clientId },
      },
    } = rewind;
    const library = this.faults.audit.libraryOf(clientId);
    if (hasTrait(library, 'failsCommitsLocally')) this.amend(plan, { mayHaveStopped: true });
    // Only an eager member gives up its positions in a rebalance.
    rewind.isEager =
      !hasTrait(library, 'keepsPositions') &&
      protocol === 'classic' &&
      isEagerAssignor(this.assignors.find(groupId) ?? '');
    rewind.isEvicted =
      !rewind.isEager || VARIANTS.evicts[plan.variant] || this.timingOf(plan) === 'immediate';
    if (rewind.rejoinedAtMs === null) rewind.endsAtMs = nowMs() + SLOWED_MS_MAX;
    void this.watchRecovery(plan, rewind.topic, rewind.membership);
    return this.faults.events.applyToGroup({
      kind: rewind.isEvicted ? 'evict' : 'rebalance',
      groupId,
      memberId,
    });
  }

  private end({ plan, membership, topic, withheld }: Rewind): void {
    if (withheld) void this.wait(LAST_RECORD_MS).then(withheld.release);
    this.rewinds.delete(membership.group.groupId);
    this.amend(plan, { isPending: undefined });
    this.releaseAck(topic);
  }

  /** Returns the previous offsets of the partitions that a commit advances. */
  private offsetsBefore(seen: SeenRequest, { group }: Membership): Map<string, number> {
    const committed = new Map(group.offsets.map((it) => [topicPartitionKey(it), it.offset]));
    const offsets = new Map<string, number>();
    for (const topic of (seen.request as OffsetCommitRequest).topics) {
      for (const { partitionIndex, committedOffset } of topic.partitions) {
        const name = nameOf(seen, topic, partitionIndex);
        const start = this.positions.find(`${name} ${seen.clientId}`)?.start ?? Infinity;
        const offset = Math.max(start, committed.get(name) ?? -1);
        if (offset < committedOffset) offsets.set(name, offset);
      }
    }
    return offsets;
  }
}

/** Returns whether a request looks up the group's committed offsets, or resets its member to the start of the topic. */
function findsEarlierOffset(
  seen: SeenRequest,
  { membership: { group, member }, topic }: Rewind,
): boolean {
  const { api, request, clientId } = seen;
  if (api.key !== ApiKey.ListOffsets) return looksUpOffsets(seen, group.groupId);
  return (
    member.clientId === (clientId ?? '') &&
    (request as ListOffsetsRequest).topics.some(
      (it) =>
        it.name === topic &&
        it.partitions.some(({ timestamp }) => timestamp === EARLIEST_TIMESTAMP),
    )
  );
}

function nameOf({ node }: SeenRequest, topic: TopicFields, partition: number): string {
  return topicPartitionKey(partitionNameOf(node, topic, partition));
}
