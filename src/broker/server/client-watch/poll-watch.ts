/** Reports the members that leave their group because the application has exceeded `max.poll.interval.ms`. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { LeaveGroupRequest } from '../../../protocol/generated/leave-group.ts';
import { hasTrait } from '../../../protocol/libraries/known-clients.ts';
import type { GroupHost } from '../../coordinators/groups/group-host.ts';
import {
  type ClientEventListener,
  ENTRIES_MAX,
  keyOf,
  type PollOverrunEvent,
} from '../../core/hints/client-events.ts';
import type { NodeView } from '../../node/node-view.ts';
import { errorsIn } from '../response-errors.ts';
import type { WatchedConnection } from './watched-connection.ts';

/** The reason that Java's consumer gives. */
const POLL_TIMEOUT_REASON = 'consumer poll timeout has expired';

type Ports = Pick<NodeView, 'nowMs' | 'wallMs'> & { readonly groups: Pick<GroupHost, 'statusOf'> };
type From = Pick<WatchedConnection, 'sender' | 'onResponse'>;
type Join = { readonly atMs: number; readonly intervalMs: number };

export class PollWatch {
  private readonly broker: Ports;
  private readonly emit: ClientEventListener;
  /** By group and client id, because a member may leave on another connection. */
  private readonly joins: RecentItems<Join> = new RecentItems(ENTRIES_MAX);
  /** By group, the last member that has left without a reason, after at least one interval. */
  private readonly suspects: RecentItems<PollOverrunEvent> = new RecentItems(ENTRIES_MAX);

  constructor(broker: Ports, emit: ClientEventListener) {
    this.broker = broker;
    this.emit = emit;
  }

  /** A consumer sends its `max.poll.interval.ms` as the rebalance timeout. */
  onJoin({ sender }: From, group: string, intervalMs: number): void {
    if (intervalMs > 0)
      this.joins.put(keyOf(group, sender.clientId), { atMs: this.broker.nowMs, intervalMs });
  }

  onLeave({ sender }: From, group: string, members: LeaveGroupRequest['members'] = []): void {
    const join = this.joins.find(keyOf(group, sender.clientId));
    if (join === undefined) return;
    const { groups, nowMs, wallMs } = this.broker;
    const { atMs, intervalMs } = join;
    const isStated = members.some(({ reason }) => reason?.startsWith(POLL_TIMEOUT_REASON));
    const isPossible =
      hasTrait(sender.library, 'leavesWithoutReason') && nowMs - atMs >= intervalMs;
    if (!isStated && !isPossible) return;
    const offsets = groups.statusOf(group, nowMs, wallMs)?.offsets ?? [];
    const event = {
      kind: 'pollOverrun',
      ...sender,
      group,
      intervalMs,
      isStated,
      offsets,
      wallMs,
    } as const;
    if (isStated) this.emit(event);
    else this.suspects.put(group, event);
  }

  /** A consumer that closes commits first. One that commits after it has left was still processing a record. */
  onCommit(from: From, apiKey: number, group: string): void {
    const suspect = this.suspects.find(group);
    if (suspect === undefined) return;
    this.suspects.delete(group);
    from.onResponse = (response: object) => {
      if (errorsIn(apiKey, response).some((it) => it.errorCode === ErrorCode.UNKNOWN_MEMBER_ID))
        this.emit(suspect);
    };
  }
}
