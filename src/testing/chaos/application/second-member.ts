/** Joins a group with a real member, which takes partitions, neither reads nor commits, and leaves again. */
import { messageOf } from '../../../base/error-message.ts';
import { assignorNames } from '../../../broker/core/config/assignor-names.ts';
import { formatList } from '../../../broker/core/why/formatting.ts';
import type { Client } from '../../../client/client.ts';
import { ConsumerGroupMember } from '../../../client/group/consumer-group-member.ts';
import { GroupMember } from '../../../client/group/group-member.ts';
import type { Member } from '../../../client/group/member.ts';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { newUuid } from '../../../platform/new-uuid.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { sleep } from '../../../platform/timers.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { SECOND_MEMBER_CLIENT_IDS } from '../../../protocol/client-kind.ts';
import { findMemberships, type Membership } from '../../faults/events/event-targets.ts';
import { FaultRule } from '../../faults/fault-rule.ts';
import { partitionsOf, type SeenRequest } from '../../faults/seen-request.ts';
import type { ApplicationPlan } from '../../verdict/faults/chaos-kinds.ts';
import { VARIANTS } from '../../verdict/faults/fault.ts';
import type { ChaosContext } from './application-chaos.ts';
import { DeliveryChaos, type DueDelivery } from './delivery-chaos.ts';
import { SLOWED_MS_MAX, SLOWED_RESPONSE_MS } from './group-chaos.ts';

const POLL_INTERVAL_MS = 100;
const JOIN_MS_MAX = 2000;
/** A member commits when it gives up its partitions, which does not show that it will resume. */
const REVOCATION_MS = 1500;
const LEAVE_TIMEOUT_MS = 5000;
/** The application gets its partitions back at a heartbeat, which kafkajs sends after a fetch of up to 5 s. */
const RETURN_MS = 5000;

/** The `uniform` assignor gives a new member the last partitions. This one asks for `range`, with an id that sorts first. */
class FirstRangeMember extends ConsumerGroupMember {
  protected override readonly serverAssignor: string = 'range';
  protected override readonly memberId: string = `(${newUuid()})`;
}

export class SecondMember extends DeliveryChaos {
  private readonly connect: (clientId: string) => Promise<Client>;
  private readonly clients: Set<Client> = new Set();

  constructor(context: ChaosContext, connect: (clientId: string) => Promise<Client>) {
    super(context);
    this.connect = connect;
  }

  override stop(): void {
    super.stop();
    for (const client of this.clients) void client.close();
  }

  protected onDue({ plan, seen, topic, membership }: DueDelivery): void {
    if (this.canJoin(membership)) void this.visit(plan, seen, topic, membership);
  }

  /** Never rejects: the fault's text says what went wrong. */
  private async visit(
    plan: ApplicationPlan,
    seen: SeenRequest,
    topic: string,
    membership: Membership,
  ): Promise<void> {
    const { groupId } = membership.group;
    const moment = seen.api.key === ApiKey.Fetch ? 'read' : 'commit';
    const timing = this.timingOf(plan);
    const stayMs = timing === 'immediate' ? 0 : VARIANTS.stayMs[plan.variant];
    const startMs = nowMs();
    const missText = (reason: string): string =>
      `A second member got no partition of group ${groupId}: ${reason}.`;
    const text = missText('the command ended first');
    this.note(plan, seen, {
      moment,
      text,
      isIncomplete: true,
      isPending: true,
      reader: `${topic} ${groupId}`,
      heldMs: SLOWED_MS_MAX,
    });
    const endSlowness = timing === 'immediate' ? () => {} : this.slowDown(membership);
    if (moment === 'read' && timing !== null && timing !== 'immediate')
      this.deliverAtHeartbeat(seen, topic, membership, () =>
        this.untilJoined(groupId).then(() => {
          endSlowness();
          void this.wait(REVOCATION_MS).then(() => this.watchRecovery(plan, topic, membership));
        }),
      );
    else this.hurry(seen);
    let client: Client | undefined;
    let member: Member | undefined;
    let taken: string[] = [];
    try {
      client = await this.connect(SECOND_MEMBER_CLIENT_IDS[aimsAtLast(seen, membership) ? 1 : 0]!);
      this.clients.add(client);
      member = this.newMember(client, seen, membership);
      taken = await this.stay(member, SLOWED_MS_MAX, true);
      endSlowness();
      if (taken.length === 0)
        throw new Error('the assignor gave it none, as a sticky one does with a single partition');
      this.releaseAck(topic);
      this.amend(plan, {
        isIncomplete: undefined,
        heldMs: Math.ceil(nowMs() - startMs) + stayMs + RETURN_MS,
        text: `A second member of group ${groupId} took ${formatList(taken)} for ${stayMs} ms.`,
      });
      await this.stay(member, stayMs, false);
    } catch (error) {
      if (taken.length === 0) this.amend(plan, { text: missText(messageOf(error)) });
    }
    this.releaseAck(topic);
    endSlowness();
    // If the member cannot leave, its session expires.
    await Promise.allSettled([member?.close(LEAVE_TIMEOUT_MS)]);
    await client?.close();
    this.amend(plan, { isPending: undefined });
    if (taken.length > 0) await this.watchRecovery(plan, topic, membership);
  }

