/**
 * The state of signals and incremental snapshots, which is stored in every source offset.
 *
 * The list of tables has Debezium's format. Debezium stores keys as serialized Java objects, so the keys here have a
 * format of their own. After a takeover, either side therefore reads the current table from its start.
 */
import { ConnectError } from '../../../data/errors.ts';
import type { Flat } from '../../../data/record.ts';

export type SnapshotRequest = {
  readonly tableId: string;
  readonly filter: string | null;
  readonly surrogateKey: string | null;
  readonly signalId: string | null;
};

/** The values of the columns by which a table is read in order, as the database's text. */
export type Key = readonly string[];

/** How far the first table of the queue has been read, and its highest key when the snapshot began. */
export type Cursor = {
  readonly columns: readonly string[];
  readonly after: Key;
  readonly last: Key;
};

export type Progress = {
  readonly queue: readonly SnapshotRequest[];
  readonly cursor: Cursor | null;
  readonly isPaused: boolean;
  /** The next offset of the signal topic. */
  readonly topicOffset: number | null;
};

const TABLES = 'incremental_snapshot_collections';
const CURSOR = 'incremental_snapshot_cursor';
const PAUSED = 'incremental_snapshot_paused';
const TOPIC_OFFSET = 'signal_topic_offset';
const MEMBERS = Object.entries({
  tableId: `${TABLES}_id`,
  filter: `${TABLES}_additional_condition`,
  surrogateKey: `${TABLES}_surrogate_key`,
  signalId: `${TABLES}_correlation_id`,
}) as [keyof SnapshotRequest, string][];

export function readProgress(offset: Flat): Progress {
  try {
    const tables: Record<string, string | null>[] = JSON.parse(String(offset[TABLES] ?? '[]'));
    return {
      queue: tables.map(
        (it) =>
          Object.fromEntries(
            MEMBERS.map(([name, key]) => [name, it[key] || null]),
          ) as SnapshotRequest,
      ),
      cursor: JSON.parse(String(offset[CURSOR] ?? null)),
      isPaused: offset[PAUSED] === true,
      topicOffset: offset[TOPIC_OFFSET] == null ? null : Number(offset[TOPIC_OFFSET]),
    };
  } catch (cause) {
    throw new ConnectError(`The offset's ${TABLES} or ${CURSOR} is invalid`, { cause });
  }
}

export function progressEntries({ queue, cursor, isPaused, topicOffset }: Progress): Flat {
  const tables = queue.map((it) =>
    Object.fromEntries(MEMBERS.map(([name, key]) => [key, it[name]])),
  );
  return {
    ...(queue.length > 0 && { [TABLES]: JSON.stringify(tables) }),
    ...(cursor !== null && { [CURSOR]: JSON.stringify(cursor) }),
    ...(isPaused && { [PAUSED]: true }),
    ...(topicOffset !== null && { [TOPIC_OFFSET]: topicOffset }),
  };
}

/** Returns what outlives a new snapshot: the place in the signal topic, whose earlier signals must not run again. */
export function signalPositionOf(offset: Flat | null): Flat {
  const topicOffset = offset?.[TOPIC_OFFSET];
  return topicOffset == null ? {} : { [TOPIC_OFFSET]: topicOffset };
}

export function withoutProgress(offset: Flat): Flat {
  const entries = Object.entries(offset);
  return Object.fromEntries(
    entries.filter(([key]) => !key.startsWith('incremental_snapshot') && key !== TOPIC_OFFSET),
  );
}
