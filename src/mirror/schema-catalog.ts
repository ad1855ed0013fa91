/** All schemas of a registry, which are listed through its API or read from its topic. */
import { isDeepStrictEqual } from 'node:util';
import { isObject } from '../base/json/is-object.ts';
import { tryParseJson } from '../base/json/try-parse.ts';
import { Admin } from '../client/admin/admin.ts';
import type { Client } from '../client/client.ts';
import { findRanges, RangeReader } from '../client/copy/topic-ranges.ts';
import { RefusedError } from '../client/kafka-error.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { EARLIEST_TIMESTAMP } from '../protocol/list-offsets-timestamps.ts';
import { InvalidRecordError } from '../schema/core/parsed-schema.ts';
import { RegisteredSchema } from '../schema/core/registered-schema.ts';
import { SCHEMAS_TOPIC_NAME } from '../schema/core/registry/registry-record.ts';
import { ALL_CONTEXTS, parseSubject } from '../schema/core/subject-name.ts';
import type { RegistryClient } from '../schema/registry-client.ts';
import { loadReferences, type SchemaVersion } from '../schema/schema-source.ts';

export class SchemaCatalog {
  private readonly versions: readonly SchemaVersion[];
  private readonly usesById: Map<number, SchemaVersion[]> = new Map();
  private readonly schemas: Map<SchemaVersion, RegisteredSchema> = new Map();

  constructor(versions: readonly SchemaVersion[]) {
    this.versions = versions;
    for (const it of versions) {
      if (!this.usesById.has(it.id)) this.usesById.set(it.id, []);
      this.usesById.get(it.id)!.push(it);
    }
  }

  get isEmpty(): boolean {
    return this.versions.length === 0;
  }

  has(id: number): boolean {
    return this.usesById.has(id);
  }

  /** Returns the ids of `subject`, in any context. */
  idsOf(subject: string): number[] {
    return [...this.usesById.keys()].filter((id) => this.useOf(id, subject) !== undefined);
  }

  /** Returns the version of `subject`, in any context, that has the id. */
  useOf(id: number, subject: string): SchemaVersion | undefined {
    return this.usesById.get(id)?.find((it) => parseSubject(it.subject).subject === subject);
  }

  /** Returns the schema with which a reader of `subject` would decode the id. */
  async find(id: number, subject: string): Promise<RegisteredSchema | null> {
    const use = this.useOf(id, subject) ?? this.usesById.get(id)?.[0];
    if (use === undefined) return null;
    if (!this.schemas.has(use))
      this.schemas.set(use, new RegisteredSchema(id, use, await loadReferences(this, use)));
    return this.schemas.get(use)!;
  }

  /** A missing reference has no text, so that its user decodes nothing. */
  async versionOf(subject: string, version: number | 'latest'): Promise<SchemaVersion> {
    const found = this.versions.find((it) => it.subject === subject && it.version === version);
    return found ?? { subject, version: 0, id: 0, schema: '' };
  }
}

export function decodes(schema: RegisteredSchema | null, payload: Buffer): boolean {
  const codec = schema?.compile();
  if (codec === undefined || codec instanceof Error) return false;
  try {
    codec.decode(payload);
    return true;
  } catch (error) {
    if (error instanceof InvalidRecordError) return false;
    throw error;
  }
}

/** Lists the versions of all contexts, including the soft-deleted ones. */
export async function listCatalog(registry: RegistryClient): Promise<SchemaCatalog> {
  // A registry without contexts lists nothing for the prefix that stands for all of them.
  const filters = ['', `&subjectPrefix=${ALL_CONTEXTS}`];
  const lists = await Promise.all(filters.map((it) => listVersions(registry, it)));
  return new SchemaCatalog(lists.flat());
}

async function listVersions(registry: RegistryClient, filter: string): Promise<SchemaVersion[]> {
  const versions: SchemaVersion[] = [];
  for (let previous: unknown = null; ; ) {
    const page = await registry.request<SchemaVersion[]>(
      'GET',
      `/schemas?deleted=true&offset=${versions.length}&limit=1000${filter}`,
    );
    // A registry that ignores `offset` returns the same page every time.
    if (page.length === 0 || isDeepStrictEqual(page, previous)) return versions;
    previous = page;
    for (const it of page) versions.push(it);
  }
}

/** Returns whether the cluster has a registry's topic that the principal may see. */
export async function hasSchemasTopic(client: Client): Promise<boolean> {
  const { topics } = await client.fetchMetadata([SCHEMAS_TOPIC_NAME]);
  return topics[0]!.errorCode === ErrorCode.NONE;
}

/** Reads the registry's topic. Returns null if the cluster has none, or the principal may not read it. */
export async function readCatalog(client: Client): Promise<SchemaCatalog | null> {
  const byKey = new Map<string, unknown>();
  try {
    if (!(await hasSchemasTopic(client))) return null;
    const topic = (await new Admin(client).topics.allWithLeaders([SCHEMAS_TOPIC_NAME]))[0]!;
    const { ranges } = await findRanges(client, topic, EARLIEST_TIMESTAMP, 0, () => {});
    for await (const { key, value } of new RangeReader(client, topic, ranges).records())
      byKey.set(String(key), tryParseJson(String(value)));
  } catch (error) {
    if (error instanceof RefusedError) return null;
    throw error;
  }
  return new SchemaCatalog([...byKey.values()].filter(isVersion));
}

function isVersion(value: unknown): value is SchemaVersion {
  return isObject(value) && ['subject', 'schema'].every((it) => typeof value[it] === 'string');
}
