/** Maps a table to its topic and schemas, and its rows to keys and values. */
import {
  type Data,
  NULL_DATA,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
} from '../../../../data/data.ts';
import { DataError } from '../../../../data/errors.ts';
import { structSchema } from '../../../../data/schemas.ts';
import { compilePatterns, matchesAny, nameFilter } from '../../../sql/name-patterns.ts';
import { placeholderOf } from '../../../sql/unavailable-value.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import type { Tuple } from '../replication/pgoutput.ts';
import { defaultOf } from './column-defaults.ts';
import { maskOf } from './column-masks.ts';
import { mapType, withSchema } from './column-types.ts';
import { envelopeSchema } from './event-schemas.ts';
import type { ColumnDefinition, TableDefinition } from './table-definition.ts';

type MappedField = {
  readonly name: string;
  readonly schema: Schema;
  readonly index: number;
  read(text: Tuple[number]): Value;
};

export class TableMapping {
  /** `schema.table` */
  readonly id: string;
  readonly definition: TableDefinition;
  readonly topic: string;
  readonly columnNames: readonly string[];
  readonly envelopeSchema: StructSchema;
  private readonly keyFields: readonly MappedField[];
  private readonly valueFields: readonly MappedField[];
  private readonly keySchema: StructSchema;
  private readonly valueSchema: StructSchema;

  constructor(
    definition: TableDefinition,
    config: PostgresConfig,
    warn: (message: string) => void,
  ) {
    const { schema, name, columns } = definition;
    this.id = `${schema}.${name}`;
    this.definition = definition;
    this.topic = [config['topic.prefix'], schema, name]
      .join(config['topic.delimiter'])
      .replace(/[^\w.-]/g, '_');
    this.columnNames = columns.map((column) => column.name);

    const isIncluded = nameFilter(config['column.include.list'], config['column.exclude.list']);
    const fieldsOf = (names: readonly string[], isKey: boolean): MappedField[] =>
      names.flatMap((column) => {
        const index = this.columnNames.indexOf(column);
        const field = mapField(columns[index]!, `${this.id}.${column}`, isKey, config, warn);
        return field === null ? [] : [{ ...field, index }];
      });
    this.keyFields = fieldsOf(this.customKey(config) ?? definition.keyNames, true);
    this.valueFields = fieldsOf(
      this.columnNames.filter((column) => isIncluded(`${this.id}.${column}`)),
      false,
    );

    const base = this.topic
      .split('.')
      .map((part) => adjustName(part, config['schema.name.adjustment.mode']))
      .join('.');
    const pairsOf = (fields: readonly MappedField[]): [string, Schema][] =>
      fields.map((it) => [it.name, it.schema]);
    this.keySchema = structSchema(pairsOf(this.keyFields), { name: `${base}.Key` });
    this.valueSchema = structSchema(pairsOf(this.valueFields), {
      name: `${base}.Value`,
      optional: true,
    });
    this.envelopeSchema = envelopeSchema(`${base}.Envelope`, this.valueSchema);
  }

  /** Returns whether the key or the value contains the column at `index`. */
  uses(index: number): boolean {
    return [...this.keyFields, ...this.valueFields].some((field) => field.index === index);
  }

  key(row: Tuple): Data {
    if (this.keyFields.length === 0) return NULL_DATA;
    return {
      schema: this.keySchema,
      value: new Struct(this.keySchema, readFields(this.keyFields, row)),
    };
  }

  value(row: Tuple): Struct {
    return new Struct(this.valueSchema, readFields(this.valueFields, row));
  }

  /** A key column that is not part of the replica identity is null in `before`, which says nothing about a change. */
  hasKeyChanged(before: Tuple, after: Tuple): boolean {
    return this.keyFields.some(
      ({ index, schema }) =>
        before[index] !== after[index] && (before[index] !== null || schema.optional),
    );
  }

  hasValueChanged(before: Tuple, after: Tuple): boolean {
    return this.valueFields.some(({ index }) => before[index] !== after[index]);
  }

  private customKey(config: PostgresConfig): string[] | null {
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

function readFields(fields: readonly MappedField[], row: Tuple): Value[] {
  const values: Value[] = [];
  for (const field of fields) values.push(field.read(row[field.index]));
  return values;
}

function mapField(
  column: ColumnDefinition,
  id: string,
  isKey: boolean,
  config: PostgresConfig,
  warn: (message: string) => void,
): Omit<MappedField, 'index'> | null {
  const mapping = mapType(column.type, config, id);
  if (mapping === null) {
    warn(
      `omitting the column ${id}, whose type is unknown; include.unknown.datatypes=true includes it`,
    );
    return null;
  }
  const mask = isKey ? null : maskOf(config.originals, id, column.type, mapping.schema);
  const fallback = defaultOf(column, mapping);
  const schema: Schema = {
    ...mapping.schema,
    optional: !column.isRequired,
    default: fallback ?? undefined,
    parameters:
      mask === null
        ? mapping.schema.parameters
        : { ...mapping.schema.parameters, ...mask.parameters },
  };
  const missing = column.isRequired ? (fallback ?? mapping.zero) : null;
  const placeholder = placeholderOf(schema, config['unavailable.value.placeholder']) ?? missing;
  const onFailure = config['event.converting.failure.handling.mode'];
  let hasWarned = false;
  const convert = (text: Tuple[number]): Value => {
    if (text === null) return missing;
    if (text === undefined) return placeholder;
    try {
      return mapping.parse(text) ?? missing;
    } catch (cause) {
      const message = `Cannot convert a value of the column ${id}: ${(cause as Error).message}`;
      if (onFailure === 'fail' || column.isRequired) throw new DataError(message, { cause });
      if (onFailure === 'warn' && !hasWarned) warn(`${message}. Such values become null.`);
      hasWarned = true;
      return null;
    }
  };
  const read =
    mask === null
      ? withSchema(convert, schema)
      : (text: Tuple[number]) => mask.apply(convert(text));
  return { name: adjustName(column.name, config['field.name.adjustment.mode']), schema, read };
}

/** Replaces the characters that an Avro name cannot contain. */
function adjustName(name: string, mode: PostgresConfig['field.name.adjustment.mode']): string {
  if (mode === 'none') return name;
  if (mode === 'avro') return name.replace(/^(?=\d)|\W/g, '_');
  return name.replace(/^\d|[\W_]/g, (it) => `_u${it.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
