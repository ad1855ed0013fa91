/** A consumer that reads one partition from its start, and shows the judge every record that it gets or misses. */
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { EARLIEST_TIMESTAMP } from '../../../../src/protocol/list-offsets-timestamps.ts';
import type { FetchedPartition } from '../../topics.ts';
import { type Batch, isPartialBatch, readBatches } from '../judge/batches.ts';
import type { Ledger } from '../judge/ledger.ts';
import { Violation } from '../judge/violation.ts';
import type { Agent, Script } from './agent.ts';
import { checkErrorCode, type Leader, listOffset, type Route } from './routing.ts';

export type ConsumerOptions = {
  readonly isReadCommitted: boolean;
  /** The leader may redirect the consumer to a follower in this rack (KIP-392). */
  readonly rackId: string;
  readonly pauseMsMax: number;
  /** If true, the consumer stops after the last record that must survive. */
  readonly stopsAtEnd?: boolean;
};

export function batchesIn(ledger: Ledger, nodeId: number, records: unknown): Batch[] {
  const bytes = Buffer.concat([records ?? []].flat() as Buffer[]);
  const { batches, endPosition } = readBatches(bytes);
  if (isPartialBatch(bytes, endPosition)) return batches;
  throw new Violation(ledger.name, `node ${nodeId} returned a damaged batch`);
}

export class Consumer {
  private readonly agent: Agent;
  private readonly route: Route;
  private readonly options: ConsumerOptions;
  private ledger: Ledger | null = null;
  private position = 0;
  /** The follower to which the leader has redirected the consumer, or -1. */
  private nearId = -1;

  constructor(agent: Agent, route: Route, options: ConsumerOptions) {
    this.agent = agent;
    this.route = route;
    this.options = options;
  }

  *run(): Script {
    const { agent, route, options } = this;
    for (;;) {
      const leader = yield* route.find();
      if (leader.ledger !== this.ledger) this.position = 0;
      this.ledger = leader.ledger;
      if (options.stopsAtEnd === true && this.position >= leader.ledger.toldEndOffset) return;
      const nodeId = this.nearId < 0 ? leader.nodeId : this.nearId;
      const askedAtMs = agent.stage.wallMs;
      const data = yield* this.fetch(leader, nodeId);
      const { judge, isDamaged } = agent.stage;
      const errorCode = data?.errorCode;
      const isExcused =
        (judge.isTierLost && errorCode === ErrorCode.UNKNOWN_SERVER_ERROR) ||
        (isDamaged && errorCode === ErrorCode.CORRUPT_MESSAGE);
      if (!isExcused) checkErrorCode(leader.ledger.name, nodeId, data?.errorCode);
      if (data?.errorCode === ErrorCode.NONE) {
        this.take(leader, nodeId, data);
        yield agent.pause(options.pauseMsMax);
        continue;
      }
      this.nearId = -1;
      // A follower may not have the offset yet, but the leader must.
      if (data?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && nodeId === leader.nodeId)
        yield* this.reset(leader, askedAtMs);
      else yield* route.retry();
    }
  }

  private *fetch(leader: Leader, nodeId: number): Script<FetchedPartition | undefined> {
    const { agent, options } = this;
    const partition = {
      partition: this.route.index,
      currentLeaderEpoch: leader.leaderEpoch,
      fetchOffset: this.position,
      partitionMaxBytes: agent.stage.usually(100_000, [1, 300], 0.1),
    };
    const response = yield* agent.ask(nodeId, 'Fetch', 16, {
      maxWaitMs: 1000,
      minBytes: 1,
      sessionEpoch: -1,
      isolationLevel: options.isReadCommitted ? 1 : 0,
      rackId: options.rackId,
      topics: [{ topicId: leader.topicId, partitions: [partition] }],
    });
    return response?.responses[0]?.partitions[0];
  }

  private take({ ledger, nodeId: leaderId }: Leader, nodeId: number, data: FetchedPartition): void {
    const { judge, reached } = this.agent.stage;
    const starts = (data.abortedTransactions ?? []).toSorted(
      (a, b) => a.firstOffset - b.firstOffset,
    );
    const aborted = new Set<number>();
    if (data.preferredReadReplica >= 0) this.nearId = data.preferredReadReplica;
    for (const batch of batchesIn(ledger, nodeId, data.records)) {
      while (starts.length > 0 && starts[0]!.firstOffset <= batch.lastOffset)
        aborted.add(starts.shift()!.producerId);
      if (batch.marker === 'abort') aborted.delete(batch.producerId);
      const seenAs = batch.isTransactional && aborted.has(batch.producerId) ? 'hidden' : 'visible';
      for (const record of batch.records.filter(({ offset }) => offset >= this.position)) {
        ledger.onSkipped(this.position, record.offset, nodeId);
        this.position = record.offset + 1;
        const { transaction } = ledger.onRead(record);
        if (transaction === null || !this.options.isReadCommitted) continue;
        const what = `${record.id} at ${ledger.name}@${record.offset} on node ${nodeId}`;
        judge.transactions.onSeen(transaction, seenAs, what, ledger.name);
        if (seenAs === 'hidden') reached.add('a consumer drops an aborted record');
      }
      ledger.onSkipped(this.position, batch.lastOffset + 1, nodeId);
      this.position = Math.max(this.position, batch.lastOffset + 1);
      this.agent.successes++;
      if (nodeId !== leaderId) reached.add('a consumer reads from a follower');
    }
  }

  /** Moves to the start of the log, as with `auto.offset.reset=earliest`. */
  private *reset({ ledger, nodeId }: Leader, askedAtMs: number): Script {
    const { agent, route, position } = this;
    ledger.onOutOfRange(position, nodeId, askedAtMs);
    const offset = yield* listOffset(agent, route, EARLIEST_TIMESTAMP);
    if (offset !== null) {
      ledger.onSkipped(position, offset, nodeId);
      this.position = offset;
      agent.stage.reached.add(
        offset > position
          ? 'a consumer falls behind the log start'
          : 'a consumer is beyond the log end',
      );
    }
    yield* route.retry();
  }
}
