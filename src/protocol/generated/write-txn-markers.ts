// Generated from ../schema/write-txn-markers.schema by ../generator, do not edit.
import type { Api } from '../api.ts';
import type { WireReader } from '../wire-reader.ts';
import type { WireWriter } from '../wire-writer.ts';

export type WriteTxnMarkersRequest = {
  markers: WriteTxnMarkersRequestWritableTxnMarker[];
  extension?: Buffer;
};

export type WriteTxnMarkersRequestWritableTxnMarker = {
  producerId: number;
  producerEpoch: number;
  transactionResult: boolean;
  topics: WriteTxnMarkersRequestWritableTxnMarkerTopic[];
  coordinatorEpoch: number;
  transactionVersion: number;
};

export type WriteTxnMarkersRequestWritableTxnMarkerTopic = {
  name: string;
  partitionIndexes: number[];
};

export type WriteTxnMarkersResponse = {
  markers: WriteTxnMarkersResponseWritableTxnMarkerResult[];
  extension?: Buffer;
};

export type WriteTxnMarkersResponseWritableTxnMarkerResult = {
  producerId: number;
  topics: WriteTxnMarkersResponseWritableTxnMarkerTopicResult[];
};

export type WriteTxnMarkersResponseWritableTxnMarkerTopicResult = {
  name: string;
  partitions: WriteTxnMarkersResponseWritableTxnMarkerPartitionResult[];
};

export type WriteTxnMarkersResponseWritableTxnMarkerPartitionResult = {
  partitionIndex: number;
  errorCode: number;
};

function readWriteTxnMarkersRequestWritableTxnMarkerTopic(r: WireReader, version: number): WriteTxnMarkersRequestWritableTxnMarkerTopic {
  const flexible = version >= 1;
  const name = flexible ? r.compactString() : r.string();
  const partitionIndexes: number[] = r.int32Array(flexible ? r.compactArrayCount(4, 8) : r.arrayCount(4, 8));
  if (flexible) r.skipTaggedFields();
  return { name, partitionIndexes };
}

function readWriteTxnMarkersRequestWritableTxnMarkerTopicArray(r: WireReader, version: number, count: number): WriteTxnMarkersRequestWritableTxnMarkerTopic[] {
  const items = new Array<WriteTxnMarkersRequestWritableTxnMarkerTopic>(count);
  for (let i = 0; i < count; i++) items[i] = readWriteTxnMarkersRequestWritableTxnMarkerTopic(r, version);
  return items;
}

function readWriteTxnMarkersRequestWritableTxnMarker(r: WireReader, version: number): WriteTxnMarkersRequestWritableTxnMarker {
  const flexible = version >= 1;
  const producerId = r.int64();
  const producerEpoch = r.int16();
  const transactionResult = r.bool();
  const topics: WriteTxnMarkersRequestWritableTxnMarkerTopic[] = readWriteTxnMarkersRequestWritableTxnMarkerTopicArray(r, version, flexible ? r.compactArrayCount(3, 48) : r.arrayCount(3, 48));
  const coordinatorEpoch = r.int32();
  const transactionVersion = version >= 2 ? r.int8() : 0;
  if (flexible) r.skipTaggedFields();
  return {
    producerId,
    producerEpoch,
    transactionResult,
    topics,
    coordinatorEpoch,
    transactionVersion,
  };
}

function readWriteTxnMarkersRequestWritableTxnMarkerArray(r: WireReader, version: number, count: number): WriteTxnMarkersRequestWritableTxnMarker[] {
  const items = new Array<WriteTxnMarkersRequestWritableTxnMarker>(count);
  for (let i = 0; i < count; i++) items[i] = readWriteTxnMarkersRequestWritableTxnMarker(r, version);
  return items;
}

export function readWriteTxnMarkersRequest(r: WireReader, version: number): WriteTxnMarkersRequest {
  const flexible = version >= 1;
  const markers: WriteTxnMarkersRequestWritableTxnMarker[] = readWriteTxnMarkersRequestWritableTxnMarkerArray(r, version, flexible ? r.compactArrayCount(17, 96) : r.arrayCount(17, 96));
  let extension: Buffer | undefined;
  if (flexible) {
    for (let left = r.taggedFieldCount(); left > 0; left--) {
      const tag = r.unsignedVarint();
      const end = r.taggedFieldEnd();
      if (tag === 10000) {
        extension = r.compactBytes();
      } else r.position = end;
      r.checkTaggedFieldEnd(end);
    }
  }
  const message: WriteTxnMarkersRequest = { markers };
  if (extension !== undefined) message.extension = extension;
  return message;
}

