/** `odradek schemas`: manages the schemas of Odradek's registry or any other registry with Confluent's API. */
import { UserError } from '../../base/user-error.ts';
import { readUserText } from '../../platform/files/user-file.ts';
import { isSubjectMissing } from '../../schema/schema-source.ts';
import { type OutputOptions, printJson, printLine, printNote, printTable } from '../output.ts';
import { type RegistryOptions as Registry, registryOf } from './registry-client.ts';

export type RegistryOptions = OutputOptions & Registry;

export type SchemaOptions = RegistryOptions & {
  readonly type?: 'avro' | 'json' | 'protobuf' | undefined;
  readonly reference: readonly string[];
  readonly normalize?: boolean | undefined;
};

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
const TYPES_BY_ENDING: { readonly [ending: string]: string } = {
  avsc: 'AVRO',
  avro: 'AVRO',
  json: 'JSON',
  proto: 'PROTOBUF',
};

export async function listSchemas(
  prefix: string | undefined,
  options: RegistryOptions & { readonly deleted?: boolean },
): Promise<void> {
  const found: Schema[] = [];
  const wanted = { subjectPrefix: prefix ?? ':*:', latestOnly: 'true' };
  for (let isLast = false; !isLast; ) {
    const query = new URLSearchParams({ ...wanted, offset: String(found.length) });
    if (options.deleted === true) query.set('deleted', 'true');
    const page = (await registryOf(options).request('GET', `/schemas?${query}`)) as Schema[];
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
  if ((subject === undefined) === (options.id === undefined)) {
    throw new UserError('specify either a subject or --id');
  }
  const path =
    subject === undefined
      ? `/schemas/ids/${options.id}`
      : `/subjects/${encodeURIComponent(subject)}/versions/${encodeURIComponent(version ?? 'latest')}`;
  const found = (await registryOf(options).request('GET', path)) as Schema;
  if (options.json === true) printJson(found);
  else printLine(found.schema);
}

export async function registerSchema(
  subject: string,
  file: string,
  options: SchemaOptions,
): Promise<void> {
  const query = options.normalize === true ? '?normalize=true' : '';
  const path = `/subjects/${encodeURIComponent(subject)}/versions${query}`;
  const { id } = (await registryOf(options).request('POST', path, bodyOf(file, options))) as Schema;
  const of = `/schemas/ids/${id}/versions?${new URLSearchParams({ subject })}`;
  const versions = (await registryOf(options).request('GET', of)) as Schema[];
  const version = versions.find((it) => it.subject === subject)?.version ?? null;
  if (options.json === true) printJson({ subject, version, id });
  else printLine(`${subject} version ${version}, id ${id}`);
}

export async function checkSchema(
  subject: string,
  file: string,
  options: SchemaOptions,
): Promise<void> {
  const query = new URLSearchParams({ verbose: 'true' });
  if (options.normalize === true) query.set('normalize', 'true');
  const path = `/compatibility/subjects/${encodeURIComponent(subject)}/versions?${query}`;
  const { is_compatible: isCompatible, messages = [] } = (await registryOf(options).request(
    'POST',
    path,
    bodyOf(file, options),
  )) as { readonly is_compatible: boolean; readonly messages?: readonly string[] };
  if (options.json === true) printJson({ subject, isCompatible, messages });
  else for (const line of isCompatible ? ['compatible'] : messages) printLine(line);
  if (!isCompatible) process.exitCode = 1;
  else if (await lacksSubject(subject, options))
    printNote(`odradek: warning: subject ${subject} does not exist, so any schema is compatible`);
}

/** Returns true only for "subject not found". The registry may authorize the check, but deny listing the versions. */
function lacksSubject(subject: string, options: RegistryOptions): Promise<boolean> {
  const path = `/subjects/${encodeURIComponent(subject)}/versions`;
  return registryOf(options)
    .request('GET', path)
    .then(() => false, isSubjectMissing);
}

export async function deleteSchema(
  subject: string,
  version: string | undefined,
  options: RegistryOptions & { readonly permanent?: boolean },
): Promise<void> {
  const query = options.permanent === true ? '?permanent=true' : '';
  const ofVersion = version === undefined ? '' : `/versions/${encodeURIComponent(version)}`;
  const path = `/subjects/${encodeURIComponent(subject)}${ofVersion}${query}`;
  const deleted = [await registryOf(options).request('DELETE', path)].flat() as number[];
  if (options.json === true) printJson({ subject, versions: deleted });
  else printLine(`deleted ${subject}, version ${deleted.join(', ')}`);
}

function bodyOf(file: string, { type, reference }: SchemaOptions): object {
  const schemaType = type?.toUpperCase() ?? TYPES_BY_ENDING[file.split('.').at(-1)!.toLowerCase()];
  if (schemaType === undefined)
    throw new UserError(`${file}: unknown schema type: specify --type avro, json or protobuf`);
  const schema = readUserText(file);
  return { schemaType, schema, references: reference.map(parseReference) };
}

function parseReference(text: string): object {
  const [, name, subject, version] = /^([^=]+)=(.+):(\d+|latest)$/.exec(text) ?? [];
  if (name === undefined)
    throw new UserError(`invalid --reference "${text}": expected NAME=SUBJECT:VERSION`);
  return { name, subject, version: version === 'latest' ? -1 : Number(version) };
}
