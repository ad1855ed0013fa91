/** The definitions of a server's tables at one point of its binlog, built from the statements up to that point. */
import type { TableName } from '../../common/table-mapping.ts';
import { indexOfColumn, type Table } from './table.ts';
import { TableEditor } from './table-editor.ts';
import { parseKeyColumns, parseOptions } from './table-elements.ts';
import { DdlError, phrases, quoteIdentifier, Tokens } from './tokens.ts';
import { findWrittenTables } from './written-tables.ts';

/** One change of a statement. A statement about several tables has one for each, with its own `ddl`. */
export type SchemaChange = {
  readonly database: string;
  readonly ddl: string;
} & (
  | {
      readonly type: 'DATABASE';
      /** Whether Debezium gives the event an empty `source.table` instead of none. */
      readonly hasEmptyTable?: boolean;
    }
  | {
      readonly type: 'CREATE' | 'ALTER';
      readonly id: TableName;
      readonly table: Table;
      readonly previous?: TableName;
    }
  | { readonly type: 'DROP' | 'TRUNCATE'; readonly id: TableName }
);

/**
 * What a statement does to a table's existing rows, of which the binlog has no row events. A rename has `renamed` for the
 * old name and `replaced` for the new one. `moved` rows are added or removed, and `redefined` rows have other columns.
 */
export type Effect = { readonly id: TableName } & (
  | { readonly kind: 'dropped' | 'truncated' | 'moved' | 'redefined' }
  | { readonly kind: 'renamed' | 'replaced'; readonly other: TableName }
);

export type Outcome = {
  readonly changes: readonly SchemaChange[];
  /** In the order in which they occur. Absent if there are none. */
  readonly effects?: readonly Effect[];
  /** Why the statement could not be interpreted, and the tables that it may have changed. Null means any table. */
  readonly failure?: {
    readonly reason: string;
    readonly tables: readonly TableName[] | null;
    /** Set for a statement that writes rows. Through a view, a trigger or a function, it may write to other tables too. */
    readonly changesRows?: true;
  };
};

/** The value of `lower_case_table_names`: 1 stores names in lower case, and 2 only compares them so. */
export type NameCase = 0 | 1 | 2;

export type Dialect = {
  readonly isMariadb: boolean;
  readonly nameCase: NameCase;
  readonly charset: string;
};

/** Statements that cause no schema change event, as in Debezium. Some contain password hashes. */
const SILENT_STARTS =
  phrases(`GRANT, REVOKE, ANALYZE, OPTIMIZE, REPAIR, SAVEPOINT, FLUSH PRIVILEGES, FLUSH RELAY,
  SET PASSWORD, SET DEFAULT ROLE, RENAME USER`);
const SILENT_OBJECTS =
  phrases(`USER, ROLE, VIEW, FUNCTION, PROCEDURE, TRIGGER, TEMPORARY, ALGORITHM, DEFINER,
  SQL SECURITY, SERVER`);
const NOT_ROW_FORMAT = 'its session did not have binlog_format=ROW';
const ROW_STATEMENTS = ['INSERT', 'UPDATE', 'DELETE', 'REPLACE', 'LOAD', 'WITH'];

export function quoteTable({ schema, name }: TableName): string {
  return `${quoteIdentifier(schema)}.${quoteIdentifier(name)}`;
}

export class ServerSchema {
  /** The defaults of the session that runs the next statement. A SET statement changes them. */
  readonly session: { charset: string; hasBackslashEscapes: boolean };
  readonly isMariadb: boolean;
  private readonly nameCase: NameCase;
  /** By database and name. A string stands for a table whose definition is unknown, and says why. */
  private readonly databases = new Map<string, Map<string, Table | string>>();
  private readonly charsets = new Map<string, string>();
  private tokens = new Tokens('', true, false);
  private database = '';
  /** The tables that the current statement has named so far. */
  private subjects: TableName[] = [];
  private effects: Effect[] = [];

  constructor({ isMariadb, nameCase, charset }: Dialect) {
    this.isMariadb = isMariadb;
    this.nameCase = nameCase;
    this.session = { charset, hasBackslashEscapes: true };
  }

