/**
 * Implements the Sendfile port for the connections of a `TcpServer`. If the system call is unavailable or fails for any
 * reason other than the peer, the broker logs that once and copies records from then on. A range that cannot be transferred,
 * as on a TLS connection, is read from its file piece by piece. Each piece is then encrypted while it is still in the CPU cache.
 */
import { constants } from 'node:os';
import type { BrokerLogger } from '../../../base/logger.ts';
import { nowMs } from '../../../platform/real-time.ts';
import type { Chunk, RangeFile } from '../../../protocol/file-range.ts';
import type { Disk } from '../../log/disk.ts';
import type { Sendfile } from '../../log/sendfile.ts';
import { processDescriptors } from '../descriptor-budget.ts';
import { fileDescriptorOf } from '../disk/linked-files.ts';
import { ReadLatencyTracker } from '../disk/read-latency-tracker.ts';
import type { LinuxCalls } from './linux-calls.ts';
import { PrefetchQueue } from './prefetch-queue.ts';
import { descriptorOf, isEncrypted, type RangeSender } from './send-queue.ts';
import type { ServerConnection } from './server-connection.ts';

/** The native package is loaded after this many bytes were copied, so that a broker with little data never loads it. */
const LOAD_AFTER_BYTES = 4 * 1024 * 1024;
/** The size of the reads whose durations `ReadLatencyTracker` expects. */
const TIMED_BYTES = 1024 * 1024;
/** The errors of a socket that is full or broken. The write that follows waits, or reports the error. */
const SOCKET_ERRORS = [
  'EAGAIN',
  'EINTR',
  'EPIPE',
  'ECONNRESET',
  'ECONNABORTED',
  'ENOTCONN',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOBUFS',
  'ENOMEM',
] as const;

export class SocketSendfile implements Sendfile, RangeSender {
  /** Ranges of 64 KiB take as much CPU time as copies do. */
  readonly rangeBytesMin: number = 256 * 1024;
  sentBytes = 0;
  /** A slow reader would keep a file open for long, and Windows does not rename the directory of an open file. */
  copiesRanges: boolean = process.platform !== 'win32';
  private readonly connections: ReadonlyMap<number, ServerConnection>;
  private readonly logger: BrokerLogger;
  private readonly load: (() => LinuxCalls) | null;
  private readonly readSync: Disk['readSync'];
  private readonly queuedCountByFile: Map<RangeFile, number> = new Map();
  /** The durations of transfers and reads, which wait for the disk if the bytes are not in the page cache. */
  private readonly latency: ReadLatencyTracker = new ReadLatencyTracker();
  private calls: LinuxCalls | null = null;
  private prefetches: PrefetchQueue | null = null;
  private isUnavailable: boolean;
  private copiedBytes = 0;
  /** The pieces that `read` has not reported to `latency` yet. */
  private unreportedBytes = 0;
  private unreportedMs = 0;

  /** `load` is null if the system call must not be used. */
  constructor(
    connections: ReadonlyMap<number, ServerConnection>,
    logger: BrokerLogger,
    load: (() => LinuxCalls) | null,
    readSync: Disk['readSync'],
  ) {
    this.isUnavailable = load === null;
    this.readSync = readSync;
    this.connections = connections;
    this.logger = logger;
    this.load = load;
  }

  get canTransfer(): boolean {
    return this.calls !== null && !this.isUnavailable;
  }

  accepts(connectionId: number): boolean {
    const socket = this.connections.get(connectionId)?.socket;
    if (this.isUnavailable || socket === undefined) return false;
    return isEncrypted(socket) || descriptorOf(socket) >= 0;
  }

  prepare(sizeBytes: number): boolean {
    if (this.isUnavailable) return false;
    if (this.calls !== null) return true;
    this.copiedBytes += sizeBytes;
    if (this.copiedBytes <= LOAD_AFTER_BYTES) return false;
    try {
      this.calls = this.load!();
    } catch (error) {
      this.isUnavailable = true;
      const [reason] = (error as Error).message.split('\n');
      this.logger.info(`sendfile is unavailable, so fetched records are copied: ${reason}`);
    }
    return !this.isUnavailable;
  }

