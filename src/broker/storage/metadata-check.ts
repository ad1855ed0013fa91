/**
 * Checks the directory of the metadata log before it is loaded, because log recovery would take any damage for a torn
 * write. The metadata consists of the newest sound snapshot and the run of batches that continues it. Damage elsewhere
 * costs nothing. If that run ends before the log was flushed, the node has lost records that the quorum may rely on.
 *
 * The check changes nothing. `metadata-repair.ts` acts on its result.
 */
import { orElse } from '../../base/or-else.ts';
import { METADATA_TOPIC_ID } from '../../base/uuid.ts';
import { lastOffset } from '../../protocol/records/record-batch.ts';
import { compareEpochOffset } from '../core/raft/log-position.ts';
import type { EpochEndOffset } from '../core/raft/raft-message.ts';
import {
  type EpochEntry,
  formatEpochs,
  formatPartitionMetadata,
  parseEpochs,
  parsePartitionMetadata,
} from '../log/checkpoints.ts';
import type { Disk } from '../log/disk.ts';
import {
  CLEAN_SHUTDOWN_FILE,
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  offsetOfName,
  PARTITION_METADATA_FILE,
} from '../log/file-names.ts';
import { LeaderEpochs } from '../log/leader-epochs.ts';
import { OFFSET_ENTRY_BYTES, OffsetIndex } from '../log/segments/offset-index.ts';
import { OffsetIndexCheck } from '../log/soundness/index-checks.ts';
import { readFlushedEnd } from './flushed-offset.ts';
import { MetadataScan, type Run, type SegmentFile } from './metadata-scan.ts';
import { MetadataSupport } from './metadata-support.ts';
import { QUORUM_STATE_FILE, readQuorumState } from './quorum-state.ts';
import { isSoundSnapshot, parseSnapshotFileName, snapshotFileName } from './snapshot-file.ts';
import { BOOTSTRAP_CHECKPOINT_FILE, METADATA_PARTITION_DIRECTORY } from './storage-format.ts';

export type FileProblem = { readonly path: string; readonly problem: string };

/** A file that the log determines. Without `content`, loading the log writes it again. */
export type DerivedFile = FileProblem & { readonly content: Buffer | null };

export type MetadataCheck = {
  readonly directory: string;
  readonly segments: readonly SegmentFile[];
  readonly damagedSnapshots: readonly FileProblem[];
  /** The damage in the segments. It is empty if there is none, or if log recovery will truncate a torn write. */
  readonly damagedSegments: readonly FileProblem[];
  readonly derivedFiles: readonly DerivedFile[];
  /** Why the node cannot know its epoch and its vote, or null. */
  readonly lostVotes: FileProblem | null;
  /** The end offset of the newest sound snapshot, or 0. */
  readonly snapshotEndOffset: number;
  /** The batches that continue that snapshot, or null. */
  readonly kept: Run | null;
  /** Whether the log before the snapshot is damaged. */
  readonly dropsStart: boolean;
  /** Where the sound metadata ends. */
  readonly end: EpochEndOffset;
  /** A position that the log had reached if it now ends earlier, and otherwise null. */
  readonly lostEnd: EpochEndOffset | null;
  /** Whether this release can read the sound metadata. The bootstrap records do not count. */
  readonly support: MetadataSupport;
};

type Snapshots = {
  readonly newest: EpochEndOffset;
  readonly newestContent: Buffer | null;
  readonly endOffsets: number[];
  readonly damaged: (FileProblem & EpochEndOffset)[];
};

type Scanned = {
  readonly runs: readonly Run[];
  readonly wrongIndexes: DerivedFile[];
  readonly support: MetadataSupport;
};

const START: EpochEndOffset = { endOffset: 0, epoch: 0 };

/**
 * Returns null if the log directory has no metadata log. Unless `isThorough` is set, the check skips older snapshots,
 * and after a clean shutdown also the log before the newest one. Throws on an I/O error.
 */
