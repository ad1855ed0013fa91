/**
 * Refuses a query that orders a field with mixed values. DuckDB would compare them as text, so that 9 is above 10. No
 * type prevents that, because DuckDB orders all its types, so the check follows the fields through the syntax tree.
 */
import type { DuckDBConnection } from '@duckdb/node-api';
import { UserError } from '../base/user-error.ts';
import { type Node, selectTreesOf } from './select-trees.ts';

/** A topic's field with mixed values, and the members that lead to it from a value. Lists are passed over. */
type Mixed = { readonly field: string; readonly path: readonly string[] };

export type Column = {
  readonly name: string;
  readonly table?: string | undefined;
  readonly mixed: readonly Mixed[];
};

/** The tables by their names in lower case, and the columns that an expression can name, the nearest first. */
type Scope = { readonly tables: ReadonlyMap<string, Columns>; readonly columns: Columns };
type Columns = readonly Column[];

/** Stands for any number of columns without mixed values, such as those of a file. */
const UNKNOWN: Column = { name: '*', mixed: [] };
const ORDERS = /^COMPARE_(?:LESS|GREATER|BETWEEN)|^(?:ASC|DESC)ENDING$|^ORDER_DEFAULT$/;
const ORDERS_ALL =
  /^(?:(?:list_|array_)?(?:min|max|median|sort|reverse_sort)|greatest|least|quantile.*)$/;
const ORDERS_SECOND = /^(?:arg_?(?:min|max)(?:_null)?|(?:min|max)_by)$/;
const PASSES_ALL =
  /^(?:unnest|(?:first|last|any|nth|list)(?:_value)?|array_agg|mode|lag|lead|if|nullif|ifnull|row|struct_pack)$/;

/** @param topics The columns of the topics that have been loaded, by their names in lower case. */
export async function checkOrdering(
  connection: DuckDBConnection,
  script: string,
  topics: ReadonlyMap<string, Columns>,
): Promise<void> {
  if ([...topics.values()].flat().every((it) => it.mixed.length === 0)) return;
  const tables = new Map(topics);
  for (const { query, creates, names } of await selectTreesOf(connection, script)) {
    const columns = checkQuery(query, { tables, columns: [] });
    if (creates !== undefined) tables.set(creates, renamed(columns, names));
  }
}

function refuse([first]: readonly Mixed[]): void {
  if (first === undefined) return;
  const { field } = first;
  throw new UserError(
    `the values of ${field} have no common type, and would be compared as text: ` +
      `write TRY_CAST(${field} AS DOUBLE) to compare its numbers, or ${field}::VARCHAR to compare text`,
  );
}

/** Returns the columns of the result. */
function checkQuery(query: Node, outer: Scope): Columns {
  const { cte_map, from_table, select_list, having, modifiers = [], ...clauses } = query;
  const tables = new Map(outer.tables);
  for (const { key, value } of cte_map!.map) {
    const columns = checkQuery(value.query_node!, { ...outer, tables });
    tables.set(key.toLowerCase(), renamed(columns, value.aliases));
  }
  const scopeOf = (columns: Columns): Scope => within({ ...outer, tables }, columns);
  const inputs = from_table === undefined ? [] : checkTable(from_table, scopeOf([]));
  const result = select_list === undefined ? checkSetOperation(query, scopeOf([])) : [];
  if (select_list !== undefined) {
    for (const it of select_list)
      result.push(...checkItem(it, inputs, scopeOf([...inputs, ...result])));
    checkExpression(clauses, scopeOf([...inputs, ...result]));
  }
  checkExpression([having, modifiers], scopeOf([...result, ...inputs]), result);
  return result;
}

function checkSetOperation({ children, left, right, setop_type }: Node, scope: Scope): Column[] {
  // A CTE can also be an INSERT, an UPDATE or a DELETE.
  if ((children ?? left) === undefined) return [UNKNOWN];
  const parts = (children ?? [left!, right!]).map((it) => checkQuery(it, scope));
  const isByName = setop_type === 'UNION_BY_NAME';
  return (isByName ? parts.flat() : parts[0]!).map(({ name }, at) => ({
    name,
    mixed: mixedIn(parts.flatMap((it) => (isByName ? find(it, name) : it[at]) ?? [])),
  }));
}

/** Returns the columns of a FROM clause. */
function checkTable(table: Node, scope: Scope): Columns {
  const { left, right, source, subquery, query, ...rest } = table;
  const { type, alias, table_name = '' } = table;
  let columns = scope.tables.get(table_name.toLowerCase()) ?? (type === 'EMPTY' ? [] : [UNKNOWN]);
  if (type === 'JOIN') {
    const first = checkTable(left!, scope);
    columns = [...first, ...checkTable(right!, within(scope, first))];
  } else if (source ?? subquery ?? query) {
    columns = source ? checkTable(source, scope) : checkQuery(subquery?.node ?? query!, scope);
  } else if (table.function?.function_name === 'unnest') {
    columns = [{ name: 'unnest', mixed: checkExpression(table.function, scope) }];
  }
  checkExpression(rest, within(scope, columns));
  if (table.show_type === 'SUMMARY') refuse(mixedIn(columns));
  if (type === 'SHOW_REF' || type === 'PIVOT') columns = [UNKNOWN];
  const name = alias || table_name;
  return renamed(columns, table.column_name_alias).map((it) =>
    name ? { ...it, table: name } : it,
  );
}

/** Returns the columns for an item of a select list. */
function checkItem(item: Node, inputs: Columns, scope: Scope): Columns {
  if (item.type === 'STAR') return expandStar(item, inputs, scope);
  const mixed = checkExpression(item, scope);
  if (item.function_name === 'unnest' && mixed.some((it) => it.path.length > 0))
    return [{ name: item.alias ?? '', mixed }, ...membersOf(mixed)];
  return [{ name: item.alias || (item.column_names?.at(-1) ?? ''), mixed }];
}

