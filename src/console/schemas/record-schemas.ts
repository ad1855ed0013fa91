/** Decodes keys and values to JSON, with the schemas that they refer to. */
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { DataCodec } from '../../schema/core/data/codec.ts';
import { openDataCodec } from '../../schema/core/data/data-codec.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import { type FramedRecord, framedKey, framedValue } from '../../schema/core/schema-id.ts';
import type { SchemaVersion } from '../../schema-registry/core/entities.ts';
import { findById, idsOfGuid, listContexts } from '../../schema-registry/core/lookup.ts';
import { referencedSchemas } from '../../schema-registry/core/parsed-schemas.ts';
import { RegistryError } from '../../schema-registry/core/registry-error.ts';
import type { RegistryView } from '../../schema-registry/core/registry-state.ts';
import { contextPrefix } from '../../schema-registry/core/subject-name.ts';
import { SCHEMA_TYPE_NAMES } from '../api-types.ts';
import type { ClusterSchemas } from './cluster-schemas.ts';
import type { ExternalRegistry } from './external-registry.ts';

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
  /** Decodes a key or value. Returns null if it carries no schema id. */
  read(framed: FramedRecord | null): SchemaData | null;
};

type OpenSchema = {
  readonly name: string;
  readonly subject: string | null;
  /** The codec, or a string that explains why there is none. */
  readonly codec: DataCodec | string;
};

/** The path of schema id 0, which no schema has. Data that begins with five zero bytes is usually a plain number. */
const NO_ID = '/schemas/ids/0';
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
const KNOWN_PATHS_MAX = 10_000;

/** The schemas that decode the records of one page, search or export. */
export class RecordSchemas implements SchemaReader {
  private readonly schemas: ClusterSchemas;
  private readonly other: ExternalRegistry | null;
  private readonly client: Client;
  private readonly openByPath: Map<string, OpenSchema | null>;
  /** The schemas stored in this cluster. Null until they have been read, or if reading them failed. */
  private view: RegistryView | null;
  /** The error from reading the cluster's schemas, or null if there was none. */
  private problem: string | null;
  private hasCaughtUp: boolean;
  /** The number of schema ids that the external registry (`odradek.console.registry`) did not know. */
  private unknownIdCount: number;
  /** The error that made the external registry unavailable, or null if there was none. */
  private silence: string | null;

  constructor(schemas: ClusterSchemas, other: ExternalRegistry | null, client: Client) {
    this.schemas = schemas;
    this.other = other;
    this.client = client;
    this.openByPath = new Map();
    this.view = null;
    this.problem = null;
    this.hasCaughtUp = false;
    this.unknownIdCount = 0;
    this.silence = null;
  }

  /** Loads the schemas that these records refer to, which may have been registered recently. Call it before `read`. */
  async load(records: readonly FetchedRecord[]): Promise<void> {
    /**
     * Maps the registry API path of each referenced schema to whether every key or value that seems to refer to that
     * schema could instead be a plain 8-byte long.
     */
    const paths = new Map<string, boolean>();
    for (const record of records) {
      for (const framed of [framedKey(record), framedValue(record)]) {
        if (framed === null || framed.schemaPath === NO_ID) continue;
        const { schemaPath } = framed;
        paths.set(schemaPath, mayBeLong(framed) && paths.get(schemaPath) !== false);
      }
    }
    if (paths.size === 0) return;
    await this.catchUp();
    if (this.openByPath.size > KNOWN_PATHS_MAX) {
      for (const [path, schema] of this.openByPath)
        if (schema === null) this.openByPath.delete(path);
    }
    for (const [path, areLongs] of paths) {
      if (this.openByPath.has(path)) continue;
      // A configured external registry takes precedence, because the records were probably written with it.
      const elsewhere = areLongs ? null : await this.findElsewhere(path);
      const isFound = elsewhere !== null && typeof elsewhere.codec !== 'string';
      this.openByPath.set(path, isFound ? elsewhere : (this.findInCluster(path) ?? elsewhere));
    }
  }

  read(framed: FramedRecord | null): SchemaData | null {
    if (framed === null || framed.schemaPath === NO_ID) return null;
    const schema = this.openByPath.get(framed.schemaPath) ?? null;
    if (schema === null) {
      if (mayBeLong(framed)) return null;
      const why = this.problem ?? 'not found in any schema registry of this cluster';
      return { json: null, note: `schema ${nameOf(framed.schemaPath)}: ${why}`, subject: null };
    }
    const { name, subject, codec } = schema;
    if (typeof codec === 'string') return { json: null, note: `${name}: ${codec}`, subject };
    try {
      const json = codec.decode(framed.payload, 'readable');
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

  private findInCluster(schemaPath: string): OpenSchema | null {
    const { view } = this;
    if (view === null) return null;
    const version = findVersion(view, schemaPath);
    if (version === null) return null;
    const name = `${SCHEMA_TYPE_NAMES[version.schemaType]}, schema ${version.id}`;
    return { name, subject: version.subject, codec: codecOf(view, version) };
  }

  private async findElsewhere(schemaPath: string): Promise<OpenSchema | null> {
    if (this.other === null || this.unknownIdCount === UNKNOWN_IDS_MAX) return null;
    const name = `schema ${nameOf(schemaPath)}`;
    if (this.silence !== null) return { name, subject: null, codec: this.silence };
    try {
      const found = await this.other.find(schemaPath);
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
      this.silence = error.message;
      return { name, subject: null, codec: error.message };
    }
  }
}

/**
 * Returns the schema version for a schema id or GUID, or null. A record does not name the context of its schema id, so
 * the default context is searched first.
 */
function findVersion(view: RegistryView, schemaPath: string): SchemaVersion | null {
  const name = nameOf(schemaPath);
  const ids = schemaPath.startsWith('/schemas/guids/')
    ? idsOfGuid(view, name)
    : listContexts(view).map((context) => ({ context, id: Number(name) }));
  for (const { context, id } of ids) {
    const found = findById(view, id, contextPrefix(context));
    if (found !== null) return found;
  }
  return null;
}

/** Returns the codec for a schema version, or a string that explains why the schema cannot be used. */
export function codecOf(view: RegistryView, version: SchemaVersion): DataCodec | string {
  const { schemaType, schema } = version;
  try {
    return openDataCodec(schemaType, schema, referencedSchemas(view, version));
  } catch (error) {
    const isOfSchema = error instanceof InvalidSchemaError || error instanceof RegistryError;
    if (!isOfSchema) throw error;
    return error.message;
  }
}

function mayBeLong({ payload }: FramedRecord): boolean {
  return payload.length === LONG_PAYLOAD_BYTES;
}

/** Returns the schema id or GUID in a registry API path, such as `/schemas/ids/1`. */
function nameOf(schemaPath: string): string {
  return schemaPath.slice(schemaPath.lastIndexOf('/') + 1);
}
