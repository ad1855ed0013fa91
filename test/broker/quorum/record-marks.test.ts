import { expect, it, vi } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { metadataLogConfig, openMetadataLog } from '../../../src/broker/quorum/metadata-log.ts';
import { MetadataLogTail } from '../../../src/broker/quorum/metadata-log-tail.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';

const NO_OP = { kind: 'NoOpRecord' } as const;

/** Returns a log with one batch of two records for each of `epochs`. */
function logWith(epochs: readonly number[]) {
  const disk = new MemoryDisk();
  disk.makeDirectory('/d');
  const directories = [{ path: '/d', directoryId: ZERO_UUID }];
  const logger = { debug() {}, info() {}, warn: vi.fn(), error() {} };
  const logs = new LogManager(disk, { directories, logger, prng: new Prng(1) });
  logs.loadAll(0, 0);
  const log = openMetadataLog(logs, metadataLogConfig(1024 * 1024, 1e9), '/d', 0);
  const tail = new MetadataLogTail(log);
  const append = (leaderEpoch: number, wallMs: number): void => {
    const batch = { baseOffset: log.logEndOffset, leaderEpoch, payload: [NO_OP, NO_OP] };
    tail.appendAsLeader({ kind: 'appendAsLeader', controls: null, ...batch }, wallMs);
    logs.writeQueued();
  };
  for (const [i, epoch] of epochs.entries()) append(epoch, i);
  return { tail, append, disk, logger };
}

it('a record has the same mark in memory and, once it has left the index, in its segment', () => {
  const { tail, append } = logWith([1, 1, 2]);
  const marks = () => [0, 1, 2, 3, 4, 5].map((offset) => tail.marks.at(offset)!);
  const indexed = marks();
  expect(indexed.map(({ epoch }) => epoch)).toEqual([1, 1, 1, 1, 2, 2]);
  expect(new Set(indexed.map(({ fingerprint }) => fingerprint)).size).toBe(3);
  for (let i = 0; i < 5000; i++) append(3, 10);
  expect(marks()).toEqual(indexed);
});

it('a batch that cannot be read has no mark, and is reported once', () => {
  const { tail, append, disk, logger } = logWith([1]);
  for (let i = 0; i < 5000; i++) append(3, 10);
  vi.spyOn(disk, 'readSync').mockImplementation(() => {
    throw new Error('EIO');
  });
  expect([0, 2].map((offset) => tail.marks.at(offset))).toEqual([null, null]);
  expect(logger.warn.mock.calls).toEqual([[expect.stringMatching(/offset 0 .*EIO/)]]);
});

it('a truncated record loses its mark to the record that replaces it', () => {
  const { tail, append } = logWith([1, 1]);
  const before = tail.marks.at(2)!;
  tail.truncate(2, 0);
  expect(tail.marks.at(2)).toBeNull();
  append(1, 99);
  expect(tail.marks.at(2)!.fingerprint).not.toBe(before.fingerprint);
});

it('metadata records prove that the earlier epochs are committed, but not their own', () => {
  expect(logWith([1, 1]).tail.provenEndOffset).toBe(0);
  expect(logWith([1, 1, 4, 4]).tail.provenEndOffset).toBe(4);
});
