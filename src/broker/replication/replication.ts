/**
 * Manages the replicated partitions that this broker leads: it tracks follower progress, and requests ISR changes from
 * the controller (ReplicaManager, AlterPartitionManager). Partitions with one replica are not tracked.
 */
import { assert } from '../../base/assert.ts';
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import {
  type AlterPartitionRequest,
  type AlterPartitionResponse,
  type AlterPartitionResponsePartitionData,
  alterPartition,
} from '../../protocol/generated/alter-partition.ts';
import type { ControllerChannel, ControllerReply } from '../controller/controller-channel.ts';
import type { BrokerImage, PartitionImage } from '../core/metadata/image.ts';
import {
  type Eligibility,
  type FollowerProgress,
  PartitionLeader,
  type ProposedIsr,
} from '../core/replica/leader.ts';
import { TombstoneHold } from '../core/replica/tombstone-hold.ts';
import type { Log } from '../log/log.ts';
import type { BrokerCounters } from '../node/broker-counters.ts';
import type { TicketOpener } from '../node/internal-tickets.ts';
import type { NodeView } from '../node/node-view.ts';
import { NO_TICKET } from '../node/response-queue.ts';
import type { Partition } from './partition.ts';
import type { PartitionTable } from './partition-table.ts';

/** The delay before a failed AlterPartition request is retried. As in AlterPartitionManager, only one is in flight. */
const RETRY_BACKOFF_MS = 50;
const TIMEOUT_MS = 60_000;

/** The errors which mean that the controller has the same partition state and did not apply the change. */
const NOT_APPLIED_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.OPERATION_NOT_ATTEMPTED,
  ErrorCode.INELIGIBLE_REPLICA,
]);
/**
 * The errors which mean that this broker's partition state is stale. A retry cannot succeed; a new image will resolve
 * it.
 */
const STALE_STATE_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.NEW_LEADER_ELECTED,
]);

/** Routes the controller's response to `onAltered`. */
export type ReplicationFollowUp = { readonly kind: 'isrAltered' };

type Proposal = { readonly partition: Partition; readonly proposed: ProposedIsr };

export class Replication {
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly channel: ControllerChannel;
  private readonly tickets: TicketOpener<ReplicationFollowUp>;
  private readonly counters: BrokerCounters;
  private readonly eligibility: Eligibility;
  private readonly led: Set<Partition>;
  private readonly holds: WeakMap<PartitionLeader, TombstoneHold> = new WeakMap();
  private proposals: Proposal[];
  private inFlight: readonly Proposal[];
  private nextShrinkCheckAtMs: number;
  private nextAskAtMs: number;

  constructor(
    node: NodeView,
    partitions: PartitionTable,
    channel: ControllerChannel,
    tickets: TicketOpener<ReplicationFollowUp>,
    counters: BrokerCounters,
  ) {
    this.node = node;
    this.partitions = partitions;
    this.channel = channel;
    this.tickets = tickets;
    this.counters = counters;
    this.eligibility = {
      isEligible: (brokerId, brokerEpoch) =>
        isEligible(node.image.brokers.get(brokerId), brokerEpoch),
      isAlive: (brokerId) => node.image.brokers.get(brokerId)?.fenced === false,
    };
    this.led = new Set();
    this.proposals = [];
    this.inFlight = [];
    this.nextShrinkCheckAtMs = Infinity;
    this.nextAskAtMs = 0;
  }

  /** Starts or updates this broker's leadership of a partition from the image. */
  lead(partition: Partition, image: PartitionImage, log: Log): void {
    const { nowMs, nodeId } = this.node;
    const { leader } = partition;
    assert(image.leader === nodeId, 'only the leader tracks followers');
    if (image.replicas.length === 1) {
      this.forget(partition);
    } else if (leader !== null && leader.leaderEpoch === image.leaderEpoch) {
      leader.onState(image, nowMs);
    } else {
      const { logEndOffset, highWatermark } = log;
      partition.notifiedEndOffset = -1;
      partition.leader = new PartitionLeader(nodeId, image, logEndOffset, highWatermark, nowMs);
      this.led.add(partition);
      if (this.nextShrinkCheckAtMs === Infinity) this.scheduleShrinkCheck();
    }
  }

