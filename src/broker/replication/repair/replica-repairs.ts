/**
 * Reports the damage of local replicas, and repairs it from the other replicas, one segment at a time. It reads them as a
 * consumer does, so any replica can supply committed records, including a follower on Apache Kafka.
 */
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { FIRST_FETCH_WITH_TOPIC_IDS } from '../../../protocol/first-versions.ts';
import { type FetchResponse, fetch } from '../../../protocol/generated/fetch.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import type { BrokerLifecycle } from '../../controller/broker-lifecycle.ts';
import { MetadataVersion } from '../../core/metadata/features.ts';
import { metadataVersionOf, type PartitionImage } from '../../core/metadata/image.ts';
import type { Fault } from '../../core/replica/faults.ts';
import { NO_PEER, PENDING, type PeerAnswer, type Refusal } from '../../core/replica/peer-answer.ts';
import { type Action, actionFor } from '../../core/replica/repair-table.ts';
import type { AffectedRecords } from '../../core/why/node-facts.ts';
import type { Log } from '../../log/log.ts';
import type { LogManager } from '../../log/manager/log-manager.ts';
import type { RangeFetch } from '../../log/repair/range-fetch.ts';
import { SegmentRepair } from '../../log/repair/segment-repair.ts';
import { describeDamage, type Hole } from '../../log/scan/hole.ts';
import { findPeer } from '../../node/metadata-view.ts';
import type { NodeView } from '../../node/node-view.ts';
import { consumerFetchRequest } from '../../peers/log-requests.ts';
import type { PeerOutcome, PeerSender } from '../../peers/peers.ts';
import type { Partition } from '../partition.ts';
import type { PartitionTable } from '../partition-table.ts';
import type { LostStarts } from './lost-starts.ts';

export type RepairTag = { readonly kind: 'repair'; readonly attempt: Attempt };

type DamagedReplica = {
  readonly partition: Partition;
  failureCount: number;
  retryAtMs: number;
  /** The base offset from which the current round looks for a damaged segment. */
  nextOffset: number;
  /** Why the last attempt failed. */
  obstacles: string[];
  /** Whether each obstacle is a replica without a good copy. */
  isOnlyCopy?: boolean;
  /** The refusals of the current round. */
  refusals: Refusal[];
  /** What the other replicas have answered until the last round. */
  answer: PeerAnswer;
  /** When idempotent producers stop waiting for the repair. Infinity before they wait, and -1 afterwards. */
  holdUntilMs: number;
};

type Attempt = {
  readonly replica: DamagedReplica;
  readonly repair: SegmentRepair;
  /** The range that `candidates` belong to. */
  fetch: RangeFetch | null;
  /** The brokers that have not failed to supply the next batches. The first is asked. */
  candidates: number[];
  isInFlight: boolean;
  readonly suppliers: Set<number>;
  readonly refusals: Map<number, Refusal>;
};

const BACKOFF_MS_MIN = 500;
const BACKOFF_MS_MAX = 30_000;
/** Retention and truncations remove damage without notice. */
const CHECK_INTERVAL_MS = 1000;
/** Long enough for a peer's restart, and half of Java's `delivery.timeout.ms`. */
const HOLD_MS = 60_000;
const HOLD_BACKOFF_MS_MAX = 2000;
const REFUSAL_TEXTS = {
  down: 'is down',
  silent: 'does not respond',
  behind: 'has no committed copy',
  redirects: 'redirects readers',
  noGoodCopy: 'has no good copy',
} as const;
const RANGES_NAMED_MAX = 3;
const SLICES_PER_TICK = 4;

export class ReplicaRepairs {
  repairedRangeCount = 0;
  /** The partitions whose leadership this broker gives up, until `ReplicaManager` takes them. */
  readonly yielded: Partition[] = [];
  private readonly node: NodeView;
  private readonly logs: LogManager;
  private readonly partitions: PartitionTable;
  private readonly lifecycle: BrokerLifecycle | null;
  private readonly peers: PeerSender<RepairTag>;
  private readonly lostStarts: LostStarts;
  private readonly damaged: Map<Partition, DamagedReplica> = new Map();
  private attempt: Attempt | null = null;
  private checkAtMs = 0;

