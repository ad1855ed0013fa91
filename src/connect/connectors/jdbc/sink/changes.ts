/** Turns a sink record into the change of one row. */
import {
  type Data,
  type Field,
  fieldIndex,
  type Schema,
  Struct,
  schemasEqual,
  type Value,
} from '../../../data/data.ts';
import { DataError } from '../../../data/errors.ts';
import type { SinkRecord } from '../../../data/record.ts';
import { primitiveSchema, structSchema } from '../../../data/schemas.ts';
import { isPlaceholder, placeholderOf } from '../../sql/unavailable-value.ts';
import { type Cell, type Dialect, type TableName, tableText } from '../dialect.ts';
import { type ColumnMapping, mapColumn } from './column-types.ts';
import type { SinkOptions } from './sink-options.ts';
import type { TableNames } from './table-names.ts';

export type SinkColumn = ColumnMapping &
  Field & {
    readonly isKey: boolean;
    /** The value that means that the column is unchanged, or null. */
    readonly placeholder: Value;
  };

/** The table and columns that records of one topic and schema write. Key columns come first. */
export type TableShape = { readonly table: TableName; readonly columns: readonly SinkColumn[] };

export type Change = {
  readonly kind: 'write' | 'delete' | 'truncate';
  readonly shape: TableShape;
  /** One cell for each column of the shape. */
  readonly cells: readonly Cell[];
  /** The indexes of the cells that hold their column's placeholder, or null if there is none. */
  readonly unavailable: readonly number[] | null;
  readonly record: SinkRecord;
};

/** Why the settings leave a record unwritten. */
export type Omission = { readonly kind: 'omit'; readonly reason: string };

/** A column, and the position of its field in the key or the value. */
type Origin = { readonly column: SinkColumn; readonly isInKey: boolean; readonly index: number };
type Plan = {
  readonly key: Schema | null;
  readonly row: Schema | null;
  readonly shape: TableShape;
  readonly origins: readonly Origin[];
};

const KAFKA_COLUMNS = ['__connect_topic', '__connect_partition', '__connect_offset'];
const KAFKA_TYPES = ['string', 'int32', 'int64'] as const;
/** Bounds the memory and the search for topics whose schema keeps changing. */
const PLANS_PER_TABLE_MAX = 16;

export class ChangeMapper {
  private readonly options: SinkOptions;
  private readonly dialect: Dialect;
  private readonly names: TableNames;
  private readonly stringRow: Struct['schema'] | null;
  private readonly kafkaKey: Struct['schema'];
  private readonly plans = new Map<string, Plan[]>();
  private readonly warnings = new Set<string>();
  private readonly warn: (message: string) => void;

  constructor(
    options: SinkOptions,
    dialect: Dialect,
    tableNames: TableNames,
    warn: (message: string) => void,
  ) {
    this.warn = warn;
    this.options = options;
    this.dialect = dialect;
    this.names = tableNames;
    const text = primitiveSchema('string', { optional: true });
    this.stringRow =
      options.stringColumn === null ? null : structSchema([[options.stringColumn, text]]);
    const names =
      options.keyMode === 'kafka' && options.keyFields.length === 3
        ? options.keyFields
        : KAFKA_COLUMNS;
    this.kafkaKey = structSchema(
      names.map((name, index) => [name, primitiveSchema(KAFKA_TYPES[index]!)]),
    );
  }

  /** Throws `DataError` for a record that cannot be written. */
  map(record: SinkRecord): Change | Omission {
    const { options } = this;
    const value = this.structOf(record.value);
    const envelope =
      options.flavor === 'debezium' && value?.schema.name?.endsWith('.Envelope') ? value : null;
    const row = envelope === null ? value : (envelope.get('after') as Struct | null);
    const kind = envelope?.get('op') === 't' ? 'truncate' : row === null ? 'delete' : 'write';
    if (kind === 'truncate' && !options.truncates)
      return { kind: 'omit', reason: 'truncate.enabled is false' };
    if (kind === 'delete' && !options.deletes) {
      if (options.flavor === 'debezium') return { kind: 'omit', reason: 'delete.enabled is false' };
      throw new DataError('The record is a tombstone. Set delete.enabled=true to delete its row.');
    }
    const table = this.names.tableOf(record, envelope);
    if (table === null && value === null)
      return { kind: 'omit', reason: 'a tombstone has no source block to name its table' };
    if (table === null)
      throw new DataError('The table name needs the source block of a change event');
    const key = kind === 'truncate' ? null : this.keyOf(record);
    const { shape, origins } = this.planOf(
      record.topic,
      table,
      key?.schema ?? null,
      row?.schema ?? null,
    );
    let unavailable: number[] | null = null;
    const cells = origins.map(({ column, isInKey, index }, position): Cell => {
      const holder = isInKey ? key!.value : row;
      const field =
        holder instanceof Struct ? holder.at(index, options.replacesNullWithDefault) : holder;
      if (field === null) return null;
      if (column.placeholder !== null && isPlaceholder(field, column.placeholder))
        unavailable = [...(unavailable ?? []), position];
      return column.bind(field);
    });
    return { kind, shape, cells, unavailable, record };
  }

