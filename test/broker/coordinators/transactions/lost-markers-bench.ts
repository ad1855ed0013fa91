/** A cluster with one transactional producer, whose logs a test can cut as a power loss does. */
import { expect } from 'vitest';
import { offsetName } from '../../../../src/broker/log/file-names.ts';
import type { Log } from '../../../../src/broker/log/log.ts';
import { ErrorCode, errorName, isRetriable } from '../../../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../../../src/protocol/records/decode-batch.ts';
import { batchSizeBytes } from '../../../../src/protocol/records/record-batch.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { CONTROLLER_PORT, hostOf, SimCluster } from '../../../simulator/sim-cluster.ts';
import { produceRequest } from '../../../simulator/topics.ts';
import {
  readCommitted,
  type TestProducer,
  transactionalBatch,
} from '../../../simulator/transactions.ts';
import { createSimClusterTopic } from '../../../support/create-topic.ts';

export const STATE = '__transaction_state';
export const OFFSETS = '__consumer_offsets';
const RETRY_MS = 50;
const RETRIES_MAX = 400;
const COMPACTED = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };

/** Node 1 is the only voter. The topics `t`, `other` and the two internal ones have one partition each. */
export type Layout = { readonly coordinatorId: number; readonly replicas: number[] };

export class Bench {
  readonly cluster: SimCluster;
  readonly producer: TestProducer = { transactionalId: 'tx', producerId: -1, producerEpoch: -1 };
  private readonly isVersion2: boolean;
  private readonly coordinatorId: number;
  private readonly sequences: Map<string, number> = new Map();

  constructor(
    version: number,
    { coordinatorId, replicas }: Layout = { coordinatorId: 1, replicas: [1] },
  ) {
    this.isVersion2 = version === 2;
    this.coordinatorId = coordinatorId;
    this.cluster = new SimCluster({
      nodes: Math.max(coordinatorId, ...replicas),
      properties: {
        'controller.quorum.voters': `1@${hostOf(1)}:${CONTROLLER_PORT}`,
        'transaction.max.timeout.ms': '60000',
        'log.cleaner.backoff.ms': '200',
      },
      propertiesOf: (id) =>
        id === 1
          ? {}
          : {
              'process.roles': 'broker',
              listeners: `PLAINTEXT://${hostOf(id)}:9092,NODES://${hostOf(id)}:9094`,
            },
    }).start();
    const configs = { 'min.insync.replicas': '1', 'retention.ms': '-1' };
    for (const [topic, ids] of Object.entries({
      t: replicas,
      other: [1],
      [OFFSETS]: replicas,
      [STATE]: [coordinatorId],
    }))
      createSimClusterTopic(this.cluster, 1, topic, {
        replicas: [ids],
        configs: topic === STATE ? { ...configs, ...COMPACTED } : configs,
      });
    this.cluster.runFor(500);
    this.init();
  }

  get leaderId(): number {
    return this.leaderOf('t');
  }

  get log(): Log {
    return this.cluster.node(this.leaderId).sim.broker.logs.findLog('t', 0)!;
  }

  tryInit(): number {
    const request = { transactionalId: 'tx', transactionTimeoutMs: 60_000 };
    return this.adopt(requestNode(this.cluster, this.coordinatorId, 'InitProducerId', 4, request));
  }

  init(): void {
    this.persist(() => this.tryInit());
  }

