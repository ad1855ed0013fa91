/** The accepted differences that need several nodes, or a restart. */
import { isDeepStrictEqual } from 'node:util';
import { ConfigSource } from '../../../../src/protocol/config/config-source.ts';
import type { ApiName } from '../../../simulator/messages.ts';
import { isMessage, valuesAt } from '../step.ts';
import {
  type Accepted,
  type Exchange,
  earlier,
  ofDifferingPartition,
  parent,
  requested,
  type Scene,
} from './entry.ts';
import { BATCHES, deletedEndOffset } from './records.ts';
import { areStructs, CRASH, FETCHED_PATHS, isOffset } from './share-history.ts';

const EPOCH_ERRORS = ['FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH'];
const RESULTS_OF_VALIDATION = ['NONE', 'INVALID_TIMESTAMP', 'INVALID_RECORD', 'MESSAGE_TOO_LARGE'];

function errorsOf(response: unknown): unknown[] {
  return ['responses', 'topics'].flatMap((list) =>
    valuesAt(response, `${list}.partitions.errorCode`),
  );
}

function hasSucceeded({ kafka }: Exchange): boolean {
  return [kafka['errorCode'], ...errorsOf(kafka)].includes('NONE');
}

/** Returns whether Odradek has refused more leader epochs than Kafka. */
function refusesMoreEpochs({ exchange }: Scene): boolean {
  const countIn = (response: unknown): number =>
    errorsOf(response).filter((it) => it === 'UNKNOWN_LEADER_EPOCH').length;
  return countIn(exchange.odradek) > countIn(exchange.kafka);
}

/** Returns the commits for a topic that was deleted after them, and before the restart. */
function commitsOfDeletedTopics(scene: Scene): Exchange[] {
  return earlier(scene, 'DeleteTopics')
    .filter(({ index }) => index < scene.restartIndex)
    .flatMap(({ kafka, index }) => {
      const names = valuesAt(kafka, 'responses')
        .filter((it) => valuesAt(it, 'errorCode').includes('NONE'))
        .flatMap((it) => valuesAt(it, 'name'))
        .flatMap((name) => [name, `$id:${name}`]);
      return earlier(scene, 'OffsetCommit').filter(
        (commit) =>
          commit.index < index &&
          ['topics.name', 'topics.topicId']
            .flatMap((path) => valuesAt(commit.step.request, path))
            .some((it) => names.includes(it)),
      );
    });
}

/** Returns whether a group has had no stored member, and only offsets that were aborted or deleted before the restart. */
function hasOnlyRemovedOffsets(scene: Scene): boolean {
  const groupIdsOf = (...apis: ApiName[]): unknown[] =>
    earlier(scene, ...apis)
      .filter(hasSucceeded)
      .filter(({ step, index }) => step.api !== 'TxnOffsetCommit' || index < scene.restartIndex)
      .map(({ step }) => step.request['groupId']);
  const committed = groupIdsOf('OffsetCommit');
  const emptied = earlier(scene, 'OffsetDelete')
    .filter(({ kafka, index }) => index < scene.restartIndex && errorsOf(kafka).includes('NONE'))
    .concat(commitsOfDeletedTopics(scene))
    .map(({ step }) => step.request['groupId']);
  // A JoinGroup stores a group that it creates. One that began with a commit is stored at its first SyncGroup.
  const isCreatedByJoin = (groupId: unknown): boolean =>
    earlier(scene, 'JoinGroup', 'OffsetCommit', 'TxnOffsetCommit').find(
      (it) => it.step.request['groupId'] === groupId && hasSucceeded(it),
    )?.step.api === 'JoinGroup';
  const others = [
    ...groupIdsOf('JoinGroup').filter(isCreatedByJoin),
    ...groupIdsOf('SyncGroup', 'ConsumerGroupHeartbeat'),
    ...committed.filter((it) => !emptied.includes(it)),
  ];
  const named = [
    ...valuesAt(scene.difference.kafka, 'groupId'),
    ...valuesAt(parent(scene).kafka, 'groupId'),
    ...requested(scene, 'groupId'),
  ];
  return [...groupIdsOf('TxnOffsetCommit'), ...emptied].some(
    (it) => named.includes(it) && !others.includes(it),
  );
}

/** Returns whether a batch that continues a sequence has been refused once, by a leader that may be new. */
function isHeldAtNewLeader(scene: Scene): boolean {
  const messages = valuesAt(scene.exchange.odradek, 'responses.partitionResponses.errorMessage');
  const isHeld =
    messages.includes('Any earlier batch of this producer must be retried first') ||
    requested(scene, 'acks').includes(0);
  return (
    isHeld &&
    requested(scene, `${BATCHES}.sequence`).includes('gap') &&
    scene.setup.nodeCount > 1 &&
    earlier(scene, 'AlterPartitionReassignments', 'ElectLeaders').length > 0
  );
}