  get tables(): Table[] {
    return [...this.databases.keys()].flatMap((database) => this.tablesOf(database));
  }

  tablesOf(database: string): Table[] {
    const tables = this.databases.get(this.fold(database))?.values() ?? [];
    return [...tables].filter((it) => typeof it !== 'string');
  }

  copy(): ServerSchema {
    const { isMariadb, nameCase, session } = this;
    const copy = new ServerSchema({ isMariadb, nameCase, charset: session.charset });
    for (const [name, tables] of this.databases) copy.databases.set(name, new Map(tables));
    for (const [name, charset] of this.charsets) copy.charsets.set(name, charset);
    return copy;
  }

  /** Returns a text that is equal for two names of the same table. */
  keyOf(id: TableName): string {
    return this.fold(quoteTable(id));
  }

  /** Returns a table's definition, or why it was lost, or undefined if no statement has defined it. */
  find({ schema, name }: TableName): Table | string | undefined {
    return this.databases.get(this.fold(schema))?.get(this.fold(name));
  }

  define(id: TableName, table: Table | string | undefined): void {
    const tables = this.databases.get(this.fold(id.schema)) ?? new Map();
    this.databases.set(this.fold(id.schema), tables);
    if (table === undefined) tables.delete(this.fold(id.name));
    else tables.set(this.fold(id.name), table);
  }

  /** Applies a statement that ran with `database` as its default. A table that it fails on loses its definition. */
  apply(sql: string, database: string): Outcome {
    this.tokens = new Tokens(sql, this.session.hasBackslashEscapes, this.isMariadb);
    this.database = database;
    [this.subjects, this.effects] = [[], []];
    try {
      if (this.tokens.accept('SET STATEMENT'))
        while (!this.tokens.accept('FOR')) this.tokens.skip();
      // A query is logged only as the call of a stored function, which may have changed any table.
      if (this.tokens.isAt('SELECT')) throw new DdlError(NOT_ROW_FORMAT);
      if (this.tokens.isAt(...ROW_STATEMENTS)) return this.rowStatement();
      const changes = this.statement(sql.slice(this.tokens.offset));
      return { changes, ...(this.effects.length > 0 && { effects: this.effects }) };
    } catch (error) {
      if (!(error instanceof DdlError)) throw error;
      for (const id of this.subjects)
        this.define(id, `the connector cannot interpret "${sql}": ${error.message}`);
      const tables = this.subjects.length > 0 ? this.subjects : null;
      return { changes: [], failure: { reason: error.message, tables } };
    }
  }

  private statement(ddl: string): SchemaChange[] {
    const { tokens } = this;
    if (tokens.isAtEnd || tokens.isAt(...SILENT_STARTS)) return [];
    const verb = tokens.accept('CREATE OR REPLACE', 'CREATE', 'ALTER', 'DROP');
    if (verb !== undefined && tokens.isAt(...SILENT_OBJECTS)) return [];
    if (verb !== undefined) tokens.accept('ONLINE', 'OFFLINE');
    const ignoresErrors = verb !== undefined && tokens.accept('IGNORE') !== undefined;
    if (verb === undefined) {
      if (tokens.accept('RENAME TABLE', 'RENAME TABLES')) return this.renameTables();
      if (tokens.accept('TRUNCATE TABLE', 'TRUNCATE')) {
        const id = this.tableName();
        this.effects.push({ kind: 'truncated', id });
        return [{ type: 'TRUNCATE', database: id.schema, ddl, id }];
      }
      if (tokens.isAt('SET')) this.setVariables();
      if (tokens.isAt('SET', 'USE')) return [{ type: 'DATABASE', database: this.database, ddl }];
    } else if (tokens.accept('TABLE', 'TABLES')) {
      if (verb === 'DROP') return this.dropTables();
      return verb === 'ALTER'
        ? this.alterTable(ddl, ignoresErrors)
        : this.createTable(ddl, verb !== 'CREATE');
    } else if (tokens.accept('DATABASE', 'SCHEMA')) return this.changeDatabase(verb, ddl);
    else if (tokens.isAt('UNIQUE INDEX', 'INDEX')) return this.changeIndex(verb, ddl);
    return this.other(ddl);
  }

