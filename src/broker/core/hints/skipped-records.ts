/**
 * Finds the groups that have started at the end of a partition, behind records that were written during the test.
 *
 * A consumer finds no committed offset, lists the end offset, and sends its first Fetch request for that offset. The last two
 * requests name only a client id, which several groups may share, and some libraries list both ends whichever they need.
 * So the groups of one client id that start together are blamed only if too few connections have begun elsewhere.
 *
 * Tests that share a topic start at its end on purpose. A skip is therefore refuted if the group has received a later record,
 * and the skipped ones had reached another consumer or were already there when an earlier one began.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { ClientLibrary } from '../../../protocol/libraries/known-clients.ts';
import {
  type CommittedEvent,
  ENTRIES_MAX,
  type JoinEvent,
  keyOf,
  type OffsetsEvent,
  type PartitionOffset,
  type ReceivedEvent,
  type ShareStartEvent,
} from './client-events.ts';
import type { ReceivedRecords } from './received-records.ts';

/** Bounds the groups, end offsets and connections of one `Start`. */
const PARTIES_MAX = 20;

export type Skip = {
  /** The group that has skipped the records is one of these. */
  readonly groups: readonly string[];
  /** Null for a share group. */
  readonly clientId: string | null;
  readonly library: ClientLibrary | null;
  readonly topic: string;
  readonly partition: number;
  readonly fromOffset: number;
  /** The offset at which the group has started. */
  readonly endOffset: number;
  /** Whether all skipped records belong to earlier consumers. Otherwise `fromOffset` is the first one that does not. */
  readonly isClaimed: boolean;
  /** Whether the group has received a record since, from any partition. */
  readonly hasReceived: boolean;
};

/** `sequence` orders the start of a group and what it receives. */
type Candidate = Omit<Skip, 'hasReceived'> & { readonly sequence: number };

/** The members with one client id that look up their positions in one partition at the same time. */
type Start = Pick<Skip, 'clientId' | 'library' | 'topic' | 'partition'> & {
  readonly committedByGroup: Map<string, number>;
  readonly endOffsets: Set<number>;
  /** The lowest offset that each connection has fetched. */
  readonly offsetByConnection: Map<string, number>;
  /** The first offset that the test has written, as known when the end was listed. */
  fromOffset: number;
  /** The end of the records that belong to earlier consumers, at the same time. */
  claimedEnd: number;
  readonly sequence: number;
};

export class SkippedRecords {
  private readonly received: ReceivedRecords;
  private readonly firstWritten: RecentItems<PartitionOffset> = new RecentItems(ENTRIES_MAX);
  private readonly members: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  /** The partitions in which a group has had a position. After a rebalance, it may have read what lies before the end. */
  private readonly started: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  private readonly starts: RecentItems<Start> = new RecentItems(ENTRIES_MAX);
  private readonly finished: RecentItems<Candidate> = new RecentItems(ENTRIES_MAX);
  private readonly deletions: RecentItems<number> = new RecentItems(ENTRIES_MAX);
  private deletionCount: number = 0;
  /** The sequence number at which each group has last begun to receive records. */
  private readonly receipts: RecentItems<number> = new RecentItems(ENTRIES_MAX);
  /** The groups for which a connection fetches a partition. */
  private readonly groupsByReader: RecentItems<readonly string[]> = new RecentItems(ENTRIES_MAX);
  private sequence: number = 0;

  constructor(received: ReceivedRecords) {
    this.received = received;
  }

  onWritten({ offsets }: OffsetsEvent): void {
    for (const it of offsets) {
      const key = this.keyIn(it.topic, it.partition);
      if (it.offset < (this.firstWritten.find(key)?.offset ?? Infinity))
        this.firstWritten.put(key, it);
    }
  }

  /** A topic that is created again begins at offset 0, and its groups begin without a position. */
  onDeleteTopics(topics: readonly string[]): void {
    for (const topic of topics) this.deletions.put(topic, ++this.deletionCount);
  }

  onJoin({ clientId, group }: JoinEvent): void {
    this.members.put(keyOf(clientId, group), true);
  }

  onCommitted({ clientId, library, group, offsets }: CommittedEvent): void {
    if (!this.members.find(keyOf(clientId, group))) return;
    for (const { topic, partition, offset } of offsets) {
      const key = this.keyIn(topic, partition, clientId);
      let start = this.starts.find(key);
      if (this.started.find(this.keyIn(topic, partition, group))) continue;
      if (start === undefined || isComplete(start)) {
        for (const skip of start === undefined ? [] : skipsOf(start)) this.keep(skip);
        start = newStart({ clientId, library, topic, partition, sequence: ++this.sequence });
        this.starts.put(key, start);
      }
      if (start.committedByGroup.size < PARTIES_MAX) start.committedByGroup.set(group, offset);
    }
  }

