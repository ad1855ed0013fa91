/** `odradek consume --schema`: decodes keys and values to JSON with the schemas that they reference. */
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import type { DataCodec } from '../../schema/core/data/codec.ts';
import type { ValueType } from '../../schema/core/data/value-type.ts';
import type { View } from '../../schema/core/data/view.ts';
import { InvalidRecordError } from '../../schema/core/parsed-schema.ts';
import {
  type Framed,
  findSchemaId,
  framedPart,
  type RecordPart,
  type SchemaId,
  schemaHeader,
} from '../../schema/core/schema-id.ts';
import { topicSubject } from '../../schema/core/subject-strategy.ts';
import { RegistryResponseError } from '../../schema/schema-source.ts';
import { Serde, type WriterSchema } from '../../schema/serde.ts';
import { printNote } from '../output.ts';
import { findRegistry, type RegistryOptions } from '../schemas/registry-client.ts';

type Writers = { readonly [part in RecordPart]: Map<SchemaId, WriterSchema> };

export class SchemaRecords {
  private readonly serde: Serde;
  private readonly view: View;
  private readonly parts: readonly RecordPart[];
  /** The schemas of the records that were loaded last, by topic. They stay here even if the serde's cache evicts them. */
  private readonly writers: Map<string, Writers> = new Map();
  /** The types of values, by codec and Protobuf message. */
  private readonly types: WeakMap<DataCodec, Map<string | null, ValueType>> = new WeakMap();
  private hasWarned = false;
  /** Whether a registry's error response fails the command, instead of leaving records undecoded. */
  needsEverySchema: boolean = false;
  /** What the command does with the records, for the note about those that stay undecoded. */
  use: 'printed' | 'filtered' = 'printed';

  /** @param parts The parts of a record that are decoded. */
  static async open(
    options: RegistryOptions,
    view: View,
    parts: readonly RecordPart[] = ['key', 'value'],
  ): Promise<SchemaRecords> {
    return new SchemaRecords(new Serde(await findRegistry(options), { warn: null }), view, parts);
  }

  private constructor(serde: Serde, view: View, parts: readonly RecordPart[]) {
    this.serde = serde;
    this.view = view;
    this.parts = parts;
  }

  /** Finds the schemas of the records that are decoded next. */
  async load(records: readonly FetchedRecord[]): Promise<void> {
    this.writers.clear();
    for (const record of records) {
      const { topic } = record;
      if (!this.writers.has(topic)) this.writers.set(topic, { key: new Map(), value: new Map() });
      const writers = this.writers.get(topic)!;
      for (const part of this.parts) {
        const id = schemaIdOf(record, part);
        if (id !== null && !writers[part].has(id))
          writers[part].set(id, await this.writerOf(id, topicSubject(topic, part)));
      }
    }
  }

  /** Returns the record with its key and value decoded to JSON. A part that cannot be decoded is left unchanged. */
  decode<Fetched extends FetchedRecord>(record: Fetched): Fetched {
    return {
      ...record,
      key: this.decodePart(record, 'key'),
      value: this.decodePart(record, 'value'),
    };
  }

  /** Returns the type of a record's value, which `decode` must have decoded. */
  valueTypeOf(record: FetchedRecord): ValueType | undefined {
    const writer = this.loaded(record, 'value', schemaIdOf(record, 'value')!);
    if (typeof writer === 'string') return undefined;
    const { codec } = writer;
    const payload = writer.type === 'PROTOBUF' ? framedPart(record, 'value')!.payload : undefined;
    const name = payload === undefined ? null : codec.messageNameOf(payload);
    const known = this.types.get(codec)?.get(name);
    if (known !== undefined) return known;
    const type = codec.valueType(payload);
    this.types.set(codec, (this.types.get(codec) ?? new Map()).set(name, type));
    return type;
  }

  decodePart(record: FetchedRecord, part: RecordPart): Buffer | null {
    const bytes = record[part];
    if (bytes === null || !this.parts.includes(part)) return bytes;
    const framed = framedPart(record, part);
    if (framed !== null) return this.read(record, part, framed) ?? bytes;
    if (part === 'value') this.warn(record, 'its value has no schema id');
    return bytes;
  }

  /** Returns whether a loaded record has a decimal, date or other logical type that Avro's JSON encoding obscures. */
  hasLogicalValue(record: FetchedRecord): boolean {
    const framed = this.parts.includes('value') ? framedPart(record, 'value') : null;
    const writer = framed && this.loaded(record, 'value', framed.schemaId);
    if (framed === null || writer === null || typeof writer === 'string') return false;
    try {
      const { codec } = writer;
      return codec.decode(framed.payload) !== codec.decode(framed.payload, { namesBranches: true });
    } catch (error) {
      if (error instanceof InvalidRecordError) return false;
      throw error;
    }
  }

  private loaded({ topic }: FetchedRecord, part: RecordPart, id: SchemaId): WriterSchema {
    return this.writers.get(topic)![part].get(id)!;
  }

  private read(
    record: FetchedRecord,
    part: RecordPart,
    { schemaId, payload }: Framed,
  ): Buffer | null {
    const writer = this.loaded(record, part, schemaId);
    try {
      if (typeof writer !== 'string') return writer.codec.decodeToUtf8(payload, this.view);
      this.warn(record, writer);
    } catch (error) {
      if (!(error instanceof InvalidRecordError)) throw error;
      this.warn(record, error.message);
    }
    return null;
  }

  private warn(record: FetchedRecord, reason: string): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    printNote(
      `offset ${record.offset} of ${topicPartitionKey(record)} and similar records are ${this.use} undecoded: ${reason}`,
    );
  }

  private async writerOf(id: SchemaId, subject: string): Promise<WriterSchema> {
    try {
      return await this.serde.writerOf(id, subject);
    } catch (error) {
      // The registry may refuse one schema and serve the others.
      if (error instanceof RegistryResponseError && !this.needsEverySchema) return error.message;
      throw error;
    }
  }
}

function schemaIdOf(record: FetchedRecord, part: RecordPart): SchemaId | null {
  const bytes = record[part];
  return bytes && findSchemaId(bytes, schemaHeader(record.headers, part));
}
