/**
 * Prints Apache Kafka's messages in the notation of `src/protocol/generator/parse-schema.ts`. Three things are
 * hand-written and kept: a file's leading comment, the file and position of each message, and the mark `extensible`.
 */
import { type Message, parseSchema } from '../../src/protocol/generator/parse-schema.ts';
import type { FieldFact, MessageFact } from './facts.ts';

const KIND_BY_TYPE: Readonly<Record<string, string>> = {
  metadata: 'record',
  'coordinator-key': 'key',
  'coordinator-value': 'value',
};

type Known = { readonly file: string; readonly position: number; readonly message: Message };

/** Returns the text of each `.schema` file by its name. `tables` has the current text of the files. */
export function printSchemas(
  facts: readonly MessageFact[],
  tables: ReadonlyMap<string, string>,
): Map<string, string> {
  const knownByName = new Map<string, Known>();
  for (const [file, text] of tables) {
    if (!file.endsWith('.schema')) continue;
    parseSchema(text).forEach((message, position) => {
      knownByName.set(message.name, { file, position, message });
    });
  }
  // The APIs of ZooKeeper clusters have a key but no valid version.
  const alive = facts.filter((it) => it.validVersions !== 'none' && it.type !== 'response');
  const positionOf = ({ name }: MessageFact): number => knownByName.get(name)?.position ?? 1000;
  alive.sort((a, b) => positionOf(a) - positionOf(b) || (a.apiKey ?? 0) - (b.apiKey ?? 0));
  const blocksByFile = new Map<string, string[]>();
  for (const fact of alive) {
    const known = knownByName.get(fact.name);
    const file = known?.file ?? fileOfNew(fact, knownByName);
    const isExtensible = known?.message.isExtensible === true;
    const block =
      fact.type === 'request'
        ? printApi(fact, facts, isExtensible)
        : printSingle(fact, isExtensible);
    blocksByFile.set(file, [...(blocksByFile.get(file) ?? []), block.join('\n')]);
  }
  const schemas = new Map<string, string>();
  for (const [file, blocks] of blocksByFile) {
    const comment = leadingComment(tables.get(file) ?? '');
    schemas.set(file, `${comment}${blocks.join('\n\n')}\n`);
  }
  return schemas;
}

export function leadingComment(table: string): string {
  return /^(?:#.*\n|\n)*/.exec(table)![0];
}

/** A new record joins the records whose names begin like its own. Any other message gets a file of its own. */
function fileOfNew({ name, type }: MessageFact, knownByName: ReadonlyMap<string, Known>): string {
  if (type === 'metadata' && !name.startsWith('Remote')) return 'metadata-records.schema';
  const words = name.replace(/Request$/, '').split(/(?=[A-Z])/);
  const kind = KIND_BY_TYPE[type];
  for (let count = kind === undefined ? 0 : words.length; count > 0; count--) {
    const prefix = words.slice(0, count).join('');
    const relative = [...knownByName.values()].find(
      ({ message }) => message.kind === kind && message.name.startsWith(prefix),
    );
    if (relative !== undefined) return relative.file;
  }
  return `${words.join('-').toLowerCase()}.schema`;
}

function printVersions({ validVersions, flexibleVersions = 'none' }: MessageFact): string {
  return `${validVersions.replace(/^(\d+)-\1$/, '$1')} flexible ${flexibleVersions}`;
}

function printApi(
  request: MessageFact,
  facts: readonly MessageFact[],
  isExtensible: boolean,
): string[] {
  const name = request.name.replace(/Request$/, '');
  const response = facts.find((it) => it.name === `${name}Response`);
  if (response === undefined || printVersions(response) !== printVersions(request)) {
    throw new Error(`${name}: the request and the response do not have the same versions`);
  }
  const listeners = `listeners ${request.listeners!.join(',')}`;
  const head = `api ${request.apiKey} ${name} ${printVersions(request)} ${listeners}`;
  return [
    isExtensible ? `${head} extensible` : head,
    ...['', 'request', ...printBody(request)],
    ...['', 'response', ...printBody(response)],
  ];
}

function printSingle(fact: MessageFact, isExtensible: boolean): string[] {
  const head = [KIND_BY_TYPE[fact.type] ?? fact.type, fact.apiKey, fact.name, printVersions(fact)];
  if (isExtensible) head.push('extensible');
  return [head.filter((word) => word !== undefined).join(' '), ...printBody(fact)];
}

function printBody({ fields = [], commonStructs = [] }: MessageFact): string[] {
  const shared = commonStructs.flatMap((struct) => [
    `  struct ${struct.name}${struct.versions === '0+' ? '' : ` ${struct.versions}`}`,
    ...printFields(struct.fields, '    '),
  ]);
  return [...printFields(fields, '  '), ...shared];
}

/** Prints one struct's fields with their names, types and versions in columns. */
function printFields(fields: readonly FieldFact[], indent: string): string[] {
  const rows = fields.map(cellsOf);
  const widths = [0, 1, 2].map((column) => Math.max(...rows.map((row) => row[column]!.length)));
  return fields.flatMap((field, index) => {
    const cells = rows[index]!.map((cell, column) => cell.padEnd(widths[column] ?? 0));
    const line = indent + cells.filter((cell) => cell !== '').join('  ');
    return [line.trimEnd(), ...printFields(field.fields ?? [], `${indent}  `)];
  });
}

function cellsOf(field: FieldFact): string[] {
  const versions = field.versions ?? field.taggedVersions ?? '0+';
  const { nullableVersions = 'none' } = field;
  const nullable = nullableVersions === versions ? '?' : `?${nullableVersions}`;
  const flags = (['ignorable', 'mapKey', 'zeroCopy'] as const).filter(
    (flag) => String(field[flag]) === 'true',
  );
  return [
    field.name[0]!.toLowerCase() + field.name.slice(1),
    nullableVersions === 'none' ? field.type : field.type + nullable,
    versions === '0+' ? '' : versions,
    field.tag === undefined ? '' : `tag ${field.tag}`,
    printDefault(field.default),
    ...flags,
    field.entityType === undefined ? '' : `entity ${field.entityType}`,
    field.flexibleVersions === 'none' ? 'flexible none' : '',
  ];
}

function printDefault(value: unknown): string {
  // Kafka's generator treats JSON null, unlike the string "null", as no default.
  if (value === undefined || value === null) return '';
  const text = String(value);
  if (text === '') return "= ''";
  return `= ${text.startsWith('0x') ? BigInt(text) : text}`;
}
