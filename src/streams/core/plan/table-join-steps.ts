/** The joins of two tables, by primary key and by foreign key. */
import { storedValueCodec } from '../codec.ts';
import {
  type ForeignKeyJoin,
  notifySubscribers,
  type Response,
  resolveResponses,
  respondToSubscription,
  responseCodec,
  sendSubscriptions,
  storeSubscriptions,
  subscriptionCodec,
} from '../operators/foreign-key-join.ts';
import type { Callback, Combiner, Operator, TableView } from '../operators/operator.ts';
import type { JoinType } from '../operators/stream-join.ts';
import { mergeJoinResults, storeView } from '../operators/table.ts';
import { joinedView, joinTableSide } from '../operators/table-join.ts';
import { keyValuePlan, type StorePlan } from '../stores/store-plan.ts';
import { keyCodecOf, type Node, type StateOptions, valueCodecOf } from './graph.ts';
import { addInternalTopic } from './repartition.ts';
import { requireSameKeyEncoding } from './stream-join-steps.ts';
import {
  addTableSource,
  rejectStoreSettings,
  storeOf,
  storesOf,
  type TablePlan,
} from './table-steps.ts';

/**
 * Returns a table's view for a table join, and disables the record cache of its stores. The join reads one side while
 * it processes an update of the other. With cached updates it would retract rows that it never emitted, and an
 * aggregation downstream would be wrong.
 */
function uncachedView(table: TablePlan): TableView {
  const view = table.view();
  for (const store of view.stores) store.isCached = false;
  return view;
}

export function addTableJoin(
  left: TablePlan,
  right: TablePlan,
  type: JoinType,
  joiner: Combiner,
  options: StateOptions,
): TablePlan {
  const { graph } = left;
  const { stepName, historyMs, onError } = options;
  requireSameKeyEncoding(left, right);
  const isStored =
    options.storeName !== undefined || options.materialized || historyMs !== undefined;
  if (!isStored) rejectStoreSettings(options);
  if (isStored) graph.requireName(options.storeName, 'a stored join');
  const codecs = { keyCodec: options.key ?? left.keyCodec, valueCodec: options.value };
  const storeName = isStored
    ? (options.storeName ?? graph.generateStoreName('KTABLE-MERGE-'))
    : null;
  const store = storeName === null ? null : storeOf({ graph, ...codecs }, storeName, options);
  const mergeName = graph.nameOr(stepName, '', 'KTABLE-MERGE-');
  const topics = graph.copartition(left.topics, right.topics);
  if (type !== 'inner') left.enableOldValues(true);
  if (type === 'outer') right.enableOldValues(true);

  const oldValues = { isEnabled: false };
  const join = { type, joiner, left: uncachedView(left), right: uncachedView(right), oldValues };
  const addSide = (side: TablePlan, role: 'this' | 'other', others: TableView): Node =>
    graph.add({
      name: graph.nameOr(stepName, `-join-${role}`, `KTABLE-JOIN${role.toUpperCase()}-`),
      parents: [side.node],
      operator: joinTableSide(join, role === 'this', side.isVersioned),
      stores: () => others.stores,
      onError,
    });
  const parents = [addSide(left, 'this', join.right), addSide(right, 'other', join.left)];
  const table = { store, oldValues };
  const operator = mergeJoinResults(table);
  const isWindowed = left.graceMs !== undefined && right.graceMs !== undefined;
  return {
    ...{ graph, topics, ...codecs },
    node: graph.add({ name: mergeName, parents, operator, stores: storesOf(table), onError }),
    isVersioned: historyMs !== undefined,
    graceMs: isWindowed ? Math.max(left.graceMs, right.graceMs) : undefined,
    store: () => store,
    view: () => (store === null ? joinedView(join) : storeView(store)),
    enableOldValues: () => {
      left.enableOldValues(true);
      right.enableOldValues(true);
      oldValues.isEnabled = true;
      return true;
    },
  };
}

