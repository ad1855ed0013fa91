/** Runs a processor of the Processor API as an operator. */

import type {
  Processor,
  ProcessorContext,
  ProcessorRecord,
  WritableStore,
} from '../api/processor.ts';
import { StreamsError, TopologyError } from '../core/errors.ts';
import { copyValue, type Message, NO_HEADERS, newMessage, type Receiver } from '../core/message.ts';
import type { Clock, Operator, TaskContext } from '../core/operators/operator.ts';
import { requireSync } from '../core/operators/stateless.ts';
import type { KeyValueStore } from '../core/stores/key-value-store.ts';
import type { StorePlan } from '../core/stores/store-plan.ts';
import type { WindowStore } from '../core/stores/window-store.ts';
import { requireTimestamp } from '../core/task/input-queue.ts';
import { encodeKey, localReader, requireWindow } from '../queries/store-reader.ts';
import { invalid, syncCallback, toMs } from './check-options.ts';
import { requireStore } from './queryable-store.ts';

export type AnyProcessor = Processor<unknown, unknown, unknown, unknown>;

/**
 * Returns the operator that runs a processor of the Processor API.
 *
 * @param mayUse Returns whether the step is connected to a store.
 */
export function processOperator(
  processor: AnyProcessor,
  mayUse: (plan: StorePlan) => boolean,
): Operator {
  return (task, { next }, step) => {
    const context = new Context(task, next, step, mayUse);
    const created = processor(context);
    const methods =
      typeof created === 'object' && created !== null ? created : { process: created };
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
  readonly #mayUse: (plan: StorePlan) => boolean;
  /** The record or punctuation that is being processed. */
  #current: Current | null = null;

  constructor(
    task: TaskContext,
    next: Receiver,
    step: string,
    mayUse: (plan: StorePlan) => boolean,
  ) {
    this.#task = task;
    this.#next = next;
    this.#step = step;
    this.#mayUse = mayUse;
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
      requireSync(callback(), this.#step);
    } finally {
      this.#current = null;
    }
  }

  // The methods below are arrow-function properties, so that a processor can destructure its context.
  readonly store = <Key, Value>(target: unknown): WritableStore<Key, Value> => {
    const plan = requireStore('store()', target);
    if (!this.#mayUse(plan)) {
      throw new TopologyError(
        `step ${this.#step} must list store "${plan.name}" in its option "stores"`,
      );
    }
    const stores = [this.#task.store(plan)];
    const reader = localReader(plan, () => stores);
    const put = (key: unknown, value: unknown): void => this.#put(plan, key, value);
    const writer = { ...reader, put, delete: (key: unknown) => put(key, null) };
    return ('isWritable' in (target as object) ? writer : reader) as WritableStore<Key, Value>;
  };

  readonly forward = (record: Partial<ProcessorRecord<unknown, unknown>>): void => {
    const current = this.#requireCurrent('forward()');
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
  }

  #requireCurrent(action: string): Current {
    if (this.#current !== null) return this.#current;
    throw new StreamsError(
      `${action} in step ${this.#step} is allowed only while it handles a record or a punctuation`,
    );
  }
}

function isHeader({ key, value }: Message['headers'][number]): boolean {
  return typeof key === 'string' && (value === null || Buffer.isBuffer(value));
}
