/** Which bytes the log has loaded into the page cache ahead of its readers. */
import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { ReadAhead } from '../../../src/broker/log/cache/read-ahead.ts';
import { LogFile } from '../../../src/broker/log/file-pool.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { defaultLogConfig } from '../../../src/broker/log/log-config.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { FakeSendfile } from './fake-sendfile.ts';
import { batchOf, newManager, readData, WALL_MS } from './store.ts';

const MIB = 1024 * 1024;

describe('a consumer that catches up', () => {
  const BATCH_COUNT = 40;
  const batch = (): Buffer => batchOf(['x'.repeat(300_000)]);
  const BATCH_BYTES = batch().length;

  function coldLog() {
    const [disk, sendfile] = [new MemoryDisk(), new FakeSendfile()];
    const { manager } = newManager(disk, { sendfile });
    const log = manager.openLog('t', 0, ZERO_UUID, defaultLogConfig, WALL_MS);
    for (let i = 0; i < BATCH_COUNT; i++) log.appendAsLeader(batch(), 0, WALL_MS);
    manager.writeQueued();
    log.updateHighWatermark(log.logEndOffset);
    log.tail.clear();
    return { disk, manager, log, prefetched: sendfile.prefetched };
  }

  const asRange = (log: Log, offset: number) => log.readRange(offset, MIB, BATCH_COUNT, true);
  /** Each disk read serves several of these fetches. */
  const asSlice = (log: Log, offset: number) => {
    log.readToSend(offset, MIB, offset + 1, true, true);
    return log.readToSend(offset, BATCH_BYTES, BATCH_COUNT, true, true);
  };
  const asCopy = (log: Log, offset: number) => log.readToSend(offset, MIB, BATCH_COUNT, true, true);

  it.each([
    ['ranges', asRange],
    ['copies', asCopy],
    ['repeated reads of single batches', asSlice],
    ['ranges and copies in turn', (log: Log, at: number) => (at % 2 ? asRange : asCopy)(log, at)],
  ])('with %s has each byte requested once, 2 to 4 MiB ahead of it', (_, read) => {
    const { manager, log, prefetched } = coldLog();
    const fileBytes = BATCH_COUNT * BATCH_BYTES;
    for (let [offset, count] = [0, 0]; offset < BATCH_COUNT; count++) {
      manager.beginTick(0, WALL_MS);
      offset = (read(log, offset) as { nextOffset: number }).nextOffset;
      if (count === 0) {
        expect(prefetched).toEqual([]);
        continue;
      }
      const { endBytes } = prefetched.at(-1)!;
      expect(endBytes).toBeGreaterThanOrEqual(Math.min(fileBytes, offset * BATCH_BYTES + 2 * MIB));
      expect(endBytes).toBeLessThanOrEqual(offset * BATCH_BYTES + 4 * MIB);
    }
    const [starts, ends] = [
      prefetched.map((it) => it.startBytes),
      prefetched.map((it) => it.endBytes),
    ];
    expect([...starts.slice(1), fileBytes]).toEqual(ends);
  });

  it('a reader that jumps, or repeats its first read, gets no read-ahead', () => {
    const { log, prefetched } = coldLog();
    for (const offset of [30, 30, 5, 20, 12]) expect(asRange(log, offset)).not.toBeNull();
    expect(prefetched).toEqual([]);
  });

  it("the broker's own reads get no read-ahead", () => {
    const { disk, manager, log, prefetched } = coldLog();
    for (let offset = 0; offset < BATCH_COUNT; )
      offset = readData(disk, manager, log, offset, MIB).nextOffset;
    expect(prefetched).toEqual([]);
  });
});

describe('several readers', () => {
  it('each have their own window in one file', () => {
    const [sendfile, file] = [new FakeSendfile(), new LogFile('a')];
    const readAhead = new ReadAhead(sendfile);
    for (const at of [0, 50, 1, 51]) readAhead.onRead(file, at * MIB, (at + 1) * MIB, 100 * MIB);
    expect(sendfile.prefetched.map(({ startBytes }) => startBytes / MIB)).toEqual([2, 4, 52, 54]);
  });

  it.each([
    [64, 256],
    [65, 0],
  ])('%i in rotation have %i MiB read ahead', (count, mebibytes) => {
    const sendfile = new FakeSendfile();
    const readAhead = new ReadAhead(sendfile);
    const files = Array.from({ length: count }, (_, i) => new LogFile(`${i}`));
    for (const at of [0, MIB])
      for (const file of files) readAhead.onRead(file, at, at + MIB, 100 * MIB);
    const sizes = sendfile.prefetched.map(({ startBytes, endBytes }) => endBytes - startBytes);
    expect(sizes.reduce((sum, it) => sum + it, 0)).toBe(mebibytes * MIB);
  });
});
