/** The page for a broker with `--testing`: faults, brokers, virtual time, snapshots and the request log. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { callApi, get } from '../api-client.ts';
import { Dialog, DialogButton } from '../changes/dialog.tsx';
import { useChange } from '../changes/use-change.ts';
import {
  Checkbox,
  Field,
  LoadStatus,
  Name,
  PageHeader,
  Table,
  Tabs,
  ToolForm,
} from '../components.tsx';
import { FaultDialog } from '../fault-form.tsx';
import { IS_TEST_CLUSTER } from '../features.ts';
import { formatNumber, formatTime } from '../format.ts';
import { linkTo } from '../location.ts';
import {
  DeleteSnapshotDialog,
  listSnapshots,
  RestoreSnapshotDialog,
} from '../snapshot-dialogs.tsx';
import { type LoadState, usePolling } from '../use-polling.ts';

const EVERY_MS = 2000;
const TABS = [
  ['', 'Faults'],
  ['brokers', 'Brokers'],
  ['time', 'Time'],
  ['snapshots', 'Snapshots'],
  ['requests', 'Requests'],
] as const;

type Items<Item> = { readonly items: readonly Item[] };

export function TestingPage({ tab }: { readonly tab: string }): JSX.Element {
  return (
    <>
      <PageHeader
        title="Testing"
        facts="Fault injection, virtual time, snapshots and the request log"
      />
      <Tabs
        label="Testing sections"
        current={tab}
        tabs={TABS}
        linkOf={(it) => linkTo('testing', it === '' ? null : it)}
      />
      {tab === '' && <Faults />}
      {tab === 'brokers' && <Brokers />}
      {tab === 'time' && <Clock />}
      {tab === 'snapshots' && <Snapshots />}
      {tab === 'requests' && <Requests />}
    </>
  );
}

type Actions = {
  /** Sends a request below `/testing/`, and shows the sentence `done` when it has succeeded. */
  act(request: readonly [method: string, path: string, body?: object], done: string): void;
  readonly isBusy: boolean;
  /** Shows that an action is running, or the error of the last action or load. */
  readonly status: JSX.Element;
};

function useActions({ answer, problem }: LoadState<unknown>): Actions {
  const { isBusy, problem: refusal, run } = useChange();
  return {
    act: ([method, path, body], done) =>
      void run(() => callApi(method, `/testing/${path}`, body).then(() => done)),
    isBusy,
    status: (
      <>
        <LoadStatus answer={answer} problem={refusal ?? problem} />
        {isBusy && (
          <p class="working" role="status">
            Working …
          </p>
        )}
      </>
    ),
  };
}

type Fault = { readonly id: number; readonly hits: number; readonly [field: string]: unknown };

function Faults(): JSX.Element {
  const load = (): Promise<Items<Fault>> => get('/testing/faults');
  const loaded = usePolling('faults', load, EVERY_MS);
  const { answer } = loaded;
  const { act, isBusy, status } = useActions(loaded);
  return (
    <>
      <div class="tools">
        <DialogButton name="New fault" isMain>
          <FaultDialog />
        </DialogButton>
      </div>
      {status}
      <Table
        label="Faults"
        columns={{ Fault: 'text', Hits: 'number', Actions: 'text' }}
        empty={answer === null ? undefined : 'No faults.'}
      >
        {(answer?.items ?? []).map(({ id, hits, ...fields }) => (
          <tr key={id}>
            <td class="name">
              {Object.entries(fields).map(([name, value]) => (
                <span key={name}>
                  <span class="dim">{name}</span> {String(value)}{' '}
                </span>
              ))}
            </td>
            <td class="number">{formatNumber(hits)}</td>
            <td>
              <button
                type="button"
                disabled={isBusy}
                onClick={() => act(['DELETE', `faults/${id}`], 'Removed the fault')}
              >
                Remove
              </button>
            </td>
          </tr>
        ))}
      </Table>
      <p class="note">
        Faults never hit the console's own requests, such as those of <i>Produce a record</i>.
      </p>
    </>
  );
}

