/** How much of a damaged metadata directory is trusted, and whether the rest counts as lost. */
import { expect, it } from 'vitest';
import { offsetName } from '../../../src/broker/log/file-names.ts';
import { FlushedEnd } from '../../../src/broker/quorum/flushed-end.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { dropsOf, repairFiles } from '../../../src/broker/runtime/offline/repair-directory.ts';
import { readFlushedEnd, writeFlushedEnd } from '../../../src/broker/storage/flushed-offset.ts';
import { checkMetadata } from '../../../src/broker/storage/metadata-check.ts';
import {
  acceptMetadataLoss,
  recoverMetadata,
  repairMetadata,
} from '../../../src/broker/storage/metadata-repair.ts';
import {
  findRemovedLogs,
  isMetadataRemoved,
} from '../../../src/broker/storage/removed-metadata.ts';
import {
  encodeBootstrapCheckpoint,
  snapshotFileName,
} from '../../../src/broker/storage/snapshot-file.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { batchOf, CapturingLogger, changesOf, newManager, openLog, WALL_MS } from '../log/store.ts';

const DIRECTORY = '/data/__cluster_metadata-0';
const SNAPSHOT = encodeBootstrapCheckpoint([], 0);
const QUORUM_STATE = Buffer.from(
  '{"leaderId":1,"leaderEpoch":1,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1}',
);

/** A batch is its offset, then `e` and its epoch unless that is 1, then `c` (control), `x` (a flipped bit) or `t` (torn). */
function batch(text: string): Buffer {
  const [, offset, epoch = 1, mark] = /^(\d+)(?:e(\d))?(.?)$/.exec(text)!;
  const builder = new RecordBatchBuilder({
    baseOffset: Number(offset),
    partitionLeaderEpoch: Number(epoch),
    isControlBatch: mark === 'c',
  });
  builder.append(WALL_MS, Buffer.of(0, 0, 0, 2), null);
  const bytes = builder.build();
  if (mark === 'x') bytes[30]! ^= 1;
  return mark === 't' ? bytes.subarray(0, 40) : bytes;
}

type Files = { flushed?: number; snapshot?: number; brokenSnapshot?: number; isClean?: boolean };

/** `|` separates the segments of `log`. */
function diskWith(log: string, { flushed, snapshot, brokenSnapshot, isClean }: Files): MemoryDisk {
  const disk = new MemoryDisk();
  for (const path of ['/data', DIRECTORY]) disk.makeDirectory(path);
  const write = (name: string, bytes: Buffer) =>
    disk.writeFileAtomic(`${DIRECTORY}/${name}`, bytes, true);
  for (const segment of log.split(' | ').filter(Boolean).reverse())
    write(
      `${offsetName(Number.parseInt(segment, 10))}.log`,
      Buffer.concat(segment.split(' ').map(batch)),
    );
  if (flushed) writeFlushedEnd(disk, DIRECTORY, { endOffset: flushed, epoch: 1 }, true);
  if (snapshot) write(snapshotFileName(snapshot, 1), SNAPSHOT);
  if (brokenSnapshot) write(snapshotFileName(brokenSnapshot, 1), SNAPSHOT.subarray(0, -1));
  if (isClean) disk.writeFileAtomic('/data/.kafka_cleanshutdown', Buffer.of(), true);
  return disk;
}

// biome-ignore format: one case a line
it.each<[string, string, Files, endOffset: number, isLost: boolean]>([
  ['a sound log', '0 1 | 2e2c 3e2', { flushed: 2 }, 4, false],
  ['a torn write after the last fsync', '0 1 2t', { flushed: 2 }, 2, false],
  ['a torn write before the last fsync', '0 1 2t', { flushed: 3 }, 2, true],
  ['a torn write after a clean shutdown', '0 1 2t', { isClean: true }, 2, true],
  ['a flipped bit', '0 1x 2 | 3', {}, 1, true],
  ['a wrong base offset', '0 1 7', { isClean: true }, 2, true],
  ['an epoch that no control batch begins', '0 1 2e2 3e2', {}, 2, true],
  ['an epoch that goes back', '0e2 1e2 2c', {}, 2, true],
  ['a last epoch that the last fsync contradicts', '0 1 2e2c', { flushed: 3 }, 2, true],
  ['a missing segment', '0 1 | 4', { flushed: 5 }, 2, true],
  ['a missing first segment', '2 3', {}, 0, true],
  ['a gap that a snapshot covers', '0 | 3 4', { snapshot: 3 }, 5, false],
  ['a gap after the snapshot', '3 4', { snapshot: 2 }, 2, true],
  ['damage that a snapshot covers', '0 1x 2 3 | 4', { snapshot: 3 }, 5, false],
  ['damage before and after the snapshot', '0 1x 2 3 4x 5', { snapshot: 3 }, 4, true],
  ['a broken snapshot that the log covers', '1 2 3', { snapshot: 1, brokenSnapshot: 3 }, 4, false],
  ['a broken snapshot beyond the log', '0 1', { brokenSnapshot: 3 }, 2, true],
])('the check judges %s alike before and after its repair', (_name, log, files, endOffset, isLost) => {
  const disk = diskWith(log, files);
  const before = checkMetadata(disk, '/data', false)!;
  expect(dropsOf(before, [])).toMatchObject(isLost ? [{ startOffset: endOffset }] : []);
  repairMetadata(disk, before);
  const kept = disk.list(DIRECTORY).map(({ name }) => disk.readFile(`${DIRECTORY}/${name}`)!);
  expect(log.split(/[ |]+/).filter((text) => !kept.some((it) => it.includes(batch(text))))).toEqual([]);
  const after = checkMetadata(disk, '/data', true)!;
  for (const { end, lostEnd } of [before, after]) expect([end.endOffset, lostEnd !== null]).toEqual([endOffset, isLost]);
  expect(after).toMatchObject({ damagedSnapshots: [], dropsStart: false });
  expect(after.segments.filter(({ baseOffset }) => baseOffset > endOffset)).toEqual([]);
});

