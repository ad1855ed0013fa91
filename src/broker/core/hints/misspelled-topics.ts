/**
 * Finds the topics whose name is probably a typo: a client has asked for one that was missing, the suite has neither created
 * nor written to it, and another topic has a similar name.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { likelyNames } from '../../../base/text/nearest-word.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { TOPIC_TYPOS_MAX } from '../why/finding.ts';
import type { TopicFacts } from '../why/node-facts.ts';
import {
  type AutoCreatedEvent,
  ENTRIES_MAX,
  type ErrorEvent,
  type JoinEvent,
} from './client-events.ts';

/** Bounds the search for typos, which a report needs before it can rank its causes. */
const REQUESTS_MAX = 200;

export type Misspelling = Request & { readonly likelyTopic: string };

type Request = {
  readonly topic: string;
  readonly clientId: string;
  /** Null unless a member has subscribed to the topic. librdkafka joins no group while its topics are missing. */
  readonly group: string | null;
  /** Whether the request has created the topic. Otherwise it has received an error. */
  readonly isCreated: boolean;
};

/** Returns the topic that the response has reported as missing, or null for any other error. */
export function missingTopicOf({ apiKey, errorCode, topic, partition }: ErrorEvent): string | null {
  const isMissing =
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ||
    errorCode === ErrorCode.LEADER_NOT_AVAILABLE;
  return isMissing && apiKey === ApiKey.Metadata && partition === null ? topic : null;
}

export class MisspelledTopics {
  private readonly requests: RecentItems<Request> = new RecentItems(REQUESTS_MAX);
  /** The topics that the suite has created or written to. */
  private readonly intended: RecentItems<string> = new RecentItems(ENTRIES_MAX);

  onIntended(topics: readonly string[]): void {
    for (const topic of topics) {
      this.intended.put(topic, topic);
      this.requests.delete(topic);
    }
  }

  onAutoCreated({ clientId, topics }: AutoCreatedEvent): void {
    for (const topic of topics) this.note({ topic, clientId, group: null, isCreated: true });
  }

  onError(error: ErrorEvent): void {
    const topic = missingTopicOf(error);
    if (topic !== null && this.requests.find(topic) === undefined)
      this.note({ topic, clientId: error.clientId, group: null, isCreated: false });
  }

  onJoin({ clientId, group, topics }: JoinEvent): void {
    for (const topic of topics) {
      const request = this.requests.find(topic);
      if (request !== undefined) this.note({ ...request, clientId, group });
    }
  }

  /** Forgets the requests, but not the suite's topics. */
  clear(): void {
    this.requests.clear();
  }

  /** Returns the subscriptions whose likely topic is one of `unreadTopics`. */
  list(unreadTopics: ReadonlySet<string>): Misspelling[] {
    const findLikely = likelyNames(() => unreadTopics, TOPIC_TYPOS_MAX);
    return [...this.requests.values()].flatMap((request) => {
      if (request.isCreated && request.group === null) return [];
      const likelyTopic = findLikely(request.topic);
      return likelyTopic === null ? [] : [{ ...request, likelyTopic }];
    });
  }

  /** Returns a function that finds the likely name of a topic that was missing, whether or not that one has records. */
  likelyTopics(current: readonly TopicFacts[]): (topic: string) => string | null {
    const findLikely = likelyNames(() => {
      const existing = current.map(({ name }) => name).filter((it) => !this.requests.find(it));
      return new Set([...this.intended.values(), ...existing]);
    }, TOPIC_TYPOS_MAX);
    return (topic) => (this.intended.find(topic) === undefined ? findLikely(topic) : null);
  }

  private note(request: Request): void {
    if (this.intended.find(request.topic) === undefined) this.requests.put(request.topic, request);
  }
}