type Broker = {
  readonly nodeId: number;
  readonly bootstrapServers: string;
  readonly isRunning: boolean;
};

const BROKER_ACTIONS = [
  ['stop', 'Stop', 'Stopped'],
  ['kill', 'Kill', 'Killed'],
  ['restart', 'Restart', 'Restarted'],
] as const;

function Brokers(): JSX.Element {
  const load = (): Promise<Items<Broker>> => get('/testing/brokers');
  const loaded = usePolling('brokers', load, EVERY_MS);
  const { answer } = loaded;
  const { act, isBusy, status } = useActions(loaded);
  return (
    <>
      {status}
      <Table
        label="Brokers"
        kind="controls"
        columns={{ Broker: 'text', Address: 'text', State: 'text', Actions: 'text' }}
        empty={answer === null ? undefined : 'No brokers.'}
      >
        {(answer?.items ?? []).map(({ nodeId, bootstrapServers, isRunning }) => (
          <tr key={nodeId}>
            <td class="name">{nodeId}</td>
            <td>{bootstrapServers}</td>
            <td>{isRunning ? 'Running' : 'Down'}</td>
            <td>
              <span class="tools">
                {BROKER_ACTIONS.map(([action, label, done]) => (
                  <button
                    key={action}
                    type="button"
                    aria-label={`${label} broker ${nodeId}`}
                    disabled={!IS_TEST_CLUSTER || isBusy || (!isRunning && action !== 'restart')}
                    onClick={() =>
                      act(['POST', `brokers/${nodeId}/${action}`], `${done} broker ${nodeId}`)
                    }
                  >
                    {label}
                  </button>
                ))}
              </span>
            </td>
          </tr>
        ))}
      </Table>
      {!IS_TEST_CLUSTER && (
        <p class="note">
          To stop, kill and restart brokers, start a cluster with <code>--brokers</code>.
        </p>
      )}
    </>
  );
}

type Now = { readonly now: string };

const STEPS = [
  ['1m', '+1 minute'],
  ['1h', '+1 hour'],
  ['1d', '+1 day'],
  ['8d', '+8 days'],
] as const;

function Clock(): JSX.Element {
  const load = (): Promise<Now> => get('/testing/time');
  const loaded = usePolling('time', load, EVERY_MS);
  const { answer } = loaded;
  const { act, isBusy, status } = useActions(loaded);
  const [by, setBy] = useState('');
  const [expireSessions, setExpireSessions] = useState(false);
  const turn = (change: object, done: string): void => act(['POST', 'time', change], done);
  const advance = (duration: string): void =>
    turn({ advance: duration, expireSessions }, `Advanced the clock by ${duration}`);
  return (
    <>
      {status}
      <p class="clock">{answer === null ? '' : formatTime(Date.parse(answer.now))}</p>
      <ToolForm onSend={() => advance(by)}>
        {STEPS.map(([duration, name]) => (
          <button key={duration} type="button" disabled={isBusy} onClick={() => advance(duration)}>
            {name}
          </button>
        ))}
        <Field label="Duration" value={by} onChange={setBy} placeholder="1h30m" isRequired />
        <button type="submit" disabled={isBusy}>
          Advance
        </button>
        <Checkbox
          label="Expire group member sessions"
          isOn={expireSessions}
          onChange={setExpireSessions}
        />
      </ToolForm>
      <div class="tools">
        <button
          type="button"
          disabled={isBusy}
          onClick={() => turn({ frozen: true }, 'Froze the clock')}
        >
          Freeze
        </button>
        <button
          type="button"
          disabled={isBusy}
          onClick={() => turn({ frozen: false }, 'Resumed the clock')}
        >
          Resume
        </button>
        <button
          type="button"
          disabled={isBusy}
          onClick={() => turn({ set: Date.now() }, 'Set the clock')}
        >
          Set to browser time
        </button>
      </div>
      <p class="note">
        Work that becomes due runs immediately: retention deletes old records, and timed-out
        transactions are aborted.
      </p>
    </>
  );
}

