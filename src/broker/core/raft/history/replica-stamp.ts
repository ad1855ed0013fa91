/**
 * What an Odradek replica adds to each quorum message, in a tagged field that Apache Kafka skips. Epochs and offsets
 * identify a record only within one history: a quorum that is bootstrapped again under the same cluster id reuses them,
 * and so does one that was restored from an older copy.
 */

/** Identifies a metadata history by the batch at offset 0. */
export type Origin = {
  /** The batch's leader epoch, or `UNKNOWN_EPOCH`. */
  readonly epoch: number;
  readonly timestampMs: number;
};

/**
 * The epoch of an origin whose batch was deleted before this replica recorded it. The timestamp is then that of the
 * latest snapshot, before which the history must have begun.
 */
export const UNKNOWN_EPOCH = -1;

/** Identifies a record by its position and the time at which it was written (`fork.ts`). */
export type RecordMark = {
  readonly offset: number;
  readonly epoch: number;
  /**
   * The low 32 bits of the batch's timestamp, or null if only a snapshot covers the record. The CRC would not do, because
   * a recording redacts passwords in batches, and its replay must compute the same marks.
   */
  readonly fingerprint: number | null;
};

export type ReplicaStamp = {
  readonly nodeId: number;
  /** Null if the replica has no metadata. */
  readonly origin: Origin | null;
  /** Whether the replica knows that the origin is committed. Otherwise a later leader may still replace it. */
  readonly isCommitted: boolean;
  /** Whether the replica started with an empty disk and has not caught up yet (`empty-voter.ts`). */
  readonly isCatchingUp: boolean;
  /** The last record that the replica knows to be committed, or null if it knows none. */
  readonly committed: RecordMark | null;
  /** The last record of the replica's log, or null if it has none. */
  readonly last: RecordMark | null;
};

/**
 * The layout is: flags (int8), node id (int32), epoch (int32), timestamp (float64), and optionally the two marks. Further
 * bytes are ignored.
 */
const SIZE_BYTES = 17;
/** The layout of a mark is: flags (int8), offset (float64), epoch (int32), fingerprint (uint32). */
const MARK_BYTES = 17;
const HAS_MARK = 1;
const HAS_FINGERPRINT = 2;
const HAS_ORIGIN = 1;
const IS_COMMITTED = 2;
const IS_CATCHING_UP = 4;

/** Adds a stamp to a wire message. */
export function withExtension(wire: object, stamp: ReplicaStamp | undefined): object {
  if (stamp === undefined) return wire;
  const { nodeId, origin, isCommitted, isCatchingUp } = stamp;
  const extension = Buffer.alloc(SIZE_BYTES + 2 * MARK_BYTES);
  extension[0] =
    (origin === null ? 0 : HAS_ORIGIN) |
    (isCommitted ? IS_COMMITTED : 0) |
    (isCatchingUp ? IS_CATCHING_UP : 0);
  extension.writeInt32BE(nodeId, 1);
  extension.writeInt32BE(origin?.epoch ?? 0, 5);
  extension.writeDoubleBE(origin?.timestampMs ?? 0, 9);
  writeMark(extension, SIZE_BYTES, stamp.committed);
  writeMark(extension, SIZE_BYTES + MARK_BYTES, stamp.last);
  return { ...wire, extension };
}

function writeMark(extension: Buffer, at: number, mark: RecordMark | null): void {
  if (mark === null) return;
  extension[at] = HAS_MARK | (mark.fingerprint === null ? 0 : HAS_FINGERPRINT);
  extension.writeDoubleBE(mark.offset, at + 1);
  extension.writeInt32BE(mark.epoch, at + 9);
  extension.writeUInt32BE(mark.fingerprint ?? 0, at + 13);
}

function readMark(extension: Buffer, at: number): RecordMark | null {
  if (extension.length < at + MARK_BYTES || (extension[at]! & HAS_MARK) === 0) return null;
  const offset = extension.readDoubleBE(at + 1);
  if (!Number.isSafeInteger(offset) || offset < 0) return null;
  const fingerprint = extension[at]! & HAS_FINGERPRINT ? extension.readUInt32BE(at + 13) : null;
  return { offset, epoch: extension.readInt32BE(at + 9), fingerprint };
}

/** Adds the stamp of a wire message, if it has a valid one, to the converted message. */
export function withStamp<Message extends object>(
  message: Message | null,
  wire: object,
): Message | null {
  const { extension } = wire as { readonly extension?: Buffer };
  if (message === null || extension === undefined || extension.length < SIZE_BYTES) return message;
  const flags = extension[0]!;
  const origin = { epoch: extension.readInt32BE(5), timestampMs: extension.readDoubleBE(9) };
  if (!Number.isSafeInteger(origin.timestampMs)) return message;
  const stamp: ReplicaStamp = {
    nodeId: extension.readInt32BE(1),
    origin: flags & HAS_ORIGIN ? origin : null,
    isCommitted: (flags & IS_COMMITTED) !== 0,
    isCatchingUp: (flags & IS_CATCHING_UP) !== 0,
    committed: readMark(extension, SIZE_BYTES),
    last: readMark(extension, SIZE_BYTES + MARK_BYTES),
  };
  return { ...message, stamp };
}
