/**
 * Decodes keys and values to JSON, with the schemas that they refer to.
 *
 * A big-endian long from 2^24 up has the form of Confluent's wire format: a zero byte, a schema id and three bytes of
 * payload. Eight bytes are therefore decoded only with more evidence than their id: see `readingOf`.
 */
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { originOf } from '../../client/copy/dead-letter-headers.ts';
import { AmbiguousIdError, type Candidate, findAmbiguity } from '../../schema/core/ambiguous-id.ts';
import type { DataCodec } from '../../schema/core/data/codec.ts';
import { NATURAL } from '../../schema/core/data/view.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import { RegisteredSchema } from '../../schema/core/registered-schema.ts';
import type { SchemaVersion } from '../../schema/core/registry/entities.ts';
import { RegistryError } from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import {
  type Framed,
  framedPart,
  type RecordPart,
  type SchemaId,
  schemaKey,
} from '../../schema/core/schema-id.ts';
import { contextPrefix, parseSubject } from '../../schema/core/subject-name.ts';
import { topicSubject } from '../../schema/core/subject-strategy.ts';
import type { Serde } from '../../schema/serde.ts';
import {
  findById,
  idsOfGuid,
  listContexts,
  subjectVersionsOfId,
} from '../../schema-registry/core/lookup.ts';
import { referencedSchemas } from '../../schema-registry/core/parsed-schemas.ts';
import { SCHEMA_TYPE_NAMES } from '../api-types.ts';
import { readOldest } from '../records/read-ranges.ts';
import type { ClusterSchemas } from './cluster-schemas.ts';

export type SchemaData = {
  /** The data as JSON, or as the text of a chosen decoder. Null if it could not be decoded. */
  readonly json: string | null;
  /** Identifies the schema, or explains why decoding failed. */
  readonly note: string;
  /** The schema's subject in a registry of this cluster, or null if it has none. */
  readonly subject: string | null;
  /** The name of the Protobuf message type. */
  readonly message?: string;
  /** The bytes as a long, if nothing in the topic rules that reading out. */
  readonly long?: string;
};

export type SchemaReader = {
  /** Decodes a key or value. Returns null if it carries no schema id. */
  read(record: FetchedRecord, part: RecordPart): SchemaData | null;
};

type OpenSchema = {
  readonly name: string;
  readonly subject: string | null;
  /** The codec, or a string that explains why there is none. */
  readonly codec: DataCodec | string;
  readonly isAmbiguous?: boolean;
  readonly isProtobuf?: boolean;
  /** All subjects that have the schema, without their contexts. Unknown for an external registry. */
  readonly subjects?: readonly string[];
};

/** What the keys or the values of a topic's oldest records contain. */
type Evidence = {
  /** Eight bytes that no schema decodes. */
  readonly hasNumbers: boolean;
  /** Data of another size that a schema decodes. */
  readonly hasSchemaData: boolean;
};

