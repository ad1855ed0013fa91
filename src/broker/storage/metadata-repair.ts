/**
 * Reduces the directory of the metadata log to what `metadata-check.ts` has found to be sound. Nothing is deleted: a file
 * that the log loses, whole or in part, stays with the suffix `.damaged`, which Apache Kafka ignores.
 *
 * Invariant: before records leave the log, `flushed-offset` says durably how far it had reached. A crash at any step
 * therefore leaves a directory that the next check judges alike.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import { formatEpochs } from '../log/checkpoints.ts';
import type { Disk } from '../log/disk.ts';
import {
  DAMAGED_SUFFIX,
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  offsetName,
  TIME_INDEX_SUFFIX,
} from '../log/file-names.ts';
import { writeFlushedEnd } from './flushed-offset.ts';
import { type MetadataCheck, problemsOf } from './metadata-check.ts';
import type { Run, SegmentFile } from './metadata-scan.ts';
import { amendQuorumState, readQuorumState } from './quorum-state.ts';
import { StorageError } from './storage-format.ts';

/**
 * Repairs the metadata at startup. Throws a `StorageError`, and changes
 * nothing, if records are lost and the node `isAlone`, so that no quorum can supply them.
 */
export function recoverMetadata(
  disk: Disk,
  logDir: string,
  check: MetadataCheck,
  isAlone: boolean,
  logger: BrokerLogger,
): void {
  const sentences = problemsOf(check).map(({ path, problem }) => `${path} is damaged: ${problem}.`);
  if (sentences.length === 0) return;
  const lost = `The metadata from offset ${check.end.endOffset} on`;
  if (check.lostEnd === null) {
    logger.warn(`${sentences.join(' ')} The node repairs this without losing metadata.`);
  } else if (isAlone) {
    throw new StorageError(
      `${sentences.join(' ')} ${lost} is lost, and this node has no other controller to fetch it from. ` +
        `Restore a backup, or run \`odradek verify --repair ${logDir}\` to see how to continue without it.`,
    );
  } else {
    logger.error(`${sentences.join(' ')} ${lost} will be fetched from the quorum again.`);
  }
  repairMetadata(disk, check);
}

export function repairMetadata(disk: Disk, check: MetadataCheck): void {
  const { directory, lostEnd, damagedSegments, damagedSnapshots, derivedFiles } = check;
  if (lostEnd !== null) {
    writeFlushedEnd(disk, directory, lostEnd, true);
    disk.flushDirectorySync(directory);
  }
  if (damagedSegments.length > 0) cutLog(disk, check);
  for (const { path } of damagedSnapshots) setAside(disk, directory, path);
  for (const { path, content } of derivedFiles) {
    if (content === null) disk.remove(path);
    else disk.writeFileAtomic(path, content, true);
  }
}

/**
 * Gives up the lost records of a repaired log, on an operator's word. A voter with peers still catches up before it counts.
 * If it has already waited for them, it can be elected with the log that it has, by a unanimous vote.
 */
export function acceptMetadataLoss(disk: Disk, { directory, end }: MetadataCheck): void {
  const state = readQuorumState(disk, directory);
  if (typeof state !== 'string') {
    const lost = state.lost === undefined ? 'records' : 'votes';
    amendQuorumState(disk, directory, { joinState: 'catchingUp', lost });
  }
  writeFlushedEnd(disk, directory, end, true);
}

function cutLog(disk: Disk, check: MetadataCheck): void {
  const { directory, segments, kept, dropsStart, snapshotEndOffset } = check;
  const start = dropsStart ? kept?.wanted : { file: segments[0]!, positionBytes: 0 };
  if (kept === null || start == null) {
    for (const { path } of segments.toReversed()) setAside(disk, directory, path);
    return;
  }
  const { end } = kept;
  const [first, last] = [segments.indexOf(start.file), segments.indexOf(end.file)];
  for (const { path } of segments.slice(last + 1).reverse()) setAside(disk, directory, path);
  const isSplit = start.positionBytes > 0;
  const isOneFile = isSplit && first === last;
  if (!isOneFile) truncate(disk, end.file, end.positionBytes);
  if (isSplit) {
    const endBytes = isOneFile ? end.positionBytes : start.file.sizeBytes;
    const content = disk.readFile(start.file.path)!.subarray(start.positionBytes, endBytes);
    writeDurably(disk, `${directory}/${offsetName(snapshotEndOffset)}${LOG_SUFFIX}`, content);
  }
  saveEpochs(disk, directory, kept);
  for (const { path } of segments.slice(0, isSplit ? first + 1 : first))
    setAside(disk, directory, path);
}

/** Also removes the indexes, which may describe bytes that were cut off before the check. */
function truncate(disk: Disk, file: SegmentFile, sizeBytes: number): void {
  const { path } = file;
  if (sizeBytes < file.sizeBytes) writeDurably(disk, path + DAMAGED_SUFFIX, disk.readFile(path)!);
  for (const suffix of [INDEX_SUFFIX, TIME_INDEX_SUFFIX]) {
    const index = path.slice(0, -LOG_SUFFIX.length) + suffix;
    if (disk.exists(index)) disk.remove(index);
  }
  disk.flushDirectorySync(path.slice(0, path.lastIndexOf('/')));
  const handle = disk.open(path, false);
  disk.truncate(handle, sizeBytes);
  disk.flushSync(handle);
  disk.close(handle);
}

function saveEpochs(disk: Disk, directory: string, { epochs }: Run): void {
  disk.writeFileAtomic(`${directory}/${LEADER_EPOCH_FILE}`, formatEpochs(epochs), true);
}

/** Unlike `writeFileAtomic`, these calls let a recording redact the secrets in the batches. */
function writeDurably(disk: Disk, path: string, content: Buffer): void {
  const temporary = `${path}.tmp`;
  const handle = disk.open(temporary, true);
  disk.truncate(handle, 0);
  disk.writeSync(handle, 0, content);
  disk.flushSync(handle);
  disk.close(handle);
  disk.rename(temporary, path);
  disk.flushDirectorySync(path.slice(0, path.lastIndexOf('/')));
}

function setAside(disk: Disk, directory: string, path: string): void {
  disk.rename(path, path + DAMAGED_SUFFIX);
  disk.flushDirectorySync(directory);
}
