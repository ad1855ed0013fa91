/**
 * The table row of a record, which expands to its details. Record content is always rendered as text, never as HTML.
 */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { DisplayBytes, RecordView, TopicView } from '../../api-types.ts';
import { displayValue } from '../display-value.ts';
import { formatNumber, formatSize, formatTime } from '../format.ts';
import { RecordDetails } from './record-details.tsx';

const EXCERPT_CHARS = 200;

type Props = {
  readonly view: TopicView;
  readonly record: RecordView;
  readonly isSought: boolean;
};

export function RecordRow({ record, isSought, view }: Props): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const { partition, offset, timestampMs, key, value } = record;
  const [date, clock = ''] = formatTime(timestampMs).split(' ');
  const toggle = (): void => {
    // A click that selects text does not toggle the row.
    if (getSelection()?.isCollapsed !== false) setOpen(!isOpen);
  };
  return (
    <>
      <tr class="record" aria-current={isSought || undefined} onClick={toggle}>
        <td class="number">
          <button
            type="button"
            class="link"
            aria-expanded={isOpen}
            onClick={(event) => {
              event.stopPropagation();
              toggle();
            }}
          >
            {formatNumber(offset)}
          </button>
        </td>
        <td class="number">{partition}</td>
        <td class="time">
          <span class="date">{date} </span>
          {clock}
        </td>
        <td class="excerpt key">
          <Excerpt bytes={key} />
        </td>
        <td class="excerpt">
          {record.transaction && (
            <span class={`tag ${record.transaction}`}>{record.transaction}</span>
          )}
          <Excerpt bytes={value} />
        </td>
        <td class="number">{formatSize((key?.sizeBytes ?? 0) + (value?.sizeBytes ?? 0))}</td>
      </tr>
      {isOpen && (
        <tr class="details">
          <td colSpan={6}>
            <RecordDetails view={view} record={record} />
          </td>
        </tr>
      )}
    </>
  );
}

function Excerpt({ bytes }: { readonly bytes: DisplayBytes | null }): JSX.Element {
  if (bytes === null) return <span class="dim">null</span>;
  const { text, isHex } = displayValue(bytes);
  // The note says why decoding failed, in which case the raw bytes are shown.
  const failure = bytes.decoded?.text === null ? bytes.decoded.note : undefined;
  return (
    <code class={failure ? 'late' : isHex ? 'dim' : ''} title={failure}>
      {text.slice(0, EXCERPT_CHARS)}
      {bytes.decoded?.long && <span class="dim"> or the long {bytes.decoded.long}</span>}
    </code>
  );
}
