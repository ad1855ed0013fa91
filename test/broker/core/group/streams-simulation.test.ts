/**
 * A seeded simulation of a streams group. Kafka Streams clients join, pause, crash, return and leave, while topics grow
 * and the coordinator fails over. Either responses are lost, or clients are slow to start and revoke tasks. After each
 * decision, the log alone must rebuild the state (checked by the harness), no task may be active twice, and no process
 * may have a task in two roles, either in the coordinator's state or among unfenced members. After a quiet period, the
 * group must be stable, with every task active and with a standby if there is a process for it.
 *
 * SEED=n runs one seed.
 */

import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import type {
  StreamsHeartbeatCommand,
  StreamsHeartbeatReply,
} from '../../../../src/broker/core/group/streams/streams-command.ts';
import { streamsGroupState } from '../../../../src/broker/core/group/streams/streams-describe.ts';
import { runSeeds, seedsOf } from '../../../support/seeds.ts';
import { FakeCluster } from './fake-cluster.ts';
import { compacted, defaultGroupConfig, GroupHarness } from './group-harness.ts';
import { StreamsClient } from './streams-client.ts';
import { EMPTY_HEARTBEAT } from './streams-transcript-requests.ts';

const GROUP = 'g';
const STEPS = 140;
const ROUND_MS = 5000;
const STANDBY_REPLICAS = 1;

class Simulation {
  readonly prng: Prng;
  readonly cluster = new FakeCluster();
  readonly harness: GroupHarness;
  readonly clients: StreamsClient[] = [];
  private readonly isSlow: boolean;
  private readonly staticChance: number;
  private nextTicket = 1;
  private nextMember = 1;

  constructor(seed: number, staticChance: number = 0) {
    this.staticChance = staticChance;
    this.prng = new Prng(seed);
    this.isSlow = this.prng.chance(0.5);
    this.cluster.setTopic('t', 1 + this.prng.below(6));
    const streams = {
      ...defaultGroupConfig.streams,
      assignmentIntervalMs: this.prng.chance(0.5) ? 0 : 1000,
      initialRebalanceDelayMs: this.prng.chance(0.5) ? 0 : 3000,
      standbyReplicas: STANDBY_REPLICAS,
    };
    this.harness = new GroupHarness({ ...defaultGroupConfig, streams }, seed, this.cluster);
  }

  run(): void {
    for (let step = 0; step < STEPS; step++) {
      this.step();
      this.check();
    }
    if (this.harness.isHeld) this.harness.commit();
    this.deliver(0);
    for (let round = 0; round < 30; round++) {
      this.harness.advanceTo(this.harness.nowMs + ROUND_MS);
      for (const client of this.clients) {
        this.beat(client);
        this.deliver(0);
        this.work(client);
        this.check();
      }
    }
    this.expectSettled();
  }

  private step(): void {
    const { prng, clients, harness } = this;
    const roll = prng.below(100);
    const client = clients[prng.below(Math.max(1, clients.length))];
    if (roll < 8 && clients.length < 6) this.addClient();
    else if (roll < 11) this.growTopic();
    else if (roll < 13) this.failOver();
    else if (roll < 15) harness.isHeld = true;
    else if (roll < 30) harness.advanceTo(harness.nowMs + prng.below(20_000));
    else if (client === undefined) return;
    else if (roll < 34) this.leave(client);
    else if (roll < 37) this.remove(client);
    else if (roll < 60) this.work(client);
    else this.beat(client);
    if (harness.isHeld && prng.chance(0.3)) harness.commit();
    this.deliver(this.isSlow ? 0 : 0.2);
  }

  /** Adds a source partition. The changelog topic grows too, because the topology would otherwise not be ready. */
  private growTopic(): void {
    const partitionCount = this.taskCount() + 1;
    this.cluster.setTopic('t', partitionCount);
    if (this.cluster.findTopicByName('log') !== undefined) {
      this.cluster.setTopic('log', partitionCount);
    }
    this.harness.run({ kind: 'metadataChanged', hasNewTopics: false });
  }

  private taskCount(): number {
    return this.cluster.findTopicByName('t')!.partitionCount;
  }

  private addClient(): void {
    const memberId = `m${this.nextMember++}`;
    const isStatic = this.staticChance > 0 && this.prng.chance(this.staticChance);
    this.start(
      new StreamsClient(memberId, `p${this.prng.below(4)}`, isStatic ? `i${memberId}` : null),
    );
  }

  private start(client: StreamsClient): void {
    this.clients.push(client);
    this.beat(client);
  }

  private leave(client: StreamsClient): void {
    if (client.epoch === 0) return;
    const { processId, instanceId } = client;
    this.send(client, { memberEpoch: instanceId === null ? -1 : -2 });
    this.remove(client);
    if (instanceId !== null && this.prng.chance(0.8))
      this.start(new StreamsClient(`m${this.nextMember++}`, processId, instanceId));
  }

