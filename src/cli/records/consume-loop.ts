/** Runs a consume command: prints what a `Consumer` returns, commits what was printed, and decides when to stop. */
import type { Client } from '../../client/client.ts';
import type { NewOffset } from '../../client/commit-offsets.ts';
import type { CommittedOffset } from '../../client/committed-offsets.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { LogTruncationError } from '../../client/consumer/consumer-errors.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { FetchOptions } from '../../client/consumer/fetcher.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import type { Position, Range } from '../../client/partition-offsets.ts';
import { type PartitionWithLeader, topicPartitionKey } from '../../client/partition-offsets.ts';
import { sleep } from '../../platform/timers.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { printNote, writeOut } from '../output.ts';
import { Progress } from '../progress.ts';
import type { TopicSelection } from '../topic-selection.ts';
import { type Bounds, findBounds, findStableBounds, type Start } from './consume-start.ts';
import { ConsumeTopics } from './consume-topics.ts';
import type { RecordPrinter } from './record-printer.ts';

export type ConsumePlan = {
  readonly topics: TopicSelection;
  /** Waits for missing topics, and asks the broker to create them. */
  readonly waitsForTopics: boolean;
  /** The partitions to read, or null for all partitions. */
  readonly partitions: readonly number[] | null;
  readonly start: Start;
  /** Replaces `start`, and with `endsAtEnd` also the end offsets. It omits the partitions without a leader. */
  readonly findBounds?: (
    partitions: readonly PartitionWithLeader[],
  ) => Promise<Map<string, Bounds>>;
  readonly fetchLimits?: Pick<FetchOptions, 'maxWaitMs' | 'maxBytes' | 'partitionMaxBytes'>;
  /** Stops at the end offsets that the partitions had when reading began. */
  readonly endsAtEnd: boolean;
  /** The consumer group to join, or null to assign the partitions directly and commit nothing. */
  readonly group: string | null;
  readonly maxRecords: number;
  /** Stops when no record has arrived for this long. */
  readonly idleMsMax: number;
  readonly isCommittedOnly: boolean;
  /** Replaces the note about the offsets that open transactions hide, with `isCommittedOnly` and `endsAtEnd`. */
  readonly onUnstable?: (ranges: readonly Range[]) => void;
  /** Selects the records to print, after `prepare`. The default is all records. */
  readonly isWanted?: (record: FetchedRecord) => boolean;
  /** Loads what `print` needs for these records, such as their schemas. */
  readonly prepare?: (records: readonly FetchedRecord[]) => Promise<void>;
  readonly print: RecordPrinter;
  /** Decodes and prints about this many records at a time instead of a whole poll. It requires that `group` is null. */
  readonly sliceRecords?: number;
  /** The progress line of a command that prints no records. It is shown even if standard output is a terminal. */
  readonly progressText?: (recordCount: number) => string;
};

const MAX_WAIT_MS = 500;
/** How often a command without `endsAtEnd` looks for new partitions and new matching topics. */
const REFRESH_INTERVAL_MS = 10_000;
/** A partition is reported as leaderless only after this long, because most leader elections finish sooner. */
const LEADERLESS_NOTE_MS = 1000;
/** The same "waiting" message is printed again only after its cause has been absent for this long. */
const SAME_NOTE_MS = 10_000;
const RETRY_BACKOFF_MS = 200;
/** How long a command that stops at the end offsets (`endsAtEnd`) waits for unavailable brokers before it fails. */
const OUTAGE_MS_MAX = 60_000;

/**
 * Consumes and prints records until a stop condition of `plan` is met or a signal arrives. Returns the number of
 * printed records.
 */
