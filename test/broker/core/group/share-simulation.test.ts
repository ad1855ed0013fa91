/**
 * A seeded simulation of a share group. Members join, change subscriptions, pause, crash and leave, while topics grow,
 * the coordinator fails over, and the share coordinator responds late, never, or with errors. After each step, the log
 * alone must rebuild the state (checked by the harness), and only initialized partitions may be assigned. After a quiet
 * period, every subscribed partition must be assigned, and deleting the group must delete all its share state.
 *
 * SEED=n runs one seed.
 */

import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import type {
  ShareDeletionReply,
  ShareInitReply,
  SharePartitionRef,
} from '../../../../src/broker/core/group/share/share-command.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { DeleteGroupsResponse } from '../../../../src/protocol/generated/delete-groups.ts';
import type { ShareGroupHeartbeatResponse } from '../../../../src/protocol/generated/share-group-heartbeat.ts';
import { runSeeds, seedsOf } from '../../../support/seeds.ts';
import { FakeCluster } from './fake-cluster.ts';
import { compacted, defaultGroupConfig, GroupHarness } from './group-harness.ts';

const GROUP = 'g';
const STEPS = 120;
const ROUND_MS = 5000;
const TOPICS = ['a', 'b', 'c'];

type Client = {
  readonly memberId: string;
  epoch: number;
  names: string[];
  owned: Set<string>;
  needsFullHeartbeat: boolean;
  /** The ticket of the client's request in flight. */
  ticket: number;
};

const keyOf = ({ topicId, partition }: SharePartitionRef): string => `${topicId}:${partition}`;

