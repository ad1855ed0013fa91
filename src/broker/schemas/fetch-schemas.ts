/** Fetches `_schemas` from its leader, as a consumer would. */
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { FIRST_FETCH_WITH_TOPIC_IDS } from '../../protocol/first-versions.ts';
import { type FetchRequest, fetch } from '../../protocol/generated/fetch.ts';
import { findPeer } from '../node/metadata-view.ts';
import type { NodeView } from '../node/node-view.ts';
import type { PeerSender } from '../peers/peers.ts';

export type SchemasTag = { readonly kind: 'schemas' };

const CONSUMER_REPLICA_ID = -1;
/** The session epoch of a full fetch that creates no fetch session. */
const FINAL_SESSION_EPOCH = -1;
const LANE = 'schemas';
const BYTES_MAX = 1024 * 1024;
const TIMEOUT_MS = 5_000;

/**
 * Sends a Fetch that returns the committed records without waiting. Returns false if the leader's address is unknown.
 */
export function sendSchemasFetch(
  node: NodeView,
  peers: PeerSender<SchemasTag>,
  leaderId: number,
  topicId: Uuid,
  fetchOffset: number,
): boolean {
  const address = findPeer(node, leaderId);
  if (address === undefined) return false;
  const partition = {
    partition: 0,
    currentLeaderEpoch: -1,
    fetchOffset,
    lastFetchedEpoch: -1,
    logStartOffset: -1,
    partitionMaxBytes: BYTES_MAX,
    replicaDirectoryId: ZERO_UUID,
    highWatermark: Number.MAX_SAFE_INTEGER,
  };
  const request: FetchRequest = {
    clusterId: null,
    replicaId: CONSUMER_REPLICA_ID,
    replicaState: { replicaId: CONSUMER_REPLICA_ID, replicaEpoch: -1 },
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: BYTES_MAX,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: FINAL_SESSION_EPOCH,
    topics: [{ topic: '', topicId, partitions: [partition] }],
    forgottenTopicsData: [],
    rackId: '',
  };
  peers.send(
    {
      address,
      role: 'broker',
      lane: LANE,
      api: fetch,
      request,
      minVersion: FIRST_FETCH_WITH_TOPIC_IDS,
      timeoutMs: TIMEOUT_MS,
      tag: { kind: 'schemas' },
    },
    node.nowMs,
  );
  return true;
}