export function checkMetadata(
  disk: Disk,
  logDir: string,
  isThorough: boolean,
): MetadataCheck | null {
  const directory = `${logDir}/${METADATA_PARTITION_DIRECTORY}`;
  if (!disk.exists(directory)) return null;
  const isClean = disk.exists(`${logDir}/${CLEAN_SHUTDOWN_FILE}`);
  const files = disk.list(directory).sort((a, b) => (a.name < b.name ? -1 : 1));
  const names = files.map(({ name }) => name);
  const snapshots = checkSnapshots(disk, directory, names, isThorough);
  const segments = files
    .filter(({ name }) => name.endsWith(LOG_SUFFIX) && offsetOfName(name) >= 0)
    .map(({ name, sizeBytes }) => {
      return { path: `${directory}/${name}`, baseOffset: offsetOfName(name), sizeBytes };
    });
  const flushedEnd = readFlushedEnd(disk, directory) ?? START;
  const scan = (skipsStart: boolean): Scanned =>
    scanLog(disk, segments, snapshots, flushedEnd, isClean, skipsStart);
  const quick = isClean && !isThorough ? scan(true) : null;
  const { runs, wrongIndexes, support } =
    quick !== null && isFlawless(quick, snapshots.newest.endOffset) ? quick : scan(false);
  const verdict = judgeLog(directory, runs, snapshots, flushedEnd, isClean);
  const { kept, end, damagedSegments } = verdict;
  const isEpochFileCurrent = isClean && damagedSegments.length === 0 && kept !== null;
  return {
    directory,
    segments,
    // Nothing replaces the voters in the bootstrap snapshot of an empty log, so loading it must fail.
    damagedSnapshots: snapshots.damaged.filter((it) => it.endOffset > 0 || end.endOffset > 0),
    derivedFiles: [
      ...(damagedSegments.length === 0 ? wrongIndexes : []),
      ...(isEpochFileCurrent ? checkEpochs(disk, directory, kept, snapshots.newest.endOffset) : []),
      ...checkTopicId(disk, directory),
    ],
    lostVotes: checkVotes(disk, directory, end),
    snapshotEndOffset: snapshots.newest.endOffset,
    support,
    ...verdict,
  };
}

function checkSnapshots(
  disk: Disk,
  directory: string,
  names: readonly string[],
  isThorough: boolean,
): Snapshots {
  let newest: EpochEndOffset | null = null;
  let newestContent: Buffer | null = null;
  const endOffsets: number[] = [];
  const damaged: Snapshots['damaged'] = [];
  for (const name of names.toReversed()) {
    const id = parseSnapshotFileName(name);
    if (id === null) continue;
    const position = { endOffset: id.endOffset, epoch: id.quorumEpoch };
    const path = `${directory}/${name}`;
    const isChecked: boolean = newest === null || isThorough;
    const content: Buffer | null = isChecked ? disk.readFile(path) : null;
    if (isChecked && !isSoundSnapshot(content)) {
      const problem = `the snapshot of the metadata before offset ${id.endOffset} is incomplete or has a wrong CRC`;
      damaged.push({ path, problem, ...position });
    } else {
      newest ??= position;
      newestContent ??= content;
    }
    if (newest !== null) endOffsets.push(id.endOffset);
  }
  return { newest: newest ?? START, newestContent, endOffsets, damaged };
}

