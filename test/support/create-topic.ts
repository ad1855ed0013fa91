/** Creates a topic for a test: on a simulated broker, in a simulated cluster, or over TCP. */
import type { PartialRequest, ResponseOf } from '../simulator/messages.ts';
import { requestNode } from '../simulator/request-node.ts';
import type { SimBroker } from '../simulator/sim-broker.ts';
import type { SimCluster } from '../simulator/sim-cluster.ts';
import type { SimConnection } from '../simulator/sim-net.ts';
import type { TcpClient } from './tcp-client.ts';

type Configs = Readonly<Record<string, string>>;

/** The default is one partition with one replica. */
export type TopicOptions = {
  readonly numPartitions?: number;
  readonly replicationFactor?: number;
  /** The broker ids of each partition. They replace `numPartitions` and `replicationFactor`. */
  readonly replicas?: readonly (readonly number[])[];
  readonly configs?: Configs;
};

const VERSION = 7;
const SIM_TIMEOUT_MS = 10_000;
const TCP_TIMEOUT_MS = 60_000;

/** Returns the request, for a test that sends it itself. */
export function createTopicRequest(
  name: string,
  { numPartitions = 1, replicationFactor = 1, replicas, configs = {} }: TopicOptions = {},
  timeoutMs: number = SIM_TIMEOUT_MS,
): PartialRequest<'CreateTopics'> {
  const assignments = replicas?.map((ids, partitionIndex) => ({
    partitionIndex,
    brokerIds: [...ids],
  }));
  const layout = assignments
    ? { numPartitions: -1, replicationFactor: -1, assignments }
    : { numPartitions, replicationFactor };
  const entries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
  return { topics: [{ name, ...layout, configs: entries }], timeoutMs };
}

function topicIdOf({ topics }: ResponseOf<'CreateTopics'>): string {
  const { name, errorCode, errorMessage, topicId } = topics[0]!;
  if (errorCode !== 0) throw new Error(`CreateTopics ${name}: ${errorCode} ${errorMessage}`);
  return topicId;
}

/** Ticks the broker until it responds. Returns the topic id, and throws on an error code. */
export function createSimTopic(
  sim: SimBroker,
  connection: SimConnection,
  name: string,
  numPartitions = 1,
  configs: Configs = {},
): string {
  const request = createTopicRequest(name, { numPartitions, configs });
  return topicIdOf(sim.request(connection, 'CreateTopics', VERSION, request));
}

/** Runs the cluster until the node responds. Returns the topic id, and throws on an error code. */
export function createSimClusterTopic(
  cluster: SimCluster,
  nodeId: number,
  name: string,
  options: TopicOptions = {},
): string {
  const request = createTopicRequest(name, options);
  return topicIdOf(requestNode(cluster, nodeId, 'CreateTopics', VERSION, request));
}

function requestOverTcp(
  client: TcpClient,
  name: string,
  options: TopicOptions,
): Promise<ResponseOf<'CreateTopics'>> {
  return client.request('CreateTopics', VERSION, createTopicRequest(name, options, TCP_TIMEOUT_MS));
}

/** Resolves to the topic id, and rejects on an error code. */
export async function createTopicOverTcp(
  client: TcpClient,
  name: string,
  options: TopicOptions = {},
): Promise<string> {
  return topicIdOf(await requestOverTcp(client, name, options));
}

/** Resolves to the error code, for a test of who may create a topic. */
export async function tryCreateTopicOverTcp(client: TcpClient, name: string): Promise<number> {
  return (await requestOverTcp(client, name, {})).topics[0]!.errorCode;
}
