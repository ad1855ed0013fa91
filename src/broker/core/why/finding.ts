/**
 * The finding that `odradek why`, the hints of `odradek run` and the failure reports share, and its renderer. A finding is
 * data until an entry point prints it, because only the entry point knows which options and commands its reader has.
 */
import { unreachable } from '../../../base/assert.ts';
import { escapeControlCharacters, formatName } from './formatting.ts';
import type { TopicPartition } from './why-view.ts';

/** Three changes turn `foo-topic` into `bar-topic`. */
export const TOPIC_TYPOS_MAX = 2;

export type RecordPlace = TopicPartition & { readonly offset: number };

/** What the reader can try. */
export type Remedy =
  | { readonly kind: 'createTopic'; readonly topic: string }
  /** It has the client library's terms for a consumer's first fetch, and for reading from the earliest offset. */
  | { readonly kind: 'awaitConsumer'; readonly firstFetch: string; readonly earliest: string }
  | { readonly kind: 'delayRebalance'; readonly config: string; readonly delayMs: number }
  /** `topic` is the topic that a lenient response has created, if any. */
  | { readonly kind: 'useStrictMode'; readonly topic: string | null };

export type Finding<Cause extends string = string> = {
  readonly cause: Cause;
  /** What the broker has observed. No code may depend on its wording. */
  readonly sentence: string;
  readonly topic?: string;
  readonly group?: string;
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
  useStrictMode?(): string;
  /** Returns a command that prints the record. */
  showRecord?(record: RecordPlace): string | null;
};

/** `isPast` means that the topic may have been created since. */
export function missingTopicFinding(
  who: string,
  topic: string,
  { isPast = false, likelyTopic = null }: { isPast?: boolean; likelyTopic?: string | null } = {},
): Finding<'noTopic'> {
  const [requests, does] = isPast ? ['requested', 'did'] : ['requests', 'does'];
  const fact = `${who} ${requests} topic ${formatName(topic)}, which ${does} not exist`;
  if (likelyTopic !== null)
    return { cause: 'noTopic', sentence: `${fact}. ${didYouMean(likelyTopic)}`, topic };
  const sentence = `${fact}: create the topic${isPast ? ' first' : ''}`;
  return { cause: 'noTopic', sentence, topic, remedy: { kind: 'createTopic', topic } };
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
    case 'createTopic':
      return exampleText(remedy.topic, advice);
    case 'awaitConsumer': {
      const { firstFetch, earliest } = remedy;
      const wait = advice.awaitConsumer?.() ?? `produce after ${firstFetch}`;
      return `. ${capitalize(wait)}, or use ${earliest}`;
    }
    case 'delayRebalance': {
      const setting = advice.setConfig?.(remedy.config, String(remedy.delayMs));
      return setting ? `. To wait as Kafka does, ${setting}` : '';
    }
    case 'useStrictMode': {
      const steps = [
        remedy.topic !== null && `create the topic first${exampleText(remedy.topic, advice)}`,
        advice.useStrictMode && `to get Kafka's result, ${advice.useStrictMode()}`,
      ].filter(Boolean);
      return steps.length === 0 ? '' : `. ${capitalize(steps.join('; '))}`;
    }
    default:
      return unreachable(remedy);
  }
}

function exampleText(topic: string, advice: Advice): string {
  const example = advice.createTopic?.(topic);
  return example ? `, for example ${example}` : '';
}

function capitalize(text: string): string {
  return `${text[0]!.toUpperCase()}${text.slice(1)}`;
}
