/** A log's entry in `cleaner-offset-checkpoint` must be valid for that log, even after a crash. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { defaultCleanerOptions } from '../../../src/broker/log/cleaner/log-cleaner.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import type { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { batchOf, newManager, openLog, settle, smallConfig, WALL_MS } from './store.ts';

const config = smallConfig({ segmentBytes: 400, cleanupCompact: true, minCleanableDirtyRatio: 0 });
const options = { cleaner: { ...defaultCleanerOptions, dedupeBufferBytes: 24_000 } };

type Store<AnyDisk extends Disk = MemoryDisk> = { disk: AnyDisk; manager: LogManager; log: Log };

function append({ disk, manager, log }: Store<Disk>, count: number): void {
  for (let i = 0; i < count; i++) {
    const builder = new RecordBatchBuilder({});
    builder.append(WALL_MS, Buffer.from(`key ${i % 3}`), Buffer.from('x'.repeat(60)));
    log.appendAsLeader(builder.build(), 0, WALL_MS);
    settle(disk, manager);
  }
  log.updateHighWatermark(log.logEndOffset);
  log.requestFlush();
  settle(disk, manager);
}

function cleanedLog<AnyDisk extends Disk>(disk: AnyDisk): Store<AnyDisk> {
  const { manager } = newManager(disk, options, config);
  const store = { disk, manager, log: openLog(manager, config) };
  append(store, 30);
  for (let nowMs = 15_000; store.log.cleanedEndOffset < 0; nowMs++) {
    manager.advance(nowMs, WALL_MS);
    settle(disk, manager);
  }
  expect(store.log.cleanedEndOffset).toBeGreaterThan(10);
  return store;
}

/** Reopens the log as after a crash. */
function reopen({ disk }: Store): Log {
  disk.handOver(() => {});
  return openLog(newManager(disk, options, config).manager, config);
}

it('the cleaner does not inherit the cleaned offset of a deleted log with the same name', () => {
  const store = cleanedLog(new MemoryDisk());
  store.manager.deleteLog(store.log);
  const again = { ...store, log: openLog(store.manager, config) };
  append(again, 30);
  expect(reopen(again).cleanedEndOffset).toBe(-1);
});

it('the cleaner does not inherit the cleaned offset of a log that was lost in a crash', () => {
  const store = cleanedLog(new MemoryDisk());
  for (const { name } of store.disk.list('/data/topic-0'))
    store.disk.remove(`/data/topic-0/${name}`);
  store.disk.removeDirectory('/data/topic-0');
  const { manager } = newManager(store.disk, options, config);
  const again = { ...store, manager, log: openLog(manager, config) };
  append(again, 30);
  expect(reopen(again).cleanedEndOffset).toBe(-1);
});

it('the cleaner moves the cleaned offset back to a truncation point', () => {
  const store = cleanedLog(new MemoryDisk());
  store.log.truncateTo(5, WALL_MS);
  append(store, 30);
  expect(reopen(store).cleanedEndOffset).toBe(5);
});

it('a clean shutdown saves a cleaned offset that has moved back', () => {
  const store = cleanedLog(new MemoryDisk());
  store.log.truncateTo(5, WALL_MS);
  store.manager.closeCleanly();
  expect(String(store.disk.readFile('/data/cleaner-offset-checkpoint'))).toContain('topic 0 5\n');
});

it.each([1, 2, 3, 4, 5])(
  'the cleaned offset is durable before the first write after a truncation, seed %i',
  (seed) => {
    const disk = new SimDisk(new Prng(seed), { writeLaterProbability: 1, delayMax: 0 });
    const { manager, log } = cleanedLog(disk);
    log.appendAsLeader(batchOf(['in flight']), 0, WALL_MS);
    manager.writeQueued();
    log.truncateTo(5, WALL_MS);
    log.appendAsLeader(batchOf(['next']), 1, WALL_MS);
    // The completed write starts the next one, outside the tick.
    manager.onCompletions(disk.takeCompletions());
    disk.crash('power');
    for (const file of ['cleaner-offset-checkpoint', 'recovery-point-offset-checkpoint'])
      expect(String(disk.readFile(`/data/${file}`))).toContain('topic 0 5\n');
  },
);

it('the cleaner forgets a cleaned offset beyond the end of a recovered log, before the log grows past it', () => {
  const store = cleanedLog(new MemoryDisk());
  store.disk.writeFileAtomic(
    '/data/cleaner-offset-checkpoint',
    Buffer.from('0\n1\ntopic 0 40\n'),
    true,
  );
  store.disk.handOver(() => {});
  const { manager } = newManager(store.disk, options, config);
  const again = { ...store, manager, log: openLog(manager, config) };
  append(again, 30);
  expect(reopen(again).cleanedEndOffset).toBe(-1);
});
