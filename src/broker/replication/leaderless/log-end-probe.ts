/**
 * Finds where the logs of leaderless partitions end on an Apache Kafka broker, which sends no reports.
 *
 * No request returns a follower's last leader epoch, so the probe uses two that a follower serves. ListOffsets with the
 * debugging replica id returns the log end offset. A consumer's Fetch beyond that offset returns a diverging epoch if the
 * log has reached `lastFetchedEpoch`, and OFFSET_OUT_OF_RANGE otherwise, which allows a binary search.
 */
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { FIRST_FETCH_WITH_TOPIC_IDS } from '../../../protocol/first-versions.ts';
import { type FetchResponse, fetch } from '../../../protocol/generated/fetch.ts';
import { type ListOffsetsResponse, listOffsets } from '../../../protocol/generated/list-offsets.ts';
import { LATEST_TIMESTAMP } from '../../../protocol/list-offsets-timestamps.ts';
import type { LogEndReport } from '../../../protocol/log-end-reports.ts';
import { findPeer } from '../../node/metadata-view.ts';
import type { NodeView } from '../../node/node-view.ts';
import { consumerFetchRequest, DEBUGGING_REPLICA_ID } from '../../peers/log-requests.ts';
import type { PeerRequest } from '../../peers/peer-connection.ts';
import type { PeerOutcome, PeerSender } from '../../peers/peers.ts';
import type { Partition } from '../partition.ts';

export type LogEndProbeTag = { readonly kind: 'logEndProbe'; readonly probe: LogEndProbe };

type Search = {
  readonly partition: Partition;
  readonly leaderEpoch: number;
  /** The log end offset, or -1 until it is known. */
  endOffset: number;
  highWatermark: number;
  /** The bounds of the log's last epoch, inclusive. */
  low: number;
  high: number;
};

type Query = Pick<PeerRequest<unknown>, 'api' | 'request' | 'minVersion'>;

const RETRY_BACKOFF_MS = 250;
/** A broker refuses requests for a moment after it is unfenced, so only a lasting failure is logged. */
const FAILURES_BEFORE_WARNING = 20;

export class LogEndProbe {
  readonly brokerId: number;
  readonly reports: LogEndReport[] = [];
  retryAtMs: number = Infinity;
  private readonly node: NodeView;
  private readonly peers: PeerSender<LogEndProbeTag>;
  private readonly brokerEpoch: number;
  private searches: Search[] = [];
  private isFetching = true;
  private failureCount = 0;

  constructor(node: NodeView, peers: PeerSender<LogEndProbeTag>, brokerId: number) {
    this.node = node;
    this.peers = peers;
    this.brokerId = brokerId;
    this.brokerEpoch = node.image.brokers.get(brokerId)!.brokerEpoch;
  }

  add(partition: Partition): void {
    const { leaderEpoch } = partition;
    this.searches.push({
      partition,
      leaderEpoch,
      endOffset: -1,
      highWatermark: 0,
      low: -1,
      high: leaderEpoch,
    });
  }

  /** Sends the next request. The two kinds alternate, so that a partition that keeps failing blocks no other. */
  send(): void {
    const { node, searches } = this;
    this.retryAtMs = Infinity;
    const address = findPeer(node, this.brokerId);
    if (address === undefined) {
      this.retryLater('it has no endpoint on the inter-broker listener');
      return;
    }
    const withEnd = searches.filter(({ endOffset }) => endOffset >= 0);
    const withoutEnd = searches.filter(({ endOffset }) => endOffset < 0);
    this.isFetching = withoutEnd.length === 0 || (withEnd.length > 0 && !this.isFetching);
    const query = this.isFetching ? epochQuery(withEnd) : endOffsetQuery(withoutEnd);
    const timeoutMs = node.config.int('request.timeout.ms');
    const tag = { kind: 'logEndProbe', probe: this } as const;
    this.peers.send(
      { address, role: 'broker', lane: 'log-ends', timeoutMs, tag, ...query },
      node.nowMs,
    );
  }

