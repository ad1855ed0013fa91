/**
 * The two delivery guarantees of a source task. Both store an offset only when every record up to it is acknowledged.
 * At least once, offsets are stored periodically after a flush. Exactly once (KIP-618), records and offsets are written
 * in one transaction.
 */
import { messageOf } from '../../../base/error-message.ts';
import type { Producer } from '../../../client/producer/producer.ts';
import { wallMs } from '../../../platform/real-time.ts';
import { SerialQueue } from '../../../platform/serial-queue.ts';
import type { SourcePlugin } from '../../data/plugin.ts';
import { partitionId } from '../../data/positions.ts';
import type { Flat, Position, SourceRecord } from '../../data/record.ts';
import type { OffsetEntry } from '../offsets/offset-store.ts';
import type { SourceOffsets } from '../offsets/source-offsets.ts';
import type { WorkerSettings } from '../settings/worker-settings.ts';
import { RecordWriter } from './record-writer.ts';
import { isRetriable, type TaskControl } from './task-control.ts';
import type { TaskDependencies } from './task-dependencies.ts';

/** Appends the records of one poll, and calls `onWritten` with the positions that may be stored. */
export type WriteBatch = (onWritten: (written: PendingPositions) => void) => Promise<void>;

export type SourceDelivery = {
  readonly writer: RecordWriter;
  /** How often `commit` is due, or null if it is due after every poll. */
  readonly commitIntervalMs: number | null;
  /** Resolves when the stored offsets are final and can be read. */
  prepare(): Promise<void>;
  write(writeBatch: WriteBatch): Promise<void>;
  /** Stores the offsets of the records written so far, and returns them. Returns null if they are not stored. */
  commit(): Promise<readonly Position[] | null>;
};

/** Java's default `transaction.timeout.ms`, which is added to the time for which a transaction stays open by design. */
const TRANSACTION_TIMEOUT_MS = 60_000;
/** The brokers' default `transaction.max.timeout.ms`. */
const TRANSACTION_TIMEOUT_MAX_MS = 900_000;

export class AtLeastOnceDelivery implements SourceDelivery {
  readonly writer: RecordWriter;
  readonly commitIntervalMs: number;
  private readonly control: TaskControl;
  private readonly offsets: SourceOffsets;
  private readonly pending: PendingPositions = new PendingPositions();

  constructor(parts: TaskDependencies<SourcePlugin>, offsets: SourceOffsets) {
    this.writer = new RecordWriter(parts.control, parts.clients, producerClientId(parts));
    this.commitIntervalMs = parts.worker.offsetFlushIntervalMs;
    this.control = parts.control;
    this.offsets = offsets;
  }

  prepare(): Promise<void> {
    return this.control.retry('reading offsets', () => this.offsets.refresh());
  }

  write(writeBatch: WriteBatch): Promise<void> {
    return writeBatch((written) => this.pending.addAll(written));
  }

  async commit(): Promise<readonly Position[] | null> {
    const positions = this.pending.take();
    await this.writer.flush();
    if (this.control.isFinished) return null;
    if (positions.length === 0) return [];
    try {
      await this.offsets.write(positions);
      return positions;
    } catch (error) {
      if (!isRetriable(error)) throw error;
      this.control.log.warn(
        `storing offsets failed, and is retried at the next commit: ${messageOf(error)}`,
      );
      this.pending.restore(positions);
      return null;
    }
  }
}

export class ExactlyOnceDelivery implements SourceDelivery {
  readonly writer: RecordWriter;
  readonly commitIntervalMs: number | null;
  private readonly parts: TaskDependencies<SourcePlugin>;
  private readonly producer: Producer;
  private readonly offsets: SourceOffsets;
  private readonly pending: PendingPositions = new PendingPositions();
  /** Keeps a periodic commit from ending the transaction in the middle of a poll's records. */
  private readonly steps: SerialQueue = new SerialQueue();
  /** `incomplete`: a batch or a commit was interrupted, so the transaction can only be aborted. */
  private transaction: 'none' | 'open' | 'incomplete' = 'none';

