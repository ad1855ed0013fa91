import { expect, it } from 'vitest';
import { DIRECTORY, flushOf, type Task } from '../../../src/broker/log/tasks/task.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, newManager, openLog, WALL_MS } from './store.ts';

it("a task's fsyncs delay neither a log's flush nor another lane, also with few file descriptors", () => {
  const disk = Object.assign(new MemoryDisk(), { openFilesMax: 8 });
  const { manager } = newManager(disk);
  const log = openLog(manager);
  function* flush(count: number): Task {
    yield flushOf(log, ...Array(count).fill(DIRECTORY));
  }
  const lanes = [1000, 1].map((count) => manager.store.runner.newLane().add(flush(count)));
  log.appendAsLeader(batchOf(['a']), 0, WALL_MS);
  log.requestFlush();
  for (let tick = 0; tick < 10; tick++) {
    manager.onCompletions(disk.takeCompletions());
    for (const lane of lanes) lane.advance();
    manager.writeQueued();
  }
  expect([log.flushedEndOffset, ...lanes.map((lane) => lane.isEmpty)]).toEqual([1, false, true]);
});