/** With `skipsStart`, the scan begins at the last index entry before the snapshot's end offset. */
function scanLog(
  disk: Disk,
  segments: readonly SegmentFile[],
  { newest: { endOffset }, newestContent, endOffsets }: Snapshots,
  flushedEnd: EpochEndOffset,
  hasIndexes: boolean,
  skipsStart: boolean,
): Scanned {
  const scan = new MetadataScan(disk, endOffset, endOffsets);
  const wrongIndexes: DerivedFile[] = [];
  const support = new MetadataSupport();
  if (endOffset > 0) support.addAll(newestContent!);
  const first = skipsStart ? segments.findLastIndex((it) => it.baseOffset <= endOffset) : 0;
  for (const file of segments.slice(Math.max(0, first))) {
    const path = file.path.slice(0, -LOG_SUFFIX.length) + INDEX_SUFFIX;
    const content = (hasIndexes ? disk.readFile(path) : null) ?? Buffer.alloc(0);
    let wholeBytes = content.length - (content.length % OFFSET_ENTRY_BYTES);
    // Apache Kafka can leave the active segment's index preallocated, even at a graceful shutdown.
    if (file === segments.at(-1))
      while (
        wholeBytes > 0 &&
        content.readInt32BE(wholeBytes - 8) === 0 &&
        content.readInt32BE(wholeBytes - 4) === 0
      )
        wholeBytes -= OFFSET_ENTRY_BYTES;
    const whole = new OffsetIndex(file.baseOffset, content.subarray(0, wholeBytes));
    const entry = skipsStart ? whole.floorEntry(endOffset - 1) : -1;
    const rest = content.subarray(Math.max(0, entry) * OFFSET_ENTRY_BYTES, wholeBytes);
    const index = new OffsetIndex(file.baseOffset, rest);
    const check = new OffsetIndexCheck(index);
    const startBytes = entry < 0 ? 0 : Math.max(0, whole.positionAt(entry));
    scan.add(file, startBytes, (buffer, at, positionBytes) => {
      check.see(lastOffset(buffer, at), positionBytes);
      if (lastOffset(buffer, at) >= endOffset) support.add(buffer, at);
    });
    const problem = check.findFault(index.count);
    if (problem !== null) wrongIndexes.push({ path, problem, content: null });
  }
  scan.confirmEnd(flushedEnd);
  return { runs: scan.runs, wrongIndexes, support };
}

function isFlawless({ runs: [run], wrongIndexes }: Scanned, snapshotEndOffset: number): boolean {
  return run?.fault === null && run.startOffset <= snapshotEndOffset && wrongIndexes.length === 0;
}

function judgeLog(
  directory: string,
  runs: readonly Run[],
  { newest, damaged }: Snapshots,
  flushedEnd: EpochEndOffset,
  isClean: boolean,
): Pick<MetadataCheck, 'kept' | 'dropsStart' | 'end' | 'lostEnd' | 'damagedSegments'> {
  const { endOffset } = newest;
  let kept: Run | null = null;
  for (const run of runs) {
    const reaches = run.end.endOffset >= (kept?.end.endOffset ?? endOffset);
    if (run.startOffset <= endOffset && reaches) kept = run;
  }
  const end = kept !== null && kept.end.endOffset > endOffset ? kept.end : newest;
  const [first] = runs;
  const lacksStart = first !== undefined && first.startOffset > endOffset;
  // A fault just before the snapshot's end may hide later batches, unless the last fsync says that there are none.
  const isEndKnown = kept === null && compareEpochOffset(flushedEnd, newest) >= 0;
  const lastFault = (kept ?? runs.findLast((it) => it.startOffset <= endOffset))?.fault ?? null;
  const hasLostEnd = lastFault !== null && !isEndKnown && (isClean || !lastFault.mayBeTorn);
  const next = { epoch: end.epoch, endOffset: end.endOffset + 1 };
  const [reached] = [flushedEnd, ...damaged, hasLostEnd || lacksStart ? next : START].sort((a, b) =>
    compareEpochOffset(b, a),
  );
  const lostEnd = compareEpochOffset(end, reached!) < 0 ? reached! : null;
  const startFault = first !== kept ? (first?.fault ?? null) : null;
  const isStartTorn =
    !isClean && startFault?.mayBeTorn === true && first!.end.endOffset >= flushedEnd.endOffset;
  const dropsStart = startFault !== null && !(isStartTorn && end === newest);
  const damagedSegments: FileProblem[] = [];
  if (dropsStart || lostEnd !== null) damagedSegments.push(...runs.flatMap((it) => it.fault ?? []));
  if (lacksStart) {
    const problem = `no sound snapshot or segment has offsets ${endOffset} to ${first.startOffset - 1}`;
    damagedSegments.push({ path: directory, problem });
  } else if (lostEnd !== null && damagedSegments.length === 0) {
    const problem = `the log ends at offset ${end.endOffset}, but had reached ${lostEnd.endOffset}`;
    damagedSegments.push({ path: runs.at(-1)?.end.file.path ?? directory, problem });
  }
  return { kept, dropsStart, end, lostEnd, damagedSegments };
}