  constructor(
    node: NodeView,
    logs: LogManager,
    partitions: PartitionTable,
    lifecycle: BrokerLifecycle | null,
    peers: PeerSender<RepairTag>,
    lostStarts: LostStarts,
  ) {
    this.node = node;
    this.logs = logs;
    this.partitions = partitions;
    this.lifecycle = lifecycle;
    this.peers = peers;
    this.lostStarts = lostStarts;
  }

  get damagedRangeCount(): number {
    let count = 0;
    for (const { log } of this.damaged.keys()) count += log?.damage.length ?? 0;
    return count;
  }

  /** Returns whether the producer state lacks damaged batches that a repair may still supply. */
  awaitsProducerState(partition: Partition, log: Log): boolean {
    const replica = this.damaged.get(partition);
    const mayWait =
      replica === undefined ? log.store.damagedLogs.has(log) : replica.holdUntilMs >= 0;
    const peers = log.hasPeers ? PENDING : NO_PEER;
    return mayWait && this.decide('producerState', partition, log, peers) === 'hold';
  }

  nextDeadlineMs(): number {
    const { store, soundness } = this.logs;
    if (store.isClosing) return Infinity;
    if (store.damagedLogs.size > 0) return 0;
    const { attempt } = this;
    if (
      attempt?.isInFlight === false &&
      (!soundness.repair.isWaiting || attempt.repair.fetch?.isWaiting)
    )
      return 0;
    return this.damaged.size > 0 ? this.checkAtMs : Infinity;
  }

  /** Must run in each tick once the broker knows its partitions. */
  advance(): void {
    const { damagedLogs, isClosing } = this.logs.store;
    if ((damagedLogs.size === 0 && this.damaged.size === 0 && this.attempt === null) || isClosing)
      return;
    for (const { topic, partition: index } of damagedLogs) {
      const partition = this.partitions.find(topic, index);
      if (partition === undefined) continue;
      const known = this.damaged.get(partition);
      const replica = known ?? {
        partition,
        failureCount: 0,
        retryAtMs: 0,
        nextOffset: 0,
        obstacles: [],
        refusals: [],
        answer: PENDING,
        holdUntilMs: Infinity,
      };
      this.damaged.set(partition, replica);
      this.checkAtMs = 0;
    }
    damagedLogs.clear();
    if (this.node.nowMs >= this.checkAtMs) this.checkReplicas();
    for (let slice = 0; slice < SLICES_PER_TICK && this.attempt?.isInFlight === false; slice++) {
      this.step(this.attempt);
    }
  }

  onOutcome({ attempt }: RepairTag, outcome: PeerOutcome<unknown>): void {
    attempt.isInFlight = false;
    const brokerId = attempt.candidates[0]!;
    const refusal: Refusal | null =
      outcome.kind === 'failed'
        ? { kind: 'silent' }
        : this.take(attempt, brokerId, outcome.response as FetchResponse);
    if (refusal !== null) {
      this.refuse(attempt, refusal);
      return;
    }
    attempt.suppliers.add(brokerId);
    // A replica that lacked the last batches may have the next ones.
    const others = this.peersOf(attempt.replica).filter((id) => id !== brokerId);
    attempt.candidates = attempt.fetch!.allowsGaps ? [brokerId] : [brokerId, ...others];
  }

