/**
 * Applies the clauses of CREATE TABLE and ALTER TABLE to a definition.
 *
 * The server does not apply the clauses of one statement in turn. DROP, CHANGE, MODIFY, ALTER and RENAME first name columns
 * of the old table, so two columns can swap their names. Only then are columns added and moved, by their new names, and a
 * clause that has found no old column applies to one of these.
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

/** An ADD, CHANGE or MODIFY clause. `after` is null for FIRST, and undefined if the clause names no place. */
type Definition = {
  readonly column: Column;
  readonly after: string | null | undefined;
  readonly replacedName?: string;
};

/** An ALTER COLUMN or RENAME COLUMN clause. */
type Alteration = { readonly name: string; apply(column: Column): Column };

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

/** The clauses that add or remove rows without row events. */
const ROW_CLAUSES = phrases(
  'DISCARD, IMPORT, DROP PARTITION, TRUNCATE PARTITION, EXCHANGE PARTITION',
);

export class TableEditor {
  /** Whether ALTER TABLE adds or removes rows. */
  movesRows = false;
  /** Whether ALTER TABLE drops, renames or converts a column. */
  redefinesColumns = false;
  /** The table whose rows ALTER TABLE exchanges with those of a partition. */
  exchanged: TableName | null = null;
  private readonly tokens: Tokens;
  private readonly old: Table;
  private readonly databaseCharset: string;
  private readonly isMariadb: boolean;
  private readonly dropped = new Set<number>();
  private readonly definitions: Definition[] = [];
  /** The columns that IF NOT EXISTS takes as existing. They include those of clauses that IF EXISTS has skipped. */
  private readonly mentioned: Column[] = [];
  private readonly alterations: Alteration[] = [];
  private readonly keys: KeyElement[] = [];
  private keepsKey = true;
  private charsetName: string;
  private convertsColumns = false;

  constructor(tokens: Tokens, old: Table, databaseCharset: string, isMariadb: boolean) {
    this.isMariadb = isMariadb;
    this.tokens = tokens;
    this.old = old;
    this.databaseCharset = databaseCharset;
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
    if (isOptional && indexOfColumn([...this.old.columns, ...this.mentioned], column.name) >= 0)
      return;
    this.mentioned.push(column);
    this.definitions.push({ column, after });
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
    this.movesRows = tokens.isAt(...ROW_CLAUSES);
    if (tokens.accept('EXCHANGE PARTITION')) {
      tokens.name();
      tokens.expect('WITH TABLE');
      this.exchanged = readTableName();
    }
    this.redefinesColumns ||=
      this.convertsColumns ||
      this.dropped.size > 0 ||
      this.definitions.some((it) => it.replacedName !== undefined);
    return renamed;
  }

  result(): Table {
    const { columns, successors } = this.resolveColumns();
    const repeated = columns.find(({ name }, index) => indexOfColumn(columns, name) !== index);
    if (repeated !== undefined)
      throw new DdlError(`the table already has the column ${repeated.name}`);
    const keyNames = this.resolveKey(columns, successors);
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

  /** Returns the new columns, and what each column of the old table has become, or null if it is dropped. */
  private resolveColumns(): { columns: Column[]; successors: (Column | null)[] } {
    const alterations = [...this.alterations];
    const altered = (column: Column): Column => {
      const index = indexOfColumn(alterations, column.name);
      return index < 0 ? column : alterations.splice(index, 1)[0]!.apply(column);
    };
    const replacements = new Set<Definition>();
    const successors = this.old.columns.map((column, index) => {
      if (this.dropped.has(index)) return null;
      const name = column.name.toLowerCase();
      const replacement = this.definitions.find((it) => it.replacedName?.toLowerCase() === name);
      if (replacement !== undefined) replacements.add(replacement);
      return replacement?.column ?? altered(column);
    });
    const columns = successors.filter((column) => column !== null);
    for (const definition of this.definitions) {
      const { column, after, replacedName } = definition;
      if (replacements.has(definition)) {
        if (after === undefined) continue;
        columns.splice(columns.indexOf(column), 1);
      } else if (replacedName !== undefined) {
        // MariaDB lets a clause redefine a column that the same statement has added. It goes by the new name.
        const index = indexOfColumn(columns, column.name);
        if (index < 0 || successors.includes(columns[index]!)) throw missingColumn(replacedName);
        columns.splice(index, 1);
      }
      const index =
        after === undefined
          ? columns.length
          : after === null
            ? 0
            : requireColumn(columns, after) + 1;
      columns.splice(index, 0, altered(column));
    }
    if (alterations.length > 0) throw missingColumn(alterations[0]!.name);
    return { columns, successors };
  }

  /** Returns the key's columns, and makes those of a new primary key NOT NULL. */
  private resolveKey(columns: Column[], successors: readonly (Column | null)[]): string[] {
    const { old } = this;
    let keyNames = (this.keepsKey ? old.keyNames : []).flatMap((name) => {
      const index = indexOfColumn(old.columns, name);
      const successor = successors[index] ?? columns[indexOfColumn(columns, name)];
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
      const isSkipped = this.skipsColumn();
      const name = tokens.name();
      if (!isSkipped) this.dropped.add(requireColumn(this.old.columns, name));
      tokens.accept('RESTRICT', 'CASCADE');
    }
  }

  private change(): void {
    const { tokens } = this;
    const renames = tokens.expect('CHANGE', 'MODIFY') === 'CHANGE';
    const isSkipped = this.skipsColumn();
    const replacedName = renames ? tokens.name() : tokens.peekName();
    const { column, key } = parseColumn(tokens);
    const after = this.parsePlace();
    this.mentioned.push(column);
    if (isSkipped) return;
    this.definitions.push({ column, after, replacedName });
    this.addColumnKey(column, key);
  }

  private alterColumn(): void {
    const { tokens } = this;
    const isSkipped = this.skipsColumn();
    const name = tokens.name();
    if (tokens.accept('SET VISIBLE', 'SET INVISIBLE')) return;
    const sets = tokens.expect('SET DEFAULT', 'DROP DEFAULT') === 'SET DEFAULT';
    const defaultOf = sets ? parseDefault(tokens) : () => undefined;
    const apply = (column: Column): Column => ({
      ...column,
      defaultValueExpression: defaultOf(column),
    });
    if (!isSkipped) this.alterations.push({ name, apply });
  }

  private renameColumn(): void {
    const { tokens } = this;
    const isSkipped = this.skipsColumn();
    const name = tokens.name();
    tokens.expect('TO');
    const newName = tokens.name();
    this.redefinesColumns = true;
    if (!isSkipped) this.alterations.push({ name, apply: (it) => ({ ...it, name: newName }) });
  }

  /** Reads up to a column's name. Returns true if the clause has IF EXISTS, and the old table lacks that column. */
  private skipsColumn(): boolean {
    const { tokens, old } = this;
    tokens.accept('COLUMN');
    const isOptional = tokens.accept('IF EXISTS') !== undefined;
    return isOptional && indexOfColumn(old.columns, tokens.peekName()) < 0;
  }

  private parsePlace(): Definition['after'] {
    if (this.tokens.accept('FIRST')) return null;
    return this.tokens.accept('AFTER') ? this.tokens.name() : undefined;
  }
}

function requireColumn(columns: readonly Column[], name: string): number {
  const index = indexOfColumn(columns, name);
  if (index < 0) throw missingColumn(name);
  return index;
}

function missingColumn(name: string): DdlError {
  return new DdlError(`the table has no column ${name}`);
}
