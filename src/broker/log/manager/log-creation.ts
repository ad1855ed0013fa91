/**
 * Creates an empty log. `ensureDirectory` creates its directory and `partition.metadata` lazily, before anything is
 * written there. The first write creates the segment file, because most of thousands of partitions stay empty and each
 * file slows topic creation, startup and shutdown.
 */
import { LeaderEpochs } from '../leader-epochs.ts';
import { Log } from '../log.ts';
import type { LogDirectory } from '../log-directory.ts';
import { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import { ProducerState } from '../producers/producer-state.ts';
import { Segment } from '../segments/segment.ts';
import { Segments } from '../segments/segments.ts';
import type { LogIdentity } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';
import { MissingRanges } from '../state/missing-ranges.ts';

export function makeEmptyLog(
  store: LogStore,
  logDirectory: LogDirectory,
  directory: string,
  identity: LogIdentity,
  startOffset: number,
  wallMs: number = store.wallMs,
): Log {
  const { disk } = store;
  const segments = new Segments();
  const segment = new Segment(disk, store.files, directory, startOffset, 0, wallMs);
  segment.startEmpty();
  segments.add(segment);
  const producers = new ProducerState(store.options.producerIdExpirationMs);
  if (startOffset > 0) producers.reset(startOffset);
  const log = new Log(store, logDirectory, directory, identity, {
    segments,
    epochs: new LeaderEpochs([]),
    producers,
    snapshots: new ProducerSnapshots(disk, directory, []),
    missing: new MissingRanges(disk, directory, segments),
    logStartOffset: startOffset,
    recoveryPoint: startOffset,
    logEndOffset: startOffset,
  });
  store.uncreatedLogs.add(log);
  if (startOffset === 0) return log;
  log.ensureDirectory();
  // Create the segment file now, because its name is the only reliable record of a non-zero start offset.
  store.attempt(logDirectory, `creating ${segment.file.path}`, () => {
    store.files.use(segment.file);
  });
  return log;
}

/** Returns the directory with the fewest logs among those that take new ones. */
export function emptiestDirectory(
  directories: readonly LogDirectory[],
  counts: ReadonlyMap<LogDirectory, number>,
): LogDirectory {
  let best: LogDirectory | null = null;
  for (const directory of directories) {
    const { error, isCordoned, isForTopics } = directory;
    if (error !== null || isCordoned || !isForTopics) continue;
    const isBetter = best === null || (counts.get(directory) ?? 0) < (counts.get(best) ?? 0);
    if (isBetter) best = directory;
  }
  return best ?? directories.find((directory) => directory.isForTopics)!;
}
