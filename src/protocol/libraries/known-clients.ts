/** What the broker, the audit and the faults know about each client library. No other file decides by a library's name. */
import {
  type FetchEvidence,
  type Joined,
  type JoinProtocol,
  KAFKA_GO,
  KAFKA_GO_HANDSHAKE,
  KAFKAJS,
  KAFKAJS_HANDSHAKE,
  SARAMA,
  type Signature,
} from './client-signatures.ts';

export type ClientLibrary =
  | 'java'
  | 'librdkafka'
  | 'kafkajs'
  | 'python'
  | 'aiokafka'
  | 'platformatic'
  | 'franz-go'
  | 'sarama'
  | 'kafka-go';

/** A behavior that is not the application's fault, and that the broker, a fault or a verdict must allow for. */
type Trait =
  /** When `max.poll.interval.ms` has passed, its consumer leaves the group without giving a reason. */
  | 'leavesWithoutReason'
  /**
   * Its group consumer cannot close while a Fetch is pending, and only fetches again after an empty response. Read a
   * library's source before you add this: some take that response for the end of the data, or count the responses.
   */
  | 'gainsFromEarlyResponses'
  /** It has a connection for each partition, and logs each empty Fetch response. */
  | 'logsEmptyResponses'
  /** It can join a group before it has its topics' metadata. */
  | 'joinsWithoutMetadata'
  /** It hands out buffered records of a revoked partition. The commit of such a record causes only duplicates. */
  | 'keepsRevokedRecords'
  /** In a rebalance, it discards a batch that it is still collecting for the application. */
  | 'discardsOpenBatch'
  /** During a rebalance, it fails a commit without sending it, and keeps fetching without its handler. */
  | 'failsCommitsLocally'
  /** It retries a Metadata request on the same connection, and all its producers and consumers have their own. */
  | 'keepsConnection'
  /** It does not repeat a call whose Metadata request has created a topic, although its later requests succeed. */
  | 'abandonsNewTopics'
  /** In its modes `latest` and `earliest`, a group member starts to read without an OffsetFetch request. */
  | 'skipsOffsetFetch'
  /** It keeps its positions in a rebalance, even with an eager assignor. */
  | 'keepsPositions';

type Row = {
  /** Matches the library's software name (KIP-511) and its default client id. */
  readonly pattern: RegExp;
  /** Recognizes a library that reports no software name, by the version of its first ApiVersions request. */
  readonly isUnnamed?: (version: number, clientId: string) => boolean;
  /** Recognizes the library's group consumer if it reports no software name. */
  readonly signature?: Signature;
  /** The default client ids that do not name the library, each with the name to show. */
  readonly defaultIds?: readonly (readonly [RegExp, string])[];
  readonly traits?: readonly Trait[];
  /** How a fix names the library's settings and calls. */
  readonly terms: Partial<Terms>;
};

/** The default terms, which are Apache Kafka's where it has some. */
const GENERAL = {
  earliest: 'auto.offset.reset=earliest',
  firstFetch: "the consumer's first fetch",
  allAcks: 'acks=all',
  idempotence: 'Set enable.idempotence=true and leave retries to the client',
  readCommitted: 'isolation.level=read_committed',
  partitioner: "such as Java's default, which hashes with murmur2",
  retries: 'Enable retries, and check the result of every send.',
  sequences: "Report the bug to the client's maintainers.",
  revocation: 'when it is revoked',
  sendResult: 'Check the result of every send',
  flush: 'Flush or close the producer',
};

export type Terms = typeof GENERAL;

const PYTHON: Partial<Terms> = {
  earliest: "auto_offset_reset='earliest'",
  allAcks: "acks='all'",
  idempotence: 'Set enable_idempotence=True and leave retries to the client',
  readCommitted: "isolation_level='read_committed'",
  revocation: 'in on_partitions_revoked',
  sendResult: 'Wait for the future of every send()',
  flush: 'Call flush() on the producer',
};

