/**
 * The differences from Apache Kafka that strict mode removes. The broker and the launcher ask `differsIn` before they apply
 * one, and `npm run generate` writes the table into `docs/reference/compatibility.md`, so the texts are Markdown.
 */

export const STRICT_CONFIG = 'odradek.strict';
export const SHORT_WAITS_CONFIG = 'odradek.short.waits';
export const ZOOKEEPER_CONFIG = 'odradek.strict.zookeeper';
export const IMMEDIATE_CREATION_CONFIG = 'odradek.auto.create.immediate';

export type Mode = {
  readonly isStrict: boolean;
  /** Null if `odradek.short.waits` is not set. */
  readonly hasShortWaits: boolean | null;
};

/** `--short-waits` brings back the waits, and nothing else. */
export type DifferenceKind = 'response' | 'wait' | 'detection';

type Row = readonly [kind: DifferenceKind, when: string, kafka: string, odradek: string];

export type Difference =
  | 'createdCoordinator'
  | 'internalReplicas'
  | 'clusterReplicas'
  | 'takenName'
  | 'tiedAssignors'
  | 'failedUpgrade'
  | 'promptAssignment'
  | 'rebalanceDelay'
  | 'kafkaPythonDelay'
  | 'heartbeats'
  | 'earlyFetch'
  | 'quickRestart'
  | 'earlyFencing'
  | 'clusterTimeouts';

export const DIFFERENCES: Readonly<Record<Difference, Row>> = {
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
  takenName: [
    'response',
    "The directory of an auto-created topic would be another topic's, or a user's folder",
    'Gives the client no reason',
    'Returns INVALID_TOPIC_EXCEPTION',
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

/**
 * Returns whether the Metadata request that creates a topic also returns it. Apache Kafka returns an error, so only an explicit
 * config turns this on: `IMMEDIATE_CREATION_CONFIG`, or without it `odradek.strict=false`.
 */
export function createsImmediately(properties: ReadonlyMap<string, string>): boolean {
  const word = (key: string): string | undefined => properties.get(key)?.trim().toLowerCase();
  const chosen = word(IMMEDIATE_CREATION_CONFIG);
  return chosen === undefined ? word(STRICT_CONFIG) === 'false' : chosen === 'true';
}

/** Reads the mode from properties that have not been validated yet. */
export function modeOf(properties: ReadonlyMap<string, string>): Mode {
  const isTrue = (key: string): boolean => properties.get(key)?.trim().toLowerCase() === 'true';
  return {
    isStrict: isTrue(STRICT_CONFIG),
    hasShortWaits: properties.has(SHORT_WAITS_CONFIG) ? isTrue(SHORT_WAITS_CONFIG) : null,
  };
}
