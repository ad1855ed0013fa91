/**
 * Builds the single record that moves a partition to a target state: ISR, ELR, leader, and completion of a reassignment
 * (PartitionChangeBuilder).
 *
 * With eligible leader replicas (ELR, KIP-966), a replica that leaves the ISR stays eligible if the ISR falls below
 * `min.insync.replicas`, because nothing can be committed without it. The ISR may then become empty, and `lastKnownElr`
 * stores the last leader. Without ELR, the last member stays in the ISR, unless it may have lost records. A partition
 * with neither an ISR nor an ELR is left to `unclean-recovery.ts`.
 */
import { isSameList } from '../../../../base/collections/equality.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import {
  DIRECTORY_LOST,
  DIRECTORY_MIGRATING,
  LeaderRecoveryState,
  type MetadataImageView,
  metadataVersionOf,
  NO_LEADER,
  type PartitionImage,
  type TopicView,
} from '../../metadata/image.ts';
import {
  type MetadataRecordOf,
  NO_LEADER_CHANGE,
  NO_LEADER_RECOVERY_STATE_CHANGE,
  partitionChange,
} from '../../metadata/metadata-record.ts';
import { isActive } from '../brokers/broker-state.ts';
import { defaultDirectory, hasOnlineDirectory, isOnlineDirectory } from '../brokers/directories.ts';
import { effectiveMinIsr, isElrEnabled } from '../topics/topic-rules.ts';
import { type Election, electLeader } from './leader-election.ts';
import { reportsLogEnds } from './log-ends.ts';
import { completedReassignment } from './reassignment-replicas.ts';

type ChangeRecord = MetadataRecordOf<'PartitionChangeRecord'>;

/** The requested changes to a partition. Omitted fields keep their current values. */
export type PartitionTarget = {
  readonly isr?: readonly number[];
  readonly replicas?: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
  readonly leaderRecoveryState?: number;
  /** A replica's new log directory. */
  readonly directory?: { readonly brokerId: number; readonly directoryId: Uuid };
  /** A replica that restarted after an unclean shutdown and may have lost data. It leaves both the ISR and the ELR. */
  readonly uncleanReplica?: number;
  /** Whether `uncleanReplica` has lost its log directory. It then ceases to be the last known leader too. */
  readonly isRecreated?: boolean;
  /** The type of election. The default is `online`. */
  readonly election?: Election;
  /** Returns whether a broker may be elected. By default, any active broker may. */
  readonly isAcceptableLeader?: (brokerId: number) => boolean;
};

/** The partition's new state while it is being computed. */
type Draft = {
  isr: readonly number[];
  elr: readonly number[];
  replicas: readonly number[];
  addingReplicas: readonly number[];
  removingReplicas: readonly number[];
};

/**
 * Returns the PartitionChangeRecord that reaches `target`, or null if nothing would change. A decision that may change a
 * partition twice takes `before` from `PendingPartitions`.
 */
export function decidePartitionChange(
  image: MetadataImageView,
  config: KafkaConfig,
  topic: TopicView,
  partitionIndex: number,
  target: PartitionTarget,
  before: PartitionImage = topic.partitions[partitionIndex]!,
): ChangeRecord | null {
  const hasElr = isElrEnabled(image);
  const draft: Draft = {
    isr: target.isr ?? before.isr,
    elr: before.elr,
    replicas: target.replicas ?? before.replicas,
    addingReplicas: target.addingReplicas ?? before.addingReplicas,
    removingReplicas: target.removingReplicas ?? before.removingReplicas,
  };
  const record = partitionChange(topic.topicId, partitionIndex);
  const completed = completedReassignment(draft);
  if (completed !== null) Object.assign(draft, completed);
  if (hasElr) {
    const minIsr = effectiveMinIsr(image, config, topic);
    draft.elr = nextElr(before, draft, minIsr, target.uncleanReplica);
  }
  const comparesLogs =
    draft.isr.length === 0 && target.election !== 'unclean' && canCompareLogs(image, draft);
  elect(image, before, draft, target, hasElr && !comparesLogs, record);
  bumpForReplicaRemoval(before, draft, record);
  setElr(before, draft, hasElr, record);
  const mayEmptyIsr =
    hasElr || target.isRecreated === true || (comparesLogs && target.uncleanReplica !== undefined);
  if (record.isr === null && (draft.isr.length > 0 || mayEmptyIsr)) {
    if (!isSameList(draft.isr, before.isr)) record.isr = [...draft.isr];
  }
  bumpForIsrShrink(image, before, record);
  if (hasElr) setLastKnownLeader(before, target, record);
  setAssignment(image, before, draft, target, record);
  const recoveryState = target.leaderRecoveryState ?? before.leaderRecoveryState;
  if (recoveryState !== before.leaderRecoveryState) record.leaderRecoveryState = recoveryState;
  return changesNothing(record) ? null : record;
}