  /** Returns why the response is of no use, or null. */
  private take(attempt: Attempt, brokerId: number, response: FetchResponse): Refusal | null {
    const result = response.responses[0]?.partitions[0];
    const errorCode = response.errorCode || (result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
    if (result === undefined || errorCode !== ErrorCode.NONE) return { kind: 'error', errorCode };
    if (result.preferredReadReplica >= 0) return { kind: 'redirects' };
    const { partition } = attempt.replica;
    const isr = this.imageOf(partition)?.isr ?? [];
    const records = (result.records as Buffer | null) ?? EMPTY_BYTES;
    const isInSync = isr.includes(brokerId) && isr.includes(this.node.nodeId);
    if (attempt.fetch!.offer({ records, isInSync })) return null;
    const peerEndOffset = partition.leader?.find(brokerId)?.logEndOffset ?? -1;
    const endsBefore = peerEndOffset >= 0 && peerEndOffset <= attempt.fetch!.fetchOffset;
    return { kind: records.length === 0 && !endsBefore ? 'behind' : 'noGoodCopy' };
  }

  private decide(fault: Fault, { leaderId }: Partition, log: Log, answer: PeerAnswer): Action {
    return actionFor(fault, log, leaderId === this.node.nodeId ? 'leader' : 'follower', answer);
  }

  private refuse(attempt: Attempt, refusal: Refusal): void {
    attempt.refusals.set(attempt.candidates.shift()!, refusal);
  }

  private checkReplicas(): void {
    const { nowMs } = this.node;
    this.checkAtMs = nowMs + CHECK_INTERVAL_MS;
    for (const replica of this.damaged.values()) {
      this.lostStarts.check(replica.partition, this.peersOf(replica));
      const { log } = replica.partition;
      if (log === null || log.isOffline || log.damage.length === 0) {
        this.forget(replica);
        continue;
      }
      this.report(replica, log);
      this.limitHold(replica, log);
      if (replica.retryAtMs > nowMs) this.checkAtMs = Math.min(this.checkAtMs, replica.retryAtMs);
      else if (this.attempt === null && !log.isBeingRewritten) this.begin(replica, log);
    }
  }

  private limitHold(replica: DamagedReplica, log: Log): void {
    const { nowMs, logger } = this.node;
    if (!this.awaitsProducerState(replica.partition, log)) return;
    replica.holdUntilMs = Math.min(replica.holdUntilMs, nowMs + HOLD_MS);
    replica.retryAtMs = Math.min(replica.retryAtMs, nowMs + HOLD_BACKOFF_MS_MAX);
    const action = this.decide('producerState', replica.partition, log, replica.answer);
    if (nowMs < replica.holdUntilMs && action === 'hold') return;
    replica.holdUntilMs = -1;
    logger.warn(
      `The producer state of ${log.topic}-${log.partition} was rebuilt without the damaged batches. ` +
        'If this replica leads before their repair, a batch that a producer retries can be stored twice.',
    );
  }

  private forget({ partition }: DamagedReplica): void {
    this.damaged.delete(partition);
    partition.log?.missing.onRepairsEnded();
    this.node.findings.clear(subjectOf(partition), 'recordsDamaged');
  }

  /** Begins to repair the round's next segment, or ends the round. */
  private begin(replica: DamagedReplica, log: Log): void {
    const peers = this.peersOf(replica).length > 0 ? PENDING : NO_PEER;
    const fetches = this.decide('damage', replica.partition, log, peers) === 'fetch';
    const next = log.damage.find(
      ({ segment, range }) =>
        segment.baseOffset >= replica.nextOffset &&
        (fetches || range.endOffset <= Math.max(range.startOffset, log.logStartOffset)),
    );
    if (next === undefined) {
      this.endRound(replica, log);
      return;
    }
    replica.nextOffset = next.segment.baseOffset + 1;
    const repair = new SegmentRepair(log, next.segment);
    this.logs.soundness.repair.add(
      repair.run(),
      log.scopeOf('repairing', () => repair.isStale),
    );
    this.attempt = {
      replica,
      repair,
      fetch: null,
      candidates: [],
      isInFlight: false,
      suppliers: new Set(),
      refusals: new Map(),
    };
  }

  private endRound(replica: DamagedReplica, log: Log): void {
    const backoffMs = Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * 2 ** replica.failureCount++);
    replica.retryAtMs = this.node.nowMs + backoffMs;
    replica.nextOffset = 0;
    this.checkAtMs = Math.min(this.checkAtMs, replica.retryAtMs);
    const { partition, failureCount: roundCount, refusals } = replica;
    replica.answer = { kind: 'refusals', roundCount, refusals };
    replica.refusals = [];
    if (this.decide('damage', partition, log, replica.answer) === 'report')
      log.missing.onRepairFailed();
    const stopsFollower = log.damage.some(({ range: { startOffset, endOffset } }) =>
      partition.leader?.inSyncFollowersAt(startOffset).some((it) => it.logEndOffset < endOffset),
    );
    if (stopsFollower && this.decide('stuckFollower', partition, log, replica.answer) === 'yield')
      this.yieldLeadership(partition);
  }

