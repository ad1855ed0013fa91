import type pg from 'pg';
import { type PostgresAddress, PostgresConnection } from '../../sql/postgres-connection.ts';
import { type Cell, DIALECTS, quoteTable, UNDECLARED_SCALE } from '../dialect.ts';
import type { ColumnType, Cursor, Database, ListedTable, ResultColumn } from './database.ts';

/** Enums are strings too. The Java connector skips all other types, such as arrays and intervals. */
const TYPES: Readonly<Record<string, ColumnType>> = {
  ...{ bool: 'boolean', int2: 'int16', int4: 'int32', int8: 'int64', oid: 'int64' },
  ...{ float4: 'float32', float8: 'float64', money: 'float64', numeric: 'numeric', bytea: 'bytes' },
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

const FIND_AUTO_INCREMENT = `
  SELECT attname FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
  WHERE attrelid = to_regclass($1) AND NOT attisdropped AND (attidentity <> '' OR pg_get_expr(adbin, adrelid) LIKE 'nextval(%')
  ORDER BY attnum`;

const TypeId = { bytea: 17, money: 790, bit: 1560 } as const;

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
      return (await connection.query(sql, values)).rowCount ?? 0;
    },
    async query({ sql, values }) {
      // A slow Kafka cluster leaves the transaction idle.
      await connection.query('BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0');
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
    async autoIncrementColumn(table) {
      const rows = await connection.rows(FIND_AUTO_INCREMENT, [
        quoteTable(DIALECTS.postgres, table),
      ]);
      return rows[0]?.[0] ?? null;
    },
    deferredCheck: async () => async () => {
      await connection.query('SET CONSTRAINTS ALL IMMEDIATE');
    },
    close: connection.close,
  };
}

async function openCursor(connection: PostgresConnection): Promise<Cursor> {
  const { fields } = await connection.query('FETCH 0 FROM result');
  const columns = await describe(connection, fields);
  const parsers: (readonly [index: number, parse: (text: string) => Cell])[] = [];
  for (const [index, { dataTypeID }] of fields.entries()) {
    const parse = await parserOf(connection, dataTypeID, columns[index]!.type);
    if (parse !== null) parsers.push([index, parse]);
  }
  const batches = connection.fetchAll('result');
  return {
    columns,
    async read() {
      const { done, value } = await batches.next();
      if (done) await connection.query('COMMIT');
      const rows: Cell[][] = done ? [] : value;
      for (const [index, parse] of parsers) {
        for (const row of rows) if (row[index] !== null) row[index] = parse(row[index] as string);
      }
      return rows;
    },
  };
}

/** Returns a function for the types whose text is not the form of their `ColumnType`, or null. */
async function parserOf(
  connection: PostgresConnection,
  typeId: number,
  type: ColumnType | null,
): Promise<((text: string) => Cell) | null> {
  if (typeId === TypeId.bytea) return (text) => Buffer.from(text.slice(2), 'hex');
  if (typeId === TypeId.bit && type === 'int8')
    return (bits) => (Number.parseInt(bits, 2) << 24) >> 24;
  if (typeId !== TypeId.money) return null;
  // The server stores whole cents, and only its own locale says how many digits those have.
  await connection.query('SET LOCAL lc_monetary TO DEFAULT');
  const [row] = await connection.rows('SELECT scale(0::money::numeric)');
  return (text) => `${/[-(]/.test(text) ? '-' : ''}${text.replace(/\D/g, '')}e-${row![0]}`;
}

function typeOf(name: string, modifier: number): ColumnType | null {
  if (name !== 'bit') return Object.hasOwn(TYPES, name) ? TYPES[name]! : null;
  return modifier === 1 ? 'boolean' : modifier > 1 && modifier <= 8 ? 'int8' : 'bytes';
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
      type: typeOf(typeName!, dataTypeModifier),
      isNullable: isRequired !== 't',
      precision: modifier >> 16,
      // The scale is a signed 11-bit number.
      scale: dataTypeModifier < 0 ? UNDECLARED_SCALE : (modifier << 21) >> 21,
    };
  });
}