/** One replica whose broker sends reports is enough, because that broker asks the others. */
function canCompareLogs(image: MetadataImageView, { replicas }: Draft): boolean {
  return replicas.length > 1 && replicas.some((brokerId) => reportsLogEnds(image, brokerId));
}

/**
 * Returns the partition's new ELR, which is empty if the ISR has at least `minIsr` members.
 *
 * Departure from Apache Kafka: a replica that a reassignment removes also leaves the ELR. It can never lead, and would
 * prevent the election of the last known leader.
 */
function nextElr(
  before: PartitionImage,
  { isr, replicas }: Draft,
  minIsr: number,
  uncleanReplica: number | undefined,
): readonly number[] {
  if (isr.length >= minIsr) return [];
  const candidates = new Set([...before.elr, ...before.isr]);
  for (const inSync of isr) candidates.delete(inSync);
  if (uncleanReplica !== undefined) candidates.delete(uncleanReplica);
  const eligible = [...candidates].filter((candidate) => replicas.includes(candidate));
  return eligible.sort((a, b) => a - b);
}

function elect(
  image: MetadataImageView,
  before: PartitionImage,
  draft: Draft,
  target: PartitionTarget,
  trustsLastKnownLeader: boolean,
  record: ChangeRecord,
): void {
  const isAcceptable = target.isAcceptableLeader ?? ((brokerId) => isActive(image, brokerId));
  const { leader, isUnclean } = electLeader(before, draft, target.election ?? 'online', {
    trustsLastKnownLeader,
    isAcceptable: (brokerId) =>
      isAcceptable(brokerId) &&
      (isOnlineDirectory(image, before, brokerId) ||
        isReplicaRecovered(image, before, target, brokerId)),
  });
  if (leader === before.leader) return;
  if (draft.elr.includes(leader)) {
    draft.isr = [leader];
    draft.elr = draft.elr.filter((replica) => replica !== leader);
  }
  record.leader = leader;
  if (!isUnclean) return;
  // After an unclean election, the ISR is only the new leader. The other replicas must truncate and rejoin.
  record.isr = [leader];
  if (before.leaderRecoveryState !== LeaderRecoveryState.RECOVERING) {
    record.leaderRecoveryState = LeaderRecoveryState.RECOVERING;
  }
}

/** Returns whether the broker assigns an only replica, or one that it had reported as lost, to an online directory. */
function isReplicaRecovered(
  image: MetadataImageView,
  before: PartitionImage,
  { directory }: PartitionTarget,
  brokerId: number,
): boolean {
  if (directory?.brokerId !== brokerId) return false;
  const wasLost = before.directories[before.replicas.indexOf(brokerId)] === DIRECTORY_LOST;
  if (!wasLost && before.replicas.length > 1) return false;
  return hasOnlineDirectory(image.brokers.get(brokerId)!, directory.directoryId);
}

