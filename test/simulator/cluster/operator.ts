/** Does what the manual tells an operator to do, and nothing else, and waits until the cluster has recovered. */
import type { Broker } from '../../../src/broker/broker.ts';
import {
  DIRECTORY_MIGRATING,
  type MetadataImageView,
} from '../../../src/broker/core/metadata/image.ts';
import { repairFiles } from '../../../src/broker/runtime/offline/repair-directory.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { askAny, deleteRemoteRecords } from './clients/admin.ts';
import type { Agent, Script } from './clients/agent.ts';
import { CoordinatorRoute, Route } from './clients/routing.ts';
import { SHARE_GROUP, SHARE_TOPIC } from './clients/share-member.ts';
import type { Disks } from './judge/disks.ts';
import type { Stage } from './stage.ts';
import { RECOVERY_MS, type Workload } from './workload.ts';

/** How long the operator watches an offline partition before it gives up its records. */
const UNCLEAN_ELECTION_DELAY_MS = 8000;
const UNCLEAN = 1;
/** A process also stops waiting for its disk, which replication can keep busy. */
const DRAIN_MS_MAX = 5000;

export class Operator {
  /** The nodes that have lost a log directory, or had one replaced by a backup, since the cluster was last whole. */
  readonly replaced: Set<number> = new Set();
  /** The disks just before the last damage. */
  beforeDamage: Disks | null = null;
  private readonly stage: Stage;
  private readonly workload: Workload;

  constructor(stage: Stage, workload: Workload) {
    this.stage = stage;
    this.workload = workload;
  }

  /** The most recent metadata of any running node. */
  get image(): MetadataImageView {
    const images = this.stage.machines.nodes
      .filter((it) => it.isUp)
      .map((it) => it.sim.broker.image);
    return images.reduce((a, b) => (b.metadataOffset > a.metadataOffset ? b : a));
  }

  start(nodeId: number): void {
    const { stage } = this;
    stage.note(`starting node ${nodeId}`);
    stage.failing.delete(nodeId);
    stage.machines.restart(nodeId);
  }

  /** Follows the phases of a graceful shutdown. The node may halt during any of them. */
  shutDown(nodeIds: readonly number[], stopsWholeCluster = false): void {
    const { stage } = this;
    const { machines } = stage;
    stage.note(`shutting down node ${nodeIds}`);
    for (const nodeId of nodeIds) machines.paused.delete(nodeId);
    const running = () => nodeIds.map((id) => machines.node(id)).filter(({ isUp }) => isUp);
    const phase = (begin: (broker: Broker) => void, isOver: (broker: Broker) => boolean): void => {
      for (const node of running()) {
        begin(node.sim.broker);
        node.isWoken = true;
      }
      stage.runFor(1);
      stage.waitFor(() => {
        const [late] = running().filter(({ sim }) => !isOver(sim.broker));
        return late && `node ${late.nodeId} has not shut down`;
      }, RECOVERY_MS);
    };
    phase(
      (it) => it.beginControlledShutdown(stopsWholeCluster),
      (it) => it.isControlledShutdownDone,
    );
    const drainEndMs = stage.nowMs + DRAIN_MS_MAX;
    phase(
      (it) => it.beginStop(),
      (it) => it.isDrained || stage.nowMs > drainEndMs,
    );
    for (const { sim } of running()) sim.net.cutClients();
    phase(
      (it) => it.beginClose(),
      (it) => it.hasShutDown,
    );
    for (const { nodeId, sim } of running()) {
      sim.broker.close();
      machines.kill(nodeId);
    }
  }

  /** Waits until every node runs, and every replica is in sync. */
  recover(): void {
    const { stage } = this;
    let electAtMs = stage.nowMs + UNCLEAN_ELECTION_DELAY_MS;
    // A node with a slow disk may trail the quorum for ever. After a while, a recent offset is enough.
    let [wantedOffset, recentOffset] = [Infinity, Infinity];
    if (stage.judge.isTierLost) this.skipLostTier();
    stage.waitFor(() => {
      for (const { nodeId, isUp } of stage.machines.nodes) if (!isUp) this.start(nodeId);
      if (stage.nowMs >= electAtMs) {
        electAtMs = stage.nowMs + UNCLEAN_ELECTION_DELAY_MS;
        [wantedOffset, recentOffset] = [recentOffset, this.image.metadataOffset];
        this.electReplaced();
        if (stage.isDamaged) this.giveUpDamage(this.beforeDamage!);
      }
      return this.findUnhealthy(wantedOffset);
    }, RECOVERY_MS);
    stage.isolated.clear();
    this.replaced.clear();
    if (!stage.isDamaged) stage.judge.findings.onWhole(() => stage.readDisks());
  }

