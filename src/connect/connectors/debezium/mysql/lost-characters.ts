/**
 * SHOW CREATE TABLE and information_schema print `?` for a character beyond U+FFFF, such as an emoji, in a member of an
 * ENUM or SET. MariaDB does so in a default too. The binlog has only the numbers of members, so the true text is needed.
 * These queries read it with no more than the SELECT privilege.
 */
import { ConnectError } from '../../../data/errors.ts';
import type { MysqlConnection } from '../../sql/mysql-connection.ts';
import { membersOf } from './events/cells.ts';
import { quoteTable } from './schema/server-schema.ts';
import { type Column, familyOf, hasFullUnicode, type Table } from './schema/table.ts';
import { quoteIdentifier, quoteText } from './schema/tokens.ts';
import { textRows } from './server.ts';

/** Returns `ddl`, which SHOW CREATE TABLE has printed for `table`, with the characters that it has lost. */
export async function restoreCharacters(
  connection: MysqlConnection,
  table: Table,
  ddl: string,
  isMariadb: boolean,
): Promise<string> {
  let restored = ddl;
  for (const column of table.columns.filter(hasFullUnicode)) {
    // Each column is on a line of its own.
    const replace = (printed: string, text: string): void => {
      const start = restored.indexOf(`\n  ${quoteIdentifier(column.name)} `);
      restored = restored.slice(0, start) + restored.slice(start).replace(printed, () => text);
    };
    if (column.enumValues.some((it) => it.includes('?')))
      replace(
        `(${column.enumValues})`,
        `(${await readMembers(connection, table, column, isMariadb)})`,
      );
    if (column.defaultValueExpression?.includes('?')) {
      const text = await readDefault(connection, table, column);
      if (text !== '')
        replace(` DEFAULT '${column.defaultValueExpression}'`, ` DEFAULT ${quoteText(text)}`);
    }
  }
  return restored;
}

/** Returns the quoted members. */
async function readMembers(
  connection: MysqlConnection,
  table: Table,
  column: Column,
  isMariadb: boolean,
): Promise<string[]> {
  const members = [...column.enumValues];
  const [from, name] = [quoteTable(table), quoteIdentifier(column.name)];
  for (const [index, printed] of membersOf(column).entries()) {
    if (!printed.includes('?')) continue;
    // A number becomes a member when it is stored in the column's type: in a variable, or in a row of a recursive query.
    const number = familyOf(column) === 'set' ? `1 << ${index}` : index + 1;
    if (isMariadb)
      await connection.run(
        `BEGIN NOT ATOMIC DECLARE v TYPE OF ${from}.${name} DEFAULT ${number}; SET @label = CONCAT(v); END`,
      );
    const query = isMariadb
      ? 'SELECT @label'
      : `WITH RECURSIVE steps (step, label) AS (
          SELECT 0, typed.c FROM (SELECT 1) one LEFT JOIN (SELECT ${name} c FROM ${from} LIMIT 0) typed ON TRUE
          UNION ALL SELECT 1, ${number} FROM steps WHERE step = 0
        ) SELECT label FROM steps WHERE step = 1`;
    const label = (await textRows(connection, query))[0]![0]!;
    if (label.replace(/[\u{10000}-\u{10ffff}]/gu, '?') !== printed)
      throw new ConnectError(`Cannot read the member "${printed}" of ${from}.${name}`);
    members[index] = quoteText(label);
  }
  return members;
}

/** Returns the empty string for a NOT NULL column of an empty table. No value takes the default of such a column. */
async function readDefault(
  connection: MysqlConnection,
  table: Table,
  { name }: Column,
): Promise<string> {
  const rows = await textRows(
    connection,
    `SELECT DEFAULT(t.${quoteIdentifier(name)}) FROM (SELECT 1) one LEFT JOIN ${quoteTable(table)} t ON TRUE LIMIT 1`,
  );
  return rows[0]![0]!;
}
