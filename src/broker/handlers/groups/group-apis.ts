/**
 * Maps each group API to its handler and authorization rule. A handler may send an internal request to a coordinator or
 * the controller; `groupFollowUps` lists the functions that continue with the response.
 */

import { alterShareGroupOffsetsApi } from '../../../protocol/generated/alter-share-group-offsets.ts';
import { consumerGroupDescribeApi } from '../../../protocol/generated/consumer-group-describe.ts';
import { consumerGroupHeartbeatApi } from '../../../protocol/generated/consumer-group-heartbeat.ts';
import { deleteGroupsApi } from '../../../protocol/generated/delete-groups.ts';
import { deleteShareGroupOffsetsApi } from '../../../protocol/generated/delete-share-group-offsets.ts';
import { describeGroupsApi } from '../../../protocol/generated/describe-groups.ts';
import { describeShareGroupOffsetsApi } from '../../../protocol/generated/describe-share-group-offsets.ts';
import { findCoordinatorApi } from '../../../protocol/generated/find-coordinator.ts';
import { heartbeatApi } from '../../../protocol/generated/heartbeat.ts';
import { joinGroupApi } from '../../../protocol/generated/join-group.ts';
import { leaveGroupApi } from '../../../protocol/generated/leave-group.ts';
import { listGroupsApi } from '../../../protocol/generated/list-groups.ts';
import { offsetCommitApi } from '../../../protocol/generated/offset-commit.ts';
import { offsetDeleteApi } from '../../../protocol/generated/offset-delete.ts';
import { offsetFetchApi } from '../../../protocol/generated/offset-fetch.ts';
import { shareGroupDescribeApi } from '../../../protocol/generated/share-group-describe.ts';
import { shareGroupHeartbeatApi } from '../../../protocol/generated/share-group-heartbeat.ts';
import { streamsGroupDescribeApi } from '../../../protocol/generated/streams-group-describe.ts';
import { streamsGroupHeartbeatApi } from '../../../protocol/generated/streams-group-heartbeat.ts';
import * as descriptions from '../../../protocol/generated/streams-group-topology-description-update.ts';
import { syncGroupApi } from '../../../protocol/generated/sync-group.ts';
import type { FollowUps } from '../../node/internal-tickets.ts';
import { type ServedApi, serve } from '../served-api.ts';
import {
  handleAlterShareGroupOffsets,
  onShareOffsetsAltered,
} from './alter-share-group-offsets.ts';
import { handleConsumerGroupHeartbeat } from './consumer-group-heartbeat.ts';
import {
  handleDeleteGroups,
  onGroupStatesDeleted,
  respondToDeleteGroups,
} from './delete-groups.ts';
import {
  handleDeleteShareGroupOffsets,
  onShareOffsetStatesDeleted,
  onShareOffsetsDeleted,
  onShareOffsetsToDelete,
} from './delete-share-group-offsets.ts';
import { handleDescribeGroups, respondToDescribeGroups } from './describe-groups.ts';
import {
  handleDescribeShareGroupOffsets,
  onShareEndOffsets,
  onShareStatesListed,
  onShareSummaries,
  respondToDescribeShareGroupOffsets,
} from './describe-share-group-offsets.ts';
import { handleFindCoordinator, respondToFindCoordinator } from './find-coordinator.ts';
import {
  consumerGroupDescribe,
  shareGroupDescribe,
  streamsGroupDescribe,
} from './group-describe.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';
import { handleHeartbeat } from './heartbeat.ts';
import { handleJoinGroup } from './join-group.ts';
import { handleLeaveGroup } from './leave-group.ts';
import { handleListGroups, respondToListGroups } from './list-groups.ts';
import { handleOffsetCommit } from './offset-commit.ts';
import { handleOffsetDelete } from './offset-delete.ts';
import { handleOffsetFetch, respondToOffsetFetch } from './offset-fetch.ts';
import {
  handleShareGroupHeartbeat,
  respondToShareGroupHeartbeat,
} from './share-group-heartbeat.ts';
import { onStatesInitialized, onStatesRecorded } from './share-group-states.ts';
import {
  handleStreamsGroupHeartbeat,
  onStreamsTopicsCreated,
  respondToStreamsGroupHeartbeat,
} from './streams-group-heartbeat.ts';
import { handleTopologyDescriptionUpdate } from './streams-topology-description.ts';
import { handleSyncGroup } from './sync-group.ts';

