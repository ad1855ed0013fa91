/**
 * Reports records that this broker has lost, and that no replica has supplied again. Nothing repairs such a loss, so its
 * finding ends after a day, or with the replica.
 */
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { PartitionImage } from '../core/metadata/image.ts';
import type { Fault } from '../core/replica/faults.ts';
import { HAS, LACKS, NO_PEER, PENDING } from '../core/replica/peer-answer.ts';
import { actionFor, type Role } from '../core/replica/repair-table.ts';
import type { Cause } from '../core/why/explanation.ts';
import { formatCount } from '../core/why/formatting.ts';
import type { AffectedRecords } from '../core/why/node-facts.ts';
import type { Log } from '../log/log.ts';
import { readTopicIds } from '../log/recovery/topic-id-checkpoint.ts';
import type { NodeView } from '../node/node-view.ts';
import { type ShortLog, type StoredLoss, UNKNOWN_END_OFFSET } from '../storage/short-logs.ts';
import { isDirectoryReplaced, isFormerLog } from './leaderless/replaced-directory.ts';
import type { Partition } from './partition.ts';

const REPORT_MS = 24 * 3600 * 1000;
/** There can be a report for every partition, so they are not checked in every tick. */
const CHECK_INTERVAL_MS = 1000;

export type LossDetails = Omit<AffectedRecords, 'partition'>;

type Report = {
  readonly cause: Cause;
  readonly subject: string;
  readonly partition: Partition | null;
  readonly untilMs: number;
};

export class LossReports {
  /** Whether startup has found an incomplete log of one of this broker's replicas. */
  hasSuspected = false;
  hasReportedShortLog = false;
  private readonly node: NodeView;
  private readonly reports: Map<string, Report> = new Map();
  private checkAtMs = 0;
  /** The replicas that were lost with their log directory, until they lead or have caught up. */
  private readonly recreated: WeakSet<Partition> = new WeakSet();
  /** The recreated replicas that have not reported their loss. */
  private readonly unreported: Set<Partition> = new Set();
  /** The losses that are neither reported nor repaired. */
  private readonly suspicions: Map<Partition, ShortLog & { readonly leaderEpoch: number }> =
    new Map();
  /** The last records of the logs with an offset gap or no topic id. A follower gives them up, and expects them to return. */
  private readonly gapEnds: Map<Partition, StoredLoss[]> = new Map();
  private areSuspicionsStored = false;
  /** The topic id checkpoint of each log directory, once a suspected loss has needed it. */
  private topicIdFiles: Map<string, Uuid>[] | null = null;
  /** The reports of short logs that wait, because the remote tier may continue the log and report that instead. */
  private readonly shortLeaders: Map<Partition, string> = new Map();

  constructor(node: NodeView) {
    this.node = node;
  }

  /** `kind` distinguishes the reports of one partition that have the same cause. */
  raise(
    partition: Partition,
    kind: string,
    cause: Cause,
    sentence: string,
    details: LossDetails = {},
  ): void {
    const { topic, partitionIndex } = partition;
    const records = { partition: `${topic}-${partitionIndex}`, ...details };
    const subject = `${kind} in ${records.partition}`;
    this.node.findings.raise(subject, { cause, sentence, topic, records }, 'error');
    this.reports.set(`${cause} ${subject}`, {
      cause,
      subject,
      partition,
      untilMs: this.node.nowMs + REPORT_MS,
    });
  }

  reportShortLog(partition: Partition, sentence: string, details?: LossDetails): void {
    this.shortLeaders.delete(partition);
    this.hasReportedShortLog = true;
    this.resolve(partition);
    this.raise(partition, 'short log', 'recordsMissing', sentence, details);
  }

  /** Takes a loss that startup has found. It may concern a deleted topic of the same name. */
  suspect(partition: Partition, loss: ShortLog): void {
    const { topicId, formerEndOffset, leaderEpoch: storedEpoch = -1 } = loss;
    const topicIds = topicId === ZERO_UUID ? this.findFormerTopicIds(partition) : [topicId];
    if (topicIds.length > 0 && !topicIds.includes(partition.topicId)) return;
    this.hasSuspected ||= partition.hasReplicaHere;
    if (loss.isAfterGap) {
      this.addGapEnd(partition, loss.highWatermark, storedEpoch);
      return;
    }
    const { log } = partition;
    if (log !== null && log.gapStartOffset >= 0 && partition.replicaCount > 1)
      this.expectEndOf(partition, log);
    const leaderEpoch = storedEpoch < 0 ? partition.leaderEpoch : storedEpoch;
    const missing = log?.missing;
    if (formerEndOffset === UNKNOWN_END_OFFSET) {
      if (log?.logEndOffset === 0) this.markRecreated(partition);
    } else if (missing !== undefined && formerEndOffset >= missing.formerEndOffset) {
      missing.noteFormerEnd(formerEndOffset);
      this.suspicions.set(partition, { ...loss, topicId: partition.topicId, leaderEpoch });
    }
    if (log !== null) this.checkLength(partition, log);
  }

