/**
 * Defines which states are allowed after a crash, given the log's guarantees up to that point.
 *
 * A history is the sequence of all batches that a log has held. A truncation starts a new history. Until the truncation
 * is flushed, a crash may restore the old history, but never a mixture of both. Retention and DeleteRecords only move
 * the start offset. A power loss may remove unflushed batches before others, but the log must then report the gap.
 */
import { decodeBatches } from '../../../../src/protocol/records/decode-batch.ts';
import type { FoundBatch, RecoveredLog } from './recovered-log.ts';

export type History = readonly FoundBatch[];

export type Expectation = {
  /** The topic id in the metadata, or null if the topic does not exist. */
  readonly topicId: string | null;
  /** The possible histories, newest first. */
  readonly histories: readonly History[];
  /** Minimum log end offset after a power loss. */
  readonly flushedEndOffset: number;
  /** Minimum log end offset after a process crash. */
  readonly writtenEndOffset: number;
  /** Records below this offset are durably deleted. */
  readonly startOffsetMin: number;
  readonly startOffsetMax: number;
  /** Records below this offset may have been compacted, so only the latest record of each key is required. */
  readonly compactedEndOffset: number;
  /** The log's content after a completed compaction, or null. Records that it removed must not reappear. */
  readonly compacted: History | null;
  /** An unclean election's truncation into cleaned segments: what the cleaner removed for the cut records stays removed. */
  readonly cleanedCut: { readonly offset: number; readonly history: History } | null;
  /** Ids of the topics whose directories are durably deleted. */
  readonly goneTopicIds: readonly string[];
};

/** Returns how the recovered log violates the expectation, or null if it does not. */
export function violation(
  found: RecoveredLog,
  expected: Expectation,
  kind: 'power' | 'process',
): string | null {
  const { startOffset, endOffset } = found;
  const promised = kind === 'power' ? expected.flushedEndOffset : expected.writtenEndOffset;
  // The cleaner may have removed the last batches before such a cut. `compactedMismatch` checks each of their records.
  const mayEndEarly = promised <= (expected.cleanedCut?.offset ?? 0);
  if (endOffset < promised && !mayEndEarly)
    return `it ends at ${endOffset}, ${promised} was promised`;
  const [gap] = found.gaps;
  if (gap !== undefined && gap.startOffset < promised) {
    return `it reports a gap at ${gap.startOffset}, ${promised} was promised`;
  }
  if (startOffset < expected.startOffsetMin) {
    return `it starts at ${startOffset}, up to ${expected.startOffsetMin} all was deleted`;
  }
  if (startOffset > expected.startOffsetMax) {
    return `it starts at ${startOffset}, nothing past ${expected.startOffsetMax} was deleted`;
  }
  const reasons: string[] = [];
  for (const whole of expected.histories) {
    const history = withoutGaps(whole, found);
    const reason =
      expected.compactedEndOffset > 0
        ? compactedMismatch(found, history, expected, promised)
        : mismatch(found, history, expected);
    if (reason === null) return null;
    reasons.push(reason);
  }
  return reasons.join('; ');
}

export function withoutGaps(history: History, { gaps }: RecoveredLog): History {
  return history.filter(({ firstOffset }) => {
    return !gaps.some((gap) => gap.startOffset <= firstOffset && firstOffset < gap.endOffset);
  });
}

function mismatch(found: RecoveredLog, history: History, expected: Expectation): string | null {
  const { startOffset, endOffset } = found;
  const batches = found.batches.filter((batch) => batch.lastOffset >= startOffset);
  const wanted = history.filter(
    (batch) => batch.lastOffset >= startOffset && batch.firstOffset < endOffset,
  );
  const end = Math.max(history.at(-1)?.lastOffset ?? -1, expected.startOffsetMax - 1) + 1;
  if (endOffset > end) return `it ends at ${endOffset}, the history at ${end}`;
  const length = Math.max(batches.length, wanted.length);
  for (let i = 0; i < length; i++) {
    const [a, b] = [batches[i]?.identity, wanted[i]?.identity];
    if (a !== b) return `batch ${a ?? 'missing'}, expected ${b ?? 'nothing'}`;
  }
  return null;
}

type ModelRecord = {
  readonly offset: number;
  readonly key: string;
  readonly text: string;
  readonly outcome: 'committed' | 'aborted' | 'open';
};

