/**
 * The worker thread that validates batches for log recovery (`BatchChecks`). The function is passed to the thread as
 * source text, because no single file path works for every way of running this code. It must not reference anything
 * outside itself.
 */
import type { MessagePort } from 'node:worker_threads';
import type { UncheckedLog } from '../../log/batch-checks.ts';

export type BatchCheckJob = {
  /** The logs to validate. Workers start with the last one. */
  readonly logs: readonly UncheckedLog[];
  /**
   * The state of each log, in shared memory. 0: unclaimed. 1: claimed. 2: validated, and its `CheckedLog` has been
   * posted. One more element at the end counts the reads, as a sign of progress.
   */
  readonly states: Int32Array;
  readonly port: MessagePort;
  /** Resolved path of `@node-rs/crc32`. */
  readonly crcPath: string;
};

/** A worker's result for one log. `CheckedBatches` describes the format of `batches`. */
export type CheckedLog = {
  readonly index: number;
  readonly files: readonly { readonly name: string; readonly batches: Uint8Array }[];
};

export function checkBatches(order: BatchCheckJob, load: NodeJS.Require): void {
  const fs = load('node:fs') as typeof import('node:fs');
  const { crc32c } = load(order.crcPath) as { crc32c(input: Uint8Array): number };
  const headerBytes = 61;
  const crcStart = 21;
  /** Memory left for the batch headers that this worker returns. With small batches, headers are most of a log. */
  let keptBytesLeft = 16 * 1024 * 1024;
  /** Collects the batch headers of one file. A buffer per batch would take several times as much memory. */
  let kept = Buffer.allocUnsafeSlow(64 * 1024);
  let window = Buffer.allocUnsafeSlow(256 * 1024);

  const checkFile = (path: string): Uint8Array => {
    const file = fs.openSync(path, 'r');
    const { size } = fs.fstatSync(file);
    let keptBytes = 0;
    let start = 0;
    let end = 0;
    const keep = (at: number, sizeBytes: number): void => {
      while (keptBytes + sizeBytes > kept.length) kept = Buffer.concat([kept], 2 * kept.length);
      keptBytes += window.copy(kept, keptBytes, at, at + sizeBytes);
      keptBytesLeft -= sizeBytes;
    };
    const ensure = (position: number, sizeBytes: number): boolean => {
      if (position + sizeBytes <= end) return true;
      if (position + sizeBytes > size) return false;
      if (sizeBytes > window.length) window = Buffer.allocUnsafeSlow(sizeBytes);
      Atomics.add(order.states, order.logs.length, 1);
      start = position;
      end = position + fs.readSync(file, window, 0, window.length, position);
      return position + sizeBytes <= end;
    };
    let position = 0;
    while (keptBytesLeft > 0 && ensure(position, headerBytes)) {
      const sizeBytes = 12 + window.readInt32BE(position - start + 8);
      if (window[position - start + 16] !== 2 || sizeBytes < headerBytes) break;
      if (!ensure(position, sizeBytes)) break;
      const at = position - start;
      if (crc32c(window.subarray(at + crcStart, at + sizeBytes)) !== window.readUInt32BE(at + 17)) {
        break;
      }
      const isControl = (window.readInt16BE(at + crcStart) & 0x20) !== 0;
      keep(at, isControl ? sizeBytes : headerBytes);
      position += sizeBytes;
    }
    fs.closeSync(file);
    return new Uint8Array(kept.subarray(0, keptBytes));
  };

  for (let index = order.logs.length - 1; index >= 0 && keptBytesLeft > 0; index--) {
    if (Atomics.compareExchange(order.states, index, 0, 1) !== 0) continue;
    const { directory, recoveryPoint } = order.logs[index]!;
    const files: { name: string; batches: Uint8Array }[] = [];
    try {
      const names = fs.readdirSync(directory).filter((name) => /^\d{20}\.log$/.test(name));
      names.sort();
      const next = names.findIndex((name) => Number(name.slice(0, 20)) > recoveryPoint);
      const first = next < 0 ? names.length - 1 : next - 1;
      for (const name of names.slice(Math.max(0, first))) {
        files.push({ name, batches: checkFile(`${directory}/${name}`) });
      }
    } catch {
      // Ignore the I/O error: the main thread reads the same file, gets the same error and reports it.
    }
    const memory = files.map(({ batches }) => batches.buffer as ArrayBuffer);
    order.port.postMessage({ index, files }, memory);
    Atomics.store(order.states, index, 2);
    Atomics.notify(order.states, index);
  }
  order.port.close();
}