  private other(ddl: string): SchemaChange[] {
    return [{ type: 'DATABASE', database: this.database, ddl, hasEmptyTable: true }];
  }

  /** With `binlog_format=STATEMENT` or `MIXED`, the binlog has such a statement instead of its rows. */
  private rowStatement(): Outcome {
    const tables = findWrittenTables(this.tokens, {
      tableName: () => this.tableName(),
      mayHave: (id, column) => {
        const table = this.find(id);
        return typeof table !== 'object' || indexOfColumn(table.columns, column) >= 0;
      },
    });
    return {
      changes: [],
      failure: { reason: NOT_ROW_FORMAT, tables, changesRows: true },
    };
  }

  private createTable(ddl: string, replaces: boolean): SchemaChange[] {
    const { tokens } = this;
    const isOptional = tokens.accept('IF NOT EXISTS') !== undefined;
    const id = this.tableName();
    const existing = isOptional ? this.find(id) : undefined;
    if (existing !== undefined) return this.store('CREATE', ddl, id, existing);
    if (replaces) this.drop(id);
    this.subjects.push(id);
    if (tokens.accept('LIKE', '( LIKE'))
      return this.store('CREATE', ddl, id, this.find(this.tableName()));
    const charsetName = this.charsetOf(id.schema);
    const editor = this.editorOf({ ...id, charsetName, columns: [], keyNames: [] });
    tokens.list(() => editor.addElement());
    // The columns of a query are listed in its place, unless the statement was logged as text.
    editor.readOptions('SELECT', 'AS', '( SELECT');
    if (!tokens.isAtEnd) throw tokens.unexpected();
    return this.store('CREATE', ddl, id, editor.result());
  }

  /** ALTER IGNORE deletes the rows that violate a new key. */
  private alterTable(ddl: string, ignoresErrors: boolean): SchemaChange[] {
    const { tokens } = this;
    tokens.accept('IF EXISTS');
    const id = this.tableName();
    this.skipWait();
    const table = this.find(id);
    if (typeof table !== 'object') return this.other(ddl);
    this.subjects.push(id);
    const editor = this.editorOf(table);
    const renamed = editor.alter(() => this.tableName());
    if (editor.redefinesColumns) this.effects.push({ kind: 'redefined', id });
    if (editor.movesRows || ignoresErrors) this.effects.push({ kind: 'moved', id });
    if (editor.exchanged !== null) this.effects.push({ kind: 'moved', id: editor.exchanged });
    return this.store(
      'ALTER',
      ddl,
      renamed ?? id,
      editor.result(),
      renamed === null ? undefined : id,
    );
  }

  private changeIndex(verb: string, ddl: string): SchemaChange[] {
    const { tokens } = this;
    const isUnique = tokens.expect('UNIQUE INDEX', 'INDEX') === 'UNIQUE INDEX';
    tokens.accept('IF NOT EXISTS', 'IF EXISTS');
    const dropsKey = tokens.name().toUpperCase() === 'PRIMARY' && verb === 'DROP';
    while (!tokens.accept('ON')) tokens.next();
    const id = this.tableName();
    const table = this.find(id);
    if (typeof table !== 'object') return this.other(ddl);
    if (dropsKey) return this.store('ALTER', ddl, id, { ...table, keyNames: [] });
    const names = isUnique && table.keyNames.length === 0 ? parseKeyColumns(tokens) : null;
    if (names === null) return this.other(ddl);
    const editor = this.editorOf(table);
    editor.addKey({ key: 'unique', names });
    return this.store('ALTER', ddl, id, editor.result());
  }

  private renameTables(): SchemaChange[] {
    const { tokens } = this;
    const verb = this.verbText();
    const changes: SchemaChange[] = [];
    do {
      const start = tokens.offset;
      const previous = this.tableName();
      this.skipWait();
      tokens.expect('TO');
      const id = this.tableName();
      const ddl = verb + tokens.sql.slice(start, tokens.offset).trim();
      changes.push(...this.store('ALTER', ddl, id, this.find(previous), previous));
    } while (tokens.accept(','));
    return changes;
  }