export const groupApis: readonly ServedApi<GroupPorts>[] = [
  serve(offsetCommitApi, handleOffsetCommit, 'byHandler'),
  serve(offsetFetchApi, handleOffsetFetch, 'byHandler'),
  serve(findCoordinatorApi, handleFindCoordinator, 'byHandler'),
  serve(joinGroupApi, handleJoinGroup, 'byHandler'),
  serve(heartbeatApi, handleHeartbeat, 'byHandler'),
  serve(leaveGroupApi, handleLeaveGroup, 'byHandler'),
  serve(syncGroupApi, handleSyncGroup, 'byHandler'),
  serve(consumerGroupHeartbeatApi, handleConsumerGroupHeartbeat, 'byHandler'),
  serve(consumerGroupDescribeApi, consumerGroupDescribe.handle, 'byHandler'),
  serve(describeGroupsApi, handleDescribeGroups, 'byHandler'),
  serve(listGroupsApi, handleListGroups, 'byHandler'),
  serve(deleteGroupsApi, handleDeleteGroups, 'byHandler'),
  serve(offsetDeleteApi, handleOffsetDelete, 'byHandler'),
  serve(shareGroupHeartbeatApi, handleShareGroupHeartbeat, 'byHandler'),
  serve(shareGroupDescribeApi, shareGroupDescribe.handle, 'byHandler'),
  serve(describeShareGroupOffsetsApi, handleDescribeShareGroupOffsets, 'byHandler'),
  serve(alterShareGroupOffsetsApi, handleAlterShareGroupOffsets, 'byHandler'),
  serve(deleteShareGroupOffsetsApi, handleDeleteShareGroupOffsets, 'byHandler'),
  serve(streamsGroupHeartbeatApi, handleStreamsGroupHeartbeat, 'byHandler'),
  serve(streamsGroupDescribeApi, streamsGroupDescribe.handle, 'byHandler'),
  serve(
    descriptions.streamsGroupTopologyDescriptionUpdateApi,
    handleTopologyDescriptionUpdate,
    'byHandler',
  ),
];

export const groupFollowUps: FollowUps<GroupPorts, GroupFollowUp> = {
  findCoordinator: respondToFindCoordinator,
  listGroups: respondToListGroups,
  describeGroups: respondToDescribeGroups,
  deleteGroups: respondToDeleteGroups,
  consumerGroupDescribe: consumerGroupDescribe.answer,
  offsetFetch: respondToOffsetFetch,
  streamsGroupHeartbeat: respondToStreamsGroupHeartbeat,
  streamsTopicsCreated: onStreamsTopicsCreated,
  streamsGroupDescribe: streamsGroupDescribe.answer,
  groupStatesDeleted: onGroupStatesDeleted,
  shareGroupHeartbeat: respondToShareGroupHeartbeat,
  shareGroupDescribe: shareGroupDescribe.answer,
  shareStatesInitialized: onStatesInitialized,
  shareStatesNoted: onStatesRecorded,
  shareOffsetsAltered: onShareOffsetsAltered,
  shareOffsetsToDelete: onShareOffsetsToDelete,
  shareOffsetStatesDeleted: onShareOffsetStatesDeleted,
  shareOffsetsForgotten: onShareOffsetsDeleted,
  shareOffsetsDescribed: respondToDescribeShareGroupOffsets,
  shareStatesListed: onShareStatesListed,
  shareSummaries: onShareSummaries,
  shareEndOffsets: onShareEndOffsets,
};
