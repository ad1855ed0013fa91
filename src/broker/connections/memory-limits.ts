/**
 * Divides `odradek.buffer.bytes` among requests, responses and caches. Each has its own share, so that none of them can
 * take the memory that another needs to make progress. `runtime/memory/memory-budget.ts` enforces the first two.
 */
import type { KafkaConfig } from '../core/config/kafka-config.ts';

export type MemoryLimits = {
  /** Produce requests that are being received or wait to be handled. */
  readonly produceBytes: number;
  /** Large requests of all other APIs, including those of followers. */
  readonly otherRequestBytes: number;
  /** The memory that unsent responses reference. */
  readonly responseBytes: number;
  /** The number of connections that may use `LARGE_COPY_BYTES`. */
  readonly largeCopierCount: number;
  /** Idle buffers for later requests. */
  readonly receivePoolBytes: number;
  /** Disk reads in flight. Their cache and their idle buffers may take 4.5 times as much again (`ColdReads`). */
  readonly coldReadBytes: number;
};

/** A request up to this size is read without a reservation, so heartbeats, commits and most fetches never wait. */
export const SMALL_REQUEST_BYTES_MAX: number = 64 * 1024;

/**
 * The bytes that a connection encrypts, or reads from a file, at a time. TLS keeps a buffer of that size for the life of the
 * connection. The small size is one TLS record, and takes about half as much CPU time again for each byte.
 */
export const SMALL_COPY_BYTES: number = 16 * 1024;
export const LARGE_COPY_BYTES: number = 256 * 1024;

/**
 * How much of the response memory is in use. From a quarter on it is `high`, and consumers get records that need little
 * memory. While it is `exhausted`, a fetch whose records would need more waits.
 */
export const MemoryPressure = { none: 0, high: 1, exhausted: 2 } as const;
export type MemoryPressure = (typeof MemoryPressure)[keyof typeof MemoryPressure];

export function memoryLimits(config: KafkaConfig): MemoryLimits {
  const shareBytes = Math.floor(config.long('odradek.buffer.bytes') / 24);
  const queuedBytes = config.long('queued.max.request.bytes');
  return {
    produceBytes: queuedBytes > 0 ? queuedBytes : 4 * shareBytes,
    otherRequestBytes: shareBytes,
    responseBytes: 4 * shareBytes,
    largeCopierCount: Math.floor((2 * shareBytes) / LARGE_COPY_BYTES),
    receivePoolBytes: 4 * shareBytes,
    coldReadBytes: 2 * shareBytes,
  };
}
