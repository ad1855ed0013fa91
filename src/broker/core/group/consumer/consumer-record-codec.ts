/**
 * Maps consumer group records to and from their own Kafka schemas; modern-record-codec.ts has the common format. The
 * obsolete partition metadata record is read only so that it can be deleted.
 */
import { assert, unreachable } from '../../../../base/assert.ts';
import * as generated from '../../../../protocol/generated/consumer-group-records.ts';
import { ExactWireReader, type WireReader } from '../../../../protocol/wire-reader.ts';
import type { WireWriter } from '../../../../protocol/wire-writer.ts';
import { type Assignment, readPartitions, wirePartitions } from '../modern/assignment.ts';
import type { GroupEpoch, TargetEpoch } from '../modern/modern-hard.ts';
import {
  decodeOfGroup,
  decodeOfMember,
  KEY_TYPE_BY_KIND,
  readTargetEpoch,
  valueReader,
  valueWriter,
  wireHash,
  wireTargetEpoch,
} from '../modern/modern-record-codec.ts';
import type {
  ConsumerMemberMetadata,
  ConsumerRecord,
  CurrentAssignment,
  PartitionEpochs,
  ResolvedRegex,
} from './consumer-hard.ts';

export function encodeConsumerValue(record: ConsumerRecord): Buffer | null {
  if (record.kind === 'consumerPartitionMetadata') {
    assert(!record.isPresent, 'partition metadata is no longer written');
    return null;
  }
  if (record.value === null) return null;
  const w = valueWriter();
  switch (record.kind) {
    case 'consumerGroup': {
      const { groupEpoch, metadataHash } = record.value;
      const value = { epoch: groupEpoch, metadataHash: wireHash(metadataHash) };
      generated.writeConsumerGroupMetadataValue(w, value, 0);
      break;
    }
    case 'consumerMember':
      writeMember(w, record.value);
      break;
    case 'consumerTarget':
      generated.writeConsumerGroupTargetAssignmentMetadataValue(
        w,
        wireTargetEpoch(record.value),
        0,
      );
      break;
    case 'consumerTargetMember': {
      const topicPartitions = wirePartitions(record.value);
      generated.writeConsumerGroupTargetAssignmentMemberValue(w, { topicPartitions }, 0);
      break;
    }
    case 'consumerCurrent':
      writeCurrent(w, record.value);
      break;
    case 'consumerRegex': {
      const { topics, version, timestampMs } = record.value;
      const value = { topics: [...topics], version, timestamp: timestampMs };
      generated.writeConsumerGroupRegularExpressionValue(w, value, 0);
      break;
    }
    default:
      unreachable(record);
  }
  return w.toBuffer();
}

function writeMember(w: WireWriter, member: ConsumerMemberMetadata): void {
  const { classic } = member;
  const value = {
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.subscribedTopicNames],
    subscribedTopicRegex: member.subscribedTopicRegex,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    serverAssignor: member.serverAssignor,
    classicMemberMetadata:
      classic === null
        ? null
        : {
            sessionTimeoutMs: classic.sessionTimeoutMs,
            supportedProtocols: classic.protocols.map(({ name, metadata }) => ({ name, metadata })),
          },
  };
  generated.writeConsumerGroupMemberMetadataValue(w, value, 0);
}

function writeCurrent(w: WireWriter, current: CurrentAssignment): void {
  const value = {
    memberEpoch: current.memberEpoch,
    previousMemberEpoch: current.previousMemberEpoch,
    state: current.state,
    assignedPartitions: wireEpochs(current.assigned),
    partitionsPendingRevocation: wireEpochs(current.pendingRevocation),
  };
  generated.writeConsumerGroupCurrentMemberAssignmentValue(w, value, 0);
}

function wireEpochs(
  partitions: PartitionEpochs,
): generated.ConsumerGroupCurrentMemberAssignmentValueTopicPartitions[] {
  return [...partitions].map(([topicId, epochs]) => ({
    topicId,
    partitions: [...epochs.keys()],
    assignmentEpochs: [...epochs.values()],
  }));
}

/**
 * Decodes a consumer group record, or returns `undefined` for other key types. `r` is positioned after the key type.
 */
