/**
 * Simulates a share group that reads one partition while brokers crash, shut down and are partitioned. The faults hit
 * the partition leader and the share coordinator, which are rarely the same broker. The group must reach the end of the
 * partition with a consistent history (`share-history.ts`). With a dead-letter queue, the faults also hit its leader.
 */

import { ShareStateClient } from '../../src/broker/coordinators/share-state/share-state-client.ts';
import { ConfigResourceType } from '../../src/protocol/config/resource-type.ts';
import { createSimClusterTopic } from '../support/create-topic.ts';
import { checkStateInvariants } from './checkers/state-invariants.ts';
import { replace, type Undo } from './mutation.ts';
import { requestNode } from './request-node.ts';
import { GROUP, initializeGroup, leaderOf, STATE_TOPIC } from './share-groups.ts';
import { ShareHistory, type Term } from './share-history.ts';
import { ShareMember, type ShareWorld } from './share-member.ts';
import { SimCluster } from './sim-cluster.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  recordsOf,
} from './topics.ts';

const TOPIC = 't';
const DEAD_LETTER_TOPIC = 'dlq.t';
const BATCHES = 40;
const BATCH_RECORDS = 5;
const RECORDS = BATCHES * BATCH_RECORDS;
const LOCK_MS = 1000;
const DELIVERY_COUNT_MAX = 5;
const TROUBLE_MS = 15_000;
/** Long enough for a broker to abandon a state write when `isPatient` is false. */
const AWAY_MS_MAX = 7000;
const WHOLE_MS_MAX = 1500;
const END_MS_MAX = 30_000;
const MEMBERS = ['a', 'b', 'c'];

const PROPERTIES = {
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.snapshot.update.records.per.snapshot': '10',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.record.lock.duration.ms': String(LOCK_MS),
  'group.share.delivery.count.limit': String(DELIVERY_COUNT_MAX),
  'broker.session.timeout.ms': '1000',
  'broker.heartbeat.interval.ms': '200',
};

export class ShareSimulation {
  readonly counts = { kills: 0, stops: 0, cuts: 0 };
  private readonly cluster: SimCluster;
  private readonly history: ShareHistory;
  private readonly world: ShareWorld;
  private readonly members: readonly ShareMember[];
  private readonly isPatient: boolean;
  private readonly hasDeadLetterQueue: boolean;

  constructor(seed: number, hasDeadLetterQueue: boolean) {
    this.hasDeadLetterQueue = hasDeadLetterQueue;
    this.isPatient = seed % 4 < 2;
    // With a minimum ISR of 3, nothing can be persisted while a node is down, so acknowledgements are rolled back.
    const minIsr = { 'share.coordinator.state.topic.min.isr': String(2 + (seed % 2)) };
    const cluster = new SimCluster({ seed, properties: { ...PROPERTIES, ...minIsr } }).start();
    this.cluster = cluster;
    this.history = new ShareHistory(RECORDS, LOCK_MS, DELIVERY_COUNT_MAX);
    const topicId = this.createTopic(seed);
    this.world = {
      prng: cluster.prng.split(),
      history: this.history,
      topicId,
      nowMs: () => cluster.clock.nowMs,
      connect: () => this.connect(),
      isEnding: false,
    };
    this.members = MEMBERS.map((memberId) => new ShareMember(this.world, memberId));
  }

  /** Runs the simulation and returns the anomalies found, if any. */
  run(): readonly string[] {
    const undo = this.isPatient ? null : giveUpSoon();
    try {
      return this.play();
    } finally {
      undo?.();
    }
  }

