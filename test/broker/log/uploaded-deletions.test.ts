import { expect, it, vi } from 'vitest';
import { deleteSegment } from '../../../src/broker/log/writing/log-deletion.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, newManager, openLog, settle, smallConfig, WALL_MS } from './store.ts';

it("a tiered segment's files are removed only after their renames are durable", () => {
  const disk = new MemoryDisk();
  const { manager } = newManager(disk);
  const log = openLog(manager, smallConfig({ remoteStorageEnable: true }));
  log.appendAsLeader(batchOf(['a']), 0, WALL_MS);
  log.roll(WALL_MS);
  settle(disk, manager);
  deleteSegment(log, log.segments.first, 0);
  const flush = vi.spyOn(disk, 'requestFlushDirectory');
  const remove = vi.spyOn(disk, 'requestRemove');
  manager.advance(0, WALL_MS);
  expect(flush).toHaveBeenCalledWith(log.directory, expect.anything());
  expect(remove).not.toHaveBeenCalled();
  settle(disk, manager);
  manager.advance(0, WALL_MS);
  expect(remove).toHaveBeenCalled();
});
