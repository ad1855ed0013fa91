/** A simulated cluster with one partition, `t-0`, whose files a test damages, and a consumer that checks what it gets. */
import { expect } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import type { Disk } from '../../../../src/broker/log/disk.ts';
import type { Log } from '../../../../src/broker/log/log.ts';
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import { buildEndTxnMarkerBatch } from '../../../../src/protocol/records/control-record.ts';
import { baseOffset, lastOffset } from '../../../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../../../src/protocol/records/record-batch-builder.ts';
import { batchPositions, flipBits } from '../../../simulator/file-damage.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { SimCluster } from '../../../simulator/sim-cluster.ts';
import { SimDisk } from '../../../simulator/sim-disk.ts';
import {
  batchesOf,
  FETCH_BY_NAME,
  type FetchedPartition,
  fetchRequest,
} from '../../../simulator/topics.ts';
import { createSimClusterTopic } from '../../../support/create-topic.ts';
import { logFilesIn } from '../replica-cluster.ts';

type Configs = Record<string, string>;
type Produced = { readonly value: string; readonly timestamp: number; isAborted: boolean };

export type Consumed = {
  /** The values by offset. */
  readonly values: Map<number, string>;
  /** The offsets at which the fetch failed with CORRUPT_MESSAGE. */
  readonly failed: number[];
};

export const DIRECTORY = '/data/t-0';
export const SCRUBBING: Configs = { 'odradek.scrub.interval.ms': '1000' };
export const LOGS: string[] = ['closed .log', 'active .log'];
/** The files of a partition's directory that the sweep damages. */
export const FILES: string[] = [
  ...LOGS,
  ...['.index', '.timeindex', '.txnindex', '.snapshot'].flatMap((it) => [
    `closed ${it}`,
    `active ${it}`,
  ]),
  'leader-epoch-checkpoint',
  'partition.metadata',
];
const TRANSIENT: readonly number[] = [
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
];

export class DamageCluster extends SimCluster {
  readonly produced: Map<number, Produced> = new Map();
  private readonly sequences: Map<number, number> = new Map();
  private readonly openRecords: Map<number, Produced[]> = new Map();

  constructor(nodes: number, properties: Configs = {}, configs: Configs = {}, seed = 1) {
    const options = { writeLaterProbability: 0.2, delayMax: 1, losesDirectoryChanges: true };
    const newDisk = (nodeId: number): SimDisk => new SimDisk(new Prng(seed * 10 + nodeId), options);
    super({ seed, nodes, properties, newDisk });
    this.start();
    createSimClusterTopic(this, 1, 't', {
      replicas: [this.nodes.map(({ nodeId }) => nodeId)],
      configs: { 'internal.segment.bytes': '2000', 'index.interval.bytes': '200', ...configs },
    });
    this.awaitInSync();
  }

  get leaderId(): number {
    const { sim } = this.nodes.find(({ isUp }) => isUp)!;
    return sim.broker.partitions.find('t', 0)?.leaderId ?? -1;
  }

  log(nodeId: number): Log {
    return this.node(nodeId).sim.broker.partitions.find('t', 0)!.log!;
  }

  disk(nodeId: number): Disk {
    return this.node(nodeId).sim.disk;
  }

  findings(nodeId: number): string[] {
    return [...this.node(nodeId).sim.broker.findings.values()].map(
      (it) => `${it.cause}: ${it.sentence}`,
    );
  }

  /** Waits until every running node is in the ISR and knows that all records are committed. */
  awaitInSync(): void {
    const up = this.nodes.filter(({ isUp }) => isUp);
    this.runUntil(() => {
      const replicas = up.map(({ sim }) => sim.broker.partitions.find('t', 0));
      const leader = replicas[up.findIndex(({ nodeId }) => nodeId === this.leaderId)];
      return replicas.every(
        (it) =>
          it?.isrCount === up.length &&
          it.leaderEpoch === leader?.leaderEpoch &&
          it.log?.highWatermark === leader.log?.logEndOffset &&
          it.log?.flush.isIdle,
      );
    }, 'a partition that is in sync');
  }

  /** Appends a batch of two records on the leader. With `producerId`, they are part of that producer's transaction. */
  append(producerId = -1, key: string | null = null, isTombstone = false): void {
    const baseSequence = this.sequences.get(producerId) ?? 0;
    const producer = { producerId, producerEpoch: 0, baseSequence, isTransactional: true };
    const builder = new RecordBatchBuilder(producerId < 0 ? {} : producer);
    const { logEndOffset } = this.log(this.leaderId);
    for (const offset of [logEndOffset, logEndOffset + 1]) {
      const value = `value ${offset}`.padEnd(30, '.');
      const record = { value, timestamp: this.timestampOf(offset), isAborted: false };
      builder.append(
        record.timestamp,
        key === null ? null : Buffer.from(key),
        isTombstone ? null : Buffer.from(value),
      );
      this.produced.set(offset, record);
      this.openRecords.set(producerId, [...(this.openRecords.get(producerId) ?? []), record]);
    }
    this.sequences.set(producerId, baseSequence + 2);
    this.write(builder.build());
  }

  end(producerId: number, isCommit: boolean): void {
    for (const record of this.openRecords.get(producerId) ?? []) record.isAborted = !isCommit;
    this.openRecords.delete(producerId);
    const timestamp = this.timestampOf(this.log(this.leaderId).logEndOffset);
    this.write(buildEndTxnMarkerBatch(isCommit, 0, producerId, 0, timestamp));
  }

  /** Appends plain batches and those of two producers whose transactions overlap, and waits for their commit. */
  fill(roundCount: number): void {
    for (let round = 0; round < roundCount; round++) {
      for (const producerId of [7, -1, 8, 7]) this.append(producerId);
      this.end(7, round % 2 === 0);
      this.append(8);
      this.end(8, round % 2 === 1);
    }
    this.awaitInSync();
  }

