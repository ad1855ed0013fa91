/**
 * Implements `KStream`, `KTable` and `GlobalKTable`. These classes validate arguments and call the plan;
 * the types and the documentation are in `api/dsl.ts`.
 */
import { messageOf } from '../../base/error-message.ts';
import { TopologyError } from '../core/errors.ts';
import type { Callback, Combiner, Operator } from '../core/operators/operator.ts';
import * as stateless from '../core/operators/stateless.ts';
import type { JoinType } from '../core/operators/stream-join.ts';
import { addTableGroupBy } from '../core/plan/aggregation-steps.ts';
import type { AsyncStep, GlobalTablePlan, Graph, StreamPlan } from '../core/plan/graph.ts';
import { repartition } from '../core/plan/repartition.ts';
import {
  addGlobalJoin,
  addStreamJoin,
  addStreamTableJoin,
} from '../core/plan/stream-join-steps.ts';
import {
  addDynamicSink,
  addMerge,
  addSink,
  addSplit,
  addStreamStep,
  type ChangedParts,
} from '../core/plan/stream-steps.ts';
import { addForeignKeyJoin, addTableJoin } from '../core/plan/table-join-steps.ts';
import {
  addSuppress,
  addTableFilter,
  addTableMapValues,
  addToStream,
  addToTable,
  type TablePlan,
} from '../core/plan/table-steps.ts';
import type { StorePlan } from '../core/stores/store-plan.ts';
import { GroupedStreamDsl, GroupedTableDsl } from './aggregations.ts';
import { invalid, Options, syncCallback } from './check-options.ts';
import { type AnyProcessor, processOperator } from './process.ts';
import { QueryableStore, requireStore } from './queryable-store.ts';
import {
  ASYNC_OPTIONS,
  asyncStep,
  BUFFER_OPTIONS,
  joinWindow,
  NAME_OPTIONS,
  requireTopic,
  STEP_OPTIONS,
  stateOptions,
  stepOptions,
  storeSettings,
  TABLE_OPTIONS,
  type TopicCodecs,
} from './step-options.ts';

const JOIN_METHODS: Readonly<Record<JoinType, string>> = {
  inner: 'join()',
  left: 'leftJoin()',
  outer: 'outerJoin()',
};

const wrapTable = (plan: TablePlan): TableDsl => new TableDsl(plan);

function requireSameGraph(subject: string, own: Graph, other: Graph): void {
  if (own !== other) throw new TopologyError(`${subject} cannot combine two applications`);
}

export class StreamDsl {
  readonly plan: StreamPlan;

  constructor(plan: StreamPlan) {
    this.plan = plan;
  }

  filter(test: Callback, options: unknown): StreamDsl {
    return this.step('filter', 'FILTER', 'nothing', test, stateless.filter(test, true), options);
  }

  filterNot(test: Callback, options: unknown): StreamDsl {
    return this.step(
      'filterNot',
      'FILTER',
      'nothing',
      test,
      stateless.filter(test, false),
      options,
    );
  }

  mapValues(mapper: Callback, options: unknown): StreamDsl {
    return this.step(
      'mapValues',
      'MAPVALUES',
      'value',
      mapper,
      stateless.mapValues(mapper),
      options,
    );
  }

  flatMapValues(mapper: Callback<Iterable<unknown>>, options: unknown): StreamDsl {
    const operator = stateless.flatMapValues(mapper);
    return this.step('flatMapValues', 'FLATMAPVALUES', 'value', mapper, operator, options);
  }

  selectKey(selector: Callback, options: unknown): StreamDsl {
    return this.step(
      'selectKey',
      'KEY-SELECT',
      'key',
      selector,
      stateless.selectKey(selector),
      options,
    );
  }

  map(mapper: Callback<stateless.Pair>, options: unknown): StreamDsl {
    const operator = stateless.flatMap((value, key) => [mapper(value, key)]);
    return this.step('map', 'MAP', 'both', mapper, operator, options);
  }

  flatMap(mapper: Callback<Iterable<stateless.Pair>>, options: unknown): StreamDsl {
    return this.step('flatMap', 'FLATMAP', 'both', mapper, stateless.flatMap(mapper), options);
  }

  peek(action: Callback, options: unknown): StreamDsl {
    return this.step('peek', 'PEEK', 'nothing', action, stateless.peek(action), options);
  }

  foreach(action: Callback, options: unknown): void {
    this.step('foreach', 'FOREACH', 'nothing', action, stateless.peek(action), options);
  }