function changesOfRepair(log: string, files: Files): string {
  const disk = diskWith(log, files);
  disk.writeFileAtomic(`${DIRECTORY}/${offsetName(0)}.index`, Buffer.of(), true);
  const check = checkMetadata(disk, '/data', false)!;
  return changesOf(disk, (traced) => {
    repairMetadata(traced, check);
    acceptMetadataLoss(traced, check);
  });
}

it('a repair makes the former end and the dropped bytes durable before it cuts the log', () => {
  expect(changesOfRepair('0 1x 2 | 3', { flushed: 4 })).toBe(`\
writeSync flushed-offset
flushSync flushed-offset
flushDirectorySync __cluster_metadata-0
rename 3.log 3.log.damaged
flushDirectorySync __cluster_metadata-0
truncate 0.log.damaged.tmp
writeSync 0.log.damaged.tmp
flushSync 0.log.damaged.tmp
rename 0.log.damaged.tmp 0.log.damaged
flushDirectorySync __cluster_metadata-0
remove 0.index
flushDirectorySync __cluster_metadata-0
truncate 0.log
flushSync 0.log
writeFileAtomic leader-epoch-checkpoint true
writeSync flushed-offset
flushSync flushed-offset`);
});

it('a repair makes the records after a snapshot durable before it sets their segment aside', () => {
  expect(changesOfRepair('0 1x 2 3 4x 5', { snapshot: 3, brokenSnapshot: 5 })).toContain(`
flushSync 3.log.tmp
rename 3.log.tmp 3.log
flushDirectorySync __cluster_metadata-0
writeFileAtomic leader-epoch-checkpoint true
rename 0.log 0.log.damaged
flushDirectorySync __cluster_metadata-0
rename 5-0000000001.checkpoint 5-0000000001.checkpoint.damaged
flushDirectorySync __cluster_metadata-0
`);
});

it('a repair rewrites a wrong leader-epoch-checkpoint, and the quorum-state of a loss, durably', () => {
  const disk = diskWith('0 1', { flushed: 2, isClean: true });
  disk.writeFileAtomic(`${DIRECTORY}/leader-epoch-checkpoint`, Buffer.from('0\n1\n9 0\n'), true);
  disk.writeFileAtomic(`${DIRECTORY}/quorum-state`, QUORUM_STATE, true);
  const check = checkMetadata(disk, '/data', true)!;
  expect(changesOf(disk, (it) => repairMetadata(it, check))).toBe(
    'writeFileAtomic leader-epoch-checkpoint true',
  );
  expect(changesOf(disk, (it) => acceptMetadataLoss(it, check))).toMatch(
    /^writeFileAtomic quorum-state true\nwriteSync flushed-offset/,
  );
});

it.each<[string, string, Files, partitionBytes: number, logDirs: string[], startsOver: boolean]>([
  ['no record is left', '', {}, 0, ['/data'], true],
  ['the metadata log has a record', '0', {}, 0, ['/data'], false],
  ['a partition has a record', '', {}, 1, ['/data'], false],
  ['a snapshot has all metadata', '', { snapshot: 3 }, 0, ['/data'], false],
  ['a volume may not be mounted', '', {}, 0, ['/data', '/other'], false],
])(
  'a node decides whether to forget its metadata when %s',
  (_name, log, files, partitionBytes, logDirs, startsOver) => {
    const disk = diskWith(log, { flushed: 3, ...files });
    for (const path of ['/other', '/data/t-0']) disk.makeDirectory(path);
    disk.writeFileAtomic(`/data/t-0/${offsetName(0)}.log`, Buffer.alloc(partitionBytes), true);
    expect(findRemovedLogs(disk, logDirs)).toEqual(
      startsOver ? [`${DIRECTORY}/flushed-offset`] : [],
    );
  },
);

