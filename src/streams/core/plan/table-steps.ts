/**
 * The steps that create and transform tables.
 *
 * A table is stored, and its updates carry old values, only if a step downstream needs that. The rules
 * are Java's, because they decide which changelogs exist and which redundant deletions are emitted.
 */
import { TopologyError } from '../errors.ts';
import { withValue } from '../message.ts';
import type { Callback, Operator, TableView } from '../operators/operator.ts';
import { holds, requireSync } from '../operators/stateless.ts';
import { suppress, suppressedView } from '../operators/suppress.ts';
import {
  type Materialization,
  mappedView,
  mapRows,
  storeView,
  tableSource,
} from '../operators/table.ts';
import type { TableStore } from '../stores/key-value-store.ts';
import { bufferPlan, keyValuePlan, type StorePlan, tablePlan } from '../stores/store-plan.ts';
import { SuppressBuffer } from '../stores/suppress-buffer.ts';
import {
  type BasePlan,
  type GlobalTablePlan,
  type Graph,
  keyCodecOf,
  type SourceTopic,
  type StateOptions,
  type StepOptions,
  type StreamPlan,
  valueCodecOf,
} from './graph.ts';
import { repartition } from './repartition.ts';
import { addSource } from './stream-steps.ts';

export type TablePlan = BasePlan & {
  readonly isVersioned: boolean;
  /** How long after its end a window of this table closes. Undefined if the table is not windowed. */
  readonly graceMs: number | undefined;
  /** Returns the store that holds exactly this table's rows, if there is one. */
  readonly store: () => StorePlan | null;
  /**
   * Returns the view through which a join looks up this table's rows. Calling it can add a store to this table or to a
   * table upstream.
   */
  readonly view: () => TableView;
  /**
   * Asks the table to send old values with its updates, and returns whether it now does. If that requires a store that
   * does not exist yet, the store is added only if `isForced` is true.
   */
  readonly enableOldValues: (isForced: boolean) => boolean;
};

export function storeOf(
  flow: Pick<BasePlan, 'graph' | 'keyCodec' | 'valueCodec'>,
  name: string,
  { historyMs, settings }: StateOptions,
): StorePlan<TableStore> {
  return tablePlan(
    { name, keyCodec: keyCodecOf(flow), valueCodec: valueCodecOf(flow), settings },
    historyMs,
  );
}

/** Throws if a step without a store has options for one. */
export function rejectStoreSettings({ settings }: StateOptions): void {
  if (settings === undefined) return;
  throw new TopologyError(
    'the options "cache", "storage" and "changelog" need a store: add the option "name"',
  );
}

export function storesOf(table: Materialization): () => StorePlan[] {
  return () => (table.store === null ? [] : [table.store]);
}

/** Adds the step that turns the records of `input` into a table. */
export function addTableSource(
  input: BasePlan,
  name: string,
  storeName: string,
  options: StateOptions,
): TablePlan {
  const { graph, topics } = input;
  const codecs = {
    keyCodec: options.key ?? input.keyCodec,
    valueCodec: options.value ?? input.valueCodec,
  };
  const store = storeOf({ graph, ...codecs }, storeName, options);
  const isVersioned = options.historyMs !== undefined;
  const table: Materialization = {
    store: options.storeName !== undefined || isVersioned ? store : null,
    oldValues: { isEnabled: false },
  };
  const node = graph.add({
    name,
    parents: [input.node],
    operator: tableSource(table),
    stores: storesOf(table),
    onError: options.onError,
  });
  return {
    ...{ graph, node, topics, isVersioned, graceMs: undefined, ...codecs },
    store: () => table.store,
    view: () => {
      table.store = store;
      return storeView(store);
    },
    enableOldValues: (isForced) => {
      if (!isForced && table.store === null) return false;
      table.store = store;
      table.oldValues.isEnabled = true;
      return true;
    },
  };
}

/**
 * Returns the store name of a source table. Without Java's generated names, the default is the topic name, which is
 * stable.
 */
function sourceStoreName(graph: Graph, topic: string, { storeName }: StateOptions): string {
  return storeName ?? (graph.options.hasJavaNames ? graph.generateStoreName(`${topic}-`) : topic);
}

export function addTable(graph: Graph, source: SourceTopic, options: StateOptions): TablePlan {
  const { topic, keyCodec, valueCodec } = source;
  const storeName = sourceStoreName(graph, topic, options);
  const sourceName = graph.nameOr(options.stepName, '-source', 'KSTREAM-SOURCE-');
  const name = graph.nameOr(options.stepName, '', 'KTABLE-SOURCE-');
  const node = addSource(graph, sourceName, [source], options.onError);
  const input = { graph, node, keyCodec, valueCodec, topics: [topic] };
  return addTableSource(input, name, storeName, options);
}

export function addGlobalTable(
  graph: Graph,
  source: SourceTopic,
  options: StateOptions,
  custom?: Required<Pick<GlobalTablePlan, 'store' | 'update'>>,
): GlobalTablePlan {
  const { keyCodec, valueCodec } = source;
  const name = custom?.store.name ?? sourceStoreName(graph, source.topic, options);
  const table = {
    source,
    store: keyValuePlan({ name, keyCodec, valueCodec, settings: options.settings }),
    ...custom,
    position: graph.nodeByName.size,
    sourceName: graph.generateName('KSTREAM-SOURCE-'),
    name: graph.generateName('KTABLE-SOURCE-'),
    onError: options.onError,
  };
  graph.globalTables.push(table);
  return table;
}

