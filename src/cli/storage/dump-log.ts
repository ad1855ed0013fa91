/**
 * `odradek dump-log`: prints the files of an Odradek or Apache Kafka data directory without a broker. Segments are read
 * one batch at a time. Corrupt data is reported as `damaged` and sets the exit code to 1.
 */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { crc32c } from '../../base/crc32c.ts';
import { storedText } from '../../base/text/decode-text.ts';
import { UserError } from '../../base/user-error.ts';
import { parseEpochs, parseLines, parseOffsets } from '../../broker/log/checkpoints.ts';
import {
  CATCH_UP_FILE,
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  OFFSET_GAP_FILE,
  offsetOfName,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TOPIC_ID_FILE,
  TXN_INDEX_SUFFIX,
} from '../../broker/log/file-names.ts';
import { parseProducerSnapshot } from '../../broker/log/producers/producer-snapshot.ts';
import { OFFSET_ENTRY_BYTES } from '../../broker/log/segments/offset-index.ts';
import { TIME_ENTRY_BYTES } from '../../broker/log/segments/time-index.ts';
import {
  ABORTED_ENTRY_BYTES,
  TransactionIndex,
} from '../../broker/log/segments/transaction-index.ts';
import { isIgnoredLink } from '../../broker/runtime/disk/broken-links.ts';
import { SHORT_LOG_FILE } from '../../broker/storage/short-logs.ts';
import { compressionNames } from '../../protocol/compression/compression.ts';
import {
  type DecodedBatch,
  type DecodedRecord,
  decodeBatch,
} from '../../protocol/records/decode-batch.ts';
import { readInt64 } from '../../protocol/records/int64.ts';
import { CRC_START } from '../../protocol/records/record-batch.ts';
import { segmentBatches } from '../kafka-tools/segments/segment-batches.ts';
import { printLine, printNote } from '../output.ts';
import { Progress } from '../progress.ts';
import {
  type DecodedPayload,
  type Decoder,
  decodeControl,
  decodePayload,
  decoderOfDirectory,
  readableText,
} from './dump-decoders.ts';
import { nestedNodeDirectories } from './node-directories.ts';

export type DumpOptions = {
  readonly records?: boolean | undefined;
  readonly decoder: Decoder | 'auto';
  readonly json?: boolean | undefined;
};

/** One line of output: `kind` and fields. */
type Entry = { readonly kind: string; readonly [field: string]: unknown };
type Emit = (entry: Entry) => void;

export function dumpLogs(paths: readonly string[], options: DumpOptions): void {
  const progress = new Progress(process.stdout.isTTY === true);
  for (const path of paths.flatMap(expandPath)) {
    progress.update(() => path);
    if (!options.json) printLine(`${path}`);
    const emit: Emit = (entry) => {
      if (entry.kind === 'damaged') process.exitCode = 1;
      if (options.json) printLine(jsonText({ file: path, ...entry }));
      else printLine(entryText(entry));
    };
    try {
      dumpFile(path, options, emit);
    } catch (error) {
      if (error instanceof UserError) throw error;
      emit({ kind: 'damaged', reason: (error as Error).message });
    }
  }
  progress.clear();
}

const KNOWN_FILE =
  /(\.log|\.index|\.timeindex|\.txnindex|\.snapshot|\.checkpoint|-checkpoint|partition\.metadata|quorum-state|meta\.properties)$/;
/** Odradek's checkpoints that have Kafka's header, but other entries than offsets. */
const OWN_CHECKPOINTS: readonly string[] = [CATCH_UP_FILE, OFFSET_GAP_FILE, SHORT_LOG_FILE];

/** Expands a directory to the files that `dump-log` can read in it, or in its nodes. Returns any other path unchanged. */
function expandPath(path: string): string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
  } catch (error) {
    throw new UserError(`cannot read ${path}: ${(error as Error).message}`);
  }
  const nodes = nestedNodeDirectories(path).filter((node) => existsSync(node));
  if (nodes.length > 0) return nodes.flatMap(expandPath);
  const names = readdirSync(path).filter(
    (name) => KNOWN_FILE.test(name) && !isIgnoredLink(join(path, name)),
  );
  if (names.length === 0) printNote(`warning: ${path} has no file that dump-log can read`);
  return names.sort().map((name) => join(path, name));
}

