/** Decides which tables a source reads, in which task, and under which topics and source partitions. */
import { createHash } from 'node:crypto';
import { ConnectError } from '../../../data/errors.ts';
import type { Flat } from '../../../data/record.ts';
import { compilePatterns, matchesAny, splitPatterns } from '../../sql/name-patterns.ts';
import type { ListedTable } from '../databases/database.ts';
import { DIALECTS, quoteTable, type TableName, tableText } from '../dialect.ts';
import type { DatabaseAddress } from '../url/jdbc-url.ts';
import { queryOf, type SourceConfig } from './source-config.ts';

/** A table or the custom query. */
export type QuerySource = {
  /** Undefined for the query. */
  readonly table: TableName | undefined;
  /** The table's qualified names. */
  readonly names: readonly string[];
  readonly topic: string;
  readonly select: string;
  /** The source partitions under which releases of the Java connector store the offset. New offsets use the first. */
  readonly partitions: readonly [Flat, ...Flat[]];
};

export function customQuerySource(config: SourceConfig): QuerySource {
  return {
    table: undefined,
    names: [],
    topic: config['topic.prefix'],
    select: queryOf(config).replace(/;\s*$/, ''),
    partitions: [{ query: 'query' }],
  };
}

/**
 * Returns the settings of each task. The tasks divide the tables by name, so a new table needs no rebalance, and the
 * database need not be up. With `tables` and `tables.fetched`, a Java task waits for its own connector's task configs.
 */
export function taskConfigsOf(config: SourceConfig, maxTasks: number): Flat[] {
  const count = queryOf(config)
    ? 1
    : Math.min(maxTasks, config['table.whitelist'].length || maxTasks);
  const shared = { tables: '', 'tables.fetched': false, 'task.count': count };
  return Array.from({ length: count }, () => shared);
}

export class TableSelection {
  private readonly config: SourceConfig;
  private readonly address: DatabaseAddress;

  constructor(config: SourceConfig, address: DatabaseAddress) {
    this.config = config;
    this.address = address;
  }

  /** Returns the tables of all tasks. */
  choose(tables: readonly ListedTable[]): ListedTable[] {
    const { config, address } = this;
    const whitelist = config['table.whitelist'];
    const included = compilePatterns(config['table.include.list']);
    const isExcluded = matchesAny(config['table.exclude.list']);
    const schemas = config[address.kind === 'mysql' ? 'catalog.pattern' : 'schema.pattern'];
    const inSchema = likePattern(schemas);
    const types = config['table.types'].map((type) => type.toUpperCase());
    const chosen = tables.filter((table) => {
      const names = this.namesOf(table);
      if (!types.includes(table.type)) return false;
      if (table.schema !== null && !inSchema.test(table.schema)) return false;
      if (whitelist.length > 0 && this.indexIn(whitelist, table) < 0) return false;
      if (included.length > 0 && !included.some((it) => names.some((name) => it.test(name))))
        return false;
      if (this.indexIn(config['table.blacklist'], table) >= 0 || names.some(isExcluded))
        return false;
      return Boolean(schemas) || this.isInScope(table, included);
    });
    rejectSharedNames(chosen);
    return chosen;
  }

  /** Returns each entry of a table list that has no effect, with its setting. It may be misspelled. */
  unmatched(
    all: readonly ListedTable[],
    chosen: readonly ListedTable[],
  ): [setting: string, entry: string][] {
    const unknownNames = (
      setting: 'table.whitelist' | 'table.blacklist',
      tables: readonly ListedTable[],
    ): [string, string][] => {
      const names = new Set(tables.flatMap((table) => this.spellingsOf(table)));
      return this.config[setting].filter((it) => !names.has(it)).map((it) => [setting, it]);
    };
    const unusedPatterns = (
      setting: 'table.include.list' | 'table.exclude.list',
    ): [string, string][] => {
      const names = all.flatMap((table) => this.namesOf(table));
      return splitPatterns(this.config[setting])
        .filter((it) => !names.some(matchesAny(it)))
        .map((it) => [setting, it]);
    };
    return [
      ...unknownNames('table.whitelist', chosen),
      ...unknownNames('table.blacklist', all),
      ...unusedPatterns('table.include.list'),
      ...unusedPatterns('table.exclude.list'),
    ];
  }

  isOfTask(table: ListedTable, taskId: number): boolean {
    const { tables, 'task.count': count } = this.config.originals;
    // A Java worker has written this task config, and has listed the task's tables.
    if (tables) return this.indexIn(tables.split(','), table) >= 0;
    const listed = this.indexIn(this.config['table.whitelist'], table);
    const number =
      listed >= 0 ? listed : createHash('sha256').update(table.name).digest().readUInt32BE();
    return number % Number(count ?? 1) === taskId;
  }

  sourceOf(table: ListedTable): QuerySource {
    const names = this.namesOf(table);
    const [current, ...others] = names.map((name) => ({ protocol: '1', table: name }));
    return {
      table,
      names,
      topic: this.config['topic.prefix'] + table.name,
      select: `SELECT * FROM ${quoteTable(DIALECTS[this.address.kind], table)}`,
      partitions: [current!, ...others, { table: table.name }],
    };
  }

  /** A table of another MySQL database than the URL's is read only if the settings name that database. */
  private isInScope(table: ListedTable, included: readonly RegExp[]): boolean {
    const { address } = this;
    if (address.kind !== 'mysql' || address.database === '' || table.schema === address.database)
      return true;
    const [, ...qualified] = this.spellingsOf(table);
    return (
      qualified.some((name) => this.config['table.whitelist'].includes(name)) ||
      included.some(
        (it) => it.test(tableText(table)) && !it.test(`${address.database}.${table.name}`),
      )
    );
  }

  /** Only release 10.9.4 of the Java connector starts the name of a PostgreSQL table with its database. */
  private namesOf(table: ListedTable): string[] {
    const { address } = this;
    const name = tableText(table);
    return address.kind === 'postgres' ? [name, `${address.database}.${name}`] : [name];
  }

  /** Returns the ways in which a list can name a table. The first is the unqualified name. */
  private spellingsOf(table: ListedTable): string[] {
    const { address } = this;
    const dialect = DIALECTS[address.kind];
    const quoted = quoteTable(dialect, table);
    const inDatabase =
      address.kind === 'postgres' ? [`${dialect.quote(address.database)}.${quoted}`] : [];
    return [table.name, quoted, ...inDatabase, ...this.namesOf(table)];
  }

  private indexIn(list: readonly string[], table: ListedTable): number {
    const spellings = list.length === 0 ? [] : this.spellingsOf(table);
    return list.findIndex((it) => spellings.includes(it));
  }
}

function rejectSharedNames(tables: readonly ListedTable[]): void {
  const byName = new Map<string, ListedTable>();
  for (const table of tables) {
    const other = byName.get(table.name);
    if (other !== undefined) {
      throw new ConnectError(
        `The tables ${tableText(other)} and ${tableText(table)} would share a topic. ` +
          'Select one of them with table.whitelist or schema.pattern.',
      );
    }
    byName.set(table.name, table);
  }
}

function likePattern(pattern: string | null): RegExp {
  const source = (pattern || '%').replace(/\\(.)|./gsu, (token, escaped?: string) => {
    if (token === '%' || token === '_') return token === '%' ? '.*' : '.';
    return `\\u{${(escaped ?? token).codePointAt(0)!.toString(16)}}`;
  });
  return new RegExp(`^${source}$`, 'su');
}
