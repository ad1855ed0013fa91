/**
 * Judges a run against docs/operating/durability.md and docs/internals/recovery.md. It sees what clients were told and what the
 * disks held. The files of this folder import nothing from outside it, so a bug of the broker cannot excuse itself.
 */
import { CopyHistory } from './copy-history.ts';
import { Deliveries } from './deliveries.ts';
import { Copy, type Disks, type Stored } from './disks.ts';
import { Findings } from './findings.ts';
import { Groups } from './groups.ts';
import { checkKeyStates } from './key-states.ts';
import { Ledger, type TopicRules } from './ledger.ts';
import { Metadata } from './metadata.ts';
import { Transactions } from './transactions.ts';
import { type JudgeContext, Violation } from './violation.ts';

export type JudgedTopic = TopicRules & {
  readonly name: string;
  readonly hasShareGroup?: boolean;
};

export type PartitionAtRest = {
  readonly topic: string;
  readonly topicId: string;
  readonly index: number;
  readonly nodeIds: readonly number[];
  /** The earliest offset, as the leader returns it. */
  readonly startOffset: number;
};

const COMPACTED_INTERNAL = ['__consumer_offsets', '__transaction_state'];

export class Judge {
  /** "A cluster that has lost the last records of that partition needs a takeover" of its tier. */
  mayNeedTakeover = false;
  /** Set once a wipe has removed the metadata of remote segments. Reads of their records then fail. */
  isTierLost = false;
  readonly transactions: Transactions;
  readonly groups: Groups;
  readonly deliveries: Deliveries;
  readonly metadata: Metadata;
  readonly findings: Findings;
  private readonly context: JudgeContext;
  private readonly topics: readonly JudgedTopic[];
  /** The number of disks that hold a batch before it is committed: the smaller of the minimum ISR and the replicas. */
  private readonly commitCopies: number;
  private readonly histories: Map<string, CopyHistory> = new Map();
  /** By topic id and partition. */
  private readonly ledgers: Map<string, Ledger> = new Map();

  constructor(context: JudgeContext, topics: readonly JudgedTopic[], commitCopies: number) {
    this.context = context;
    this.topics = topics;
    this.commitCopies = commitCopies;
    this.transactions = new Transactions(context);
    this.groups = new Groups(context, this.transactions);
    this.deliveries = new Deliveries(context);
    this.metadata = new Metadata(context);
    const unclean = topics.filter((it) => it.allowsUncleanElection === true);
    this.findings = new Findings(
      unclean.map(({ name }) => name),
      this.ledgers,
    );
  }

  ledger(topic: string, topicId: string, index: number): Ledger {
    const key = `${topicId} ${index}`;
    let ledger = this.ledgers.get(key);
    if (ledger === undefined) {
      const name = `${topic}-${index}`;
      const rules = this.topics.find((it) => it.name === topic) ?? {};
      ledger = new Ledger(name, rules, this.historyOf(name), this.context);
      this.ledgers.set(key, ledger);
    }
    return ledger;
  }

  historyOf(name: string): CopyHistory {
    if (!this.histories.has(name)) this.histories.set(name, new CopyHistory());
    return this.histories.get(name)!;
  }

  /**
   * Judges the disks just before and just after a fault, and returns the partitions that have lost committed batches.
   * `wipedId` is the node that has lost flushed data too.
   */
  onFault(before: Disks, after: Disks, wipedId: number | null = null): string[] {
    const isWipe = wipedId !== null;
    for (const name of before.names()) this.historyOf(name).onInspected(before.of(name).copies);
    this.audit(before);
    const excuses = this.liveLedgers().map(
      (ledger) => [ledger, ledger.beforeFault(before.of(ledger.name), isWipe)] as const,
    );
    const rewound = new Map<string, number>();
    for (const name of before.names()) {
      const copies = [before.of(name).copies, after.of(name).copies] as const;
      const [history, nowMs] = [this.historyOf(name), this.context.nowMs()];
      const offset = history.onFault(...copies, this.commitCopies, nowMs);
      if (history.shortenedAtMs === nowMs) this.findings.onShortened(name);
      if (offset < Infinity) rewound.set(name, offset);
    }
    this.findings.onFault(before, after, wipedId);
    for (const [ledger, excuse] of excuses)
      this.findings.onLost(ledger, excuse(after.of(ledger.name)), before, after);
    if ([...rewound.keys()].some((name) => name.startsWith('__remote_log_metadata'))) {
      this.mayNeedTakeover = true;
      this.isTierLost ||= isWipe;
      for (const it of isWipe ? this.liveLedgers() : []) it.onTierLost(after.of(it.name));
    }
    this.audit(after);
    for (const [name, offset] of rewound) {
      this.context.note(name, `no copy is complete beyond offset ${offset}`);
      this.onRewound(name, before.of(name).copies, after.of(name), offset);
    }
    return [...rewound.keys()];
  }

  /** Checks that the disks hold every record that must survive. */
  audit(disks: Disks): void {
    for (const ledger of this.liveLedgers()) ledger.audit(disks.of(ledger.name));
  }

