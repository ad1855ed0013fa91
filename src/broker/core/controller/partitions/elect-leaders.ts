/**
 * Leader elections: those requested with ElectLeaders, and the controller's periodic preferred and, where a topic
 * allows them, unclean elections (ReplicationControlManager.electLeaders, maybeBalancePartitionLeaders,
 * maybeElectUncleanLeaders).
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  ElectLeadersRequest,
  ElectLeadersResponse,
  ElectLeadersResponseReplicaElectionResult,
} from '../../../../protocol/generated/elect-leaders.ts';
import { NO_LEADER, type TopicView } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { type ApiError, apiError, NO_ERROR } from '../api-error.ts';
import type { ControllerContext } from '../controller-context.ts';
import { recordsError } from '../record-limits.ts';
import { mayElectUncleanly } from '../topics/topic-rules.ts';
import { decidePartitionChange, type PartitionTarget } from './partition-change.ts';
import { uncleanCandidates } from './unclean-recovery.ts';

/** The election types of an ElectLeaders request (org.apache.kafka.common.ElectionType). */
const ElectionType = { PREFERRED: 0, UNCLEAN: 1 } as const;

/**
 * The maximum number of leader elections in one run of a periodic task (QuorumController.MAX_ELECTIONS_PER_IMBALANCE).
 */
const MAX_ELECTIONS_AT_ONCE = 1000;

const NOT_NEEDED = apiError(
  ErrorCode.ELECTION_NOT_NEEDED,
  'Leader election not needed for topic partition.',
);
const PREFERRED_NOT_AVAILABLE = apiError(
  ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
  'The preferred leader was not available.',
);
const NONE_ELIGIBLE = apiError(
  ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
  'Eligible topic partition leaders are not available.',
);

export function decideElectLeaders(
  context: ControllerContext,
  request: ElectLeadersRequest,
  records: MetadataRecord[],
): ElectLeadersResponse {
  const { electionType, topicPartitions } = request;
  const isKnown = electionType === ElectionType.PREFERRED || electionType === ElectionType.UNCLEAN;
  const replicaElectionResults: ElectLeadersResponseReplicaElectionResult[] = [];
  if (!isKnown) {
    const message = `Unknown election type ${electionType}`;
    return electLeadersError(apiError(ErrorCode.INVALID_REQUEST, message), request);
  }
  const newRecords: MetadataRecord[] = [];
  if (topicPartitions === null) {
    for (const topic of context.image.topicsById.values()) {
      const partitionResult = topic.partitions
        .map((_, partitionId) => {
          const error = electOne(context, topic.name, partitionId, electionType, newRecords);
          return { partitionId, ...error };
        })
        // The response to a request for all partitions omits those that needed no election.
        .filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED);
      replicaElectionResults.push({ topic: topic.name, partitionResult });
    }
  } else {
    for (const { topic, partitions } of topicPartitions) {
      const partitionResult = partitions.map((partitionId) => ({
        partitionId,
        ...electOne(context, topic, partitionId, electionType, newRecords),
      }));
      replicaElectionResults.push({ topic, partitionResult });
    }
  }
  const excess = recordsError(context.image, newRecords);
  if (excess !== null) return electLeadersError(excess, request);
  for (const record of newRecords) records.push(record);
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, replicaElectionResults };
}

export function electLeadersError(
  error: ApiError,
  { topicPartitions }: ElectLeadersRequest,
): ElectLeadersResponse {
  const replicaElectionResults = (topicPartitions ?? []).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => ({ partitionId, ...error })),
  }));
  return { throttleTimeMs: 0, errorCode: error.errorCode, replicaElectionResults };
}

function electOne(
  context: ControllerContext,
  topicName: string,
  partitionIndex: number,
  electionType: number,
  records: MetadataRecord[],
): ApiError {
  const topic = context.image.topicsByName.get(topicName);
  if (topic === undefined) {
    return apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such topic as ${topicName}`);
  }
  const partition = topic.partitions[partitionIndex];
  if (partition === undefined) {
    const message = `No such partition as ${topicName}-${partitionIndex}`;
    return apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
  }
  const isPreferred = electionType === ElectionType.PREFERRED;
  const isGood = isPreferred
    ? partition.leader === partition.replicas[0]
    : partition.leader !== NO_LEADER;
  if (isGood) return NOT_NEEDED;
  const isElected = pushElection(
    context,
    topic,
    partitionIndex,
    isPreferred ? 'preferred' : 'unclean',
    records,
  );
  if (isElected) return NO_ERROR;
  return isPreferred ? PREFERRED_NOT_AVAILABLE : NONE_ELIGIBLE;
}

function pushElection(
  context: ControllerContext,
  topic: TopicView,
  partitionIndex: number,
  election: 'preferred' | 'unclean',
  records: MetadataRecord[],
): boolean {
  const { image, config } = context;
  let target: PartitionTarget = { election };
  if (election === 'unclean') {
    const candidates = uncleanCandidates(context, topic, partitionIndex);
    target = { election, isAcceptableLeader: (brokerId) => candidates.includes(brokerId) };
  }
  const record = decidePartitionChange(image, config, topic, partitionIndex, target);
  if (record !== null) records.push(record);
  return record !== null;
}

/**
 * Adds the records that move leadership back to preferred replicas that can lead again. Returns true if it stopped at
 * `MAX_ELECTIONS_AT_ONCE`, so that more elections may remain.
 */
export function pushPreferredElections(
  context: ControllerContext,
  records: MetadataRecord[],
): boolean {
  for (const topic of context.image.topicsById.values()) {
    for (const [index, { leader, replicas }] of topic.partitions.entries()) {
      if (leader === replicas[0]) continue;
      if (records.length >= MAX_ELECTIONS_AT_ONCE) return true;
      pushElection(context, topic, index, 'preferred', records);
    }
  }
  return false;
}

/**
 * Adds the records that elect any live replica for each leaderless partition whose topic allows unclean election.
 * Returns true if it stopped at `MAX_ELECTIONS_AT_ONCE`, so that more elections may remain.
 */
export function pushUncleanElections(
  context: ControllerContext,
  records: MetadataRecord[],
): boolean {
  for (const topic of context.image.topicsById.values()) {
    if (!topic.partitions.some(({ leader }) => leader === NO_LEADER)) continue;
    if (!mayElectUncleanly(context.image, context.config, topic.name)) continue;
    for (const [index, { leader }] of topic.partitions.entries()) {
      if (leader !== NO_LEADER) continue;
      if (records.length >= MAX_ELECTIONS_AT_ONCE) return true;
      pushElection(context, topic, index, 'unclean', records);
    }
  }
  return false;
}