function compactedMismatch(
  found: RecoveredLog,
  history: History,
  expected: Expectation,
  promised: number,
): string | null {
  const { startOffset, endOffset } = found;
  const historyEnd = (history.at(-1)?.lastOffset ?? -1) + 1;
  if (endOffset > Math.max(historyEnd, expected.startOffsetMax)) {
    return `it ends at ${endOffset}, the history at ${historyEnd}`;
  }
  // Only markers that have survived decide a transaction's outcome.
  const surviving = history.filter(
    ({ firstOffset }) => firstOffset < Math.max(endOffset, promised),
  );
  const records = recordsOf(surviving).filter(({ offset }) => offset >= startOffset);
  const there = new Set<string>();
  const known = new Set(records.map(({ text }) => text));
  for (const { text, offset } of recordsOf(found.batches)) {
    if (offset < startOffset) continue;
    if (!known.has(text)) return `record ${text} was never there`;
    there.add(text);
  }
  const beforeCut = recordsOf(expected.cleanedCut?.history ?? []);
  const removable = new Set([
    ...removableOf(records, expected),
    ...removableOf(beforeCut, expected),
  ]);
  for (const { text } of records) {
    if (!removable.has(text) && !there.has(text)) return `record ${text} is missing`;
  }
  return expected.compacted === null ? null : cameBack(there, expected.compacted, expected);
}

/** Returns the records that the cleaner may have removed. */
function removableOf(records: readonly ModelRecord[], expected: Expectation): string[] {
  const newest = new Map<string, number>();
  for (const { key, offset, outcome } of records) {
    if (outcome === 'committed' && offset < expected.compactedEndOffset) newest.set(key, offset);
  }
  const isNeeded = ({ key, offset, outcome }: ModelRecord): boolean =>
    offset >= expected.compactedEndOffset ||
    outcome === 'open' ||
    (outcome === 'committed' && newest.get(key) === offset);
  return records.filter((record) => !isNeeded(record)).map(({ text }) => text);
}

function cameBack(
  there: ReadonlySet<string>,
  compacted: History,
  { compactedEndOffset }: Expectation,
): string | null {
  const kept = new Set(recordsOf(compacted).map(({ text }) => text));
  // After a power loss, the log can end below the range of an earlier compaction.
  const endOffset = Math.min(compactedEndOffset, (compacted.at(-1)?.lastOffset ?? -1) + 1);
  for (const text of there) {
    if (Number.parseInt(text, 10) >= endOffset || kept.has(text)) continue;
    return `record ${text} is back after its compaction`;
  }
  return null;
}

type Decoded = {
  readonly producerId: number;
  readonly isTransactional: boolean;
  /** Whether the marker is an abort, or null if the batch is not a marker. */
  readonly isAbort: boolean | null;
  readonly records: readonly Omit<ModelRecord, 'outcome'>[];
};

const decodedCache = new Map<string, Decoded>();

function decodedOf({ identity, bytes }: FoundBatch): Decoded {
  const cached = decodedCache.get(identity);
  if (cached !== undefined) return cached;
  const batch = decodeBatches(bytes)[0]!;
  const { producerId, isTransactional, isControlBatch } = batch;
  const isAbort = isControlBatch ? batch.records[0]?.key?.readInt16BE(2) === 0 : null;
  const records = batch.records.map(({ offset, key, value }) => {
    return { offset, key: String(key), text: `${offset} ${key}=${value}` };
  });
  const decoded = { producerId, isTransactional, isAbort, records };
  decodedCache.set(identity, decoded);
  return decoded;
}

function recordsOf(history: History): ModelRecord[] {
  const records: ModelRecord[] = [];
  const open = new Map<number, number[]>();
  for (const found of history) {
    const { producerId, isTransactional, isAbort, records: added } = decodedOf(found);
    const list = open.get(producerId) ?? [];
    if (isAbort !== null) {
      const outcome = isAbort ? 'aborted' : 'committed';
      for (const i of list) records[i] = { ...records[i]!, outcome };
      open.delete(producerId);
      continue;
    }
    for (const record of added) {
      if (isTransactional) list.push(records.length);
      records.push({ ...record, outcome: isTransactional ? 'open' : 'committed' });
    }
    if (isTransactional) open.set(producerId, list);
  }
  return records;
}
