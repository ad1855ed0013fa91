/**
 * Reads for the checks in this folder. A check is a generator that yields each read that it needs, so that its caller
 * decides whether it blocks, completes in a later tick, or waits for a rate limit.
 */
export type ReadRequest = { readonly positionBytes: number; readonly target: Buffer };

/** The caller fills `target`, and resumes the generator with the number of bytes read. */
export type Reads<Result> = Generator<ReadRequest, Result, number>;

export const WINDOW_BYTES: number = 256 * 1024;

/** Runs a check to its end with blocking reads. */
export function runSync<Result>(
  reads: Reads<Result>,
  read: (positionBytes: number, target: Buffer) => number,
): Result {
  let step = reads.next(0);
  while (!step.done) step = reads.next(read(step.value.positionBytes, step.value.target));
  return step.value;
}

/** A sliding window over a file. */
export class FileWindow {
  buffer: Buffer;
  /** The size of the file. It shrinks if a read ends early. */
  sizeBytes: number;
  private startBytes = 0;
  private endBytes = 0;

  constructor(sizeBytes: number, buffer: Buffer | null = null) {
    this.sizeBytes = sizeBytes;
    this.buffer = buffer ?? Buffer.allocUnsafeSlow(Math.min(sizeBytes, WINDOW_BYTES));
  }

  has(positionBytes: number, sizeBytes: number): boolean {
    return positionBytes >= this.startBytes && positionBytes + sizeBytes <= this.endBytes;
  }

  /** Returns the index in `buffer` of a file position. */
  at(positionBytes: number): number {
    return positionBytes - this.startBytes;
  }

  /** Moves the window over these bytes. Returns false if the file ends before they do. */
  *load(positionBytes: number, sizeBytes: number): Reads<boolean> {
    if (this.has(positionBytes, sizeBytes)) return true;
    if (positionBytes + sizeBytes > this.sizeBytes) return false;
    if (sizeBytes > this.buffer.length) this.buffer = Buffer.allocUnsafeSlow(sizeBytes);
    const target = this.buffer.subarray(0, this.sizeBytes - positionBytes);
    const readBytes = yield { positionBytes, target };
    this.startBytes = positionBytes;
    this.endBytes = positionBytes + readBytes;
    if (readBytes < target.length) this.sizeBytes = this.endBytes;
    return readBytes >= sizeBytes;
  }
}
