/**
 * The limit for the data of a broker in memory. Without `odradek.memory.bytes`, the data may grow until only a reserve of
 * the container's or machine's memory is left. Other brokers and the tests share that memory, so it is measured repeatedly.
 *
 * Above three quarters of the limit, the broker applies retention twice a second and ignores `file.delete.delay.ms`.
 */
import { nowMs } from '../../../platform/real-time.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import type { SpaceLimit } from '../disk/memory-disk.ts';
import { measureSystemMemory, type SystemMemory } from './system-memory.ts';

const MIB = 1024 * 1024;
/** A broker with less data is not the cause of a shortage. */
const LIMIT_BYTES_MIN = 16 * MIB;
/** The memory that stays free for requests in flight, replicas and consumers. */
const RESERVE = { share: 1 / 8, bytesMin: 40 * MIB, bytesMax: 128 * MIB };
/** The share of the reserve that stays free while new data replaces deleted data. */
const RESERVE_SHARE_ON_REUSE = 1 / 5;
/** A measurement holds for this time, and until the data has changed by this share of the room. */
const MEASUREMENT = { ageMsMax: 100, roomShare: 1 / 32 };
/** Far below the minimum limit, only the metrics need a measurement. */
const SMALL_DATA = { bytesMax: LIMIT_BYTES_MIN / 2, ageMsMax: 60_000 };
const COLLECTION_INTERVAL_MS = 5000;
/** What a broker may store while others have filled the limit that it shares with them. */
const SHARE_BYTES_MIN = MIB;

/** Returns the current limit for data of this size. */
export type LimitAt = (usedBytes: number) => number;

/** Returns the configured limit, or else `shared`, or else an adaptive limit for this broker alone. */
export function memoryDiskLimit(config: KafkaConfig, shared?: LimitAt): SpaceLimit {
  const limitBytes = config.long('odradek.memory.bytes');
  return limitBytes > 0 ? limitBytes : (shared ?? adaptiveLimit());
}

function adaptiveLimit(): LimitAt {
  const limit = new AdaptiveLimit();
  return (usedBytes) => limit.at(usedBytes);
}

export type LimitShare = {
  readonly limitAt: LimitAt;
  /** Stops counting the data of a broker that has ended. */
  release(): void;
};

/** One limit for the total data of several brokers. With separate limits, each would count on the same free memory. */
export class SharedLimit {
  private readonly totalLimitAt: LimitAt;
  private totalBytes: number = 0;

  constructor(totalLimitAt: LimitAt = adaptiveLimit()) {
    this.totalLimitAt = totalLimitAt;
  }

  newShare(): LimitShare {
    let ownBytes = 0;
    const count = (usedBytes: number): void => {
      this.totalBytes += usedBytes - ownBytes;
      ownBytes = usedBytes;
    };
    const limitAt: LimitAt = (usedBytes) => {
      count(usedBytes);
      const otherBytes = this.totalBytes - ownBytes;
      return Math.max(SHARE_BYTES_MIN, this.totalLimitAt(this.totalBytes) - otherBytes);
    };
    return { limitAt, release: () => count(0) };
  }
}

/** The memory of this process, with all its brokers, during the shortage in which it had the most buffers. */
let peak: NodeJS.MemoryUsage | null = null;

class AdaptiveLimit {
  private last = { atMs: -Infinity, usedBytes: 0, roomBytes: Infinity };
  private collectedAtMs = -Infinity;

  at(usedBytes: number): number {
    const { atMs, usedBytes: before, roomBytes } = this.last;
    const stepBytes = Math.max(MIB / 2, roomBytes * MEASUREMENT.roomShare);
    const { ageMsMax } = usedBytes < SMALL_DATA.bytesMax ? SMALL_DATA : MEASUREMENT;
    const reachesMin = before < LIMIT_BYTES_MIN && usedBytes >= LIMIT_BYTES_MIN;
    if (reachesMin || nowMs() - atMs >= ageMsMax || Math.abs(usedBytes - before) >= stepBytes)
      this.last = { usedBytes, roomBytes: this.measureRoom(usedBytes), atMs: nowMs() };
    return Math.max(LIMIT_BYTES_MIN, Math.floor(this.last.usedBytes + this.last.roomBytes));
  }

  private measureRoom(usedBytes: number): number {
    const roomBytes = findRoom();
    if (usedBytes < LIMIT_BYTES_MIN) return roomBytes;
    // Deleted data and stopped brokers keep their memory until a garbage collection.
    const mayHaveGarbage =
      this.last.roomBytes > 0 ||
      this.last.usedBytes < LIMIT_BYTES_MIN ||
      usedBytes < this.last.usedBytes ||
      nowMs() - this.collectedAtMs >= COLLECTION_INTERVAL_MS;
    if (roomBytes > 0 || !mayHaveGarbage) return roomBytes;
    collectGarbage();
    this.collectedAtMs = nowMs();
    const usage = process.memoryUsage();
    if (peak === null || usage.arrayBuffers > peak.arrayBuffers) peak = usage;
    return findRoom();
  }
}

/** Returns how much the data may still grow, or 0 if that is next to nothing. */
function findRoom(): number {
  const memories = measureSystemMemory();
  const reusableBytes = Math.min(
    unreturnedBytes(),
    freeBytesAbove(memories, RESERVE_SHARE_ON_REUSE),
  );
  const roomBytes = Math.max(freeBytesAbove(memories, 1), reusableBytes);
  return roomBytes >= MIB ? roomBytes : 0;
}

/** Estimates the memory of freed buffers that the allocator keeps for reuse, and that the system counts as used. */
function unreturnedBytes(): number {
  if (peak === null) return 0;
  const { arrayBuffers, rss } = process.memoryUsage();
  return peak.arrayBuffers - arrayBuffers - Math.max(0, peak.rss - rss);
}

function freeBytesAbove(memories: readonly SystemMemory[], reserveShare: number): number {
  const { share, bytesMin, bytesMax } = RESERVE;
  return Math.min(
    ...memories.map(
      ({ totalBytes, availableBytes }) =>
        availableBytes - reserveShare * Math.min(Math.max(totalBytes * share, bytesMin), bytesMax),
    ),
  );
}

let collect: (() => void) | undefined;

function collectGarbage(): void {
  try {
    if (collect === undefined) {
      process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
      collect = process.getBuiltinModule('node:vm').runInNewContext('gc') as () => void;
    }
    // Buffers are freed in the background, and the second collection waits for that.
    collect();
    collect();
  } catch {
    // Another runtime collects at its own pace.
    collect = () => {};
  }
}
