/** An admin client that creates and deletes topics, adds partitions, and changes configs. */
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { alterConfig, askAny, createTopic, deleteTopic, rest } from '../clients/admin.ts';
import type { Agent, Script } from '../clients/agent.ts';
import { produce } from '../clients/producer.ts';
import { Route } from '../clients/routing.ts';
import type { Workload } from '../workload.ts';
import type { Topic } from '../world.ts';
import type { CalmStage } from './stage.ts';

/** The topic has no retention, so the judge's rules for a compacted topic hold under each of these. */
const CONFIGS = [
  ['cleanup.policy', 'delete'],
  ['cleanup.policy', 'compact'],
  ['cleanup.policy', 'compact,delete'],
  ['segment.ms', '1000'],
  ['index.interval.bytes', '100'],
  ['max.compaction.lag.ms', '2000'],
  ['message.timestamp.type', 'LogAppendTime'],
  ['flush.messages', '5'],
] as const;

export function* changeTopics(
  agent: Agent,
  stage: CalmStage,
  workload: Workload,
  topic: Topic,
): Script {
  for (let hasGrown = false; ; yield* rest(agent)) {
    const change = stage.pick(['config', 'config', 'partitions', 'temporary'] as const);
    if (change === 'temporary') {
      yield* useTemporaryTopic(agent, workload);
      stage.situations.add('a topic is created, written and deleted');
    } else if (change === 'partitions' && !hasGrown) {
      hasGrown = true;
      yield* addPartition(agent, workload, topic);
      stage.situations.add('a topic gets another partition');
    } else {
      const config = stage.pick(CONFIGS);
      stage.note(`setting ${config.join('=')} on ${topic.name}`);
      yield* alterConfig(agent, ConfigResourceType.TOPIC, topic.name, config);
      stage.situations.add("a topic's config changes");
    }
  }
}

function* useTemporaryTopic(agent: Agent, workload: Workload): Script {
  const topic = { name: agent.stage.unique('temporary'), partitionCount: 1, configs: {} };
  yield* createTopic(agent, topic);
  const producer = workload.spawn(`the producer of ${topic.name}-0`, (it) =>
    produce(it, new Route(it, topic.name, 0)),
  );
  yield* rest(agent);
  yield* deleteTopic(agent, topic);
  producer.stop();
}

function* addPartition(agent: Agent, workload: Workload, topic: Topic): Script {
  const count = topic.partitionCount + 1;
  const request = { topics: [{ name: topic.name, count, assignments: null }], timeoutMs: 3000 };
  agent.stage.note(`adding a partition to ${topic.name}`);
  for (; ; yield agent.backoff()) {
    const errorCode = (yield* askAny(agent, 'CreatePartitions', 3, request))?.results[0]?.errorCode;
    // An earlier attempt whose response was lost may have added the partition.
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.INVALID_PARTITIONS) break;
  }
  workload.startClientsOf({ ...topic, partitionCount: count }, topic.partitionCount);
}
