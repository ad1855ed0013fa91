/** Loads ranges of files into the page cache, in Node's thread pool. */
import type { RangeFile } from '../../../protocol/file-range.ts';
import { fileDescriptorOf } from '../disk/linked-files.ts';
import type { LinuxCalls } from './linux-calls.ts';

type Prefetch = {
  readonly file: RangeFile;
  readonly positionBytes: number;
  readonly sizeBytes: number;
};

/** The pool's other two threads stay free for fsyncs, writes and the reads that a fetch waits for. */
const IN_FLIGHT_MAX = 2;
/** Further requests are dropped. A disk with such a backlog is busy anyway. */
const QUEUED_MAX = 64;

export class PrefetchQueue {
  private readonly calls: LinuxCalls;
  private readonly queued: Prefetch[] = [];
  private readonly inFlight: Set<Prefetch> = new Set();

  constructor(calls: LinuxCalls) {
    this.calls = calls;
  }

  add(file: RangeFile, positionBytes: number, sizeBytes: number): void {
    if (this.queued.length < QUEUED_MAX) this.queued.push({ file, positionBytes, sizeBytes });
    this.startQueued();
  }

  /** Returns whether a part of the range is being loaded. The kernel counts such pages as cached before they have arrived. */
  isLoading(file: RangeFile, positionBytes: number, sizeBytes: number): boolean {
    for (const it of this.inFlight) {
      const overlaps =
        it.positionBytes < positionBytes + sizeBytes &&
        positionBytes < it.positionBytes + it.sizeBytes;
      if (it.file === file && overlaps) return true;
    }
    return false;
  }

  private startQueued(): void {
    while (this.inFlight.size < IN_FLIGHT_MAX && this.queued.length > 0) {
      const prefetch = this.queued.shift()!;
      const { file, positionBytes, sizeBytes } = prefetch;
      // The file was closed meanwhile.
      if (file.handle < 0) continue;
      const descriptor = fileDescriptorOf(file.handle);
      // Without cachestat, reading ahead would cost every consumer of a warm log CPU time.
      if (this.calls.isCached(descriptor, positionBytes, sizeBytes) !== false) continue;
      this.inFlight.add(prefetch);
      void this.calls.load(descriptor, positionBytes, sizeBytes).then(() => {
        this.inFlight.delete(prefetch);
        this.startQueued();
      });
    }
  }
}
