/** What the kinds of chaos that rebalance a consumer group share. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { JoinGroupRequest } from '../../../protocol/generated/join-group.ts';
import type { SeenRequest } from '../../faults/seen-request.ts';
import { ApplicationChaos } from './application-chaos.ts';

/**
 * A member learns of a rebalance from its next heartbeat, after 3 or 5 s by default. Its responses are delayed until then,
 * because a short test would end first.
 */
export const SLOWED_RESPONSE_MS = 500;
export const SLOWED_MS_MAX = 6000;
const GROUPS_MAX = 10_000;

export abstract class GroupChaos extends ApplicationChaos {
  /** The assignor that the latest member of each classic group prefers. */
  protected readonly assignors: RecentItems<string> = new RecentItems(GROUPS_MAX);

  protected noteJoin({ request }: SeenRequest): void {
    const { groupId, protocols } = request as JoinGroupRequest;
    this.assignors.put(groupId, protocols[0]?.name ?? '');
  }
}
