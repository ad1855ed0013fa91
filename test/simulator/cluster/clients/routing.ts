/** Finds leaders and coordinators as clients do: through any broker, whose metadata may be stale. */
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import type { ResponseOf } from '../../messages.ts';
import type { Ledger } from '../judge/ledger.ts';
import { Violation } from '../judge/violation.ts';
import type { Agent, Script } from './agent.ts';

export type TopicMetadata = ResponseOf<'Metadata'>['topics'][number];

export type Leader = {
  readonly nodeId: number;
  readonly leaderEpoch: number;
  readonly topicId: string;
  readonly ledger: Ledger;
};

export function anyBroker({ stage }: Agent): number {
  return stage.pick(stage.world.brokerIds);
}

/** Returns the topic as one broker knows it, with its error code, or undefined without a response. */
export function* describeTopic(
  agent: Agent,
  name: string,
  nodeId: number = anyBroker(agent),
): Script<TopicMetadata | undefined> {
  const request = { topics: [{ name }], allowAutoTopicCreation: false };
  return (yield* agent.ask(nodeId, 'Metadata', 12, request))?.topics[0];
}

/** Retries until a broker knows the topic. */
export function* findTopic(agent: Agent, name: string): Script<TopicMetadata> {
  for (; ; yield agent.backoff()) {
    const topic = yield* describeTopic(agent, name);
    if (topic?.errorCode === ErrorCode.NONE) return topic;
  }
}

/** Remembers a partition's leader. Like a real client, it ignores an older leader epoch than it has seen (KIP-320). */
export class Route {
  readonly topic: string;
  readonly index: number;
  private readonly agent: Agent;
  private leader: Leader | null = null;
  private isStale = true;

  constructor(agent: Agent, topic: string, index: number) {
    this.agent = agent;
    this.topic = topic;
    this.index = index;
  }

  *find(): Script<Leader> {
    const { agent, topic, index } = this;
    while (this.isStale) {
      const { topicId, partitions } = yield* findTopic(agent, topic);
      // The broker may not know a new partition yet.
      const { leaderId = -1, leaderEpoch = -1 } =
        partitions.find((it) => it.partitionIndex === index) ?? {};
      const knownEpoch = this.leader?.topicId === topicId ? this.leader.leaderEpoch : -1;
      this.isStale = leaderId < 0 || leaderEpoch < knownEpoch;
      const ledger = agent.stage.judge.ledger(topic, topicId, index);
      if (this.isStale) yield agent.backoff();
      else this.leader = { nodeId: leaderId, leaderEpoch, topicId, ledger };
    }
    return this.leader!;
  }

  /** Waits after a failed request. The next one looks up the leader again. */
  *retry(): Script {
    this.isStale = true;
    yield this.agent.backoff();
  }
}

/** Asks the partition's leader for an offset. Returns null without one. */
export function* listOffset(agent: Agent, route: Route, timestamp: number): Script<number | null> {
  const { nodeId, leaderEpoch } = yield* route.find();
  const partitions = [{ partitionIndex: route.index, currentLeaderEpoch: leaderEpoch, timestamp }];
  const request = { replicaId: -1, topics: [{ name: route.topic, partitions }] };
  const found = (yield* agent.ask(nodeId, 'ListOffsets', 8, request))?.topics[0]?.partitions[0];
  return found?.errorCode === ErrorCode.NONE ? found.offset : null;
}

export const KeyType = { GROUP: 0, TRANSACTION: 1 } as const;

/** Remembers the coordinator of a group or a transactional id. */
export class CoordinatorRoute {
  readonly key: string;
  private readonly agent: Agent;
  private readonly keyType: number;
  private nodeId = -1;

  constructor(agent: Agent, key: string, keyType: number = KeyType.GROUP) {
    this.agent = agent;
    this.key = key;
    this.keyType = keyType;
  }

  *find(): Script<number> {
    const { agent, key, keyType } = this;
    while (this.nodeId < 0) {
      const found = yield* agent.ask(anyBroker(agent), 'FindCoordinator', 3, { key, keyType });
      if (found?.errorCode === ErrorCode.NONE) this.nodeId = found.nodeId;
      else yield agent.backoff();
    }
    return this.nodeId;
  }

  *retry(): Script {
    this.nodeId = -1;
    yield this.agent.backoff();
  }
}

/** Errors that no fault justifies, because the simulated clients send only valid requests. */
const NEVER: ReadonlySet<number | undefined> = new Set([
  ErrorCode.UNKNOWN_SERVER_ERROR,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.UNSUPPORTED_VERSION,
]);

export function checkErrorCode(subject: string, nodeId: number, errorCode?: number): void {
  if (NEVER.has(errorCode))
    throw new Violation(subject, `node ${nodeId} returned ${errorName(errorCode!)}`);
}