export async function consume(client: Client, plan: ConsumePlan): Promise<number> {
  const loop = new ConsumeLoop(client, plan);
  const stop = (): void => loop.stop();
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  try {
    await loop.run();
    return loop.recordCount;
  } finally {
    loop.progress.clear();
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
}

class ConsumeLoop {
  recordCount = 0;
  readonly progress: Progress;
  private readonly client: Client;
  private readonly plan: ConsumePlan;
  private readonly topics: ConsumeTopics;
  private readonly consumer: Consumer;
  /** With `endsAtEnd`, the offset at which to stop, by `topicPartitionKey`. */
  private readonly endByPartition: Map<string, number> = new Map();
  /**
   * The next offset to commit for each partition with printed but possibly uncommitted records, by `topicPartitionKey`.
   */
  private readonly uncommitted: Map<string, Position> = new Map();
  /**
   * True from a rebalance until the group's committed offsets have been fetched. Commits wait meanwhile, because they
   * could move those offsets backwards.
   */
  private awaitsGroupOffsets = false;
  private leaderlessSinceMs: number | null = null;
  private outageSinceMs: number | null = null;
  private lastNote: { readonly why: string; readonly atMs: number } = { why: '', atMs: 0 };
  private hasBegun = false;
  private nextRefreshAtMs = 0;
  private lastRecordAtMs = 0;
  private isStopped: boolean;

  constructor(client: Client, plan: ConsumePlan) {
    this.client = client;
    this.plan = plan;
    this.progress = new Progress(process.stdout.isTTY === true && plan.progressText === undefined);
    this.topics = new ConsumeTopics(client, plan.topics, plan.partitions);
    this.isStopped = plan.maxRecords === 0;
    this.consumer = new Consumer(client, {
      groupId: plan.group ?? undefined,
      isCommittedOnly: plan.isCommittedOnly,
      ...plan.fetchLimits,
      maxWaitMs: Math.min(MAX_WAIT_MS, plan.idleMsMax, plan.fetchLimits?.maxWaitMs ?? Infinity),
      // Disable the consumer's periodic metadata refresh: `refresh` looks for new topics and partitions instead.
      metadataMaxAgeMs: Infinity,
      findStart: (partitions, committed) => this.findStart(partitions, committed),
      listener: {
        onAssigned: (partitions) => {
          const assigned = new Set(partitions.map(topicPartitionKey));
          for (const name of this.uncommitted.keys()) {
            if (!assigned.has(name)) this.uncommitted.delete(name);
          }
          this.awaitsGroupOffsets = partitions.length > 0;
        },
      },
    });
  }

  stop(): void {
    this.isStopped = true;
  }

  async run(): Promise<void> {
    if (this.plan.waitsForTopics) await this.awaitTopics();
    if (this.isStopped) return;
    await this.begin();
    this.lastRecordAtMs = Date.now();
    while (!this.isStopped) {
      try {
        await this.step();
      } catch (error) {
        if (error instanceof LogTruncationError) this.resumeAfter(error);
        else if (error instanceof UnavailableError) await this.awaitBrokers(error);
        else throw error;
      }
      if (Date.now() - this.lastRecordAtMs >= this.plan.idleMsMax) break;
    }
    // Leave the group only if the brokers are reachable. Otherwise the member's session times out on the coordinator.
    if (this.outageSinceMs === null) await this.consumer.close();
  }

  private async awaitTopics(): Promise<void> {
    const endMs = Date.now() + this.plan.idleMsMax;
    for (let isFirst = true; !this.isStopped; isFirst = false) {
      const allExist = await this.topics.create();
      if (isFirst) this.topics.markAsInitial();
      if (allExist) return;
      if (Date.now() >= endMs) this.isStopped = true;
      else await sleep(RETRY_BACKOFF_MS);
    }
  }

  private async begin(): Promise<void> {
    const { group, waitsForTopics } = this.plan;
    await this.loadTopics();
    if (!waitsForTopics) this.topics.markAsInitial();
    if (group !== null) {
      this.consumer.subscribe(this.topics.names);
      return;
    }
    this.consumer.assign(this.topics.partitions());
    await this.consumer.update();
  }

  private async step(): Promise<void> {
    const { consumer } = this;
    const { endsAtEnd, maxRecords, sliceRecords } = this.plan;
    if (this.outageSinceMs !== null || Date.now() >= this.nextRefreshAtMs) await this.refresh();
    await consumer.update();
    if (this.awaitsGroupOffsets || !(await this.commitPrinted())) {
      await sleep(RETRY_BACKOFF_MS);
      return;
    }
    this.pauseFinished();
    this.watchLeaders();
    if ((endsAtEnd && consumer.unpausedCount === 0) || this.recordCount === maxRecords) {
      this.outageSinceMs = null;
      this.isStopped = true;
      return;
    }
    const before = this.plan.group === null ? [] : consumer.offsets();
    const slices =
      sliceRecords === undefined
        ? [await consumer.pollRecords()]
        : await consumer.pollSlices(sliceRecords);
    this.outageSinceMs = null;
    this.hasBegun = true;
    if (!consumer.mustRejoin) for (const records of slices) await this.print(records, before);
  }

  private async loadTopics(): Promise<void> {
    await this.topics.load();
    for (const topic of this.topics.topics) this.consumer.setTopic(topic);
    this.nextRefreshAtMs = this.plan.endsAtEnd ? Infinity : Date.now() + REFRESH_INTERVAL_MS;
  }

  /** Picks up recreated topics. Unless the command stops at the end offsets, it also adds new topics and partitions. */
  private async refresh(): Promise<void> {
    const countBefore = this.topics.partitions().length;
    const recreated = this.outageSinceMs === null ? [] : await this.topics.findRecreated();
    for (const partition of recreated) this.uncommitted.delete(topicPartitionKey(partition));
    if (recreated.length > 0) this.consumer.restart(recreated);
    await this.loadTopics();
    const partitions = this.topics.partitions();
    if (this.plan.endsAtEnd) return;
    if (this.plan.group === null) this.consumer.assign(partitions);
    else if (partitions.length !== countBefore) this.consumer.subscribe(this.topics.names);
  }

  /**
   * Returns the offset at which to start reading each partition: after the last printed record, or else at the group's
   * committed offset, or else at `plan.start`. A partition that was added while the command runs starts at its earliest
   * offset instead of `plan.start`. Partitions with an unavailable leader are omitted.
   */
  private async findStart(
    partitions: readonly PartitionWithLeader[],
    committed: ReadonlyMap<string, CommittedOffset>,
  ): Promise<Position[]> {
    for (const [name, { offset }] of committed) {
      if (offset >= (this.uncommitted.get(name)?.nextOffset ?? 0)) this.uncommitted.delete(name);
    }
    this.awaitsGroupOffsets = false;
    const positions: Position[] = [];
    for (const isInitial of [true, false]) {
      const some = partitions.filter((it) => this.topics.isInitial(it) === isInitial);
      if (some.length === 0) continue;
      const start = isInitial ? this.plan.start : ({ kind: 'earliest' } as const);
      const { endsAtEnd, isCommittedOnly } = this.plan;
      const custom = isInitial ? this.plan.findBounds?.(some) : undefined;
      const bounds = await (custom ??
        (endsAtEnd && isCommittedOnly
          ? findStableBounds(this.client, some, start, this.plan.onUnstable)
          : findBounds(this.client, some, start, isCommittedOnly)));
      for (const { topic, partition } of some) {
        const name = topicPartitionKey({ topic, partition });
        const found = bounds.get(name);
        if (found === undefined) continue;
        const resumed = this.uncommitted.get(name)?.nextOffset ?? committed.get(name)?.offset;
        positions.push({ topic, partition, nextOffset: resumed ?? found.start });
        if (endsAtEnd) this.endByPartition.set(name, found.end);
      }
    }
    if (positions.length > 0) this.hasBegun = true;
    return positions;
  }

  private pauseFinished(): void {
    if (!this.plan.endsAtEnd) return;
    const { consumer, endByPartition } = this;
    const offsets = consumer.offsets();
    consumer.pause(offsets.filter((it) => it.offset >= endByPartition.get(topicPartitionKey(it))!));
  }

  /**
   * Reports partitions without a leader. With `endsAtEnd`, it throws an `UnavailableError` if all unfinished partitions
   * are leaderless.
   */
  private watchLeaders(): void {
    const { unavailable, unpausedCount } = this.consumer;
    const [first, ...others] = unavailable.map(topicPartitionKey);
    if (first === undefined) {
      this.leaderlessSinceMs = null;
      return;
    }
    // The cluster has answered, so the command waits for the election.
    this.hasBegun = true;
    const more = others.length === 1 ? 'another partition' : `${others.length} more partitions`;
    const text =
      this.client.findAdvertisedFailure()?.message ??
      (others.length === 0 ? `${first} has no leader` : `${first} and ${more} have no leader`);
    if (unavailable.length === unpausedCount && this.plan.endsAtEnd) {
      throw new UnavailableError(text, ErrorCode.LEADER_NOT_AVAILABLE);
    }
    this.leaderlessSinceMs ??= Date.now();
    if (Date.now() - this.leaderlessSinceMs >= LEADERLESS_NOTE_MS) this.noteWaiting(text);
  }

  private noteWaiting(why: string): void {
    const atMs = Date.now();
    const isRepeated = why === this.lastNote.why && atMs - this.lastNote.atMs < SAME_NOTE_MS;
    this.lastNote = { why, atMs };
    if (!isRepeated) printNote(`${why}: waiting`);
  }

  private async awaitBrokers(error: UnavailableError): Promise<void> {
    // A failure before the first fetch suggests a wrong address or a broken cluster, not a restart.
    if (!this.hasBegun && !this.plan.waitsForTopics) throw error;
    if (this.outageSinceMs === null) {
      this.outageSinceMs = Date.now();
      this.noteWaiting(error.message);
    }
    if (this.plan.endsAtEnd && Date.now() - this.outageSinceMs >= OUTAGE_MS_MAX) throw error;
    await sleep(RETRY_BACKOFF_MS);
  }

  /** Handles log truncation: seeks to the offset at which the log diverged, as Kafka's console consumer does. */
  private resumeAfter({ message, position, divergentOffset }: LogTruncationError): void {
    const { topic, partition } = position;
    printNote(message);
    this.consumer.seek({ topic, partition, nextOffset: divergentOffset });
    if (this.plan.endsAtEnd) this.endByPartition.set(topicPartitionKey(position), divergentOffset);
  }

  private async commitPrinted(): Promise<boolean> {
    if (this.uncommitted.size === 0) return true;
    const isDone = await this.consumer.tryCommit([...this.uncommitted.values()]);
    if (isDone) this.uncommitted.clear();
    return isDone;
  }

  /** @param before The positions of a group's member before the poll that has returned `records`. */
  private async print(
    records: readonly FetchedRecord[],
    before: readonly NewOffset[],
  ): Promise<void> {
    const { isWanted, print, maxRecords, group } = this.plan;
    await this.plan.prepare?.(records);
    let text = '';
    const reached: Position[] = [];
    let current: Position | null = null;
    let endOffset = 0;
    let handledCount = 0;
    for (const record of records) {
      if (this.recordCount === maxRecords) break;
      handledCount++;
      const { topic, partition, offset } = record;
      if (current === null || current.partition !== partition || current.topic !== topic) {
        current = { topic, partition, nextOffset: offset };
        reached.push(current);
        endOffset = this.endByPartition.get(topicPartitionKey(record)) ?? Infinity;
      }
      if (offset >= endOffset) continue;
      current.nextOffset = offset + 1;
      if (isWanted?.(record) === false) continue;
      this.recordCount++;
      text += print(record);
    }
    if (text !== '') await writeOut(Buffer.from(text, 'latin1'));
    this.progress.update(
      () => this.plan.progressText?.(this.recordCount) ?? `${this.recordCount} records`,
    );
    if (records.length > 0) this.lastRecordAtMs = Date.now();
    const isFull = this.recordCount === maxRecords;
    if (group !== null) {
      for (const position of reached) this.uncommitted.set(topicPartitionKey(position), position);
      const unfinished = new Set(records.slice(handledCount).map(topicPartitionKey));
      this.passMarkers(before.filter((it) => !unfinished.has(topicPartitionKey(it))));
    }
    if ((await this.commitPrinted()) && isFull) this.isStopped = true;
  }

  /** Commits the consumer's positions next, which are also past the markers and aborted records that it has fetched. */
  private passMarkers(before: readonly NewOffset[]): void {
    for (const { topic, partition, offset } of before) {
      const name = topicPartitionKey({ topic, partition });
      const position = this.consumer.position({ topic, partition }) ?? offset;
      const nextOffset = Math.min(position, this.endByPartition.get(name) ?? Infinity);
      if (nextOffset > offset) this.uncommitted.set(name, { topic, partition, nextOffset });
    }
  }
}
