/**
 * The Sendfile port: zero-copy transfer of records from the page cache to a socket. `runtime/net/socket-sendfile.ts`
 * implements it with the system call, and the simulator with reads that happen late. A transport need not have it.
 */
import type { Chunk, RangeFile } from '../../protocol/file-range.ts';

export interface Sendfile {
  /** The smallest range that is cheaper to send than to copy. */
  readonly rangeBytesMin: number;
  /** The bytes sent without a copy since startup. */
  readonly sentBytes: number;
  /** Whether every connection can be sent ranges, if necessary by copying them piece by piece. That saves only memory. */
  readonly copiesRanges: boolean;
  /** Returns whether file ranges save CPU time on the connection: they need no copy, or with TLS a cheaper one. */
  accepts(connectionId: number): boolean;
  /** Reports that about `sizeBytes` could be sent as a range, and returns whether the system call is available. */
  prepare(sizeBytes: number): boolean;
  /**
   * Returns whether the bytes are in the page cache, or null if the system cannot tell. Unless `mayEstimate` is false, it
   * returns false instead of null after slow reads.
   */
  isCached(
    file: RangeFile,
    positionBytes: number,
    sizeBytes: number,
    mayEstimate?: boolean,
  ): boolean | null;
  /** Advises that the bytes will be read soon, so that the system can load them into the page cache. The file may be closed. */
  prefetch(file: RangeFile, positionBytes: number, sizeBytes: number): void;
  /** Like `Transport.send`, and in order with it. The files must stay open while `holds` returns true. */
  send(connectionId: number, chunks: readonly Chunk[]): void;
  /** Returns whether a range of the file is queued on any connection. */
  holds(file: RangeFile): boolean;
  /**
   * Resets every connection that was ever given a range of the file, and discards its unsent data. Ranges that have
   * left the queue count too, because a socket's buffer references the file's pages. `onClosed` follows.
   */
  revoke(file: RangeFile): void;
}
