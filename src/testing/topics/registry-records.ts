/**
 * Encodes and decodes the records of tests with the built-in schema registry, in the wire format of Confluent's
 * serializers. Subjects follow TopicNameStrategy. The module is loaded on first use, because the codecs are large.
 */

import { JsonText, stringifyExactly } from '../../base/json/exact-json.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { NATURAL, type NaturalView } from '../../schema/core/data/view.ts';
import { InvalidRecordError } from '../../schema/core/parsed-schema.ts';
import type { RegisteredSchema } from '../../schema/core/registered-schema.ts';
import type { Framed, RecordPart } from '../../schema/core/schema-id.ts';
import { topicSubject } from '../../schema/core/subject-strategy.ts';
import { RegistryClient, type RegistryClientOptions } from '../../schema/registry-client.ts';
import { isSubjectMissing, RegistryResponseError } from '../../schema/schema-source.ts';
import { Serde } from '../../schema/serde.ts';
import { CLIENT_ID } from '../client-id.ts';
import type { NewRecord } from './record-types.ts';
import { checkIsRecord, type DecodedPart } from './records.ts';
import type { TestSchema } from './topic-types.ts';

export type RegistryAddress = Pick<RegistryClientOptions, 'url' | 'login' | 'ca'> & {
  /** The topic that stores the schemas. Default: `_schemas`. */
  readonly topic?: string | undefined;
};

/** How a topic's keys or values are written and read. */
export type PartSettings = Pick<TestSchema, 'message' | 'view'>;

export type SchemaSettings = { readonly [part in RecordPart]?: PartSettings | undefined };

type Encoder = (data: unknown) => Buffer;

/** The default view. It is the natural one, except that the value of a nullable Avro field is read with its branch. */
const BRANCHES: NaturalView = { namesBranches: true, acceptsBinaryStrings: true };

/** Caches every schema, so it must not outlast a change of the registry: a restore can even reassign ids. */
export class RegistryRecords {
  private readonly serde: Serde;
  private readonly latestBySubject: Map<string, RegisteredSchema | null> = new Map();

  constructor(address: RegistryAddress) {
    this.serde = new Serde(
      new RegistryClient({
        ...address,
        loginHint: 'start the broker with a user',
        userAgent: CLIENT_ID,
      }),
    );
  }

  async register(topic: string, part: RecordPart, given: TestSchema): Promise<void> {
    const { type: schemaType = 'AVRO', schema, references = [] } = given;
    const text = typeof schema === 'string' ? schema : stringifyExactly(schema);
    try {
      await this.serde.source.register(topicSubject(topic, part), {
        schemaType,
        schema: text,
        references,
      });
    } catch (error) {
      if (!(error instanceof RegistryResponseError)) throw error;
      throw new TypeError(`topic ${topic}: cannot register ${part}Schema: ${error.message}`);
    }
  }

  /**
   * Returns the records with their keys and values encoded by the latest schemas of the topic. Bytes and null are not
   * encoded, and neither is a part that has no subject. With `isRequired`, the topic must have a subject.
   */
  async encode(
    topic: string,
    records: readonly NewRecord[],
    settings: SchemaSettings,
    isRequired: boolean,
  ): Promise<NewRecord[]> {
    const encodeKey = await this.findEncoder(topic, 'key', settings.key);
    const encodeValue = await this.findEncoder(topic, 'value', settings.value);
    if (isRequired && encodeKey === null && encodeValue === null) {
      throw new TypeError(`the schema registry has no subject ${topic}-value or ${topic}-key`);
    }
    return records.map((record) => {
      checkIsRecord(record);
      const { key, value } = record;
      return {
        ...record,
        ...(encodeKey !== null && isData(key) && { key: encodeKey(key) }),
        ...(encodeValue !== null && isData(value) && { value: encodeValue(value) }),
      };
    });
  }

  /** Decodes a key or value that has a schema id. Throws an error that names the record if that fails. */
  async decode(
    record: FetchedRecord,
    part: RecordPart,
    { schemaId, payload }: Framed,
    view: TestSchema['view'],
  ): Promise<DecodedPart> {
    try {
      const { id, codec } = await this.serde.byId(schemaId, topicSubject(record.topic, part));
      return { json: codec.decode(payload, viewOf(view)), schemaId: id ?? undefined };
    } catch (error) {
      const { topic, partition, offset } = record;
      const place = `the ${part} at offset ${offset} of ${topic}-${partition}`;
      const advice = 'set schema to false to read its bytes';
      throw new Error(`cannot decode ${place}: ${(error as Error).message}; ${advice}`);
    }
  }

  private async findEncoder(
    topic: string,
    part: RecordPart,
    { message, view }: PartSettings = {},
  ): Promise<Encoder | null> {
    const subject = topicSubject(topic, part);
    let latest = this.latestBySubject.get(subject);
    if (latest === undefined) {
      latest = await this.serde.byVersion(subject, 'latest').catch((error: unknown) => {
        if (isSubjectMissing(error)) return null;
        throw error;
      });
      this.latestBySubject.set(subject, latest);
    }
    if (latest === null) return null;
    const schema = latest.forMessage(message ?? null);
    return (data) => {
      try {
        if (data instanceof JsonText) return schema.serialize(data.text, viewOf(view));
        return schema.serializeValue(data, viewOf(view));
      } catch (error) {
        if (!(error instanceof InvalidRecordError)) throw error;
        throw new TypeError(
          `the ${part} does not match the schema of ${subject}: ${error.message}`,
        );
      }
    };
  }
}

function viewOf(name: TestSchema['view']): NaturalView {
  return name === 'natural' ? NATURAL : BRANCHES;
}

function isData(part: unknown): boolean {
  return part !== undefined && part !== null && !(part instanceof Uint8Array);
}
