/** Finds the groups that have received a record and not committed it, as when that record ends the consumer. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { RecordPlace } from '../why/finding.ts';
import type { ClusterFacts } from '../why/node-facts.ts';
import {
  ENTRIES_MAX,
  type JoinEvent,
  keyOf,
  type PartitionOffset,
  type PollOverrunEvent,
  type ReceivedRange,
  type WriterClosedEvent,
  type WrittenEvent,
} from './client-events.ts';
import type { Delivery, GroupReaders } from './group-readers.ts';

/** A test that misses the result of a record waits for at least this long. */
const WAIT_MS_MIN = 1000;
/** Stream processors restore their state from such topics, and commit no offsets in them. */
const CHANGELOG_NAME = /^changelog__|-changelog$/;

export type UncommittedRecord = {
  readonly group: string;
  readonly record: RecordPlace;
  /** Whether the group has committed in a topic of its subscription. Tests that never commit may share its id. */
  readonly hasCommitted: boolean;
  /** When the group has first and last received records of the partition. */
  readonly firstAtMs: number;
  readonly receivedAtMs: number;
  /** Null if the group still has a member. librdkafka keeps one alive after its application's thread has ended. */
  readonly leftAtMs: number | null;
  /** Whether the record was the end of a test that had what it needed, and did not wait for the commit. */
  readonly isTeardown: boolean;
  /** Set if a member has exceeded its poll interval since it received the record, and nothing was committed afterwards. */
  readonly overrun: PollOverrunEvent | null;
};

/** The last record that a group has received and committed. */
export type CommittedRecord = Pick<UncommittedRecord, 'group' | 'record'>;

type Writers = { readonly open: Set<string>; closedAtMs: number };
type GroupRange = ReceivedRange & {
  readonly group: string;
  readonly isOngoing: boolean;
  readonly firstAtMs: number;
};

export class UncommittedRecords {
  private readonly readers: GroupReaders;
  private readonly ranges: RecentItems<GroupRange> = new RecentItems(ENTRIES_MAX);
  private readonly transactionalTopics: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  private readonly ofDeletedTopics: RecentItems<UncommittedRecord> = new RecentItems(ENTRIES_MAX);
  private readonly writersByTopic: RecentItems<Writers> = new RecentItems(ENTRIES_MAX);
  /** The first subscription of each group, or `shared` once a member has had none of those topics. */
  private readonly topicsByGroup: RecentItems<readonly string[] | 'shared'> = new RecentItems(
    ENTRIES_MAX,
  );
  private readonly subscriptions: RecentItems<readonly string[]> = new RecentItems(ENTRIES_MAX);
  /** The topics to which any member of a group has subscribed. */
  private readonly subscribed: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  private readonly overruns: RecentItems<PollOverrunEvent> = new RecentItems(ENTRIES_MAX);

  constructor(readers: GroupReaders) {
    this.readers = readers;
  }

  onWritten({ connection, offsets, isTransactional }: WrittenEvent): void {
    for (const { topic } of offsets) {
      if (isTransactional) this.transactionalTopics.put(topic, true);
      const writers = this.writersByTopic.find(topic) ?? { open: new Set(), closedAtMs: 0 };
      writers.open.add(connection);
      this.writersByTopic.put(topic, writers);
    }
  }

  onWriterClosed({ connection, topics, wallMs }: WriterClosedEvent): void {
    for (const topic of topics) {
      const writers = this.writersByTopic.find(topic);
      if (writers?.open.delete(connection)) writers.closedAtMs = wallMs;
    }
  }

  onJoin({ group, topics }: JoinEvent): void {
    if (topics.length === 0) return;
    this.subscriptions.put(group, topics);
    for (const topic of topics) this.subscribed.put(keyOf(group, topic), true);
    const first = this.topicsByGroup.find(group);
    if (first === 'shared') return;
    if (first === undefined) this.topicsByGroup.put(group, topics);
    else if (!topics.some((it) => first.includes(it))) this.topicsByGroup.put(group, 'shared');
  }

  onPollOverrun(event: PollOverrunEvent): void {
    this.overruns.put(event.group, event);
  }

  onDelivery({ group, ...range }: Delivery, isOngoing: boolean): void {
    if (group === null) return;
    const key = keyOf(group, range.topic, range.partition);
    const known = this.ranges.find(key);
    // A member can also read topics outside its subscription, such as the changelog of a table.
    if (known === undefined && this.isForeign(group, range.topic)) return;
    const firstAtMs = known?.offset === range.offset ? known.firstAtMs : range.wallMs;
    this.ranges.put(key, { ...range, group, isOngoing, firstAtMs });
  }