  private structOf({ schema, value }: Data): Struct | null {
    if (value === null || value instanceof Struct) return value;
    if (
      schema?.type === 'string' &&
      this.stringRow !== null &&
      this.options.keyMode !== 'record_value'
    )
      return new Struct(this.stringRow, [value]);
    throw new DataError(
      'The JDBC sink needs a struct value with a schema. Use the Avro, Protobuf or JSON Schema converter, ' +
        'or JsonConverter with schemas.enable=true.',
    );
  }

  private keyOf({ key, origin, headers }: SinkRecord): Data | null {
    const { keyMode } = this.options;
    const structOf = (schema: Struct['schema'], values: Value[]): Data => ({
      schema,
      value: new Struct(schema, values),
    });
    if (keyMode === 'kafka')
      return structOf(this.kafkaKey, [origin.topic, origin.partition, BigInt(origin.offset)]);
    if (keyMode === 'record_header') {
      if (headers.length === 0)
        throw new DataError('The primary key is in the headers, but the record has none');
      const schema = structSchema(
        headers.map(([name, data]) => [name, data.schema ?? primitiveSchema('string')]),
      );
      return structOf(
        schema,
        headers.map(([, data]) => data.value),
      );
    }
    if (keyMode !== 'record_key') return null;
    if (key.schema !== null && key.value !== null) return key;
    throw new DataError('The primary key is the record key, but the key is null or has no schema');
  }

  private planOf(
    topic: string,
    table: TableName,
    key: Schema | null,
    row: Struct['schema'] | null,
  ): Plan {
    const id = `${topic} ${tableText(table)}`;
    const plans = this.plans.get(id) ?? [];
    let plan = plans.find((it) => schemasEqual(it.row, row) && schemasEqual(it.key, key));
    if (plan === undefined) {
      const origins = this.originsOf(topic, key, row);
      plan = {
        key,
        row,
        origins,
        shape: { table, columns: origins.map((it) => it.column) },
      };
      this.plans.set(id, [plan, ...plans].slice(0, PLANS_PER_TABLE_MAX));
    }
    return plan;
  }

  private originsOf(topic: string, key: Schema | null, row: Struct['schema'] | null): Origin[] {
    const { keyMode, keyFields } = this.options;
    const holder = keyMode === 'record_value' ? row : key;
    let keys: readonly (readonly [Field, number])[] = [];
    if (holder?.type === 'struct') {
      const names = keyFields.length > 0 ? keyFields : holder.fields.map(({ name }) => name);
      keys = names.map((name) => {
        const index = fieldIndex(holder, name);
        if (index < 0) throw new DataError(`The record has no field ${name} for the primary key`);
        return [holder.fields[index]!, index];
      });
    } else if (holder !== null) {
      if (keyFields.length !== 1) {
        throw new DataError(
          'The record key is not a struct, so exactly one primary key field must name its column',
        );
      }
      keys = [[{ name: keyFields[0]!, schema: holder }, 0]];
    }
    const origins = keys.map(([field, index]) => ({
      column: this.columnOf(field, true),
      isInKey: holder === key,
      index,
    }));
    for (const [index, field] of (row?.fields ?? []).entries()) {
      if (
        keys.some(([{ name }]) => name === field.name) ||
        !this.options.includesField(topic, field.name)
      )
        continue;
      origins.push({ column: this.columnOf(field, false), isInKey: false, index });
    }
    if (row !== null) this.warnOfUnknownFields(topic, [...row.fields, ...keys.map(([it]) => it)]);
    if (origins.length === 0 && row !== null)
      throw new DataError('The record has no field to write');
    return origins;
  }

  /** A misspelled name would otherwise drop a column, or write one that was meant to be excluded, without a message. */
  private warnOfUnknownFields(topic: string, fields: readonly Field[]): void {
    const known = new Set(fields.map(({ name }) => name));
    for (const [setting, names] of Object.entries(this.options.fieldListsOf(topic))) {
      for (const name of names) {
        const message = `${setting} has ${name}, but a record of ${topic} has no such field`;
        if (known.has(name) || this.warnings.has(message)) continue;
        this.warnings.add(message);
        this.warn(message);
      }
    }
  }

  private columnOf({ name, schema }: Field, isKey: boolean): SinkColumn {
    // An inserted row has no earlier value that could be kept.
    const keepsValues = !isKey && this.options.insertMode !== 'insert';
    try {
      return {
        placeholder: keepsValues ? placeholderOf(schema, this.options.placeholder) : null,
        ...mapColumn(schema, isKey, this.dialect, this.options),
        name: this.fold(name),
        schema,
        isKey,
      };
    } catch (cause) {
      throw new DataError(`Cannot write the field ${name}: ${(cause as Error).message}`, { cause });
    }
  }

  private fold(name: string): string {
    return this.options.foldsNames ? this.dialect.fold(name) : name;
  }
}
