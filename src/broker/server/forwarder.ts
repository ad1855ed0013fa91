/**
 * Forwards requests that only the active controller can handle, and returns its responses unchanged (KIP-590). Config
 * changes are partly handled by the broker (`config-forwarding.ts`). The original header is forwarded too, so that the
 * inner response carries the client's correlation id.
 */

import { apiName, requestHeaderVersion, responseHeaderVersion } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { EnvelopeResponse } from '../../protocol/generated/envelope.ts';
import { readRequestHeader } from '../../protocol/generated/headers.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import type { ReplySlot } from '../connections/connection.ts';
import type { Requester } from '../connections/request-context.ts';
import { envelopeOf } from '../controller/client-envelope.ts';
import type { ControllerReply } from '../controller/controller-channel.ts';
import { apiError } from '../core/controller/api-error.ts';
import type { FollowUpOf } from '../node/internal-tickets.ts';
import {
  type DecidedConfigs,
  preprocessConfigs,
  undecidedRequest,
  withDecidedConfigs,
} from './config-forwarding.ts';
import { handleGuarded } from './guarded-handler.ts';
import type { FollowUp, RequestPorts } from './request-ports.ts';

/**
 * How long a forwarded request may wait for the controller's response, as in Kafka's NodeToControllerChannelManager.
 */
const FORWARD_TIMEOUT_MS = 60_000;

export function forwardRequest(
  broker: RequestPorts,
  slot: ReplySlot,
  frame: Buffer,
  requester: Requester,
  request: object,
): void {
  const { ticket } = slot;
  const decided = preprocessConfigs(broker, slot, requester, request);
  // The frame is copied, because its memory is valid only until the tick ends.
  const requestData =
    decided === null ? Buffer.from(frame) : undecidedRequest(slot, frame, request, decided);
  if (requestData === null) {
    broker.reply(ticket, withDecidedConfigs(slot, decided!, null));
    return;
  }
  const envelope = envelopeOf(requester, requestData);
  const ownTicket = broker.tickets.open(ticket, { kind: 'forwarded', ticket, request, decided });
  broker.channel.forward(ticket, ownTicket, envelope, FORWARD_TIMEOUT_MS);
}

/**
 * Handles a request that was queued for forwarding, after this node has become the active controller. No Envelope is
 * used.
 */
export function handleForwardedLocally(
  broker: RequestPorts,
  { ticket, decided }: FollowUpOf<FollowUp, 'forwarded'>,
  frame: Buffer,
): void {
  const slot = broker.connections.findSlot(ticket);
  if (slot === undefined) return;
  if (decided !== null) {
    // The queued config request lacks the resources that this broker already handled, so make the client retry it.
    broker.responses.refuse(ticket);
    return;
  }
  const connection = broker.connections.find(slot.connectionId);
  if (connection === undefined) return;
  const { apiKey, apiVersion } = slot;
  const api = broker.apis.get(apiKey);
  try {
    const reader = new WireReader(frame);
    const headerVersion = requestHeaderVersion(apiKey, apiVersion);
    const { correlationId, clientId } = readRequestHeader(reader, headerVersion);
    const request = api.read(reader, apiVersion);
    const { requester } = connection;
    const context = { ticket, apiKey, apiVersion, correlationId, clientId, requester };
    handleGuarded(broker, api, context, request);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    broker.responses.refuse(ticket);
  }
}

export function onForwarded(
  broker: RequestPorts,
  { ticket, request, decided }: FollowUpOf<FollowUp, 'forwarded'>,
  reply: ControllerReply,
): void {
  const slot = broker.connections.findSlot(ticket);
  if (slot === undefined) return;
  const envelope = reply as EnvelopeResponse | null;
  if (envelope?.errorCode === ErrorCode.NONE && envelope.responseData !== null) {
    if (decided !== null) {
      respondWithConfigResults(broker, slot, decided, envelope.responseData);
      return;
    }
    if (broker.quotas.isEnabled) throttleForwarded(broker, slot, envelope.responseData);
    broker.responses.putFrame(ticket, envelope.responseData);
    return;
  }
  // As in Kafka's ForwardingManager, a closed connection makes the client negotiate its API versions again.
  if (envelope?.errorCode === ErrorCode.UNSUPPORTED_VERSION) {
    broker.logger.warn(
      'closing connection: the controller does not support the version of a forwarded request',
    );
    broker.responses.refuse(ticket);
    return;
  }
  const error =
    envelope === null
      ? apiError(ErrorCode.REQUEST_TIMED_OUT, 'The controller did not respond in time.')
      : apiError(
          ErrorCode.UNKNOWN_SERVER_ERROR,
          `The controller refused the Envelope with error ${envelope.errorCode}.`,
        );
  broker.warnings.warn(
    broker.nowMs,
    `cannot forward ${apiName(slot.apiKey)}: ${error.errorMessage}`,
    {},
  );
  if (decided === null) {
    broker.reply(ticket, broker.apis.get(slot.apiKey).errorResponse!(error, request));
    return;
  }
  const outcomes = decided.outcomes.map((outcome) => outcome ?? error);
  broker.reply(ticket, withDecidedConfigs(slot, { resources: decided.resources, outcomes }, null));
}

/** Throttles the client for the longer of the controller's throttle time and this broker's own. */
function throttleForwarded(broker: RequestPorts, slot: ReplySlot, reply: Buffer): void {
  const { apiKey, apiVersion } = slot;
  // The first field follows the correlation id and, in header version 1, one byte for the empty tagged fields.
  const position = 4 + responseHeaderVersion(apiKey, apiVersion);
  const isFirst = apiVersion >= broker.apis.get(apiKey).throttleTimeFirstSince;
  // A response that is too short to contain the field is passed on unchanged.
  const hasThrottleField = isFirst && reply.length >= position + 4;
  const controllerMs = hasThrottleField ? reply.readInt32BE(position) : 0;
  const throttleTimeMs = broker.quotas.onForwardedReply(slot, controllerMs);
  if (hasThrottleField && throttleTimeMs !== controllerMs)
    reply.writeInt32BE(throttleTimeMs, position);
}

function respondWithConfigResults(
  broker: RequestPorts,
  slot: ReplySlot,
  decided: DecidedConfigs,
  responseData: Buffer,
): void {
  try {
    broker.reply(slot.ticket, withDecidedConfigs(slot, decided, responseData));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    broker.logger.warn(
      `closing connection: the controller's response is malformed: ${error.message}`,
    );
    broker.responses.refuse(slot.ticket);
  }
}
