/** The form that produces a new record, or an edited copy of an existing one. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type {
  DisplayBytes,
  NewRecord,
  RecordView,
  TopicView,
  WrittenRecord,
} from '../../api-types.ts';
import { Dialog } from '../changes/dialog.tsx';
import { type Outcome, useSendOnce } from '../changes/use-change.ts';
import {
  Checkbox,
  ErrorMessage,
  Field,
  PairFields,
  partitionChoices,
  Select,
  TextArea,
} from '../components.tsx';
import { displayValue } from '../display-value.ts';
import { indentedJson } from '../schemas/schema-text.ts';
import {
  type Destination,
  offerSchema,
  type SchemaOffer,
  useDestination,
} from './produce-target.ts';
import { SchemaFields, useSchemaChoice } from './schema-choice.tsx';

type Props = {
  readonly source: TopicView;
  /** The record that the form is filled with initially. Its copy may go to any topic. */
  readonly record?: RecordView;
};

type Header = NewRecord['headers'][number];

const NO_SCHEMA = { subject: null, isDefault: false };

export function ProduceDialog(props: Props): JSX.Element {
  const { source, record } = props;
  const [key, setKey] = useState(textOf(record?.key));
  const [hasKey, setHasKey] = useState(record !== undefined && record.key !== null);
  const [value, setValue] = useState(textOf(record?.value));
  const [isTombstone, setTombstone] = useState(record !== undefined && record.value === null);
  const [headers, setHeaders] = useState<readonly Header[]>(headersOf(record));
  const keepsKey = hasKey === (record?.key !== null) && key === textOf(record?.key);
  const { destination, partition, setPartition, fields } = usePlace(props, keepsKey);
  const { topic, view, subjects } = destination;
  const partitions = view.answer?.partitions.length ?? 0;
  /** The topic to which the user has chosen to write plain text, although its schemas are unknown. */
  const [plainTopic, setPlainTopic] = useState<string | null>(null);
  const isPlain = plainTopic === topic;
  const offerFor = (part: 'key' | 'value'): SchemaOffer =>
    isPlain || subjects.answer === null
      ? NO_SCHEMA
      : offerSchema(destination, source.name, part, record?.[part]);
  const keySchema = useSchemaChoice(hasKey ? offerFor('key') : NO_SCHEMA, record?.key);
  const valueSchema = useSchemaChoice(isTombstone ? NO_SCHEMA : offerFor('value'), record?.value);
  const isReady = isPlain || (subjects.answer !== null && keySchema.isReady && valueSchema.isReady);
  const sendOnce = useSendOnce();
  const produce = async (): Promise<Outcome> => {
    const made: NewRecord = {
      topic,
      partition: partition === '' ? null : Number(partition),
      key: hasKey ? key : null,
      value: isTombstone ? null : value,
      // Clearing the name removes a header, unless the record was stored with that empty name.
      headers: headers.filter((it, at) => it.key !== '' || record?.headers[at]?.key === ''),
      ...(keySchema.isUsed && { keySubject: keySchema.subject!, keyMessage: keySchema.message }),
      ...(valueSchema.isUsed && {
        valueSubject: valueSchema.subject!,
        valueMessage: valueSchema.message,
      }),
    };
    const written = await sendOnce<WrittenRecord>('/console/api/records', made);
    return outcomeOf(written, topic, source);
  };
  return (
    <Dialog
      title={`Produce a record to ${topic}`}
      action="Produce"
      isDisabled={partitions === 0 || !isReady}
      work={produce}
    >
      {record !== undefined && fields}
      <Checkbox label="Set a key" isOn={hasKey} onChange={setHasKey} />
      {hasKey && <Field label="Key" value={key} onChange={setKey} />}
      {hasKey && <SchemaFields part="Key" {...keySchema} onSample={setKey} />}
      <Checkbox label="Tombstone (null value)" isOn={isTombstone} onChange={setTombstone} />
      {!isTombstone && <TextArea label="Value" rows={8} value={value} onChange={setValue} />}
      <SchemaFields part="Value" {...valueSchema} onSample={(it) => setValue(indentedJson(it))} />
      <UnknownSchemas
        {...destination}
        isPlain={isPlain}
        onChange={(it) => setPlainTopic(it ? topic : null)}
      />
      {partitions > 1 && (
        <Select
          label="Partition"
          value={partition}
          choices={partitionChoices(hasKey ? 'By the hash of the key' : 'Any', partitions)}
          onChange={setPartition}
        />
      )}
      <PairFields noun="header" pairs={headers} onChange={setHeaders} />
    </Dialog>
  );
}

function outcomeOf(written: WrittenRecord, topic: string, source: TopicView): Outcome {
  const text = `Sent to partition ${written.partition} of ${topic}, at offset ${written.offset}`;
  return topic === source.name ? text : { text, link: null };
}

type UnknownProps = Destination & {
  readonly isPlain: boolean;
  readonly onChange: (isPlain: boolean) => void;
};

function UnknownSchemas({ topic, subjects, isPlain, onChange }: UnknownProps): JSX.Element | null {
  if (subjects.problem === null && !isPlain) return null;
  return (
    <>
      <ErrorMessage
        text={subjects.problem && `the schemas of ${topic} are unknown: ${subjects.problem}`}
      />
      <Checkbox
        label="Store the text as it is, without a schema"
        isOn={isPlain}
        onChange={onChange}
      />
    </>
  );
}

function textOf(bytes: DisplayBytes | null | undefined): string {
  return bytes === null || bytes === undefined ? '' : displayValue(bytes).text;
}

function headersOf(record: RecordView | undefined): Header[] {
  return (record?.headers ?? []).map(({ key, value }) => ({
    key,
    value: value?.text ?? null,
    isHex: value?.isHex === true,
  }));
}

type Place = {
  readonly destination: Destination;
  /** The partition's number, or an empty string to let the producer choose. */
  readonly partition: string;
  readonly setPartition: (partition: string) => void;
  /** The fields that choose the topic of an edited record. */
  readonly fields: JSX.Element;
};

/** A dead letter goes back to its original topic by default, and to its original partition while it keeps its key. */
function usePlace({ source, record }: Props, keepsKey: boolean): Place {
  const origin = record?.origin;
  const isDeadLetter = origin !== undefined && origin.topic !== source.name;
  const [isReturned, setReturned] = useState(isDeadLetter);
  const [typed, setTyped] = useState(source.name);
  const [chosen, setChosen] = useState<{ readonly topic: string; readonly partition: string }>();
  const topic = isReturned ? origin!.topic : typed.trim();
  const destination = useDestination(topic, source);
  const { answer, problem } = destination.view;
  const original = origin?.topic === topic && keepsKey ? origin.partition : null;
  const preset =
    original !== null && original < (answer?.partitions.length ?? 0) ? `${original}` : '';
  return {
    destination,
    partition: chosen?.topic === topic ? chosen.partition : preset,
    setPartition: (partition) => setChosen({ topic, partition }),
    fields: (
      <>
        {isDeadLetter && (
          <Checkbox
            label={`Back to the original topic: ${origin.topic}`}
            isOn={isReturned}
            onChange={setReturned}
          />
        )}
        {!isReturned && <Field label="Target topic" value={typed} onChange={setTyped} isRequired />}
        {problem !== null && (
          <p class="note" role="status">
            {problem}
          </p>
        )}
      </>
    ),
  };
}
