/** Finds the topics that an application has written to in place of one with a similar name. No consumer has asked for them. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { findLikelyTypo } from '../../../base/text/likely-typo.ts';
import { likelyNames } from '../../../base/text/nearest-word.ts';
import { TOPIC_TYPOS_MAX } from '../why/finding.ts';
import type { TopicFacts } from '../why/node-facts.ts';
import { ENTRIES_MAX, type WrittenEvent } from './client-events.ts';
import { deadLetterNaming, hyphenated } from './dead-letters.ts';

/** Bounds the topics whose names a failure compares. */
const COMPARED_MAX = 20;

/** `isMisspelled` is false if the test may have the wrong name, or the topic may be the input of the likely one. */
export type StrayWrite = Write & { readonly likelyTopic: string; readonly isMisspelled: boolean };

type Write = { readonly clientId: string; readonly topic: string };

export class StrayWrites {
  private readonly unread: RecentItems<Write> = new RecentItems(COMPARED_MAX);
  private readonly read: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  private readonly autoCreated: RecentItems<true> = new RecentItems(ENTRIES_MAX);

  onAutoCreated(topics: readonly string[]): void {
    for (const topic of topics) this.autoCreated.put(topic, true);
  }

  onWritten({ clientId, offsets, isOfApplication }: WrittenEvent): void {
    for (const { topic } of isOfApplication ? offsets : [])
      if (!this.read.find(topic)) this.unread.put(topic, { clientId, topic });
  }

  /** A consumer or the test has asked for these topics. */
  onRead(topics: readonly string[]): void {
    for (const topic of topics) {
      this.read.put(topic, true);
      this.unread.delete(topic);
    }
  }

  /** `awaited` is the topic of a failed wait. Any other likely topic must be empty, and one typo away. */
  list(current: readonly TopicFacts[], awaited: string | undefined): StrayWrite[] {
    const writes = [...this.unread.values()].filter(({ topic }) => topic !== awaited);
    if (writes.length === 0) return [];
    const filled = new Set(
      current.filter((it) => it.partitions.some(({ led }) => led?.endOffset)).map((it) => it.name),
    );
    const findEmpty = likelyNames(
      () => current.map(({ name }) => name).filter((it) => !filled.has(it)),
      TOPIC_TYPOS_MAX,
    );
    return writes.flatMap((write) => {
      const { topic } = write;
      if (!filled.has(topic)) return [];
      const isNew = this.autoCreated.find(topic) === true;
      if (awaited !== undefined) {
        const isClose = isTypo(topic, awaited);
        const isMisspelled = isClose && current.some(({ name }) => name === awaited);
        const isSimilar = isNew && !filled.has(awaited) && (isClose || isVariant(topic, awaited));
        if (isMisspelled || isSimilar) return [{ ...write, likelyTopic: awaited, isMisspelled }];
      }
      const likelyTopic = isNew ? findEmpty(topic) : null;
      if (likelyTopic === null || !isTypo(topic, likelyTopic)) return [];
      return [{ ...write, likelyTopic, isMisspelled: true }];
    });
  }
}

function isTypo(topic: string, meant: string): boolean {
  return findLikelyTypo(topic, [meant]) !== null;
}

/** Returns whether a name is the other one with a prefix, a suffix or another version, as `dev.invoices.v2` is `invoices`. */
function isVariant(topic: string, meant: string): boolean {
  if (deadLetterNaming(topic) !== deadLetterNaming(meant)) return false;
  const stemOf = (name: string): string =>
    hyphenated(name)
      .replace(/-v\d+(?=-)/g, '')
      .replaceAll('s-', '-');
  const [own, other] = [stemOf(topic), stemOf(meant)];
  const [short, long] = own.length < other.length ? [own, other] : [other, own];
  // An added number makes a sibling, such as the topic of another test.
  return short !== '-' && long.includes(short) && !/\d/.test(long.replace(short, ''));
}
