/**
 * Replays `__remote_log_metadata` into the `RemoteLog` of each partition (Kafka's ConsumerTask). It reads only the
 * metadata partitions that it is asked to follow: from the local log where this broker is the leader, and otherwise with
 * one long-polling Fetch per leader. It sees only committed events.
 */
import { takeAll } from '../../base/collections/take-all.ts';
import { REMOTE_LOG_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import type { RateLimitedWarnings } from '../../base/rate-limited-warnings.ts';
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode, errorName, isRetriable } from '../../protocol/error-codes.ts';
import { FIRST_FETCH_WITH_TOPIC_IDS } from '../../protocol/first-versions.ts';
import { type FetchResponse, fetch } from '../../protocol/generated/fetch.ts';
import { type ListOffsetsResponse, listOffsets } from '../../protocol/generated/list-offsets.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { type DecodedRecord, decodeBatches } from '../../protocol/records/decode-batch.ts';
import { CLAIM_PARTITION } from '../core/tiering/claim.ts';
import { RemoteSegments } from '../core/tiering/remote-segments.ts';
import {
  type ClaimEvent,
  decodeClaimEvent,
  decodeSegmentEvent,
  metadataPartitionOf,
  type TopicIdPartition,
} from '../core/tiering/segment-event.ts';
import {
  DamagedBatchError,
  requireIntactBatches,
  suspectOffset,
} from '../log/soundness/loaded-batches.ts';
import { findPeer } from '../node/metadata-view.ts';
import { CONSUMER_REPLICA_ID, consumerFetchRequest, offsetRequest } from '../peers/log-requests.ts';
import type { PeerOutcome } from '../peers/peers.ts';
import type { Partition } from '../replication/partition.ts';
import { RemoteLog } from './remote-log.ts';
import type { TierHost, TierTag } from './remote-tier.ts';

type Position = {
  readonly source: Partition;
  fetchOffset: number;
  /** Whether the position has reached the high watermark once. */
  isLoaded: boolean;
  isInFlight: boolean;
  notBeforeMs: number;
  /** The offset of the first record that was read, or -1. */
  firstOffset: number;
  /** The end offset that `catchUp` waits for, or null once it is reached. */
  target: number | 'unknown' | 'asked' | null;
  askAtMs: number;
};

type CommittedClaim = { readonly event: ClaimEvent; readonly offset: number };

const LANE = 'tier-events';
/** ListOffsets requests must not wait behind a long poll. */
const OFFSETS_LANE = 'tier-offsets';
const SLICE_BYTES = 256 * 1024;
const FETCH_WAIT_MS = 500;
const TIMEOUT_MS = 30_000;
const RETRY_MS = 200;

export class MetadataReader {
  /** The logs that have had an event or have finished loading. The caller clears the set. */
  readonly changed: Set<RemoteLog> = new Set();
  private readonly host: TierHost;
  private readonly warnings: RateLimitedWarnings;
  private readonly logsByKey: Map<string, RemoteLog> = new Map();
  private readonly positions: Map<number, Position> = new Map();
  /** The positions in the Fetch that is in flight to each leader. */
  private readonly fetches: Map<number, Position[]> = new Map();
  private readonly claims: CommittedClaim[] = [];
  private sources: readonly Partition[] = [];
  /** When a position next needs attention without an event: after a backoff, or to read the next local slice. */
  private dueAtMs = Infinity;

  constructor(host: TierHost, warnings: RateLimitedWarnings) {
    this.host = host;
    this.warnings = warnings;
  }

  logs(): IterableIterator<RemoteLog> {
    return this.logsByKey.values();
  }

  open(owner: TopicIdPartition): RemoteLog {
    const key = keyOf(owner);
    let remote = this.logsByKey.get(key);
    if (remote === undefined) {
      remote = new RemoteLog(owner);
      this.logsByKey.set(key, remote);
      this.locate(remote);
    }
    return remote;
  }

  /** Forgets a log that has neither segments nor a replica. */
  release(remote: RemoteLog): void {
    if (remote.partition !== null || remote.segments.count > 0) return;
    const key = keyOf(remote.owner);
    if (this.logsByKey.get(key) === remote) this.logsByKey.delete(key);
  }

