/** `odradek verify --repair` on a disk that fails or loses power. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { randomUuid } from '../../../src/base/uuid.ts';
import { crc32 } from '../../../src/base/zlib.ts';
import { parseCleanShutdown } from '../../../src/broker/log/checkpoints.ts';
import { CLEAN_SHUTDOWN_FILE, offsetName } from '../../../src/broker/log/file-names.ts';
import { defaultLogConfig } from '../../../src/broker/log/log-config.ts';
import { dropDamage, planDrop } from '../../../src/broker/log/repair/drop-damage.ts';
import { readGaps } from '../../../src/broker/log/state/missing-ranges.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { loadLogs } from '../../../src/broker/runtime/offline/load-logs.ts';
import { repairFiles } from '../../../src/broker/runtime/offline/repair-directory.ts';
import { batchPositions } from '../../simulator/file-damage.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { byTier } from '../../support/tier.ts';
import {
  batchOf,
  CapturingLogger,
  changesOf,
  newManager,
  ROOT,
  settle,
  WALL_MS,
} from '../log/store.ts';

const DIRECTORY = `${ROOT}/topic-0`;
const BROKER_EPOCH = 7;

/** Returns a stopped broker's disk with the offsets 0 to 8 in three segments, and a flipped bit in each batch of `damaged`. */
function diskWith(damaged: number[], seed = 1): SimDisk {
  const options = { writeLaterProbability: 0, delayMax: 0, losesDirectoryChanges: true };
  const disk = new SimDisk(new Prng(seed), options);
  const { manager } = newManager(disk);
  const log = manager.openLog('topic', 0, randomUuid(new Prng(1)), defaultLogConfig, WALL_MS);
  for (let offset = 0; offset < 9; offset++) {
    if (offset === 3 || offset === 6) log.roll(WALL_MS);
    log.appendAsLeader(batchOf([`${offset}`]), 0, WALL_MS);
    settle(disk, manager);
  }
  manager.closeCleanly(BROKER_EPOCH);
  for (const offset of damaged) {
    const path = `${DIRECTORY}/${offsetName(offset - (offset % 3))}.log`;
    const content = disk.readFile(path)!;
    content[batchPositions(content)[offset % 3]! + 62]! ^= 1;
    disk.writeFileAtomic(path, content, true);
  }
  return disk;
}

/** Returns what no startup can rebuild: the records, the dropped bytes, the gaps, and whether the broker has lost anything. */
function outcomeOf(disk: SimDisk) {
  const files = disk
    .list(DIRECTORY)
    .filter(({ name, sizeBytes }) => /\.(log|damaged)$/.test(name) && sizeBytes > 0)
    .map(({ name }) => {
      // A repeated repair may also keep the bytes after the damaged batch, which it has copied already.
      const end = name.endsWith('.damaged') ? batchOf(['0']).length : undefined;
      return [name, disk.readFile(`${DIRECTORY}/${name}`)!.toString('hex', 0, end)];
    });
  const cleanEpoch = parseCleanShutdown(disk.readFile(`${ROOT}/${CLEAN_SHUTDOWN_FILE}`));
  return { files, gaps: readGaps(disk, DIRECTORY), cleanEpoch };
}

it('a repair makes the gap, the dropped bytes and the later piece durable before it cuts a segment', () => {
  const changes = changesOf(diskWith([4]), (disk) => {
    const [log] = loadLogs(disk, ROOT, new CapturingLogger()).manager.logs();
    dropDamage(disk, planDrop(log!));
  });
  expect(changes).toBe(`\
remove .kafka_cleanshutdown
flushDirectorySync data
writeFileAtomic offset-gap-checkpoint true
remove 3.index
remove 3.timeindex
writeSync 3.log.4.damaged.cleaned
flushSync 3.log.4.damaged.cleaned
rename 3.log.4.damaged.cleaned 3.log.4.damaged
flushDirectorySync topic-0
writeSync 5.log.cleaned
flushSync 5.log.cleaned
rename 5.log.cleaned 5.log
flushDirectorySync topic-0
writeSync 3.log.cleaned
flushSync 3.log.cleaned
rename 3.log.cleaned 3.log
flushDirectorySync topic-0
flushDirectorySync topic-0`);
});