it('a node keeps its metadata if a log directory cannot be read, or has a broken link to a partition', () => {
  const disk = diskWith('', { flushed: 3 });
  expect(findRemovedLogs(disk, ['/data'])).not.toEqual([]);
  const list = disk.list.bind(disk);
  const link = {
    name: 't-0',
    isDirectory: false,
    isBrokenLink: true as const,
    sizeBytes: 0,
    modifiedAtMs: 0,
  };
  disk.list = (path) => [...list(path), ...(path === '/data' ? [link] : [])];
  expect(findRemovedLogs(disk, ['/data'])).toEqual([]);
  disk.list = () => {
    throw new Error('EIO');
  };
  expect(findRemovedLogs(disk, ['/data'])).toEqual([]);
});

it.each<[string, string, Files, recoveryPoints: string, boolean]>([
  ['partitions that had records', '', {}, 't 0 0\nt 1 5', true],
  ['only empty partitions', '', {}, 't 0 0\nt 1 0', false],
  ['a metadata record', '0', {}, 't 0 0\nt 1 5', false],
  ['a snapshot', '', { snapshot: 3 }, 't 0 0\nt 1 5', false],
])('a node with %s decides whether its metadata was removed', (_name, log, files, points, is) => {
  const disk = diskWith(log, files);
  const checkpoint = Buffer.from(`0\n2\n${points}\n`);
  disk.writeFileAtomic('/data/recovery-point-offset-checkpoint', checkpoint, true);
  expect(isMetadataRemoved(disk, '/data')).toBe(is);
  disk.writeFileAtomic(`${DIRECTORY}/quorum-state`, Buffer.of(), true);
  expect(isMetadataRemoved(disk, '/data')).toBe(false);
});

it('a repair reports a loss that only the epoch of the last fsync shows', () => {
  const disk = diskWith('0 1 2', {});
  writeFlushedEnd(disk, DIRECTORY, { endOffset: 2, epoch: 2 }, true);
  const check = checkMetadata(disk, '/data', false)!;
  expect(dropsOf(check, [])).toMatchObject([{ startOffset: check.end.endOffset }]);
});

it('startup neither reports nor changes sound metadata', () => {
  const [disk, logger] = [diskWith('0 1', { flushed: 2 }), new CapturingLogger()];
  disk.writeFileAtomic(`${DIRECTORY}/quorum-state`, QUORUM_STATE, true);
  const check = checkMetadata(disk, '/data', false)!;
  const changes = changesOf(disk, (it) => recoverMetadata(it, '/data', check, true, logger));
  expect([changes, logger.lines]).toEqual(['', []]);
});

it('an offline repair continues after damage to the first batch of the metadata log', () => {
  const disk = diskWith('0x 1', { flushed: 2 });
  repairFiles(disk, '/data');
  expect(checkMetadata(disk, '/data', true)).toMatchObject({ lostEnd: null, damagedSegments: [] });
});

it('a repair removes a wrong index', () => {
  const [disk, index] = [
    diskWith('0 1 | 2', { flushed: 3, isClean: true }),
    `${DIRECTORY}/${offsetName(0)}.index`,
  ];
  disk.writeFileAtomic(index, Buffer.from('0000000100000005', 'hex'), true);
  repairMetadata(disk, checkMetadata(disk, '/data', true)!);
  expect(disk.exists(index)).toBe(false);
});

it('an offline repair changes nothing if no metadata would be left', () => {
  const changes = changesOf(diskWith('2 3', { brokenSnapshot: 2 }), (disk) =>
    expect(() => repairFiles(disk, '/data')).toThrow('has no sound snapshot'),
  );
  expect(changes).toBe('');
});

// A position beyond the log stands for records that damage has cost.
it.each([
  [1, 1],
  [3, 2],
  [4, 4],
])('a truncation of three records to two takes flushed-offset from %i to %i', (saved, expected) => {
  const disk = new MemoryDisk();
  const log = openLog(newManager(disk).manager);
  log.appendAsLeader(batchOf([...'abc']), 1, WALL_MS);
  writeFlushedEnd(disk, log.directory, { endOffset: saved, epoch: 1 }, true);
  new FlushedEnd(log).beforeTruncation(2, { endOffset: 3, epoch: 1 });
  expect(readFlushedEnd(disk, log.directory)).toEqual({ endOffset: expected, epoch: 1 });
});

it.each([
  ['0 1t', false],
  ['0 1x 2', true],
  ['0 1t | 4 5', true],
])('the log %s before a snapshot at 4 is reported as damaged: %s', (log, expected) => {
  expect(checkMetadata(diskWith(log, { snapshot: 4 }), '/data', false)!.dropsStart).toBe(expected);
});
