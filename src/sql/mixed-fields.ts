/**
 * Refuses a query that orders a field with mixed values. DuckDB would compare them as text, so that 9 is above 10. No
 * type prevents that, because DuckDB orders all its types, so the check reads the query's syntax tree.
 */
import type { DuckDBConnection } from '@duckdb/node-api';
import { isObject } from '../base/json/is-object.ts';
import { UserError } from '../base/user-error.ts';

/** The parts of DuckDB's `json_serialize_sql` that the check reads. */
type Node = {
  readonly type?: unknown;
  readonly alias?: string;
  readonly column_names?: readonly string[];
  readonly function_name?: string;
  readonly children?: readonly Node[];
  readonly arguments?: readonly Node[];
  readonly select_list?: readonly Node[];
  readonly modifiers?: readonly { readonly orders?: readonly Node[] }[];
  readonly literal?: { readonly kind: string; readonly text?: string };
} & { readonly [operand in 'expression' | 'left' | 'right' | 'input']?: Node };

const ORDERS_ALL =
  /^(?:(?:list_|array_)?(?:min|max|median|sort|reverse_sort)|greatest|least|quantile.*)$/;
const ORDERS_SECOND = /^(?:arg_?(?:min|max)(?:_null)?|(?:min|max)_by)$/;
const PASSES_ON = /^(?:unnest|first|last|any_value|list|array_agg|nullif|ifnull)$/;

/** @param fields The names of the mixed fields, without those of the objects around them. */
export async function checkOrdering(
  connection: DuckDBConnection,
  query: string,
  fields: readonly string[],
): Promise<void> {
  if (fields.length === 0) return;
  const result = await connection.runAndReadAll('SELECT json_serialize_sql($1::VARCHAR)', [query]);
  const nodes = nodesOf(JSON.parse(String(result.getRows()[0]![0])));
  const mixed = new Set(fields.map((it) => it.toLowerCase()));
  const isMixed = (name: string): boolean => mixed.has(name.toLowerCase());
  for (let size = 0; size < mixed.size; ) {
    size = mixed.size;
    for (const it of nodes)
      if (it.alias && fieldsOf(it).some(isMixed)) mixed.add(it.alias.toLowerCase());
  }
  const sortKeys = new Map(nodes.flatMap(orderKeysOf));
  const ordered = nodes.flatMap(comparedIn).flatMap((it) => sortKeys.get(it) ?? it);
  const field = ordered.flatMap(fieldsOf).find(isMixed);
  if (field === undefined) return;
  throw new UserError(
    `the values of ${field} have no common type, and would be compared as text: ` +
      `write TRY_CAST(${field} AS DOUBLE) to compare its numbers, or ${field}::VARCHAR to compare text`,
  );
}

function nodesOf(json: unknown): Node[] {
  const nodes = [json];
  for (const it of nodes) {
    if (typeof it === 'object' && it !== null)
      for (const child of Object.values(it)) nodes.push(child);
  }
  return nodes.filter(isObject);
}

/** Returns the fields whose values an expression passes on unchanged. */
function fieldsOf(node: Node): string[] {
  const { type, column_names, function_name = '' } = node;
  const operands = operandsOf(node);
  if (type === 'COLUMN_REF') return column_names!.slice(-1);
  if (type === 'STRUCT_EXTRACT' || type === 'ARRAY_EXTRACT') {
    const member = operands[1]?.literal;
    return member?.kind === 'STRING' ? [member.text ?? ''] : fieldsOf(operands[0]!);
  }
  const passesOn = type === 'OPERATOR_COALESCE' || PASSES_ON.test(function_name);
  return passesOn ? operands.flatMap(fieldsOf) : [];
}

function operandsOf(node: Node): readonly Node[] {
  return node.arguments?.map((it) => it.expression!) ?? node.children ?? [];
}

/** Returns the operands that a function, a comparison or a sort key orders. */
function comparedIn(node: Node): readonly Node[] {
  const { type, function_name = '' } = node;
  if (ORDERS_ALL.test(function_name)) return operandsOf(node);
  if (ORDERS_SECOND.test(function_name)) return operandsOf(node).slice(1);
  if (!/^COMPARE_(?:LESS|GREATER|BETWEEN)|^(?:ASC|DESC)ENDING$|^ORDER_DEFAULT$/.test(String(type)))
    return [];
  return [node.left, node.right, node.input, node.expression].filter((it) => it !== undefined);
}

/** Pairs each key of a SELECT's ORDER BY with what it stands for, which may be in the select list. */
function orderKeysOf({ select_list: list, modifiers = [] }: Node): [Node, readonly Node[]][] {
  if (list === undefined) return [];
  const keys = modifiers.flatMap(({ orders = [] }) => orders.map((it) => it.expression!));
  return keys.map((key) => {
    if (key.type === 'STAR') return [key, list];
    const [position, name] = [Number(key.literal?.text), key.column_names?.join('.').toLowerCase()];
    const item = list.find((it, at) => at + 1 === position || it.alias?.toLowerCase() === name);
    return [key, [item ?? key]];
  });
}