  mapValuesAsync(mapper: AsyncStep['callback'], options: unknown): StreamDsl {
    return this.asyncStep('mapValuesAsync()', 'MAPVALUES-ASYNC', mapper, options);
  }

  foreachAsync(action: AsyncStep['callback'], options: unknown): void {
    this.asyncStep('foreachAsync()', 'FOREACH-ASYNC', action, options);
  }

  merge(other: unknown, options: unknown): StreamDsl {
    if (!(other instanceof StreamDsl)) throw invalid('the argument of merge()', 'a stream', other);
    requireSameGraph('merge()', this.plan.graph, other.plan.graph);
    return new StreamDsl(
      addMerge(this.plan, other.plan, new Options('merge()', options, ['name']).name()),
    );
  }

  split(options: unknown): unknown {
    const addBranch = addSplit(
      this.plan,
      stepOptions(new Options('split()', options, STEP_OPTIONS)),
    );
    const streamByName = new Map<string, StreamDsl>();
    const add = (name: string, test: Callback | null): void => {
      if (typeof name !== 'string' || streamByName.has(name)) {
        throw invalid('the name of a branch', 'a string that no other branch has', name);
      }
      streamByName.set(name, new StreamDsl(addBranch(test)));
    };
    const branched = {
      branch: (name: string, test: Callback): unknown => {
        add(name, syncCallback('branch()', test));
        return branched;
      },
      defaultBranch: (name: string): unknown => {
        add(name, null);
        return Object.fromEntries(streamByName);
      },
      noDefaultBranch: (): unknown => Object.fromEntries(streamByName),
    };
    return branched;
  }

  repartition(settings: unknown): StreamDsl {
    const { graph } = this.plan;
    const known = [...STEP_OPTIONS, 'key', 'value', 'partitions', 'partitioner'];
    const options = new Options('repartition()', settings, known);
    graph.requireName(options.name(), 'repartition()', 'creates a topic');
    const prefix = options.name() ?? graph.generateName('KSTREAM-REPARTITION-');
    return new StreamDsl(
      repartition(this.plan, prefix, {
        key: options.codec('key'),
        value: options.codec('value'),
        partitions: options.integer('partitions', 1, 100_000),
        partitioner: options.callback<stateless.Partitioner>('partitioner'),
        onError: options.onError(),
      }),
    );
  }

  to(topic: unknown, settings: unknown): void {
    if (typeof topic === 'function') {
      const select = syncCallback('to()', topic as Callback);
      const options = stepOptions(new Options('to() with a function', settings, STEP_OPTIONS));
      addDynamicSink(this.plan, (value, key) => selectedTopic(select(value, key)), options);
      return;
    }
    const options = new Options('to()', settings, [...STEP_OPTIONS, 'partitioner']);
    const partitioner = options.callback<stateless.Partitioner>('partitioner');
    addSink(this.plan, { ...requireTopic('to()', topic), partitioner }, stepOptions(options));
  }

  toTable(options: unknown): TableDsl {
    return wrapTable(
      addToTable(this.plan, stateOptions(new Options('toTable()', options, TABLE_OPTIONS), 'both')),
    );
  }

  groupByKey(options: unknown): GroupedStreamDsl {
    return group(this.plan, new Options('groupByKey()', options, ['name', 'key', 'value']));
  }

  groupBy(selector: Callback, settings: unknown): GroupedStreamDsl {
    const options = new Options('groupBy()', settings, [...STEP_OPTIONS, 'key', 'value']);
    const operator = stateless.selectKey(syncCallback('groupBy()', selector));
    return group(
      addStreamStep(this.plan, 'KEY-SELECT', 'key', { operator }, stepOptions(options)),
      options,
    );
  }

  join(other: unknown, joiner: Combiner, options: unknown): StreamDsl {
    return new StreamDsl(joinStream(this.plan, other, 'inner', joiner, options));
  }

  leftJoin(other: unknown, joiner: Combiner, options: unknown): StreamDsl {
    return new StreamDsl(joinStream(this.plan, other, 'left', joiner, options));
  }

  outerJoin(other: unknown, joiner: Combiner, options: unknown): StreamDsl {
    return new StreamDsl(joinStream(this.plan, other, 'outer', joiner, options));
  }

  process(processor: AnyProcessor, options: unknown): StreamDsl {
    return this.processStep('process()', 'PROCESSOR', 'both', processor, options);
  }

