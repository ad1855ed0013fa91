/** Builds the record batches of one sequence on one broker, and tracks its producers' sequence numbers. */
import type { CompressionType } from '../../../../src/protocol/compression/compression.ts';
import {
  RecordBatchBuilder,
  type RecordBatchOptions,
} from '../../../../src/protocol/records/record-batch-builder.ts';
import type { BatchSpec, RecordSpec } from '../step.ts';
import type { Actors } from './actors.ts';
import type { Names } from './names.ts';

const TWO_DAYS_MS = 48 * 3_600_000;

type Progress = { readonly nextSequence: number; readonly lastBatch: Buffer };

export class Batches {
  private readonly names: Names;
  private readonly actors: Actors;
  /** By partition, producer id and epoch. */
  private readonly progress = new Map<string, Progress>();
  /** The latest batch that was built for each partition, until its response arrives. */
  private readonly inFlight = new Map<string, [key: string, Progress]>();

  constructor(names: Names, actors: Actors) {
    this.names = names;
    this.actors = actors;
  }

  /** `partition` has the form `~a:0`. */
  build(spec: BatchSpec, partition: string): Buffer {
    this.inFlight.delete(partition);
    const compressionType = (spec.codec ?? 0) as CompressionType;
    const actor = spec.actor === undefined ? null : this.actors.get(spec.actor);
    if (actor === null || actor.id === -1) return this.encode(spec.records, { compressionType });
    const producer = {
      producerId: Number(actor.id),
      producerEpoch: actor.epoch + (spec.epoch ?? 0),
    };
    const key = `${partition} ${producer.producerId} ${producer.producerEpoch}`;
    const { nextSequence = 0, lastBatch } = this.progress.get(key) ?? {};
    if (spec.sequence === 'repeat' && lastBatch !== undefined) return lastBatch;
    const first = { next: nextSequence, repeat: nextSequence, gap: nextSequence + 5, zero: 0 };
    const baseSequence = first[spec.sequence ?? 'next'];
    const isTransactional = spec.transactional ?? false;
    const batch = this.encode(spec.records, {
      compressionType,
      ...producer,
      baseSequence,
      isTransactional,
    });
    this.inFlight.set(partition, [
      key,
      { nextSequence: baseSequence + spec.records.length, lastBatch: batch },
    ]);
    return batch;
  }

  acknowledge(partition: string): void {
    const sent = this.inFlight.get(partition);
    if (sent !== undefined) this.progress.set(...sent);
  }

  private encode(records: readonly RecordSpec[], options: RecordBatchOptions): Buffer {
    const builder = new RecordBatchBuilder(options);
    const { baseTimeMs } = this.names;
    const unusualTimes = { none: -1, zero: 0, future: baseTimeMs + TWO_DAYS_MS };
    for (const { key = 'k', size = 3, time = 0 } of records) {
      const timestamp = typeof time === 'number' ? baseTimeMs + time : unusualTimes[time];
      builder.append(
        timestamp,
        key === null ? null : Buffer.from(key),
        size === null ? null : Buffer.alloc(size, 'v'),
      );
    }
    return builder.build();
  }
}
