/** `odradek kafka-streams-groups --describe --topology`: a processor graph, in the format of `Topology.describe()`. */
import type { StreamsGroup } from '../../../client/admin/streams-groups.ts';
import { topologyLines } from '../../../client/admin/streams-text.ts';
import { TopologyDescriptionStatus } from '../../../protocol/streams-status.ts';
import { printableText, printLine } from '../../output.ts';

/** Prints the group's topology description. Returns false, and prints the reason, if the broker has none. */
export function printTopology(group: StreamsGroup): boolean {
  const { groupId, topologyDescription, topologyDescriptionStatus } = group;
  if (topologyDescription !== null) {
    for (const line of topologyLines(topologyDescription)) printLine(printableText(line));
    return true;
  }
  printLine(`\nError: ${reasonText(groupId, topologyDescriptionStatus)}`);
  return false;
}

function reasonText(groupId: string, status: number): string {
  switch (status) {
    // Version 0 of StreamsGroupDescribe cannot request the description.
    case TopologyDescriptionStatus.NOT_REQUESTED:
      return 'The broker does not support topology descriptions, which need Apache Kafka 4.4.';
    case TopologyDescriptionStatus.ERROR:
      return (
        `The broker failed to fetch the topology description for streams group '${groupId}'. ` +
        'See the broker logs for details.'
      );
    default:
      return `No topology description is stored for streams group '${groupId}'.`;
  }
}
