/**
 * Invariants that hold at all times in a cluster: a leader never lowers its high watermark, the ISR is a subset of the
 * replicas, a partition has at most one leader per epoch, and metadata images only advance. Every leader has
 * what its predecessors have committed.
 */

import type { MetadataImageView } from '../../../src/broker/core/metadata/image.ts';
import type { Partition } from '../../../src/broker/replication/partition.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { SimCluster, SimNode } from '../sim-cluster.ts';
import { CommittedLog } from './committed-log.ts';
import { checkStateInvariants } from './state-invariants.ts';

type Term = { readonly nodeId: number; life: number; highWatermark: number };

export class ClusterInvariants {
  /** By partition name. The simulation never reuses the name of a topic. */
  readonly committed: Map<string, CommittedLog> = new Map();
  private readonly cluster: SimCluster;
  /** The leader and its last high watermark, by partition and leader epoch. */
  private readonly terms: Map<string, Term> = new Map();
  private readonly checkedOffsets: Map<SimNode, number> = new Map();

  constructor(cluster: SimCluster) {
    this.cluster = cluster;
  }

  check(): void {
    for (const node of this.cluster.nodes) {
      if (!node.isUp) continue;
      const { broker } = node.sim;
      checkStateInvariants(broker);
      for (const partition of broker.partitions.values()) this.checkPartition(node, partition);
      const { image } = broker;
      if (this.checkedOffsets.get(node) === image.metadataOffset) continue;
      this.checkedOffsets.set(node, image.metadataOffset);
      checkImage(image);
    }
  }

  private checkPartition(node: SimNode, partition: Partition): void {
    const { topic, partitionIndex, leaderId, leaderEpoch, log } = partition;
    const { nodeId, life } = node;
    if (log === null) return;
    const { highWatermark } = log;
    const name = `${topic}-${partitionIndex}`;
    if (leaderId !== nodeId) return;
    if (highWatermark > 0 && !this.committed.has(name))
      this.committed.set(name, new CommittedLog());
    if (node.sim.broker.partitions.checkLeader(partition) === ErrorCode.NONE) {
      this.committed.get(name)?.checkLeader(nodeId, leaderEpoch, log);
    }
    const key = `${name} ${leaderEpoch}`;
    const term = this.terms.get(key);
    if (term === undefined) {
      this.terms.set(key, { nodeId, life, highWatermark });
      return;
    }
    if (term.nodeId !== nodeId) {
      throw new Error(`${name}: ${term.nodeId} and ${nodeId} lead in epoch ${leaderEpoch}`);
    }
    if (term.life === life && highWatermark < term.highWatermark) {
      throw new Error(`${name}: ${highWatermark} after ${term.highWatermark} was committed`);
    }
    term.life = life;
    term.highWatermark = highWatermark;
  }
}

function checkImage(image: MetadataImageView): void {
  for (const { name, partitions } of image.topicsById.values()) {
    for (const { isr, replicas, leader } of partitions) {
      const isOdd = isr.some((id) => !replicas.includes(id));
      if (isOdd) throw new Error(`${name}: [${isr}] of [${replicas}] are in sync`);
      if (leader >= 0 && !isr.includes(leader)) throw new Error(`${name}: ${leader} of [${isr}]`);
    }
  }
}
