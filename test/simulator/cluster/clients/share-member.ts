/** A member of the share group. It accepts the records that it gets, except for a few that it releases. */
import { AcknowledgeType } from '../../../../src/protocol/acknowledge-type.ts';
import { ErrorCode, isRetriable } from '../../../../src/protocol/error-codes.ts';
import type { StoredRecord } from '../judge/batches.ts';
import type { Agent, Script } from './agent.ts';
import { batchesIn } from './consumer.ts';
import { MEMBER_PAUSE_MS_MAX } from './group-members.ts';
import { CoordinatorRoute, checkErrorCode, Route } from './routing.ts';

export const SHARE_GROUP = 'workers';
export const SHARE_TOPIC = 'queue';

type Held = StoredRecord & { readonly type: number };

export class ShareMember {
  hasFetched = false;
  private readonly agent: Agent;
  private readonly coordinator: CoordinatorRoute;
  private readonly route: Route;
  private readonly memberId: string;
  private memberEpoch = 0;
  /** The coordinator initializes a partition's share state before it assigns the partition. */
  private wasAssigned = false;
  private sessionEpoch = 0;
  private held: Held[] = [];

  constructor(agent: Agent) {
    this.agent = agent;
    this.coordinator = new CoordinatorRoute(agent, SHARE_GROUP);
    this.route = new Route(agent, SHARE_TOPIC, 0);
    this.memberId = agent.stage.unique('m');
  }

  *run(): Script {
    for (; ; yield this.agent.pause(1000, MEMBER_PAUSE_MS_MAX)) {
      yield* this.heartbeat();
      if (!this.wasAssigned || (yield* this.fetch())) continue;
      this.sessionEpoch = 0;
      this.held = [];
      yield* this.route.retry();
    }
  }

  private *heartbeat(): Script {
    const { agent, coordinator, memberId, memberEpoch } = this;
    const nodeId = yield* coordinator.find();
    const request = {
      groupId: SHARE_GROUP,
      memberId,
      memberEpoch,
      subscribedTopicNames: [SHARE_TOPIC],
    };
    const response = yield* agent.ask(nodeId, 'ShareGroupHeartbeat', 1, request);
    checkErrorCode(SHARE_GROUP, nodeId, response?.errorCode);
    if (response === null || isRetriable(response.errorCode)) yield* coordinator.retry();
    else this.memberEpoch = response.errorCode === ErrorCode.NONE ? response.memberEpoch : 0;
    if (response?.assignment?.topicPartitions.length) this.wasAssigned = true;
  }

  /** Acknowledges the held records and fetches more. Returns whether the session goes on. */
  private *fetch(): Script<boolean> {
    const { agent, held } = this;
    const { stage } = agent;
    const { deliveries } = stage.judge;
    const { nodeId, topicId, ledger } = yield* this.route.find();
    const freshUpToMs = stage.freshUpToMs(nodeId);
    const acknowledgementBatches = held.map(({ offset, type }) => {
      return { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] };
    });
    const response = yield* agent.ask(nodeId, 'ShareFetch', 2, {
      groupId: SHARE_GROUP,
      memberId: this.memberId,
      shareSessionEpoch: this.sessionEpoch++,
      ...{ maxWaitMs: 300, minBytes: 1, maxBytes: 100_000, maxRecords: 20, batchSize: 10 },
      topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
    });
    this.held = [];
    if (response === null) deliveries.onResponseLost();
    const data = response?.responses[0]?.partitions[0];
    if (data === undefined) return response?.errorCode === ErrorCode.NONE;
    const accepted = held.filter(({ type }) => type === AcknowledgeType.ACCEPT).map(({ id }) => id);
    if (data.acknowledgeErrorCode === ErrorCode.NONE && accepted.length > 0)
      deliveries.onAccepted(ledger, accepted, nodeId);
    for (const record of batchesIn(ledger, nodeId, data.records).flatMap((it) => it.records)) {
      const { offset } = record;
      const range = data.acquiredRecords.find(
        (it) => it.firstOffset <= offset && offset <= it.lastOffset,
      );
      if (range === undefined) continue;
      ledger.onRead(record);
      deliveries.onDelivered(ledger, record.id, nodeId, freshUpToMs);
      if (range.deliveryCount > 1) stage.reached.add('a share group gets a record again');
      const type = stage.usually(AcknowledgeType.ACCEPT, [AcknowledgeType.RELEASE], 0.1);
      this.held.push({ ...record, type });
    }
    const isStateLost = data.errorMessage?.includes('uninitialized share partition') === true;
    if (isStateLost) deliveries.onStateMissing(ledger, nodeId);
    if (data.errorCode === ErrorCode.NONE) this.hasFetched = true;
    if (data.errorCode === ErrorCode.NONE || isStateLost) agent.successes++;
    return data.errorCode === ErrorCode.NONE;
  }
}
