/**
 * Applies the clauses of CREATE TABLE and ALTER TABLE to a definition.
 *
 * The server does not apply the clauses of one statement in turn. DROP, CHANGE, MODIFY and RENAME all name columns of the
 * old table, so two columns can swap their names. Only then are columns added and moved, by their new names.
 */
import type { TableName } from '../../common/table-mapping.ts';
import { type Column, hasCharset, indexOfColumn, type Table } from './table.ts';
import {
  isAtKey,
  type KeyElement,
  type KeyKind,
  parseColumn,
  parseDefault,
  parseKey,
  parseOptions,
} from './table-elements.ts';
import { DdlError, phrases, type Tokens } from './tokens.ts';

/** A column that is added, or moved. `after` is null for FIRST, and undefined for the end of the table. */
type Placement = { readonly column: Column; readonly after: string | null | undefined };

/** Clauses that change no column and no unique key. */
const NEUTRAL_CLAUSES =
  phrases(`ALGORITHM, LOCK, FORCE, ENABLE KEYS, DISABLE KEYS, WITH VALIDATION, WITHOUT VALIDATION,
  SECONDARY_LOAD, SECONDARY_UNLOAD, ALTER INDEX, ALTER KEY, ALTER CHECK, ALTER CONSTRAINT, RENAME INDEX, RENAME KEY,
  DROP FOREIGN KEY, DROP CHECK, DROP PERIOD FOR`);
/** Clauses of that kind which end the statement, and may contain commas. */
const FINAL_CLAUSES =
  phrases(`PARTITION BY, REMOVE PARTITIONING, UPGRADE PARTITIONING, ORDER BY, DISCARD, IMPORT,
  ADD PARTITION, DROP PARTITION, TRUNCATE PARTITION, COALESCE PARTITION, REORGANIZE PARTITION, EXCHANGE PARTITION,
  ANALYZE PARTITION, CHECK PARTITION, OPTIMIZE PARTITION, REBUILD PARTITION, REPAIR PARTITION`);
/** The table options that are commonly written without `=`. */
const TABLE_OPTIONS =
  phrases(`DEFAULT, CHARACTER, CHAR, CHARSET, COLLATE, COMMENT, ENGINE, AUTO_INCREMENT, ROW_FORMAT,
  KEY_BLOCK_SIZE, TABLESPACE, AVG_ROW_LENGTH, MAX_ROWS, MIN_ROWS, CHECKSUM, COMPRESSION, ENCRYPTION, PACK_KEYS,
  STATS_AUTO_RECALC, STATS_PERSISTENT, STATS_SAMPLE_PAGES`);

export class TableEditor {
  private readonly tokens: Tokens;
  private readonly old: Table;
  private readonly databaseCharset: string;
  private readonly isMariadb: boolean;
  /** What each column of the old table has become. Null means that it is dropped. */
  private readonly successors: (Column | null)[];
  private readonly placements: Placement[] = [];
  private readonly keys: KeyElement[] = [];
  private keepsKey = true;
  private charsetName: string;
  private convertsColumns = false;

  constructor(tokens: Tokens, old: Table, databaseCharset: string, isMariadb: boolean) {
    this.isMariadb = isMariadb;
    this.tokens = tokens;
    this.old = old;
    this.databaseCharset = databaseCharset;
    this.successors = [...old.columns];
    this.charsetName = old.charsetName;
  }

  /** Reads a column or a key of CREATE TABLE or of an ADD clause. */
  addElement(isOptional: boolean = false): void {
    const { tokens } = this;
    if (isAtKey(tokens)) {
      this.keys.push(parseKey(tokens));
      return;
    }
    const { column, key } = parseColumn(tokens);
    const after = this.parsePlace();
    const known = [...this.old.columns, ...this.placements.map((it) => it.column)];
    if (isOptional && indexOfColumn(known, column.name) >= 0) return;
    this.placements.push({ column, after });
    this.addColumnKey(column, key);
  }

  addKey(key: KeyElement): void {
    this.keys.push(key);
  }

  /** Reads table options up to one of `ends`. */
  readOptions(...ends: readonly string[]): void {
    const charset = parseOptions(this.tokens, ...ends);
    if (charset) this.charsetName = charset === 'default' ? this.databaseCharset : charset;
  }

  /** Reads the clauses of ALTER TABLE, and returns the table's new name if they give it one. */
  alter(readTableName: () => TableName): TableName | null {
    const { tokens } = this;
    let renamed: TableName | null = null;
    while (!tokens.isAtEnd && !tokens.isAt(...FINAL_CLAUSES)) {
      if (tokens.accept(...NEUTRAL_CLAUSES)) tokens.skipItem();
      else if (tokens.accept('ADD')) this.add();
      else if (tokens.accept('DROP')) this.drop();
      else if (tokens.isAt('CHANGE', 'MODIFY')) this.change();
      else if (tokens.accept('ALTER')) this.alterColumn();
      else if (tokens.accept('RENAME COLUMN')) this.renameColumn();
      else if (tokens.accept('RENAME TO', 'RENAME AS', 'RENAME =', 'RENAME'))
        renamed = readTableName();
      else if (tokens.accept('CONVERT TO')) {
        this.convertsColumns = true;
        this.readOptions(',');
      } else if (tokens.isAt(...TABLE_OPTIONS) || tokens.peek(1)?.text === '=')
        this.readOptions(',');
      else throw tokens.unexpected();
      tokens.accept(',');
    }
    return renamed;
  }

