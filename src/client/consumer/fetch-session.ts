/**
 * The client's side of an incremental fetch session with one broker (KIP-227). After the first
 * request, a request lists only the partitions that changed, and those that the broker should forget.
 */
import { ZERO_UUID } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { FetchRequest, FetchResponse } from '../../protocol/generated/fetch.ts';
import { FINAL_EPOCH, INITIAL_EPOCH, nextSessionEpoch } from '../../protocol/session-epochs.ts';
import { groupByTopic, type TopicPartition } from '../partition-offsets.ts';

/** The fields of one partition in a Fetch request. */
export type PartitionFetch = TopicPartition & {
  readonly topicId: string;
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
};

export type SessionFields = Pick<
  FetchRequest,
  'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'
>;

const NO_SESSION = 0;
/** `max.partition.fetch.bytes` of Kafka's consumer. */
const PARTITION_BYTES_MAX = 1024 * 1024;

export class FetchSession {
  private readonly isEnabled: boolean;
  private readonly partitionMaxBytes: number;
  private id: number = NO_SESSION;
  private epoch: number = INITIAL_EPOCH;
  /** The partitions that the broker has in the session, by `topicPartitionKey`. */
  private known: ReadonlyMap<string, PartitionFetch> = new Map();

  /** If `isEnabled` is false, every request is a full fetch, and the broker creates no session. */
  constructor(isEnabled: boolean, partitionMaxBytes: number = PARTITION_BYTES_MAX) {
    this.partitionMaxBytes = partitionMaxBytes;
    this.isEnabled = isEnabled;
  }

  /** Returns the fields of the next request. `wanted` is keyed by `topicPartitionKey`. */
  next(wanted: ReadonlyMap<string, PartitionFetch>): SessionFields {
    const { known } = this;
    this.known = wanted;
    const hasRecreatedTopic = [...known].some(
      ([name, { topicId }]) => (wanted.get(name)?.topicId ?? topicId) !== topicId,
    );
    if (hasRecreatedTopic) this.restart();
    const isFull = this.epoch === INITIAL_EPOCH;
    const changed = [...wanted].filter(([name, it]) => isFull || !isSame(it, known.get(name)));
    const dropped = isFull ? [] : [...known].filter(([name]) => !wanted.has(name));
    return {
      sessionId: this.id,
      sessionEpoch: this.isEnabled ? this.epoch : FINAL_EPOCH,
      topics: topicsOf(
        changed.map(([, it]) => it),
        this.partitionMaxBytes,
      ),
      forgottenTopicsData: [...groupByTopic(dropped.map(([, it]) => it))].map(([topic, all]) => {
        return { topic, topicId: all[0]!.topicId, partitions: all.map((it) => it.partition) };
      }),
    };
  }

  onResponse({ errorCode, sessionId }: FetchResponse): void {
    if (!this.isEnabled) return;
    if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.id = NO_SESSION;
    if (errorCode !== ErrorCode.NONE) {
      this.restart();
      return;
    }
    // If the broker's session cache is full, it returns session id 0, and the next request is a full fetch again.
    this.id = sessionId;
    this.epoch = this.id === NO_SESSION ? INITIAL_EPOCH : nextSessionEpoch(this.epoch);
  }

  /** Makes the next request a full one, which replaces the broker's session. */
  restart(): void {
    this.epoch = INITIAL_EPOCH;
  }

  /** Returns the fields of the request that closes the session, or null if there is none. */
  close(): SessionFields | null {
    if (this.id === NO_SESSION) return null;
    return { sessionId: this.id, sessionEpoch: FINAL_EPOCH, topics: [], forgottenTopicsData: [] };
  }
}

function isSame(fetch: PartitionFetch, known: PartitionFetch | undefined): boolean {
  return (
    fetch.fetchOffset === known?.fetchOffset &&
    fetch.currentLeaderEpoch === known.currentLeaderEpoch &&
    fetch.lastFetchedEpoch === known.lastFetchedEpoch
  );
}

/**
 * Builds the `topics` of a fetch request. It keeps the order of the partitions, in which the leader fills its response,
 * so a topic may appear twice.
 */
function topicsOf(
  fetches: readonly PartitionFetch[],
  partitionMaxBytes: number,
): FetchRequest['topics'] {
  const topics: FetchRequest['topics'] = [];
  for (const fetch of fetches) {
    const { topic, topicId, partition, fetchOffset, currentLeaderEpoch, lastFetchedEpoch } = fetch;
    if (topics.at(-1)?.topic !== topic) topics.push({ topic, topicId, partitions: [] });
    topics.at(-1)!.partitions.push({
      partition,
      fetchOffset,
      currentLeaderEpoch,
      lastFetchedEpoch,
      logStartOffset: -1,
      partitionMaxBytes,
      replicaDirectoryId: ZERO_UUID,
      highWatermark: Number.MAX_SAFE_INTEGER,
    });
  }
  return topics;
}