const PARTS = ['key', 'value'] as const;
const SAMPLE_RECORDS = 200;
const LONG_BYTES = 8;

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
  /** The keys of `openById` that only possible longs have had so far. The external registry is not asked for them. */
  private readonly onlyInLongs: Set<string> = new Set();
  /** Null until a record needs it. */
  private evidence: Readonly<Record<RecordPart, Evidence>> | null = null;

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
    const hasLongs = await this.open(records);
    if (!hasLongs || this.evidence !== null) return;
    const needsEvidence = (record: FetchedRecord, part: RecordPart): boolean => {
      const framed = framedPart(record, part);
      if (framed === null || !mayBeLong(record, part, framed)) return false;
      const schema = this.schemaOf(record, part, framed);
      return schema !== null && !isOfTopic(schema, record, part);
    };
    if (!records.some((record) => PARTS.some((part) => needsEvidence(record, part)))) return;
    // The oldest records are the same for every page, search and export.
    const sample = await readOldest(this.client, records[0]!.topic, SAMPLE_RECORDS);
    await this.open(sample);
    this.evidence = {
      key: this.evidenceIn(sample, 'key'),
      value: this.evidenceIn(sample, 'value'),
    };
  }

  /** Looks up the schema ids of the records. Returns whether a key or value with an id may be a long. */
  private async open(records: readonly FetchedRecord[]): Promise<boolean> {
    let hasLongs = false;
    /** `areLongs`: every key or value that seems to refer to the schema could instead be a plain 8-byte long. */
    const ids = new Map<string, { id: SchemaId; subject: string; areLongs: boolean }>();
    for (const record of records) {
      for (const part of PARTS) {
        const framed = framedPart(record, part);
        if (framed === null || framed.schemaId === NO_ID) continue;
        const [id, subject] = [framed.schemaId, topicSubject(record.topic, part)];
        const key = schemaKey(id, subject);
        const isLong = mayBeLong(record, part, framed);
        hasLongs ||= isLong;
        ids.set(key, { id, subject, areLongs: isLong && ids.get(key)?.areLongs !== false });
      }
    }
    if (ids.size === 0) return false;
    await this.catchUp();
    if (this.openById.size > KNOWN_IDS_MAX) {
      for (const [id, schema] of this.openById) {
        if (schema !== null) continue;
        this.openById.delete(id);
        this.onlyInLongs.delete(id);
      }
    }
    for (const [key, { id, subject, areLongs }] of ids) {
      if (this.openById.has(key) && (areLongs || !this.onlyInLongs.delete(key))) continue;
      if (areLongs) this.onlyInLongs.add(key);
      // A configured external registry takes precedence, because the records were probably written with it.
      const elsewhere = areLongs ? null : await this.findElsewhere(id, subject);
      const isFound =
        elsewhere !== null && (typeof elsewhere.codec !== 'string' || elsewhere.isAmbiguous);
      this.openById.set(key, isFound ? elsewhere : (this.findInCluster(id, subject) ?? elsewhere));
    }
    return hasLongs;
  }

  read(record: FetchedRecord, part: RecordPart): SchemaData | null {
    const framed = framedPart(record, part);
    if (framed === null || framed.schemaId === NO_ID) return null;
    const schema = this.schemaOf(record, part, framed);
    if (mayBeLong(record, part, framed)) {
      if (schema === null) return null;
      const reading = this.readingOf(schema, record, part);
      if (reading === 'long') return null;
      if (reading === 'both')
        return { ...decode(schema, framed), long: `${record[part]!.readBigInt64BE()}` };
    }
    if (schema !== null) return decode(schema, framed);
    const why = this.problem ?? 'not found in any schema registry of this cluster';
    return { json: null, note: `schema ${framed.schemaId}: ${why}`, subject: null };
  }

  private schemaOf({ topic }: FetchedRecord, part: RecordPart, framed: Framed): OpenSchema | null {
    return this.openById.get(schemaKey(framed.schemaId, topicSubject(topic, part))) ?? null;
  }

  /**
   * Decides whether eight bytes were written with the schema whose id they seem to have. A subject that is named after
   * its record counts only for a value, because long keys are common beside such values. Unless that subject also
   * names the topic, the value may be either.
   */
  private readingOf(
    schema: OpenSchema,
    record: FetchedRecord,
    part: RecordPart,
  ): 'schema' | 'long' | 'both' {
    if (isOfTopic(schema, record, part)) return 'schema';
    const { hasNumbers, hasSchemaData } = this.evidence![part];
    if (hasNumbers) return 'long';
    const framed = framedPart(record, part)!;
    const key = schemaKey(framed.schemaId, topicSubject(record.topic, part));
    if (hasSchemaData || !this.onlyInLongs.has(key)) return 'schema';
    const name = decode(schema, framed).message ?? recordNameOf(schema);
    if (part === 'key' || name === null) return 'long';
    if (schema.subjects?.includes(`${record.topic}-${name}`)) return 'schema';
    return schema.subjects?.includes(name) ? 'both' : 'long';
  }

  private evidenceIn(sample: readonly FetchedRecord[], part: RecordPart): Evidence {
    const isLong = (record: FetchedRecord): boolean => record[part]?.length === LONG_BYTES;
    const decodes = (record: FetchedRecord): boolean => {
      const framed = framedPart(record, part);
      const schema = framed && this.schemaOf(record, part, framed);
      return schema !== null && decode(schema, framed!).json !== null;
    };
    return {
      hasNumbers: sample.some((it) => isLong(it) && it[part]![0] === 0 && !decodes(it)),
      hasSchemaData: sample.some((it) => !isLong(it) && decodes(it)),
    };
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
    const subjects = subjectVersionsOfId(view, version.id, version.subject, true)!.map(
      (it) => parseSubject(it.subject).subject,
    );
    const found = {
      name,
      subject: version.subject,
      codec: codecOf(view, version),
      isProtobuf: version.schemaType === 'PROTOBUF',
      subjects,
    };
    if (versions.length === 1) return found;
    const candidates = versions.map((it) => candidateOf(view, it));
    const ambiguity = findAmbiguity(version.id, subject, candidates);
    if (ambiguity === null) return found;
    return ambiguity.hasDefault
      ? { ...found, name: `${name} of the default context (${ambiguity.text})` }
      : { name, subject: null, codec: ambiguity.text, subjects };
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
          isProtobuf: found.type === 'PROTOBUF',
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

function decode({ name, subject, codec, isProtobuf }: OpenSchema, { payload }: Framed): SchemaData {
  if (typeof codec === 'string') return { json: null, note: `${name}: ${codec}`, subject };
  try {
    const data = { json: codec.decode(payload, NATURAL), note: name, subject };
    if (!isProtobuf) return data;
    return { ...data, message: codec.messageNameOf(payload) ?? codec.recordName! };
  } catch (error) {
    if (!(error instanceof InvalidRecordError)) throw error;
    return { json: null, note: `${name}: ${error.message}`, subject };
  }
}

function recordNameOf({ codec }: OpenSchema): string | null {
  return typeof codec === 'string' ? null : codec.recordName;
}

/** Returns whether the schema has the subject of the record's topic, or of a dead letter's original topic. */
function isOfTopic(
  { subjects = [] }: OpenSchema,
  record: FetchedRecord,
  part: RecordPart,
): boolean {
  if (subjects.includes(topicSubject(record.topic, part))) return true;
  const origin = originOf(record.headers);
  return origin !== null && subjects.includes(topicSubject(origin.topic, part));
}

function mayBeLong(record: FetchedRecord, part: RecordPart, { payload }: Framed): boolean {
  return payload.length === LONG_PAYLOAD_BYTES && record[part]!.length === LONG_BYTES;
}