  private play(): readonly string[] {
    const { cluster, history, world } = this;
    const { clock, prng } = cluster;
    const troubleEndMs = clock.nowMs + TROUBLE_MS;
    let nextTroubleMs = clock.nowMs;
    while (clock.nowMs < troubleEndMs && history.anomalies.length === 0) {
      if (clock.nowMs >= nextTroubleMs) {
        this.trouble();
        const isAway = cluster.cuts.size > 0 || cluster.nodes.some(({ isUp }) => !isUp);
        nextTroubleMs = clock.nowMs + prng.below(isAway ? AWAY_MS_MAX : WHOLE_MS_MAX);
      }
      this.step();
      for (const { isUp, sim } of cluster.nodes) if (isUp) checkStateInvariants(sim.broker);
      if (this.hasStuckRecords()) return ['records wait for a state write that has ended'];
    }
    cluster.heal();
    for (const { nodeId, isUp } of cluster.nodes) if (!isUp) cluster.restart(nodeId);
    world.isEnding = true;
    const endMs = clock.nowMs + END_MS_MAX;
    while (history.anomalies.length === 0 && !this.isAtEnd()) {
      const nextLookMs = clock.nowMs + 500;
      while (clock.nowMs < nextLookMs) this.step();
      if (clock.nowMs > endMs) return ['the group does not get to the end'];
    }
    // The members' last acknowledgements may have been persisted before they got the responses.
    for (const member of this.members) member.leave();
    if (history.anomalies.length === 0) history.checkEnd();
    if (history.anomalies.length === 0 && this.hasDeadLetterQueue) this.checkDeadLetters();
    return history.anomalies;
  }

  private step(): void {
    this.cluster.step();
    for (const member of this.members) member.step();
  }

  /** Injects or ends a fault. Only one node fails at a time, so two of three replicas keep the acknowledged data. */
  private trouble(): void {
    const { cluster, counts } = this;
    const { prng } = cluster;
    const down = cluster.nodes.find(({ isUp }) => !isUp);
    const leaderId = leaderOf(cluster, TOPIC);
    const isLeader = leaderId > 0 && prng.chance(0.5);
    const nodeId = isLeader ? leaderId : 1 + prng.below(cluster.nodes.length);
    if (down !== undefined) {
      cluster.restart(down.nodeId);
    } else if (cluster.cuts.size > 0) {
      cluster.heal();
    } else if (!this.isWhole()) {
      // A replica is still catching up.
    } else if (prng.chance(0.4)) {
      counts.kills++;
      cluster.kill(nodeId);
    } else if (prng.chance(0.3)) {
      counts.stops++;
      cluster.stopCleanly(nodeId, () => this.members.forEach((member) => void member.step()));
    } else {
      counts.cuts++;
      if (prng.chance(0.5)) cluster.partition([nodeId]);
      else cluster.partitionOneWay(nodeId, prng.chance(0.5));
    }
  }

  /** The history seldom shows such records, because the next leader change releases them. */
  private hasStuckRecords(): boolean {
    return this.cluster.nodes
      .flatMap(({ isUp, sim }) => (isUp ? [...sim.broker.sharePartitions.values()] : []))
      .some(({ state, writesInFlight }) => {
        const awaitedIds = new Set(state?.runs.flatMap(({ transition }) => transition?.id ?? []));
        return awaitedIds.size > writesInFlight;
      });
  }

  private isWhole(): boolean {
    const { nodes } = this.cluster;
    return nodes.every(({ sim }) =>
      [TOPIC, STATE_TOPIC, ...(this.hasDeadLetterQueue ? [DEAD_LETTER_TOPIC] : [])].every(
        (name) => {
          const topic = sim.broker.image.topicsByName.get(name);
          return topic?.partitions[0]?.isr.length === nodes.length;
        },
      ),
    );
  }

  private connect(): ReturnType<ShareWorld['connect']> {
    const { cluster, world } = this;
    const up = cluster.nodes.filter(({ isUp }) => isUp);
    const { image } = up[world.prng.below(up.length)]!.sim.broker;
    const leaderId = image.topicsByName.get(TOPIC)?.partitions[0]?.leader ?? -1;
    const leader = up.find(({ nodeId }) => nodeId === leaderId);
    if (leader === undefined || !leader.sim.broker.isReady) return null;
    const { life, sim } = leader;
    const term = (): Term => {
      const { leaderEpoch = -1 } = sim.broker.partitions.find(TOPIC, 0) ?? {};
      return { nodeId: leaderId, life, leaderEpoch };
    };
    return { connection: sim.connect(), term };
  }

