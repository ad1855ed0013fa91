/** The APIs that this node calls on other nodes, in the versions that Apache Kafka 4.3.1 uses between its nodes. */
import { assert } from '../../base/assert.ts';
import type { Api } from '../../protocol/api.ts';
import type { ApiKey } from '../../protocol/api-keys.ts';
import { addPartitionsToTxn } from '../../protocol/generated/add-partitions-to-txn.ts';
import { addRaftVoter } from '../../protocol/generated/add-raft-voter.ts';
import { allocateProducerIds } from '../../protocol/generated/allocate-producer-ids.ts';
import { alterPartition } from '../../protocol/generated/alter-partition.ts';
import { alterPartitionReassignments } from '../../protocol/generated/alter-partition-reassignments.ts';
import { apiVersions } from '../../protocol/generated/api-versions.ts';
import { assignReplicasToDirs } from '../../protocol/generated/assign-replicas-to-dirs.ts';
import { beginQuorumEpoch } from '../../protocol/generated/begin-quorum-epoch.ts';
import { brokerHeartbeat } from '../../protocol/generated/broker-heartbeat.ts';
import { brokerRegistration } from '../../protocol/generated/broker-registration.ts';
import { controllerRegistration } from '../../protocol/generated/controller-registration.ts';
import { createTopics } from '../../protocol/generated/create-topics.ts';
import { deleteShareGroupState } from '../../protocol/generated/delete-share-group-state.ts';
import { endQuorumEpoch } from '../../protocol/generated/end-quorum-epoch.ts';
import { envelope } from '../../protocol/generated/envelope.ts';
import { fetch } from '../../protocol/generated/fetch.ts';
import { fetchSnapshot } from '../../protocol/generated/fetch-snapshot.ts';
import { initializeShareGroupState } from '../../protocol/generated/initialize-share-group-state.ts';
import { listOffsets } from '../../protocol/generated/list-offsets.ts';
import { readShareGroupState } from '../../protocol/generated/read-share-group-state.ts';
import { readShareGroupStateSummary } from '../../protocol/generated/read-share-group-state-summary.ts';
import { removeRaftVoter } from '../../protocol/generated/remove-raft-voter.ts';
import { saslAuthenticate } from '../../protocol/generated/sasl-authenticate.ts';
import { saslHandshake } from '../../protocol/generated/sasl-handshake.ts';
import { updateRaftVoter } from '../../protocol/generated/update-raft-voter.ts';
import { vote } from '../../protocol/generated/vote.ts';
import { writeShareGroupState } from '../../protocol/generated/write-share-group-state.ts';
import { writeTxnMarkers } from '../../protocol/generated/write-txn-markers.ts';

/** The codec of any API, untyped: the sender of a request knows its type. */
export type PeerApi = Api<object, object>;

const peerApiList = [
  addPartitionsToTxn,
  addRaftVoter,
  allocateProducerIds,
  alterPartition,
  alterPartitionReassignments,
  apiVersions,
  assignReplicasToDirs,
  beginQuorumEpoch,
  brokerHeartbeat,
  brokerRegistration,
  controllerRegistration,
  createTopics,
  deleteShareGroupState,
  endQuorumEpoch,
  envelope,
  fetch,
  fetchSnapshot,
  initializeShareGroupState,
  listOffsets,
  readShareGroupState,
  readShareGroupStateSummary,
  removeRaftVoter,
  saslAuthenticate,
  saslHandshake,
  updateRaftVoter,
  vote,
  writeShareGroupState,
  writeTxnMarkers,
];

const byKey: ReadonlyMap<number, PeerApi> = new Map(
  peerApiList.map((api) => [api.key, api as unknown as PeerApi]),
);

export function findPeerApi(apiKey: number): PeerApi | undefined {
  return byKey.get(apiKey);
}

export function getPeerApi(apiKey: ApiKey): PeerApi {
  const api = byKey.get(apiKey);
  assert(api !== undefined, 'this API is not in the list of peer APIs');
  return api;
}
