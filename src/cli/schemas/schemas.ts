/** `odradek schemas`: manages the schemas of Odradek's registry or any other registry with Confluent's API. */

import { findLikelyTypo } from '../../base/text/likely-typo.ts';
import { UserError } from '../../base/user-error.ts';
import { readUserText } from '../../platform/files/user-file.ts';
import type { SchemaType } from '../../schema/core/parsed-schema.ts';
import type { SchemaReference, StoredSchema } from '../../schema/core/registered-schema.ts';
import { COMPATIBILITY_LEVELS } from '../../schema/core/registry/entities.ts';
import { isTemporaryFailure, type RegistryClient } from '../../schema/registry-client.ts';
import {
  isSubjectMissing,
  RegistryResponseError,
  unlessMissing,
} from '../../schema/schema-source.ts';
import {
  type OutputOptions,
  printableText,
  printData,
  printJson,
  printLine,
  printNote,
  printTable,
} from '../output.ts';
import { findRegistry, type RegistryOptions as Registry } from './registry-client.ts';

export type RegistryOptions = OutputOptions & Registry;

export type SchemaOptions = RegistryOptions & {
  readonly type?: 'avro' | 'json' | 'protobuf' | undefined;
  readonly reference: readonly string[];
  readonly protoPath: readonly string[];
  readonly normalize?: boolean | undefined;
};

type NewSubjectOption = { readonly newSubject?: boolean | undefined };

type Schema = {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly schemaType?: string;
  readonly schema: string;
  readonly deleted?: boolean;
};

