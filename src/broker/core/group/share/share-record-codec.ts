/** The records of share groups in `__consumer_offsets`, as Apache Kafka 4.3.1 writes them (value version 0 of each type). */
import { unreachable } from '../../../../base/assert.ts';
import * as generated from '../../../../protocol/generated/share-group-records.ts';
import { ProtocolError } from '../../../../protocol/protocol-error.ts';
import { ExactWireReader, WireReader } from '../../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../../protocol/wire-writer.ts';
import type { Assignment } from '../consumer/consumer-hard.ts';
import type {
  ShareCurrentAssignment,
  SharePartitionStates,
  ShareRecord,
  StateTopics,
} from './share-hard.ts';

const VALUE_VERSION = 0;

const ShareKeyType = {
  MEMBER: 10,
  GROUP: 11,
  TARGET: 12,
  TARGET_MEMBER: 13,
  CURRENT: 14,
  STATES: 15,
} as const;

export function encodeShareKey(record: ShareRecord): Buffer {
  const w = new WireWriter(128);
  switch (record.kind) {
    case 'shareMember':
      w.int16(ShareKeyType.MEMBER);
      generated.writeShareGroupMemberMetadataKey(w, record, 0);
      break;
    case 'shareGroup':
      w.int16(ShareKeyType.GROUP);
      generated.writeShareGroupMetadataKey(w, record, 0);
      break;
    case 'shareTarget':
      w.int16(ShareKeyType.TARGET);
      generated.writeShareGroupTargetAssignmentMetadataKey(w, record, 0);
      break;
    case 'shareTargetMember':
      w.int16(ShareKeyType.TARGET_MEMBER);
      generated.writeShareGroupTargetAssignmentMemberKey(w, record, 0);
      break;
    case 'shareCurrent':
      w.int16(ShareKeyType.CURRENT);
      generated.writeShareGroupCurrentMemberAssignmentKey(w, record, 0);
      break;
    case 'shareStates':
      w.int16(ShareKeyType.STATES);
      generated.writeShareGroupStatePartitionMetadataKey(w, record, 0);
      break;
    default:
      unreachable(record);
  }
  return w.toBuffer();
}

export function encodeShareValue(record: ShareRecord): Buffer | null {
  if (record.value === null) return null;
  const w = new WireWriter(512);
  w.int16(VALUE_VERSION);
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
      // The hash needs all 64 bits, and the generated writer accepts a bigint.
      const value = { epoch, metadataHash: metadataHash as unknown as number };
      generated.writeShareGroupMetadataValue(w, value, 0);
      break;
    }
    case 'shareTarget': {
      const { assignmentEpoch, assignmentTimestampMs: assignmentTimestamp } = record.value;
      const value = { assignmentEpoch, assignmentTimestamp };
      generated.writeShareGroupTargetAssignmentMetadataValue(w, value, 0);
      break;
    }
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

export function wirePartitions(
  assignment: Assignment,
): { topicId: string; partitions: number[] }[] {
  return [...assignment].map(([topicId, partitions]) => ({ topicId, partitions: [...partitions] }));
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
    case ShareKeyType.MEMBER: {
      const key = generated.readShareGroupMemberMetadataKey(r, 0);
      const read = generated.readShareGroupMemberMetadataValue;
      return { kind: 'shareMember', ...key, value: value && read(valueReader(value), 0) };
    }
    case ShareKeyType.GROUP: {
      const key = generated.readShareGroupMetadataKey(r, 0);
      return { kind: 'shareGroup', ...key, value: value && readGroup(value) };
    }
    case ShareKeyType.TARGET: {
      const key = generated.readShareGroupTargetAssignmentMetadataKey(r, 0);
      return { kind: 'shareTarget', ...key, value: value && readTarget(value) };
    }
    case ShareKeyType.TARGET_MEMBER: {
      const key = generated.readShareGroupTargetAssignmentMemberKey(r, 0);
      return { kind: 'shareTargetMember', ...key, value: value && readTargetMember(value) };
    }
    case ShareKeyType.CURRENT: {
      const key = generated.readShareGroupCurrentMemberAssignmentKey(r, 0);
      return { kind: 'shareCurrent', ...key, value: value && readCurrent(value) };
    }
    case ShareKeyType.STATES: {
      const key = generated.readShareGroupStatePartitionMetadataKey(r, 0);
      return { kind: 'shareStates', ...key, value: value && readStates(value) };
    }
    default:
      return undefined;
  }
}

function valueReader(bytes: Buffer): WireReader {
  return checkedVersion(new WireReader(bytes));
}

function checkedVersion(r: WireReader): WireReader {
  const version = r.int16();
  if (version === VALUE_VERSION) return r;
  throw new ProtocolError(`unknown share group record version ${version}`);
}

function readGroup(bytes: Buffer): { groupEpoch: number; metadataHash: bigint } {
  const r = checkedVersion(new ExactWireReader(bytes));
  const { epoch, metadataHash } = generated.readShareGroupMetadataValue(r, 0);
  return { groupEpoch: epoch, metadataHash: BigInt(metadataHash) };
}

function readTarget(bytes: Buffer): { assignmentEpoch: number; assignmentTimestampMs: number } {
  const value = generated.readShareGroupTargetAssignmentMetadataValue(valueReader(bytes), 0);
  const { assignmentEpoch, assignmentTimestamp: assignmentTimestampMs } = value;
  return { assignmentEpoch, assignmentTimestampMs };
}

function readTargetMember(bytes: Buffer): Assignment {
  const value = generated.readShareGroupTargetAssignmentMemberValue(valueReader(bytes), 0);
  return readPartitions(value.topicPartitions);
}

function readCurrent(bytes: Buffer): ShareCurrentAssignment {
  const value = generated.readShareGroupCurrentMemberAssignmentValue(valueReader(bytes), 0);
  const { assignedPartitions, ...epochs } = value;
  return { ...epochs, assigned: readPartitions(assignedPartitions) };
}

function readPartitions(
  topics: readonly { readonly topicId: string; readonly partitions: number[] }[],
): Assignment {
  return new Map(
    topics.map(({ topicId, partitions }) => [topicId, partitions.sort((a, b) => a - b)]),
  );
}

function readStates(bytes: Buffer): SharePartitionStates {
  const value = generated.readShareGroupStatePartitionMetadataValue(valueReader(bytes), 0);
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
