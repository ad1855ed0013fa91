/** Maps a table to its topic and schemas, and its rows to keys and values. */
import { isDeepStrictEqual } from 'node:util';
import {
  type Data,
  NULL_DATA,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
} from '../../../data/data.ts';
import { DataError } from '../../../data/errors.ts';
import { structSchema } from '../../../data/schemas.ts';
import { compilePatterns, matchesAny, nameFilter } from '../../sql/name-patterns.ts';
import { placeholderOf } from '../../sql/unavailable-value.ts';
import { maskOf } from './column-masks.ts';
import { envelopeSchema } from './event-schemas.ts';
import type { Adjustment, CommonConfig } from './settings.ts';
import { findLoss, type TypeMapping, withSchema } from './type-mapping.ts';

/** A row's cells in the order of the columns. Undefined stands for an unchanged large value that the log omits. */
export type Row<Cell> = readonly (Cell | null | undefined)[];

/** In MySQL, `schema` is the database. */
export type TableName = { readonly schema: string; readonly name: string };

export type TableShape = TableName & {
  readonly columns: readonly { readonly name: string }[];
  readonly keyNames: readonly string[];
};

export type ColumnMapping<Cell> = TypeMapping<Cell> & {
  readonly isRequired: boolean;
  /** The default of the field's schema, or null. */
  readonly fallback: Value;
  /** The declared length of a string. */
  readonly lengthMax: number | undefined;
};

export type MappingOptions<Cell> = {
  readonly config: CommonConfig;
  readonly sourceSchema: StructSchema;
  warn(message: string): void;
  /** Returns null to omit the column. `id` is its qualified name. */
  mapColumn(index: number, id: string): ColumnMapping<Cell> | null;
};

type MappedField<Cell> = {
  readonly name: string;
  readonly schema: Schema;
  readonly index: number;
  readonly hasPlaceholder: boolean;
  read(cell: Row<Cell>[number]): Value;
};

export class TableMapping<Cell> {
  /** `schema.table` */
  readonly id: string;
  readonly definition: TableShape;
  readonly topic: string;
  readonly columnNames: readonly string[];
  /** The columns of the record key. */
  readonly keyNames: readonly string[];
  readonly envelopeSchema: StructSchema;
  private readonly keyFields: readonly MappedField<Cell>[];
  private readonly valueFields: readonly MappedField<Cell>[];
  private readonly keySchema: StructSchema;
  private readonly valueSchema: StructSchema;

  constructor(definition: TableShape, options: MappingOptions<Cell>) {
    const { config } = options;
    const { schema, name, columns } = definition;
    this.id = `${schema}.${name}`;
    this.definition = definition;
    this.topic = [config['topic.prefix'], schema, name]
      .join(config['topic.delimiter'])
      .replace(/[^\w.-]/g, '_');
    this.columnNames = columns.map((column) => column.name);

    const isIncluded = nameFilter(config['column.include.list'], config['column.exclude.list']);
    const fieldsOf = (names: readonly string[], isKey: boolean): MappedField<Cell>[] =>
      names.flatMap((column) => {
        const index = this.columnNames.indexOf(column);
        const id = `${this.id}.${column}`;
        const mapping = options.mapColumn(index, id);
        return mapping === null
          ? []
          : [{ ...mapField(column, mapping, id, isKey, options), index }];
      });
    this.keyNames = this.customKey(config) ?? definition.keyNames;
    this.keyFields = fieldsOf(this.keyNames, true);
    this.valueFields = fieldsOf(
      this.columnNames.filter((column) => isIncluded(`${this.id}.${column}`)),
      false,
    );

    const base = this.topic
      .split('.')
      .map((part) => adjustName(part, schemaAdjustment(config)))
      .join('.');
    const pairsOf = (fields: readonly MappedField<Cell>[]): [string, Schema][] =>
      fields.map((it) => [it.name, it.schema]);
    this.keySchema = structSchema(pairsOf(this.keyFields), { name: `${base}.Key` });
    this.valueSchema = structSchema(pairsOf(this.valueFields), {
      name: `${base}.Value`,
      optional: true,
    });
    this.envelopeSchema = envelopeSchema(
      `${base}.Envelope`,
      this.valueSchema,
      options.sourceSchema,
    );
  }

  /** Returns whether the key or the value contains the column at `index`. */
  uses(index: number): boolean {
    return [...this.keyFields, ...this.valueFields].some((field) => field.index === index);
  }

  /** Returns whether a record would be wrong without a column, because no placeholder can stand for its value. */
  needs(index: number): boolean {
    return (
      this.keyFields.some((field) => field.index === index) ||
      this.valueFields.some((field) => field.index === index && !field.hasPlaceholder)
    );
  }

