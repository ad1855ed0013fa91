/** A topology as text in the format of Java's `Topology.describe()`, or as a Mermaid flowchart. */
import type { GlobalTablePlan, Node } from './graph.ts';
import { storesOfNode, type Topology } from './topology.ts';

export function describeAsText(topology: Topology): string {
  const { subtopologies, globalTables, graph } = topology;
  const shorten = (topic: string): string =>
    graph.repartitionByTopic.has(topic) ? topic.slice(topology.applicationId.length + 1) : topic;
  const globals = globalTables.values();
  const sections = Array.from({ length: subtopologies.length + globalTables.length }, (_, id) => {
    const nodes = subtopologies.find((it) => it.id === id)?.nodes;
    if (nodes === undefined) return describeGlobalTable(globals.next().value!, id);
    const lines = sortByPathCount(nodes).flatMap((node) => describeNode(node, shorten));
    return `  Sub-topology: ${id}\n${lines.join('\n')}\n\n`;
  });
  return `Topologies:\n ${sections.join('')}`;
}

/** Sorts nodes as Java's topology description does: those with the most paths below them come first. */
function sortByPathCount(nodes: readonly Node[]): Node[] {
  const reach = new Map<Node, number>();
  for (const node of nodes.toReversed()) {
    reach.set(
      node,
      node.children.reduce((sum, child) => sum + reach.get(child)!, 1),
    );
  }
  return nodes.toSorted((a, b) => reach.get(b)! - reach.get(a)! || (a.name < b.name ? -1 : 1));
}

function describeNode(node: Node, shorten: (topic: string) => string): string[] {
  const { name, sources, sinkTopic } = node;
  const list = (items: readonly { name: string }[]): string =>
    items.map((it) => it.name).join(', ');
  const children = `      --> ${list(node.children) || 'none'}`;
  const parents = `      <-- ${list(node.parents)}`;
  if (sources !== undefined) {
    const topics = sources.map((source) => shorten(source.topic)).join(', ');
    return [
      `    Source: ${name} (topics: ${sources[0]!.pattern?.source ?? `[${topics}]`})`,
      children,
    ];
  }
  if (node.isDynamicSink) return [`    Sink: ${name} (extractor class: function)`, parents];
  if (sinkTopic !== undefined) return [`    Sink: ${name} (topic: ${shorten(sinkTopic)})`, parents];
  return [`    Processor: ${name} (stores: [${list(storesOfNode(node))}])`, children, parents];
}

function describeGlobalTable(table: GlobalTablePlan, id: number): string {
  return [
    `  Sub-topology: ${id} for global store (will not generate tasks)`,
    `    Source: ${table.sourceName} (topics: [${table.source.topic}])`,
    `      --> ${table.name}`,
    `    Processor: ${table.name} (stores: [${table.store.name}])`,
    '      --> none',
    `      <-- ${table.sourceName}\n`,
  ].join('\n');
}

/**
 * Returns the topology as a Mermaid flowchart. Names contain only letters, digits, `.`, `_` and `-`, so only topic
 * patterns need escaping.
 */
export function describeAsMermaid({ subtopologies, globalTables }: Topology): string {
  const shapes: string[] = [];
  const edges: string[] = [];
  const idByLabel = new Map<string, string>();
  const shape = (label: string): string => {
    if (!idByLabel.has(label)) {
      idByLabel.set(label, `n${idByLabel.size}`);
      shapes.push(`  ${idByLabel.get(label)}${label}`);
    }
    return idByLabel.get(label)!;
  };
  const step = ({ name }: Node): string => shape(`("${name}")`);
  const topic = (name: string): string =>
    shape(`[/"${name.replace(/[^\w.-]/g, (it) => `#${it.charCodeAt(0)};`)}"/]`);
  const store = ({ name }: { name: string }): string => shape(`[("${name}")]`);
  for (const { id, nodes } of subtopologies) {
    shapes.push(`  subgraph sub${id}["Sub-topology ${id}"]`);
    for (const node of nodes) {
      for (const child of node.children) edges.push(`  ${step(node)} --> ${step(child)}`);
      for (const it of storesOfNode(node)) edges.push(`  ${step(node)} -.- ${store(it)}`);
      step(node);
    }
    shapes.push('  end');
    for (const node of nodes) {
      for (const it of node.sources ?? []) edges.push(`  ${topic(it.topic)} --> ${step(node)}`);
      if (node.sinkTopic !== undefined) edges.push(`  ${step(node)} --> ${topic(node.sinkTopic)}`);
    }
  }
  for (const it of globalTables) edges.push(`  ${topic(it.source.topic)} --> ${store(it.store)}`);
  return ['flowchart TD', ...shapes, ...edges, ''].join('\n');
}
