import { expect, it } from 'vitest';
import type { BrokerLogger } from '../../../src/base/logger.ts';
import { Prng } from '../../../src/base/prng.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { encodeMetadataRecord } from '../../../src/broker/core/metadata/record-codec.ts';
import { checkPosition } from '../../../src/broker/core/raft/log-position.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { metadataLogConfig, openMetadataLog } from '../../../src/broker/quorum/metadata-log.ts';
import { readMetadataLogSync } from '../../../src/broker/quorum/metadata-log-reader.ts';
import { MetadataLogTail } from '../../../src/broker/quorum/metadata-log-tail.ts';
import { MetadataSnapshots } from '../../../src/broker/quorum/metadata-snapshots.ts';
import { QuorumLogView } from '../../../src/broker/quorum/quorum-log-view.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { encodeMetadataBatch } from '../../../src/broker/storage/metadata-batch.ts';

const DIRECTORY = '/d/__cluster_metadata-0';
const silent: BrokerLogger = { debug() {}, info() {}, warn() {}, error() {} };

function open(disk: MemoryDisk): { logs: LogManager; log: Log } {
  const directories = [{ path: '/d', directoryId: ZERO_UUID }];
  const logs = new LogManager(disk, { directories, logger: silent, prng: new Prng(1) });
  logs.loadAll(0, 0);
  return { logs, log: openMetadataLog(logs, metadataLogConfig(1024 * 1024, 1000), '/d', 0) };
}

it('a replica with a record from a divergent epoch must truncate it, also after the leader restarts', () => {
  const disk = new MemoryDisk();
  disk.makeDirectory(DIRECTORY);
  const { logs, log } = open(disk);
  for (const [baseOffset, leaderEpoch] of [1, 1, 1, 4, 4].entries()) {
    const header = { baseOffset, leaderEpoch, isControl: false, wallMs: 0 };
    const batch = encodeMetadataBatch(header, [{ key: null, value: Buffer.from('x') }]);
    log.appendAsLeader(batch, leaderEpoch, 0, 'replication');
  }
  for (const name of ['00000000000000000003-0000000001', '00000000000000000005-0000000004']) {
    disk.writeFileAtomic(`${DIRECTORY}/${name}.checkpoint`, Buffer.from('x'), true);
  }
  // An older snapshot was deleted, so the log starts at the end offset of the next one.
  log.moveLogStartOffset(3);
  const check = (of: Log): object =>
    checkPosition(
      new QuorumLogView(of, new MetadataLogTail(of), new MetadataSnapshots(disk, DIRECTORY)),
      3,
      2,
    );
  const cutOff = { kind: 'diverging', divergingEpoch: { epoch: 1, endOffset: 3 } };
  expect(check(log)).toEqual({ kind: 'snapshot', snapshotId: { epoch: 4, endOffset: 5 } });
  logs.closeCleanly();
  const { log: again } = open(disk);
  expect(again.logStartOffset).toBe(0);
  expect(check(again)).toEqual(cutOff);
});

it('an offset inside an uncommitted batch splits it, also after a restart', () => {
  const disk = new MemoryDisk();
  disk.makeDirectory(DIRECTORY);
  const { logs, log } = open(disk);
  const tail = new MetadataLogTail(log);
  const payload = Array(3).fill({ kind: 'NoOpRecord' });
  for (const baseOffset of [0, 3]) {
    const batch = { baseOffset, leaderEpoch: 1, recordCount: 3, controls: null, payload };
    tail.appendAsLeader({ kind: 'appendAsLeader', ...batch }, 0);
  }
  const splitting = (of: MetadataLogTail) =>
    [0, 1, 2, 3, 4, 5, 6].filter((at) => of.splitsBatch(at));
  expect(splitting(tail)).toEqual([1, 2, 4, 5]);
  logs.closeCleanly();
  const loaded = new MetadataLogTail(open(disk).log);
  loaded.loadFrom(0, disk);
  expect(splitting(loaded)).toEqual([1, 2, 4, 5]);
});

/** Returns a log of three batches in epoch 2, and a snapshot file of one byte at its end. */
function writtenLog(): { disk: MemoryDisk; log: Log; view: QuorumLogView } {
  const disk = new MemoryDisk();
  disk.makeDirectory(DIRECTORY);
  const { logs, log: first } = open(disk);
  for (const baseOffset of [0, 1, 2]) {
    const header = { baseOffset, leaderEpoch: 2, isControl: false, wallMs: 0 };
    const value = encodeMetadataRecord({ kind: 'NoOpRecord' }, 0);
    first.appendAsLeader(encodeMetadataBatch(header, [{ key: null, value }]), 2, 0, 'replication');
  }
  logs.closeCleanly();
  const snapshotPath = `${DIRECTORY}/00000000000000000003-0000000002.checkpoint`;
  disk.writeFileAtomic(snapshotPath, Buffer.from('x'), true);
  const { log } = open(disk);
  const snapshots = new MetadataSnapshots(disk, DIRECTORY);
  return { disk, log, view: new QuorumLogView(log, new MetadataLogTail(log), snapshots) };
}

it('an unknown snapshot has no size, and a future epoch ends with the log', () => {
  const { view } = writtenLog();
  expect(view.snapshotSizeBytes({ endOffset: 3, epoch: 2 })).toBe(1);
  expect(view.snapshotSizeBytes({ endOffset: 3, epoch: 1 })).toBe(-1);
  expect(view.snapshotSizeBytes({ endOffset: 2, epoch: 2 })).toBe(-1);
  expect(view.endOffsetForEpoch(3)).toEqual({ epoch: 2, endOffset: 3 });
});

it('the log that was found at startup counts as flushed only up to a later truncation', () => {
  const { log, view } = writtenLog();
  expect(view.flushedEndOffset).toBe(3);
  log.truncateTo(1, 0);
  view.onTruncated(1);
  expect(view.flushedEndOffset).toBe(1);
});

it.each([61, 100, 150, 1000])('the log is read whole in chunks of %i bytes', (chunkBytes) => {
  const { log } = writtenLog();
  const offsets = [...readMetadataLogSync(log, 1, chunkBytes)].map((it) => it.baseOffset);
  expect(offsets).toEqual([1, 2]);
});

it.each([
  ['a record', -1],
  ['the length', 10],
])('reading the log names the position of a batch with damage in %s', (_, at) => {
  const { disk, log } = writtenLog();
  const path = `${DIRECTORY}/00000000000000000000.log`;
  const { length } = disk.readFile(path)!;
  const lastBatchAt = (length / 3) * 2;
  const handle = disk.open(path, false);
  disk.writeSync(handle, at < 0 ? length + at : lastBatchAt + at, Buffer.from([0x55]));
  expect(() => [...readMetadataLogSync(log, 0)]).toThrow(
    `${path} is damaged at byte ${lastBatchAt}`,
  );
});

it('a written batch can be read while a later one waits for its write', () => {
  const disk = new MemoryDisk();
  disk.makeDirectory(DIRECTORY);
  const { logs, log } = open(disk);
  for (const baseOffset of [0, 1]) {
    logs.writeQueued();
    const header = { baseOffset, leaderEpoch: 1, isControl: false, wallMs: 0 };
    const value = encodeMetadataRecord({ kind: 'NoOpRecord' }, 0);
    const batch = encodeMetadataBatch(header, [{ key: null, value }]);
    log.appendAsLeader(batch, 1, 0, 'replication');
  }
  expect([...readMetadataLogSync(log, 0)].map(({ baseOffset }) => baseOffset)).toEqual([0]);
});