  result(): Table {
    const columns = this.successors.filter((column) => column !== null);
    for (const { column, after } of this.placements) {
      if (columns.includes(column)) columns.splice(columns.indexOf(column), 1);
      const index =
        after === undefined
          ? columns.length
          : after === null
            ? 0
            : requireColumn(columns, after) + 1;
      columns.splice(index, 0, column);
    }
    const repeated = columns.find(({ name }, index) => indexOfColumn(columns, name) !== index);
    if (repeated !== undefined)
      throw new DdlError(`the table already has the column ${repeated.name}`);
    const keyNames = this.resolveKey(columns);
    const { charsetName } = this;
    const withCharset = (column: Column): Column => {
      const keeps =
        column.charsetName !== null && (!this.convertsColumns || column.charsetName === 'binary');
      return {
        ...column,
        charsetName: !hasCharset(column) ? null : keeps ? column.charsetName : charsetName,
      };
    };
    return { ...this.old, charsetName, columns: columns.map(withCharset), keyNames };
  }

  /** Returns the key's columns, and makes those of a new primary key NOT NULL. */
  private resolveKey(columns: Column[]): string[] {
    const { old } = this;
    let keyNames = (this.keepsKey ? old.keyNames : []).flatMap((name) => {
      const index = indexOfColumn(old.columns, name);
      const successor = this.successors[index] ?? columns[indexOfColumn(columns, name)];
      return successor === undefined ? [] : [successor.name];
    });
    for (const { key, names, allowsNull } of this.keys) {
      const indexes = names.map((name) => indexOfColumn(columns, name));
      if (key === 'primary') {
        for (const name of names) {
          const index = requireColumn(columns, name);
          columns[index] = { ...columns[index]!, optional: false };
        }
      } else if (
        key === null ||
        keyNames.length > 0 ||
        (!allowsNull && indexes.some((index) => columns[index]?.optional !== false))
      )
        continue;
      keyNames = indexes.map((index) => columns[index]!.name);
    }
    return keyNames;
  }

  /** Debezium takes a column that is declared UNIQUE as the key even if it is nullable; for MySQL, only in CREATE TABLE. */
  private addColumnKey({ name }: Column, key: KeyKind | null): void {
    if (
      key === 'primary' ||
      (key === 'unique' && (this.isMariadb || this.old.columns.length === 0))
    )
      this.keys.push({ key, names: [name], allowsNull: true });
  }

  private add(): void {
    const { tokens } = this;
    tokens.accept('COLUMN');
    const isOptional = tokens.accept('IF NOT EXISTS') !== undefined;
    if (tokens.isAt('(')) tokens.list(() => this.addElement(isOptional));
    else this.addElement(isOptional);
  }

  private drop(): void {
    const { tokens } = this;
    if (tokens.accept('PRIMARY KEY')) this.keepsKey = false;
    else if (tokens.accept('INDEX', 'KEY', 'CONSTRAINT')) {
      tokens.accept('IF EXISTS');
      if (tokens.name().toUpperCase() === 'PRIMARY') this.keepsKey = false;
    } else {
      const index = this.findOldColumn();
      tokens.name();
      if (index >= 0) this.successors[index] = null;
      tokens.accept('RESTRICT', 'CASCADE');
    }
  }

  private change(): void {
    const { tokens } = this;
    const renames = tokens.expect('CHANGE', 'MODIFY') === 'CHANGE';
    const index = this.findOldColumn();
    if (renames) tokens.name();
    const { column, key } = parseColumn(tokens);
    const after = this.parsePlace();
    if (index < 0) return;
    this.successors[index] = column;
    if (after !== undefined) this.placements.push({ column, after });
    this.addColumnKey(column, key);
  }

  private alterColumn(): void {
    const { tokens } = this;
    const index = this.findOldColumn();
    tokens.name();
    const column = this.successors[index];
    if (!column) tokens.skipItem();
    else if (!tokens.accept('SET VISIBLE', 'SET INVISIBLE')) {
      const sets = tokens.expect('SET DEFAULT', 'DROP DEFAULT') === 'SET DEFAULT';
      const defaultValueExpression = sets ? parseDefault(tokens, column) : undefined;
      this.successors[index] = { ...column, defaultValueExpression };
    }
  }

  private renameColumn(): void {
    const { tokens } = this;
    const index = this.findOldColumn();
    tokens.name();
    tokens.expect('TO');
    const name = tokens.name();
    const column = this.successors[index];
    if (column) this.successors[index] = { ...column, name };
  }

  /** Reads up to a column's name, and returns its index in the old table. With IF EXISTS, that may be -1. */
  private findOldColumn(): number {
    const { tokens, old } = this;
    tokens.accept('COLUMN');
    const isOptional = tokens.accept('IF EXISTS') !== undefined;
    const name = tokens.peekName();
    return isOptional ? indexOfColumn(old.columns, name) : requireColumn(old.columns, name);
  }

  private parsePlace(): Placement['after'] {
    if (this.tokens.accept('FIRST')) return null;
    return this.tokens.accept('AFTER') ? this.tokens.name() : undefined;
  }
}

function requireColumn(columns: readonly Column[], name: string): number {
  const index = indexOfColumn(columns, name);
  if (index < 0) throw new DdlError(`the table has no column ${name}`);
  return index;
}
