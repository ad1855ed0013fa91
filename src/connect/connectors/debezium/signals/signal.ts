/** Debezium's signals, which arrive as rows of a table or as records of a topic. */
import { isObject } from '../../../../base/json/is-object.ts';
import { tryParseJson } from '../../../../base/json/try-parse.ts';
import { checkPatterns, matchesAny, type NameFilter } from '../../sql/name-patterns.ts';

/** `data` is JSON text, or the value that it stands for. */
export type RawSignal = { readonly id: string; readonly type: string; readonly data: unknown };

export type Signal =
  | {
      readonly type: 'execute-snapshot';
      readonly matches: NameFilter;
      /** Returns the SQL condition for a table's rows, or null. */
      filterOf(tableId: string): string | null;
      readonly surrogateKey: string | null;
    }
  | { readonly type: 'stop-snapshot'; readonly matches: NameFilter }
  | { readonly type: 'pause-snapshot' | 'resume-snapshot' | 'window' }
  | { readonly type: 'log'; readonly message: string };

/** A signal that the connector reports and ignores. It would otherwise fail the task at every start. */
export class SignalError extends Error {}

export function parseSignal({ type, data: given }: RawSignal): Signal {
  if (type === 'snapshot-window-open' || type === 'snapshot-window-close')
    return { type: 'window' };
  if (type === 'pause-snapshot' || type === 'resume-snapshot') return { type };
  const data = parseData(given);
  if (type === 'log') return { type, message: String(data['message']) };
  if (type !== 'execute-snapshot' && type !== 'stop-snapshot')
    throw new SignalError(`its type ${type} is not implemented`);
  if (String(data['type'] ?? 'incremental').toLowerCase() !== 'incremental')
    throw new SignalError('only incremental snapshots are implemented');
  const tables = listOf(data, 'data-collections').map(tableFilter);
  const matches: NameFilter = (id) => tables.some((filter) => filter(id));
  if (type === 'stop-snapshot')
    return { type, matches: tables.length === 0 ? () => true : matches };
  if (tables.length === 0) throw new SignalError('it has no data-collections');
  const conditions = listOf(data, 'additional-conditions').map((it) => {
    if (!isObject(it) || typeof it['filter'] !== 'string')
      throw new SignalError(
        'each of its additional-conditions needs a data-collection and a filter',
      );
    return { applies: tableFilter(it['data-collection']), filter: it['filter'] };
  });
  // Before Debezium 2.4, one condition applied to all tables.
  const fallback = textOf(data, 'additional-condition');
  const filterOf = (id: string): string | null =>
    conditions.find(({ applies }) => applies(id))?.filter || fallback;
  return { type, matches, filterOf, surrogateKey: textOf(data, 'surrogate-key') };
}

export function parseData(given: unknown): Record<string, unknown> {
  const data = typeof given === 'string' ? tryParseJson(given || '{}') : (given ?? {});
  if (isObject(data)) return data;
  throw new SignalError('its data is not a JSON object');
}

function listOf(data: Record<string, unknown>, name: string): readonly unknown[] {
  const list = data[name] ?? [];
  if (!Array.isArray(list)) throw new SignalError(`its ${name} is not an array`);
  return list;
}

function textOf(data: Record<string, unknown>, name: string): string | null {
  const text = data[name] ?? '';
  if (typeof text !== 'string') throw new SignalError(`its ${name} is not a string`);
  return text.trim() || null;
}

/** A table is given by a pattern, or by its name, whose parts may be in double quotes. */
function tableFilter(given: unknown): NameFilter {
  if (typeof given !== 'string') throw new SignalError('a data collection is not a string');
  const name = given.trim().replaceAll('"', '');
  const matches = checkPatterns(name) === undefined ? matchesAny(name) : (): boolean => false;
  return (id) => id === name || matches(id);
}
