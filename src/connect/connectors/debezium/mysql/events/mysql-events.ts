/** The parts of change events that are specific to MySQL: the columns' schemas, the `source` block and schema changes. */
import { inHashOrderBy, javaHashCode } from '../../../../../base/text/java-hash.ts';
import { type Data, Struct, type StructSchema } from '../../../../data/data.ts';
import type { Flat } from '../../../../data/record.ts';
import { arraySchema, primitiveSchema } from '../../../../data/schemas.ts';
import { nameFilter } from '../../../sql/name-patterns.ts';
import {
  ChangeEvents,
  type Environment,
  type SnapshotMarker,
  structData,
} from '../../common/change-events.ts';
import { INT64, optional, STRING, sourceSchema, struct } from '../../common/event-schemas.ts';
import { TableMapping, type TableName } from '../../common/table-mapping.ts';
import { DEBEZIUM_VERSION } from '../../version.ts';
import type { Flavor, MysqlConfig } from '../mysql-config.ts';
import { type HistoryRecord, type TableChange, tableChangesOf } from '../schema/history.ts';
import type { SchemaChange } from '../schema/server-schema.ts';
import type { Table } from '../schema/table.ts';
import type { Cell } from './cells.ts';
import { mapColumn } from './column-types.ts';
import { isConvertedToBoolean } from './converters.ts';

/** Where in the binlog an event occurred. For a snapshot, only the time and the position are known. */
export type EventPlace = {
  readonly timeMicros: bigint;
  readonly file: string;
  readonly pos: number;
  readonly serverId?: number;
  readonly gtid?: string | null;
  readonly row?: number;
  readonly threadId?: bigint | null;
  readonly query?: string | null;
};

export const SYSTEM_DATABASES: readonly string[] = [
  'mysql',
  'sys',
  'information_schema',
  'performance_schema',
];

const INT32 = primitiveSchema('int32');
const FLAG = optional(primitiveSchema('boolean'));
const TEXT = optional(STRING);
const TEXTS = optional(arraySchema(STRING));
// biome-ignore format: related fields share a line
const COLUMN = struct('io.debezium.connector.schema.Column', {
  name: STRING, jdbcType: INT32, nativeType: optional(INT32), typeName: STRING, typeExpression: TEXT, charsetName: TEXT,
  length: optional(INT32), scale: optional(INT32), position: INT32, optional: FLAG, autoIncremented: FLAG, generated: FLAG,
  comment: TEXT, defaultValueExpression: TEXT, enumValues: TEXTS,
});
const TABLE = struct(
  'io.debezium.connector.schema.Table',
  {
    defaultCharsetName: TEXT,
    primaryKeyColumnNames: TEXTS,
    columns: arraySchema(COLUMN),
    comment: TEXT,
  },
  true,
);
const CHANGE = struct('io.debezium.connector.schema.Change', {
  type: STRING,
  id: STRING,
  table: TABLE,
});

export class MysqlEvents extends ChangeEvents<MysqlConfig> {
  private readonly flavor: Flavor;
  private readonly schemas: Readonly<Record<'source' | 'changeKey' | 'changeValue', StructSchema>>;
  private readonly mappings = new WeakMap<Table, TableMapping<Cell>>();
  private time = { micros: -1n, millis: 0n, nanos: 0n };

  constructor(flavor: Flavor, config: MysqlConfig, environment: Environment) {
    const isListed = nameFilter(config['database.include.list'], config['database.exclude.list']);
    super(
      flavor,
      config,
      environment,
      (name) => !SYSTEM_DATABASES.includes(name) && isListed(name),
    );
    this.flavor = flavor;
    const source = sourceSchema(flavor, {
      ...{ table: TEXT, server_id: INT64, gtid: TEXT, file: STRING, pos: INT64, row: INT32 },
      ...{ thread: optional(INT64), query: TEXT },
    });
    const prefix = `io.debezium.connector.${flavor}.SchemaChange`;
    this.schemas = {
      source,
      changeKey: struct(`${prefix}Key`, { databaseName: STRING }),
      changeValue: struct(`${prefix}Value`, {
        ...{ source, ts_ms: INT64, databaseName: TEXT, schemaName: TEXT },
        ...{ ddl: TEXT, tableChanges: arraySchema(CHANGE) },
      }),
    };
  }

