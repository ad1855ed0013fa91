/** Splits a graph into sub-topologies. Steps that are connected or share a store run in one task. */
import { TopologyError } from '../errors.ts';
import type { StorePlan, TopicConfig } from '../stores/store-plan.ts';
import type { GlobalTablePlan, Graph, Node, OnError, SourceTopic } from './graph.ts';

export type Subtopology = {
  readonly id: number;
  /** The nodes in topological order: every node comes after its parents. */
  readonly nodes: readonly Node[];
  readonly sources: readonly SourceTopic[];
  /** The stores, in the order of the nodes that write them. Record caches are flushed in this order. */
  readonly stores: readonly StorePlan[];
  /** The stage of each node: the number of async steps that a record may pass before it reaches the node. */
  readonly stageByNode: ReadonlyMap<Node, number>;
};

/**
 * A topic that the application creates and owns.
 *
 * @example
 * for (const { name, config } of app.internalTopics()) console.log(name, config['cleanup.policy']);
 */
export type InternalTopic = {
  readonly name: string;
  readonly kind: 'changelog' | 'repartition';
  readonly config: TopicConfig;
};

export type Topology = {
  readonly graph: Graph;
  readonly applicationId: string;
  readonly subtopologies: readonly Subtopology[];
  readonly globalTables: readonly GlobalTablePlan[];
  readonly internalTopics: readonly InternalTopic[];
  /**
   * The topics that the application reads, and those that it writes, including dead letter topics. Internal topics are
   * excluded.
   */
  readonly inputTopics: readonly string[];
  readonly outputTopics: readonly string[];
  /** The sources that stand for the topics that match a pattern. Those topics are not in `inputTopics`. */
  readonly patterns: readonly SourceTopic[];
};

const TOPIC_NAME_LENGTH_MAX = 249;

/**
 * The config of repartition topics. Retention is unlimited, because the application itself deletes the records that it
 * has processed.
 */
const REPARTITION_CONFIG: TopicConfig = {
  'cleanup.policy': 'delete',
  'message.timestamp.type': 'CreateTime',
  'retention.ms': '-1',
  'segment.bytes': '52428800',
};

export function changelogTopic(applicationId: string, store: StorePlan): string {
  return `${applicationId}-${store.name}-changelog`;
}

export function hasChangelog(store: StorePlan): boolean {
  return store.settings?.changelog !== false;
}

/** Returns each store of a sub-topology with its changelog topic, or with null if it has none. */
export function changelogByStore(
  { applicationId }: Topology,
  { stores }: Subtopology,
): Map<StorePlan, string | null> {
  return new Map(
    stores.map((it) => [it, hasChangelog(it) ? changelogTopic(applicationId, it) : null]),
  );
}

export function changelogsOf(
  { applicationId }: Topology,
  { stores }: Subtopology,
): Map<StorePlan, string> {
  return new Map(stores.filter(hasChangelog).map((it) => [it, changelogTopic(applicationId, it)]));
}

/** Returns all stores of a topology, including those of global tables. */
export function allStores({
  subtopologies,
  globalTables,
}: Pick<Topology, 'subtopologies' | 'globalTables'>): StorePlan[] {
  return [...subtopologies.flatMap((it) => it.stores), ...globalTables.map((it) => it.store)];
}

export function storesOfNode(node: Node): readonly StorePlan[] {
  return node.stores?.() ?? [];
}

export function buildTopology(graph: Graph): Topology {
  const { applicationId, topicConfig } = graph.options;
  const { globalTables, repartitionByTopic } = graph;
  const nodes = [...graph.nodeByName.values()];
  const subtopologies = connectedGroups(nodes).map((members, at) => ({
    // Global tables are numbered among the sub-topologies, as in Java.
    id: at + globalTables.filter((table) => table.position <= nodes.indexOf(members[0]!)).length,
    nodes: members,
    sources: members.flatMap((node) => node.sources ?? []),
    stores: [...new Set(members.flatMap(storesOfNode))],
    stageByNode: assignStages(members),
  }));
  const stores = subtopologies.flatMap((it) => it.stores);
  requireUniqueNames(allStores({ subtopologies, globalTables }));
  const internalTopics: InternalTopic[] = [
    ...[...repartitionByTopic.keys()].map((name) => ({
      name,
      kind: 'repartition' as const,
      config: { ...REPARTITION_CONFIG, ...topicConfig },
    })),
    ...stores.filter(hasChangelog).map((store) => ({
      name: changelogTopic(applicationId, store),
      kind: 'changelog' as const,
      config: { ...store.changelogConfig, ...topicConfig, ...store.settings?.changelog },
    })),
  ];
  const tooLong = internalTopics.find(({ name }) => name.length > TOPIC_NAME_LENGTH_MAX);
  if (tooLong !== undefined) {
    throw new TopologyError(
      `the name of internal topic "${tooLong.name}" is longer than ${TOPIC_NAME_LENGTH_MAX} characters`,
    );
  }
  const own = (topics: readonly (string | undefined)[]): string[] =>
    [...new Set(topics)].filter(
      (it): it is string => it !== undefined && !repartitionByTopic.has(it),
    );
  const sources = [
    ...subtopologies.flatMap((it) => it.sources),
    ...globalTables.map((it) => it.source),
  ];
  const policies = [graph.options, ...nodes].flatMap(({ onError, onLate }) => [onError, onLate]);
  return {
    ...{ graph, applicationId, subtopologies, globalTables, internalTopics },
    inputTopics: own(sources.filter((it) => !it.pattern).map((it) => it.topic)),
    patterns: sources.filter((it) => it.pattern),
    outputTopics: own([...nodes.map((node) => node.sinkTopic), ...policies.map(deadLetterTopic)]),
  };
}

