/**
 * Follows the position of each group in each partition, and finds offset resets that skip records, and aborted records
 * that a group receives.
 *
 * A Fetch request names no group. A connection is attributed to a group when it fetches from the offset that the same
 * client id has just looked up for that group. Groups often share a default client id, so every doubt is resolved
 * against a finding: an ambiguous connection belongs to no group, and a record that was delivered to any of a group's
 * client ids counts as read.
 */
import { assert } from '../../../base/assert.ts';
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { Evidence } from '../findings/finding-kinds.ts';
import type { FindingLog } from '../findings/finding-log.ts';
import {
  boundedSubset,
  boundedSuperset,
  difference,
  intersection,
  type Ranges,
  rangeOf,
  sizeOf,
  union,
} from '../offset-ranges.ts';
import { byLookup, byPosition } from './attribution.ts';
import type { AuditClient, AuditConnection, PartitionHistory } from './partition-history.ts';

export const READERS_MAX = 20_000;
/** A group with more client ids than this counts the deliveries to every client as its own. */
const CLIENT_IDS_MAX = 32;
const NONE = -1;

/** An OffsetFetch response that no Fetch request has followed yet, and the offsets that the client has listed since. */
type Lookup = AuditClient & { readonly committed: number; earliest: number; latest: number };

type Skip = Pick<Evidence, 'kind' | 'clientId' | 'detail'> & { offsets: Ranges };

/** When a member last joined or left the group, and when its offsets were last deleted, in `Reads.step`. */
type Membership = { joined: number; left: number; deleted: number };

/** One group's reading of one partition. */
class Reader {
  readonly groupId: string;
  readonly history: PartitionHistory;
  readonly clientIds: Set<string> = new Set();
  /** The client id of the last Fetch request. */
  clientId: string = '';
  /** The last fetch offset, and the offset after the records that were delivered for it. */
  position: number = NONE;
  next: number = NONE;
  lookup: Lookup | null = null;
  /** The connection and the step of the lookup that gave the group its position. */
  origin: { readonly connection: AuditConnection; readonly step: number } | null = null;
  outOfRangeAt: number = NONE;
  /** A commit of an offset that was already deleted. The records below `startOffset` were not there to be read. */
  staleCommit: { readonly connection: AuditConnection; readonly startOffset: number } | null = null;
  read: Ranges = [];
  readUncommitted: Ranges = [];
  /** At most one for each kind. The group can still withdraw them, by seeking back. */
  readonly skips: Skip[] = [];

  constructor(groupId: string, history: PartitionHistory) {
    this.groupId = groupId;
    this.history = history;
  }

  evidence({ kind, clientId, detail, offsets }: Skip): Evidence[] {
    if (offsets.length === 0) return [];
    const { topic, partition } = this.history.name;
    const recordCount = sizeOf(offsets);
    return [
      { kind, clientId, group: this.groupId, topic, partition, offsets, recordCount, detail },
    ];
  }
}

/** One connection's reading of one partition. `isSought` lasts from a seek until a fetch succeeds. */
type Cursor = { reader: Reader | null; offset: number; next: number; isSought: boolean };

type Reading = {
  readonly readers: Map<string, Reader>;
  readonly cursors: WeakMap<AuditConnection, Cursor>;
};

export class Reads {
  private readonly log: FindingLog;
  private readonly readings: WeakMap<PartitionHistory, Reading> = new WeakMap();
  private readonly readers: RecentItems<Reader> = new RecentItems(READERS_MAX);
  private readonly memberships: RecentItems<Membership> = new RecentItems(READERS_MAX);
  /** The step at which the consumer on a connection last changed or ended its subscription. */
  private readonly resubscriptions: WeakMap<AuditConnection, number> = new WeakMap();
  /** Orders changes of membership and of position. */
  private step: number = 0;

  constructor(log: FindingLog) {
    this.log = log;
  }

  onMembership(groupId: string, change: keyof Membership): void {
    const step = ++this.step;
    // A group that was forgotten may have been left or deleted, so a new entry assumes both.
    const known = this.memberships.find(groupId) ?? { joined: step, left: step, deleted: step };
    this.memberships.put(groupId, { ...known, [change]: step });
  }

  onResubscribed({ connection }: AuditClient): void {
    this.resubscriptions.set(connection, ++this.step);
  }

