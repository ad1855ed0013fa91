/**
 * The differences from Apache Kafka that strict mode removes. The broker and the launcher ask `differsIn` before they apply
 * one, and `npm run generate` writes the table into `docs/reference/compatibility.md`, so the texts are Markdown.
 */

export const STRICT_CONFIG = 'odradek.strict';
export const SHORT_WAITS_CONFIG = 'odradek.short.waits';

export type Mode = {
  readonly isStrict: boolean;
  /** Null if `odradek.short.waits` is not set. */
  readonly hasShortWaits: boolean | null;
};

/** `--short-waits` brings back the waits, and nothing else. */
export type DifferenceKind = 'response' | 'wait' | 'detection';

type Row = readonly [kind: DifferenceKind, when: string, kafka: string, odradek: string];

export type Difference =
  | 'createdTopic'
  | 'createdCoordinator'
  | 'internalReplicas'
  | 'clusterReplicas'
  | 'malformedBatch'
  | 'mixedEpochs'
  | 'searchedRecordSize'
  | 'emptyCleanupPolicy'
  | 'zstdTopic'
  | 'repeatedEntry'
  | 'changedList'
  | 'tiedAssignors'
  | 'failedUpgrade'
  | 'inheritedValue'
  | 'unknownFeature'
  | 'promptAssignment'
  | 'rebalanceDelay'
  | 'kafkaPythonDelay'
  | 'heartbeats'
  | 'earlyFetch'
  | 'quickRestart'
  | 'earlyFencing'
  | 'clusterTimeouts';

export const DIFFERENCES: Readonly<Record<Difference, Row>> = {
  createdTopic: [
    'response',
    'A Metadata request auto-creates a topic',
    'Returns UNKNOWN_TOPIC_OR_PARTITION, and the topic on a later request',
    'Returns the topic at once',
  ],
  createdCoordinator: [
    'response',
    'The first FindCoordinator request creates an internal topic',
    'Returns COORDINATOR_NOT_AVAILABLE',
    'Responds when the topic exists',
  ],
  internalReplicas: [
    'response',
    'An internal topic has no configured replication factor',
    'Refuses to create it until there are three brokers',
    'Creates it with one replica for each broker, up to three',
  ],
  clusterReplicas: [
    'response',
    'A local cluster creates a topic',
    'Defaults to one replica',
    'Defaults to up to three, with `min.insync.replicas=2`',
  ],
  malformedBatch: [
    'response',
    "One partition's data is not a valid batch",
    'Rejects all partitions of the request',
    'Rejects that partition',
  ],
  mixedEpochs: [
    'response',
    'The transactional batches of a Produce request have different epochs',
    'Returns INVALID_PRODUCER_ID_MAPPING',
    'Verifies the transaction with the last one',
  ],
  searchedRecordSize: [
    'response',
    'ListOffsets reads a compressed record above `max.decompressed.message.bytes`',
    'Returns INVALID_RECORD',
    'Returns the offset',
  ],
  emptyCleanupPolicy: [
    'response',
    'DeleteRecords names a topic with an empty `cleanup.policy`, under a `--kafka-version` before 4.0',
    'Returns POLICY_VIOLATION',
    'Deletes the records',
  ],
  zstdTopic: [
    'response',
    'A Fetch before version 10 names a topic with `compression.type=zstd`, under a `--kafka-version` before 4.0',
    'Returns UNSUPPORTED_COMPRESSION_TYPE',
    'Reads the partition',
  ],
  repeatedEntry: [
    'response',
    'A list in a dynamic broker config repeats an entry',
    'Rejects it',
    'Ignores the repetition',
  ],
  changedList: [
    'response',
    'APPEND or SUBTRACT changes a list config of a group or a client-metrics subscription',
    'Returns INVALID_CONFIG',
    'Changes the list',
  ],
  tiedAssignors: [
    'response',
    'One member of a consumer group asks for the server assignor `range`, and one for `uniform`',
    'Computes a new assignment at every heartbeat of the first',
    'Keeps to `uniform`',
  ],
  failedUpgrade: [
    'response',
    'A member with the consumer protocol cannot upgrade a classic group that is rebalancing',
    'Returns REBALANCE_IN_PROGRESS to the waiting members',
    'Lets the rebalance finish',
  ],
  inheritedValue: [
    'response',
    'A topic sets a config, and inherits a value that only a broker may have, such as `log.flush.interval.ms=-1`',
    'Returns INVALID_CONFIG',
    "Checks only the topic's own values",
  ],
  unknownFeature: [
    'response',
    'UpdateFeatures disables a feature that does not exist',
    'Returns INVALID_UPDATE_VERSION',
    'Succeeds',
  ],
  promptAssignment: [
    'response',
    'A member of a share or streams group waits for its partitions or tasks',
    'Assigns them at the next heartbeat after the assignment interval',
    'Computes the first assignment at once, and asks for the next heartbeat after 250 ms',
  ],
  rebalanceDelay: [
    'wait',
    'A new classic or streams group rebalances',
    'Waits 3 s for more members (`group.initial.rebalance.delay.ms`)',
    'Does not wait',
  ],
  kafkaPythonDelay: [
    'wait',
    'kafka-python starts a group without that delay',
    'Completes the join at once',
    '[Waits 100 ms](../testing/waiting-times.md#kafka-python-hangs-after-it-has-joined)',
  ],
  heartbeats: [
    'wait',
    'A member of a consumer, share or streams group gets its heartbeat interval',
    '5 s',
    '300 ms',
  ],
  earlyFetch: [
    'wait',
    "A group member's Fetch finds no records",
    'Responds after `max_wait_ms`',
    '[Responds early](../testing/waiting-times.md#early-fetch-responses) to KafkaJS, Sarama, kafka-go and Java',
  ],
  quickRestart: [
    'detection',
    'A restarted consumer waits for its predecessor',
    'Waits for the session timeout',
    '[Waits 1 s under `odradek start`](../local-development.md#restarting-an-application)',
  ],
  earlyFencing: [
    'detection',
    "A broker's process dies",
    'Fences it after `broker.session.timeout.ms`',
    '[Fences it after 1.5 s](../operating/clusters.md#failover-and-controlled-shutdown) if its connections have closed',
  ],
  clusterTimeouts: [
    'detection',
    'A node of a local cluster stops responding',
    'Has a `broker.session.timeout.ms` of 9 s',
    'Has one of 3 s, and shorter heartbeat and quorum timeouts',
  ],
};

/** Returns whether a node in this mode departs from Apache Kafka in a case. */
export function differsIn({ isStrict, hasShortWaits }: Mode, difference: Difference): boolean {
  const [kind] = DIFFERENCES[difference];
  return kind === 'wait' ? (hasShortWaits ?? !isStrict) : !isStrict;
}

/** Reads the mode from properties that have not been validated yet. */
export function modeOf(properties: ReadonlyMap<string, string>): Mode {
  const isTrue = (key: string): boolean => properties.get(key)?.trim().toLowerCase() === 'true';
  return {
    isStrict: isTrue(STRICT_CONFIG),
    hasShortWaits: properties.has(SHORT_WAITS_CONFIG) ? isTrue(SHORT_WAITS_CONFIG) : null,
  };
}