function dumpFile(path: string, options: DumpOptions, emit: Emit): void {
  const name = basename(path);
  if (name.endsWith(LOG_SUFFIX)) dumpSegment(path, decoderFor(path, options), options, emit);
  else if (name.endsWith(TIME_INDEX_SUFFIX)) dumpTimeIndex(path, emit);
  else if (name.endsWith(TXN_INDEX_SUFFIX)) dumpTransactionIndex(path, emit);
  else if (name.endsWith(INDEX_SUFFIX)) dumpOffsetIndex(path, emit);
  else if (name.endsWith(SNAPSHOT_SUFFIX)) dumpProducers(path, emit);
  // A metadata snapshot consists of record batches, like a segment.
  else if (/^[0-9]{20}-[0-9]{10}\.checkpoint$|^bootstrap\.checkpoint$/.test(name)) {
    const decoder = options.decoder === 'auto' ? 'metadata' : options.decoder;
    dumpSegment(path, decoder, options, emit);
  } else if (name === LEADER_EPOCH_FILE) {
    for (const entry of readCheckpoint(path, parseEpochs)) emit({ kind: 'epoch', ...entry });
  } else if (OWN_CHECKPOINTS.includes(name)) {
    for (const text of readCheckpoint(path, parseLines)) emit({ kind: 'line', text });
  } else if (name.endsWith('-checkpoint') && name !== TOPIC_ID_FILE) {
    for (const entry of readCheckpoint(path, parseOffsets)) emit({ kind: 'offset', ...entry });
  } else if (KNOWN_FILE.test(name)) {
    for (const text of storedText(readFileSync(path)).trimEnd().split('\n'))
      emit({ kind: 'line', text });
  } else {
    throw new UserError(`${path}: unknown file type. Segments end in .log, indexes in .index`);
  }
}

/** Apache Kafka creates an empty file long before it writes the first entries. */
function readCheckpoint<T>(path: string, parse: (content: Buffer) => T[] | null): T[] {
  const content = readFileSync(path);
  return content.length === 0 ? [] : parsed(parse(content));
}

function parsed<T>(entries: T | null): T {
  if (entries === null) throw new Error('malformed');
  return entries;
}

function decoderFor(path: string, options: DumpOptions): Decoder {
  if (options.decoder !== 'auto') return options.decoder;
  return decoderOfDirectory(basename(dirname(resolve(path))));
}

function dumpSegment(path: string, decoder: Decoder, options: DumpOptions, emit: Emit): void {
  for (const piece of segmentBatches(path)) {
    if ('reason' in piece)
      emit({ kind: 'damaged', position: piece.position, reason: piece.reason });
    else dumpBatch(piece.bytes, piece.position, decoder, options, emit);
  }
}

function dumpBatch(
  bytes: Buffer,
  position: number,
  decoder: Decoder,
  options: DumpOptions,
  emit: Emit,
): void {
  const batch = decodeBatch(bytes);
  emit(batchEntry(batch, position));
  const crc = crc32c(bytes, CRC_START, bytes.length);
  if (crc !== batch.crc) {
    emit({
      kind: 'damaged',
      position,
      reason: `the stored checksum is ${batch.crc}, but the computed one is ${crc}`,
    });
  }
  if (options.records !== true) return;
  for (const record of batch.records) emit(recordEntry(batch, record, decoder));
}

function batchEntry(batch: DecodedBatch, position: number): Entry {
  return {
    kind: 'batch',
    baseOffset: batch.baseOffset,
    lastOffset: batch.lastOffset,
    count: batch.recordCount,
    position,
    sizeBytes: batch.sizeBytes,
    leaderEpoch: batch.partitionLeaderEpoch,
    maxTimestamp: batch.maxTimestamp,
    timestampType: batch.timestampType === 1 ? 'LogAppendTime' : 'CreateTime',
    compression: compressionNames[batch.compressionType] ?? batch.compressionType,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    baseSequence: batch.baseSequence,
    transactional: batch.isTransactional,
    control: batch.isControlBatch,
    deleteHorizonMs: batch.deleteHorizonMs,
  };
}

function recordEntry(batch: DecodedBatch, record: DecodedRecord, decoder: Decoder): Entry {
  const headers = record.headers.map(({ key, value }) => ({
    key,
    value: readableText(value),
  }));
  return {
    kind: 'record',
    offset: record.offset,
    timestamp: record.timestamp,
    ...payloadOf(batch, record, decoder),
    ...(headers.length === 0 ? {} : { headers }),
  };
}

