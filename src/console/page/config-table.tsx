/** The editable table of a topic's or a broker's configs, with the overrides first. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { BrokerView, ConfigView, TopicView } from '../api-types.ts';
import { callApi, get, pathOf } from './api-client.ts';
import { Dialog, openDialog } from './changes/dialog.tsx';
import { type Target, topicTarget } from './changes/target.ts';
import { Checkbox, Field, Select, Table } from './components.tsx';
import { useParams } from './location.ts';

type Owner = TopicView | BrokerView;

type Props = {
  readonly owner: Owner;
  /** Further fields, next to the search field. */
  readonly children?: ComponentChildren;
};

export function ConfigTable({ owner, children }: Props): JSX.Element {
  const params = useParams();
  const search = params.get('search');
  const edit = (config: ConfigView): void =>
    openDialog(<ConfigDialog owner={owner} config={config} />);
  const shown = (owner.configs ?? []).filter(({ name }) => name.includes(search.trim()));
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
                <button type="button" class="link" onClick={() => edit(it)}>
                  {it.name}
                </button>
              )}
            </td>
            <td class={it.isSensitive ? 'dim' : ''}>
              {it.isSensitive ? 'hidden' : it.value}
              {it.fallback !== undefined && (
                <small class="fallback">overrides {fallbackText(it)}</small>
              )}
            </td>
            <td class={it.isOwn ? '' : 'dim'}>
              {it.source}
              {it.isReadOnly && ', read-only'}
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}

/** Describes what applies without an override: `1000 from all brokers (dynamic)`. */
function fallbackText({ name, fallback, isSensitive }: ConfigView): string {
  if (fallback === undefined) return 'the default';
  const value = isSensitive ? 'a hidden value' : fallback.value || 'an empty value';
  return `${fallback.name === name ? '' : `${fallback.name} = `}${value} from ${fallback.source}`;
}

function targetOf(owner: Owner, { name }: ConfigView): Target {
  const identity = ({ configs }: Owner): unknown => configs?.find((it) => it.name === name);
  if ('topicId' in owner)
    return { ...topicTarget(owner, identity), name: `${name} of ${owner.name}` };
  const read = (): Promise<Owner> => get(pathOf('broker', `${owner.brokerId}`));
  return { name: `${name} of broker ${owner.brokerId}`, seen: owner, read, identity };
}

type DialogProps = { readonly owner: Owner; readonly config: ConfigView };

function ConfigDialog({ owner, config }: DialogProps): JSX.Element {
  const [value, setValue] = useState(config.value ?? '');
  const [isDefault, setDefault] = useState(false);
  const ownScope = config.isClusterWide ? 'cluster' : 'broker';
  const [scope, setScope] = useState(ownScope);
  // An override can be removed only where it has been set.
  const isClusterWide = (isDefault ? ownScope : scope) === 'cluster';
  const isBroker = 'brokerId' in owner;
  const ownName = isBroker ? `broker ${owner.brokerId}` : owner.name;
  const what = `${config.name} of ${isClusterWide ? 'all brokers' : ownName}`;
  const isOverridden = isClusterWide && config.isOwn && !config.isClusterWide;
  const set = async (): Promise<string> => {
    const path = isBroker ? pathOf('broker', `${owner.brokerId}`) : pathOf('topic', owner.name);
    const configs = { [config.name]: isDefault ? null : value };
    await callApi('PATCH', path, { configs, isClusterWide });
    const exception = isOverridden ? `, but ${ownName} keeps its own value` : '';
    return `${isDefault ? 'Reset' : 'Set'} ${what}${exception}`;
  };
  return (
    <Dialog
      title={what}
      action={`${isDefault ? 'Reset' : 'Set'} ${what}`}
      target={targetOf(owner, config)}
      work={set}
    >
      {!isDefault && (
        <Field
          label="Value"
          type={config.isSensitive ? 'password' : 'text'}
          value={value}
          onChange={setValue}
          isRequired={config.isSensitive === true}
        />
      )}
      {!isDefault && isBroker && (
        <Select
          label="Apply to"
          value={scope}
          choices={[
            ['broker', `Broker ${owner.brokerId}`],
            ['cluster', 'All brokers that do not override it'],
          ]}
          onChange={setScope}
        />
      )}
      {isOverridden && <p>This does not affect {ownName}, which has its own value.</p>}
      {config.isOwn && (
        <Checkbox label="Reset to the default" isOn={isDefault} onChange={setDefault} />
      )}
      {isDefault && <p>After the reset, {fallbackText(config)} applies.</p>}
    </Dialog>
  );
}
