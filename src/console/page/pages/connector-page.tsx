/** The page of one connector: its errors, tasks and offsets, and the buttons that control, edit and delete it. */
import type { JSX } from 'preact';
import type { ConnectorAction, ConnectorOffset, ConnectorView } from '../../api-types.ts';
import { callApi, get, pathOf } from '../api-client.ts';
import { Dialog, DialogButton } from '../changes/dialog.tsx';
import type { Target } from '../changes/target.ts';
import { type Outcome, useChange } from '../changes/use-change.ts';
import { ErrorMessage, LoadStatus, PageHeader, Table } from '../components.tsx';
import { formatNumber } from '../format.ts';
import { linkTo } from '../location.ts';
import { usePolling } from '../use-polling.ts';
import { ConnectState, overallState, shortClassName } from './connect-page.tsx';

const EVERY_MS = 2000;
const OFFSETS_MAX = 500;

type Act = (action: ConnectorAction) => void;

export function ConnectorPage({ name }: { readonly name: string }): JSX.Element {
  const path = pathOf('connector', name);
  const { answer, problem } = usePolling(path, () => get<ConnectorView>(path), EVERY_MS);
  const { isBusy, problem: refusal, run } = useChange();
  const act: Act = (asked) =>
    void run(async () => {
      await callApi('POST', pathOf('connector/action', name), asked);
      const task = asked.task === undefined ? '' : `task ${asked.task} of `;
      return `Asked Connect to ${asked.action} ${task}${name}`;
    });
  const isHalted = answer?.state === 'PAUSED' || answer?.state === 'STOPPED';
  const facts = answer && (
    <>
      <ConnectState state={overallState(answer)} /> · {answer.type} · {shortClassName(answer)}
    </>
  );
  return (
    <>
      <PageHeader title={name} up={{ name: 'Connect', link: linkTo('connect') }} facts={facts}>
        {answer !== null && (
          <>
            <button
              type="button"
              disabled={isBusy}
              onClick={() => act({ action: isHalted ? 'resume' : 'pause' })}
            >
              {isHalted ? 'Resume' : 'Pause'}
            </button>
            <button type="button" disabled={isBusy} onClick={() => act({ action: 'restart' })}>
              Restart
            </button>
            <a class="button" href={linkTo('connect', name, 'edit')}>
              Edit
            </a>
            <DialogButton name="Delete">
              <DeleteConnectorDialog connector={answer} />
            </DialogButton>
          </>
        )}
      </PageHeader>
      <LoadStatus answer={answer} problem={refusal ?? problem} />
      {answer !== null && (
        <>
          <Failures {...answer} />
          <Tasks tasks={answer.tasks} act={act} isBusy={isBusy} />
          <Offsets {...answer} />
        </>
      )}
    </>
  );
}

function DeleteConnectorDialog({ connector }: { readonly connector: ConnectorView }): JSX.Element {
  const { name } = connector;
  const path = pathOf('connector', name);
  const target: Target<ConnectorView> = {
    name: `the connector ${name}`,
    seen: connector,
    read: () => get(path),
    identity: (view) => view.configDigest,
  };
  const remove = async (): Promise<Outcome> => {
    await callApi('DELETE', path);
    return { text: `Deleted the connector ${name}`, link: linkTo('connect') };
  };
  return (
    <Dialog
      title={`Delete ${name}?`}
      action={`Delete the connector ${name}`}
      isDangerous
      target={target}
      work={remove}
    >
      <p>
        This stops the connector and deletes its config. Its offsets are kept, so a new connector
        with the same name continues from them.
      </p>
    </Dialog>
  );
}

function Failures(connector: ConnectorView): JSX.Element | null {
  const all = [
    { who: 'The connector', ...connector },
    ...connector.tasks.map((it) => ({ who: `Task ${it.id}`, ...it })),
  ];
  const failures = all.filter((it) => it.trace !== null);
  if (failures.length === 0) return null;
  return (
    <ul class="why" aria-label="Errors">
      {failures.map(({ who, trace, causes: [root, ...wrappers] }) => (
        <li key={who} class="failed">
          <b class="subject">{who} failed</b>
          <div>
            <p class="root">{root}</p>
            {wrappers.map((it, i) => (
              <p key={i} class="dim">
                Wrapped by: {it}
              </p>
            ))}
            <details>
              <summary>Stack trace</summary>
              <pre>{trace}</pre>
            </details>
          </div>
        </li>
      ))}
    </ul>
  );
}

type TasksProps = Pick<ConnectorView, 'tasks'> & { readonly act: Act; readonly isBusy: boolean };

function Tasks({ tasks, act, isBusy }: TasksProps): JSX.Element {
  return (
    <>
      <h2>Tasks</h2>
      <Table
        label="Tasks"
        columns={{ Task: 'text', State: 'text', Worker: 'text', Action: 'text' }}
        empty="The connector has no tasks."
      >
        {tasks.map(({ id, state, worker }) => (
          <tr key={id}>
            <td>{id}</td>
            <td>
              <ConnectState state={state} />
            </td>
            <td class="dim">{worker}</td>
            <td>
              <button
                type="button"
                class="link"
                disabled={isBusy}
                onClick={() => act({ action: 'restart', task: id })}
              >
                Restart task
              </button>
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}

function Offsets({ offsets, offsetsError }: ConnectorView): JSX.Element {
  return (
    <>
      <h2>Offsets</h2>
      <ErrorMessage text={offsetsError} />
      {offsetsError === null && (
        <Table
          label="Offsets"
          columns={{ Partition: 'text', Offset: 'text' }}
          empty="The connector has not committed any offsets yet."
        >
          {offsets.slice(0, OFFSETS_MAX).map(({ partition, offset }) => (
            <tr key={JSON.stringify(partition)}>
              <Fields fields={partition} />
              <Fields fields={offset} />
            </tr>
          ))}
        </Table>
      )}
      {offsets.length > OFFSETS_MAX && (
        <p class="note">
          {OFFSETS_MAX} of {formatNumber(offsets.length)} shown. Connect's REST API lists all
          offsets.
        </p>
      )}
    </>
  );
}

function Fields({ fields }: { readonly fields: ConnectorOffset['offset'] }): JSX.Element {
  return (
    <td>
      <dl class="fields">
        {fields.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </td>
  );
}
