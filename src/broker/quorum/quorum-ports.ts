/**
 * Connects core/raft to the network. It sends Raft requests to other nodes, and passes their responses and failures
 * back to core/raft. Requests from other nodes arrive through the API handlers. Fetched records are decoded once, here.
 */

import type { FetchResponse } from '../../protocol/generated/fetch.ts';
import type { FetchSnapshotResponse } from '../../protocol/generated/fetch-snapshot.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import type { RaftBatch, RaftRequest, RaftResponse } from '../core/raft/raft-message.ts';
import { toWireRequest } from '../core/raft/raft-wire-request.ts';
import { fromWireResponse, toWireResponse } from '../core/raft/raft-wire-response.ts';
import type { NodeView } from '../node/node-view.ts';
import type { ResponseQueue } from '../node/response-queue.ts';
import type { PeerAddress } from '../peers/peer-connection.ts';
import type { PeerOutcome, PeerSender } from '../peers/peers.ts';
import { decodeMetadataBatch } from '../storage/metadata-batch.ts';
import { haltIfUnsupported } from './metadata-log.ts';
import type { FetchedBatch } from './metadata-log-tail.ts';
import type { QuorumHost, QuorumPorts } from './quorum-host.ts';

export type RaftTag = {
  readonly kind: 'raft';
  readonly correlationId: number;
  readonly request: RaftRequest;
};

/**
 * The margin by which the network timeout of a Raft request exceeds core/raft's own timeout. When the network timeout
 * passes, the connection is closed.
 */
const SLACK_MS = 1000;

export function quorumPorts(
  node: NodeView,
  peers: PeerSender<RaftTag>,
  responses: ResponseQueue,
): QuorumPorts {
  return {
    send(address: PeerAddress, request: RaftRequest, correlationId: number): void {
      const { api, request: body, minVersion } = toWireRequest(request);
      const waitMs = request.kind === 'Fetch' ? request.maxWaitMs : 0;
      const timeoutMs = node.config.int('controller.quorum.request.timeout.ms') + waitMs + SLACK_MS;
      const tag = { kind: 'raft', correlationId, request } as const;
      const to = { address, role: 'controller', lane: laneOf(request) } as const;
      peers.send({ api, request: body, minVersion, timeoutMs, tag, ...to }, node.nowMs);
    },
    reply(
      ticket: number,
      response: RaftResponse,
      records: Buffer | readonly Buffer[] | null,
    ): void {
      responses.put(ticket, toWireResponse(response, records));
    },
  };
}

/**
 * Returns the name of the connection (lane) for a Raft request. Fetches use their own, so that a vote never waits
 * behind a long poll.
 */
function laneOf({ kind }: RaftRequest): string {
  return kind === 'Fetch' || kind === 'FetchSnapshot' ? 'raft-fetch' : 'raft';
}

export function onRaftOutcome(
  quorum: QuorumHost,
  { correlationId, request }: RaftTag,
  outcome: PeerOutcome<unknown>,
): void {
  if (outcome.kind === 'failed') {
    const isVersion = outcome.reason === 'unsupportedVersion';
    const reason = isVersion ? 'unsupportedVersion' : 'disconnected';
    quorum.onOutcome({ kind: 'requestFailed', correlationId, reason });
    return;
  }
  const response = fromWireResponse(request, outcome.response);
  const batches = response === null ? null : decodeBatches(request, outcome.response);
  if (response === null || batches === null) {
    quorum.onOutcome({ kind: 'requestFailed', correlationId, reason: 'malformed' });
    return;
  }
  const chunk = chunkOf(request, outcome.response);
  quorum.onOutcome({ kind: 'response', correlationId, response, batches, chunk });
}

/**
 * Decodes the batches of a Fetch response up to the first incomplete or corrupt one. Returns null if none is valid or a
 * record is malformed. Throws a `HaltError` if a newer release has written them.
 */
function decodeBatches(request: RaftRequest, response: object): RaftBatch[] | null {
  if (request.kind !== 'Fetch') return [];
  const records = (response as FetchResponse).responses[0]?.partitions[0]?.records ?? null;
  if (records === null || !Buffer.isBuffer(records)) return [];
  haltIfUnsupported(records);
  const batches: RaftBatch[] = [];
  let at = 0;
  while (at < records.length) {
    try {
      const batch = decodeMetadataBatch(records, at);
      if (batch === null) return batches.length === 0 ? null : batches;
      const bytes = records.subarray(at, at + batch.sizeBytes);
      const payload: FetchedBatch = { bytes, batch };
      const { baseOffset, lastOffset, leaderEpoch, controlRecords } = batch;
      batches.push({ baseOffset, lastOffset, leaderEpoch, controls: controlRecords, payload });
      at += batch.sizeBytes;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return null;
    }
  }
  return batches;
}

function chunkOf(
  request: RaftRequest,
  response: object,
): { readonly sizeBytes: number; readonly payload: Buffer } | null {
  if (request.kind !== 'FetchSnapshot') return null;
  const partition = (response as FetchSnapshotResponse).topics[0]?.partitions[0];
  const bytes = partition?.unalignedRecords ?? null;
  return Buffer.isBuffer(bytes) ? { sizeBytes: bytes.length, payload: bytes } : null;
}
