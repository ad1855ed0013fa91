/** The steps that aggregate grouped streams, cogroups and regrouped tables. */
import {
  type InternalCodec,
  sessionWindowedCodec,
  storedValueCodec,
  timeWindowedCodec,
} from '../codec.ts';
import { TopologyError } from '../errors.ts';
import {
  type Aggregation,
  aggregateStream,
  aggregateTable,
  regroup,
  regroupedCodec,
} from '../operators/aggregate.ts';
import type { Callback, OldValues, Operator } from '../operators/operator.ts';
import { aggregateSessions } from '../operators/session-windows.ts';
import { aggregateSlidingWindows } from '../operators/sliding-windows.ts';
import { type Pair, passThrough } from '../operators/stateless.ts';
import { storeView } from '../operators/table.ts';
import { aggregateTimeWindows, endOfWindow, type WindowSpec } from '../operators/time-windows.ts';
import {
  type StoreIdentity,
  type StorePlan,
  sessionPlan,
  tablePlan,
  windowPlan,
} from '../stores/store-plan.ts';
import {
  type BasePlan,
  type Graph,
  keyCodecOf,
  type Node,
  type StateOptions,
  type StreamPlan,
  valueCodecOf,
} from './graph.ts';
import { addInternalTopic, repartition, requireOriginalOrder } from './repartition.ts';
import { requireSameKeyEncoding } from './stream-join-steps.ts';
import { storeOf, type TablePlan } from './table-steps.ts';

/** A stream that is grouped by key. `name` names its repartition topic, which otherwise gets the name of the store. */
export type GroupedStream = StreamPlan & { readonly name: string | undefined };
export type GroupedTable = BasePlan & { readonly name: string | undefined };

export type Windowing = { readonly windows: WindowSpec; readonly emitsOnClose: boolean };

export type AggregationKind = 'count' | 'reduce' | 'aggregate';

/** The store of an aggregation, and what the steps that write to it need. */
type Aggregate = {
  readonly store: StorePlan;
  readonly keyCodec: InternalCodec;
  readonly graceMs: number | undefined;
  readonly oldValues: OldValues;
  readonly operator: (aggregation: Aggregation) => Operator;
};

function planAggregate(
  named: StoreIdentity,
  windowing: Windowing | null,
  options: StateOptions,
): Aggregate {
  const identity = { ...named, settings: options.settings };
  const oldValues = { isEnabled: false };
  if (windowing === null) {
    const store = tablePlan(identity, options.historyMs);
    const operator = (it: Aggregation): Operator => aggregateStream(store, it, oldValues);
    return { store, keyCodec: identity.keyCodec, graceMs: undefined, oldValues, operator };
  }
  const { kind, sizeMs, graceMs, alignment } = windowing.windows;
  const retentionMinMs =
    graceMs + (kind === 'sliding' ? 2 * sizeMs : (alignment?.sizeMaxMs ?? sizeMs));
  const { retentionMs = retentionMinMs } = options;
  if (retentionMs < retentionMinMs) {
    throw new TopologyError(
      `the retention of store "${identity.name}" is ${retentionMs} ms, but its windows need ${retentionMinMs} ms`,
    );
  }
  if (kind === 'session') {
    const store = sessionPlan(identity, retentionMs);
    return {
      ...{ store, oldValues, keyCodec: sessionWindowedCodec(identity.keyCodec) },
      graceMs: graceMs + sizeMs,
      operator: (aggregation) => aggregateSessions({ ...windowing, store, aggregation, oldValues }),
    };
  }
  const endOf = endOfWindow(windowing.windows);
  const store = windowPlan(identity, endOf, retentionMs);
  const aggregateWindows = kind === 'sliding' ? aggregateSlidingWindows : aggregateTimeWindows;
  return {
    ...{ store, oldValues, graceMs, keyCodec: timeWindowedCodec(identity.keyCodec, endOf) },
    operator: (aggregation) => aggregateWindows({ ...windowing, store, aggregation, oldValues }),
  };
}

