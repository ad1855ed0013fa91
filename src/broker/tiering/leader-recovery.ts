/**
 * Continues a leader's log after the remote tier if it ends before it, as after the loss or rollback of its directory.
 * Apache Kafka assigns those offsets again, and no longer serves the remote records.
 *
 * A replica is known to reach the tier's end if it has been in the ISR since the partition's creation, or has joined
 * the ISR of another leader. That still holds in the ELR, whose replicas have every committed record. Any other replica that
 * becomes the leader serves nothing (`awaitsTier`) until its log has been compared with the metadata. New topics and ordinary
 * failovers therefore do not wait.
 */
import { buildEndTxnMarkerBatch } from '../../protocol/records/control-record.ts';
import type { PartitionImage } from '../core/metadata/image.ts';
import type { RemoteSegment } from '../core/tiering/segment-event.ts';
import type { Log } from '../log/log.ts';
import { formatProducerSnapshot } from '../log/producers/producer-snapshot.ts';
import type { LossDetails } from '../replication/loss-reports.ts';
import type { Partition } from '../replication/partition.ts';
import type { MetadataReader } from './metadata-reader.ts';
import { PENDING, Unavailable } from './object-cache.ts';
import { type RemoteLog, viewOf } from './remote-log.ts';
import type { TierHost } from './remote-tier.ts';
import type { SegmentAccess } from './segment-objects.ts';
import { readStateAfter, type StateAfterSegment } from './state-after-segment.ts';

/**
 * After this time, a wait is reported. A log that has records then stops waiting for the metadata topic: it is almost
 * certainly intact, and an outage of that topic must not stop it.
 */
const WAIT_MS_MAX = 10_000;

type Wait = { readonly deadlineMs: number; readonly endOffset: number; isReported: boolean };

export class LeaderRecovery {
  private readonly host: TierHost;
  private readonly access: SegmentAccess;
  private readonly metadata: MetadataReader;
  /** The replicas that are not known to reach the tier's end. */
  private readonly doubted: Set<RemoteLog> = new Set();
  /** Those among them that lead. */
  private readonly waits: Map<RemoteLog, Wait> = new Map();

  constructor(host: TierHost, access: SegmentAccess, metadata: MetadataReader) {
    this.host = host;
    this.access = access;
    this.metadata = metadata;
  }

  get isDone(): boolean {
    return this.waits.size === 0;
  }

  /** Whether a leader on the only broker waits for the metadata, which takes nothing but local reads. */
  get isLoadingAlone(): boolean {
    const { node } = this.host;
    if (this.isDone || node.image.brokers.size > 1) return false;
    for (const [remote, { deadlineMs }] of this.waits)
      if (node.nowMs < deadlineMs && !this.metadata.isCaughtUp(remote)) return true;
    return false;
  }

  /** Follows a replica's role in a new image. */
  onImage(remote: RemoteLog, partition: Partition, isStartup: boolean): void {
    const { nodeId, nowMs } = this.host.node;
    const { isr, elr, leader } = this.imageOf(partition);
    const isInSync = isr.includes(nodeId);
    if (isStartup || !(isInSync || elr.includes(nodeId))) this.doubted.add(remote);
    else if (isInSync && leader !== nodeId && leader >= 0) this.doubted.delete(remote);
    // Without the metadata topic, nothing has been uploaded.
    if (this.metadata.sourceOf(remote) === undefined) this.doubted.delete(remote);
    if (leader === nodeId && prefersOwnHistory(partition)) this.doubted.delete(remote);
    if (leader !== nodeId || !this.doubted.has(remote)) {
      this.endWait(remote, partition);
    } else if (!this.waits.has(remote)) {
      partition.awaitsTier = true;
      const endOffset = partition.log!.logEndOffset;
      this.waits.set(remote, { deadlineMs: nowMs + WAIT_MS_MAX, endOffset, isReported: false });
      this.metadata.catchUp(remote);
    }
  }

  forget(remote: RemoteLog, partition: Partition): void {
    this.doubted.delete(remote);
    this.endWait(remote, partition);
  }

  /** Compares the waiting leaders with the tier. */
  advance(nowMs: number): void {
    for (const [remote, wait] of this.waits) {
      const { log } = remote;
      const partition = remote.partition!;
      const isOverdue = nowMs >= wait.deadlineMs;
      if (log !== null && !this.metadata.isCaughtUp(remote)) {
        if (isOverdue && (log.sizeBytes > 0 || log.hasRemoteRecords)) partition.awaitsTier = false;
        else if (isOverdue) this.reportWait(remote, wait, 'it has read __remote_log_metadata');
        continue;
      }
      const unavailable = log === null ? null : this.recover(remote, log, wait);
      if (unavailable === null) {
        this.doubted.delete(remote);
        this.endWait(remote, partition);
        this.metadata.changed.add(remote);
        continue;
      }
      partition.awaitsTier = true;
      const condition =
        'it can read the last remote segment. If that is lost, restart with odradek.tier.verify=false';
      if (isOverdue || unavailable.error !== null) this.reportWait(remote, wait, condition);
    }
    // A short log is reported before it serves a request.
    this.host.losses.advance();
  }

  nextDeadlineMs(nowMs: number): number {
    for (const { deadlineMs } of this.waits.values()) if (deadlineMs > nowMs) return deadlineMs;
    return Infinity;
  }

