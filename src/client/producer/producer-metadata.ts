/** The metadata of a producer's topics. Concurrent lookups of one topic share a request. */
import { getOrMake } from '../../base/collections/maps.ts';
import { nowMs } from '../../platform/real-time.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import type { Client } from '../client.ts';
import type { ProducerOptions } from './producer-types.ts';

const MAX_AGE_MS = 300_000;

type Entry = { readonly topic: MetadataResponseTopic; expiresAtMs: number };

export class ProducerMetadata {
  private readonly client: Client;
  private readonly options: ProducerOptions;
  private readonly entryByName: Map<string, Entry> = new Map();
  private readonly lookupByName: Map<string, Promise<MetadataResponseTopic>> = new Map();

  constructor(client: Client, options: ProducerOptions) {
    this.client = client;
    this.options = options;
  }

  /** Returns the last known metadata, however old. */
  known(name: string): MetadataResponseTopic | undefined {
    return this.entryByName.get(name)?.topic;
  }

  /** Returns the metadata unless it has expired. */
  fresh(name: string): MetadataResponseTopic | undefined {
    const entry = this.entryByName.get(name);
    return entry !== undefined && nowMs() < entry.expiresAtMs ? entry.topic : undefined;
  }

  set(topic: MetadataResponseTopic): void {
    const expiresAtMs = nowMs() + (this.options.metadataMaxAgeMs ?? MAX_AGE_MS);
    this.entryByName.set(topic.name!, { topic, expiresAtMs });
  }

  expire(name: string): void {
    const entry = this.entryByName.get(name);
    if (entry !== undefined) entry.expiresAtMs = -Infinity;
  }

  /** Returns fresh metadata, from the cluster if necessary. */
  load(name: string): Promise<MetadataResponseTopic> {
    const topic = this.fresh(name);
    if (topic !== undefined) return Promise.resolve(topic);
    return getOrMake(this.lookupByName, name, () => this.lookUp(name));
  }

  private async lookUp(name: string): Promise<MetadataResponseTopic> {
    try {
      const topic =
        this.options.allowAutoTopicCreation === true
          ? await this.client.openTopic(name)
          : (await this.client.lookUpTopics([name]))[0]!;
      this.set(topic);
      return topic;
    } finally {
      this.lookupByName.delete(name);
    }
  }
}