  /** Returns the metadata partition that has a log's events, or undefined while the topic does not exist. */
  sourceOf({ metadataPartition }: RemoteLog): Partition | undefined {
    return this.sources[metadataPartition];
  }

  isLoaded({ metadataPartition }: RemoteLog): boolean {
    return this.positions.get(metadataPartition)?.isLoaded === true;
  }

  /**
   * Makes `isCaughtUp` false until every event that is committed by now has been read. `isLoaded` does not show that:
   * the reader may lag, and a new leader's Fetch response can have an old high watermark.
   */
  catchUp({ metadataPartition }: RemoteLog): void {
    this.positions.get(metadataPartition)!.target = 'unknown';
  }

  isCaughtUp(remote: RemoteLog): boolean {
    return this.isLoaded(remote) && this.positions.get(remote.metadataPartition)!.target === null;
  }

  get claimSource(): Partition | undefined {
    return this.sources[CLAIM_PARTITION];
  }

  get hasLoadedClaims(): boolean {
    return this.positions.get(CLAIM_PARTITION)?.isLoaded === true;
  }

  get firstClaimOffset(): number {
    return this.positions.get(CLAIM_PARTITION)?.firstOffset ?? -1;
  }

  takeClaims(): readonly CommittedClaim[] {
    return takeAll(this.claims);
  }

  /** Follows the metadata partitions of these logs and of the claim, and those that this broker leads. */
  follow(logs: Iterable<RemoteLog>): void {
    const sources = this.host.partitions.findTopic(REMOTE_LOG_METADATA_TOPIC_NAME) ?? [];
    if (sources[0] !== this.sources[0]) this.startOver([...sources]);
    const wanted = this.sources.filter(
      ({ leaderId }, index) => index === CLAIM_PARTITION || leaderId === this.host.node.nodeId,
    );
    for (const source of [...wanted, ...[...logs].flatMap((it) => this.sourceOf(it) ?? [])]) {
      if (this.positions.has(source.partitionIndex)) continue;
      const position = {
        source,
        fetchOffset: 0,
        isLoaded: false,
        isInFlight: false,
        notBeforeMs: 0,
        firstOffset: -1,
        target: null,
        askAtMs: 0,
      };
      this.positions.set(source.partitionIndex, position);
    }
  }

  nextDeadlineMs(): number {
    return this.dueAtMs;
  }

  advance(nowMs: number): void {
    this.dueAtMs = Infinity;
    let hasRead = false;
    for (const position of this.positions.values()) {
      const { source, isInFlight, notBeforeMs } = position;
      if (position.target === 'unknown') this.findEnd(position, nowMs);
      if (isInFlight) continue;
      if (notBeforeMs > nowMs) this.dueAtMs = Math.min(this.dueAtMs, notBeforeMs);
      else if (source.leaderId !== this.host.node.nodeId) this.fetchFrom(source.leaderId);
      else hasRead ||= this.readLocally(position);
    }
    // One slice per call keeps ticks short while a long history loads.
    if (hasRead) this.dueAtMs = nowMs;
  }

  onFetched(leaderId: number, outcome: PeerOutcome<unknown>): void {
    const asked = this.fetches.get(leaderId) ?? [];
    this.fetches.delete(leaderId);
    const response = outcome.kind === 'replied' ? (outcome.response as FetchResponse) : null;
    const answers = new Map(
      response?.responses[0]?.partitions.map((it) => [it.partitionIndex, it]),
    );
    for (const position of asked) {
      position.isInFlight = false;
      const { partitionIndex } = position.source;
      if (this.positions.get(partitionIndex) !== position) continue;
      const answer = answers.get(partitionIndex);
      if (answer === undefined) {
        this.backOff(position, response?.errorCode || ErrorCode.NETWORK_EXCEPTION);
      } else if (answer.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
        this.findFirstEvent(position);
      } else if (answer.errorCode !== ErrorCode.NONE) {
        this.backOff(position, answer.errorCode);
      } else {
        this.replay(
          position,
          answer.records === null ? [] : [answer.records as Buffer],
          answer.highWatermark,
        );
      }
    }
  }

