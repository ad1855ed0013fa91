/** The rows of a result on their way from a driver to their reader. A full queue pauses the socket, which bounds memory. */

/** The size at which a batch of rows is complete. A batch exceeds it by at most one row. */
export const BATCH_BYTES: number = 4 * 1024 * 1024;
/** The memory that a cell takes besides its content. */
const CELL_BYTES = 16;

/** Estimates the memory of a row. A character counts as one byte. */
export function rowBytes(row: readonly unknown[]): number {
  let bytes = row.length * CELL_BYTES;
  for (const cell of row)
    if (typeof cell === 'string' || cell instanceof Uint8Array) bytes += cell.length;
  return bytes;
}

export class RowQueue<Row extends readonly unknown[]> {
  private readonly flow: { pause(): void; resume(): void };
  private rows: Row[] = [];
  private bytes = 0;
  private hasEnded = false;
  private failure: Error | null = null;
  private wake: (() => void) | null = null;

  constructor(flow: { pause(): void; resume(): void }) {
    this.flow = flow;
  }

  push(row: Row): void {
    this.rows.push(row);
    this.bytes += rowBytes(row);
    if (this.bytes >= BATCH_BYTES) this.flow.pause();
    this.wake?.();
  }

  /** Ends the result, with the error that cut it off if there is one. */
  end(failure: Error | null = null): void {
    this.hasEnded = true;
    this.failure ??= failure;
    this.wake?.();
  }

  /** Returns the rows that have arrived, and waits for at least one. It returns none only at the end of the result. */
  async take(): Promise<Row[]> {
    if (this.rows.length === 0 && !this.hasEnded) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
      this.wake = null;
    }
    if (this.failure !== null) throw this.failure;
    const { rows } = this;
    const wasFull = this.bytes >= BATCH_BYTES;
    this.rows = [];
    this.bytes = 0;
    if (wasFull) this.flow.resume();
    return rows;
  }
}