/** Bumps the leader epoch when a replica is removed, so that the replica cannot fetch with the old epoch. */
function bumpForReplicaRemoval(before: PartitionImage, draft: Draft, record: ChangeRecord): void {
  if (record.leader !== NO_LEADER_CHANGE) return;
  if (!containsAll(draft.replicas, before.replicas)) record.leader = before.leader;
}

/** Bumps the leader epoch when the ISR shrinks, which brokers required before 3.6-IV0 (KAFKA-15021). */
function bumpForIsrShrink(
  image: MetadataImageView,
  before: PartitionImage,
  record: ChangeRecord,
): void {
  if (metadataVersionOf(image) >= MetadataVersion.NO_EPOCH_BUMP_ON_ISR_SHRINK) return;
  if (record.leader !== NO_LEADER_CHANGE || record.isr === null) return;
  if (!containsAll(record.isr, before.isr)) record.leader = before.leader;
}

function setElr(before: PartitionImage, draft: Draft, hasElr: boolean, record: ChangeRecord): void {
  const wasUnclean = record.isr !== null;
  if (wasUnclean || !hasElr) draft.elr = [];
  if (!isSameList(draft.elr, before.elr)) record.eligibleLeaderReplicas = [...draft.elr];
}

/**
 * Stores the last known leader when the partition loses its leader, and clears it when a new one is elected. Departure
 * from Apache Kafka: `NO_LEADER` is never stored as the last known leader.
 */
function setLastKnownLeader(
  before: PartitionImage,
  target: PartitionTarget,
  record: ChangeRecord,
): void {
  if (record.leader === NO_LEADER && before.leader !== NO_LEADER) {
    if (before.lastKnownElr.length === 0) record.lastKnownElr = [before.leader];
  } else if (record.leader >= 0 && before.lastKnownElr.length > 0) {
    record.lastKnownElr = [];
  } else if (target.isRecreated === true && before.lastKnownElr[0] === target.uncleanReplica) {
    record.lastKnownElr = [];
  }
}

function setAssignment(
  image: MetadataImageView,
  before: PartitionImage,
  draft: Draft,
  target: PartitionTarget,
  record: ChangeRecord,
): void {
  if (metadataVersionOf(image) >= MetadataVersion.DIRECTORY_ASSIGNMENT) {
    const directories = draft.replicas.map((brokerId) => {
      if (target.directory?.brokerId === brokerId) return target.directory.directoryId;
      const at = before.replicas.indexOf(brokerId);
      if (at < 0) return defaultDirectory(image, brokerId);
      const isUnproven =
        before.leader === NO_LEADER &&
        before.addingReplicas.includes(brokerId) &&
        !draft.addingReplicas.includes(brokerId) &&
        draft.isr.length + draft.elr.length === 0 &&
        isOnlineDirectory(image, before, brokerId);
      // A replica that a replaced reassignment was adding must not pass for one that has had the records.
      return isUnproven ? DIRECTORY_MIGRATING : before.directories[at]!;
    });
    if (!isSameList(directories, before.directories)) record.directories = directories;
  }
  const { replicas, addingReplicas, removingReplicas } = draft;
  if (!isSameList(replicas, before.replicas)) record.replicas = [...replicas];
  if (!isSameList(removingReplicas, before.removingReplicas)) {
    record.removingReplicas = [...removingReplicas];
  }
  if (!isSameList(addingReplicas, before.addingReplicas))
    record.addingReplicas = [...addingReplicas];
}

function changesNothing(record: ChangeRecord): boolean {
  return (
    record.isr === null &&
    record.eligibleLeaderReplicas === null &&
    record.lastKnownElr === null &&
    record.leader === NO_LEADER_CHANGE &&
    record.replicas === null &&
    record.removingReplicas === null &&
    record.addingReplicas === null &&
    record.leaderRecoveryState === NO_LEADER_RECOVERY_STATE_CHANGE &&
    record.directories === null
  );
}

function containsAll(whole: readonly number[], part: readonly number[]): boolean {
  return part.every((replica) => whole.includes(replica));
}
