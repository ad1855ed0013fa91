/** Finds the settings of a server under which its tables can change without a trace in the binlog. */
import { errnoOf, type MysqlConnection } from '../../sql/mysql-connection.ts';
import { listNames } from '../common/change-events.ts';
import type { MysqlEvents } from './events/mysql-events.ts';
import type { Table } from './schema/table.ts';
import { readLogStatus, type ServerFacts, showWithOldName, textRows } from './server.ts';

const CASCADES = `SELECT constraint_schema, table_name FROM information_schema.referential_constraints
  WHERE delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL') ORDER BY 1, 2`;
const PRIVILEGE_MISSING = 1227;

/** Returns a warning for each such setting that concerns the captured tables among `tables`. */
export async function findBlindSpots(
  sql: MysqlConnection,
  facts: ServerFacts,
  events: MysqlEvents,
  tables: readonly Table[],
): Promise<string[]> {
  const warnings: string[] = [];
  if (!facts.logsColumnNames)
    warnings.push(
      'the binlog has no column names, so an ALTER TABLE that is not logged (sql_log_bin=0) can cause wrong values ' +
        'without an error. Set binlog_row_metadata=FULL on the server.',
    );

  const [, , only = '', ignored = ''] = await readLogStatus(sql, facts);
  const databases = new Set(tables.filter((it) => events.captures(it)).map((it) => it.schema));
  const omitted = [...databases].filter((name) =>
    only === '' ? ignored.split(',').includes(name) : !only.split(',').includes(name),
  );
  if (omitted.length > 0)
    warnings.push(
      `the server's ${only === '' ? 'binlog_ignore_db' : 'binlog_do_db'} omits the captured database ` +
        `${listNames(omitted)} from the binlog, so its changes are not captured`,
    );

  if (!facts.logsReplicaUpdates && (await isReplica(sql)))
    warnings.push(
      'the server is a replica with log_replica_updates=OFF (log_slave_updates), ' +
        'so the changes that it replicates are not captured',
    );

  const children = (facts.logsCascades ? [] : await textRows(sql, CASCADES))
    .filter(([schema, name]) => events.captures({ schema: schema!, name: name! }))
    .map((row) => row.join('.'));
  if (children.length > 0)
    warnings.push(
      `the server does not log the changes that a cascading foreign key makes to ${listNames([...new Set(children)])}, ` +
        'so they are not captured',
    );
  return warnings;
}

async function isReplica(sql: MysqlConnection): Promise<boolean> {
  try {
    return (await showWithOldName(sql, 'SHOW REPLICA STATUS', 'SHOW SLAVE STATUS')).length > 0;
  } catch (error) {
    // MariaDB asks for REPLICA MONITOR, which the connector does not otherwise need.
    if (errnoOf(error) === PRIVILEGE_MISSING) return false;
    throw error;
  }
}