  constructor(parts: TaskDependencies<SourcePlugin>, offsets: SourceOffsets) {
    const { spec, worker, clients, settings } = parts;
    const openMs = settings.transactionIntervalMs ?? 0;
    const {
      transactionTimeoutMs = Math.min(openMs + TRANSACTION_TIMEOUT_MS, TRANSACTION_TIMEOUT_MAX_MS),
    } = clients.producer();
    this.writer = new RecordWriter(parts.control, clients, producerClientId(parts), {
      transactionalId: transactionalId(worker, spec.connector.name, spec.task),
      transactionTimeoutMs,
      isIdempotent: true,
    });
    this.commitIntervalMs = settings.transactionIntervalMs;
    this.parts = parts;
    this.producer = this.writer.producer;
    this.offsets = offsets;
  }

  async prepare(): Promise<void> {
    const { control, spec } = this.parts;
    await control.retry('fencing the previous producer', () => this.producer.initTransactions());
    await spec.checkIsCurrent?.();
    await control.retry('reading offsets', () => this.offsets.refresh());
    await this.writer.open(this.offsets.topic!, null);
  }

  write(writeBatch: WriteBatch): Promise<void> {
    return this.steps.run(async () => {
      if (this.transaction === 'incomplete') throw new Error('the previous transaction has failed');
      if (this.transaction === 'none') this.producer.beginTransaction();
      this.transaction = 'incomplete';
      await writeBatch((written) => this.pending.addAll(written));
      this.transaction = 'open';
    });
  }

  commit(): Promise<readonly Position[] | null> {
    return this.steps.run(async () => {
      if (this.transaction === 'none') return [];
      const positions = this.pending.take();
      if (this.transaction === 'incomplete') {
        // Abort now, because an open transaction blocks read_committed consumers until it times out.
        await this.producer.abortTransaction();
        return null;
      }
      this.transaction = 'incomplete';
      await this.offsets.write(positions, (entries) => this.commitWith(entries));
      this.transaction = 'none';
      return positions;
    });
  }

  private commitWith(entries: readonly OffsetEntry[]): Promise<void> {
    appendOffsets(this.producer, this.offsets.topic!, entries);
    return this.parts.control.retry('committing the transaction', () =>
      this.producer.commitTransaction(),
    );
  }
}

/** Returns the transactional id of a task, which is the same as in Java. */
export function transactionalId({ mode }: WorkerSettings, connector: string, task: number): string {
  return `${mode.kind === 'distributed' ? mode.groupId : 'standalone'}-${connector}-${task}`;
}

function appendOffsets(producer: Producer, topic: string, entries: readonly OffsetEntry[]): void {
  for (const { key, value } of entries) {
    const bytes = { key: Buffer.from(key), value: value === null ? null : Buffer.from(value) };
    producer.append(topic, { headers: [], timestampMs: wallMs(), partition: null, ...bytes });
  }
}

function producerClientId({ spec }: TaskDependencies<SourcePlugin>): string {
  return `connector-producer-${spec.connector.name}-${spec.task}`;
}

/** The latest position of each source partition that has not been stored yet. */
export class PendingPositions {
  private positionById: Map<string, Position> = new Map();

  /** Adds the positions of the first `count` records. It looks up a partition object only once. */
  add(records: readonly SourceRecord[], count: number): void {
    const lastByObject = new Map<Flat, Position>();
    for (let at = 0; at < count; at++) {
      const { position } = records[at]!;
      const isLastOfRun =
        at + 1 === count || records[at + 1]!.position.partition !== position.partition;
      if (!isLastOfRun) continue;
      // Equal partitions may be different objects, so the map must end up in the order of the records.
      lastByObject.delete(position.partition);
      lastByObject.set(position.partition, position);
    }
    for (const [partition, position] of lastByObject)
      this.positionById.set(partitionId(partition), position);
  }

  addAll(later: PendingPositions): void {
    for (const [id, position] of later.positionById) this.positionById.set(id, position);
  }

  take(): Position[] {
    const positions = [...this.positionById.values()];
    this.positionById = new Map();
    return positions;
  }

  /** Puts back positions that could not be stored, unless later ones have arrived. */
  restore(positions: readonly Position[]): void {
    const older = positions.map((position) => [partitionId(position.partition), position] as const);
    this.positionById = new Map([...older, ...this.positionById]);
  }
}
