/** The form that produces a new record, or an edited copy of an existing one. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type {
  DisplayBytes,
  NewRecord,
  RecordView,
  SchemaSample,
  WrittenRecord,
} from '../../api-types.ts';
import { callApi, get, pathOf } from '../api-client.ts';
import {
  Checkbox,
  ErrorMessage,
  Field,
  PairFields,
  partitionChoices,
  Select,
  TextArea,
} from '../components.tsx';
import { Dialog } from '../dialog.tsx';
import { displayValue } from '../display-value.ts';
import { indentedJson } from '../schemas/schema-text.ts';
import { offerSchema, type SchemaOffer, type Target, useTarget } from './produce-target.ts';

type Props = {
  readonly topic: string;
  readonly partitions: number;
  readonly name?: string;
  /** The record that the form is filled with initially. Its copy may go to any topic. */
  readonly record?: RecordView;
  readonly whenDone?: () => void;
};

export function ProduceButton({ name = 'Produce a record', ...props }: Props): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const [outcome, setOutcome] = useState('');
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        {name}
      </button>
      {props.record !== undefined && outcome !== '' && <output class="tag">{outcome}</output>}
      {isOpen && <ProduceDialog {...props} onSent={setOutcome} onClose={() => setOpen(false)} />}
    </>
  );
}

type Header = NewRecord['headers'][number];

type DialogProps = Omit<Props, 'name'> & {
  readonly onSent: (outcome: string) => void;
  readonly onClose: () => void;
};

function ProduceDialog(props: DialogProps): JSX.Element {
  const { record, whenDone = () => {}, onSent, onClose } = props;
  const [key, setKey] = useState(textOf(record?.key));
  const [hasKey, setHasKey] = useState(record !== undefined && record.key !== null);
  const [value, setValue] = useState(textOf(record?.value));
  const [isTombstone, setTombstone] = useState(record !== undefined && record.value === null);
  const [headers, setHeaders] = useState<readonly Header[]>(headersOf(record));
  const keepsKey = hasKey === (record?.key !== null) && key === textOf(record?.key);
  const { target, topic, partition, setPartition, fields } = useDestination(props, keepsKey);
  const partitions = target?.partitions ?? 0;
  const keySchema = useSchema(offerSchema(target, props.topic, 'key', record?.key));
  const valueSchema = useSchema(offerSchema(target, props.topic, 'value', record?.value));
  const produce = async (): Promise<void> => {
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
    const written = await callApi<WrittenRecord>('POST', '/console/api/records', made);
    onSent(`Sent to partition ${written.partition} of ${topic}, at offset ${written.offset}`);
  };
  return (
    <Dialog
      title={`Produce a record to ${topic}`}
      action={target === null ? 'Loading …' : 'Produce'}
      isDisabled={partitions === 0}
      work={produce}
      whenDone={whenDone}
      onClose={onClose}
    >
      {record !== undefined && fields}
      <Checkbox label="Set a key" isOn={hasKey} onChange={setHasKey} />
      {hasKey && <Field label="Key" value={key} onChange={setKey} />}
      {hasKey && <SchemaCheck {...keySchema} onSample={setKey} />}
      <Checkbox label="Tombstone (null value)" isOn={isTombstone} onChange={setTombstone} />
      {!isTombstone && <TextArea label="Value" rows={8} value={value} onChange={setValue} />}
      {!isTombstone && (
        <SchemaCheck {...valueSchema} onSample={(json) => setValue(indentedJson(json))} />
      )}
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

type Destination = {
  readonly target: Target | null;
  readonly topic: string;
  /** The partition's number, or an empty string to let the producer choose. */
  readonly partition: string;
  readonly setPartition: (partition: string) => void;
  /** The fields that choose the topic of an edited record. */
  readonly fields: JSX.Element;
};

/** A dead letter goes back to its original topic by default, and to its original partition while it keeps its key. */
function useDestination(source: DialogProps, keepsKey: boolean): Destination {
  const origin = source.record?.origin;
  const isDeadLetter = origin !== undefined && origin.topic !== source.topic;
  const [isReturned, setReturned] = useState(isDeadLetter);
  const [typed, setTyped] = useState(source.topic);
  const [chosen, setChosen] = useState<{ readonly topic: string; readonly partition: string }>();
  const topic = isReturned ? origin!.topic : typed.trim();
  const target = useTarget(topic, source);
  const original = origin?.topic === topic && keepsKey ? origin.partition : null;
  const preset = original !== null && original < (target?.partitions ?? 0) ? `${original}` : '';
  return {
    target,
    topic,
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
        {topic !== source.topic && target?.problem != null && (
          <p class="note" role="status">
            {target.problem}
          </p>
        )}
      </>
    ),
  };
}

type SchemaChoice = Omit<SchemaOffer, 'isDefault'> & {
  readonly isUsed: boolean;
  readonly onChange: (isUsed: boolean) => void;
};

/** Lets the user turn the offered schema on or off. That choice applies only to the subject for which it was made. */
function useSchema({ subject, message, isDefault }: SchemaOffer): SchemaChoice {
  const [chosen, setChosen] = useState<Pick<SchemaChoice, 'subject' | 'isUsed'>>();
  const isUsed = subject !== null && (chosen?.subject === subject ? chosen.isUsed : isDefault);
  return { subject, message, isUsed, onChange: (isOn) => setChosen({ subject, isUsed: isOn }) };
}

function SchemaCheck(
  props: SchemaChoice & { readonly onSample: (json: string) => void },
): JSX.Element | null {
  const { subject, message, isUsed, onChange, onSample } = props;
  const [problem, setProblem] = useState<string | null>(null);
  if (subject === null) return null;
  const insertSample = (): void => {
    setProblem(null);
    get<SchemaSample>(pathOf('schema/sample', subject)).then(
      ({ json }) => onSample(json),
      (error: Error) => setProblem(error.message),
    );
  };
  return (
    <div class="beside">
      <Checkbox
        label={`Serialize with the schema of ${subject}`}
        isOn={isUsed}
        onChange={onChange}
      />
      {/* A sample is of the schema's first message type. */}
      {isUsed && message === undefined && (
        <button type="button" class="link" onClick={insertSample}>
          Insert a sample
        </button>
      )}
      <ErrorMessage text={problem} />
    </div>
  );
}