  /** If the kernel cannot tell, slow transfers show that the page cache is cold. */
  isCached(
    file: RangeFile,
    positionBytes: number,
    sizeBytes: number,
    mayEstimate = true,
  ): boolean | null {
    if (this.prefetches?.isLoading(file, positionBytes, sizeBytes) === true) return false;
    const isCached =
      this.calls?.isCached(fileDescriptorOf(file.handle), positionBytes, sizeBytes) ?? null;
    if (isCached !== null || !mayEstimate || this.latency.isFast) return isCached;
    this.latency.onReadInPool();
    return false;
  }

  prefetch(file: RangeFile, positionBytes: number, sizeBytes: number): void {
    if (!this.prepare(sizeBytes)) return;
    this.prefetches ??= new PrefetchQueue(this.calls!);
    this.prefetches.add(file, positionBytes, sizeBytes);
  }

  send(connectionId: number, chunks: readonly Chunk[]): void {
    this.connections.get(connectionId)?.enqueue(chunks);
  }

  holds(file: RangeFile): boolean {
    return this.queuedCountByFile.has(file);
  }

  revoke(file: RangeFile): void {
    for (const connection of this.connections.values()) connection.revoke(file);
  }

  /** Revokes the files of all queued ranges. Call it before closing files that are still pinned. */
  revokeQueued(): void {
    for (const file of [...this.queuedCountByFile.keys()]) this.revoke(file);
  }

  transfer(socket: number, file: RangeFile, positionBytes: number, sizeBytes: number): number {
    const startMs = nowMs();
    const result = this.calls!.sendfile(
      socket,
      fileDescriptorOf(file.handle),
      positionBytes,
      sizeBytes,
    );
    if (result >= 0) {
      this.latency.onReadInLoop((nowMs() - startMs) / Math.max(1, result / TIMED_BYTES));
      this.sentBytes += result;
      return result;
    }
    if (!SOCKET_ERRORS.some((name) => constants.errno[name] === -result)) {
      const known = Object.entries(constants.errno).find(([, code]) => code === -result);
      this.isUnavailable = true;
      this.warn(known?.[0] ?? `errno ${-result}`);
    }
    return 0;
  }

  read({ handle }: RangeFile, positionBytes: number, target: Uint8Array): boolean {
    let reason = 'a segment file is shorter than expected';
    try {
      const startMs = nowMs();
      const sizeBytes = this.readSync(handle, positionBytes, target);
      this.onPieceRead(sizeBytes, nowMs() - startMs);
      if (sizeBytes === target.length) return true;
    } catch (error) {
      reason = (error as Error).message;
    }
    // The log reports the damage when it reads the bytes itself.
    if (this.copiesRanges) this.warn(reason);
    this.copiesRanges = false;
    this.isUnavailable = true;
    return false;
  }

  count(file: RangeFile, change: 1 | -1): void {
    const { queuedCountByFile } = this;
    const { size } = queuedCountByFile;
    const count = (queuedCountByFile.get(file) ?? 0) + change;
    if (count > 0) queuedCountByFile.set(file, count);
    else queuedCountByFile.delete(file);
    processDescriptors().sendingCount += queuedCountByFile.size - size;
  }

  private onPieceRead(sizeBytes: number, tookMs: number): void {
    this.unreportedBytes += sizeBytes;
    this.unreportedMs += tookMs;
    if (this.unreportedBytes < TIMED_BYTES) return;
    this.latency.onReadInLoop(this.unreportedMs);
    this.unreportedBytes = 0;
    this.unreportedMs = 0;
  }

  private warn(reason: string): void {
    this.logger.warn(`sendfile failed, so fetched records are copied from now on: ${reason}`);
  }
}
