/**
 * The records of Debezium's schema history: the statements that define the tables, each with its place in the binlog.
 * Replaying those up to an offset gives the definitions with which the events after that offset are read.
 */
import { isObject } from '../../../../../base/json/is-object.ts';
import { tryParseJson } from '../../../../../base/json/try-parse.ts';
import { ConnectError } from '../../../../data/errors.ts';
import type { Flat } from '../../../../data/record.ts';
import type { TableName } from '../../common/table-mapping.ts';
import type { SchemaChange, ServerSchema } from './server-schema.ts';
import { type Column, type Table, typeOf } from './table.ts';

type ColumnDocument = Column & {
  readonly jdbcType: number;
  readonly typeExpression: string;
  readonly position: number;
  readonly generated: boolean;
  readonly hasDefaultValue: boolean;
};

export type TableChange = {
  readonly type: string;
  /** `"database"."table"` */
  readonly id: string;
  readonly previousId?: string;
  readonly table?: {
    readonly defaultCharsetName: string;
    readonly primaryKeyColumnNames: readonly string[];
    readonly columns: readonly ColumnDocument[];
    readonly attributes: readonly never[];
  };
};

export type HistoryRecord = {
  readonly source: Flat;
  readonly position: Flat;
  readonly ts_ms: number;
  readonly databaseName?: string;
  readonly ddl: string;
  readonly tableChanges?: readonly TableChange[];
};

const idOf = ({ schema, name }: TableName): string => `"${schema}"."${name}"`;

export function tableChangesOf(change: SchemaChange): TableChange[] {
  if (change.type === 'DATABASE') return [];
  const head = { type: change.type, id: idOf(change.id) };
  if (!('table' in change)) return [head];
  const { charsetName, keyNames, columns } = change.table;
  const table = {
    defaultCharsetName: charsetName,
    primaryKeyColumnNames: keyNames,
    columns: columns.map((column, index) => ({
      ...column,
      jdbcType: typeOf(column).jdbcType,
      typeExpression: column.typeName,
      position: index + 1,
      generated: column.autoIncremented,
      hasDefaultValue: column.optional || column.defaultValueExpression !== undefined,
    })),
    attributes: [],
  };
  return [{ ...head, ...(change.previous && { previousId: idOf(change.previous) }), table }];
}

/** `place` names the record in the error. */
export function parseHistoryRecord(text: string, place: string): HistoryRecord {
  const record = tryParseJson(text);
  const isValid = isObject(record) && isObject(record['source']) && isObject(record['position']);
  if (isValid && typeof record['ddl'] === 'string') return record as HistoryRecord;
  throw new ConnectError(`${place} is not a record of a schema history`);
}

/** Identifies a statement of the binlog, which a task reads again if it was stopped before it stored an offset. */
export function statementKey({ position, ddl }: HistoryRecord, hasGtids: boolean): string | null {
  if (position['snapshot']) return null;
  return `${(hasGtids && position['gtids']) || `${position['file']}:${position['pos']}`} ${ddl}`;
}

/** `isRecorded` says whether the history has all statements about a table. Any other table's definition would go stale. */
export function replay(
  schema: ServerSchema,
  { position, ddl, databaseName, tableChanges = [] }: HistoryRecord,
  isRecorded: (table: TableName) => boolean,
): void {
  // A snapshot's statements have backslash escapes, whatever the sql_mode of the history's earlier statements was.
  if (position['snapshot']) schema.session.hasBackslashEscapes = true;
  schema.apply(ddl, databaseName ?? '');
  // A history of only the captured tables lacks the statements of a table that was renamed or copied into one.
  for (const { id, table } of tableChanges) {
    const [, database, name] = /^"(.*?)"\."(.*)"$/s.exec(id) ?? [];
    if (!table || name === undefined) continue;
    const tableName = { schema: database!, name };
    const { defaultCharsetName: charsetName, primaryKeyColumnNames: keyNames, columns } = table;
    const isComplete = columns.every((column) => column.enumValues && typeOf(column));
    const definition: Table = { ...tableName, charsetName, keyNames, columns };
    if (!isRecorded(tableName)) schema.define(tableName, undefined);
    else if (isComplete && typeof schema.find(tableName) !== 'object')
      schema.define(tableName, definition);
  }
}
