/**
 * Checks the open transactions of the partitions that this broker leads against their coordinators, and ends those whose markers
 * are lost (`core/transaction/resolve-transaction.ts`).
 *
 * Every new leader checks the transactions that it inherits, so a loss needs no record that would have to survive restarts and
 * follow the leadership. Until the coordinator has responded, the partition refuses that producer's records and markers with a
 * retriable error, but a Produce request waits first (`parked-writes.ts`). A transaction that continues is checked again until
 * it ends. A log has no transactional ids, so the first lookup goes to every coordinator.
 */
import { TRANSACTION_STATE_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { MetadataDeltaView } from '../../core/metadata/delta.ts';
import type { PartitionImage } from '../../core/metadata/image.ts';
import type { LookupSubject, ShardFacts } from '../../core/transaction/producer-lookup.ts';
import {
  type CoordinatorFacts,
  hasEndedBefore,
  isAmbiguous,
  type Resolution,
  resolveTransaction,
} from '../../core/transaction/resolve-transaction.ts';
import type { ProducerEntry } from '../../log/producers/producer-entry.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import { coordinatorPartition } from '../shards/coordinator-partition.ts';
import type { TransactionMarker } from '../shards/shard-host.ts';
import type { CoordinatorLookups, LookupResponse } from './coordinator-lookups.ts';
import type { Ending, LostMarkers } from './lost-markers.ts';
import { openRangeOf } from './marker-writer.ts';

const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 2000;
/** Apache Kafka omits a shard from its list until it has learned that it leads it. */
const UNLISTED_WAIT_MS = 1000;
/** How long a coordinator may need to abort a transaction after its timeout. */
const ABORT_DELAY_MS = 60_000;
/** After this time without a coordinator's response, an abort marker that may be an operator's is accepted. */
const ABORT_HOLD_MS = 5000;
const UNKNOWN_PRODUCER: CoordinatorFacts = { latest: null, receipt: null };

/** An open transaction that is being checked. */
export type Suspect = LookupSubject & {
  readonly partition: Partition;
  readonly leaderEpoch: number;
  readonly firstOffset: number;
  /** When the check began, a coordinator was last elected, or the wait for an abort marker began. */
  sinceMs: number;
  resolution: Resolution | null;
  transactionalId: string | null;
  /** The shards that do not know the producer. */
  readonly unknownIn: Set<number>;
  /** The shards on Apache Kafka that have not listed the producer, with the times of the first and the last such response. */
  readonly unlistedIn: Map<number, { readonly firstMs: number; readonly lastMs: number }>;
  /** Whether the producer has tried to write with a higher epoch. */
  isSuperseded: boolean;
  /** Whether the awaited marker may be that of an earlier transaction. */
  isUnproved: boolean;
};

export interface ResolverPorts {
  readonly lookups: CoordinatorLookups<Suspect>;
  readonly markers: LostMarkers;
  lookUpLocally(subjects: readonly LookupSubject[]): ShardFacts[];
}

export class TransactionResolver {
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly ports: ResolverPorts;
  /** By partition and producer id. */
  private readonly suspects: Map<Partition, Map<number, Suspect>> = new Map();
  private readonly seenEpochs: WeakMap<Partition, number> = new WeakMap();
  /** The end offsets at startup of the logs that may have lost a marker since the last run. */
  private readonly recoveredEnds: WeakMap<Partition, number> = new WeakMap();
  private hasStarted = false;
  private retryMs: number = RETRY_MS_MIN;
  private checkedAtMs: number = -Infinity;
  nextDeadlineMs: number = Infinity;

  constructor(node: NodeView, partitions: PartitionTable, ports: ResolverPorts) {
    this.node = node;
    this.partitions = partitions;
    this.ports = ports;
  }

  onMetadataDelta(delta: MetadataDeltaView): void {
    const { partitions, seenEpochs } = this;
    const changed = this.hasStarted
      ? delta.changedPartitions.map((it) => partitions.findById(it.topicId, it.partitionIndex))
      : partitions.values();
    if (!this.hasStarted && this.node.mayHaveLostWrites) {
      for (const it of partitions.values())
        if (it.log !== null && it.log.producers.firstUndecidedOffset >= 0)
          this.recoveredEnds.set(it, it.log.logEndOffset);
    }
    this.hasStarted = true;
    let hasNewCoordinator = false;
    for (const partition of changed) {
      if (partition === undefined || seenEpochs.get(partition) === partition.leaderEpoch) continue;
      seenEpochs.set(partition, partition.leaderEpoch);
      this.suspectAll(partition, null);
      hasNewCoordinator ||=
        partition.topic === TRANSACTION_STATE_TOPIC_NAME && partition.leaderId >= 0;
    }
    if (!hasNewCoordinator) return;
    // A coordinator that has lost the end of its log would never end the transactions that it has forgotten.
    for (const partition of partitions.values()) this.suspectAll(partition, 'continue');
    for (const suspect of this.prune()) suspect.sinceMs = this.node.nowMs;
    this.checkNow();
  }

  /** Makes the next `advance` ask the coordinators. */
  checkNow(): void {
    if (this.suspects.size === 0) return;
    this.nextDeadlineMs = this.node.nowMs;
    this.retryMs = RETRY_MS_MIN;
  }

  /** Returns the producer's open transaction, if no coordinator has responded about it yet, or its abort marker is on the way. */
  findUnchecked(partition: Partition, producerId: number): Suspect | undefined {
    const suspect = this.find(partition, producerId);
    return suspect?.resolution === null || suspect?.resolution === 'awaitAbort'
      ? suspect
      : undefined;
  }

  /** Returns whether the producer must retry a transactional write that the coordinator has verified, or need not verify. */
  holdsRecords(partition: Partition, producerId: number, producerEpoch: number): boolean {
    const entry = partition.log?.producers.find(producerId);
    if (entry === undefined || entry.currentTxnFirstOffset < 0) return false;
    if (producerEpoch < entry.producerEpoch || partition.leaderId !== this.node.nodeId)
      return false;
    if (producerEpoch > entry.producerEpoch) {
      this.suspect(partition, entry, null).isSuperseded = true;
    } else {
      const suspect = this.find(partition, producerId);
      if (suspect === undefined || suspect.resolution === 'continue') return false;
    }
    this.checkSoon();
    return true;
  }

  /** Returns whether the sender must retry a marker, because it may belong to a later transaction than the open one. */
  holdsMarker(partition: Partition, marker: TransactionMarker, mayBeManual: boolean): boolean {
    const { producerId, isCommit } = marker;
    const entry = partition.log?.producers.find(producerId);
    const needsLookup = entry !== undefined && mayBeRepeated(marker, entry);
    const suspect = needsLookup
      ? this.suspect(partition, entry, null)
      : this.find(partition, producerId);
    if (suspect === undefined) return false;
    const { producerEpoch, coordinatorEpoch } = entryOf(suspect)!;
    // The log rejects a fenced marker.
    if (marker.producerEpoch < producerEpoch || marker.coordinatorEpoch < coordinatorEpoch)
      return false;
    const { resolution } = suspect;
    if (resolution === 'continue' && !needsLookup) return false;
    if (resolution === (isCommit ? 'awaitCommit' : 'awaitAbort')) {
      if (needsLookup && suspect.isUnproved) this.ports.markers.reportUnproved(partition, marker);
      return false;
    }
    this.checkSoon();
    if (isCommit || !mayBeManual || resolution !== null) return true;
    if (this.node.nowMs - suspect.sinceMs < ABORT_HOLD_MS) return true;
    this.node.logger.warn(
      `Accepting an abort marker for the transaction of producer ${producerId} from offset ${suspect.firstOffset} of ` +
        `${suspect.topic}-${suspect.partitionIndex}, although no coordinator has confirmed that it is still open.`,
    );
    return false;
  }

  /** Asks the coordinators if that is due, and returns whether it was. */
  advance(): boolean {
    const { nowMs, nodeId, isStopping } = this.node;
    this.ports.markers.advance();
    if (nowMs < this.nextDeadlineMs) return false;
    const suspects = this.prune();
    this.nextDeadlineMs = Infinity;
    if (suspects.length === 0 || isStopping) return false;
    this.checkedAtMs = nowMs;
    this.nextDeadlineMs = nowMs + this.retryMs;
    this.retryMs = Math.min(2 * this.retryMs, RETRY_MS_MAX);
    for (const brokerId of new Set(this.shards.map(({ leader }) => leader))) {
      const indexes = this.shardsOf(brokerId);
      const asked = suspects.filter((it) => indexes.some((index) => !it.unknownIn.has(index)));
      if (brokerId < 0) this.onFailed(brokerId, asked);
      else if (asked.length === 0) continue;
      else if (brokerId === nodeId) this.onSearched(asked, this.ports.lookUpLocally(asked));
      else this.ports.lookups.start(brokerId, asked);
    }
    for (const suspect of suspects) this.conclude(suspect);
    return true;
  }

  onReply(brokerId: number, response: LookupResponse | null): void {
    const result = this.ports.lookups.onReply(brokerId, response);
    if (result === null || this.node.isStopping) return;
    const { subjects } = result;
    if (result.kind === 'searched') this.onSearched(subjects, result.shards);
    else if (result.kind === 'listed') this.onListed(brokerId, subjects, result.facts);
    else this.onFailed(brokerId, subjects);
    for (const suspect of subjects) this.conclude(suspect);
  }

  private onSearched(suspects: readonly Suspect[], shards: readonly ShardFacts[]): void {
    for (const { index, leaderEpoch, facts } of shards) {
      // A deposed coordinator does not know the transactions of its successor.
      if (leaderEpoch < (this.shards[index]?.leaderEpoch ?? Infinity)) continue;
      for (const [position, suspect] of suspects.entries()) {
        const known = facts.get(position);
        if (known === undefined) suspect.unknownIn.add(index);
        else this.resolve(suspect, known);
      }
    }
  }

  private onListed(
    brokerId: number,
    suspects: readonly Suspect[],
    facts: readonly (CoordinatorFacts | undefined)[],
  ): void {
    const { nowMs } = this.node;
    const indexes = this.shardsOf(brokerId);
    for (const [position, suspect] of suspects.entries()) {
      const known = facts[position];
      const { unlistedIn } = suspect;
      if (known === undefined) {
        for (const index of indexes)
          unlistedIn.set(index, {
            firstMs: unlistedIn.get(index)?.firstMs ?? nowMs,
            lastMs: nowMs,
          });
      } else if (
        indexes.includes(coordinatorPartition(known.latest!.transactionalId, this.shards.length))
      ) {
        this.resolve(suspect, known);
      }
    }
  }

  private onFailed(brokerId: number, suspects: readonly Suspect[]): void {
    for (const index of this.shardsOf(brokerId))
      for (const it of suspects) it.unlistedIn.delete(index);
  }

  private resolve(suspect: Suspect, facts: CoordinatorFacts): void {
    const entry = entryOf(suspect);
    if (entry === undefined || isEnding(suspect.resolution)) return;
    const { producerEpoch, previousTransaction } = entry;
    const { latest, receipt } = facts;
    // A later timestamp may come from another clock, or from before this one was set back. That justifies a
    // report, but no abort.
    const endedAtMs = previousTransaction?.endedAtMs ?? -1;
    const hasOneClock = this.node.image.brokers.size === 1 && endedAtMs <= this.node.wallMs;
    const isComparable = hasOneClock || endedAtMs === latest?.updatedAtMs;
    const previous = isComparable ? previousTransaction : null;
    suspect.isUnproved =
      latest !== null && hasEndedBefore({ previous: previousTransaction }, latest, receipt);
    const range = openRangeOf(suspect.partition.log!, entry);
    const open = { producerEpoch, previous, currentLeaderEpoch: suspect.leaderEpoch, ...range };
    const resolution = resolveTransaction(open, facts);
    const mayLackMarker = range.lastOffset < (this.recoveredEnds.get(suspect.partition) ?? 0);
    if (mayLackMarker && !isEnding(resolution) && isAmbiguous(facts))
      this.ports.markers.reportAmbiguous(suspect.partition, suspect.producerId, range);
    if (resolution === 'awaitAbort' && suspect.resolution !== resolution)
      suspect.sinceMs = this.node.nowMs;
    suspect.resolution = resolution;
    suspect.transactionalId = latest?.transactionalId ?? null;
    suspect.unlistedIn.clear();
  }

  /** Resolves a transaction that no coordinator has claimed, and appends the marker of one that has ended. */
  private conclude(suspect: Suspect): void {
    const { partition, producerId } = suspect;
    if (entryOf(suspect) === undefined) return;
    const unlistedMs = this.unlistedMs(suspect);
    if (unlistedMs >= this.unlistedMsMax(suspect)) this.resolve(suspect, UNKNOWN_PRODUCER);
    else if (unlistedMs >= UNLISTED_WAIT_MS) suspect.resolution ??= 'continue';
    // The coordinator's marker may be waiting for the ISR.
    if (partition.isUnderMinIsr) suspect.unlistedIn.clear();
    const { resolution, transactionalId } = suspect;
    if (isEnding(resolution) && this.partitions.checkLeader(partition) === ErrorCode.NONE)
      this.ports.markers.replace(partition, producerId, transactionalId, resolution);
  }

  /** Returns for how long no shard has listed the producer, or Infinity if it is certain that none knows it. */
  private unlistedMs({ unknownIn, unlistedIn }: Suspect): number {
    return this.shards.reduce((leastMs, _, index) => {
      if (unknownIn.has(index)) return leastMs;
      const times = unlistedIn.get(index);
      return Math.min(leastMs, times === undefined ? 0 : times.lastMs - times.firstMs);
    }, Infinity);
  }

  /** Returns the time after which a transaction has ended even if an ACL hides it. */
  private unlistedMsMax({ isSuperseded }: Suspect): number {
    const { config } = this.node;
    if (isSuperseded) return UNLISTED_WAIT_MS;
    if (config.boolean('transaction.two.phase.commit.enable')) return Infinity;
    return config.int('transaction.max.timeout.ms') + ABORT_DELAY_MS;
  }

  /** Skips the backoff, because a producer is waiting. */
  checkSoon(): void {
    this.nextDeadlineMs = Math.min(
      this.nextDeadlineMs,
      Math.max(this.node.nowMs, this.checkedAtMs + RETRY_MS_MIN),
    );
  }

  private suspectAll(partition: Partition, resolution: 'continue' | null): void {
    const { log, leaderId } = partition;
    if (leaderId !== this.node.nodeId || log === null || log.producers.firstUndecidedOffset < 0)
      return;
    for (const entry of log.producers.activeProducers())
      if (entry.currentTxnFirstOffset >= 0) this.suspect(partition, entry, resolution);
  }

  private suspect(
    partition: Partition,
    entry: ProducerEntry,
    resolution: 'continue' | null,
  ): Suspect {
    const { producerId, currentTxnFirstOffset: firstOffset } = entry;
    const known = this.find(partition, producerId);
    if (known !== undefined) return known;
    const { topic, topicId, partitionIndex, leaderEpoch } = partition;
    const suspect: Suspect = {
      producerId,
      topic,
      topicId,
      partitionIndex,
      partition,
      leaderEpoch,
      firstOffset,
      sinceMs: this.node.nowMs,
      resolution,
      transactionalId: null,
      unknownIn: new Set(),
      unlistedIn: new Map(),
      isSuperseded: false,
      isUnproved: false,
    };
    this.suspects.set(
      partition,
      (this.suspects.get(partition) ?? new Map()).set(producerId, suspect),
    );
    this.checkNow();
    return suspect;
  }

  private find(partition: Partition, producerId: number): Suspect | undefined {
    const suspect = this.suspects.get(partition)?.get(producerId);
    return suspect !== undefined && entryOf(suspect) !== undefined ? suspect : undefined;
  }

  /** Forgets the transactions that have ended or have another leader, and returns the others. */
  private prune(): Suspect[] {
    const left: Suspect[] = [];
    for (const [partition, byProducer] of this.suspects) {
      for (const suspect of byProducer.values()) {
        if (entryOf(suspect) === undefined) byProducer.delete(suspect.producerId);
        else left.push(suspect);
      }
      if (byProducer.size === 0) this.suspects.delete(partition);
    }
    return left;
  }

  private get shards(): readonly PartitionImage[] {
    return this.node.image.topicsByName.get(TRANSACTION_STATE_TOPIC_NAME)?.partitions ?? [];
  }

  private shardsOf(brokerId: number): number[] {
    return this.shards.flatMap(({ leader }, index) => (leader === brokerId ? [index] : []));
  }
}

/** Returns the producer's state while the same transaction is open under the same leader. */
function entryOf({
  partition,
  leaderEpoch,
  producerId,
  firstOffset,
}: Suspect): ProducerEntry | undefined {
  const entry = partition.log?.producers.find(producerId);
  return partition.leaderEpoch === leaderEpoch && entry?.currentTxnFirstOffset === firstOffset
    ? entry
    : undefined;
}

/** Returns whether a new coordinator's marker may be that of a transaction before the open one. */
function mayBeRepeated(marker: TransactionMarker, entry: ProducerEntry): boolean {
  return (
    entry.currentTxnFirstOffset >= 0 &&
    marker.producerEpoch === entry.producerEpoch &&
    marker.coordinatorEpoch > entry.coordinatorEpoch &&
    (marker.preparedAtMs ?? Infinity) <= (entry.previousTransaction?.endedAtMs ?? -1)
  );
}

function isEnding(resolution: Resolution | null): resolution is Ending {
  return resolution !== null && !['continue', 'awaitCommit', 'awaitAbort'].includes(resolution);
}
