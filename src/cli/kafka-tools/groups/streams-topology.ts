/** `odradek kafka-streams-groups --describe --topology`: a processor graph, in the format of `Topology.describe()`. */
import type { StreamsGroup } from '../../../client/admin/streams-groups.ts';
import type {
  StreamsGroupDescribeResponseTopologyDescriptionNode as Node,
  StreamsGroupDescribeResponseTopologyDescription as TopologyDescription,
} from '../../../protocol/generated/streams-group-describe.ts';
import { TopologyDescriptionStatus, TopologyNodeType } from '../../../protocol/streams-status.ts';
import { printableText, printLine } from '../../output.ts';

/** Prints the group's topology description. Returns false, and prints the reason, if the broker has none. */
export function printTopology(group: StreamsGroup): boolean {
  const { groupId, topologyDescription, topologyDescriptionStatus } = group;
  if (topologyDescription !== null) {
    for (const line of topologyLines(topologyDescription)) printLine(printableText(line));
    return true;
  }
  printLine(
    topologyDescriptionStatus === TopologyDescriptionStatus.ERROR
      ? `\nError: The broker failed to fetch the topology description for streams group '${groupId}'. ` +
          'See the broker logs for details.'
      : `\nError: No topology description is stored for streams group '${groupId}'.`,
  );
  return false;
}

function topologyLines({ subtopologies, globalStores }: TopologyDescription): string[] {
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
