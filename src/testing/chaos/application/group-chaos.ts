/**
 * What the kinds of chaos that rebalance a consumer group share.
 *
 * A member learns of a rebalance from its next heartbeat, after 3 or 5 s by default, and a short test ends before that.
 * A slow broker solves this: the first records arrive just before that heartbeat, and their acknowledgement after it.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { isApplication } from '../../../protocol/client-kind.ts';
import type { JoinGroupRequest } from '../../../protocol/generated/join-group.ts';
import type { Membership } from '../../faults/events/event-targets.ts';
import type { FaultRule } from '../../faults/fault-rule.ts';
import { partitionsOf, type SeenRequest } from '../../faults/seen-request.ts';
import type { ApplicationPlan } from '../../verdict/faults/chaos-kinds.ts';
import {
  ACK_MS_MAX,
  STALL_MS,
  scopeOf,
  type Timing,
  timingOf,
} from '../../verdict/faults/fault.ts';
import { ApplicationChaos } from './application-chaos.ts';

/** A fault that begins at a later request delays the member's responses until the heartbeat instead. */
export const SLOWED_RESPONSE_MS = 500;
export const SLOWED_MS_MAX = 6000;
const HEARTBEAT_API_KEYS: readonly number[] = [
  ApiKey.SyncGroup,
  ApiKey.Heartbeat,
  ApiKey.ConsumerGroupHeartbeat,
];
export const GROUP_API_KEYS: readonly number[] = [
  ...HEARTBEAT_API_KEYS,
  ApiKey.JoinGroup,
  ApiKey.OffsetCommit,
  ApiKey.Produce,
  ApiKey.Fetch,
];
const GROUPS_MAX = 10_000;
/** Just above the default heartbeat intervals. kafkajs and Sarama send no heartbeat while a fetch is pending. */
const CLASSIC_HEARTBEAT_MS = 3100;
const CONSUMER_HEARTBEAT_MS = 5100;
/** The time that a handler gets to take its records before the rebalance. */
const HANDLING_MS = 100;
/** How long an acknowledgement waits for a consumer. */
const ACK_WITHOUT_READER_MS = 1500;
/** A pending fetch delays a rejoin, by up to 10 s in kafka-go. */
const SHORT_FETCH_MS = 30;
const RECOVERY_POLL_MS = 200;

type AwaitedHeartbeat = { readonly delivery?: FaultRule; readonly onHeartbeat: () => unknown };

export abstract class GroupChaos extends ApplicationChaos {
  /** The assignor that the latest member of each classic group prefers. */
  protected readonly assignors: RecentItems<string> = new RecentItems(GROUPS_MAX);
  /** The next two are keyed by member id. */
  private readonly heartbeatsMs: RecentItems<number> = new RecentItems(GROUPS_MAX);
  private readonly awaited: Map<string, AwaitedHeartbeat> = new Map();
  /** The acknowledgement of the first write to each topic if it is held, or of the latest that a later round holds. */
  private readonly acks: RecentItems<FaultRule | null> = new RecentItems(GROUPS_MAX);
  private readonly acksByConnection: WeakMap<object, string> = new WeakMap();
  /** Until when the fetches of each client id return quickly. */
  private readonly hurriedUntilMs: Map<string, number> = new Map();

  /** The latest call of `watchRecovery` for each fault. */
  private readonly recoveries: Map<string, object> = new Map();

  protected onRequest(seen: SeenRequest): Promise<unknown> | undefined {
    const { key } = seen.api;
    if (key === ApiKey.Produce) this.holdAck(seen);
    else if (key === ApiKey.Fetch) this.shortenFetch(seen);
    else if (key === ApiKey.JoinGroup) {
      const { groupId, protocols } = seen.request as JoinGroupRequest;
      this.assignors.put(groupId, protocols[0]?.name ?? '');
    } else if (HEARTBEAT_API_KEYS.includes(key)) return this.onHeartbeat(seen);
    return undefined;
  }

  /** A seed has one stream for each group. A plan has one for each topic of a group. */
  protected streamOf(groupId: string, topic: string): string {
    return this.context.aim === null ? groupId : `${topic} ${groupId}`;
  }

  /** Returns null for a fault that begins at a later request. */
  protected timingOf({ position, variant }: ApplicationPlan): Timing | null {
    return (
      timingOf(this.context.fault) ??
      (position > 1 ? null : variant === 1 ? 'heartbeat' : 'heldAck')
    );
  }

