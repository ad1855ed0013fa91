/** A simulated cluster with one partition, for the tests of elections after a loss. */

import { expect } from 'vitest';
import { SUPPORTED_FEATURES } from '../../../src/broker/core/metadata/features.ts';
import type { PartitionImage } from '../../../src/broker/core/metadata/image.ts';
import { offlineReason } from '../../../src/broker/core/why/partition-reasons.ts';
import { topicFacts } from '../../../src/broker/server/diagnostics/partition-facts.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';

export const VALUES: string[] = ['a', 'b', 'c'];
export const SEGMENT = '/data/t-0/00000000000000000000.log';
const PRODUCE_OF_3_6 = 9;
const UNCLEAN_ELECTION = 1;

export function clusterWithRecords(
  replicas: number[] = [1, 2, 3],
  configs: object = {},
  properties: object = {},
): SimCluster {
  const cluster = new SimCluster({
    properties: {
      'broker.session.timeout.ms': '2000',
      'broker.heartbeat.interval.ms': '500',
      ...POSTPONED_RETENTION,
      ...properties,
    },
  }).start();
  createSimClusterTopic(cluster, 1, 't', {
    replicas: [replicas],
    configs: { 'min.insync.replicas': '2', ...configs },
  });
  for (const value of VALUES) produce(cluster, 1, value);
  return cluster;
}

export function produce(
  cluster: SimCluster,
  nodeId: number,
  value: string,
  acks: number = -1,
): void {
  const { partitions } = cluster.node(nodeId).sim.broker;
  cluster.runUntil(() => partitions.find('t', 0)?.leaderId === nodeId, 'the leadership');
  const request = produceRequest('t', 0, batchOf([value]), acks);
  const { responses } = requestNode(cluster, nodeId, 'Produce', PRODUCE_OF_3_6, request);
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
}

/** Node 2 runs whenever a test looks at the partition. */
export function partitionOf(cluster: SimCluster): PartitionImage {
  return cluster.node(2).sim.broker.image.topicsByName.get('t')!.partitions[0]!;
}

export function whyOffline(cluster: SimCluster): string | undefined {
  const { partitions } = topicFacts(cluster.node(2).sim.broker, 't', cluster.clock.nowMs);
  return offlineReason(partitions[0]!)?.sentence;
}

/** Waits until the ISR has `isrCount` members, and returns what a consumer reads. */
export function consume(cluster: SimCluster, isrCount = 3): ReturnType<typeof valuesOf> {
  cluster.runUntil(() => {
    const { leader, isr } = partitionOf(cluster);
    if (leader < 0 || isr.length < isrCount) return false;
    const { leaderId, log } = cluster.node(leader).sim.broker.partitions.find('t', 0)!;
    return leaderId === leader && log!.highWatermark === log!.logEndOffset;
  }, 'a leader and its ISR');
  const { leader } = partitionOf(cluster);
  const response = requestNode(cluster, leader, 'Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 0));
  return valuesOf(response.responses[0]!.partitions[0]!);
}

export function killAll(cluster: SimCluster, kind: 'process' | 'power' = 'process'): void {
  for (const { nodeId, isUp } of cluster.nodes) if (isUp) cluster.kill(nodeId, kind);
}

export function start(cluster: SimCluster, ...nodeIds: number[]): void {
  for (const nodeId of nodeIds) cluster.restart(nodeId);
  cluster.start();
}

/** Starts a broker that, like Apache Kafka, neither announces nor sends log end reports. */
export function startWithoutReports(cluster: SimCluster, nodeId: number): void {
  cluster.restart(nodeId);
  const { channel } = cluster.node(nodeId).sim.broker;
  const send = channel.send.bind(channel);
  channel.send = (ticket, api, request, timeoutMs) =>
    send(ticket, api, { ...request, features: SUPPORTED_FEATURES, logEnds: [] }, timeoutMs);
  cluster.start();
}

export function keepRecords(cluster: SimCluster, nodeId: number, count: number): void {
  const { disk } = cluster.node(nodeId).sim;
  const kept = disk.readFile(SEGMENT)!.subarray(0, count * batchOf(['a']).length);
  disk.writeFileAtomic(SEGMENT, kept, true);
}

export function electUncleanly(cluster: SimCluster): void {
  const { replicaElectionResults } = requestNode(cluster, 2, 'ElectLeaders', 2, {
    electionType: UNCLEAN_ELECTION,
    topicPartitions: [{ topic: 't', partitions: [0] }],
    timeoutMs: 5000,
  });
  expect(replicaElectionResults[0]!.partitionResult[0]!.errorCode).toBe(ErrorCode.NONE);
}

export function awaitWarning(cluster: SimCluster, text: string): void {
  const { sim } = cluster.node(1);
  cluster.runUntil(() => sim.linesWith(text).some(({ level }) => level === 'warn'), text);
}

export function findingsOf(cluster: SimCluster, nodeId: number, wanted: string): string[] {
  const findings = [...cluster.node(nodeId).sim.broker.findings.values()];
  return findings.filter(({ cause }) => cause === wanted).map(({ sentence }) => sentence);
}
