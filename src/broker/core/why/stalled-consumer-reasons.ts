/** Explains why a consumer does not fetch although it has lag. The broker cannot see what the application is doing. */
import type { Reason } from './explanation.ts';
import { fetchedPartitionKey } from './fetch-activity.ts';
import {
  clientText,
  durationText,
  formatCount,
  formatList,
  formatPartition,
} from './formatting.ts';
import type { ClientFacts, FetchActivity, TopicPartition, WhyView } from './why-view.ts';

/** A consumer is reported as stalled when it has not fetched or acknowledged for this long. */
export const STALL_THRESHOLD_MS = 5000;

export function quotaReason({ clientId, throttledMs, quotas }: ClientFacts): Reason {
  const which =
    quotas.length === 1 ? `its quota, ${quotas[0]}` : `one of its quotas, ${formatList(quotas)}`;
  const sentence =
    `${clientText(clientId)} is throttled for another ${durationText(throttledMs)}: ` +
    `it exceeds ${quotas.length === 0 ? 'a quota' : which}`;
  return { cause: 'quota', sentence };
}

/** Returns the records between `offset` and the high watermark, or 0 if the partition's leader has not reported it. */
export function lagOf(view: WhyView, { topic, partition }: TopicPartition, offset: number): number {
  const led = view.findPartition(topic, partition)?.led ?? null;
  if (led === null) return 0;
  const start = Math.max(offset, led.startOffset);
  return led.unreadByOffset?.[start] ?? Math.max(0, led.highWatermark - start);
}

/**
 * Returns a reason if a consumer has lag on these partitions but has stopped fetching them. It may still fetch from
 * other brokers, because some clients run a fetch loop for each.
 */
export function busyReason(
  view: WhyView,
  who: string,
  { silentMs, fetchByPartition }: FetchActivity,
  places: Iterable<TopicPartition>,
): Reason | null {
  const names: string[] = [];
  let [unread, idleMs, offset] = [0, Infinity, 0];
  for (const place of places) {
    const fetch = fetchByPartition.get(fetchedPartitionKey(place));
    if (fetch?.offset == null || fetch.isWaiting || fetch.agoMs < STALL_THRESHOLD_MS) continue;
    const lag = lagOf(view, place, fetch.offset);
    if (lag === 0) continue;
    unread += lag;
    offset = fetch.offset;
    idleMs = Math.min(idleMs, fetch.agoMs);
    names.push(formatPartition(place.topic, place.partition));
  }
  if (unread === 0) return null;
  const what = silentMs! >= STALL_THRESHOLD_MS ? '' : ` ${formatList(names)}`;
  const start = names.length > 1 ? '' : ` from offset ${offset}${what ? '' : ` of ${names[0]}`}`;
  // The lag includes the records of the last response, which the consumer has received.
  const sentence =
    `${who} has not fetched${what} for ${durationText(idleMs)}, with a lag of ${formatCount(unread, 'record')}${start}: ` +
    'the application is still processing a record, fails on one, or has paused its partitions';
  return { cause: 'notAskedFor', sentence };
}

/**
 * Returns a reason if a member owns a partition with lag but omits it from its fetches. `offset` is the committed
 * offset.
 */
export function pausedReason(
  view: WhyView,
  who: string,
  reader: FetchActivity,
  place: TopicPartition,
  offset: number | null,
): Reason | null {
  const key = fetchedPartitionKey(place);
  const led = view.findPartition(place.topic, place.partition)?.led ?? null;
  if (led === null || led.isReadElsewhere || reader.fetchByPartition.has(key)) return null;
  const leftOut = reader.omittedByPartition.get(key);
  if (leftOut !== undefined && leftOut.agoMs < STALL_THRESHOLD_MS) return null;
  const isKnown = offset !== null || leftOut !== undefined;
  const unread = lagOf(view, place, Math.max(offset ?? 0, leftOut?.offset ?? 0));
  if (unread === 0) return null;
  // Without a known position the lag is omitted, because a new consumer may start at the end of the log.
  const lag =
    leftOut === undefined
      ? formatCount(unread, 'uncommitted record')
      : `a lag of ${formatCount(unread, 'record')}`;
  const left = isKnown ? `, with ${lag}` : '';
  const name = formatPartition(place.topic, place.partition);
  // The member may have fetched the partition on a connection that has closed since.
  const sentence =
    leftOut === undefined
      ? `${who} is not fetching ${name}${left}: the application has paused the partition, or has stopped reading`
      : `${who} has not fetched ${name} for ${durationText(leftOut.agoMs)}${left}: ` +
        'the application has paused the partition, is still processing a record from it, or fails on one';
  return { cause: 'notAskedFor', sentence };
}
