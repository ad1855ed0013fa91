/**
 * The audit of one broker or cluster: the rules that find lost records in the clients' requests, and their report.
 *
 * A false alarm costs more than a miss, so a rule stays silent when it is in doubt. Every collection has a limit, and a
 * rule that has to forget something says so in the report's `gaps`.
 */
import {
  hasWholeBatch,
  isTransactional,
  recordCount,
} from '../../../protocol/records/record-batch.ts';
import { AUDIT_KINDS, isAccepted } from './acceptance.ts';
import { ClientLibraries } from './client-libraries.ts';
import { type Commit, CommitRules } from './commit-rules.ts';
import { findingOf } from './finding-kinds.ts';
import { FindingLog } from './finding-log.ts';
import { KeyRule } from './key-rule.ts';
import { rangeOf } from './offset-ranges.ts';
import { OutputRules } from './output-rules.ts';
import {
  type AuditClient,
  PartitionHistories,
  type PartitionHistory,
  type PartitionName,
} from './partition-history.ts';
import { ProduceRules } from './produce-rules.ts';
import { ReadRules } from './read-rules.ts';
import type { AuditReport } from './report-types.ts';
import type { Append, ProduceResult, SentBatch } from './sent-batch.ts';
import { TransactionRules } from './transaction-rules.ts';

export class Audit {
  partitions: PartitionHistories;
  reads: ReadRules;
  transactions: TransactionRules;
  commits: CommitRules;
  libraries: ClientLibraries = new ClientLibraries();
  /** Whether acknowledgements are slow, but within every request timeout, so that a producer must wait for them. */
  expectsFlushes: boolean = false;
  /** The number of requests and closed connections that the audit has seen. */
  eventCount: number = 0;
  /** The ids of the brokers whose container has stopped. Their clients have not chosen to disconnect. */
  readonly unreachableIds: Set<number> = new Set();
  outputs: OutputRules;
  private fetchedRecords: number = 0;
  private producedRecords: number = 0;
  private keys: KeyRule;
  private readonly log: FindingLog = new FindingLog();
  private readonly produces: ProduceRules = new ProduceRules(this.log);

  constructor() {
    this.partitions = new PartitionHistories(this.log);
    this.reads = new ReadRules(this.log);
    this.transactions = new TransactionRules(this.log, this.reads);
    this.keys = new KeyRule(this.log);
    this.commits = new CommitRules(this.log);
    this.outputs = new OutputRules(this.log, this.commits);
  }

  /** Forgets what the logs contain and where groups are, because a snapshot or a power cut has taken both back. */
  onRewind(): void {
    for (const rules of [this.reads, this.keys, this.commits, this.outputs])
      for (const evidence of rules.pending()) this.log.add(evidence);
    this.partitions = new PartitionHistories(this.log);
    this.reads = new ReadRules(this.log);
    this.transactions = new TransactionRules(this.log, this.reads);
    this.keys = new KeyRule(this.log);
    this.commits = new CommitRules(this.log);
    const { observer } = this.outputs;
    this.outputs = new OutputRules(this.log, this.commits);
    this.outputs.observer = observer;
  }

  /** Handles an append that the audit does not judge, such as one of the test helpers. Groups must still read it. */
  onOtherAppend(name: PartitionName, bytes: Buffer, append: Append): void {
    if (append.isDuplicate) return;
    const { firstOffset, lastOffset } = append;
    const history = this.partitions.of(name);
    if (history.endOffset < 0 || firstOffset < history.endOffset)
      this.produces.onOverwritten(name, firstOffset);
    history.onAppend(firstOffset, lastOffset + 1);
    if (isTransactional(bytes, 0)) history.hasTransactions = true;
    else history.addRecords(rangeOf(firstOffset, lastOffset + 1));
  }

  onAppend(batch: SentBatch, append: Append, partitionCount: number): void {
    const { name, bytes, transaction } = batch;
    const { firstOffset, lastOffset, isDuplicate } = append;
    batch.append = { firstOffset, lastOffset, isDuplicate };
    if (isDuplicate) return;
    this.onOtherAppend(name, bytes, append);
    const history = this.partitions.of(name);
    if (isTransactional(bytes, 0)) transaction?.add(history, rangeOf(firstOffset, lastOffset + 1));
    this.produces.onStored(batch);
    this.outputs.onAppend(batch);
    this.keys.onStored(batch, history, firstOffset, partitionCount);
  }

  onResult(batch: SentBatch, result: ProduceResult, wallMs: number = 0): void {
    const { bytes, name } = batch;
    if (hasWholeBatch(bytes, 0, bytes.length))
      this.producedRecords += Math.max(0, recordCount(bytes, 0));
    this.produces.onResult(batch, result, this.partitions.of(name).endOffset);
    this.outputs.onResult(batch, result, wallMs);
  }

  onLookup(client: AuditClient, groupId: string, history: PartitionHistory, offset: number): void {
    this.reads.onLookup(client, groupId, history, offset);
    this.commits.onLookup(client, groupId, history, offset);
  }

  /** `end` is undefined for a lookup by time. */
  onListed(
    client: AuditClient,
    history: PartitionHistory,
    end: 'earliest' | 'latest' | undefined,
    offset: number,
  ): void {
    if (end !== undefined) this.reads.onListed(client, history, end, offset);
    for (const progress of this.commits.ownedBy(client, history)) progress.onListed(offset);
  }

  onFetch(client: AuditClient, history: PartitionHistory, offset: number): void {
    this.reads.onFetch(client, history, offset);
    for (const progress of this.commits.ownedBy(client, history)) progress.onFetch(offset);
  }

  onFetched(
    client: AuditClient,
    history: PartitionHistory,
    endOffset: number,
    isCommittedOnly: boolean,
  ): void {
    const count = this.reads.onFetched(client, history, endOffset, isCommittedOnly);
    if (count === 0) return;
    this.fetchedRecords += count;
    for (const progress of this.commits.ownedBy(client, history)) {
      progress.onDelivered(endOffset - count, endOffset);
      this.outputs.onDelivered(progress, endOffset - count);
    }
  }

  onCommitted(commit: Commit): void {
    this.reads.onCommitted(commit.client, commit.groupId, commit.history, commit.offset);
    this.commits.onCommitted(commit);
  }

  /** Returns the findings so far, losses first. It changes nothing. The entries of `accept` must be valid. */
  report(wallMs: number, accept: readonly string[] = []): AuditReport {
    const { produces, reads, keys, transactions, producedRecords, fetchedRecords } = this;
    const pending = [
      ...produces.pending(),
      ...reads.pending(),
      ...keys.pending(),
      ...this.commits.pending(),
      ...this.outputs.pending(),
      ...transactions.pending(wallMs),
    ];
    const log = this.log.including(pending);
    const all = log
      .list()
      .map((it) => findingOf(it, this.libraries.of(it.clientId)))
      .sort((a, b) => AUDIT_KINDS.indexOf(a.kind) - AUDIT_KINDS.indexOf(b.kind));
    const open = all.filter((it) => !isAccepted(it, accept));
    return {
      losses: open.filter(({ severity }) => severity === 'loss'),
      risks: open.filter(({ severity }) => severity === 'risk'),
      accepted: all.filter((it) => isAccepted(it, accept)),
      gaps: [...new Set([...log.gaps, ...this.outputs.gaps()])],
      producedRecords,
      fetchedRecords,
    };
  }
}
