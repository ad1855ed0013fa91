/**
 * Topology descriptions: the processor graph of a Kafka Streams application, which a member sends when a heartbeat
 * response asks for it (StreamsGroupTopologyDescriptionManager). As with Apache Kafka's InMemoryTopologyDescriptionPlugin,
 * a description is not persisted. Unlike there, a new coordinator asks for it again.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription as TopologyDescription,
  StreamsGroupTopologyDescriptionUpdateResponse as UpdateResponse,
} from '../../../../protocol/generated/streams-group-topology-description-update.ts';
import { TopologyNodeType } from '../../../../protocol/streams-status.ts';
import type { Decision } from '../group-state.ts';
import {
  groupNotFound,
  invalidRequest,
  isBlank,
  type Refusal,
  unknownMember,
} from '../modern/refusal.ts';
import type { StreamsDescriptionCommand } from './streams-command.ts';
import { streamsSoftOf } from './streams-soft.ts';

/** How long the coordinator waits for a description before it asks again. */
const RETRY_MS = 30_000;

/** Returns whether the current heartbeat response must ask for the group's description, and notes that it does. */
export function askForDescription(d: Decision, groupId: string): boolean {
  if (!d.soft.config.streams.storesDescriptions) return false;
  const streams = streamsSoftOf(d.soft, groupId);
  if (streams.description !== null || d.nowMs < streams.descriptionDueMs) return false;
  streams.descriptionDueMs = d.nowMs + RETRY_MS;
  return true;
}

export function updateDescription(d: Decision, command: StreamsDescriptionCommand): void {
  const refused = findRefusal(d, command);
  if (refused === null)
    streamsSoftOf(d.soft, command.groupId).description = command.topologyDescription;
  const response = descriptionResponse(
    refused?.errorCode ?? ErrorCode.NONE,
    refused?.message ?? null,
  );
  d.out.replies.push({ ticket: command.ticket, response });
}

export function descriptionResponse(
  errorCode: ErrorCode,
  errorMessage: string | null,
): UpdateResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage };
}

function findRefusal(d: Decision, command: StreamsDescriptionCommand): Refusal | null {
  const { groupId, memberId, topologyEpoch } = command;
  if (isBlank(memberId)) return invalidRequest("MemberId can't be empty.");
  if (isBlank(groupId)) return invalidRequest("GroupId can't be empty.");
  const group = d.hard.streamsGroupById.get(groupId);
  if (group === undefined) return groupNotFound(d, 'streams', groupId);
  if (!group.memberById.has(memberId)) return unknownMember(groupId, memberId);
  const epoch = group.topology?.epoch ?? -1;
  if (topologyEpoch === epoch) return findInvalidNode(command.topologyDescription);
  return invalidRequest(
    `Topology epoch ${topologyEpoch} does not match the group's current topology epoch ${epoch}.`,
  );
}

function findInvalidNode({ subtopologies, globalStores }: TopologyDescription): Refusal | null {
  const { SOURCE, PROCESSOR, SINK } = TopologyNodeType;
  const unknown = [
    ...subtopologies.flatMap(({ nodes }) => nodes),
    ...globalStores.flatMap(({ source, processor }) => [source, processor]),
  ].find(({ nodeType }) => nodeType < SOURCE || nodeType > SINK);
  if (unknown !== undefined)
    return invalidRequest(`Unknown topology node type: ${unknown.nodeType}`);
  const areStoresValid = globalStores.every(
    ({ source, processor }) => source.nodeType === SOURCE && processor.nodeType === PROCESSOR,
  );
  if (areStoresValid) return null;
  return invalidRequest('Global store must be composed of a source and a processor node.');
}
