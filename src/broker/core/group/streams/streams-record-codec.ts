/** The records of streams groups in `__consumer_offsets`, as Apache Kafka 4.3.1 writes them (value version 0 of each type). */
import { unreachable } from '../../../../base/assert.ts';
import * as generated from '../../../../protocol/generated/streams-group-records.ts';
import { ProtocolError } from '../../../../protocol/protocol-error.ts';
import { ExactWireReader, WireReader } from '../../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../../protocol/wire-writer.ts';
import type {
  HeldTasks,
  StreamsCurrentAssignment,
  StreamsEpoch,
  StreamsRecord,
} from './streams-hard.ts';
import type { TaskAssignment, TaskIds } from './task-assignor.ts';
import type { Topology } from './topology.ts';

type WireTasks = { subtopologyId: string; partitions: number[] };
type WireEpochs = generated.StreamsGroupCurrentMemberAssignmentValueTaskIds;

const VALUE_VERSION = 0;

const StreamsKeyType = {
  GROUP: 17,
  MEMBER: 19,
  TARGET: 20,
  TARGET_MEMBER: 21,
  CURRENT: 22,
  TOPOLOGY: 23,
} as const;

export function encodeStreamsKey(record: StreamsRecord): Buffer {
  const w = new WireWriter(128);
  switch (record.kind) {
    case 'streamsGroup':
      w.int16(StreamsKeyType.GROUP);
      generated.writeStreamsGroupMetadataKey(w, record, 0);
      break;
    case 'streamsMember':
      w.int16(StreamsKeyType.MEMBER);
      generated.writeStreamsGroupMemberMetadataKey(w, record, 0);
      break;
    case 'streamsTarget':
      w.int16(StreamsKeyType.TARGET);
      generated.writeStreamsGroupTargetAssignmentMetadataKey(w, record, 0);
      break;
    case 'streamsTargetMember':
      w.int16(StreamsKeyType.TARGET_MEMBER);
      generated.writeStreamsGroupTargetAssignmentMemberKey(w, record, 0);
      break;
    case 'streamsCurrent':
      w.int16(StreamsKeyType.CURRENT);
      generated.writeStreamsGroupCurrentMemberAssignmentKey(w, record, 0);
      break;
    case 'streamsTopology':
      w.int16(StreamsKeyType.TOPOLOGY);
      generated.writeStreamsGroupTopologyKey(w, record, 0);
      break;
    default:
      unreachable(record);
  }
  return w.toBuffer();
}

export function encodeStreamsValue(record: StreamsRecord): Buffer | null {
  if (record.value === null) return null;
  const w = new WireWriter(512);
  w.int16(VALUE_VERSION);
  switch (record.kind) {
    case 'streamsGroup':
      writeGroup(w, record.value);
      break;
    case 'streamsMember':
      generated.writeStreamsGroupMemberMetadataValue(w, record.value, 0);
      break;
    case 'streamsTarget': {
      const { assignmentEpoch, assignmentTimestampMs: assignmentTimestamp } = record.value;
      const value = { assignmentEpoch, assignmentTimestamp };
      generated.writeStreamsGroupTargetAssignmentMetadataValue(w, value, 0);
      break;
    }
    case 'streamsTargetMember': {
      const { active, standby, warmup } = record.value;
      const value = {
        activeTasks: wireTasks(active),
        standbyTasks: wireTasks(standby),
        warmupTasks: wireTasks(warmup),
      };
      generated.writeStreamsGroupTargetAssignmentMemberValue(w, value, 0);
      break;
    }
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
    // The hash needs all 64 bits, and the generated writer accepts a bigint.
    metadataHash: metadataHash as unknown as number,
    validatedTopologyEpoch,
    lastAssignmentConfigs: [...assignmentConfigs].map(([key, value]) => ({ key, value })),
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
    case StreamsKeyType.GROUP: {
      const key = generated.readStreamsGroupMetadataKey(r, 0);
      return { kind: 'streamsGroup', ...key, value: value && readGroup(value) };
    }
    case StreamsKeyType.MEMBER: {
      const key = generated.readStreamsGroupMemberMetadataKey(r, 0);
      const read = generated.readStreamsGroupMemberMetadataValue;
      return { kind: 'streamsMember', ...key, value: value && read(valueReader(value), 0) };
    }
    case StreamsKeyType.TARGET: {
      const key = generated.readStreamsGroupTargetAssignmentMetadataKey(r, 0);
      return { kind: 'streamsTarget', ...key, value: value && readTarget(value) };
    }
    case StreamsKeyType.TARGET_MEMBER: {
      const key = generated.readStreamsGroupTargetAssignmentMemberKey(r, 0);
      return { kind: 'streamsTargetMember', ...key, value: value && readTargetMember(value) };
    }
    case StreamsKeyType.CURRENT: {
      const key = generated.readStreamsGroupCurrentMemberAssignmentKey(r, 0);
      return { kind: 'streamsCurrent', ...key, value: value && readCurrent(value) };
    }
    case StreamsKeyType.TOPOLOGY: {
      const key = generated.readStreamsGroupTopologyKey(r, 0);
      return { kind: 'streamsTopology', ...key, value: value && readTopology(value) };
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
  throw new ProtocolError(`unknown streams group record version ${version}`);
}

function readGroup(bytes: Buffer): StreamsEpoch {
  const r = checkedVersion(new ExactWireReader(bytes));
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
  return generated.readStreamsGroupTopologyValue(valueReader(bytes), 0);
}

function readTarget(bytes: Buffer): { assignmentEpoch: number; assignmentTimestampMs: number } {
  const value = generated.readStreamsGroupTargetAssignmentMetadataValue(valueReader(bytes), 0);
  const { assignmentEpoch, assignmentTimestamp: assignmentTimestampMs } = value;
  return { assignmentEpoch, assignmentTimestampMs };
}

function readTargetMember(bytes: Buffer): TaskAssignment {
  const value = generated.readStreamsGroupTargetAssignmentMemberValue(valueReader(bytes), 0);
  return {
    active: readTasks(value.activeTasks),
    standby: readTasks(value.standbyTasks),
    warmup: readTasks(value.warmupTasks),
  };
}

function readCurrent(bytes: Buffer): StreamsCurrentAssignment {
  const value = generated.readStreamsGroupCurrentMemberAssignmentValue(valueReader(bytes), 0);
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