  /** Returns the losses that the next startup must know (`storage/short-logs.ts`), or null if the stored ones will do. */
  takeUnresolved(): StoredLoss[] | null {
    if (this.areSuspicionsStored) return null;
    this.areSuspicionsStored = true;
    const unknown = { formerEndOffset: UNKNOWN_END_OFFSET, highWatermark: 0 };
    const lost = [...this.unreported].map(({ topic, partitionIndex, topicId }) => {
      return { topic, partition: partitionIndex, topicId, ...unknown };
    });
    return [...this.suspicions.values(), ...lost, ...[...this.gapEnds.values()].flat()];
  }

  /** Forgets the losses of a replica that was removed. */
  forget(partition: Partition): void {
    this.resolve(partition);
    if (this.gapEnds.delete(partition)) this.areSuspicionsStored = false;
  }

  /** Forgets the lost end of a replica that has reported it, has caught up, or was removed. */
  private resolve(partition: Partition): void {
    if (this.suspicions.delete(partition)) this.areSuspicionsStored = false;
    if (!this.unreported.delete(partition)) return;
    // Startup ignores the entry of a log with records, so a broker that refills its disk need not fsync for each replica.
    if (this.unreported.size === 0 || !partition.log?.logEndOffset)
      this.areSuspicionsStored = false;
  }

  private expectEndOf(partition: Partition, log: Log): void {
    this.addGapEnd(partition, log.logEndOffset, log.epochForOffset(log.logEndOffset - 1));
  }

  private addGapEnd(partition: Partition, endOffset: number, leaderEpoch: number): void {
    const { topic, partitionIndex, topicId } = partition;
    const known = this.gapEnds.get(partition) ?? [];
    if (known.some((it) => it.highWatermark === endOffset && it.leaderEpoch === leaderEpoch))
      return;
    const end = { formerEndOffset: 0, highWatermark: endOffset, leaderEpoch, isAfterGap: true };
    this.gapEnds.set(partition, [...known, { topic, partition: partitionIndex, topicId, ...end }]);
    this.areSuspicionsStored = false;
  }

  private markRecreated(partition: Partition): void {
    this.recreated.add(partition);
    this.unreported.add(partition);
  }

  /** A crash just after a topic's deletion leaves its offsets in the checkpoints, and no directory that has its id. */
  private findFormerTopicIds({ log, topic, partitionIndex }: Partition): Uuid[] {
    if (log === null) return [];
    const { store } = log;
    this.topicIdFiles ??= store.options.directories.map((directory) => {
      let topicIds = new Map<string, Uuid>();
      store.attempt(directory, 'reading the topic ids', () => {
        topicIds = readTopicIds(store.disk, directory.path);
      });
      return topicIds;
    });
    return this.topicIdFiles.flatMap((it) => it.get(`${topic}-${partitionIndex}`) ?? []);
  }

  /** Compares the partition's log with the metadata. `found` is another log if startup has marked that one as stray. */
  onLoaded(partition: Partition, image: PartitionImage, log: Log, found: Log | undefined): void {
    const { node } = this;
    const isOnlyReplica = image.replicas.length === 1;
    if (found?.isUnidentified && !isOnlyReplica) this.expectEndOf(partition, found);
    // An operator has at most copied the stopped broker's files to a directory with a new id.
    if (isOnlyReplica && found === log && node.resumedRun === 'last') return;
    if (isOnlyReplica && node.resumedRun === 'earlier' && !isDirectoryReplaced(node, image)) {
      const sentence =
        `Broker ${node.nodeId} serves ${log.topic}-${log.partition} from an older copy of ${log.logDirectory.path}, such ` +
        `as a backup. Any records that it had from offset ${log.logEndOffset} on are missing, and their offsets are ` +
        'assigned again, so reset the consumer groups.';
      this.raise(partition, 'former log', 'recordsMissing', sentence);
    }
    if (log.logEndOffset === 0) {
      // A broker's restart raises the leader epoch of a partition that depends on it, so one in epoch 0 is new.
      const isLost = node.hasStartedBlank
        ? image.leaderEpoch > 0 || image.leader !== node.nodeId
        : isDirectoryReplaced(node, image);
      if (!isLost) return;
      this.markRecreated(partition);
      this.checkLength(partition, log);
    } else if (isFormerLog(node, image, log)) {
      const sentence =
        `Broker ${node.nodeId} serves ${log.topic}-${log.partition} from its former log directory ${log.logDirectory.path} ` +
        `again. The partition had continued in the directory with the id ${image.directories[0]}, whose local records ` +
        `are now missing. They may have reused ${describeOffsets(log)}, and later offsets are assigned again, ` +
        'so reset the consumer groups. If you have only copied that directory to a newly formatted one, nothing is missing.';
      this.raise(partition, 'former log', 'recordsMissing', sentence);
    }
  }