  onCommitted(
    { connection }: AuditClient,
    groupId: string,
    history: PartitionHistory,
    offset: number,
  ): void {
    const reader = this.readerOf(groupId, history);
    // kafkajs commits a negative offset both to reset an offset that is out of range, and to seek to an end.
    if (offset < 0) {
      reader.position = NONE;
      return;
    }
    if (offset > reader.outOfRangeAt) reader.outOfRangeAt = NONE;
    const { startOffset } = history;
    const isProgress = intersection(reader.read, rangeOf(offset - 1, offset)).length > 0;
    reader.staleCommit = offset < startOffset && !isProgress ? { connection, startOffset } : null;
  }

  onLookup(
    client: AuditClient,
    groupId: string,
    history: PartitionHistory,
    committed: number,
  ): void {
    const reader = this.readerOf(groupId, history);
    if (reader.clientIds.size <= CLIENT_IDS_MAX) reader.clientIds.add(client.clientId);
    // kafkajs seeks by committing the offset and looking it up.
    const isSeek = reader.staleCommit?.connection === client.connection;
    reader.lookup = isSeek ? null : { ...client, committed, earliest: NONE, latest: NONE };
  }

  onListed(
    { clientId }: AuditClient,
    history: PartitionHistory,
    end: 'earliest' | 'latest',
    offset: number,
  ): void {
    for (const { lookup } of this.readingOf(history).readers.values()) {
      if (lookup?.clientId === clientId) lookup[end] = offset;
    }
  }

  onFetch(client: AuditClient, history: PartitionHistory, offset: number): void {
    const { readers, cursors } = this.readingOf(history);
    const cursor = cursors.get(client.connection) ?? {
      reader: null,
      offset: NONE,
      next: NONE,
      isSought: false,
    };
    cursors.set(client.connection, cursor);
    const isContinued = offset >= cursor.offset && offset <= cursor.next;
    const candidates = isContinued ? [cursor.reader ?? []].flat() : [...readers.values()];
    const fetch = { clientId: client.clientId, offset };
    const { candidates: expecting, certainty } = byLookup(fetch, candidates, (it) => it.lookup);
    if (certainty === 'certain' || expecting.includes(cursor.reader!)) {
      if (certainty === 'certain') cursor.reader = expecting[0]!;
      cursor.isSought = false;
      this.start(cursor.reader!, client, offset);
    } else if (certainty === 'ambiguous') {
      for (const reader of expecting)
        Object.assign(reader, { lookup: null, position: NONE, outOfRangeAt: NONE });
      cursor.reader = null;
    } else if (!isContinued) {
      // A reader continues on another connection after a disconnect, or when the leader has moved.
      const moved = byPosition(fetch, candidates);
      if (cursor.reader === null && moved.certainty === 'certain')
        cursor.reader = moved.candidates[0]!;
      cursor.isSought = !moved.candidates.includes(cursor.reader!);
      if (cursor.reader !== null) cursor.reader.lookup = null;
    } else if (cursor.reader?.lookup?.clientId === client.clientId) {
      // The client reads on, so its lookup was only a query.
      cursor.reader.lookup = null;
    }
    if (!isContinued) cursor.next = offset;
    cursor.offset = offset;
    if (cursor.reader !== null) this.move(cursor.reader, client, cursor);
  }

  onOutOfRange({ connection }: AuditClient, history: PartitionHistory): void {
    const cursor = this.readingOf(history).cursors.get(connection);
    if (cursor?.reader != null && !cursor.isSought) cursor.reader.outOfRangeAt = cursor.offset;
  }

  /** Handles a successful fetch of the records before `endOffset`, if any. Returns the number of delivered offsets. */
  onFetched(
    client: AuditClient,
    history: PartitionHistory,
    endOffset: number,
    isCommittedOnly: boolean,
  ): number {
    const { readers, cursors } = this.readingOf(history);
    const cursor = cursors.get(client.connection);
    if (cursor === undefined) return 0;
    cursor.isSought = false;
    if (cursor.reader !== null) cursor.reader.outOfRangeAt = NONE;
    const delivered = rangeOf(cursor.offset, endOffset);
    if (delivered.length === 0) return 0;
    cursor.next = endOffset;
    for (const it of readers.values()) {
      const isOwn = it.clientIds.has(client.clientId) || it.clientIds.size > CLIENT_IDS_MAX;
      if (isOwn) it.read = boundedSuperset(union(it.read, delivered));
    }
    const { reader } = cursor;
    if (reader !== null) {
      reader.next = endOffset;
      for (const skip of reader.skips)
        skip.offsets = boundedSubset(difference(skip.offsets, delivered));
      if (!isCommittedOnly) {
        this.reportAborted(
          reader,
          history.abortedAmong(difference(delivered, reader.readUncommitted), this.log),
        );
        reader.readUncommitted = boundedSubset(union(reader.readUncommitted, delivered));
      }
    }
    return sizeOf(delivered);
  }

