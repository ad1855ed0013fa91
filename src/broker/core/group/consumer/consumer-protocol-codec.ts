/**
 * Reads and writes the subscription and assignment that a classic consumer embeds in JoinGroup and SyncGroup, each
 * prefixed with an int16 version (ConsumerProtocol in Kafka's clients). The coordinator needs them only for migration
 * between the group protocols. Malformed bytes return `undefined`; they do not close the connection.
 */
import {
  type ConsumerProtocolAssignment,
  type ConsumerProtocolSubscription,
  readConsumerProtocolAssignment,
  readConsumerProtocolSubscription,
  writeConsumerProtocolAssignment,
} from '../../../../protocol/generated/consumer-protocol.ts';
import { ProtocolError } from '../../../../protocol/protocol-error.ts';
import { WireReader } from '../../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../../protocol/wire-writer.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Assignment } from '../modern/assignment.ts';
import type { OwnedPartitions } from './consumer-reconcile.ts';

/** The highest known ConsumerProtocol version. Later versions only append fields, so they are read as this version. */
const VERSION_MAX = 3;

export function readSubscription(bytes: Buffer): ConsumerProtocolSubscription | undefined {
  return readVersioned(bytes, readConsumerProtocolSubscription);
}

/** Decodes an assignment. Empty bytes are an empty assignment; malformed bytes return `undefined`. */
export function readAssignment(bytes: Buffer): ConsumerProtocolAssignment | undefined {
  if (bytes.length === 0) return { assignedPartitions: [], userData: null };
  return readVersioned(bytes, readConsumerProtocolAssignment);
}

function readVersioned<T>(
  bytes: Buffer,
  read: (r: WireReader, version: number) => T,
): T | undefined {
  try {
    const r = new WireReader(bytes);
    const version = r.int16();
    return version < 0 ? undefined : read(r, Math.min(version, VERSION_MAX));
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** Encodes an assignment in the version that the member used for its subscription. */
export function writeAssignment(
  cluster: ClusterView,
  assignment: Assignment,
  subscription: Buffer,
): Buffer {
  const spoken = subscription.length < 2 ? 0 : subscription.readInt16BE(0);
  const version = Math.max(0, Math.min(spoken, VERSION_MAX));
  const assignedPartitions: { topic: string; partitions: number[] }[] = [];
  for (const [topicId, partitions] of assignment) {
    const topic = cluster.findTopicById(topicId);
    if (topic !== undefined) {
      assignedPartitions.push({ topic: topic.name, partitions: [...partitions] });
    }
  }
  const w = new WireWriter(256);
  w.int16(version);
  writeConsumerProtocolAssignment(w, { assignedPartitions, userData: null }, version);
  return w.toBuffer();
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