  add(topic = 't'): void {
    if (this.isVersion2) return;
    const request = {
      v3AndBelowTransactionalId: 'tx',
      v3AndBelowProducerId: this.producer.producerId,
      v3AndBelowProducerEpoch: this.producer.producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [0] }],
    };
    this.persist(() => {
      const response = requestNode(
        this.cluster,
        this.coordinatorId,
        'AddPartitionsToTxn',
        3,
        request,
      );
      return response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode;
    });
  }

  tryWrite(value: string, topic = 't'): number {
    const sequence = this.sequences.get(topic) ?? 0;
    const batch = transactionalBatch(this.producer, [value], sequence);
    const request = { ...produceRequest(topic, 0, batch), transactionalId: 'tx' };
    const { responses } = requestNode(
      this.cluster,
      this.leaderOf(topic),
      'Produce',
      this.isVersion2 ? 12 : 11,
      request,
    );
    const { errorCode } = responses[0]!.partitionResponses[0]!;
    if (errorCode === ErrorCode.NONE) this.sequences.set(topic, sequence + 1);
    return errorCode;
  }

  write(value: string, topic = 't'): void {
    this.add(topic);
    this.persist(() => this.tryWrite(value, topic));
  }

  tryWriteOffset(committedOffset: number): number {
    const request = {
      ...this.producer,
      groupId: 'g',
      topics: [{ name: 't', partitions: [{ committedOffset }] }],
    };
    const { topics } = requestNode(
      this.cluster,
      this.leaderOf(OFFSETS),
      'TxnOffsetCommit',
      this.isVersion2 ? 5 : 3,
      request,
    );
    return topics[0]!.partitions[0]!.errorCode;
  }

  writeOffset(offset: number): void {
    const request = { ...this.producer, groupId: 'g' };
    if (!this.isVersion2)
      this.persist(
        () =>
          requestNode(this.cluster, this.coordinatorId, 'AddOffsetsToTxn', 3, request).errorCode,
      );
    this.persist(() => this.tryWriteOffset(offset));
  }

  end(committed: boolean): void {
    const request = { ...this.producer, committed };
    this.persist(() =>
      this.adopt(
        requestNode(this.cluster, this.coordinatorId, 'EndTxn', this.isVersion2 ? 5 : 3, request),
      ),
    );
    this.cluster.runFor(300);
  }

  transact(value: string, committed: boolean, topic = 't'): void {
    this.write(value, topic);
    this.end(committed);
  }

  /** Lets the cleaner compact the coordinator's whole log, and returns the number of records that remain. */
  compactState(): number {
    const { broker, disk } = this.cluster.node(this.coordinatorId).sim;
    const log = broker.logs.findLog(STATE, 0)!;
    log.roll(this.cluster.clock.wallMs);
    this.cluster.runUntil(() => log.cleanedEndOffset === log.logEndOffset, 'a compacted log');
    return log.segments.all
      .flatMap(({ file }) => decodeBatches(disk.readFile(file.path) ?? Buffer.alloc(0)))
      .flatMap((batch) => batch.records).length;
  }

  /** Kills a node, and removes this number of batches from the end of each topic's first segment. */
  crash(
    nodeId: number,
    lost: Readonly<Record<string, number>> = {},
    kind: 'process' | 'power' = 'process',
  ): void {
    if (kind === 'power') {
      const { log } = this;
      log.requestFlush();
      this.cluster.runUntil(() => log.flushedEndOffset === log.logEndOffset, 'a flush');
    }
    this.cluster.kill(nodeId, kind);
    const { disk } = this.cluster.node(nodeId).sim;
    for (const [topic, count] of Object.entries(lost)) {
      const path = `/data/${topic}-0/${offsetName(0)}.log`;
      const bytes = disk.readFile(path)!;
      const starts: number[] = [];
      for (let at = 0; at < bytes.length; at += batchSizeBytes(bytes, at)) starts.push(at);
      const file = disk.open(path, false);
      disk.truncate(file, starts.at(-count)!);
      disk.close(file);
    }
  }

  start(...nodeIds: number[]): void {
    for (const nodeId of nodeIds) this.cluster.restart(nodeId);
    this.cluster.start().runUntil(() => this.leads(), 'a leader');
  }

  bounce(nodeId: number, lost: Readonly<Record<string, number>> = {}): void {
    this.crash(nodeId, lost);
    this.start(nodeId);
  }

  /** Waits until no transaction is open, and returns what a `read_committed` consumer gets. */
  read(): string[] {
    this.cluster.runUntil(
      () => this.leads() && this.log.lastStableOffset === this.log.logEndOffset,
      'a stable log',
    );
    const { sim } = this.cluster.node(this.leaderId);
    return readCommitted(sim, sim.connect(), 't', 0);
  }

  readOffset(): number {
    const request = {
      groupId: 'g',
      topics: [{ name: 't', partitionIndexes: [0] }],
      requireStable: true,
    };
    const fetch = () =>
      requestNode(this.cluster, this.leaderOf(OFFSETS), 'OffsetFetch', 7, request);
    this.persist(() => fetch().errorCode || fetch().topics[0]!.partitions[0]!.errorCode);
    return fetch().topics[0]!.partitions[0]!.committedOffset;
  }

  doubts(): string[] {
    return this.cluster.nodes
      .flatMap(({ sim }) => [...sim.broker.findings.values()])
      .filter(({ cause }) => cause === 'transactionInDoubt')
      .map(({ sentence }) => sentence);
  }

  private leads(): boolean {
    return this.cluster.nodes.some(
      ({ nodeId, isUp, sim }) =>
        isUp && nodeId === this.leaderId && sim.broker.partitions.find('t', 0)?.leaderId === nodeId,
    );
  }

  private leaderOf(topic: string): number {
    return this.cluster.node(1).sim.broker.partitions.find(topic, 0)!.leaderId;
  }

  private adopt({
    errorCode,
    producerId,
    producerEpoch,
  }: {
    errorCode: number;
    producerId: number;
    producerEpoch: number;
  }): number {
    if (errorCode !== ErrorCode.NONE || producerId < 0) return errorCode;
    Object.assign(this.producer, { producerId, producerEpoch });
    this.sequences.clear();
    return errorCode;
  }

  private persist(attempt: () => number): void {
    let errorCode = attempt();
    for (let left = RETRIES_MAX; left > 0 && isRetriable(errorCode); left--) {
      this.cluster.runFor(RETRY_MS);
      errorCode = attempt();
    }
    expect(errorName(errorCode)).toBe('NONE');
  }
}
