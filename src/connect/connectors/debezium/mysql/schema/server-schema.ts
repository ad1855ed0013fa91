/** The definitions of a server's tables at one point of its binlog, built from the statements up to that point. */
import type { TableName } from '../../common/table-mapping.ts';
import type { Table } from './table.ts';
import { TableEditor } from './table-editor.ts';
import { parseKeyColumns, parseOptions } from './table-elements.ts';
import { DdlError, phrases, quoteIdentifier, Tokens } from './tokens.ts';

/** One effect of a statement. A statement about several tables has one for each, with its own `ddl`. */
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

export type Outcome = {
  readonly changes: readonly SchemaChange[];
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
/** The words of such a statement that the name of a table or a view follows. */
const BEFORE_TABLE =
  phrases(`INSERT, REPLACE, UPDATE, INTO, TABLE, FROM, JOIN, STRAIGHT_JOIN, LOW_PRIORITY, HIGH_PRIORITY,
  DELAYED, IGNORE`);

export function quoteTable({ schema, name }: TableName): string {
  return `${quoteIdentifier(schema)}.${quoteIdentifier(name)}`;
}

export class ServerSchema {
  /** The defaults of the session that runs the next statement. A SET statement changes them. */
  readonly session: { charset: string; hasBackslashEscapes: boolean };
  private readonly isMariadb: boolean;
  private readonly nameCase: NameCase;
  /** By database and name. A string stands for a table whose definition is unknown, and says why. */
  private readonly databases = new Map<string, Map<string, Table | string>>();
  private readonly charsets = new Map<string, string>();
  private tokens = new Tokens('', true, false);
  private database = '';
  /** The tables that the current statement has named so far. */
  private subjects: TableName[] = [];

  constructor({ isMariadb, nameCase, charset }: Dialect) {
    this.isMariadb = isMariadb;
    this.nameCase = nameCase;
    this.session = { charset, hasBackslashEscapes: true };
  }

  get tables(): Table[] {
    return [...this.databases.values()].flatMap((tables) =>
      [...tables.values()].filter((it) => typeof it !== 'string'),
    );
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
    this.subjects = [];
    try {
      if (this.tokens.accept('SET STATEMENT'))
        while (!this.tokens.accept('FOR')) this.tokens.skip();
      // A query is logged only as the call of a stored function, which may have changed any table.
      if (this.tokens.isAt('SELECT')) throw new DdlError(NOT_ROW_FORMAT);
      if (this.tokens.isAt(...ROW_STATEMENTS)) return this.rowStatement();
      return { changes: this.statement(sql.slice(this.tokens.offset)) };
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
    while (verb !== undefined && tokens.accept('ONLINE', 'OFFLINE', 'IGNORE'));
    if (verb === undefined) {
      if (tokens.accept('RENAME TABLE', 'RENAME TABLES')) return this.renameTables();
      if (tokens.accept('TRUNCATE TABLE', 'TRUNCATE')) {
        const id = this.tableName();
        return [{ type: 'TRUNCATE', database: id.schema, ddl, id }];
      }
      if (tokens.isAt('SET')) this.setVariables();
      if (tokens.isAt('SET', 'USE')) return [{ type: 'DATABASE', database: this.database, ddl }];
    } else if (tokens.accept('TABLE', 'TABLES')) {
      if (verb === 'DROP') return this.dropTables();
      return verb === 'ALTER' ? this.alterTable(ddl) : this.createTable(ddl);
    } else if (tokens.accept('DATABASE', 'SCHEMA')) return this.changeDatabase(verb, ddl);
    else if (tokens.isAt('UNIQUE INDEX', 'INDEX')) return this.changeIndex(verb, ddl);
    return this.other(ddl);
  }

  private other(ddl: string): SchemaChange[] {
    return [{ type: 'DATABASE', database: this.database, ddl, hasEmptyTable: true }];
  }

  /** With `binlog_format=STATEMENT` or `MIXED`, the binlog has such a statement instead of its rows. */
  private rowStatement(): Outcome {
    const { tokens } = this;
    const tables: TableName[] = [];
    while (!tokens.isAtEnd) {
      tokens.accept('KEY UPDATE');
      let isTable = false;
      while (tokens.accept(...BEFORE_TABLE)) isTable = true;
      const kind = tokens.peek()?.kind;
      const isName = kind === 'word' || kind === 'name' || (isTable && kind === 'string');
      const id = isName ? this.tableName() : void tokens.next();
      if (id !== undefined && (isTable || this.find(id) !== undefined)) tables.push(id);
    }
    return {
      changes: [],
      failure: { reason: NOT_ROW_FORMAT, tables, changesRows: true },
    };
  }

  private createTable(ddl: string): SchemaChange[] {
    const { tokens } = this;
    const isOptional = tokens.accept('IF NOT EXISTS') !== undefined;
    const id = this.tableName();
    const existing = isOptional ? this.find(id) : undefined;
    if (existing !== undefined) return this.store('CREATE', ddl, id, existing);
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

  private alterTable(ddl: string): SchemaChange[] {
    const { tokens } = this;
    tokens.accept('IF EXISTS');
    const id = this.tableName();
    this.skipWait();
    const table = this.find(id);
    if (typeof table !== 'object') return this.other(ddl);
    this.subjects.push(id);
    const editor = this.editorOf(table);
    const renamed = editor.alter(() => this.tableName());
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
      this.define(id, undefined);
      changes.push({ type: 'DROP', database: id.schema, ddl: verb + quoteTable(id), id });
    } while (this.tokens.accept(','));
    return changes;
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
    if (previous !== undefined) this.define(previous, undefined);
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
