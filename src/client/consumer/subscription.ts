/** The topics that a consumer subscribes to. New topics and partitions make its member rejoin the group. */
import { nowMs } from '../../platform/real-time.ts';
import type { Client } from '../client.ts';
import type { Member } from '../group/member.ts';
import type { ConsumerOptions } from './consumer-options.ts';

/**
 * The topics of a subscription: a list of names, or a predicate that selects among the names of all non-internal
 * topics.
 */
export type Topics = readonly string[] | ((name: string) => boolean);

const REFRESH_INTERVAL_MS = 30_000;
/** The metadata refresh interval while none of the subscribed topics exists. */
const EMPTY_REFRESH_INTERVAL_MS = 1000;

export class Subscription {
  private readonly client: Client;
  private readonly options: ConsumerOptions;
  private readonly topics: Topics;
  private nextRefreshAtMs = 0;
  /** The topics and their partition counts at the last refresh. */
  private fingerprint: string | null = null;

  constructor(client: Client, options: ConsumerOptions, topics: Topics) {
    this.client = client;
    this.options = options;
    this.topics = topics;
  }

  get isRefreshDue(): boolean {
    return nowMs() >= this.nextRefreshAtMs;
  }

  async refresh(member: Member): Promise<void> {
    const { topics } = this;
    const { allowAutoTopicCreation = false, metadataMaxAgeMs = REFRESH_INTERVAL_MS } = this.options;
    const isPattern = typeof topics === 'function';
    const isFirst = this.fingerprint === null;
    const metadata = await (allowAutoTopicCreation && !isPattern && isFirst
      ? this.client.fetchCreatedMetadata(topics)
      : this.client.fetchMetadata(isPattern ? null : topics, allowAutoTopicCreation));
    const found = metadata.topics.filter(({ name, isInternal, partitions }) => {
      return partitions.length > 0 && (!isPattern || (!isInternal && topics(name!)));
    });
    const isCreating =
      allowAutoTopicCreation && !isPattern && found.length < metadata.topics.length;
    const intervalMs = found.length === 0 || isCreating ? EMPTY_REFRESH_INTERVAL_MS : Infinity;
    this.nextRefreshAtMs = nowMs() + Math.min(intervalMs, metadataMaxAgeMs);
    const fingerprint = found
      .map(({ name, partitions }) => `${name}:${partitions.length}`)
      .sort()
      .join();
    if (fingerprint === this.fingerprint) return;
    this.fingerprint = fingerprint;
    member.subscribe(isPattern ? found.map(({ name }) => name!) : topics);
  }
}