function toTable(
  flow: BasePlan,
  { store, graceMs, oldValues }: Omit<Aggregate, 'operator'>,
): TablePlan {
  return {
    ...flow,
    graceMs,
    isVersioned: store.kind === 'versioned',
    store: () => store,
    view: () => storeView(store),
    enableOldValues: () => {
      oldValues.isEnabled = true;
      return true;
    },
  };
}

function resultCodec(
  grouped: BasePlan,
  kind: AggregationKind,
  options: StateOptions,
): InternalCodec | undefined {
  const { countCodec } = grouped.graph.options;
  return (
    options.value ?? { count: countCodec, reduce: grouped.valueCodec, aggregate: undefined }[kind]
  );
}

/**
 * Returns the name of an aggregation step. The name of the step also identifies its stream time in committed offsets,
 * so it should be stable.
 */
function stepNameOf(graph: Graph, options: StateOptions, kind: string): string | undefined {
  return (
    options.stepName ?? (graph.options.hasJavaNames ? undefined : `${options.storeName}-${kind}`)
  );
}

export function addAggregation(
  grouped: GroupedStream,
  kind: AggregationKind,
  aggregation: Aggregation,
  windowing: Windowing | null,
  options: StateOptions,
): TablePlan {
  const { graph } = grouped;
  graph.requireName(options.storeName, `${kind}()`);
  const prefix = kind === 'reduce' ? 'KSTREAM-REDUCE-' : 'KSTREAM-AGGREGATE-';
  const isMaterialized = options.materialized || options.retentionMs !== undefined;
  if (kind === 'count' && isMaterialized && options.storeName === undefined) {
    // Advance the counter of generated names, as Java's DSL does for such a `count()` unless it has sliding windows.
    if (windowing?.windows.kind !== 'sliding') graph.generateStoreName('');
  }
  const storeName = options.storeName ?? graph.generateStoreName(prefix);
  const name = graph.nameOr(stepNameOf(graph, options, kind), '', prefix);
  const valueCodec = resultCodec(grouped, kind, options);
  const keyCodec = options.key ?? keyCodecOf(grouped);
  const identity = { name: storeName, keyCodec, valueCodec: valueCodecOf({ graph, valueCodec }) };
  const aggregate = planAggregate(identity, windowing, options);
  const input = grouped.needsRepartition
    ? repartition(grouped, grouped.name ?? storeName, { key: grouped.keyCodec ?? keyCodec })
    : grouped;
  requireGrace(windowing, storeName, [input]);
  const node = addAggregator(input, name, aggregate, aggregation, options);
  const flow = { graph, node, keyCodec: aggregate.keyCodec, valueCodec, topics: input.topics };
  return toTable(flow, aggregate);
}

function requireGrace(
  windowing: Windowing | null,
  store: string,
  inputs: readonly BasePlan[],
): void {
  if (windowing?.windows.hasGrace === false)
    requireOriginalOrder(`the window of "${store}"`, inputs);
}

function addAggregator(
  input: BasePlan,
  name: string,
  aggregate: Aggregate,
  aggregation: Aggregation,
  { onError, onLate }: StateOptions,
): Node {
  return input.graph.add({
    name,
    parents: [input.node],
    operator: aggregate.operator(aggregation),
    stores: () => [aggregate.store],
    waitsForStreamTime: aggregate.graceMs !== undefined,
    onError,
    onLate,
  });
}

export type CogroupMember = { readonly grouped: GroupedStream; readonly add: Aggregation['add'] };

