/** Presents the tasks and the topology of a streams group as Kafka Streams does. */
import type {
  StreamsGroupDescribeResponseTopologyDescriptionNode as Node,
  StreamsGroupDescribeResponseTaskIds,
  StreamsGroupDescribeResponseTopologyDescription as TopologyDescription,
} from '../../protocol/generated/streams-group-describe.ts';
import { TopologyNodeType } from '../../protocol/streams-status.ts';

/** Returns the task ids, such as `0_1` for partition 1 of subtopology 0. */
export function taskNames(tasks: readonly StreamsGroupDescribeResponseTaskIds[]): string[] {
  return tasks.flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => `${subtopologyId}_${partition}`),
  );
}

/** Returns a processor graph in the format of `Topology.describe()`. */
export function topologyLines({ subtopologies, globalStores }: TopologyDescription): string[] {
  const section = (title: string, nodes: readonly Node[]): string[] => [
    `   Sub-topology: ${title}`,
    ...nodes.flatMap((node) => nodeLines(node, nodes)),
    '',
  ];
  return [
    'Topologies:',
    ...subtopologies.flatMap(({ subtopologyId, nodes }) => section(subtopologyId, nodes)),
    ...globalStores.flatMap(({ source, processor }, at) =>
      section(`${subtopologies.length + at} for global store (will not generate tasks)`, [
        source,
        processor,
      ]),
    ),
    '',
  ];
}

function nodeLines(node: Node, nodes: readonly Node[]): string[] {
  const { name, nodeType, sourceTopics, stores, sinkTopic, successors } = node;
  const list = (names: readonly string[]): string => [...names].sort().join(', ');
  const predecessors = nodes.filter((it) => it.successors.includes(name)).map((it) => it.name);
  const next = `      --> ${list(successors) || 'none'}`;
  const previous = `      <-- ${list(predecessors) || 'none'}`;
  if (nodeType === TopologyNodeType.SOURCE)
    return [`    Source: ${name} (topics: [${list(sourceTopics)}])`, next];
  if (nodeType === TopologyNodeType.SINK)
    return [`    Sink: ${name} (topic: ${sinkTopic})`, previous];
  return [`    Processor: ${name} (stores: [${list(stores)}])`, next, previous];
}