  /** Flips a bit in the records of the batch that has this offset, and evicts the log from the broker's caches. */
  flipAt(nodeId: number, offset: number, byteInBatch = 70, mask = 1): string {
    const disk = this.disk(nodeId);
    for (const path of logFilesIn(disk, DIRECTORY)) {
      const content = disk.readFile(path)!;
      const at = batchPositions(content).find(
        (it) => baseOffset(content, it) <= offset && offset <= lastOffset(content, it),
      );
      if (at === undefined) continue;
      flipBits(disk, path, at + byteInBatch, mask);
      if (this.node(nodeId).isUp) this.evict(nodeId);
      return path;
    }
    throw new Error(`broker ${nodeId} has no offset ${offset}`);
  }

  evict(nodeId: number): void {
    const log = this.log(nodeId);
    log.tail.clear();
    log.store.coldReads.forget(log);
  }

  fetchFrom(
    nodeId: number,
    fetchOffset: number,
    isolationLevel = 0,
    maxBytes = 400,
  ): FetchedPartition {
    const request = fetchRequest('t', 0, fetchOffset, { isolationLevel, maxBytes });
    return requestNode(this, nodeId, 'Fetch', FETCH_BY_NAME, request).responses[0]!.partitions[0]!;
  }

  /** Reads a replica as a consumer that checks no CRC, retries transient errors, and seeks past other errors. */
  consume(nodeId: number, isCommitted = false, startOffset = 0): Consumed {
    const consumed: Consumed = { values: new Map(), failed: [] };
    let offset = startOffset;
    for (let fetchCount = 0; offset < this.log(nodeId).logEndOffset; fetchCount++) {
      if (fetchCount > 2000) throw new Error(`the consumer is stuck at offset ${offset}`);
      const fetched = this.fetchFrom(nodeId, offset, isCommitted ? 1 : 0);
      const before = offset;
      if (fetched.errorCode === ErrorCode.CORRUPT_MESSAGE) consumed.failed.push(offset++);
      else if (fetched.errorCode === ErrorCode.NONE)
        offset = take(fetched, offset, consumed.values);
      else if (!TRANSIENT.includes(fetched.errorCode))
        throw new Error(`${errorName(fetched.errorCode)} at offset ${offset}`);
      if (offset === before) this.runFor(20);
    }
    return consumed;
  }

  expected(isCommitted = false): Map<number, string> {
    const visible = [...this.produced].filter(([, { isAborted }]) => !isCommitted || !isAborted);
    return new Map(visible.map(([offset, { value }]) => [offset, value]));
  }

  expectComplete(nodeId: number): void {
    for (const isCommitted of [true, false]) {
      expect(this.consume(nodeId, isCommitted)).toEqual({
        values: this.expected(isCommitted),
        failed: [],
      });
    }
  }

  /** Returns the bytes of a replica's segments, which do not depend on where it has rolled them. */
  bytesOf(nodeId: number): string {
    const disk = this.disk(nodeId);
    return Buffer.concat(logFilesIn(disk, DIRECTORY).map((path) => disk.readFile(path)!)).toString(
      'base64',
    );
  }

  /** Waits for a whole pass of the scrubber that begins after this call. */
  scrub(nodeId: number): void {
    const { scrubber } = this.node(nodeId).sim.broker.logs.soundness;
    const wanted = scrubber.progress.passCount + (scrubber.progress.ratio === null ? 1 : 2);
    this.runUntil(() => scrubber.progress.passCount >= wanted, 'the end of a scrub');
  }

  awaitRepairs(nodeId: number): void {
    const isDone = (): boolean =>
      this.log(nodeId).damage.length === 0 &&
      !this.findings(nodeId).join().includes('recordsDamaged');
    this.runUntil(isDone, `the repair of broker ${nodeId}`);
  }

  electPreferred(): void {
    const request = {
      electionType: 0,
      topicPartitions: [{ topic: 't', partitions: [0] }],
      timeoutMs: 5000,
    };
    requestNode(this, 1, 'ElectLeaders', 2, request);
    this.runUntil(() => this.leaderId === 1, 'the preferred leader');
    this.awaitInSync();
  }

  timestampOf(offset: number): number {
    this.firstWallMs ??= this.node(1).sim.broker.wallMs;
    return this.firstWallMs + offset;
  }

  private firstWallMs: number | null = null;

  write(batch: Buffer): void {
    const { partitions, wallMs } = this.node(this.leaderId).sim.broker;
    const { errorCode } = partitions.appendAsCoordinator(partitions.find('t', 0)!, batch, wallMs);
    expect(errorCode).toBe(ErrorCode.NONE);
    this.step();
  }
}

/** Adds the visible records of a response as Apache Kafka's consumer finds them, and returns the next offset. */
export function take(
  fetched: FetchedPartition,
  offset: number,
  values: Map<number, string>,
): number {
  let waiting = fetched.abortedTransactions ?? [];
  const aborting = new Set<number>();
  for (const batch of batchesOf(fetched)) {
    for (const it of waiting) if (it.firstOffset <= batch.lastOffset) aborting.add(it.producerId);
    waiting = waiting.filter(({ firstOffset }) => firstOffset > batch.lastOffset);
    if (batch.isControlBatch) aborting.delete(batch.producerId);
    else if (!batch.isTransactional || !aborting.has(batch.producerId)) {
      for (const record of batch.records)
        if (record.offset >= offset) values.set(record.offset, String(record.value));
    }
    offset = Math.max(offset, batch.lastOffset + 1);
  }
  return offset;
}
