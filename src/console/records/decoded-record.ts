/** A record whose key and value are decoded lazily, at most once each: by a chosen decoder, or else by their schemas. */
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { SchemaData, SchemaReader } from '../schemas/record-schemas.ts';
import type { Decoders } from './decoders.ts';

const AUTOMATIC: Decoders = { key: null, value: null };

export class DecodedRecord {
  readonly record: FetchedRecord;
  private readonly schemas: SchemaReader;
  readonly decoders: Decoders;
  private keyRead: SchemaData | null | undefined;
  private valueRead: SchemaData | null | undefined;

  constructor(record: FetchedRecord, schemas: SchemaReader, decoders: Decoders = AUTOMATIC) {
    this.record = record;
    this.schemas = schemas;
    this.decoders = decoders;
    this.keyRead = undefined;
    this.valueRead = undefined;
  }

  /** The decoded key, or null if no decoder is chosen and the key carries no schema id. */
  get keyData(): SchemaData | null {
    if (this.keyRead === undefined) this.keyRead = this.decode('key');
    return this.keyRead;
  }

  get valueData(): SchemaData | null {
    if (this.valueRead === undefined) this.valueRead = this.decode('value');
    return this.valueRead;
  }

  private decode(part: 'key' | 'value'): SchemaData | null {
    const bytes = this.record[part];
    if (bytes === null) return null;
    const decoder = this.decoders[part];
    if (decoder !== null) return decoder(bytes);
    return this.schemas.read(this.record, part);
  }
}
