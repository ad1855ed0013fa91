/**
 * Maps streams group records, which hold tasks and a topology, to and from their own Kafka schemas;
 * modern-record-codec.ts has the common format.
 */
import { unreachable } from '../../../../base/assert.ts';
import * as generated from '../../../../protocol/generated/streams-group-records.ts';
import { ExactWireReader, type WireReader } from '../../../../protocol/wire-reader.ts';
import type { WireWriter } from '../../../../protocol/wire-writer.ts';
import type { TargetEpoch } from '../modern/modern-hard.ts';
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
  HeldTasks,
  StreamsCurrentAssignment,
  StreamsEpoch,
  StreamsMemberMetadata,
  StreamsRecord,
} from './streams-hard.ts';
import type { TaskAssignment, TaskIds } from './task-assignor.ts';
import type { Topology } from './topology.ts';

type WireTasks = { subtopologyId: string; partitions: number[] };
type WireEpochs = generated.StreamsGroupCurrentMemberAssignmentValueTaskIds;

export function encodeStreamsValue(record: StreamsRecord): Buffer | null {
  if (record.value === null) return null;
  const w = valueWriter();
  switch (record.kind) {
    case 'streamsGroup':
      writeGroup(w, record.value);
      break;
    case 'streamsMember':
      generated.writeStreamsGroupMemberMetadataValue(w, record.value, 0);
      break;
    case 'streamsTarget':
      generated.writeStreamsGroupTargetAssignmentMetadataValue(w, wireTargetEpoch(record.value), 0);
      break;
    case 'streamsTargetMember':
      generated.writeStreamsGroupTargetAssignmentMemberValue(
        w,
        wireTaskAssignment(record.value),
        0,
      );
      break;
    case 'streamsCurrent':
      writeCurrent(w, record.value);
      break;
    case 'streamsTopology':
      generated.writeStreamsGroupTopologyValue(w, record.value, 0);
      break;
    default:
      unreachable(record);
  }
  return w.toBuffer();
}

function writeGroup(w: WireWriter, epoch: StreamsEpoch): void {
  const { groupEpoch, metadataHash, validatedTopologyEpoch, assignmentConfigs } = epoch;
  const value = {
    epoch: groupEpoch,
    metadataHash: wireHash(metadataHash),
    validatedTopologyEpoch,
    lastAssignmentConfigs: [...assignmentConfigs].map(([key, value]) => ({ key, value })),
    storedDescriptionTopologyEpoch: -1,
    failedDescriptionTopologyEpoch: -1,
  };
  generated.writeStreamsGroupMetadataValue(w, value, 0);
}

