/**
 * BrokerHeartbeat with two more tagged fields, in which a broker reports where the logs of leaderless partitions end. The
 * controller elects a leader from these reports (`broker/core/controller/partitions/unclean-recovery.ts`).
 *
 * The reports travel with the heartbeat because a controller-only node has no credentials for the brokers' listeners.
 * Apache Kafka skips an unknown tag (KIP-482). The fields are not in `schema/`, which holds Apache Kafka's definitions.
 */
import type { Uuid } from '../base/uuid.ts';
import type { Api, WithErrorResponse } from './api.ts';
import {
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
  brokerHeartbeat,
  brokerHeartbeatApi,
} from './generated/broker-heartbeat.ts';
import { WireReader } from './wire-reader.ts';
import { WireWriter } from './wire-writer.ts';

/** Describes one replica's log. The log cannot change within `brokerEpoch` and `leaderEpoch`, as it has no leader. */
export type LogEndReport = {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
  /** The partition's current leader epoch. */
  readonly leaderEpoch: number;
  /** The broker that has the replica. It differs from the sender if that broker cannot report by itself. */
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** The end of the records that have no gap before them. */
  readonly endOffset: number;
  /** The leader epoch of the last record before `endOffset`, or -1 if there is no such record. */
  readonly lastEpoch: number;
  /** Exceeds `endOffset` if a power loss has left a gap in the log. */
  readonly logEndOffset: number;
  readonly highWatermark: number;
  /** The leader epochs of the last committed record and of the records after it, if they are known. */
  readonly recentEpochs: readonly { readonly leaderEpoch: number; readonly startOffset: number }[];
  /**
   * An `intact` replica was in the last ISR, and only its broker's process has died since. A `recreated` one was missing at
   * startup, together with its log directory. Undefined if neither is known.
   */
  readonly condition?: (typeof CONDITIONS)[number];
};

export type ReportingHeartbeatRequest = BrokerHeartbeatRequest & {
  readonly logEnds: readonly LogEndReport[];
};

/** Far above Apache Kafka's tags. A change of the field's layout needs a new tag. */
const TAG = 20_000;
/** This field follows the reports, and has one byte for each: an index of `CONDITIONS`. */
const CONDITIONS_TAG = 20_001;
const CONDITIONS: readonly [undefined, 'intact', 'recreated'] = [undefined, 'intact', 'recreated'];
/** The size of the request's untagged fields, which is the same in all versions. */
const UNTAGGED_BYTES = 22;
const REPORT_BYTES_MIN = 65;
const EPOCH_BYTES = 12;
/** The heap sizes that count towards the reader's allocation budget. */
const REPORT_HEAP_BYTES = 200;
const EPOCH_HEAP_BYTES = 48;

export const reportingHeartbeat: Api<BrokerHeartbeatResponse, ReportingHeartbeatRequest> = {
  ...brokerHeartbeat,
  write: writeRequest,
};

export const reportingHeartbeatApi: Api<ReportingHeartbeatRequest, BrokerHeartbeatResponse> &
  WithErrorResponse<BrokerHeartbeatResponse> = { ...brokerHeartbeatApi, read: readRequest };

function writeRequest(w: WireWriter, request: ReportingHeartbeatRequest, version: number): void {
  if (request.logEnds.length === 0) {
    brokerHeartbeat.write(w, request, version);
    return;
  }
  const standard = new WireWriter();
  brokerHeartbeat.write(standard, request, version);
  const bytes = standard.toBuffer();
  // This byte is the number of tagged fields.
  bytes[UNTAGGED_BYTES]! += 2;
  w.raw(bytes);
  const at = w.beginTaggedField(TAG);
  w.compactArrayCount(request.logEnds.length);
  for (const report of request.logEnds) writeReport(w, report);
  w.endTaggedField(at);
  const conditionsAt = w.beginTaggedField(CONDITIONS_TAG);
  for (const { condition } of request.logEnds) w.int8(CONDITIONS.indexOf(condition));
  w.endTaggedField(conditionsAt);
}

function readRequest(reader: WireReader, version: number): ReportingHeartbeatRequest {
  const tagsAt = reader.position + UNTAGGED_BYTES;
  const request = brokerHeartbeatApi.read(reader, version);
  const r = new WireReader(reader.buffer, tagsAt, reader.position);
  let logEnds: LogEndReport[] = [];
  for (let left = r.taggedFieldCount(); left > 0; left--) {
    const tag = r.unsignedVarint();
    const end = r.taggedFieldEnd();
    if (tag === TAG) {
      const length = r.compactArrayCount(REPORT_BYTES_MIN, REPORT_HEAP_BYTES);
      logEnds = Array.from({ length }, () => readReport(r));
    } else if (tag === CONDITIONS_TAG) {
      logEnds = logEnds.map((report) => ({ condition: CONDITIONS[r.int8()], ...report }));
    } else r.position = end;
    r.checkTaggedFieldEnd(end);
  }
  return { logEnds, ...request };
}

function writeReport(w: WireWriter, report: LogEndReport): void {
  w.uuid(report.topicId);
  w.int32(report.partitionIndex);
  w.int32(report.leaderEpoch);
  w.int32(report.brokerId);
  w.int64(report.brokerEpoch);
  w.int64(report.endOffset);
  w.int32(report.lastEpoch);
  w.int64(report.logEndOffset);
  w.int64(report.highWatermark);
  w.compactArrayCount(report.recentEpochs.length);
  for (const { leaderEpoch, startOffset } of report.recentEpochs) {
    w.int32(leaderEpoch);
    w.int64(startOffset);
  }
}

function readReport(r: WireReader): LogEndReport {
  return {
    topicId: r.uuid(),
    partitionIndex: r.int32(),
    leaderEpoch: r.int32(),
    brokerId: r.int32(),
    brokerEpoch: r.int64(),
    endOffset: r.int64(),
    lastEpoch: r.int32(),
    logEndOffset: r.int64(),
    highWatermark: r.int64(),
    recentEpochs: Array.from({ length: r.compactArrayCount(EPOCH_BYTES, EPOCH_HEAP_BYTES) }, () => {
      return { leaderEpoch: r.int32(), startOffset: r.int64() };
    }),
  };
}
