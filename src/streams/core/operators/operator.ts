/** The contract between a task and the operators that it runs. */
import type { Message, Origin, OutputRecord, Receiver } from '../message.ts';
import type { Store } from '../stores/store.ts';
import type { StorePlan } from '../stores/store-plan.ts';

/** Why an operator ignored a record. */
export type DropReason = 'null-key' | 'null-value' | 'late' | 'stale' | 'error';

/** A time that is committed with the task's offsets, and so survives a restart. */
export type DurableTime = { ms: number };

export type Clock = 'stream' | 'wall';

export interface TaskContext {
  readonly taskId: string;
  readonly partition: number;
  readonly wallMs: number;
  readonly streamTimeMs: number;
  /**
   * The input record that is being processed. While an operator emits a buffered record, it sets this to that record's
   * origin.
   */
  origin: Origin;
  store<Instance extends Store>(plan: StorePlan<Instance>): Instance;
  /**
   * Returns the named operator's own stream time, which is the highest timestamp it has seen. The operator advances it,
   * and the task commits it with its offsets.
   */
  observedTime(name: string): DurableTime;
  /**
   * Returns the time up to which the store's final window results were emitted. Kafka Streams for Java keeps the same
   * entry in offset metadata.
   */
  emittedTime(storeName: string): DurableTime;
  /** Returns the task's instance of a value that several operators share. */
  shared<Value>(owner: object, create: () => Value): Value;
  /** Schedules a periodic punctuation, and returns a function that cancels it. */
  schedule(step: string, clock: Clock, intervalMs: number, run: (ms: number) => void): () => void;
  /** Registers work that runs before each commit, after the record caches were flushed. */
  beforeCommit(run: () => void): void;
  requestCommit(): void;
  partitionCount(topic: string): number;
  /** Emits a record, or throws a `RefusedRecordError` if the broker would refuse it. */
  send(record: OutputRecord): void;
  drop(reason: DropReason): void;
  /**
   * Reports that a step ignores a record because of its time, and applies `onLate`.
   *
   * @param timeMs The step's stream time.
   * @param isLost False if some of the record's windows are still open. `onLate` does not apply then.
   */
  dropLate(step: string, message: Message, timeMs: number, isLost?: boolean): void;
  /** Registers work that runs when the task is closed. */
  onClose(run: () => void): void;
}

/**
 * The receivers of an operator's results. `next` forwards to all child nodes, and `each` has one receiver for each
 * child.
 */
export type Children = { readonly next: Receiver; readonly each: readonly Receiver[] };

/** A factory that instantiates a topology step for one task, and returns the function that processes each record. */
export type Operator = (task: TaskContext, children: Children, step: string) => Receiver;

/** A callback of the application that receives `(value, key)`. */
export type Callback<Result = unknown> = (value: unknown, key: unknown) => Result;

/** An aggregator, reducer, merger or joiner. */
export type Combiner = (a: unknown, b: unknown, key: unknown) => unknown;

export type ValueAndTimestamp = { readonly value: unknown; readonly timestamp: number };

/** Reads a row of a table. Only a versioned table uses `asOfMs`. */
export type Lookup = (key: unknown, asOfMs?: number) => ValueAndTimestamp | undefined;

/** How a join reads a table: from the table's store, or computed from the stores upstream. */
export type TableView = {
  readonly stores: readonly StorePlan[];
  readonly open: (task: TaskContext) => Lookup;
};

/** Whether a table's updates carry the previous value. Steps that are added later can enable it. */
export type OldValues = { isEnabled: boolean };

/** Returns true, and counts the record as dropped, if its key or value is null. */
export function dropIfNullKeyOrValue(task: TaskContext, { key, value }: Message): boolean {
  if (key !== null && value !== null) return false;
  task.drop(key === null ? 'null-key' : 'null-value');
  return true;
}

/** Reports a record as late if its store ignores writes of that age. */
export function reportIfExpired(
  task: TaskContext,
  step: string,
  store: Store,
  message: Message,
): void {
  if (message.timestamp < store.firstLiveMs) task.dropLate(step, message, task.streamTimeMs);
}

/**
 * Advances an operator's stream time, `time`, to the record's timestamp if that is later. Returns the resulting stream
 * time.
 */
export function advanceStreamTime(time: DurableTime, { timestamp }: Message): number {
  if (timestamp > time.ms) time.ms = timestamp;
  return time.ms;
}

/**
 * Runs `emit` with `task.origin` set to the input record from which a buffered record came, so that an error is
 * attributed to that input record.
 */
export function withOrigin(task: TaskContext, origin: Origin, emit: () => void): void {
  const current = task.origin;
  task.origin = origin;
  try {
    emit();
  } finally {
    task.origin = current;
  }
}
