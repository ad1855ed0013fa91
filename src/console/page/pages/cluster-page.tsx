/**
 * The cluster page, with one table each for brokers, their configs, log directories, the quorum, transactions,
 * users, ACLs and quotas.
 */
import type { JSX } from 'preact';
import type { BrokerView, ClusterTable, ColumnKind } from '../../api-types.ts';
import { ADD_BUTTONS } from '../access-forms.tsx';
import { callApi, get, pathOf } from '../api-client.ts';
import { LoadStatus, PageHeader, Select, Table, Tabs } from '../components.tsx';
import { ConfigTable } from '../config-table.tsx';
import { DialogButton } from '../dialog.tsx';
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
  const path = pathOf('broker', params.get('broker'));
  const { answer, problem, reload } = usePolling(path, () => get<BrokerView>(path), EVERY_MS);
  if (answer === null) return <LoadStatus answer={answer} problem={problem} />;
  const { brokerId, brokerIds, configs } = answer;
  return (
    <>
      <LoadStatus answer={answer} problem={problem} />
      <ConfigTable
        path={pathOf('broker', String(brokerId))}
        brokerId={brokerId}
        configs={configs}
        whenDone={reload}
      >
        <Select
          label="Broker"
          value={String(brokerId)}
          choices={brokerIds.map((it) => [`${it}`, `${it}`] as const)}
          onChange={(broker) => params.push({ broker })}
        />
      </ConfigTable>
    </>
  );
}

function ClusterTableView({ name }: { readonly name: string }): JSX.Element {
  const path = pathOf('sheet', name);
  const { answer, problem, reload } = usePolling(path, () => get<ClusterTable>(path), EVERY_MS);
  if (answer === null) return <LoadStatus answer={answer} problem={problem} />;
  const { columns, count, rows, targets } = answer;
  const AddButton = ADD_BUTTONS[name];
  const kinds = Object.fromEntries(columns.map((it) => [it.name, it.kind]));
  return (
    <>
      {AddButton !== undefined && (
        <div class="tools">
          <AddButton whenDone={reload} />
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
                <DialogButton
                  name="Remove"
                  title="Remove this entry?"
                  action="Remove entry"
                  isDangerous
                  work={() => callApi('DELETE', path, targets[at])}
                  whenDone={reload}
                >
                  <p>{row.join(' · ')}</p>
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
