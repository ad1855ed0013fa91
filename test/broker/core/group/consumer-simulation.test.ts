/**
 * A seeded simulation of a consumer group. Members join, change subscriptions, pause, crash, return and leave, while
 * topics grow and the coordinator fails over. After each decision, the log alone must rebuild the state (checked by the
 * harness), and no partition may have two owners, either in the coordinator's state or among unfenced members. After a
 * quiet period, the group must be stable and every subscribed partition must have an owner.
 *
 * SEED=n runs one seed.
 */

import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import type { ConsumerHeartbeatCommand } from '../../../../src/broker/core/group/group-command.ts';
import type { GroupConfig } from '../../../../src/broker/core/group/group-state.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { ConsumerGroupDescribeResponse } from '../../../../src/protocol/generated/consumer-group-describe.ts';
import type { ConsumerGroupHeartbeatResponse } from '../../../../src/protocol/generated/consumer-group-heartbeat.ts';
import { runSeeds, seedsOf } from '../../../support/seeds.ts';
import { FakeCluster } from './fake-cluster.ts';
import { compacted, defaultGroupConfig, GroupHarness } from './group-harness.ts';

const GROUP = 'g';
const STEPS = 140;
const ROUND_MS = 5000;

type Client = {
  memberId: string;
  readonly instanceId: string | null;
  epoch: number;
  owned: Map<string, Set<number>>;
  names: string[];
  regex: string;
  needsFullHeartbeat: boolean;
  /** The ticket of the client's request in flight, whose response may be lost. */
  ticket: number;
};

