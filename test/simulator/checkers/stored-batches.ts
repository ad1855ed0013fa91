/** Reads what a simulated disk holds, without the broker's recovery code. */
import { crc32c } from '../../../src/base/crc32c.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import { withPendingChanges } from '../../../src/broker/runtime/disk/deferring-disk.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { type DecodedBatch, decodeBatches } from '../../../src/protocol/records/decode-batch.ts';

export const LOG_DIR = '/data';
/** Positions in the header of a batch. */
const LENGTH_END = 12;
const CRC_END = 21;
const HEADER_BYTES = 61;

/** Returns the disk with its pending renames and removals applied. That changes files, so it happens in a copy. */
export function settledView(disk: Disk): Disk {
  if (!disk.exists(`${LOG_DIR}/.pending-changes`)) return disk;
  const copy = new MemoryDisk();
  const copyTree = (directory: string): void => {
    copy.makeDirectory(directory);
    for (const { name, isDirectory } of disk.list(directory)) {
      const path = `${directory}/${name}`;
      if (isDirectory) copyTree(path);
      else copy.writeFileAtomic(path, disk.readFile(path)!, false);
    }
  };
  copyTree(LOG_DIR);
  return withPendingChanges(copy, [LOG_DIR]);
}

/** Returns the batches in the segments of a partition, such as `orders-0`: of each segment, those before any damage. */
export function storedBatches(disk: Disk, partition: string): DecodedBatch[] {
  return batchesIn(disk, `${LOG_DIR}/${partition}`, '');
}

/** Returns the batches that the replica has set aside when it truncated the partition. */
export function setAsideBatches(disk: Disk, partition: string): DecodedBatch[] {
  return batchesIn(disk, LOG_DIR, `.${partition}.`);
}

function batchesIn(disk: Disk, directory: string, namePart: string): DecodedBatch[] {
  if (!disk.exists(directory)) return [];
  const names = disk.list(directory).map(({ name }) => name);
  return names
    .filter((name) => name.endsWith('.log') && name.includes(namePart))
    .sort()
    .flatMap((name) => intactBatches(disk.readFile(`${directory}/${name}`)!));
}

function intactBatches(file: Buffer): DecodedBatch[] {
  const batches: DecodedBatch[] = [];
  for (let at = 0; at + LENGTH_END <= file.length; ) {
    const end = at + LENGTH_END + file.readUInt32BE(at + 8);
    if (end > file.length || end < at + HEADER_BYTES) break;
    if (crc32c(file, at + CRC_END, end) !== file.readUInt32BE(at + CRC_END - 4)) break;
    batches.push(...decodeBatches(file.subarray(at, end)));
    at = end;
  }
  return batches;
}
