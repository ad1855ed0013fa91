/** Prints the tables of `src/protocol/schema` from the facts of a release, and keeps what is hand-written in them. */
import { parseApis } from '../../src/protocol/generator/tables.ts';
import type { ApiFact, ConfigFact, Facts } from './facts.ts';
import { leadingComment, printSchemas } from './schemas.ts';

/** The effect of a config that is new. The generator refuses it, so a person must replace it. */
export const UNDECIDED = 'undecided';

const OWN_CONFIG = /^(odradek|confluent)\./;
const IMPORTED_FLAG = /^(internal|nonEmpty|dynamicOnly|clusterWide|perBroker)$/;

/** Returns the new text of each imported table by its file name. `tables` has the current text of the files. */
export function printTables(
  facts: Facts,
  tables: ReadonlyMap<string, string>,
): Map<string, string> {
  const withComment = (file: string, lines: readonly string[]): [string, string] => {
    const comment = leadingComment(tables.get(file)!);
    return [file, `${comment}${lines.map((line) => line.trimEnd()).join('\n')}\n`];
  };
  const errors = facts.errors.map(
    ({ code, name, retriable }) =>
      `${`${code}`.padStart(4)}  ${name}${retriable ? '  retriable' : ''}`,
  );
  return new Map([
    ...printSchemas(facts.messages, tables),
    withComment('apis.table', printApis(facts.apis, tables.get('apis.table')!)),
    withComment('errors.table', errors),
    withComment('features.table', printFeatures(facts)),
    ['configs.table', printConfigs(facts.configs, tables.get('configs.table')!)],
  ]);
}

/** An API with new versions gets the mark `implemented`, so that nothing uses them before their code exists. */
function printApis(apis: readonly ApiFact[], table: string): string[] {
  const known = parseApis(table);
  return apis.map(({ key, name, min, max, forwardable }) => {
    const implemented = known[key]?.implementedVersion ?? max;
    const marks = [
      forwardable ? 'forwardable' : '',
      implemented < max ? `implemented ${implemented}` : '',
    ];
    const versions = max < 0 ? 'none' : `${min}-${max}`;
    const head = `${`${key}`.padStart(3)}  ${name.padEnd(30)} ${versions.padEnd(8)}`;
    return head + marks.filter((mark) => mark !== '').join('  ');
  });
}

function printFeatures({ metadataVersions, features }: Facts): string[] {
  const levels = metadataVersions.map(({ level, name, changesMetadata, adds }) => {
    const comment = adds.length === 0 ? '' : `# ${adds.join(', ')}`;
    const mark = changesMetadata ? 'changesMetadata' : '';
    return `metadata.version ${`${level}`.padStart(2)}  ${name}  ${mark.padEnd(15)}  ${comment}`;
  });
  const others = features.map(({ name, level, defaultFrom, dependencies }) => {
    const needs = Object.entries(dependencies).map(([other, from]) => `  needs ${other}=${from}`);
    return `${name} ${level}  default ${defaultFrom}${needs.join('')}`;
  });
  return [...levels, '', ...others.sort()];
}

/** Replaces the rows of each of Kafka's sets. The rest of the table, and Odradek's own rows, stay. */
function printConfigs(configs: readonly ConfigFact[], table: string): string {
  return table.replace(/^\[(.+)\]\n((?:.+\n)*)/gm, (section, set: string, body: string) => {
    const facts = configs.filter((it) => it.set === set);
    if (facts.length === 0) return section;
    const rows = body.trimEnd().split('\n');
    const cellsByName = new Map(rows.map((row) => [row.split(' ')[0]!, row.split('|')]));
    const print = (fact: ConfigFact): string => printConfig(fact, cellsByName.get(fact.name));
    const own = rows.filter((row) => OWN_CONFIG.test(row));
    const sorted = [...facts.filter((it) => !it.dynamicOnly).map(print), ...own].sort();
    return `[${set}]\n${[...sorted, ...facts.filter((it) => it.dynamicOnly).map(print)].join('\n')}\n`;
  });
}

function printConfig(fact: ConfigFact, known: readonly string[] = []): string {
  const [knownFlags = '', effect = UNDECIDED] = known.slice(5).map((cell) => cell.trim());
  const flags = [
    fact.internal ? 'internal' : '',
    fact.dynamicOnly ? 'dynamicOnly' : '',
    fact.updateMode === 'cluster-wide' ? 'clusterWide' : '',
    fact.updateMode === 'per-broker' ? 'perBroker' : '',
    fact.nonEmpty ? 'nonEmpty' : '',
    ...knownFlags.split(' ').filter((flag) => !IMPORTED_FLAG.test(flag)),
  ];
  return [
    ...[fact.name, fact.type, fact.required ? 'required' : (fact.default ?? 'null')],
    ...[fact.valid ?? '', fact.importance, flags.filter((flag) => flag !== '').join(' '), effect],
  ].join(' | ');
}

/** Returns `releases.table` with a row for `version`, in place of any row of the same minor release. */
export function withRelease(table: string, version: string, words: readonly string[]): string {
  const minorOf = (row: string): string => /^\d+\.\d+/.exec(row)![0];
  const others = (table.match(/^\d.*/gm) ?? []).filter((row) => minorOf(row) !== minorOf(version));
  const rows = [...others, [version, ...words].join(' ')];
  rows.sort((a, b) => minorOf(a).localeCompare(minorOf(b), 'en', { numeric: true }));
  return `${leadingComment(table)}${rows.join('\n')}\n`;
}
