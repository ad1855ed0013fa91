/**
 * Replaces a log with its future log (Kafka's LogManager.replaceCurrentWithFutureLog). The old directory is renamed
 * first, durably. Two directories for one partition would be ambiguous at the next startup, whereas a lone future log
 * can be promoted.
 */
import type { Log } from '../log.ts';
import type { LogStore } from '../log-store.ts';

/**
 * Renames the current log's directory to `deletedDirectory` and gives the future log its place. Returns false if an I/O
 * error took one of the two log directories offline.
 */
export function replaceLog(
  store: LogStore,
  log: Log,
  future: Log,
  deletedDirectory: string,
): boolean {
  const { disk } = store;
  const isAside = store.attempt(log.logDirectory, `renaming ${log.directory}`, () => {
    log.closeIdleFiles();
    disk.rename(log.directory, deletedDirectory);
    disk.flushDirectorySync(log.logDirectory.path);
  });
  if (!isAside) return false;
  log.isDeleted = true;
  for (const segment of log.segments.all) store.files.retire(segment.file);
  store.coldReads.forget(log);
  const directory = `${future.logDirectory.path}/${log.topic}-${log.partition}`;
  const isInPlace = store.attempt(future.logDirectory, `renaming ${future.directory}`, () => {
    future.closeIdleFiles();
    disk.rename(future.directory, directory);
    future.onDirectoryRenamed(directory);
    disk.flushDirectorySync(future.logDirectory.path);
  });
  // If the rename failed, keep the old data so that an operator can recover it.
  if (!isInPlace) return false;
  store.deleteLater(log.logDirectory, deletedDirectory, true, log.config.fileDeleteDelayMs);
  return true;
}