function writeCurrent(w: WireWriter, current: StreamsCurrentAssignment): void {
  const { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = current;
  const value = {
    memberEpoch,
    previousMemberEpoch,
    state,
    activeTasks: wireEpochs(assigned),
    standbyTasks: wireWithoutEpochs(assigned.standby),
    warmupTasks: wireWithoutEpochs(assigned.warmup),
    activeTasksPendingRevocation: wireEpochs(pendingRevocation),
    standbyTasksPendingRevocation: wireWithoutEpochs(pendingRevocation.standby),
    warmupTasksPendingRevocation: wireWithoutEpochs(pendingRevocation.warmup),
  };
  generated.writeStreamsGroupCurrentMemberAssignmentValue(w, value, 0);
}

export function wireTaskAssignment(
  tasks: TaskAssignment,
): generated.StreamsGroupTargetAssignmentMemberValue {
  return {
    activeTasks: wireTasks(tasks.active),
    standbyTasks: wireTasks(tasks.standby),
    warmupTasks: wireTasks(tasks.warmup),
  };
}

/** Converts tasks to their wire format, sorted by subtopology id. */
export function wireTasks(tasks: TaskIds): WireTasks[] {
  return byId(tasks).map(([subtopologyId, partitions]) => {
    return { subtopologyId, partitions: [...partitions] };
  });
}

function wireWithoutEpochs(tasks: TaskIds): WireEpochs[] {
  return wireTasks(tasks).map((ids) => ({ ...ids, assignmentEpochs: [] }));
}

function wireEpochs({ active }: HeldTasks): WireEpochs[] {
  return byId(active).map(([subtopologyId, epochs]) => {
    const partitions = [...epochs.keys()].sort((a, b) => a - b);
    const assignmentEpochs = partitions.map((partition) => epochs.get(partition)!);
    return { subtopologyId, partitions, assignmentEpochs };
  });
}

function byId<Value>(map: ReadonlyMap<string, Value>): [string, Value][] {
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Decodes a streams group record, or returns `undefined` for other key types. `r` is positioned after the key type. */
export function decodeStreamsRecord(
  keyType: number,
  r: WireReader,
  value: Buffer | null,
): StreamsRecord | undefined {
  switch (keyType) {
    case KEY_TYPE_BY_KIND.streamsGroup:
      return decodeOfGroup('streamsGroup', r, value, readGroup);
    case KEY_TYPE_BY_KIND.streamsMember:
      return decodeOfMember('streamsMember', r, value, readMember);
    case KEY_TYPE_BY_KIND.streamsTarget:
      return decodeOfGroup('streamsTarget', r, value, readTarget);
    case KEY_TYPE_BY_KIND.streamsTargetMember:
      return decodeOfMember('streamsTargetMember', r, value, readTargetMember);
    case KEY_TYPE_BY_KIND.streamsCurrent:
      return decodeOfMember('streamsCurrent', r, value, readCurrent);
    case KEY_TYPE_BY_KIND.streamsTopology:
      return decodeOfGroup('streamsTopology', r, value, readTopology);
    default:
      return undefined;
  }
}

function readGroup(bytes: Buffer): StreamsEpoch {
  const r = valueReader('streams', bytes, ExactWireReader);
  const value = generated.readStreamsGroupMetadataValue(r, 0);
  return {
    groupEpoch: value.epoch,
    metadataHash: BigInt(value.metadataHash),
    validatedTopologyEpoch: value.validatedTopologyEpoch,
    assignmentConfigs: new Map(
      (value.lastAssignmentConfigs ?? []).map(({ key, value }) => [key, value]),
    ),
  };
}

function readTopology(bytes: Buffer): Topology {
  return generated.readStreamsGroupTopologyValue(valueReader('streams', bytes), 0);
}

function readMember(bytes: Buffer): StreamsMemberMetadata {
  return generated.readStreamsGroupMemberMetadataValue(valueReader('streams', bytes), 0);
}

function readTarget(bytes: Buffer): TargetEpoch {
  const r = valueReader('streams', bytes);
  return readTargetEpoch(generated.readStreamsGroupTargetAssignmentMetadataValue(r, 0));
}

function readTargetMember(bytes: Buffer): TaskAssignment {
  const value = generated.readStreamsGroupTargetAssignmentMemberValue(
    valueReader('streams', bytes),
    0,
  );
  return {
    active: readTasks(value.activeTasks),
    standby: readTasks(value.standbyTasks),
    warmup: readTasks(value.warmupTasks),
  };
}

function readCurrent(bytes: Buffer): StreamsCurrentAssignment {
  const value = generated.readStreamsGroupCurrentMemberAssignmentValue(
    valueReader('streams', bytes),
    0,
  );
  const { memberEpoch, previousMemberEpoch, state } = value;
  return {
    memberEpoch,
    previousMemberEpoch,
    state,
    assigned: {
      active: readEpochs(value.activeTasks, memberEpoch),
      standby: readTasks(value.standbyTasks),
      warmup: readTasks(value.warmupTasks),
    },
    pendingRevocation: {
      active: readEpochs(value.activeTasksPendingRevocation, memberEpoch),
      standby: readTasks(value.standbyTasksPendingRevocation),
      warmup: readTasks(value.warmupTasksPendingRevocation),
    },
  };
}

export function readTasks(
  tasks: readonly { readonly subtopologyId: string; readonly partitions: readonly number[] }[],
): TaskIds {
  return new Map(
    tasks.map(({ subtopologyId, partitions }) => {
      return [subtopologyId, [...partitions].sort((a, b) => a - b)];
    }),
  );
}

/** Reads active tasks with their assignment epochs. Records of Kafka 4.1 have none and use the member epoch. */
function readEpochs(tasks: readonly WireEpochs[], memberEpoch: number): HeldTasks['active'] {
  return new Map(
    tasks.map(({ subtopologyId, partitions, assignmentEpochs }) => {
      const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : null;
      return [subtopologyId, new Map(partitions.map((it, i) => [it, epochs?.[i] ?? memberEpoch]))];
    }),
  );
}