  /** Delays the response that is about to leave until the member's next heartbeat, which then waits for `onHeartbeat`. */
  protected deliverAtHeartbeat(
    seen: SeenRequest,
    topic: string,
    { group, member }: Membership,
    onHeartbeat: () => unknown,
  ): void {
    const intervalMs = group.protocol === 'classic' ? CLASSIC_HEARTBEAT_MS : CONSUMER_HEARTBEAT_MS;
    const delayMs = Math.max(
      1,
      (this.heartbeatsMs.find(member.memberId) ?? nowMs()) + intervalMs - nowMs(),
    );
    this.awaited.set(member.memberId, {
      delivery: this.hitNow(seen, { hasRecords: true, delayMs }),
      onHeartbeat,
    });
    this.hurry(seen);
    const ack = this.acks.find(topic);
    if (ack) ack.delayMsMax = ACK_MS_MAX;
  }

  /** Makes the member's next heartbeat wait for `onHeartbeat`. */
  protected atHeartbeat({ member }: Membership, onHeartbeat: () => unknown): void {
    this.awaited.set(member.memberId, { onHeartbeat });
  }

  /**
   * Marks a planned fault with `isStalled` if the member keeps running, but commits nothing from now on. Only the time
   * counts in which it has records to commit. A later call for the same fault starts again. Never rejects.
   */
  protected async watchRecovery(
    plan: ApplicationPlan,
    topic: string,
    { group: { groupId }, member: { memberId } }: Membership,
  ): Promise<void> {
    if (this.context.aim === null || scopeOf(this.context.fault).isLater) return;
    const { audit } = this.faults;
    const before = audit.progressOf(groupId, topic);
    this.recoveries.set(plan.id, before);
    this.amend(plan, { isStalled: undefined });
    let sinceMs = nowMs();
    while (!this.isStopped && this.recoveries.get(plan.id) === before) {
      const { committedCount, isCaughtUp } = audit.progressOf(groupId, topic);
      const isPresent = audit.isPresent(groupId, memberId);
      if (committedCount > before.committedCount) {
        // The commit of a later test's consumer does not clear this one.
        if (isPresent) this.amend(plan, { isStalled: undefined });
        return;
      }
      if (isCaughtUp || !isPresent) sinceMs = nowMs();
      else if (nowMs() - sinceMs >= STALL_MS) this.amend(plan, { isStalled: true });
      await this.wait(RECOVERY_POLL_MS);
    }
  }

  protected hurry({ clientId }: SeenRequest): void {
    this.hurriedUntilMs.set(clientId ?? '', nowMs() + ACK_MS_MAX);
  }

  protected releaseAck(topic: string): void {
    const rule = this.acks.find(topic);
    if (rule) rule.delayMsMax = 0;
  }

  private onHeartbeat({ request }: SeenRequest): Promise<unknown> | undefined {
    const memberId = request['memberId'] as string;
    this.heartbeatsMs.put(memberId, nowMs());
    const awaited = this.awaited.get(memberId);
    if (awaited === undefined) return undefined;
    this.awaited.delete(memberId);
    if (awaited.delivery) awaited.delivery.delayMsMax = 0;
    return this.wait(HANDLING_MS).then(awaited.onHeartbeat);
  }

  private shortenFetch(seen: SeenRequest): void {
    const isHurried = nowMs() < (this.hurriedUntilMs.get(seen.clientId ?? '') ?? -Infinity);
    if (isHurried && (seen.request['maxWaitMs'] as number) > SHORT_FETCH_MS)
      this.hitNow(seen, {}).replacedFields = { maxWaitMs: SHORT_FETCH_MS };
  }

  private holdAck(seen: SeenRequest): void {
    // Responses keep their order, so a handler that shares the test's producer would wait behind the held one.
    const earlier = this.acksByConnection.get(seen.requester);
    const topic = partitionsOf(seen)[0]?.topic;
    if (earlier !== undefined && earlier !== topic) this.releaseAck(earlier);
    if (topic === undefined || seen.request['acks'] === 0) return;
    const isFirst = this.acks.find(topic) === undefined;
    if (!isFirst && !scopeOf(this.context.fault).isLater) return;
    const rule = this.holdsAckOf(topic) ? this.hitNow(seen, { delayMs: ACK_MS_MAX }) : null;
    if (isFirst || rule !== null) this.acks.put(topic, rule);
    if (rule === null) return;
    rule.delayMsMax = ACK_WITHOUT_READER_MS;
    this.acksByConnection.set(seen.requester, topic);
  }

  protected holdsAckOf(topic: string): boolean {
    const { aim, fault } = this.context;
    if (aim !== null) return timingOf(fault) === 'heldAck' && aim.hitsTopic(topic);
    return this.faults.events.brokers.some((broker) =>
      broker.groups.groupIds().some((groupId) => {
        const members = broker.groups.statusOf(groupId, broker.nowMs, broker.wallMs)?.members ?? [];
        const isReader = members.some(
          (it) => isApplication(it) && it.subscribedTopics.includes(topic),
        );
        const plan = isReader ? this.planOf(groupId) : null;
        return plan !== null && !this.injected.has(plan.id) && this.timingOf(plan) === 'heldAck';
      }),
    );
  }
}
