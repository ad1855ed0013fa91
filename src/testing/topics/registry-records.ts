/**
 * Encodes and decodes the records of tests with the built-in schema registry, in the wire format of Confluent's
 * serializers. Subjects follow TopicNameStrategy. The module is loaded on first use, because the codecs are large.
 */
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { DataCodec } from '../../schema/core/data/codec.ts';
import { openDataCodec } from '../../schema/core/data/data-codec.ts';
import { InvalidRecordError } from '../../schema/core/parsed-schema.ts';
import { type FramedRecord, withSchemaId } from '../../schema/core/schema-id.ts';
import {
  RegistryClient,
  type RegistryClientOptions,
  RegistryResponseError,
} from '../../schema/registry-client.ts';
import { stringifyExactly } from './json-numbers.ts';
import type { NewRecord } from './record-types.ts';
import { checkIsRecord, type DecodedPart } from './records.ts';
import type { TestSchema } from './topic-types.ts';

export type RegistryAddress = Pick<RegistryClientOptions, 'url' | 'login' | 'ca'>;

type RecordPart = 'key' | 'value';

/** The Protobuf message types to write. Default: the first message of each schema. */
export type MessageNames = { readonly [part in RecordPart]?: string | undefined };

type Encoder = (data: unknown) => Buffer;

const SUBJECT_NOT_FOUND = 40401;

/** Serves one helper call. Schemas are not cached for longer, because restoring a snapshot can reassign their ids. */
export class RegistryRecords {
  private readonly registry: RegistryClient;
  private readonly codecByPath: Map<string, DataCodec> = new Map();

  constructor(address: RegistryAddress) {
    this.registry = new RegistryClient({ ...address, loginHint: 'start the broker with a user' });
  }

  async register(topic: string, part: RecordPart, given: TestSchema): Promise<void> {
    const { type: schemaType = 'AVRO', schema, references = [] } = given;
    const text = typeof schema === 'string' ? schema : stringifyExactly(schema);
    try {
      await this.registry.request('POST', `${subjectPath(topic, part)}/versions`, {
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
    messages: MessageNames,
    isRequired: boolean,
  ): Promise<NewRecord[]> {
    const encodeKey = await this.findEncoder(topic, 'key', messages.key);
    const encodeValue = await this.findEncoder(topic, 'value', messages.value);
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
    framed: FramedRecord,
  ): Promise<DecodedPart> {
    const { schemaPath, payload } = framed;
    try {
      const codec = this.codecByPath.get(schemaPath) ?? (await this.load(schemaPath)).codec;
      this.codecByPath.set(schemaPath, codec);
      const id = /\/ids\/(\d+)$/.exec(schemaPath)?.[1];
      const schemaId = id === undefined ? undefined : Number(id);
      return { json: codec.decode(payload, 'readable'), schemaId };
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
    message: string | undefined,
  ): Promise<Encoder | null> {
    const path = `${subjectPath(topic, part)}/versions/latest`;
    const latest = await this.load(path, message).catch((error: unknown) => {
      if (error instanceof RegistryResponseError && error.code === SUBJECT_NOT_FOUND) return null;
      throw error;
    });
    if (latest === null) return null;
    return (data) => {
      try {
        return withSchemaId(latest.id!, latest.codec.encode(stringifyExactly(data), 'readable'));
      } catch (error) {
        if (!(error instanceof InvalidRecordError)) throw error;
        const subject = `${topic}-${part}`;
        throw new TypeError(
          `the ${part} does not match the schema of ${subject}: ${error.message}`,
        );
      }
    };
  }

  private async load(
    path: string,
    message: string | null = null,
  ): Promise<{ readonly id: number | undefined; readonly codec: DataCodec }> {
    const { stored, references } = await this.registry.load(path);
    const { id, schemaType = 'AVRO', schema } = stored;
    return { id, codec: openDataCodec(schemaType, schema, references, message) };
  }
}

function subjectPath(topic: string, part: RecordPart): string {
  return `/subjects/${encodeURIComponent(`${topic}-${part}`)}`;
}

function isData(part: unknown): boolean {
  return part !== undefined && part !== null && !(part instanceof Uint8Array);
}
