/**
 * Measures the CPU time of the calling thread, which excludes the time that the event loop was preempted.
 *
 * Node provides it from 23.9 on. With older versions, Linux provides it at the resolution of the kernel tick (1 to 4
 * ms). Other systems offer only the CPU time of the whole process, including the GC, compiler and I/O threads.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { orElse } from '../../base/or-else.ts';

type CpuUsage = () => NodeJS.CpuUsage;

/** The first field of this file is the thread's CPU time in nanoseconds. */
const LINUX_PATH = '/proc/thread-self/schedstat';
const LINE_BYTES_MAX = 64;
const ZERO = 0x30;
const NINE = 0x39;

export class ThreadClock {
  private readonly usage: CpuUsage | null = null;
  private file: number | null;
  private readonly line: Buffer;

  constructor() {
    const { threadCpuUsage } = process as { threadCpuUsage?: CpuUsage };
    this.line = Buffer.alloc(LINE_BYTES_MAX);
    this.file = threadCpuUsage === undefined ? tryOpen() : null;
    // Do not use the `/proc` file if it reports 0, as it does on a kernel without scheduler statistics.
    if (this.readMs() === 0) this.close();
    this.usage = this.file === null ? (threadCpuUsage ?? process.cpuUsage) : null;
  }

  /** Returns the CPU time since an arbitrary origin. */
  readMs(): number {
    if (this.file !== null) return this.readFileMs(this.file);
    if (this.usage === null) return 0;
    const { user, system } = this.usage.call(process);
    return (user + system) / 1000;
  }

  /** Closes the `/proc` file. The clock must not be read afterwards. */
  close(): void {
    if (this.file !== null) closeSync(this.file);
    this.file = null;
  }

  private readFileMs(file: number): number {
    const sizeBytes = readSync(file, this.line, 0, LINE_BYTES_MAX, 0);
    let nanos = 0;
    for (let i = 0; i < sizeBytes; i++) {
      const digit = this.line[i]!;
      if (digit < ZERO || digit > NINE) break;
      nanos = nanos * 10 + digit - ZERO;
    }
    return nanos / 1e6;
  }
}

function tryOpen(): number | null {
  if (process.platform !== 'linux') return null;
  return orElse(() => openSync(LINUX_PATH, 'r'), null);
}