  /** Stops tracking a partition that has another leader or was deleted. */
  forget(partition: Partition): void {
    partition.leader = null;
    partition.log?.holdTombstones(-Infinity);
    this.led.delete(partition);
  }

  /** Returns the high watermark, given that the local log is safely stored up to `safeEndOffset`. */
  highWatermarkOf(partition: Partition, leader: PartitionLeader, safeEndOffset: number): number {
    const { node } = this;
    assert(
      leader.leaderEpoch === partition.leaderEpoch,
      'follower progress from another leader epoch must not commit records',
    );
    return leader.advance(
      safeEndOffset,
      partition.log!.logEndOffset,
      partition.config.minInsyncReplicas,
      this.lagMsMax,
      this.eligibility,
      node.nowMs,
    );
  }

  /**
   * Records that a follower has everything before `fetchOffset`, and proposes adding it to the ISR if it has caught up.
   * Returns the follower's progress, or null if this broker does not track it as a follower of the partition.
   */
  onFollowerFetch(
    partition: Partition,
    brokerId: number,
    brokerEpoch: number,
    fetchOffset: number,
    logStartOffset: number,
  ): FollowerProgress | null {
    const { leader, log } = partition;
    const follower = leader?.find(brokerId);
    if (leader === null || log === null || follower === undefined) return null;
    const { nowMs } = this.node;
    const endOffset = log.writtenEndOffset;
    leader.onFollowerFetch(follower, fetchOffset, logStartOffset, brokerEpoch, endOffset, nowMs);
    if (log.config.cleanupCompact) {
      const hold = this.holds.get(leader) ?? new TombstoneHold();
      this.holds.set(leader, hold);
      const { deleteRetentionMs } = log.config;
      const isEmpty = fetchOffset <= logStartOffset;
      const fetch = { fetchOffset, isEmpty, highWatermark: log.highWatermark, deleteRetentionMs };
      log.holdTombstones(hold.onFetch(brokerId, fetch, nowMs));
    }
    const proposed = leader.proposeExpansion(follower, this.eligibility);
    if (proposed !== null) this.propose(partition, proposed);
    this.partitions.touch(partition);
    return follower;
  }

  /** Returns the lowest log start offset of the live replicas. */
  lowWatermarkOf({ leader }: Partition, { logStartOffset }: Log): number {
    return leader === null ? logStartOffset : leader.lowWatermark(logStartOffset, this.eligibility);
  }

  nextDeadlineMs(): number {
    const askAtMs =
      this.proposals.length > 0 && this.inFlight.length === 0 ? this.nextAskAtMs : Infinity;
    return Math.min(askAtMs, this.led.size > 0 ? this.nextShrinkCheckAtMs : Infinity);
  }

  onDeadlines(nowMs: number): void {
    if (this.nextShrinkCheckAtMs <= nowMs) this.checkShrink(nowMs);
    if (this.proposals.length > 0 && this.inFlight.length === 0 && this.nextAskAtMs <= nowMs) {
      this.ask();
    }
  }

  onAltered(reply: ControllerReply): void {
    const asked = this.inFlight;
    this.inFlight = [];
    const answers = indexResults(reply as AlterPartitionResponse | null);
    for (const proposal of asked) {
      const { topicId, partitionIndex } = proposal.partition;
      this.onAnswer(proposal, answers.get(topicId)?.get(partitionIndex));
    }
    if (this.proposals.length > 0) this.nextAskAtMs = this.node.nowMs + RETRY_BACKOFF_MS;
  }