  /**
   * Checks that compaction has relied only on what is flushed. A copy with a hole is left out, because it fetches
   * records again that its leader may have compacted.
   */
  auditCompaction(
    name: string,
    { earlier, written, flushed }: Record<'earlier' | 'written' | 'flushed', Disks>,
    truncatedIds: ReadonlySet<number>,
  ): void {
    const ledger = this.liveLedgers().find((it) => it.name === name);
    for (const copy of written.of(name).copies) {
      if (truncatedIds.has(copy.nodeId)) continue;
      const [old, durable] = [earlier, flushed].map((disks) =>
        disks.of(name).copies.find((it) => it.isSameAs(copy)),
      );
      if (old && durable && !this.historyOf(name).hasHadHole(copy))
        ledger?.auditCompaction(old, copy, durable);
    }
  }

  /** Checks that no directory of a topic's first partition holds records of an earlier topic of that name. */
  auditOwnership(name: string, disks: Disks): void {
    for (const [copy, topicId] of disks.of(name).topicIds)
      this.ledgers.get(`${topicId} 0`)?.checkOwnership(copy);
  }

  onRestored(backupAtMs: number): void {
    for (const it of [...this.ledgers.values(), this.groups, this.metadata])
      it.onRestored(backupAtMs);
    this.transactions.generation++;
    this.deliveries.isExempt = true;
  }

  /** Checks a partition of a cluster that has recovered: its replicas are equal, and each one keeps the promise. */
  checkReplicas(
    disks: Disks,
    { topic, topicId, index, nodeIds, startOffset }: PartitionAtRest,
  ): void {
    const name = `${topic}-${index}`;
    const stored = disks.of(name);
    const replicas = nodeIds.map((nodeId) => {
      const copies = stored.copies.filter((copy) => copy.nodeId === nodeId);
      if (copies.length > 1) throw new Violation(name, `node ${nodeId} has two directories`);
      // A follower does not compare the part of its first segment that lies before the log start offset.
      const batches = copies[0]?.batches.filter(({ lastOffset }) => lastOffset >= startOffset);
      return new Copy(nodeId, name, batches ?? []);
    });
    const rules = this.topics.find((it) => it.name === topic);
    const isCompacted = rules?.isCompacted ?? COMPACTED_INTERNAL.includes(topic);
    // An unclean election may choose a replica with an offset gap, whose followers keep their records in that gap.
    const mayHaveGaps = isCompacted || rules?.allowsUncleanElection === true;
    for (const a of replicas)
      for (const b of replicas) checkEqual(name, a, b, mayHaveGaps, !isCompacted);
    if (isCompacted) checkKeyStates(name, replicas);
    if (topic.startsWith('__')) return;
    this.ledgers.get(`${topicId} ${index}`)?.checkReplicas(stored, replicas);
  }

  private liveLedgers(): Ledger[] {
    return [...this.ledgers.values()].filter(({ isDeleted }) => !isDeleted);
  }

  private onRewound(
    name: string,
    before: readonly Copy[],
    { copies: after, tier }: Stored,
    offset: number,
  ): void {
    const topicName = name.slice(0, name.lastIndexOf('-'));
    const topic = this.topics.find((it) => it.name === topicName);
    if (topicName === '__consumer_offsets') this.groups.onRewound(before, after, offset);
    // The group coordinator initializes the share state again if it has forgotten doing so.
    if (topic?.hasShareGroup || ['__share_group_state', '__consumer_offsets'].includes(topicName))
      this.deliveries.isExempt = true;
    const lost = before
      .flatMap(({ batches }) => batches)
      .filter((it) => it.isTransactional && it.lastOffset >= offset);
    const producerIds = lost.map(({ producerId }) => producerId);
    const isEnd = [...tier, ...after.flatMap(({ batches }) => batches)].every(
      (it) => it.baseOffset < offset,
    );
    if (topicName === '__transaction_state') this.transactions.exempt();
    else if (isEnd) this.transactions.onEndLost(producerIds);
    else if (lost.length > 0) this.transactions.exempt(producerIds);
  }
}

/** Checks that `b` has what `a` has, apart from what it may have deleted at its start, or cleaned. */
function checkEqual(
  name: string,
  a: Copy,
  b: Copy,
  mayHaveGaps: boolean,
  mayBeTrimmed: boolean,
): void {
  const others = new Map(b.batches.map((batch) => [batch.baseOffset, batch]));
  const startOffset = mayBeTrimmed ? (b.batches[0]?.baseOffset ?? Infinity) : 0;
  for (const { baseOffset, leaderEpoch, records } of a.batches) {
    const other = others.get(baseOffset);
    const isEqual =
      other === undefined
        ? baseOffset < startOffset || (mayHaveGaps && baseOffset < b.endOffset)
        : other.leaderEpoch === leaderEpoch &&
          records.every((it) => {
            const twin = b.records.get(it.offset);
            return twin ? twin.key === it.key && twin.value === it.value : mayHaveGaps;
          });
    if (isEqual) continue;
    const theirs = other === undefined ? 'nothing' : `another batch, of epoch ${other.leaderEpoch}`;
    throw new Violation(
      name,
      `nodes ${a.nodeId} and ${b.nodeId} differ at offset ${baseOffset}: a batch of epoch ${leaderEpoch}, and ${theirs}`,
    );
  }
}