  onAborted(history: PartitionHistory, offsets: Ranges): void {
    history.addAborted(offsets);
    for (const reader of this.readingOf(history).readers.values()) {
      this.reportAborted(reader, intersection(reader.readUncommitted, offsets));
    }
  }

  /** Returns the records that each group has skipped, and has not gone back to. */
  *skipped(): Generator<Evidence> {
    for (const reader of this.readers.values())
      yield* reader.skips.flatMap((it) => reader.evidence(it));
  }

  /** Handles the first fetch after a lookup. */
  private start(reader: Reader, { clientId }: AuditClient, offset: number): void {
    const { lookup, origin, position } = reader;
    assert(lookup !== null, 'a reader starts from a lookup');
    reader.lookup = null;
    reader.origin = { connection: lookup.connection, step: ++this.step };
    if (lookup.committed >= 0) {
      // sarama and kafka-go compare the committed offset with the log start offset instead of trying it.
      if (offset > lookup.committed) reader.outOfRangeAt = lookup.committed;
      return;
    }
    const membership = this.memberships.find(reader.groupId);
    if (
      position === NONE ||
      origin === null ||
      membership === undefined ||
      reader.outOfRangeAt !== NONE
    )
      return;
    if (membership.joined < origin.step || membership.deleted > origin.step) return;
    if ((this.resubscriptions.get(lookup.connection) ?? NONE) > origin.step) return;
    // An application that restarts may want only new records. One that merely rebalances has not chosen to skip any.
    const isSameMember = origin.connection === lookup.connection && membership.left < origin.step;
    const kind = isSameMember ? 'offsetReset' : 'restartSkipped';
    const detail = 'after a rebalance, because no offset was committed';
    this.skip(reader, { kind, clientId, detail, offsets: rangeOf(position, offset) });
  }

  private move(reader: Reader, { clientId }: AuditClient, { offset, next }: Cursor): void {
    const { outOfRangeAt, staleCommit } = reader;
    if (outOfRangeAt !== NONE && offset !== outOfRangeAt) {
      const offsets = rangeOf(Math.max(outOfRangeAt, staleCommit?.startOffset ?? 0), offset);
      const detail = `because offset ${outOfRangeAt} was out of range`;
      this.skip(reader, { kind: 'offsetReset', clientId, detail, offsets });
      reader.outOfRangeAt = NONE;
    }
    reader.clientId = clientId;
    reader.position = offset;
    reader.next = next;
  }

  private skip(reader: Reader, skip: Skip): void {
    const wanted = intersection(skip.offsets, rangeOf(reader.history.purgedBefore, Infinity));
    const unread = reader.history.recordsAmong(difference(wanted, reader.read), this.log);
    if (unread.length === 0) return;
    const known = reader.skips.find(({ kind }) => kind === skip.kind);
    if (known === undefined) reader.skips.push({ ...skip, offsets: boundedSubset(unread) });
    else known.offsets = boundedSubset(union(known.offsets, unread));
  }

  private reportAborted(reader: Reader, offsets: Ranges): void {
    const [evidence] = reader.evidence({
      kind: 'abortedRead',
      clientId: reader.clientId,
      detail: '',
      offsets,
    });
    if (evidence !== undefined) this.log.add(evidence);
  }

  private readingOf(history: PartitionHistory): Reading {
    const reading = this.readings.get(history) ?? { readers: new Map(), cursors: new WeakMap() };
    this.readings.set(history, reading);
    return reading;
  }

  private readerOf(groupId: string, history: PartitionHistory): Reader {
    const { readers } = this.readingOf(history);
    const known = readers.get(groupId);
    if (known !== undefined) return known;
    const reader = new Reader(groupId, history);
    readers.set(groupId, reader);
    const evicted = this.readers.put(`${++this.step}`, reader);
    if (evicted === undefined) return reader;
    this.readingOf(evicted.history).readers.delete(evicted.groupId);
    for (const skip of evicted.skips.splice(0))
      for (const it of evicted.evidence(skip)) this.log.add(it);
    this.log.gaps.add(
      `only the last ${READERS_MAX} pairs of a group and a partition were checked for skipped records`,
    );
    return reader;
  }
}
