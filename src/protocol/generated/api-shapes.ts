// Generated from ../schema/*.schema by ../generator, do not edit.
import { ZERO_UUID } from '../../base/uuid.ts';
import {
  type ApiShape,
  structField,
  structsField,
  valueField,
  valuesField,
} from '../message-shape.ts';

const EMPTY_BYTES: Buffer = Buffer.alloc(0);

/** The shape of each API, by API key. Shapes are built lazily, as callers need only a few. */
export const apiShapes: ReadonlyMap<number, () => ApiShape> = new Map<number, () => ApiShape>([
  [0, () => ({
    request: [valueField('transactionalId', 3, 13, null, 'transactionalId'), valueField('acks', 0, 13, 0), valueField('timeoutMs', 0, 13, 0), structsField('topicData', 0, 13, [valueField('name', 0, 12, '', 'topic'), valueField('topicId', 13, 13, ZERO_UUID, 'topicId'), structsField('partitionData', 0, 13, [valueField('index', 0, 13, 0, 'partition'), valueField('records', 0, 13, null)])])],
    response: [structsField('responses', 0, 13, [valueField('name', 0, 12, '', 'topic'), valueField('topicId', 13, 13, ZERO_UUID, 'topicId'), structsField('partitionResponses', 0, 13, [valueField('index', 0, 13, 0, 'partition'), valueField('errorCode', 0, 13, 0, 'error'), valueField('baseOffset', 0, 13, -1), valueField('logAppendTimeMs', 2, 13, -1), valueField('logStartOffset', 5, 13, -1), structsField('recordErrors', 8, 13, [valueField('batchIndex', 8, 13, 0), valueField('batchIndexErrorMessage', 8, 13, null)]), valueField('errorMessage', 8, 13, null), structField('currentLeader', 10, 13, [valueField('leaderId', 10, 13, -1), valueField('leaderEpoch', 10, 13, -1)])])]), valueField('throttleTimeMs', 1, 13, 0), structsField('nodeEndpoints', 10, 13, [valueField('nodeId', 10, 13, -1), valueField('host', 10, 13, ''), valueField('port', 10, 13, 0), valueField('rack', 10, 13, null)])],
  })],
  [1, () => ({
    request: [valueField('clusterId', 12, 18, null), valueField('replicaId', 0, 14, -1), structField('replicaState', 15, 18, [valueField('replicaId', 15, 18, -1), valueField('replicaEpoch', 15, 18, -1)]), valueField('maxWaitMs', 0, 18, 0), valueField('minBytes', 0, 18, 0), valueField('maxBytes', 3, 18, 2147483647), valueField('isolationLevel', 4, 18, 0), valueField('sessionId', 7, 18, 0), valueField('sessionEpoch', 7, 18, -1), structsField('topics', 0, 18, [valueField('topic', 0, 12, '', 'topic'), valueField('topicId', 13, 18, ZERO_UUID, 'topicId'), structsField('partitions', 0, 18, [valueField('partition', 0, 18, 0, 'partition'), valueField('currentLeaderEpoch', 9, 18, -1), valueField('fetchOffset', 0, 18, -1), valueField('lastFetchedEpoch', 12, 18, -1), valueField('logStartOffset', 5, 18, -1), valueField('partitionMaxBytes', 0, 18, 0), valueField('replicaDirectoryId', 17, 18, ZERO_UUID), valueField('highWatermark', 18, 18, 9223372036854775807)])]), structsField('forgottenTopicsData', 7, 18, [valueField('topic', 7, 12, '', 'topic'), valueField('topicId', 13, 18, ZERO_UUID, 'topicId'), valuesField('partitions', 7, 18, 'partition')]), valueField('rackId', 11, 18, '')],
    response: [valueField('throttleTimeMs', 1, 18, 0), valueField('errorCode', 7, 18, 0, 'error'), valueField('sessionId', 7, 18, 0), structsField('responses', 0, 18, [valueField('topic', 0, 12, '', 'topic'), valueField('topicId', 13, 18, ZERO_UUID, 'topicId'), structsField('partitions', 0, 18, [valueField('partitionIndex', 0, 18, 0, 'partition'), valueField('errorCode', 0, 18, 0, 'error'), valueField('highWatermark', 0, 18, -1), valueField('lastStableOffset', 4, 18, -1), valueField('logStartOffset', 5, 18, -1), structField('divergingEpoch', 12, 18, [valueField('epoch', 12, 18, -1), valueField('endOffset', 12, 18, -1)]), structField('currentLeader', 12, 18, [valueField('leaderId', 12, 18, -1), valueField('leaderEpoch', 12, 18, -1)]), structField('snapshotId', 12, 18, [valueField('endOffset', 12, 18, -1), valueField('epoch', 12, 18, -1)]), structsField('abortedTransactions', 4, 18, [valueField('producerId', 4, 18, -1), valueField('firstOffset', 4, 18, -1)]), valueField('preferredReadReplica', 11, 18, -1), valueField('records', 0, 18, null)])]), structsField('nodeEndpoints', 16, 18, [valueField('nodeId', 16, 18, -1), valueField('host', 16, 18, ''), valueField('port', 16, 18, 0), valueField('rack', 16, 18, null)])],
  })],
  [2, () => ({
    request: [valueField('replicaId', 0, 11, -1), valueField('isolationLevel', 2, 11, 0), structsField('topics', 0, 11, [valueField('name', 0, 11, '', 'topic'), structsField('partitions', 0, 11, [valueField('partitionIndex', 0, 11, 0, 'partition'), valueField('currentLeaderEpoch', 4, 11, -1), valueField('timestamp', 0, 11, -1), valueField('maxNumOffsets', 0, 0, 1)])]), valueField('timeoutMs', 10, 11, 0)],
    response: [valueField('throttleTimeMs', 2, 11, 0), structsField('topics', 0, 11, [valueField('name', 0, 11, '', 'topic'), structsField('partitions', 0, 11, [valueField('partitionIndex', 0, 11, 0, 'partition'), valueField('errorCode', 0, 11, 0, 'error'), valuesField('oldStyleOffsets', 0, 0), valueField('timestamp', 1, 11, -1), valueField('offset', 1, 11, -1), valueField('leaderEpoch', 4, 11, -1)])])],
  })],
  [3, () => ({
    request: [structsField('topics', 0, 13, [valueField('topicId', 10, 13, ZERO_UUID, 'topicId'), valueField('name', 0, 13, '', 'topic')]), valueField('allowAutoTopicCreation', 4, 13, true), valueField('includeClusterAuthorizedOperations', 8, 10, false), valueField('includeTopicAuthorizedOperations', 8, 13, false)],
    response: [valueField('throttleTimeMs', 3, 13, 0), structsField('brokers', 0, 13, [valueField('nodeId', 0, 13, -1), valueField('host', 0, 13, ''), valueField('port', 0, 13, 0), valueField('rack', 1, 13, null)]), valueField('clusterId', 2, 13, null), valueField('controllerId', 1, 13, -1), structsField('topics', 0, 13, [valueField('errorCode', 0, 13, 0, 'error'), valueField('name', 0, 13, '', 'topic'), valueField('topicId', 10, 13, ZERO_UUID, 'topicId'), valueField('isInternal', 1, 13, false), structsField('partitions', 0, 13, [valueField('errorCode', 0, 13, 0, 'error'), valueField('partitionIndex', 0, 13, 0, 'partition'), valueField('leaderId', 0, 13, -1), valueField('leaderEpoch', 7, 13, -1), valuesField('replicaNodes', 0, 13), valuesField('isrNodes', 0, 13), valuesField('offlineReplicas', 5, 13)]), valueField('topicAuthorizedOperations', 8, 13, -2147483648)]), valueField('clusterAuthorizedOperations', 8, 10, -2147483648), valueField('errorCode', 13, 13, 0, 'error')],
  })],
  [8, () => ({
    request: [valueField('groupId', 0, 10, '', 'group'), valueField('generationIdOrMemberEpoch', 1, 10, -1), valueField('memberId', 1, 10, ''), valueField('groupInstanceId', 7, 10, null), valueField('retentionTimeMs', 2, 4, -1), structsField('topics', 0, 10, [valueField('name', 0, 9, '', 'topic'), valueField('topicId', 10, 10, ZERO_UUID, 'topicId'), structsField('partitions', 0, 10, [valueField('partitionIndex', 0, 10, 0, 'partition'), valueField('committedOffset', 0, 10, -1), valueField('committedLeaderEpoch', 6, 10, -1), valueField('commitTimestamp', 1, 1, -1), valueField('committedMetadata', 0, 10, '')])])],
    response: [valueField('throttleTimeMs', 3, 10, 0), structsField('topics', 0, 10, [valueField('name', 0, 9, '', 'topic'), valueField('topicId', 10, 10, ZERO_UUID, 'topicId'), structsField('partitions', 0, 10, [valueField('partitionIndex', 0, 10, 0, 'partition'), valueField('errorCode', 0, 10, 0, 'error')])])],
  })],
  [9, () => ({
    request: [valueField('groupId', 0, 7, '', 'group'), structsField('topics', 0, 7, [valueField('name', 0, 7, '', 'topic'), valuesField('partitionIndexes', 0, 7, 'partition')]), structsField('groups', 8, 10, [valueField('groupId', 8, 10, '', 'group'), valueField('memberId', 9, 10, null), valueField('memberEpoch', 9, 10, -1), structsField('topics', 8, 10, [valueField('name', 8, 9, '', 'topic'), valueField('topicId', 10, 10, ZERO_UUID, 'topicId'), valuesField('partitionIndexes', 8, 10, 'partition')])]), valueField('requireStable', 7, 10, false)],
    response: [valueField('throttleTimeMs', 3, 10, 0), structsField('topics', 0, 7, [valueField('name', 0, 7, '', 'topic'), structsField('partitions', 0, 7, [valueField('partitionIndex', 0, 7, 0, 'partition'), valueField('committedOffset', 0, 7, -1), valueField('committedLeaderEpoch', 5, 7, -1), valueField('metadata', 0, 7, ''), valueField('errorCode', 0, 7, 0, 'error')])]), valueField('errorCode', 2, 7, 0, 'error'), structsField('groups', 8, 10, [valueField('groupId', 8, 10, '', 'group'), structsField('topics', 8, 10, [valueField('name', 8, 9, '', 'topic'), valueField('topicId', 10, 10, ZERO_UUID, 'topicId'), structsField('partitions', 8, 10, [valueField('partitionIndex', 8, 10, 0, 'partition'), valueField('committedOffset', 8, 10, -1), valueField('committedLeaderEpoch', 8, 10, -1), valueField('metadata', 8, 10, ''), valueField('errorCode', 8, 10, 0, 'error')])]), valueField('errorCode', 8, 10, 0, 'error')])],
  })],
  [10, () => ({
    request: [valueField('key', 0, 3, '', 'coordinatorKey'), valueField('keyType', 1, 6, 0), valuesField('coordinatorKeys', 4, 6, 'coordinatorKey')],
    response: [valueField('throttleTimeMs', 1, 6, 0), valueField('errorCode', 0, 3, 0, 'error'), valueField('errorMessage', 1, 3, ''), valueField('nodeId', 0, 3, -1), valueField('host', 0, 3, ''), valueField('port', 0, 3, 0), structsField('coordinators', 4, 6, [valueField('key', 4, 6, '', 'coordinatorKey'), valueField('nodeId', 4, 6, -1), valueField('host', 4, 6, ''), valueField('port', 4, 6, 0), valueField('errorCode', 4, 6, 0, 'error'), valueField('errorMessage', 4, 6, '')])],
  })],
  [11, () => ({
    request: [valueField('groupId', 0, 9, '', 'group'), valueField('sessionTimeoutMs', 0, 9, 0), valueField('rebalanceTimeoutMs', 1, 9, -1), valueField('memberId', 0, 9, ''), valueField('groupInstanceId', 5, 9, null), valueField('protocolType', 0, 9, ''), structsField('protocols', 0, 9, [valueField('name', 0, 9, ''), valueField('metadata', 0, 9, EMPTY_BYTES)]), valueField('reason', 8, 9, null)],
    response: [valueField('throttleTimeMs', 2, 9, 0), valueField('errorCode', 0, 9, 0, 'error'), valueField('generationId', 0, 9, -1), valueField('protocolType', 7, 9, null), valueField('protocolName', 0, 9, ''), valueField('leader', 0, 9, ''), valueField('skipAssignment', 9, 9, false), valueField('memberId', 0, 9, ''), structsField('members', 0, 9, [valueField('memberId', 0, 9, ''), valueField('groupInstanceId', 5, 9, null), valueField('metadata', 0, 9, EMPTY_BYTES)])],
  })],
  [12, () => ({
    request: [valueField('groupId', 0, 4, '', 'group'), valueField('generationId', 0, 4, 0), valueField('memberId', 0, 4, ''), valueField('groupInstanceId', 3, 4, null)],
    response: [valueField('throttleTimeMs', 1, 4, 0), valueField('errorCode', 0, 4, 0, 'error')],
  })],
  [13, () => ({
    request: [valueField('groupId', 0, 5, '', 'group'), valueField('memberId', 0, 2, ''), structsField('members', 3, 5, [valueField('memberId', 3, 5, ''), valueField('groupInstanceId', 3, 5, null), valueField('reason', 5, 5, null)])],
    response: [valueField('throttleTimeMs', 1, 5, 0), valueField('errorCode', 0, 5, 0, 'error'), structsField('members', 3, 5, [valueField('memberId', 3, 5, ''), valueField('groupInstanceId', 3, 5, ''), valueField('errorCode', 3, 5, 0, 'error')])],
  })],
  [14, () => ({
    request: [valueField('groupId', 0, 5, '', 'group'), valueField('generationId', 0, 5, 0), valueField('memberId', 0, 5, ''), valueField('groupInstanceId', 3, 5, null), valueField('protocolType', 5, 5, null), valueField('protocolName', 5, 5, null), structsField('assignments', 0, 5, [valueField('memberId', 0, 5, ''), valueField('assignment', 0, 5, EMPTY_BYTES)])],
    response: [valueField('throttleTimeMs', 1, 5, 0), valueField('errorCode', 0, 5, 0, 'error'), valueField('protocolType', 5, 5, null), valueField('protocolName', 5, 5, null), valueField('assignment', 0, 5, EMPTY_BYTES)],
  })],
  [15, () => ({
    request: [valuesField('groups', 0, 6, 'group'), valueField('includeAuthorizedOperations', 3, 6, false)],
    response: [valueField('throttleTimeMs', 1, 6, 0), structsField('groups', 0, 6, [valueField('errorCode', 0, 6, 0, 'error'), valueField('errorMessage', 6, 6, null), valueField('groupId', 0, 6, '', 'group'), valueField('groupState', 0, 6, ''), valueField('protocolType', 0, 6, ''), valueField('protocolData', 0, 6, ''), structsField('members', 0, 6, [valueField('memberId', 0, 6, ''), valueField('groupInstanceId', 4, 6, null), valueField('clientId', 0, 6, ''), valueField('clientHost', 0, 6, ''), valueField('memberMetadata', 0, 6, EMPTY_BYTES), valueField('memberAssignment', 0, 6, EMPTY_BYTES)]), valueField('authorizedOperations', 3, 6, -2147483648)])],
  })],
  [16, () => ({
    request: [valuesField('statesFilter', 4, 5), valuesField('typesFilter', 5, 5)],
    response: [valueField('throttleTimeMs', 1, 5, 0), valueField('errorCode', 0, 5, 0, 'error'), structsField('groups', 0, 5, [valueField('groupId', 0, 5, '', 'group'), valueField('protocolType', 0, 5, ''), valueField('groupState', 4, 5, ''), valueField('groupType', 5, 5, '')])],
  })],
  [17, () => ({
    request: [valueField('mechanism', 0, 1, '')],
    response: [valueField('errorCode', 0, 1, 0, 'error'), valuesField('mechanisms', 0, 1)],
  })],
  [18, () => ({
    request: [valueField('clientSoftwareName', 3, 5, ''), valueField('clientSoftwareVersion', 3, 5, ''), valueField('clusterId', 5, 5, null), valueField('nodeId', 5, 5, -1)],
    response: [valueField('errorCode', 0, 5, 0, 'error'), structsField('apiKeys', 0, 5, [valueField('apiKey', 0, 5, 0), valueField('minVersion', 0, 5, 0), valueField('maxVersion', 0, 5, 0)]), valueField('throttleTimeMs', 1, 5, 0), structsField('supportedFeatures', 3, 5, [valueField('name', 3, 5, ''), valueField('minVersion', 3, 5, 0), valueField('maxVersion', 3, 5, 0)]), valueField('finalizedFeaturesEpoch', 3, 5, -1), structsField('finalizedFeatures', 3, 5, [valueField('name', 3, 5, ''), valueField('maxVersionLevel', 3, 5, 0), valueField('minVersionLevel', 3, 5, 0)]), valueField('zkMigrationReady', 3, 5, false)],
  })],
  [19, () => ({
    request: [structsField('topics', 0, 7, [valueField('name', 0, 7, '', 'topic'), valueField('numPartitions', 0, 7, 0), valueField('replicationFactor', 0, 7, 0), structsField('assignments', 0, 7, [valueField('partitionIndex', 0, 7, 0, 'partition'), valuesField('brokerIds', 0, 7)]), structsField('configs', 0, 7, [valueField('name', 0, 7, ''), valueField('value', 0, 7, '')])]), valueField('timeoutMs', 0, 7, 60000), valueField('validateOnly', 1, 7, false)],
    response: [valueField('throttleTimeMs', 2, 7, 0), structsField('topics', 0, 7, [valueField('name', 0, 7, '', 'topic'), valueField('topicId', 7, 7, ZERO_UUID, 'topicId'), valueField('errorCode', 0, 7, 0, 'error'), valueField('errorMessage', 1, 7, ''), valueField('topicConfigErrorCode', 5, 7, 0), valueField('numPartitions', 5, 7, -1), valueField('replicationFactor', 5, 7, -1), structsField('configs', 5, 7, [valueField('name', 5, 7, ''), valueField('value', 5, 7, ''), valueField('readOnly', 5, 7, false), valueField('configSource', 5, 7, -1), valueField('isSensitive', 5, 7, false)])])],
  })],
  [20, () => ({
    request: [structsField('topics', 6, 6, [valueField('name', 6, 6, null, 'topic'), valueField('topicId', 6, 6, ZERO_UUID, 'topicId')]), valuesField('topicNames', 0, 5, 'topic'), valueField('timeoutMs', 0, 6, 0)],
    response: [valueField('throttleTimeMs', 1, 6, 0), structsField('responses', 0, 6, [valueField('name', 0, 6, '', 'topic'), valueField('topicId', 6, 6, ZERO_UUID, 'topicId'), valueField('errorCode', 0, 6, 0, 'error'), valueField('errorMessage', 5, 6, null)])],
  })],
  [21, () => ({
    request: [structsField('topics', 0, 2, [valueField('name', 0, 2, '', 'topic'), structsField('partitions', 0, 2, [valueField('partitionIndex', 0, 2, 0, 'partition'), valueField('offset', 0, 2, -1)])]), valueField('timeoutMs', 0, 2, 0)],
    response: [valueField('throttleTimeMs', 0, 2, 0), structsField('topics', 0, 2, [valueField('name', 0, 2, '', 'topic'), structsField('partitions', 0, 2, [valueField('partitionIndex', 0, 2, 0, 'partition'), valueField('lowWatermark', 0, 2, -1), valueField('errorCode', 0, 2, 0, 'error')])])],
  })],
  [22, () => ({
    request: [valueField('transactionalId', 0, 6, '', 'transactionalId'), valueField('transactionTimeoutMs', 0, 6, 0), valueField('producerId', 3, 6, -1), valueField('producerEpoch', 3, 6, -1), valueField('enable2Pc', 6, 6, false), valueField('keepPreparedTxn', 6, 6, false)],
    response: [valueField('throttleTimeMs', 0, 6, 0), valueField('errorCode', 0, 6, 0, 'error'), valueField('producerId', 0, 6, -1), valueField('producerEpoch', 0, 6, 0), valueField('ongoingTxnProducerId', 6, 6, -1), valueField('ongoingTxnProducerEpoch', 6, 6, -1)],
  })],
  [23, () => ({
    request: [valueField('replicaId', 3, 4, -2), structsField('topics', 0, 4, [valueField('topic', 0, 4, '', 'topic'), structsField('partitions', 0, 4, [valueField('partition', 0, 4, 0, 'partition'), valueField('currentLeaderEpoch', 2, 4, -1), valueField('leaderEpoch', 0, 4, 0)])])],
    response: [valueField('throttleTimeMs', 2, 4, 0), structsField('topics', 0, 4, [valueField('topic', 0, 4, '', 'topic'), structsField('partitions', 0, 4, [valueField('errorCode', 0, 4, 0, 'error'), valueField('partition', 0, 4, 0, 'partition'), valueField('leaderEpoch', 1, 4, -1), valueField('endOffset', 0, 4, -1)])])],
  })],
  [24, () => ({
    request: [structsField('transactions', 4, 5, [valueField('transactionalId', 4, 5, '', 'transactionalId'), valueField('producerId', 4, 5, -1), valueField('producerEpoch', 4, 5, 0), valueField('verifyOnly', 4, 5, false), structsField('topics', 4, 5, [valueField('name', 4, 5, '', 'topic'), valuesField('partitions', 4, 5, 'partition')])]), valueField('v3AndBelowTransactionalId', 0, 3, '', 'transactionalId'), valueField('v3AndBelowProducerId', 0, 3, -1), valueField('v3AndBelowProducerEpoch', 0, 3, 0), structsField('v3AndBelowTopics', 0, 3, [valueField('name', 0, 3, '', 'topic'), valuesField('partitions', 0, 3, 'partition')])],
    response: [valueField('throttleTimeMs', 0, 5, 0), valueField('errorCode', 4, 5, 0, 'error'), structsField('resultsByTransaction', 4, 5, [valueField('transactionalId', 4, 5, '', 'transactionalId'), structsField('topicResults', 4, 5, [valueField('name', 4, 5, '', 'topic'), structsField('resultsByPartition', 4, 5, [valueField('partitionIndex', 4, 5, 0, 'partition'), valueField('partitionErrorCode', 4, 5, 0, 'error')])])]), structsField('resultsByTopicV3AndBelow', 0, 3, [valueField('name', 0, 3, '', 'topic'), structsField('resultsByPartition', 0, 3, [valueField('partitionIndex', 0, 3, 0, 'partition'), valueField('partitionErrorCode', 0, 3, 0, 'error')])])],
  })],
  [25, () => ({
    request: [valueField('transactionalId', 0, 4, '', 'transactionalId'), valueField('producerId', 0, 4, -1), valueField('producerEpoch', 0, 4, 0), valueField('groupId', 0, 4, '', 'group')],
    response: [valueField('throttleTimeMs', 0, 4, 0), valueField('errorCode', 0, 4, 0, 'error')],
  })],
  [26, () => ({
    request: [valueField('transactionalId', 0, 5, '', 'transactionalId'), valueField('producerId', 0, 5, -1), valueField('producerEpoch', 0, 5, 0), valueField('committed', 0, 5, false)],
    response: [valueField('throttleTimeMs', 0, 5, 0), valueField('errorCode', 0, 5, 0, 'error'), valueField('producerId', 5, 5, -1), valueField('producerEpoch', 5, 5, -1)],
  })],
  [27, () => ({
    request: [structsField('markers', 0, 2, [valueField('producerId', 0, 2, -1), valueField('producerEpoch', 0, 2, 0), valueField('transactionResult', 0, 2, false), structsField('topics', 0, 2, [valueField('name', 0, 2, '', 'topic'), valuesField('partitionIndexes', 0, 2, 'partition')]), valueField('coordinatorEpoch', 0, 2, 0), valueField('transactionVersion', 2, 2, 0)])],
    response: [structsField('markers', 0, 2, [valueField('producerId', 0, 2, -1), structsField('topics', 0, 2, [valueField('name', 0, 2, '', 'topic'), structsField('partitions', 0, 2, [valueField('partitionIndex', 0, 2, 0, 'partition'), valueField('errorCode', 0, 2, 0, 'error')])])])],
  })],
  [28, () => ({
    request: [valueField('transactionalId', 0, 6, '', 'transactionalId'), valueField('groupId', 0, 6, '', 'group'), valueField('producerId', 0, 6, -1), valueField('producerEpoch', 0, 6, 0), valueField('generationIdOrMemberEpoch', 3, 6, -1), valueField('memberId', 3, 6, ''), valueField('groupInstanceId', 3, 6, null), structsField('topics', 0, 6, [valueField('name', 0, 5, '', 'topic'), valueField('topicId', 6, 6, ZERO_UUID, 'topicId'), structsField('partitions', 0, 6, [valueField('partitionIndex', 0, 6, 0, 'partition'), valueField('committedOffset', 0, 6, -1), valueField('committedLeaderEpoch', 2, 6, -1), valueField('committedMetadata', 0, 6, '')])])],
    response: [valueField('throttleTimeMs', 0, 6, 0), structsField('topics', 0, 6, [valueField('name', 0, 5, '', 'topic'), valueField('topicId', 6, 6, ZERO_UUID, 'topicId'), structsField('partitions', 0, 6, [valueField('partitionIndex', 0, 6, 0, 'partition'), valueField('errorCode', 0, 6, 0, 'error')])])],
  })],
  [29, () => ({
    request: [valueField('resourceTypeFilter', 0, 3, 0), valueField('resourceNameFilter', 0, 3, ''), valueField('patternTypeFilter', 1, 3, 3), valueField('principalFilter', 0, 3, ''), valueField('hostFilter', 0, 3, ''), valueField('operation', 0, 3, 0), valueField('permissionType', 0, 3, 0)],
    response: [valueField('throttleTimeMs', 0, 3, 0), valueField('errorCode', 0, 3, 0, 'error'), valueField('errorMessage', 0, 3, ''), structsField('resources', 0, 3, [valueField('resourceType', 0, 3, 0), valueField('resourceName', 0, 3, ''), valueField('patternType', 1, 3, 3), structsField('acls', 0, 3, [valueField('principal', 0, 3, ''), valueField('host', 0, 3, ''), valueField('operation', 0, 3, 0), valueField('permissionType', 0, 3, 0)])])],
  })],
  [30, () => ({
    request: [structsField('creations', 0, 3, [valueField('resourceType', 0, 3, 0), valueField('resourceName', 0, 3, ''), valueField('resourcePatternType', 1, 3, 3), valueField('principal', 0, 3, ''), valueField('host', 0, 3, ''), valueField('operation', 0, 3, 0), valueField('permissionType', 0, 3, 0)])],
    response: [valueField('throttleTimeMs', 0, 3, 0), structsField('results', 0, 3, [valueField('errorCode', 0, 3, 0, 'error'), valueField('errorMessage', 0, 3, '')])],
  })],
  [31, () => ({
    request: [structsField('filters', 0, 3, [valueField('resourceTypeFilter', 0, 3, 0), valueField('resourceNameFilter', 0, 3, ''), valueField('patternTypeFilter', 1, 3, 3), valueField('principalFilter', 0, 3, ''), valueField('hostFilter', 0, 3, ''), valueField('operation', 0, 3, 0), valueField('permissionType', 0, 3, 0)])],
    response: [valueField('throttleTimeMs', 0, 3, 0), structsField('filterResults', 0, 3, [valueField('errorCode', 0, 3, 0, 'error'), valueField('errorMessage', 0, 3, ''), structsField('matchingAcls', 0, 3, [valueField('errorCode', 0, 3, 0, 'error'), valueField('errorMessage', 0, 3, ''), valueField('resourceType', 0, 3, 0), valueField('resourceName', 0, 3, ''), valueField('patternType', 1, 3, 3), valueField('principal', 0, 3, ''), valueField('host', 0, 3, ''), valueField('operation', 0, 3, 0), valueField('permissionType', 0, 3, 0)])])],
  })],
  [32, () => ({
    request: [structsField('resources', 0, 4, [valueField('resourceType', 0, 4, 0), valueField('resourceName', 0, 4, ''), valuesField('configurationKeys', 0, 4)]), valueField('includeSynonyms', 1, 4, false), valueField('includeDocumentation', 3, 4, false)],
    response: [valueField('throttleTimeMs', 0, 4, 0), structsField('results', 0, 4, [valueField('errorCode', 0, 4, 0, 'error'), valueField('errorMessage', 0, 4, ''), valueField('resourceType', 0, 4, 0), valueField('resourceName', 0, 4, ''), structsField('configs', 0, 4, [valueField('name', 0, 4, ''), valueField('value', 0, 4, ''), valueField('readOnly', 0, 4, false), valueField('isDefault', 0, 0, false), valueField('configSource', 1, 4, -1), valueField('isSensitive', 0, 4, false), structsField('synonyms', 1, 4, [valueField('name', 1, 4, ''), valueField('value', 1, 4, ''), valueField('source', 1, 4, 0)]), valueField('configType', 3, 4, 0), valueField('documentation', 3, 4, '')])])],
  })],
  [33, () => ({
    request: [structsField('resources', 0, 2, [valueField('resourceType', 0, 2, 0), valueField('resourceName', 0, 2, ''), structsField('configs', 0, 2, [valueField('name', 0, 2, ''), valueField('value', 0, 2, '')])]), valueField('validateOnly', 0, 2, false)],
    response: [valueField('throttleTimeMs', 0, 2, 0), structsField('responses', 0, 2, [valueField('errorCode', 0, 2, 0, 'error'), valueField('errorMessage', 0, 2, ''), valueField('resourceType', 0, 2, 0), valueField('resourceName', 0, 2, '')])],
  })],
  [34, () => ({
    request: [structsField('dirs', 0, 2, [valueField('path', 0, 2, ''), structsField('topics', 0, 2, [valueField('name', 0, 2, '', 'topic'), valuesField('partitions', 0, 2, 'partition')])])],
    response: [valueField('throttleTimeMs', 0, 2, 0), structsField('results', 0, 2, [valueField('topicName', 0, 2, '', 'topic'), structsField('partitions', 0, 2, [valueField('partitionIndex', 0, 2, 0, 'partition'), valueField('errorCode', 0, 2, 0, 'error')])])],
  })],
  [35, () => ({
    request: [structsField('topics', 0, 5, [valueField('topic', 0, 5, '', 'topic'), valuesField('partitions', 0, 5, 'partition')])],
    response: [valueField('throttleTimeMs', 0, 5, 0), valueField('errorCode', 3, 5, 0, 'error'), structsField('results', 0, 5, [valueField('errorCode', 0, 5, 0, 'error'), valueField('logDir', 0, 5, ''), structsField('topics', 0, 5, [valueField('name', 0, 5, '', 'topic'), structsField('partitions', 0, 5, [valueField('partitionIndex', 0, 5, 0, 'partition'), valueField('partitionSize', 0, 5, -1), valueField('offsetLag', 0, 5, -1), valueField('isFutureKey', 0, 5, false)])]), valueField('totalBytes', 4, 5, -1), valueField('usableBytes', 4, 5, -1), valueField('isCordoned', 5, 5, false)])],
  })],
  [36, () => ({
    request: [valueField('authBytes', 0, 2, EMPTY_BYTES)],
    response: [valueField('errorCode', 0, 2, 0, 'error'), valueField('errorMessage', 0, 2, ''), valueField('authBytes', 0, 2, EMPTY_BYTES), valueField('sessionLifetimeMs', 1, 2, 0)],
  })],
  [37, () => ({
    request: [structsField('topics', 0, 3, [valueField('name', 0, 3, '', 'topic'), valueField('count', 0, 3, 0), structsField('assignments', 0, 3, [valuesField('brokerIds', 0, 3)])]), valueField('timeoutMs', 0, 3, 0), valueField('validateOnly', 0, 3, false)],
    response: [valueField('throttleTimeMs', 0, 3, 0), structsField('results', 0, 3, [valueField('name', 0, 3, '', 'topic'), valueField('errorCode', 0, 3, 0, 'error'), valueField('errorMessage', 0, 3, null)])],
  })],
  [38, () => ({
    request: [valueField('ownerPrincipalType', 3, 3, ''), valueField('ownerPrincipalName', 3, 3, ''), structsField('renewers', 0, 3, [valueField('principalType', 0, 3, ''), valueField('principalName', 0, 3, '')]), valueField('maxLifetimeMs', 0, 3, -1)],
    response: [valueField('errorCode', 0, 3, 0, 'error'), valueField('principalType', 0, 3, ''), valueField('principalName', 0, 3, ''), valueField('tokenRequesterPrincipalType', 3, 3, ''), valueField('tokenRequesterPrincipalName', 3, 3, ''), valueField('issueTimestampMs', 0, 3, -1), valueField('expiryTimestampMs', 0, 3, -1), valueField('maxTimestampMs', 0, 3, -1), valueField('tokenId', 0, 3, ''), valueField('hmac', 0, 3, EMPTY_BYTES), valueField('throttleTimeMs', 0, 3, 0)],
  })],
  [39, () => ({
    request: [valueField('hmac', 0, 2, EMPTY_BYTES), valueField('renewPeriodMs', 0, 2, -1)],
    response: [valueField('errorCode', 0, 2, 0, 'error'), valueField('expiryTimestampMs', 0, 2, -1), valueField('throttleTimeMs', 0, 2, 0)],
  })],
  [40, () => ({
    request: [valueField('hmac', 0, 2, EMPTY_BYTES), valueField('expiryTimePeriodMs', 0, 2, -1)],
    response: [valueField('errorCode', 0, 2, 0, 'error'), valueField('expiryTimestampMs', 0, 2, -1), valueField('throttleTimeMs', 0, 2, 0)],
  })],
  [41, () => ({
    request: [structsField('owners', 0, 3, [valueField('principalType', 0, 3, ''), valueField('principalName', 0, 3, '')])],
    response: [valueField('errorCode', 0, 3, 0, 'error'), structsField('tokens', 0, 3, [valueField('principalType', 0, 3, ''), valueField('principalName', 0, 3, ''), valueField('tokenRequesterPrincipalType', 3, 3, ''), valueField('tokenRequesterPrincipalName', 3, 3, ''), valueField('issueTimestamp', 0, 3, -1), valueField('expiryTimestamp', 0, 3, -1), valueField('maxTimestamp', 0, 3, -1), valueField('tokenId', 0, 3, ''), valueField('hmac', 0, 3, EMPTY_BYTES), structsField('renewers', 0, 3, [valueField('principalType', 0, 3, ''), valueField('principalName', 0, 3, '')])]), valueField('throttleTimeMs', 0, 3, 0)],
  })],
  [42, () => ({
    request: [valuesField('groupsNames', 0, 3, 'group')],
    response: [valueField('throttleTimeMs', 0, 3, 0), structsField('results', 0, 3, [valueField('groupId', 0, 3, '', 'group'), valueField('errorCode', 0, 3, 0, 'error'), valueField('errorMessage', 3, 3, null)])],
  })],
  [43, () => ({
    request: [valueField('electionType', 1, 2, 0), structsField('topicPartitions', 0, 2, [valueField('topic', 0, 2, '', 'topic'), valuesField('partitions', 0, 2, 'partition')]), valueField('timeoutMs', 0, 2, 60000)],
    response: [valueField('throttleTimeMs', 0, 2, 0), valueField('errorCode', 1, 2, 0, 'error'), structsField('replicaElectionResults', 0, 2, [valueField('topic', 0, 2, '', 'topic'), structsField('partitionResult', 0, 2, [valueField('partitionId', 0, 2, 0, 'partition'), valueField('errorCode', 0, 2, 0, 'error'), valueField('errorMessage', 0, 2, '')])])],
  })],
  [44, () => ({
    request: [structsField('resources', 0, 1, [valueField('resourceType', 0, 1, 0), valueField('resourceName', 0, 1, ''), structsField('configs', 0, 1, [valueField('name', 0, 1, ''), valueField('configOperation', 0, 1, 0), valueField('value', 0, 1, '')])]), valueField('validateOnly', 0, 1, false)],
    response: [valueField('throttleTimeMs', 0, 1, 0), structsField('responses', 0, 1, [valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, ''), valueField('resourceType', 0, 1, 0), valueField('resourceName', 0, 1, '')])],
  })],
  [45, () => ({
    request: [valueField('timeoutMs', 0, 1, 60000), valueField('allowReplicationFactorChange', 1, 1, true), structsField('topics', 0, 1, [valueField('name', 0, 1, '', 'topic'), structsField('partitions', 0, 1, [valueField('partitionIndex', 0, 1, 0, 'partition'), valuesField('replicas', 0, 1)])])],
    response: [valueField('throttleTimeMs', 0, 1, 0), valueField('allowReplicationFactorChange', 1, 1, true), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, ''), structsField('responses', 0, 1, [valueField('name', 0, 1, '', 'topic'), structsField('partitions', 0, 1, [valueField('partitionIndex', 0, 1, 0, 'partition'), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, '')])])],
  })],
  [46, () => ({
    request: [valueField('timeoutMs', 0, 0, 60000), structsField('topics', 0, 0, [valueField('name', 0, 0, '', 'topic'), valuesField('partitionIndexes', 0, 0, 'partition')])],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, ''), structsField('topics', 0, 0, [valueField('name', 0, 0, '', 'topic'), structsField('partitions', 0, 0, [valueField('partitionIndex', 0, 0, 0, 'partition'), valuesField('replicas', 0, 0), valuesField('addingReplicas', 0, 0), valuesField('removingReplicas', 0, 0)])])],
  })],
  [47, () => ({
    request: [valueField('groupId', 0, 0, '', 'group'), structsField('topics', 0, 0, [valueField('name', 0, 0, '', 'topic'), structsField('partitions', 0, 0, [valueField('partitionIndex', 0, 0, 0, 'partition')])])],
    response: [valueField('errorCode', 0, 0, 0, 'error'), valueField('throttleTimeMs', 0, 0, 0), structsField('topics', 0, 0, [valueField('name', 0, 0, '', 'topic'), structsField('partitions', 0, 0, [valueField('partitionIndex', 0, 0, 0, 'partition'), valueField('errorCode', 0, 0, 0, 'error')])])],
  })],
  [48, () => ({
    request: [structsField('components', 0, 1, [valueField('entityType', 0, 1, ''), valueField('matchType', 0, 1, 0), valueField('match', 0, 1, '')]), valueField('strict', 0, 1, false)],
    response: [valueField('throttleTimeMs', 0, 1, 0), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, ''), structsField('entries', 0, 1, [structsField('entity', 0, 1, [valueField('entityType', 0, 1, ''), valueField('entityName', 0, 1, '')]), structsField('values', 0, 1, [valueField('key', 0, 1, ''), valueField('value', 0, 1, 0)])])],
  })],
  [49, () => ({
    request: [structsField('entries', 0, 1, [structsField('entity', 0, 1, [valueField('entityType', 0, 1, ''), valueField('entityName', 0, 1, '')]), structsField('ops', 0, 1, [valueField('key', 0, 1, ''), valueField('value', 0, 1, 0), valueField('remove', 0, 1, false)])]), valueField('validateOnly', 0, 1, false)],
    response: [valueField('throttleTimeMs', 0, 1, 0), structsField('entries', 0, 1, [valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, ''), structsField('entity', 0, 1, [valueField('entityType', 0, 1, ''), valueField('entityName', 0, 1, '')])])],
  })],
  [50, () => ({
    request: [structsField('users', 0, 0, [valueField('name', 0, 0, '')])],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, ''), structsField('results', 0, 0, [valueField('user', 0, 0, ''), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, ''), structsField('credentialInfos', 0, 0, [valueField('mechanism', 0, 0, 0), valueField('iterations', 0, 0, 0)])])],
  })],
  [51, () => ({
    request: [structsField('deletions', 0, 0, [valueField('name', 0, 0, ''), valueField('mechanism', 0, 0, 0)]), structsField('upsertions', 0, 0, [valueField('name', 0, 0, ''), valueField('mechanism', 0, 0, 0), valueField('iterations', 0, 0, 0), valueField('salt', 0, 0, EMPTY_BYTES), valueField('saltedPassword', 0, 0, EMPTY_BYTES)])],
    response: [valueField('throttleTimeMs', 0, 0, 0), structsField('results', 0, 0, [valueField('user', 0, 0, ''), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, '')])],
  })],
  [52, () => ({
    request: [valueField('clusterId', 0, 2, null), valueField('voterId', 1, 2, -1), structsField('topics', 0, 2, [valueField('topicName', 0, 2, '', 'topic'), structsField('partitions', 0, 2, [valueField('partitionIndex', 0, 2, 0, 'partition'), valueField('replicaEpoch', 0, 2, 0), valueField('replicaId', 0, 2, -1), valueField('replicaDirectoryId', 1, 2, ZERO_UUID), valueField('voterDirectoryId', 1, 2, ZERO_UUID), valueField('lastOffsetEpoch', 0, 2, 0), valueField('lastOffset', 0, 2, -1), valueField('preVote', 2, 2, false)])])],
    response: [valueField('errorCode', 0, 2, 0, 'error'), structsField('topics', 0, 2, [valueField('topicName', 0, 2, '', 'topic'), structsField('partitions', 0, 2, [valueField('partitionIndex', 0, 2, 0, 'partition'), valueField('errorCode', 0, 2, 0, 'error'), valueField('leaderId', 0, 2, -1), valueField('leaderEpoch', 0, 2, 0), valueField('voteGranted', 0, 2, false)])]), structsField('nodeEndpoints', 1, 2, [valueField('nodeId', 1, 2, -1), valueField('host', 1, 2, ''), valueField('port', 1, 2, 0)])],
  })],
  [53, () => ({
    request: [valueField('clusterId', 0, 1, null), valueField('voterId', 1, 1, -1), structsField('topics', 0, 1, [valueField('topicName', 0, 1, '', 'topic'), structsField('partitions', 0, 1, [valueField('partitionIndex', 0, 1, 0, 'partition'), valueField('voterDirectoryId', 1, 1, ZERO_UUID), valueField('leaderId', 0, 1, -1), valueField('leaderEpoch', 0, 1, 0)])]), structsField('leaderEndpoints', 1, 1, [valueField('name', 1, 1, ''), valueField('host', 1, 1, ''), valueField('port', 1, 1, 0)])],
    response: [valueField('errorCode', 0, 1, 0, 'error'), structsField('topics', 0, 1, [valueField('topicName', 0, 1, '', 'topic'), structsField('partitions', 0, 1, [valueField('partitionIndex', 0, 1, 0, 'partition'), valueField('errorCode', 0, 1, 0, 'error'), valueField('leaderId', 0, 1, -1), valueField('leaderEpoch', 0, 1, 0)])]), structsField('nodeEndpoints', 1, 1, [valueField('nodeId', 1, 1, -1), valueField('host', 1, 1, ''), valueField('port', 1, 1, 0)])],
  })],
  [54, () => ({
    request: [valueField('clusterId', 0, 1, null), structsField('topics', 0, 1, [valueField('topicName', 0, 1, '', 'topic'), structsField('partitions', 0, 1, [valueField('partitionIndex', 0, 1, 0, 'partition'), valueField('leaderId', 0, 1, -1), valueField('leaderEpoch', 0, 1, 0), valuesField('preferredSuccessors', 0, 0), structsField('preferredCandidates', 1, 1, [valueField('candidateId', 1, 1, -1), valueField('candidateDirectoryId', 1, 1, ZERO_UUID)])])]), structsField('leaderEndpoints', 1, 1, [valueField('name', 1, 1, ''), valueField('host', 1, 1, ''), valueField('port', 1, 1, 0)])],
    response: [valueField('errorCode', 0, 1, 0, 'error'), structsField('topics', 0, 1, [valueField('topicName', 0, 1, '', 'topic'), structsField('partitions', 0, 1, [valueField('partitionIndex', 0, 1, 0, 'partition'), valueField('errorCode', 0, 1, 0, 'error'), valueField('leaderId', 0, 1, -1), valueField('leaderEpoch', 0, 1, 0)])]), structsField('nodeEndpoints', 1, 1, [valueField('nodeId', 1, 1, -1), valueField('host', 1, 1, ''), valueField('port', 1, 1, 0)])],
  })],
  [55, () => ({
    request: [structsField('topics', 0, 2, [valueField('topicName', 0, 2, '', 'topic'), structsField('partitions', 0, 2, [valueField('partitionIndex', 0, 2, 0, 'partition')])])],
    response: [valueField('errorCode', 0, 2, 0, 'error'), valueField('errorMessage', 2, 2, ''), structsField('topics', 0, 2, [valueField('topicName', 0, 2, '', 'topic'), structsField('partitions', 0, 2, [valueField('partitionIndex', 0, 2, 0, 'partition'), valueField('errorCode', 0, 2, 0, 'error'), valueField('errorMessage', 2, 2, ''), valueField('leaderId', 0, 2, -1), valueField('leaderEpoch', 0, 2, 0), valueField('highWatermark', 0, 2, -1), structsField('currentVoters', 0, 2, [valueField('replicaId', 0, 2, -1), valueField('replicaDirectoryId', 2, 2, ZERO_UUID), valueField('logEndOffset', 0, 2, -1), valueField('lastFetchTimestamp', 1, 2, -1), valueField('lastCaughtUpTimestamp', 1, 2, -1)]), structsField('observers', 0, 2, [valueField('replicaId', 0, 2, -1), valueField('replicaDirectoryId', 2, 2, ZERO_UUID), valueField('logEndOffset', 0, 2, -1), valueField('lastFetchTimestamp', 1, 2, -1), valueField('lastCaughtUpTimestamp', 1, 2, -1)])])]), structsField('nodes', 2, 2, [valueField('nodeId', 2, 2, -1), structsField('listeners', 2, 2, [valueField('name', 2, 2, ''), valueField('host', 2, 2, ''), valueField('port', 2, 2, 0)])])],
  })],
  [56, () => ({
    request: [valueField('brokerId', 2, 3, -1), valueField('brokerEpoch', 2, 3, -1), structsField('topics', 2, 3, [valueField('topicId', 2, 3, ZERO_UUID, 'topicId'), structsField('partitions', 2, 3, [valueField('partitionIndex', 2, 3, 0, 'partition'), valueField('leaderEpoch', 2, 3, 0), valuesField('newIsr', 2, 2), structsField('newIsrWithEpochs', 3, 3, [valueField('brokerId', 3, 3, -1), valueField('brokerEpoch', 3, 3, -1)]), valueField('leaderRecoveryState', 2, 3, 0), valueField('partitionEpoch', 2, 3, 0)])])],
    response: [valueField('throttleTimeMs', 2, 3, 0), valueField('errorCode', 2, 3, 0, 'error'), structsField('topics', 2, 3, [valueField('topicId', 2, 3, ZERO_UUID, 'topicId'), structsField('partitions', 2, 3, [valueField('partitionIndex', 2, 3, 0, 'partition'), valueField('errorCode', 2, 3, 0, 'error'), valueField('leaderId', 2, 3, -1), valueField('leaderEpoch', 2, 3, 0), valuesField('isr', 2, 3), valueField('leaderRecoveryState', 2, 3, 0), valueField('partitionEpoch', 2, 3, 0)])])],
  })],
  [57, () => ({
    request: [valueField('timeoutMs', 0, 2, 60000), structsField('featureUpdates', 0, 2, [valueField('feature', 0, 2, ''), valueField('maxVersionLevel', 0, 2, 0), valueField('allowDowngrade', 0, 0, false), valueField('upgradeType', 1, 2, 1)]), valueField('validateOnly', 1, 2, false)],
    response: [valueField('throttleTimeMs', 0, 2, 0), valueField('errorCode', 0, 2, 0, 'error'), valueField('errorMessage', 0, 2, ''), structsField('results', 0, 1, [valueField('feature', 0, 1, ''), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, '')])],
  })],
  [58, () => ({
    request: [valueField('requestData', 0, 0, EMPTY_BYTES), valueField('requestPrincipal', 0, 0, null), valueField('clientHostAddress', 0, 0, EMPTY_BYTES)],
    response: [valueField('responseData', 0, 0, null), valueField('errorCode', 0, 0, 0, 'error')],
  })],
  [59, () => ({
    request: [valueField('clusterId', 0, 1, null), valueField('replicaId', 0, 1, -1), valueField('maxBytes', 0, 1, 2147483647), structsField('topics', 0, 1, [valueField('name', 0, 1, '', 'topic'), structsField('partitions', 0, 1, [valueField('partition', 0, 1, 0, 'partition'), valueField('currentLeaderEpoch', 0, 1, 0), structField('snapshotId', 0, 1, [valueField('endOffset', 0, 1, -1), valueField('epoch', 0, 1, 0)]), valueField('position', 0, 1, -1), valueField('replicaDirectoryId', 1, 1, ZERO_UUID)])])],
    response: [valueField('throttleTimeMs', 0, 1, 0), valueField('errorCode', 0, 1, 0, 'error'), structsField('topics', 0, 1, [valueField('name', 0, 1, '', 'topic'), structsField('partitions', 0, 1, [valueField('index', 0, 1, 0, 'partition'), valueField('errorCode', 0, 1, 0, 'error'), structField('snapshotId', 0, 1, [valueField('endOffset', 0, 1, -1), valueField('epoch', 0, 1, 0)]), structField('currentLeader', 0, 1, [valueField('leaderId', 0, 1, -1), valueField('leaderEpoch', 0, 1, 0)]), valueField('size', 0, 1, -1), valueField('position', 0, 1, -1), valueField('unalignedRecords', 0, 1, EMPTY_BYTES)])]), structsField('nodeEndpoints', 1, 1, [valueField('nodeId', 1, 1, -1), valueField('host', 1, 1, ''), valueField('port', 1, 1, 0)])],
  })],
  [60, () => ({
    request: [valueField('includeClusterAuthorizedOperations', 0, 2, false), valueField('endpointType', 1, 2, 1), valueField('includeFencedBrokers', 2, 2, false)],
    response: [valueField('throttleTimeMs', 0, 2, 0), valueField('errorCode', 0, 2, 0, 'error'), valueField('errorMessage', 0, 2, null), valueField('endpointType', 1, 2, 1), valueField('clusterId', 0, 2, ''), valueField('controllerId', 0, 2, -1), structsField('brokers', 0, 2, [valueField('brokerId', 0, 2, -1), valueField('host', 0, 2, ''), valueField('port', 0, 2, 0), valueField('rack', 0, 2, null), valueField('isFenced', 2, 2, false)]), valueField('clusterAuthorizedOperations', 0, 2, -2147483648)],
  })],
  [61, () => ({
    request: [structsField('topics', 0, 0, [valueField('name', 0, 0, '', 'topic'), valuesField('partitionIndexes', 0, 0, 'partition')])],
    response: [valueField('throttleTimeMs', 0, 0, 0), structsField('topics', 0, 0, [valueField('name', 0, 0, '', 'topic'), structsField('partitions', 0, 0, [valueField('partitionIndex', 0, 0, 0, 'partition'), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null), structsField('activeProducers', 0, 0, [valueField('producerId', 0, 0, -1), valueField('producerEpoch', 0, 0, 0), valueField('lastSequence', 0, 0, -1), valueField('lastTimestamp', 0, 0, -1), valueField('coordinatorEpoch', 0, 0, 0), valueField('currentTxnStartOffset', 0, 0, -1)])])])],
  })],
  [62, () => ({
    request: [valueField('brokerId', 0, 4, -1), valueField('clusterId', 0, 4, ''), valueField('incarnationId', 0, 4, ZERO_UUID), structsField('listeners', 0, 4, [valueField('name', 0, 4, ''), valueField('host', 0, 4, ''), valueField('port', 0, 4, 0), valueField('securityProtocol', 0, 4, 0)]), structsField('features', 0, 4, [valueField('name', 0, 4, ''), valueField('minSupportedVersion', 0, 4, 0), valueField('maxSupportedVersion', 0, 4, 0)]), valueField('rack', 0, 4, ''), valueField('isMigratingZkBroker', 1, 4, false), valuesField('logDirs', 2, 4), valueField('previousBrokerEpoch', 3, 4, -1)],
    response: [valueField('throttleTimeMs', 0, 4, 0), valueField('errorCode', 0, 4, 0, 'error'), valueField('brokerEpoch', 0, 4, -1)],
  })],
  [63, () => ({
    request: [valueField('brokerId', 0, 2, -1), valueField('brokerEpoch', 0, 2, -1), valueField('currentMetadataOffset', 0, 2, -1), valueField('wantFence', 0, 2, false), valueField('wantShutDown', 0, 2, false), valuesField('offlineLogDirs', 1, 2), valuesField('cordonedLogDirs', 2, 2)],
    response: [valueField('throttleTimeMs', 0, 2, 0), valueField('errorCode', 0, 2, 0, 'error'), valueField('isCaughtUp', 0, 2, false), valueField('isFenced', 0, 2, true), valueField('shouldShutDown', 0, 2, false)],
  })],
  [64, () => ({
    request: [valueField('brokerId', 0, 0, -1)],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, '')],
  })],
  [65, () => ({
    request: [valuesField('transactionalIds', 0, 0, 'transactionalId')],
    response: [valueField('throttleTimeMs', 0, 0, 0), structsField('transactionStates', 0, 0, [valueField('errorCode', 0, 0, 0, 'error'), valueField('transactionalId', 0, 0, '', 'transactionalId'), valueField('transactionState', 0, 0, ''), valueField('transactionTimeoutMs', 0, 0, 0), valueField('transactionStartTimeMs', 0, 0, -1), valueField('producerId', 0, 0, -1), valueField('producerEpoch', 0, 0, 0), structsField('topics', 0, 0, [valueField('topic', 0, 0, '', 'topic'), valuesField('partitions', 0, 0, 'partition')])])],
  })],
  [66, () => ({
    request: [valuesField('stateFilters', 0, 2), valuesField('producerIdFilters', 0, 2), valueField('durationFilter', 1, 2, -1), valueField('transactionalIdPattern', 2, 2, null)],
    response: [valueField('throttleTimeMs', 0, 2, 0), valueField('errorCode', 0, 2, 0, 'error'), valuesField('unknownStateFilters', 0, 2), structsField('transactionStates', 0, 2, [valueField('transactionalId', 0, 2, '', 'transactionalId'), valueField('producerId', 0, 2, -1), valueField('transactionState', 0, 2, '')])],
  })],
  [67, () => ({
    request: [valueField('brokerId', 0, 0, -1), valueField('brokerEpoch', 0, 0, -1)],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('producerIdStart', 0, 0, -1), valueField('producerIdLen', 0, 0, 0)],
  })],
  [68, () => ({
    request: [valueField('groupId', 0, 1, '', 'group'), valueField('memberId', 0, 1, ''), valueField('memberEpoch', 0, 1, 0), valueField('instanceId', 0, 1, null), valueField('rackId', 0, 1, null), valueField('rebalanceTimeoutMs', 0, 1, -1), valuesField('subscribedTopicNames', 0, 1, 'topic'), valueField('subscribedTopicRegex', 1, 1, null), valueField('serverAssignor', 0, 1, null), structsField('topicPartitions', 0, 1, [valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), valuesField('partitions', 0, 1, 'partition')])],
    response: [valueField('throttleTimeMs', 0, 1, 0), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, null), valueField('memberId', 0, 1, null), valueField('memberEpoch', 0, 1, 0), valueField('heartbeatIntervalMs', 0, 1, 0), structField('assignment', 0, 1, [structsField('topicPartitions', 0, 1, [valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), valuesField('partitions', 0, 1, 'partition')])])],
  })],
  [69, () => ({
    request: [valuesField('groupIds', 0, 1, 'group'), valueField('includeAuthorizedOperations', 0, 1, false)],
    response: [valueField('throttleTimeMs', 0, 1, 0), structsField('groups', 0, 1, [valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, null), valueField('groupId', 0, 1, '', 'group'), valueField('groupState', 0, 1, ''), valueField('groupEpoch', 0, 1, 0), valueField('assignmentEpoch', 0, 1, 0), valueField('assignorName', 0, 1, ''), structsField('members', 0, 1, [valueField('memberId', 0, 1, ''), valueField('instanceId', 0, 1, null), valueField('rackId', 0, 1, null), valueField('memberEpoch', 0, 1, 0), valueField('clientId', 0, 1, ''), valueField('clientHost', 0, 1, ''), valuesField('subscribedTopicNames', 0, 1, 'topic'), valueField('subscribedTopicRegex', 0, 1, null), structField('assignment', 0, 1, [structsField('topicPartitions', 0, 1, [valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), valueField('topicName', 0, 1, '', 'topic'), valuesField('partitions', 0, 1, 'partition')])]), structField('targetAssignment', 0, 1, [structsField('topicPartitions', 0, 1, [valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), valueField('topicName', 0, 1, '', 'topic'), valuesField('partitions', 0, 1, 'partition')])]), valueField('memberType', 1, 1, -1)]), valueField('authorizedOperations', 0, 1, -2147483648)])],
  })],
  [70, () => ({
    request: [valueField('controllerId', 0, 0, 0), valueField('incarnationId', 0, 0, ZERO_UUID), valueField('zkMigrationReady', 0, 0, false), structsField('listeners', 0, 0, [valueField('name', 0, 0, ''), valueField('host', 0, 0, ''), valueField('port', 0, 0, 0), valueField('securityProtocol', 0, 0, 0)]), structsField('features', 0, 0, [valueField('name', 0, 0, ''), valueField('minSupportedVersion', 0, 0, 0), valueField('maxSupportedVersion', 0, 0, 0)])],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, '')],
  })],
  [71, () => ({
    request: [valueField('clientInstanceId', 0, 0, ZERO_UUID)],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('clientInstanceId', 0, 0, ZERO_UUID), valueField('subscriptionId', 0, 0, 0), valuesField('acceptedCompressionTypes', 0, 0), valueField('pushIntervalMs', 0, 0, 0), valueField('telemetryMaxBytes', 0, 0, 0), valueField('deltaTemporality', 0, 0, false), valuesField('requestedMetrics', 0, 0)],
  })],
  [72, () => ({
    request: [valueField('clientInstanceId', 0, 0, ZERO_UUID), valueField('subscriptionId', 0, 0, 0), valueField('terminating', 0, 0, false), valueField('compressionType', 0, 0, 0), valueField('metrics', 0, 0, EMPTY_BYTES)],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error')],
  })],
  [73, () => ({
    request: [valueField('brokerId', 0, 0, -1), valueField('brokerEpoch', 0, 0, -1), structsField('directories', 0, 0, [valueField('id', 0, 0, ZERO_UUID), structsField('topics', 0, 0, [valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partitionIndex', 0, 0, 0, 'partition')])])])],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), structsField('directories', 0, 0, [valueField('id', 0, 0, ZERO_UUID), structsField('topics', 0, 0, [valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partitionIndex', 0, 0, 0, 'partition'), valueField('errorCode', 0, 0, 0, 'error')])])])],
  })],
  [74, () => ({
    request: [valuesField('resourceTypes', 1, 1)],
    response: [valueField('throttleTimeMs', 0, 1, 0), valueField('errorCode', 0, 1, 0, 'error'), structsField('configResources', 0, 1, [valueField('resourceName', 0, 1, ''), valueField('resourceType', 1, 1, 16)])],
  })],
  [75, () => ({
    request: [structsField('topics', 0, 0, [valueField('name', 0, 0, '', 'topic')]), valueField('responsePartitionLimit', 0, 0, 2000), structField('cursor', 0, 0, [valueField('topicName', 0, 0, '', 'topic'), valueField('partitionIndex', 0, 0, 0, 'partition')])],
    response: [valueField('throttleTimeMs', 0, 0, 0), structsField('topics', 0, 0, [valueField('errorCode', 0, 0, 0, 'error'), valueField('name', 0, 0, '', 'topic'), valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), valueField('isInternal', 0, 0, false), structsField('partitions', 0, 0, [valueField('errorCode', 0, 0, 0, 'error'), valueField('partitionIndex', 0, 0, 0, 'partition'), valueField('leaderId', 0, 0, -1), valueField('leaderEpoch', 0, 0, -1), valuesField('replicaNodes', 0, 0), valuesField('isrNodes', 0, 0), valuesField('eligibleLeaderReplicas', 0, 0), valuesField('lastKnownElr', 0, 0), valuesField('offlineReplicas', 0, 0)]), valueField('topicAuthorizedOperations', 0, 0, -2147483648)]), structField('nextCursor', 0, 0, [valueField('topicName', 0, 0, '', 'topic'), valueField('partitionIndex', 0, 0, 0, 'partition')])],
  })],
  [76, () => ({
    request: [valueField('groupId', 1, 1, '', 'group'), valueField('memberId', 1, 1, ''), valueField('memberEpoch', 1, 1, 0), valueField('rackId', 1, 1, null), valuesField('subscribedTopicNames', 1, 1, 'topic')],
    response: [valueField('throttleTimeMs', 1, 1, 0), valueField('errorCode', 1, 1, 0, 'error'), valueField('errorMessage', 1, 1, null), valueField('memberId', 1, 1, null), valueField('memberEpoch', 1, 1, 0), valueField('heartbeatIntervalMs', 1, 1, 0), structField('assignment', 1, 1, [structsField('topicPartitions', 1, 1, [valueField('topicId', 1, 1, ZERO_UUID, 'topicId'), valuesField('partitions', 1, 1, 'partition')])])],
  })],
  [77, () => ({
    request: [valuesField('groupIds', 1, 1, 'group'), valueField('includeAuthorizedOperations', 1, 1, false)],
    response: [valueField('throttleTimeMs', 1, 1, 0), structsField('groups', 1, 1, [valueField('errorCode', 1, 1, 0, 'error'), valueField('errorMessage', 1, 1, null), valueField('groupId', 1, 1, '', 'group'), valueField('groupState', 1, 1, ''), valueField('groupEpoch', 1, 1, 0), valueField('assignmentEpoch', 1, 1, 0), valueField('assignorName', 1, 1, ''), structsField('members', 1, 1, [valueField('memberId', 1, 1, ''), valueField('rackId', 1, 1, null), valueField('memberEpoch', 1, 1, 0), valueField('clientId', 1, 1, ''), valueField('clientHost', 1, 1, ''), valuesField('subscribedTopicNames', 1, 1, 'topic'), structField('assignment', 1, 1, [structsField('topicPartitions', 1, 1, [valueField('topicId', 1, 1, ZERO_UUID, 'topicId'), valueField('topicName', 1, 1, '', 'topic'), valuesField('partitions', 1, 1, 'partition')])])]), valueField('authorizedOperations', 1, 1, -2147483648)])],
  })],
  [78, () => ({
    request: [valueField('groupId', 1, 2, null, 'group'), valueField('memberId', 1, 2, ''), valueField('shareSessionEpoch', 1, 2, 0), valueField('maxWaitMs', 1, 2, 0), valueField('minBytes', 1, 2, 0), valueField('maxBytes', 1, 2, 2147483647), valueField('maxRecords', 1, 2, 0), valueField('batchSize', 1, 2, 0), valueField('shareAcquireMode', 2, 2, 0), valueField('isRenewAck', 2, 2, false), structsField('topics', 1, 2, [valueField('topicId', 1, 2, ZERO_UUID, 'topicId'), structsField('partitions', 1, 2, [valueField('partitionIndex', 1, 2, 0, 'partition'), structsField('acknowledgementBatches', 1, 2, [valueField('firstOffset', 1, 2, -1), valueField('lastOffset', 1, 2, -1), valuesField('acknowledgeTypes', 1, 2)])])]), structsField('forgottenTopicsData', 1, 2, [valueField('topicId', 1, 2, ZERO_UUID, 'topicId'), valuesField('partitions', 1, 2, 'partition')])],
    response: [valueField('throttleTimeMs', 1, 2, 0), valueField('errorCode', 1, 2, 0, 'error'), valueField('errorMessage', 1, 2, null), valueField('acquisitionLockTimeoutMs', 1, 2, 0), structsField('responses', 1, 2, [valueField('topicId', 1, 2, ZERO_UUID, 'topicId'), structsField('partitions', 1, 2, [valueField('partitionIndex', 1, 2, 0, 'partition'), valueField('errorCode', 1, 2, 0, 'error'), valueField('errorMessage', 1, 2, null), valueField('acknowledgeErrorCode', 1, 2, 0), valueField('acknowledgeErrorMessage', 1, 2, null), structField('currentLeader', 1, 2, [valueField('leaderId', 1, 2, 0), valueField('leaderEpoch', 1, 2, 0)]), valueField('records', 1, 2, EMPTY_BYTES), structsField('acquiredRecords', 1, 2, [valueField('firstOffset', 1, 2, -1), valueField('lastOffset', 1, 2, -1), valueField('deliveryCount', 1, 2, 0)])])]), structsField('nodeEndpoints', 1, 2, [valueField('nodeId', 1, 2, -1), valueField('host', 1, 2, ''), valueField('port', 1, 2, 0), valueField('rack', 1, 2, null)])],
  })],
  [79, () => ({
    request: [valueField('groupId', 1, 2, null, 'group'), valueField('memberId', 1, 2, ''), valueField('shareSessionEpoch', 1, 2, 0), valueField('isRenewAck', 2, 2, false), structsField('topics', 1, 2, [valueField('topicId', 1, 2, ZERO_UUID, 'topicId'), structsField('partitions', 1, 2, [valueField('partitionIndex', 1, 2, 0, 'partition'), structsField('acknowledgementBatches', 1, 2, [valueField('firstOffset', 1, 2, -1), valueField('lastOffset', 1, 2, -1), valuesField('acknowledgeTypes', 1, 2)])])])],
    response: [valueField('throttleTimeMs', 1, 2, 0), valueField('errorCode', 1, 2, 0, 'error'), valueField('errorMessage', 1, 2, null), valueField('acquisitionLockTimeoutMs', 2, 2, 0), structsField('responses', 1, 2, [valueField('topicId', 1, 2, ZERO_UUID, 'topicId'), structsField('partitions', 1, 2, [valueField('partitionIndex', 1, 2, 0, 'partition'), valueField('errorCode', 1, 2, 0, 'error'), valueField('errorMessage', 1, 2, null), structField('currentLeader', 1, 2, [valueField('leaderId', 1, 2, 0), valueField('leaderEpoch', 1, 2, 0)])])]), structsField('nodeEndpoints', 1, 2, [valueField('nodeId', 1, 2, -1), valueField('host', 1, 2, ''), valueField('port', 1, 2, 0), valueField('rack', 1, 2, null)])],
  })],
  [80, () => ({
    request: [valueField('clusterId', 0, 1, ''), valueField('timeoutMs', 0, 1, 0), valueField('voterId', 0, 1, 0), valueField('voterDirectoryId', 0, 1, ZERO_UUID), structsField('listeners', 0, 1, [valueField('name', 0, 1, ''), valueField('host', 0, 1, ''), valueField('port', 0, 1, 0)]), valueField('ackWhenCommitted', 1, 1, true)],
    response: [valueField('throttleTimeMs', 0, 1, 0), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, '')],
  })],
  [81, () => ({
    request: [valueField('clusterId', 0, 0, ''), valueField('voterId', 0, 0, 0), valueField('voterDirectoryId', 0, 0, ZERO_UUID)],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, '')],
  })],
  [82, () => ({
    request: [valueField('clusterId', 0, 0, ''), valueField('currentLeaderEpoch', 0, 0, 0), valueField('voterId', 0, 0, 0), valueField('voterDirectoryId', 0, 0, ZERO_UUID), structsField('listeners', 0, 0, [valueField('name', 0, 0, ''), valueField('host', 0, 0, ''), valueField('port', 0, 0, 0)]), structField('kRaftVersionFeature', 0, 0, [valueField('minSupportedVersion', 0, 0, 0), valueField('maxSupportedVersion', 0, 0, 0)])],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), structField('currentLeader', 0, 0, [valueField('leaderId', 0, 0, -1), valueField('leaderEpoch', 0, 0, -1), valueField('host', 0, 0, ''), valueField('port', 0, 0, 0)])],
  })],
  [83, () => ({
    request: [valueField('groupId', 0, 0, ''), structsField('topics', 0, 0, [valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partition', 0, 0, 0, 'partition'), valueField('stateEpoch', 0, 0, 0), valueField('startOffset', 0, 0, -1)])])],
    response: [structsField('results', 0, 0, [valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partition', 0, 0, 0, 'partition'), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null)])])],
  })],
  [84, () => ({
    request: [valueField('groupId', 0, 0, ''), structsField('topics', 0, 0, [valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partition', 0, 0, 0, 'partition'), valueField('leaderEpoch', 0, 0, 0)])])],
    response: [structsField('results', 0, 0, [valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partition', 0, 0, 0, 'partition'), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null), valueField('stateEpoch', 0, 0, 0), valueField('startOffset', 0, 0, -1), structsField('stateBatches', 0, 0, [valueField('firstOffset', 0, 0, -1), valueField('lastOffset', 0, 0, -1), valueField('deliveryState', 0, 0, 0), valueField('deliveryCount', 0, 0, 0)])])])],
  })],
  [85, () => ({
    request: [valueField('groupId', 0, 1, ''), structsField('topics', 0, 1, [valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), structsField('partitions', 0, 1, [valueField('partition', 0, 1, 0, 'partition'), valueField('stateEpoch', 0, 1, 0), valueField('leaderEpoch', 0, 1, 0), valueField('startOffset', 0, 1, -1), valueField('deliveryCompleteCount', 1, 1, -1), structsField('stateBatches', 0, 1, [valueField('firstOffset', 0, 1, -1), valueField('lastOffset', 0, 1, -1), valueField('deliveryState', 0, 1, 0), valueField('deliveryCount', 0, 1, 0)])])])],
    response: [structsField('results', 0, 1, [valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), structsField('partitions', 0, 1, [valueField('partition', 0, 1, 0, 'partition'), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, null)])])],
  })],
  [86, () => ({
    request: [valueField('groupId', 0, 0, ''), structsField('topics', 0, 0, [valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partition', 0, 0, 0, 'partition')])])],
    response: [structsField('results', 0, 0, [valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partition', 0, 0, 0, 'partition'), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null)])])],
  })],
  [87, () => ({
    request: [valueField('groupId', 0, 1, ''), structsField('topics', 0, 1, [valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), structsField('partitions', 0, 1, [valueField('partition', 0, 1, 0, 'partition'), valueField('leaderEpoch', 0, 1, 0)])])],
    response: [structsField('results', 0, 1, [valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), structsField('partitions', 0, 1, [valueField('partition', 0, 1, 0, 'partition'), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, null), valueField('stateEpoch', 0, 1, 0), valueField('leaderEpoch', 0, 1, 0), valueField('startOffset', 0, 1, -1), valueField('deliveryCompleteCount', 1, 1, -1)])])],
  })],
  [88, () => ({
    request: [valueField('groupId', 0, 1, '', 'group'), valueField('memberId', 0, 1, ''), valueField('memberEpoch', 0, 1, 0), valueField('endpointInformationEpoch', 0, 1, 0), valueField('instanceId', 0, 1, null), valueField('rackId', 0, 1, null), valueField('rebalanceTimeoutMs', 0, 1, -1), structField('topology', 0, 1, [valueField('epoch', 0, 1, 0), structsField('subtopologies', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('sourceTopics', 0, 1, 'topic'), valuesField('sourceTopicRegex', 0, 1), structsField('stateChangelogTopics', 0, 1, [valueField('name', 0, 1, '', 'topic'), valueField('partitions', 0, 1, 0, 'partition'), valueField('replicationFactor', 0, 1, 0), structsField('topicConfigs', 0, 1, [valueField('key', 0, 1, ''), valueField('value', 0, 1, '')])]), valuesField('repartitionSinkTopics', 0, 1, 'topic'), structsField('repartitionSourceTopics', 0, 1, [valueField('name', 0, 1, '', 'topic'), valueField('partitions', 0, 1, 0, 'partition'), valueField('replicationFactor', 0, 1, 0), structsField('topicConfigs', 0, 1, [valueField('key', 0, 1, ''), valueField('value', 0, 1, '')])]), structsField('copartitionGroups', 0, 1, [valuesField('sourceTopics', 0, 1), valuesField('sourceTopicRegex', 0, 1), valuesField('repartitionSourceTopics', 0, 1)])])]), structsField('activeTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), structsField('standbyTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), structsField('warmupTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), valueField('processId', 0, 1, null), structField('userEndpoint', 0, 1, [valueField('host', 0, 1, ''), valueField('port', 0, 1, 0)]), structsField('clientTags', 0, 1, [valueField('key', 0, 1, ''), valueField('value', 0, 1, '')]), structsField('taskOffsets', 0, 1, [valueField('subtopologyId', 0, 1, ''), valueField('partition', 0, 1, 0, 'partition'), valueField('offset', 0, 1, -1)]), structsField('taskEndOffsets', 0, 1, [valueField('subtopologyId', 0, 1, ''), valueField('partition', 0, 1, 0, 'partition'), valueField('offset', 0, 1, -1)]), valueField('shutdownApplication', 0, 1, false)],
    response: [valueField('throttleTimeMs', 0, 1, 0), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, null), valueField('memberId', 0, 1, ''), valueField('memberEpoch', 0, 1, 0), valueField('heartbeatIntervalMs', 0, 1, 0), valueField('acceptableRecoveryLagLegacy', 0, 0, 0), valueField('taskOffsetIntervalMs', 0, 1, 0), valueField('acceptableRecoveryLag', 1, 1, -1), structsField('status', 0, 1, [valueField('statusCode', 0, 1, 0), valueField('statusDetail', 0, 1, '')]), structsField('activeTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), structsField('standbyTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), structsField('warmupTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), valueField('topologyDescriptionRequired', 1, 1, false), valueField('endpointInformationEpoch', 0, 1, 0), structsField('partitionsByUserEndpoint', 0, 1, [structField('userEndpoint', 0, 1, [valueField('host', 0, 1, ''), valueField('port', 0, 1, 0)]), structsField('activePartitions', 0, 1, [valueField('topic', 0, 1, '', 'topic'), valuesField('partitions', 0, 1, 'partition')]), structsField('standbyPartitions', 0, 1, [valueField('topic', 0, 1, '', 'topic'), valuesField('partitions', 0, 1, 'partition')])])],
  })],
  [89, () => ({
    request: [valuesField('groupIds', 0, 1, 'group'), valueField('includeAuthorizedOperations', 0, 1, false), valueField('includeTopologyDescription', 1, 1, false)],
    response: [valueField('throttleTimeMs', 0, 1, 0), structsField('groups', 0, 1, [valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, null), valueField('groupId', 0, 1, '', 'group'), valueField('groupState', 0, 1, ''), valueField('groupEpoch', 0, 1, 0), valueField('assignmentEpoch', 0, 1, 0), structField('topology', 0, 1, [valueField('epoch', 0, 1, 0), structsField('subtopologies', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('sourceTopics', 0, 1, 'topic'), valuesField('repartitionSinkTopics', 0, 1, 'topic'), structsField('stateChangelogTopics', 0, 1, [valueField('name', 0, 1, '', 'topic'), valueField('partitions', 0, 1, 0, 'partition'), valueField('replicationFactor', 0, 1, 0), structsField('topicConfigs', 0, 1, [valueField('key', 0, 1, ''), valueField('value', 0, 1, '')])]), structsField('repartitionSourceTopics', 0, 1, [valueField('name', 0, 1, '', 'topic'), valueField('partitions', 0, 1, 0, 'partition'), valueField('replicationFactor', 0, 1, 0), structsField('topicConfigs', 0, 1, [valueField('key', 0, 1, ''), valueField('value', 0, 1, '')])])])]), structsField('members', 0, 1, [valueField('memberId', 0, 1, ''), valueField('memberEpoch', 0, 1, 0), valueField('instanceId', 0, 1, null), valueField('rackId', 0, 1, null), valueField('clientId', 0, 1, ''), valueField('clientHost', 0, 1, ''), valueField('topologyEpoch', 0, 1, 0), valueField('processId', 0, 1, ''), structField('userEndpoint', 0, 1, [valueField('host', 0, 1, ''), valueField('port', 0, 1, 0)]), structsField('clientTags', 0, 1, [valueField('key', 0, 1, ''), valueField('value', 0, 1, '')]), structsField('taskOffsets', 0, 1, [valueField('subtopologyId', 0, 1, ''), valueField('partition', 0, 1, 0, 'partition'), valueField('offset', 0, 1, -1)]), structsField('taskEndOffsets', 0, 1, [valueField('subtopologyId', 0, 1, ''), valueField('partition', 0, 1, 0, 'partition'), valueField('offset', 0, 1, -1)]), structField('assignment', 0, 1, [structsField('activeTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), structsField('standbyTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), structsField('warmupTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')])]), structField('targetAssignment', 0, 1, [structsField('activeTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), structsField('standbyTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')]), structsField('warmupTasks', 0, 1, [valueField('subtopologyId', 0, 1, ''), valuesField('partitions', 0, 1, 'partition')])]), valueField('isClassic', 0, 1, false)]), valueField('authorizedOperations', 0, 1, -2147483648), structField('topologyDescription', 1, 1, [structsField('subtopologies', 1, 1, [valueField('subtopologyId', 1, 1, ''), structsField('nodes', 1, 1, [valueField('name', 1, 1, ''), valueField('nodeType', 1, 1, 0), valuesField('sourceTopics', 1, 1, 'topic'), valueField('sinkTopic', 1, 1, null, 'topic'), valuesField('stores', 1, 1), valuesField('successors', 1, 1)])]), structsField('globalStores', 1, 1, [structField('source', 1, 1, [valueField('name', 1, 1, ''), valueField('nodeType', 1, 1, 0), valuesField('sourceTopics', 1, 1, 'topic'), valueField('sinkTopic', 1, 1, null, 'topic'), valuesField('stores', 1, 1), valuesField('successors', 1, 1)]), structField('processor', 1, 1, [valueField('name', 1, 1, ''), valueField('nodeType', 1, 1, 0), valuesField('sourceTopics', 1, 1, 'topic'), valueField('sinkTopic', 1, 1, null, 'topic'), valuesField('stores', 1, 1), valuesField('successors', 1, 1)])])]), valueField('topologyDescriptionStatus', 1, 1, 0), valueField('assignorName', 1, 1, null)])],
  })],
  [90, () => ({
    request: [structsField('groups', 0, 1, [valueField('groupId', 0, 1, '', 'group'), structsField('topics', 0, 1, [valueField('topicName', 0, 1, '', 'topic'), valuesField('partitions', 0, 1, 'partition')])])],
    response: [valueField('throttleTimeMs', 0, 1, 0), structsField('groups', 0, 1, [valueField('groupId', 0, 1, '', 'group'), structsField('topics', 0, 1, [valueField('topicName', 0, 1, '', 'topic'), valueField('topicId', 0, 1, ZERO_UUID, 'topicId'), structsField('partitions', 0, 1, [valueField('partitionIndex', 0, 1, 0, 'partition'), valueField('startOffset', 0, 1, -1), valueField('leaderEpoch', 0, 1, 0), valueField('lag', 1, 1, -1), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, null)])]), valueField('errorCode', 0, 1, 0, 'error'), valueField('errorMessage', 0, 1, null)])],
  })],
  [91, () => ({
    request: [valueField('groupId', 0, 0, '', 'group'), structsField('topics', 0, 0, [valueField('topicName', 0, 0, '', 'topic'), structsField('partitions', 0, 0, [valueField('partitionIndex', 0, 0, 0, 'partition'), valueField('startOffset', 0, 0, -1)])])],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null), structsField('responses', 0, 0, [valueField('topicName', 0, 0, '', 'topic'), valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), structsField('partitions', 0, 0, [valueField('partitionIndex', 0, 0, 0, 'partition'), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null)])])],
  })],
  [92, () => ({
    request: [valueField('groupId', 0, 0, '', 'group'), structsField('topics', 0, 0, [valueField('topicName', 0, 0, '', 'topic')])],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null), structsField('responses', 0, 0, [valueField('topicName', 0, 0, '', 'topic'), valueField('topicId', 0, 0, ZERO_UUID, 'topicId'), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null)])],
  })],
  [93, () => ({
    request: [valueField('groupId', 0, 0, '', 'group'), valueField('memberId', 0, 0, ''), valueField('topologyEpoch', 0, 0, 0), structField('topologyDescription', 0, 0, [structsField('subtopologies', 0, 0, [valueField('subtopologyId', 0, 0, ''), structsField('nodes', 0, 0, [valueField('name', 0, 0, ''), valueField('nodeType', 0, 0, 0), valuesField('sourceTopics', 0, 0, 'topic'), valueField('sinkTopic', 0, 0, null, 'topic'), valuesField('stores', 0, 0), valuesField('successors', 0, 0)])]), structsField('globalStores', 0, 0, [structField('source', 0, 0, [valueField('name', 0, 0, ''), valueField('nodeType', 0, 0, 0), valuesField('sourceTopics', 0, 0, 'topic'), valueField('sinkTopic', 0, 0, null, 'topic'), valuesField('stores', 0, 0), valuesField('successors', 0, 0)]), structField('processor', 0, 0, [valueField('name', 0, 0, ''), valueField('nodeType', 0, 0, 0), valuesField('sourceTopics', 0, 0, 'topic'), valueField('sinkTopic', 0, 0, null, 'topic'), valuesField('stores', 0, 0), valuesField('successors', 0, 0)])])])],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, null)],
  })],
  [94, () => ({
    request: [valueField('controllerId', 0, 0, 0)],
    response: [valueField('throttleTimeMs', 0, 0, 0), valueField('errorCode', 0, 0, 0, 'error'), valueField('errorMessage', 0, 0, '')],
  })],
]);
