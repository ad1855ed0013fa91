/** The operators that store, filter and map the rows of a table, and the views that joins read. */
import { encodeBytes, type Windowed } from '../codec.ts';
import { copyValue, type Message, newMessage, type Receiver } from '../message.ts';
import type { TableStore } from '../stores/key-value-store.ts';
import type { SessionStore } from '../stores/session-store.ts';
import type { Row, Store } from '../stores/store.ts';
import type { StorePlan } from '../stores/store-plan.ts';
import type { WindowStore } from '../stores/window-store.ts';
import {
  type Callback,
  type OldValues,
  type Operator,
  reportIfExpired,
  type TableView,
  type TaskContext,
} from './operator.ts';

/**
 * Whether a table is materialized: its store, or null without one. The store is mutable, because a join that is added
 * later can require a store for an unnamed table.
 */
export type Materialization = {
  store: StorePlan<TableStore> | null;
  readonly oldValues: OldValues;
};

/** Returns a receiver that stores each update and forwards it with the row's previous value. */
function writer(
  task: TaskContext,
  plan: StorePlan<TableStore>,
  sendsOldValues: boolean,
  next: Receiver,
  skips: (update: Message) => boolean = () => false,
): Receiver {
  const store = task.store(plan);
  const downstream = { next, sendsOldValues };
  return ({ key, value, timestamp, headers }) => {
    const keyBytes = encodeBytes(store.keyCodec, key);
    const old = store.get(keyBytes);
    const oldValue = sendsOldValues ? store.decodeValue(old?.value) : null;
    const update = newMessage(key, value, timestamp, headers, oldValue);
    if (!skips(update)) store.put(keyBytes, old, update, downstream);
  };
}

/**
 * Returns the operator that turns the records of a topic or a stream into table updates, and stores them if the table
 * is materialized. It drops records with a null key.
 */
export function tableSource(table: Materialization): Operator {
  return (task, { next }, step) => {
    const store = table.store && task.store(table.store);
    const write = table.store ? writer(task, table.store, table.oldValues.isEnabled, next) : next;
    return (message) => {
      if (message.key === null) return task.drop('null-key');
      if (store !== null) reportIfExpired(task, step, store, message);
      write(message);
    };
  };
}

/**
 * Maps each row's value; null deletes the row. A filter is the mapping that returns the value or null.
 *
 * @param skipsRedundantDeletes Whether the deletion of an absent row is dropped. That needs old values.
 */
export function mapRows(
  mapper: Callback,
  table: Materialization,
  skipsRedundantDeletes: boolean,
): Operator {
  return (task, { next }) => {
    const sendsOldValues = table.oldValues.isEnabled;
    const skips = ({ value, oldValue }: Message): boolean =>
      skipsRedundantDeletes && sendsOldValues && value === null && oldValue === null;
    const write = table.store && writer(task, table.store, sendsOldValues, next, skips);
    const map = (value: unknown, key: unknown): unknown =>
      value === null ? null : (mapper(value, key) ?? null);
    return ({ key, value, timestamp, headers, oldValue, isLatest }) => {
      const old = write === null && sendsOldValues ? map(oldValue, key) : null;
      const update = newMessage(key, map(value, key), timestamp, headers, old, isLatest);
      if (write !== null) write(update);
      else if (!skips(update)) next(update);
    };
  };
}

/**
 * Returns the operator that merges the results of both sides of a table join, and stores them if the result is
 * materialized. The results already carry their old values.
 */
export function mergeJoinResults(table: Materialization): Operator {
  return (task, { next }) => {
    if (table.store === null) return next;
    const store = task.store(table.store);
    const downstream = { next, sendsOldValues: table.oldValues.isEnabled };
    return ({ key, value, timestamp, headers, oldValue }) => {
      const keyBytes = encodeBytes(store.keyCodec, key);
      const update = newMessage(key, value, timestamp, headers, oldValue);
      store.put(keyBytes, store.get(keyBytes), update, downstream);
    };
  };
}

export function storeView(plan: StorePlan): TableView {
  return {
    stores: [plan],
    open: (task) => {
      const store = task.store(plan);
      return (key, asOfMs) => {
        const row = findRow(plan, store, key, asOfMs);
        return row && { value: store.decodeValue(row.value), timestamp: row.timestamp };
      };
    },
  };
}

function findRow(plan: StorePlan, store: Store, key: unknown, asOfMs?: number): Row | undefined {
  if (plan.kind !== 'window' && plan.kind !== 'session') {
    return (store as TableStore).get(encodeBytes(store.keyCodec, key), asOfMs);
  }
  const { key: inner, start, end } = key as Windowed<unknown>;
  const keyBytes = encodeBytes(store.keyCodec, inner);
  if (plan.kind === 'window') return (store as WindowStore).get(keyBytes, start);
  const sessions = (store as SessionStore).overlapping(keyBytes, start, end);
  return sessions.find((session) => session.start === start && session.end === end);
}

export function mappedView(parent: TableView, mapper: Callback): TableView {
  return {
    stores: parent.stores,
    open: (task) => {
      const lookup = parent.open(task);
      return (key, asOfMs) => {
        const row = lookup(key, asOfMs);
        const value = row === undefined ? null : (mapper(row.value, key) ?? null);
        return value === null ? undefined : { value, timestamp: row!.timestamp };
      };
    },
  };
}

/**
 * Returns the value to pass to one of several callbacks that may each modify it: a copy, or the original for the last
 * callback.
 */
export function valueForCallback(value: unknown, isLastUse: boolean): unknown {
  return isLastUse ? value : copyValue(value);
}
