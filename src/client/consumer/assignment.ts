/** The partitions that a consumer reads, and the search for their start offsets and leaders. */
import { nowMs } from '../../platform/real-time.ts';
import { ErrorCode, isRetriable } from '../../protocol/error-codes.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import type { Client } from '../client.ts';
import type { CommittedOffset } from '../committed-offsets.ts';
import { checkResponse, KafkaError } from '../kafka-error.ts';
import type { Position } from '../partition-offsets.ts';
import {
  type ListedOffset,
  listOffsetsAt,
  type PartitionWithLeader,
  type TopicPartition,
  topicPartitionKey,
} from '../partition-offsets.ts';
import { RETRY_BACKOFF_MS, retry } from '../retries.ts';
import { UnknownPartitionError } from './consumer-errors.ts';
import type { ConsumerOptions, LogEnd } from './consumer-options.ts';
import type { Fetcher } from './fetcher.ts';

/**
 * Fetches committed offsets. Returns null while they are not available, as when an open transaction may still commit
 * one of them.
 */
export type FetchCommitted = (
  partitions: readonly TopicPartition[],
) => Promise<readonly CommittedOffset[] | null>;

/** How often partitions without a leader or a position are looked up again. */
const LOOKUP_INTERVAL_MS = 500;

export class Assignment {
  /** The partitions that began at a committed or a given offset, by `topicPartitionKey`. */
  readonly resumed: Map<string, TopicPartition> = new Map();
  private readonly client: Client;
  private readonly fetcher: Fetcher;
  private readonly options: ConsumerOptions;
  private readonly partitionByName: Map<string, TopicPartition> = new Map();
  /**
   * The partitions whose position was out of range. Their next position comes from `auto.offset.reset`, because their
   * committed offset is probably out of range as well.
   */
  private readonly resetting: Set<string> = new Set();
  private nextLookupAtMs = 0;

  constructor(client: Client, fetcher: Fetcher, options: ConsumerOptions) {
    this.client = client;
    this.fetcher = fetcher;
    this.options = options;
  }

  get partitions(): TopicPartition[] {
    return [...this.partitionByName.values()];
  }

  /** The partitions that are not paused and cannot be fetched, because they have no position or no leader. */
  get unavailable(): TopicPartition[] {
    const { fetcher } = this;
    return this.partitions.filter((it) => {
      const isReady = fetcher.positionOf(it) !== undefined && fetcher.leaderOf(it) >= 0;
      return !isReady && !fetcher.paused.has(topicPartitionKey(it));
    });
  }

  get isLookupDue(): boolean {
    return nowMs() >= this.nextLookupAtMs;
  }

  has(partition: TopicPartition): boolean {
    return this.partitionByName.has(topicPartitionKey(partition));
  }

  /** Throws unless the partition is assigned. */
  check(partition: TopicPartition): void {
    if (this.has(partition)) return;
    throw new KafkaError(`No current assignment for partition ${topicPartitionKey(partition)}`);
  }

