// Generated from ../schema/streams-group-topology-description-update.schema by ../generator, do not edit.
import type { Api } from '../api.ts';
import type { WireReader } from '../wire-reader.ts';
import type { WireWriter } from '../wire-writer.ts';

export type StreamsGroupTopologyDescriptionUpdateRequest = {
  groupId: string;
  memberId: string;
  topologyEpoch: number;
  topologyDescription: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription;
};

export type StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription = {
  subtopologies: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[];
  globalStores: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[];
};

export type StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore = {
  source: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode;
  processor: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode;
};

export type StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology = {
  subtopologyId: string;
  nodes: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[];
};

export type StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode = {
  name: string;
  nodeType: number;
  sourceTopics: string[];
  sinkTopic: string | null;
  stores: string[];
  successors: string[];
};

export type StreamsGroupTopologyDescriptionUpdateResponse = {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
};

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(r: WireReader): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
  const name = r.compactString();
  const nodeType = r.int8();
  const sourceTopics: string[] = r.compactStringArray(r.compactArrayCount(1, 8));
  const sinkTopic = r.compactNullableString();
  const stores: string[] = r.compactStringArray(r.compactArrayCount(1, 8));
  const successors: string[] = r.compactStringArray(r.compactArrayCount(1, 8));
  r.skipTaggedFields();
  return { name, nodeType, sourceTopics, sinkTopic, stores, successors };
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNodeArray(r: WireReader, count: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[] {
  const items = new Array<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode>(count);
  for (let i = 0; i < count; i++) items[i] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(r);
  return items;
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(r: WireReader): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  const subtopologyId = r.compactString();
  const nodes: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNodeArray(r, r.compactArrayCount(7, 80));
  r.skipTaggedFields();
  return { subtopologyId, nodes };
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopologyArray(r: WireReader, count: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[] {
  const items = new Array<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology>(count);
  for (let i = 0; i < count; i++) items[i] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(r);
  return items;
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(r: WireReader): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  const source: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(r);
  const processor: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(r);
  r.skipTaggedFields();
  return { source, processor };
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStoreArray(r: WireReader, count: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[] {
  const items = new Array<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore>(count);
  for (let i = 0; i < count; i++) items[i] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(r);
  return items;
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(r: WireReader): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  const subtopologies: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopologyArray(r, r.compactArrayCount(3, 48));
  const globalStores: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStoreArray(r, r.compactArrayCount(15, 192));
  r.skipTaggedFields();
  return { subtopologies, globalStores };
}

export function readStreamsGroupTopologyDescriptionUpdateRequest(r: WireReader, _version: number): StreamsGroupTopologyDescriptionUpdateRequest {
  const groupId = r.compactString();
  const memberId = r.compactString();
  const topologyEpoch = r.int32();
  const topologyDescription: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(r);
  r.skipTaggedFields();
  return { groupId, memberId, topologyEpoch, topologyDescription };
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(w: WireWriter, m: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode): void {
  w.compactString(m.name);
  w.int8(m.nodeType);
  w.compactArrayCount(m.sourceTopics.length);
  w.compactStringArray(m.sourceTopics);
  w.compactNullableString(m.sinkTopic);
  w.compactArrayCount(m.stores.length);
  w.compactStringArray(m.stores);
  w.compactArrayCount(m.successors.length);
  w.compactStringArray(m.successors);
  w.unsignedVarint(0);
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(w: WireWriter, m: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology): void {
  w.compactString(m.subtopologyId);
  w.compactArrayCount(m.nodes.length);
  for (let i = 0; i < m.nodes.length; i++) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(w, m.nodes[i]!);
  w.unsignedVarint(0);
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(w: WireWriter, m: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore): void {
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(w, m.source);
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(w, m.processor);
  w.unsignedVarint(0);
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(w: WireWriter, m: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription): void {
  w.compactArrayCount(m.subtopologies.length);
  for (let i = 0; i < m.subtopologies.length; i++) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(w, m.subtopologies[i]!);
  w.compactArrayCount(m.globalStores.length);
  for (let i = 0; i < m.globalStores.length; i++) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(w, m.globalStores[i]!);
  w.unsignedVarint(0);
}

export function writeStreamsGroupTopologyDescriptionUpdateRequest(w: WireWriter, m: StreamsGroupTopologyDescriptionUpdateRequest, _version: number): void {
  w.compactString(m.groupId);
  w.compactString(m.memberId);
  w.int32(m.topologyEpoch);
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(w, m.topologyDescription);
  w.unsignedVarint(0);
}

export function readStreamsGroupTopologyDescriptionUpdateResponse(r: WireReader, _version: number): StreamsGroupTopologyDescriptionUpdateResponse {
  // Responses come from a node that we called, so the allocation budget does not apply.
  r.budgetBytes = Number.POSITIVE_INFINITY;
  const throttleTimeMs = r.int32();
  const errorCode = r.int16();
  const errorMessage = r.compactNullableString();
  r.skipTaggedFields();
  return { throttleTimeMs, errorCode, errorMessage };
}

export function writeStreamsGroupTopologyDescriptionUpdateResponse(w: WireWriter, m: StreamsGroupTopologyDescriptionUpdateResponse, _version: number): void {
  w.int32(m.throttleTimeMs);
  w.int16(m.errorCode);
  w.compactNullableString(m.errorMessage);
  w.unsignedVarint(0);
}

export const streamsGroupTopologyDescriptionUpdateApi: Api<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse> = {
  key: 93, name: 'StreamsGroupTopologyDescriptionUpdate', minVersion: 0, maxVersion: 0,
  read: readStreamsGroupTopologyDescriptionUpdateRequest, write: writeStreamsGroupTopologyDescriptionUpdateResponse,
};

export const streamsGroupTopologyDescriptionUpdate: Api<StreamsGroupTopologyDescriptionUpdateResponse, StreamsGroupTopologyDescriptionUpdateRequest> = {
  key: 93, name: 'StreamsGroupTopologyDescriptionUpdate', minVersion: 0, maxVersion: 0,
  read: readStreamsGroupTopologyDescriptionUpdateResponse, write: writeStreamsGroupTopologyDescriptionUpdateRequest,
};