  /** Waits briefly for the second member, because a heartbeat that overtakes it would learn of no rebalance. */
  private async untilJoined(groupId: string): Promise<void> {
    const hasJoined = (): boolean =>
      SECOND_MEMBER_CLIENT_IDS.some(
        (clientId) =>
          findMemberships(this.faults.events.brokers, { group: groupId, clientId }, { seen: null })
            .length > 0,
      );
    const endMs = nowMs() + JOIN_MS_MAX;
    while (!this.isStopped && nowMs() < endMs && !hasJoined())
      await this.wait(POLL_INTERVAL_MS / 10);
  }

  /** Takes part in rebalances for a time, which begins with the first one. Returns the member's partitions. */
  private async stay(
    member: Member,
    durationMs: number,
    endsWhenAssigned: boolean,
  ): Promise<string[]> {
    let owned: string[] = [];
    let endMs = Infinity;
    while (!this.isStopped && nowMs() < endMs) {
      if (member instanceof ConsumerGroupMember && !member.mustRejoin) await member.heartbeat();
      if (member.mustRejoin) owned = (await member.join()).map(topicPartitionKey);
      if (endsWhenAssigned && owned.length > 0) break;
      endMs = Math.min(endMs, nowMs() + durationMs);
      await sleep(POLL_INTERVAL_MS);
    }
    return owned;
  }

  private newMember(client: Client, seen: SeenRequest, membership: Membership): Member {
    const { groupId, protocol } = membership.group;
    const topics = membership.member.subscribedTopics;
    if (protocol === 'consumer') {
      const offered = assignorNames(seen.node.config.list('group.consumer.assignors'));
      return offered.includes('range') && !aimsAtLast(seen, membership)
        ? new FirstRangeMember(client, groupId, topics)
        : new ConsumerGroupMember(client, groupId, topics);
    }
    const name = this.assignors.find(groupId)!;
    const assign = (): never => {
      throw new Error("the application's member left the group first");
    };
    const assignor = { name, assign, isCooperative: name.startsWith('cooperative') };
    return new GroupMember(client, groupId, topics, {
      assignor,
      heartbeatIntervalMs: POLL_INTERVAL_MS,
    });
  }

  private slowDown({ group, member: { clientId } }: Membership): () => void {
    const delayMs = SLOWED_RESPONSE_MS;
    const removals = [
      this.insert(new FaultRule({ api: 'OffsetCommit', group: group.groupId, delayMs })),
      this.insert(new FaultRule({ api: 'Fetch', clientId, hasRecords: true, delayMs })),
    ];
    return () => {
      for (const remove of removals) remove();
    };
  }
}

/** Aims at the partition that the application is working on, because only that one can have stale state. */
function aimsAtLast(seen: SeenRequest, { member }: Membership): boolean {
  const [busy] = partitionsOf(seen);
  const owned = member.assignment.find(({ topic }) => topic === busy?.topic)?.partitions ?? [];
  return owned.length > 1 && busy!.partition >= owned.length / 2;
}
