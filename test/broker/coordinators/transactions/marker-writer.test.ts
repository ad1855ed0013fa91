/** Tests when an appended marker is reported as written, and when the sender must retry. */
import { describe, expect, it } from 'vitest';
import {
  MarkerWriter,
  type PendingWriteTxnMarkers,
} from '../../../../src/broker/coordinators/transactions/marker-writer.ts';
import type { NodeView } from '../../../../src/broker/node/node-view.ts';
import type { ResponseQueue } from '../../../../src/broker/node/response-queue.ts';
import type { Partition } from '../../../../src/broker/replication/partition.ts';
import type { PartitionTable } from '../../../../src/broker/replication/partition-table.ts';
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import { FakePartition } from '../shards/fake-partition.ts';

const THIS_BROKER = 1;
const REQUEST_TIMEOUT_MS = 30_000;

class Bench {
  nowMs = 1000;
  readonly told: string[] = [];
  readonly fake: FakePartition = new FakePartition('t', 0);
  readonly writer: MarkerWriter;

  constructor() {
    const { fake } = this;
    const bench = this;
    const node = {
      get nowMs() {
        return bench.nowMs;
      },
      wallMs: 0,
      config: { int: () => REQUEST_TIMEOUT_MS },
    };
    const partitions = {
      find: () => fake.partition,
      checkLeader: ({ leaderId }: Partition) =>
        leaderId === THIS_BROKER ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER,
      appendAsCoordinator: (_: Partition, batch: Buffer) => fake.append(batch),
    };
    const answers = {
      put: (ticket: number, response: object) => {
        const { markers } = response as PendingWriteTxnMarkers['response'];
        const { errorCode } = markers[0]!.topics[0]!.partitions[0]!;
        this.told.push(`${ticket} ${errorName(errorCode)}`);
      },
    };
    this.writer = new MarkerWriter(
      node as unknown as NodeView,
      partitions as unknown as PartitionTable,
      { appendMarker: () => ErrorCode.NONE },
      answers as unknown as ResponseQueue,
      () => false,
    );
  }

  /** Submits a WriteTxnMarkers request for one partition. The outcome is added to `told`. */
  write(ticket: number): void {
    const answers: { partitionIndex: number; errorCode: number }[] = [];
    const topics = [{ name: 't', partitions: answers }];
    const pending = { ticket, response: { markers: [{ producerId: 7, topics }] }, remaining: 1 };
    const marker = {
      producerId: 7,
      producerEpoch: 0,
      isCommit: true,
      coordinatorEpoch: 3,
      transactionVersion: 0,
    };
    this.writer.write('t', [0], marker, { kind: 'request', pending, answers });
    this.writer.advance();
  }

  moveLeadership(leaderId: number, leaderEpoch: number): void {
    Object.assign(this.fake.partition, { leaderId, leaderEpoch });
  }
}

describe('an appended marker', () => {
  it('an appended marker succeeds when it is committed', () => {
    const bench = new Bench();
    bench.write(1);
    bench.writer.advance();
    expect(bench.told).toEqual([]);
    bench.fake.commit();
    bench.writer.advance();
    expect(bench.told).toEqual(['1 NONE']);
  });

  it('an appended marker fails when another leader has committed a different record at its offset', () => {
    const bench = new Bench();
    bench.write(1);
    bench.moveLeadership(2, 1);
    bench.fake.commit();
    bench.writer.advance();
    expect(bench.told).toEqual(['1 NOT_LEADER_OR_FOLLOWER']);
  });

  it('an appended marker must be retried when leadership was lost and regained meanwhile', () => {
    const bench = new Bench();
    bench.write(1);
    bench.moveLeadership(THIS_BROKER, 2);
    bench.fake.commit();
    bench.writer.advance();
    expect(bench.told).toEqual(['1 NOT_LEADER_OR_FOLLOWER']);
  });

  it('an appended marker times out when the followers do not replicate it', () => {
    const bench = new Bench();
    bench.write(1);
    expect(bench.writer.nextDeadlineMs(bench.nowMs)).toBe(1000 + REQUEST_TIMEOUT_MS);
    bench.nowMs += REQUEST_TIMEOUT_MS - 1;
    bench.writer.advance();
    expect(bench.told).toEqual([]);
    bench.nowMs++;
    bench.writer.advance();
    expect(bench.told).toEqual(['1 REQUEST_TIMED_OUT']);
    expect(bench.writer.nextDeadlineMs(bench.nowMs)).toBe(Infinity);
  });
});

describe('a marker', () => {
  it('a marker is not appended while the ISR is below min.insync.replicas', () => {
    const bench = new Bench();
    bench.fake.isUnderMinIsr = true;
    bench.write(1);
    expect(bench.told).toEqual(['1 NOT_ENOUGH_REPLICAS']);
    expect(bench.fake.logEndOffset).toBe(0);
    bench.fake.isUnderMinIsr = false;
    bench.write(2);
    bench.fake.commit();
    bench.writer.advance();
    expect(bench.told).toEqual(['1 NOT_ENOUGH_REPLICAS', '2 NONE']);
  });
});