/** Returns whether the producer starts its sequence again, and had at least two batches before the restart. */
function repeatsBatchOverRestart(scene: Scene): boolean {
  const topics = earlier(scene, 'Produce')
    .filter(
      ({ step, index }) => step.actor === scene.exchange.step.actor && index < scene.restartIndex,
    )
    .flatMap(({ step }) => valuesAt(step.request, 'topicData'));
  const own = ofDifferingPartition(scene, topics, 'partitionData');
  return own.length > 1 && requested(scene, `${BATCHES}.sequence`).includes('zero');
}

/** Returns whether a sequence with a restart has set a start offset beyond the records that it had produced. */
function hasStartBeyondEnd(scene: Scene): boolean {
  const countBefore = (index: number): number =>
    earlier(scene, 'Produce')
      .filter((it) => it.index < index)
      .flatMap(({ step }) =>
        ofDifferingPartition(scene, valuesAt(step.request, 'topicData'), 'partitionData'),
      )
      .flatMap((it) => valuesAt(it, 'records.batch.records')).length;
  const isBeyond = ({ step, index }: Exchange): boolean =>
    ofDifferingPartition(scene, valuesAt(step.request, 'topics'), 'partitions').some(
      (it) => Number(it['startOffset']) > countBefore(index),
    );
  return scene.restartIndex >= 0 && earlier(scene, 'AlterShareGroupOffsets').some(isBeyond);
}

/** Returns whether a JoinGroup has failed between the last consumer's departure from the group and the restart. */
function followsUnfinishedJoin(scene: Scene): boolean {
  const [groupId] = requested(scene, 'groupId');
  const before = earlier(scene, 'ConsumerGroupHeartbeat', 'JoinGroup').filter(
    ({ step, index }) => step.request['groupId'] === groupId && index < scene.restartIndex,
  );
  const lastAt = before.findLastIndex(({ kafka }) => kafka['errorCode'] === 'NONE');
  return (
    before[lastAt]?.step.request['memberEpoch'] === -1 &&
    before.slice(lastAt + 1).some(({ step }) => step.api === 'JoinGroup')
  );
}

/** Returns whether the brokers name different leaders, and a classic member has replaced a static consumer since the restart. */
function followsStaticDowngrade(scene: Scene): boolean {
  const { exchange, restartIndex, sent } = scene;
  const instanceIds = earlier(scene, 'ConsumerGroupHeartbeat')
    .filter(({ kafka }) => kafka['errorCode'] === 'NONE')
    .map(({ step }) => step.request['instanceId']);
  const isReplacement = (step: unknown): boolean =>
    valuesAt(step, 'request.groupInstanceId').some((it) => it !== null && instanceIds.includes(it));
  return (
    restartIndex >= 0 &&
    exchange.kafka['leader'] !== exchange.odradek['leader'] &&
    sent.slice(restartIndex).some(isReplacement)
  );
}

