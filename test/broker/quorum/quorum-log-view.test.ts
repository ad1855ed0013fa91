import { expect, it } from 'vitest';
import type { BrokerLogger } from '../../../src/base/logger.ts';
import { Prng } from '../../../src/base/prng.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { checkPosition } from '../../../src/broker/core/raft/log-position.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { metadataLogConfig, openMetadataLog } from '../../../src/broker/quorum/metadata-log.ts';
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
