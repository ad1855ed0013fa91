/**
 * The committed records of one partition, across leaders and restarts. A new leader's high watermark may be lower than
 * its predecessor's, but its log must have every record below that one. Only a fault that leaves no disk with all of
 * them shortens what is committed.
 */
import type { Log } from '../../../src/broker/log/log.ts';
import type { DecodedBatch } from '../../../src/protocol/records/decode-batch.ts';

/** The batches of one partition on each node's disk. */
export type Copies = readonly (readonly DecodedBatch[])[];

export class CommittedLog {
  /** The leader epoch of each committed offset. Together they identify a record. */
  private readonly epochs: number[] = [];
  private leaderEpoch = -1;
  private isTiered = false;

  checkLeader(nodeId: number, leaderEpoch: number, log: Log): void {
    if (leaderEpoch < this.leaderEpoch) return;
    const { epochs } = this;
    const last = epochs.length - 1;
    if (last >= 0 && (log.logEndOffset <= last || log.epochForOffset(last) !== epochs[last])) {
      throw new Error(
        `${log.directory}: ${nodeId} leads in epoch ${leaderEpoch} without the committed offset ${last} ` +
          `of epoch ${epochs[last]}; its log ends at ${log.logEndOffset}`,
      );
    }
    this.leaderEpoch = leaderEpoch;
    this.isTiered = log.config.remoteStorageEnable;
    while (epochs.length < log.highWatermark) epochs.push(log.epochForOffset(epochs.length));
  }

  /** Returns the offset up to which the best copy is complete after a fault, or null if it has lost nothing. */
  onFault(before: Copies, after: Copies): number | null {
    const isCommitted = (batch: DecodedBatch): boolean =>
      this.epochs[batch.baseOffset] === batch.partitionLeaderEpoch;
    const committedIn = (batches: readonly DecodedBatch[]): number[] =>
      batches.filter(isCommitted).map((it) => it.baseOffset);
    // The tier holds what any replica has deleted locally.
    const start = this.isTiered ? Math.max(...before.map((it) => it[0]?.baseOffset ?? 0)) : 0;
    const needed = committedIn(before.flat()).sort((a, b) => a - b);
    const ends = after.map((copy) => {
      const held = new Set(committedIn(copy));
      return needed.find((it) => it >= start && !held.has(it)) ?? Infinity;
    });
    const firstLost = Math.max(...ends);
    if (firstLost === Infinity) return null;
    // An older gap may precede the first lost record, so the copy ends after its last kept one.
    const kept = before.flat().filter((it) => isCommitted(it) && it.baseOffset < firstLost);
    const end = Math.max(start, ...kept.map((it) => it.lastOffset + 1));
    this.epochs.length = end;
    return end;
  }
}