  mapTable(table: Table): TableMapping<Cell> {
    const { config } = this;
    const warn = (message: string): void => this.warnOnce(message);
    const mapping =
      this.mappings.get(table) ??
      new TableMapping<Cell>(table, {
        ...{ config, warn, sourceSchema: this.schemas.source },
        mapColumn(index, id) {
          const column = table.columns[index]!;
          const isBoolean = isConvertedToBoolean(column, id, config);
          return mapColumn(
            isBoolean ? { ...column, typeName: 'BOOLEAN' } : column,
            config,
            (problem) => warn(`in the column ${id}, ${problem}`),
          );
        },
      });
    this.mappings.set(table, mapping);
    return mapping;
  }

  source(
    table: { readonly schema: string; readonly name: string | null },
    at: EventPlace,
    marker: SnapshotMarker | null = null,
  ): Struct {
    const micros = at.timeMicros;
    if (micros !== this.time.micros)
      this.time = { micros, millis: micros / 1000n, nanos: micros * 1000n };
    // biome-ignore format: the values of related fields share a line
    return new Struct(this.schemas.source, [
      DEBEZIUM_VERSION, this.flavor, this.config['topic.prefix'], this.time.millis, marker, table.schema, null,
      micros, this.time.nanos, table.name, BigInt(at.serverId ?? 0), at.gtid ?? null,
      at.file, BigInt(at.pos), at.row ?? 0, at.threadId ?? null, at.query ?? null,
    ]);
  }

  /** Returns whether the schema history, and the topic of schema changes, include a table. */
  recordsTable(table: TableName): boolean {
    return this.config['schema.history.internal.store.only.captured.tables.ddl']
      ? this.captures(table)
      : this.recordsDatabase(table.schema);
  }

  recordsDatabase(name: string): boolean {
    const { config } = this;
    const isLimited =
      config['schema.history.internal.store.only.captured.tables.ddl'] ||
      config['schema.history.internal.store.only.captured.databases.ddl'];
    return (
      !isLimited || name === '' || this.capturesSchema(name) || this.signalTable?.schema === name
    );
  }

  records(change: SchemaChange): boolean {
    if (change.type === 'DATABASE') return this.recordsDatabase(change.database);
    return (
      this.recordsTable(change.id) || ('previous' in change && this.recordsTable(change.previous))
    );
  }

  historyRecord(change: SchemaChange, position: Flat): HistoryRecord {
    const { database: databaseName, ddl } = change;
    const head = { source: this.partition, position, ts_ms: this.environment.wallMs() };
    return { ...head, databaseName, ddl, tableChanges: tableChangesOf(change) };
  }

  /** Returns the key and value of a schema change event. `all` are the changes of its whole statement. */
  schemaChange(
    change: SchemaChange,
    all: readonly SchemaChange[],
    at: EventPlace,
    marker: SnapshotMarker | null,
  ): [key: Data, value: Data] {
    const { database, ddl } = change;
    const names = new Set(
      all.flatMap((it) => ('id' in it && it.database === database ? [it.id.name] : [])),
    );
    const name =
      inHashOrderBy([...names], (it) => javaHashCode(`${database}.${it}`)).join(',') ||
      (change.type === 'DATABASE' && change.hasEmptyTable ? '' : null);
    const source = this.source({ schema: database, name }, at, marker);
    const changes = tableChangesOf(change).map((it) => changeStruct(it, this.flavor));
    const value = [source, BigInt(this.environment.wallMs()), database, null, ddl, changes];
    return [
      structData(this.schemas.changeKey, [database]),
      structData(this.schemas.changeValue, value),
    ];
  }
}

function changeStruct({ type, id, table }: TableChange, flavor: Flavor): Struct {
  if (table === undefined) return Struct.of(CHANGE, { type, id });
  const columns = table.columns.map(({ hasDefaultValue: _, enumValues, ...column }) => {
    // Only Debezium's MySQL connector counts ON UPDATE CURRENT_TIMESTAMP as incrementing.
    const generated = column.generated && (flavor === 'mysql' || !column.typeName.includes('TIME'));
    return Struct.of(COLUMN, {
      ...column,
      generated,
      autoIncremented: generated,
      enumValues: enumValues.length === 0 ? null : enumValues,
    });
  });
  const { defaultCharsetName, primaryKeyColumnNames } = table;
  return Struct.of(CHANGE, {
    type,
    id,
    table: Struct.of(TABLE, { defaultCharsetName, primaryKeyColumnNames, columns }),
  });
}
