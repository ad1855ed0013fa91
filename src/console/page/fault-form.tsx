/** The form that adds a fault. Its fields come from the broker's OpenAPI document, so they are always complete. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { callApi, get } from './api-client.ts';
import { ErrorMessage, Field, Select } from './components.tsx';
import { DialogButton } from './dialog.tsx';
import { usePolling } from './use-polling.ts';

type FieldSchema = {
  readonly type: string;
  readonly enum?: readonly string[];
  readonly description?: string;
  readonly readOnly?: boolean;
};

type Fields = { readonly [name: string]: FieldSchema };

type OpenApi = {
  readonly components: { readonly schemas: { readonly Fault: { readonly properties: Fields } } };
};

/** The fields that are always visible. The others are in a collapsed section. */
const USUAL = ['api', 'topic', 'group', 'clientId', 'error', 'delayMs', 'connection', 'times'];
/**
 * The reload interval of the OpenAPI document. It is long, because the document does not change while the broker runs.
 */
const EVERY_MS = 3_600_000;

export function FaultButton({ whenDone }: { readonly whenDone: () => void }): JSX.Element {
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>({});
  const load = async (): Promise<Fields> => {
    return (await get<OpenApi>('/testing/openapi.json')).components.schemas.Fault.properties;
  };
  const { answer, problem } = usePolling('fields', load, EVERY_MS);
  const all = Object.entries(answer ?? {}).filter(([, { readOnly }]) => readOnly !== true);
  const fieldOf = ([name, schema]: readonly [string, FieldSchema]): JSX.Element => (
    <FaultField
      key={name}
      name={name}
      schema={schema}
      value={texts[name] ?? ''}
      onChange={(text) => setTexts({ ...texts, [name]: text })}
    />
  );
  const add = (): Promise<unknown> => {
    const given = all.filter(([name]) => (texts[name] ?? '').trim() !== '');
    const values = given.map(([name, { type }]) => {
      const text = texts[name]!.trim();
      return [name, type === 'string' ? text : Number(text)];
    });
    return callApi('POST', '/testing/faults', Object.fromEntries(values));
  };
  return (
    <DialogButton
      name="New fault"
      isMain
      title="Inject a fault"
      action="Add"
      work={add}
      whenDone={whenDone}
    >
      <ErrorMessage text={problem} />
      {all.filter(([name]) => USUAL.includes(name)).map(fieldOf)}
      <details>
        <summary>More</summary>
        {all.filter(([name]) => !USUAL.includes(name)).map(fieldOf)}
      </details>
    </DialogButton>
  );
}

type FaultFieldProps = {
  readonly name: string;
  readonly schema: FieldSchema;
  readonly value: string;
  readonly onChange: (text: string) => void;
};

function FaultField({ name, schema, value, onChange }: FaultFieldProps): JSX.Element {
  const { enum: words, type, description = '' } = schema;
  if (words !== undefined) {
    const choices = [['', ''], ...words.map((it) => [it, it] as const)] as const;
    return <Select label={name} value={value} choices={choices} onChange={onChange} />;
  }
  return (
    <Field
      label={name}
      type={type === 'string' ? 'text' : 'number'}
      value={value}
      onChange={onChange}
      placeholder={description}
    />
  );
}