function writeWriteTxnMarkersRequestWritableTxnMarkerTopic(w: WireWriter, m: WriteTxnMarkersRequestWritableTxnMarkerTopic, version: number): void {
  const flexible = version >= 1;
  if (flexible) w.compactString(m.name);
  else w.string(m.name);
  if (flexible) w.compactArrayCount(m.partitionIndexes.length);
  else w.arrayCount(m.partitionIndexes.length);
  w.int32Array(m.partitionIndexes);
  if (flexible) w.unsignedVarint(0);
}

function writeWriteTxnMarkersRequestWritableTxnMarker(w: WireWriter, m: WriteTxnMarkersRequestWritableTxnMarker, version: number): void {
  const flexible = version >= 1;
  w.int64(m.producerId);
  w.int16(m.producerEpoch);
  w.bool(m.transactionResult);
  if (flexible) w.compactArrayCount(m.topics.length);
  else w.arrayCount(m.topics.length);
  for (let i = 0; i < m.topics.length; i++) writeWriteTxnMarkersRequestWritableTxnMarkerTopic(w, m.topics[i]!, version);
  w.int32(m.coordinatorEpoch);
  if (version >= 2) w.int8(m.transactionVersion);
  if (flexible) w.unsignedVarint(0);
}

export function writeWriteTxnMarkersRequest(w: WireWriter, m: WriteTxnMarkersRequest, version: number): void {
  const flexible = version >= 1;
  if (flexible) w.compactArrayCount(m.markers.length);
  else w.arrayCount(m.markers.length);
  for (let i = 0; i < m.markers.length; i++) writeWriteTxnMarkersRequestWritableTxnMarker(w, m.markers[i]!, version);
  if (flexible) {
    w.unsignedVarint((m.extension !== undefined ? 1 : 0));
    if (m.extension !== undefined) {
      const at = w.beginTaggedField(10000);
      w.compactBytes(m.extension);
      w.endTaggedField(at);
    }
  }
}

function readWriteTxnMarkersResponseWritableTxnMarkerPartitionResult(r: WireReader, version: number): WriteTxnMarkersResponseWritableTxnMarkerPartitionResult {
  const flexible = version >= 1;
  const partitionIndex = r.int32();
  const errorCode = r.int16();
  if (flexible) r.skipTaggedFields();
  return { partitionIndex, errorCode };
}

function readWriteTxnMarkersResponseWritableTxnMarkerPartitionResultArray(r: WireReader, version: number, count: number): WriteTxnMarkersResponseWritableTxnMarkerPartitionResult[] {
  const items = new Array<WriteTxnMarkersResponseWritableTxnMarkerPartitionResult>(count);
  for (let i = 0; i < count; i++) items[i] = readWriteTxnMarkersResponseWritableTxnMarkerPartitionResult(r, version);
  return items;
}

function readWriteTxnMarkersResponseWritableTxnMarkerTopicResult(r: WireReader, version: number): WriteTxnMarkersResponseWritableTxnMarkerTopicResult {
  const flexible = version >= 1;
  const name = flexible ? r.compactString() : r.string();
  const partitions: WriteTxnMarkersResponseWritableTxnMarkerPartitionResult[] = readWriteTxnMarkersResponseWritableTxnMarkerPartitionResultArray(r, version, flexible ? r.compactArrayCount(6, 48) : r.arrayCount(6, 48));
  if (flexible) r.skipTaggedFields();
  return { name, partitions };
}

function readWriteTxnMarkersResponseWritableTxnMarkerTopicResultArray(r: WireReader, version: number, count: number): WriteTxnMarkersResponseWritableTxnMarkerTopicResult[] {
  const items = new Array<WriteTxnMarkersResponseWritableTxnMarkerTopicResult>(count);
  for (let i = 0; i < count; i++) items[i] = readWriteTxnMarkersResponseWritableTxnMarkerTopicResult(r, version);
  return items;
}

function readWriteTxnMarkersResponseWritableTxnMarkerResult(r: WireReader, version: number): WriteTxnMarkersResponseWritableTxnMarkerResult {
  const flexible = version >= 1;
  const producerId = r.int64();
  const topics: WriteTxnMarkersResponseWritableTxnMarkerTopicResult[] = readWriteTxnMarkersResponseWritableTxnMarkerTopicResultArray(r, version, flexible ? r.compactArrayCount(3, 48) : r.arrayCount(3, 48));
  if (flexible) r.skipTaggedFields();
  return { producerId, topics };
}

