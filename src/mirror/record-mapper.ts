/** Decides what a record of the source becomes in the copy. Copying and verifying share it. */
import type { FetchedRecord } from '../client/consumer/fetched-batch.ts';
import { partitionOfKey } from '../client/producer/partitioner.ts';
import type { SchemaCopier } from './schema-copier.ts';
import type { SchemaIdGuard } from './schema-id-guard.ts';

/** The fields in which a copy can differ from its original. */
export type MappedRecord = Pick<FetchedRecord, 'key' | 'value' | 'partition'>;

export type Mapping = {
  readonly schemas: SchemaCopier | null;
  readonly idGuard?: SchemaIdGuard | null;
  /** Whether a record goes to the partition of its key, instead of keeping its partition. */
  readonly repartitions: boolean;
  readonly sourcePartitionCount: number;
  readonly targetPartitionCount: number;
};

export class RecordMapper {
  /** The number of records that the copy has left in another partition than a producer chooses for their key. */
  misplacedCount = 0;
  private readonly mapping: Mapping;

  constructor(mapping: Mapping) {
    this.mapping = mapping;
  }

  /** Returns a promise only if schema ids are mapped or looked up. */
  map(record: FetchedRecord): MappedRecord | Promise<MappedRecord> {
    const { schemas, idGuard } = this.mapping;
    const isPlain =
      schemas === null &&
      (idGuard?.observe(record, 'key') ?? idGuard?.observe(record, 'value') ?? null) === null;
    return isPlain ? this.place(record, record.key, record.value) : this.translate(record);
  }

  private async translate(record: FetchedRecord): Promise<MappedRecord> {
    const { schemas, idGuard } = this.mapping;
    const parts = { key: record.key, value: record.value };
    for (const part of ['key', 'value'] as const) {
      if (schemas !== null) parts[part] = await schemas.translate(record.topic, record, part);
      const pending = parts[part] === record[part] ? idGuard?.check(record, part) : undefined;
      if (pending !== undefined) await pending;
    }
    return this.place(record, parts.key, parts.value);
  }

  private place(original: FetchedRecord, key: Buffer | null, value: Buffer | null): MappedRecord {
    const { repartitions, sourcePartitionCount, targetPartitionCount } = this.mapping;
    const { partition } = original;
    if (key === null) return { key, value, partition };
    if (repartitions) return { key, value, partition: partitionOfKey(key, targetPartitionCount) };
    const isUnchanged =
      sourcePartitionCount === targetPartitionCount &&
      (key === original.key || key.equals(original.key!));
    if (!isUnchanged && partitionOfKey(key, targetPartitionCount) !== partition)
      this.misplacedCount++;
    return { key, value, partition };
  }
}
