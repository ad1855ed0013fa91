/**
 * Writes events to `__remote_log_metadata`. A write counts only once `MetadataReader` has read it back, so a response
 * matters only if it reports an error. Events may be written twice.
 */
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import {
  type ProduceRequest,
  type ProduceResponse,
  produce,
} from '../../protocol/generated/produce.ts';
import { RecordBatchBuilder } from '../../protocol/records/record-batch-builder.ts';
import {
  type ClaimEvent,
  encodeClaimEvent,
  encodeSegmentEvent,
  type SegmentEvent,
} from '../core/tiering/segment-event.ts';
import { findPeer } from '../node/metadata-view.ts';
import type { PeerOutcome } from '../peers/peers.ts';
import type { Partition } from '../replication/partition.ts';
import type { TierHost } from './remote-tier.ts';

const LANE = 'tier-publish';
/** How long a write may take until it is read back. */
export const PUBLISH_TIMEOUT_MS = 10_000;

/** Appends the events, or sends them to the leader in a request with this `id`. Returns why that is impossible, or null. */
export function publish(
  { node, partitions, peers }: TierHost,
  target: Partition | undefined,
  events: readonly (SegmentEvent | ClaimEvent)[],
  id: number,
): string | null {
  if (target === undefined) return errorName(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const builder = new RecordBatchBuilder();
  for (const event of events) {
    const value =
      'token' in event
        ? encodeClaimEvent(event, node.nodeId, node.wallMs)
        : encodeSegmentEvent(event, node.nodeId, node.wallMs);
    builder.append(node.wallMs, null, value);
  }
  const records = builder.build();
  if (target.leaderId === node.nodeId) {
    const errorCode =
      partitions.checkLeader(target) ||
      (target.isUnderMinIsr
        ? ErrorCode.NOT_ENOUGH_REPLICAS
        : partitions.append(target, records, node.wallMs).errorCode);
    return errorCode === ErrorCode.NONE ? null : errorName(errorCode);
  }
  const address = findPeer(node, target.leaderId);
  if (address === undefined) return errorName(ErrorCode.LEADER_NOT_AVAILABLE);
  const { topic: name, topicId, partitionIndex: index } = target;
  const request: ProduceRequest = {
    transactionalId: null,
    acks: -1,
    timeoutMs: PUBLISH_TIMEOUT_MS / 2,
    topicData: [{ name, topicId, partitionData: [{ index, records }] }],
  };
  const tag = { kind: 'tier', purpose: 'publish', id } as const;
  peers.send(
    {
      address,
      role: 'broker',
      lane: LANE,
      api: produce,
      request,
      timeoutMs: PUBLISH_TIMEOUT_MS,
      tag,
    },
    node.nowMs,
  );
  return null;
}

/** Returns the error in the leader's response to `publish`, or null. */
export function publishErrorOf(outcome: PeerOutcome<unknown>): string | null {
  if (outcome.kind === 'failed') return outcome.reason;
  const answer = (outcome.response as ProduceResponse).responses[0]?.partitionResponses[0];
  const errorCode = answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  return errorCode === ErrorCode.NONE ? null : errorName(errorCode);
}