function readWriteTxnMarkersResponseWritableTxnMarkerResultArray(r: WireReader, version: number, count: number): WriteTxnMarkersResponseWritableTxnMarkerResult[] {
  const items = new Array<WriteTxnMarkersResponseWritableTxnMarkerResult>(count);
  for (let i = 0; i < count; i++) items[i] = readWriteTxnMarkersResponseWritableTxnMarkerResult(r, version);
  return items;
}

export function readWriteTxnMarkersResponse(r: WireReader, version: number): WriteTxnMarkersResponse {
  // Responses come from a node that we called, so the allocation budget does not apply.
  r.budgetBytes = Number.POSITIVE_INFINITY;
  const flexible = version >= 1;
  const markers: WriteTxnMarkersResponseWritableTxnMarkerResult[] = readWriteTxnMarkersResponseWritableTxnMarkerResultArray(r, version, flexible ? r.compactArrayCount(10, 64) : r.arrayCount(10, 64));
  let extension: Buffer | undefined;
  if (flexible) {
    for (let left = r.taggedFieldCount(); left > 0; left--) {
      const tag = r.unsignedVarint();
      const end = r.taggedFieldEnd();
      if (tag === 10000) {
        extension = r.compactBytes();
      } else r.position = end;
      r.checkTaggedFieldEnd(end);
    }
  }
  const message: WriteTxnMarkersResponse = { markers };
  if (extension !== undefined) message.extension = extension;
  return message;
}

function writeWriteTxnMarkersResponseWritableTxnMarkerPartitionResult(w: WireWriter, m: WriteTxnMarkersResponseWritableTxnMarkerPartitionResult, version: number): void {
  const flexible = version >= 1;
  w.int32(m.partitionIndex);
  w.int16(m.errorCode);
  if (flexible) w.unsignedVarint(0);
}

function writeWriteTxnMarkersResponseWritableTxnMarkerTopicResult(w: WireWriter, m: WriteTxnMarkersResponseWritableTxnMarkerTopicResult, version: number): void {
  const flexible = version >= 1;
  if (flexible) w.compactString(m.name);
  else w.string(m.name);
  if (flexible) w.compactArrayCount(m.partitions.length);
  else w.arrayCount(m.partitions.length);
  for (let i = 0; i < m.partitions.length; i++) writeWriteTxnMarkersResponseWritableTxnMarkerPartitionResult(w, m.partitions[i]!, version);
  if (flexible) w.unsignedVarint(0);
}

function writeWriteTxnMarkersResponseWritableTxnMarkerResult(w: WireWriter, m: WriteTxnMarkersResponseWritableTxnMarkerResult, version: number): void {
  const flexible = version >= 1;
  w.int64(m.producerId);
  if (flexible) w.compactArrayCount(m.topics.length);
  else w.arrayCount(m.topics.length);
  for (let i = 0; i < m.topics.length; i++) writeWriteTxnMarkersResponseWritableTxnMarkerTopicResult(w, m.topics[i]!, version);
  if (flexible) w.unsignedVarint(0);
}

export function writeWriteTxnMarkersResponse(w: WireWriter, m: WriteTxnMarkersResponse, version: number): void {
  const flexible = version >= 1;
  if (flexible) w.compactArrayCount(m.markers.length);
  else w.arrayCount(m.markers.length);
  for (let i = 0; i < m.markers.length; i++) writeWriteTxnMarkersResponseWritableTxnMarkerResult(w, m.markers[i]!, version);
  if (flexible) {
    w.unsignedVarint((m.extension !== undefined ? 1 : 0));
    if (m.extension !== undefined) {
      const at = w.beginTaggedField(10000);
      w.compactBytes(m.extension);
      w.endTaggedField(at);
    }
  }
}

export const writeTxnMarkersApi: Api<WriteTxnMarkersRequest, WriteTxnMarkersResponse> = {
  key: 27, name: 'WriteTxnMarkers', minVersion: 1, maxVersion: 2,
  read: readWriteTxnMarkersRequest, write: writeWriteTxnMarkersResponse,
};

export const writeTxnMarkers: Api<WriteTxnMarkersResponse, WriteTxnMarkersRequest> = {
  key: 27, name: 'WriteTxnMarkers', minVersion: 1, maxVersion: 2,
  read: readWriteTxnMarkersResponse, write: writeWriteTxnMarkersRequest,
};
