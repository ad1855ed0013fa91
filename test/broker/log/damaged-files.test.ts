/**
 * Whatever corruption the store's files have, startup reports it, serves the intact data, and neither crashes nor
 * hangs. Corrupt bytes never take a log directory offline.
 */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import type { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import type { LogRead } from '../../../src/broker/log/reading/log-read.ts';
import { OFFSET_ENTRY_BYTES } from '../../../src/broker/log/segments/offset-index.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { ProtocolError } from '../../../src/protocol/protocol-error.ts';
import { buildEndTxnMarkerBatch } from '../../../src/protocol/records/control-record.ts';
import {
  baseOffset,
  batchSizeBytes,
  lastOffset,
} from '../../../src/protocol/records/record-batch.ts';
import { seedsOf } from '../../support/seeds.ts';
import {
  batchOf,
  cleanUp,
  newManager,
  openLog,
  ROOT,
  readData,
  readValues,
  settle,
  smallConfig,
  WALL_MS,
} from './store.ts';

const config = smallConfig({ segmentBytes: 1200, indexIntervalBytes: 100, retentionMs: -1 });
const SEEDS = seedsOf(40, 300);
/** Position of the last offset delta in a batch header. */
const LAST_OFFSET_DELTA = 23;
const MARKER_FILE = `${ROOT}/.kafka_cleanshutdown`;

type Files = ReadonlyMap<string, Buffer>;

function appendAll(disk: MemoryDisk, manager: LogManager, log: Log): void {
  let sequence = 0;
  for (let i = 0; i < 40; i++) {
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: sequence };
    const isTransactional = i % 3 === 0;
    log.appendAsLeader(
      batchOf([`value ${i}`, 'x'.repeat(50)], { ...producer, isTransactional }, WALL_MS + i),
      Math.floor(i / 10),
      WALL_MS,
    );
    sequence += 2;
    if (isTransactional) {
      const marker = buildEndTxnMarkerBatch(i % 2 === 0, 0, 7, 0, WALL_MS);
      log.appendAsLeader(marker, Math.floor(i / 10), WALL_MS, 'coordinator', 0);
    }
  }
  settle(disk, manager);
  log.updateHighWatermark(log.logEndOffset);
}

/** Returns all files of a store after a clean shutdown. */
function cleanFiles(): Files {
  const disk = new MemoryDisk();
  const { manager } = newManager(disk, {}, config);
  const log = openLog(manager, config);
  appendAll(disk, manager, log);
  log.deleteRecordsBefore(5);
  manager.closeCleanly(3);
  const files = new Map<string, Buffer>();
  const add = (directory: string): void => {
    for (const { name, isDirectory } of disk.list(directory)) {
      const path = `${directory}/${name}`;
      if (isDirectory) add(path);
      else files.set(path, disk.readFile(path)!);
    }
  };
  add(ROOT);
  return files;
}

function damaged(content: Buffer, prng: Prng): Buffer {
  const copy = Buffer.from(content);
  switch (prng.below(5)) {
    case 0:
    case 1:
      for (let i = prng.below(4); i >= 0 && copy.length > 0; i--) {
        copy[prng.below(copy.length)]! ^= 1 << prng.below(8);
      }
      return copy;
    case 2:
      return copy.subarray(0, prng.below(copy.length + 1));
    case 3: {
      // Zero a range, as a power loss may do to a page.
      const start = prng.below(copy.length + 1);
      return copy.fill(0, start, Math.min(copy.length, start + prng.below(200)));
    }
    default:
      return Buffer.concat([copy, prng.bytes(prng.below(100))]);
  }
}

/** Reads from `from` to the end or to a corrupt batch, and checks that each read advances. */
function readOn(disk: MemoryDisk, manager: LogManager, log: Log, from: number): void {
  let offset = from;
  for (let i = 0; i < 2000; i++) {
    const read = log.read(offset, 300, log.writtenEndOffset, true);
    if (read.kind === 'pending') {
      manager.onCompletions(disk.takeCompletions());
      manager.writeQueued();
      continue;
    }
    if (read.kind !== 'data' || read.sizeBytes === 0) return;
    if (read.nextOffset <= offset) throw new Error(`read at ${offset} goes back`);
    offset = read.nextOffset;
  }
  throw new Error(`reading from ${from} does not end`);
}

