/**
 * AlterPartition: a leader proposes a new ISR (ReplicationControlManager.alterPartition). The controller accepts the
 * proposal if it is based on the current leader and partition epochs and lists only active brokers. Each member's
 * broker epoch, which the leader took from that follower's Fetch requests, must match the member's registration
 * (KIP-903).
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  AlterPartitionRequest,
  AlterPartitionRequestBrokerState,
  AlterPartitionRequestPartitionData,
  AlterPartitionResponse,
  AlterPartitionResponsePartitionData,
} from '../../../../protocol/generated/alter-partition.ts';
import {
  LeaderRecoveryState,
  type MetadataImageView,
  type PartitionImage,
  type TopicView,
} from '../../metadata/image.ts';
import { type MetadataRecord, NO_LEADER_CHANGE } from '../../metadata/metadata-record.ts';
import { changedPartition } from '../../metadata/replay-partition.ts';
import { brokerEpochError } from '../brokers/broker-state.ts';
import type { ControllerContext } from '../controller-context.ts';
import { mayElectUncleanly } from '../topics/topic-rules.ts';
import { decidePartitionChange, type PartitionTarget } from './partition-change.ts';
import { PendingPartitions } from './pending-partitions.ts';

/** The first AlterPartition version that lists each ISR member with its broker epoch (KIP-903). */
const FIRST_VERSION_WITH_BROKER_EPOCHS = 3;

export function decideAlterPartition(
  context: ControllerContext,
  request: AlterPartitionRequest,
  apiVersion: number,
  records: MetadataRecord[],
): AlterPartitionResponse {
  const { image } = context;
  const error = brokerEpochError(image, request.brokerId, request.brokerEpoch);
  if (error !== null) return { throttleTimeMs: 0, errorCode: error.errorCode, topics: [] };
  const pending = new PendingPartitions(image, records);
  const topics = request.topics.map(({ topicId, partitions }) => {
    const topic = image.topicsById.get(topicId);
    return {
      topicId,
      partitions: partitions.map((wanted) =>
        topic === undefined
          ? failed(wanted.partitionIndex, ErrorCode.UNKNOWN_TOPIC_ID)
          : alterOne(context, request.brokerId, topic, wanted, apiVersion, pending, records),
      ),
    };
  });
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, topics };
}

function alterOne(
  { image, config }: ControllerContext,
  brokerId: number,
  topic: TopicView,
  wanted: AlterPartitionRequestPartitionData,
  apiVersion: number,
  pending: PendingPartitions,
  records: MetadataRecord[],
): AlterPartitionResponsePartitionData {
  const { partitionIndex } = wanted;
  const original = topic.partitions[partitionIndex];
  const isr =
    apiVersion >= FIRST_VERSION_WITH_BROKER_EPOCHS
      ? wanted.newIsrWithEpochs
      : wanted.newIsr.map((id) => ({ brokerId: id, brokerEpoch: -1 }));
  if (original === undefined) return failed(partitionIndex, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const before = pending.latest(original);
  const errorCode = requestError(image, brokerId, before, wanted, isr);
  if (errorCode !== ErrorCode.NONE) return failed(partitionIndex, errorCode);
  const target: PartitionTarget = {
    isr: isr.map((it) => it.brokerId),
    leaderRecoveryState: wanted.leaderRecoveryState,
    election: mayElectUncleanly(image, config, topic.name) ? 'unclean' : 'online',
  };
  const record = decidePartitionChange(image, config, topic, partitionIndex, target, before);
  let after = before;
  if (record !== null) {
    records.push(record);
    after = changedPartition(before, record);
    // Completing a reassignment can move leadership away from the broker that sent the request.
    if (record.leader !== brokerId && record.leader !== NO_LEADER_CHANGE) {
      return failed(partitionIndex, ErrorCode.NEW_LEADER_ELECTED);
    }
  }
  return {
    partitionIndex,
    errorCode: ErrorCode.NONE,
    leaderId: after.leader,
    leaderEpoch: after.leaderEpoch,
    isr: [...after.isr],
    leaderRecoveryState: after.leaderRecoveryState,
    partitionEpoch: after.partitionEpoch,
  };
}

function failed(partitionIndex: number, errorCode: number): AlterPartitionResponsePartitionData {
  return {
    partitionIndex,
    errorCode,
    leaderId: 0,
    leaderEpoch: 0,
    isr: [],
    leaderRecoveryState: 0,
    partitionEpoch: 0,
  };
}

function requestError(
  image: MetadataImageView,
  brokerId: number,
  partition: PartitionImage,
  wanted: AlterPartitionRequestPartitionData,
  isr: readonly AlterPartitionRequestBrokerState[],
): number {
  // If the request has a newer epoch than the image, this node is no longer the active controller.
  if (wanted.leaderEpoch > partition.leaderEpoch) return ErrorCode.NOT_CONTROLLER;
  if (wanted.partitionEpoch > partition.partitionEpoch) return ErrorCode.NOT_CONTROLLER;
  if (wanted.leaderEpoch < partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (brokerId !== partition.leader) return ErrorCode.INVALID_REQUEST;
  if (wanted.partitionEpoch < partition.partitionEpoch) return ErrorCode.INVALID_UPDATE_VERSION;
  const ids = isr.map((it) => it.brokerId);
  const isSubset = ids.every((id) => partition.replicas.includes(id));
  if (!isSubset || new Set(ids).size !== ids.length) return ErrorCode.INVALID_REQUEST;
  if (!ids.includes(partition.leader)) return ErrorCode.INVALID_REQUEST;
  const { leaderRecoveryState } = wanted;
  if (leaderRecoveryState !== LeaderRecoveryState.RECOVERED) {
    // Reject an unknown leader recovery state, because no node could decode a record that contains it.
    if (leaderRecoveryState !== LeaderRecoveryState.RECOVERING) return ErrorCode.INVALID_REQUEST;
    if (ids.length > 1) return ErrorCode.INVALID_REQUEST;
    if (partition.leaderRecoveryState === LeaderRecoveryState.RECOVERED) {
      return ErrorCode.INVALID_REQUEST;
    }
  }
  return isr.every((it) => isEligible(image, it)) ? ErrorCode.NONE : ErrorCode.INELIGIBLE_REPLICA;
}

function isEligible(image: MetadataImageView, state: AlterPartitionRequestBrokerState): boolean {
  const broker = image.brokers.get(state.brokerId);
  if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false;
  return state.brokerEpoch === -1 || state.brokerEpoch === broker.brokerEpoch;
}