  /**
   * Handles the AlterPartition result for one proposed ISR. The proposal is reverted only if the error proves that the
   * controller did not apply it (Partition.handleAlterPartitionError).
   */
  private onAnswer(
    proposal: Proposal,
    answer: AlterPartitionResponsePartitionData | undefined,
  ): void {
    const { partition, proposed } = proposal;
    const { leader } = partition;
    if (answer?.errorCode === ErrorCode.NONE) this.counters.onIsrChange(proposed.kind);
    // Ignore the result if the proposal is no longer pending: the new ISR may have arrived in the metadata first.
    if (leader === null || !leader.isPending(proposed)) return;
    const errorCode = answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (answer !== undefined && errorCode === ErrorCode.NONE) {
      leader.onProposalAccepted(proposed, answer.partitionEpoch);
      return;
    }
    // The controller has changed the partition meanwhile, for example at an election, a reassignment or a deletion.
    // A replica is ineligible once it has begun to shut down.
    const isOutdated =
      errorCode === ErrorCode.INELIGIBLE_REPLICA ||
      (STALE_STATE_ERRORS.has(errorCode) && errorCode !== ErrorCode.INVALID_REQUEST);
    this.node.logger[isOutdated ? 'debug' : 'warn']('the controller rejected an ISR change', {
      partition: `${partition.topic}-${partition.partitionIndex}`,
      error: errorName(errorCode),
    });
    if (NOT_APPLIED_ERRORS.has(errorCode)) leader.onProposalRejected(proposed);
    else if (!STALE_STATE_ERRORS.has(errorCode)) this.proposals.push(proposal);
  }

  private get lagMsMax(): number {
    return this.node.config.long('replica.lag.time.max.ms');
  }

  private scheduleShrinkCheck(): void {
    this.nextShrinkCheckAtMs = this.node.nowMs + this.lagMsMax / 2;
  }

  private checkShrink(nowMs: number): void {
    this.scheduleShrinkCheck();
    for (const partition of this.led) {
      const { leader, log } = partition;
      if (leader === null || log === null) continue;
      const proposed = leader.proposeShrink(log.logEndOffset, this.lagMsMax, nowMs);
      if (proposed !== null) this.propose(partition, proposed);
      // Recompute the high watermark, which a lagging follower may have been holding back.
      this.partitions.touch(partition);
    }
  }

  private propose(partition: Partition, proposed: ProposedIsr): void {
    this.proposals.push({ partition, proposed });
  }

  /** Sends all pending ISR changes to the controller in one AlterPartition request. */
  private ask(): void {
    const { node } = this;
    const current = this.proposals.filter(
      ({ partition, proposed }) => partition.leader?.isPending(proposed) === true,
    );
    this.proposals = [];
    if (current.length === 0) return;
    this.inFlight = current;
    const byTopic = new Map<string, AlterPartitionRequest['topics'][number]>();
    for (const { partition, proposed } of current) {
      const { topicId, partitionIndex } = partition;
      let topic = byTopic.get(topicId);
      if (topic === undefined) {
        topic = { topicId, partitions: [] };
        byTopic.set(topicId, topic);
      }
      topic.partitions.push({
        partitionIndex,
        leaderEpoch: proposed.leaderEpoch,
        newIsr: proposed.isr.map(({ brokerId }) => brokerId),
        newIsrWithEpochs: proposed.isr.map((member) => this.withOwnEpoch(member)),
        leaderRecoveryState: 0,
        partitionEpoch: proposed.partitionEpoch,
      });
    }
    const { nodeId: brokerId, brokerEpoch } = node;
    const request = { brokerId, brokerEpoch, topics: [...byTopic.values()] };
    const ticket = this.tickets.open(NO_TICKET, { kind: 'isrAltered' });
    this.channel.send(ticket, alterPartition, request, TIMEOUT_MS);
  }

  private withOwnEpoch(member: { readonly brokerId: number; readonly brokerEpoch: number }): {
    brokerId: number;
    brokerEpoch: number;
  } {
    const isSelf = member.brokerId === this.node.nodeId;
    const brokerEpoch = isSelf ? this.node.brokerEpoch : member.brokerEpoch;
    return { brokerId: member.brokerId, brokerEpoch };
  }
}

function isEligible(broker: BrokerImage | undefined, brokerEpoch: number): boolean {
  if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false;
  return brokerEpoch < 0 || brokerEpoch === broker.brokerEpoch;
}

/** Indexes the results by topic and partition, because a broker failure or restart changes many ISRs at once. */
function indexResults(
  response: AlterPartitionResponse | null,
): Map<Uuid, Map<number, AlterPartitionResponsePartitionData>> {
  const topics = response?.errorCode === ErrorCode.NONE ? response.topics : [];
  return new Map(
    topics.map(({ topicId, partitions }) => {
      return [topicId, new Map(partitions.map((answer) => [answer.partitionIndex, answer]))];
    }),
  );
}
