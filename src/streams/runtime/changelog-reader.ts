/** Reads changelogs into the state of restoring tasks, standby tasks and global tables. */

import type { OutOfRangeError } from '../../client/consumer/consumer-errors.ts';
import type { FetchedBatch } from '../../client/consumer/fetched-batch.ts';
import { type TopicPartition, topicPartitionKey } from '../../client/partition-offsets.ts';
import { nowMs } from '../../platform/real-time.ts';
import { yieldToEventLoop } from '../../platform/timers.ts';
import { DamagedStateError } from '../core/errors.ts';
import type { InputRecord } from '../core/message.ts';
import type { Checkpoint, RecordMark } from '../core/stores/engine.ts';
import type { TaskState } from '../core/task/task-state.ts';
import { recordsOf } from './batch-records.ts';
import { PollLoop } from './poll-loop.ts';
import type { PreparedTopic } from './prepare-codecs.ts';
import { SLICE_MS } from './signal.ts';
import type { TombstoneWatch } from './tombstone-watch.ts';

export type Changelog = TopicPartition & {
  readonly topicId: string;
  /** For the topic of global tables: the names of their stores. */
  readonly stores: readonly string[] | undefined;
  /** The codecs that must load schemas before a batch is applied. */
  readonly sources: readonly PreparedTopic[];
  readonly apply: (record: InputRecord) => void;
  /**
   * The changelog offset that the restore must reach. It is compared with the fetch position, not with record offsets,
   * because transaction markers and compaction leave gaps.
   */
  readonly targetOffset: number;
  readonly tombstones: TombstoneWatch;
  nextOffset: number;
  /** The last record that the state includes, if it is known. */
  last: RecordMark | undefined;
  /**
   * The last stable offset as of the latest fetch, or null before it. It is below `targetOffset` while a transaction on
   * the changelog is open.
   */
  stableOffset: number | null;
};

/** The local state of a task while it is restored or kept up to date from its changelogs. */
export type Replica = {
  readonly state: TaskState;
  readonly changelogs: readonly Changelog[];
  readonly startedAtMs: number;
  /** Called when the replica's position is no longer in the changelog, so that its state must be deleted. */
  readonly onInvalid: (reason: string) => void;
  restoredCount: number;
};

type FollowedChangelog = { readonly replica: Replica; readonly changelog: Changelog };

/**
 * A replica's restored writes are committed to the state engine once they exceed this size. That is safe at any time,
 * because they are already committed in Kafka.
 */
const UNCOMMITTED_BYTES_MAX = 4 * 1024 * 1024;

export function isRestored({ changelogs }: Replica): boolean {
  return changelogs.every((it) => it.nextOffset >= it.targetOffset);
}

export function lagOf({ changelogs }: Replica): number {
  const lag = (it: Changelog): number =>
    Math.max(it.targetOffset, it.stableOffset ?? 0) - it.nextOffset;
  return changelogs.reduce((sum, it) => sum + Math.max(0, lag(it)), 0);
}

export function checkpointOf({
  nextOffset,
  topicId,
  stores,
  tombstones,
  last,
}: Changelog): Checkpoint {
  return { offset: nextOffset, topicId, stores, completeAtMs: tombstones.completeAtMs, last };
}

export class ChangelogReader extends PollLoop {
  restoredCount = 0;
  private readonly followedByName: Map<string, FollowedChangelog> = new Map();

  follow(replica: Replica): void {
    for (const changelog of replica.changelogs)
      this.followedByName.set(topicPartitionKey(changelog), { replica, changelog });
    this.assign();
  }

  /** Stops reading a replica's changelogs. Its state matches its checkpoints, so the caller may commit it. */
  release(replica: Replica): void {
    for (const changelog of replica.changelogs)
      this.followedByName.delete(topicPartitionKey(changelog));
    this.assign();
  }

  protected prepare(): boolean {
    return this.followedByName.size > 0;
  }

  protected async take(batches: readonly FetchedBatch[]): Promise<void> {
    // Copy the changelogs being read: a task's state may be released and replaced while this method awaits.
    const polled = new Map(this.followedByName);
    const isCurrent = (name: string): boolean =>
      polled.has(name) && polled.get(name) === this.followedByName.get(name);
    const changelogs = new Map([...polled].map(([name, it]) => [name, it.changelog]));
    for (const changelog of await this.findMissedTombstones(changelogs, batches)) {
      const name = topicPartitionKey(changelog);
      const reason = `it is older than delete.retention.ms of ${name}, so compaction may have removed tombstones`;
      if (isCurrent(name)) polled.get(name)!.replica.onInvalid(reason);
    }
    let sliceEndMs = nowMs() + SLICE_MS;
    for (const batch of batches) {
      for (const source of polled.get(topicPartitionKey(batch))?.changelog.sources ?? [])
        await this.prepareBatch(source, batch);
      if (isCurrent(topicPartitionKey(batch)))
        this.apply(polled.get(topicPartitionKey(batch))!, batch);
      if (nowMs() < sliceEndMs) continue;
      await yieldToEventLoop();
      sliceEndMs = nowMs() + SLICE_MS;
    }
    let hasMoved = batches.length > 0;
    const fetched = new Set(batches.map(topicPartitionKey));
    for (const [name, followed] of polled) {
      if (!isCurrent(name)) continue;
      const { changelog } = followed;
      const position = this.consumer.position(changelog) ?? changelog.nextOffset;
      hasMoved ||= position !== changelog.nextOffset;
      if (this.consumer.lag(changelog) === 0) changelog.tombstones.noteComplete();
      // The checkpoint of an idle changelog keeps its time, which saves writing it again.
      if (
        fetched.has(name) ||
        position !== changelog.nextOffset ||
        !followed.replica.state.checkpoints.has(name)
      )
        advance(followed, position);
      changelog.stableOffset = this.consumer.watermarks(changelog)?.lastStableOffset ?? null;
    }
    if (hasMoved) this.events.onProgress();
  }

  protected handleOutOfRange(error: OutOfRangeError): void {
    this.followedByName.get(topicPartitionKey(error.position))?.replica.onInvalid(error.message);
  }

  private apply(followed: FollowedChangelog, batch: FetchedBatch): void {
    const { replica, changelog } = followed;
    let last: InputRecord | undefined;
    try {
      for (const record of recordsOf(batch)) {
        changelog.apply(record);
        last = record;
        replica.restoredCount++;
        this.restoredCount++;
      }
    } catch (error) {
      if (!(error instanceof DamagedStateError)) throw error;
      replica.onInvalid(error.message);
      return;
    }
    if (last !== undefined) changelog.last = { offset: last.offset, timestamp: last.timestamp };
    advance(followed, batch.nextOffset);
    if (replica.state.uncommittedBytes > UNCOMMITTED_BYTES_MAX) replica.state.commit();
  }

  private assign(): void {
    const changelogs = [...this.followedByName.values()].map((it) => it.changelog);
    this.consumer.assign(
      changelogs.map(({ topic, partition, nextOffset, topicId }) => {
        return { topic, partition, nextOffset, topicId };
      }),
    );
    this.signal.raise();
  }
}

function advance({ replica, changelog }: FollowedChangelog, offset: number): void {
  changelog.nextOffset = offset;
  replica.state.checkpoints.set(topicPartitionKey(changelog), checkpointOf(changelog));
}
