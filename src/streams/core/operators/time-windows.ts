/** Aggregations in tumbling and hopping windows, and what all windowed aggregations share. */
import { encodeBytes } from '../codec.ts';
import { type Message, newMessage, type Receiver } from '../message.ts';
import type { Downstream, Row, Store } from '../stores/store.ts';
import type { StorePlan } from '../stores/store-plan.ts';
import type { WindowStore } from '../stores/window-store.ts';
import type { Aggregation } from './aggregate.ts';
import { advanceStreamTime, type OldValues, type Operator, type TaskContext } from './operator.ts';
import { valueForCallback } from './table.ts';

/** The bounds of tumbling windows that are not aligned to the epoch. In a time zone, their size varies. */
export type WindowAlignment = {
  /** Returns the start of the window that contains the time. */
  readonly startOf: (timeMs: number) => number;
  readonly endOf: (start: number) => number;
  readonly sizeMaxMs: number;
};

export type WindowSpec = {
  readonly kind: 'time' | 'sliding' | 'session';
  /** The window's size, or the inactivity gap of sessions. */
  readonly sizeMs: number;
  readonly advanceMs: number;
  readonly graceMs: number;
  /** False if the application has left `graceMs` at its default. */
  readonly hasGrace?: boolean;
  readonly alignment?: WindowAlignment | undefined;
};

export function endOfWindow({ sizeMs, alignment }: WindowSpec): (start: number) => number {
  return alignment?.endOf ?? ((start) => start + sizeMs);
}

export type WindowedAggregation<Instance extends Store> = {
  readonly store: StorePlan<Instance>;
  readonly windows: WindowSpec;
  readonly aggregation: Aggregation;
  readonly oldValues: OldValues;
  /** Whether only the final result of each window is emitted (KIP-825). */
  readonly emitsOnClose: boolean;
};

/** Returns the downstream receiver for each update of a window, or null if the aggregation emits only final results. */
export function updatesOf(spec: WindowedAggregation<Store>, next: Receiver): Downstream | null {
  return spec.emitsOnClose ? null : { next, sendsOldValues: spec.oldValues.isEnabled };
}

/**
 * Returns a function that emits the final results of the windows which have closed since its last call. The function
 * does nothing unless `spec.emitsOnClose` is set. Its argument `closeMs` is the time up to which windows are closed.
 *
 * @param closedBetween Returns the windows that were open at the previous close time, `afterMs`, and are closed at
 * `closeMs`.
 */
export function finalResults(
  task: TaskContext,
  spec: WindowedAggregation<Store>,
  next: Receiver,
  closedBetween: (afterMs: number, closeMs: number) => Iterable<Row>,
): (closeMs: number, trigger: Message) => void {
  if (!spec.emitsOnClose) return () => {};
  const store = task.store(spec.store);
  const emitted = task.emittedTime(spec.store.name);
  return (closeMs, { headers }) => {
    if (closeMs <= emitted.ms) return;
    for (const { key, value, timestamp, start, end } of closedBetween(emitted.ms, closeMs)) {
      const window = { key: store.decodeKey(key), start, end };
      next(newMessage(window, store.decodeValue(value), timestamp, headers));
    }
    emitted.ms = closeMs;
  };
}

export function aggregateTimeWindows(spec: WindowedAggregation<WindowStore>): Operator {
  const { sizeMs, advanceMs, graceMs, alignment } = spec.windows;
  const endOf = endOfWindow(spec.windows);
  const nextStart = alignment?.endOf ?? ((start: number): number => start + advanceMs);
  const { initial, add } = spec.aggregation;
  /** Returns the start of the first window that contains the time. */
  const firstStart = (timeMs: number): number =>
    alignment?.startOf(timeMs) ??
    Math.floor(Math.max(0, timeMs - sizeMs + advanceMs) / advanceMs) * advanceMs;
  return (task, { next }, step) => {
    const store = task.store(spec.store);
    const observed = task.observedTime(step);
    const downstream = updatesOf(spec, next);
    const emitClosed = finalResults(task, spec, next, (afterMs, closeMs) =>
      store.startingBetween(firstStart(afterMs), firstStart(closeMs) - 1),
    );
    return (message) => {
      const { key, value, timestamp, headers } = message;
      if (key === null) return task.drop('null-key');
      const keyBytes = encodeBytes(store.keyCodec, key);
      store.checkTimestamp(timestamp);
      const closeMs = advanceStreamTime(observed, message) - graceMs;
      for (let start = firstStart(timestamp); start <= timestamp; start = nextStart(start)) {
        const end = endOf(start);
        const isLast = nextStart(start) > timestamp;
        if (end <= closeMs) {
          task.dropLate(step, message, observed.ms, isLast);
          continue;
        }
        const old = store.get(keyBytes, start);
        const input = valueForCallback(value, isLast);
        const result = add(store.decodeValue(old?.value) ?? initial(), input, key);
        const oldValue = downstream?.sendsOldValues
          ? (store.decodeValue(old?.value) ?? initial())
          : null;
        const resultMs = Math.max(timestamp, old?.timestamp ?? 0);
        const update = newMessage({ key, start, end }, result, resultMs, headers, oldValue);
        store.put(keyBytes, start, old, update, downstream);
      }
      emitClosed(closeMs, message);
      store.expire();
    };
  };
}