  private createTopic(seed: number): string {
    const { cluster } = this;
    const topic = { name: TOPIC, numPartitions: 1, replicationFactor: 3, configs: [] };
    const request = { topics: [topic], timeoutMs: 10_000 };
    const { topicId } = requestNode(cluster, 1, 'CreateTopics', 7, request).topics[0]!;
    initializeGroup(cluster, topicId, 1);
    // Where state can be persisted while a node is down, dead letters cannot, so their writes fail.
    if (this.hasDeadLetterQueue) this.createDeadLetterQueue(3 - (seed % 2));
    cluster.runUntil(() => this.isWhole(), 'replicas everywhere');
    for (let i = 0; i < BATCHES; i++) {
      const batch = batchOf(Array.from({ length: BATCH_RECORDS }, (_, at) => `${i}-${at}`));
      const produce = produceRequest(TOPIC, 0, batch);
      requestNode(cluster, leaderOf(cluster, TOPIC), 'Produce', PRODUCE_BY_NAME, produce);
    }
    return topicId;
  }

  private createDeadLetterQueue(minIsr: number): void {
    const { cluster } = this;
    createSimClusterTopic(cluster, 1, DEAD_LETTER_TOPIC, {
      replicationFactor: 3,
      configs: {
        'errors.deadletterqueue.group.enable': 'true',
        'min.insync.replicas': String(minIsr),
      },
    });
    const configs = [
      { name: 'errors.deadletterqueue.topic.name', value: DEAD_LETTER_TOPIC },
      { name: 'errors.deadletterqueue.copy.record.enable', value: 'true' },
    ];
    const resources = [{ resourceType: ConfigResourceType.GROUP, resourceName: GROUP, configs }];
    requestNode(cluster, 1, 'IncrementalAlterConfigs', 1, { resources });
  }

  private checkDeadLetters(): void {
    const { cluster, history } = this;
    cluster.runUntil(() => this.isWhole(), 'replicas everywhere');
    const request = fetchRequest(DEAD_LETTER_TOPIC, 0, 0);
    const leaderId = leaderOf(cluster, DEAD_LETTER_TOPIC);
    const { responses } = requestNode(cluster, leaderId, 'Fetch', FETCH_BY_NAME, request);
    const offsets: Set<number> = new Set();
    for (const { value, headers } of recordsOf(responses[0]!.partitions[0]!)) {
      const offset = Number(
        String(headers.find(({ key }) => key === '__dlq.errors.offset')!.value),
      );
      offsets.add(offset);
      if (String(value) !== `${Math.floor(offset / BATCH_RECORDS)}-${offset % BATCH_RECORDS}`)
        history.anomalies.push(`the dead letter of record ${offset} has the value ${value}`);
    }
    history.checkDeadLetters(offsets);
  }

  /** Returns whether the group's lag is 0 according to the share coordinator. */
  private isAtEnd(): boolean {
    const { cluster, world } = this;
    const nodeId = leaderOf(cluster, STATE_TOPIC);
    if (nodeId < 0 || !cluster.areAllReady) return false;
    const partitions = [{ partition: 0, leaderEpoch: -1 }];
    const request = { groupId: GROUP, topics: [{ topicId: world.topicId, partitions }] };
    const { results } = requestNode(cluster, nodeId, 'ReadShareGroupStateSummary', 1, request);
    const { errorCode, startOffset, deliveryCompleteCount } = results[0]!.partitions[0]!;
    return errorCode === 0 && startOffset + deliveryCompleteCount === RECORDS;
  }
}

/**
 * Makes the broker abandon a state write after seconds instead of half a minute, because no outage here lasts that
 * long.
 */
function giveUpSoon(): Undo {
  return replace<'retryMsFor', () => number>(
    ShareStateClient.prototype,
    'retryMsFor',
    () => () => 0,
  );
}
