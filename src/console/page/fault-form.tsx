/** The form that adds a fault. Its fields come from the broker's OpenAPI document, so they are always complete. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { callApi, get } from './api-client.ts';
import { Dialog } from './changes/dialog.tsx';
import { Field, LoadStatus, Select } from './components.tsx';
import { useLoaded } from './use-polling.ts';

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

export function FaultDialog(): JSX.Element {
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>({});
  const load = async (): Promise<Fields> => {
    return (await get<OpenApi>('/testing/openapi.json')).components.schemas.Fault.properties;
  };
  const { answer, problem } = useLoaded('fields', load);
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
  const given = all.filter(([name]) => (texts[name] ?? '').trim() !== '');
  const add = async (): Promise<string> => {
    const values = given.map(([name, { type }]) => {
      const text = texts[name]!.trim();
      if (type === 'boolean') return [name, text === 'true'];
      return [name, type === 'string' ? text : Number(text)];
    });
    await callApi('POST', '/testing/faults', Object.fromEntries(values));
    return 'Added the fault';
  };
  const collapsed = given.filter(([name]) => !USUAL.includes(name));
  return (
    <Dialog title="Inject a fault" action="Add" isDisabled={answer === null} work={add}>
      <LoadStatus answer={answer} problem={problem} />
      {all.filter(([name]) => USUAL.includes(name)).map(fieldOf)}
      <details>
        <summary>More{collapsed.map(([name]) => ` · ${name} ${texts[name]}`)}</summary>
        {all.filter(([name]) => !USUAL.includes(name)).map(fieldOf)}
      </details>
    </Dialog>
  );
}

type FaultFieldProps = {
  readonly name: string;
  readonly schema: FieldSchema;
  readonly value: string;
  readonly onChange: (text: string) => void;
};

function FaultField({ name, schema, value, onChange }: FaultFieldProps): JSX.Element {
  const { type, description } = schema;
  const words = type === 'boolean' ? ['true', 'false'] : schema.enum;
  const field = { label: name, value, onChange };
  return (
    <div class="hinted">
      {words === undefined ? (
        <Field {...field} type={type === 'string' ? 'text' : 'number'} />
      ) : (
        <Select {...field} choices={['', ...words].map((it) => [it, it] as const)} />
      )}
      <small>{description}</small>
    </div>
  );
}
