/**
 * The requests between replicas of the metadata quorum: Vote, BeginQuorumEpoch, EndQuorumEpoch, Fetch and FetchSnapshot
 * of the metadata log, and voter changes (KIP-595, KIP-630, KIP-853). core/raft decides all of them. The responses
 * return through `quorum-ports.ts`, some in a later tick.
 */

import type { ApiKey } from '../../../protocol/api-keys.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { fromWireRequest } from '../../core/raft/raft-wire-request.ts';
import type { ControllerPorts } from './controller-ports.ts';

export function handleQuorumRequest(
  broker: ControllerPorts,
  context: RequestContext,
  request: object,
): void {
  const { ticket, apiKey, apiVersion, requester } = context;
  const raftRequest = fromWireRequest(apiKey as ApiKey, apiVersion, request);
  if (raftRequest === null) broker.reply(ticket, INVALID);
  else broker.quorum.onRequest(ticket, requester.listenerName, raftRequest);
}

/** An INVALID_REQUEST response with the required fields of all quorum APIs. */
const INVALID = {
  throttleTimeMs: 0,
  errorCode: ErrorCode.INVALID_REQUEST,
  errorMessage: null,
  sessionId: 0,
  topics: [],
  responses: [],
  nodeEndpoints: [],
};
