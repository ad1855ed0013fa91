/** Registers the schemas of copied records in the target's registry, and gives the records the ids that they have there. */
import {
  type Framed,
  framedPart,
  type RecordPart,
  type RecordParts,
  type SchemaId,
  withSchemaId,
} from '../schema/core/schema-id.ts';
import { contextPrefix, DEFAULT_CONTEXT, parseSubject } from '../schema/core/subject-name.ts';
import type { RegistryClient } from '../schema/registry-client.ts';
import { type SubjectVersion, unlessMissing } from '../schema/schema-source.ts';
import { Serde } from '../schema/serde.ts';
import { decodes, listCatalog, type SchemaCatalog } from './schema-catalog.ts';
import { SubjectCopier } from './subject-copier.ts';

const INT64_BYTES = 8;
/** Matches the part of a dead letter or retry topic's name that its original topic lacks. */
const DEAD_LETTER_SUFFIX = /[._-](?:dlt|dlq|retry)\b.*/i;

export class SchemaCopier {
  readonly warnings: string[] = [];
  private readonly source: RegistryClient;
  private readonly target: RegistryClient;
  /** The target's id for each `subject/id/mayBeNumber` of the source, or null if that id is no schema of the subject. */
  private readonly ids: Map<string, number | null> = new Map();
  private readonly subjects: SubjectCopier;
  /** The source's schemas. Bytes with another id only look like a record with a schema. */
  private catalog: SchemaCatalog | null = null;

  /** @param isReadOnly Whether a schema that the target lacks is an error, instead of being registered. */
  constructor(source: RegistryClient, target: RegistryClient, isReadOnly: boolean = false) {
    this.source = source;
    this.target = target;
    this.subjects = new SubjectCopier(source, target, isReadOnly, (message) =>
      this.warnings.push(message),
    );
  }

  /** Completes the subjects that the copy has created, and returns the number of schemas that the target has gained. */
  async finish(): Promise<number> {
    await this.subjects.finish();
    return this.subjects.count;
  }

  /** Returns the key or the value as it must be written to the target. */
  async translate(topic: string, record: RecordParts, part: RecordPart): Promise<Buffer | null> {
    const framed = framedPart(record, part);
    if (framed === null) return record[part];
    this.catalog ??= await listCatalog(this.source);
    if (typeof framed.schemaId === 'number' && !this.catalog.has(framed.schemaId))
      return record[part];
    const mayBeNumber =
      record[part]!.length === INT64_BYTES ||
      (part === 'key' && !(await this.isSchemaKey(topic, framed)));
    const key = `${topic}-${part}/${framed.schemaId}/${mayBeNumber}`;
    if (!this.ids.has(key))
      this.ids.set(key, await this.copy(topic, part, framed.schemaId, mayBeNumber));
    const id = this.ids.get(key)!;
    // A GUID is a hash of its schema, so it stays as it is.
    return id === null || typeof framed.schemaId === 'string'
      ? record[part]
      : withSchemaId(id, framed.payload);
  }

  /** A key can consist of several numbers, so its size says too little. */
  private async isSchemaKey(topic: string, { schemaId, payload }: Framed): Promise<boolean> {
    const own = `${topic}-key`;
    if (typeof schemaId === 'string' || this.ids.get(`${own}/${schemaId}/false`)) return true;
    return decodes(await this.catalog!.find(schemaId, own), payload);
  }

  private async copy(
    topic: string,
    part: RecordPart,
    id: SchemaId,
    mayBeNumber: boolean,
  ): Promise<number | null> {
    const own = `${topic}-${part}`;
    if (typeof id === 'string') return this.copyByGuid(own, id);
    await new Serde(this.source, { warn: null }).checkAmbiguity(id, own);
    const uses = (await unlessMissing(this.source.usesOf(id, own, true))) ?? [];
    // A number, such as an int64 key, can begin with the bytes of a schema id. So for such bytes an id counts only if it
    // belongs to the subject of their topic, or of the topic whose dead letters they are.
    const use =
      findUse(uses, own) ??
      findUse(uses, `${topic.replace(DEAD_LETTER_SUFFIX, '')}-${part}`) ??
      (mayBeNumber ? undefined : uses.at(-1));
    if (use !== undefined) return (await this.subjects.copy(use)).id;
    this.warnings.push(
      `${part}s of ${topic} begin like schema id ${id}, which does not belong to ${own}, so they are unchanged`,
    );
    return null;
  }

  private async copyByGuid(own: string, guid: string): Promise<null> {
    const [found] = await this.source.request<{ id: number; context?: string }[]>(
      'GET',
      `/schemas/guids/${guid}/ids`,
    );
    const subject = contextPrefix(found!.context ?? DEFAULT_CONTEXT) + own;
    const uses = await this.source.usesOf(found!.id, subject, true);
    await this.subjects.copy(findUse(uses, own) ?? uses[0]!);
    if ((await unlessMissing(this.target.schemaOf(guid))) === null)
      this.warnings.push(
        `your registry cannot resolve the GUID ${guid} in the headers for ${own}, because its copy of that schema has ` +
          'references with other version numbers, or other metadata',
      );
    return null;
  }
}

/** Returns the version of a topic's own subject, which may be in any context. */
function findUse(uses: readonly SubjectVersion[], own: string): SubjectVersion | undefined {
  return uses.findLast(({ subject }) => parseSubject(subject).subject === own);
}
