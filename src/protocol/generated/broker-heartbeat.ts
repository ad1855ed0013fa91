// Generated from ../schema/broker-heartbeat.schema by ../generator, do not edit.
import type { Api, WithErrorResponse } from '../api.ts';
import type { WireReader } from '../wire-reader.ts';
import type { WireWriter } from '../wire-writer.ts';

export type BrokerHeartbeatRequest = {
  brokerId: number;
  brokerEpoch: number;
  currentMetadataOffset: number;
  wantFence: boolean;
  wantShutDown: boolean;
  offlineLogDirs: string[];
  cordonedLogDirs: string[] | null;
};

export type BrokerHeartbeatResponse = {
  throttleTimeMs: number;
  errorCode: number;
  isCaughtUp: boolean;
  isFenced: boolean;
  shouldShutDown: boolean;
};

export function readBrokerHeartbeatRequest(r: WireReader, version: number): BrokerHeartbeatRequest {
  const brokerId = r.int32();
  const brokerEpoch = r.int64();
  const currentMetadataOffset = r.int64();
  const wantFence = r.bool();
  const wantShutDown = r.bool();
  let offlineLogDirs: string[] = [];
  let cordonedLogDirs: string[] | null = null;
  for (let left = r.taggedFieldCount(); left > 0; left--) {
    const tag = r.unsignedVarint();
    const end = r.taggedFieldEnd();
    if (tag === 0 && version >= 1) {
      offlineLogDirs = r.uuidArray(r.compactArrayCount(16, 8));
    } else if (tag === 1 && version >= 2) {
      const count = r.compactNullableArrayCount(16, 8);
      cordonedLogDirs = count < 0 ? null : r.uuidArray(count);
    } else r.position = end;
    r.checkTaggedFieldEnd(end);
  }
  return {
    brokerId,
    brokerEpoch,
    currentMetadataOffset,
    wantFence,
    wantShutDown,
    offlineLogDirs,
    cordonedLogDirs,
  };
}

export function writeBrokerHeartbeatRequest(w: WireWriter, m: BrokerHeartbeatRequest, version: number): void {
  w.int32(m.brokerId);
  w.int64(m.brokerEpoch);
  w.int64(m.currentMetadataOffset);
  w.bool(m.wantFence);
  w.bool(m.wantShutDown);
  const hasOfflineLogDirs = version >= 1 && m.offlineLogDirs.length > 0;
  const hasCordonedLogDirs = version >= 2 && m.cordonedLogDirs !== null;
  w.unsignedVarint((hasOfflineLogDirs ? 1 : 0) + (hasCordonedLogDirs ? 1 : 0));
  if (hasOfflineLogDirs) {
    const at = w.beginTaggedField(0);
    w.compactArrayCount(m.offlineLogDirs.length);
    w.uuidArray(m.offlineLogDirs);
    w.endTaggedField(at);
  }
  if (hasCordonedLogDirs) {
    const at = w.beginTaggedField(1);
    w.compactArrayCount(m.cordonedLogDirs === null ? -1 : m.cordonedLogDirs.length);
    if (m.cordonedLogDirs !== null) w.uuidArray(m.cordonedLogDirs);
    w.endTaggedField(at);
  }
}

export function readBrokerHeartbeatResponse(r: WireReader, _version: number): BrokerHeartbeatResponse {
  // Responses come from a node that we called, so the allocation budget does not apply.
  r.budgetBytes = Number.POSITIVE_INFINITY;
  const throttleTimeMs = r.int32();
  const errorCode = r.int16();
  const isCaughtUp = r.bool();
  const isFenced = r.bool();
  const shouldShutDown = r.bool();
  r.skipTaggedFields();
  return { throttleTimeMs, errorCode, isCaughtUp, isFenced, shouldShutDown };
}

export function writeBrokerHeartbeatResponse(w: WireWriter, m: BrokerHeartbeatResponse, _version: number): void {
  w.int32(m.throttleTimeMs);
  w.int16(m.errorCode);
  w.bool(m.isCaughtUp);
  w.bool(m.isFenced);
  w.bool(m.shouldShutDown);
  w.unsignedVarint(0);
}

export const brokerHeartbeatApi: Api<BrokerHeartbeatRequest, BrokerHeartbeatResponse> & WithErrorResponse<BrokerHeartbeatResponse> = {
  key: 63, name: 'BrokerHeartbeat', minVersion: 0, maxVersion: 2,
  read: readBrokerHeartbeatRequest, write: writeBrokerHeartbeatResponse,
  errorResponse: (e) => ({ throttleTimeMs: 0, errorCode: e.errorCode, isCaughtUp: false, isFenced: true, shouldShutDown: false }),
};

export const brokerHeartbeat: Api<BrokerHeartbeatResponse, BrokerHeartbeatRequest> = {
  key: 63, name: 'BrokerHeartbeat', minVersion: 0, maxVersion: 2,
  read: readBrokerHeartbeatResponse, write: writeBrokerHeartbeatRequest,
};
