/**
 * Maps each share group state API, which only brokers call, to its handler and authorization rule.
 * `shareStateFollowUps` names the function that builds the response from the share coordinator's results.
 */
import { AclOperation } from '../../../protocol/acl.ts';
import { deleteShareGroupStateApi } from '../../../protocol/generated/delete-share-group-state.ts';
import { initializeShareGroupStateApi } from '../../../protocol/generated/initialize-share-group-state.ts';
import { readShareGroupStateApi } from '../../../protocol/generated/read-share-group-state.ts';
import { readShareGroupStateSummaryApi } from '../../../protocol/generated/read-share-group-state-summary.ts';
import { writeShareGroupStateApi } from '../../../protocol/generated/write-share-group-state.ts';
import type { FollowUps } from '../../node/internal-tickets.ts';
import { onCluster } from '../../security/authorization/request-rules.ts';
import { type ServedApi, serve } from '../served-api.ts';
import { handleDeleteShareGroupState } from './delete-share-group-state.ts';
import { handleInitializeShareGroupState } from './initialize-share-group-state.ts';
import { handleReadShareGroupState } from './read-share-group-state.ts';
import { handleReadShareGroupStateSummary } from './read-share-group-state-summary.ts';
import type { ShareStateFollowUp, ShareStatePorts } from './share-state-ports.ts';
import { deniedResponse, respondToShareStateRequest } from './submit-share-state.ts';
import { handleWriteShareGroupState } from './write-share-group-state.ts';

const rule = onCluster(AclOperation.CLUSTER_ACTION);

export const shareStateApis: readonly ServedApi<ShareStatePorts>[] = [
  serve(initializeShareGroupStateApi, handleInitializeShareGroupState, rule, deniedResponse),
  serve(readShareGroupStateApi, handleReadShareGroupState, rule, deniedResponse),
  serve(writeShareGroupStateApi, handleWriteShareGroupState, rule, deniedResponse),
  serve(deleteShareGroupStateApi, handleDeleteShareGroupState, rule, deniedResponse),
  serve(readShareGroupStateSummaryApi, handleReadShareGroupStateSummary, rule, deniedResponse),
];

export const shareStateFollowUps: FollowUps<ShareStatePorts, ShareStateFollowUp> = {
  shareState: respondToShareStateRequest,
};
