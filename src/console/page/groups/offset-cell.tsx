/** A table cell with an offset, which links to its record. */
import type { JSX } from 'preact';
import type { GroupProgress } from '../../api-types.ts';
import { formatNumber } from '../format.ts';
import { linkToRecord } from '../location.ts';

export function OffsetCell({
  topic,
  partition,
  offset,
}: Pick<GroupProgress, 'topic' | 'partition' | 'offset'>): JSX.Element {
  const text = formatNumber(offset);
  return (
    <td class="number">
      {offset === null ? text : <a href={linkToRecord({ topic, partition, offset })}>{text}</a>}
    </td>
  );
}
