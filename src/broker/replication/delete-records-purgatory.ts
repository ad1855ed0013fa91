/**
 * The purgatory of DeleteRecords requests (DelayedDeleteRecords). A request waits until every live replica has advanced
 * its log start offset, so that the records stay deleted after a leader change. Such requests are rare and followers
 * report their start offsets in every fetch, so each tick checks all of them.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type {
  DeleteRecordsResponse,
  DeleteRecordsResponseDeleteRecordsPartitionResult,
} from '../../protocol/generated/delete-records.ts';
import type { NodeView } from '../node/node-view.ts';
import type { ResponseQueue } from '../node/response-queue.ts';
import type { NotePlace } from '../node/ticket-place.ts';
import type { Partition } from './partition.ts';
import type { PartitionTable } from './partition-table.ts';
import type { Replication } from './replication.ts';

export type DeleteWait = {
  readonly partition: Partition;
  /** The log start offset that every live replica must reach. */
  readonly requiredOffset: number;
  readonly result: DeleteRecordsResponseDeleteRecordsPartitionResult;
};

type ParkedDelete = {
  readonly ticket: number;
  readonly response: DeleteRecordsResponse;
  waits: readonly DeleteWait[];
  readonly deadlineMs: number;
};

export const NO_LOW_WATERMARK = -1;

export class DeleteRecordsPurgatory {
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly replication: Replication;
  private readonly responses: ResponseQueue;
  private readonly parked: Map<number, ParkedDelete>;

  constructor(
    node: NodeView,
    partitions: PartitionTable,
    replication: Replication,
    responses: ResponseQueue,
  ) {
    this.node = node;
    this.partitions = partitions;
    this.replication = replication;
    this.responses = responses;
    this.parked = new Map();
  }

  park(
    ticket: number,
    response: DeleteRecordsResponse,
    waits: readonly DeleteWait[],
    deadlineMs: number,
  ): void {
    this.parked.set(ticket, { ticket, response, waits, deadlineMs });
  }

  /** Drops a request whose connection has closed. */
  forget(ticket: number): void {
    this.parked.delete(ticket);
  }

  get count(): number {
    return this.parked.size;
  }

  notePlaces(note: NotePlace): void {
    for (const { ticket, waits, deadlineMs } of this.parked.values()) {
      const partitions = waits.map(({ partition: { topic, partitionIndex }, requiredOffset }) => {
        return { topic, partition: partitionIndex, requiredOffset };
      });
      note(ticket, { kind: 'parkedDeleteRecords', deadlineMs, partitions });
    }
  }

  nextDeadlineMs(): number {
    let nextMs = Infinity;
    for (const { deadlineMs } of this.parked.values()) nextMs = Math.min(nextMs, deadlineMs);
    return nextMs;
  }

  advance(): void {
    const { nowMs, isStopping } = this.node;
    for (const parked of this.parked.values()) {
      const isOver = nowMs >= parked.deadlineMs || isStopping;
      parked.waits = parked.waits.filter((wait) => !this.settles(wait, isOver));
      if (parked.waits.length > 0) continue;
      this.parked.delete(parked.ticket);
      this.responses.put(parked.ticket, parked.response);
    }
  }

  /**
   * Updates a partition's `result`, and returns whether it is final: the low watermark has reached the required offset,
   * an error occurred, or the request timed out (`isOver`).
   */
  settles({ partition, requiredOffset, result }: DeleteWait, isOver: boolean): boolean {
    const { log, isDeleted } = partition;
    const errorCode = isDeleted
      ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      : this.partitions.checkLeader(partition);
    if (errorCode !== ErrorCode.NONE || log === null) {
      result.errorCode = errorCode;
      result.lowWatermark = NO_LOW_WATERMARK;
      return true;
    }
    result.lowWatermark = this.replication.lowWatermarkOf(partition, log);
    if (result.lowWatermark >= requiredOffset) return true;
    if (isOver) result.errorCode = ErrorCode.REQUEST_TIMED_OUT;
    return isOver;
  }
}
