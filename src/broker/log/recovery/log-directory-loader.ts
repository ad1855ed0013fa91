/**
 * Loads all partitions of one log directory at startup. The clean-shutdown marker is removed before any file is
 * changed, so that a crash from then on counts as an unclean shutdown.
 */
import { CLUSTER_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { hasChecksum, parseOffsets, parsePartitionMetadata, readOffsets } from '../checkpoints.ts';
import type { Disk } from '../disk.ts';
import {
  CLEAN_SHUTDOWN_FILE,
  CLEANER_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  isLiveLogName,
  LOG_START_OFFSET_FILE,
  PARTITION_METADATA_FILE,
  parseLogDirectoryName,
  RECOVERY_POINT_FILE,
  TOPIC_ID_FILE,
} from '../file-names.ts';
import { brokenLinkError } from '../foreign-entries.ts';
import { Log } from '../log.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogDirectory } from '../log-directory.ts';
import { OldFormatError } from '../scan/legacy-message-format.ts';
import type { HoleFacts } from '../scan/recovery-table.ts';
import { parseSetAsideFile } from '../set-aside-file.ts';
import type { LogParts } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';
import { type LoadRequest, loadLog, readTopicId } from './log-loader.ts';
import { markLostStarts } from './lost-segments.ts';
import { ParallelRecovery } from './parallel-recovery.ts';
import { readTopicIds } from './topic-id-checkpoint.ts';

export type LoadedDirectory = {
  readonly logs: Log[];
  /** Future logs: incomplete copies of logs that were being moved to this directory. */
  readonly futures: Log[];
  readonly checkpoints: Checkpoints;
  readonly isClean: boolean;
};

/** The checkpointed offsets of a log directory, by `topic-partition`. */
type Checkpoints = {
  readonly recoveryPoints: Map<string, number>;
  readonly logStartOffsets: Map<string, number>;
  readonly highWatermarks: Map<string, number>;
  readonly cleanedOffsets: Map<string, number>;
};

export function loadDirectory(
  store: LogStore,
  logDirectory: LogDirectory,
  configOf: (topic: string) => LogConfig,
  wallMs: number,
): LoadedDirectory {
  const root = logDirectory.path;
  const isClean = takeMarker(store, root);
  const checkpoints = readCheckpoints(store, root, isClean);
  const writer = findWriter(store.disk, root);
  const logs: Log[] = [];
  const futures: Log[] = [];
  const found = findLogs(store, logDirectory, checkpoints);
  const help = new ParallelRecovery(store, () => {
    return found.map(({ directory, key }) => {
      return { directory, recoveryPoint: checkpoints.recoveryPoints.get(key) ?? 0 };
    });
  });
  try {
    for (const one of found) {
      const { directory, key, topic } = one;
      const config = configOf(topic);
      const parts = loadUnlessOld(store, logDirectory, one.name, {
        directory,
        config,
        isClean,
        recoveryPoint: checkpoints.recoveryPoints.get(key) ?? 0,
        logStartOffset: checkpoints.logStartOffsets.get(key) ?? 0,
        cleanedEndOffset: checkpoints.cleanedOffsets.get(key) ?? -1,
        highWatermark: checkpoints.highWatermarks.get(key) ?? 0,
        kind: topic === CLUSTER_METADATA_TOPIC_NAME ? 'metadata' : 'partition',
        writer,
        wallMs,
        checked: isClean ? null : help.take(directory),
      });
      if (parts === null) continue;
      const log = newLog(store, logDirectory, one, config, parts, checkpoints, isClean);
      if (one.isFuture) futures.push(log);
      else logs.push(log);
    }
  } finally {
    help.close();
  }
  const keys = new Set([...logs, ...futures].map((log) => `${log.topic}-${log.partition}`));
  for (const offsets of Object.values(checkpoints)) {
    for (const key of offsets.keys()) if (!keys.has(key)) store.markStale(key);
  }
  if (!isClean) restoreTopicIds(store, root, logs);
  markLostStarts(store.disk, root, logs, isClean);
  return { logs, futures, checkpoints, isClean };
}

/** Rewrites each `partition.metadata` that a user has removed, or a power loss before its first fsync. */
export function restoreTopicIds(
  { disk, logger }: LogStore,
  root: string,
  logs: readonly Log[],
): void {
  const unidentified = logs.filter((log) => log.isUnidentified);
  if (unidentified.length === 0) return;
  const topicIds = readTopicIds(disk, root);
  for (const log of unidentified) {
    const topicId = topicIds.get(`${log.topic}-${log.partition}`);
    if (topicId === undefined) continue;
    logger.warn(
      `${log.directory} has records but no topic id; restoring ${topicId} from the checkpoint.`,
    );
    log.setTopicId(topicId);
  }
}

/** Apache Kafka writes no checksums and no `topic-id-checkpoint`. It creates an empty file for the recovery points at startup. */
function findWriter(disk: Disk, root: string): HoleFacts['writer'] {
  const isForeign = [RECOVERY_POINT_FILE, HIGH_WATERMARK_FILE].some((name) => {
    const content = disk.readFile(`${root}/${name}`);
    if (content === null || hasChecksum(content)) return false;
    if (content.length === 0) return !disk.exists(`${root}/${TOPIC_ID_FILE}`);
    return (parseOffsets(content)?.length ?? 0) > 0;
  });
  return isForeign ? 'foreign' : 'own';
}

/** Removes the clean-shutdown marker durably and returns whether it existed. */
function takeMarker({ disk }: LogStore, root: string): boolean {
  const marker = `${root}/${CLEAN_SHUTDOWN_FILE}`;
  if (!disk.exists(marker)) return false;
  disk.remove(marker);
  disk.flushDirectorySync(root);
  return true;
}

function readCheckpoints(store: LogStore, root: string, isClean: boolean): Checkpoints {
  const { disk, logger } = store;
  const recoveryPoints = readOffsets(disk, `${root}/${RECOVERY_POINT_FILE}`, logger);
  return {
    recoveryPoints,
    logStartOffsets: readLogStartOffsets(store, root, recoveryPoints, isClean),
    highWatermarks: readOffsets(disk, `${root}/${HIGH_WATERMARK_FILE}`, logger),
    cleanedOffsets: readOffsets(disk, `${root}/${CLEANER_OFFSET_FILE}`, logger),
  };
}

/**
 * A wrong log start offset deletes records, and a checkpoint of Apache Kafka has no checksum. The file is written together
 * with the recovery points, and after a clean shutdown no log starts beyond its recovery point.
 */
function readLogStartOffsets(
  { disk, logger }: LogStore,
  root: string,
  recoveryPoints: ReadonlyMap<string, number>,
  isClean: boolean,
): Map<string, number> {
  const path = `${root}/${LOG_START_OFFSET_FILE}`;
  const consequence = 'Records that DeleteRecords has removed may be readable again.';
  const offsets = readOffsets(disk, path, logger, (isMalformed) => {
    if (isMalformed || recoveryPoints.size > 0)
      logger.warn(`The log start offsets in ${path} are lost. ${consequence}`);
  });
  for (const [key, offset] of isClean ? offsets : []) {
    if (offset <= (recoveryPoints.get(key) ?? Infinity)) continue;
    offsets.delete(key);
    logger.warn(
      `${path} starts ${key} at ${offset}, beyond its end; ignoring that. ${consequence}`,
    );
  }
  return offsets;
}

type FoundLog = {
  /** Name of the partition directory. */
  readonly name: string;
  readonly directory: string;
  readonly topic: string;
  readonly partition: number;
  /** The `topic-partition` key in the checkpoints, which is the same for a log and its future log. */
  readonly key: string;
  readonly isFuture: boolean;
};

/** Lists the logs to load. Schedules the `-delete` directories that `deleted-logs.ts` has left, and skips `-stray` ones. */
function findLogs(
  store: LogStore,
  logDirectory: LogDirectory,
  checkpoints: Checkpoints,
): FoundLog[] {
  const found: FoundLog[] = [];
  for (const entry of store.disk.list(logDirectory.path)) {
    const setAside = parseSetAsideFile(logDirectory, entry);
    if (setAside !== null) store.foundSetAside.push(setAside);
    const { name, isDirectory, linksToDirectory } = entry;
    if (entry.isBrokenLink && isLiveLogName(name))
      checkBrokenLink(store, logDirectory, name, checkpoints);
    const parsed = isDirectory || linksToDirectory ? parseLogDirectoryName(name) : null;
    if (parsed === null) continue;
    const directory = `${logDirectory.path}/${name}`;
    const { kind, topic, partition } = parsed;
    if (kind === 'delete') {
      if (linksToDirectory) store.foundDeletedLinks.push({ path: directory, logDirectory });
      store.deleteLater(logDirectory, directory, true, store.options.fileDeleteDelayMs);
    } else if (kind === 'stray') {
      warnOfStray(store, directory, `${logDirectory.path}/${topic}-${partition}`);
    } else {
      const key = `${topic}-${partition}`;
      found.push({ name, directory, topic, partition, key, isFuture: kind === 'future' });
    }
  }
  return found;
}

/**
 * Throws if a broken link stands for a checkpointed partition, whose offsets the next checkpoint would drop. Any other link
 * may be a user's, and `describeForeignEntry` keeps a new log from taking its name.
 */
function checkBrokenLink(
  { logger }: LogStore,
  logDirectory: LogDirectory,
  name: string,
  checkpoints: Checkpoints,
): void {
  const { topic, partition } = parseLogDirectoryName(name)!;
  const [path, key] = [`${logDirectory.path}/${name}`, `${topic}-${partition}`];
  if (Object.values(checkpoints).some((it) => it.has(key))) throw brokenLinkError(path);
  logger.warn(`Ignoring ${path}: it is a broken symbolic link.`);
}

/** A stray directory with the current topic id may hold records that the partition lacks. */
function warnOfStray(store: LogStore, directory: string, current: string): void {
  const [strayId, currentId] = [directory, current].map((it) => {
    const path = `${it}/${PARTITION_METADATA_FILE}`;
    return store.disk.exists(path) ? parsePartitionMetadata(store.disk.readFile(path)!) : null;
  });
  const advice =
    strayId !== null && strayId === currentId
      ? ` It belongs to the same topic as ${current}: see "Stray directories" in docs/operating/backup.md.`
      : '';
  store.logger.warn(`${directory} is not loaded: it is marked as stray.${advice}`);
}

function newLog(
  store: LogStore,
  logDirectory: LogDirectory,
  { directory, key, topic, partition }: FoundLog,
  config: LogConfig,
  parts: LogParts,
  { cleanedOffsets, highWatermarks, logStartOffsets, recoveryPoints }: Checkpoints,
  isClean: boolean,
): Log {
  const identity = { topic, partition, topicId: readTopicId(store, directory), config };
  const log = new Log(store, logDirectory, directory, identity, parts);
  if (log.recoveryPoint < (recoveryPoints.get(key) ?? 0)) store.checkpointsAreAhead = true;
  const cleanedEndOffset = cleanedOffsets.get(key) ?? -1;
  if (cleanedEndOffset <= log.logEndOffset) log.onCleaned(cleanedEndOffset);
  else store.checkpointsAreAhead = true;
  // Consumers, retention and the cleaner stop at the high watermark, and must not pass an unresolved gap.
  const completeEndOffset = log.gapStartOffset < 0 ? Infinity : log.gapStartOffset;
  log.updateHighWatermark(
    Math.min(highWatermarks.get(key) ?? log.logStartOffset, completeEndOffset),
  );
  // After a crash, the checkpointed high watermark can be older than the last compaction.
  log.raiseSwapHighWatermark(isClean ? log.highWatermark : log.logEndOffset);
  // After an unclean shutdown, the log may have a truncation that was never fsynced. Mark the log as truncated, so that
  // the next clean shutdown fsyncs it.
  if (!isClean) log.markDirty('truncation');
  // After a clean shutdown, the files of a non-empty log are already on disk and need no further fsync.
  if (isClean && log.logEndOffset > 0) log.markFlushed('epochs', 'directory', 'identity');
  // The topic id is fsynced before a log start offset is checkpointed.
  if (logStartOffsets.has(key)) log.markFlushed('identity');
  log.onStartCheckpointed(logStartOffsets.get(key) ?? 0);
  if (log.epochs.isDirtyBefore(log.logEndOffset)) log.saveEpochs();
  return log;
}

/**
 * Loads a log. Returns null for a user's folder, and for a log in an old message format; that partition is left untouched
 * and offline, and the others still load.
 */
function loadUnlessOld(
  store: LogStore,
  logDirectory: LogDirectory,
  name: string,
  request: LoadRequest,
): LogParts | null {
  try {
    return loadLog(store, request);
  } catch (error) {
    if (!(error instanceof OldFormatError)) throw error;
    store.unloadable.set(name, logDirectory);
    store.logger.error(
      `${request.directory} is not loaded: ${error.message}. Its partition returns ` +
        'KAFKA_STORAGE_ERROR; serve it with Apache Kafka, or delete the topic.',
    );
    return null;
  }
}