  findUnhealthy(wantedOffset: number = Infinity): string | undefined {
    const { image } = this;
    const { machines, world } = this.stage;
    if (machines.findController() === undefined) return 'no controller is active';
    for (const { nodeId, sim } of machines.nodes) {
      const { broker } = sim;
      const registration = image.brokers.get(nodeId);
      const isRegistered = registration?.brokerEpoch === broker.brokerEpoch && !registration.fenced;
      if (!broker.isReady || (world.brokerIds.includes(nodeId) && !isRegistered))
        return `node ${nodeId} is not ready`;
      if (
        !broker.quorum.hasLiveLeader ||
        broker.image.metadataOffset < Math.min(wantedOffset, image.metadataOffset)
      )
        return `node ${nodeId} has not caught up with the quorum`;
      for (const { awaitsTier, topic, partitionIndex } of broker.partitions.values())
        if (awaitsTier) return `${topic}-${partitionIndex}: node ${nodeId} waits for the tier`;
      for (const { cause, sentence } of broker.findings.values()) {
        if (cause === 'notVoter') return sentence;
        if (cause === 'tierNotOwned' && !this.stage.judge.mayNeedTakeover)
          throw new Error(sentence);
      }
    }
    for (const { name, topicId, partitions } of image.topicsById.values()) {
      for (const [
        index,
        { leader, isr, replicas, addingReplicas, removingReplicas },
      ] of partitions.entries()) {
        const isMoving = addingReplicas.length + removingReplicas.length > 0;
        if (leader < 0 || isr.length < replicas.length || isMoving)
          return `${name}-${index}: the leader is ${leader}, and the ISR is [${isr}] of [${replicas}]`;
        // A replica reports its losses when it learns that it is in sync, and the judge must still know their cause.
        const unaware = replicas.find((id) => {
          const known = machines.node(id).sim.broker.image.topicsById.get(topicId)?.partitions[
            index
          ];
          return known?.replicas.includes(id) === true && !known.isr.includes(id);
        });
        if (unaware !== undefined)
          return `${name}-${index}: node ${unaware} has not learned that it is in sync`;
      }
    }
    return undefined;
  }

  /** "A consumer cannot read past an object that remains missing", until the partition's start has moved past it. */
  private skipLostTier(): void {
    for (const { name, partitionCount, configs } of this.stage.world.topics) {
      for (let index = 0; 'remote.storage.enable' in configs && index < partitionCount; index++)
        this.workload.spawn('the deletion', (it) =>
          deleteRemoteRecords(it, new Route(it, name, index)),
        );
    }
  }

  /**
   * "Start a replica that has the records, seek past them, or give them up." A follower cannot copy past damage, so this
   * gives up damaged records, but only those that no other disk had before the damage.
   */
  private giveUpDamage(before: Disks): void {
    const { stage } = this;
    const { machines, judge } = stage;
    for (const { nodeId, sim, isUp } of machines.nodes) {
      const hopeless = (isUp ? [...sim.broker.findings.values()] : []).flatMap(({ records }) => {
        if (records?.onlyCopy === undefined) return [];
        const { partition: name, onlyCopy } = records;
        const others = before.of(name).copies.filter((it) => it.nodeId !== nodeId);
        const isOnlyCopy = others.every(({ endOffset }) => endOffset <= onlyCopy.firstOffset);
        return isOnlyCopy ? { directory: onlyCopy.logDirectory, name } : [];
      });
      if (hopeless.length === 0) continue;
      this.shutDown([nodeId]);
      for (const { directory, name } of hopeless) {
        stage.note(`node ${nodeId} gives up the damaged records of ${name}`);
        judge.findings.onShortened(name);
        repairFiles(machines.disk(nodeId), directory);
      }
      this.start(nodeId);
    }
  }

  /** A partition with several replicas "stays offline if all its replicas are empty and in replaced log directories". */
  private electReplaced(): void {
    const { stage } = this;
    for (const { name, partitions } of this.image.topicsById.values()) {
      for (const [
        index,
        { leader, replicas, addingReplicas, directories },
      ] of partitions.entries()) {
        // A replica that a replaced reassignment was adding stays `MIGRATING`, and has never had a record.
        const isUnfilled = (id: number, at: number): boolean =>
          directories[at] === DIRECTORY_MIGRATING &&
          stage
            .readDisks()
            .of(`${name}-${index}`)
            .copies.every((it) => it.nodeId !== id || it.endOffset === 0);
        const isLost = (id: number, at: number): boolean =>
          this.replaced.has(id) || addingReplicas.includes(id) || isUnfilled(id, at);
        if (leader >= 0 || replicas.length === 1 || !replicas.every(isLost)) continue;
        if (!replicas.some((id) => this.replaced.has(id))) continue;
        // The controller cannot compare the logs before every replica has returned.
        if (replicas.some((id) => this.image.brokers.get(id)?.fenced !== false)) continue;
        stage.note(`electing an unclean leader of ${name}-${index}`);
        stage.reached.add('the operator elects an empty replica');
        const topicPartitions = [{ topic: name, partitions: [index] }];
        this.workload.spawn('the unclean election', function* (agent) {
          const request = { electionType: UNCLEAN, topicPartitions, timeoutMs: 3000 };
          yield* askAny(agent, 'ElectLeaders', 2, request);
        });
      }
    }
  }
}

/** Gives a share group that may have lost its state a new one. The group must have no members. */
export function* resetShareOffsets(agent: Agent): Script {
  const coordinator = new CoordinatorRoute(agent, SHARE_GROUP);
  const topics = [{ topicName: SHARE_TOPIC, partitions: [{ partitionIndex: 0, startOffset: 0 }] }];
  for (; ; yield* coordinator.retry()) {
    const request = { groupId: SHARE_GROUP, topics };
    const response = yield* agent.ask(
      yield* coordinator.find(),
      'AlterShareGroupOffsets',
      0,
      request,
    );
    const errorCode = response?.responses[0]?.partitions[0]?.errorCode;
    if (errorCode === ErrorCode.NONE) return;
    if (errorCode === ErrorCode.FENCED_STATE_EPOCH)
      yield* agent.ask(yield* coordinator.find(), 'DeleteGroups', 2, {
        groupsNames: [SHARE_GROUP],
      });
  }
}
