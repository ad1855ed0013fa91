/**
 * Recognizes the libraries that report no software name (KIP-511), by values that their sources fix and that an
 * application does not configure. One value is never enough: kafka-ts copies KafkaJS's JoinGroup, and many libraries
 * send kafka-go's ApiVersions request. So the Fetch must fit, and so must the member's JoinGroup or its other connections.
 */
import { tryDecodeEmbedded } from '../consumer-protocol-bytes.ts';
import { readConsumerProtocolSubscription } from '../generated/consumer-protocol.ts';
import type { FetchRequest, FetchRequestFetchPartition } from '../generated/fetch.ts';
import { partitionLeaderEpoch } from '../records/record-batch.ts';

/** One of the assignors that a JoinGroup offers, with its subscription. */
export type JoinProtocol = { readonly name: string; readonly metadata: Buffer };

/** A Fetch, and what the broker knows about its connection. A handshake is the version of an ApiVersions request. */
export type FetchEvidence = {
  readonly softwareName: string;
  readonly apiVersion: number;
  readonly request: FetchRequest;
  /** Null if the connection has sent no ApiVersions request. */
  readonly handshake: number | null;
  /**
   * The handshake on the open connections with the same client id and host, or else on the last closed one. Null if there
   * is none, or if they differ.
   */
  readonly clientHandshake: number | null;
};

/** How many of the members that may have sent a Fetch pass a signature's `matchesJoin`, in every fetched partition. */
export type Joined = 'all' | 'some' | 'none';

export type Signature = {
  matchesJoin(protocol: JoinProtocol): boolean;
  matchesFetch(fetch: FetchEvidence, joined: Joined): boolean;
};

export const KAFKAJS_HANDSHAKE = 2;
export const KAFKA_GO_HANDSHAKE = 0;
/** `sarama.MaxResponseSize`, which Sarama's releases without a handshake send as `max_bytes`. */
const SARAMA_MAX_BYTES = 100 * 1024 * 1024;
/** Each library's newest Fetch version. Sarama sends an older one if its `Version` says so. */
const KAFKAJS_FETCH = 11;
const KAFKA_GO_FETCH = 10;
const SARAMA_FETCH_MAX = 11;
/** The newest Produce version of KafkaJS. */
const KAFKAJS_PRODUCE = 7;
const FIRST_FETCH_WITH_LOG_START = 5;

export const KAFKAJS: Signature = {
  matchesJoin: ({ name }) => name === 'RoundRobinAssigner',
  matchesFetch(fetch, joined) {
    if (fetch.apiVersion !== KAFKAJS_FETCH || !isPlainFetch(fetch, -1)) return false;
    if (firstPartition(fetch)?.currentLeaderEpoch !== -1) return false;
    // Only the bootstrap connection has a handshake. KafkaJS 1 also fetches on it, and then looks like other old clients.
    if (fetch.handshake !== null) return joined === 'all' && fetch.handshake === KAFKAJS_HANDSHAKE;
    // A custom assignor, such as NestJS's, leaves no trace of the library in JoinGroup.
    return joined !== 'none' || fetch.clientHandshake === KAFKAJS_HANDSHAKE;
  },
};

export const SARAMA: Signature = {
  // Without user data, Sarama sends null where most libraries send no bytes.
  matchesJoin: ({ metadata }) =>
    hasVersion(metadata, 0) &&
    tryDecodeEmbedded(metadata, readConsumerProtocolSubscription)?.userData?.length !== 0,
  matchesFetch: (fetch, joined) =>
    joined !== 'none' &&
    fetch.handshake === null &&
    fetch.apiVersion <= SARAMA_FETCH_MAX &&
    fetch.request.maxBytes === SARAMA_MAX_BYTES &&
    isPlainFetch(fetch, 0),
};

export const KAFKA_GO: Signature = {
  // The subscription claims version 1, but lacks that version's owned partitions.
  matchesJoin: ({ metadata }) =>
    hasVersion(metadata, 1) &&
    tryDecodeEmbedded(metadata, readConsumerProtocolSubscription) === undefined,
  matchesFetch: (fetch, joined) =>
    joined !== 'none' &&
    fetch.handshake === KAFKA_GO_HANDSHAKE &&
    fetch.apiVersion === KAFKA_GO_FETCH &&
    fetch.request.topics.length === 1 &&
    fetch.request.topics[0]!.partitions.length === 1 &&
    isPlainFetch(fetch, 0),
};

/** Returns whether KafkaJS may have produced a batch. It writes 0 as the leader epoch, where Java writes -1. */
export function mayBeKafkaJsBatch(
  softwareName: string,
  apiVersion: number,
  batch: Buffer,
): boolean {
  return (
    apiVersion <= KAFKAJS_PRODUCE && softwareName === '' && partitionLeaderEpoch(batch, 0) === 0
  );
}

/** Returns whether a Fetch has no session, and this filler in the field that only followers use. */
function isPlainFetch(fetch: FetchEvidence, logStartOffset: number): boolean {
  const { apiVersion, request } = fetch;
  if (request.sessionEpoch !== -1) return false;
  if (apiVersion < FIRST_FETCH_WITH_LOG_START) return true;
  return firstPartition(fetch)?.logStartOffset === logStartOffset;
}

function firstPartition({ request }: FetchEvidence): FetchRequestFetchPartition | undefined {
  return request.topics[0]?.partitions[0];
}

function hasVersion(subscription: Buffer, version: number): boolean {
  return subscription.length >= 2 && subscription.readInt16BE(0) === version;
}