  add(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      this.partitionByName.set(topicPartitionKey({ topic, partition }), { topic, partition });
    }
    this.nextLookupAtMs = 0;
  }

  remove(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) {
      const name = topicPartitionKey(partition);
      this.partitionByName.delete(name);
      this.resetting.delete(name);
      this.resumed.delete(name);
      this.fetcher.paused.delete(name);
      this.fetcher.removePosition(partition);
    }
  }

  seek({ topic, partition, nextOffset, leaderEpoch, topicId }: Position): void {
    this.resetting.delete(topicPartitionKey({ topic, partition }));
    this.fetcher.setPosition({ topic, partition, nextOffset, leaderEpoch, topicId });
  }

  /**
   * Drops a partition's position, so that the next `lookUp` finds a new one. If `resets` is true, that lookup ignores
   * the committed offset and applies `auto.offset.reset`.
   */
  forgetPosition(partition: TopicPartition, resets: boolean): void {
    this.fetcher.removePosition(partition);
    if (resets) this.resetting.add(topicPartitionKey(partition));
    this.nextLookupAtMs = 0;
  }

  /**
   * Looks up the missing leaders and positions of the assigned partitions. A later call retries those that are still
   * unknown.
   */
  async lookUp(fetchCommitted: FetchCommitted): Promise<void> {
    this.nextLookupAtMs = nowMs() + LOOKUP_INTERVAL_MS;
    try {
      const { fetcher } = this;
      const unplaced = this.partitions.filter((it) => this.needsPosition(it));
      const unled = [...unplaced, ...this.unavailable].filter((it) => fetcher.leaderOf(it) < 0);
      // A group's offsets refer to the present topic, whose id may differ from that of an earlier assignment.
      await this.load(this.options.groupId === undefined ? unled : [...unled, ...unplaced]);
      if (unplaced.length === 0) return;
      const committed = await fetchCommitted(unplaced);
      if (committed === null) this.nextLookupAtMs = nowMs() + RETRY_BACKOFF_MS;
      else await this.place(unplaced, committed);
    } catch (error) {
      this.nextLookupAtMs = 0;
      throw error;
    }
  }

  /** Refreshes the metadata of these partitions. Throws if one of them does not exist. */
  async load(partitions: readonly TopicPartition[]): Promise<void> {
    await this.fetcher.loadTopics(partitions.map(({ topic }) => topic));
    for (const partition of partitions) {
      const count = this.fetcher.topicOf(partition.topic)!.partitions.length;
      if (partition.partition >= count) throw new UnknownPartitionError(partition, count);
    }
  }

  /**
   * Requests the earliest or latest offsets from the cached leaders, without retries. The result is keyed by
   * `topicPartitionKey`.
   */
  listOffsets(
    end: LogEnd,
    partitions: readonly TopicPartition[],
  ): Promise<Map<string, ListedOffset>> {
    const timestamp = end === 'earliest' ? EARLIEST_TIMESTAMP : LATEST_TIMESTAMP;
    const led = partitions.map((it) => this.withLeader(it));
    return listOffsetsAt(this.client, led, timestamp, this.options.isCommittedOnly);
  }

  /**
   * Returns the earliest or latest position of each partition. If a partition's leader is unavailable, the lookup is
   * retried for about two seconds and then throws; with `omitsUnavailable`, the partition is omitted instead.
   */
  async findEnds(
    end: LogEnd,
    partitions: readonly TopicPartition[],
    omitsUnavailable: boolean,
  ): Promise<Position[]> {
    const isOmitted = (errorCode: number): boolean => omitsUnavailable && isRetriable(errorCode);
    const listed = await retry(
      async () => {
        await this.load(partitions);
        return this.listOffsets(end, partitions);
      },
      (results) => {
        const errorCodes = [...results.values()].map(({ errorCode }) => errorCode);
        return errorCodes.find((it) => it !== ErrorCode.NONE && !isOmitted(it)) ?? ErrorCode.NONE;
      },
    );
    return partitions.flatMap(({ topic, partition }) => {
      const name = topicPartitionKey({ topic, partition });
      const { errorCode, offset: nextOffset } = listed.get(name)!;
      if (isOmitted(errorCode)) return [];
      checkResponse(`offsets of ${name}`, errorCode);
      return [{ topic, partition, nextOffset }];
    });
  }

  private needsPosition(partition: TopicPartition): boolean {
    return this.has(partition) && this.fetcher.positionOf(partition) === undefined;
  }

  private withLeader({ topic, partition }: TopicPartition): PartitionWithLeader {
    return { topic, partition, leaderId: this.fetcher.leaderOf({ topic, partition }) };
  }

  private async place(
    partitions: readonly TopicPartition[],
    committed: readonly CommittedOffset[],
  ): Promise<void> {
    const usable = committed.filter((it) => !this.resetting.has(topicPartitionKey(it)));
    const committedByName = new Map(usable.map((it) => [topicPartitionKey(it), it]));
    for (const [name, it] of committedByName) if (this.has(it)) this.resumed.set(name, it);
    const { findStart } = this.options;
    const positions = await (findStart === undefined
      ? this.defaultStart(partitions, committedByName)
      : findStart(
          partitions.map((it) => this.withLeader(it)),
          committedByName,
        ));
    // Keep any position that a seek or a rebalance has set while this lookup was in flight.
    for (const position of positions.filter((it) => this.needsPosition(it)))
      this.seek({ ...position, topicId: this.fetcher.topicOf(position.topic)?.topicId });
    const unplaced = partitions.filter((it) => this.needsPosition(it));
    // Refresh the metadata of partitions that still have no position: their cached leader may be outdated.
    await this.load(unplaced.filter((it) => this.fetcher.leaderOf(it) >= 0));
  }

  private async defaultStart(
    partitions: readonly TopicPartition[],
    committed: ReadonlyMap<string, CommittedOffset>,
  ): Promise<Position[]> {
    const resumed = [...committed.values()].map((it) => ({ ...it, nextOffset: it.offset }));
    const others = partitions.filter((it) => !committed.has(topicPartitionKey(it)));
    if (others.length === 0) return resumed;
    const { offsetReset = 'none' } = this.options;
    if (offsetReset === 'none') {
      const names = others.map(topicPartitionKey).join(', ');
      throw new KafkaError(`Undefined offset with no reset policy for partitions: [${names}]`);
    }
    return [...resumed, ...(await this.findEnds(offsetReset, others, true))];
  }
}