export function addCogroup(
  members: readonly CogroupMember[],
  shared: Omit<Aggregation, 'add'>,
  windowing: Windowing | null,
  options: StateOptions,
): TablePlan {
  const { graph } = members[0]!.grouped;
  const prefix = 'COGROUPKSTREAM-AGGREGATE-';
  graph.requireName(options.storeName, 'aggregate()');
  const storeName = options.storeName ?? graph.generateStoreName(prefix);
  // All cogrouped streams must use the same key codec, or equal keys would reach different tasks.
  const partitioned = members.find(({ grouped }) => !grouped.needsRepartition);
  const known = partitioned ?? members.find(({ grouped }) => grouped.keyCodec !== undefined);
  const keyCodec = options.key ?? known?.grouped.keyCodec ?? graph.options.defaultKeyCodec;
  const valueCodec = options.value;
  const identity = { name: storeName, keyCodec, valueCodec: valueCodecOf({ graph, valueCodec }) };
  const aggregate = planAggregate(identity, windowing, options);
  let unnamedCount = 0;
  const inputs = members.map(({ grouped }) => {
    if (!grouped.needsRepartition) {
      requireSameKeyEncoding(partitioned!.grouped, grouped);
      return grouped;
    }
    const fallback = (): string =>
      unnamedCount++ === 0 ? storeName : `${storeName}-${unnamedCount}`;
    return repartition(grouped, grouped.name ?? fallback(), { key: keyCodec });
  });
  requireGrace(windowing, storeName, inputs);
  const topics = graph.copartition(...inputs.map((input) => input.topics));
  const stepName = stepNameOf(graph, options, 'aggregate');
  const parents = members.map(({ add }, at) => {
    const name = graph.nameOr(stepName, `-cogroup-agg-${at}`, prefix);
    return addAggregator(inputs[at]!, name, aggregate, { ...shared, add }, options);
  });
  const name = graph.nameOr(stepName, '-cogroup-merge', 'COGROUPKSTREAM-MERGE-');
  const node = graph.add({ name, parents, operator: passThrough });
  return toTable({ graph, node, keyCodec: aggregate.keyCodec, valueCodec, topics }, aggregate);
}

export function addTableGroupBy(
  table: TablePlan,
  selector: Callback<Pair>,
  { stepName: name, key, value, onError }: StateOptions,
): GroupedTable {
  const { graph, topics } = table;
  const node = graph.add({
    name: graph.nameOr(name, '', 'KTABLE-SELECT-'),
    parents: [table.node],
    operator: regroup(selector, keyCodecOf({ graph, keyCodec: key }), table.isVersioned),
    onError,
  });
  table.enableOldValues(true);
  return { graph, node, keyCodec: key, valueCodec: value, topics, name };
}

export function addTableAggregation(
  grouped: GroupedTable,
  kind: AggregationKind,
  aggregation: Aggregation,
  options: StateOptions,
): TablePlan {
  const { graph } = grouped;
  graph.requireName(options.storeName, `${kind}()`);
  const storeName = options.storeName ?? graph.generateStoreName('KTABLE-AGGREGATE-');
  const stepName = stepNameOf(graph, options, kind);
  const sinkName = graph.nameOr(stepName, '-sink', 'KSTREAM-SINK-');
  const sourceName = graph.nameOr(stepName, '-source', 'KSTREAM-SOURCE-');
  const name = graph.nameOr(
    stepName,
    '',
    kind === 'reduce' ? 'KTABLE-REDUCE-' : 'KTABLE-AGGREGATE-',
  );
  const topic = graph.internalTopic(`${grouped.name ?? storeName}-repartition`);
  const keyCodec = grouped.keyCodec ?? options.key ?? graph.options.defaultKeyCodec;
  const existing = graph.repartitionByTopic.get(topic);
  const source =
    existing?.parent === grouped.node
      ? existing.source
      : addInternalTopic(graph, [grouped.node], {
          ...{ topic, sinkName, sourceName, keyCodec },
          valueCodec: regroupedCodec(storedValueCodec(valueCodecOf(grouped))),
        });
  const codecs = {
    keyCodec: options.key ?? keyCodec,
    valueCodec: resultCodec(grouped, kind, options),
  };
  const store = storeOf({ graph, ...codecs }, storeName, options);
  const oldValues = { isEnabled: false };
  const node = graph.add({
    name,
    parents: [source],
    operator: aggregateTable(store, aggregation, oldValues),
    stores: () => [store],
    onError: options.onError,
  });
  const aggregate = { store, keyCodec, graceMs: undefined, oldValues };
  return toTable({ graph, node, topics: [topic], ...codecs }, aggregate);
}