function payloadOf(batch: DecodedBatch, record: DecodedRecord, decoder: Decoder): object {
  let payload: DecodedPayload | null;
  try {
    payload = batch.isControlBatch ? decodeControl(record) : decodePayload(decoder, record);
  } catch (error) {
    const { key, value } = record;
    return {
      undecodable: (error as Error).message,
      key: key?.toString('hex') ?? null,
      value: value?.toString('hex') ?? null,
    };
  }
  if (payload !== null) return payload;
  return { keySizeBytes: record.key?.length ?? -1, valueSizeBytes: record.value?.length ?? -1 };
}

/** Prints an offset index. An index that was not closed cleanly ends with preallocated zeros, which are skipped. */
function dumpOffsetIndex(path: string, emit: Emit): void {
  const content = readFileSync(path);
  const baseOffset = offsetOfName(basename(path));
  for (let at = 0; at + OFFSET_ENTRY_BYTES <= content.length; at += OFFSET_ENTRY_BYTES) {
    const relativeOffset = content.readInt32BE(at);
    if (relativeOffset === 0 && at > 0) return;
    const position = content.readInt32BE(at + 4);
    if (at === 0 && relativeOffset === 0 && position === 0) return;
    emit({ kind: 'index', offset: baseOffset + relativeOffset, position });
  }
}

function dumpTimeIndex(path: string, emit: Emit): void {
  const content = readFileSync(path);
  const baseOffset = offsetOfName(basename(path));
  for (let at = 0; at + TIME_ENTRY_BYTES <= content.length; at += TIME_ENTRY_BYTES) {
    const timestamp = readInt64(content, at);
    const relativeOffset = content.readInt32BE(at + 8);
    if (timestamp === 0 && relativeOffset === 0) return;
    emit({ kind: 'timeindex', timestamp, offset: baseOffset + relativeOffset });
  }
}

function dumpTransactionIndex(path: string, emit: Emit): void {
  const content = readFileSync(path);
  const whole = content.length - (content.length % ABORTED_ENTRY_BYTES);
  const index = new TransactionIndex(content.subarray(0, whole));
  for (let i = 0; i < index.count; i++) emit({ kind: 'aborted', ...index.entryAt(i) });
  if (whole < content.length)
    emit({ kind: 'damaged', position: whole, reason: 'incomplete entry' });
}

function dumpProducers(path: string, emit: Emit): void {
  for (const producer of parsed(parseProducerSnapshot(readFileSync(path)))) {
    emit({
      kind: 'producer',
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      coordinatorEpoch: producer.coordinatorEpoch,
      currentTxnFirstOffset: producer.currentTxnFirstOffset,
      lastTimestamp: producer.lastTimestamp,
      lastSequence: producer.lastSequence,
      lastOffset: producer.lastDataOffset,
    });
  }
}

/** Formats an entry as `kind key=value …`. Batch lines, the most common ones, omit fields that have default values. */
function entryText({ kind, ...fields }: Entry): string {
  if (kind === 'line') return `  ${fields['text']}`;
  const shown = Object.entries(fields).filter(
    ([key, value]) => kind !== 'batch' || isWorthPrinting(key, value),
  );
  const indent = kind === 'record' ? '    ' : '  ';
  return `${indent}${kind} ${shown.map(([key, value]) => `${key}=${valueText(value)}`).join(' ')}`;
}

/**
 * Returns whether a batch field is printed in text output. Fields with a default value (null, false, -1 or
 * `CreateTime`) are omitted, because most batches have no producer, transaction or delete horizon.
 */
function isWorthPrinting(key: string, value: unknown): boolean {
  if (value === null || value === false || value === -1) return false;
  return !(key === 'timestampType' && value === 'CreateTime');
}

function valueText(value: unknown): string {
  if (typeof value === 'string') return value;
  return jsonText(value);
}

/** Formats a value as JSON, with bytes in base64 as in Apache Kafka's tool. */
function jsonText(value: unknown): string {
  return JSON.stringify(value, (_, field: unknown) =>
    // `JSON.stringify` has already called `toJSON` on each Buffer.
    isPlainBuffer(field) ? Buffer.from(field.data).toString('base64') : field,
  );
}

function isPlainBuffer(field: unknown): field is { type: 'Buffer'; data: number[] } {
  return (
    typeof field === 'object' && field !== null && (field as { type?: unknown }).type === 'Buffer'
  );
}