  isRecreated(partition: Partition): boolean {
    return this.recreated.has(partition);
  }

  /** Reports a log that has lost its end, if the replica leads with it, or has caught up without getting it back. */
  onInSync(partition: Partition, log: Log): void {
    if (log.gapStartOffset < 0) this.checkGapEnds(partition, log);
    if (partition.leaderId === this.node.nodeId) this.checkLength(partition, log, 'leader');
    this.checkReturned(partition, log);
    this.recreated.delete(partition);
    if (!this.shortLeaders.has(partition)) this.resolve(partition);
    log.missing.forgetFormerEnd();
  }

  /** Reports truncated records that have not returned. An ISR member has all of the leader's records of earlier epochs. */
  private checkGapEnds(partition: Partition, log: Log): void {
    const ends = this.gapEnds.get(partition);
    if (ends === undefined) return;
    this.gapEnds.delete(partition);
    this.areSuspicionsStored = false;
    for (const { highWatermark, leaderEpoch = -1 } of ends) {
      const offset = highWatermark - 1;
      if (leaderEpoch === partition.leaderEpoch || offset < log.logStartOffset) continue;
      // Compaction can remove the first batches of an epoch, which then begins later in this log than in the leader's.
      const end = log.epochs.endOffsetFor(leaderEpoch, log.logEndOffset);
      const hasEpoch = log.epochs.list().some((it) => it.leaderEpoch === leaderEpoch);
      if (!isUnreturned(log, hasEpoch && offset < end.endOffset)) continue;
      const mayBeCompacted =
        log.compaction === 'policy' &&
        log.epochForOffset(offset) < leaderEpoch &&
        log.missing.expected.some((it) => it.startOffset <= offset && offset < it.endOffset);
      const sentence =
        `Broker ${this.node.nodeId} had records of ${log.topic}-${log.partition}, up to offset ${offset}, ` +
        `that the leader does not have${mayBeCompacted ? ', perhaps because it has compacted them' : ''}. ` +
        'They followed an offset gap, or their directory had lost its topic id. They may have been acknowledged: read the ' +
        `*.unconfirmed.log files or the stray directory of the partition in ${log.logDirectory.path} with odradek dump-log.`;
      this.raise(partition, 'gap', 'recordsSetAside', sentence, {
        lastOffset: offset,
        mayBeCompacted,
      });
    }
  }

  /** A replica that startup has loaded counts as a follower until it takes the leadership. */
  private checkLength(partition: Partition, log: Log, role: Role = 'follower'): void {
    const peers = partition.replicaCount === 1 ? NO_PEER : PENDING;
    const isLost = (fault: Fault): boolean => actionFor(fault, log, role, peers) === 'report';
    const { topic, partitionIndex } = partition;
    const { nodeId } = this.node;
    if (this.recreated.has(partition) && isLost('lostLog')) {
      const sentence =
        `Broker ${nodeId} leads ${topic}-${partitionIndex} with an empty log, because the log directory of its replica was ` +
        'replaced or emptied. Any records that it had are missing, and the offsets from 0 on are assigned again: see ' +
        '"Replaced log directories" in docs/internals/recovery.md.';
      this.shortLeaders.set(partition, sentence);
    }
    const { formerEndOffset } = log.missing;
    if (!isLost('shortEnd')) return;
    const sentence =
      `Broker ${nodeId} leads ${topic}-${partitionIndex} with a log that ends at offset ${log.logEndOffset}, although it had ` +
      `reached ${formerEndOffset} before the restart. A power loss or a missing file has removed records, and their offsets ` +
      `are assigned again. Look for a stray directory in ${log.logDirectory.path}, or produce the records again.`;
    this.shortLeaders.set(partition, sentence);
  }

