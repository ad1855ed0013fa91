/** Holds back the updates of a table, and emits the latest one of each key later (KIP-328). */
import { encodeBytes, encodeNullable, type Windowed } from '../codec.ts';
import { NO_TIME, newMessage } from '../message.ts';
import { originOf } from '../stores/buffered-record.ts';
import type { StorePlan } from '../stores/store-plan.ts';
import type { SuppressBuffer } from '../stores/suppress-buffer.ts';
import { advanceStreamTime, type Operator, type TableView, withOrigin } from './operator.ts';

export type Suppression = {
  readonly buffer: StorePlan<SuppressBuffer>;
  /**
   * Whether `waitMs` is counted from the end of the key's window. If false, it is counted from the key's first buffered
   * update.
   */
  readonly isUntilWindowCloses: boolean;
  readonly waitMs: number;
  /** The oldest updates are emitted early while the buffer holds more keys than this. */
  readonly maxRecords: number;
};

export function suppress(spec: Suppression): Operator {
  return (task, { next }, step) => {
    const buffer = task.store(spec.buffer);
    const observed = task.observedTime(step);
    task.beforeCommit(() => buffer.logChanges(task.wallMs));
    return (message) => {
      const { timestamp, headers } = message;
      const key = encodeBytes(buffer.keyCodec, message.key);
      const oldValue = encodeNullable(buffer.valueCodec, message.oldValue);
      const waiting = buffer.get(key);
      const timeMs = spec.isUntilWindowCloses ? (message.key as Windowed<unknown>).end : timestamp;
      buffer.put(
        key,
        {
          timestamp,
          origin: task.origin,
          headers,
          priorValue: waiting === undefined ? oldValue : waiting.priorValue,
          oldValue,
          newValue: encodeNullable(buffer.valueCodec, message.value),
          bufferTimeMs: waiting?.bufferTimeMs ?? timeMs,
        },
        task.wallMs,
      );
      const dueMs = advanceStreamTime(observed, message) - spec.waitMs;
      for (;;) {
        const due = buffer.takeFirst(buffer.size > spec.maxRecords ? Infinity : dueMs);
        if (due === undefined) return;
        const { record } = due;
        // A window that was never emitted needs no tombstone.
        if (record.newValue === null && spec.isUntilWindowCloses) continue;
        const update = newMessage(
          buffer.decodeKey(due.key),
          buffer.decodeValue(record.newValue),
          record.timestamp,
          record.headers,
          buffer.decodeValue(record.oldValue),
        );
        withOrigin(task, originOf(due.key, record), () => next(update));
      }
    };
  };
}

/**
 * Returns the view that joins use to read a suppressed table. It shows the value that a row had before its suppressed
 * updates.
 */
export function suppressedView(parent: TableView, plan: StorePlan<SuppressBuffer>): TableView {
  return {
    stores: [plan, ...parent.stores],
    open: (task) => {
      const buffer = task.store(plan);
      const lookup = parent.open(task);
      return (key) => {
        const waiting = buffer.get(encodeBytes(buffer.keyCodec, key));
        if (waiting === undefined) return lookup(key);
        const value = buffer.decodeValue(waiting.priorValue);
        return value === null ? undefined : { value, timestamp: NO_TIME };
      };
    },
  };
}
