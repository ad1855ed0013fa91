/** Finds lag that does not move, from committed offsets and end offsets alone. */
import { type TopicPartition, topicPartitionKey } from '../../client/partition-offsets.ts';
import type { GroupPositions } from '../group-list.ts';

export type Stall = TopicPartition & {
  readonly groupId: string;
  /** The committed offset. */
  readonly offset: number;
  readonly lastedMs: number;
};

/** How long a partition may have lag without a commit. It is twice the default commit interval of Kafka Streams. */
const UNCOMMITTED_MS_MAX = 60_000;
const ABSENT_MS_MAX = 45_000;
/** The smallest lag that counts. The marker of a transaction leaves many consumers with a permanent lag of one. */
export const LAG_MIN = 2;

/** `ownedAtMs` is the last time that the partition was assigned to a member. */
type Waiting = { readonly offset: number; readonly sinceMs: number; readonly ownedAtMs: number };

export class StallWatch {
  /** The committed offset of each assigned partition with lag, and since when it has been the same. */
  private waitingByKey: Map<string, Waiting> = new Map();

  /** Records a sample, and returns the partitions whose members have not committed for a minute although they had lag. */
  note(
    groups: readonly GroupPositions[],
    ends: ReadonlyMap<string, number>,
    nowMs: number,
  ): Stall[] {
    const before = this.waitingByKey;
    this.waitingByKey = new Map();
    const stalls: Stall[] = [];
    for (const { groupId, positions, assigned } of groups) {
      const owned = new Set(assigned.map(topicPartitionKey));
      for (const { topic, partition, offset, lag } of positions) {
        const place = topicPartitionKey({ topic, partition });
        const key = JSON.stringify([groupId, place]);
        const known = before.get(key)?.offset === offset ? before.get(key) : undefined;
        // A consumer that crashes on a record leaves and rejoins all the time, so a short absence does not reset the clock.
        const ownedAtMs = owned.has(place) ? nowMs : (known?.ownedAtMs ?? -Infinity);
        if (nowMs - ownedAtMs > ABSENT_MS_MAX) continue;
        if ((lag ?? (ends.get(place) ?? offset) - offset) < LAG_MIN) continue;
        const waiting = { offset, sinceMs: known?.sinceMs ?? nowMs, ownedAtMs };
        this.waitingByKey.set(key, waiting);
        const lastedMs = nowMs - waiting.sinceMs;
        if (lastedMs >= UNCOMMITTED_MS_MAX)
          stalls.push({ groupId, topic, partition, offset, lastedMs });
      }
    }
    return stalls;
  }
}
