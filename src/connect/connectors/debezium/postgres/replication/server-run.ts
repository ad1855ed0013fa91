/**
 * Recognizes a server whose log is not the one that an offset refers to. A restored server has the old slot, and in time
 * reaches the offset's LSN with other transactions, which the stream would skip.
 */
import { quoteName } from '../../../../../base/text/sql-quoting.ts';
import type { Flat } from '../../../../data/record.ts';
import type { PostgresConnection } from '../../../sql/postgres-connection.ts';
import { commitLsnOf, formatLsn, isSlotAhead, parseLsn } from '../offsets.ts';
import { advancesSlot, type PostgresConfig } from '../postgres-config.ts';
import type { Slot } from './slot.ts';

/** One run of a server, from its start to its shutdown. */
export type ServerRun = {
  readonly systemId: string;
  readonly startMicros: bigint;
  /** Where the recovery of this run has ended, or null if it started without one. */
  readonly recoveredLsn: bigint | null;
  readonly logEnd: bigint;
  readonly isStandby: boolean;
};

const RUN =
  'SELECT (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::int8, pg_last_wal_replay_lsn(), pg_is_in_recovery()';
/** A commit message starts with C, and has its time in the bytes 19 to 26. */
const COMMIT_SINCE_START = `
  SELECT 1 FROM pg_logical_slot_peek_binary_changes($1, $2, NULL, 'proto_version', '1', 'publication_names', $3)
  WHERE get_byte(data, 0) = ascii('C') AND lsn <= $2
    AND substring(data FROM 19 FOR 8) >= timestamptz_send(pg_postmaster_start_time())
  LIMIT 1`;

export async function describeRun(
  sql: PostgresConnection,
  replication: PostgresConnection,
): Promise<ServerRun> {
  const [system] = await replication.rows('IDENTIFY_SYSTEM');
  const [run] = await sql.rows(RUN);
  return {
    systemId: system![0]!,
    logEnd: parseLsn(system![2]!),
    isStandby: run![2] === 't',
    startMicros: BigInt(run![0]!),
    recoveredLsn: run![1] == null ? null : parseLsn(run![1]),
  };
}

/** Returns the entries that tie an offset to this run. Debezium ignores them. A standby has not written its log. */
export function runEntries({ systemId, startMicros, isStandby }: ServerRun): Flat {
  return { system_id: systemId, ...(!isStandby && { server_start: String(startMicros) }) };
}

/** Returns why the server's log does not continue the one of the offset, or null. */
export async function findFork(
  sql: PostgresConnection,
  config: PostgresConfig,
  { run, slot, offset }: { readonly run: ServerRun; readonly slot: Slot; readonly offset: Flat },
): Promise<string | null> {
  const lsn = commitLsnOf(offset) ?? BigInt(offset['lsn']!);
  const subject = `The stored offset ${formatLsn(lsn)}`;
  const end = formatLsn(run.logEnd);
  if (lsn > run.logEnd)
    return `${subject} is beyond the end of the server's log, ${end}, so the database was replaced or restored from a backup`;
  const { system_id: systemId, server_start: start } = offset;
  // pg_upgrade changes the ID, but keeps the log's positions. Nothing is skipped if the slot starts after the offset.
  if ((systemId ?? run.systemId) !== run.systemId)
    return isSlotAhead(slot.lsn, offset)
      ? null
      : `${subject} belongs to the database system ${systemId}, not to this one`;
  if (start == null || start === String(run.startMicros)) return null;

  // An earlier run has written the log up to the offset. If this run has written a part of it, that part was lost.
  const written = [lsn, BigInt(offset['lsn']!)].reduce((a, b) => (a > b ? a : b));
  const isForked =
    run.recoveredLsn === null
      ? await hasNewCommit(sql, config, slot, written)
      : run.recoveredLsn < written;
  return isForked
    ? `${subject} is in a part of the log that the server has lost, so it was restored from a backup, or was behind at a failover`
    : null;
}

/** Returns whether the slot has a transaction up to `lsn` that committed during this run. */
async function hasNewCommit(
  sql: PostgresConnection,
  config: PostgresConfig,
  slot: Slot,
  lsn: bigint,
): Promise<boolean> {
  // A slot that the connector does not advance may be too far behind to be read twice.
  if (slot.lsn >= lsn || !advancesSlot(config)) return false;
  const values = [config['slot.name'], formatLsn(lsn), quoteName(config['publication.name'])];
  return (await sql.rows(COMMIT_SINCE_START, values)).length > 0;
}
