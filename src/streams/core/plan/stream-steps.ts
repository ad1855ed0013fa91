/** Adds the stream steps that have no built-in state store, such as sources, sinks, mappings, merges and branches. */
import { type InternalCodec, isSameCodec } from '../codec.ts';
import { TopologyError } from '../errors.ts';
import type { Callback, Operator } from '../operators/operator.ts';
import {
  branch,
  dynamicSink,
  passThrough,
  type SinkOptions,
  sink,
} from '../operators/stateless.ts';
import type { Graph, Node, NodeSpec, SourceTopic, StepOptions, StreamPlan } from './graph.ts';

/** Adds the node that reads the topics. Streams of the same topics share one node. */
export function addSource(
  graph: Graph,
  name: string,
  sources: readonly SourceTopic[],
  onError: StepOptions['onError'],
): Node {
  for (const node of graph.nodeByName.values()) {
    const shared = node.sources?.find((it) => sources.some(({ topic }) => topic === it.topic));
    if (shared === undefined) continue;
    const isSame =
      node.onError === onError &&
      node.sources!.length === sources.length &&
      node.sources!.every((it, at) => isSameSource(it, sources[at]!));
    if (isSame) return node;
    throw new TopologyError(
      `topic "${shared.topic}" is read twice in different ways: read it once, and derive the other ` +
        'stream or table from the result',
    );
  }
  return graph.add({ name, parents: [], operator: passThrough, sources, onError });
}

function isSameSource(a: SourceTopic, b: SourceTopic): boolean {
  const fields = Object.keys({ ...a, ...b }) as (keyof SourceTopic)[];
  return !a.isTable && fields.every((field) => a[field] === b[field]);
}

export function addStream(
  graph: Graph,
  sources: readonly SourceTopic[],
  { name, onError }: StepOptions,
): StreamPlan {
  const node = addSource(graph, graph.nameOr(name, '', 'KSTREAM-SOURCE-'), sources, onError);
  return {
    graph,
    node,
    keyCodec: commonCodec(sources.map((it) => it.keyCodec)),
    valueCodec: commonCodec(sources.map((it) => it.valueCodec)),
    topics: sources.map((it) => it.topic),
    needsRepartition: false,
  };
}

function commonCodec(codecs: readonly (InternalCodec | undefined)[]): InternalCodec | undefined {
  return codecs.every((codec) => isSameCodec(codec, codecs[0])) ? codecs[0] : undefined;
}

/** What a step may change about a record. */
export type ChangedParts = 'nothing' | 'key' | 'value' | 'both';

/**
 * Adds a step with one input to a stream, and returns the resulting stream.
 *
 * @param kind The middle of Java's generated name, such as `FILTER`.
 */
export function addStreamStep(
  stream: StreamPlan,
  kind: string,
  changes: ChangedParts,
  spec: Pick<NodeSpec, 'operator' | 'stores' | 'asyncStep'>,
  { name, onError }: StepOptions,
): StreamPlan {
  const { graph } = stream;
  const changesKey = changes === 'key' || changes === 'both';
  // In Java, a named processor does not advance the counter of generated names, unlike other named steps.
  const isNamedProcessor = name !== undefined && kind.startsWith('PROCESS');
  const nodeName = isNamedProcessor ? name : graph.nameOr(name, '', `KSTREAM-${kind}-`);
  return {
    ...stream,
    node: graph.add({ ...spec, name: nodeName, parents: [stream.node], onError }),
    keyCodec: changesKey ? undefined : stream.keyCodec,
    valueCodec: changes === 'value' || changes === 'both' ? undefined : stream.valueCodec,
    needsRepartition: stream.needsRepartition || changesKey,
  };
}

export function addSink(stream: StreamPlan, spec: SinkOptions, options: StepOptions): void {
  const { graph, node } = stream;
  const name = graph.nameOr(options.name, '', 'KSTREAM-SINK-');
  const { onError } = options;
  graph.add({ name, parents: [node], operator: sink(spec), sinkTopic: spec.topic, onError });
}

export function addDynamicSink(
  stream: StreamPlan,
  select: Callback<SinkOptions>,
  { name, onError }: StepOptions,
): void {
  const { graph, node } = stream;
  const spec = { parents: [node], operator: dynamicSink(select), isDynamicSink: true, onError };
  graph.add({ name: graph.nameOr(name, '', 'KSTREAM-SINK-'), ...spec });
}

export function addMerge(stream: StreamPlan, other: StreamPlan, name?: string): StreamPlan {
  const { graph } = stream;
  const parents = [stream.node, other.node];
  return {
    graph,
    node: graph.add({
      name: graph.nameOr(name, '', 'KSTREAM-MERGE-'),
      parents,
      operator: passThrough,
    }),
    keyCodec: commonCodec([stream.keyCodec, other.keyCodec]),
    valueCodec: commonCodec([stream.valueCodec, other.valueCodec]),
    topics: [...new Set([...stream.topics, ...other.topics])],
    needsRepartition: stream.needsRepartition || other.needsRepartition,
  };
}

/**
 * Adds a `split()` step, and returns a function that adds one branch to it. A null predicate adds the default branch.
 */
export function addSplit(
  stream: StreamPlan,
  options: StepOptions,
): (predicate: Callback | null) => StreamPlan {
  const predicates: Callback[] = [];
  const operator: Operator = branch(predicates);
  const { graph, node } = addStreamStep(stream, 'BRANCH', 'nothing', { operator }, options);
  return (predicate) => {
    const count = predicates.push(predicate ?? (() => true));
    // Skip one number of the generated names for each branch, as Java's DSL does.
    graph.generateName('');
    const name = `${node.name}${predicate === null ? 0 : count}`;
    return { ...stream, node: graph.add({ name, parents: [node], operator: passThrough }) };
  };
}
