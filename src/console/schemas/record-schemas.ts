/** Decodes keys and values to JSON, with the schemas that they refer to. */
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { AmbiguousIdError, type Candidate, findAmbiguity } from '../../schema/core/ambiguous-id.ts';
import type { DataCodec } from '../../schema/core/data/codec.ts';
import { NATURAL } from '../../schema/core/data/view.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import { RegisteredSchema } from '../../schema/core/registered-schema.ts';
import type { SchemaVersion } from '../../schema/core/registry/entities.ts';
import { RegistryError } from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { type Framed, framedPart, type SchemaId, schemaKey } from '../../schema/core/schema-id.ts';
import { contextPrefix } from '../../schema/core/subject-name.ts';
import { topicSubject } from '../../schema/core/subject-strategy.ts';
import type { Serde } from '../../schema/serde.ts';
import { findById, idsOfGuid, listContexts } from '../../schema-registry/core/lookup.ts';
import { referencedSchemas } from '../../schema-registry/core/parsed-schemas.ts';
import { SCHEMA_TYPE_NAMES } from '../api-types.ts';
import type { ClusterSchemas } from './cluster-schemas.ts';

export type SchemaData = {
  /** The data as JSON, or as the text of a chosen decoder. Null if it could not be decoded. */
  readonly json: string | null;
  /** Identifies the schema, or explains why decoding failed. */
  readonly note: string;
  /** The schema's subject in a registry of this cluster, or null if it has none. */
  readonly subject: string | null;
  /** The name of the Protobuf message type, if it is not the first in the schema. */
  readonly message?: string;
};

export type SchemaReader = {
  /** Decodes a key or value. Returns null if it carries no schema id. `subject` selects the context of that id. */
  read(framed: Framed | null, subject: string): SchemaData | null;
};

type OpenSchema = {
  readonly name: string;
  readonly subject: string | null;
  /** The codec, or a string that explains why there is none. */
  readonly codec: DataCodec | string;
  readonly isAmbiguous?: boolean;
};

/** No schema has the id 0. Data that begins with five zero bytes is usually a plain number. */
const NO_ID = 0;
/**
 * The payload size that an 8-byte long, such as a timestamp, appears to have if its first five bytes are mistaken for
 * Confluent's magic byte and schema id.
 */
const LONG_PAYLOAD_BYTES = 3;
/**
 * The maximum number of failed lookups in an external registry per page of records. It is needed because arbitrary
 * binary data can look like any number of different schema ids.
 */
const UNKNOWN_IDS_MAX = 20;

/** The number of schema ids after which a search forgets the unknown ones, for the same reason. */
const KNOWN_IDS_MAX = 10_000;

/** The schemas that decode the records of one page, search or export. */
export class RecordSchemas implements SchemaReader {
  private readonly schemas: ClusterSchemas;
  private readonly other: Serde | null;
  private readonly client: Client;
  /** The schemas by `schemaKey`. */
  private readonly openById: Map<string, OpenSchema | null>;
  /** The schemas stored in this cluster. Null until they have been read, or if reading them failed. */
  private view: RegistryView | null;
  /** The error from reading the cluster's schemas, or null if there was none. */
  private problem: string | null;
  private hasCaughtUp: boolean;
  /** The number of schema ids that the external registry (`odradek.console.registry`) did not know. */
  private unknownIdCount: number;
  /** The error that made the external registry unavailable, or null if there was none. */
  private silence: string | null;

  constructor(schemas: ClusterSchemas, other: Serde | null, client: Client) {
    this.schemas = schemas;
    this.other = other;
    this.client = client;
    this.openById = new Map();
    this.view = null;
    this.problem = null;
    this.hasCaughtUp = false;
    this.unknownIdCount = 0;
    this.silence = null;
  }

  /** Loads the schemas that these records refer to, which may have been registered recently. Call it before `read`. */
  async load(records: readonly FetchedRecord[]): Promise<void> {
    /** `areLongs`: every key or value that seems to refer to the schema could instead be a plain 8-byte long. */
    const ids = new Map<string, { id: SchemaId; subject: string; areLongs: boolean }>();
    for (const record of records) {
      for (const part of ['key', 'value'] as const) {
        const framed = framedPart(record, part);
        if (framed === null || framed.schemaId === NO_ID) continue;
        const [id, subject] = [framed.schemaId, topicSubject(record.topic, part)];
        const key = schemaKey(id, subject);
        ids.set(key, {
          id,
          subject,
          areLongs: mayBeLong(framed) && ids.get(key)?.areLongs !== false,
        });
      }
    }
    if (ids.size === 0) return;
    await this.catchUp();
    if (this.openById.size > KNOWN_IDS_MAX) {
      for (const [id, schema] of this.openById) if (schema === null) this.openById.delete(id);
    }
    for (const [key, { id, subject, areLongs }] of ids) {
      if (this.openById.has(key)) continue;
      // A configured external registry takes precedence, because the records were probably written with it.
      const elsewhere = areLongs ? null : await this.findElsewhere(id, subject);
      const isFound =
        elsewhere !== null && (typeof elsewhere.codec !== 'string' || elsewhere.isAmbiguous);
      this.openById.set(key, isFound ? elsewhere : (this.findInCluster(id, subject) ?? elsewhere));
    }
  }

