/** Prepares the publication and the replication slot. */
import { quoteName } from '../../../../../base/text/sql-quoting.ts';
import { ConnectError, RetriableError } from '../../../../data/errors.ts';
import { type PostgresConnection, sqlStateOf } from '../../../sql/postgres-connection.ts';
import { parseLsn } from '../offsets.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import type { ListedTable } from './catalog.ts';

/** `snapshotName` names the state of the database at `lsn`. Only a slot that was just created has one. */
export type Slot = { readonly lsn: bigint; readonly snapshotName: string | null };

/** `isInvalidated` means that the server has removed log or catalog rows which the slot needs. */
export type FoundSlot = Slot & { readonly isInvalidated: boolean };

/** Another connection reads the slot. It may be that of a stopped task, which the server has not noticed yet. */
export class SlotInUseError extends RetriableError {
  constructor(name: string) {
    super(`The replication slot ${name} is in use. Each connector needs a slot.name of its own`);
  }
}

/** The columns about invalidation depend on the server's version. */
const FIND_SLOT = `
  SELECT plugin, database = current_database(), confirmed_flush_lsn, active,
    to_jsonb(s) @> '{"wal_status": "lost"}' OR to_jsonb(s) @> '{"conflicting": true}'
      OR to_jsonb(s) ->> 'invalidation_reason' IS NOT NULL
  FROM pg_replication_slots s WHERE slot_name = $1`;

/** SQLSTATEs: duplicate_object and unique_violation. */
const ALREADY_EXISTS = ['42710', '23505'];

export function quoteTable({ schema, name }: Pick<ListedTable, 'schema' | 'name'>): string {
  return `${quoteName(schema)}.${quoteName(name)}`;
}

/** The publication must exist before the slot, which cannot decode changes that are older than the publication. */
export async function ensurePublication(
  connection: PostgresConnection,
  config: PostgresConfig,
  captured: readonly ListedTable[],
): Promise<void> {
  const { 'publication.name': name, 'publication.autocreate.mode': mode } = config;
  const [existing] = await connection.rows(
    'SELECT puballtables FROM pg_publication WHERE pubname = $1',
    [name],
  );
  if (existing !== undefined && (mode !== 'filtered' || existing[0] === 't')) return;
  if (mode === 'disabled') {
    throw new ConnectError(
      `The publication ${name} does not exist, and publication.autocreate.mode is disabled`,
    );
  }
  if (mode === 'filtered' && captured.length === 0) {
    throw new ConnectError(
      `No table matches the include and exclude lists, so the publication ${name} would be empty`,
    );
  }
  const tables = `TABLE ${captured.map(quoteTable).join(', ')}`;
  if (existing !== undefined) {
    await connection.query(`ALTER PUBLICATION ${quoteName(name)} SET ${tables}`);
    return;
  }
  const scope = { all_tables: 'FOR ALL TABLES', filtered: `FOR ${tables}`, no_tables: '' }[mode];
  const options = config['publish.via.partition.root']
    ? 'WITH (publish_via_partition_root = true)'
    : '';
  await connection
    .query(`CREATE PUBLICATION ${quoteName(name)} ${scope} ${options}`)
    .catch((error) => {
      // Several connectors can share a publication, and start at the same time.
      if (!ALREADY_EXISTS.includes(sqlStateOf(error)!)) throw error;
    });
}

/** Throws `SlotInUseError` for a slot that is being read. */
export async function findSlot(
  connection: PostgresConnection,
  name: string,
): Promise<FoundSlot | null> {
  const [row] = await connection.rows(FIND_SLOT, [name]);
  if (row === undefined) return null;
  const [plugin, isInDatabase, lsn, isActive, isInvalidated] = row;
  if (isInDatabase !== 't')
    throw new ConnectError(
      `The replication slot ${name} belongs to another database: change slot.name`,
    );
  if (plugin !== 'pgoutput') {
    throw new ConnectError(
      `The replication slot ${name} uses ${plugin}, but Odradek reads only pgoutput: change slot.name`,
    );
  }
  if (isActive === 't') throw new SlotInUseError(name);
  return { lsn: parseLsn(lsn ?? '0/0'), snapshotName: null, isInvalidated: isInvalidated === 't' };
}

/** The exported snapshot can be imported until the replication connection runs its next command. */
export async function createSlot(replication: PostgresConnection, name: string): Promise<Slot> {
  const [row] = await replication.rows(
    `CREATE_REPLICATION_SLOT ${quoteName(name)} LOGICAL pgoutput EXPORT_SNAPSHOT`,
  );
  return { lsn: parseLsn(row![1]!), snapshotName: row![2]! };
}

/** Waits until the slot's reader has disconnected. */
export async function dropSlot(replication: PostgresConnection, name: string): Promise<void> {
  await replication.query(`DROP_REPLICATION_SLOT ${quoteName(name)} WAIT`);
}