  processValues(processor: AnyProcessor, options: unknown): StreamDsl {
    return this.processStep('processValues()', 'PROCESSVALUES', 'value', processor, options);
  }

  private step(
    method: string,
    kind: string,
    changes: ChangedParts,
    callback: unknown,
    operator: Operator,
    settings: unknown,
  ): StreamDsl {
    syncCallback(`${method}()`, callback);
    const options = stepOptions(new Options(`${method}()`, settings, STEP_OPTIONS));
    return new StreamDsl(addStreamStep(this.plan, kind, changes, { operator }, options));
  }

  private asyncStep(
    subject: string,
    kind: string,
    callback: AsyncStep['callback'],
    settings: unknown,
  ): StreamDsl {
    const options = new Options(subject, settings, ASYNC_OPTIONS);
    const spec = { operator: stateless.passThrough, asyncStep: asyncStep(options, callback) };
    return new StreamDsl(addStreamStep(this.plan, kind, 'value', spec, stepOptions(options)));
  }

  private processStep(
    subject: string,
    kind: string,
    changes: ChangedParts,
    processor: AnyProcessor,
    settings: unknown,
  ): StreamDsl {
    const { graph } = this.plan;
    const options = new Options(subject, settings, [...STEP_OPTIONS, 'stores']);
    const listed = options.raw('stores') ?? [];
    if (!Array.isArray(listed))
      throw invalid(`the option "stores" of ${subject}`, 'an array', listed);
    const isGlobal = (plan: StorePlan): boolean =>
      graph.globalTables.some((it) => it.store === plan);
    for (const table of listed) {
      if (!(table instanceof TableDsl)) continue;
      requireSameGraph(subject, graph, table.plan.graph);
      table.plan.view();
      graph.copartition(this.plan.topics, table.plan.topics);
    }
    const stores = listed.map((it) => requireStore(subject, it)).filter((plan) => !isGlobal(plan));
    const operator = processOperator(syncCallback(subject, processor), (plan) => {
      if (isGlobal(plan)) return 'global';
      return stores.includes(plan) ? 'listed' : 'unlisted';
    });
    const spec = { operator, stores: () => stores };
    return new StreamDsl(addStreamStep(this.plan, kind, changes, spec, stepOptions(options)));
  }
}

/** Validates the topic that a callback has chosen for a record. An invalid one fails only that record. */
function selectedTopic(topic: unknown): TopicCodecs {
  try {
    return requireTopic('to()', topic);
  } catch (error) {
    throw new TypeError(messageOf(error));
  }
}

function group(stream: StreamPlan, options: Options): GroupedStreamDsl {
  const keyCodec = options.codec('key') ?? stream.keyCodec;
  const valueCodec = options.codec('value') ?? stream.valueCodec;
  return new GroupedStreamDsl({ ...stream, keyCodec, valueCodec, name: options.name() }, wrapTable);
}

function joinStream(
  stream: StreamPlan,
  other: unknown,
  type: JoinType,
  joiner: Combiner,
  settings: unknown,
): StreamPlan {
  const subject = JOIN_METHODS[type];
  syncCallback(subject, joiner);
  if (other instanceof StreamDsl) {
    requireSameGraph(subject, stream.graph, other.plan.graph);
    const known = [
      ...NAME_OPTIONS,
      ...BUFFER_OPTIONS,
      'within',
      'grace',
      'onLate',
      'key',
      'leftValue',
      'rightValue',
    ];
    const options = new Options(`${subject} with a stream`, settings, known);
    return addStreamJoin(stream, other.plan, type, joiner, {
      ...stateOptions(options, 'both'),
      ...joinWindow(options),
      value: options.codec('leftValue'),
      otherValue: options.codec('rightValue'),
    });
  }
  if (other instanceof TableDsl && type !== 'outer') {
    requireSameGraph(subject, stream.graph, other.plan.graph);
    const options = new Options(`${subject} with a table`, settings, [
      ...STEP_OPTIONS,
      'grace',
      'leftValue',
    ]);
    return addStreamTableJoin(stream, other.plan, type === 'left', joiner, {
      ...stepOptions(options),
      value: options.codec('leftValue'),
      graceMs: options.duration('grace'),
    });
  }
  if (other instanceof GlobalTableDsl && type !== 'outer') {
    requireSameGraph(subject, stream.graph, other.graph);
    const options = new Options(`${subject} with a global table`, settings, [
      ...STEP_OPTIONS,
      'foreignKey',
    ]);
    const tableKey = options.callback<Callback>('foreignKey') ?? ((_value, key) => key);
    return addGlobalJoin(stream, other.plan, type === 'left', joiner, {
      ...stepOptions(options),
      tableKey,
    });
  }
  const expected = type === 'outer' ? 'a stream' : 'a stream, a table or a global table';
  throw invalid(`the first argument of ${subject}`, expected, other);
}

