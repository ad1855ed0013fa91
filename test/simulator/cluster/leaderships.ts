/** A partition has at most one leader in each epoch, and a leader never lowers its high watermark while it runs. */
import type { SimNode } from '../sim-cluster.ts';

type Term = { readonly nodeId: number; life: number; highWatermark: number };

export class Leaderships {
  /** By topic id, and then by partition and leader epoch. */
  private readonly terms: Map<string, Map<number, Term>> = new Map();

  clear(): void {
    this.terms.clear();
  }

  check({ nodeId, life, sim }: SimNode): void {
    for (const partition of sim.broker.partitions.values()) {
      const { topic, topicId, partitionIndex, leaderId, leaderEpoch, log } = partition;
      if (log === null || leaderId !== nodeId) continue;
      const { highWatermark } = log;
      if (!this.terms.has(topicId)) this.terms.set(topicId, new Map());
      const terms = this.terms.get(topicId)!;
      const key = leaderEpoch * 100 + partitionIndex;
      if (!terms.has(key)) terms.set(key, { nodeId, life, highWatermark });
      const term = terms.get(key)!;
      if (term.nodeId !== nodeId) {
        throw new Error(
          `${topic}-${partitionIndex}: ${term.nodeId} and ${nodeId} lead in epoch ${leaderEpoch}`,
        );
      }
      if (term.life === life && highWatermark < term.highWatermark) {
        throw new Error(
          `${topic}-${partitionIndex}: the high watermark fell from ${term.highWatermark} to ${highWatermark}`,
        );
      }
      term.life = life;
      term.highWatermark = highWatermark;
    }
  }
}