  /**
   * Makes the controller elect another member of the ISR. No request does only that, so the replica is reported as lost
   * (KIP-858). Older metadata has no directories, and the whole broker must then be fenced for a moment.
   */
  private yieldLeadership(partition: Partition): void {
    const { logger, image } = this.node;
    const { topic, partitionIndex } = partition;
    const hasDirectories = metadataVersionOf(image) >= MetadataVersion.DIRECTORY_ASSIGNMENT;
    if (!hasDirectories && this.wouldFencingLoseRecords()) {
      logger.warn(
        `Keeping the leadership of the damaged ${topic}-${partitionIndex}, ` +
          'because fencing this broker would start an unclean election.',
      );
      return;
    }
    logger.warn(
      `Giving up the leadership of ${topic}-${partitionIndex}, because its followers cannot copy damaged records.`,
    );
    if (hasDirectories) this.yielded.push(partition);
    else this.lifecycle?.requestFencing();
  }

  /** Returns whether this broker is the only in-sync replica of a partition that would then get an unclean election. */
  private wouldFencingLoseRecords(): boolean {
    return [...this.partitions.values()].some(
      (it) => it.leader !== null && it.isrCount === 1 && it.config.uncleanLeaderElectionEnable,
    );
  }

  private step(attempt: Attempt): void {
    const lane = this.logs.soundness.repair;
    lane.advance();
    const { fetch: wanted } = attempt.repair;
    if (lane.isEmpty) this.finish(attempt);
    else if (wanted?.isWaiting) this.ask(attempt, wanted);
  }

  private ask(attempt: Attempt, wanted: RangeFetch): void {
    const { node } = this;
    if (attempt.fetch !== wanted) attempt.candidates = this.peersOf(attempt.replica);
    attempt.fetch = wanted;
    const [brokerId] = attempt.candidates;
    if (brokerId === undefined) {
      wanted.giveUp();
      return;
    }
    const address = findPeer(node, brokerId);
    if (address === undefined || node.image.brokers.get(brokerId)?.fenced !== false) {
      this.refuse(attempt, { kind: 'down' });
      return;
    }
    const { topicId, partitionIndex } = attempt.replica.partition;
    const position = { partition: partitionIndex, fetchOffset: wanted.fetchOffset };
    attempt.isInFlight = true;
    this.peers.send(
      {
        address,
        role: 'broker',
        lane: 'repair',
        api: fetch,
        request: consumerFetchRequest(topicId, [position], 0),
        minVersion: FIRST_FETCH_WITH_TOPIC_IDS,
        timeoutMs: node.config.int('request.timeout.ms'),
        tag: { kind: 'repair', attempt },
      },
      node.nowMs,
    );
  }

