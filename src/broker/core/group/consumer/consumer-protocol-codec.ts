/**
 * Reads and writes the subscription and assignment of a classic consumer. The coordinator needs them only for migration
 * between the group protocols. Malformed bytes return `undefined`; they do not close the connection.
 */
import {
  CONSUMER_PROTOCOL_VERSION_MAX,
  encodeEmbedded,
  tryDecodeEmbedded,
} from '../../../../protocol/consumer-protocol-bytes.ts';
import {
  type ConsumerProtocolAssignment,
  type ConsumerProtocolSubscription,
  readConsumerProtocolAssignment,
  readConsumerProtocolSubscription,
  writeConsumerProtocolAssignment,
} from '../../../../protocol/generated/consumer-protocol.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Assignment } from '../modern/assignment.ts';
import type { OwnedPartitions } from './consumer-reconcile.ts';

export function readSubscription(bytes: Buffer): ConsumerProtocolSubscription | undefined {
  return versionOf(bytes) < 0
    ? undefined
    : tryDecodeEmbedded(bytes, readConsumerProtocolSubscription);
}

/** Decodes an assignment. Empty bytes are an empty assignment; malformed bytes return `undefined`. */
export function readAssignment(bytes: Buffer): ConsumerProtocolAssignment | undefined {
  if (bytes.length === 0) return { assignedPartitions: [], userData: null };
  return versionOf(bytes) < 0
    ? undefined
    : tryDecodeEmbedded(bytes, readConsumerProtocolAssignment);
}

function versionOf(bytes: Buffer): number {
  return bytes.length < 2 ? 0 : bytes.readInt16BE(0);
}

/** Encodes an assignment in the version that the member used for its subscription. */
export function writeAssignment(
  cluster: ClusterView,
  assignment: Assignment,
  subscription: Buffer,
): Buffer {
  const version = Math.max(0, Math.min(versionOf(subscription), CONSUMER_PROTOCOL_VERSION_MAX));
  const assignedPartitions: { topic: string; partitions: number[] }[] = [];
  for (const [topicId, partitions] of assignment) {
    const topic = cluster.findTopicById(topicId);
    if (topic !== undefined) {
      assignedPartitions.push({ topic: topic.name, partitions: [...partitions] });
    }
  }
  const message = { assignedPartitions, userData: null };
  return encodeEmbedded(message, version, writeConsumerProtocolAssignment);
}

export function ownedByTopicId(
  cluster: ClusterView,
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): OwnedPartitions {
  const owned: { topicId: string; partitions: readonly number[] }[] = [];
  for (const { topic, partitions } of topics) {
    const found = cluster.findTopicByName(topic);
    if (found !== undefined) owned.push({ topicId: found.topicId, partitions });
  }
  return owned;
}
