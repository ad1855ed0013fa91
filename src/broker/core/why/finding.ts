/**
 * The finding that `odradek why`, the hints of `odradek run` and the failure reports share, and its renderer. A finding is
 * data until an entry point prints it, because only the entry point knows which options and commands its reader has.
 */
import { unreachable } from '../../../base/assert.ts';
import { IMMEDIATE_CREATION_CONFIG } from '../../../protocol/config/strict-mode.ts';
import { escapeControlCharacters, formatName } from './formatting.ts';
import type { TopicPartition } from './why-view.ts';

/** Three changes turn `foo-topic` into `bar-topic`. */
export const TOPIC_TYPOS_MAX = 2;

export type RecordPlace = TopicPartition & { readonly offset: number };

/** What the reader can try. */
export type Remedy =
  /** `isAutoCreated` means that the client has given up on the request that has created the topic. */
  | { readonly kind: 'createTopic'; readonly topic: string; readonly isAutoCreated?: true }
  /** It has the client library's terms for a consumer's first fetch, and for reading from the earliest offset. */
  | { readonly kind: 'awaitConsumer'; readonly firstFetch: string; readonly earliest: string }
  | { readonly kind: 'delayRebalance'; readonly config: string; readonly delayMs: number };

export type Finding<Cause extends string = string> = {
  readonly cause: Cause;
  /** What the broker has observed. No code may depend on its wording. */
  readonly sentence: string;
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
  /** The offset that the sentence names, at which a consumer is stuck or resumes. The log may have no record there. */
  readonly record?: RecordPlace;
  /** Set if the offset of `record` lies outside the log. */
  readonly isRecordMissing?: true;
  /** The error that a client has received, if the finding is about one. */
  readonly response?: { readonly clientId: string; readonly error: string };
  readonly remedy?: Remedy;
};

/** How an entry point words a remedy. It omits or returns null for what its reader cannot do. */
export type Advice = {
  /** Completes "for example". */
  createTopic?(topic: string): string | null;
  setConfig?(name: string, value: string): string;
  /** Replaces the advice to produce after the consumer's first fetch. */
  awaitConsumer?(): string;
  /** Returns a command that prints the record. */
  showRecord?(record: RecordPlace): string | null;
};

type MissingTopic = {
  /** The topic may have been created since. */
  readonly isPast?: boolean;
  /** The failed request has created the topic. */
  readonly isAutoCreated?: boolean;
  readonly likelyTopic?: string | null;
};

export function missingTopicFinding(
  who: string,
  topic: string,
  { isPast = false, isAutoCreated = false, likelyTopic = null }: MissingTopic = {},
): Finding<'noTopic'> {
  const [requests, does] = isPast ? ['requested', 'did'] : ['requests', 'does'];
  const fact = `${who} ${requests} topic ${formatName(topic)}, which ${does} not exist`;
  if (likelyTopic !== null)
    return { cause: 'noTopic', sentence: `${fact}. ${didYouMean(likelyTopic)}`, topic };
  const sentence = `${fact}: create the topic${isPast ? ' first' : ''}`;
  const remedy: Remedy = { kind: 'createTopic', topic, ...(isAutoCreated && { isAutoCreated }) };
  return { cause: 'noTopic', sentence, topic, remedy };
}

export function didYouMean(name: string): string {
  return `Did you mean ${formatName(name)}?`;
}

/** Returns a finding's line. A command that shows its record follows on a second line. */
export function renderFinding(
  { sentence, remedy, record, isRecordMissing }: Finding,
  advice: Advice,
): string {
  const line = escapeControlCharacters(`${sentence}${remedy ? remedyText(remedy, advice) : ''}`);
  const command = record && !isRecordMissing && advice.showRecord?.(record);
  return command ? `${line}\n  show the record: ${command}` : line;
}

function remedyText(remedy: Remedy, advice: Advice): string {
  switch (remedy.kind) {
    case 'createTopic': {
      const example = advice.createTopic?.(remedy.topic);
      const setting = remedy.isAutoCreated && advice.setConfig?.(IMMEDIATE_CREATION_CONFIG, 'true');
      return (
        (example ? `, for example ${example}` : '') +
        (setting ? `. For a suite that was written for ZooKeeper or Redpanda, ${setting}` : '')
      );
    }
    case 'awaitConsumer': {
      const { firstFetch, earliest } = remedy;
      const wait = advice.awaitConsumer?.() ?? `produce after ${firstFetch}`;
      return `. ${capitalize(wait)}, or use ${earliest}`;
    }
    case 'delayRebalance': {
      const setting = advice.setConfig?.(remedy.config, String(remedy.delayMs));
      return setting ? `. To wait as Kafka does, ${setting}` : '';
    }
    default:
      return unreachable(remedy);
  }
}

function capitalize(text: string): string {
  return `${text[0]!.toUpperCase()}${text.slice(1)}`;
}
