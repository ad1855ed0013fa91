/** Clients with client ids on a simulated broker in virtual time, and helpers that read its explanations of them. */
import { expect } from 'vitest';
import {
  type Explanation,
  explainAll,
  explanationsAbout,
  localFacts,
} from '../../../src/broker/inspect/why.ts';
import type { ApiName, PartialRequest, ResponseOf } from '../../simulator/messages.ts';
import { SimBroker, type SimBrokerOptions } from '../../simulator/sim-broker.ts';
import type { SimConnection } from '../../simulator/sim-net.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { TRANSACTION_PROPERTIES } from '../../simulator/transactions.ts';

/** A client with its own client id and connection. */
export class NamedClient {
  readonly connection: SimConnection;
  private readonly sim: SimBroker;
  private readonly clientId: string;

  constructor(sim: SimBroker, clientId: string) {
    this.sim = sim;
    this.clientId = clientId;
    this.connection = sim.connect();
  }

  send<A extends ApiName>(api: A, version: number, request: PartialRequest<A>): void {
    this.connection.sendAny(api, version, request, this.clientId);
  }

  request<A extends ApiName>(api: A, version: number, request: PartialRequest<A>): ResponseOf<A> {
    this.send(api, version, request);
    this.sim.runUntil(() => this.connection.replies.length > 0, `the reply to ${api}`);
    return this.connection.takeReply(api);
  }

  produce(topic: string, partition: number, values: readonly string[]): number {
    const request = produceRequest(topic, partition, batchOf(values));
    const response = this.request('Produce', PRODUCE_BY_NAME, request);
    return response.responses[0]!.partitionResponses[0]!.errorCode;
  }

  /** Joins a KIP-848 consumer group, or sends a heartbeat. Returns the member epoch. */
  heartbeat(
    groupId: string,
    memberEpoch: number,
    topics: readonly string[] | null,
    more: PartialRequest<'ConsumerGroupHeartbeat'> = {},
  ): number {
    const response = this.request('ConsumerGroupHeartbeat', 1, {
      ...{ groupId, memberId: `${this.clientId}-id`, memberEpoch },
      rebalanceTimeoutMs: memberEpoch === 0 ? 60_000 : -1,
      subscribedTopicNames: topics === null ? null : [...topics],
      topicPartitions: memberEpoch === 0 ? [] : null,
      ...more,
    });
    expect(response.errorCode).toBe(0);
    return response.memberEpoch;
  }
}

export function start(options: SimBrokerOptions = {}): SimBroker {
  return new SimBroker({
    ...options,
    properties: { ...TRANSACTION_PROPERTIES, ...options.properties },
  });
}

export function allExplanations({ broker, clock }: SimBroker): Explanation[] {
  const nodes = [...localFacts(broker, { nowMs: () => clock.nowMs, wallMs: () => clock.wallMs })];
  return explainAll({ nodes, missing: [] });
}

export function explanationsFor(sim: SimBroker, name: string): Explanation[] {
  return explanationsAbout(allExplanations(sim), name);
}

/** Returns the explanation of the subject `name`, and the cause of its first reason. */
export function why(sim: SimBroker, name: string): { cause: string | null; sentence: string } {
  const [own] = explanationsFor(sim, name);
  expect(own?.name).toBe(name);
  return { cause: own!.reasons[0]?.cause ?? null, sentence: own!.sentence };
}

export function findCoordinator(sim: SimBroker, groupId: string): void {
  sim.requestOnce('FindCoordinator', 4, { keyType: 0, coordinatorKeys: [groupId] });
}
