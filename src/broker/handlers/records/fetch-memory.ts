/**
 * Reads for a consumer while slow clients hold much of the memory for responses (`MemoryPressure`). Its records then stay in
 * their files as ranges, which the transport sends piece by piece. Records that cannot be a range get a small allowance.
 *
 * There are no ranges for share groups, for records in the remote tier, with `odradek.read.trust.ms=0`, in recordings and
 * test brokers, and on Windows. While the memory is exhausted, such a fetch waits up to its `fetch.max.wait.ms`.
 */
import { FIRST_FETCH_WITH_BATCHES } from '../../../protocol/first-versions.ts';
import { MemoryPressure } from '../../connections/memory-limits.ts';
import type { Log } from '../../log/log.ts';
import type { LogRead } from '../../log/reading/log-read.ts';
import type { RangeRead } from '../../log/reading/range-read.ts';
import type { ParkedFetch } from '../../replication/produce-fetch-purgatory.ts';
import type { RecordPorts } from './record-ports.ts';

type ResponseSoFar = { readonly sizeBytes: number; readonly pendingReadIds: readonly number[] };

/** The records in memory that one response may have under high pressure. Its first batch may be larger. */
const HIGH_PRESSURE_BYTES_MAX = 1024 * 1024;
/** The same while the memory is exhausted, without that exception. The socket's send buffer takes so much at once. */
const EXHAUSTED_BYTES_MAX = 32 * 1024;
const RANGES_BYTES_MAX = 8 * 1024 * 1024;
/** The response size above which no further records are read from disk, to be verified or sent. */
const DISK_BYTES_MAX = 1024 * 1024;

/** Returns the current pressure, and limits the memory for disk reads accordingly. */
export function updatePressure(broker: Pick<RecordPorts, 'connections' | 'logs'>): MemoryPressure {
  const { coldReads } = broker.logs.store;
  const pressure = broker.connections.memoryPressure(coldReads.checkBacklog());
  coldReads.isScarce = pressure !== MemoryPressure.none;
  return pressure;
}

/** Returns the allowance for one attempt to read a fetch, or null if it needs none. Followers never wait for memory. */
export function allowanceOf(
  broker: RecordPorts,
  { plan, ticket }: ParkedFetch,
): FetchAllowance | null {
  const pressure = plan.replicaId < 0 ? updatePressure(broker) : MemoryPressure.none;
  if (pressure === MemoryPressure.none) return null;
  const isExhausted = pressure === MemoryPressure.exhausted;
  const allowsRanges =
    plan.apiVersion >= FIRST_FETCH_WITH_BATCHES && broker.connections.acceptsCopiedRanges(ticket);
  return new FetchAllowance(isExhausted, allowsRanges);
}

export class FetchAllowance {
  /** Whether records were left out for lack of memory. */
  isStarved = false;
  private readonly isExhausted: boolean;
  private readonly allowsRanges: boolean;
  private leftBytes: number;

  constructor(isExhausted: boolean, allowsRanges: boolean) {
    this.isExhausted = isExhausted;
    this.allowsRanges = allowsRanges;
    this.leftBytes = isExhausted ? EXHAUSTED_BYTES_MAX : HIGH_PRESSURE_BYTES_MAX;
  }

  /** The limit for a response's messages in an old format, which can be many times larger than their compressed batch. */
  get convertedBytesMax(): number {
    return this.isExhausted ? EXHAUSTED_BYTES_MAX : HIGH_PRESSURE_BYTES_MAX;
  }

  /** Returns the size limit for a read from the remote tier, whose records are never a range, or -1 if it must wait. */
  limitRemote(sizeBytesMax: number, result: ResponseSoFar): number {
    if (this.isExhausted) this.isStarved = true;
    if (this.isExhausted || result.sizeBytes >= HIGH_PRESSURE_BYTES_MAX) return -1;
    return Math.min(sizeBytesMax, HIGH_PRESSURE_BYTES_MAX);
  }

  read(
    log: Log,
    offset: number,
    sizeBytesMax: number,
    endOffset: number,
    result: ResponseSoFar,
  ): LogRead | RangeRead {
    const isFirst = result.sizeBytes === 0;
    const fromDisk =
      result.sizeBytes < DISK_BYTES_MAX && result.pendingReadIds.length === 0 && !this.isStarved;
    const asRange = this.allowsRanges && result.sizeBytes < RANGES_BYTES_MAX;
    if (asRange) {
      const range = log.readRange(offset, sizeBytesMax, endOffset, isFirst, 'memory');
      if (range !== null) return range;
      const read = log.readToSend(offset, sizeBytesMax, endOffset, isFirst, fromDisk);
      if (read.kind !== 'data' || read.sizeBytes === 0) return read;
      // A range holds only verified bytes, and a read from disk has just verified these.
      const verified = log.readRange(offset, read.sizeBytes, endOffset, isFirst, 'memory');
      if (verified !== null) return verified;
    }
    const atLeastOne = isFirst && !this.isExhausted;
    const allowedBytes = Math.min(sizeBytesMax, this.leftBytes);
    // With exhausted memory, most of a read from disk would be discarded.
    const mayRead = fromDisk && !this.isExhausted;
    const read = log.readToSend(offset, allowedBytes, endOffset, atLeastOne, mayRead);
    if (read.kind !== 'data') return read;
    this.leftBytes -= Math.min(this.leftBytes, read.sizeBytes);
    if (!this.isExhausted) return read;
    if (read.sizeBytes === 0) this.isStarved = true;
    // A slice would keep its whole buffer alive.
    return read.sizeBytes === 0 ? read : { ...read, chunks: [Buffer.concat(read.chunks)] };
  }
}
