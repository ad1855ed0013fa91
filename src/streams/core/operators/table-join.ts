/** The join of two tables by primary key. An update of either side looks up the other side's row. */
import { copyValue, NO_TIME, newMessage } from '../message.ts';
import type { Combiner, OldValues, Operator, TableView } from './operator.ts';
import type { JoinType } from './stream-join.ts';

export type TableJoin = {
  readonly type: JoinType;
  readonly joiner: Combiner;
  readonly left: TableView;
  readonly right: TableView;
  readonly oldValues: OldValues;
};

/**
 * Returns the joiner's result for a left and a right value. Returns null if a value that the join type requires is
 * null, such as either value in an inner join.
 */
function joinRow(
  { type, joiner }: TableJoin,
  left: unknown,
  right: unknown,
  key: unknown,
): unknown {
  const isMissing =
    left === null ? type !== 'outer' || right === null : right === null && type === 'inner';
  return isMissing ? null : (joiner(left, right, key) ?? null);
}

export function joinTableSide(join: TableJoin, isLeft: boolean, isVersioned: boolean): Operator {
  const needsOther = join.type === 'inner' || (join.type === 'left' && !isLeft);
  const combine: Combiner = (own, other, key) =>
    isLeft ? joinRow(join, own, other, key) : joinRow(join, other, own, key);
  return (task, { next }) => {
    const lookup = (isLeft ? join.right : join.left).open(task);
    return ({ key, value, timestamp, headers, oldValue, isLatest }) => {
      if (isVersioned && !isLatest) return task.drop('stale');
      const row = lookup(key);
      if (row === undefined && (needsOther || (value === null && oldValue === null))) return;
      const other = row?.value ?? null;
      const old = join.oldValues.isEnabled ? combine(oldValue, copyValue(other), key) : null;
      const resultMs = Math.max(timestamp, row?.timestamp ?? NO_TIME);
      next(newMessage(key, combine(value, other, key), resultMs, headers, old, isLatest));
    };
  };
}

/** Returns a view of a table join that has no store. Each lookup reads both tables and joins their rows. */
export function joinedView(join: TableJoin): TableView {
  return {
    stores: [...new Set([...join.left.stores, ...join.right.stores])],
    open: (task) => {
      const [lookupLeft, lookupRight] = [join.left.open(task), join.right.open(task)];
      return (key) => {
        const [left, right] = [lookupLeft(key), lookupRight(key)];
        const value = joinRow(join, left?.value ?? null, right?.value ?? null, key);
        const timestamp = Math.max(left?.timestamp ?? NO_TIME, right?.timestamp ?? NO_TIME);
        return value === null ? undefined : { value, timestamp };
      };
    },
  };
}