/** An unknown library may spell a setting differently, or lack it. */
const UNKNOWN: Partial<Terms> = {
  earliest: `${GENERAL.earliest}, or the client's equivalent`,
  allAcks: `${GENERAL.allAcks}, or the client's equivalent`,
  idempotence: "Use the client's idempotent producer if it has one",
  readCommitted: `${GENERAL.readCommitted}, or the client's equivalent`,
};

const CLIENTS: Readonly<Record<ClientLibrary, Row>> = {
  java: {
    pattern: /^apache-kafka-java$/,
    defaultIds: [
      [/^producer-\d+$/, "Java's KafkaProducer"],
      [/^consumer-.*-\d+$/, "Java's KafkaConsumer"],
    ],
    traits: ['gainsFromEarlyResponses'],
    terms: {
      revocation: 'in onPartitionsRevoked',
      sendResult: 'Check the future or the callback of every send()',
      flush: 'Call flush() or close() on the producer',
    },
  },
  librdkafka: {
    pattern: /rdkafka|^confluent-kafka/,
    defaultIds: [[/^rdkafka$/, 'confluent-kafka or another librdkafka binding']],
    traits: ['discardsOpenBatch', 'leavesWithoutReason'],
    terms: {
      partitioner: "such as partitioner=murmur2_random, which matches Java's",
      revocation: 'in the rebalance callback',
      sendResult: 'Check the delivery report of every record',
      flush: 'Call flush() until no record is left',
    },
  },
  kafkajs: {
    pattern: /^kafkajs$/,
    isUnnamed: (version) => version === KAFKAJS_HANDSHAKE,
    signature: KAFKAJS,
    traits: ['gainsFromEarlyResponses', 'keepsConnection'],
    terms: {
      earliest: 'fromBeginning: true',
      firstFetch: "the consumer's first FETCH event",
      allAcks: 'acks: -1',
      idempotence: 'Set idempotent: true and await each send',
      readCommitted: 'readUncommitted: false',
      partitioner: "such as Partitioners.DefaultPartitioner, which matches Java's",
      retries:
        'Enable retries, check the result of every send, and send to one partition per call: ' +
        'a send that spans several brokers can resolve without its retry.',
      sequences: 'With kafkajs, await each send before the next one.',
      revocation: 'when a GROUP_JOIN event no longer lists it',
      sendResult: 'Await every send()',
      flush: 'Await every send()',
    },
  },
  python: {
    pattern: /^kafka-python/,
    traits: ['keepsPositions', 'joinsWithoutMetadata', 'leavesWithoutReason'],
    terms: PYTHON,
  },
  aiokafka: {
    pattern: /^aiokafka/,
    traits: ['failsCommitsLocally', 'leavesWithoutReason'],
    terms: {
      ...PYTHON,
      retries: 'Await the result of every send.',
      sendResult: 'Await send_and_wait(), or the future that send() returns,',
      flush: 'Await stop() on the producer',
    },
  },
  platformatic: {
    pattern: /platformatic/,
    traits: ['keepsRevokedRecords', 'skipsOffsetFetch'],
    terms: {
      earliest: "mode: 'committed' with fallbackMode: 'earliest'",
      allAcks: 'acks: ProduceAcks.ALL',
      idempotence: 'Set idempotent: true',
      readCommitted: 'isolationLevel to READ_COMMITTED',
      sendResult: 'Await every send()',
      flush: 'Await every send()',
    },
  },
  'franz-go': {
    pattern: /^kgo$/,
    defaultIds: [[/^kgo$/, 'franz-go']],
    terms: {
      earliest: 'ConsumeResetOffset(NewOffset().AtStart())',
      allAcks: 'RequiredAcks(AllISRAcks())',
      idempotence: 'Remove DisableIdempotentWrite() and leave retries to the client',
      readCommitted: 'FetchIsolationLevel(ReadCommitted())',
      revocation: 'in OnPartitionsRevoked, or use BlockRebalanceOnPoll()',
      sendResult: 'Check the error of every Produce promise or ProduceSync call',
      flush: 'Call Flush and then Close',
    },
  },
  sarama: {
    pattern: /^sarama$/,
    signature: SARAMA,
    traits: ['gainsFromEarlyResponses'],
    terms: {
      earliest: 'Consumer.Offsets.Initial = OffsetOldest',
      allAcks: 'Producer.RequiredAcks = WaitForAll',
      idempotence: 'Set Producer.Idempotent = true and leave retries to the client',
      readCommitted: 'Consumer.IsolationLevel = ReadCommitted',
      revocation: "when the session's context is done",
      sendResult: 'Check the error of SendMessage, or the Errors() channel,',
      flush: 'Call Close on the producer',
    },
  },
  'kafka-go': {
    pattern: /segmentio\/kafka-go/,
    // Its Writer is the only common client that has no id by default.
    isUnnamed: (version, clientId) => version === KAFKA_GO_HANDSHAKE && clientId === '',
    signature: KAFKA_GO,
    traits: [
      'keepsRevokedRecords',
      'gainsFromEarlyResponses',
      'logsEmptyResponses',
      'abandonsNewTopics',
    ],
    terms: {
      earliest: 'StartOffset: FirstOffset',
      allAcks: 'RequiredAcks: RequireAll',
      idempotence: 'Use a client with an idempotent producer, which kafka-go lacks',
      readCommitted: 'IsolationLevel: ReadCommitted',
      partitioner: "such as Murmur2Balancer, which matches Java's",
      revocation: 'when its Generation ends, which ConsumerGroup reports and Reader does not',
      sendResult: 'Check the error of WriteMessages, without Async,',
      flush: 'Call Close on the Writer',
    },
  },
};
const LIBRARIES = Object.keys(CLIENTS) as ClientLibrary[];

