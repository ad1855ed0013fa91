/** Runs a processor of the Processor API as an operator. */

import type {
  Processor,
  ProcessorContext,
  ProcessorRecord,
  WritableStore,
} from '../api/processor.ts';
import { encodeNullable } from '../core/codec.ts';
import { StreamsError, TopologyError } from '../core/errors.ts';
import { copyValue, type Message, NO_HEADERS, newMessage, type Receiver } from '../core/message.ts';
import type { Clock, Operator, TaskContext } from '../core/operators/operator.ts';
import { requireSync } from '../core/operators/stateless.ts';
import type { KeyValueStore } from '../core/stores/key-value-store.ts';
import type { Store } from '../core/stores/store.ts';
import type { StorePlan } from '../core/stores/store-plan.ts';
import type { WindowStore } from '../core/stores/window-store.ts';
import { requireTimestamp } from '../core/task/input-queue.ts';
import { LazyEntries } from '../queries/lazy-entries.ts';
import {
  encodeKey,
  localReader,
  queryStores,
  readEntries,
  requireWindow,
  toEntry,
} from '../queries/store-reader.ts';
import { invalid, syncCallback, toMs } from './check-options.ts';
import { requireStore } from './queryable-store.ts';

export type AnyProcessor = Processor<unknown, unknown, unknown, unknown>;

/** Tells how a step is connected to a store. */
type AccessOf = (plan: StorePlan) => 'listed' | 'global' | 'unlisted';

/** A scan with at most this many rows returns an ordinary array. */
const EAGER_ROWS_MAX = 256;
/** A processor's store has no steps downstream, so its cache can be flushed at any time to bound its memory. */
const CACHED_KEYS_MAX = 100_000;

/** Returns the operator that runs a processor of the Processor API. */
export function processOperator(processor: AnyProcessor, accessOf: AccessOf): Operator {
  return (task, { next }, step) => {
    const context = new Context(task, next, step, accessOf);
    const created = context.scanning(() => processor(context));
    const methods =
      typeof created === 'object' && created !== null ? created : { process: created };
    if (typeof methods.process !== 'function') {
      const expected = 'a record handler or { process, close }';
      throw invalid(`the result of the processor of step ${step}`, expected, created);
    }
    const handle = syncCallback(`the processor of step ${step}`, methods.process).bind(methods);
    if (methods.close !== undefined)
      task.onClose(syncCallback(`close() of step ${step}`, methods.close).bind(methods));
    return (message) => {
      const { key, value, timestamp, headers } = message;
      context.run(message, () => handle({ key, value, timestamp, headers }));
    };
  };
}

type Current = Pick<Message, 'timestamp' | 'headers'>;

class Context implements ProcessorContext<unknown, unknown> {
  readonly #task: TaskContext;
  readonly #next: Receiver;
  readonly #step: string;
  readonly #accessOf: AccessOf;
  /** The large scans of the running callback, or null outside a callback. */
  #scans: LazyEntries<unknown>[] | null = null;
  /** The record or punctuation that is being processed. */
  #current: Current | null = null;

  constructor(task: TaskContext, next: Receiver, step: string, accessOf: AccessOf) {
    this.#task = task;
    this.#next = next;
    this.#step = step;
    this.#accessOf = accessOf;
  }

  get taskId(): string {
    return this.#task.taskId;
  }

  get streamTime(): number {
    return this.#task.streamTimeMs;
  }

  get wallTime(): number {
    return this.#task.wallMs;
  }

  get source(): ProcessorContext<unknown, unknown>['source'] {
    const { topic, partition, offset } = this.#task.origin;
    return offset < 0 ? null : { topic, partition, offset };
  }

