/** What one broker reports about itself. `ClusterView` combines the reports of all brokers. */
import type { DiagnosticsRequest } from '../../../protocol/describe-diagnostics.ts';
import type { DescribeQuorumResponsePartitionData } from '../../../protocol/generated/describe-quorum.ts';
import type { GroupStatus } from '../group/group-status.ts';
import type { Cause } from './explanation.ts';
import type { ScrubFacts } from './scrub-facts.ts';
import type { ClientFacts, DeliveryFacts, PartitionFacts, TransactionFacts } from './why-view.ts';

export type TopicFacts = {
  readonly name: string;
  readonly partitionCount: number;
  /** The partitions that the broker leads, and those that it knows to be offline or under-replicated. */
  readonly partitions: readonly PartitionFacts[];
};

export type GroupFacts = GroupStatus & {
  /** Set if topics were removed from the status, because the caller may not describe them. */
  readonly hasHiddenTopics?: true;
};

/** The records that a finding names, as data for the node's own checks. Other nodes and clients do not get it. */
export type AffectedRecords = {
  /** The partition's name, such as `orders-0`. */
  readonly partition: string;
  /** The last offset that is damaged, that removed first segments had, or that has not returned from the leader. */
  readonly lastOffset?: number;
  /** Whether compaction can explain why that offset has not returned. */
  readonly mayBeCompacted?: boolean;
  /** Where the damage begins, if every other replica has answered that it has no good copy. */
  readonly onlyCopy?: { readonly logDirectory: string; readonly firstOffset: number } | undefined;
  /** The files or the directory in which the records are set aside. */
  readonly path?: string;
  /** The producers whose transactions the broker has aborted, although they were possibly committed. */
  readonly abortedProducerIds?: readonly number[];
};

/** A durability problem that a node has detected. The sentence names the node, the problem and the remedy. */
export type NodeFinding = {
  readonly cause: Cause;
  readonly sentence: string;
  /** The topic that the sentence names. Only callers that may describe it see the finding. */
  readonly topic?: string;
  /** The group that the problem blocks. Only callers that may describe it see the finding. */
  readonly groupId?: string;
  /** The node that has the problem. In a page, only the quorum leader's findings about other voters have it. */
  readonly nodeId?: number;
  readonly records?: AffectedRecords;
};

/** A finding of a test broker's audit. All brokers of a test cluster report the same ones. */
export type AuditFact = {
  readonly cause: Extract<Cause, 'auditLoss' | 'auditRisk'>;
  readonly sentence: string;
  readonly topic: string;
  readonly clientId: string;
  readonly group: string | null;
};

export type NodeFacts = {
  readonly nodeId: number;
  /** The path and the error of each failed log directory. */
  readonly directoryErrors: readonly string[];
  /** Present if the broker's last heartbeat to the controller timed out. */
  readonly isControllerSilent?: true;
  /** Present in the first page, once the scrubber has begun. */
  readonly scrub?: ScrubFacts;
  readonly clients: readonly ClientFacts[];
  readonly deliveries: readonly DeliveryFacts[];
  readonly groups: readonly GroupFacts[];
  readonly transactions: readonly TransactionFacts[];
  readonly topics: readonly TopicFacts[];
  /** Absent if there are none. */
  readonly findings?: readonly NodeFinding[];
  /** Present in the first page of a test broker whose audit has found something. */
  readonly audit?: readonly AuditFact[];
};

/** A part of a broker's facts, small enough for one tick. `next` requests the next page, and is null on the last. */
export type FactsPage = NodeFacts & { readonly next: DiagnosticsRequest | null };

/** The sections of the facts, in the order of the pages. The first is never split. */
export const Section = { CLIENTS: 0, GROUPS: 1, TRANSACTIONS: 2, TOPICS: 3, FINDINGS: 4 } as const;

export const FIRST_PAGE: DiagnosticsRequest = { section: Section.CLIENTS, from: '' };
/** Requests only the problems of the node itself. */
export const FINDINGS_PAGE: DiagnosticsRequest = { section: Section.FINDINGS, from: '' };

/** What to read from each broker: all pages, or only `FINDINGS_PAGE`. */
export type FactsScope = 'all' | 'findings';

export type QuorumFacts = Pick<DescribeQuorumResponsePartitionData, 'currentVoters' | 'observers'>;

/** A broker that has reported nothing. */
export type MissingBroker = {
  readonly nodeId: number;
  readonly address: string;
  /**
   * `down`: the controller has fenced it. `unreachable`: it is registered as live, but has not responded. `refused`: the
   * caller may not ask it, or it is not an Odradek broker.
   */
  readonly state: 'down' | 'unreachable' | 'refused';
  /** The error of the request. Empty for a broker that is down. */
  readonly error: string;
};

export type ClusterFacts = {
  /** The pages of all brokers that have responded. */
  readonly nodes: readonly NodeFacts[];
  readonly missing: readonly MissingBroker[];
  /** Absent if the quorum's leader could not be asked. */
  readonly quorum?: QuorumFacts | undefined;
  /** Whether the request for `quorum` got no response. */
  readonly isQuorumSilent?: boolean;
};
