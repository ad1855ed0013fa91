/** A repair takes another replica's batch only if that batch belongs to this log's history. */
import { expect, it } from 'vitest';
import { RangeFetch } from '../../../src/broker/log/repair/range-fetch.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, newManager, openLog, readData, smallConfig, WALL_MS } from './store.ts';

/** Returns a log with one record of each epoch, and its batch at offset 1. */
function replicaWith(...epochs: number[]) {
  const [disk, config] = [new MemoryDisk(), smallConfig({})];
  const { manager } = newManager(disk, {}, config);
  const log = openLog(manager, config);
  for (const epoch of epochs) log.appendAsLeader(batchOf([`of ${epoch}`]), epoch, WALL_MS);
  manager.writeQueued();
  return { log, records: Buffer.concat(readData(disk, manager, log, 1, 1).chunks) };
}

it.each([
  { epoch: 3, isInSync: false, isTaken: true },
  { epoch: 2, isInSync: false, isTaken: false },
  { epoch: 5, isInSync: false, isTaken: false },
  { epoch: 2, isInSync: true, isTaken: true },
  { epoch: 5, isInSync: true, isTaken: true },
  { epoch: 6, isInSync: true, isTaken: false },
])(
  'a batch of epoch $epoch replaces one of epoch 3: $isTaken (in the ISR: $isInSync)',
  ({ epoch, isInSync, isTaken }) => {
    const fetch = new RangeFetch(replicaWith(1, 3, 5).log, 1, 2, false);
    const { records } = replicaWith(1, epoch);
    fetch.ask();
    expect(fetch.offer({ records, isInSync })).toBe(isTaken);
    expect(fetch.batches).toEqual(isTaken ? records : Buffer.alloc(0));
  },
);
