/**
 * The stores of one task, on top of the task's committed storage.
 *
 * Writes stay in memory until `commit`, which the runtime calls after Kafka has committed them. Dropping this object
 * therefore rolls the stores back. A standby task has a `TaskState` but no `Task`.
 */
import { fromByteString, toByteString } from '../byte-string.ts';
import {
  BY_KEY,
  type InputRecord,
  NO_HEADERS,
  type OutputPort,
  type OutputRecord,
} from '../message.ts';
import { BufferedTable } from '../stores/buffered-table.ts';
import type { Checkpoint, TaskStorage } from '../stores/engine.ts';
import type { Store } from '../stores/store.ts';
import type { StorePlan } from '../stores/store-plan.ts';

/** The number of records in the outbox at which it is drained, also in the middle of a callback. */
const DRAIN_RECORDS = 4096;

/** The port of a host whose topics accept every record, and which empties the outbox between records. */
export const UNLIMITED_OUTPUT: OutputPort = { check: () => {}, drain: () => {} };

export class TaskState {
  /**
   * The output and changelog records that are waiting to be produced, in order. The runtime removes and produces them.
   */
  readonly outbox: OutputRecord[] = [];
  readonly storeByPlan: ReadonlyMap<StorePlan, Store>;
  /**
   * The offset in each changelog partition up to which the stores are complete, including uncommitted writes. The
   * runtime advances it.
   */
  readonly checkpoints: Map<string, Checkpoint>;
  readonly output: OutputPort;
  private readonly storage: TaskStorage;
  private readonly tableByName: Map<string, BufferedTable> = new Map();
  private readonly usage = { bytes: 0 };

  /** @param changelogByStore The topic to which each store logs its writes. */
  constructor(
    storage: TaskStorage,
    changelogByStore: ReadonlyMap<StorePlan, string>,
    partition: number = BY_KEY,
    output: OutputPort = UNLIMITED_OUTPUT,
  ) {
    this.storage = storage;
    this.output = output;
    this.checkpoints = new Map(storage.checkpoints);
    this.storeByPlan = new Map(
      [...changelogByStore].map(([plan, topic]) => [plan, this.open(plan, topic, partition)]),
    );
  }

  /** An estimate of the memory that uncommitted writes take. */
  get uncommittedBytes(): number {
    return this.usage.bytes;
  }

  emit(record: OutputRecord): void {
    if (this.outbox.push(record) % DRAIN_RECORDS === 0) this.output.drain();
  }

  /** Applies a record of a store's changelog. */
  restore(plan: StorePlan, { key, value, timestamp }: InputRecord): void {
    if (key === null) return;
    this.storeByPlan.get(plan)!.restore(toByteString(key), value && toByteString(value), timestamp);
  }

  commit(): void {
    const writes = new Map(
      [...this.tableByName].map(([name, table]) => [name, table.takeWrites()]),
    );
    this.storage.commit(writes, this.checkpoints);
    this.usage.bytes = 0;
  }

  private open(plan: StorePlan, topic: string, partition: number): Store {
    const { name, keyCodec, valueCodec } = plan;
    return plan.open({
      ...{ name, keyCodec, valueCodec },
      table: (suffix) => this.table(`${name}/${suffix}`),
      check: (timeMs, key, value, headers) => this.output.check(topic, timeMs, key, value, headers),
      log: (key, value, timestamp, headers = NO_HEADERS) => {
        this.emit({
          topic,
          partition,
          windowBytes: 0,
          key: fromByteString(key),
          value: value === null ? null : fromByteString(value),
          timestamp,
          headers,
        });
      },
    });
  }

  private table(name: string): BufferedTable {
    const table =
      this.tableByName.get(name) ?? new BufferedTable(this.storage.table(name), this.usage);
    this.tableByName.set(name, table);
    return table;
  }
}
