/** Damages a file of a simulated disk as a failing drive or a careless operator would. The change is durable. */
import type { Prng } from '../../src/base/prng.ts';
import type { Disk } from '../../src/broker/log/disk.ts';
import {
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  hasWholeBatch,
} from '../../src/protocol/records/record-batch.ts';

/** `flip` changes one bit, and `bytes` up to eight bytes. `sector` overwrites a sector with random bytes, and `zero` with zeros. */
export const DAMAGE_KINDS = ['flip', 'zero', 'truncate', 'remove', 'bytes', 'sector'] as const;
export type DamageKind = (typeof DAMAGE_KINDS)[number];

/** The position and size of each field of a batch header. */
export const HEADER_FIELDS = {
  baseOffset: [0, 8],
  length: [8, 4],
  leaderEpoch: [12, 4],
  magic: [16, 1],
  crc: [17, 4],
  attributes: [21, 2],
  lastOffsetDelta: [23, 4],
  baseTimestamp: [27, 8],
  maxTimestamp: [35, 8],
  producerId: [43, 8],
  producerEpoch: [51, 2],
  baseSequence: [53, 4],
  recordCount: [57, 4],
} as const;
export type HeaderField = keyof typeof HEADER_FIELDS;
export type BatchPart = HeaderField | 'records';

const SECTOR_BYTES = 512;
const RUN_BYTES_MAX = 8;

/**
 * Damages a file at a random place, and returns a description. Returns null if the file is missing or has nothing to
 * damage. With `part`, `flip` and `bytes` hit that part of a random batch of a `.log` file. Open handles see the change,
 * except for a removal, as on Linux.
 */
export function damageFile(
  disk: Disk,
  path: string,
  kind: DamageKind,
  prng: Prng,
  part?: BatchPart,
): string | null {
  const content = disk.readFile(path);
  if (content === null) return null;
  if (kind === 'remove') {
    disk.remove(path);
    disk.flushDirectorySync(path.slice(0, path.lastIndexOf('/')));
    return `removed ${path}`;
  }
  if (content.length === 0) return null;
  const batches = path.endsWith('.log') ? batchPositions(content) : [];
  const batchAt = batches.length === 0 ? -1 : batches[prng.below(batches.length)]!;
  let at = prng.below(content.length);
  if (kind === 'truncate') {
    // A cut between two batches leaves nothing that looks broken.
    if (batchAt >= 0 && prng.chance(0.5)) at = batchAt;
    change(disk, path, (file) => disk.truncate(file, at));
    return `truncated ${path} to ${at} bytes`;
  }
  if (kind === 'zero' || kind === 'sector') {
    const start = at - (at % SECTOR_BYTES);
    const sector = content.subarray(start, start + SECTOR_BYTES);
    const bytes = kind === 'zero' ? Buffer.alloc(sector.length) : scrambled(sector, prng);
    change(disk, path, (file) => disk.writeSync(file, start, bytes));
    return `${kind === 'zero' ? 'zeroed' : 'overwrote'} ${bytes.length} bytes at ${start} of ${path}`;
  }
  let end = content.length;
  if (part !== undefined) {
    if (batchAt < 0) return null;
    const [start, sizeBytes] =
      part === 'records'
        ? [HEADER_SIZE_BYTES, batchSizeBytes(content, batchAt) - HEADER_SIZE_BYTES]
        : HEADER_FIELDS[part];
    if (sizeBytes <= 0) return null;
    end = batchAt + start + sizeBytes;
    // A low byte gives a plausible value, which is the hardest to detect.
    at = batchAt + start + (prng.chance(0.5) ? sizeBytes - 1 : prng.below(sizeBytes));
  }
  if (kind === 'bytes') {
    const old = content.subarray(at, Math.min(end, at + 1 + prng.below(RUN_BYTES_MAX)));
    const [text, bytes] = [old.toString('hex'), scrambled(old, prng)];
    change(disk, path, (file) => disk.writeSync(file, at, bytes));
    return `changed 0x${text} to 0x${bytes.toString('hex')} at byte ${at} of ${path}`;
  }
  const mask = 1 << prng.below(8);
  flipBits(disk, path, at, mask);
  return `flipped 0x${mask.toString(16)} in byte ${at} of ${path}`;
}

/** Returns random bytes, each of which differs from the original. */
function scrambled(original: Buffer, prng: Prng): Buffer {
  return Buffer.from(original.map((byte) => byte ^ (1 + prng.below(255))));
}

export function flipBits(disk: Disk, path: string, positionBytes: number, mask: number): void {
  const byte = disk.readFile(path)![positionBytes]! ^ mask;
  change(disk, path, (file) => disk.writeSync(file, positionBytes, Buffer.of(byte)));
}

/** Returns the position of each batch of a `.log` file. */
export function batchPositions(content: Buffer): number[] {
  const positions: number[] = [];
  for (let at = 0; hasWholeBatch(content, at, content.length); at += batchSizeBytes(content, at)) {
    positions.push(at);
  }
  return positions;
}

function change(disk: Disk, path: string, action: (file: number) => void): void {
  const file = disk.open(path, false);
  action(file);
  disk.flushSync(file);
  disk.close(file);
}
