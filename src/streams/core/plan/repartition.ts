/** Internal topics that move records to the task that owns their key. */
import { type InternalCodec, storedKeyCodec, storedValueCodec } from '../codec.ts';
import { TopologyError } from '../errors.ts';
import type { Operator } from '../operators/operator.ts';
import { type Partitioner, passThrough, type SinkOptions, sink } from '../operators/stateless.ts';
import {
  type BasePlan,
  type Graph,
  keyCodecOf,
  type Node,
  type OnError,
  type StreamPlan,
  valueCodecOf,
} from './graph.ts';

export type InternalTopicSpec = SinkOptions & {
  readonly sinkName: string;
  readonly sourceName: string;
  readonly partitions?: number | undefined;
  readonly onError?: OnError | undefined;
};

/** Adds the sink and the source of an internal topic, and returns the source. */
export function addInternalTopic(
  graph: Graph,
  parents: readonly Node[],
  spec: InternalTopicSpec,
): Node {
  const { topic, partitions, onError } = spec;
  const keyCodec = storedKeyCodec(spec.keyCodec);
  const valueCodec = storedValueCodec(spec.valueCodec);
  if (graph.repartitionByTopic.has(topic)) {
    throw new TopologyError(`two steps need the internal topic "${topic}": rename one of them`);
  }
  const writer = graph.add({
    name: spec.sinkName,
    parents,
    operator: sink({ ...spec, valueCodec }),
    sinkTopic: topic,
    onError,
  });
  const source = graph.add({
    name: spec.sourceName,
    parents: [],
    operator: passThrough,
    sources: [{ topic, keyCodec, valueCodec, acceptsNullValues: true, isTable: false }],
    onError,
  });
  writer.continuation = source;
  graph.repartitionByTopic.set(topic, { parent: parents[0]!, source, partitions });
  return source;
}

export type RepartitionOptions = {
  readonly key?: InternalCodec | undefined;
  readonly value?: InternalCodec | undefined;
  readonly partitions?: number | undefined;
  readonly partitioner?: Partitioner | undefined;
  readonly onError?: OnError | undefined;
};

/** Sends a stream through the topic `APP-PREFIX-repartition`. */
export function repartition(
  stream: StreamPlan,
  prefix: string,
  options: RepartitionOptions = {},
): StreamPlan {
  const { graph } = stream;
  const name = prefix.endsWith('-repartition') ? prefix : `${prefix}-repartition`;
  const topic = graph.internalTopic(name);
  const [sinkName, filterName, sourceName] = ['sink', 'filter', 'source'].map((role) => {
    const generated = graph.generateName(`KSTREAM-${role.toUpperCase()}-`);
    return /^KSTREAM.*-\d{10}$/.test(prefix) ? generated : `${name}-${role}`;
  }) as [string, string, string];
  const keyCodec = options.key ?? stream.keyCodec;
  const valueCodec = options.value ?? stream.valueCodec;
  const result = { graph, keyCodec, valueCodec, topics: [topic], needsRepartition: false };

  // Reuse the repartition topic if another aggregation of the same named grouping has already added it.
  const existing = graph.repartitionByTopic.get(topic);
  if (existing?.parent.parents[0] === stream.node) return { ...result, node: existing.source };

  const operator: Operator = (task, { next }) => {
    if (reachesNullKeyJoin(filter, new Set())) return next;
    return (message) => (message.key === null ? task.drop('null-key') : next(message));
  };
  const filter: Node = graph.add({ name: filterName, parents: [stream.node], operator });
  const node = addInternalTopic(graph, [filter], {
    topic,
    sinkName,
    sourceName,
    keyCodec: keyCodecOf(result),
    valueCodec: valueCodecOf(result),
    partitions: options.partitions,
    partitioner: options.partitioner,
    onError: options.onError,
  });
  return { ...result, node };
}

/**
 * Throws if a step that has no explicit grace period gets records through a repartition topic. Each upstream task writes
 * to that topic at its own pace, so the step would drop most of a backlog as late, although the input is in order.
 */
export function requireOriginalOrder(step: string, inputs: readonly BasePlan[]): void {
  const upstream = new Set(inputs.map(({ node }) => node));
  for (const node of upstream) for (const parent of node.parents) upstream.add(parent);
  for (const [topic, { source }] of inputs[0]!.graph.repartitionByTopic) {
    if (!upstream.has(source)) continue;
    throw new TopologyError(
      `${step} needs the option "grace", because the repartition topic "${topic}" reorders its records. ` +
        'A backlog is reordered by up to its whole time span, so choose a grace as long as the longest backlog or ' +
        'outage. With grace: 0, each record behind a closed window is dropped.',
    );
  }
}

/**
 * Returns true if a left or outer join is downstream of `node`. Only then does a repartition keep records with a null
 * key (KIP-962).
 */
function reachesNullKeyJoin(node: Node, visited: Set<Node>): boolean {
  if (visited.has(node)) return false;
  visited.add(node);
  const successors = node.continuation === undefined ? node.children : [node.continuation];
  return node.usesNullKeys === true || successors.some((it) => reachesNullKeyJoin(it, visited));
}