function expandStar(star: Node, inputs: Columns, scope: Scope): Columns {
  const { relation_name: relation, exclude_list, replace_list, rename_list, expr } = star;
  const own = relation ? inputs.filter((it) => isSame(it.table, relation)) : inputs;
  const all = own.length > 0 ? own : membersOf(find(inputs, relation)?.mixed ?? []);
  // `COLUMNS` takes a pattern, a list, or an expression whose choice is unknown here.
  const pattern = expr?.literal?.text;
  const listed = expr?.arguments?.map((it) => it.expression?.literal?.text);
  return all.flatMap(({ name, mixed }) => {
    if (expr?.function_name === 'list_value' && !listed!.some((it) => isSame(it, name))) return [];
    if (exclude_list?.some((it) => isSame(it, name))) return [];
    if (name !== UNKNOWN.name && pattern !== undefined && !matches(pattern, name)) return [];
    const replacement = replace_list?.find((it) => isSame(it.key, name))?.value;
    return {
      name: rename_list?.find((it) => isSame(it.key.column, name))?.value ?? name,
      mixed: replacement === undefined ? mixed : checkExpression(replacement, scope),
    };
  });
}

function matches(pattern: string, name: string): boolean {
  try {
    return new RegExp(pattern).test(name);
  } catch {
    // DuckDB's patterns have another syntax for flags.
    return true;
  }
}

/**
 * Returns the mixed fields whose values a part of the tree passes on unchanged.
 * @param result The query's columns, for which a sort key can be a position or `ALL`.
 */
function checkExpression(part: unknown, scope: Scope, result?: Columns): readonly Mixed[] {
  if (typeof part !== 'object' || part === null) return [];
  const node: Node = part;
  const { type = '', function_name = '', comparison_type = '' } = node;
  if (node.cte_map !== undefined) return mixedIn(checkQuery(node, scope));
  if (type === 'COLUMN_REF') return resolve(node.column_names!, scope.columns);
  if (type === 'STAR') return mixedIn(expandStar(node, result ?? scope.columns, scope));
  if (node.literal?.kind === 'INTEGER' && result !== undefined) {
    const leading = result.slice(0, Number(node.literal.text));
    return leading.some(isUnknown) ? [] : mixedIn(leading.slice(-1));
  }
  const list = node.arguments ?? node.children;
  // In a function's arguments, an input's column hides the result's column of that name.
  const inner = result && { ...scope, columns: [...scope.columns.slice(result.length), ...result] };
  const operands = (list ?? []).map((it) => checkExpression(it, inner ?? scope));
  const others = Object.values(node).flatMap((it) =>
    it === list ? [] : checkExpression(it, scope, node.class ? undefined : result),
  );
  if (ORDERS.test(type) || ORDERS.test(comparison_type)) refuse(others);
  if (ORDERS_ALL.test(function_name)) refuse(operands.flat());
  if (ORDERS_SECOND.test(function_name)) {
    refuse(operands[1] ?? []);
    return operands[0] ?? [];
  }
  if (type === 'STRUCT_EXTRACT' || type === 'ARRAY_EXTRACT') {
    const member = list![1]?.literal;
    return member?.kind === 'STRING' ? memberOf(operands[0]!, member.text) : operands[0]!;
  }
  if (type === 'OPERATOR_COALESCE' || PASSES_ALL.test(function_name)) return operands.flat();
  // A named argument of `struct_pack` is a member.
  if (node.name) return others.map((it) => ({ ...it, path: [node.name!, ...it.path] }));
  const isScalarQuery = type === 'SUBQUERY' && comparison_type === 'INVALID';
  return node.class === undefined || type === 'CASE_EXPR' || isScalarQuery ? others : [];
}

function resolve([first, ...rest]: readonly string[], columns: Columns): readonly Mixed[] {
  const ofTable = columns.filter((it) => isSame(it.table, first));
  const [column, members] =
    ofTable.length > 0 && rest.length > 0
      ? [find(ofTable, rest[0]), rest.slice(1)]
      : [find(columns, first), rest];
  return members.reduce(memberOf, column?.mixed ?? []);
}

/** The members of a mixed value, which is JSON, are mixed too. */
function memberOf(mixed: readonly Mixed[], name: string | undefined): readonly Mixed[] {
  return mixed
    .filter(({ path }) => path.length === 0 || isSame(path[0], name))
    .map(({ field, path }) => ({ field, path: path.slice(1) }));
}

function membersOf(mixed: readonly Mixed[]): Columns {
  const names = new Set(mixed.flatMap(({ path }) => path.slice(0, 1)));
  return [UNKNOWN, ...[...names].map((name) => ({ name, mixed: memberOf(mixed, name) }))];
}

/** Unknown columns may hide any column of an outer query. */
function within(outer: Scope, columns: Columns): Scope {
  return { ...outer, columns: columns.some(isUnknown) ? columns : [...columns, ...outer.columns] };
}

function renamed(columns: Columns, names: readonly string[] = []): Columns {
  return columns.map((it, at) => (isUnknown(it) ? it : { ...it, name: names[at] ?? it.name }));
}

function mixedIn(columns: Columns): Mixed[] {
  return columns.flatMap((it) => it.mixed);
}

function find(columns: Columns, name: string | undefined): Column | undefined {
  return columns.find((it) => isSame(it.name, name));
}

function isUnknown({ name }: Column): boolean {
  return name === UNKNOWN.name;
}

function isSame(a: string | undefined, b: string | undefined): boolean {
  return a !== undefined && a.toLowerCase() === b?.toLowerCase();
}
