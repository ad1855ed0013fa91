/** A `ClusterView` for the group coordinator's core, with topics and configs that a test can change. */
import type { ClusterView, TopicFacts } from '../../../../src/broker/core/group/cluster-view.ts';
import { topicHash } from '../../../../src/broker/core/group/metadata-hash.ts';

export class FakeCluster implements ClusterView {
  version = 0;
  private readonly topics = new Map<string, TopicFacts>();
  private readonly hashes = new Map<TopicFacts, bigint>();
  private readonly configs = new Map<string, string>();

  /** Creates or resizes a topic. Its id is derived from its name, so that transcripts are readable. */
  setTopic(name: string, partitionCount: number): void {
    this.topics.set(name, { name, topicId: topicIdOf(name), partitionCount });
    this.version++;
  }

  setGroupConfig(groupId: string, name: string, value: string): void {
    this.configs.set(`${groupId}:${name}`, value);
  }

  removeTopic(name: string): void {
    this.topics.delete(name);
    this.version++;
  }

  findTopicByName(name: string): TopicFacts | undefined {
    return this.topics.get(name);
  }

  findTopicById(topicId: string): TopicFacts | undefined {
    for (const topic of this.topics.values()) if (topic.topicId === topicId) return topic;
    return undefined;
  }

  findTopicHash(name: string): bigint | undefined {
    const topic = this.topics.get(name);
    if (topic === undefined) return undefined;
    const hash = this.hashes.get(topic) ?? topicHash({ ...topic, racksOf: () => [] });
    this.hashes.set(topic, hash);
    return hash;
  }

  topicNames(): readonly string[] {
    return [...this.topics.keys()];
  }

  /** Only `User:alice` may describe topics whose names start with `secret`. */
  mayDescribe({ principal }: { principal: string }, topic: string): boolean {
    return principal === 'User:alice' || !topic.startsWith('secret');
  }

  findGroupConfig(groupId: string, name: string): number | undefined {
    const text = this.configs.get(`${groupId}:${name}`);
    return text === undefined ? undefined : Number(text);
  }

  findGroupListConfig(groupId: string, name: string): readonly string[] | undefined {
    return this.configs.get(`${groupId}:${name}`)?.split(',');
  }
}

/** Pads a name to a valid base64url topic id. Only the last character is restricted, to one of four values. */
export function topicIdOf(name: string): string {
  return `${name.padEnd(21, '0')}A`;
}
