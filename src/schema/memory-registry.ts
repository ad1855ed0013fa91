/**
 * A schema registry in memory, for tests that run no server. Like Confluent's `MockSchemaRegistryClient`, it checks no
 * compatibility. It tells schemas apart by their text.
 */
import type { StoredSchema } from './core/registered-schema.ts';
import type { SchemaId } from './core/schema-id.ts';
import {
  NotFoundCode,
  RegistryResponseError,
  type SchemaSource,
  type SchemaVersion,
} from './schema-source.ts';

export class MemoryRegistry implements SchemaSource {
  readonly hasGlobalIds: boolean = true;
  /** The schemas in the order of their ids, which start at 1. */
  private readonly schemas: StoredSchema[] = [];
  private readonly idByKey: Map<string, number> = new Map();
  /** The schema ids of each subject, in the order of its versions. */
  private readonly idsBySubject: Map<string, number[]> = new Map();

  async schemaOf(id: SchemaId): Promise<StoredSchema> {
    const schema = typeof id === 'number' ? this.schemas[id - 1] : undefined;
    if (schema === undefined) throw notFound(`Schema ${id}`, NotFoundCode.SCHEMA);
    return schema;
  }

  async versionOf(subject: string, wanted: number | 'latest'): Promise<SchemaVersion> {
    const ids = this.idsOf(subject);
    const version = wanted === 'latest' ? ids.length : wanted;
    const id = ids[version - 1];
    if (id === undefined) throw notFound(`Version ${version}`, NotFoundCode.VERSION);
    return { ...this.schemas[id - 1]!, subject, version, id };
  }

  async lookUp(subject: string, schema: StoredSchema): Promise<SchemaVersion> {
    const at = this.idsOf(subject).indexOf(this.idByKey.get(keyOf(schema)) ?? 0);
    if (at < 0) throw notFound('Schema', NotFoundCode.SCHEMA);
    return this.versionOf(subject, at + 1);
  }

  async register(subject: string, schema: StoredSchema): Promise<number> {
    const key = keyOf(schema);
    const id = this.idByKey.get(key) ?? this.schemas.push(schema);
    this.idByKey.set(key, id);
    const ids = this.idsBySubject.get(subject) ?? [];
    if (!ids.includes(id)) ids.push(id);
    this.idsBySubject.set(subject, ids);
    return id;
  }

  private idsOf(subject: string): readonly number[] {
    const ids = this.idsBySubject.get(subject);
    if (ids === undefined) throw notFound(`Subject '${subject}'`, NotFoundCode.SUBJECT);
    return ids;
  }
}

function keyOf({ schemaType = 'AVRO', schema, references = [] }: StoredSchema): string {
  return JSON.stringify([schemaType, schema, references]);
}

function notFound(what: string, code: number): RegistryResponseError {
  return new RegistryResponseError(`${what} not found in the mock registry`, 404, code);
}
