/** Relates a page of records to the offset that it was asked to begin with, as by a link on a group's page. */
import type { RecordView, TopicPartitionView } from '../../api-types.ts';
import { formatNumber } from '../format.ts';
import type { SearchResults } from './search.ts';

/** The record at the offset, or a note that says why there is none. */
export type SoughtOffset = { readonly record?: RecordView; readonly note?: string };

/** Returns an empty object unless `found` is an unfiltered page of one partition that begins at an offset. */
export function soughtOffset(
  found: SearchResults,
  partitions: readonly TopicPartitionView[],
): SoughtOffset {
  const { topic, offset: typed, search = '', filter = '' } = found.request ?? {};
  const isFiltered = search + filter.trim() !== '';
  // The cursor names every partition that was read. After a page without records, it has their end offsets.
  const cursor = /^(\d+):(\d+)$/.exec(found.newer);
  if (typed === undefined || isFiltered || cursor === null || found.state === 'running') return {};
  const [offset, partition, end] = [Number(typed), Number(cursor[1]), Number(cursor[2])];
  const [first] = found.records;
  if (first?.offset === offset) return { record: first };

  const [subject, name] = [`Offset ${formatNumber(offset)}`, `${topic}-${partition}`];
  const start = partitions.find((it) => it.partition === partition)?.firstOffset ?? 0;
  if (offset < start) {
    return { note: `${subject} was deleted: ${name} now starts at offset ${formatNumber(start)}.` };
  }
  if (first === undefined && offset >= end) {
    const place =
      offset === end
        ? `is the end of ${name}, and has no record yet`
        : `is beyond the end of ${name}, which is at offset ${formatNumber(end)}`;
    const hint = found.older === null ? '' : ' Select Older for the last records.';
    return { note: `${subject} ${place}.${hint}` };
  }
  const next =
    first === undefined
      ? 'No record follows it yet'
      : `The next record is at offset ${formatNumber(first.offset)}`;
  const cause = 'it is a transaction marker, or compaction has removed its record';
  return { note: `${subject} of ${name} has no record: ${cause}. ${next}.` };
}
