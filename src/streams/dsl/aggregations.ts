/** Implements the grouped and windowed interfaces of the DSL. `wrap` turns a planned table into a `KTable`. */
import { TopologyError } from '../core/errors.ts';
import type { Aggregation } from '../core/operators/aggregate.ts';
import type { Combiner } from '../core/operators/operator.ts';
import {
  type AggregationKind,
  addAggregation,
  addCogroup,
  addTableAggregation,
  type CogroupMember,
  type GroupedStream,
  type GroupedTable,
  type Windowing,
} from '../core/plan/aggregation-steps.ts';
import type { StateOptions } from '../core/plan/graph.ts';
import type { TablePlan } from '../core/plan/table-steps.ts';
import { Options, syncCallback } from './check-options.ts';
import { requireWindows, stateOptions, TABLE_OPTIONS, WINDOW_OPTIONS } from './step-options.ts';

type Wrap = (table: TablePlan) => unknown;

const COUNT: Aggregation = {
  initial: () => 0,
  add: (count) => (count as number) + 1,
  subtract: (count) => (count as number) - 1,
  merge: (a, b) => (a as number) + (b as number),
};

function reduction(reducer: Combiner): Aggregation {
  syncCallback('reduce()', reducer);
  const add: Combiner = (result, value, key) =>
    result === null ? value : reducer(result, value, key);
  return { initial: () => null, add, merge: add };
}

function checked<Callbacks extends object>(callbacks: Callbacks): Callbacks {
  for (const [role, callback] of Object.entries(callbacks))
    syncCallback(`aggregate() (${role})`, callback);
  return callbacks;
}

function storeOptions(
  kind: AggregationKind,
  options: unknown,
  windowing: Windowing | null,
): StateOptions {
  const known = windowing === null ? TABLE_OPTIONS : WINDOW_OPTIONS;
  return stateOptions(new Options(`${kind}()`, options, known), 'store');
}

/**
 * Splits the remaining arguments into the merger and the options. Only session windows take a merger, which comes
 * first.
 */
function splitMerger(
  windowing: Windowing | null,
  rest: unknown[],
): [{ merge?: Combiner }, unknown] {
  return windowing?.windows.kind === 'session'
    ? [{ merge: rest[0] as Combiner }, rest[1]]
    : [{}, rest[0]];
}

class StreamAggregations {
  readonly plan: GroupedStream;
  protected readonly wrap: Wrap;
  private readonly windowing: Windowing | null;

  constructor(plan: GroupedStream, wrap: Wrap, windowing: Windowing | null = null) {
    this.plan = plan;
    this.wrap = wrap;
    this.windowing = windowing;
  }

  count(options: unknown): unknown {
    return this.add('count', COUNT, options);
  }

  reduce(reducer: Combiner, options: unknown): unknown {
    return this.add('reduce', reduction(reducer), options);
  }

  aggregate(initial: () => unknown, add: Combiner, ...rest: unknown[]): unknown {
    const [merger, options] = splitMerger(this.windowing, rest);
    return this.add('aggregate', checked({ initial, add, ...merger }), options);
  }

  private add(kind: AggregationKind, aggregation: Aggregation, options: unknown): unknown {
    const { plan, windowing } = this;
    return this.wrap(
      addAggregation(plan, kind, aggregation, windowing, storeOptions(kind, options, windowing)),
    );
  }
}

export class GroupedStreamDsl extends StreamAggregations {
  windowedBy(windows: unknown, options: unknown): unknown {
    const emit = new Options('windowedBy()', options, ['emit']).oneOf('emit', ['update', 'close']);
    const windowing = { windows: requireWindows(windows), emitsOnClose: emit === 'close' };
    return new StreamAggregations(this.plan, this.wrap, windowing);
  }

  cogroup(add: Combiner): unknown {
    return new CogroupDsl([{ grouped: this.plan, add: syncCallback('cogroup()', add) }], this.wrap);
  }
}

class CogroupDsl {
  private readonly members: readonly CogroupMember[];
  private readonly wrap: Wrap;

  constructor(members: readonly CogroupMember[], wrap: Wrap) {
    this.members = members;
    this.wrap = wrap;
  }

  cogroup(other: unknown, add: Combiner): CogroupDsl {
    if (
      !(other instanceof GroupedStreamDsl) ||
      other.plan.graph !== this.members[0]!.grouped.graph
    ) {
      throw new TopologyError('cogroup() expects a grouped stream of the same application');
    }
    const member = { grouped: other.plan, add: syncCallback('cogroup()', add) };
    return new CogroupDsl([...this.members, member], this.wrap);
  }

  aggregate(initial: () => unknown, options: unknown): unknown {
    return this.add(null, initial, [options]);
  }

  windowedBy(windows: unknown, options: unknown): unknown {
    if (options !== undefined) throw new TopologyError('windowedBy() of a cogroup has no options');
    const windowing = { windows: requireWindows(windows), emitsOnClose: false };
    return {
      aggregate: (initial: () => unknown, ...rest: unknown[]) => this.add(windowing, initial, rest),
    };
  }

  private add(windowing: Windowing | null, initial: () => unknown, rest: unknown[]): unknown {
    const [merger, options] = splitMerger(windowing, rest);
    const state = storeOptions('aggregate', options, windowing);
    return this.wrap(addCogroup(this.members, checked({ initial, ...merger }), windowing, state));
  }
}

export class GroupedTableDsl {
  private readonly plan: GroupedTable;
  private readonly wrap: Wrap;

  constructor(plan: GroupedTable, wrap: Wrap) {
    this.plan = plan;
    this.wrap = wrap;
  }

  count(options: unknown): unknown {
    return this.add('count', COUNT, options);
  }

  reduce(add: Combiner, subtract: Combiner, options: unknown): unknown {
    return this.add(
      'reduce',
      { ...reduction(add), subtract: syncCallback('reduce()', subtract) },
      options,
    );
  }

  aggregate(initial: () => unknown, add: Combiner, subtract: Combiner, options: unknown): unknown {
    return this.add('aggregate', checked({ initial, add, subtract }), options);
  }

  private add(kind: AggregationKind, aggregation: Aggregation, options: unknown): unknown {
    return this.wrap(
      addTableAggregation(this.plan, kind, aggregation, storeOptions(kind, options, null)),
    );
  }
}
