/** Reads and creates the topics of a stack's clusters. The nodes run in this process, so that needs no credentials. */
import { basename } from 'node:path';
import { configsOf, type MetadataImageView } from '../../broker/core/metadata/image.ts';
import type { BrokerProcess } from '../../broker/runtime/broker-process.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import type { LocalCluster } from '../../start/local-cluster.ts';
import { createTopicsInProcess } from '../../testing/topics/create-in-process.ts';
import { SEED_TIMEOUT_MS } from '../../testing/wait.ts';
import type { KafkaAccess } from '../shell/machine.ts';

export type StackTopic = {
  /** The `clusterKey` of the topic's cluster. */
  readonly cluster: string;
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** The configs that are set on the topic itself. */
  readonly config: Readonly<Record<string, string>>;
};

/**
 * Returns the name of a cluster's data directory. The cluster id would not do, because an image may give all the same one.
 * A cluster that keeps its data in memory has no such name, and is known by its addresses.
 */
export function clusterKey({ launch }: KafkaAccess): string {
  const { dataDirs, brokers } = launch.nodes.addresses;
  return dataDirs === null ? brokers[0]!.bootstrapServers : basename(dataDirs[0]!);
}

/** Returns null if the cluster has no such topic. */
export function findTopic(kafka: KafkaAccess, name: string): StackTopic | null {
  const image = newestImage(kafka);
  const partitions = image.topicsByName.get(name)?.partitions;
  if (partitions === undefined) return null;
  const { replicas, removingReplicas } = partitions[0]!;
  return {
    cluster: clusterKey(kafka),
    name,
    partitions: partitions.length,
    replicationFactor: replicas.length - removingReplicas.length,
    config: Object.fromEntries(configsOf(image, ConfigResourceType.TOPIC, name)),
  };
}

/** Resolves when all brokers know the topic, and to false if a client has created it first. */
export async function createTopic(kafka: KafkaAccess, topic: StackTopic): Promise<boolean> {
  const processes = processesOf(kafka);
  const own = processes.find(({ config }) => config.nodeId === kafka.nodeId)!;
  const created = new Set<string>();
  await createTopicsInProcess(own, { [topic.name]: topic }, created);
  for (const it of processes)
    await it.until(() => it.broker?.image.topicsByName.has(topic.name) ?? true, SEED_TIMEOUT_MS);
  return created.size > 0;
}

/** The controller confirms a change before all brokers know it. */
function newestImage(kafka: KafkaAccess): MetadataImageView {
  return processesOf(kafka)
    .flatMap(({ broker }) => broker?.image ?? [])
    .reduce((a, b) => (b.metadataOffset > a.metadataOffset ? b : a));
}

function processesOf({ launch: { nodes } }: KafkaAccess): BrokerProcess[] {
  if (nodes.process !== undefined) return [nodes.process];
  const cluster = nodes as LocalCluster;
  return cluster.brokers.flatMap(({ nodeId }) => cluster.processOf(nodeId) ?? []);
}
