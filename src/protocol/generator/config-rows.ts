/**
 * Turns `schema/configs.table` into `generated/config-rows.ts`. Only the table's format is checked here;
 * `protocol/config/config-definitions.ts` interprets the rows.
 */
export type ConfigTable = {
  /** One row per config: the name of its set, followed by its cells. */
  readonly rows: readonly (readonly string[])[];
  readonly textByReason: ReadonlyMap<string, string>;
};

const SETS = new Set(['broker', 'topic', 'group', 'client-metrics', 'odradek']);
const COLUMNS = 7;
const EFFECT = /^(acts|nothing|refused)(?: (\w+))?$/;

export function parseConfigTable(table: string): ConfigTable {
  const rows: string[][] = [];
  const textByReason = new Map<string, string>();
  let set: string | null = null;
  table.split('\n').forEach((line, index) => {
    if (line === '' || line.startsWith('#')) return;
    const refuse = (why: string): Error => new Error(`configs.table:${index + 1}: ${why}: ${line}`);
    const heading = /^\[(.*)\]$/.exec(line);
    if (heading !== null) {
      set = heading[1]!;
      if (set !== 'reasons' && !SETS.has(set)) throw refuse('unknown set');
      return;
    }
    const cells = line.split('|').map((cell) => cell.trim());
    if (set === 'reasons') {
      textByReason.set(cells[0]!, cells[1]!);
      return;
    }
    if (set === null || cells.length !== COLUMNS) throw refuse(`expected ${COLUMNS} columns`);
    const effect = EFFECT.exec(cells.at(-1)!);
    const reason = effect?.[2];
    if (effect === null) throw refuse('an effect is acts, nothing or refused');
    if (reason !== undefined && !textByReason.has(reason)) throw refuse('unknown reason');
    if (reason === undefined && effect[1] !== 'acts') throw refuse('an effect without its reason');
    rows.push([set, ...cells]);
  });
  return { rows, textByReason };
}

export function generateConfigRows({ rows, textByReason }: ConfigTable): string {
  return [
    '// Generated from src/protocol/schema/configs.table by `npm run generate`. Do not edit.',
    '',
    '/** Set, name, type, default, valid values, importance, flags, effect: as text, see the table. */',
    'export type ConfigRow = readonly [',
    '  set: string,',
    '  name: string,',
    '  type: string,',
    '  defaultValue: string,',
    '  validValues: string,',
    '  importance: string,',
    '  flags: string,',
    '  effect: string,',
    '];',
    '',
    'export const configReasons: ReadonlyMap<string, string> = new Map([',
    ...[...textByReason].map((reason) => `  ${JSON.stringify(reason)},`),
    ']);',
    '',
    'export const configRows: readonly ConfigRow[] = [',
    ...rows.map((row) => `  ${JSON.stringify(row)},`),
    '];',
    '',
  ].join('\n');
}
