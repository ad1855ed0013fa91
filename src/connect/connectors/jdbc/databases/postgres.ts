import type pg from 'pg';
import { type PostgresAddress, PostgresConnection } from '../../sql/postgres-connection.ts';
import { type Cell, DIALECTS, quoteTable } from '../dialect.ts';
import type { ColumnType, Cursor, Database, ListedTable, ResultColumn } from './database.ts';

/** Enums are strings too. The Java connector skips all other types, such as arrays and intervals. */
const TYPES: Readonly<Record<string, ColumnType>> = {
  ...{ bool: 'boolean', int2: 'int16', int4: 'int32', int8: 'int64', oid: 'int64' },
  ...{ float4: 'float32', float8: 'float64', numeric: 'numeric', bytea: 'bytes' },
  ...{ text: 'string', varchar: 'string', bpchar: 'string', char: 'string', name: 'string' },
  ...{ json: 'string', jsonb: 'string', uuid: 'string', xml: 'string' },
  ...{
    date: 'date',
    time: 'time',
    timetz: 'time',
    timestamp: 'timestamp',
    timestamptz: 'timestamp',
  },
};

const DESCRIBE_FIELDS = `
  SELECT CASE WHEN t.typtype = 'e' THEN 'text' ELSE t.typname END, a.attnotnull
  FROM unnest($1::oid[], $2::oid[], $3::int2[]) WITH ORDINALITY AS f(type, rel, num, n)
  JOIN pg_type t ON t.oid = f.type
  LEFT JOIN pg_attribute a ON a.attrelid = f.rel AND a.attnum = f.num
  ORDER BY f.n`;

const LIST_TABLES = `
  SELECT nspname, relname, CASE relkind
    WHEN 'r' THEN 'TABLE' WHEN 'p' THEN 'PARTITIONED TABLE' WHEN 'v' THEN 'VIEW' ELSE 'MATERIALIZED VIEW' END
  FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p', 'v', 'm') AND nspname !~ '^pg_' AND nspname <> 'information_schema'
  ORDER BY 1, 2`;

const LIST_COLUMNS =
  'SELECT attname FROM pg_attribute WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped';

export async function openPostgres(
  address: PostgresAddress & { readonly searchPath: string | null },
  signal: AbortSignal,
): Promise<Database> {
  const connection = await PostgresConnection.open(address, signal);
  if (address.searchPath !== null) {
    await connection
      .query("SELECT set_config('search_path', $1, false)", [address.searchPath])
      .catch((error) => {
        connection.close();
        throw error;
      });
  }
  return {
    async execute({ sql, values }) {
      await connection.query(sql, values);
    },
    async query({ sql, values }) {
      await connection.query('BEGIN');
      await connection.query(`DECLARE result NO SCROLL CURSOR FOR ${sql}`, values);
      return openCursor(connection);
    },
    async tables() {
      const rows = await connection.rows(LIST_TABLES);
      return rows.map(([schema, name, type]) => ({ schema, name, type }) as ListedTable);
    },
    async columnNames(table) {
      const rows = await connection.rows(LIST_COLUMNS, [quoteTable(DIALECTS.postgres, table)]);
      return rows.map(([name]) => name!);
    },
    close: connection.close,
  };
}

async function openCursor(connection: PostgresConnection): Promise<Cursor> {
  const columns = await describe(
    connection,
    (await connection.query('FETCH 0 FROM result')).fields,
  );
  const binary = columns.flatMap(({ type }, index) => (type === 'bytes' ? [index] : []));
  return {
    columns,
    async read(count) {
      const rows: Cell[][] = (await connection.query(`FETCH ${count} FROM result`)).rows;
      if (rows.length < count) await connection.query('COMMIT');
      for (const index of binary) {
        for (const row of rows) row[index] &&= Buffer.from(String(row[index]).slice(2), 'hex');
      }
      return rows;
    },
  };
}

async function describe(
  connection: PostgresConnection,
  fields: readonly pg.FieldDef[],
): Promise<ResultColumn[]> {
  const keys = ['dataTypeID', 'tableID', 'columnID'] as const;
  const rows = await connection.rows(
    DESCRIBE_FIELDS,
    keys.map((key) => fields.map((field) => field[key])),
  );
  return fields.map(({ name, dataTypeModifier }, index) => {
    const [typeName, isRequired] = rows[index]!;
    const modifier = Math.max(dataTypeModifier - 4, 0);
    return {
      name,
      type: Object.hasOwn(TYPES, typeName!) ? TYPES[typeName!]! : null,
      isNullable: isRequired !== 't',
      precision: modifier >> 16,
      // The scale is a signed 11-bit number.
      scale: (modifier << 21) >> 21,
    };
  });
}