  private finish({ replica, repair, suppliers, refusals }: Attempt): void {
    this.attempt = null;
    this.checkAtMs = 0;
    const { repaired, segment, obstacle } = repair;
    replica.obstacles = [...refusals]
      .sort(([a], [b]) => a - b)
      .map(([id, why]) => `broker ${id} ${describeRefusal(why)}`);
    replica.refusals.push(...refusals.values());
    replica.isOnlyCopy =
      obstacle === null && [...refusals.values()].every((it) => it.kind === 'noGoodCopy');
    if (obstacle !== null) replica.obstacles = [obstacle];
    if (repaired.length === 0) return;
    replica.obstacles = [];
    this.repairedRangeCount += repaired.length;
    this.partitions.touch(replica.partition);
    const ranges = repaired.flatMap((range) => readablePart(repair.log, range));
    if (ranges.length === 0) return;
    const source = suppliers.size === 0 ? '' : ` from broker ${[...suppliers].join(' and ')}`;
    this.node.logger.warn(
      `Repaired ${segment.file.path}${source}: ${ranges.map(describeDamage).join(', ')}.`,
    );
  }

  /** Returns the other replicas. Each round begins with another one, because a range with gaps must come from one. */
  private peersOf({ partition, failureCount }: DamagedReplica): number[] {
    const others = this.imageOf(partition)?.replicas.filter((id) => id !== this.node.nodeId) ?? [];
    return others.map((_, i) => others[(i + failureCount) % others.length]!);
  }

  private imageOf({ topicId, partitionIndex }: Partition): PartitionImage | undefined {
    return this.node.image.topicsById.get(topicId)?.partitions[partitionIndex];
  }

  private report({ partition, obstacles, isOnlyCopy }: DamagedReplica, log: Log): void {
    const damage = log.damage.flatMap(({ segment, range }) =>
      readablePart(log, range).map((part) => ({ segment, range: part })),
    );
    if (damage.length === 0) return;
    const places = damage
      .slice(0, RANGES_NAMED_MAX)
      .map(({ segment, range }) => `${segment.file.path}, ${describeDamage(range)}`);
    if (damage.length > places.length) places.push(`and ${damage.length - places.length} more`);
    let remedy = 'It is fetching them from another replica.';
    let onlyCopy: AffectedRecords['onlyCopy'];
    if (!log.hasPeers || log.missing.hasRepairFailed) {
      const why = log.hasPeers ? obstacles.join(', ') : 'the partition has no other replica';
      remedy =
        `Readers get an error at these offsets, because ${why || 'the repair has failed'}. ` +
        'See "Damaged files" in docs/operating/durability.md.';
      const { startOffset: firstOffset, endOffset } = damage[0]!.range;
      if (log.hasPeers && why && isOnlyCopy && firstOffset < endOffset && endOffset < Infinity)
        onlyCopy = { logDirectory: log.logDirectory.path, firstOffset };
    }
    const { topic, partitionIndex } = partition;
    const sentence =
      `Broker ${this.node.nodeId} has damaged records of ${topic}-${partitionIndex} ` +
      `in ${places.join('; ')}. ${remedy}`;
    const { startOffset, endOffset } = damage.at(-1)!.range;
    const lastOffset = endOffset === Infinity ? startOffset : endOffset - 1;
    const records = { partition: `${topic}-${partitionIndex}`, lastOffset, onlyCopy };
    this.node.findings.raise(
      subjectOf(partition),
      { cause: 'recordsDamaged', sentence, topic, records },
      'error',
    );
  }
}

function describeRefusal(refusal: Refusal): string {
  if (refusal.kind === 'error') return `returns ${errorName(refusal.errorCode)}`;
  return REFUSAL_TEXTS[refusal.kind];
}

/** Omits the offsets of a removed file that lie below the log start offset. No reader misses them, and no repair fetches them. */
function readablePart({ logStartOffset }: Log, range: Hole): Hole[] {
  const { startBytes, startOffset, endOffset } = range;
  if (startBytes > 0 || startOffset === endOffset) return [range];
  if (endOffset <= logStartOffset) return [];
  return [{ ...range, startOffset: Math.max(startOffset, logStartOffset) }];
}

function subjectOf({ topicId, partitionIndex }: Partition): string {
  return `${topicId}-${partitionIndex}`;
}
