/**
 * The share partitions of this broker (SharePartitionManager, KIP-932): which member holds which records, and which
 * state changes are being persisted with the share coordinator. It also wakes parked ShareFetch requests.
 */

import { DeadlineHeap } from '../../../base/collections/deadline-heap.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { MetadataImageView } from '../../core/metadata/image.ts';
import { type AcknowledgementBatch, acknowledge } from '../../core/share-partition/acknowledge.ts';
import type { OffsetRange } from '../../core/share-partition/deliveries.ts';
import {
  archiveDeadLetters,
  complete,
  expireLocks,
  type Freed,
  fetchOffset,
  moveStart,
  releaseMember,
} from '../../core/share-partition/share-partition.ts';
import { type ShareSession, ShareSessions } from '../../core/share-partition/share-sessions.ts';
import type { ShareStateResult } from '../../core/share-state/share-state-coordinator.ts';
import { NO_START_OFFSET } from '../../core/share-state/share-state-hard.ts';
import type { Log } from '../../log/log.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import type { NodeView } from '../../node/node-view.ts';
import { NO_TICKET, type ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { OffsetSearches, TimestampSearchResult } from '../../replication/offset-searches.ts';
import type { Partition } from '../../replication/partition.ts';
import type { Coordinator } from '../shards/coordinator.ts';
import type { ShareStateCall, ShareStateClient } from '../share-state/share-state-client.ts';
import {
  type DeadLetterHost,
  type DeadLetterOwner,
  DeadLetterWriter,
} from './dead-letter-writer.ts';
import { type ShareGroupSettings, shareGroupSettings } from './share-config.ts';
import type { AcknowledgeOutcome } from './share-fetch-plan.ts';
import { ShareFetchPurgatory } from './share-fetch-purgatory.ts';
import { errorOf, SharePartitionEntry } from './share-partition-entry.ts';

export type SharePartitionFollowUp =
  /** Handles the share coordinator's response to a state read. */
  | { readonly kind: 'sharePartitionRead'; readonly entry: SharePartitionEntry }
  /** Handles the search for the start offset of a new group with `by_duration`. */
  | {
      readonly kind: 'shareStartFound';
      readonly entry: SharePartitionEntry;
      readonly state: ShareStateResult;
    }
  /** Handles the result of a state write. `ticket` is the request that waits for it, or NO_TICKET. */
  | {
      readonly kind: 'sharePartitionWritten';
      readonly entry: SharePartitionEntry;
      /**
       * The id of the delivery state transition to complete if the write succeeds, or to roll back if it fails. Null if
       * the change is never rolled back, as when a lock expires.
       */
      readonly transitionId: number | null;
      readonly ticket: number;
    };

const DONE: AcknowledgeOutcome = { errorCode: ErrorCode.NONE, errorMessage: null };

type StartWatch = {
  onShareStart(group: string, partition: Partition, offset: number): void;
} | null;

export class SharePartitions implements Coordinator, DeadLetterOwner {
  readonly sessions: ShareSessions;
  readonly waiting: ShareFetchPurgatory;
  readonly deadLetters: DeadLetterWriter;
  private readonly node: NodeView;
  private readonly shareState: ShareStateClient;
  private readonly searches: OffsetSearches;
  private readonly startWatch: StartWatch;
  private readonly tickets: TicketOpener<SharePartitionFollowUp>;
  private readonly responses: ResponseQueue;
  private readonly byKey: Map<string, SharePartitionEntry>;
  private readonly locks: DeadlineHeap<SharePartitionEntry>;
  /** The settings of each group, cached until the metadata changes. */
  private readonly settingsByGroup: Map<string, ShareGroupSettings>;

  constructor(
    node: DeadLetterHost & { readonly searches: OffsetSearches; readonly clientWatch?: StartWatch },
    shareState: ShareStateClient,
    tickets: TicketOpener<SharePartitionFollowUp>,
    responses: ResponseQueue,
  ) {
    this.sessions = new ShareSessions();
    this.waiting = new ShareFetchPurgatory();
    this.deadLetters = new DeadLetterWriter(node, this);
    this.node = node;
    this.shareState = shareState;
    this.searches = node.searches;
    this.startWatch = node.clientWatch ?? null;
    this.tickets = tickets;
    this.responses = responses;
    this.byKey = new Map();
    this.locks = new DeadlineHeap();
    this.settingsByGroup = new Map();
  }

  settingsOf(groupId: string): ShareGroupSettings {
    let settings = this.settingsByGroup.get(groupId);
    if (settings === undefined) {
      settings = shareGroupSettings(this.node, groupId);
      this.settingsByGroup.set(groupId, settings);
    }
    return settings;
  }

  /** Returns the share partitions that are in use. */
  values(): Iterable<SharePartitionEntry> {
    return this.byKey.values();
  }

  find(groupId: string, partition: Partition): SharePartitionEntry | undefined {
    return this.byKey.get(keyOf(groupId, partition));
  }

  /**
   * Returns a share partition, and starts loading it if it is new. A failed entry is returned once, and reloaded on the
   * next call.
   */
  open(groupId: string, partition: Partition): SharePartitionEntry {
    const key = keyOf(groupId, partition);
    const known = this.byKey.get(key);
    // An entry that stayed only for its dead letters is reloaded, because the group's offsets may have been reset.
    if (known?.isLeft === true && known.writesInFlight === 0) {
      this.forget(known);
    } else if (known !== undefined) {
      if (known.errorCode !== ErrorCode.NONE) this.byKey.delete(key);
      known.isLeft = false;
      return known;
    }
    const entry = new SharePartitionEntry(groupId, partition);
    this.byKey.set(key, entry);
    const ticket = this.tickets.open(NO_TICKET, { kind: 'sharePartitionRead', entry });
    this.shareState.submit(ticket, entry.readCall);
    return entry;
  }

  onRead(entry: SharePartitionEntry, result: ShareStateResult): void {
    const { partition } = entry;
    const { begins } = this.settingsOf(entry.groupId);
    const isNew = result.errorCode === ErrorCode.NONE && result.startOffset === NO_START_OFFSET;
    if (!isNew || typeof begins !== 'object' || partition.log === null) {
      this.load(entry, result, isNew);
      return;
    }
    const ticket = this.tickets.open(NO_TICKET, { kind: 'shareStartFound', entry, state: result });
    // A negative timestamp would select one of the special searches.
    const timestamp = Math.max(0, this.node.wallMs - begins.ageMs);
    this.searches.run({ ticket, asker: NO_TICKET, partition, timestamp, remoteTimeoutMs: 0 });
  }

  onStartFound(
    entry: SharePartitionEntry,
    state: ShareStateResult,
    { errorCode, found }: TimestampSearchResult,
  ): void {
    if (errorCode !== ErrorCode.NONE) {
      // Share consumers do not expect REQUEST_TIMED_OUT for a partition.
      const isTimeout = errorCode === ErrorCode.REQUEST_TIMED_OUT;
      entry.fail(isTimeout ? ErrorCode.UNKNOWN_SERVER_ERROR : errorCode, null);
      this.waiting.wake(entry.groupId, entry.partition);
      return;
    }
    const startOffset = found?.offset ?? entry.partition.highWatermark;
    this.load(entry, { ...state, startOffset }, true);
  }

  /** Applies a member's acknowledgements. The ticket gets an `AcknowledgeOutcome` when they are persisted. */
  acknowledge(
    ticket: number,
    groupId: string,
    memberId: string,
    partition: Partition,
    batches: readonly AcknowledgementBatch[],
  ): void {
    const entry = this.byKey.get(keyOf(groupId, partition));
    if (entry === undefined || entry.state === null) {
      const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      this.responses.put(ticket, { errorCode, errorMessage: null });
      return;
    }
    const settings = this.settingsOf(groupId);
    const acknowledged = acknowledge(entry.state, settings, memberId, batches, this.node.nowMs);
    if (acknowledged.kind === 'refused') {
      const { errorCode, errorMessage } = acknowledged;
      this.responses.put(ticket, { errorCode, errorMessage });
      return;
    }
    this.noteLocks(entry);
    if (acknowledged.stateBatches.length === 0) this.responses.put(ticket, DONE);
    else
      this.write(
        entry,
        entry.writeCall(acknowledged.stateBatches),
        acknowledged.transitionId,
        ticket,
      );
  }

  onWritten(
    entry: SharePartitionEntry,
    transitionId: number | null,
    ticket: number,
    { errorCode, errorMessage }: ShareStateResult,
  ): void {
    const { state, groupId } = entry;
    entry.writesInFlight--;
    const isStored = errorCode === ErrorCode.NONE;
    if (transitionId !== null && state !== null) {
      complete(state, this.settingsOf(groupId), transitionId, isStored, this.node.nowMs);
    }
    const outcome = isStored ? DONE : { errorCode: errorOf(errorCode), errorMessage };
    if (entry.isStoringStart && !isStored) entry.fail(outcome.errorCode, errorMessage);
    entry.isStoringStart = false;
    if (ticket !== NO_TICKET) this.responses.put(ticket, outcome);
    // Another broker leads the partition, or the group's state was reset, so this broker's state is stale.
    if (outcome.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) this.forget(entry);
    if (transitionId !== null) this.noteDeadLetters(entry);
    this.forgetWhenLeft(entry);
    this.noteLocks(entry);
    this.waiting.wake(entry.groupId, entry.partition);
  }

  onDeadLetters(entry: SharePartitionEntry, ranges: readonly OffsetRange[]): void {
    const stateBatches = archiveDeadLetters(entry.state!, ranges);
    this.afterFreed(entry, { transitionId: null, stateBatches });
    this.noteDeadLetters(entry);
  }

  /** Reschedules an entry's lock timer after records were acquired or released. */
  noteLocks(entry: SharePartitionEntry): void {
    const { lockDeadline, nextLockEndMs } = entry;
    if (nextLockEndMs === Infinity || !this.isCurrent(entry)) {
      this.locks.cancel(lockDeadline);
    } else {
      this.locks.schedule(lockDeadline, nextLockEndMs);
    }
  }

  /** Ends a share session and releases all records that its member holds. */
  endSession({ groupId, memberId }: ShareSession): void {
    this.sessions.remove(groupId, memberId);
    const isOver = !this.sessions.hasGroup(groupId);
    for (const entry of [...this.byKey.values()]) {
      if (entry.groupId !== groupId) continue;
      if (entry.state !== null) {
        const freed = releaseMember(entry.state, this.settingsOf(groupId), memberId);
        this.afterFreed(entry, freed);
        // As in Kafka, the release of deleted records persists the start offset that has passed them.
        if (entry.passedMemberIds.has(memberId))
          this.write(entry, entry.writeCall([]), null, NO_TICKET);
      }
      entry.isLeft = isOver;
      this.forgetWhenLeft(entry);
    }
  }

  onMetadataDelta(image: MetadataImageView): void {
    this.settingsByGroup.clear();
    for (const entry of [...this.byKey.values()]) {
      const isHere = entry.isStillLedBy(this.node.nodeId) && image.topicsById.has(entry.topicId);
      if (!isHere) this.forget(entry);
    }
    this.deadLetters.onMetadataChange();
  }

  onConnectionClosed(connectionId: number): void {
    this.waiting.forgetConnection(connectionId);
    for (const session of this.sessions.onConnectionClosed(connectionId)) this.endSession(session);
  }

  onDeadlines(nowMs: number): void {
    for (let due = this.locks.takeDue(nowMs); due !== undefined; ) {
      const entry = due.event;
      const { state, groupId } = entry;
      if (state !== null) {
        this.afterFreed(entry, expireLocks(state, this.settingsOf(groupId), nowMs));
      }
      due = this.locks.takeDue(nowMs);
    }
    this.deadLetters.onDeadlines(nowMs);
    this.waiting.onDeadlines(nowMs);
  }

  /**
   * Finishes replicated dead letters, and wakes the fetches whose logs have grown, which the tick then serves. Returns
   * whether either happened.
   */
  advance(): boolean {
    const hasMoved = this.deadLetters.advance();
    this.waiting.wakeReaders();
    return hasMoved || this.waiting.hasWoken;
  }

  /** Always false: share partitions load lazily, and requests wait for that. */
  get isLoading(): boolean {
    return false;
  }

  nextDeadlineMs(): number {
    return Math.min(
      this.locks.nextDeadlineMs(),
      this.waiting.nextDeadlineMs(),
      this.deadLetters.nextDeadlineMs(),
    );
  }

  dropAll(): void {
    this.waiting.wakeAll();
  }

  notePlaces(note: NotePlace): void {
    this.waiting.notePlaces(note);
  }

  /**
   * Advances the share-partition start offset (SPSO) to the log start offset if the next record to deliver has been
   * deleted. Returns whether it did.
   */
  followLog(
    { state, groupId, partition, passedMemberIds }: SharePartitionEntry,
    withheld?: readonly OffsetRange[],
  ): boolean {
    if (state === null || partition.log === null) return false;
    const { logStartOffset } = partition.log;
    if (state.startOffset >= logStartOffset) return false;
    const offset = fetchOffset(state, this.settingsOf(groupId), withheld) ?? state.startOffset;
    if (offset >= logStartOffset) return false;
    for (const { firstOffset, memberId } of state.runs)
      if (firstOffset < logStartOffset && memberId !== '') passedMemberIds.add(memberId);
    moveStart(state, logStartOffset);
    return state.startOffset >= logStartOffset;
  }

  private load(entry: SharePartitionEntry, result: ShareStateResult, isNew: boolean): void {
    const { log } = entry.partition;
    const settings = this.settingsOf(entry.groupId);
    if (log === null) entry.fail(ErrorCode.KAFKA_STORAGE_ERROR, null);
    else entry.onRead(result, log, settings);
    // Unless this start offset is persisted, the next load would choose a later one, and skip the records in between.
    if (isNew && settings.begins !== 'earliest' && entry.state !== null && this.isCurrent(entry)) {
      entry.isStoringStart = true;
      this.write(entry, entry.writeCall([]), null, NO_TICKET);
      if (settings.begins === 'latest')
        this.startWatch?.onShareStart(entry.groupId, entry.partition, entry.state.startOffset);
    } else if (log !== null && this.isCurrent(entry)) {
      const offset = entry.findTruncation(log, result);
      if (offset !== null) this.rewind(entry, log, offset);
    }
    this.noteDeadLetters(entry);
    this.waiting.wake(entry.groupId, entry.partition);
  }

  /** Without this, the group would skip the new records that get the offsets of lost ones. */
  private rewind(entry: SharePartitionEntry, log: Log, offset: number): void {
    const reachedOffset = entry.state!.nextOffset;
    entry.isStoringStart = true;
    this.write(entry, entry.rewind(log, offset), null, NO_TICKET);
    this.node.logger.warn(
      'a share group has passed records that the log lacks, as after a truncation: delivery restarts at an earlier offset',
      {
        groupId: entry.groupId,
        topic: log.topic,
        partition: log.partition,
        reachedOffset,
        logEndOffset: log.logEndOffset,
        startOffset: entry.state!.startOffset,
      },
    );
  }

  private afterFreed(entry: SharePartitionEntry, { transitionId, stateBatches }: Freed): void {
    if (stateBatches.length > 0)
      this.write(entry, entry.writeCall(stateBatches), transitionId, NO_TICKET);
    this.noteLocks(entry);
    this.waiting.wake(entry.groupId, entry.partition);
  }

  private write(
    entry: SharePartitionEntry,
    call: ShareStateCall,
    transitionId: number | null,
    ticket: number,
  ): void {
    entry.writesInFlight++;
    entry.passedMemberIds.clear();
    const followUp = { kind: 'sharePartitionWritten', entry, transitionId, ticket } as const;
    this.shareState.submit(this.tickets.open(ticket, followUp), call);
  }

  private isCurrent(entry: SharePartitionEntry): boolean {
    return this.byKey.get(keyOf(entry.groupId, entry.partition)) === entry;
  }

  private noteDeadLetters(entry: SharePartitionEntry): void {
    if (this.isCurrent(entry)) this.deadLetters.noteDue(entry);
  }

  private forgetWhenLeft(entry: SharePartitionEntry): void {
    const isBusy = entry.writesInFlight > 0 || this.deadLetters.has(entry);
    if (entry.isLeft && !isBusy) this.forget(entry);
  }

  private forget(entry: SharePartitionEntry): void {
    if (this.isCurrent(entry)) this.byKey.delete(keyOf(entry.groupId, entry.partition));
    this.deadLetters.forget(entry);
    this.locks.cancel(entry.lockDeadline);
    this.waiting.wake(entry.groupId, entry.partition);
  }
}

function keyOf(groupId: string, { topicId, partitionIndex }: Partition): string {
  return `${topicId}${partitionIndex}:${groupId}`;
}