/** Returns the dead letter topics that are read by a sub-topology whose failed records go to them. */
export function loopingDeadLetterTopics({ graph, subtopologies }: Topology): string[] {
  const topics = subtopologies.flatMap(({ nodes, sources }) =>
    nodes
      .flatMap((node) => deadLetterTopic(node.onError ?? graph.options.onError) ?? [])
      .filter((name) => sources.some((it) => it.topic === name)),
  );
  return [...new Set(topics)];
}

function deadLetterTopic(policy: OnError | undefined): string | undefined {
  return typeof policy === 'object' ? policy.deadLetter : undefined;
}

function requireUniqueNames(stores: readonly StorePlan[]): void {
  const names = new Set<string>();
  for (const { name } of stores) {
    if (names.has(name)) throw new TopologyError(`two stores have the name "${name}"`);
    names.add(name);
  }
}

/** Returns the groups of nodes that are connected by edges or stores, in the order of their first nodes. */
function connectedGroups(nodes: readonly Node[]): Node[][] {
  return groupByShared(nodes, (node) => [node, ...node.parents, ...storesOfNode(node)]);
}

/** Groups the items that share a resource, directly or through other items. The order is preserved. */
export function groupByShared<Item>(
  items: readonly Item[],
  resourcesOf: (item: Item) => readonly unknown[],
): Item[][] {
  const leaders = items.map((_, at) => at);
  const find = (start: number): number => {
    let at = start;
    for (; leaders[at] !== at; at = leaders[at]!) leaders[at] = leaders[leaders[at]!]!;
    return at;
  };
  const firstUser = new Map<unknown, number>();
  items.forEach((item, at) => {
    for (const resource of resourcesOf(item)) {
      if (!firstUser.has(resource)) firstUser.set(resource, at);
      leaders[find(at)] = find(firstUser.get(resource)!);
    }
  });
  const groupByLeader = new Map<number, Item[]>();
  items.forEach((item, at) => {
    if (!groupByLeader.get(find(at))?.push(item)) groupByLeader.set(find(at), [item]);
  });
  return [...groupByLeader.values()];
}

/**
 * Divides the nodes into stages, which async steps separate, and returns each node's stage number. Nodes that share a
 * store or an output topic are in the same stage, so they see records in the same order as if the async calls were
 * blocking.
 */
function assignStages(nodes: readonly Node[]): Map<Node, number> {
  const stageByNode = new Map<Node, number>();
  const stageByResource = new Map<unknown, number>();
  const asyncNodes = nodes.filter((node) => node.asyncStep !== undefined);
  for (let isStable = false; !isStable; ) {
    isStable = true;
    for (const node of nodes) {
      const resources = node.sinkTopic === undefined ? storesOfNode(node) : [node.sinkTopic];
      const stage = Math.max(
        0,
        ...node.parents.map((it) => stageByNode.get(it)! + Number(it.asyncStep !== undefined)),
        ...resources.map((resource) => stageByResource.get(resource) ?? 0),
      );
      if (stage > asyncNodes.length) {
        throw new TopologyError(
          'a store is used both before and after an async step ' +
            `(${asyncNodes.map((it) => it.name).join(', ')}): ` +
            'write the results of that step to a topic with to(), and read them from there',
        );
      }
      if (stageByNode.get(node) !== stage) isStable = false;
      stageByNode.set(node, stage);
      for (const resource of resources) stageByResource.set(resource, stage);
    }
  }
  return stageByNode;
}
