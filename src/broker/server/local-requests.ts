/**
 * Serves this node's requests to the active controller when that is in this process, by calling the handlers directly.
 */
import { assert } from '../../base/assert.ts';
import type { EnvelopeRequest } from '../../protocol/generated/envelope.ts';
import { ANONYMOUS_PRINCIPAL, type Requester } from '../connections/request-context.ts';
import type { ChannelRequest } from '../controller/controller-channel.ts';
import { NO_TICKET } from '../node/response-queue.ts';
import { handleForwardedLocally } from './forwarder.ts';
import { handleGuarded } from './guarded-handler.ts';
import type { RequestPorts } from './request-ports.ts';

export function serveLocal(broker: RequestPorts, channelRequest: ChannelRequest): void {
  const { request, cause, client } = channelRequest;
  if (client !== NO_TICKET) {
    serveForwarded(broker, channelRequest);
    return;
  }
  const api = broker.apis.get(channelRequest.api.key);
  const followUp = { kind: 'askedHere', channelRequest } as const;
  const context = {
    ticket: broker.tickets.open(channelRequest.ticket, followUp),
    apiKey: api.key,
    apiVersion: api.maxVersion,
    correlationId: cause?.correlationId ?? 0,
    clientId: cause?.clientId ?? null,
    requester: cause?.requester ?? LOOPBACK,
  };
  handleGuarded(broker, api, context, request);
}

/** Serves a client request that was queued for forwarding, without an Envelope. */
function serveForwarded(broker: RequestPorts, channelRequest: ChannelRequest): void {
  broker.channel.forget(channelRequest);
  const followUp = broker.tickets.close(channelRequest.ticket, null)?.followUp;
  assert(followUp?.kind === 'forwarded', 'a forwarded request must have a follow-up');
  const { requestData } = channelRequest.request as EnvelopeRequest;
  handleForwardedLocally(broker, followUp, requestData);
}

/** The requester of a request that this node sends to itself. */
const LOOPBACK: Requester = {
  connectionId: 0,
  listenerName: '',
  localAddress: '',
  localPort: 0,
  remoteAddress: '',
  remotePort: 0,
  certificateSubject: null,
  isController: true,
  principal: ANONYMOUS_PRINCIPAL,
  isByToken: false,
  host: '',
  isOwnNode: true,
  clientId: '',
  clientSoftwareName: '',
  clientSoftwareVersion: '',
};
