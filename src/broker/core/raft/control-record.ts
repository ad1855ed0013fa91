/**
 * Encodes and decodes the control records of the metadata log and its snapshots (ControlRecordType). The key holds a
 * version and a type, and the value is one of Kafka's data messages. Transaction markers are not handled here.
 */
import {
  type KRaftVersionRecord,
  type LeaderChangeMessage,
  readKRaftVersionRecord,
  readLeaderChangeMessage,
  readSnapshotFooterRecord,
  readSnapshotHeaderRecord,
  readVotersRecord,
  type SnapshotFooterRecord,
  type SnapshotHeaderRecord,
  type VotersRecord,
  writeKRaftVersionRecord,
  writeLeaderChangeMessage,
  writeSnapshotFooterRecord,
  writeSnapshotHeaderRecord,
  writeVotersRecord,
} from '../../../protocol/generated/control-records.ts';
import {
  ControlRecordType,
  decodeControlRecordKey,
  encodeControlRecordKey,
} from '../../../protocol/records/control-record.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';

export type ControlRecord =
  | { readonly kind: 'LeaderChange'; readonly record: LeaderChangeMessage }
  | { readonly kind: 'SnapshotHeader'; readonly record: SnapshotHeaderRecord }
  | { readonly kind: 'SnapshotFooter'; readonly record: SnapshotFooterRecord }
  | { readonly kind: 'KRaftVersion'; readonly record: KRaftVersionRecord }
  | { readonly kind: 'KRaftVoters'; readonly record: VotersRecord };

export type OffsetControlRecord = { readonly offset: number; readonly control: ControlRecord };

const TYPE_BY_KIND = {
  LeaderChange: ControlRecordType.LEADER_CHANGE,
  SnapshotHeader: ControlRecordType.SNAPSHOT_HEADER,
  SnapshotFooter: ControlRecordType.SNAPSHOT_FOOTER,
  KRaftVersion: ControlRecordType.KRAFT_VERSION,
  KRaftVoters: ControlRecordType.KRAFT_VOTERS,
} as const;

export function encodeControlRecord(control: ControlRecord): { key: Buffer; value: Buffer } {
  const key = encodeControlRecordKey(TYPE_BY_KIND[control.kind]);
  const w = new WireWriter();
  switch (control.kind) {
    case 'LeaderChange':
      writeLeaderChangeMessage(w, control.record, 0);
      break;
    case 'SnapshotHeader':
      writeSnapshotHeaderRecord(w, control.record, 0);
      break;
    case 'SnapshotFooter':
      writeSnapshotFooterRecord(w, control.record, 0);
      break;
    case 'KRaftVersion':
      writeKRaftVersionRecord(w, control.record, 0);
      break;
    case 'KRaftVoters':
      writeVotersRecord(w, control.record, 0);
      break;
  }
  return { key, value: w.toBuffer() };
}

/** Decodes a control record. Returns null for an unknown type, which Kafka also skips. */
export function decodeControlRecord(key: Buffer, value: Buffer): ControlRecord | null {
  const r = new WireReader(value);
  // Peek at the version that starts the value, without consuming it: the generated readers read it again as a field.
  const version = value.length >= 2 ? value.readInt16BE(0) : 0;
  switch (decodeControlRecordKey(key)) {
    case TYPE_BY_KIND.LeaderChange:
      return { kind: 'LeaderChange', record: readLeaderChangeMessage(r, version) };
    case TYPE_BY_KIND.SnapshotHeader:
      return { kind: 'SnapshotHeader', record: readSnapshotHeaderRecord(r, version) };
    case TYPE_BY_KIND.SnapshotFooter:
      return { kind: 'SnapshotFooter', record: readSnapshotFooterRecord(r, version) };
    case TYPE_BY_KIND.KRaftVersion:
      return { kind: 'KRaftVersion', record: readKRaftVersionRecord(r, version) };
    case TYPE_BY_KIND.KRaftVoters:
      return { kind: 'KRaftVoters', record: readVotersRecord(r, version) };
    default:
      return null;
  }
}
