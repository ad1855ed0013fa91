/**
 * The stores of one task, on top of the task's committed storage.
 *
 * Writes stay uncommitted until `commit`, which the runtime calls after Kafka has committed them. Dropping this object
 * therefore rolls the stores back. A standby task has a `TaskState` but no `Task`.
 */

import { fromByteString, toByteString } from '../byte-string.ts';
import { storedValueCodec } from '../codec.ts';
import {
  BY_KEY,
  type InputRecord,
  NO_HEADERS,
  type OutputPort,
  type OutputRecord,
} from '../message.ts';
import { BufferedTable, type TableSnapshot, type UsageCounter } from '../stores/buffered-table.ts';
import type { Checkpoint, TaskStorage, Writes } from '../stores/engine.ts';
import type { Store, StoreHost, StoreSnapshot } from '../stores/store.ts';
import type { StorePlan } from '../stores/store-plan.ts';

/** The number of records in the outbox at which it is drained, also in the middle of a callback. */
const DRAIN_RECORDS = 4096;

/** Uncommitted writes beyond this size are staged in the engine, so that one callback may change millions of rows. */
const STAGE_BYTES = 32 * 1024 * 1024;

/** The port of a host whose topics accept every record, and which empties the outbox between records. */
const UNLIMITED_OUTPUT: OutputPort = { check: () => {}, drain: () => {} };

export class TaskState implements UsageCounter {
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
  private bufferedBytes = 0;
  private stagedBytes = 0;

  /** @param changelogByStore The topic to which each store logs its writes, or null. */
  constructor(
    storage: TaskStorage,
    changelogByStore: ReadonlyMap<StorePlan, string | null>,
    partition: number = BY_KEY,
    output: OutputPort = UNLIMITED_OUTPUT,
  ) {
    storage.rollBack();
    this.storage = storage;
    this.output = output;
    this.checkpoints = new Map(storage.checkpoints);
    this.storeByPlan = new Map(
      [...changelogByStore].map(([plan, topic]) => [plan, this.open(plan, topic, partition)]),
    );
  }

  /** An estimate of the memory that uncommitted writes take. */
  get uncommittedBytes(): number {
    return this.bufferedBytes + this.stagedBytes;
  }

  get damage(): string | null {
    return this.storage.damage;
  }

  /** Returns the size of a store in the engine, without its uncommitted writes. */
  sizeBytesOf({ name }: StorePlan): number {
    const tables = [...this.tableByName.keys()].filter((it) => it.startsWith(`${name}/`));
    return tables.reduce((sum, it) => sum + this.storage.table(it).sizeBytes, 0);
  }

  addUsage(bytes: number): void {
    this.bufferedBytes += bytes;
    if (this.bufferedBytes < STAGE_BYTES || this.damage !== null) return;
    this.stagedBytes += this.bufferedBytes;
    this.handOver((writes) => this.storage.stage(writes));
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
    this.handOver((writes) => this.storage.commit(writes, this.checkpoints));
    this.stagedBytes = 0;
  }

  private handOver(take: (writes: Writes) => void): void {
    take(new Map([...this.tableByName].map(([name, table]) => [name, table.writes])));
    // The engine has ignored the writes if it is damaged, so they stay readable until the task is replaced.
    if (this.damage !== null) return;
    for (const [name, table] of this.tableByName) table.rebase(this.storage.table(name));
    this.bufferedBytes = 0;
  }

  private open(plan: StorePlan, topic: string | null, partition: number): Store {
    const { name, keyCodec } = plan;
    const valueCodec = storedValueCodec(plan.valueCodec);
    const host: StoreHost = {
      ...{ name, keyCodec, valueCodec },
      table: (suffix) => this.table(`${name}/${suffix}`),
      snapshot: () => openSnapshot(plan, host),
      check: (timeMs, key, value, headers) => {
        if (topic !== null) this.output.check(topic, timeMs, key, value, headers);
      },
      log: (key, value, timestamp, headers = NO_HEADERS) => {
        if (topic === null) return;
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
    };
    return plan.open(host);
  }

  private table(name: string): BufferedTable {
    const table =
      this.tableByName.get(name) ??
      new BufferedTable(this.storage.table(name), this, (it) => this.storage.retain(name, it));
    this.tableByName.set(name, table);
    return table;
  }
}

/** Opens a second instance of a store, on snapshots of its tables. */
function openSnapshot(plan: StorePlan, host: StoreHost): StoreSnapshot {
  const snapshots: TableSnapshot[] = [];
  const table = (suffix: string): BufferedTable => {
    const snapshot = host.table(suffix).snapshot();
    snapshots.push(snapshot);
    return snapshot.table;
  };
  return {
    store: plan.open({ ...host, table }),
    suspend() {
      for (const it of snapshots) it.suspend();
    },
    resume() {
      for (const it of snapshots) it.resume();
    },
    release() {
      for (const it of snapshots) it.release();
    },
  };
}
