/**
 * Explains a consumer that fails on one record (a poison pill). Such a consumer looks healthy at any moment, because it
 * keeps fetching. Only the leader's count of redeliveries shows that it always returns to the same offset.
 */
import type { Reason } from './explanation.ts';
import { fetchedPartitionKey } from './fetch-activity.ts';
import { durationText, formatAgo, formatName, formatPartition, numberText } from './formatting.ts';
import type { FetchActivity, RedeliveryFacts, TopicPartition, WhyView } from './why-view.ts';

export type StuckRecord = { readonly clientId: string; readonly reason: Reason };

/** Returns a reason if a client retries an offset of the partition, and has not fetched beyond it since. */
export function retriedRecord(
  view: WhyView,
  who: string,
  clientId: string,
  reader: FetchActivity,
  place: TopicPartition,
): StuckRecord | null {
  const position = reader.fetchByPartition.get(fetchedPartitionKey(place))?.offset ?? -1;
  const found = redeliveriesOf(view, place).find(
    (it) => it.clientId === clientId && it.isRetry && it.isLatest && position <= it.offset,
  );
  return found === undefined ? null : stuckRecord(who, place, found);
}

/**
 * Returns a reason if a client that `mayBeMember` accepts keeps returning to the group's committed offset. It may have
 * fetched beyond that offset meanwhile, as Java's consumer does.
 */
export function uncommittedRecord(
  view: WhyView,
  who: string,
  committed: TopicPartition & { readonly offset: number },
  mayBeMember: (redelivery: RedeliveryFacts) => boolean,
): StuckRecord | null {
  const found = redeliveriesOf(view, committed).find(
    (it) => it.offset === committed.offset && mayBeMember(it),
  );
  return found === undefined ? null : stuckRecord(who, committed, found);
}

function redeliveriesOf(view: WhyView, place: TopicPartition): readonly RedeliveryFacts[] {
  return view.findPartition(place.topic, place.partition)?.led?.redeliveries ?? [];
}

function stuckRecord(
  who: string,
  { topic, partition }: TopicPartition,
  { clientId, offset, count, spanMs, agoMs }: RedeliveryFacts,
): StuckRecord {
  const client = formatName(clientId);
  const sentence =
    `${who} is stuck at offset ${numberText(offset)} of ${formatPartition(topic, partition)}: ` +
    `${client === who ? 'it' : client} has fetched that offset ${numberText(count)} times in ${durationText(spanMs)}, ` +
    `last ${formatAgo(agoMs)}, so the application probably fails on that record`;
  return {
    clientId,
    reason: { cause: 'stuckRecord', sentence, record: { topic, partition, offset } },
  };
}
