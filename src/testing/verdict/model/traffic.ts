/** What the application has written, read and committed on one broker, in the order of first appearance. */
import type { ClientLibrary } from '../../../protocol/libraries/known-clients.ts';
import type { TimelineStep } from './timeline.ts';

/** The writes of one client id to one topic. */
export type Writer = {
  /** The topic, a space, and the client id. */
  readonly name: string;
  readonly library: ClientLibrary | null;
  /** The partition of the first write. */
  readonly partition: number;
  readonly batchCount: number;
  /** The stored records, without those of transactions that have not committed. */
  readonly recordCount: number;
  /** How many of them repeat an earlier record's key and value, and how many its key, or its value if it has no key. */
  readonly copyCount: number;
  readonly repeatedKeyCount: number;
  readonly hasAcks: boolean;
  readonly isIdempotent: boolean;
  /** The names of the readers whose records may have caused the first write. */
  readonly inputs: readonly string[];
  /** Whether one of those readers had uncommitted records at that time. */
  readonly hasBusyInput: boolean;
  /** Whether the first record has the key or the value of a record that was written for those readers. */
  readonly echoesInput: boolean;
};

/** The reads of one group from one topic. */
export type Reader = {
  /** The topic, a space, and the group id. */
  readonly name: string;
  readonly topic: string;
  readonly group: string;
  readonly clientId: string;
  readonly library: ClientLibrary | null;
  /** The partition of the first delivery. */
  readonly partition: number;
  readonly commits: 'never' | 'directly' | 'inTransactions';
  readonly hasLeft: boolean;
  readonly startsAtEnd: boolean;
  /** Whether the assignor would give a second member a partition. */
  readonly canShare: boolean;
  /** The number of Fetch responses with records. */
  readonly deliveryCount: number;
  readonly committedCount: number;
  /** Whether the group has committed every record of the topic. */
  readonly isCaughtUp: boolean;
  /** If the group has committed the offset of the last record in each partition, and not the next: one of those records. */
  readonly lastUncommitted?: { readonly partition: number; readonly offset: number };
};

/** A failed write that was given up if the group with the most commits causes it. */
export type HiddenWrite = {
  readonly topic: string;
  /** The other groups that may cause it. */
  readonly groups: readonly string[];
  /** The names of all readers, in the order of their assignment, by which a later run recognizes random names. */
  readonly readers: readonly string[];
};

export type Traffic = {
  readonly writers: readonly Writer[];
  readonly readers: readonly Reader[];
  readonly transactionalIds: readonly string[];
  /** The topics with a failed write of which the audit cannot tell whether the application has given it up. */
  readonly unknownFates: readonly string[];
  readonly hiddenWrites?: readonly HiddenWrite[];
  /** A sentence for each part of the traffic that has no points. */
  readonly gaps: readonly string[];
  /** The topics that a client reads outside consumer groups. */
  readonly ungroupedTopics?: readonly string[];
  readonly timeline?: readonly TimelineStep[];
};

/** What earlier runs have shown about a writer. `isOutput` says that the records of a reader cause its writes. */
export type UsualWriter = Pick<Writer, 'name' | 'recordCount'> & {
  readonly isOutput: boolean;
  /** Whether it has stored one record for each committed input record. */
  readonly isOneToOne: boolean;
  /** Whether it follows the reads of several groups, and the search withholds their records before it blames the writer. */
  readonly isInDoubt?: boolean;
};

/** What the user has said about the application. */
export type Application = {
  readonly hasWorker: boolean;
  readonly isExactlyOnce: boolean;
  /** The topics of `--expect-keys` and `--expect-values`. */
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
};

/** What the roles of clients and the points of a check are derived from. */
export type Scene = Traffic & Application;

/** Returns the topic of a stream that is named by its topic, a space, and a client id or group id. */
export function topicOf(name: string): string {
  return name.split(' ', 1)[0]!;
}
