/** Registers the schemas of copied records in the target's registry, and gives the records the ids that they have there. */
import { isDeepStrictEqual } from 'node:util';
import type { SchemaReference, StoredSchema } from '../../schema/core/registered-schema.ts';
import {
  framedPart,
  type RecordPart,
  type RecordParts,
  type SchemaId,
  withSchemaId,
} from '../../schema/core/schema-id.ts';
import type { RegistryClient } from '../../schema/registry-client.ts';

const INT64_BYTES = 8;

export class SchemaCopier {
  /** Describes the ids that were left as they are, although the source's registry has them. */
  readonly warnings: string[] = [];
  private readonly source: RegistryClient;
  private readonly target: RegistryClient;
  /** The target's id for each `subject/id/mayBeNumber` of the source, or null if that id is no schema of the subject. */
  private readonly ids: Map<string, number | null> = new Map();
  private readonly versions: Map<string, number> = new Map();
  /** The ids that the source's registry has. Other bytes only look like an id. */
  private knownIds: Promise<ReadonlySet<number>> | null = null;

  constructor(source: RegistryClient, target: RegistryClient) {
    this.source = source;
    this.target = target;
  }

  get count(): number {
    return new Set([...this.ids.values()].filter((id) => id !== null)).size;
  }

  /** Returns the key or the value as it must be written to the target. */
  async translate(topic: string, record: RecordParts, part: RecordPart): Promise<Buffer | null> {
    const framed = framedPart(record, part);
    if (framed === null || !(await this.exists(framed.schemaId))) return record[part];
    const mayBeNumber = part === 'key' || record.value?.length === INT64_BYTES;
    const key = `${topic}-${part}/${framed.schemaId}/${mayBeNumber}`;
    if (!this.ids.has(key))
      this.ids.set(key, await this.copy(topic, part, framed.schemaId, mayBeNumber));
    const id = this.ids.get(key)!;
    // A GUID is a hash of its schema, so it is the same in every registry.
    return id === null || typeof framed.schemaId === 'string'
      ? record[part]
      : withSchemaId(id, framed.payload);
  }

  private async exists(id: SchemaId): Promise<boolean> {
    this.knownIds ??= this.listIds();
    return typeof id === 'string' || (await this.knownIds).has(id);
  }

  private async listIds(): Promise<Set<number>> {
    const ids = new Set<number>();
    let previous: unknown = null;
    for (let offset = 0; ; ) {
      const page = await this.source.request<{ id: number }[]>(
        'GET',
        `/schemas?deleted=true&offset=${offset}&limit=1000`,
      );
      // A registry that ignores `offset` returns the same page every time.
      if (page.length === 0 || isDeepStrictEqual(page, previous)) return ids;
      previous = page;
      for (const { id } of page) ids.add(id);
      offset += page.length;
    }
  }

  private async copy(
    topic: string,
    part: RecordPart,
    id: SchemaId,
    mayBeNumber: boolean,
  ): Promise<number | null> {
    const own = `${topic}-${part}`;
    const subject = typeof id === 'string' ? own : await this.subjectOf(own, id, mayBeNumber);
    if (subject !== undefined)
      return this.target.register(
        subject,
        await this.withOwnReferences(await this.source.schemaOf(id)),
      );
    this.warnings.push(
      `${part}s of ${topic} begin like schema id ${id}, which does not belong to ${own}. ` +
        'They are unchanged, so your registry may resolve that id to another schema',
    );
    return null;
  }

  /**
   * A number, such as an int64 key, can begin with the bytes of a schema id. So an id counts only if it belongs to the
   * topic's subject, or, unless the bytes may be a number, to a subject that is named after a record type.
   */
  private async subjectOf(
    own: string,
    id: number,
    mayBeNumber: boolean,
  ): Promise<string | undefined> {
    const subjects = await this.source.request<string[]>(
      'GET',
      `/schemas/ids/${id}/subjects?deleted=true`,
    );
    if (subjects.includes(own)) return own;
    return mayBeNumber ? undefined : subjects.find((it) => !/-(?:key|value)$/.test(it));
  }

  private async withOwnReferences({
    schema,
    schemaType,
    references = [],
  }: StoredSchema): Promise<StoredSchema> {
    const own: SchemaReference[] = [];
    for (const reference of references)
      own.push({ ...reference, version: await this.copyVersion(reference) });
    return { schema, schemaType, references: own };
  }

  /** Copies a schema that another refers to, and returns its version in the target. */
  private async copyVersion({ subject, version }: SchemaReference): Promise<number> {
    const key = `${subject}/${version}`;
    if (!this.versions.has(key)) {
      const schema = await this.withOwnReferences(
        await this.source.versionOf(subject, version, true),
      );
      await this.target.register(subject, schema);
      this.versions.set(key, (await this.target.lookUp(subject, schema)).version);
    }
    return this.versions.get(key)!;
  }
}
