import { expect, it, vi } from 'vitest';
import { CLUSTER_METADATA_TOPIC_NAME } from '../../../src/base/internal-topics.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { defaultLogConfig } from '../../../src/broker/log/log-config.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, newManager, WALL_MS } from './store.ts';

it("the metadata log's fsync starts although slow partitions use every flush slot", () => {
  const disk = new MemoryDisk();
  const { manager } = newManager(disk);
  const requestFlush = vi.spyOn(disk, 'requestFlush').mockImplementation(() => {});
  const flush = (topic: string, partition: number): void => {
    const log = manager.openLog(topic, partition, ZERO_UUID, defaultLogConfig, WALL_MS);
    log.appendAsLeader(batchOf(['a']), 0, WALL_MS);
    log.requestFlush();
    manager.writeQueued();
  };
  const { inFlightMax } = manager.store.files;
  for (let i = 0; i < inFlightMax + 2; i++) flush('t', i);
  expect(requestFlush).toHaveBeenCalledTimes(inFlightMax);
  flush(CLUSTER_METADATA_TOPIC_NAME, 0);
  expect(requestFlush).toHaveBeenCalledTimes(inFlightMax + 1);
});
