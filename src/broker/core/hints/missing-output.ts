/** Finds a group that has committed its input while the applications have written nothing else, as when a handler only logs. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { TopicFacts } from '../why/node-facts.ts';
import type { WrittenEvent } from './client-events.ts';
import type { CommittedRecord } from './uncommitted-records.ts';

export class MissingOutput {
  /** The broker reports only a connection's first write, so no topic is ever forgotten. Two rule the finding out. */
  private readonly written: RecentItems<string> = new RecentItems(2);

  onWritten({ offsets, isOfApplication }: WrittenEvent): void {
    if (isOfApplication) for (const { topic } of offsets) this.written.put(topic, topic);
  }

  /** `awaited` is the topic of a failed wait, and must be empty. The test's own producer may have written the input. */
  find(
    committed: readonly CommittedRecord[],
    current: readonly TopicFacts[],
    awaited: string,
  ): CommittedRecord | null {
    const partitions = current
      .filter(({ name }) => name === awaited)
      .flatMap((it) => it.partitions);
    if (partitions.some(({ led }) => led?.endOffset)) return null;
    const written = [...this.written.values()];
    return committed.findLast(({ record }) => written.every((it) => it === record.topic)) ?? null;
  }
}
