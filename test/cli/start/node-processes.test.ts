import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { ResponseOf } from '../../simulator/messages.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { freePort } from '../../support/free-port.js';
import { waitUntil } from '../../support/progress.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const INTERNAL = ['__consumer_offsets', '__transaction_state'];
const NODE_IDS = [1, 2, 3];
const TIMEOUT_MS = 300_000;

let directory = '';
let controllerPort = 0;
type Node = { readonly program: Odradek; readonly port: number };
const nodes: Map<number, Node> = new Map();
beforeAll(buildProgram);
beforeEach(async () => {
  directory = temporaryDirectory();
  controllerPort = await freePort();
  await start(1);
  await askForCoordinators();
  await start(2);
  await start(3);
});
afterEach(killAll);

/** Starts a node. Node 1 is also the controller. */
async function start(nodeId: number): Promise<void> {
  const isController = nodeId === 1;
  const configs = {
    'node.id': nodeId,
    'process.roles': isController ? 'broker,controller' : 'broker',
    listeners: `PLAINTEXT://127.0.0.1:0${isController ? `,CONTROLLER://127.0.0.1:${controllerPort}` : ''}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
    'offsets.topic.num.partitions': 5,
    'transaction.state.log.num.partitions': 5,
    'odradek.cluster.id': 'growinggrowinggrowingg',
  };
  const overrides = Object.entries(configs).flatMap((entry) => ['--override', entry.join('=')]);
  const program = new Odradek(['start', '--data-dir', join(directory, `${nodeId}`), ...overrides]);
  const [address] = await program.serving();
  nodes.set(nodeId, { program, port: Number(address!.split(':').at(-1)) });
}

async function withClient<T>(nodeId: number, use: (client: TcpClient) => Promise<T>): Promise<T> {
  const client = await TcpClient.open(nodes.get(nodeId)!.port);
  try {
    return await use(client);
  } finally {
    await client.close();
  }
}

type Partition = ResponseOf<'Metadata'>['topics'][number]['partitions'][number];

function partitionsOf(names: readonly string[]): Promise<Partition[]> {
  return withClient(1, async (client) => {
    const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
    const { topics } = await client.request('Metadata', 12, request);
    return topics.flatMap(({ partitions }) => partitions);
  });
}

/** Waits until every partition has `replicaCount` replicas, all of them in the ISR. */
async function untilReplicated(names: readonly string[], replicaCount: number): Promise<void> {
  await vi.waitFor(async () => {
    const partitions = await partitionsOf(names);
    expect(partitions).not.toEqual([]);
    const isBehind = ({ replicaNodes, isrNodes }: Partition): boolean =>
      replicaNodes.length !== replicaCount || isrNodes.length !== replicaCount;
    expect(partitions.filter(isBehind)).toEqual([]);
  }, TIMEOUT_MS);
}

/** Produces a batch and returns its base offset, which for a duplicate is the offset of the original. */
async function produce(index: number, baseSequence: number): Promise<number> {
  const producer = { producerId: 77, producerEpoch: 0, baseSequence };
  const { baseOffset } = await waitUntil(async () => {
    const leader = (await partitionsOf(['t'])).find((it) => it.partitionIndex === index)!.leaderId;
    const request = produceRequest('t', index, batchOf([`${baseSequence}`], producer, Date.now()));
    const { responses } = await withClient(leader, (client) =>
      client.request('Produce', PRODUCE_BY_NAME, request),
    );
    const produced = responses[0]!.partitionResponses[0]!;
    if (produced.errorCode === ErrorCode.NONE) return produced;
    expect(produced.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    return null;
  }, `a leader of partition ${index}`);
  return baseOffset;
}

/** Creates the internal topics while the cluster has only one broker, so that they start with one replica. */
async function askForCoordinators(): Promise<void> {
  await withClient(1, async (client) => {
    for (const keyType of [0, 1]) {
      const request = { keyType, coordinatorKeys: ['x'] };
      const { coordinators } = await client.request('FindCoordinator', 4, request);
      expect(coordinators).toMatchObject([{ errorCode: 0, nodeId: 1 }]);
    }
  });
  await untilReplicated(INTERNAL, 1);
}

async function restartAll(): Promise<void> {
  for (const [nodeId, signal] of [
    [2, 'SIGKILL'],
    [3, 'SIGTERM'],
    [1, 'SIGTERM'],
    [2, 'SIGTERM'],
  ] as const) {
    await nodes.get(nodeId)!.program.stop(signal);
    await start(nodeId);
    await untilReplicated(['t'], 3);
  }
}

/** Waits for three replicas of the internal topics, and then leaves only node 1 with the offsets. */
async function removeAddedReplicas(): Promise<void> {
  await untilReplicated(INTERNAL, 3);
  const partitions = (await partitionsOf(INTERNAL.slice(0, 1))).map(({ partitionIndex }) => {
    return { partitionIndex, replicas: [1] };
  });
  const topics = [{ name: INTERNAL[0]!, partitions }];
  const answer = await withClient(1, (client) =>
    client.requestAny('AlterPartitionReassignments', 0, { topics, timeoutMs: TIMEOUT_MS }),
  );
  expect(answer).toMatchObject({ errorCode: ErrorCode.NONE });
  await untilReplicated(INTERNAL.slice(0, 1), 1);
}

it(
  'internal topics gain replicas as brokers join, and an operator can remove them',
  removeAddedReplicas,
);

it('a producer’s earlier batches are deduplicated after all brokers have restarted', async () => {
  await removeAddedReplicas();
  const assignments = NODE_IDS.map((leader, partitionIndex) => {
    return { partitionIndex, brokerIds: [leader, ...NODE_IDS.filter((id) => id !== leader)] };
  });
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments };
  await withClient(1, (client) =>
    client.request('CreateTopics', 7, { topics: [topic], timeoutMs: TIMEOUT_MS }),
  );
  for (const { partitionIndex } of assignments) {
    for (let i = 0; i < 5; i++) expect(await produce(partitionIndex, i)).toBe(i);
  }
  await restartAll();
  for (const { partitionIndex } of assignments) {
    for (const i of [1, 0, 4, 3, 5]) expect(await produce(partitionIndex, i)).toBe(i);
  }
  // A restarted broker must not restore the replicas that the operator removed.
  const [offsets] = await partitionsOf(INTERNAL.slice(0, 1));
  expect(offsets!.replicaNodes).toEqual([1]);
});
