/**
 * The file format of metadata snapshots: `<end offset>-<quorum epoch>.checkpoint` next to the log's segments (KIP-630),
 * and `bootstrap.checkpoint`.
 *
 * A snapshot is a sequence of record batches with the snapshot's epoch and their own offsets from 0: a control batch
 * with the header (and the voters of a dynamic quorum), the image's records, and a control batch with the footer. A
 * file without a footer is incomplete and invalid. The end offset is exclusive, and the epoch in the name is that of
 * the last record before it.
 */

import { ProtocolError } from '../../protocol/protocol-error.ts';
import { batchSizeBytes } from '../../protocol/records/record-batch.ts';
import type { MetadataRecord } from '../core/metadata/metadata-record.ts';
import { encodeMetadataRecord } from '../core/metadata/record-codec.ts';
import { type ControlRecord, encodeControlRecord } from '../core/raft/control-record.ts';
import {
  hasVotersInLog,
  type Voter,
  votersFromRecord,
  votersRecord,
} from '../core/raft/voters/voter-set.ts';
import { findFrameFault } from '../log/scan/batch-frame.ts';
import {
  decodeMetadataBatch,
  encodeMetadataBatch,
  type MetadataBatchRecord,
} from './metadata-batch.ts';

/** The number of records in each batch of a snapshot, as in Kafka's RaftSnapshotWriter. */
const RECORDS_PER_BATCH = 1024;

export type SnapshotId = { readonly endOffset: number; readonly quorumEpoch: number };

export type SnapshotContent = SnapshotId & {
  readonly lastContainedLogTimestampMs: number;
  readonly kraftVersion: number;
  readonly voters: readonly Voter[];
  readonly records: Iterable<MetadataRecord>;
  /** The `metadata.version` that determines the record versions. */
  readonly metadataVersion: number;
  readonly wallMs: number;
};

export type DecodedSnapshot = {
  readonly lastContainedLogTimestampMs: number;
  /** The snapshot's `kraft.version`, or 0 if it has none. */
  readonly kraftVersion: number;
  readonly voters: readonly Voter[] | null;
  readonly records: MetadataRecord[];
};

export function snapshotFileName(endOffset: number, quorumEpoch: number): string {
  const offset = String(endOffset).padStart(20, '0');
  return `${offset}-${String(quorumEpoch).padStart(10, '0')}.checkpoint`;
}

/**
 * Parses a snapshot's file name. Returns null for other files, including Kafka's `.checkpoint.part` and
 * `.checkpoint.deleted`.
 */
export function parseSnapshotFileName(name: string): SnapshotId | null {
  const match = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name);
  return match === null ? null : { endOffset: Number(match[1]), quorumEpoch: Number(match[2]) };
}

export function encodeSnapshot(content: SnapshotContent): Buffer {
  return new SnapshotEncoder(content).encode(Number.POSITIVE_INFINITY);
}

/** Encodes a snapshot incrementally, because an image can be large and a tick must be short. */
export class SnapshotEncoder {
  isDone: boolean;
  private readonly content: SnapshotContent;
  private readonly records: Iterator<MetadataRecord>;
  private baseOffset: number;

  constructor(content: SnapshotContent) {
    this.isDone = false;
    this.content = content;
    this.records = content.records[Symbol.iterator]();
    this.baseOffset = 0;
  }

  /** Returns the next bytes of the file, with at most `batchesMax` data batches. */
  encode(batchesMax: number): Buffer {
    const batches: Buffer[] = [];
    if (this.baseOffset === 0) {
      batches.push(this.batch(true, headerRecords(this.content).map(encodeControlRecord)));
    }
    for (let count = 0; count < batchesMax && !this.isDone; count++) {
      const values = this.takeValues();
      if (values.length > 0) batches.push(this.batch(false, values));
      this.isDone = values.length < RECORDS_PER_BATCH;
    }
    if (this.isDone) {
      const footer = encodeControlRecord({ kind: 'SnapshotFooter', record: { version: 0 } });
      batches.push(this.batch(true, [footer]));
    }
    return Buffer.concat(batches);
  }

