/**
 * Looks up the end offsets of partitions as consumers see them: locally if this broker is the leader, otherwise with
 * ListOffsets to the leader (NetworkPartitionMetadataClient).
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { FIRST_LIST_OFFSETS_WITH_LEADER_EPOCHS } from '../../protocol/first-versions.ts';
import { type ListOffsetsResponse, listOffsets } from '../../protocol/generated/list-offsets.ts';
import { LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { findPeer } from '../node/metadata-view.ts';
import type { NodeView } from '../node/node-view.ts';
import type { ResponseQueue } from '../node/response-queue.ts';
import type { PeerRequest } from '../peers/peer-connection.ts';
import type { PeerOutcome, PeerSender } from '../peers/peers.ts';
import type { PartitionTable } from './partition-table.ts';

export type EndOffsetTag = { readonly kind: 'endOffset'; readonly ticket: number };

export type EndOffset = { readonly errorCode: number; readonly endOffset: number };

const LANE = 'end-offsets';
const CONSUMER_REPLICA_ID = -1;

/** Returns a ListOffsets request for the high watermarks of partitions. */
export function latestOffsetsRequest<Tag>(
  address: PeerRequest<Tag>['address'],
  indexesByTopic: ReadonlyMap<string, readonly number[]>,
  timeoutMs: number,
  tag: Tag,
): PeerRequest<Tag> {
  const topics = [...indexesByTopic].map(([name, indexes]) => ({
    name,
    partitions: indexes.map((partitionIndex) => ({
      partitionIndex,
      currentLeaderEpoch: -1,
      timestamp: LATEST_TIMESTAMP,
    })),
  }));
  return {
    address,
    role: 'broker',
    lane: LANE,
    api: listOffsets,
    request: { replicaId: CONSUMER_REPLICA_ID, isolationLevel: 0, topics, timeoutMs },
    minVersion: FIRST_LIST_OFFSETS_WITH_LEADER_EPOCHS,
    timeoutMs,
    tag,
  };
}

export class EndOffsets {
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly peers: PeerSender<EndOffsetTag>;
  private readonly responses: ResponseQueue;

  constructor(
    node: NodeView,
    partitions: PartitionTable,
    peers: PeerSender<EndOffsetTag>,
    responses: ResponseQueue,
  ) {
    this.node = node;
    this.partitions = partitions;
    this.peers = peers;
    this.responses = responses;
  }

  /** Looks up a partition's high watermark. The ticket gets one `EndOffset`. */
  lookUp(ticket: number, topic: string, partitionIndex: number): void {
    const { node, partitions } = this;
    const partition = partitions.find(topic, partitionIndex);
    if (partition === undefined) {
      this.fail(ticket, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    } else if (partition.leaderId === node.nodeId) {
      const errorCode = partitions.checkLeader(partition);
      const endOffset = partition.log?.highWatermark ?? -1;
      this.responses.put(ticket, { errorCode, endOffset } satisfies EndOffset);
    } else {
      this.askLeader(ticket, partition.leaderId, topic, partitionIndex);
    }
  }

  onOutcome({ ticket }: EndOffsetTag, outcome: PeerOutcome<unknown>): void {
    if (outcome.kind === 'failed') {
      const { REQUEST_TIMED_OUT, NETWORK_EXCEPTION } = ErrorCode;
      this.fail(ticket, outcome.reason === 'timedOut' ? REQUEST_TIMED_OUT : NETWORK_EXCEPTION);
      return;
    }
    const answer = (outcome.response as ListOffsetsResponse).topics[0]?.partitions[0];
    if (answer === undefined) {
      this.fail(ticket, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return;
    }
    const { errorCode, offset: endOffset } = answer;
    this.responses.put(ticket, { errorCode, endOffset } satisfies EndOffset);
  }

  private askLeader(ticket: number, leaderId: number, topic: string, partitionIndex: number): void {
    const { node } = this;
    const address = findPeer(node, leaderId);
    if (address === undefined) {
      this.fail(ticket, ErrorCode.LEADER_NOT_AVAILABLE);
      return;
    }
    const asked = new Map([[topic, [partitionIndex]]]);
    const timeoutMs = node.config.int('request.timeout.ms');
    this.peers.send(
      latestOffsetsRequest(address, asked, timeoutMs, { kind: 'endOffset', ticket }),
      node.nowMs,
    );
  }

  private fail(ticket: number, errorCode: ErrorCode): void {
    this.responses.put(ticket, { errorCode, endOffset: -1 } satisfies EndOffset);
  }
}