  onDeleteTopics(topics: readonly string[]): void {
    for (const range of [...this.ranges.values()].filter((it) => topics.includes(it.topic))) {
      const key = keyOf(range.group, range.topic, range.partition);
      for (const it of this.leftBehindIn(range)) this.ofDeletedTopics.put(key, it);
      this.ranges.delete(key);
    }
  }

  clear(): void {
    this.ranges.clear();
    this.ofDeletedTopics.clear();
  }

  /** Without `facts`, it returns only the groups that have left. */
  list(facts: ClusterFacts | null): UncommittedRecord[] {
    const nodes = facts?.nodes ?? [];
    const active = nodes.flatMap((it) => it.groups).filter(({ members }) => members.length > 0);
    const offsetsByGroup = new Map(active.map((it) => [it.groupId, it.offsets]));
    const endByPartition = new Map(
      nodes
        .flatMap((it) => it.topics.flatMap(({ partitions }) => partitions))
        .flatMap(({ topic, partition, led }) =>
          led ? [[keyOf(topic, partition), led.highWatermark] as const] : [],
        ),
    );
    const current = [...this.ranges.values()].flatMap((range) => {
      const offsets = offsetsByGroup.get(range.group);
      if (offsets === undefined || this.readers.findDeparture(range.group))
        return this.leftBehindIn(range);
      const end = range.isOngoing
        ? endByPartition.get(keyOf(range.topic, range.partition))
        : undefined;
      return this.uncommittedIn({ ...range, endOffset: end ?? range.endOffset }, offsets, null);
    });
    return [...this.ofDeletedTopics.values(), ...current];
  }

  /** Returns, for each partition, the last record that a group which still has members has received and committed. */
  listCommitted(facts: ClusterFacts | null): CommittedRecord[] {
    const groups = (facts?.nodes ?? []).flatMap((it) => it.groups);
    const active = new Map(
      groups.filter((it) => it.members.length > 0).map((it) => [it.groupId, it]),
    );
    return [...this.ranges.values()].flatMap(({ group, topic, partition, offset: first }) => {
      const offsets = active.get(group)?.offsets;
      const next = offsets?.find((it) => it.topic === topic && it.partition === partition)?.offset;
      if (next === undefined || next <= first) return [];
      return [{ group, record: { topic, partition, offset: next - 1 } }];
    });
  }

  /** Tests with different topics share the group id, and the topic's producers have closed right after the delivery. */
  private isTeardown({ group, topic, wallMs }: GroupRange): boolean {
    const writers = this.writersByTopic.find(topic);
    if (this.topicsByGroup.find(group) !== 'shared' || writers?.open.size !== 0) return false;
    return writers.closedAtMs >= wallMs && writers.closedAtMs - wallMs < WAIT_MS_MIN;
  }

  private findOverrun(range: GroupRange, committed: number | undefined): PollOverrunEvent | null {
    const { group, topic, partition, firstAtMs } = range;
    const overrun = this.overruns.find(group);
    if (overrun === undefined || overrun.wallMs < firstAtMs) return null;
    const then = overrun.offsets.find((it) => it.topic === topic && it.partition === partition);
    return then?.offset === committed ? overrun : null;
  }

  private isForeign(group: string, topic: string): boolean {
    return (
      this.subscriptions.find(group) !== undefined && !this.subscribed.find(keyOf(group, topic))
    );
  }

  private leftBehindIn(range: GroupRange): UncommittedRecord[] {
    const left = this.readers.findDeparture(range.group);
    return left === undefined ? [] : this.uncommittedIn(range, left.offsets, left.wallMs);
  }

  private uncommittedIn(
    range: GroupRange,
    offsets: readonly PartitionOffset[],
    leftAtMs: number | null,
  ): UncommittedRecord[] {
    const { group, topic, partition, endOffset } = range;
    const committed = offsets.find((it) => it.topic === topic && it.partition === partition);
    if (committed === undefined && CHANGELOG_NAME.test(topic)) return [];
    const offset = Math.max(range.offset, committed?.offset ?? 0);
    // Most consumers never commit the offset of a transaction's marker.
    const markerCount = this.transactionalTopics.find(topic) ? 1 : 0;
    if (offset + markerCount >= endOffset) return [];
    const latest = this.subscriptions.find(group);
    const subscribed = latest?.includes(topic) ? latest : [topic];
    const hasCommitted = offsets.some((it) => subscribed.includes(it.topic));
    return [
      {
        group,
        record: { topic, partition, offset },
        hasCommitted,
        firstAtMs: range.firstAtMs,
        receivedAtMs: range.wallMs,
        leftAtMs,
        isTeardown: this.isTeardown(range),
        overrun: this.findOverrun(range, committed?.offset),
      },
    ];
  }
}
