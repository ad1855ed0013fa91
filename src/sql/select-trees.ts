/** Gets the syntax trees of a script's queries from DuckDB, including those in `COPY`, `CREATE TABLE` and `PIVOT`. */
import type { DuckDBConnection } from '@duckdb/node-api';

/** The parts of DuckDB's `json_serialize_sql` that Odradek reads. */
export type Node = {
  /** Only an expression has one. */
  readonly class?: string;
  /** Only a query has one. */
  readonly cte_map?: { readonly map: readonly Entry[] };
  readonly literal?: { readonly kind: string; readonly text?: string };
  readonly replace_list?: readonly Entry[];
  readonly rename_list?: readonly { readonly key: { column: string }; readonly value: string }[];
} & { readonly [field in TextField]?: string } & {
  readonly [field in 'column_names' | 'column_name_alias' | 'aliases' | 'exclude_list']?: Names;
} & { readonly [field in NodeField]?: Node } & {
  readonly [field in 'arguments' | 'children' | 'select_list' | 'modifiers' | 'orders']?: Nodes;
};

type Names = readonly string[];
type Nodes = readonly Node[];
type Entry = { readonly key: string; readonly value: Node };
type TextField =
  | ('type' | 'comparison_type' | 'setop_type' | 'show_type')
  | ('name' | 'alias' | 'function_name' | 'table_name' | 'relation_name');
type NodeField =
  | ('node' | 'query' | 'query_node' | 'subquery' | 'from_table' | 'source' | 'function')
  | ('left' | 'right' | 'expression' | 'expr' | 'having');

export type SelectTree = {
  readonly query: Node;
  /** The table or view that the query's statement creates from it. */
  readonly creates: string | undefined;
  /** The names that the statement gives to its columns. */
  readonly names: Names | undefined;
};

type Token = { readonly start: number; readonly word: string };

const BEGINS_QUERY = /^(?:select|from|with|summarize)$/;
const CREATES =
  /^create (?:\w+ )*?(?:table|view) (?:if not exists )?(.+?) (?:\( (.+) \) )?as[ (]*$/;

export async function selectTreesOf(
  connection: DuckDBConnection,
  script: string,
): Promise<SelectTree[]> {
  const tokens = await tokensOf(connection, script);
  // The positions of tokens count bytes.
  const bytes = Buffer.from(script);
  const textOf = (from: number, to: number): string =>
    bytes.toString('utf8', tokens[from]?.start, tokens[to]?.start);
  const trees: SelectTree[] = [];
  for (let at = 0, first = 0, pivot = -1; at < tokens.length; at++) {
    const { word } = tokens[at]!;
    if (word === ';') first = at + 1;
    if (word === 'pivot') pivot = at;
    const isPivot = word === 'using' && pivot >= first;
    if (at !== first && !isPivot && !BEGINS_QUERY.test(word)) continue;
    const end = endOf(tokens, at);
    const on = tokens.findIndex((it, position) => position > pivot && it.word === 'on');
    const text = isPivot
      ? `FROM ${textOf(pivot + 1, on)} SELECT ${textOf(at + 1, end)}`
      : textOf(at, end);
    const query = await parse(connection, text);
    if (query === undefined) continue;
    const head = tokens.slice(first, at).map((it) => it.word);
    const [, creates, names] = CREATES.exec(head.join(' ').replaceAll('"', '')) ?? [];
    trees.push({ query, creates, names: names?.split(' , ') });
    at = end - 1;
  }
  return trees;
}

async function tokensOf(connection: DuckDBConnection, script: string): Promise<Token[]> {
  const result = await connection.runAndReadAll('FROM sql_tokenize($1::VARCHAR)', [script]);
  return result.getRows().flatMap(([start, type, text]) => {
    const word = String(text).toLowerCase();
    return type === 'COMMENT' ? [] : { start: Number(start), word };
  });
}

/** Returns the index of the token that ends the statement or the parentheses around `start`. */
function endOf(tokens: readonly Token[], start: number): number {
  for (let at = start, depth = 0; at < tokens.length; at++) {
    const { word } = tokens[at]!;
    if (word === '(') depth++;
    else if (word === ';' || (word === ')' && depth-- === 0)) return at;
  }
  return tokens.length;
}

/** Returns undefined for anything but a query. */
async function parse(connection: DuckDBConnection, text: string): Promise<Node | undefined> {
  const result = await connection.runAndReadAll('SELECT json_serialize_sql($1::VARCHAR)', [text]);
  return JSON.parse(String(result.getRows()[0]![0])).statements?.[0]?.node;
}