  read(framed: Framed | null, ownSubject: string): SchemaData | null {
    if (framed === null || framed.schemaId === NO_ID) return null;
    const schema = this.openById.get(schemaKey(framed.schemaId, ownSubject)) ?? null;
    if (schema === null) {
      if (mayBeLong(framed)) return null;
      const why = this.problem ?? 'not found in any schema registry of this cluster';
      return { json: null, note: `schema ${framed.schemaId}: ${why}`, subject: null };
    }
    const { name, subject, codec } = schema;
    if (typeof codec === 'string') return { json: null, note: `${name}: ${codec}`, subject };
    try {
      const json = codec.decode(framed.payload, NATURAL);
      const message = codec.messageNameOf(framed.payload);
      return { json, note: name, subject, ...(message !== null && { message }) };
    } catch (error) {
      if (!(error instanceof InvalidRecordError)) throw error;
      return { json: null, note: `${name}: ${error.message}`, subject };
    }
  }

  private async catchUp(): Promise<void> {
    if (this.hasCaughtUp) return;
    this.hasCaughtUp = true;
    try {
      this.view = await this.schemas.read(this.client);
    } catch (error) {
      // Keep the error instead of failing the request: the records can still be shown without their schemas.
      if (!(error instanceof UserError)) throw error;
      this.problem = error.message;
    }
  }

  private findInCluster(schemaId: SchemaId, subject: string): OpenSchema | null {
    const { view } = this;
    if (view === null) return null;
    const versions = findVersions(view, schemaId, subject);
    const [version] = versions;
    if (version === undefined) return null;
    const name = `${SCHEMA_TYPE_NAMES[version.schemaType]}, schema ${version.id}`;
    const found = { name, subject: version.subject, codec: codecOf(view, version) };
    if (versions.length === 1) return found;
    const candidates = versions.map((it) => candidateOf(view, it));
    const ambiguity = findAmbiguity(version.id, subject, candidates);
    if (ambiguity === null) return found;
    return ambiguity.hasDefault
      ? { ...found, name: `${name} of the default context (${ambiguity.text})` }
      : { name, subject: null, codec: ambiguity.text };
  }

  private async findElsewhere(schemaId: SchemaId, subject: string): Promise<OpenSchema | null> {
    if (this.other === null || this.unknownIdCount === UNKNOWN_IDS_MAX) return null;
    const name = `schema ${schemaId}`;
    if (this.silence !== null) return { name, subject: null, codec: this.silence };
    try {
      const found = await this.other.writerOf(schemaId, subject);
      if (typeof found !== 'string') {
        return {
          name: `${SCHEMA_TYPE_NAMES[found.type]}, ${name}`,
          subject: null,
          codec: found.codec,
        };
      }
      this.unknownIdCount++;
      return { name, subject: null, codec: found };
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      if (error instanceof AmbiguousIdError)
        return { name, subject: null, codec: error.message, isAmbiguous: true };
      this.silence = error.message;
      return { name, subject: null, codec: error.message };
    }
  }
}

/**
 * Returns the schema versions that a schema id or GUID may mean. A record does not name the context of its schema id, so
 * the contexts that have the topic's subject are searched first, then the default context, and then the others.
 */
function findVersions(view: RegistryView, schemaId: SchemaId, subject: string): SchemaVersion[] {
  if (typeof schemaId === 'string') {
    return idsOfGuid(view, schemaId)
      .flatMap(({ context, id }) => findById(view, id, contextPrefix(context)) ?? [])
      .slice(0, 1);
  }
  const prefixes = listContexts(view).map(contextPrefix);
  const own = prefixes.flatMap((prefix) => {
    const found = findById(view, schemaId, prefix + subject);
    return found?.subject === prefix + subject ? found : [];
  });
  if (own.length > 0) return own;
  const inDefault = findById(view, schemaId, null);
  return inDefault ? [inDefault] : prefixes.flatMap((it) => findById(view, schemaId, it) ?? []);
}

function candidateOf(view: RegistryView, version: SchemaVersion): Candidate {
  const codec = codecOf(view, version);
  const references = typeof codec === 'string' ? codec : referencedSchemas(view, version);
  return { subject: version.subject, schema: version.schema, references };
}

/** @throws RegistryError If a referenced schema is missing. */
export function schemaOfVersion(view: RegistryView, version: SchemaVersion): RegisteredSchema {
  return new RegisteredSchema(version.id, version, referencedSchemas(view, version));
}

/** Returns the codec for a schema version, or a string that explains why the schema cannot be used. */
export function codecOf(view: RegistryView, version: SchemaVersion): DataCodec | string {
  try {
    return schemaOfVersion(view, version).codec;
  } catch (error) {
    const isOfSchema = error instanceof InvalidSchemaError || error instanceof RegistryError;
    if (!isOfSchema) throw error;
    return error.message;
  }
}

function mayBeLong({ payload }: Framed): boolean {
  return payload.length === LONG_PAYLOAD_BYTES;
}
