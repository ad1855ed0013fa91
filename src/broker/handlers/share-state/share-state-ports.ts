/** The dependencies of the share group state handlers: this node's share coordinator. */
import type { Uuid } from '../../../base/uuid.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareStateHost } from '../../coordinators/share-state/share-state-host.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import type { HandlerPorts } from '../handler-ports.ts';

export interface ShareStatePorts extends HandlerPorts {
  readonly tickets: TicketOpener<ShareStateFollowUp>;
  readonly shareState: ShareStateHost;
}

export type RequestedTopic = { readonly topicId: Uuid; readonly partitionCount: number };

/** Builds the response once every partition has its result. The results are in the order of `topics`. */
export type ShareStateFollowUp = {
  readonly kind: 'shareState';
  readonly context: RequestContext;
  readonly topics: readonly RequestedTopic[];
};
