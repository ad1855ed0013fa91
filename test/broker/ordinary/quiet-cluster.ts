/** A simulated cluster without faults, and the evidence that a defence has fired in it. */
import { expect } from 'vitest';
import type { Broker } from '../../../src/broker/broker.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

/** Apache Kafka also warns while another node is down. */
const ABSENT_PEER =
  /^cannot connect to another node|^cannot replicate from the leader|^heartbeat to the controller failed/;

/** Returns all warnings, errors and findings, and the files that were set aside. */
export function alarmsOf({ nodes }: SimCluster): string[] {
  return nodes.flatMap(({ sim: { lines, broker, disk } }) => [
    ...lines
      .filter(({ level, message }) => level !== 'info' && !ABSENT_PEER.test(message))
      .map(({ message }) => message),
    ...[...broker.findings.values()].map(({ sentence }) => sentence),
    ...broker.config.logDirs
      .flatMap((it) => disk.list(it).map(({ name }) => name))
      .filter((name) => /\.log$|-stray$/.test(name)),
  ]);
}

export function reassign(cluster: SimCluster, replicas: number[]): void {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
  const { responses } = requestNode(cluster, 1, 'AlterPartitionReassignments', 0, {
    topics,
    timeoutMs: 5000,
  });
  expect(responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode.NONE);
}

/** Its methods act on the partition `t-0`, and retry no request. */
export class QuietCluster extends SimCluster {
  broker(nodeId: number): Broker {
    return this.node(nodeId).sim.broker;
  }

  log(nodeId: number): Log {
    return this.broker(nodeId).partitions.find('t', 0)!.log!;
  }

  create(replicas: number[], configs: Record<string, string> = {}): this {
    createSimClusterTopic(this.start(), 1, 't', { replicas: [replicas], configs });
    this.settle();
    return this;
  }

  /** Waits until all running nodes see the same leader, and each running replica in the ISR. Returns the leader's id. */
  settle(): number {
    const ids = this.nodes.filter(({ isUp }) => isUp).map(({ nodeId }) => nodeId);
    const leaderAt = (nodeId: number): number => {
      const { image, isReady } = this.broker(nodeId);
      const partition = image.topicsByName.get('t')?.partitions[0];
      const isInSync = partition?.replicas.every(
        (it) => ids.includes(it) === partition.isr.includes(it),
      );
      return isReady && isInSync ? partition!.leader : -1;
    };
    this.runUntil(
      () => ids.every((it) => leaderAt(it) >= 0 && leaderAt(it) === leaderAt(ids[0]!)),
      'a leader and its ISR',
    );
    return leaderAt(ids[0]!);
  }

  /** Restarts each node gracefully, and waits until it has caught up. */
  roll(): void {
    for (const { nodeId } of this.nodes) {
      this.stopCleanly(nodeId);
      this.restart(nodeId);
      this.settle();
    }
  }

  produce(batch: Buffer, leaderId: number = this.settle()): void {
    const { responses } = requestNode(
      this,
      leaderId,
      'Produce',
      PRODUCE_BY_NAME,
      produceRequest('t', 0, batch),
    );
    expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
  }

  /** Produces one batch for each character, all with the same key. */
  write(values: string): void {
    for (const value of values) this.produce(batchOf([{ key: 'k', value }], {}, this.clock.wallMs));
  }

  /** Returns the values of one fetch, which must carry the high watermark. */
  read(offset = 0): string {
    const leaderId = this.settle();
    const log = this.log(leaderId);
    this.runUntil(() => log.highWatermark === log.logEndOffset, 'the high watermark');
    const request = fetchRequest('t', 0, offset, { maxWaitMs: 500 });
    const partition = requestNode(this, leaderId, 'Fetch', FETCH_BY_NAME, request).responses[0]!
      .partitions[0]!;
    expect(partition).toMatchObject({ errorCode: ErrorCode.NONE, highWatermark: log.logEndOffset });
    return valuesOf(partition).join('');
  }
}
