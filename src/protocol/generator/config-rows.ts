/**
 * Turns `schema/configs.table` into `generated/config-rows.ts` and the reference of configs. Only the table's format
 * is checked here; `protocol/config/config-definitions.ts` interprets the rows.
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

const OTHER_SETS: readonly (readonly [set: string, heading: string])[] = [
  ['topic', 'Topics'],
  ['group', 'Groups'],
  ['client-metrics', 'Client metrics'],
];

const GENERATED =
  '<!-- Generated from the tables in src/protocol/schema by `npm run generate`. -->';

const aboutOtherSets = (version: string): string => `# Topic and group configs

These are Apache Kafka ${version}'s configs of topics, groups and client metrics.
\`odradek configs alter\` changes them at run time.
[Configs](configs.md) explains the effects, and has the configs of brokers and Odradek's own.

${GENERATED}
`;

const about = (version: string): string => `# Configs

This page lists every broker config of Apache Kafka ${version} and how Odradek handles a non-default value.
Most configs are applied. [Topics, groups and client metrics](topic-configs.md) have their own page.
An **ignored** config causes one warning at startup, with the reason. A **refused** config fails startup, because ignoring it
would weaken security.
[Configuration](../operating/configuration.md) explains how to set configs, and lists the defaults that differ on a single node,
such as that of \`listeners\`.

${GENERATED}

The column "Dynamic" has an entry for each broker config that Apache Kafka can change at run time. It says what a running
Odradek broker does with a change from \`odradek configs alter\` or \`kafka-configs\`:

- *cluster-wide*: the broker accepts a change for all brokers or for one.
- *per-broker*: the broker accepts a change for one broker only.
- *per-listener*: the broker accepts a change for one broker, with the prefix \`listener.name.NAME.\` only.
- **rejected**: the broker rejects the change.
- **no effect**: the broker accepts and describes the change, but keeps using the static value, even after a restart.

For the last two, change the static config and restart the broker. A change to an **ignored** config is ignored too.
`;

/** Returns the text of each page, by its path. `ownTable` is the text of `schema/own-configs.table`. */
export function generateConfigPages(
  table: ConfigTable,
  ownTable: string,
  version: string,
): Map<string, string> {
  const brokers = [
    ownSection(table, ownTable),
    section(table, 'broker', 'Brokers and controllers'),
  ];
  const others = OTHER_SETS.map(([set, heading]) => section(table, set, heading));
  return new Map([
    ['docs/reference/configs.md', [about(version), ...brokers].join('\n')],
    ['docs/reference/topic-configs.md', [aboutOtherSets(version), ...others].join('\n')],
  ]);
}

function section({ rows, textByReason }: ConfigTable, set: string, heading: string): string {
  const isBroker = set === 'broker';
  const out = [`## ${heading}`, ''];
  out.push(isBroker ? '| Config | Default | Dynamic | Effect |' : '| Config | Default | Effect |');
  out.push(isBroker ? '|---|---|---|---|' : '|---|---|---|');
  for (const [rowSet, name, , defaultValue, , , flags, effect] of rows) {
    if (rowSet !== set || isOwn(name!)) continue;
    const cells = [`\`${name}\``, defaultCell(defaultValue!)];
    if (isBroker) cells.push(runningCell(flags!));
    cells.push(effectCell(effect!, textByReason));
    out.push(`| ${cells.join(' | ')} |`);
  }
  return `${out.join('\n')}\n`;
}

function isOwn(name: string): boolean {
  return name.startsWith('odradek.');
}

function ownSection({ rows }: ConfigTable, ownTable: string): string {
  const described = [...ownTable.matchAll(/^(\S+) \| (.*)$/gm)];
  const lines = rows
    .filter(([, name]) => isOwn(name!))
    .map(([, name, , defaultValue]) => {
      const effect = described.find((it) => it[1] === name)?.[2];
      if (effect === undefined) throw new Error(`describe ${name} in own-configs.table`);
      return `| \`${name}\` | ${defaultCell(defaultValue!)} | ${effect} |`;
    });
  return [
    "## Odradek's own configs\n",
    'The broker reads its configs at startup, except for those marked as dynamic. Clients see only those that were altered.\n',
    '| Config | Default | Effect |\n|---|---|---|',
    ...lines,
    '',
  ].join('\n');
}

function defaultCell(text: string): string {
  return text === 'null' || text === '' || text === 'required' ? '' : `\`${text}\``;
}

function runningCell(flags: string): string {
  if (flags.includes('changeRejected')) return '**rejected**';
  if (flags.includes('changeIgnored')) return '**no effect**';
  if (flags.includes('perListener')) return 'per-listener';
  if (flags.includes('clusterWide')) return 'cluster-wide';
  return flags.includes('perBroker') ? 'per-broker' : '';
}

function effectCell(effect: string, textByReason: ReadonlyMap<string, string>): string {
  const [what, reason] = effect.split(' ') as [string, string | undefined];
  const words = { acts: 'applied', nothing: '**ignored**', refused: '**refused**' }[what]!;
  return reason === undefined ? words : `${words}: ${textByReason.get(reason)}`;
}