  onListedEnd({ clientId, offsets }: OffsetsEvent): void {
    for (const { topic, partition, offset } of offsets) {
      const start = this.starts.find(this.keyIn(topic, partition, clientId));
      if (start === undefined || isComplete(start) || start.endOffsets.size >= PARTIES_MAX)
        continue;
      start.endOffsets.add(offset);
      start.fromOffset = this.firstWritten.find(this.keyIn(topic, partition))?.offset ?? Infinity;
      start.claimedEnd = this.received.claimedEnd(topic, partition);
    }
  }

  onFetched({ clientId, connection, offsets }: OffsetsEvent): void {
    for (const { topic, partition, offset } of offsets) {
      const start = this.starts.find(this.keyIn(topic, partition, clientId));
      if (start === undefined) continue;
      // A connection that is already known has gone back.
      if (isComplete(start) && !start.offsetByConnection.has(connection)) continue;
      start.offsetByConnection.set(connection, offset);
      const groups = [...start.committedByGroup.keys()];
      for (const group of groups) this.started.put(this.keyIn(topic, partition, group), true);
      if (groups.length === 1 || start.endOffsets.has(offset))
        this.groupsByReader.put(this.keyIn(topic, partition, connection), groups);
    }
  }

  onReceived({ connection, ranges, isOngoing }: ReceivedEvent): void {
    for (const { topic, partition } of isOngoing ? ranges : []) {
      const groups = this.groupsByReader.find(this.keyIn(topic, partition, connection)) ?? [];
      for (const group of groups) this.onGroupReceived(group);
    }
  }

  onGroupReceived(group: string): void {
    this.receipts.put(group, ++this.sequence);
  }

  onShareStart({ group, topic, partition, offset: endOffset }: ShareStartEvent): void {
    const fromOffset = this.firstWritten.find(this.keyIn(topic, partition))?.offset ?? Infinity;
    if (fromOffset >= endOffset) return;
    const range = skippedRange(fromOffset, endOffset, this.received.claimedEnd(topic, partition));
    const place = { topic, partition, ...range, sequence: ++this.sequence };
    this.keep({ groups: [group], clientId: null, library: null, ...place });
  }

  /** Forgets the skips, but not what has been written or who is a member. */
  clear(): void {
    this.starts.clear();
    this.finished.clear();
  }

  list(): Skip[] {
    return [...this.finished.values(), ...[...this.starts.values()].flatMap(skipsOf)]
      .sort((a, b) => a.sequence - b.sequence)
      .flatMap(({ sequence, ...skip }) => {
        const hasReceived = skip.groups.every((it) => (this.receipts.find(it) ?? 0) > sequence);
        return hasReceived && skip.isClaimed ? [] : [{ ...skip, hasReceived }];
      });
  }

  private keyIn(topic: string, partition: number, name: string = ''): string {
    return keyOf(topic, this.deletions.find(topic) ?? 0, partition, name);
  }

  private keep(skip: Candidate): void {
    this.finished.put(keyOf(skip.topic, skip.partition, ...skip.groups), skip);
  }
}

function newStart(
  place: Pick<Start, 'clientId' | 'library' | 'topic' | 'partition' | 'sequence'>,
): Start {
  return {
    ...place,
    committedByGroup: new Map(),
    endOffsets: new Set(),
    offsetByConnection: new Map(),
    fromOffset: Infinity,
    claimedEnd: 0,
  };
}

function isComplete({ offsetByConnection, committedByGroup }: Start): boolean {
  return offsetByConnection.size >= committedByGroup.size;
}

function skippedRange(
  fromOffset: number,
  endOffset: number,
  claimedEnd: number,
): Pick<Skip, 'fromOffset' | 'endOffset' | 'isClaimed'> {
  const isClaimed = claimedEnd >= endOffset;
  return {
    fromOffset: isClaimed ? fromOffset : Math.max(fromOffset, claimedEnd),
    endOffset,
    isClaimed,
  };
}

function skipsOf(start: Start): Candidate[] {
  const { clientId, library, topic, partition, fromOffset, committedByGroup, endOffsets } = start;
  const offsets = [...start.offsetByConnection.values()];
  const groups: string[] = [];
  for (const [group, committed] of committedByGroup) {
    if (committed < 0) groups.push(group);
    else if (offsets.includes(committed)) offsets.splice(offsets.indexOf(committed), 1);
  }
  const atEnd = offsets.filter((it) => endOffsets.has(it) && it > fromOffset);
  if (atEnd.length === 0 || offsets.length - atEnd.length >= groups.length) return [];
  const range = skippedRange(fromOffset, Math.min(...atEnd), start.claimedEnd);
  const place = { clientId, library, topic, partition, ...range, sequence: start.sequence };
  const isCertain = atEnd.length >= groups.length;
  return isCertain ? groups.map((it) => ({ ...place, groups: [it] })) : [{ ...place, groups }];
}
