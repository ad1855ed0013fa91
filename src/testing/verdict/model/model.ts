/**
 * Who writes, reads and commits what, folded from the events of one broker or cluster. It runs in every test broker, so it
 * keeps no trace: every collection has a limit, and a part that has to forget something says so in `log.gaps`.
 */

import { unreachable } from '../../../base/assert.ts';
import {
  hasWholeBatch,
  isTransactional,
  recordCount,
} from '../../../protocol/records/record-batch.ts';
import { FindingLog } from '../findings/finding-log.ts';
import { rangeOf } from '../offset-ranges.ts';
import { ClientLibraries } from './client-libraries.ts';
import { Commits } from './commits.ts';
import type { AuditEvent } from './events.ts';
import { Keys } from './keys.ts';
import { Outputs } from './outputs.ts';
import {
  PartitionHistories,
  type PartitionHistory,
  type PartitionName,
} from './partition-history.ts';
import { Reads } from './reads.ts';
import type { Append } from './sent-batch.ts';
import type { Timeline } from './timeline.ts';
import { Transactions } from './transactions.ts';
import { Writes } from './writes.ts';

type EventOf<Type extends AuditEvent['type']> = Extract<AuditEvent, { type: Type }>;

export class Model {
  /** The evidence that no later event can withdraw. */
  readonly log: FindingLog;
  readonly libraries: ClientLibraries;
  readonly writes: Writes;
  readonly partitions: PartitionHistories;
  readonly reads: Reads;
  readonly commits: Commits;
  readonly transactions: Transactions;
  readonly keys: Keys;
  readonly outputs: Outputs;
  /** Null unless `odradek run` watches the traffic. */
  timeline: Timeline | null;
  producedRecords: number;
  fetchedRecords: number;

  /** `earlier` passes on what holds whatever the logs contain. */
  constructor(earlier: Partial<Model> = {}) {
    this.log = earlier.log ?? new FindingLog();
    this.libraries = earlier.libraries ?? new ClientLibraries();
    this.writes = earlier.writes ?? new Writes(this.log);
    this.timeline = earlier.timeline ?? null;
    this.producedRecords = earlier.producedRecords ?? 0;
    this.fetchedRecords = earlier.fetchedRecords ?? 0;
    this.partitions = new PartitionHistories(this.log);
    this.reads = new Reads(this.log);
    this.commits = new Commits(this.log);
    this.transactions = new Transactions(this.log, this.reads);
    this.keys = new Keys(this.log);
    this.outputs = new Outputs(this.log, this.commits);
    this.outputs.observer = earlier.outputs?.observer ?? null;
  }

  apply(event: AuditEvent): void {
    this.timeline?.apply(event);
    switch (event.type) {
      case 'identified':
        this.libraries.onApiVersions(event.clientId, event.version, event.softwareName);
        break;
      case 'produced':
        this.onProduced(event);
        break;
      case 'appended':
        this.onAppended(event);
        break;
      case 'answered':
        this.onAnswered(event);
        break;
      case 'seeded':
        this.extendLog(event.name, event.bytes, event.append);
        break;
      case 'trimmed':
        this.onTrimmed(event);
        break;
      case 'producerStarted':
        this.commits.onTransactionEnded(event.init.transactionalId, false);
        this.transactions.onInit(event.client, event.init, event.wallMs);
        break;
      case 'transactionEnding':
        this.transactions.onEndRequest(event.transactionalId);
        break;
      case 'transactionEnded':
        this.onTransactionEnded(event);
        break;
      case 'lookedUp':
        this.onLookedUp(event);
        break;
      case 'listed':
        this.onListed(event);
        break;
      case 'fetched':
        this.onFetched(event);
        break;
      case 'fetchFailed':
        this.onFetchFailed(event);
        break;
      case 'delivered':
        this.onDelivered(event);
        break;
      case 'committed':
        this.onCommitted(event);
        break;
      case 'joined':
        this.onJoined(event);
        break;
      case 'heartbeat':
        this.onHeartbeat(event);
        break;
      case 'assigned':
        this.onAssigned(event);
        break;
      case 'rejected':
        this.onRejected(event);
        break;
      case 'left':
        this.onLeft(event);
        break;
      case 'offsetsDeleted':
        this.reads.onMembership(event.groupId, 'deleted');
        break;
      default:
        unreachable(event);
    }
  }

  private onProduced({ client, transactionalId, batches, wallMs }: EventOf<'produced'>): void {
    if (!transactionalId) return;
    const transaction = this.transactions.onProduce(client, transactionalId, wallMs);
    for (const batch of batches) batch.transaction = transaction;
  }

  private onAppended({ batch, append, partitionCount }: EventOf<'appended'>): void {
    const { name, bytes, transaction } = batch;
    const { firstOffset, lastOffset, isDuplicate } = append;
    batch.append = { firstOffset, lastOffset, isDuplicate };
    if (isDuplicate) return;
    this.extendLog(name, bytes, append);
    const history = this.partitions.of(name);
    if (isTransactional(bytes, 0)) transaction?.add(history, rangeOf(firstOffset, lastOffset + 1));
    this.writes.onStored(batch);
    this.outputs.onAppend(batch);
    this.keys.onStored(batch, history, firstOffset, partitionCount);
  }