class Simulation {
  readonly prng: Prng;
  readonly cluster = new FakeCluster();
  readonly harness: GroupHarness;
  readonly clients: Client[] = [];
  private nextTicket = 1;
  private nextMember = 1;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    this.cluster.setTopic('a', 1 + this.prng.below(6));
    this.cluster.setTopic('b', 1 + this.prng.below(6));
    const assignmentIntervalMs = this.prng.chance(0.5) ? 0 : 1000;
    const assignors = this.prng.chance(0.5) ? ['uniform', 'range'] : ['range', 'uniform'];
    const config: GroupConfig = {
      ...defaultGroupConfig,
      consumer: { ...defaultGroupConfig.consumer, assignmentIntervalMs, assignors },
    };
    this.harness = new GroupHarness(config, seed, this.cluster);
  }

  run(): void {
    for (let step = 0; step < STEPS; step++) {
      this.step();
      this.check();
    }
    if (this.harness.isHeld) this.harness.commit();
    this.deliver();
    this.settle();
  }

  private step(): void {
    const { prng, clients } = this;
    const roll = prng.below(100);
    const client = clients[prng.below(Math.max(1, clients.length))];
    if (roll < 8 && clients.length < 6) this.addClient();
    else if (roll < 10) this.setTopic('a', this.partitionCount('a') + 1);
    else if (roll < 12) this.setTopic('c', 3);
    else if (roll < 14) this.failOver();
    else if (roll < 16) this.harness.isHeld = true;
    else if (roll < 30) this.harness.advanceTo(this.harness.nowMs + prng.below(20_000));
    else if (client === undefined) return;
    else if (roll < 34) this.change(client);
    else if (roll < 37) this.leave(client);
    else if (roll < 40) this.forget(client);
    else this.beat(client);
    if (this.harness.isHeld && prng.chance(0.3)) this.harness.commit();
    this.deliver();
  }

  private setTopic(name: string, partitionCount: number): void {
    this.cluster.setTopic(name, partitionCount);
    this.harness.run({ kind: 'metadataChanged', hasNewTopics: true });
  }

  private partitionCount(topic: string): number {
    return this.cluster.findTopicByName(topic)?.partitionCount ?? 0;
  }

  private addClient(): void {
    const instanceId = this.prng.chance(0.3) ? `i${this.prng.below(3)}` : null;
    // A duplicate instance id is a configuration error, which this simulation does not cover.
    if (instanceId !== null && this.clients.some((other) => other.instanceId === instanceId))
      return;
    const client = this.newClient(instanceId);
    this.clients.push(client);
    this.beat(client);
  }

  private newClient(instanceId: string | null): Client {
    const usesRegex = this.prng.chance(0.3);
    return {
      memberId: `m${this.nextMember++}`,
      instanceId,
      epoch: 0,
      owned: new Map(),
      names: usesRegex ? [] : this.someTopics(),
      regex: usesRegex ? '[a-c]' : '',
      needsFullHeartbeat: true,
      ticket: 0,
    };
  }

  private someTopics(): string[] {
    const names = ['a', 'b', 'c'].filter(() => this.prng.chance(0.6));
    return names.length === 0 ? ['a'] : names;
  }

  private change(client: Client): void {
    client.regex = this.prng.chance(0.3) ? '[a-b]' : '';
    client.names = client.regex === '' ? this.someTopics() : [];
    client.needsFullHeartbeat = true;
    this.beat(client);
  }

  private leave(client: Client): void {
    if (client.epoch === 0) return;
    const isForAWhile = client.instanceId !== null && this.prng.chance(0.5);
    client.owned.clear();
    this.send(client, { memberEpoch: isForAWhile ? -2 : -1 });
    this.remove(client);
    if (!isForAWhile) return;
    const again = this.newClient(client.instanceId);
    this.clients.push(again);
  }

  /** Simulates a crash: the client disappears without leaving the group. */
  private forget(client: Client): void {
    this.remove(client);
  }

  private remove(client: Client): void {
    this.clients.splice(this.clients.indexOf(client), 1);
  }

  private failOver(): void {
    this.harness.loseUncommitted();
    const log = this.prng.chance(0.5) ? compacted(this.harness.log, this.prng) : this.harness.log;
    this.harness.reload(log);
    // Clients with a request in flight retry with a full heartbeat.
    for (const client of this.clients) {
      if (client.ticket !== 0) client.needsFullHeartbeat = true;
      client.ticket = 0;
    }
  }

  private beat(client: Client): void {
    if (client.ticket !== 0) return;
    const { epoch: memberEpoch } = client;
    const isFull = client.needsFullHeartbeat || memberEpoch === 0;
    client.ticket = this.send(client, {
      memberEpoch,
      rebalanceTimeoutMs: isFull ? 30_000 : -1,
      subscribedTopicNames: isFull ? client.names : null,
      subscribedTopicRegex: isFull ? client.regex : null,
      topicPartitions: [...client.owned].map(([topicId, partitions]) => ({
        topicId,
        partitions: [...partitions],
      })),
    });
    client.needsFullHeartbeat = false;
  }

  private send(client: Client, changes: Partial<ConsumerHeartbeatCommand>): number {
    const ticket = this.nextTicket++;
    this.harness.run({
      kind: 'consumerHeartbeat',
      principal: 'User:ANONYMOUS',
      ticket,
      apiVersion: 1,
      clientId: 'c',
      clientHost: '/h',
      groupId: GROUP,
      memberId: client.memberId,
      memberEpoch: 0,
      instanceId: client.instanceId,
      rackId: null,
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: null,
      ...changes,
    });
    return ticket;
  }

  private deliver(): void {
    for (const { ticket, response } of this.harness.replies.splice(0)) {
      const client = this.clients.find((candidate) => candidate.ticket === ticket);
      if (client === undefined) continue;
      client.ticket = 0;
      // Some responses are lost.
      if (this.prng.chance(0.05)) client.needsFullHeartbeat = true;
      else this.hear(client, response as ConsumerGroupHeartbeatResponse);
    }
  }

  private hear(client: Client, response: ConsumerGroupHeartbeatResponse): void {
    if (response.errorCode !== ErrorCode.NONE) {
      const isFenced =
        response.errorCode === ErrorCode.FENCED_MEMBER_EPOCH ||
        response.errorCode === ErrorCode.UNKNOWN_MEMBER_ID ||
        response.errorCode === ErrorCode.GROUP_ID_NOT_FOUND;
      const isUnreleased = response.errorCode === ErrorCode.UNRELEASED_INSTANCE_ID;
      expect(isFenced || isUnreleased, `error ${response.errorCode}`).toBe(true);
      client.epoch = 0;
      client.owned.clear();
      client.needsFullHeartbeat = true;
      return;
    }
    client.epoch = response.memberEpoch;
    if (response.assignment === null) return;
    client.owned = new Map(
      response.assignment.topicPartitions.map((topic) => [
        topic.topicId,
        new Set(topic.partitions),
      ]),
    );
  }

  private check(): void {
    const group = this.harness.hard.consumerGroupById.get(GROUP);
    if (group === undefined) return;
    const held = new Set<string>();
    for (const client of this.clients) {
      // Skip a fenced client that has not noticed yet: its commits are rejected.
      if (!group.memberById.has(client.memberId)) continue;
      for (const [topicId, partitions] of client.owned) {
        for (const partition of partitions) {
          addOnce(held, `${topicId}:${partition}`);
        }
      }
    }
  }

  private settle(): void {
    for (let round = 0; round < 30; round++) {
      this.harness.advanceTo(this.harness.nowMs + ROUND_MS);
      for (const client of [...this.clients]) {
        client.needsFullHeartbeat = client.needsFullHeartbeat || client.epoch === 0;
        this.beat(client);
        for (const { ticket, response } of this.harness.replies.splice(0)) {
          const heard = this.clients.find((candidate) => candidate.ticket === ticket);
          if (heard === undefined) continue;
          heard.ticket = 0;
          this.hear(heard, response as ConsumerGroupHeartbeatResponse);
        }
        this.check();
      }
    }
    this.expectSettled();
  }

  private expectSettled(): void {
    const group = this.harness.hard.consumerGroupById.get(GROUP);
    if (this.clients.length === 0 || group === undefined) return;
    const ticket = this.nextTicket++;
    this.harness.run({
      kind: 'consumerDescribe',
      ticket,
      groupIds: [GROUP],
      authorizedOperations: 0,
    });
    const [reply] = this.harness.replies.splice(0);
    const described = (reply!.response as ConsumerGroupDescribeResponse).groups[0]!;
    expect(described.groupState).toBe('Stable');
    expect(group.memberById.size).toBe(this.clients.length);
    const owned = new Set<string>();
    const wanted = new Set<string>();
    for (const client of this.clients) {
      const pattern = new RegExp(`^${client.regex}$`);
      for (const topic of ['a', 'b', 'c']) {
        if (!client.names.includes(topic) && !pattern.test(topic)) continue;
        for (let p = 0; p < this.partitionCount(topic); p++) wanted.add(`${topic}:${p}`);
      }
      for (const [topicId, partitions] of client.owned) {
        for (const p of partitions) owned.add(`${topicId.slice(0, 1)}:${p}`);
      }
    }
    expect([...owned].sort()).toEqual([...wanted].sort());
  }
}

/** Throws on a duplicate. It runs so often that `expect` would dominate the test's time. */
function addOnce(owned: Set<string>, partition: string): void {
  if (owned.has(partition)) throw new Error(`${partition} has two owners`);
  owned.add(partition);
}

it('consumer groups keep their invariants in a seeded simulation', () => {
  runSeeds(seedsOf(10, 200), (seed) => new Simulation(seed).run());
});
