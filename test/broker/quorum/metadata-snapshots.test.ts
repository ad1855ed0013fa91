import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { MetadataSnapshots } from '../../../src/broker/quorum/metadata-snapshots.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { decodeSnapshot } from '../../../src/broker/storage/snapshot-file.ts';
import { StorageError } from '../../../src/broker/storage/storage-format.ts';

const DIRECTORY = '/d/__cluster_metadata-0';
/** A snapshot written by Apache Kafka 4.3.1. */
const CONTENT = readFileSync(
  new URL(
    '../../fixtures/cluster-metadata/00000000000000000326-0000000003.checkpoint',
    import.meta.url,
  ),
);
const TIMESTAMP_MS = decodeSnapshot(CONTENT)!.lastContainedLogTimestampMs;
const OLD = '00000000000000000326-0000000003.checkpoint';
const NEW = '00000000000000000400-0000000003.checkpoint';

/** A disk that throws if a whole file is read. */
class StartDisk extends MemoryDisk {
  override readFile(): Buffer | null {
    throw new Error('read as a whole');
  }
}

function open(disk: MemoryDisk, old: Buffer): MetadataSnapshots {
  disk.makeDirectory(DIRECTORY);
  disk.writeFileAtomic(`${DIRECTORY}/${OLD}`, old, false);
  disk.writeFileAtomic(`${DIRECTORY}/${NEW}`, CONTENT, false);
  return new MetadataSnapshots(disk, DIRECTORY);
}

function deleteOlderThan(snapshots: MetadataSnapshots, ageMs: number, wallMs: number): number {
  return snapshots.deleteOld(0, -1, ageMs, wallMs);
}

describe('MetadataSnapshots', () => {
  it('reads the age of snapshots from earlier runs from their headers only', () => {
    expect(TIMESTAMP_MS).toBeGreaterThan(0);
    const snapshots = open(new StartDisk(), CONTENT);
    expect(deleteOlderThan(snapshots, 1000, TIMESTAMP_MS + 1000)).toBe(-1);
    expect(deleteOlderThan(snapshots, 1000, TIMESTAMP_MS + 1001)).toBe(400);
    expect(snapshots.files.map(({ endOffset }) => endOffset)).toEqual([400]);
  });

  it('treats an old snapshot without a header as expired', () => {
    const snapshots = open(new StartDisk(), CONTENT.subarray(0, 20));
    expect(deleteOlderThan(snapshots, TIMESTAMP_MS, TIMESTAMP_MS + 1)).toBe(400);
  });

  it('names the corrupt file when the latest snapshot cannot be loaded', () => {
    const disk = new MemoryDisk();
    const snapshots = open(disk, CONTENT);
    disk.writeFileAtomic(`${DIRECTORY}/${NEW}`, CONTENT.subarray(0, 300), false);
    expect(() => snapshots.loadLatest()).toThrow(StorageError);
    expect(() => snapshots.loadLatest()).toThrow(`${DIRECTORY}/${NEW} is damaged`);
  });

  it('deletes the oldest snapshot only above retention.bytes if there is no time limit', () => {
    const snapshots = open(new MemoryDisk(), CONTENT);
    const totalBytes = 2 * CONTENT.length + 100;
    expect(snapshots.deleteOld(100, totalBytes, -1, 2 * TIMESTAMP_MS)).toBe(-1);
    expect(snapshots.deleteOld(100, totalBytes - 1, -1, 2 * TIMESTAMP_MS)).toBe(400);
    expect(snapshots.deleteOld(100, 0, 0, 2 * TIMESTAMP_MS)).toBe(-1);
  });

  it('installs a fetched snapshot only if it is whole, and restarts its file at position 0', () => {
    const disk = new MemoryDisk();
    const snapshots = open(disk, CONTENT);
    const id = { endOffset: 500, epoch: 3 };
    expect(snapshots.install(id)).toBeNull();
    snapshots.writeChunk(id, 0, CONTENT.subarray(0, 300));
    expect(snapshots.install(id)).toBeNull();
    expect(disk.list(DIRECTORY).map(({ name }) => name)).toEqual([OLD, NEW]);
    snapshots.writeChunk(id, 0, Buffer.concat([CONTENT, CONTENT]));
    snapshots.writeChunk(id, 0, CONTENT.subarray(0, 300));
    snapshots.writeChunk(id, 300, CONTENT.subarray(300));
    expect(snapshots.install(id)).toMatchObject({ endOffset: 500, quorumEpoch: 3 });
    expect(snapshots.readChunk(id, 0, 2 * CONTENT.length).equals(CONTENT)).toBe(true);
  });
});
