/**
 * Judges what the brokers report in `/health/cluster`. An alarm needs a loss, and a loss needs an alarm unless the manual
 * lists it under "Damage that is not detected". Both count from the last time that the cluster was whole.
 */
import type { Disks, Stored } from './disks.ts';
import type { Ledger, Told } from './ledger.ts';
import { Violation } from './violation.ts';

export type Finding = {
  readonly cause: string;
  /** The judge only quotes it. */
  readonly sentence: string;
  readonly topic?: string;
  readonly nodeId?: number;
  readonly records?: {
    readonly partition: string;
    readonly lastOffset?: number;
    readonly mayBeCompacted?: boolean;
    readonly path?: string;
    readonly abortedProducerIds?: readonly number[];
  };
};

/** A promised record that a fault has taken, and the nodes whose disks show that. */
type Loss = {
  readonly ledger: Ledger;
  readonly told: Told;
  readonly witnessIds: readonly number[];
};

const JUDGED_CAUSES = ['recordsDamaged', 'recordsMissing', 'recordsSetAside'];

export class Findings {
  /** The topics that lose records without a fault, through unclean elections. */
  private readonly uncleanTopics: readonly string[];
  /** By topic id and partition. */
  private readonly ledgers: ReadonlyMap<string, Ledger>;
  /** A finding about set-aside files returns after each restart. */
  private readonly knownSetAside: Set<string> = new Set();
  /** The replicas with a damaged file, such as `2 orders-0`. */
  private readonly damaged: Set<string> = new Set();
  /** The replicas that were damaged at any time. No broker repairs deleted records, which a crash can make readable again. */
  private readonly everDamaged: Set<string> = new Set();
  /** The partitions that have lost the last complete copy of a batch. */
  private readonly shortened: Set<string> = new Set();
  /** The disks after each fault that has replaced or emptied directories of a node. */
  private replacements: { readonly nodeId: number; readonly disks: Disks }[] = [];
  /** The last offsets of the batches that a replica had before a fault, and another one lacked, such as `2 orders-0 17`. */
  private readonly unreplicated: Set<string> = new Set();
  private readonly reported: Set<string> = new Set();
  private losses: Loss[] = [];

  constructor(uncleanTopics: readonly string[], ledgers: ReadonlyMap<string, Ledger>) {
    this.ledgers = ledgers;
    this.uncleanTopics = uncleanTopics;
  }

  onDamaged(nodeId: number, name: string): void {
    for (const it of [this.damaged, this.everDamaged]) it.add(`${nodeId} ${name}`);
  }

  beforeFault(disks: Disks): void {
    for (const name of disks.names()) {
      const { copies } = disks.of(name);
      const endOffset = Math.min(...copies.map((it) => it.endOffset));
      for (const copy of copies)
        for (const { lastOffset } of copy.batches)
          if (lastOffset >= endOffset)
            this.unreplicated.add(`${copy.nodeId} ${name} ${lastOffset}`);
    }
  }

  onShortened(name: string): void {
    this.shortened.add(name);
  }

  /** Must run before `onLost`. A fault may destroy the evidence of an earlier loss before a broker has acted on it. */
  onFault(before: Disks, after: Disks, wipedId: number | null): void {
    this.beforeFault(before);
    // "A broker that had no partition before a power failure cannot tell its directory from an emptied one."
    for (const nodeId of wipedId === null ? after.nodesWithoutPartitions() : [wipedId])
      this.replacements.push({ nodeId, disks: after });
    this.losses = this.losses.filter(({ ledger: { name }, told: { offset }, witnessIds }) =>
      witnessIds.every(
        (id) =>
          id !== wipedId &&
          (provesLoss(after.of(name), id, offset) || !provesLoss(before.of(name), id, offset)),
      ),
    );
  }

  /** Demands a report, except for "the loss of whole batches at the end of the log that no checkpoint covers yet". */
  onLost(ledger: Ledger, records: readonly Told[], before: Disks, after: Disks): void {
    const stored = after.of(ledger.name);
    const replicas = before.of(ledger.name).copies.filter((it) => ledger.isReplica(it.nodeId));
    const nodeIds = replicas.map(({ nodeId }) => nodeId);
    for (const told of records) {
      // A replica that has lost flushed records does not know whether they were committed, so only a leader reports it.
      const isShortEverywhere = replicas.every(
        (it) =>
          !after.hasLogDirectoryOf(it) || told.offset < (stored.recoveryPoints.get(it.nodeId) ?? 0),
      );
      // A replica with a record of an earlier leader at that offset sees no gap.
      const hasDiverged = (id: number): boolean =>
        stored.copies.some(
          (it) =>
            it.nodeId === id &&
            it.records.has(told.offset) &&
            !it.holds(told.offset, told.record.id),
        );
      const witnessIds = nodeIds.filter(
        (id) => isShortEverywhere || (provesLoss(stored, id, told.offset) && !hasDiverged(id)),
      );
      if (witnessIds.length > 0) this.losses.push({ ledger, told, witnessIds });
    }
  }