  onFirstEventFound(partitionIndex: number, outcome: PeerOutcome<unknown>): void {
    const position = this.positions.get(partitionIndex);
    if (position === undefined) return;
    position.isInFlight = false;
    const answer = offsetAnswerOf(outcome);
    if (answer?.errorCode === ErrorCode.NONE) position.fetchOffset = answer.offset;
    else this.backOff(position, answer?.errorCode ?? ErrorCode.NETWORK_EXCEPTION);
  }

  onEndFound(partitionIndex: number, outcome: PeerOutcome<unknown>): void {
    const position = this.positions.get(partitionIndex);
    if (position?.target !== 'asked') return;
    const answer = offsetAnswerOf(outcome);
    position.target = answer?.errorCode === ErrorCode.NONE ? answer.offset : 'unknown';
    if (position.target === 'unknown') position.askAtMs = this.host.node.nowMs + RETRY_MS;
    this.checkTarget(position);
  }

  /** A leader returns its latest offset only once that covers what its predecessors have committed (KIP-207). */
  private findEnd(position: Position, nowMs: number): void {
    const { source, askAtMs } = position;
    if (source.leaderId === this.host.node.nodeId) {
      if (source.log === null || source.log.isOffline) return;
      position.target = committedEndOf(source);
      this.checkTarget(position);
    } else if (askAtMs > nowMs) {
      this.dueAtMs = Math.min(this.dueAtMs, askAtMs);
    } else if (this.askForOffset(source, 'findEnd', LATEST_TIMESTAMP)) {
      position.target = 'asked';
    }
  }

  private checkTarget(position: Position): void {
    if (typeof position.target !== 'number' || position.fetchOffset < position.target) return;
    position.target = null;
    if (position.isLoaded) this.markChanged(position);
  }

  /** Adopts a new metadata topic. Partitions that are added to it later stay unused, so that no log changes its place. */
  private startOver(sources: readonly Partition[]): void {
    this.sources = sources;
    this.positions.clear();
    this.claims.length = 0;
    for (const remote of this.logs()) {
      remote.segments = new RemoteSegments();
      this.locate(remote);
      this.changed.add(remote);
    }
  }

  private locate(remote: RemoteLog): void {
    const count = this.sources.length;
    remote.metadataPartition = count === 0 ? -1 : metadataPartitionOf(remote.owner, count);
  }

  /** Returns whether there was anything to read. A pending disk read causes a tick of its own when it completes. */
  private readLocally(position: Position): boolean {
    const { log } = position.source;
    if (log === null || log.isOffline) return false;
    const endOffset = committedEndOf(position.source);
    if (position.fetchOffset > log.logEndOffset) position.fetchOffset = 0;
    position.fetchOffset = Math.max(position.fetchOffset, log.logStartOffset);
    if (position.fetchOffset >= log.highWatermark) {
      if (!position.isLoaded || position.target !== null) this.replay(position, [], endOffset);
      return false;
    }
    const read = log.read(position.fetchOffset, SLICE_BYTES, log.highWatermark, true);
    if (read.kind === 'failed') this.backOff(position, read.errorCode);
    if (read.kind !== 'data' || read.sizeBytes === 0) return false;
    this.replay(position, read.chunks, endOffset);
    return true;
  }

  private fetchFrom(leaderId: number): void {
    const { node, peers } = this.host;
    // Without a leader or its address there is nothing to do until the metadata changes.
    const address = this.fetches.has(leaderId) ? undefined : findPeer(node, leaderId);
    if (address === undefined) return;
    const asked = [...this.positions.values()].filter(({ source, isInFlight, notBeforeMs }) => {
      return source.leaderId === leaderId && !isInFlight && notBeforeMs <= node.nowMs;
    });
    for (const position of asked) position.isInFlight = true;
    this.fetches.set(leaderId, asked);
    const offsets = asked.map(({ source, fetchOffset }) => ({
      partition: source.partitionIndex,
      fetchOffset,
    }));
    const waitMs = asked.every(({ isLoaded }) => isLoaded) ? FETCH_WAIT_MS : 0;
    const request = consumerFetchRequest(asked[0]!.source.topicId, offsets, waitMs);
    const tag = { kind: 'tier', purpose: 'readEvents', id: leaderId } as const;
    const call = { api: fetch, request, minVersion: FIRST_FETCH_WITH_TOPIC_IDS };
    peers.send(
      { address, role: 'broker', lane: LANE, timeoutMs: TIMEOUT_MS, tag, ...call },
      node.nowMs,
    );
  }

