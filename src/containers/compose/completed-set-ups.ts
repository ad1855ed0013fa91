/**
 * The set-up scripts that have completed on a stack's data, and the topics that they have left. A script may delete or
 * seed, so it never runs again for a missing topic. The topic is created from the script's stamp instead.
 */
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../base/error-message.ts';
import { createTopic, findTopic, type StackTopic } from './cluster-topics.ts';
import type { ComposeService } from './file/service.ts';
import { type Clusters, ScriptTopics } from './script-topics.ts';
import type { SetUpStamps } from './set-up-stamps.ts';

type Entry = {
  readonly topic: StackTopic;
  /** The topic as this startup has last seen it. The user may have altered it since the script ran. */
  readonly seen: StackTopic | null;
};

type Warn = (serviceName: string, text: string) => void;

export class CompletedSetUps {
  private readonly stamps: SetUpStamps;
  private readonly clusters: Clusters;
  private readonly warn: Warn;
  private readonly entries: Map<ComposeService, readonly Entry[]> = new Map();

  constructor(stamps: SetUpStamps, clusters: Clusters, warn: Warn) {
    this.stamps = stamps;
    this.clusters = clusters;
    this.warn = warn;
  }

  /** Returns null if the script has completed earlier, and otherwise the collector for the run that is due. */
  load(service: ComposeService): ScriptTopics | null {
    const { topics, isCurrent, damage } = this.stamps.readTopics(service);
    if (!this.stamps.has(service)) return new ScriptTopics(this.clusters, topics);
    if (damage !== null)
      this.warn(
        service.name,
        `its topics are not checked, because ${damage}: fix or delete the file`,
      );
    this.entries.set(service, isCurrent ? topics.map((topic) => ({ topic, seen: null })) : []);
    return null;
  }

  add(service: ComposeService, readPaths: readonly string[], topics: readonly StackTopic[]): void {
    this.stamps.add(service, readPaths, topics);
    this.entries.set(
      service,
      topics.map((topic) => ({ topic, seen: topic })),
    );
  }

  /** Creates the missing topics of the running clusters. Call it once, when all brokers have started. */
  async restoreTopics(): Promise<void> {
    for (const [service, entries] of [...this.entries]) {
      // A script that has completed during this startup has already seen its topics.
      if (entries.some(({ seen }) => seen !== null)) continue;
      const created: string[] = [];
      const restored: Entry[] = [];
      for (const { topic } of entries) {
        if (await this.restore(service, topic)) created.push(this.titleOf(topic));
        restored.push({ topic, seen: this.find(topic) ?? null });
      }
      this.entries.set(service, restored);
      if (created.length > 0) this.warn(service.name, createdText(created));
    }
  }

  /** Takes over what a script has just done to the topics of earlier ones, so that a topic that it deleted stays deleted. */
  updateTopics(): void {
    for (const [service, entries] of this.entries) {
      const updated = entries.flatMap((entry): Entry[] => {
        const topic = entry.seen === null ? undefined : this.find(entry.topic);
        if (topic === undefined || isDeepStrictEqual(topic, entry.seen)) return [entry];
        return topic === null ? [] : [{ topic, seen: topic }];
      });
      if (isDeepStrictEqual(updated, entries)) continue;
      this.entries.set(service, updated);
      this.stamps.writeTopics(
        service,
        updated.map(({ topic }) => topic),
      );
    }
  }

  /** Returns null for a missing topic, and undefined if its cluster is not running. */
  private find({ cluster, name }: StackTopic): StackTopic | null | undefined {
    const kafka = this.clusters().get(cluster);
    return kafka && findTopic(kafka, name);
  }

  /** Resolves to whether it has created the topic. */
  private async restore({ name }: ComposeService, topic: StackTopic): Promise<boolean> {
    if (this.find(topic) !== null) return false;
    try {
      return await createTopic(this.clusters().get(topic.cluster)!, topic);
    } catch (error) {
      this.warn(
        name,
        `cannot create its missing topic ${this.titleOf(topic)}: ${messageOf(error)}`,
      );
      return false;
    }
  }

  private titleOf({ cluster, name }: StackTopic): string {
    return this.clusters().size > 1 ? `${name} (on ${cluster})` : name;
  }
}

function createdText(titles: readonly string[]): string {
  const [topics, are] = titles.length === 1 ? ['topic', 'It is'] : ['topics', 'They are'];
  return (
    `created its missing ${topics} ${titles.join(', ')} again. ${are} empty, because a completed set-up script ` +
    'does not run again. To delete all data and run the scripts, start with --fresh'
  );
}