export function addToTable(stream: StreamPlan, options: StateOptions): TablePlan {
  const { graph } = stream;
  graph.requireName(options.storeName, 'toTable()');
  const name = graph.nameOr(options.stepName, '', 'KSTREAM-TOTABLE-');
  const storeName = options.storeName ?? graph.generateStoreName('KSTREAM-TOTABLE-');
  const input = stream.needsRepartition ? repartition(stream, name, options) : stream;
  return addTableSource(input, name, storeName, options);
}

export function addToStream(table: TablePlan, { name }: StepOptions): StreamPlan {
  const { graph, keyCodec, valueCodec, topics } = table;
  const operator: Operator =
    (_task, { next }) =>
    (update) =>
      next(withValue(update, update.value));
  const nodeName = graph.nameOr(name, '', 'KTABLE-TOSTREAM-');
  const node = graph.add({ name: nodeName, parents: [table.node], operator });
  return { graph, node, keyCodec, valueCodec, topics, needsRepartition: false };
}

export function addTableFilter(
  parent: TablePlan,
  predicate: Callback,
  keeps: boolean,
  options: StateOptions,
): TablePlan {
  const mapper: Callback = (value, key) =>
    holds(predicate, value, key, 'filter') === keeps ? value : null;
  return addRowMapping(parent, 'FILTER', mapper, options);
}

export function addTableMapValues(
  parent: TablePlan,
  mapper: Callback,
  options: StateOptions,
): TablePlan {
  const checked: Callback = (value, key) => requireSync(mapper(value, key), 'mapValues');
  return addRowMapping({ ...parent, valueCodec: undefined }, 'MAPVALUES', checked, options);
}

function addRowMapping(
  parent: TablePlan,
  kind: 'FILTER' | 'MAPVALUES',
  mapper: Callback,
  options: StateOptions,
): TablePlan {
  const { graph } = parent;
  const { storeName, historyMs } = options;
  if (historyMs !== undefined && storeName === undefined) {
    throw new TopologyError('a table with the option "history" needs the option "name"');
  }
  if (storeName === undefined) rejectStoreSettings(options);
  if (options.materialized && storeName === undefined) graph.generateStoreName('');
  const codecs = {
    keyCodec: options.key ?? parent.keyCodec,
    valueCodec: options.value ?? parent.valueCodec,
  };
  const store = storeName === undefined ? null : storeOf({ graph, ...codecs }, storeName, options);
  const isFilter = kind === 'FILTER';
  const oldValues = { isEnabled: isFilter && parent.enableOldValues(false) };
  const table = { store, oldValues };
  const node = graph.add({
    name: graph.nameOr(options.stepName, '', `KTABLE-${kind}-`),
    parents: [parent.node],
    // Keep all deletions of a versioned table, even of absent rows, because each deletion is a version.
    operator: mapRows(mapper, table, isFilter && !parent.isVersioned),
    stores: storesOf(table),
    onError: options.onError,
  });
  return {
    ...parent,
    ...codecs,
    node,
    isVersioned: store === null ? parent.isVersioned : historyMs !== undefined,
    store: () => store,
    view: () => (store === null ? mappedView(parent.view(), mapper) : storeView(store)),
    enableOldValues: (isForced) => {
      if (store !== null || parent.enableOldValues(isForced)) oldValues.isEnabled = true;
      return oldValues.isEnabled;
    },
  };
}

export type SuppressOptions = {
  readonly name: string | undefined;
  /** How long an update is suppressed, in ms. If undefined, the update is suppressed until its window closes. */
  readonly timeLimitMs: number | undefined;
  readonly maxRecords: number;
  readonly settings: StateOptions['settings'];
};

export function addSuppress(parent: TablePlan, options: SuppressOptions): TablePlan {
  const { graph } = parent;
  const { timeLimitMs, maxRecords } = options;
  const waitMs = timeLimitMs ?? parent.graceMs;
  graph.requireName(options.name, 'suppress()');
  if (parent.isVersioned) throw new TopologyError('suppress() does not support versioned tables');
  if (waitMs === undefined) {
    throw new TopologyError("suppress({ until: 'windowCloses' }) needs a windowed aggregation");
  }
  const name = options.name ?? graph.generateName('KTABLE-SUPPRESS-');
  const buffer = bufferPlan(
    {
      name:
        options.name === undefined ? graph.generateStoreName('KTABLE-SUPPRESS-') : `${name}-store`,
      keyCodec: keyCodecOf(parent),
      valueCodec: valueCodecOf(parent),
      settings: options.settings,
    },
    (host) => new SuppressBuffer(host),
  );
  parent.enableOldValues(true);
  const node = graph.add({
    name,
    parents: [parent.node],
    operator: suppress({
      buffer,
      isUntilWindowCloses: timeLimitMs === undefined,
      waitMs,
      maxRecords,
    }),
    stores: () => [buffer],
    waitsForStreamTime: true,
  });
  return { ...parent, node, store: () => null, view: () => suppressedView(parent.view(), buffer) };
}
