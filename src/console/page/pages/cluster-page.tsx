/**
 * The cluster page, with one table each for brokers, their configs, log directories, the quorum, transactions,
 * users, ACLs and quotas.
 */
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import type { BrokerView, ClusterTable, ColumnKind } from '../../api-types.ts';
import { ADD_DIALOGS } from '../access-forms.tsx';
import { callApi, get, pathOf } from '../api-client.ts';
import { Dialog, DialogButton } from '../changes/dialog.tsx';
import type { Target } from '../changes/target.ts';
import { LoadStatus, PageHeader, Select, Table, Tabs } from '../components.tsx';
import { ConfigTable } from '../config-table.tsx';
import { formatDuration, formatNumber, formatSize } from '../format.ts';
import { linkTo, useParams } from '../location.ts';
import { usePolling } from '../use-polling.ts';
import { Brokers, useOverview } from './overview-page.tsx';

const EVERY_MS = 5000;
const TABS = [
  ['', 'Brokers'],
  ['configs', 'Configs'],
  ['directories', 'Directories'],
  ['quorum', 'Quorum'],
  ['transactions', 'Transactions'],
  ['users', 'Users'],
  ['acls', 'ACLs'],
  ['quotas', 'Quotas'],
] as const;
/** The text of each table when it is empty. */
const EMPTY: { readonly [tab: string]: string } = {
  transactions: 'No producer has used a transactional id.',
  users: 'No SCRAM users.',
  acls: 'No ACLs.',
  quotas: 'No quotas.',
};
const ROW_NOUNS: { readonly [tab: string]: string } = {
  users: 'user',
  acls: 'ACL',
  quotas: 'quota of',
};

export function ClusterPage({ tab }: { readonly tab: string }): JSX.Element {
  return (
    <>
      <PageHeader title="Cluster" />
      <Tabs
        label="Cluster sections"
        current={tab}
        tabs={TABS}
        linkOf={(it) => linkTo('cluster', it === '' ? null : it)}
      />
      {tab === '' && <BrokerList />}
      {tab === 'configs' && <BrokerConfigs />}
      {tab !== '' && tab !== 'configs' && <ClusterTableView key={tab} name={tab} />}
    </>
  );
}

function BrokerList(): JSX.Element {
  const { answer, problem } = useOverview();
  return (
    <>
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && <Brokers {...answer} />}
    </>
  );
}

function BrokerConfigs(): JSX.Element {
  const params = useParams();
  // The server chooses the first broker. That choice stays when the broker goes down.
  const first = useRef('');
  const chosen = params.get('broker');
  const load = async (): Promise<BrokerView> => {
    const view = await get<BrokerView>(pathOf('broker', chosen || first.current));
    if (chosen === '') first.current = `${view.brokerId}`;
    return view;
  };
  const { answer, problem } = usePolling(chosen, load, EVERY_MS);
  const brokerId = chosen || first.current;
  const select = (
    <Select
      label="Broker"
      value={brokerId}
      choices={(answer?.brokerIds ?? []).map((it) => [`${it}`, `${it}`] as const)}
      onChange={(broker) => params.push({ broker })}
    />
  );
  // The previous broker's configs must not stand under the name of the chosen one.
  const shown = `${answer?.brokerId}` === brokerId ? answer : null;
  return (
    <>
      <LoadStatus answer={shown} problem={problem} />
      {shown !== null && <ConfigTable owner={shown}>{select}</ConfigTable>}
      {shown === null && answer !== null && <div class="tools">{select}</div>}
    </>
  );
}

function ClusterTableView({ name }: { readonly name: string }): JSX.Element {
  const path = pathOf('sheet', name);
  const { answer, problem } = usePolling(path, () => get<ClusterTable>(path), EVERY_MS);
  if (answer === null) return <LoadStatus answer={answer} problem={problem} />;
  const { columns, count, rows, targets } = answer;
  const [addLabel, AddDialog] = ADD_DIALOGS[name] ?? [''];
  const kinds = Object.fromEntries(columns.map((it) => [it.name, it.kind]));
  return (
    <>
      {AddDialog !== undefined && (
        <div class="tools">
          <DialogButton name={addLabel} isMain>
            <AddDialog />
          </DialogButton>
        </div>
      )}
      <LoadStatus answer={answer} problem={problem} />
      <Table
        label={name}
        columns={targets === undefined ? kinds : { ...kinds, Actions: 'text' }}
        empty={EMPTY[name] ?? 'No entries.'}
      >
        {rows.map((row, at) => (
          <tr key={JSON.stringify(row)}>
            {columns.map((column, i) => (
              <td key={column.name} class={column.kind === 'text' ? '' : 'number'}>
                {cellOf(column.kind, row[i] ?? null)}
              </td>
            ))}
            {targets !== undefined && (
              <td>
                <DialogButton name="Remove">
                  <RemoveDialog name={name} table={answer} at={at} />
                </DialogButton>
              </td>
            )}
          </tr>
        ))}
      </Table>
      {rows.length < count && (
        <p class="note">
          {rows.length} of {formatNumber(count)} shown. Use the odradek command to list all rows.
        </p>
      )}
    </>
  );
}

type RemoveProps = { readonly name: string; readonly table: ClusterTable; readonly at: number };

function RemoveDialog({ name, table, at }: RemoveProps): JSX.Element {
  const path = pathOf('sheet', name);
  const body = table.targets![at]!;
  const what = `the ${ROW_NOUNS[name]} ${table.rows[at]!.join(' · ')}`;
  const target: Target<ClusterTable> = {
    name: what,
    seen: table,
    read: () => get(path),
    identity: ({ rows, targets }) =>
      rows[targets!.findIndex((it) => JSON.stringify(it) === JSON.stringify(body))],
  };
  const remove = async (): Promise<string> => {
    await callApi('DELETE', path, body);
    return `Removed ${what}`;
  };
  return (
    <Dialog
      title={`Remove ${what}?`}
      action={`Remove ${what}`}
      isDangerous
      target={target}
      work={remove}
    >
      <p>This cannot be undone.</p>
    </Dialog>
  );
}

function cellOf(kind: ColumnKind, value: string | number | null): string {
  if (typeof value === 'string') return value;
  switch (kind) {
    case 'bytes':
      return formatSize(value);
    case 'duration':
      return formatDuration(value);
    case 'number':
      return formatNumber(value);
    default:
      return value === null ? '' : String(value);
  }
}
