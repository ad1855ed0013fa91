/**
 * The group coordinator's read-only view of the cluster: topics and group configs, according to this broker's metadata
 * image. The host implements it.
 */
import type { Uuid } from '../../../base/uuid.ts';

export type TopicFacts = {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitionCount: number;
};

export interface ClusterView {
  /** A number that increases whenever the cluster metadata changes. */
  readonly version: number;
  findTopicByName(name: string): TopicFacts | undefined;
  findTopicById(topicId: Uuid): TopicFacts | undefined;
  /** Returns a hash that changes whenever the topic's metadata does (see metadata-hash.ts). */
  findTopicHash(name: string): bigint | undefined;
  /** Returns the topic names at the current version. Later metadata changes do not modify the returned array. */
  topicNames(): readonly string[];
  /** Returns true if the principal is authorized to describe the topic. */
  mayDescribe(reader: { principal: string; clientHost: string }, topic: string): boolean;
  /**
   * Returns the value of a dynamic group config, or `undefined` if the group does not override the broker's default.
   */
  findGroupConfig(groupId: string, name: string): number | undefined;
  /** Like `findGroupConfig`, for a config that is a list. */
  findGroupListConfig(groupId: string, name: string): readonly string[] | undefined;
}

export const EMPTY_CLUSTER: ClusterView = {
  version: 0,
  findTopicByName: () => undefined,
  findTopicById: () => undefined,
  findTopicHash: () => undefined,
  topicNames: () => [],
  mayDescribe: () => true,
  findGroupConfig: () => undefined,
  findGroupListConfig: () => undefined,
};
