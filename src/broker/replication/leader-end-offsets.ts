/**
 * The high watermarks of partitions that other brokers lead, for the consumer lag metrics. They are read only on demand,
 * with one ListOffsets request to each leader.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ListOffsetsResponse } from '../../protocol/generated/list-offsets.ts';
import { findPeer } from '../node/metadata-view.ts';
import type { NodeView } from '../node/node-view.ts';
import type { PeerOutcome, PeerSender } from '../peers/peers.ts';
import { latestOffsetsRequest } from './end-offsets.ts';
import type { Partition } from './partition.ts';
import type { PartitionTable } from './partition-table.ts';

export type LeaderEndOffsetsTag = { readonly kind: 'leaderEndOffsets'; readonly leaderId: number };

/** Well below Prometheus's default scrape timeout of 10 s, so that a silent leader costs only its own partitions. */
const TIMEOUT_MS = 2000;

export class LeaderEndOffsets {
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly peers: PeerSender<LeaderEndOffsetsTag>;
  /** The result of the last request to each leader. A failed request leaves no entry. */
  private readonly offsetsByLeader: Map<number, Map<Partition, number>> = new Map();
  private readonly awaitedLeaders: Set<number> = new Set();

  constructor(node: NodeView, partitions: PartitionTable, peers: PeerSender<LeaderEndOffsetsTag>) {
    this.node = node;
    this.partitions = partitions;
    this.peers = peers;
  }

  /** Whether every leader has responded or failed. */
  get isSettled(): boolean {
    return this.awaitedLeaders.size === 0;
  }

  /**
   * Asks the leaders of the topics' partitions. It does nothing while an earlier call has not settled. A leader's offsets
   * are kept until its new response arrives, because the scrape of another Prometheus server may still be reading them.
   */
  refresh(topics: readonly string[], nowMs: number): void {
    if (!this.isSettled) return;
    for (const [leaderId, indexesByTopic] of this.groupByLeader(topics)) {
      const address = findPeer(this.node, leaderId);
      if (address === undefined) continue;
      this.awaitedLeaders.add(leaderId);
      const tag = { kind: 'leaderEndOffsets', leaderId } as const;
      this.peers.send(latestOffsetsRequest(address, indexesByTopic, TIMEOUT_MS, tag), nowMs);
    }
    for (const leaderId of this.offsetsByLeader.keys()) {
      if (!this.awaitedLeaders.has(leaderId)) this.offsetsByLeader.delete(leaderId);
    }
  }

  onOutcome({ leaderId }: LeaderEndOffsetsTag, outcome: PeerOutcome<unknown>): void {
    this.awaitedLeaders.delete(leaderId);
    this.offsetsByLeader.delete(leaderId);
    if (outcome.kind === 'failed') return;
    const offsets = new Map<Partition, number>();
    for (const { name, partitions } of (outcome.response as ListOffsetsResponse).topics) {
      for (const { partitionIndex, errorCode, offset } of partitions) {
        const partition = this.partitions.find(name, partitionIndex);
        if (partition !== undefined && errorCode === ErrorCode.NONE) offsets.set(partition, offset);
      }
    }
    this.offsetsByLeader.set(leaderId, offsets);
  }

  /** Returns a partition's high watermark, or undefined if it has no leader or its leader has not responded. */
  find(partition: Partition): number | undefined {
    if (this.partitions.checkLeader(partition) === ErrorCode.NONE) return partition.highWatermark;
    return this.offsetsByLeader.get(partition.leaderId)?.get(partition);
  }

  private groupByLeader(topics: readonly string[]): Map<number, Map<string, number[]>> {
    const byLeader = new Map<number, Map<string, number[]>>();
    for (const topic of topics) {
      for (const { leaderId, partitionIndex } of this.partitions.findTopic(topic) ?? []) {
        if (leaderId < 0 || leaderId === this.node.nodeId) continue;
        const byTopic = byLeader.get(leaderId) ?? new Map<string, number[]>();
        const indexes = byTopic.get(topic) ?? [];
        indexes.push(partitionIndex);
        byLeader.set(leaderId, byTopic.set(topic, indexes));
      }
    }
    return byLeader;
  }
}
