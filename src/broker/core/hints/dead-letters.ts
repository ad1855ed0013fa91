/** Recognizes dead-letter and retry topics and their error headers, and keeps what applications have written to them. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { excerpt } from '../../../base/text/excerpt.ts';
import { maskSecrets } from '../../../base/text/patterns/secrets.ts';
import { printableText } from '../../../base/text/printable-text.ts';
import type { RecordHeader } from '../../../protocol/records/record-cursor.ts';
import { type DeadLetterEvent, type ErrorEvent, keyOf } from './client-events.ts';
import type { ReceivedRecords } from './received-records.ts';

const TOPICS_MAX = 200;
const ERROR_CHARS_MAX = 200;
const LONG_BYTES = 8;
const DEAD_LETTER_NAME = /-(?:dlt|dlq|dead-?letters?|retry|retries|parking-?lot)[-\d]/;
/** Business topics have such names too, as in `payments.failed`, so their records also need an error header. */
const FAILURE_NAME = /-(?:dead|errors?|failed|failures?|invalid|rejected|poison|quarantine)-/;
/** The headers of Spring, Connect, Streams and SmallRye, and the names that hand-written services choose. */
const MESSAGE_HEADER =
  /-(?:(?:exception|errors?|err|failure|dlq|dlt|dead-letter)-(?:message|msg|details?|description)|error|exception|reason)-$/;
const CLASS_HEADER = /-(?:exception|errors?)-(?:cause-)?(?:fqcn|class|class-name|type|name|code)-$/;

/** `refusal` is the error that the writer had just received. `isRead` means that a consumer has received the last record. */
export type DeadLetter = DeadLetterEvent & {
  readonly refusal: ErrorEvent | null;
  readonly isRead: boolean;
};

/** Returns the words of a name in lower case, each between hyphens. */
export function hyphenated(name: string): string {
  return `-${name.replace(/(?<=[a-z])(?=[A-Z])/g, '-')}-`.toLowerCase().replace(/[\W_]+/g, '-');
}

/** Returns `certain` if the name alone marks a dead-letter or retry topic, and `likely` if it needs an error header too. */
export function deadLetterNaming(topic: string): 'certain' | 'likely' | null {
  const name = hyphenated(topic);
  if (DEAD_LETTER_NAME.test(name)) return 'certain';
  return FAILURE_NAME.test(name) ? 'likely' : null;
}

/** Returns the first line of the error in a dead letter's headers. Each retry appends its headers, so the last ones count. */
export function errorInHeaders(headers: readonly RecordHeader[]): string | null {
  const named = headers.map(({ key, value }) => ({ key: hyphenated(key), value }));
  const matching = (pattern: RegExp): typeof named =>
    named.filter(({ key, value }) => value?.length && pattern.test(key));
  const messages = matching(MESSAGE_HEADER);
  // Beside a message, a header that is only named `exception` has the class.
  const header =
    messages.findLast(({ key }) => key.endsWith('-message-')) ??
    messages.at(-1) ??
    matching(CLASS_HEADER).at(-1);
  const text = header?.value?.toString('utf8', 0, 4 * ERROR_CHARS_MAX).trim();
  // A header can hold a number in binary form. A parser's error can quote binary input too, but after some words.
  if (!text || text.slice(0, LONG_BYTES).includes('\0')) return null;
  // The causes end up in the log of a CI job.
  const line = maskSecrets(text.split(/\r?\n/)[0]!);
  return excerpt(printableText(line), ERROR_CHARS_MAX);
}

/** Groups the letters that a client has written with the same error, as to a retry topic and then to a dead-letter topic. */
export function groupByError(letters: readonly DeadLetter[]): DeadLetter[][] {
  const groups = new Map<string, DeadLetter[]>();
  for (const it of letters) {
    const key = keyOf(it.clientId, it.error ?? '', it.error === null ? it.topic : '');
    groups.set(key, [...(groups.get(key) ?? []).filter(({ topic }) => topic !== it.topic), it]);
  }
  return [...groups.values()];
}

export class DeadLetters {
  private readonly received: ReceivedRecords;
  private readonly byTopic: RecentItems<Omit<DeadLetter, 'isRead'>> = new RecentItems(TOPICS_MAX);

  constructor(received: ReceivedRecords) {
    this.received = received;
  }

  onDeadLetter(event: DeadLetterEvent, refusal: ErrorEvent | null): void {
    const known = this.byTopic.find(event.topic);
    const earlier = known?.clientId === event.clientId ? known : undefined;
    this.byTopic.put(event.topic, {
      ...event,
      count: event.count + (earlier?.count ?? 0),
      isPartial: event.isPartial || earlier?.isPartial === true,
      refusal,
    });
  }

  /** The test has read or deleted these topics, so it knows their records. */
  forget(topics: readonly string[]): void {
    for (const topic of topics) this.byTopic.delete(topic);
  }

  clear(): void {
    this.byTopic.clear();
  }

  list(): DeadLetter[] {
    return Array.from(this.byTopic.values(), (it) => ({
      ...it,
      isRead: this.received.hasReceived(it),
    }));
  }
}