export class TableDsl extends QueryableStore {
  readonly plan: TablePlan;

  constructor(plan: TablePlan) {
    super(plan.store);
    this.plan = plan;
  }

  filter(test: Callback, options: unknown): TableDsl {
    return this.filterRows('filter()', test, true, options);
  }

  filterNot(test: Callback, options: unknown): TableDsl {
    return this.filterRows('filterNot()', test, false, options);
  }

  mapValues(mapper: Callback, settings: unknown): TableDsl {
    const options = stateOptions(new Options('mapValues()', settings, TABLE_OPTIONS), 'store');
    return wrapTable(addTableMapValues(this.plan, syncCallback('mapValues()', mapper), options));
  }

  toStream(options: unknown): StreamDsl {
    return new StreamDsl(
      addToStream(this.plan, stepOptions(new Options('toStream()', options, ['name']))),
    );
  }

  groupBy(selector: Callback<stateless.Pair>, settings: unknown): GroupedTableDsl {
    const options = new Options('groupBy()', settings, [...STEP_OPTIONS, 'key', 'value']);
    const grouped = addTableGroupBy(
      this.plan,
      syncCallback('groupBy()', selector),
      stateOptions(options, 'step'),
    );
    return new GroupedTableDsl(grouped, wrapTable);
  }

  suppress(settings: { readonly until?: unknown } | undefined): TableDsl {
    const isFinal = settings?.until === 'windowCloses';
    const options = new Options('suppress()', settings, [
      'name',
      'until',
      ...BUFFER_OPTIONS,
      ...(isFinal ? [] : ['maxRecords']),
    ]);
    return wrapTable(
      addSuppress(this.plan, {
        name: options.name(),
        timeLimitMs: isFinal ? undefined : options.required('until', options.duration('until')),
        settings: storeSettings(options),
        maxRecords: options.integer('maxRecords', 0) ?? Infinity,
      }),
    );
  }

  join(other: unknown, joiner: Combiner, options: unknown): TableDsl {
    return this.joinTable(other, 'inner', joiner, options);
  }

  leftJoin(other: unknown, joiner: Combiner, options: unknown): TableDsl {
    return this.joinTable(other, 'left', joiner, options);
  }

  outerJoin(other: unknown, joiner: Combiner, options: unknown): TableDsl {
    return this.joinTable(other, 'outer', joiner, options);
  }

  private filterRows(subject: string, test: Callback, keeps: boolean, settings: unknown): TableDsl {
    const options = stateOptions(new Options(subject, settings, TABLE_OPTIONS), 'store');
    return wrapTable(addTableFilter(this.plan, syncCallback(subject, test), keeps, options));
  }

  private joinTable(other: unknown, type: JoinType, joiner: Combiner, settings: unknown): TableDsl {
    const subject = JOIN_METHODS[type];
    if (!(other instanceof TableDsl))
      throw invalid(`the first argument of ${subject}`, 'a table', other);
    requireSameGraph(subject, this.plan.graph, other.plan.graph);
    syncCallback(subject, joiner);
    const options = new Options(subject, settings, [
      ...TABLE_OPTIONS,
      ...(type === 'outer' ? [] : ['foreignKey']),
    ]);
    const foreignKey = options.callback<Callback>('foreignKey');
    if (foreignKey === undefined) {
      return wrapTable(
        addTableJoin(this.plan, other.plan, type, joiner, stateOptions(options, 'store')),
      );
    }
    const spec = { isLeft: type === 'left', foreignKey, joiner };
    return wrapTable(addForeignKeyJoin(this.plan, other.plan, spec, stateOptions(options, 'both')));
  }
}

export class GlobalTableDsl extends QueryableStore {
  readonly isGlobal = true;
  readonly graph: Graph;
  readonly plan: GlobalTablePlan;

  constructor(graph: Graph, plan: GlobalTablePlan) {
    super(() => plan.store);
    this.graph = graph;
    this.plan = plan;
  }
}