export function addForeignKeyJoin(
  left: TablePlan,
  right: TablePlan,
  spec: { readonly isLeft: boolean; readonly foreignKey: Callback; readonly joiner: Combiner },
  options: StateOptions,
): TablePlan {
  const { graph } = left;
  graph.requireName(options.stepName, 'a foreign-key join');
  right.enableOldValues(true);
  left.enableOldValues(true);
  const names = foreignKeyNames(left, options.stepName);
  const [leftKeyCodec, rightKeyCodec] = [keyCodecOf(left), keyCodecOf(right)];
  const valueCodec = subscriptionCodec(leftKeyCodec);
  const subscriptions = keyValuePlan({
    name: names.store,
    keyCodec: rightKeyCodec,
    valueCodec,
    settings: options.settings,
  });
  const join: ForeignKeyJoin = {
    ...{ ...spec, leftKeyCodec, rightKeyCodec, subscriptions },
    left: left.view(),
    right: right.view(),
    leftValueCodec: valueCodecOf(left),
  };
  const add = (
    name: string,
    parent: Node,
    operator: Operator,
    stores: readonly StorePlan[],
  ): Node =>
    graph.add({
      name,
      parents: [parent],
      operator,
      stores: () => stores,
      onError: options.onError,
    });

  const send = add(names.send, left.node, sendSubscriptions(join, left.isVersioned), []);
  const subscribed = addInternalTopic(graph, [send], {
    ...names.subscriptions,
    keyCodec: rightKeyCodec,
    valueCodec,
  });
  graph.copartition(right.topics, [names.subscriptions.topic]);
  const receive = add(names.receive, subscribed, storeSubscriptions(join), [subscriptions]);
  const responders = [
    add(names.respond, receive, respondToSubscription(join), join.right.stores),
    add(names.notify, right.node, notifySubscribers(join, right.isVersioned), [subscriptions]),
  ];
  const responded = addInternalTopic(graph, responders, {
    ...names.responses,
    keyCodec: leftKeyCodec,
    valueCodec: responseCodec(storedValueCodec(valueCodecOf(right))),
    partitionOf: (response) => (response as Response).partition,
  });
  const topics = graph.copartition(left.topics, [names.responses.topic]);
  const node = add(names.resolve, responded, resolveResponses(join), join.left.stores);
  const storeName = options.storeName ?? graph.generateStoreName('KTABLE-FK-JOIN-OUTPUT-');
  const results = { graph, node, topics, keyCodec: left.keyCodec, valueCodec: undefined };
  return addTableSource(results, names.result, storeName, options);
}

type TopicNames = Record<'topic' | 'sinkName' | 'sourceName', string>;
type ForeignKeyNames = Record<'subscriptions' | 'responses', TopicNames> &
  Record<'send' | 'store' | 'receive' | 'respond' | 'notify' | 'resolve' | 'result', string>;

/**
 * Returns the names of a foreign-key join's nodes, topics and store. The order of the calls below determines the
 * numbers in generated names.
 */
function foreignKeyNames({ graph }: TablePlan, stepName: string | undefined): ForeignKeyNames {
  const name = (suffix: string, kind: string): string =>
    graph.nameOr(stepName, suffix, `KTABLE-FK-JOIN-${kind}-`);
  const topicName = (role: string): string =>
    graph.internalTopic(
      `${name(`-subscription-${role}`, `SUBSCRIPTION-${role.toUpperCase()}`)}-topic`,
    );
  const topicNames = (topic: string, role: string): TopicNames => ({
    topic,
    sinkName: graph.nameOr(stepName, `-subscription-${role}-sink`, 'KTABLE-SINK-'),
    sourceName: graph.nameOr(stepName, `-subscription-${role}-source`, 'KTABLE-SOURCE-'),
  });
  const subscriptionTopic = topicName('registration');
  return {
    send: name('-subscription-registration-processor', 'SUBSCRIPTION-REGISTRATION'),
    subscriptions: topicNames(subscriptionTopic, 'registration'),
    store: name('-subscription-store', 'SUBSCRIPTION-STATE-STORE'),
    receive: name('-subscription-receive', 'SUBSCRIPTION-PROCESSOR'),
    respond: name('-subscription-join-foreign', 'SUBSCRIPTION-PROCESSOR'),
    notify: name('-foreign-join-subscription', 'SUBSCRIPTION-PROCESSOR'),
    responses: topicNames(topicName('response'), 'response'),
    resolve: name('-subscription-response-resolver', 'SUBSCRIPTION-RESPONSE-RESOLVER-PROCESSOR'),
    result: name('-result', 'OUTPUT'),
  };
}
