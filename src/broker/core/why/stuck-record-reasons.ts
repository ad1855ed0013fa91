/**
 * Explains a consumer that fails on one record (a poison pill). Such a consumer looks healthy at any moment, because it
 * keeps fetching. Only the leader's count of redeliveries shows that it always returns to the same offset.
 */
import { type Reason, reasonOfEvent } from './explanation.ts';
import { fetchedPartitionKey } from './fetch-activity.ts';
import {
  clientText,
  durationText,
  formatAgo,
  formatCount,
  formatName,
  formatPartition,
  numberText,
} from './formatting.ts';
import { recordAt } from './partition-reasons.ts';
import type { FetchActivity, RedeliveryFacts, TopicPartition, WhyView } from './why-view.ts';

export type StuckRecord = TopicPartition & RedeliveryFacts;

/** Returns the offset of the partition that a client retries, if the client has not fetched beyond it since. */
export function retriedRecord(
  view: WhyView,
  clientId: string,
  reader: FetchActivity,
  place: TopicPartition,
): StuckRecord | null {
  const position = reader.fetchByPartition.get(fetchedPartitionKey(place))?.offset ?? -1;
  const found = redeliveriesOf(view, place).find(
    (it) => it.clientId === clientId && it.isRetry && it.isLatest && position <= it.offset,
  );
  return found === undefined ? null : { ...place, ...found };
}

/**
 * Returns the group's committed offset if a client that `mayBeMember` accepts keeps returning to it. The client may have
 * fetched beyond that offset meanwhile, as Java's consumer does.
 */
export function uncommittedRecord(
  view: WhyView,
  committed: TopicPartition & { readonly offset: number },
  mayBeMember: (redelivery: RedeliveryFacts) => boolean,
): StuckRecord | null {
  const found = redeliveriesOf(view, committed).find(
    (it) => it.offset === committed.offset && mayBeMember(it),
  );
  return found === undefined ? null : { ...committed, ...found };
}

function redeliveriesOf(view: WhyView, place: TopicPartition): readonly RedeliveryFacts[] {
  return view.findPartition(place.topic, place.partition)?.led?.redeliveries ?? [];
}

/**
 * Returns a reason for each record, beginning with the one that has been repeated for longest. A consumer that restarts
 * or seeks after a failure fetches all its partitions again, so only a client's sole record is named as the cause.
 */
export function stuckRecordReasons(
  view: WhyView,
  who: string,
  records: readonly StuckRecord[],
): Reason[] {
  const countByClient = new Map<string, number>();
  for (const { clientId } of records)
    countByClient.set(clientId, (countByClient.get(clientId) ?? 0) + 1);
  return records
    .toSorted((a, b) => b.spanMs - a.spanMs)
    .map((stuck) => {
      const { topic, partition, clientId, offset, count, spanMs, agoMs, hasLeft } = stuck;
      const client = formatName(clientId);
      const isSubject = who === client || who === clientText(clientId);
      const otherCount = countByClient.get(clientId)! - 1;
      const others =
        otherCount === 0
          ? ''
          : `, or on one in ${formatCount(otherCount, 'other partition')} that it also repeats`;
      const sentence =
        `${who} ${hasLeft ? 'was' : 'is'} stuck at offset ${offset} of ${formatPartition(topic, partition)}: ` +
        `${isSubject ? 'it' : client} has fetched that offset ${numberText(count)} times in ${durationText(spanMs)}, ` +
        `last ${formatAgo(agoMs)}, so the application probably fails on that record${others}`;
      const record = recordAt(view, { topic, partition, offset });
      return reasonOfEvent({ cause: 'stuckRecord', sentence, ...record, agoMs }, stuck, topic);
    });
}