it.each([[[1]], [[3]], [[5, 7]]])(
  'a repair of the offsets %j fails at any disk error, and ends alike if it is repeated after a power loss',
  (damaged) => {
    const undisturbed = diskWith(damaged);
    const before = undisturbed.changeCount;
    repairFiles(undisturbed, ROOT);
    const [expected, changeCount] = [outcomeOf(undisturbed), undisturbed.changeCount - before];
    expect(expected.cleanEpoch).toBe(-1);
    for (let count = 0; count <= changeCount; count++) {
      for (let seed = 0; seed < byTier(2, 40); seed++) {
        const disk = diskWith(damaged, 1000 * seed + count);
        disk.stopAfter(count);
        if (count < changeCount) expect(() => repairFiles(disk, ROOT), `change ${count}`).toThrow();
        else repairFiles(disk, ROOT);
        disk.crash('power');
        if (count < changeCount) repairFiles(disk, ROOT);
        expect(outcomeOf(disk), `change ${count}, seed ${seed}`).toEqual(expected);
      }
    }
  },
);

it('a repair keeps each byte of a segment that it copies in several steps', () => {
  const disk = new MemoryDisk();
  const { manager } = newManager(disk);
  const log = manager.openLog('topic', 0, randomUuid(new Prng(1)), defaultLogConfig, WALL_MS);
  for (let offset = 0; offset < 12; offset++)
    log.appendAsLeader(batchOf([`${offset},`.repeat(offset < 10 ? 450_000 : 300_000)]), 0, WALL_MS);
  manager.closeCleanly(BROKER_EPOCH);
  const pathOf = (offset: number): string => `${DIRECTORY}/${offsetName(offset)}.log`;
  const content = disk.readFile(pathOf(0))!;
  content[batchPositions(content)[5]! + 100]! ^= 1;
  disk.writeFileAtomic(pathOf(0), content, true);
  repairFiles(disk, ROOT);
  const parts = [pathOf(0), `${pathOf(0)}.5.damaged`, pathOf(6)].map((it) => disk.readFile(it)!);
  expect(Buffer.concat(parts).equals(content)).toBe(true);
});

it('a repair of the last batch removes the empty segment after it, and no other', () => {
  const disk = diskWith([8]);
  disk.writeFileAtomic(`${DIRECTORY}/${offsetName(9)}.log`, Buffer.of(), true);
  repairFiles(disk, ROOT);
  const [log] = loadLogs(disk, ROOT, new CapturingLogger()).manager.logs();
  expect(log!.segments.all.map(({ baseOffset }) => baseOffset)).toEqual([0, 3, 6]);
  expect([log!.logEndOffset, outcomeOf(disk).gaps]).toEqual([8, null]);
});

it('a repair drops no message of an old format', () => {
  const disk = diskWith([]);
  // A message with magic 0, offset 1, and neither key nor value.
  const message = Buffer.from(
    `${'1'.padStart(16, '0')}0000000e000000000000${'f'.repeat(16)}`,
    'hex',
  );
  message.writeUInt32BE(crc32(message.subarray(16)), 12);
  const path = `${DIRECTORY}/${offsetName(0)}.log`;
  const content = disk.readFile(path)!;
  const [, second, third] = batchPositions(content);
  const parts = [content.subarray(0, second), message, content.subarray(third)];
  disk.writeFileAtomic(path, Buffer.concat(parts), true);
  const { files } = outcomeOf(disk);
  expect(() => repairFiles(disk, ROOT)).toThrow('would drop records that are not damaged');
  expect(outcomeOf(disk).files).toEqual(files);
});

it('a repair that drops nothing keeps the broker epoch of the clean shutdown', () => {
  const disk = diskWith([]);
  repairFiles(disk, ROOT);
  expect(outcomeOf(disk).cleanEpoch).toBe(BROKER_EPOCH);
});

it('a repair does not turn an unclean shutdown into a clean one', () => {
  const disk = diskWith([]);
  disk.remove(`${ROOT}/${CLEAN_SHUTDOWN_FILE}`);
  repairFiles(disk, ROOT);
  expect(outcomeOf(disk).cleanEpoch).toBe(-1);
});

it.each([0, 1])('a repair keeps a segment whole if batch %i follows foreign bytes', (index) => {
  const disk = diskWith([]);
  const path = `${DIRECTORY}/${offsetName(3)}.log`;
  const content = disk.readFile(path)!;
  const at = batchPositions(content)[index]!;
  const parts = [content.subarray(0, at), Buffer.alloc(70, 7), content.subarray(at)];
  disk.writeFileAtomic(path, Buffer.concat(parts), true);
  repairFiles(disk, ROOT);
  expect([disk.readFile(path), outcomeOf(disk).gaps]).toEqual([content, null]);
});

it('a repair passes over a torn transaction index', () => {
  const [disk, expected] = [diskWith([4]), diskWith([4])];
  disk.writeFileAtomic(`${DIRECTORY}/${offsetName(3)}.txnindex`, Buffer.alloc(9), true);
  for (const it of [disk, expected]) repairFiles(it, ROOT);
  expect(outcomeOf(disk)).toEqual(outcomeOf(expected));
});
