/** The form that selects which records are shown, and how they are decoded. */
import type { JSX } from 'preact';
import {
  DECODER_NAMES,
  type RecordRequest,
  SUBJECT_DECODER,
  type SubjectList,
} from '../../api-types.ts';
import { get } from '../api-client.ts';
import { type Choices, Field, partitionChoices, Select, ToolForm } from '../components.tsx';
import type { Params } from '../location.ts';
import { usePolling } from '../use-polling.ts';

/** The form's fields, by their names in the URL. `at` is the offset or the time as the user typed it. */
const FIELDS = ['from', 'at', 'partition', 'contains', 'where', 'key', 'value'] as const;

export type RecordForm = { readonly [field in (typeof FIELDS)[number]]: string };

const STARTS: Choices = [
  ['', 'Newest'],
  ['oldest', 'Beginning'],
  ['offset', 'Offset …'],
  ['time', 'Time …'],
];
const SUBJECTS_MS = 60_000;
const SUBJECTS_MAX = 1000;

export function formOf(params: Params): RecordForm {
  return Object.fromEntries(FIELDS.map((it) => [it, params.get(it)])) as RecordForm;
}

/** Returns the request for the form's records, without a start position. */
export function requestOf(topic: string, form: RecordForm): RecordRequest {
  const { partition, contains: search, where: filter, key: keyDecoder, value: valueDecoder } = form;
  return {
    topic,
    search,
    filter,
    keyDecoder,
    valueDecoder,
    ...(partition !== '' && { partition }),
  };
}

/** Returns false while the form asks for an offset or a time, and has none. */
export function isComplete({ from, at }: RecordForm): boolean {
  return at !== '' || (from !== 'offset' && from !== 'time');
}

/** Returns the start position of the first page. */
export function startOf({ from, at }: RecordForm): Partial<RecordRequest> {
  if (from === '') return {};
  if (from === 'offset' && at !== '') return { direction: 'newer', offset: at };
  const timeMs = from === 'time' ? new Date(at).getTime() : Number.NaN;
  return { direction: 'newer', ...(!Number.isNaN(timeMs) && { time: Math.max(0, timeMs) }) };
}

type Props = {
  readonly draft: RecordForm;
  readonly onSend: (draft: RecordForm) => void;
};

type QueryFormProps = Props & {
  readonly partitions: number;
  readonly onChange: (draft: RecordForm) => void;
  readonly children: JSX.Element;
};

/** A drop-down change applies immediately, and typed text on Enter. */
export function QueryForm(props: QueryFormProps): JSX.Element {
  const { draft, partitions, onChange, onSend, children } = props;
  const onStart = (from: string): void => {
    const changed = { ...draft, from, at: '' };
    (isComplete(changed) ? onSend : onChange)(changed);
  };
  const onAt = (at: string): void => onChange({ ...draft, at });
  return (
    <ToolForm onSend={() => onSend(draft)}>
      <Select label="From" value={draft.from} choices={STARTS} onChange={onStart} />
      {draft.from === 'offset' && (
        <Field label="Offset" type="number" value={draft.at} onChange={onAt} isRequired />
      )}
      {draft.from === 'time' && (
        <Field label="Time" type="datetime-local" value={draft.at} onChange={onAt} isRequired />
      )}
      {(partitions > 1 || draft.partition !== '') && (
        <Select
          label="Partition"
          value={draft.partition}
          choices={partitionChoices('All', partitions)}
          onChange={(partition) => onSend({ ...draft, partition })}
        />
      )}
      <Field
        label="Contains"
        type="search"
        placeholder="text in key, value, headers"
        value={draft.contains}
        onChange={(contains) => onChange({ ...draft, contains })}
      />
      <Field
        label="Where"
        kind="expression"
        type="search"
        placeholder="value.total > 100"
        value={draft.where}
        onChange={(where) => onChange({ ...draft, where })}
      />
      <button type="submit">Show</button>
      {children}
    </ToolForm>
  );
}

export function DecoderChoices({ draft, onSend }: Props): JSX.Element {
  // A user who may not read `_schemas` gets no subjects, and can still choose the other decoders.
  const load = (): Promise<SubjectList> => get('/console/api/schemas', { limit: SUBJECTS_MAX });
  const subjects = usePolling('subjects', load, SUBJECTS_MS).answer?.subjects ?? [];
  const choices: Choices = [
    ['', 'Automatic'],
    ...Object.entries(DECODER_NAMES),
    ...subjects.map((it) => [SUBJECT_DECODER + it.subject, `${it.subject}, without id`] as const),
  ];
  return (
    <div class="decoders">
      <Select
        label="Key decoder"
        value={draft.key}
        choices={choices}
        onChange={(key) => onSend({ ...draft, key })}
      />
      <Select
        label="Value decoder"
        value={draft.value}
        choices={choices}
        onChange={(value) => onSend({ ...draft, value })}
      />
    </div>
  );
}
