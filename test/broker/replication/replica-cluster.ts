/** A simulated cluster with one partition, `t-0`, for tests of what its replicas keep and delete. */
import { expect } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import type { Partition } from '../../../src/broker/replication/partition.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import {
  batchOf,
  PRODUCE_BY_NAME,
  produceRequest,
  type TestRecord,
} from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

type Configs = Record<string, string>;

/** Returns the segment files, or the files of truncated records, that are directly in a directory. */
export function logFilesIn(disk: Disk, directory: string): string[] {
  const paths = disk.list(directory).map(({ name }) => `${directory}/${name}`);
  return paths.filter((path) => path.endsWith('.log')).sort();
}

export function valuesIn(disk: Disk, directory: string): string[] {
  return logFilesIn(disk, directory)
    .flatMap((path) => decodeBatches(disk.readFile(path)!))
    .flatMap(({ records }) => records.map(({ value }) => String(value)));
}

export class ReplicaCluster extends SimCluster {
  constructor(replicas: number[], configs: Configs = {}, properties: Configs = {}) {
    const options = { writeLaterProbability: 0.2, delayMax: 3 };
    super({ properties, newDisk: (nodeId) => new SimDisk(new Prng(nodeId), options) });
    this.start();
    createSimClusterTopic(this, 1, 't', { replicas: [replicas], configs });
    this.runUntil(() => replicas.every((id) => this.replica(id) !== undefined), 'the partition');
  }

  replica(nodeId: number): Partition | undefined {
    return this.node(nodeId).sim.broker.partitions.find('t', 0);
  }

  log(nodeId: number): Log {
    return this.replica(nodeId)!.log!;
  }

  /** Produces one batch for each record. */
  write(nodeId: number, records: Iterable<TestRecord | string>, acks = -1): void {
    for (const record of records) {
      const request = produceRequest('t', 0, batchOf([record]), acks);
      const { responses } = requestNode(this, nodeId, 'Produce', PRODUCE_BY_NAME, request);
      expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
    }
  }

  stored(nodeId: number): string {
    return valuesIn(this.node(nodeId).sim.disk, '/data/t-0').join('');
  }

  setAside(nodeId: number): string {
    return valuesIn(this.node(nodeId).sim.disk, '/data').join('');
  }

  /** Sets a node's wall clock ahead until its next restart. */
  setClockAhead(nodeId: number, days: number): void {
    const { broker } = this.node(nodeId).sim;
    const tick = broker.tick.bind(broker);
    broker.tick = (nowMs, wallMs) => tick(nowMs, wallMs + days * 24 * 3600 * 1000);
  }
}
