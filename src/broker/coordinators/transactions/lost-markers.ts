/** Appends the markers that replace lost ones, and reports each transaction that may not have kept its outcome. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { TransactionRange } from '../../core/transaction/marker-receipts.ts';
import type { Resolution } from '../../core/transaction/resolve-transaction.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { LossReports } from '../../replication/loss-reports.ts';
import type { Partition } from '../../replication/partition.ts';
import type { TransactionMarker } from '../shards/shard-host.ts';

export type Ending = Exclude<Resolution, 'continue' | 'awaitCommit' | 'awaitAbort'>;
export type AppendMarker = (partition: Partition, marker: TransactionMarker) => ErrorCode;

type Report = {
  readonly partition: Partition;
  readonly markerOffset: number;
  readonly leaderEpoch: number;
  readonly sentence: string;
  readonly abortedProducerIds?: readonly number[];
  /** A proved outcome is only logged. Any other one is a finding. */
  readonly isProved?: true;
};

const CONSEQUENCES: Partial<Record<Ending, string>> = {
  abortInDoubt:
    'Its outcome cannot be proved, so these records were possibly committed. ' +
    'Read them with odradek dump-log, and produce them again if they were',
  commitUnconfirmed:
    'The coordinator has recorded the commit, but no receipt. After a power loss, its last records may be missing',
  commitPartial:
    'Its later records in this partition were lost too, so consumers get only a part of it',
};

export class LostMarkers {
  private readonly node: NodeView;
  private readonly losses: LossReports;
  private readonly append: AppendMarker;
  /** A report waits until its marker is committed, because a deposed leader also lacks the markers that its successor got. */
  private reports: Report[] = [];

  constructor(node: NodeView, losses: LossReports, append: AppendMarker) {
    this.node = node;
    this.losses = losses;
    this.append = append;
  }

  /** Ends the producer's open transaction, unless the partition cannot take a marker yet. */
  replace(
    partition: Partition,
    producerId: number,
    transactionalId: string | null,
    ending: Ending,
  ): void {
    const { topic, partitionIndex, leaderEpoch } = partition;
    const log = partition.log!;
    const entry = log.producers.find(producerId)!;
    const { producerEpoch, currentTxnFirstOffset: firstOffset, lastDataOffset } = entry;
    // The repair of a damaged segment may bring the marker back.
    const awaitsRepair =
      log.hasPeers &&
      log.segments.between(firstOffset, Infinity).some((it) => it.soundness.damage.length > 0);
    if (awaitsRepair && ending in CONSEQUENCES) return;
    const isCommit = ending !== 'abort' && ending !== 'abortInDoubt';
    const markerOffset = log.logEndOffset;
    // Higher epochs would fence the coordinator's later markers.
    const coordinatorEpoch = Math.max(entry.coordinatorEpoch, 0);
    const marker = { producerId, producerEpoch, isCommit, coordinatorEpoch, transactionVersion: 0 };
    if (this.append(partition, marker) !== ErrorCode.NONE) return;
    log.requestFlush();
    if (ending === 'abortInDoubt') entry.abortedEpoch = producerEpoch;
    const transaction =
      `the transaction of producer ${producerId}${transactionalId === null ? '' : ` (${transactionalId})`} ` +
      `at offsets ${firstOffset} to ${lastDataOffset} of ${topic}-${partitionIndex}`;
    const warning =
      `${isCommit ? 'Committing' : 'Aborting'} ${transaction}, which has no marker although its coordinator ` +
      (ending === 'abortInDoubt' ? 'does not have it open.' : 'has recorded this outcome.');
    if (!(ending in CONSEQUENCES)) {
      this.reports.push({
        partition,
        markerOffset,
        leaderEpoch,
        sentence: warning,
        isProved: true,
      });
      return;
    }
    // A crash can prevent the finding, so this line does not wait.
    this.node.logger.warn(warning, { partition: `${topic}-${partitionIndex}`, producerId, ending });
    const sentence =
      `Broker ${this.node.nodeId} has ${isCommit ? 'committed' : 'aborted'} the transaction of producer ${producerId} at ` +
      `offsets ${firstOffset} to ${lastDataOffset} of ${topic}-${partitionIndex}, which had lost its marker or its ` +
      `coordinator's state. ${CONSEQUENCES[ending]}: see "Lost transaction markers" in docs/internals/recovery.md.`;
    const abortedProducerIds = isCommit ? [] : [producerId];
    this.reports.push({ partition, markerOffset, leaderEpoch, sentence, abortedProducerIds });
  }

  /** Reports the open transaction that this marker is about to end. */
  reportUnproved(partition: Partition, { producerId, isCommit }: TransactionMarker): void {
    const { topic, partitionIndex, leaderEpoch } = partition;
    const { producers, logEndOffset: markerOffset } = partition.log!;
    const { currentTxnFirstOffset, lastDataOffset } = producers.find(producerId)!;
    const sentence =
      `Broker ${this.node.nodeId} has ${isCommit ? 'committed' : 'aborted'} the transaction of producer ${producerId} at ` +
      `offsets ${currentTxnFirstOffset} to ${lastDataOffset} of ${topic}-${partitionIndex}, but the marker may belong to an ` +
      'earlier transaction. Its coordinator has lost records, or a clock was wrong. Compare this outcome with the ' +
      `application's: see "Lost transaction markers" in docs/internals/recovery.md.`;
    const abortedProducerIds = isCommit ? [] : [producerId];
    this.reports.push({ partition, markerOffset, leaderEpoch, sentence, abortedProducerIds });
  }

  /** Reports an open transaction that continues, although it may have ended before this broker crashed. */
  reportAmbiguous(partition: Partition, producerId: number, range: TransactionRange): void {
    const sentence =
      `The crash of broker ${this.node.nodeId} may have removed the transaction marker of producer ${producerId} after offsets ` +
      `${range.firstOffset} to ${range.lastOffset} of ${partition.topic}-${partition.partitionIndex}, and its ` +
      "coordinator has too many producers to tell. These records take the outcome of their producer's next marker. " +
      `Compare it with the application's: see "Lost transaction markers" in docs/internals/recovery.md.`;
    this.losses.raise(
      partition,
      `transaction ${range.firstOffset}`,
      'transactionInDoubt',
      sentence,
    );
  }

  /** Raises the reports whose markers are committed, and drops those whose markers were truncated. */
  advance(): void {
    if (this.reports.length === 0) return;
    this.reports = this.reports.filter((report) => {
      const { partition, markerOffset, leaderEpoch, sentence, abortedProducerIds = [] } = report;
      const { log } = partition;
      if (log === null) return false;
      if (log.highWatermark <= markerOffset) return true;
      if (log.epochForOffset(markerOffset) !== leaderEpoch) return false;
      if (report.isProved) this.node.logger.warn(sentence);
      else
        this.losses.raise(partition, `marker ${markerOffset}`, 'transactionInDoubt', sentence, {
          abortedProducerIds,
        });
      return false;
    });
  }
}
