/** Lists the differences between two sets of tables that need code. */
import {
  type Field,
  type Message,
  parseSchema,
} from '../../src/protocol/generator/parse-schema.ts';
import { parseApis } from '../../src/protocol/generator/tables.ts';
import { UNDECIDED } from './tables.ts';

type Tables = ReadonlyMap<string, string>;

/** Returns the report's lines, which are none if the tables are equal and complete. */
export function reportWork(before: Tables, after: Tables): string[] {
  const rowsOf = (file: string, key: RegExp): string[] =>
    differences(rowsByKey(before.get(file)!, key), rowsByKey(after.get(file)!, key));
  const unimplemented = parseApis(after.get('apis.table')!)
    .filter((it) => it.implementedVersion < it.maxVersion)
    .map((it) => `${it.name}: versions ${it.implementedVersion + 1} to ${it.maxVersion}`);
  const sections: readonly (readonly [heading: string, lines: readonly string[]])[] = [
    ['Messages and fields', differences(fieldsByPath(before), fieldsByPath(after))],
    ['API versions that stay off until you remove their mark in apis.table', unimplemented],
    ['Errors', rowsOf('errors.table', /^-?\d+/)],
    ['Feature levels', rowsOf('features.table', /^\S+ \d+/)],
    ['Configs', rowsOf('configs.table', /^\S+(?= \|)/)],
  ];
  return sections
    .filter(([, lines]) => lines.length > 0)
    .flatMap(([heading, lines]) => [`${heading}:`, ...lines.map((line) => `  ${line}`), '']);
}

export function countUndecidedConfigs(tables: Tables): number {
  const rows = tables.get('configs.table')!.split('\n');
  return rows.filter((row) => row.endsWith(`| ${UNDECIDED}`)).length;
}

function differences(before: Tables, after: Tables): string[] {
  const isNew = (key: string): boolean => after.has(key) && !before.has(key);
  const lines: string[] = [];
  for (const [key, text] of after) {
    const old = before.get(key);
    // The fields of a new message or struct need no lines of their own.
    if (old === undefined && !isNew(key.slice(0, key.lastIndexOf('/')))) lines.push(`new ${text}`);
    if (old !== undefined && old !== text) lines.push(`changed ${text}`, `    was ${old}`);
  }
  for (const [key, text] of before) if (!after.has(key)) lines.push(`removed ${text}`);
  return lines;
}

function rowsByKey(table: string, keyPattern: RegExp): Map<string, string> {
  const rows = new Map<string, string>();
  let section = '';
  for (const line of table.split('\n')) {
    const row = line.trim().replace(/\s+/g, ' ');
    if (row.startsWith('[')) section = `${row} `;
    const key = keyPattern.exec(row)?.[0];
    if (key !== undefined) rows.set(`${section}${key} `, section + row);
  }
  return rows;
}

function fieldsByPath(tables: Tables): Map<string, string> {
  const texts = new Map<string, string>();
  const addFields = (parent: string, fields: readonly Field[]): void => {
    for (const field of fields) {
      const path = `${parent}/${field.name}`;
      texts.set(path, `${path}: ${describeField(field)}`);
      addFields(path, field.struct?.fields ?? []);
    }
  };
  for (const [file, text] of tables) {
    for (const message of file.endsWith('.schema') ? parseSchema(text) : []) {
      texts.set(message.name, `${message.name}: ${describeVersions(message)}`);
      addFields(message.name, message.fields);
    }
  }
  return texts;
}

function describeVersions({ versions: { firstVersion, lastVersion } }: Field | Message): string {
  return `versions ${firstVersion}${Number.isFinite(lastVersion) ? `-${lastVersion}` : '+'}`;
}

function describeField(field: Field): string {
  const { isArray, type, nullableVersions, tag, defaultText } = field;
  return [
    `${isArray ? '[]' : ''}${type}${nullableVersions.lastVersion < 0 ? '' : '?'}`,
    describeVersions(field),
    ...(tag === null ? [] : [`tag ${tag}`]),
    ...(defaultText === undefined ? [] : [`default '${defaultText}'`]),
  ].join(', ');
}
