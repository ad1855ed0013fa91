/**
 * Finds the topics that one run of a set-up script leaves. Other scripts, services and applications create topics at the
 * same time, so a topic counts only if a command of the script has named it.
 */
import { getOrMake } from '../../base/collections/maps.ts';
import type { KafkaAccess } from '../shell/machine.ts';
import type { TopicUse } from '../shell/process.ts';
import { clusterKey, findTopic, type StackTopic } from './cluster-topics.ts';

/** Returns the running clusters by their `clusterKey`. */
export type Clusters = () => ReadonlyMap<string, KafkaAccess>;

type Claim = {
  readonly name: string;
  /** Undefined if the command does not reveal its cluster. */
  readonly cluster: string | undefined;
  readonly isWrite: boolean;
  /** The clusters that had the topic before the command ran. */
  readonly holders: readonly string[];
};

export class ScriptTopics {
  private readonly clusters: Clusters;
  private readonly earlier: readonly StackTopic[];
  private readonly claims: Map<string, Claim> = new Map();

  /** `earlier` are the topics that an earlier version of the script has left. */
  constructor(clusters: Clusters, earlier: readonly StackTopic[]) {
    this.clusters = clusters;
    this.earlier = earlier;
  }

  onUse({ names, kafka, isWrite }: TopicUse): void {
    for (const name of names) this.claim(name, kafka && clusterKey(kafka), isWrite);
  }

  /** A script that checks for its topic, as with `kafka-topics --list | grep NAME`, does not create it a second time. */
  onCommand(line: string): void {
    const words = new Set(line.split(/[^\w.-]+/));
    for (const { name, cluster } of this.earlier)
      if (words.has(name)) this.claim(name, cluster, true);
  }

  /** Returns the script's topics as they are now. */
  list(): StackTopic[] {
    const topics = [...this.claims.values()].flatMap(({ name, cluster, isWrite, holders }) => {
      const found = this.findAll(name).filter((it) => it.cluster === (cluster ?? it.cluster));
      const added = found.filter((it) => !holders.includes(it.cluster));
      return added.length === 0 && isWrite ? found : added;
    });
    return [...new Map(topics.map((it) => [`${it.cluster}/${it.name}`, it])).values()];
  }

  private claim(name: string, cluster: string | undefined, isWrite: boolean): void {
    getOrMake(this.claims, JSON.stringify([name, cluster, isWrite]), () => ({
      name,
      cluster,
      isWrite,
      holders: this.findAll(name).map((it) => it.cluster),
    }));
  }

  private findAll(name: string): StackTopic[] {
    return [...this.clusters().values()].flatMap((it) => findTopic(it, name) ?? []);
  }
}
