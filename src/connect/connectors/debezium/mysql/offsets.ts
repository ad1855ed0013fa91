/**
 * Debezium's source offsets, which either implementation can resume from.
 *
 * Reading can only start between transactions: after those in `gtids`, or else at `file` and `pos`. Within the next
 * transaction, `event` counts the events that are complete, and `row` the rows of the following one. Odradek adds
 * `server_uuid`, and the `file_id` of the file `file_id_of`, because a position means nothing in another binlog.
 */
import { ConnectError } from '../../../data/errors.ts';
import type { Flat } from '../../../data/record.ts';
import { type GtidSet, isMariadbNotation, parseGtidSet } from './binlog/gtid-set.ts';

export type FilePosition = { readonly file: string; readonly pos: number };

/** Throws unless the offset is one that Debezium could have written. */
export function checkOffset(offset: Flat): void {
  if (typeof offset['file'] !== 'string' || offset['pos'] == null)
    throw new ConnectError('The offset must contain the keys file and pos');
  for (const key of ['pos', 'event', 'row']) {
    const value = Number(offset[key] ?? 0);
    if (!Number.isInteger(value) || value < 0)
      throw new ConnectError(`The offset's ${key} must be a non-negative integer`);
  }
  const gtids = String(offset['gtids'] ?? '');
  parseGtidSet(gtids, isMariadbNotation(gtids));
}

export function isSnapshotIncomplete(offset: Flat): boolean {
  return Boolean(offset['snapshot']) && offset['snapshot_completed'] !== true;
}

export function filePositionOf(offset: Flat): FilePosition {
  return { file: String(offset['file']), pos: Number(offset['pos']) };
}

/** Returns null if the offset has no GTIDs, or has those of the other kind of server. */
export function gtidsOf(offset: Flat, isMariadb: boolean): GtidSet | null {
  const text = offset['gtids'];
  if (typeof text !== 'string' || (text !== '' && isMariadbNotation(text) !== isMariadb))
    return null;
  return parseGtidSet(text, isMariadb);
}

export function comparePositions(a: FilePosition, b: FilePosition): number {
  const numberOf = ({ file }: FilePosition): number =>
    Number(file.slice(file.lastIndexOf('.') + 1));
  return numberOf(a) - numberOf(b) || a.pos - b.pos;
}

/**
 * Returns whether a record of the schema history precedes the place where reading starts. A statement's record has the
 * GTIDs before that statement, and the file position after it.
 */
export function precedes(
  recorded: Flat,
  start: FilePosition,
  gtids: GtidSet | null,
  isMariadb: boolean,
): boolean {
  if (gtids === null) return comparePositions(filePositionOf(recorded), start) <= 0;
  const before = gtidsOf(recorded, isMariadb);
  // A record without GTIDs is older than the server's first one.
  if (before === null) return true;
  return gtids.contains(before) && (Boolean(recorded['snapshot']) || !before.contains(gtids));
}
