/**
 * Aggregations in sliding windows (KIP-450). There is one window for each distinct set of records:
 * the left window of a record ends at it, and its right window starts 1 ms after it and exists only
 * if it contains another record. The timestamp of a stored window is that of its latest record.
 */
import type { ByteString } from '../byte-string.ts';
import { encodeBytes } from '../codec.ts';
import { copyValue, type Message, newMessage } from '../message.ts';
import type { Downstream, Row } from '../stores/store.ts';
import type { WindowStore } from '../stores/window-store.ts';
import {
  advanceStreamTime,
  dropIfNullKeyOrValue,
  type Operator,
  type TaskContext,
} from './operator.ts';
import { finalResults, updatesOf, type WindowedAggregation } from './time-windows.ts';

export function aggregateSlidingWindows(spec: WindowedAggregation<WindowStore>): Operator {
  const { sizeMs, graceMs } = spec.windows;
  return (task, { next }, step) => {
    const store = task.store(spec.store);
    const observed = task.observedTime(step);
    const downstream = updatesOf(spec, next);
    const emitClosed = finalResults(task, spec, next, (afterMs, closeMs) =>
      store.startingBetween(afterMs - sizeMs, closeMs - sizeMs - 1),
    );
    return (message) => {
      if (dropIfNullKeyOrValue(task, message)) return;
      store.checkTimestamp(message.timestamp);
      const closeMs = advanceStreamTime(observed, message) - graceMs;
      if (message.timestamp + sizeMs < closeMs) return task.dropLate(step, message, observed.ms);
      const insertion = new Insertion(task, spec, store, downstream, message, closeMs);
      if (message.timestamp < sizeMs) return insertion.insertEarly();
      insertion.insert();
      emitClosed(closeMs, message);
      store.expire();
    };
  };
}

/** Adds one record to the windows of its key. The order of the updates is the same as in Java. */
class Insertion {
  private readonly task: TaskContext;
  private readonly spec: WindowedAggregation<WindowStore>;
  private readonly store: WindowStore;
  private readonly downstream: Downstream | null;
  private readonly message: Message;
  private readonly closeMs: number;
  private readonly key: ByteString;
  private readonly seenStarts: Set<number> = new Set();

  constructor(
    task: TaskContext,
    spec: WindowedAggregation<WindowStore>,
    store: WindowStore,
    downstream: Downstream | null,
    message: Message,
    closeMs: number,
  ) {
    this.task = task;
    this.spec = spec;
    this.store = store;
    this.downstream = downstream;
    this.message = message;
    this.closeMs = closeMs;
    this.key = encodeBytes(store.keyCodec, message.key);
  }

  insert(): void {
    const { timestamp } = this.message;
    const { sizeMs } = this.spec.windows;
    let latestContaining: Row | undefined;
    let preceding: Row | undefined;
    let previousMs: number | undefined;
    for (const window of this.store.iterate(
      this.key,
      timestamp - 2 * sizeMs,
      timestamp + 1,
      true,
    )) {
      this.seenStarts.add(window.start);
      if (window.start > timestamp) continue;
      if (window.end < timestamp) {
        preceding = window;
        previousMs = window.timestamp;
        break;
      }
      this.addTo(window.start, window, window);
      if (window.end > timestamp) latestContaining ??= window;
      // An earlier record has the same timestamp, so it has already created every window that this record needs.
      else if (window.timestamp >= timestamp) return;
      else previousMs = window.timestamp;
    }
    if (previousMs !== undefined && previousMs + 1 + sizeMs >= timestamp) {
      this.createPreviousRightWindow(previousMs);
    }
    if (!this.seenStarts.has(timestamp - sizeMs)) {
      const containsPrevious = previousMs !== undefined && previousMs >= timestamp - sizeMs;
      this.addTo(timestamp - sizeMs, undefined, containsPrevious ? preceding : undefined);
    }
    this.createRightWindow(latestContaining);
  }

  /**
   * Adds a record whose timestamp is below the window size. A window cannot start before time 0, so all such records
   * share the left window that starts at 0.
   */
  insertEarly(): void {
    const { timestamp } = this.message;
    let first: Row | undefined;
    let latestContaining: Row | undefined;
    for (const window of this.store.fetch(this.key, 0, timestamp + 1)) {
      this.seenStarts.add(window.start);
      if (window.start === 0) {
        first = window;
      } else if (window.start <= timestamp) {
        latestContaining = window;
        this.addTo(window.start, window, window);
      }
    }
    this.createRightWindow(latestContaining ?? first);
    if (first !== undefined && first.timestamp < timestamp) {
      this.createPreviousRightWindow(first.timestamp);
    }
    this.addTo(0, first, first);
  }

  private createPreviousRightWindow(previousMs: number): void {
    if (!this.seenStarts.has(previousMs + 1)) this.addTo(previousMs + 1, undefined, undefined);
  }

  /**
   * Creates the window that starts 1 ms after the record, if a later record falls into it. It takes the aggregate that
   * the window `source` had before this record was added.
   */
  private createRightWindow(source: Row | undefined): void {
    const start = this.message.timestamp + 1;
    if (source === undefined || source.timestamp < start || this.seenStarts.has(start)) return;
    this.write(start, undefined, this.store.decodeValue(source.value), source.timestamp, null);
  }

  /**
   * Adds the record to the aggregate of `base`, and stores the result in the window at `start`. `old` is that window's
   * current row, if it has one.
   */
  private addTo(start: number, old: Row | undefined, base: Row | undefined): void {
    if (start + this.spec.windows.sizeMs < this.closeMs) {
      this.task.drop('late');
      return;
    }
    const { key, value, timestamp } = this.message;
    const { initial, add } = this.spec.aggregation;
    const before = (): unknown => (base ? this.store.decodeValue(base.value) : initial());
    const result = add(before(), copyValue(value), key);
    const oldValue = this.downstream?.sendsOldValues ? before() : null;
    this.write(start, old, result, Math.max(timestamp, old?.timestamp ?? 0), oldValue);
  }

  private write(
    start: number,
    old: Row | undefined,
    value: unknown,
    timestamp: number,
    oldValue: unknown,
  ): void {
    const window = { key: this.message.key, start, end: start + this.spec.windows.sizeMs };
    const update = newMessage(window, value, timestamp, this.message.headers, oldValue);
    this.store.put(this.key, start, old, update, this.downstream);
  }
}
