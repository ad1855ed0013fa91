/**
 * Gives up the removed oldest segments of a log (`log/soundness/lost-start.ts`) once no copy can exist: it advances the log start
 * offset and reports the loss.
 *
 * An only replica goes on at once. Any other leader first asks every replica which offsets it stores, and waits for those that
 * are down. If it lacks offsets 0 to 339, and another replica only 0 to 169, the log starts at 170 and a repair fetches the rest.
 */
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { type ListOffsetsResponse, listOffsets } from '../../../protocol/generated/list-offsets.ts';
import {
  EARLIEST_LOCAL_TIMESTAMP,
  LATEST_TIMESTAMP,
} from '../../../protocol/list-offsets-timestamps.ts';
import { HAS, LACKS, PENDING } from '../../core/replica/peer-answer.ts';
import { actionFor } from '../../core/replica/repair-table.ts';
import type { Log } from '../../log/log.ts';
import { mayDeleteFirst } from '../../log/manager/retention.ts';
import { firstStoredOffset } from '../../log/soundness/lost-start.ts';
import { deleteSegment } from '../../log/writing/log-deletion.ts';
import { findPeer } from '../../node/metadata-view.ts';
import type { NodeView } from '../../node/node-view.ts';
import { DEBUGGING_REPLICA_ID, offsetRequest } from '../../peers/log-requests.ts';
import type { PeerOutcome, PeerSender } from '../../peers/peers.ts';
import type { LossReports } from '../loss-reports.ts';
import type { Partition } from '../partition.ts';

/** One step of a survey, which asks the other replicas in turn for their first and their end offset. */
export type LostStartTag = {
  readonly kind: 'lostStart';
  readonly partition: Partition;
  readonly leaderEpoch: number;
  /** The replicas that have not returned both offsets. The first is being asked. */
  readonly brokerIds: readonly number[];
  /** The first offset of that replica, once it is known. */
  readonly peerStartOffset: number | null;
  /** The lowest offset that one of the earlier replicas stores. */
  readonly lowestOffset: number;
};

/** The first ListOffsets version with EARLIEST_LOCAL_TIMESTAMP. */
const LIST_OFFSETS_VERSION_MIN = 8;

export class LostStarts {
  private readonly node: NodeView;
  private readonly losses: LossReports;
  private readonly peers: PeerSender<LostStartTag>;
  private readonly surveyed: WeakSet<Partition> = new WeakSet();
  /** Why each partition's last survey has failed. A reason is logged once, although the survey repeats every second. */
  private readonly obstacles: WeakMap<Partition, string> = new WeakMap();

  constructor(node: NodeView, losses: LossReports, peers: PeerSender<LostStartTag>) {
    this.node = node;
    this.losses = losses;
    this.peers = peers;
  }

  /** Must run regularly for each damaged log. `brokerIds` are the other replicas. */
  check(partition: Partition, brokerIds: readonly number[]): void {
    const { log, leaderId, leaderEpoch } = partition;
    if (log === null || firstStoredOffset(log) === log.localLogStartOffset) return;
    const role = leaderId === this.node.nodeId ? 'leader' : 'follower';
    const action = actionFor('lostStart', log, role, PENDING);
    if (action === 'useTier') dropUploaded(log);
    else if (action === 'ask' && !this.surveyed.has(partition)) {
      const nothingKnown = { peerStartOffset: null, lowestOffset: Infinity };
      this.proceed({ kind: 'lostStart', partition, leaderEpoch, brokerIds, ...nothingKnown });
    }
  }

