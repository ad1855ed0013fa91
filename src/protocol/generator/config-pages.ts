/** Generates the manual's reference of configs from the tables in `schema`. */
import type { ConfigTable } from './config-rows.ts';

type Meaning = {
  readonly heading: string;
  readonly set: string;
  readonly name: string;
  readonly text: string;
};

const KAFKA_DOCS = 'https://kafka.apache.org/documentation/';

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
[Kafka's documentation](${KAFKA_DOCS}#topicconfigs) describes those that are only marked as applied.

${GENERATED}
`;

const about = (version: string): string => `# Configs

This page lists every broker config of Apache Kafka ${version} and how Odradek handles a non-default value.
[Common configs](common-configs.md) and [topic configs](topic-configs.md) have their own pages.
[Kafka's documentation](https://kafka.apache.org/documentation/#brokerconfigs) describes each **applied** config.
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

const ABOUT_COMMON = `# Common broker configs

These are the broker configs that people usually set. [Configs](configs.md) lists all of them and Odradek's own, and
[Kafka's documentation](${KAFKA_DOCS}#brokerconfigs) describes the rest. The defaults are Apache Kafka's;
[Configuration](../operating/configuration.md) lists those that differ on a single node.

${GENERATED}
`;

/** Returns the text of each page, by its path, from the texts of `own-configs.table` and `config-meanings.table`. */
export function generateConfigPages(
  table: ConfigTable,
  ownTable: string,
  meaningsTable: string,
  version: string,
): Map<string, string> {
  const meanings = parseMeanings(meaningsTable, table);
  const brokers = [
    ownSection(table, ownTable),
    section(table, 'broker', 'Brokers and controllers', []),
  ];
  const others = OTHER_SETS.map(([set, heading]) => section(table, set, heading, meanings));
  return new Map([
    ['docs/reference/configs.md', [about(version), ...brokers].join('\n')],
    [
      'docs/reference/common-configs.md',
      [ABOUT_COMMON, ...commonSections(table, meanings)].join('\n'),
    ],
    ['docs/reference/topic-configs.md', [aboutOtherSets(version), ...others].join('\n')],
  ]);
}

function parseMeanings(text: string, { rows }: ConfigTable): Meaning[] {
  const meanings: Meaning[] = [];
  let heading = '';
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith('#')) continue;
    if (line.startsWith('[')) {
      heading = line.slice(1, -1);
      continue;
    }
    const [set = '', name = '', meaning = ''] = line.split(' | ');
    if (!rows.some((row) => row[0] === set && row[1] === name && row.at(-1)!.startsWith('acts'))) {
      throw new Error(`config-meanings.table: not a config that Odradek applies: ${line}`);
    }
    meanings.push({ heading, set, name, text: meaning });
  }
  return meanings;
}

function commonSections({ rows }: ConfigTable, meanings: readonly Meaning[]): string[] {
  const textByHeading = new Map<string, string>();
  for (const { heading, set, name, text } of meanings) {
    if (set !== 'broker') continue;
    const [, , , defaultValue] = rows.find((row) => row[0] === set && row[1] === name)!;
    const before =
      textByHeading.get(heading) ??
      `## ${heading}\n\n| Config | Default | Effect |\n|---|---|---|\n`;
    textByHeading.set(
      heading,
      `${before}| \`${name}\` | ${defaultCell(defaultValue!)} | ${text} |\n`,
    );
  }
  return [...textByHeading.values()];
}

function section(
  { rows, textByReason }: ConfigTable,
  set: string,
  heading: string,
  meanings: readonly Meaning[],
): string {
  const isBroker = set === 'broker';
  const out = [`## ${heading}`, ''];
  out.push(isBroker ? '| Config | Default | Dynamic | Effect |' : '| Config | Default | Effect |');
  out.push(isBroker ? '|---|---|---|---|' : '|---|---|---|');
  for (const [rowSet, name, , defaultValue, , , flags, effect] of rows) {
    if (rowSet !== set || isOwn(name!)) continue;
    const cells = [`\`${name}\``, defaultCell(defaultValue!)];
    if (isBroker) cells.push(runningCell(flags!));
    const meaning = meanings.find((it) => it.set === set && it.name === name);
    cells.push(
      effect === 'acts' && meaning !== undefined ? meaning.text : effectCell(effect!, textByReason),
    );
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
