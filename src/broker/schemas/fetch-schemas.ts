/** Fetches `_schemas` from its leader, as a consumer would. */
import type { Uuid } from '../../base/uuid.ts';
import { FIRST_FETCH_WITH_TOPIC_IDS } from '../../protocol/first-versions.ts';
import { fetch } from '../../protocol/generated/fetch.ts';
import { findPeer } from '../node/metadata-view.ts';
import type { NodeView } from '../node/node-view.ts';
import { consumerFetchRequest } from '../peers/log-requests.ts';
import type { PeerSender } from '../peers/peers.ts';

export type SchemasTag = { readonly kind: 'schemas' };

const LANE = 'schemas';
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
  const request = consumerFetchRequest(topicId, [{ partition: 0, fetchOffset }], 0);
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