class Simulation {
  readonly prng: Prng;
  readonly cluster = new FakeCluster();
  readonly harness: GroupHarness;
  readonly clients: Client[] = [];
  /** The partitions that the share coordinator has state for. `told` holds its unprocessed initialization requests. */
  private readonly kept = new Set<string>();
  private readonly told: (readonly SharePartitionRef[])[] = [];
  private nextTicket = 1;
  private nextMember = 1;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    this.cluster.setTopic('a', 1 + this.prng.below(5));
    this.cluster.setTopic('b', 1 + this.prng.below(5));
    const assignmentIntervalMs = this.prng.chance(0.5) ? 0 : 1000;
    const share = { ...defaultGroupConfig.share, assignmentIntervalMs };
    this.harness = new GroupHarness({ ...defaultGroupConfig, share }, seed, this.cluster);
  }

  run(): void {
    for (let step = 0; step < STEPS; step++) {
      this.step();
      this.check();
    }
    if (this.harness.isHeld) this.harness.commit();
    this.deliver();
    this.settle();
    this.deleteGroup();
  }

  private step(): void {
    const { prng, clients, harness } = this;
    const roll = prng.below(100);
    const client = clients[prng.below(Math.max(1, clients.length))];
    if (roll < 8 && clients.length < 8) this.add();
    else if (roll < 10) this.grow('a');
    else if (roll < 12) this.grow('c');
    else if (roll < 14) this.failOver();
    else if (roll < 16) harness.isHeld = true;
    else if (roll < 26) harness.advanceTo(harness.nowMs + prng.below(20_000));
    else if (roll < 40) this.answer();
    else if (client === undefined) return;
    else if (roll < 44) this.change(client);
    else if (roll < 47) this.leave(client);
    else if (roll < 49) this.remove(client);
    else this.beat(client);
    if (harness.isHeld && prng.chance(0.3)) harness.commit();
    this.deliver();
  }

  private grow(topic: string): void {
    const { partitionCount = 0 } = this.cluster.findTopicByName(topic) ?? {};
    this.cluster.setTopic(topic, partitionCount + 1);
    this.harness.run({ kind: 'metadataChanged', hasNewTopics: partitionCount === 0 });
  }

  private add(): void {
    const memberId = `m${this.nextMember++}`;
    const names = this.someTopics();
    const fresh = { epoch: 0, owned: new Set<string>(), needsFullHeartbeat: true, ticket: 0 };
    this.clients.push({ memberId, names, ...fresh });
    this.beat(this.clients.at(-1)!);
  }

  private someTopics(): string[] {
    const names = TOPICS.filter(() => this.prng.chance(0.6));
    return names.length === 0 ? ['a'] : names;
  }

  private change(client: Client): void {
    client.names = this.someTopics();
    client.needsFullHeartbeat = true;
    this.beat(client);
  }

  private leave(client: Client): void {
    if (client.epoch > 0) this.send(client, -1, null);
    this.remove(client);
  }

  private remove(client: Client): void {
    this.clients.splice(this.clients.indexOf(client), 1);
  }

  private failOver(): void {
    this.harness.loseUncommitted();
    const { log } = this.harness;
    this.harness.reload(this.prng.chance(0.5) ? compacted(log, this.prng) : log);
    for (const client of this.clients) {
      client.needsFullHeartbeat ||= client.ticket !== 0;
      client.ticket = 0;
    }
  }

  private beat(client: Client): void {
    if (client.ticket !== 0) return;
    const isFull = client.needsFullHeartbeat || client.epoch === 0;
    client.ticket = this.send(client, client.epoch, isFull ? client.names : null);
    client.needsFullHeartbeat = false;
  }

  private send(client: Client, memberEpoch: number, names: readonly string[] | null): number {
    const ticket = this.nextTicket++;
    this.harness.run({
      kind: 'shareHeartbeat',
      ticket,
      clientId: 'c',
      clientHost: '/h',
      groupId: GROUP,
      memberId: client.memberId,
      memberEpoch,
      rackId: null,
      subscribedTopicNames: names,
    });
    return ticket;
  }

  private deliver(): void {
    for (const { ticket, response } of this.harness.replies.splice(0)) {
      if (!('toInitialize' in response)) continue;
      const reply = response as ShareInitReply<ShareGroupHeartbeatResponse>;
      if (reply.toInitialize.length > 0) this.told.push(reply.toInitialize);
      const client = this.clients.find((candidate) => candidate.ticket === ticket);
      if (client === undefined) continue;
      client.ticket = 0;
      // Some responses are lost.
      if (this.prng.chance(0.05)) client.needsFullHeartbeat = true;
      else hear(client, reply.response);
    }
  }

  /** Lets the share coordinator process one request fully, partly or not at all. Its response may be lost. */
  private answer(): void {
    const partitions = this.told.splice(this.prng.below(this.told.length + 1), 1)[0];
    if (partitions === undefined) return;
    const initialized = partitions.filter(() => this.prng.chance(0.8));
    const failed = partitions.filter((ref) => !initialized.includes(ref));
    for (const ref of initialized) this.kept.add(keyOf(ref));
    if (this.prng.chance(0.9)) this.note(initialized, failed);
  }

  private note(initialized: readonly SharePartitionRef[], failed: readonly SharePartitionRef[]) {
    const ticket = this.nextTicket++;
    const common = { kind: 'shareInitialized', ticket, groupId: GROUP } as const;
    this.harness.run({ ...common, initialized, failed });
  }

  private check(): void {
    const group = this.harness.hard.shareGroupById.get(GROUP);
    for (const member of group?.memberById.values() ?? []) {
      if (member.memberEpoch > group!.groupEpoch) throw new Error(`epoch of ${member.memberId}`);
      for (const [topicId, partitions] of member.assigned) {
        for (const partition of partitions) {
          const key = keyOf({ topicId, partition });
          if (!this.kept.has(key)) throw new Error(`${member.memberId} has ${key} without a state`);
        }
      }
    }
  }

  private settle(): void {
    for (let round = 0; round < 20; round++) {
      this.harness.advanceTo(this.harness.nowMs + ROUND_MS);
      for (const client of this.clients) this.beat(client);
      this.deliver();
      for (const partitions of this.told.splice(0)) {
        for (const ref of partitions) this.kept.add(keyOf(ref));
        this.note(partitions, []);
      }
      this.check();
    }
    const wanted = new Set<string>();
    const owned = new Set<string>();
    for (const client of this.clients) {
      for (const name of client.names) {
        const { topicId = '', partitionCount = 0 } = this.cluster.findTopicByName(name) ?? {};
        for (let partition = 0; partition < partitionCount; partition++) {
          wanted.add(keyOf({ topicId, partition }));
        }
      }
      for (const key of client.owned) owned.add(key);
    }
    expect([...owned].sort()).toEqual([...wanted].sort());
  }

  private deleteGroup(): void {
    for (const client of [...this.clients]) this.leave(client);
    this.harness.advanceTo(this.harness.nowMs + 60_000);
    if (!this.harness.hard.shareGroupById.has(GROUP)) return;
    const { toDelete } = this.askToDelete(false);
    for (const ref of toDelete) this.kept.delete(keyOf(ref));
    expect([...this.kept]).toEqual([]);
    if (toDelete.length > 0) {
      const { results } = this.askToDelete(true).response;
      expect(results).toEqual([{ groupId: GROUP, errorCode: ErrorCode.NONE, errorMessage: null }]);
    }
    expect(this.harness.hard.shareGroupById.size).toBe(0);
  }

  private askToDelete(areStatesDeleted: boolean): ShareDeletionReply<DeleteGroupsResponse> {
    this.harness.replies.length = 0;
    const ticket = this.nextTicket++;
    this.harness.run({ kind: 'deleteGroups', ticket, groupIds: [GROUP], areStatesDeleted });
    return this.harness.replies[0]!.response as ShareDeletionReply<DeleteGroupsResponse>;
  }
}

function hear(client: Client, response: ShareGroupHeartbeatResponse): void {
  const { errorCode, memberEpoch, assignment } = response;
  if (errorCode !== ErrorCode.NONE) {
    const { FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND } = ErrorCode;
    expect([FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND]).toContain(errorCode);
    client.epoch = 0;
    client.owned.clear();
    return;
  }
  client.epoch = memberEpoch;
  if (assignment === null) return;
  client.owned = new Set(
    assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => keyOf({ topicId, partition })),
    ),
  );
}

it('share groups keep their invariants in a seeded simulation', () => {
  runSeeds(seedsOf(3, 30), (seed) => new Simulation(seed).run());
});
