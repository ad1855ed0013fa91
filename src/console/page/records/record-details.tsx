/** The details of a record: its producer, key, headers and value. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { DisplayBytes, HeaderView, RecordView, TopicView } from '../../api-types.ts';
import { DialogButton } from '../changes/dialog.tsx';
import { produceCommand } from '../command.ts';
import { type DisplayValue, displayValue, isWritable } from '../display-value.ts';
import { formatNumber, formatSize, formatTime } from '../format.ts';
import { linkTo } from '../location.ts';
import { hexLines, numberIn } from './hex.ts';
import { JsonView, jsonOf } from './json-view.tsx';
import { ProduceDialog } from './produce-form.tsx';
import { ResendDialog } from './resend-dialog.tsx';

type Props = { readonly view: TopicView; readonly record: RecordView };

export function RecordDetails({ view, record }: Props): JSX.Element {
  const { name: topic, bootstrapServers } = view;
  const { key, value, headers, partition, offset } = record;
  const parts = [key, value, ...headers.map((it) => it.value)];
  const isWhole = !parts.some((it) => it?.isCut === true);
  const isEditable = isWritable(key) && isWritable(value) && !headers.some((it) => it.value?.isCut);
  return (
    <>
      <p class="facts">{factsOf(record)}</p>
      {key !== null && <Bytes name="Key" bytes={key} />}
      {headers.length > 0 && <Headers headers={headers} />}
      <Bytes name="Value" bytes={value} />
      <p class="buttons">
        {value !== null && (
          <CopyButton
            name={displayValue(value).isCut ? 'Copy the truncated value' : 'Copy value'}
            text={displayValue(value).text}
          />
        )}
        {isWhole && (
          <CopyButton
            name="Copy as a command"
            text={produceCommand(topic, record, bootstrapServers)}
          />
        )}
        {isEditable && (
          <DialogButton name="Edit and send again">
            <ProduceDialog source={view} record={record} />
          </DialogButton>
        )}
        {record.transaction === undefined && (
          <DialogButton name="Resend this record">
            <ResendDialog
              source={view}
              request={{ topic, partition, offset, until: `${partition}:${offset + 1}` }}
              scope="this record"
            />
          </DialogButton>
        )}
      </p>
    </>
  );
}

const TRANSACTIONS = {
  committed: ', in a transaction that was committed',
  aborted: ', in a transaction that was aborted: read_committed consumers skip it',
  undecided: ', in a transaction that is still open',
};

function factsOf(record: RecordView): string {
  const { partition, producerId, isTransactional, compression } = record;
  const transaction = isTransactional ? TRANSACTIONS[record.transaction ?? 'committed'] : '';
  const producer = producerId === null ? '' : ` · producer ${producerId}${transaction}`;
  return `partition ${partition}${producer} · compression ${compression}`;
}

function Headers({ headers }: Pick<RecordView, 'headers'>): JSX.Element {
  return (
    <section aria-label="Headers">
      <h3>Headers</h3>
      <dl>
        {headers.map((header, i) => (
          <div key={i}>
            <dt>{header.key}</dt>
            <dd>
              <HeaderValue header={header} />
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

function HeaderValue({
  header: { key, value, number },
}: {
  readonly header: HeaderView;
}): JSX.Element {
  if (value === null) return <span class="dim">null</span>;
  if (number !== undefined) {
    return (
      <>
        <code>{number}</code>{' '}
        {key.endsWith('timestamp') && <small>{formatTime(Number(number))}</small>}
      </>
    );
  }
  const notes = [value.isHex && 'hex', value.isCut && 'truncated'].filter(Boolean).join(', ');
  return (
    <>
      {value.text.includes('\n') ? (
        <pre class="lines">{value.text}</pre>
      ) : (
        <code>{value.text}</code>
      )}
      {notes !== '' && <small> {notes}</small>}
    </>
  );
}

type BytesProps = { readonly name: string; readonly bytes: DisplayBytes | null };

function Bytes({ name, bytes }: BytesProps): JSX.Element {
  const subject = bytes?.decoded?.subject ?? null;
  return (
    <section aria-label={name}>
      <h3>
        {name} {bytes !== null && <small>{noteOf(bytes)}</small>}{' '}
        {subject !== null && <a href={linkTo('schemas', subject)}>{subject}</a>}
      </h3>
      {bytes === null ? <p class="dim">null</p> : <Content {...displayValue(bytes)} />}
    </section>
  );
}

function noteOf(bytes: DisplayBytes): string {
  const { sizeBytes, isHex, isCut, text, decoded } = bytes;
  const notes = [formatSize(sizeBytes)];
  if (decoded !== undefined) notes.push(decoded.note);
  if (decoded?.message !== undefined) notes.push(`message ${decoded.message}`);
  if (decoded?.long !== undefined) notes.push(`or the long ${decoded.long}`);
  if (displayValue(bytes).isCut) notes.push('truncated: Export has all of it');
  const number = isHex && !isCut && decoded === undefined ? numberIn(text) : null;
  if (number !== null) notes.push(`as an integer: ${formatNumber(number)}`);
  return notes.join(', ');
}

function Content({ text, isHex, isCut }: DisplayValue): JSX.Element {
  if (isHex) return <pre>{hexLines(text)}</pre>;
  const json = isCut ? undefined : jsonOf(text);
  return json === undefined ? <pre>{text}</pre> : <JsonView value={json} />;
}

function CopyButton({ name, text }: { readonly name: string; readonly text: string }): JSX.Element {
  const [said, setSaid] = useState(name);
  const copy = (): void => {
    // Browsers provide the clipboard API only on localhost and over HTTPS.
    const copied = navigator.clipboard?.writeText(text) ?? Promise.reject(new Error('none'));
    copied.then(
      () => setSaid('Copied'),
      () => setSaid('The browser blocked clipboard access'),
    );
  };
  return (
    <button type="button" onClick={copy}>
      {said}
    </button>
  );
}
