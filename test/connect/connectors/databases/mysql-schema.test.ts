/** The parts of the MySQL source that need no server. The suites `debezium-mysql*` compare them with servers and Debezium. */
import { describe, expect, it } from 'vitest';
import { parseGtidSet } from '../../../../src/connect/connectors/debezium/mysql/binlog/gtid-set.ts';
import { membersOf } from '../../../../src/connect/connectors/debezium/mysql/events/cells.ts';
import { mapColumn } from '../../../../src/connect/connectors/debezium/mysql/events/column-types.ts';
import {
  type MysqlConfig,
  mysqlConfig,
} from '../../../../src/connect/connectors/debezium/mysql/mysql-config.ts';
import { checkOffset } from '../../../../src/connect/connectors/debezium/mysql/offsets.ts';
import { replay } from '../../../../src/connect/connectors/debezium/mysql/schema/history.ts';
import {
  type NameCase,
  ServerSchema,
} from '../../../../src/connect/connectors/debezium/mysql/schema/server-schema.ts';

const [A, B] = ['a', 'b'].map((digit) => `${digit.repeat(8)}-0000-0000-0000-000000000000`);
const T = { schema: 'db', name: 't' };

function schemaOf(nameCase: NameCase, ...statements: string[]): ServerSchema {
  const schema = new ServerSchema({ isMariadb: false, nameCase, charset: 'utf8mb4' });
  for (const sql of statements) expect(schema.apply(sql, 'db').failure).toBeUndefined();
  return schema;
}

describe('table definitions', () => {
  it('table names ignore case only if lower_case_table_names says so', () => {
    const statements = ['create table T (a int)', 'alter table DB.t add b int'];
    expect(schemaOf(0, ...statements).tables).toMatchObject([
      { name: 'T', columns: { length: 1 } },
    ]);
    expect(schemaOf(1, ...statements).tables).toMatchObject([
      { name: 't', columns: { length: 2 } },
    ]);
    expect(schemaOf(2, ...statements).find(T)).toMatchObject({ columns: { length: 2 } });
  });

  it('a statement that cannot be interpreted makes its table unknown, also under a new name', () => {
    const schema = schemaOf(0, 'create table ghost (a int)');
    expect(schema.apply('alter table ghost frobnicate a', 'db').failure).toEqual({
      reason: 'frobnicate is unexpected',
      tables: [{ schema: 'db', name: 'ghost' }],
    });
    schema.apply('rename table ghost to t', 'db');
    expect(schema.find(T)).toContain('alter table ghost frobnicate a');
  });

  it('every cut of a CREATE TABLE before its closing parenthesis is a failure, and no definition', () => {
    const sql =
      "create table t (a enum('x') default 'x' comment \"c\", `b` decimal(5,2), primary key (a))";
    for (let length = 'create table'.length; length < sql.length; length++) {
      const schema = schemaOf(0);
      expect([
        schema.apply(sql.slice(0, length), 'db').failure !== undefined,
        schema.tables,
      ]).toEqual([true, []]);
    }
  });

  it('a snapshot in the history is replayed with escapes, also after NO_BACKSLASH_ESCAPES', () => {
    const schema = schemaOf(0, "SET sql_mode='NO_BACKSLASH_ESCAPES'");
    const ddl = String.raw`CREATE TABLE t (e enum('a\\b'))`;
    const position = { snapshot: 'INITIAL' };
    replay(schema, { source: {}, position, ts_ms: 0, databaseName: 'db', ddl }, () => true);
    expect(membersOf(schema.tables[0]!.columns[0]!)).toEqual([String.raw`a\b`]);
  });

  it('DROP CONSTRAINT removes the key only if it names the primary key', () => {
    const keyAfter = (name: string) =>
      schemaOf(0, 'create table t (a int primary key)', `alter table t drop constraint ${name}`)
        .tables[0]!.keyNames;
    expect([keyAfter('positive'), keyAfter('`PRIMARY`')]).toEqual([['a'], []]);
  });

  it.each([
    [false, 'INT'],
    [true, 'INT UNSIGNED'],
  ])('only MariaDB executes a comment that starts with M! (MariaDB: %s)', (isMariadb, typeName) => {
    const schema = new ServerSchema({ isMariadb, nameCase: 0, charset: 'utf8mb4' });
    schema.apply('create table t (a int /*M!100100 unsigned */ /*!50100 not null */)', 'db');
    expect(schema.find(T)).toMatchObject({ columns: [{ typeName, optional: false }] });
  });

  it('a member that may have lost an emoji in SHOW CREATE TABLE causes a warning', () => {
    const sql =
      "create table t (a enum('?'), b set('x','y?'), c enum('?') charset latin1, d enum('x'))";
    const warned: string[] = [];
    for (const column of schemaOf(0, sql).tables[0]!.columns)
      mapColumn(column, {} as MysqlConfig, () => warned.push(column.name));
    expect(warned).toEqual(['a', 'b']);
  });

  it.each([
    "create user u identified by 'p'",
    "alter user u identified as 'hash'",
    "set password for u = 'hash'",
  ])('a statement with credentials causes no schema change event: %s', (sql) =>
    expect(schemaOf(0).apply(sql, 'db')).toEqual({ changes: [] }),
  );
});

describe("an old file's settings", () => {
  const parse = (name: string, value: string) => () =>
    mysqlConfig('mysql').parse({
      ...{ 'database.hostname': 'db', 'database.user': 'u', 'database.server.name': 'shop' },
      ...{ 'database.history.kafka.topic': 'h', 'database.history.kafka.bootstrap.servers': 'k:1' },
      [name]: value,
    });

  it('database.useSSL is tolerated unless it asks for TLS', () => {
    expect(parse('database.useSSL', 'false')).not.toThrow();
    expect(parse('database.useSSL', 'true')).toThrow('use database.ssl.mode');
  });

  it('snapshot.mode=never is refused with its alternative', () => {
    expect(parse('snapshot.mode', 'never')).toThrow('Use no_data');
    expect(parse('snapshot.mode', 'nevre')).toThrow('when_needed');
  });
});

describe('GTID sets', () => {
  it('a MySQL set merges intervals, and keeps gaps and tags', () => {
    const set = parseGtidSet(`${B}:4,\n${A}:1-2:5-7:tag:1`, false);
    for (const number of [3n, 4n, 9n]) set.add({ source: A!, number, text: '' });
    expect(String(set)).toBe(`${A}:1-7:9-9:tag:1-1,${B}:4-4`);
    const contains = (text: string) => set.contains(parseGtidSet(text, false));
    expect([`${A}:2-6:9`, '', `${A}:7-9`, `${A}:tag:2`, `${B}:1-4`].map(contains)).toEqual([
      true,
      true,
      false,
      false,
      false,
    ]);
  });

  it('a MariaDB set has the latest transaction of each domain', () => {
    const set = parseGtidSet('0-2-9,0-1-5,1-1-3', true);
    const contains = (text: string) => set.contains(parseGtidSet(text, true));
    expect([String(set), ...['0-1-9', '1-1-4', '2-1-1'].map(contains)]).toEqual([
      '0-2-9,1-1-3',
      true,
      false,
      false,
    ]);
  });

  it('an offset with a malformed set is refused', () => {
    expect(() => checkOffset({ file: 'binlog.1', pos: 4, gtids: "0-1-2'; do 1" })).toThrow(
      'not a valid GTID set',
    );
  });
});
