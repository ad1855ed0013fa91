/**
 * Generates all files from the schema tables. `generateAll` only returns their content: `main.ts` writes it, and a test
 * compares it with the committed files.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { generateConfigPages } from './config-pages.ts';
import { generateConfigRows, parseConfigTable } from './config-rows.ts';
import { emitApi, variableOf } from './emit-api.ts';
import { emitApiShapes } from './emit-api-shapes.ts';
import { emitErrorPaths } from './emit-error-paths.ts';
import { emitReaders } from './emit-reader.ts';
import { emitType, messageAsStruct, structsOf } from './emit-types.ts';
import { emitWriters } from './emit-writer.ts';
import { emitFeatureRows, emitKafkaVersion, emitReleaseRows } from './feature-rows.ts';
import { type Message, parseSchema } from './parse-schema.ts';
import { withRemovedVersions } from './removed-versions.ts';
import { STRICT_MODE_PAGE, withStrictModeList } from './strict-mode-list.ts';
import { type ApiRow, emitApis, emitErrors, parseApis, parseErrors } from './tables.ts';

const OUTPUT = 'src/protocol/generated';

/** The package root. The relative path is the same from `src/protocol/generator` and `dist/protocol/generator`. */
export const packageRoot: string = join(dirname(fileURLToPath(import.meta.url)), '../../..');

export function schemaFolder(root: string = packageRoot): string {
  return join(root, 'src/protocol/schema');
}

/** Parses every `.schema` file and returns its messages, keyed by the file name without the extension. */
export function readSchemas(
  root: string = packageRoot,
  edit: (file: string, text: string) => string = (_, text) => text,
): Map<string, Message[]> {
  const folder = schemaFolder(root);
  const messagesByFile = new Map<string, Message[]>();
  for (const file of readdirSync(folder).sort()) {
    if (!file.endsWith('.schema')) continue;
    try {
      const messages = parseSchema(edit(file, readFileSync(join(folder, file), 'utf8')));
      messagesByFile.set(file.replace('.schema', ''), messages);
    } catch (error) {
      throw new Error(`${file}: ${(error as Error).message}`);
    }
  }
  return messagesByFile;
}

/** Like `readSchemas`, but with the versions and fields that only older releases have. */
export function readCodecSchemas(root: string = packageRoot): Map<string, Message[]> {
  const releases = readFileSync(join(schemaFolder(root), 'releases.table'), 'utf8');
  return readSchemas(root, (file, text) => withRemovedVersions(file, text, releases));
}

function header(source: string): string[] {
  return [`// Generated from ../schema/${source} by ../generator, do not edit.`];
}

function emitFile(name: string, messages: readonly Message[], apis: readonly ApiRow[]): string {
  const code: string[] = [];
  for (const message of messages) {
    code.push(...emitType(messageAsStruct(message), message), '');
    for (const struct of structsOf(message).reverse()) code.push(...emitType(struct, message), '');
  }
  for (const message of messages) code.push(...emitReaders(message), ...emitWriters(message));
  const api = messages.find(({ kind }) => kind === 'request');
  const response = messages.find(({ kind }) => kind === 'response');
  if (api !== undefined) code.push(...emitApi(apis[api.key!]!, api, response!));
  const text = code.join('\n');
  const out = header(`${name}.schema`);
  const apiTypes = new Set(text.match(/(?<=[:&] )(Api|Forwardable|WithErrorResponse)\b/g));
  if (api !== undefined) out.push(`import type { ${[...apiTypes].join(', ')} } from '../api.ts';`);
  if (/\bZERO_UUID\b/.test(text)) out.push("import { ZERO_UUID } from '../../base/uuid.ts';");
  const empty = /\bEMPTY_BYTES\b/.test(text) ? 'EMPTY_BYTES, ' : '';
  const reader = empty === '' ? 'import type { WireReader }' : `import { ${empty}type WireReader }`;
  out.push(`${reader} from '../wire-reader.ts';`);
  const records = /\bRecordsData\b/.test(text) ? 'RecordsData, ' : '';
  out.push(`import type { ${records}WireWriter } from '../wire-writer.ts';`);
  return `${out.join('\n')}\n\n${text.trimEnd()}\n`;
}

function emitKeys(name: string, messages: readonly Message[], suffix: RegExp): string[] {
  const out = [`export const ${name} = {`];
  for (const message of messages)
    out.push(`  ${message.name.replace(suffix, '')}: ${message.key},`);
  out.push('} as const;');
  out.push(`export type ${name} = (typeof ${name})[keyof typeof ${name}];`, '');
  return out;
}

function emitMetadataRecordKeys(records: readonly Message[]): string {
  const out = [...header('metadata-records.schema'), ''];
  out.push(...emitKeys('MetadataRecordKey', records, /$/));
  out.push('/** The newest version of each record that Apache Kafka knows. */');
  out.push('export const MetadataRecordMaxVersion = {');
  for (const record of records) out.push(`  ${record.name}: ${record.versions.lastVersion},`);
  out.push('} as const;', '');
  return out.join('\n');
}

