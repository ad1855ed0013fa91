/** The dialog that sends one record, or all that match a query, unchanged to another topic. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Resend, ResendResult, TopicView } from '../../api-types.ts';
import { ask } from '../api-client.ts';
import { Dialog } from '../changes/dialog.tsx';
import { topicTarget } from '../changes/target.ts';
import { type Outcome, useSendOnce } from '../changes/use-change.ts';
import { Checkbox, ErrorMessage, Field } from '../components.tsx';
import { formatCount } from '../format.ts';
import { useLoaded } from '../use-polling.ts';

const PATH = '/console/api/records/resend';

type Props = {
  readonly source: TopicView;
  readonly request: Resend;
  /** Describes the selected records, as in `every record of the topic`. */
  readonly scope: string;
};

export function ResendDialog({ source, request, scope }: Props): JSX.Element {
  const { answer: preview, problem } = useLoaded(PATH, () => ask<ResendResult>(PATH, request));
  const [prefersOriginal, setPrefersOriginal] = useState(true);
  const [topic, setTopic] = useState('');
  const sendOnce = useSendOnce();
  const originals = preview?.originalTopics.join(', ') ?? '';
  const to = prefersOriginal && originals !== '' ? null : topic.trim();
  const records = preview === null ? 'the records' : formatCount(preview.count, 'record');
  const what = to === '' ? records : `${records} to ${to ?? originals}`;
  const send = async (): Promise<Outcome> => {
    // The end offsets of the preview keep out the records that have arrived since.
    const { until, count, originalTopics } = preview!;
    await sendOnce(PATH, { ...request, until, count, to } satisfies Resend);
    const text = `Sent ${what}`;
    return (to === null ? originalTopics : [to]).includes(source.name)
      ? text
      : { text, link: null };
  };
  return (
    <Dialog
      title={`Resend from ${request.topic}`}
      action={`Send ${what}`}
      isDisabled={!preview?.count}
      target={topicTarget(source)}
      work={send}
    >
      <p>
        This sends a copy of {scope}, with the same key, value and headers, and a new timestamp.
      </p>
      {preview === null && problem === null && <p class="dim">Counting …</p>}
      {preview !== null && preview.abortedCount > 0 && (
        <p>It skips {formatCount(preview.abortedCount, 'aborted record')}.</p>
      )}
      {preview?.withoutOrigin !== undefined && (
        <p>
          The records cannot go back to their original topic, because the record at{' '}
          {preview.withoutOrigin} has no header that names it.
        </p>
      )}
      {originals !== '' && (
        <Checkbox
          label={`Back to the original topic: ${originals}`}
          isOn={prefersOriginal}
          onChange={setPrefersOriginal}
        />
      )}
      {preview !== null && to !== null && (
        <Field label="Target topic" value={topic} onChange={setTopic} isRequired />
      )}
      <ErrorMessage text={problem} />
    </Dialog>
  );
}