function lookAround(disk: MemoryDisk, manager: LogManager, log: Log, prng: Prng): void {
  readOn(disk, manager, log, log.logStartOffset);
  for (let i = 0; i < 5; i++) {
    readOn(disk, manager, log, prng.below(100));
    log.findAbortedTransactions(prng.below(100), prng.below(100));
    log.endOffsetForEpoch(prng.below(5));
    try {
      log.findOffsetByTimestamp(WALL_MS + prng.below(50));
      log.findOffsetOfMaxTimestamp();
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
  }
}

function startOn(files: Files, isClean: boolean): { disk: MemoryDisk; manager: LogManager } {
  const disk = new MemoryDisk();
  for (const [path, bytes] of files) {
    if (path === MARKER_FILE && !isClean) continue;
    disk.makeDirectory(path.slice(0, path.lastIndexOf('/')));
    disk.writeFileAtomic(path, bytes, true);
  }
  return { disk, manager: newManager(disk, {}, config).manager };
}

/** Starts the store, then reads, appends, truncates the append again and shuts down. */
function live(files: Files, isClean: boolean, prng: Prng): { disk: MemoryDisk; end: number } {
  const { disk, manager } = startOn(files, isClean);
  expect(manager.directories[0]!.error).toBe(null);
  const log = openLog(manager, config);
  lookAround(disk, manager, log, prng);
  const end = log.logEndOffset;
  const info = log.appendAsLeader(batchOf(['new']), 9, WALL_MS);
  expect(info).toMatchObject({ errorCode: ErrorCode.NONE, firstOffset: end });
  settle(disk, manager);
  log.updateHighWatermark(log.logEndOffset);
  cleanUp(disk, manager, WALL_MS);
  log.truncateTo(end, WALL_MS);
  lookAround(disk, manager, log, prng);
  manager.closeCleanly(4);
  expect(manager.directories[0]!.error).toBe(null);
  return { disk, end };
}

/** Files that an interrupted cleaning or deletion may leave, and some unrelated ones. */
const LEFTOVERS = [
  '00000000000000000000.log.swap',
  '00000000000000000033.log.swap',
  '00000000000000000033.log.deleted',
  '00000000000000000033.txnindex.deleted',
  '00000000000000000040.log',
  '00000000000000000050.index',
  '00000000000000000050.timeindex.swap',
  '00000000000000000066.log.cleaned',
  '00000000000000000100.snapshot',
  '00000000000000000200.log',
  '99999999999999999999.log',
  'leader-epoch-checkpoint.tmp',
  'garbage',
];

describe('a damaged file', () => {
  const files = cleanFiles();
  const paths = [...files.keys()];
  const segment = `${ROOT}/topic-0/00000000000000000033`;

  it('a damaged file that ends in the middle of a batch does not prevent reading the next segment', () => {
    const whole = files.get(`${segment}.log`)!;
    const before = startOn(files, true);
    const undamaged = readValues(before.disk, before.manager, openLog(before.manager, config));
    const path = `${segment}.log`;
    for (const content of [
      whole.subarray(0, whole.length - 20),
      Buffer.concat([whole, Buffer.alloc(17, 0xff)]),
    ]) {
      const { disk, manager } = startOn(new Map(files).set(path, content), true);
      const log = openLog(manager, config);
      const isCut = content.length < whole.length;
      const readAll = (): Map<number, string> => readValues(disk, manager, log);
      if (isCut) expect(readAll).toThrow('read at 47: failed');
      const values = isCut ? readValues(disk, manager, log, 49) : readAll();
      expect(values.get(49)).toBe(undamaged.get(49));
      expect([...values.keys()].at(-1)).toBe([...undamaged.keys()].at(-1));
    }
  });

  it('a damaged file with a batch that extends past the log end returns CORRUPT_MESSAGE instead of an empty read', () => {
    const path = `${segment}.log`;
    const content = Buffer.from(files.get(path)!);
    const second = batchSizeBytes(content, 0);
    const offset = baseOffset(content, second);
    content.writeInt32BE(0x7fff_0000, second + LAST_OFFSET_DELTA);
    const { disk, manager } = startOn(new Map(files).set(path, content), true);
    const log = openLog(manager, config);
    log.updateHighWatermark(log.logEndOffset);
    const read = (from: number): LogRead => {
      for (;;) {
        const outcome = log.read(from, 300, log.highWatermark, true);
        if (outcome.kind !== 'pending') return outcome;
        settle(disk, manager);
      }
    };
    expect(read(33)).toMatchObject({ kind: 'data', nextOffset: offset });
    const damage = { kind: 'failed', errorCode: ErrorCode.CORRUPT_MESSAGE };
    expect(read(offset)).toEqual(damage);
    // The result is the same when the bytes are cached.
    expect(read(offset)).toEqual(damage);
  });

  it('a segment whose first records have timestamp 0 is not reported as damaged', () => {
    const disk = new MemoryDisk();
    const wide = { ...config, segmentBytes: 100_000 };
    const first = newManager(disk, {}, wide).manager;
    const log = openLog(first, wide);
    for (let i = 0; i < 40; i++) {
      log.appendAsLeader(batchOf(['x'.repeat(60)], {}, Math.max(0, i - 5)), 0, WALL_MS);
    }
    settle(disk, first);
    first.closeCleanly(3);
    const { manager, logger } = newManager(disk, {}, wide);
    expect(openLog(manager, wide).segments.active.timeIndex.timestampAt(0)).toBe(0);
    expect(logger.lines.filter((line) => line.startsWith('warn'))).toEqual([]);
  });

  it('a damaged index does not change read results', () => {
    for (const suffix of ['.index', '.timeindex']) {
      const content = Buffer.from(files.get(segment + suffix)!);
      content.fill(0xff, 0, 4);
      const { disk, manager } = startOn(new Map(files).set(segment + suffix, content), true);
      const log = openLog(manager, config);
      for (let offset = 33; offset < 49; offset++) {
        const read = readData(disk, manager, log, offset, 1);
        expect(lastOffset(read.chunks[0]!, 0)).toBeGreaterThanOrEqual(offset);
        expect(baseOffset(read.chunks[0]!, 0)).toBeLessThanOrEqual(offset);
      }
    }
  });

  /** Changes the offset (field 0) or the position (field 4) of the active segment's index entry for offset 90. */
  function startWithWrongEntry(field: number, change: number) {
    const path = `${ROOT}/topic-0/00000000000000000082.index`;
    const content = Buffer.from(files.get(path)!);
    const at = 2 * OFFSET_ENTRY_BYTES + field;
    content.writeInt32BE(content.readInt32BE(at) + change, at);
    const { disk, manager } = startOn(new Map(files).set(path, content), true);
    return { disk, manager, log: openLog(manager, config) };
  }

  it.each([
    { damage: 'a position inside a batch', field: 4, change: -64, offset: 90 },
    { damage: 'an offset that is too low', field: 0, change: -2, offset: 88 },
  ])('an index entry with $damage does not change a read', ({ field, change, offset }) => {
    const { disk, manager, log } = startWithWrongEntry(field, change);
    const [batch] = readData(disk, manager, log, offset, 1).chunks;
    expect(lastOffset(batch!, 0)).toBeGreaterThanOrEqual(offset);
    expect(baseOffset(batch!, 0)).toBeLessThanOrEqual(offset);
  });

  it('an index entry with a position inside a batch does not make a truncation lose records', () => {
    const { disk, manager, log } = startWithWrongEntry(4, -64);
    log.truncateTo(91, WALL_MS);
    settle(disk, manager);
    manager.closeCleanly(4);
    expect(openLog(newManager(disk, {}, config).manager, config).logEndOffset).toBe(91);
  });

  it(`the log survives any kind of damaged file, for ${SEEDS.length} seeds`, () => {
    for (const seed of SEEDS) {
      const prng = new Prng(seed);
      const path = paths[prng.below(paths.length)]!;
      const isClean = prng.chance(0.5);
      const about = `SEED=${seed}, ${path}, ${isClean ? 'clean' : 'unclean'}`;
      try {
        const content = damaged(files.get(path)!, prng);
        const { disk, end } = live(new Map(files).set(path, content), isClean, prng);
        const { manager } = newManager(disk, {}, config);
        expect(manager.directories[0]!.error).toBe(null);
        expect(openLog(manager, config).logEndOffset).toBe(end);
      } catch (error) {
        throw new Error(about, { cause: error });
      }
    }
  });

  it(`the log survives several damaged and leftover files at once, for ${SEEDS.length} seeds`, () => {
    for (const seed of SEEDS) {
      const prng = new Prng(seed);
      const all = new Map(files);
      const any = (): string => paths[prng.below(paths.length)]!;
      for (let i = prng.below(3); i >= 0; i--) {
        const path = any();
        all.set(path, damaged(files.get(path)!, prng));
      }
      for (let i = prng.below(3); i > 0; i--) {
        const path = `${ROOT}/topic-0/${LEFTOVERS[prng.below(LEFTOVERS.length)]!}`;
        const isSegment = prng.chance(0.5);
        all.set(path, isSegment ? files.get(`${segment}.log`)! : prng.bytes(prng.below(300)));
      }
      if (prng.chance(0.3)) all.delete(any());
      try {
        live(all, prng.chance(0.5), prng);
      } catch (error) {
        throw new Error(`SEED=${seed}`, { cause: error });
      }
    }
  });
});