  private extendLog(name: PartitionName, bytes: Buffer, append: Append): void {
    if (append.isDuplicate) return;
    const { firstOffset, lastOffset } = append;
    const history = this.partitions.of(name);
    if (history.endOffset < 0 || firstOffset < history.endOffset)
      this.writes.onOverwritten(name, firstOffset);
    history.onAppend(firstOffset, lastOffset + 1);
    if (isTransactional(bytes, 0)) history.hasTransactions = true;
    else history.addRecords(rangeOf(firstOffset, lastOffset + 1));
  }

  private onAnswered({ batch, result, wallMs }: EventOf<'answered'>): void {
    const { bytes, name } = batch;
    if (hasWholeBatch(bytes, 0, bytes.length))
      this.producedRecords += Math.max(0, recordCount(bytes, 0));
    this.writes.onResult(batch, result, this.partitions.of(name).endOffset);
    this.outputs.onResult(batch, result, wallMs);
  }

  private onTrimmed({ name, startOffset, isPurge }: EventOf<'trimmed'>): void {
    const history = this.startingAt(name, startOffset);
    if (isPurge) history.purgedBefore = Math.max(history.purgedBefore, startOffset);
  }

  private onTransactionEnded({ transactionalId, result }: EventOf<'transactionEnded'>): void {
    if (result !== 'failed')
      this.commits.onTransactionEnded(transactionalId, result === 'committed');
    this.transactions.onEnded(transactionalId, result);
  }

  private onLookedUp({ client, name, groupId, offset }: EventOf<'lookedUp'>): void {
    const history = this.partitions.of(name);
    this.reads.onLookup(client, groupId, history, offset);
    this.commits.onLookup(client, groupId, history, offset);
  }

  private onListed({ client, name, end, offset }: EventOf<'listed'>): void {
    const history = this.partitions.of(name);
    if (end !== undefined) this.reads.onListed(client, history, end, offset);
    for (const progress of this.commits.ownedBy(client, history)) progress.onListed(offset);
  }

  private onFetched({ client, name, offset }: EventOf<'fetched'>): void {
    const history = this.partitions.of(name);
    this.reads.onFetch(client, history, offset);
    for (const progress of this.commits.ownedBy(client, history)) progress.onFetch(offset);
  }

  private onFetchFailed({ client, name, startOffset, isOutOfRange }: EventOf<'fetchFailed'>): void {
    const history = this.startingAt(name, startOffset);
    if (isOutOfRange) this.reads.onOutOfRange(client, history);
  }

  private onDelivered(event: EventOf<'delivered'>): void {
    const { client, name, startOffset, endOffset, highWatermark, isCommittedOnly } = event;
    const history = this.startingAt(name, startOffset);
    history.highWatermark = Math.max(history.highWatermark, highWatermark);
    const count = this.reads.onFetched(client, history, endOffset, isCommittedOnly);
    if (count === 0) return;
    this.fetchedRecords += count;
    for (const progress of this.commits.ownedBy(client, history)) {
      progress.onDelivered(endOffset - count, endOffset);
      this.outputs.onDelivered(progress, endOffset - count);
      this.timeline?.onDelivered(name, progress.groupId, endOffset - count, count);
    }
  }

  private onCommitted(event: EventOf<'committed'>): void {
    const { client, groupId, offset, isStored, transactionalId } = event;
    const commit = { history: this.partitions.of(event.name), ...event };
    if (!isStored) this.commits.onRefused(commit);
    else if (transactionalId !== null) this.commits.onStaged(transactionalId, commit);
    else {
      this.reads.onCommitted(client, groupId, commit.history, offset);
      this.commits.onCommitted(commit);
    }
  }

  private onJoined({
    client,
    groupId,
    memberId,
    pollTimeoutAtMs,
    isForMetadata,
  }: EventOf<'joined'>): void {
    this.reads.onMembership(groupId, 'joined');
    if (memberId === '') return;
    const known = this.commits.members.find(groupId, memberId);
    const isVoluntary = known?.mustRejoin === false && !isForMetadata;
    if (isVoluntary && known.connection === client.connection) this.reads.onResubscribed(client);
    this.commits.members.of(groupId, memberId, client).pollTimeoutAtMs = pollTimeoutAtMs;
  }

  private onHeartbeat({ client, groupId, memberId, pollTimeoutAtMs }: EventOf<'heartbeat'>): void {
    const member = this.commits.members.of(groupId, memberId, client);
    if (pollTimeoutAtMs !== null) member.pollTimeoutAtMs = pollTimeoutAtMs;
  }

  private onAssigned({
    client,
    groupId,
    memberId,
    names,
    isIncremental,
  }: EventOf<'assigned'>): void {
    const partitions = names.map((it) => this.partitions.of(it));
    const member = this.commits.members.of(groupId, memberId, client);
    this.commits.onAssigned(groupId, member, partitions, isIncremental);
  }

  private onRejected({ groupId, memberId }: EventOf<'rejected'>): void {
    const member = this.commits.members.find(groupId, memberId);
    if (member !== undefined) member.mustRejoin = true;
  }

  private onLeft({ client, groupId, memberId, wallMs }: EventOf<'left'>): void {
    this.reads.onMembership(groupId, 'left');
    const member = this.commits.members.find(groupId, memberId);
    if (member === undefined) return;
    member.hasLeft = true;
    if (!member.mustRejoin && wallMs < member.pollTimeoutAtMs) this.reads.onResubscribed(client);
  }

  /** Returns a partition whose log start offset a response has shown. */
  private startingAt(name: PartitionName, startOffset: number): PartitionHistory {
    const history = this.partitions.of(name);
    history.startOffset = Math.max(history.startOffset, startOffset);
    return history;
  }
}
