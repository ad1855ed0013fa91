/**
 * An internal topic that is created lazily, when the first client needs it. Requests wait until the topic exists or a
 * timeout passes.
 *
 * If there were too few brokers at creation, the missing replicas are added later, by a broker that is new to the
 * cluster or by the broker that requested the creation. No other broker does this, so an operator's later reassignment
 * is kept.
 */

import {
  type AlterPartitionReassignmentsRequest,
  alterPartitionReassignments,
} from '../../../protocol/generated/alter-partition-reassignments.ts';
import {
  type CreateTopicsRequest,
  createTopics,
} from '../../../protocol/generated/create-topics.ts';
import type { ControllerChannel } from '../../controller/controller-channel.ts';
import { hasUsableDirectory } from '../../core/controller/brokers/directories.ts';
import {
  autoTopic,
  hasReassignment,
  missingReplicas,
} from '../../core/controller/topics/auto-topic-creation.ts';
import type { NodeView } from '../../node/node-view.ts';
import { NO_TICKET, type ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import { coordinatorPartition } from './coordinator-partition.ts';

/** The interval between attempts to create the topic. `WAIT_MS_MAX` is the longest time that a request waits for it. */
const CREATE_RETRY_MS = 1000;
const WAIT_MS_MAX = 10_000;

type Waiter = { readonly ticket: number; readonly deadlineMs: number };

export class InternalTopic {
  readonly name: string;
  private readonly node: NodeView;
  private readonly channel: ControllerChannel;
  private readonly responses: ResponseQueue;
  private waiters: Waiter[];
  private nextCreateAtMs: number;
  /** Whether this broker is responsible for adding missing replicas. It stays true until none is missing. */
  private isGrowing: boolean;
  /** When to check for missing replicas next. `Infinity` defers the check until another broker comes up. */
  private growAtMs: number;
  private liveBrokerCount: number;

  constructor(node: NodeView, channel: ControllerChannel, responses: ResponseQueue, name: string) {
    this.name = name;
    this.node = node;
    this.channel = channel;
    this.responses = responses;
    this.waiters = [];
    this.nextCreateAtMs = -Infinity;
    this.isGrowing = node.isNewToCluster;
    this.growAtMs = Infinity;
    this.liveBrokerCount = 0;
  }

  /** The number of partitions, or 0 while the topic does not exist. */
  get partitionCount(): number {
    return this.node.image.topicsByName.get(this.name)?.partitions.length ?? 0;
  }

  /** Returns the partition of a group id or transactional id. The topic must exist. */
  partitionFor(key: string): number {
    return coordinatorPartition(key, this.partitionCount);
  }

  /** Returns the leader of the key's partition, or -1 if there is none. */
  leaderFor(key: string): number {
    const topic = this.node.image.topicsByName.get(this.name);
    if (topic === undefined) return -1;
    return topic.partitions[this.partitionFor(key)]?.leader ?? -1;
  }

  /**
   * Waits for the topic, and requests its creation if it is missing. The ticket is completed, without a response body,
   * when the topic exists or the wait times out.
   */
  await(ticket: number): void {
    if (this.partitionCount > 0) {
      this.responses.putNone(ticket);
      return;
    }
    const { nowMs } = this.node;
    this.waiters.push({ ticket, deadlineMs: nowMs + WAIT_MS_MAX });
    this.create(nowMs);
  }

  /** Requests the topic's creation without waiting for it. */
  createIfMissing(): void {
    if (this.partitionCount === 0) this.create(this.node.nowMs);
  }

  notePlaces(note: NotePlace): void {
    for (const { ticket, deadlineMs } of this.waiters) {
      note(ticket, { kind: 'internalTopic', topic: this.name, deadlineMs });
    }
  }

  nextDeadlineMs(): number {
    const createAtMs = this.waiters.length === 0 ? Infinity : this.nextCreateAtMs;
    let deadlineMs = Math.min(this.growAtMs, createAtMs);
    for (const waiter of this.waiters) deadlineMs = Math.min(deadlineMs, waiter.deadlineMs);
    return deadlineMs;
  }

  onDeadlines(nowMs: number): void {
    if (this.growAtMs <= nowMs) this.grow(nowMs);
    if (this.waiters.length === 0) return;
    // All waiters have the same timeout, so the expired ones are at the front.
    const end = this.waiters.findIndex(({ deadlineMs }) => deadlineMs > nowMs);
    this.wakeFirst(end === -1 ? this.waiters.length : end);
    if (this.waiters.length > 0 && this.nextCreateAtMs <= nowMs) this.create(nowMs);
  }

  /** Handles a new metadata image, in which the topic or another broker may have appeared. */
  onImage(): void {
    if (this.partitionCount > 0) this.wakeAll();
    if (!this.isGrowing) return;
    if (this.isWhole()) {
      this.isGrowing = false;
      this.growAtMs = Infinity;
      return;
    }
    const count = this.liveBrokerIds().length;
    // Delay the check for missing replicas: a broker that is creating the topic may not know the newest broker yet.
    if (count > this.liveBrokerCount) this.growAtMs = this.node.nowMs + CREATE_RETRY_MS;
    this.liveBrokerCount = count;
  }

  /** Completes all waiting tickets, when the topic exists or at shutdown. */
  wakeAll(): void {
    this.wakeFirst(this.waiters.length);
  }

  private wakeFirst(count: number): void {
    for (const { ticket } of this.waiters.splice(0, count)) this.responses.putNone(ticket);
  }

  private grow(nowMs: number): void {
    const { config, image } = this.node;
    const topic = image.topicsByName.get(this.name);
    this.growAtMs = nowMs + CREATE_RETRY_MS;
    if (topic === undefined ? this.waiters.length > 0 : hasReassignment(topic)) return;
    // The topic does not exist, so stop adding replicas. The broker that creates it later will add them.
    if (topic === undefined) this.isGrowing = false;
    const missing = topic && missingReplicas(topic, config, this.liveBrokerIds());
    if (!missing) {
      this.growAtMs = Infinity;
      return;
    }
    const request: AlterPartitionReassignmentsRequest = {
      timeoutMs: CREATE_RETRY_MS,
      allowReplicationFactorChange: true,
      topics: [missing],
    };
    this.channel.send(NO_TICKET, alterPartitionReassignments, request, CREATE_RETRY_MS);
  }

  /**
   * Returns whether the topic exists, is not being reassigned, and has all the replicas that it should have. Registered
   * brokers that are down count as possible replicas, since they are expected to return.
   */
  private isWhole(): boolean {
    const { config, image } = this.node;
    const topic = image.topicsByName.get(this.name);
    if (topic === undefined || hasReassignment(topic)) return false;
    return missingReplicas(topic, config, [...image.brokers.keys()]) === null;
  }

  private liveBrokerIds(): number[] {
    const live: number[] = [];
    for (const broker of this.node.image.brokers.values()) {
      if (!broker.fenced && !broker.inControlledShutdown && hasUsableDirectory(broker)) {
        live.push(broker.brokerId);
      }
    }
    return live;
  }

  private create(nowMs: number): void {
    const { config } = this.node;
    if (nowMs < this.nextCreateAtMs) return;
    this.nextCreateAtMs = nowMs + CREATE_RETRY_MS;
    this.isGrowing = true;
    this.growAtMs = this.nextCreateAtMs;
    const request: CreateTopicsRequest = {
      topics: [autoTopic(this.name, config, this.liveBrokerIds().length)],
      timeoutMs: CREATE_RETRY_MS,
      validateOnly: false,
    };
    this.channel.send(NO_TICKET, createTopics, request, CREATE_RETRY_MS);
  }
}