/** The file may begin at any offset up to the snapshot's end, because the log start offset is not stored. */
function checkEpochs(
  disk: Disk,
  directory: string,
  { epochs, startOffset, end }: Run,
  snapshotEndOffset: number,
): DerivedFile[] {
  const path = `${directory}/${LEADER_EPOCH_FILE}`;
  const entries = parseEpochs(disk.readFile(path) ?? Buffer.alloc(0)) ?? [];
  const fileStartOffset = entries[0]?.startOffset ?? end.endOffset;
  const textOf = (list: readonly EpochEntry[]): string => {
    const cache = new LeaderEpochs(list);
    cache.truncateFromStart(Math.max(startOffset, fileStartOffset));
    cache.truncateFromEnd(end.endOffset);
    return String(formatEpochs(cache.list()));
  };
  if (fileStartOffset <= snapshotEndOffset && textOf(entries) === textOf(epochs)) return [];
  if (epochs.length === 0) return [];
  return [{ path, problem: 'its epochs do not match the log', content: formatEpochs(epochs) }];
}

/** With another topic id, the log would become stray. */
function checkTopicId(disk: Disk, directory: string): DerivedFile[] {
  const path = `${directory}/${PARTITION_METADATA_FILE}`;
  const topicId = parsePartitionMetadata(disk.readFile(path) ?? Buffer.alloc(0));
  if (topicId === null || topicId === METADATA_TOPIC_ID) return [];
  const content = formatPartitionMetadata(METADATA_TOPIC_ID);
  return [{ path, problem: `it has the topic id ${topicId}`, content }];
}

function checkVotes(disk: Disk, directory: string, end: EpochEndOffset): FileProblem | null {
  const state = readQuorumState(disk, directory);
  const path = `${directory}/${QUORUM_STATE_FILE}`;
  if (state === 'damaged') return { path, problem: 'it is malformed or has a wrong checksum' };
  return state === 'missing' && end.endOffset > 0
    ? { path, problem: 'it is missing or empty' }
    : null;
}

/**
 * Returns a sentence about metadata in `logDir` that this release does not support, or null. The bootstrap records count
 * while the log has no feature levels. A node that is no controller never reads `bootstrap.checkpoint`. `problemOf`
 * decides what counts as unsupported.
 */
export function findUnsupported(
  disk: Disk,
  logDir: string,
  check: MetadataCheck | null,
  isController: boolean,
  problemOf: (support: MetadataSupport) => string | null = ({ problem }) => problem,
): string | null {
  const directory = `${logDir}/${METADATA_PARTITION_DIRECTORY}`;
  const ofLog = check === null ? null : problemOf(check.support);
  if (ofLog !== null) return `${directory} has ${ofLog}`;
  if (check?.support.hasLevels === true) return null;
  const paths = [`${directory}/${snapshotFileName(0, 0)}`];
  if (isController) paths.push(`${logDir}/${BOOTSTRAP_CHECKPOINT_FILE}`);
  for (const path of paths) {
    const content = disk.exists(path) ? disk.readFile(path) : null;
    const support = new MetadataSupport().addAll(content ?? Buffer.alloc(0));
    const problem = problemOf(support);
    if (problem !== null) return `${path} has ${problem}`;
    if (support.hasLevels) break;
  }
  return null;
}

export function problemsOf(check: MetadataCheck): FileProblem[] {
  const { damagedSnapshots, damagedSegments, derivedFiles, lostVotes } = check;
  return [
    ...damagedSnapshots,
    ...damagedSegments,
    ...derivedFiles,
    ...(lostVotes ? [lostVotes] : []),
  ].map(({ path, problem }) => ({ path, problem }));
}

/** Returns the brokers that a node's metadata log registers, or none if the log is unreadable. */
export function registeredBrokerIds(disk: Disk, directory: string): number[] {
  // The caller reports an unreadable directory when it opens that node.
  return orElse(() => [...(checkMetadata(disk, directory, false)?.support.brokerIds ?? [])], []);
}