/** The maximum number of schemas that a registry returns in one response. */
const PAGE_SIZE = 1000;
/** No line of a JSON document begins like this, and neither does prose in an Avro schema's comment. */
const PROTOBUF_LINE = /^[ \t]*(?:(?:syntax|edition) *= *["']|message +\w+\s*\{)/m;
const TYPES_BY_ENDING: { readonly [ending: string]: SchemaType } = {
  avsc: 'AVRO',
  avro: 'AVRO',
  json: 'JSON',
  proto: 'PROTOBUF',
};

export async function listSchemas(
  prefix: string | undefined,
  options: RegistryOptions & { readonly deleted?: boolean },
): Promise<void> {
  const registry = await findRegistry(options);
  const found: Schema[] = [];
  const wanted = { subjectPrefix: prefix ?? ':*:', latestOnly: 'true' };
  for (let isLast = false; !isLast; ) {
    const query = new URLSearchParams({ ...wanted, offset: String(found.length) });
    if (options.deleted === true) query.set('deleted', 'true');
    const page = (await registry.request('GET', `/schemas?${query}`)) as Schema[];
    found.push(...page);
    isLast = page.length < PAGE_SIZE;
  }
  if (options.json === true) printJson(found);
  else if (found.length === 0) printLine('no schemas');
  else {
    const rows = found.map(({ subject, version, id, schemaType = 'AVRO', deleted }) => {
      return [subject, version, id, schemaType, deleted === true ? 'deleted' : ''];
    });
    printTable(['SUBJECT', 'VERSION', 'ID', 'TYPE', ''], rows);
  }
}

export async function showSchema(
  subject: string | undefined,
  version: string | undefined,
  options: RegistryOptions & { readonly id?: number },
): Promise<void> {
  const registry = await findRegistry(options);
  if ((subject === undefined) === (options.id === undefined)) {
    throw new UserError('specify either a subject or --id');
  }
  const path =
    subject === undefined
      ? `/schemas/ids/${options.id}`
      : `/subjects/${encodeURIComponent(subject)}/versions/${encodeURIComponent(version ?? 'latest')}`;
  const found = (await registry.request('GET', path)) as Schema;
  if (options.json === true) printJson(found);
  else printData(found.schema);
}

export async function registerSchema(
  subject: string,
  file: string,
  options: SchemaOptions,
): Promise<void> {
  const registry = await findRegistry(options);
  const body = await bodyOf(file, options, async (name, schema) => {
    await registry.register(name, schema, options.normalize);
    const { version, id } = await registry.lookUp(name, schema, options.normalize);
    printNote(`import ${name} version ${version}, id ${id}`);
    return version;
  });
  const id = await registry.register(subject, body, options.normalize).catch((error: unknown) => {
    const advice = error instanceof UserError ? referenceAdvice(error.message) : null;
    throw advice === null ? error : new UserError(`${(error as Error).message}\n${advice}`);
  });
  const of = `/schemas/ids/${id}/versions?${new URLSearchParams({ subject })}`;
  const versions = (await registry.request('GET', of)) as Schema[];
  const version = versions.find((it) => it.subject === subject)?.version ?? null;
  if (options.json === true) printJson({ subject, version, id });
  else printLine(`${subject} version ${version}, id ${id}`);
}

export async function checkSchema(
  subject: string,
  file: string,
  options: SchemaOptions & NewSubjectOption,
): Promise<void> {
  const registry = await findRegistry(options);
  const isMissing = await checkSubject(subject, registry, options);
  const query = new URLSearchParams({ verbose: 'true' });
  if (options.normalize === true) query.set('normalize', 'true');
  const path = `/compatibility/subjects/${encodeURIComponent(subject)}/versions?${query}`;
  const body = await bodyOf(file, options, async (name, schema) => {
    const found = await unlessMissing(registry.lookUp(name, schema, options.normalize));
    if (found !== null) return found.version;
    throw new UserError(
      `the import ${name} is new or has changed, and a check registers nothing: ` +
        `check and register it first as the subject ${name}, or add --reference ${name}=${name}:latest`,
    );
  });
  const { is_compatible: isCompatible, messages = [] } = (await registry.request(
    'POST',
    path,
    body,
  )) as { readonly is_compatible: boolean; readonly messages?: readonly string[] };
  if (options.json === true) printJson({ subject, isCompatible, messages });
  else if (isCompatible) printLine('compatible');
  else {
    const { explainFailedCheck } = await import('../../schema/explain-incompatibility.ts');
    for (const line of await explainFailedCheck(registry, subject, body, messages)) printLine(line);
    const advice = referenceAdvice(messages.join('\n'));
    if (advice !== null) printNote(advice);
  }
  if (!isCompatible) process.exitCode = 1;
  else if (isMissing)
    printNote(`odradek: warning: subject ${subject} does not exist, so any schema is compatible`);
}

/** Returns advice if a registry's message says that an Avro schema uses a type that it does not define. */
function referenceAdvice(message: string): string | null {
  const name = /Undefined (?:schema|name): "?([\w.]*\w)/.exec(message)?.[1];
  if (name === undefined) return null;
  return `If another file defines ${name}, register that file first, and add --reference ${name}=SUBJECT:latest`;
}

/** Returns whether the subject is unexpectedly missing. Throws if its name is probably misspelled. */
async function checkSubject(
  subject: string,
  registry: RegistryClient,
  { newSubject }: NewSubjectOption,
): Promise<boolean> {
  if (newSubject === true) return false;
  // The registry may authorize a check, but deny listing the versions or the subjects.
  const path = `/subjects/${encodeURIComponent(subject)}/versions`;
  if (!(await registry.request('GET', path).then(() => false, isSubjectMissing))) return false;
  const names = await registry.request<string[]>('GET', '/subjects').catch((error: unknown) => {
    if (error instanceof RegistryResponseError && !isTemporaryFailure(error)) return [];
    throw error;
  });
  const meant = findLikelyTypo(subject, names) ?? names.find((it) => it === `${subject}-value`);
  if (meant === undefined) return true;
  throw new UserError(
    `subject ${subject} does not exist. Did you mean ${printableText(meant)}? If it is new, add --new-subject`,
  );
}

export async function deleteSchema(
  subject: string,
  version: string | undefined,
  options: RegistryOptions & { readonly permanent?: boolean },
): Promise<void> {
  const registry = await findRegistry(options);
  const query = options.permanent === true ? '?permanent=true' : '';
  const ofVersion = version === undefined ? '' : `/versions/${encodeURIComponent(version)}`;
  const path = `/subjects/${encodeURIComponent(subject)}${ofVersion}${query}`;
  const deleted = [await registry.request('DELETE', path)].flat() as number[];
  if (options.json === true) printJson({ subject, versions: deleted });
  else printLine(`deleted ${subject}, version ${deleted.join(', ')}`);
}

export async function subjectCompatibility(
  subject: string,
  level: string | undefined,
  options: RegistryOptions & NewSubjectOption & { readonly reset?: boolean },
): Promise<void> {
  if (level !== undefined && options.reset)
    throw new UserError('specify either a level or --reset, not both');
  // A URL drops such a segment, so the request would change the level of the whole registry.
  if (/^\.{0,2}$/.test(subject)) throw new UserError(`invalid subject "${subject}"`);
  const wanted = COMPATIBILITY_LEVELS.find((it) => it === level?.toUpperCase().replace('-', '_'));
  if (level !== undefined && wanted === undefined)
    throw new UserError(
      `invalid level "${level}": expected one of ${COMPATIBILITY_LEVELS.join(', ')}`,
    );
  const registry = await findRegistry(options);
  const isMissing = await checkSubject(subject, registry, options);
  const path = `/config/${encodeURIComponent(subject)}`;
  if (wanted !== undefined) await registry.request('PUT', path, { compatibility: wanted });
  if (options.reset) await unlessMissing(registry.request('DELETE', path));
  const levelAt = async (at: string): Promise<string | undefined> =>
    (await registry.request<{ compatibilityLevel?: string }>('GET', at)).compatibilityLevel;
  const compatibility =
    wanted ?? (await levelAt(`${path}?defaultToGlobal=true`)) ?? (await levelAt('/config'));
  if (options.json === true) printJson({ subject, compatibility });
  else printLine(`${subject} ${compatibility}`);
  if (isMissing) printNote(`odradek: warning: subject ${subject} has no schema yet`);
}

/** `versionOf` returns the version of a local file that a Protobuf schema imports. */
async function bodyOf(
  file: string,
  { type, reference, protoPath }: SchemaOptions,
  versionOf: (subject: string, schema: StoredSchema) => Promise<number>,
): Promise<StoredSchema> {
  const schemaType =
    (type?.toUpperCase() as SchemaType | undefined) ??
    TYPES_BY_ENDING[file.split('.').at(-1)!.toLowerCase()];
  if (schemaType === undefined)
    throw new UserError(`${file}: unknown schema type: specify --type avro, json or protobuf`);
  const schema = readUserText(file);
  const given = reference.map(parseReference);
  if (schemaType !== 'PROTOBUF') {
    if (PROTOBUF_LINE.test(schema))
      throw new UserError(`${file} looks like a Protobuf schema: specify --type protobuf`);
    if (protoPath.length > 0) throw new UserError('--proto-path applies only to Protobuf schemas');
    return { schemaType, schema, references: given };
  }
  const { resolveImports } = await import('./proto-imports.ts');
  return {
    schemaType,
    schema,
    references: await resolveImports(file, schema, { protoPath, given, versionOf }),
  };
}

function parseReference(text: string): SchemaReference {
  const [, name, subject, version] = /^([^=]+)=(.+):(\d+|latest)$/.exec(text) ?? [];
  if (name === undefined)
    throw new UserError(`invalid --reference "${text}": expected NAME=SUBJECT:VERSION`);
  return { name, subject: subject!, version: version === 'latest' ? -1 : Number(version) };
}
