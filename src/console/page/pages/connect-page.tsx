/** The list of connectors. */
import type { JSX } from 'preact';
import type { ConnectorList, ConnectorSummary } from '../../api-types.ts';
import { get } from '../api-client.ts';
import { PageHeader, State } from '../components.tsx';
import { type Column, ListView, useList } from '../lists/list.tsx';
import { linkTo } from '../location.ts';

const EVERY_MS = 2000;

const COLUMNS: readonly Column<ConnectorSummary>[] = [
  { id: 'name', name: 'Connector', kind: 'text', sortValue: (it) => it.name },
  { id: 'state', name: 'State', kind: 'text', sortValue: overallState },
  { id: 'tasks', name: 'Running tasks', kind: 'number', sortValue: runningCount },
  { id: 'type', name: 'Type', kind: 'text', sortValue: (it) => it.type },
  { id: 'class', name: 'Class', kind: 'text', sortValue: shortClassName },
];

export function ConnectPage(): JSX.Element {
  const list = useList({
    columns: COLUMNS,
    everyMs: EVERY_MS,
    load: async ({ search, offset, limit }) => {
      const { connectors } = await get<ConnectorList>('/console/api/connectors');
      const found = connectors
        .filter(({ name }) => name.toLowerCase().includes(search.toLowerCase()))
        .sort((a, b) => (a.name < b.name ? -1 : 1));
      return { rows: found.slice(offset, offset + limit), count: found.length };
    },
  });
  return (
    <>
      <PageHeader title="Connect">
        <a class="button main" href={linkTo('connect', '', 'edit')}>
          New connector
        </a>
      </PageHeader>
      <ListView
        list={list}
        label="Connectors"
        noun="connector"
        empty="No connectors yet."
        row={(it) => (
          <tr key={it.name}>
            <td class="name">
              <a href={linkTo('connect', it.name)}>{it.name}</a>
            </td>
            <td>
              <ConnectState state={overallState(it)} />
              <RootCause {...it} />
            </td>
            <td class="number">
              {runningCount(it)} of {it.tasks.length}
            </td>
            <td>{it.type}</td>
            <td title={it.className}>{shortClassName(it)}</td>
          </tr>
        )}
      />
    </>
  );
}

function RootCause(connector: ConnectorSummary): JSX.Element | null {
  const [cause] = [connector, ...connector.tasks].flatMap(({ causes }) => causes);
  return cause === undefined ? null : (
    <small class="cause" title={cause}>
      {cause}
    </small>
  );
}

/** Connect reports a connector as `RUNNING` even if all its tasks have failed, so the tasks are considered too. */
export function overallState({ state, tasks }: ConnectorSummary): string {
  return state !== 'FAILED' && tasks.some((it) => it.state === 'FAILED') ? 'TASK FAILED' : state;
}

function runningCount({ tasks }: ConnectorSummary): number {
  return tasks.filter(({ state }) => state === 'RUNNING').length;
}

export function shortClassName({ className }: ConnectorSummary): string {
  return className.slice(className.lastIndexOf('.') + 1);
}

export function ConnectState({ state }: { readonly state: string }): JSX.Element {
  const name = state.charAt(0) + state.slice(1).toLowerCase();
  if (state.endsWith('FAILED')) return <State name={name} kind="failed" />;
  const isIdle = state === 'PAUSED' || state === 'STOPPED';
  return <State name={name} kind={state === 'RUNNING' ? 'good' : isIdle ? 'idle' : 'busy'} />;
}
