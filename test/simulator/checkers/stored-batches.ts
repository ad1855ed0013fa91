/** Reads what a simulated disk holds, without the broker's recovery code. */
import { crc32c } from '../../../src/base/crc32c.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import { type DecodedBatch, decodeBatches } from '../../../src/protocol/records/decode-batch.ts';

/** Positions in the header of a batch. */
const LENGTH_END = 12;
const CRC_END = 21;
const HEADER_BYTES = 61;

/** Returns the batches in the segments of a partition, such as `orders-0`: of each segment, those before any damage. */
export function storedBatches(disk: Disk, partition: string): DecodedBatch[] {
  const directory = `/data/${partition}`;
  if (!disk.exists(directory)) return [];
  return disk
    .list(directory)
    .map(({ name }) => name)
    .filter((name) => name.endsWith('.log'))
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