function emitCoordinatorRecordKeys(messagesByFile: ReadonlyMap<string, Message[]>): string {
  const keysOf = (...files: string[]): Message[] =>
    files
      .flatMap((file) => messagesByFile.get(file)!)
      .filter((message) => message.kind === 'key')
      .sort((a, b) => a.key! - b.key!);
  const groups = ['classic', 'consumer', 'share', 'streams'].map((kind) => `${kind}-group-records`);
  const out = [...header('*-records.schema'), ''];
  out.push('/** Record types of `__consumer_offsets`. */');
  out.push(...emitKeys('GroupRecordKey', keysOf(...groups), /Key$/));
  out.push('/** Record types of `__transaction_state`. */');
  out.push(...emitKeys('TransactionRecordKey', keysOf('transaction-records'), /Key$/));
  out.push('/** Record types of `__share_group_state`. */');
  out.push(...emitKeys('ShareStateRecordKey', keysOf('share-state-records'), /Key$/));
  return out.join('\n');
}

/**
 * Generates re-exports of the client side of every API. Only tests use them; programs import the few APIs that they
 * need.
 */
function emitEveryApi(messagesByFile: ReadonlyMap<string, Message[]>): string {
  const out = [...header('*.schema')];
  for (const [file, messages] of messagesByFile) {
    const request = messages.find(({ kind }) => kind === 'request');
    if (request === undefined) continue;
    const name = request.name.replace(/Request$/, '');
    out.push(`export { ${variableOf(name)} } from './${file}.ts';`);
  }
  return `${out.join('\n')}\n`;
}

/** Generates the registry of all message codecs, for tools and tests. A broker never loads it. */
function emitRegistry(messagesByFile: ReadonlyMap<string, Message[]>): string {
  const out = [...header('*.schema')];
  for (const [file, messages] of messagesByFile) {
    const names = messages.flatMap(({ name }) => [`read${name}`, `write${name}`]);
    out.push(`import {\n${names.map((name) => `  ${name},\n`).join('')}} from './${file}.ts';`);
  }
  out.push("import type { WireReader } from '../wire-reader.ts';");
  out.push("import type { WireWriter } from '../wire-writer.ts';", '');
  out.push('export type MessageCodec = {');
  out.push('  readonly minVersion: number;', '  readonly maxVersion: number;');
  out.push('  readonly read: (r: WireReader, version: number) => unknown;');
  out.push('  readonly write: (w: WireWriter, m: never, version: number) => void;', '};', '');
  out.push(
    '/** All codecs, for tools and tests. The broker avoids this module, which imports every message. */',
  );
  out.push('export const messageRegistry: ReadonlyMap<string, MessageCodec> = new Map([');
  for (const { name, versions } of [...messagesByFile.values()].flat()) {
    const range = `minVersion: ${versions.firstVersion}, maxVersion: ${versions.lastVersion}`;
    out.push(
      `  ['${name}', { ${range}, read: read${name}, write: write${name} } as MessageCodec],`,
    );
  }
  out.push(']);', '');
  return out.join('\n');
}

/** Returns the content of every generated file, keyed by its path in the package. */
export function generateAll(root: string = packageRoot): Map<string, string> {
  const files = new Map<string, string>();
  const flexibleByKey = new Map<number, number>();
  const listenersByKey = new Map<number, readonly string[]>();
  const table = (name: string): string => readFileSync(join(schemaFolder(root), name), 'utf8');
  const messagesByFile = readCodecSchemas(root);
  const apis = parseApis(table('apis.table'));
  for (const [name, messages] of messagesByFile) {
    files.set(`${OUTPUT}/${name}.ts`, emitFile(name, messages, apis));
    for (const { kind, key, flexibleVersions, listeners } of messages) {
      if (kind !== 'request') continue;
      listenersByKey.set(key!, listeners);
      if (flexibleVersions.lastVersion > 0) flexibleByKey.set(key!, flexibleVersions.firstVersion);
    }
  }
  files.set(`${OUTPUT}/error-codes.ts`, emitErrors(parseErrors(table('errors.table'))));
  files.set(`${OUTPUT}/api-keys.ts`, emitApis(apis, flexibleByKey, listenersByKey));
  const records = messagesByFile.get('metadata-records')!;
  files.set(`${OUTPUT}/metadata-record-keys.ts`, emitMetadataRecordKeys(records));
  files.set(`${OUTPUT}/coordinator-record-keys.ts`, emitCoordinatorRecordKeys(messagesByFile));
  const configs = parseConfigTable(table('configs.table'));
  files.set(`${OUTPUT}/config-rows.ts`, generateConfigRows(configs));
  const version = table('kafka-version').trim();
  const pages = generateConfigPages(
    configs,
    table('own-configs.table'),
    table('config-meanings.table'),
    version,
  );
  for (const page of pages) files.set(...page);
  files.set(
    STRICT_MODE_PAGE,
    withStrictModeList(readFileSync(join(root, STRICT_MODE_PAGE), 'utf8')),
  );
  files.set(`${OUTPUT}/kafka-version.ts`, emitKafkaVersion(version));
  files.set(`${OUTPUT}/feature-rows.ts`, emitFeatureRows(table('features.table')));
  files.set(
    `${OUTPUT}/release-rows.ts`,
    emitReleaseRows(table('releases.table'), table('release-configs.table')),
  );
  const messages = [...messagesByFile.values()].flat();
  files.set(`${OUTPUT}/error-paths.ts`, emitErrorPaths(messages));
  files.set(`${OUTPUT}/api-shapes.ts`, emitApiShapes(messages));
  files.set(`${OUTPUT}/every-api.ts`, emitEveryApi(messagesByFile));
  files.set(`${OUTPUT}/message-registry.ts`, emitRegistry(messagesByFile));
  return files;
}
