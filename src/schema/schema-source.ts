/** The operations of a schema registry that serialization needs. */
import { UserError } from '../base/user-error.ts';
import type { NamedSchema } from './core/parsed-schema.ts';
import type { StoredSchema } from './core/registered-schema.ts';
import type { SchemaId } from './core/schema-id.ts';
import { resolveSubjectName } from './core/subject-name.ts';

export type SubjectVersion = { readonly subject: string; readonly version: number };

export type SchemaVersion = StoredSchema & SubjectVersion & { readonly id: number };

/** `subject` is one that has the schema, with its context. Not every registry reports it. */
export type FoundSchema = StoredSchema & { readonly subject?: string };

/** Each method rejects with a `UserError`, which is a `RegistryResponseError` if the registry refused the request. */
export interface SchemaSource {
  /** True if the source has no contexts, so that an id means the same schema for every subject. */
  readonly hasGlobalIds?: boolean;
  /** Returns a schema. Each context has its own ids, and `subject` selects the context, as in Confluent's deserializers. */
  schemaOf(id: SchemaId, subject?: string): Promise<FoundSchema>;
  /** Returns the subjects of this name, one for each context, that have the id. It may return none if only one can. */
  subjectsInContexts?(id: number, subject: string): Promise<string[]>;
  /** Returns a version of a subject. With `includesDeleted`, it may be soft-deleted. */
  versionOf(
    subject: string,
    version: number | 'latest',
    includesDeleted?: boolean,
  ): Promise<SchemaVersion>;
  /** Returns the version under which a subject has this schema. With `includesDeleted`, it may be soft-deleted. */
  lookUp(
    subject: string,
    schema: StoredSchema,
    normalizes?: boolean,
    includesDeleted?: boolean,
  ): Promise<SchemaVersion>;
  /** Registers a schema unless the subject has it already, and returns its id. */
  register(subject: string, schema: StoredSchema, normalizes?: boolean): Promise<number>;
}

/** The `error_code`s of Confluent's API for what does not exist. */
export const NotFoundCode = { SUBJECT: 40401, VERSION: 40402, SCHEMA: 40403 } as const;

/** An error response of the registry, with the registry's own message. */
export class RegistryResponseError extends UserError {
  readonly status: number;
  /** The `error_code` of the response, such as 40401. */
  readonly code: number | undefined;

  constructor(message: string, status: number, code: number | undefined) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

export function isNotFound(error: unknown): error is RegistryResponseError {
  return error instanceof RegistryResponseError && error.status === 404;
}

export function isSubjectMissing(error: unknown): boolean {
  return error instanceof RegistryResponseError && error.code === NotFoundCode.SUBJECT;
}

/** Returns null if the registry does not have what was requested. */
export async function unlessMissing<Result>(request: Promise<Result>): Promise<Result | null> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof RegistryResponseError && error.status === 404) return null;
    throw error;
  }
}

/** Loads the schemas that a schema references, including soft-deleted ones, each after its own references. */
export async function loadReferences(
  source: Pick<SchemaSource, 'versionOf'>,
  root: FoundSchema,
): Promise<NamedSchema[]> {
  const references: NamedSchema[] = [];
  const visited = new Set<string>();
  const collect = async (schema: FoundSchema): Promise<void> => {
    for (const { name, subject, version } of schema.references ?? []) {
      if (visited.has(name)) continue;
      visited.add(name);
      const qualified = resolveSubjectName(schema.subject ?? '', subject);
      const found = await source.versionOf(qualified, version, true);
      await collect(found);
      references.push({ name, text: found.schema });
    }
  };
  await collect(root);
  return references;
}
