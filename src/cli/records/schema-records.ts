/** `odradek consume --schema`: decodes keys and values to JSON with the schemas that they reference. */
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import type { DataCodec, JsonForm } from '../../schema/core/data/codec.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import { type FramedRecord, framedKey, framedValue } from '../../schema/core/schema-id.ts';
import { RegistryResponseError } from '../../schema/registry-client.ts';
import { printNote } from '../output.ts';
import type { RegistryOptions } from '../schemas/registry-client.ts';
import { openSchema } from '../schemas/registry-schemas.ts';

export class SchemaRecords {
  private readonly options: RegistryOptions;
  private readonly form: JsonForm;
  /**
   * The codec for each schema, keyed by the schema's path in the registry API, such as `/schemas/ids/1`. A string in
   * place of a codec explains why the schema cannot be used.
   */
  private readonly codecs: Map<string, DataCodec | string> = new Map();
  private hasWarned = false;

  constructor(options: RegistryOptions, form: JsonForm) {
    this.options = options;
    this.form = form;
  }

  /** Fetches the schemas of these records that are not cached yet. */
  async load(records: readonly FetchedRecord[]): Promise<void> {
    for (const record of records) {
      for (const framed of [framedKey(record), framedValue(record)]) {
        if (framed === null || this.codecs.has(framed.schemaPath)) continue;
        this.codecs.set(framed.schemaPath, await this.loadCodec(framed.schemaPath));
      }
    }
  }

  /** Returns the record with its key and value decoded to JSON. A part that cannot be decoded is left unchanged. */
  decode<Fetched extends FetchedRecord>(record: Fetched): Fetched {
    const key = this.read(record, framedKey(record)) ?? record.key;
    const framed = framedValue(record);
    if (framed === null && record.value !== null) this.warn(record, 'its value has no schema id');
    return { ...record, key, value: this.read(record, framed) ?? record.value };
  }

  private read(record: FetchedRecord, framed: FramedRecord | null): Buffer | null {
    if (framed === null) return null;
    const codec = this.codecs.get(framed.schemaPath) ?? 'its schema is not known';
    try {
      if (typeof codec !== 'string') return Buffer.from(codec.decode(framed.payload, this.form));
      this.warn(record, codec);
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
      `offset ${record.offset} of ${topicPartitionKey(record)} and similar records are printed undecoded: ${reason}`,
    );
  }

  private async loadCodec(path: string): Promise<DataCodec | string> {
    try {
      return (await openSchema(this.options, path)).codec;
    } catch (error) {
      const isOfSchema =
        error instanceof RegistryResponseError || error instanceof InvalidSchemaError;
      if (isOfSchema) return error.message;
      throw error;
    }
  }
}
