/** The editable table of a topic's or a broker's configs, with the overrides first. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { ConfigView } from '../api-types.ts';
import { callApi } from './api-client.ts';
import { Checkbox, Field, Select, Table } from './components.tsx';
import { Dialog } from './dialog.tsx';
import { useParams } from './location.ts';

type Target = {
  /** The API URL of the topic or the broker. */
  readonly path: string;
  /** The broker's id. Absent for a topic. */
  readonly brokerId?: number;
  readonly whenDone: () => void;
};

type Props = Target & {
  readonly configs: readonly ConfigView[];
  /** Further fields, next to the search field. */
  readonly children?: ComponentChildren;
};

export function ConfigTable({ configs, children, ...target }: Props): JSX.Element {
  const params = useParams();
  const search = params.get('search');
  const [changed, setChanged] = useState<ConfigView | null>(null);
  const shown = configs.filter(({ name }) => name.includes(search.trim()));
  return (
    <>
      <div class="tools">
        <Field
          label="Search"
          type="search"
          value={search}
          onChange={(text) => params.replace({ search: text })}
        />
        {children}
      </div>
      <Table
        label="Configs"
        kind="configs"
        columns={{ Config: 'text', Value: 'text', Source: 'text' }}
        empty="No config matches the search."
      >
        {shown.map((it) => (
          <tr key={it.name}>
            <td class="name">
              {it.isReadOnly ? (
                it.name
              ) : (
                <button type="button" class="link" onClick={() => setChanged(it)}>
                  {it.name}
                </button>
              )}
            </td>
            <td class={it.isSensitive ? 'dim' : ''}>{it.isSensitive ? 'hidden' : it.value}</td>
            <td class={it.isOwn ? '' : 'dim'}>
              {it.source}
              {it.isReadOnly && ', read-only'}
            </td>
          </tr>
        ))}
      </Table>
      {changed !== null && (
        <ConfigDialog config={changed} onClose={() => setChanged(null)} {...target} />
      )}
    </>
  );
}

type DialogProps = Target & { readonly config: ConfigView; readonly onClose: () => void };

function ConfigDialog({ path, brokerId, config, whenDone, onClose }: DialogProps): JSX.Element {
  const [value, setValue] = useState(config.value ?? '');
  const [isDefault, setDefault] = useState(false);
  const ownScope = config.isClusterWide ? 'cluster' : 'broker';
  const [scope, setScope] = useState(ownScope);
  // An override can be removed only where it has been set.
  const isClusterWide = (isDefault ? ownScope : scope) === 'cluster';
  const set = (): Promise<unknown> =>
    callApi('PATCH', path, { configs: { [config.name]: isDefault ? null : value }, isClusterWide });
  return (
    <Dialog title={config.name} action="Set" work={set} whenDone={whenDone} onClose={onClose}>
      {!isDefault && (
        <Field
          label="Value"
          type={config.isSensitive ? 'password' : 'text'}
          value={value}
          onChange={setValue}
        />
      )}
      {!isDefault && brokerId !== undefined && (
        <Select
          label="Apply to"
          value={scope}
          choices={[
            ['broker', `Broker ${brokerId}`],
            ['cluster', 'All brokers that do not override it'],
          ]}
          onChange={setScope}
        />
      )}
      {config.isOwn && (
        <Checkbox label="Reset to the default" isOn={isDefault} onChange={setDefault} />
      )}
    </Dialog>
  );
}