  /** Takes a finding that a node has just raised. */
  onRaised(nodeId: number, finding: Finding, readDisks: () => Disks): void {
    const { cause, sentence, records } = finding;
    const identity = JSON.stringify([nodeId, cause, records]);
    if (!JUDGED_CAUSES.includes(cause) || this.knownSetAside.has(identity)) return;
    if (records === undefined)
      throw new Violation(`node ${nodeId}`, `names no partition in: ${sentence}`);
    if (cause === 'recordsSetAside') this.knownSetAside.add(identity);
    const name = records.partition;
    if (
      !this.isFounded(nodeId, name, finding, readDisks) &&
      !(
        records.mayBeCompacted && isCompactedAway(nodeId, records.lastOffset!, readDisks().of(name))
      )
    )
      throw new Violation(name, `has lost nothing, but node ${nodeId} reports: ${sentence}`);
    // A finding about damage ends with its repair, and says nothing about a loss.
    if (cause !== 'recordsDamaged') this.reported.add(name);
  }

  /** Checks that each record that has not returned is reported. Every replica must be in sync. */
  onWhole(readDisks: () => Disks): void {
    let disks: Disks | undefined;
    for (const { ledger, told, witnessIds } of this.losses) {
      if (this.reported.has(ledger.name)) continue;
      disks ??= readDisks();
      if (!ledger.isMissing(told, witnessIds, disks.of(ledger.name))) continue;
      throw new Violation(
        ledger.name,
        `no finding reports the loss of ${told.record.id} at ${told.offset}, which the disk of node ${witnessIds} showed`,
      );
    }
    for (const it of [this.damaged, this.shortened, this.reported, this.unreplicated]) it.clear();
    this.replacements = [];
    this.losses = [];
  }

  private isFounded(
    nodeId: number,
    name: string,
    { cause, topic, records }: Finding,
    readDisks: () => Disks,
  ): boolean {
    const lastOffset = records?.lastOffset;
    const isDamaged = this.damaged.has(`${nodeId} ${name}`);
    const ledger = [...this.ledgers.values()].find((it) => it.name === name && !it.isDeleted);
    // An internal topic has no ledger, so only a replica's disk shows what its coordinator has deleted.
    const isDeletedUpTo = (offset: number): boolean =>
      ledger === undefined
        ? startsAfter(readDisks().of(name), offset)
        : [...ledger.promised()].every(([it]) => it > offset);
    if (cause === 'recordsDamaged')
      return isDamaged || (this.everDamaged.has(`${nodeId} ${name}`) && isDeletedUpTo(lastOffset!));
    // A follower with a gap "reports `recordsSetAside` if its last record does not return", as an unreplicated one need not.
    if (cause === 'recordsSetAside' && this.unreplicated.has(`${nodeId} ${name} ${lastOffset}`))
      return true;
    if (cause === 'recordsSetAside' && isOnlyInStray(nodeId, lastOffset, readDisks().of(name)))
      return true;
    // The other replicas may have deleted the records of removed segments, under a leader that this node has not heard from.
    if (cause === 'recordsMissing' && isDamaged && lastOffset !== undefined && ledger !== undefined)
      return isDeletedUpTo(lastOffset);
    if (this.shortened.has(name) || this.uncleanTopics.includes(topic ?? '')) return true;
    // A node without its former files, and without a peer's, cannot know that they had no further records.
    const hasPeerRecords = ({ topicIds }: Stored): boolean =>
      [...topicIds].some(
        ([copy, id]) =>
          copy.nodeId !== nodeId && copy.endOffset > 0 && !this.ledgers.get(`${id} 0`)?.isDeleted,
      );
    // Retention can empty the peer's log before the peer is wiped too. The offsets are then assigned again, as reported.
    const isEmptiedAfter = (index: number): boolean =>
      this.replacements
        .slice(index + 1)
        .some(
          (it) =>
            it.nodeId !== nodeId && it.disks.of(name).copies.every((copy) => copy.endOffset === 0),
        );
    return this.replacements.some(
      (it, index) =>
        it.nodeId === nodeId &&
        (topic === undefined || !hasPeerRecords(it.disks.of(name)) || isEmptiedAfter(index)),
    );
  }
}

/** A follower with a gap "reports `recordsSetAside` if its last record does not return", as a compacted one does not. */
function isCompactedAway(nodeId: number, offset: number, { copies }: Stored): boolean {
  return copies.some(
    (it) => it.nodeId === nodeId && offset < it.endOffset && !it.records.has(offset),
  );
}

/** A directory without a topic id "may belong to a deleted topic", but its node cannot know that. */
function isOnlyInStray(nodeId: number, offset: number | undefined, stored: Stored): boolean {
  const own = stored.copies.find((it) => it.nodeId === nodeId);
  return stored.unidentified.some((stray) => {
    const batch = stray.batches.find((it) => it.lastOffset === offset);
    if (stray.nodeId !== nodeId || batch === undefined) return false;
    return !own?.batches.some(
      (it) => it.lastOffset === offset && it.leaderEpoch === batch.leaderEpoch,
    );
  });
}

/** Returns whether the node has a later batch, a checkpoint of a later high watermark, or the batch without its topic id. */
function provesLoss(
  { copies, unidentified, highWatermarks }: Stored,
  nodeId: number,
  offset: number,
): boolean {
  if (offset < (highWatermarks.get(nodeId) ?? 0)) return true;
  const unloaded = unidentified.filter((it) => !it.directory.endsWith('-stray'));
  return [...copies, ...unloaded].some((it) => it.nodeId === nodeId && offset < it.endOffset);
}

/** Returns whether a replica's first batch, or its checkpointed log start offset, lies beyond the offset. */
function startsAfter({ copies, logStartOffsets }: Stored, offset: number): boolean {
  const firstOffsets = copies.map(({ batches }) => batches[0]?.baseOffset ?? 0);
  return [...firstOffsets, ...logStartOffsets.values()].some((it) => it > offset);
}
