/** The JSON types of the cluster's health, overview and findings, shared by the page and the server. */
import type {
  Cause,
  Explanation,
  ExplanationKind,
  Reason,
} from '../../broker/core/why/explanation.ts';
import type { ScrubFacts } from '../../broker/core/why/scrub-facts.ts';

/** An explanation of `odradek why`, or one that the console has derived from Kafka's or Connect's standard APIs. */
export type Finding = Pick<Explanation, 'name' | 'sentence' | 'about'> & {
  readonly kind: ExplanationKind | 'connector';
  readonly reasons: readonly FindingReason[];
};

export type FindingReason = Omit<Reason, 'cause'> & {
  readonly cause: Cause | 'lagNotMoving' | 'connectorFailed';
};

export type FindingList = {
  readonly findings: readonly Finding[];
  /** The total number. `findings` holds the first ones. */
  readonly count: number;
  /** A sentence for each source of findings that could not be asked. */
  readonly gaps: readonly string[];
};

/** What every page shows about the cluster. */
export type Health = {
  /** The age of the figures. Null until the cluster has responded for the first time. */
  readonly ageMs: number | null;
  /** Why the latest attempt to read the cluster failed, or null if it succeeded. */
  readonly error: string | null;
  /** The faults of brokers and partitions, such as `broker 2 is down`. Empty if the cluster is healthy. */
  readonly problems: readonly string[];
  readonly findingCount: number;
  readonly stuckGroups: readonly { readonly groupId: string; readonly sentence: string }[];
};

export type BrokerSummary = {
  readonly nodeId: number;
  /** Empty for a broker that is known only from the replica lists of partitions. */
  readonly address: string;
  readonly rack: string | null;
  readonly state: 'up' | 'down' | 'unreachable';
  readonly leaders: number;
  readonly replicas: number;
  /** The size of its logs, and the capacity and free space of its volumes. Null if unknown. */
  readonly sizeBytes: number | null;
  readonly totalBytes: number | null;
  readonly usableBytes: number | null;
  /** Null until the broker's scrubber has begun, and for a broker that reports no facts. */
  readonly scrub: ScrubFacts | null;
};

/** The cluster's totals at one time. A value is null if it could not be measured. */
export type HistoryPoint = {
  readonly atMs: number;
  /** Records per second, appended to topics that are not internal, and committed by groups. */
  readonly produced: number | null;
  readonly consumed: number | null;
  readonly lag: number | null;
  readonly sizeBytes: number | null;
};

/** A group's committed lag at an earlier time. It has an age, because the browser's clock may differ from the server's. */
export type PastLag = { readonly ageMs: number; readonly lag: number };

export type TopicActivity = {
  readonly name: string;
  readonly rate: number;
  readonly sizeBytes: number | null;
};

export type GroupLagSummary = {
  readonly groupId: string;
  readonly state: string;
  readonly lag: number | null;
};

export type Overview = FindingList & {
  /** The node id of the active controller. Null if there is none, or if the user may not describe the cluster. */
  readonly controllerId: number | null;
  readonly brokers: readonly BrokerSummary[];
  /** The number of topics that are not internal. */
  readonly topicCount: number;
  readonly internalTopicCount: number;
  /** The number of partitions of all topics. */
  readonly partitionCount: number;
  readonly underReplicatedCount: number;
  readonly offlineCount: number;
  readonly groupCount: number | null;
  readonly history: readonly HistoryPoint[];
  readonly busiestTopics: readonly TopicActivity[];
  readonly laggingGroups: readonly GroupLagSummary[];
};

/** The records that one member of a share group has acquired in one partition, and not yet acknowledged. */
export type HeldRecords = {
  readonly topic: string;
  readonly partition: number;
  readonly memberId: string;
  readonly records: number;
  readonly heldMs: number;
};

export type InFlightView = {
  readonly held: readonly HeldRecords[];
  readonly gaps: readonly string[];
};