  private dropTables(): SchemaChange[] {
    const verb = this.verbText();
    const changes: SchemaChange[] = [];
    do {
      const id = this.tableName();
      this.drop(id);
      changes.push({ type: 'DROP', database: id.schema, ddl: verb + quoteTable(id), id });
    } while (this.tokens.accept(','));
    return changes;
  }

  private drop(id: TableName): void {
    if (this.find(id) !== undefined) this.effects.push({ kind: 'dropped', id });
    this.define(id, undefined);
  }

  /** Returns the text that precedes a statement's list of tables. */
  private verbText(): string {
    this.tokens.accept('IF EXISTS');
    return this.tokens.sql.slice(0, this.tokens.offset).replace(/^(\s*\/\*.*?\*\/)*\s*/s, '');
  }

  private changeDatabase(verb: string, ddl: string): SchemaChange[] {
    const { tokens } = this;
    const isOptional = tokens.accept('IF NOT EXISTS', 'IF EXISTS') !== undefined;
    const isUnnamed =
      verb === 'ALTER' && tokens.isAt('DEFAULT', 'CHARACTER SET', 'CHARSET', 'COLLATE');
    const database = isUnnamed ? this.database : tokens.name();
    const key = this.fold(database);
    const stated = parseOptions(tokens);
    const charset = stated === '' || stated === 'default' ? this.session.charset : stated;
    if (verb === 'DROP' || verb === 'CREATE OR REPLACE') {
      for (const table of this.tablesOf(database)) this.drop(table);
      this.databases.delete(key);
      this.charsets.delete(key);
    }
    const isCreated = verb.startsWith('CREATE') && !(isOptional && this.charsets.has(key));
    if (isCreated || (verb === 'ALTER' && stated !== '')) this.charsets.set(key, charset);
    return [{ type: 'DATABASE', database, ddl, hasEmptyTable: verb === 'ALTER' }];
  }

  private setVariables(): void {
    const { sql } = this.tokens;
    this.session.charset =
      /\bcharacter_set_server\s*=\s*'?(\w+)/i.exec(sql)?.[1] ?? this.session.charset;
    if (/\bsql_mode\s*=/i.test(sql))
      this.session.hasBackslashEscapes = !/NO_BACKSLASH_ESCAPES/i.test(sql);
  }

  /** Gives a name the definition of a new, altered, copied or renamed table, even if that definition is unknown. */
  private store(
    type: 'CREATE' | 'ALTER',
    ddl: string,
    id: TableName,
    definition: Table | string | undefined,
    previous?: TableName,
  ): SchemaChange[] {
    const table = typeof definition === 'object' ? { ...definition, ...id } : definition;
    if (previous !== undefined && this.keyOf(previous) !== this.keyOf(id)) {
      this.effects.push(
        { kind: 'renamed', id: previous, other: id },
        { kind: 'replaced', id, other: previous },
      );
      this.define(previous, undefined);
    }
    this.define(id, table);
    if (typeof table !== 'object') return this.other(ddl);
    return [{ type, database: id.schema, ddl, id, table, ...(previous && { previous }) }];
  }

  private tableName(): TableName {
    const stored = (name: string): string => (this.nameCase === 1 ? name.toLowerCase() : name);
    const first = stored(this.tokens.name());
    if (!this.tokens.isAt('.') || this.tokens.isAt('. *'))
      return { schema: this.database, name: first };
    this.tokens.next();
    return { schema: first, name: stored(this.tokens.name()) };
  }

  private editorOf(table: Table): TableEditor {
    return new TableEditor(this.tokens, table, this.charsetOf(table.schema), this.isMariadb);
  }

  private skipWait(): void {
    if (this.tokens.accept('WAIT', 'NOWAIT') === 'WAIT') this.tokens.next();
  }

  private charsetOf(database: string): string {
    return this.charsets.get(this.fold(database)) ?? this.session.charset;
  }

  private fold(name: string): string {
    return this.nameCase === 0 ? name : name.toLowerCase();
  }
}