export function decodeConsumerRecord(
  keyType: number,
  r: WireReader,
  value: Buffer | null,
): ConsumerRecord | undefined {
  switch (keyType) {
    case KEY_TYPE_BY_KIND.consumerGroup:
      return decodeOfGroup('consumerGroup', r, value, readGroup);
    case KEY_TYPE_BY_KIND.consumerMember:
      return decodeOfMember('consumerMember', r, value, readMember);
    case KEY_TYPE_BY_KIND.consumerTarget:
      return decodeOfGroup('consumerTarget', r, value, readTarget);
    case KEY_TYPE_BY_KIND.consumerTargetMember:
      return decodeOfMember('consumerTargetMember', r, value, readTargetMember);
    case KEY_TYPE_BY_KIND.consumerCurrent:
      return decodeOfMember('consumerCurrent', r, value, readCurrent);
    case KEY_TYPE_BY_KIND.consumerPartitionMetadata:
      return { kind: 'consumerPartitionMetadata', groupId: r.string(), isPresent: value !== null };
    case KEY_TYPE_BY_KIND.consumerRegex: {
      const { groupId, regularExpression: pattern } =
        generated.readConsumerGroupRegularExpressionKey(r, 0);
      return { kind: 'consumerRegex', groupId, pattern, value: value && readRegex(value) };
    }
    default:
      return undefined;
  }
}

function readGroup(bytes: Buffer): GroupEpoch {
  const r = valueReader('consumer', bytes, ExactWireReader);
  const value = generated.readConsumerGroupMetadataValue(r, 0);
  return { groupEpoch: value.epoch, metadataHash: BigInt(value.metadataHash) };
}

function readMember(bytes: Buffer): ConsumerMemberMetadata {
  const value = generated.readConsumerGroupMemberMetadataValue(valueReader('consumer', bytes), 0);
  const { classicMemberMetadata: classic } = value;
  return {
    instanceId: value.instanceId,
    rackId: value.rackId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    subscribedTopicNames: value.subscribedTopicNames,
    subscribedTopicRegex: value.subscribedTopicRegex,
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    serverAssignor: value.serverAssignor,
    classic:
      classic === null
        ? null
        : {
            sessionTimeoutMs: classic.sessionTimeoutMs,
            protocols: classic.supportedProtocols.map(({ name, metadata }) => ({
              name,
              metadata: Buffer.from(metadata),
            })),
          },
  };
}

function readTarget(bytes: Buffer): TargetEpoch {
  const r = valueReader('consumer', bytes);
  return readTargetEpoch(generated.readConsumerGroupTargetAssignmentMetadataValue(r, 0));
}

function readTargetMember(bytes: Buffer): Assignment {
  const value = generated.readConsumerGroupTargetAssignmentMemberValue(
    valueReader('consumer', bytes),
    0,
  );
  return readPartitions(value.topicPartitions);
}

function readCurrent(bytes: Buffer): CurrentAssignment {
  const value = generated.readConsumerGroupCurrentMemberAssignmentValue(
    valueReader('consumer', bytes),
    0,
  );
  return {
    memberEpoch: value.memberEpoch,
    previousMemberEpoch: value.previousMemberEpoch,
    state: value.state,
    assigned: readEpochs(value.assignedPartitions, value.memberEpoch),
    pendingRevocation: readEpochs(value.partitionsPendingRevocation, value.memberEpoch),
  };
}

/**
 * Reads partitions with their assignment epochs (KIP-1251). Records from before 4.3 have none and use the member epoch.
 */
function readEpochs(
  topics: readonly generated.ConsumerGroupCurrentMemberAssignmentValueTopicPartitions[],
  memberEpoch: number,
): PartitionEpochs {
  return new Map(
    topics.map(({ topicId, partitions, assignmentEpochs }) => [
      topicId,
      new Map(partitions.map((partition, i) => [partition, assignmentEpochs?.[i] ?? memberEpoch])),
    ]),
  );
}

function readRegex(bytes: Buffer): ResolvedRegex {
  const value = generated.readConsumerGroupRegularExpressionValue(
    valueReader('consumer', bytes),
    0,
  );
  return { topics: value.topics, version: value.version, timestampMs: value.timestamp };
}
