/**
 * Builds a follower's requests to its leader: Fetch, and ListOffsets for the leader's offset range when the fetch
 * offset is outside it.
 */

import type { Deadline } from '../../base/collections/deadline-heap.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import {
  FIRST_FETCH_WITH_TOPIC_IDS,
  FIRST_LIST_OFFSETS_WITH_LEADER_EPOCHS,
} from '../../protocol/first-versions.ts';
import { type FetchRequest, fetch } from '../../protocol/generated/fetch.ts';
import { listOffsets } from '../../protocol/generated/list-offsets.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import type { CompactionFacts } from '../core/replica/compaction-facts.ts';
import type { SessionRequest } from '../core/replica/fetch-session-client.ts';
import type { CopyContinuity } from '../core/replica/tombstone-hold.ts';
import { findPeer } from '../node/metadata-view.ts';
import type { NodeView } from '../node/node-view.ts';
import { offsetRequest } from '../peers/log-requests.ts';
import type { PeerAddress } from '../peers/peer-connection.ts';
import type { PeerSender } from '../peers/peers.ts';
import type { Partition } from './partition.ts';

/** The first Fetch version with topic ids. It also reports diverging epochs, which were added in version 12. */
const FETCH_VERSION_MIN = FIRST_FETCH_WITH_TOPIC_IDS;
/** The longest wait of a fetch that omits a paused partition, which can return only with the next fetch. */
const PAUSED_WAIT_MS = 5;
const LANE = 'replica';
const RANGE_LANE = 'replica-range';

export type FollowedPartition = {
  readonly partition: Partition;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /**
   * The time before which the partition is not fetched. Infinity pauses fetching until the partition's metadata
   * changes.
   */
  notBeforeMs: number;
  /** The timer for `notBeforeMs`, scheduled while that is in the future. */
  readonly delay: Deadline<Partition>;
  /** Whether fetching waits for the leader's offset range, or for the state of a tiered log's remote part. */
  isRepositioning: boolean;
  /** The leader's last reported high watermark. A follower that has reached it counts as in sync. */
  leaderHighWatermark: number;
  /** The facts in the response that is being applied, or null. They hold only for the records of that response. */
  compaction: CompactionFacts | null;
  readonly continuity: CopyContinuity;
};

export type OffsetRangeRequest = {
  readonly following: FollowedPartition;
  /** The leader's log start offset. Null until the first of the two ListOffsets requests has returned. */
  readonly startOffset: number | null;
};

export type FollowerTag =
  | { readonly kind: 'follower'; readonly leaderId: number }
  | { readonly kind: 'followerRange'; readonly rangeAsk: OffsetRangeRequest };

export class FollowerRequests {
  private readonly node: NodeView;
  private readonly peers: PeerSender<FollowerTag>;

  constructor(node: NodeView, peers: PeerSender<FollowerTag>) {
    this.node = node;
    this.peers = peers;
  }

  fetch(
    leaderId: number,
    address: PeerAddress,
    { sessionId, sessionEpoch, wanted, forgotten }: SessionRequest<Partition>,
    hasPaused: boolean,
  ): void {
    const { config, nodeId, brokerEpoch, nowMs } = this.node;
    const request: FetchRequest = {
      clusterId: null,
      replicaId: nodeId,
      replicaState: { replicaId: nodeId, replicaEpoch: brokerEpoch },
      maxWaitMs: Math.min(
        config.int('replica.fetch.wait.max.ms'),
        hasPaused ? PAUSED_WAIT_MS : Infinity,
      ),
      minBytes: config.int('replica.fetch.min.bytes'),
      maxBytes: config.int('replica.fetch.response.max.bytes'),
      isolationLevel: 0,
      sessionId,
      sessionEpoch,
      topics: this.topicsOf(wanted),
      forgottenTopicsData: forgotten.map(({ topicId, partitionIndex }) => ({
        topic: '',
        topicId,
        partitions: [partitionIndex],
      })),
      rackId: '',
    };
    const tag = { kind: 'follower', leaderId } as const;
    const timeoutMs = config.int('replica.socket.timeout.ms');
    const minVersion = FETCH_VERSION_MIN;
    const asked = { address, role: 'broker', lane: LANE, api: fetch, request, minVersion } as const;
    this.peers.send({ timeoutMs, tag, ...asked }, nowMs);
  }

  /**
   * Requests the leader's log start offset if `startOffset` is null, else its end offset. Returns false if its address
   * is unknown.
   */
  requestOffsetRange(following: FollowedPartition, startOffset: number | null): boolean {
    const { node } = this;
    const { partition, leaderId, leaderEpoch } = following;
    const address = findPeer(node, leaderId);
    if (address === undefined) return false;
    const timestamp = startOffset === null ? EARLIEST_TIMESTAMP : LATEST_TIMESTAMP;
    const request = offsetRequest(node.nodeId, partition, leaderEpoch, timestamp);
    this.peers.send(
      {
        address,
        role: 'broker',
        lane: RANGE_LANE,
        api: listOffsets,
        request,
        minVersion: FIRST_LIST_OFFSETS_WITH_LEADER_EPOCHS,
        timeoutMs: node.config.int('replica.socket.timeout.ms'),
        tag: { kind: 'followerRange', rangeAsk: { following, startOffset } },
      },
      node.nowMs,
    );
    return true;
  }

  private topicsOf(wanted: SessionRequest<Partition>['wanted']): FetchRequest['topics'] {
    const topics = new Map<string, FetchRequest['topics'][number]>();
    const partitionMaxBytes = this.node.config.int('replica.fetch.max.bytes');
    for (const { partition, asked } of wanted) {
      const { topicId, partitionIndex, log } = partition;
      let topic = topics.get(topicId);
      if (topic === undefined) {
        topic = { topic: '', topicId, partitions: [] };
        topics.set(topicId, topic);
      }
      topic.partitions.push({
        partition: partitionIndex,
        partitionMaxBytes,
        replicaDirectoryId: log === null ? ZERO_UUID : log.logDirectory.directoryId,
        highWatermark: log === null ? -1 : log.highWatermark,
        ...asked,
      });
    }
    return [...topics.values()];
  }
}
