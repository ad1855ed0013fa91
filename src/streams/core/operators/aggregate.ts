/** Aggregations without windows, of streams and of regrouped tables. */
import { type ByteString, ByteStringReader } from '../byte-string.ts';
import { byteStringCodec, decodeBytes, encodeBytes, type InternalCodec } from '../codec.ts';
import { newMessage } from '../message.ts';
import type { TableStore } from '../stores/key-value-store.ts';
import type { StorePlan } from '../stores/store-plan.ts';
import {
  type Callback,
  type Combiner,
  dropIfNullKeyOrValue,
  type OldValues,
  type Operator,
} from './operator.ts';
import { type Pair, requirePair } from './stateless.ts';

/** The callbacks of `count`, `reduce` or `aggregate`. The initial value of `reduce` is null. */
export type Aggregation = {
  readonly initial: () => unknown;
  readonly add: Combiner;
  /** Removes a row's old value from the aggregate. Only aggregations of a grouped table have it. */
  readonly subtract?: Combiner | undefined;
  /** Combines the aggregates of two sessions. Only session windows use it. */
  readonly merge?: Combiner | undefined;
};

export function aggregateStream(
  plan: StorePlan<TableStore>,
  { initial, add }: Aggregation,
  oldValues: OldValues,
): Operator {
  return (task, { next }) => {
    const store = task.store(plan);
    const sendsOldValues = oldValues.isEnabled;
    const downstream = { next, sendsOldValues };
    return (message) => {
      if (dropIfNullKeyOrValue(task, message)) return;
      const { key, value, headers } = message;
      const keyBytes = encodeBytes(store.keyCodec, key);
      const old = store.get(keyBytes);
      const timestamp = Math.max(message.timestamp, old?.timestamp ?? 0);
      const result = add(store.decodeValue(old?.value) ?? initial(), value, key);
      // The aggregator may have modified its argument, so the old value is decoded again.
      const oldValue = sendsOldValues ? (store.decodeValue(old?.value) ?? initial()) : null;
      const update = newMessage(key, result, timestamp, headers, oldValue);
      store.put(keyBytes, old, update, downstream, message.timestamp);
    };
  };
}

/**
 * The value in the repartition topic of `KTable.groupBy`: the old value to subtract from the group's aggregate, and the
 * new value to add.
 */
type Regrouped = { readonly oldValue: unknown; readonly newValue: unknown };

/**
 * Returns the operator of `KTable.groupBy`, which re-keys each update. If a row's group key has changed, it emits one
 * record that subtracts from the old group and one that adds to the new group.
 */
export function regroup(
  selector: Callback<Pair>,
  keyCodec: InternalCodec,
  isVersioned: boolean,
): Operator {
  const select = (value: unknown, key: unknown): Pair | null => {
    const pair = value === null ? null : requirePair(selector(value, key));
    return pair !== null && (pair[0] ?? null) !== null && (pair[1] ?? null) !== null ? pair : null;
  };
  return (_task, { next }) =>
    ({ key, value, timestamp, headers, oldValue, isLatest }) => {
      if (isVersioned && !isLatest) return;
      const added = select(value, key);
      const removed = select(oldValue, key);
      const send = (group: unknown, change: Regrouped): void =>
        next(newMessage(group, change, timestamp, headers));
      if (
        added &&
        removed &&
        encodeBytes(keyCodec, added[0]) === encodeBytes(keyCodec, removed[0])
      ) {
        send(removed[0], { oldValue: removed[1], newValue: added[1] });
        return;
      }
      if (removed) send(removed[0], { oldValue: removed[1], newValue: null });
      if (added) send(added[0], { oldValue: null, newValue: added[1] });
    };
}

export function aggregateTable(
  plan: StorePlan<TableStore>,
  { initial, add, subtract }: Aggregation,
  oldValues: OldValues,
): Operator {
  return (task, { next }) => {
    const store = task.store(plan);
    const sendsOldValues = oldValues.isEnabled;
    const downstream = { next, sendsOldValues };
    return (message) => {
      if (dropIfNullKeyOrValue(task, message)) return;
      const { key, headers } = message;
      const change = message.value as Regrouped;
      const keyBytes = encodeBytes(store.keyCodec, key);
      const old = store.get(keyBytes);
      let result = store.decodeValue(old?.value);
      if (change.oldValue !== null && result !== null) {
        result = subtract!(result, change.oldValue, key);
      }
      if (change.newValue !== null) result = add(result ?? initial(), change.newValue, key);
      const timestamp = Math.max(message.timestamp, old?.timestamp ?? 0);
      const oldValue = sendsOldValues ? store.decodeValue(old?.value) : null;
      const update = newMessage(key, result, timestamp, headers, oldValue);
      store.put(keyBytes, old, update, downstream, message.timestamp);
    };
  };
}

/**
 * Returns a codec in the format of Java's `ChangedSerializer`. The last byte selects the layout: 0 for the old value
 * only, 1 for the new value only, and 2 for the varint size of the new value, the new value and the old value.
 */
export function regroupedCodec(inner: InternalCodec): InternalCodec {
  return byteStringCodec<Regrouped>(
    ({ oldValue, newValue }) => {
      if (newValue === null) return `${encodeBytes(inner, oldValue)}\0`;
      const added = encodeBytes(inner, newValue);
      if (oldValue === null) return `${added}\x01`;
      return `${varintBytes(added.length)}${added}${encodeBytes(inner, oldValue)}\x02`;
    },
    (bytes) => {
      const body = bytes.slice(0, -1);
      const format = bytes.charCodeAt(bytes.length - 1);
      if (format === 0) return { oldValue: decodeBytes(inner, body), newValue: null };
      if (format === 1) return { oldValue: null, newValue: decodeBytes(inner, body) };
      if (format !== 2) throw new RangeError(`unknown format ${format} of a regrouped row`);
      const reader = new ByteStringReader(body);
      const newValue = decodeBytes(inner, reader.take(readVarint(reader)));
      return { oldValue: decodeBytes(inner, reader.take(reader.remaining)), newValue };
    },
  );
}

/** The zigzag varint of a size, which is never negative. */
function varintBytes(size: number): ByteString {
  let bytes = '';
  let rest = size * 2;
  for (; rest >= 128; rest >>>= 7) bytes += String.fromCharCode((rest & 127) | 128);
  return bytes + String.fromCharCode(rest);
}

function readVarint(reader: ByteStringReader): number {
  let raw = 0;
  for (let shift = 0; ; shift += 7) {
    const byte = reader.byte();
    raw |= (byte & 127) << shift;
    if (byte < 128) return raw >>> 1;
  }
}
