/** Decides which tables a source reads, and under which topics and source partitions. */
import { ConnectError } from '../../../data/errors.ts';
import type { Flat } from '../../../data/record.ts';
import { matchesAny } from '../../sql/name-patterns.ts';
import type { ListedTable } from '../databases/database.ts';
import { type Dialect, quoteTable, tableText } from '../dialect.ts';
import type { DatabaseAddress } from '../jdbc-url.ts';
import type { SourceConfig } from './source-config.ts';

/** A table or the custom query. */
export type QuerySource = {
  /** The table's unqualified name; undefined for the query. */
  readonly table: string | undefined;
  readonly topic: string;
  readonly select: string;
  /** The source partitions under which releases of the Java connector store the offset. New offsets use the first. */
  readonly partitions: readonly [Flat, ...Flat[]];
};

export function customQuerySource(config: SourceConfig): QuerySource {
  const select = config.query.replace(/;\s*$/, '');
  return {
    table: undefined,
    topic: config['topic.prefix'],
    select,
    partitions: [{ query: 'query' }],
  };
}

export function tableSources(
  tables: readonly ListedTable[],
  config: SourceConfig,
  address: DatabaseAddress,
  dialect: Dialect,
): QuerySource[] {
  const namesOf = (table: ListedTable): string[] => [
    tableText(table),
    ...(address.kind === 'postgres' ? [`${address.database}.${tableText(table)}`] : []),
  ];
  const isListed = (list: readonly string[], table: ListedTable): boolean =>
    [table.name, quoteTable(dialect, table), ...namesOf(table)].some((name) => list.includes(name));
  const [included, excluded] = [config['table.include.list'], config['table.exclude.list']].map(
    matchesAny,
  );
  const inSchema = likePattern(
    config[address.kind === 'mysql' ? 'catalog.pattern' : 'schema.pattern'],
  );
  const types = config['table.types'].map((type) => type.toUpperCase());

  const chosen = tables
    .filter(
      ({ type, schema }) => types.includes(type) && (schema === null || inSchema.test(schema)),
    )
    .filter(
      (table) =>
        config['table.whitelist'].length === 0 || isListed(config['table.whitelist'], table),
    )
    .filter((table) => !config['table.include.list'] || namesOf(table).some(included!))
    .filter(
      (table) => !isListed(config['table.blacklist'], table) && !namesOf(table).some(excluded!),
    );
  rejectSharedNames(chosen);
  return chosen.map((table) => {
    const [current, ...others] = namesOf(table).map((name) => ({ protocol: '1', table: name }));
    return {
      table: table.name,
      topic: config['topic.prefix'] + table.name,
      select: `SELECT * FROM ${quoteTable(dialect, table)}`,
      partitions: [current!, ...others, { table: table.name }],
    };
  });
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
