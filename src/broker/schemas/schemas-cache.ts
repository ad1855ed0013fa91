/** This broker's in-memory copy of `_schemas`, for one topic id. */
import type { Uuid } from '../../base/uuid.ts';
import { readRecord } from '../../schema/core/registry/registry-record.ts';
import {
  newRegistryState,
  type RegistryState,
  type RegistryView,
  replay,
} from '../../schema/core/registry/registry-state.ts';
import { type RecordReader, readBatches } from '../coordinators/shards/shard-batches.ts';

export class SchemasCache implements RecordReader {
  readonly topicId: Uuid;
  private readonly state: RegistryState;
  private endOffset: number;

  constructor(topicId: Uuid, fromOffset = 0) {
    this.topicId = topicId;
    this.state = newRegistryState();
    this.endOffset = fromOffset;
  }

  get registry(): RegistryView {
    return this.state;
  }

  /** The next offset to read. */
  get nextOffset(): number {
    return this.endOffset;
  }

  /** Applies whole batches, skipping records that were already read. @throws ProtocolError */
  read(batches: Buffer): void {
    this.endOffset = readBatches(batches, this.endOffset, this);
  }

  /** Advances to `offset` when the log has no records before it. */
  skipTo(offset: number): void {
    this.endOffset = Math.max(this.endOffset, offset);
  }

  load(key: Buffer, value: Buffer | null): void {
    try {
      const record = readRecord(key.toString(), value === null ? null : value.toString(), 0);
      if (record !== null) replay(this.state, record);
    } catch {
      // Skip an invalid `_schemas` record, as the schema registry does. The registry logs it.
    }
  }

  loadMarker(): void {
    // Schema registries do not use transactions.
  }
}