  onOutcome(tag: LostStartTag, outcome: PeerOutcome<unknown>): void {
    const { partition, leaderEpoch, brokerIds, peerStartOffset } = tag;
    const { log } = partition;
    this.surveyed.delete(partition);
    if (log === null || partition.leaderEpoch !== leaderEpoch) return;
    if (outcome.kind === 'failed') {
      const isTooOld = outcome.reason === 'unsupportedVersion';
      this.warn(
        tag,
        isTooOld ? `lacks ListOffsets v${LIST_OFFSETS_VERSION_MIN}` : 'does not respond',
      );
      return;
    }
    const result = (outcome.response as ListOffsetsResponse).topics[0]?.partitions[0];
    if (result?.errorCode !== ErrorCode.NONE || result.offset < 0) {
      this.warn(tag, `returns ${result?.errorCode ? errorName(result.errorCode) : 'no offset'}`);
      return;
    }
    if (peerStartOffset === null) {
      this.proceed({ ...tag, peerStartOffset: result.offset });
      return;
    }
    // A new replica starts at the log start offset, but has nothing yet.
    const hasRecords = result.offset > Math.max(peerStartOffset, log.logStartOffset);
    const lowestOffset = Math.min(tag.lowestOffset, hasRecords ? peerStartOffset : Infinity);
    this.proceed({ ...tag, brokerIds: brokerIds.slice(1), peerStartOffset: null, lowestOffset });
  }

  private warn({ partition, brokerIds }: LostStartTag, reason: string): void {
    const obstacle = `broker ${brokerIds[0]} ${reason}`;
    if (this.obstacles.get(partition) === obstacle) return;
    this.obstacles.set(partition, obstacle);
    this.node.logger.warn(
      `Cannot tell whether another replica has the removed first segments of ${partition.topic}-${partition.partitionIndex}, ` +
        `because ${obstacle}. The log start offset stays until every replica has responded to ListOffsets.`,
    );
  }

  /** Moves the log start offset past removed segments, but not past the first offset that another replica stores. */
  giveUp(partition: Partition, log: Log, peersStartOffset: number): void {
    const end = Math.min(firstStoredOffset(log), peersStartOffset);
    if (end <= log.logStartOffset) return;
    const from = log.logStartOffset;
    if (end > log.segments.active.baseOffset) log.roll(this.node.wallMs);
    log.moveLogStartOffset(end);
    const sentence =
      `Broker ${this.node.nodeId} has lost offsets ${from} to ${end - 1} of ${log.topic}-${log.partition}: their segment ` +
      `files in ${log.directory} were removed or emptied, and no other replica has the records. The log now starts at ` +
      `offset ${end}. To free space, lower retention.ms or retention.bytes instead.`;
    this.losses.raise(partition, `lost start at ${from}`, 'recordsMissing', sentence, {
      lastOffset: end - 1,
    });
  }

  private proceed(tag: LostStartTag): void {
    const { node } = this;
    const { partition, leaderEpoch, brokerIds, peerStartOffset } = tag;
    if (brokerIds.length === 0) {
      this.obstacles.delete(partition);
      const log = partition.log!;
      const answer = tag.lowestOffset > log.logStartOffset ? LACKS : HAS;
      if (actionFor('lostStart', log, 'leader', answer) === 'report')
        this.giveUp(partition, log, tag.lowestOffset);
      return;
    }
    const address = findPeer(node, brokerIds[0]!);
    if (address === undefined) {
      this.warn(tag, 'has no known address');
      return;
    }
    const timestamp = peerStartOffset === null ? EARLIEST_LOCAL_TIMESTAMP : LATEST_TIMESTAMP;
    this.surveyed.add(partition);
    this.peers.send(
      {
        address,
        role: 'broker',
        lane: 'repair',
        api: listOffsets,
        request: offsetRequest(DEBUGGING_REPLICA_ID, partition, leaderEpoch, timestamp),
        minVersion: LIST_OFFSETS_VERSION_MIN,
        timeoutMs: node.config.int('request.timeout.ms'),
        tag,
      },
      node.nowMs,
    );
  }
}

/** Drops the removed segments that the remote tier has, as local retention would, so that readers get them from there. */
function dropUploaded(log: Log): void {
  log.attempt('deleting from', () => {
    while (firstStoredOffset(log) > log.localLogStartOffset && mayDeleteFirst(log)) {
      deleteSegment(log, log.segments.first, 0);
      log.store.disk.flushDirectorySync(log.directory);
    }
  });
}
