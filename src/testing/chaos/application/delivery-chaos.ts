/** Finds the delivery or the commit at which `secondMember` hits a group, so that its control hits the same one. */
import { ApiKey } from '../../../protocol/api-keys.ts';
import { isApplication } from '../../../protocol/client-kind.ts';
import { findMemberships, type Membership } from '../../faults/events/event-targets.ts';
import {
  type FetchedPartition,
  partitionsOf,
  type SeenRequest,
} from '../../faults/seen-request.ts';
import { isPlainAssignor } from '../../verdict/faults/assignors.ts';
import type { ApplicationKind, ApplicationPlan } from '../../verdict/faults/chaos-kinds.ts';
import { GROUP_API_KEYS, GroupChaos } from './group-chaos.ts';

export type DueDelivery = {
  readonly plan: ApplicationPlan;
  readonly seen: SeenRequest;
  readonly topic: string;
  readonly membership: Membership;
};

export abstract class DeliveryChaos extends GroupChaos {
  protected readonly kind: ApplicationKind = 'secondMember';
  protected readonly apiKeys: readonly number[] = GROUP_API_KEYS;

  override beforeResponse(seen: SeenRequest, fetched: readonly FetchedPartition[]): void {
    if (fetched.length > 0 && isApplication(seen)) this.count(seen, fetched);
  }

  protected abstract onDue(due: DueDelivery): void;

  protected override onRequest(seen: SeenRequest): Promise<unknown> | undefined {
    if (seen.api.key === ApiKey.OffsetCommit && this.context.aim === null) this.count(seen, []);
    return super.onRequest(seen);
  }

  protected canJoin({ group: { groupId, protocol } }: Membership): boolean {
    return protocol === 'consumer' || isPlainAssignor(this.assignors.find(groupId) ?? '');
  }

  /** The stream of a group consists of its deliveries and its commits. A seed skips the groups that no member can join. */
  private count(seen: SeenRequest, fetched: readonly FetchedPartition[]): void {
    for (const membership of findMemberships(this.faults.events.brokers, {}, { seen, fetched })) {
      if (this.context.aim === null && !this.canJoin(membership)) continue;
      const topic = (fetched[0] ?? partitionsOf(seen)[0])?.topic ?? '';
      const plan = this.next(this.streamOf(membership.group.groupId, topic));
      if (plan !== null) this.onDue({ plan, seen, topic, membership });
    }
  }
}
