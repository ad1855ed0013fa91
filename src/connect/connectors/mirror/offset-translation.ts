/**
 * Offset translation: which replicated records get an offset sync, and how syncs translate a group's offset. A translated
 * offset is never beyond the group's next record, so a group that moves to the target may repeat records but skips none.
 */
import { type TopicPartition, topicPartitionKey } from '../../../client/partition-offsets.ts';
import type { OffsetSync } from './mirror-records.ts';

/** Thinning leaves about half as many, even for offsets near 2^53. */
const SYNCS_MAX = 256;

type Progress = { last: OffsetSync; synced: OffsetSync };

/** Chooses the offset syncs to write (OffsetSyncWriter). */
export class OffsetSyncQueue {
  private readonly lagMax: number;
  private readonly progressByKey: Map<string, Progress> = new Map();
  private due: OffsetSync[] = [];

  constructor(lagMax: number) {
    this.lagMax = lagMax;
  }

  /** Notes a replicated record. It needs a sync unless both its offsets follow the previous record's, within the lag. */
  add(record: OffsetSync): void {
    const key = topicPartitionKey(record);
    const progress = this.progressByKey.get(key);
    const isImplied =
      progress !== undefined &&
      record.upstream === progress.last.upstream + 1 &&
      record.downstream > progress.last.downstream &&
      record.downstream - progress.synced.downstream <= this.lagMax;
    if (isImplied) {
      progress.last = record;
    } else {
      this.progressByKey.set(key, { last: record, synced: record });
      this.due.push(record);
    }
  }

  /** Makes the last record of each partition due, so that a group that has read everything is translated exactly. */
  addLatest(): void {
    for (const progress of this.progressByKey.values()) {
      if (progress.synced !== progress.last) this.due.push(progress.last);
      progress.synced = progress.last;
    }
  }

  take(): OffsetSync[] {
    const { due } = this;
    this.due = [];
    return due;
  }
}

/** Keeps a bounded number of syncs for each partition, which are denser towards the newest (OffsetSyncStore). */
export class OffsetSyncStore {
  /** The syncs of each partition, in ascending order. */
  private readonly syncsByKey: Map<string, OffsetSync[]> = new Map();

  add(sync: OffsetSync): void {
    const key = topicPartitionKey(sync);
    let syncs = this.syncsByKey.get(key) ?? [];
    // Replication has gone back, after a restart or because a topic was recreated. Earlier syncs may no longer hold.
    const last = syncs.at(-1);
    if (
      last !== undefined &&
      (sync.upstream <= last.upstream || sync.downstream <= last.downstream)
    )
      syncs = [];
    syncs.push(sync);
    this.syncsByKey.set(key, syncs.length > SYNCS_MAX ? thin(syncs) : syncs);
  }

  clear(): void {
    this.syncsByKey.clear();
  }

  /** Returns null if no sync is at or before the offset. */
  translate(partition: TopicPartition, offset: number): number | null {
    const sync = this.syncsByKey
      .get(topicPartitionKey(partition))
      ?.findLast(({ upstream }) => upstream <= offset);
    // The offsets between two syncs may have gaps in either cluster, so only one step beyond a sync is certain.
    return sync === undefined ? null : sync.downstream + Math.min(offset - sync.upstream, 1);
  }
}

/**
 * Drops each sync whose gap would be no wider than its distance from the newest. A group then repeats at most as many
 * records as it lags behind, and two syncs remain for each doubling of the distance.
 */
function thin(syncs: readonly OffsetSync[]): OffsetSync[] {
  const newest = syncs.at(-1)!;
  const kept = [newest];
  for (let index = syncs.length - 2; index >= 0; index--) {
    const { upstream } = kept.at(-1)!;
    const gap = upstream - (syncs[index - 1]?.upstream ?? -Infinity);
    if (gap > newest.upstream - upstream) kept.push(syncs[index]!);
  }
  return kept.reverse();
}