  private takeValues(): MetadataBatchRecord[] {
    const { metadataVersion } = this.content;
    const values: MetadataBatchRecord[] = [];
    while (values.length < RECORDS_PER_BATCH) {
      const next = this.records.next();
      if (next.done === true) break;
      values.push({ key: null, value: encodeMetadataRecord(next.value, metadataVersion) });
    }
    return values;
  }

  private batch(isControl: boolean, records: readonly MetadataBatchRecord[]): Buffer {
    const { quorumEpoch: leaderEpoch, wallMs } = this.content;
    const { baseOffset } = this;
    this.baseOffset += records.length;
    return encodeMetadataBatch({ baseOffset, leaderEpoch, isControl, wallMs }, records);
  }
}

function headerRecords(content: SnapshotContent): ControlRecord[] {
  const { kraftVersion, voters, lastContainedLogTimestampMs } = content;
  const records: ControlRecord[] = [
    {
      kind: 'SnapshotHeader',
      record: { version: 0, lastContainedLogTimestamp: lastContainedLogTimestampMs },
    },
  ];
  if (hasVotersInLog(kraftVersion)) {
    records.push(
      { kind: 'KRaftVersion', record: { version: 0, kRaftVersion: kraftVersion } },
      { kind: 'KRaftVoters', record: votersRecord(voters) },
    );
  }
  return records;
}

/** Encodes the file of Kafka's BootstrapDirectory: a snapshot of epoch 0 without voters or a timestamp. */
export function encodeBootstrapCheckpoint(
  records: readonly MetadataRecord[],
  wallMs: number,
): Buffer {
  return encodeSnapshot({
    endOffset: 0,
    quorumEpoch: 0,
    lastContainedLogTimestampMs: 0,
    kraftVersion: 0,
    voters: [],
    records,
    metadataVersion: 0,
    wallMs,
  });
}

/** Decodes a snapshot file. Returns null if it is incomplete or corrupt. */
export function decodeSnapshot(file: Buffer): DecodedSnapshot | null {
  try {
    return decodeBatches(file);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return null;
  }
}

/** Returns whether a snapshot file has only intact batches, and ends with its footer. It decodes no data batch. */
export function isSoundSnapshot(file: Buffer | null): boolean {
  if (file === null) return false;
  for (let at = 0; findFrameFault(file, at, file.length) === null; at += batchSizeBytes(file, at)) {
    if (at + batchSizeBytes(file, at) < file.length) continue;
    return decodeSnapshot(file.subarray(at)) !== null;
  }
  return false;
}

/** Returns the header's timestamp from the first bytes of a snapshot file, or null if there is no header. */
export function snapshotTimestampMs(start: Buffer): number | null {
  for (const { control } of decodeMetadataBatch(start, 0)?.controlRecords ?? []) {
    if (control.kind === 'SnapshotHeader') return control.record.lastContainedLogTimestamp;
  }
  return null;
}

function decodeBatches(file: Buffer): DecodedSnapshot | null {
  const records: MetadataRecord[] = [];
  let lastContainedLogTimestampMs = -1;
  let kraftVersion = 0;
  let voters: readonly Voter[] | null = null;
  let isComplete = false;
  let positionBytes = 0;
  while (positionBytes < file.length) {
    const batch = decodeMetadataBatch(file, positionBytes);
    if (batch === null) return null;
    positionBytes += batch.sizeBytes;
    for (const record of batch.records) records.push(record);
    for (const { control } of batch.controlRecords) {
      if (control.kind === 'SnapshotHeader') {
        lastContainedLogTimestampMs = control.record.lastContainedLogTimestamp;
      } else if (control.kind === 'KRaftVersion') {
        kraftVersion = control.record.kRaftVersion;
      } else if (control.kind === 'KRaftVoters') {
        voters = votersFromRecord(control.record);
      } else if (control.kind === 'SnapshotFooter') {
        isComplete = true;
      }
    }
  }
  return isComplete ? { lastContainedLogTimestampMs, kraftVersion, voters, records } : null;
}