/** Returns the library that a software name or a default client id belongs to. */
export function libraryNamed(name: string): ClientLibrary | null {
  return LIBRARIES.find((it) => CLIENTS[it].pattern.test(name)) ?? null;
}

/** Returns the library that begins with this version of ApiVersions, among those that report no software name. */
export function findUnnamedLibrary(version: number, clientId: string): ClientLibrary | null {
  return LIBRARIES.find((it) => CLIENTS[it].isUnnamed?.(version, clientId)) ?? null;
}

/** Returns the library whose signature fits a JoinGroup. This is only half of the evidence for `findFetchingLibrary`. */
export function findJoiningLibrary(protocols: readonly JoinProtocol[]): ClientLibrary | null {
  return (
    LIBRARIES.find((it) =>
      protocols.some((protocol) => CLIENTS[it].signature?.matchesJoin(protocol)),
    ) ?? null
  );
}

/**
 * Returns the library that has sent a group member's Fetch, or null if it is unknown. The client id is no evidence,
 * because applications choose it.
 */
export function findFetchingLibrary(
  fetch: FetchEvidence,
  joinedAs: (library: ClientLibrary) => Joined,
): ClientLibrary | null {
  if (fetch.softwareName !== '') return libraryNamed(fetch.softwareName);
  return LIBRARIES.find((it) => CLIENTS[it].signature?.matchesFetch(fetch, joinedAs(it))) ?? null;
}

/** Names the library behind a default client id that does not name it. Returns null for any other id. */
export function findDefaultIdOrigin(
  clientId: string,
  library: ClientLibrary | null,
): string | null {
  const rows = [libraryNamed(clientId), library].flatMap((it) => (it === null ? [] : CLIENTS[it]));
  return rows.flatMap((it) => it.defaultIds ?? []).find(([id]) => id.test(clientId))?.[1] ?? null;
}

export function hasTrait(library: ClientLibrary | null, trait: Trait): boolean {
  return library !== null && (CLIENTS[library].traits?.includes(trait) ?? false);
}

export function termsOf(library: ClientLibrary | null): Terms {
  return { ...GENERAL, ...(library === null ? UNKNOWN : CLIENTS[library].terms) };
}
