/** Formats indexes and producer snapshots for `kafka-dump-log`, and compares an index with its segment. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { partitionPoint } from '../../../base/collections/binary-search.ts';
import { LOG_SUFFIX } from '../../../broker/log/file-names.ts';
import { parseProducerSnapshot } from '../../../broker/log/producers/producer-snapshot.ts';
import { OFFSET_ENTRY_BYTES } from '../../../broker/log/segments/offset-index.ts';
import { TIME_ENTRY_BYTES } from '../../../broker/log/segments/time-index.ts';
import {
  ABORTED_ENTRY_BYTES,
  TransactionIndex,
} from '../../../broker/log/segments/transaction-index.ts';
import { readInt64 } from '../../../protocol/records/int64.ts';
import { lastOffset, maxTimestamp, NO_TIMESTAMP } from '../../../protocol/records/record-batch.ts';
import { segmentBatches } from './segment-batches.ts';
import { baseOffsetOf, optionalText } from './segment-lines.ts';

type IndexCheck = { readonly isSanityOnly: boolean; readonly isQuiet: boolean };
type BatchSummary = { readonly position: number; readonly last: number; readonly timeMs: number };

const SEQUENCE_COUNT = 2 ** 31;

export function* offsetIndexLines(
  path: string,
  { isSanityOnly, isQuiet }: IndexCheck,
  findings: string[],
): Generator<string> {
  const content = readFileSync(path);
  if (content.length < OFFSET_ENTRY_BYTES) return yield `${path} is empty.`;
  if (isSanityOnly) return yield sanityLine(path, content, OFFSET_ENTRY_BYTES);
  const lastByPosition = new Map(readBatches(path).map((it) => [it.position, it.last]));
  const mismatches: string[] = [];
  for (const { at, offset } of entriesOf(path, content, OFFSET_ENTRY_BYTES)) {
    const position = content.readInt32BE(at + 4);
    const last = lastByPosition.get(position);
    if (last === undefined) throw new Error(`no batch begins at position ${position}`);
    if (last !== offset) mismatches.push(`  Index offset: ${offset}, log offset: ${last}`);
    if (!isQuiet) yield `offset: ${offset} position: ${position}`;
  }
  report(findings, `Mismatches in :${resolve(path)}`, mismatches.reverse());
}

export function* timeIndexLines(
  path: string,
  { isSanityOnly, isQuiet }: IndexCheck,
  findings: string[],
): Generator<string> {
  const content = readFileSync(path);
  if (isSanityOnly) return yield sanityLine(path, content, TIME_ENTRY_BYTES);
  const batches = readBatches(path);
  const [mismatches, unordered, missing]: [string[], string[], string[]] = [[], [], []];
  let previousMs = NO_TIMESTAMP;
  for (const { at, offset } of entriesOf(path, content, TIME_ENTRY_BYTES)) {
    const timeMs = readInt64(content, at);
    const batch = batches[partitionPoint(0, batches.length, (it) => batches[it]!.last < offset)];
    const entry = `  Index timestamp: ${timeMs}`;
    if (batch?.last === offset) {
      if (batch.timeMs !== timeMs) mismatches.push(`${entry}, log timestamp: ${batch.timeMs}`);
      if (previousMs >= timeMs)
        unordered.push(`${entry}, Previously indexed timestamp: ${previousMs}`);
    } else missing.push(`Indexed offset: ${offset}, found log offset: ${batch?.last ?? -1}`);
    if (!isQuiet) yield `timestamp: ${timeMs} offset: ${offset}`;
    previousMs = timeMs;
  }
  report(findings, `Found timestamp mismatch in :${resolve(path)}`, mismatches);
  report(findings, `Found out of order timestamp in :${resolve(path)}`, unordered);
  report(findings, `The following indexed offsets are not found in :${resolve(path)}`, missing);
}

export function* abortedLines(path: string): Generator<string> {
  const content = readFileSync(path);
  const wholeBytes = content.length - (content.length % ABORTED_ENTRY_BYTES);
  const index = new TransactionIndex(content.subarray(0, wholeBytes));
  for (let at = 0; at < index.count; at++) {
    const it = index.entryAt(at);
    yield `version: 0 producerId: ${it.producerId} firstOffset: ${it.firstOffset} ` +
      `lastOffset: ${it.lastOffset} lastStableOffset: ${it.lastStableOffset}`;
  }
}

export function* producerLines(path: string, findings: string[]): Generator<string> {
  const producers = parseProducerSnapshot(readFileSync(path));
  if (producers === null) findings.push(`Snapshot is corrupt: ${path}`);
  for (const it of producers ?? []) {
    const firstOffset = it.currentTxnFirstOffset < 0 ? null : it.currentTxnFirstOffset;
    const firstSequence = (it.lastSequence - it.lastOffsetDelta + SEQUENCE_COUNT) % SEQUENCE_COUNT;
    const batch = it.isEmpty
      ? ''
      : ` firstSequence: ${firstSequence} lastSequence: ${it.lastSequence} lastOffset: ${it.lastDataOffset} ` +
        `offsetDelta: ${it.lastOffsetDelta} timestamp: ${it.lastTimestamp}`;
    yield `producerId: ${it.producerId} producerEpoch: ${it.producerEpoch} coordinatorEpoch: ${it.coordinatorEpoch} ` +
      `currentTxnFirstOffset: ${optionalText(firstOffset)} lastTimestamp: ${it.lastTimestamp}${batch}`;
  }
}

/** Yields the position and offset of each entry, up to the zeros that Kafka preallocates. */
function* entriesOf(
  path: string,
  content: Buffer,
  entryBytes: number,
): Generator<{ at: number; offset: number }> {
  const baseOffset = baseOffsetOf(path);
  for (let at = 0; at + entryBytes <= content.length; at += entryBytes) {
    const relativeOffset = relativeOffsetAt(content, at, entryBytes);
    if (relativeOffset === 0 && at > 0) return;
    yield { at, offset: baseOffset + relativeOffset };
  }
}

function relativeOffsetAt(content: Buffer, at: number, entryBytes: number): number {
  return content.readInt32BE(entryBytes === TIME_ENTRY_BYTES ? at + 8 : at);
}

/** Applies the checks by which Kafka decides at startup whether to rebuild an index. */
function sanityLine(path: string, content: Buffer, entryBytes: number): string {
  const last = content.length - entryBytes;
  if (content.length % entryBytes !== 0)
    throw new Error(`the index is corrupt: its size is not a multiple of ${entryBytes}`);
  if (last >= 0 && relativeOffsetAt(content, last, entryBytes) < 0)
    throw new Error('the index is corrupt: its last offset is less than the base offset');
  if (
    last > 0 &&
    entryBytes === TIME_ENTRY_BYTES &&
    readInt64(content, last) < readInt64(content, 0)
  )
    throw new Error('the index is corrupt: its last timestamp is less than its first');
  return `${path} passed sanity check.`;
}

function readBatches(indexPath: string): BatchSummary[] {
  const batches: BatchSummary[] = [];
  for (const piece of segmentBatches(indexPath.replace(/\.\w+$/, LOG_SUFFIX))) {
    if ('reason' in piece) break;
    const { position, bytes } = piece;
    batches.push({ position, last: lastOffset(bytes, 0), timeMs: maxTimestamp(bytes, 0) });
  }
  return batches;
}

function report(findings: string[], heading: string, lines: readonly string[]): void {
  if (lines.length > 0) findings.push([heading, ...lines].join('\n'));
}
