/**
 * The Sendfile port of a `SimNet`. Every read from disk may become a range, however small. A range is read from its file
 * only when it is delivered, some ticks later, and the simulation fails if the file was closed or has changed by then.
 */
import type { Prng } from '../../src/base/prng.ts';
import type { Disk } from '../../src/broker/log/disk.ts';
import type { Sendfile } from '../../src/broker/log/sendfile.ts';
import { type Chunk, FileRange, type RangeFile } from '../../src/protocol/file-range.ts';
import type { SimConnection, SimNet } from './sim-net.ts';

const DELAY_PROBABILITY = 0.7;

export class SimSendfile implements Sendfile {
  readonly rangeBytesMin = 1;
  readonly copiesRanges = true;
  /** False simulates a system without `sendfile`. */
  isZeroCopy = true;
  /** The total over all restarts of the broker. */
  sentBytes = 0;
  /** The probability that bytes are not in the page cache, or that this is unknown. */
  coldProbability = 0.05;
  private readonly net: SimNet;
  private readonly disk: Disk;
  private readonly prng: Prng;
  private readonly expectedByRange: WeakMap<FileRange, Buffer> = new WeakMap();
  private readonly receiversByFile: WeakMap<RangeFile, Set<SimConnection>> = new WeakMap();

  constructor(net: SimNet, disk: Disk, prng: Prng) {
    this.net = net;
    this.disk = disk;
    this.prng = prng;
  }

  accepts(connectionId: number): boolean {
    return this.isZeroCopy && this.net.connections.has(connectionId);
  }

  prepare(): boolean {
    return true;
  }

  isCached(): boolean | null {
    if (!this.prng.chance(this.coldProbability)) return true;
    return this.prng.chance(0.5) ? false : null;
  }

  prefetch(): void {
    // The simulated disk has no page cache to fill.
  }

  send(connectionId: number, chunks: readonly Chunk[]): void {
    const connection = this.net.connections.get(connectionId);
    if (connection === undefined) return;
    for (const range of chunks.filter((it) => it instanceof FileRange)) {
      this.expectedByRange.set(range, this.read(range));
      const receivers = this.receiversByFile.get(range.file) ?? new Set();
      this.receiversByFile.set(range.file, receivers.add(connection));
    }
    connection.enqueue(chunks);
  }

  holds(file: RangeFile): boolean {
    return [...this.net.connections.values()].some(({ unsent }) =>
      unsent.some((it) => it instanceof FileRange && it.file === file),
    );
  }

  revoke(file: RangeFile): void {
    for (const connection of this.receiversByFile.get(file) ?? []) connection.reset();
  }

  /** Returns the bytes of the chunks, or null if their delivery is delayed. */
  resolve(chunks: readonly Chunk[]): Buffer | null {
    if (this.prng.chance(DELAY_PROBABILITY)) return null;
    return Buffer.concat(chunks.map((it) => (it instanceof FileRange ? this.transfer(it) : it)));
  }

  private transfer(range: FileRange): Buffer {
    const bytes = this.read(range);
    if (!bytes.equals(this.expectedByRange.get(range)!)) {
      throw new Error('a file range changed before it was sent');
    }
    this.sentBytes += bytes.length;
    return bytes;
  }

  private read({ file, positionBytes, length }: FileRange): Buffer {
    const bytes = Buffer.alloc(length);
    if (this.disk.readSync(file.handle, positionBytes, bytes) === length) return bytes;
    throw new Error('a file range ends after its file');
  }
}
