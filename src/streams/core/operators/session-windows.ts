/** Aggregations in session windows. A record merges all sessions within the gap into one. */
import { encodeBytes } from '../codec.ts';
import { NO_HEADERS, newMessage } from '../message.ts';
import type { SessionStore } from '../stores/session-store.ts';
import { advanceStreamTime, type Operator } from './operator.ts';
import { finalResults, updatesOf, type WindowedAggregation } from './time-windows.ts';

export function aggregateSessions(spec: WindowedAggregation<SessionStore>): Operator {
  const { sizeMs: gapMs, graceMs } = spec.windows;
  const { initial, add, merge } = spec.aggregation;
  return (task, { next }, step) => {
    const store = task.store(spec.store);
    const observed = task.observedTime(step);
    const downstream = updatesOf(spec, next);
    const emitClosed = finalResults(task, spec, next, (afterMs, closeMs) =>
      store.endingBetween(afterMs, closeMs - 1),
    );
    return (message) => {
      const { key, value, timestamp } = message;
      if (key === null) return task.drop('null-key');
      const keyBytes = encodeBytes(store.keyCodec, key);
      store.checkTimestamp(timestamp);
      const closeMs = advanceStreamTime(observed, message) - graceMs - gapMs;
      const sessions = store.overlapping(keyBytes, timestamp - gapMs, timestamp + gapMs);
      const start = Math.min(timestamp, sessions[0]?.start ?? timestamp);
      const end = Math.max(timestamp, sessions.at(-1)?.end ?? timestamp);
      if (end < closeMs) return task.dropLate(step, message, observed.ms);

      // The callbacks run before the first write, so a record that fails changes nothing.
      let result = initial();
      for (const session of sessions)
        result = merge!(result, store.decodeValue(session.value), key);
      result = add(result, value, key);
      const update = newMessage({ key, start, end }, result, end, NO_HEADERS);
      if (update.value !== null && sessions.length > 0) store.check(keyBytes, update, timestamp);

      for (const session of start === end ? [] : sessions) {
        const window = { key, start: session.start, end: session.end };
        const oldValue = downstream?.sendsOldValues ? store.decodeValue(session.value) : null;
        const removal = newMessage(window, null, session.end, NO_HEADERS, oldValue);
        store.put(keyBytes, removal, timestamp, downstream);
      }
      store.put(keyBytes, update, timestamp, downstream);
      emitClosed(closeMs, message);
      store.expire();
    };
  };
}
