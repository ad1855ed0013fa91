/** Clients that move replicas between brokers and log directories, and that change the voters. */
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { CLUSTER_ID, voterOf } from '../machines.ts';
import { askAny, rest } from './admin.ts';
import type { Agent, Script } from './agent.ts';
import { describeTopic } from './routing.ts';

const TIMEOUT_MS = 3000;

export function* moveReplicas(agent: Agent, topics: readonly string[]): Script {
  const { stage } = agent;
  for (; ; yield* rest(agent)) {
    const name = stage.pick(topics);
    const topic = yield* describeTopic(agent, name);
    if (topic?.errorCode !== ErrorCode.NONE) continue;
    const { partitionIndex, replicaNodes } = stage.pick(topic.partitions);
    if (stage.world.logDirs.length > 1 && stage.prng.chance(0.5)) {
      const path = stage.pick(stage.world.logDirs);
      const dirs = [{ path, topics: [{ name, partitions: [partitionIndex] }] }];
      const nodeId = stage.pick(replicaNodes);
      stage.note(`moving ${name}-${partitionIndex} to ${path} on node ${nodeId}`);
      yield* agent.ask(nodeId, 'AlterReplicaLogDirs', 2, { dirs }, Infinity);
    } else {
      yield* reassign(agent, name, partitionIndex, replicaNodes);
    }
  }
}

/** Starts a reassignment, which may replace one that is under way. It sometimes cancels it, and elects the preferred leader. */
function* reassign(agent: Agent, name: string, index: number, from: readonly number[]): Script {
  const { stage } = agent;
  const to = stage.shuffled(stage.world.brokerIds).slice(0, stage.world.replicationFactor);
  const alter = (replicas: number[] | null) => {
    stage.note(`reassigning ${name}-${index} from ${from} to ${replicas ?? 'the same again'}`);
    const topics = [{ name, partitions: [{ partitionIndex: index, replicas }] }];
    return askAny(agent, 'AlterPartitionReassignments', 0, { topics, timeoutMs: TIMEOUT_MS });
  };
  stage.judge.historyOf(`${name}-${index}`).assignments.onRequested(from, to);
  yield* alter(to);
  if (stage.prng.chance(0.2)) yield* alter(null);
  yield agent.pause();
  const topicPartitions = [{ topic: name, partitions: [index] }];
  yield* askAny(agent, 'ElectLeaders', 2, { topicPartitions, timeoutMs: TIMEOUT_MS });
  const { partitions = [] } = (yield* describeTopic(agent, name)) ?? {};
  const now = partitions.find((it) => it.partitionIndex === index)?.replicaNodes;
  if (String(now) === String(to) && from.some((nodeId) => !to.includes(nodeId)))
    stage.reached.add('a reassignment completes');
}

/** Removes a voter, or adds a controller that is an observer. */
export function* changeVoter(agent: Agent): Script {
  const { stage } = agent;
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const quorum = (yield* askAny(agent, 'DescribeQuorum', 2, { topics }))?.topics[0]?.partitions[0];
  if (quorum?.errorCode !== ErrorCode.NONE) return;
  const { currentVoters, observers } = quorum;
  const candidates = observers.filter(({ replicaId }) =>
    stage.world.controllerIds.includes(replicaId),
  );
  const isAdding = candidates.length > 0 && (currentVoters.length === 1 || stage.prng.chance(0.7));
  const { replicaId, replicaDirectoryId } = stage.pick(isAdding ? candidates : currentVoters);
  const voter = { clusterId: CLUSTER_ID, voterId: replicaId, voterDirectoryId: replicaDirectoryId };
  stage.note(`${isAdding ? 'adding' : 'removing'} the voter ${replicaId}`);
  const listeners = [...voterOf(replicaId, replicaDirectoryId).endpoints];
  const response = isAdding
    ? yield* askAny(agent, 'AddRaftVoter', 0, { ...voter, listeners, timeoutMs: TIMEOUT_MS })
    : yield* askAny(agent, 'RemoveRaftVoter', 0, voter);
  if (response?.errorCode === ErrorCode.NONE)
    stage.reached.add(isAdding ? 'a voter is added' : 'a voter is removed');
}
