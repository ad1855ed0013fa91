/** The windowed join of two streams. Each side stores its records and looks up those of the other. */
import { encodeBytes, encodeNullable } from '../codec.ts';
import { type Message, newMessage, type Receiver, withValue } from '../message.ts';
import type { StorePlan } from '../stores/store-plan.ts';
import type { UnmatchedStore } from '../stores/unmatched-store.ts';
import type { WindowStore } from '../stores/window-store.ts';
import {
  advanceStreamTime,
  type Combiner,
  dropIfNullKeyOrValue,
  type Operator,
  reportIfExpired,
} from './operator.ts';
import { valueForCallback } from './table.ts';

export type JoinType = 'inner' | 'left' | 'outer';

export type StreamJoin = {
  readonly type: JoinType;
  readonly joiner: Combiner;
  /** How much earlier (`beforeMs`) or later (`afterMs`) than a left record a matching right record may be. */
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly graceMs: number;
  readonly left: StorePlan<WindowStore>;
  readonly right: StorePlan<WindowStore>;
  readonly unmatched: StorePlan<UnmatchedStore> | null;
};

/**
 * Schedules the next scan for unmatched records of a left or outer join: the scan is due once the join window of
 * `timestamp` has closed.
 */
type NextScan = { timestamp: number };

/**
 * Returns an operator that forwards a record to the join and then stores it. In this order, a self-join finds each pair
 * only once.
 */
export function storeJoinSide(plan: StorePlan<WindowStore>): Operator {
  return (task, { next }, step) => {
    const store = task.store(plan);
    return (message) => {
      const { key, value } = message;
      if (key === null) return next(withValue(message, value));
      const keyBytes = encodeBytes(store.keyCodec, key);
      const bytes = encodeNullable(store.valueCodec, value);
      store.checkAppend(keyBytes, bytes, message);
      reportIfExpired(task, step, store, message);
      next(withValue(message, value));
      store.append(keyBytes, bytes, message);
    };
  };
}

export function joinSide(join: StreamJoin, isLeft: boolean): Operator {
  const { joiner, graceMs } = join;
  const [backMs, forwardMs] = isLeft
    ? [join.beforeMs, join.afterMs]
    : [join.afterMs, join.beforeMs];
  const keepsUnmatched = join.type === 'outer' || (join.type === 'left' && isLeft);
  const combine: Combiner = isLeft ? joiner : (own, other, key) => joiner(other, own, key);
  const { valueCodec } = isLeft ? join.left : join.right;
  return (task, { next }) => {
    const others = task.store(isLeft ? join.right : join.left);
    const unmatched = join.unmatched && task.store(join.unmatched);
    const observed = task.observedTime(join.left.name);
    const nextScan = task.shared(join, () => ({
      timestamp: unmatched?.firstTimestamp ?? Infinity,
    }));
    return (message) => {
      const { key, value, timestamp, headers } = message;
      const nowMs = advanceStreamTime(observed, message);
      if (keepsUnmatched && key === null && value !== null) {
        return next(withValue(message, combine(value, null, key)));
      }
      if (dropIfNullKeyOrValue(task, message)) return;
      if (unmatched && timestamp === nowMs && nextScan.timestamp + forwardMs + graceMs < nowMs) {
        emitUnmatched(join, unmatched, nextScan, message, next);
      }
      const keyBytes = encodeBytes(others.keyCodec, key);
      const partners = others.fetch(keyBytes, timestamp - backMs, timestamp + forwardMs);
      for (const partner of partners) {
        const own = valueForCallback(value, partner === partners.at(-1));
        const result = combine(own, others.decodeValue(partner.value), key);
        unmatched?.remove(partner.start, !isLeft, keyBytes, timestamp);
        next(newMessage(key, result, Math.max(timestamp, partner.start), headers));
      }
      if (!keepsUnmatched || partners.length > 0) return;
      if (timestamp + forwardMs < nowMs) return next(withValue(message, combine(value, null, key)));
      nextScan.timestamp = Math.min(nextScan.timestamp, timestamp);
      unmatched!.add(timestamp, isLeft, keyBytes, encodeBytes(valueCodec, value));
    };
  };
}

/**
 * Emits the unmatched records whose join window has closed. As in Java, the scan stops one record after it has seen an
 * open window on both sides, and the timestamp of the last visited record determines when the next scan runs.
 */
function emitUnmatched(
  join: StreamJoin,
  store: UnmatchedStore,
  nextScan: NextScan,
  { timestamp: nowMs, headers }: Message,
  next: Receiver,
): void {
  const openSides = new Set<boolean>();
  nextScan.timestamp = Infinity;
  for (const { timestamp, isLeft, key, values } of store.all()) {
    nextScan.timestamp = timestamp;
    if (openSides.size === 2) return;
    if (timestamp + (isLeft ? join.afterMs : join.beforeMs) + join.graceMs >= nowMs) {
      // Java's scan of a left join never stops early, so schedule the next scan by the last record, as Java does.
      if (join.type === 'left') nextScan.timestamp = store.lastTimestamp;
      if (join.type === 'left' || (openSides.add(isLeft).size === 2 && values.length > 1)) return;
      continue;
    }
    // Remove the records before joining them, so that a joiner that throws for them is not called again.
    store.remove(timestamp, isLeft, key, nowMs);
    for (const bytes of values) {
      const value = store.decodeSide(isLeft, bytes);
      const joinKey = store.decodeKey(key);
      const result = isLeft ? join.joiner(value, null, joinKey) : join.joiner(null, value, joinKey);
      next(newMessage(joinKey, result, timestamp, headers));
    }
  }
}
