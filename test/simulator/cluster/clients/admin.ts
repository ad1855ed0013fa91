/** Clients that change topics and ACLs. They never time out: a broker must respond or close the connection. */
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { EARLIEST_LOCAL_TIMESTAMP } from '../../../../src/protocol/list-offsets-timestamps.ts';
import type { ApiName, PartialRequest, ResponseOf } from '../../messages.ts';
import type { Topic } from '../world.ts';
import type { Agent, Script } from './agent.ts';
import { anyBroker, describeTopic, findTopic, listOffset, type Route } from './routing.ts';

const TIMEOUT_MS = 3000;
const PAUSE_MS_MAX = 5000;
const Acl = { TOPIC: 2, LITERAL: 3, DESCRIBE: 8, DENY: 2 } as const;
/** The topic that an ACL hides from the start. */
export const SECRET = 'secret';

export function askAny<A extends ApiName>(
  agent: Agent,
  apiName: A,
  apiVersion: number,
  body: PartialRequest<A>,
): Script<ResponseOf<A> | null> {
  return agent.ask(anyBroker(agent), apiName, apiVersion, body, Infinity);
}

/** Sleeps for a long time, because these operations are expensive. A burst ends only the current sleep. */
export function* rest(agent: Agent): Script {
  agent.successes++;
  const { prng, nowMs, restUntilMs } = agent.stage;
  yield { sleepMs: Math.max(0, restUntilMs - nowMs) + prng.below(PAUSE_MS_MAX), isPause: true };
}

export function* createTopic(agent: Agent, { name, partitionCount, configs }: Topic): Script {
  const { judge, world } = agent.stage;
  const topic = {
    name,
    numPartitions: partitionCount,
    replicationFactor: world.replicationFactor,
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  };
  for (; ; yield agent.backoff()) {
    const response = yield* askAny(agent, 'CreateTopics', 7, {
      topics: [topic],
      timeoutMs: TIMEOUT_MS,
    });
    const { errorCode, topicId } = response?.topics[0] ?? {};
    if (errorCode === ErrorCode.NONE) judge.metadata.set(`topic ${name} ${topicId}`, 'present');
    // An earlier attempt whose response was lost may have created the topic.
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
  }
}

export function* alterConfig(
  agent: Agent,
  resourceType: number,
  resourceName: string,
  [name, value]: readonly [string, string],
): Script {
  const resources = [{ resourceType, resourceName, configs: [{ name, value }] }];
  for (; ; yield agent.backoff()) {
    const response = yield* askAny(agent, 'IncrementalAlterConfigs', 1, { resources });
    if (response?.responses[0]?.errorCode === ErrorCode.NONE) return;
  }
}

/** Deletes the topic and creates it again. */
export function* recreate(agent: Agent, topic: Topic): Script {
  for (;;) {
    yield* createTopic(agent, topic);
    yield* rest(agent);
    yield* deleteTopic(agent, topic);
    agent.stage.reached.add('a topic is recreated');
  }
}

/** Deletes a topic with one partition. It deletes by id, so a late request cannot hit the successor. */
export function* deleteTopic(agent: Agent, topic: Topic): Script {
  const { judge } = agent.stage;
  const { topicId } = yield* findTopic(agent, topic.name);
  const subject = `topic ${topic.name} ${topicId}`;
  judge.metadata.set(subject, 'unknown');
  judge.ledger(topic.name, topicId, 0).isDeleted = true;
  const request = { topics: [{ name: null, topicId }], timeoutMs: TIMEOUT_MS };
  for (; ; yield agent.backoff()) {
    const errorCode = (yield* askAny(agent, 'DeleteTopics', 6, request))?.responses[0]?.errorCode;
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.UNKNOWN_TOPIC_ID) break;
  }
  judge.metadata.set(subject, 'absent');
}

/** Returns whether the deletion was acknowledged. */
function* deleteBefore(agent: Agent, route: Route, offset: number): Script<boolean> {
  const { nodeId, ledger } = yield* route.find();
  ledger.onDeletingRecords(offset);
  const topics = [{ name: route.topic, partitions: [{ partitionIndex: route.index, offset }] }];
  const request = { topics, timeoutMs: TIMEOUT_MS };
  const response = yield* agent.ask(nodeId, 'DeleteRecords', 2, request, Infinity);
  return response?.topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE;
}

export function* deleteRecords(agent: Agent, route: Route): Script {
  for (;;) {
    const { ledger } = yield* route.find();
    const offset = Math.max(0, ledger.toldEndOffset - agent.stage.prng.below(20));
    if (yield* deleteBefore(agent, route, offset)) yield* rest(agent);
    else yield* route.retry();
  }
}

export function* deleteRemoteRecords(agent: Agent, route: Route): Script {
  for (; ; yield* route.retry()) {
    const offset = yield* listOffset(agent, route, EARLIEST_LOCAL_TIMESTAMP);
    if (offset !== null && (yield* deleteBefore(agent, route, offset))) return;
  }
}

function aclOf(resourceName: string) {
  return {
    ...{ resourceType: Acl.TOPIC, resourceName, resourcePatternType: Acl.LITERAL },
    ...{ principal: 'User:*', host: '*', operation: Acl.DESCRIBE, permissionType: Acl.DENY },
  };
}

/** Tries once to create an ACL that hides the topic. Returns whether that was acknowledged. */
export function* hide(agent: Agent, topic: string): Script<boolean> {
  const response = yield* askAny(agent, 'CreateAcls', 3, { creations: [aclOf(topic)] });
  if (response?.results[0]?.errorCode !== ErrorCode.NONE) return false;
  agent.stage.judge.metadata.set(`acl ${topic}`, 'present');
  return true;
}

export function* changeAcls(agent: Agent): Script {
  const { stage } = agent;
  for (; ; yield agent.backoff()) {
    const topic = stage.unique(SECRET);
    if (!(yield* hide(agent, topic))) continue;
    yield* rest(agent);
    if (stage.prng.chance(0.5)) continue;
    stage.judge.metadata.set(`acl ${topic}`, 'unknown');
    const { operation, permissionType } = aclOf(topic);
    const filter = {
      ...{
        resourceTypeFilter: Acl.TOPIC,
        resourceNameFilter: topic,
        patternTypeFilter: Acl.LITERAL,
      },
      ...{ principalFilter: null, hostFilter: null, operation, permissionType },
    };
    const response = yield* askAny(agent, 'DeleteAcls', 3, { filters: [filter] });
    if (response?.filterResults[0]?.errorCode === ErrorCode.NONE)
      stage.judge.metadata.set(`acl ${topic}`, 'absent');
  }
}

/** Asks for the hidden topic. A broker must refuse from its first request on, whatever has happened to its disk. */
export function* pry(agent: Agent): Script {
  for (; ; yield agent.pause()) {
    const nodeId = anyBroker(agent);
    const topic = yield* describeTopic(agent, SECRET, nodeId);
    if (topic === undefined) continue;
    agent.stage.judge.metadata.check(`acl ${SECRET}`, isHidden(topic), nodeId);
    agent.successes++;
  }
}

export function isHidden({ errorCode }: { readonly errorCode: number }): boolean {
  return errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
}
