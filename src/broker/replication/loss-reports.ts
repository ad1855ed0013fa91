/**
 * Reports records that this broker has lost, and that no replica has supplied again. Nothing repairs such a loss, so its
 * finding ends after a day, or with the replica.
 */
import { ZERO_UUID } from '../../base/uuid.ts';
import type { Cause } from '../core/why/explanation.ts';
import { formatCount } from '../core/why/formatting.ts';
import type { Log } from '../log/log.ts';
import type { SuspectedLoss } from '../log/log-store.ts';
import type { NodeView } from '../node/node-view.ts';
import type { Partition } from './partition.ts';

const REPORT_MS = 24 * 3600 * 1000;
/** There can be a report for every partition, so they are not checked in every tick. */
const CHECK_INTERVAL_MS = 1000;

type Report = {
  readonly cause: Cause;
  readonly subject: string;
  readonly partition: Partition | null;
  readonly untilMs: number;
};

export class LossReports {
  /** Whether startup has found an incomplete log of one of this broker's replicas. */
  hasSuspected = false;
  private readonly node: NodeView;
  private reports: Report[] = [];
  private checkAtMs = 0;
  /** The offset that each shortened log had reached, until the replica leads or has caught up. */
  private readonly formerEndOffsets: WeakMap<Partition, number> = new WeakMap();
  /** The reports of short logs that wait, because the remote tier may continue the log and report that instead. */
  private readonly shortLeaders: Map<Partition, string> = new Map();

  constructor(node: NodeView) {
    this.node = node;
  }

  /** `kind` distinguishes the reports of one partition that have the same cause. */
  raise(partition: Partition, kind: string, cause: Cause, sentence: string): void {
    const { topic, partitionIndex } = partition;
    const subject = `${kind} in ${topic}-${partitionIndex}`;
    this.node.findings.raise(subject, { cause, sentence, topic }, 'error');
    this.reports.push({ cause, subject, partition, untilMs: this.node.nowMs + REPORT_MS });
  }

  reportShortLog(partition: Partition, sentence: string): void {
    this.shortLeaders.delete(partition);
    this.raise(partition, 'short log', 'recordsMissing', sentence);
  }

  /** Takes a loss that startup has found. It may concern a deleted topic of the same name. */
  suspect(partition: Partition, { topicId, formerEndOffset }: SuspectedLoss): void {
    if (topicId !== ZERO_UUID && topicId !== partition.topicId) return;
    this.hasSuspected ||= partition.hasReplicaHere;
    const known = this.formerEndOffsets.get(partition) ?? 0;
    this.formerEndOffsets.set(partition, Math.max(known, formerEndOffset));
  }

  /** Must run at each change of the partition, and before the replica leads. */
  onPartitionChanged(partition: Partition, isr: readonly number[]): void {
    const formerEndOffset = this.formerEndOffsets.get(partition);
    const { log, leaderId, topic, partitionIndex } = partition;
    const { nodeId } = this.node;
    if (formerEndOffset === undefined || log === null) return;
    if (leaderId < 0 || !isr.includes(nodeId)) return;
    this.formerEndOffsets.delete(partition);
    if (leaderId !== nodeId || log.logEndOffset >= formerEndOffset) return;
    const sentence =
      `Broker ${nodeId} leads ${topic}-${partitionIndex} with a log that ends at offset ${log.logEndOffset}, although it had ` +
      `reached ${formerEndOffset} before the restart. A power loss or a missing file has removed records, and their offsets ` +
      `are assigned again. Look for a stray directory in ${log.logDirectory.path}, or produce the records again.`;
    this.shortLeaders.set(partition, sentence);
  }

  /** Reports a second log of the partition that has become stray, if it may hold records that the current one lacks. */
  onDuplicateSetAside(partition: Partition, stray: Log): void {
    const { topic, topicId, partitionIndex, log } = partition;
    if (stray.topicId !== topicId || stray.logEndOffset <= (log?.logEndOffset ?? 0)) return;
    const sentence =
      `Broker ${this.node.nodeId} has a second, longer log of ${topic}-${partitionIndex} in ${stray.directory}, which is not ` +
      'in the assigned log directory: see "Stray directories" in docs/operating/durability.md.';
    this.raise(partition, 'second log', 'recordsSetAside', sentence);
  }

  /** Reports logs that have become stray on a broker that started without metadata, so that no deletion may explain them. */
  onStrayWithoutMetadata(logs: readonly Log[]): void {
    const [first] = logs;
    if (first === undefined) return;
    const { nodeId, nowMs, findings } = this.node;
    const sentence =
      `Broker ${nodeId} started without metadata, and has the records of ${formatCount(logs.length, 'partition')} ` +
      `that the cluster does not assign to it, such as ${first.directory}. Unless they were deleted or reassigned, the ` +
      'cluster has lost its metadata: see "Stray directories" in docs/operating/durability.md.';
    const [subject, cause] = ['stray logs', 'recordsSetAside'] as const;
    findings.raise(subject, { cause, sentence }, 'error');
    this.reports.push({ cause, subject, partition: null, untilMs: nowMs + REPORT_MS });
  }

  /** Raises the reports that no longer wait, and clears the outdated ones. */
  advance(): void {
    if (this.shortLeaders.size > 0) {
      for (const [partition, sentence] of this.shortLeaders)
        if (!partition.awaitsTier) this.reportShortLog(partition, sentence);
    }
    const { nowMs, findings } = this.node;
    if (this.reports.length === 0 || nowMs < this.checkAtMs) return;
    this.checkAtMs = nowMs + CHECK_INTERVAL_MS;
    this.reports = this.reports.filter(({ cause, subject, partition, untilMs }) => {
      const lasts = nowMs < untilMs && partition?.log !== null;
      if (!lasts) findings.clear(subject, cause);
      return lasts;
    });
  }
}