  key(row: Row<Cell>): Data {
    if (this.keyFields.length === 0) return NULL_DATA;
    return {
      schema: this.keySchema,
      value: new Struct(this.keySchema, readFields(this.keyFields, row)),
    };
  }

  value(row: Row<Cell>): Struct {
    return new Struct(this.valueSchema, readFields(this.valueFields, row));
  }

  /** A key column that is not part of the replica identity is null in `before`, which says nothing about a change. */
  hasKeyChanged(before: Row<Cell>, after: Row<Cell>): boolean {
    return this.keyFields.some(
      ({ index, schema }) =>
        !isSame(before[index], after[index]) && (before[index] !== null || schema.optional),
    );
  }

  hasValueChanged(before: Row<Cell>, after: Row<Cell>): boolean {
    return this.valueFields.some(({ index }) => !isSame(before[index], after[index]));
  }

  private customKey(config: CommonConfig): string[] | null {
    const patterns = (config['message.key.columns'] ?? '').split(';').flatMap((entry) => {
      const [table, columns] = entry.split(':');
      return columns !== undefined && matchesAny(table!)(this.id) ? compilePatterns(columns) : [];
    });
    const names = new Set(
      patterns.flatMap((pattern) => this.columnNames.filter((name) => pattern.test(name))),
    );
    return names.size === 0 ? null : [...names];
  }
}

function readFields<Cell>(fields: readonly MappedField<Cell>[], row: Row<Cell>): Value[] {
  const values: Value[] = [];
  for (const field of fields) values.push(field.read(row[field.index]));
  return values;
}

function isSame(a: unknown, b: unknown): boolean {
  return a === b || (typeof a === 'object' && isDeepStrictEqual(a, b));
}

function mapField<Cell>(
  name: string,
  mapping: ColumnMapping<Cell>,
  id: string,
  isKey: boolean,
  { config, warn }: MappingOptions<Cell>,
): Omit<MappedField<Cell>, 'index'> {
  const { isRequired, fallback, lengthMax } = mapping;
  const mask = isKey ? null : maskOf(config.originals, id, mapping.schema, lengthMax);
  const schema: Schema = {
    ...mapping.schema,
    optional: !isRequired,
    default: fallback ?? undefined,
    parameters:
      mask === null
        ? mapping.schema.parameters
        : { ...mapping.schema.parameters, ...mask.parameters },
  };
  const missing = isRequired ? (fallback ?? mapping.zero) : null;
  const placeholder = placeholderOf(schema, config['unavailable.value.placeholder']);
  const onFailure = config['event.converting.failure.handling.mode'];
  let hasWarned = false;
  const losses = new Set<string>();
  const convert = (cell: Row<Cell>[number]): Value => {
    if (cell === null) return missing;
    if (cell === undefined) return placeholder ?? missing;
    try {
      const value = mapping.parse(cell);
      const loss = findLoss(mapping, cell, value);
      if (loss !== null && !losses.has(loss)) {
        losses.add(loss);
        warn(`in the column ${id}, ${loss}`);
      }
      return value ?? missing;
    } catch (cause) {
      const message = `Cannot convert a value of the column ${id}: ${(cause as Error).message}`;
      if (onFailure === 'fail' || isRequired) throw new DataError(message, { cause });
      if (onFailure === 'warn' && !hasWarned) warn(`${message}. Such values become null.`);
      hasWarned = true;
      return null;
    }
  };
  const read =
    mask === null
      ? withSchema(convert, schema)
      : (cell: Row<Cell>[number]) => mask.apply(convert(cell));
  return {
    name: adjustName(name, fieldAdjustment(config)),
    schema,
    read,
    hasPlaceholder: placeholder !== null,
  };
}

function fieldAdjustment(config: CommonConfig): Adjustment {
  const key = 'field.name.adjustment.mode';
  return config['sanitize.field.names'] && !(key in config.originals) ? 'avro' : config[key];
}

/** Debezium 1, whose configs have no `topic.prefix`, made schema names valid for Avro by default. */
function schemaAdjustment(config: CommonConfig): Adjustment {
  const key = 'schema.name.adjustment.mode';
  return key in config.originals || 'topic.prefix' in config.originals ? config[key] : 'avro';
}

/** Replaces the characters that an Avro name cannot contain. */
export function adjustName(name: string, mode: Adjustment): string {
  if (mode === 'none') return name;
  if (mode === 'avro') return name.replace(/^(?=\d)|\W/g, '_');
  return name.replace(/^\d|[\W_]/g, (it) => `_u${it.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
