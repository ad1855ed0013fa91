/** A log with both `retention.ms` and `retention.bytes` loses only the segments that one of them covers. */
import { expect, it } from 'vitest';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, cleanUp, newManager, openLog, settle, smallConfig, WALL_MS } from './store.ts';

const SEGMENTS = 10;
const batchAt = (timestamp: number) => batchOf(['x'.repeat(1000)], {}, timestamp);

it.each([
  { tooOld: 3, excess: 0, deleted: 3 },
  { tooOld: 0, excess: 3, deleted: 3 },
  { tooOld: 3, excess: 2, deleted: 3 },
  { tooOld: 3, excess: 3, deleted: 3 },
  { tooOld: 3, excess: 5, deleted: 5 },
  { tooOld: 3, excess: 4.9, deleted: 4 },
])(
  'retention deletes $deleted segments if $tooOld are too old and $excess exceed the size',
  ({ tooOld, excess, deleted }) => {
    const segmentBytes = batchAt(WALL_MS).length;
    const retentionBytes = Math.round((SEGMENTS - excess) * segmentBytes);
    const config = smallConfig({ segmentBytes, retentionBytes, retentionMs: 1000 });
    const disk = new MemoryDisk();
    const { manager } = newManager(disk, {}, config);
    const log = openLog(manager, config);
    for (let i = 0; i < SEGMENTS; i++) log.appendAsLeader(batchAt(WALL_MS + i), 0, WALL_MS + i);
    manager.writeQueued();
    log.requestFlush();
    settle(disk, manager);
    log.updateHighWatermark(log.logEndOffset);
    cleanUp(disk, manager, WALL_MS + 1000 + tooOld);
    expect(log.logStartOffset).toBe(deleted);
  },
);
