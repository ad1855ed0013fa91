/** Reads a topic from its beginning, with `read_committed` isolation. */
import { inspect } from 'node:util';
import { findLikelyTypo } from '../../base/text/likely-typo.ts';
import { nearestWord } from '../../base/text/nearest-word.ts';
import { countText } from '../../base/text/plural.ts';
import type { Client } from '../../client/client.ts';
import type { Consumer } from '../../client/consumer/consumer.ts';
import { OutOfRangeError } from '../../client/consumer/consumer-errors.ts';
import { FetchedBatch, type FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { newTopicReader } from '../../client/consumer/topic-reader.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import { fetchOffsets, noPartitionText } from '../../client/partition-offsets.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import type { Deadline } from '../deadline.ts';
import { findTopic } from '../find-topic.ts';
import { tolerateOutages } from '../tolerate-outages.ts';
import { type AwaitChange, checkCount, type PollResult, untilChanged, waitFor } from '../wait.ts';
import type { ReadOptions, TestRecord } from './record-types.ts';
import { decodeRecords, type ReadRecord } from './records.ts';

/** The number of records that a timeout error shows. */
const SHOWN_RECORDS_MAX = 10;
const NO_TOPIC = 'there is no such topic';

export type ReadResult = {
  readonly records: ReadRecord[];
  /** Set if the topic does not exist. It counts as empty, because tests assert that of dead-letter topics. */
  readonly warning?: string;
};

/**
 * Waits for the wanted records, and returns them as `decode` converts them. Throws a `RangeError` if the keys and
 * values exceed `bytesMax`.
 */
export async function readRecords(
  { client, awaitChange }: { readonly client: Client; readonly awaitChange: AwaitChange },
  topic: string,
  options: ReadOptions & { readonly timeoutMs: number },
  decode: (records: readonly FetchedRecord[]) => Promise<ReadRecord[]>,
  bytesMax: number,
): Promise<ReadResult> {
  const { count, partition, timeoutMs } = options;
  checkCount('count', count);
  const reader = new TopicReader(client, topic, partition, bytesMax);
  const place = partition === undefined ? topic : `${topic}-${partition}`;
  const look = async (deadline: Deadline): Promise<PollResult<ReadResult>> => {
    await reader.readToEnd(deadline, count);
    const isEnough = reader.recordCount >= (count ?? 0);
    if (!reader.exists) {
      // Only the last poll of a wait lists all topics.
      if (!isEnough && deadline.remainingMs > 0) return { instead: NO_TOPIC, lastsMs: Infinity };
      const names = (await client.fetchMetadata(null)).topics.map(({ name }) => name ?? '');
      if (names.includes(topic)) return { instead: 'the topic has just been created' };
      const meant = findLikelyTypo(topic, names);
      if (!isEnough) return { instead: meant ? `${NO_TOPIC}: did you mean ${meant}?` : NO_TOPIC };
      if (meant !== null)
        throw new Error(
          `topic ${topic} does not exist: did you mean ${meant}? If not, create the topic`,
        );
      return { found: { records: [], warning: missingTopicWarning(topic, names) } };
    }
    const partitions = [...reader.recordsByPartition.values()];
    if (isEnough) return { found: { records: await decode(inOrder(partitions).slice(0, count)) } };
    // The first records of all are among the first of each partition.
    const heads = partitions.map((it) => it.slice(0, SHOWN_RECORDS_MAX));
    const first = await decode(inOrder(heads).slice(0, SHOWN_RECORDS_MAX));
    const existing = describe(await decodeRecords(first, options.decode), reader.recordCount);
    return {
      instead:
        existing +
        abortedText(reader.abortedByPartition) +
        deletionHint(topic, reader.startByPartition),
      lastsMs: Infinity,
    };
  };
  const wanted = count === undefined ? 'the records' : countText(count, 'record');
  const pause = untilChanged(awaitChange, { topic });
  return waitFor(`${wanted} in ${place}`, timeoutMs, tolerateOutages(client, look), { pause });
}

function missingTopicWarning(topic: string, names: readonly string[]): string {
  const nearest = nearestWord(topic, names);
  const hint = nearest === null ? '' : `: did you mean ${nearest}?`;
  return `topic ${topic} does not exist, so it has no records${hint}`;
}

function describe(first: readonly TestRecord[], count: number): string {
  if (count === 0) return 'there are none';
  const shown = first.map(({ partition, offset, key, value }) => {
    return inspect({ partition, offset, key, value }, { breakLength: Infinity, depth: 4 });
  });
  if (count > shown.length) shown.push('…');
  return `there ${count === 1 ? 'is' : 'are'} ${countText(count, 'record')}\n  ${shown.join('\n  ')}`;
}

function abortedText(countByPartition: ReadonlyMap<number, number>): string {
  const count = [...countByPartition.values()].reduce((sum, it) => sum + it, 0);
  if (count === 0) return '';
  return `\n${count} aborted ${count === 1 ? 'record does' : 'records do'} not count`;
}

/** Names the first partition that has lost records, because retention soon deletes records with old timestamps. */
function deletionHint(topic: string, startByPartition: ReadonlyMap<number, number>): string {
  const [partition, start] = [...startByPartition].find(([, offset]) => offset > 0) ?? [];
  if (partition === undefined) return '';
  return `\n${topic}-${partition} starts at offset ${start}: retention or DeleteRecords has deleted the earlier records`;
}

/**
 * Identifies the log that was read. After a change of topic id or leader epoch, the same offsets may hold other
 * records.
 */
type TopicIncarnation = Pick<MetadataResponseTopic, 'topicId'> & { readonly leaderEpoch: number };

class TopicReader {
  readonly recordsByPartition: Map<number, FetchedRecord[]> = new Map();
  /** The log start offsets at which reading began. */
  readonly startByPartition: Map<number, number> = new Map();
  readonly abortedByPartition: Map<number, number> = new Map();
  recordCount = 0;
  exists = false;
  private readonly client: Client;
  private readonly name: string;
  private readonly partition: number | undefined;
  private readonly bytesMax: number;
  private sizeBytes = 0;
  /** The consumer that fetches the records. A partition is paused once it has been read to its end. */
  private readonly consumer: Consumer;
  private readonly lives: Map<number, TopicIncarnation> = new Map();

  constructor(client: Client, name: string, partition: number | undefined, bytesMax: number) {
    this.client = client;
    this.name = name;
    this.partition = partition;
    this.bytesMax = bytesMax;
    this.consumer = newTopicReader(client, null, { isCommittedOnly: true, keepsHidden: true });
  }

  /**
   * Reads the records that have arrived since the last call. With a single partition, it stops once it has `count`
   * records.
   */
  async readToEnd(deadline: Deadline, count: number = Infinity): Promise<void> {
    try {
      await this.fetchMore(deadline, count);
    } catch (error) {
      if (!(error instanceof OutOfRangeError)) throw error;
      // The offset is out of range, because records were deleted or the log was truncated. The next call starts over.
      this.forgetAll();
      throw new UnavailableError(error.message);
    }
  }

  private async fetchMore(deadline: Deadline, count: number): Promise<void> {
    const topic = await findTopic(this.client, this.name);
    this.exists = topic !== undefined;
    if (topic === undefined) {
      this.forgetAll();
      return;
    }
    this.forgetOutdated(topic);
    const all = topic.partitions.map(({ partitionIndex }) => partitionIndex);
    const wanted = this.partition;
    if (wanted !== undefined && !all.includes(wanted)) {
      throw new RangeError(noPartitionText({ topic: this.name, partition: wanted }, all.length));
    }
    const read = wanted === undefined ? all : [wanted];
    this.consumer.setTopic(topic);
    const findEnds = (): Promise<Map<number, number>> => {
      return fetchOffsets(this.client, topic, read, LATEST_TIMESTAMP, true);
    };
    const ends = await findEnds();
    await this.addPositions(topic, read);
    const { consumer } = this;
    const pauseFinished = (): void => {
      consumer.pause(consumer.offsets().filter((it) => it.offset >= (ends.get(it.partition) ?? 0)));
    };
    consumer.resume(consumer.assignment);
    for (pauseFinished(); consumer.unpausedCount > 0; pauseFinished()) {
      const records = await consumer.pollRecords();
      for (const record of records) this.take(record);
      // After an empty poll, fetch the end offsets again: restoring a snapshot may have truncated the log.
      if (records.length === 0) lower(ends, await findEnds());
      else deadline.noteProgress();
      if (deadline.isAbandoned) return;
      if (read.length === 1 && this.recordCount >= count) return;
    }
  }

  /** Discards what was read from logs that a power cut, a restore or a leader change may have truncated. */
  private forgetOutdated({ topicId, partitions }: MetadataResponseTopic): void {
    for (const { partitionIndex, leaderEpoch } of partitions) {
      const life = this.lives.get(partitionIndex);
      if (life?.topicId === topicId && life.leaderEpoch >= leaderEpoch) continue;
      this.forget(partitionIndex);
      this.lives.set(partitionIndex, { topicId, leaderEpoch });
    }
  }

  private forgetAll(): void {
    for (const { partition } of this.consumer.assignment) this.forget(partition);
  }

  private forget(partition: number): void {
    const { assignment } = this.consumer;
    if (assignment.length === 0) return;
    this.consumer.assign(assignment.filter((it) => it.partition !== partition));
    const records = this.recordsByPartition.get(partition) ?? [];
    this.recordsByPartition.delete(partition);
    this.startByPartition.delete(partition);
    this.abortedByPartition.delete(partition);
    this.recordCount -= records.length;
    for (const record of records) this.sizeBytes -= sizeOfBytes(record);
  }

  private async addPositions(
    topic: Parameters<typeof fetchOffsets>[1],
    read: readonly number[],
  ): Promise<void> {
    const added = read.filter(
      (partition) => this.consumer.position({ topic: this.name, partition }) === null,
    );
    if (added.length === 0) return;
    const starts = await fetchOffsets(this.client, topic, added, EARLIEST_TIMESTAMP, false);
    for (const [partition, start] of starts) this.startByPartition.set(partition, start);
    const positions = [...starts].map(([partition, nextOffset]) => ({
      topic: this.name,
      partition,
      nextOffset,
    }));
    this.consumer.assign([...this.consumer.assignment, ...positions]);
  }

  private take(record: FetchedRecord): void {
    const { batch, partition } = record;
    if (batch instanceof FetchedBatch && batch.isMarker) return;
    if (batch?.transaction === 'aborted') {
      this.abortedByPartition.set(partition, (this.abortedByPartition.get(partition) ?? 0) + 1);
      return;
    }
    const records = this.recordsByPartition.get(record.partition);
    if (records === undefined) this.recordsByPartition.set(record.partition, [record]);
    else records.push(record);
    this.recordCount++;
    this.sizeBytes += sizeOfBytes(record);
    if (this.sizeBytes <= this.bytesMax) return;
    const limit = `${this.bytesMax / 1024 / 1024} MiB`;
    throw new RangeError(`${this.name} has more than ${limit}: read it with a Kafka client`);
  }
}

function sizeOfBytes({ key, value }: FetchedRecord): number {
  return (key?.length ?? 0) + (value?.length ?? 0);
}

function lower(ends: Map<number, number>, present: ReadonlyMap<number, number>): void {
  for (const [partition, end] of present) ends.set(partition, Math.min(end, ends.get(partition)!));
}

/** Merges the partitions by timestamp, keeping the order within each partition. */
function inOrder(partitions: readonly FetchedRecord[][]): FetchedRecord[] {
  const timed = partitions.flatMap((records) => {
    let timeMs = -Infinity;
    return records.map((record) => {
      timeMs = Math.max(timeMs, record.timestamp);
      return { timeMs, record };
    });
  });
  timed.sort((a, b) => {
    const { record: first } = a;
    const { record: second } = b;
    return (
      a.timeMs - b.timeMs || first.partition - second.partition || first.offset - second.offset
    );
  });
  return timed.map(({ record }) => record);
}
