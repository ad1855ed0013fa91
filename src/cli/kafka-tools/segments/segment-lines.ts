/** Formats the batches and records of a segment or a metadata snapshot for `kafka-dump-log`. */
import { statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { crc32c } from '../../../base/crc32c.ts';
import { decodeControlRecord } from '../../../broker/core/raft/control-record.ts';
import { LOG_SUFFIX } from '../../../broker/log/file-names.ts';
import { compressionNames } from '../../../protocol/compression/compression.ts';
import {
  ControlRecordType,
  decodeControlRecordKey,
} from '../../../protocol/records/control-record.ts';
import { type DecodedRecord, decodeBatch } from '../../../protocol/records/decode-batch.ts';
import * as header from '../../../protocol/records/record-batch.ts';
import { segmentBatches } from './segment-batches.ts';

export type Decode = (bytes: Buffer) => string;

export type SegmentFormat = {
  readonly hasRecords: boolean;
  readonly hasMetadata: boolean;
  /** Null if keys and values are not printed. */
  readonly decoders: { readonly key: Decode; readonly value: Decode } | null;
  readonly bytesMax: number;
};

export function* segmentLines(
  path: string,
  format: SegmentFormat,
  findings: string[],
): Generator<string> {
  const name = basename(path);
  yield heading(name);
  let previous = -1;
  let hasGap = false;
  for (const piece of segmentBatches(path)) {
    const { position } = piece;
    if ('reason' in piece) {
      if (!piece.isTruncated) throw new Error(`at position ${position}, ${piece.reason}`);
      if (format.bytesMax === Infinity)
        yield `Found ${statSync(path).size - position} invalid bytes at the end of ${name}`;
      return;
    }
    const { bytes } = piece;
    if (position + bytes.length > format.bytesMax) return;
    yield batchLine(bytes, position);
    if (!format.hasRecords) continue;
    for (const record of decodeBatch(bytes).records) {
      if (record.offset !== previous + 1) {
        if (!hasGap) findings.push(`Non-consecutive offsets in ${resolve(path)}`);
        hasGap = true;
        findings.push(`  ${previous} is followed by ${record.offset}`);
      }
      previous = record.offset;
      yield recordLine(bytes, record, format);
    }
  }
}

/** Returns the base offset in the name of a segment or one of its indexes. */
export function baseOffsetOf(path: string): number {
  const [digits] = /^\d+(?=\.)/.exec(basename(path)) ?? [];
  if (digits === undefined) throw new Error('the name does not begin with the base offset');
  return Number(digits);
}

/** Formats a number as Java's `OptionalLong`. */
export function optionalText(value: number | null): string {
  return value === null ? 'OptionalLong.empty' : `OptionalLong[${value}]`;
}

function heading(name: string): string {
  if (name.endsWith(LOG_SUFFIX)) return `Log starting offset: ${baseOffsetOf(name)}`;
  if (name === 'bootstrap.checkpoint') return 'KRaft bootstrap snapshot';
  const [, offset, epoch] = /^(\d+)-(\d+)\./.exec(name) ?? [];
  if (offset === undefined) throw new Error('the name lacks the offset and epoch of a snapshot');
  return `Snapshot end offset: ${Number(offset)}, epoch: ${Number(epoch)}`;
}

/** Reads only the header, so that a batch with damaged records is printed too. */
function batchLine(bytes: Buffer, position: number): string {
  const magic = header.magic(bytes, 0);
  if (magic !== header.MAGIC_V2)
    throw new Error(`the batch at position ${position} has the unsupported magic ${magic}`);
  const crc = header.crc(bytes, 0);
  const horizonMs = header.hasDeleteHorizon(bytes, 0) ? header.baseTimestamp(bytes, 0) : null;
  return (
    `baseOffset: ${header.baseOffset(bytes, 0)} lastOffset: ${header.lastOffset(bytes, 0)} ` +
    `count: ${header.recordCount(bytes, 0)} baseSequence: ${header.baseSequence(bytes, 0)} ` +
    `lastSequence: ${header.lastSequence(bytes, 0)} producerId: ${header.producerId(bytes, 0)} ` +
    `producerEpoch: ${header.producerEpoch(bytes, 0)} partitionLeaderEpoch: ${header.partitionLeaderEpoch(bytes, 0)} ` +
    `isTransactional: ${header.isTransactional(bytes, 0)} isControl: ${header.isControlBatch(bytes, 0)} ` +
    `deleteHorizonMs: ${optionalText(horizonMs)} position: ${position} ` +
    `${timeLabel(bytes)}: ${header.maxTimestamp(bytes, 0)} size: ${bytes.length} magic: ${magic} ` +
    `compresscodec: ${compressionNames[header.compressionType(bytes, 0)]} crc: ${crc} ` +
    `isvalid: ${crc === crc32c(bytes, header.CRC_START, bytes.length)}`
  );
}

function timeLabel(batch: Buffer): string {
  const isOfProducer = header.timestampType(batch, 0) === header.TimestampType.CREATE_TIME;
  return isOfProducer ? 'CreateTime' : 'LogAppendTime';
}

function recordLine(
  batch: Buffer,
  record: DecodedRecord,
  { hasMetadata, decoders }: SegmentFormat,
): string {
  const { key, value } = record;
  const isControl = header.isControlBatch(batch, 0);
  let text = hasMetadata ? metadataText(batch, record) : '';
  if (isControl && hasMetadata) text += ` ${controlText(record)}`;
  if (!isControl && decoders !== null) {
    if (key !== null) text += ` key: ${decoders.key(key)}`;
    if (value !== null) text += ` payload: ${decoders.value(value)}`;
  }
  return text === '' ? '' : `|${text}`;
}

function metadataText(batch: Buffer, record: DecodedRecord): string {
  const { offset, timestamp, key, value, headers } = record;
  const first = header.baseSequence(batch, 0);
  const sequence =
    first === header.NO_SEQUENCE
      ? first
      : header.incrementSequence(first, offset - header.baseOffset(batch, 0));
  return (
    ` offset: ${offset} ${timeLabel(batch)}: ${timestamp} keySize: ${key?.length ?? -1} valueSize: ${value?.length ?? -1} ` +
    `sequence: ${sequence} headerKeys: [${headers.map((it) => it.key).join()}]`
  );
}

function controlText({ key, value }: DecodedRecord): string {
  const type = decodeControlRecordKey(key);
  if (type === ControlRecordType.ABORT || type === ControlRecordType.COMMIT) {
    const marker = type === ControlRecordType.ABORT ? 'ABORT' : 'COMMIT';
    return `endTxnMarker: ${marker} coordinatorEpoch: ${value!.readInt32BE(2)}`;
  }
  const control = decodeControlRecord(key!, value!);
  if (control === null) return `controlType: UNKNOWN(${type})`;
  const { kind, record } = control;
  if (kind !== 'LeaderChange') return `${kind} ${JSON.stringify(record)}`;
  // Version 0 has no directory ids.
  const json = JSON.stringify(record, (name, field: unknown) =>
    name === 'voterDirectoryId' && record.version === 0 ? undefined : field,
  );
  return `LeaderChange: ${json}`;
}
