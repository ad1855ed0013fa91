/** Describes streams groups (KIP-1071), and derives their input topics, internal topics and partitions from the topology. */

import {
  type StreamsGroupDescribeRequest,
  type StreamsGroupDescribeResponseAssignment,
  type StreamsGroupDescribeResponseDescribedGroup,
  streamsGroupDescribe,
} from '../../protocol/generated/streams-group-describe.ts';
import type { Client } from '../client.ts';
import { checkResponse } from '../kafka-error.ts';
import { isGroupMissing, withGroupCoordinator } from './requests.ts';

/** The suffixes that Kafka Streams gives its internal topics. The last two belong to foreign-key joins. */
const INTERNAL_TOPIC = new RegExp(
  [
    '-changelog$',
    '-repartition$',
    '-subscription-(?:registration|response)-topic$',
    '.-KTABLE-FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-\\d+-topic$',
  ].join('|'),
);

export type StreamsGroup = StreamsGroupDescribeResponseDescribedGroup & {
  readonly coordinatorId: number;
};
export type StreamsTasks = StreamsGroupDescribeResponseAssignment;

/** Returns the partitions that the active tasks of an assignment read. */
export type TaskPartitions = (tasks: StreamsTasks) => { topic: string; partitions: number[] }[];

type Subtopology = NonNullable<NonNullable<StreamsGroup['topology']>['subtopologies']>[number];

export function streamsGroupDescribeRequest(
  groupIds: string[],
  includeTopologyDescription: boolean,
): StreamsGroupDescribeRequest {
  return { groupIds, includeAuthorizedOperations: false, includeTopologyDescription };
}

export class StreamsGroupAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /**
   * Describes a streams group. Returns null if there is none with this id, or if the broker does not support streams
   * groups. `includeTopologyDescription` needs Apache Kafka 4.4.
   */
  async find(
    groupId: string,
    includeTopologyDescription: boolean = false,
  ): Promise<StreamsGroup | null> {
    const group = await withGroupCoordinator(this.client, groupId, async (coordinatorId) => {
      const connection = await this.client.connectionTo(coordinatorId);
      if (!connection.supportsApi(streamsGroupDescribe)) return null;
      const { groups } = await connection.request(
        streamsGroupDescribe,
        streamsGroupDescribeRequest([groupId], includeTopologyDescription),
      );
      return { ...groups[0]!, coordinatorId };
    });
    if (group === null || isGroupMissing(group.errorCode)) return null;
    checkResponse(`group ${groupId}`, group.errorCode, group.errorMessage);
    return group;
  }

  /**
   * Returns a function that maps the group's tasks to their input partitions. Fetches metadata first, because a source
   * topic may have fewer partitions than there are tasks.
   */
  async taskPartitions(group: StreamsGroup): Promise<TaskPartitions> {
    return (await this.taskPartitionsOfMany([group]))[0]!;
  }

  /** Like `taskPartitions`, with one request for all groups. */
  async taskPartitionsOfMany(groups: readonly StreamsGroup[]): Promise<TaskPartitions[]> {
    if (groups.length === 0) return [];
    const sources = new Set(groups.flatMap(subtopologiesOf).flatMap(sourcesOf));
    const { topics } = await this.client.fetchMetadata([...sources]);
    const countByTopic = new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
    return groups.map((group) => {
      const sourcesById = new Map(
        subtopologiesOf(group).map((it) => [it.subtopologyId, sourcesOf(it)]),
      );
      return ({ activeTasks }) =>
        activeTasks.flatMap(({ subtopologyId, partitions }) =>
          (sourcesById.get(subtopologyId) ?? []).map((topic) => ({
            topic,
            partitions: partitions.filter(
              (partition) => partition < (countByTopic.get(topic) ?? 0),
            ),
          })),
        );
    });
  }
}

/** Returns the source topics of the application, without its repartition topics. */
export function inputTopics(group: StreamsGroup): ReadonlySet<string> {
  return new Set(subtopologiesOf(group).flatMap(({ sourceTopics }) => sourceTopics));
}

/**
 * Returns the repartition and changelog topics of the topology. `own` lists the topics whose names follow Kafka
 * Streams' convention for this application's internal topics; only these are safe to delete. `others` lists the rest.
 */
export function internalTopics(group: StreamsGroup): { own: string[]; others: string[] } {
  const inputs = inputTopics(group);
  const named = subtopologiesOf(group)
    .flatMap((it) => [...it.repartitionSourceTopics, ...it.stateChangelogTopics])
    .map(({ name }) => name);
  const topics = [...new Set(named)].filter((topic) => !inputs.has(topic)).sort();
  const isOwn = (topic: string): boolean =>
    topic.startsWith(`${group.groupId}-`) && hasInternalSuffix(topic);
  return { own: topics.filter(isOwn), others: topics.filter((topic) => !isOwn(topic)) };
}

export function hasInternalSuffix(topic: string): boolean {
  return INTERNAL_TOPIC.test(topic);
}

function subtopologiesOf({ topology }: StreamsGroup): readonly Subtopology[] {
  return topology?.subtopologies ?? [];
}

function sourcesOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)];
}
