/** The part of `auth-table.ts` about share and streams groups. */
import { ApiKey } from '../../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { type AuthRow, authRow, GROUP, onGroup, TOPIC } from './auth-row.ts';

const { GROUP_AUTHORIZATION_FAILED } = ErrorCode;

const shareHeartbeat = {
  groupId: GROUP,
  memberId: 'm',
  memberEpoch: 0,
  rackId: null,
  subscribedTopicNames: [TOPIC],
};

const shareOffsets = {
  groupId: GROUP,
  topics: [{ topicName: TOPIC, partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
};

export const shareGroupRows: readonly AuthRow[] = [
  authRow(
    ApiKey.ShareGroupHeartbeat,
    GROUP_AUTHORIZATION_FAILED,
    [`READ GROUP ${GROUP}`, `DESCRIBE TOPIC ${TOPIC}`],
    shareHeartbeat,
  ),
  onGroup(ApiKey.ShareGroupDescribe, 'DESCRIBE', {
    groupIds: [GROUP],
    includeAuthorizedOperations: true,
  }),
  authRow(
    ApiKey.DescribeShareGroupOffsets,
    GROUP_AUTHORIZATION_FAILED,
    [`DESCRIBE GROUP ${GROUP}`, `DESCRIBE TOPIC ${TOPIC}`],
    { groups: [{ groupId: GROUP, topics: [{ topicName: TOPIC, partitions: [0] }] }] },
  ),
  authRow(
    ApiKey.AlterShareGroupOffsets,
    GROUP_AUTHORIZATION_FAILED,
    [`READ GROUP ${GROUP}`, `READ TOPIC ${TOPIC}`],
    shareOffsets,
  ),
  {
    ...authRow(
      ApiKey.DeleteShareGroupOffsets,
      GROUP_AUTHORIZATION_FAILED,
      [`DELETE GROUP ${GROUP}`, `READ TOPIC ${TOPIC}`],
      { groupId: GROUP, topics: [{ topicName: TOPIC }] },
    ),
    before: { apiKey: ApiKey.AlterShareGroupOffsets, request: shareOffsets },
  },
];

const streamsTopics = {
  sourceTopics: [TOPIC],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
};

const streamsHeartbeat = {
  groupId: GROUP,
  memberId: 'm',
  memberEpoch: 0,
  endpointInformationEpoch: -1,
  rebalanceTimeoutMs: 1000,
  topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', ...streamsTopics }] },
  activeTasks: [],
  standbyTasks: [],
  warmupTasks: [],
  processId: 'p',
};

export const streamsGroupRows: readonly AuthRow[] = [
  authRow(
    ApiKey.StreamsGroupHeartbeat,
    GROUP_AUTHORIZATION_FAILED,
    [`READ GROUP ${GROUP}`, `DESCRIBE TOPIC ${TOPIC}`],
    streamsHeartbeat,
  ),
  {
    ...authRow(
      ApiKey.StreamsGroupDescribe,
      GROUP_AUTHORIZATION_FAILED,
      [`DESCRIBE GROUP ${GROUP}`, `DESCRIBE TOPIC ${TOPIC}`],
      { groupIds: [GROUP], includeAuthorizedOperations: true },
    ),
    before: { apiKey: ApiKey.StreamsGroupHeartbeat, request: streamsHeartbeat },
  },
  authRow(
    ApiKey.StreamsGroupTopologyDescriptionUpdate,
    GROUP_AUTHORIZATION_FAILED,
    [`READ GROUP ${GROUP}`],
    {
      groupId: GROUP,
      memberId: 'm',
      topologyEpoch: 0,
      topologyDescription: { subtopologies: [], globalStores: [] },
    },
  ),
];
