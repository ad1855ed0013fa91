/** Maps share group records to and from their own Kafka schemas; modern-record-codec.ts has the common format. */
import { unreachable } from '../../../../base/assert.ts';
import * as generated from '../../../../protocol/generated/share-group-records.ts';
import { ExactWireReader, type WireReader } from '../../../../protocol/wire-reader.ts';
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
  ShareCurrentAssignment,
  ShareMemberMetadata,
  SharePartitionStates,
  ShareRecord,
  StateTopics,
} from './share-hard.ts';

export function encodeShareValue(record: ShareRecord): Buffer | null {
  if (record.value === null) return null;
  const w = valueWriter();
  switch (record.kind) {
    case 'shareMember': {
      const value = {
        ...record.value,
        subscribedTopicNames: [...record.value.subscribedTopicNames],
      };
      generated.writeShareGroupMemberMetadataValue(w, value, 0);
      break;
    }
    case 'shareGroup': {
      const { groupEpoch: epoch, metadataHash } = record.value;
      const value = { epoch, metadataHash: wireHash(metadataHash) };
      generated.writeShareGroupMetadataValue(w, value, 0);
      break;
    }
    case 'shareTarget':
      generated.writeShareGroupTargetAssignmentMetadataValue(w, wireTargetEpoch(record.value), 0);
      break;
    case 'shareTargetMember': {
      const value = { topicPartitions: wirePartitions(record.value) };
      generated.writeShareGroupTargetAssignmentMemberValue(w, value, 0);
      break;
    }
    case 'shareCurrent': {
      const { memberEpoch, previousMemberEpoch, state, assigned } = record.value;
      const assignedPartitions = wirePartitions(assigned);
      const value = { memberEpoch, previousMemberEpoch, state, assignedPartitions };
      generated.writeShareGroupCurrentMemberAssignmentValue(w, value, 0);
      break;
    }
    case 'shareStates': {
      const { initializing, initialized, deleting } = record.value;
      const value = {
        initializingTopics: wireStates(initializing),
        initializedTopics: wireStates(initialized),
        deletingTopics: [...deleting].map(([topicId, topicName]) => ({ topicId, topicName })),
      };
      generated.writeShareGroupStatePartitionMetadataValue(w, value, 0);
      break;
    }
    default:
      unreachable(record);
  }
  return w.toBuffer();
}

function wireStates(
  topics: StateTopics,
): generated.ShareGroupStatePartitionMetadataValueTopicPartitionsInfo[] {
  return [...topics].map(([topicId, { topicName, partitions }]) => {
    return { topicId, topicName, partitions: [...partitions] };
  });
}

/** Decodes a share group record, or returns `undefined` for other key types. `r` is positioned after the key type. */
export function decodeShareRecord(
  keyType: number,
  r: WireReader,
  value: Buffer | null,
): ShareRecord | undefined {
  switch (keyType) {
    case KEY_TYPE_BY_KIND.shareGroup:
      return decodeOfGroup('shareGroup', r, value, readGroup);
    case KEY_TYPE_BY_KIND.shareMember:
      return decodeOfMember('shareMember', r, value, readMember);
    case KEY_TYPE_BY_KIND.shareTarget:
      return decodeOfGroup('shareTarget', r, value, readTarget);
    case KEY_TYPE_BY_KIND.shareTargetMember:
      return decodeOfMember('shareTargetMember', r, value, readTargetMember);
    case KEY_TYPE_BY_KIND.shareCurrent:
      return decodeOfMember('shareCurrent', r, value, readCurrent);
    case KEY_TYPE_BY_KIND.shareStates:
      return decodeOfGroup('shareStates', r, value, readStates);
    default:
      return undefined;
  }
}

function readGroup(bytes: Buffer): GroupEpoch {
  const r = valueReader('share', bytes, ExactWireReader);
  const { epoch, metadataHash } = generated.readShareGroupMetadataValue(r, 0);
  return { groupEpoch: epoch, metadataHash: BigInt(metadataHash) };
}

function readMember(bytes: Buffer): ShareMemberMetadata {
  return generated.readShareGroupMemberMetadataValue(valueReader('share', bytes), 0);
}

function readTarget(bytes: Buffer): TargetEpoch {
  const r = valueReader('share', bytes);
  return readTargetEpoch(generated.readShareGroupTargetAssignmentMetadataValue(r, 0));
}

function readTargetMember(bytes: Buffer): Assignment {
  const value = generated.readShareGroupTargetAssignmentMemberValue(valueReader('share', bytes), 0);
  return readPartitions(value.topicPartitions);
}

function readCurrent(bytes: Buffer): ShareCurrentAssignment {
  const value = generated.readShareGroupCurrentMemberAssignmentValue(
    valueReader('share', bytes),
    0,
  );
  const { assignedPartitions, ...epochs } = value;
  return { ...epochs, assigned: readPartitions(assignedPartitions) };
}

function readStates(bytes: Buffer): SharePartitionStates {
  const value = generated.readShareGroupStatePartitionMetadataValue(valueReader('share', bytes), 0);
  const topics = (infos: typeof value.initializedTopics): StateTopics =>
    new Map(
      infos.map(({ topicId, topicName, partitions }) => {
        return [topicId, { topicName, partitions: partitions.sort((a, b) => a - b) }];
      }),
    );
  return {
    initializing: topics(value.initializingTopics),
    initialized: topics(value.initializedTopics),
    deleting: new Map(value.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName])),
  };
}