export const CLUSTER_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'endpoints-of-all-brokers',
    reason:
      "With a hint at a partition's leader, Odradek sends the addresses of all brokers. Clients look up only that leader's.",
    apis: ['Produce', 'Fetch', 'ShareFetch', 'ShareAcknowledge'],
    paths: ['nodeEndpoints'],
    values: ({ difference: { kafka, odradek }, setup }) =>
      kafka === undefined && isMessage(odradek) && Number(odradek['nodeId']) <= setup.nodeCount,
    when: ({ exchange }) => valuesAt(exchange.kafka, 'nodeEndpoints').length > 0,
  },
  {
    name: 'retry-after-deleted-records',
    reason:
      'At a restart, Kafka forgets a producer whose batches have all been deleted, and then writes a retry again, or refuses the next batch of an open transaction.',
    manual: 'retries a batch after DeleteRecords has emptied the partition',
    apis: ['Produce'],
    paths: [
      'responses.partitionResponses.baseOffset',
      'responses.partitionResponses.logAppendTimeMs',
      'responses.partitionResponses.errorCode',
    ],
    values: ({ difference: { path, kafka, odradek } }) => {
      if (path.endsWith('errorCode'))
        return kafka === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && odradek === 'NONE';
      if (path.endsWith('baseOffset'))
        return isOffset(kafka) && isOffset(odradek) && Number(odradek) < Number(kafka);
      // The response for a duplicate has the original batch's timestamp.
      return kafka === -1 && /^(time\+\d+|now)$/.test(String(odradek));
    },
    when: (scene) => {
      const { baseOffset } = parent(scene).odradek;
      const startOffset = deletedEndOffset(scene);
      const isRefused = scene.difference.path.endsWith('errorCode');
      const hasCause = isRefused
        ? startOffset > 0 && requested(scene, `${BATCHES}.transactional`).includes(true)
        : isOffset(baseOffset) && Number(baseOffset) < startOffset;
      return scene.restartIndex >= 0 && hasCause;
    },
    endsSequence: true,
  },
  {
    name: 'producer-after-deleted-records',
    reason: 'For the same reason, only Odradek still describes that producer.',
    manual: 'DescribeProducers still lists the producer',
    apis: ['DescribeProducers'],
    paths: ['topics.partitions.activeProducers'],
    values: ({ difference: { kafka, odradek } }) => kafka === undefined && isMessage(odradek),
    when: (scene) => scene.restartIndex >= 0 && deletedEndOffset(scene) > 0,
  },
  {
    name: 'earlier-batch-after-restart',
    reason:
      "After a restart, Kafka knows only a producer's last batch. Its error for an earlier one makes clients write that batch again.",
    manual: 'retries an earlier batch after a broker restart',
    apis: ['Produce'],
    paths: ['responses.partitionResponses.errorCode', 'outcome'],
    values: [
      ['OUT_OF_ORDER_SEQUENCE_NUMBER', 'NONE'],
      ['connection closed', 'connection kept'],
    ],
    when: repeatsBatchOverRestart,
  },
  {
    name: 'share-start-beyond-end-after-restart',
    reason:
      'In a new leader epoch, Odradek takes a start offset beyond the log for a loss of records, and moves it back. Kafka skips the records up to it.',
    manual: "A share group's start offset is beyond the log end after a restart",
    apis: ['DescribeShareGroupOffsets', 'ShareFetch'],
    paths: [
      ...FETCHED_PATHS,
      'groups.topics.partitions.startOffset',
      'groups.topics.partitions.leaderEpoch',
      'groups.topics.partitions.lag',
    ],
    values: (scene) => {
      const { path, kafka, odradek } = scene.difference;
      if (scene.exchange.step.api === 'ShareFetch') return areStructs(scene);
      const [lower, higher] = path.endsWith('lag') ? [kafka, odradek] : [odradek, kafka];
      return Number(lower) < Number(higher) && isOffset(higher) && typeof lower === 'number';
    },
    when: hasStartBeyondEnd,
    endsSequence: true,
  },
  {
    name: 'configs-of-deleted-topic',
    reason:
      "Kafka's replay of the metadata log keeps a deleted topic's configs. An old retention or compaction would lose records.",
    manual: 'A topic with configs is deleted and recreated, and the broker restarts',
    apis: ['DescribeConfigs'],
    paths: ['results.configs.value', 'results.configs.configSource'],
    values: [
      ['compact', 'delete'],
      [ConfigSource.DYNAMIC_TOPIC_CONFIG, ConfigSource.DEFAULT_CONFIG],
    ],
    when: (scene) => earlier(scene, 'DeleteTopics').some(({ index }) => index < scene.restartIndex),
    endsSequence: true,
  },
  {
    name: 'invalid-request-to-another-node',
    reason:
      'A node of Kafka validates a request before it finds that it is not the coordinator. The coordinator of Odradek gives the same error.',
    apis: ['ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat', 'JoinGroup'],
    paths: ['errorCode'],
    values: [
      ['INVALID_REQUEST', 'NOT_COORDINATOR'],
      ['INVALID_SESSION_TIMEOUT', 'NOT_COORDINATOR'],
      ['UNSUPPORTED_ASSIGNOR', 'NOT_COORDINATOR'],
      ['STREAMS_INVALID_TOPOLOGY', 'NOT_COORDINATOR'],
    ],
    when: ({ exchange }) => exchange.step.isMisrouted === true,
  },
  {
    name: 'invalid-acks-at-follower',
    reason:
      'Kafka verifies a transaction before it checks `acks`, so a follower names the leader. No client sends invalid `acks`.',
    apis: ['Produce'],
    paths: [
      'responses.partitionResponses.errorCode',
      'responses.partitionResponses.currentLeader.leaderId',
      'responses.partitionResponses.currentLeader.leaderEpoch',
      'nodeEndpoints',
    ],
    values: ({ difference: { path, kafka, odradek } }) => {
      if (path === 'nodeEndpoints') return isMessage(kafka) && odradek === undefined;
      if (path.includes('currentLeader')) return Number(kafka) >= 0 && odradek === -1;
      return kafka === 'NOT_LEADER_OR_FOLLOWER' && odradek === 'INVALID_REQUIRED_ACKS';
    },
    when: ({ setup, exchange: { step } }) =>
      setup.nodeCount > 1 && step.request['acks'] === 2 && step.request['transactionalId'] !== null,
  },
  {
    name: 'later-batch-at-new-leader',
    reason:
      "A new leader refuses an unknown producer's later batch once, so that it cannot overtake one that the former leader has refused.",
    manual: "it refuses an unknown producer's later batch once",
    apis: ['Produce'],
    paths: ['responses.partitionResponses.errorCode', 'nodeEndpoints', 'outcome'],
    values: ({ difference: { path, kafka, odradek } }) => {
      if (path === 'nodeEndpoints') return kafka === undefined && isMessage(odradek);
      if (path === 'outcome') return kafka === 'connection kept' && odradek === 'connection closed';
      // Odradek validates the batch only when it is retried.
      return RESULTS_OF_VALIDATION.includes(String(kafka)) && odradek === 'NOT_LEADER_OR_FOLLOWER';
    },
    when: isHeldAtNewLeader,
    endsSequence: true,
  },
  {
    name: 'marker-without-producer-at-follower',
    reason:
      'Kafka crashes on a marker without a producer id before it finds that it is not the leader.',
    apis: ['WriteTxnMarkers'],
    paths: ['markers.topics.partitions.errorCode'],
    values: [[CRASH, 'NOT_LEADER_OR_FOLLOWER']],
    when: (scene) => scene.setup.nodeCount > 1 && parent(scene, 2).kafka['producerId'] === -1,
  },
  {
    name: 'member-id-from-another-node',
    reason:
      "With NOT_COORDINATOR, Odradek repeats the request's member id. Clients keep their own.",
    apis: ['JoinGroup'],
    paths: ['memberId'],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === '' && /#\d+$|^stranger$|^former$/.test(String(odradek)),
    when: ({ exchange }) => exchange.kafka['errorCode'] === 'NOT_COORDINATOR',
  },
  {
    name: 'leader-epoch-without-replica',
    reason:
      'A node of Odradek checks the leader epoch even if it has no replica. Clients retry both errors after a Metadata request.',
    manual: 'reaches a broker without a replica',
    apis: ['Fetch', 'ListOffsets', 'OffsetForLeaderEpoch'],
    paths: ['responses.partitions.errorCode', 'topics.partitions.errorCode', 'nodeEndpoints'],
    values: (scene) => {
      const { kafka, odradek, path } = scene.difference;
      // Only FENCED_LEADER_EPOCH comes with the leader's address.
      if (path === 'nodeEndpoints')
        return odradek === undefined && isMessage(kafka) && refusesMoreEpochs(scene);
      return kafka === 'NOT_LEADER_OR_FOLLOWER' && EPOCH_ERRORS.includes(String(odradek));
    },
    when: ({ setup }) => setup.nodeCount > 1,
  },
  {
    name: 'leader-of-downgrade-after-restart',
    reason:
      'When a static member downgrades a group, Kafka makes another member the leader. Odradek prefers one that has connected since the restart.',
    manual: 'A static member downgrades a consumer group after a restart',
    apis: ['JoinGroup'],
    paths: ['leader', 'members'],
    values: ({ difference: { path, kafka, odradek } }) =>
      path === 'leader'
        ? /#\d+$/.test(String(kafka)) && /^~i\d#\d+$/.test(String(odradek))
        : [kafka, odradek].includes(undefined) && isMessage(kafka ?? odradek),
    when: followsStaticDowngrade,
    endsSequence: true,
  },
  {
    name: 'replaced-group-after-restart',
    reason:
      'If a JoinGroup replaces an empty consumer group without joining, Kafka does not store that, so the consumer group returns at a restart. Only a member that has left notices.',
    apis: ['ConsumerGroupHeartbeat'],
    paths: ['errorCode'],
    values: [['UNKNOWN_MEMBER_ID', 'GROUP_ID_NOT_FOUND']],
    when: followsUnfinishedJoin,
    endsSequence: true,
  },
  {
    name: 'group-of-aborted-offsets',
    reason:
      'After a restart, Odradek has no group for offsets that were all aborted or deleted. Kafka keeps it, empty, until its next check for expired offsets.',
    manual: "A group's only offsets were aborted",
    apis: [
      'TxnOffsetCommit',
      'OffsetCommit',
      'OffsetDelete',
      'DeleteGroups',
      'DescribeGroups',
      'ListGroups',
    ],
    paths: [
      'topics.partitions.errorCode',
      'errorCode',
      'results.errorCode',
      'groups',
      'groups.errorCode',
      'groups.groupState',
    ],
    values: ({ difference: { kafka, odradek } }) =>
      (odradek === undefined && isMessage(kafka)) ||
      [
        ['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION'],
        ['UNKNOWN_MEMBER_ID', 'GROUP_ID_NOT_FOUND'],
        ['NONE', 'GROUP_ID_NOT_FOUND'],
        ['Empty', 'Dead'],
      ].some((it) => isDeepStrictEqual(it, [kafka, odradek])),
    when: hasOnlyRemovedOffsets,
    endsSequence: true,
  },
];