  run(current: Current, callback: () => unknown): void {
    this.#current = current;
    try {
      requireSync(this.scanning(callback), this.#step);
    } finally {
      this.#current = null;
    }
  }

  /** Runs a callback of the processor, and then closes its scans. */
  scanning<Result>(callback: () => Result): Result {
    const scans: LazyEntries<unknown>[] = [];
    this.#scans = scans;
    try {
      return callback();
    } finally {
      this.#scans = null;
      for (const scan of scans) scan.close();
    }
  }

  // The methods below are arrow-function properties, so that a processor can destructure its context.
  readonly store = <Key, Value>(target: unknown): WritableStore<Key, Value> => {
    const plan = requireStore('store()', target);
    if (this.#accessOf(plan) === 'unlisted') {
      throw new TopologyError(
        `step ${this.#step} must list store "${plan.name}" in its option "stores"`,
      );
    }
    const store = this.#task.store(plan);
    const entries = (range: unknown): unknown[] => this.#entries(plan, store, range);
    const reader = { ...localReader(plan, () => [store]), entries };
    const put = (key: unknown, value: unknown): void => this.#put(plan, key, value);
    const writer = { ...reader, put, delete: (key: unknown) => put(key, null) };
    const isWritable = 'isWritable' in (target as object) && this.#accessOf(plan) === 'listed';
    return (isWritable ? writer : reader) as WritableStore<Key, Value>;
  };

  readonly forward = (record: Partial<ProcessorRecord<unknown, unknown>>): void => {
    const current = this.#requireCurrent('forward()');
    if (typeof record !== 'object' || record === null || !('key' in record || 'value' in record))
      throw new TypeError('forward() expects one argument: { key, value }');
    const timestamp = requireTimestamp(record.timestamp ?? current.timestamp);
    const headers = record.headers ?? current.headers;
    if (headers !== current.headers && !headers.every(isHeader)) {
      throw new TypeError('a header must be { key: string, value: Buffer | null }');
    }
    // Forward a copy: the processor may modify its value later, while an async step downstream still uses it.
    this.#next(newMessage(record.key, copyValue(record.value), timestamp, headers));
  };

  readonly schedule = (
    interval: unknown,
    clock: Clock,
    punctuate: (ms: number) => void,
  ): (() => void) => {
    const intervalMs = toMs('the interval of schedule()', interval, 1);
    if (clock !== 'stream' && clock !== 'wall') {
      throw invalid('the clock of schedule()', "'stream' or 'wall'", clock);
    }
    syncCallback('schedule()', punctuate);
    return this.#task.schedule(this.#step, clock, intervalMs, (timestamp) =>
      this.run({ timestamp, headers: NO_HEADERS }, () => punctuate(timestamp)),
    );
  };

  readonly commit = (): void => this.#task.requestCommit();

  #entries(plan: StorePlan, store: Store, range: unknown): unknown[] {
    const { query, limit, result } = readEntries(plan, range);
    const scans = this.#scans;
    const rows = queryStores(
      [store],
      query,
      scans === null ? limit : Math.min(limit, EAGER_ROWS_MAX + 1),
    );
    if (scans === null || rows.length <= EAGER_ROWS_MAX) return result(rows);
    const scan = new LazyEntries<unknown>(store.snapshot(), {
      query,
      limit,
      decode: (row) => toEntry(plan, row),
    });
    scans.push(scan);
    return scan.array;
  }

  #put(plan: StorePlan, key: unknown, value: unknown): void {
    const { timestamp } = this.#requireCurrent('a write to a store');
    const update = newMessage(key, value, timestamp, NO_HEADERS);
    if (plan.kind === 'window') {
      const store = this.#task.store(plan) as WindowStore;
      const { key: inner, start } = requireWindow(plan, key);
      const keyBytes = encodeKey(plan, inner);
      if (start < store.firstLiveMs)
        this.#task.dropLate(this.#step, update, this.#task.streamTimeMs, false);
      store.put(keyBytes, start, store.get(keyBytes, start), update, null);
      store.expire();
    } else {
      const store = this.#task.store(plan) as KeyValueStore;
      const keyBytes = encodeKey(plan, key);
      store.put(keyBytes, store.get(keyBytes), update, null);
    }
    const store = this.#task.store(plan);
    if (store.cachedCount >= CACHED_KEYS_MAX) store.flush();
  }

  #requireCurrent(action: string): Current {
    if (this.#current !== null) return this.#current;
    throw new StreamsError(
      `${action} in step ${this.#step} is allowed only while it handles a record or a punctuation`,
    );
  }
}

/** Returns the function that applies a record to a global store. */
export function globalUpdate(
  plan: StorePlan,
  update: (
    record: ProcessorRecord<unknown, unknown>,
    store: WritableStore<unknown, unknown>,
  ) => unknown,
): (store: Store, message: Message) => void {
  return (store, { key, value, timestamp, headers }) => {
    const put = (rowKey: unknown, rowValue: unknown): void =>
      store.restore(
        encodeKey(plan, rowKey),
        encodeNullable(store.valueCodec, rowValue ?? null),
        timestamp,
      );
    const writer = {
      ...localReader(plan, () => [store]),
      put,
      delete: (it: unknown) => put(it, null),
    };
    requireSync(update({ key, value, timestamp, headers }, writer), plan.name);
  };
}

function isHeader({ key, value }: Message['headers'][number]): boolean {
  return typeof key === 'string' && (value === null || Buffer.isBuffer(value));
}