function Snapshots(): JSX.Element {
  const loaded = usePolling('snapshots', listSnapshots, EVERY_MS);
  const { answer } = loaded;
  const { act, isBusy, status } = useActions(loaded);
  return (
    <>
      <div class="tools">
        <button
          type="button"
          class="main"
          disabled={isBusy}
          onClick={() => act(['POST', 'snapshots'], 'Took a snapshot')}
        >
          Take snapshot
        </button>
        {!IS_TEST_CLUSTER && (
          <DialogButton name="Simulate power loss">
            <PowerLossDialog />
          </DialogButton>
        )}
      </div>
      {status}
      <Table
        label="Snapshots"
        columns={{ Snapshot: 'number', Time: 'text', Actions: 'text' }}
        empty={
          answer === null
            ? undefined
            : 'No snapshots yet. Snapshots require a broker started with --memory.'
        }
      >
        {(answer ?? []).map((it) => (
          <tr key={it.id}>
            <td class="number">{it.id}</td>
            <td>{formatTime(it.timestamp)}</td>
            <td>
              <span class="tools">
                <DialogButton name="Restore">
                  <RestoreSnapshotDialog snapshot={it} />
                </DialogButton>
                <DialogButton name="Delete">
                  <DeleteSnapshotDialog snapshot={it} />
                </DialogButton>
              </span>
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}

function PowerLossDialog(): JSX.Element {
  const cut = async (): Promise<string> => {
    await callApi('POST', '/testing/power-cut');
    return 'Simulated a power loss, and restarted the broker';
  };
  return (
    <Dialog
      title="Simulate a power loss of the broker?"
      action="Cut the broker's power"
      isDangerous
      work={cut}
    >
      <p>
        The broker loses every record that it has not flushed, and restarts. Its clients must
        reconnect.
      </p>
    </Dialog>
  );
}

type SentRequest = {
  readonly api: string;
  readonly version: number;
  readonly clientId: string | null;
  readonly timestamp: number;
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
  readonly groups: readonly string[];
};

/** The number of requests that the table shows. */
const REQUESTS_MAX = 200;

function Requests(): JSX.Element {
  const [search, setSearch] = useState('');
  const load = async (): Promise<readonly SentRequest[]> => {
    const { items } = await get<Items<SentRequest>>('/testing/requests');
    return items.toReversed();
  };
  const loaded = usePolling('requests', load, EVERY_MS);
  const { answer } = loaded;
  const { act, isBusy, status } = useActions(loaded);
  const wanted = search.trim().toLowerCase();
  const found = (answer ?? []).filter((it) => JSON.stringify(it).toLowerCase().includes(wanted));
  return (
    <>
      <div class="tools">
        <Field label="Search" type="search" value={search} onChange={setSearch} />
        <button
          type="button"
          disabled={isBusy}
          onClick={() => act(['DELETE', 'requests'], 'Cleared the list')}
        >
          Clear
        </button>
      </div>
      {status}
      <Table
        label="Requests"
        columns={{ Time: 'text', Request: 'text', Client: 'text', Topics: 'text', Groups: 'text' }}
        empty={answer === null ? undefined : 'No requests.'}
      >
        {found.slice(0, REQUESTS_MAX).map((it, i) => (
          <tr key={found.length - i}>
            <td class="time">{formatTime(it.timestamp).split(' ')[1]}</td>
            <td>
              {it.api} <small>{it.version}</small>
            </td>
            <td class="name">{it.clientId}</td>
            <td class="name">
              <Name text={it.topics.map(({ topic }) => topic).join(', ')} />
            </td>
            <td class="name">{it.groups.join(', ')}</td>
          </tr>
        ))}
      </Table>
    </>
  );
}