  /** Returns null once the log may be served. */
  private recover(remote: RemoteLog, log: Log, { endOffset }: Wait): Unavailable | null {
    const { segments, name } = remote;
    const { leaderEpoch } = remote.partition!;
    const last = segments.findContinuation(endOffset, log.epochForOffset(endOffset - 1));
    if (last === undefined) {
      if (log.sizeBytes > 0 || log.hasRemoteRecords || segments.deletedEndOffset <= endOffset)
        return null;
      log.truncateFullyAndStartAt(segments.deletedEndOffset, this.host.node.wallMs);
    } else if (log.logEndOffset > endOffset) {
      if (last.epochs.at(-1)!.leaderEpoch >= leaderEpoch) return null;
      this.reportLoss(
        remote,
        `assigned the offsets of ${name} from ${endOffset} on again while __remote_log_metadata was unavailable. ` +
          `The earlier records up to offset ${last.endOffset - 1} are in the remote tier, but are not served.`,
      );
      return null;
    } else {
      const state = this.stateAfter(remote, last);
      if (state instanceof Unavailable) return state;
      // The next poll of the claim leads to another attempt.
      if (log.hasWriteInFlight) return PENDING;
      this.restart(remote, log, state);
    }
    if (!log.isOffline) this.resume(remote, log, endOffset);
    return null;
  }

  private stateAfter(remote: RemoteLog, last: RemoteSegment): StateAfterSegment | Unavailable {
    const state = readStateAfter(this.access, remote, last);
    const isLost = state instanceof Unavailable && state.error !== null;
    if (!isLost || this.host.node.config.boolean('odradek.tier.verify')) return state;
    const producerSnapshot = formatProducerSnapshot([]);
    return { nextOffset: last.endOffset, epochs: last.epochs, producerSnapshot };
  }

  private restart({ segments }: RemoteLog, log: Log, state: StateAfterSegment): void {
    const { wallMs } = this.host.node;
    const lineage = { epochs: state.epochs, endOffset: state.nextOffset };
    const firstOffset = segments.firstOffsetFrom(log.logStartOffset, lineage);
    // A truncation sets aside the local records that the tier lacks.
    const wholeEnd = segments.uploadedEndOffset(log.localLogStartOffset, viewOf(log));
    const sharedEnd = segments.find(wholeEnd, viewOf(log))?.endOffset ?? wholeEnd;
    if (sharedEnd < log.logEndOffset)
      this.host.follower.truncations.truncateSync(log, sharedEnd, sharedEnd < log.highWatermark);
    const logStartOffset = firstOffset < state.nextOffset ? firstOffset : log.logStartOffset;
    log.restartAfterRemote({ ...state, logStartOffset }, wallMs);
  }

  /** Begins the leader epoch again at the log's new end. */
  private resume(remote: RemoteLog, log: Log, formerEndOffset: number): void {
    const { node, partitions, replication } = this.host;
    const partition = remote.partition!;
    const { logEndOffset } = log;
    log.onLeaderEpoch(partition.leaderEpoch);
    replication.forget(partition);
    replication.lead(partition, this.imageOf(partition), log);
    partitions.touch(partition);
    // Only decided transactions are uploaded, so no coordinator will write these lost markers again.
    const open = [...log.producers.activeProducers()].filter((it) => it.currentTxnFirstOffset >= 0);
    const ranges = open.map(
      (it) =>
        `producer ${it.producerId} at offsets ${it.currentTxnFirstOffset} to ${it.lastDataOffset}`,
    );
    for (const { coordinatorEpoch, producerId, producerEpoch } of open) {
      const marker = buildEndTxnMarkerBatch(
        false,
        Math.max(coordinatorEpoch, 0),
        producerId,
        producerEpoch,
        node.wallMs,
      );
      partitions.appendAsCoordinator(partition, marker, node.wallMs);
    }
    log.requestFlush();
    this.reportLoss(
      remote,
      `has lost local records of ${remote.name}: its log ended at offset ${formerEndOffset}, before the end of the remote ` +
        `tier. The partition continues at offset ${logEndOffset}. Any records that it had from there on are missing, ` +
        'so reset the consumer groups that had read further.' +
        (open.length > 0
          ? ` ${open.length} transaction(s) lost their markers, and were aborted although possibly committed: ` +
            `${ranges.join(', ')}.`
          : ''),
      { abortedProducerIds: open.map(({ producerId }) => producerId) },
    );
  }

  private imageOf({ topicId, partitionIndex }: Partition): PartitionImage {
    return this.host.node.image.topicsById.get(topicId)!.partitions[partitionIndex]!;
  }

  private reportWait(remote: RemoteLog, wait: Wait, condition: string): void {
    wait.isReported = true;
    const { findings, nodeId } = this.host.node;
    const sentence = `Node ${nodeId} may have lost the local log of ${remote.name}, and does not serve it until ${condition}.`;
    const finding = { sentence, topic: remote.owner.name, records: { partition: remote.name } };
    findings.raise(`${remote.name} waits`, { cause: 'recordsMissing', ...finding }, 'error');
  }

  private reportLoss(remote: RemoteLog, text: string, details?: LossDetails): void {
    const { losses, node } = this.host;
    losses.reportShortLog(remote.partition!, `Node ${node.nodeId} ${text}`, details);
  }

  private endWait(remote: RemoteLog, partition: Partition): void {
    if (this.waits.get(remote)?.isReported === true)
      this.host.node.findings.clear(`${remote.name} waits`, 'recordsMissing');
    this.waits.delete(remote);
    partition.awaitsTier = false;
  }
}

/** With unclean elections, the user has chosen the elected replica's records, and availability without the store. */
function prefersOwnHistory({ config, replicaCount, log }: Partition): boolean {
  return config.uncleanLeaderElectionEnable && replicaCount > 1 && log!.sizeBytes > 0;
}