  private remove(client: StreamsClient): void {
    this.clients.splice(this.clients.indexOf(client), 1);
  }

  private failOver(): void {
    this.harness.loseUncommitted();
    const log = this.prng.chance(0.5) ? compacted(this.harness.log, this.prng) : this.harness.log;
    this.harness.reload(log);
    for (const client of this.clients) {
      if (client.ticket !== 0) client.onResponseLost();
      client.ticket = 0;
    }
  }

  private beat(client: StreamsClient): void {
    if (client.ticket === 0) client.ticket = this.send(client, client.heartbeat());
  }

  /** Lets the client apply its pending assignment and report that immediately. */
  private work(client: StreamsClient): void {
    if (!client.applyPendingAssignment()) return;
    this.beat(client);
    this.deliver(0);
  }

  private send(
    { memberId, instanceId }: StreamsClient,
    changes: Partial<StreamsHeartbeatCommand>,
  ): number {
    const ticket = this.nextTicket++;
    this.harness.run({
      ...EMPTY_HEARTBEAT,
      kind: 'streamsHeartbeat',
      ticket,
      clientId: 'c',
      clientHost: '/h',
      groupId: GROUP,
      memberId,
      instanceId,
      ...changes,
    });
    return ticket;
  }

  private deliver(lossChance: number): void {
    for (const { ticket, response } of this.harness.replies.splice(0)) {
      const reply = response as StreamsHeartbeatReply;
      for (const { name, numPartitions } of reply.topicsToCreate) {
        this.cluster.setTopic(name, numPartitions);
        this.harness.run({ kind: 'metadataChanged', hasNewTopics: true });
      }
      const client = this.clients.find((candidate) => candidate.ticket === ticket);
      if (client === undefined) continue;
      client.ticket = 0;
      if (this.prng.chance(lossChance)) client.onResponseLost();
      else client.onResponse(reply.response);
      if (!this.isSlow && client.applyPendingAssignment()) this.beat(client);
    }
  }

  private check(): void {
    const group = this.harness.hard.streamsGroupById.get(GROUP);
    if (group === undefined) return;
    const held = new Held();
    for (const { processId, assigned, pendingRevocation } of group.memberById.values()) {
      for (const { active, standby } of [assigned, pendingRevocation]) {
        for (const [id, epochs] of active) held.add(processId, id, [...epochs.keys()], true);
        for (const [id, tasks] of standby) {
          // A member is assigned the standby of an active task while it revokes that task.
          const demoted =
            standby === assigned.standby ? pendingRevocation.active.get(id) : undefined;
          held.add(
            processId,
            id,
            tasks.filter((task) => !demoted?.has(task)),
            false,
          );
        }
      }
    }
    const run = new Held();
    for (const { memberId, processId, exclusiveTasks } of this.clients) {
      // Skip a fenced client that has not noticed yet: its commits are rejected.
      if (!group.memberById.has(memberId)) continue;
      const { active, standby } = exclusiveTasks;
      for (const task of active) run.add(processId, task.subtopologyId, task.partitions, true);
      for (const task of standby) run.add(processId, task.subtopologyId, task.partitions, false);
    }
  }

  private expectSettled(): void {
    const group = this.harness.hard.streamsGroupById.get(GROUP);
    if (this.clients.length === 0 || group === undefined) return;
    expect(streamsGroupState(group)).toBe('Stable');
    expect(group.memberById.size).toBe(this.clients.length);
    const count = (role: 'active' | 'standby'): number =>
      this.clients.flatMap((client) => client.tasks[role].flatMap((it) => it.partitions)).length;
    const processes = new Set(this.clients.map(({ processId }) => processId));
    expect(count('active')).toBe(this.taskCount());
    const replicas = Math.min(STANDBY_REPLICAS, processes.size - 1);
    expect(count('standby')).toBe(replicas * this.taskCount());
  }
}

/** Detects tasks that are held twice. It runs so often that `expect` would dominate the test's time. */
class Held {
  private readonly keys = new Set<string>();

  add(processId: string, subtopologyId: string, tasks: readonly number[], isActive: boolean): void {
    for (const task of tasks) {
      if (isActive) this.addOnce(`${subtopologyId}_${task}`);
      this.addOnce(`${subtopologyId}_${task} of ${processId}`);
    }
  }

  private addOnce(key: string): void {
    if (this.keys.has(key)) throw new Error(`${key} is there twice`);
    this.keys.add(key);
  }
}

it('streams groups keep their invariants in a seeded simulation', () => {
  runSeeds(seedsOf(4, 40), (seed) => new Simulation(seed).run());
});

it('streams groups with static members keep their invariants in a seeded simulation', () => {
  runSeeds(seedsOf(3, 40), (seed) => new Simulation(seed, 0.7).run());
});

it('a member that reports only its kept tasks is not waited for, although it is starting another', () => {
  new Simulation(1085014020).run();
});
