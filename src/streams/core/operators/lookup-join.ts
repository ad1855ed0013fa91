/** The join of a stream with a table or a global table. Only stream records produce results. */
import { encodeBytes } from '../codec.ts';
import { type Message, newMessage, withValue } from '../message.ts';
import { originOf } from '../stores/buffered-record.ts';
import type { GraceBuffer } from '../stores/grace-buffer.ts';
import type { StorePlan } from '../stores/store-plan.ts';
import {
  type Callback,
  type Combiner,
  type Operator,
  type TableView,
  withOrigin,
} from './operator.ts';

export type LookupJoin = {
  readonly isLeft: boolean;
  readonly joiner: Combiner;
  readonly table: TableView;
  /** Returns the key to look up. */
  readonly tableKey: Callback;
  /**
   * The grace period and its buffer, which delay stream records so that late versions of table rows can arrive. Null
   * without a grace period.
   */
  readonly grace: { readonly ms: number; readonly buffer: StorePlan<GraceBuffer> } | null;
};

export function lookupJoin({ isLeft, joiner, table, tableKey, grace }: LookupJoin): Operator {
  return (task, { next }) => {
    const lookup = table.open(task);
    const buffer = grace && task.store(grace.buffer);
    const join = (message: Message, key: unknown): void => {
      const row = key === null ? undefined : lookup(key, message.timestamp);
      if (row === undefined && !isLeft) return;
      next(withValue(message, joiner(message.value, row?.value ?? null, message.key)));
    };
    return (message) => {
      const { value, timestamp, headers } = message;
      if (value === null) return task.drop('null-value');
      const key = tableKey(value, message.key) ?? null;
      if (key === null && !isLeft) return task.drop('null-key');
      if (!buffer || key === null || timestamp < buffer.observedMs - grace.ms) {
        return join(message, key);
      }
      const newValue = encodeBytes(buffer.valueCodec, value);
      const { origin, wallMs } = task;
      buffer.add(
        encodeBytes(buffer.keyCodec, key),
        { timestamp, origin, headers, priorValue: null, oldValue: null, newValue, bufferTimeMs: 0 },
        wallMs,
      );
      for (;;) {
        const due = buffer.takeFirst(buffer.observedMs - grace.ms, wallMs);
        if (due === undefined) return;
        const { record } = due;
        const dueKey = buffer.decodeKey(due.key);
        const dueValue = buffer.decodeValue(record.newValue);
        withOrigin(task, originOf(due.key, record), () =>
          join(newMessage(dueKey, dueValue, record.timestamp, record.headers), dueKey),
        );
      }
    };
  };
}
