/**
 * Maps ShareFetch and ShareAcknowledge to their handlers. `shareRecordFollowUps` lists the functions that continue a
 * request once its acknowledgements have been persisted or rejected.
 */
import { shareAcknowledgeApi } from '../../../protocol/generated/share-acknowledge.ts';
import { shareFetchApi } from '../../../protocol/generated/share-fetch.ts';
import type { FollowUps } from '../../node/internal-tickets.ts';
import { type ServedApi, serve } from '../served-api.ts';
import { handleShareAcknowledge, respondToShareAcknowledge } from './share-acknowledge.ts';
import { fetchForMember, handleShareFetch } from './share-fetch.ts';
import type { ShareRecordFollowUp, ShareRecordPorts } from './share-record-ports.ts';

export const shareRecordApis: readonly ServedApi<ShareRecordPorts>[] = [
  serve(shareFetchApi, handleShareFetch, 'byHandler'),
  serve(shareAcknowledgeApi, handleShareAcknowledge, 'byHandler'),
];

export const shareRecordFollowUps: FollowUps<ShareRecordPorts, ShareRecordFollowUp> = {
  shareFetchAcknowledged: fetchForMember,
  shareAcknowledged: respondToShareAcknowledge,
};