  /** Returns whether there are new reports. */
  onOutcome(outcome: PeerOutcome<unknown>): boolean {
    if (outcome.kind === 'failed') {
      this.retryLater(`the request failed (${outcome.reason})`);
      return false;
    }
    const errorCode = this.isFetching
      ? takeEpochs(this.searches, outcome.response as FetchResponse)
      : takeEndOffsets(this.searches, outcome.response as ListOffsetsResponse);
    const isDone = ({ low, high }: Search): boolean => low === high;
    const done = this.searches.filter(isDone);
    this.searches = this.searches.filter((it) => !isDone(it));
    for (const search of done) this.reports.push(this.reportOf(search));
    if (errorCode !== ErrorCode.NONE) this.retryLater(errorName(errorCode));
    else if (this.searches.length > 0) this.send();
    return done.length > 0;
  }

  private retryLater(reason: string): void {
    this.retryAtMs = this.node.nowMs + RETRY_BACKOFF_MS;
    if (++this.failureCount !== FAILURES_BEFORE_WARNING) return;
    this.node.logger.warn(
      `cannot find where the logs of leaderless partitions end on broker ${this.brokerId}, retrying: ${reason}`,
    );
  }

  private reportOf({
    partition,
    leaderEpoch,
    endOffset,
    highWatermark,
    low,
  }: Search): LogEndReport {
    return {
      topicId: partition.topicId,
      partitionIndex: partition.partitionIndex,
      leaderEpoch,
      brokerId: this.brokerId,
      brokerEpoch: this.brokerEpoch,
      endOffset,
      lastEpoch: low,
      logEndOffset: endOffset,
      highWatermark,
      recentEpochs: [],
    };
  }
}

function endOffsetQuery(searches: readonly Search[]): Query {
  const topics = searches.map(({ partition: { topic, partitionIndex }, leaderEpoch }) => ({
    name: topic,
    partitions: [{ partitionIndex, currentLeaderEpoch: leaderEpoch, timestamp: LATEST_TIMESTAMP }],
  }));
  const request = { replicaId: DEBUGGING_REPLICA_ID, isolationLevel: 0, topics, timeoutMs: 0 };
  return { api: listOffsets, request };
}

/** Returns the error of a partition that has failed, if any. */
function takeEndOffsets(searches: readonly Search[], { topics }: ListOffsetsResponse): number {
  const results = new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map((it) => [`${name}:${it.partitionIndex}`, it] as const),
    ),
  );
  let errorCode: number = ErrorCode.NONE;
  for (const search of searches) {
    if (search.endOffset >= 0) continue;
    const result = results.get(`${search.partition.topic}:${search.partition.partitionIndex}`);
    if (result?.errorCode === ErrorCode.NONE && result.offset >= 0)
      search.endOffset = result.offset;
    else errorCode = result?.errorCode || ErrorCode.UNKNOWN_SERVER_ERROR;
  }
  return errorCode;
}

function epochQuery(searches: readonly Search[]): Query {
  const requests = searches.map((search) => {
    const position = {
      partition: search.partition.partitionIndex,
      currentLeaderEpoch: search.leaderEpoch,
      fetchOffset: search.endOffset + 1,
      lastFetchedEpoch: middleOf(search),
    };
    return consumerFetchRequest(search.partition.topicId, [position], 0);
  });
  const request = { ...requests[0], topics: requests.flatMap(({ topics }) => topics) };
  return { api: fetch, request, minVersion: FIRST_FETCH_WITH_TOPIC_IDS };
}

/** Returns the error of a partition that has failed, if any. */
function takeEpochs(searches: readonly Search[], { responses }: FetchResponse): number {
  const results = new Map(
    responses.flatMap(({ topicId, partitions }) =>
      partitions.map((it) => [`${topicId}:${it.partitionIndex}`, it] as const),
    ),
  );
  let errorCode: number = ErrorCode.NONE;
  for (const search of searches) {
    if (search.endOffset < 0) continue;
    const result = results.get(`${search.partition.topicId}:${search.partition.partitionIndex}`);
    if (result?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      search.high = middleOf(search) - 1;
    } else if (result?.errorCode === ErrorCode.NONE && result.divergingEpoch.epoch >= 0) {
      search.low = middleOf(search);
      search.highWatermark = result.highWatermark;
    } else errorCode = result?.errorCode || ErrorCode.UNKNOWN_SERVER_ERROR;
  }
  return errorCode;
}

function middleOf({ low, high }: Search): number {
  return Math.floor((low + high + 1) / 2);
}