  /** Restarts at the first event, after retention or an unclean election has removed the next one. */
  private findFirstEvent(position: Position): void {
    position.isInFlight = this.askForOffset(position.source, 'findFirstEvent', EARLIEST_TIMESTAMP);
  }

  /** Returns whether there is another broker to ask. */
  private askForOffset(source: Partition, purpose: TierTag['purpose'], timestamp: number): boolean {
    const { node, peers } = this.host;
    const address = findPeer(node, source.leaderId);
    if (address === undefined || source.leaderId === node.nodeId) return false;
    const request = offsetRequest(CONSUMER_REPLICA_ID, source, -1, timestamp);
    const tag = { kind: 'tier', purpose, id: source.partitionIndex } as const;
    const call = { api: listOffsets, request };
    peers.send(
      { address, role: 'broker', lane: OFFSETS_LANE, timeoutMs: TIMEOUT_MS, tag, ...call },
      node.nowMs,
    );
    return true;
  }

  private replay(position: Position, chunks: readonly Buffer[], endOffset: number): void {
    try {
      for (const chunk of chunks) requireIntactBatches(chunk);
      for (const { records, lastOffset, isControlBatch } of chunks.flatMap(decodeBatches)) {
        for (const record of isControlBatch ? [] : records) {
          if (record.offset >= position.fetchOffset) this.apply(position, record);
        }
        position.fetchOffset = Math.max(position.fetchOffset, lastOffset + 1);
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      const { log, leaderId } = position.source;
      if (error instanceof DamagedBatchError && log !== null && leaderId === this.host.node.nodeId)
        suspectOffset(log, position.fetchOffset);
      this.warn(position, error.message);
      position.notBeforeMs = this.host.node.nowMs + TIMEOUT_MS;
    }
    this.checkTarget(position);
    if (position.isLoaded || position.fetchOffset < endOffset) return;
    position.isLoaded = true;
    this.markChanged(position);
  }

  private markChanged(position: Position): void {
    for (const remote of this.logs()) {
      if (remote.metadataPartition === position.source.partitionIndex) this.changed.add(remote);
    }
  }

  private apply(position: Position, { value, offset }: DecodedRecord): void {
    if (position.firstOffset < 0) position.firstOffset = offset;
    try {
      const event = decodeSegmentEvent(value ?? Buffer.alloc(0));
      if (event === null) {
        const claim = position.source === this.claimSource ? decodeClaimEvent(value!) : null;
        if (claim !== null) this.claims.push({ event: claim, offset });
        return;
      }
      const remote = this.open(event.owner);
      remote.segments.apply(event);
      this.changed.add(remote);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.warn(position, `skipped the invalid record at offset ${offset}: ${error.message}`);
    }
  }

  private backOff(position: Position, errorCode: number): void {
    if (!isRetriable(errorCode) || errorCode === ErrorCode.CORRUPT_MESSAGE)
      this.warn(position, errorName(errorCode));
    position.notBeforeMs = this.host.node.nowMs + RETRY_MS;
    this.dueAtMs = Math.min(this.dueAtMs, position.notBeforeMs);
  }

  private warn({ source }: Position, error: string): void {
    const partition = `${source.topic}-${source.partitionIndex}`;
    this.warnings.warn(this.host.node.nowMs, 'cannot read the metadata of remote segments', {
      partition,
      error,
    });
  }
}

/** Returns a bound for the committed records of a local leader, which may not know yet what its predecessor committed. */
function committedEndOf({ log, leader }: Partition): number {
  return Math.max(log!.highWatermark, leader?.epochStartOffset ?? log!.writtenEndOffset);
}

function offsetAnswerOf(
  outcome: PeerOutcome<unknown>,
): { readonly errorCode: number; readonly offset: number } | undefined {
  const response = outcome.kind === 'replied' ? (outcome.response as ListOffsetsResponse) : null;
  return response?.topics[0]?.partitions[0];
}

function keyOf({ id, partition }: { readonly id: Uuid; readonly partition: number }): string {
  return `${id}:${partition}`;
}
