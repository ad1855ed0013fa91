/** Deletes a log, truncates it fully, or begins a truncation, after each step of the cleaner. */
import { expect, it } from 'vitest';
import { defaultCleanerOptions } from '../../../src/broker/log/cleaner/log-cleaner.ts';
import { offsetName } from '../../../src/broker/log/file-names.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import type { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { newManager, openLog, settle, smallConfig, WALL_MS } from './store.ts';

const NOW_MS = defaultCleanerOptions.backoffMs;
const config = smallConfig({ cleanupCompact: true, minCleanableDirtyRatio: 0 });

/**
 * Runs `action` after `step` steps of cleaning several segment groups. Returns false if the cleaner had already
 * finished.
 */
function interrupt(step: number, action: (manager: LogManager, log: Log) => void): boolean {
  const disk = new MemoryDisk();
  const { manager, logger } = newManager(disk, { cleaner: defaultCleanerOptions }, config);
  const log = openLog(manager, config);
  for (let i = 0; i < 12; i++) {
    const builder = new RecordBatchBuilder({});
    builder.append(WALL_MS, Buffer.from(`key ${i}`), Buffer.alloc(1500));
    log.appendAsLeader(builder.build(), 0, WALL_MS);
    settle(disk, manager);
  }
  log.updateHighWatermark(log.logEndOffset);
  log.requestFlush();
  settle(disk, manager);
  const tick = (): void => {
    manager.advance(NOW_MS, WALL_MS);
    manager.onCompletions(disk.takeCompletions());
  };
  for (let i = 0; i < step; i++) tick();
  if (step > 0 && !log.isBeingRewritten) return false;
  action(manager, log);
  for (let i = 0; i < 100; i++) tick();
  expect(manager.directories.map(({ error }) => error)).toEqual([null]);
  expect(logger.lines.filter((line) => line.startsWith('error'))).toEqual([]);
  if (log.isDeleted) return true;
  const names = disk.list(log.directory).map(({ name }) => name);
  const logs = names.filter((name) => /\.log(\.cleaned|\.swap)?$/.test(name));
  const { all } = log.segments;
  expect(logs).toEqual(all.map(({ baseOffset }) => `${offsetName(baseOffset)}.log`));
  expect(all.map(({ file }) => disk.readFile(file.path)?.length)).toEqual(
    all.map((it) => it.sizeBytes),
  );
  if (log.logStartOffset > 0) expect(logs).toEqual(['00000000000000000100.log']);
  return true;
}

it.each<[string, (manager: LogManager, log: Log) => void]>([
  ['deleted', (manager, log) => manager.deleteLog(log)],
  ['emptied', (_manager, log) => log.truncateFullyAndStartAt(100, WALL_MS)],
  ['prepared for a truncation', (_manager, log) => log.endSwap()],
])('a log can be %s at any step of a compaction round', (_name, action) => {
  let step = 0;
  while (interrupt(step, action)) step++;
  expect(step).toBeGreaterThan(20);
});