  /**
   * Suppose that a power loss leaves the leader with offsets 0 to 6 and no later checkpoint, and this follower with 0 to 4 and a
   * high watermark of 10. Only the follower can tell that 7 to 9 are lost: offset 9 does not return, or has a new leader epoch.
   */
  private checkReturned(partition: Partition, log: Log): void {
    const last = this.suspicions.get(partition);
    const { nodeId } = this.node;
    if (last === undefined || partition.leaderId === nodeId) return;
    const [offset, leaderEpoch] = [last.highWatermark - 1, last.leaderEpoch];
    if (leaderEpoch === partition.leaderEpoch || offset < log.logStartOffset) return;
    if (!isUnreturned(log, offset < log.logEndOffset && log.epochForOffset(offset) <= leaderEpoch))
      return;
    this.reportShortLog(
      partition,
      `Broker ${nodeId} had committed records of ${log.topic}-${log.partition} up to offset ${offset} before the restart, ` +
        'and its leader lacks the last of them too. A power loss or a missing file has removed them, and their offsets are ' +
        'assigned again. Produce the records again if you need them.',
    );
  }

  /** Reports a second log of the partition that has become stray, if it may hold records that the current one lacks. */
  onDuplicateSetAside(partition: Partition, stray: Log): void {
    const { topic, topicId, partitionIndex, log } = partition;
    if (stray.topicId !== topicId || stray.logEndOffset === 0) return;
    const lastOffset = stray.logEndOffset - 1;
    const isLonger = lastOffset >= (log?.logEndOffset ?? 0);
    const hasForked =
      partition.replicaCount === 1 &&
      stray.epochForOffset(lastOffset) !== log?.epochForOffset(lastOffset);
    if (!isLonger && !hasForked) return;
    const reuse = hasForked
      ? `. The partition reuses its ${describeOffsets(stray)} for other records`
      : '';
    const sentence =
      `Broker ${this.node.nodeId} has a second${isLonger ? ', longer' : ''} log of ${topic}-${partitionIndex} ` +
      `in ${stray.directory}, which is not in the assigned log directory${reuse}: ` +
      'see "Stray directories" in docs/operating/backup.md.';
    this.raise(partition, 'second log', 'recordsSetAside', sentence, { path: stray.directory });
  }

  /** Reports logs that have become stray on a broker that started without metadata, so that no deletion may explain them. */
  onStrayWithoutMetadata(logs: readonly Log[]): void {
    const [first] = logs;
    if (first === undefined) return;
    const { nodeId, nowMs, findings } = this.node;
    const sentence =
      `Broker ${nodeId} started without metadata, and has the records of ${formatCount(logs.length, 'partition')} ` +
      `that the cluster does not assign to it, such as ${first.directory}. Unless they were deleted or reassigned, the ` +
      'cluster has lost its metadata: see "Stray directories" in docs/operating/backup.md.';
    const [subject, cause] = ['stray logs', 'recordsSetAside'] as const;
    const records = { partition: `${first.topic}-${first.partition}`, path: first.directory };
    findings.raise(subject, { cause, sentence, records }, 'error');
    this.reports.set(`${cause} ${subject}`, {
      cause,
      subject,
      partition: null,
      untilMs: nowMs + REPORT_MS,
    });
  }

  /** Raises the reports that no longer wait, and clears the outdated ones. */
  advance(): void {
    if (this.shortLeaders.size > 0) {
      for (const [partition, sentence] of this.shortLeaders)
        if (!partition.awaitsTier) this.reportShortLog(partition, sentence);
    }
    const { nowMs, findings } = this.node;
    if (this.reports.size === 0 || nowMs < this.checkAtMs) return;
    this.checkAtMs = nowMs + CHECK_INTERVAL_MS;
    for (const [key, { cause, subject, partition, untilMs }] of this.reports) {
      if (nowMs < untilMs && partition?.log !== null) continue;
      findings.clear(subject, cause);
      this.reports.delete(key);
    }
  }
}

function isUnreturned(log: Log, hasLastRecord: boolean): boolean {
  return actionFor('unreturned', log, 'follower', hasLastRecord ? HAS : LACKS) === 'report';
}

function describeOffsets({ logStartOffset, logEndOffset }: Log): string {
  return `offsets ${logStartOffset < logEndOffset ? logStartOffset : 0} to ${logEndOffset - 1}`;
}
