/** The page for a broker with `--testing`: faults, brokers, virtual time, snapshots and the request log. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { callApi, get } from '../api-client.ts';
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
import { FaultButton } from '../fault-form.tsx';
import { formatNumber, formatTime } from '../format.ts';
import { linkTo } from '../location.ts';
import { usePolling } from '../use-polling.ts';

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

/** Returns a function that runs a button's action, and the error of the last action, if it failed. */
function useAction(
  whenDone: () => void,
): readonly [(work: Promise<unknown>) => void, string | null] {
  const [problem, setProblem] = useState<string | null>(null);
  const run = (work: Promise<unknown>): void => {
    work.then(
      () => {
        setProblem(null);
        whenDone();
      },
      (error: Error) => setProblem(error.message),
    );
  };
  return [run, problem];
}

type Fault = { readonly id: number; readonly hits: number; readonly [field: string]: unknown };

function Faults(): JSX.Element {
  const load = (): Promise<Items<Fault>> => get('/testing/faults');
  const { answer, problem, reload } = usePolling('faults', load, EVERY_MS);
  const [run, refusal] = useAction(reload);
  return (
    <>
      <div class="tools">
        <FaultButton whenDone={reload} />
      </div>
      <LoadStatus answer={answer} problem={refusal ?? problem} />
      <Table
        label="Faults"
        columns={{ Fault: 'text', Hits: 'number', Actions: 'text' }}
        empty="No faults."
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
              <button type="button" onClick={() => run(callApi('DELETE', `/testing/faults/${id}`))}>
                Remove
              </button>
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}

type Broker = {
  readonly nodeId: number;
  readonly bootstrapServers: string;
  readonly isRunning: boolean;
};

const BROKER_ACTIONS = [
  ['stop', 'Stop'],
  ['kill', 'Kill'],
  ['restart', 'Restart'],
] as const;

function Brokers(): JSX.Element {
  const load = (): Promise<Items<Broker>> => get('/testing/brokers');
  const { answer, problem, reload } = usePolling('brokers', load, EVERY_MS);
  const [run, refusal] = useAction(reload);
  return (
    <>
      <LoadStatus answer={answer} problem={refusal ?? problem} />
      <Table
        label="Brokers"
        columns={{ Broker: 'text', Address: 'text', State: 'text', Actions: 'text' }}
        empty="No brokers."
      >
        {(answer?.items ?? []).map(({ nodeId, bootstrapServers, isRunning }) => (
          <tr key={nodeId}>
            <td class="name">{nodeId}</td>
            <td>{bootstrapServers}</td>
            <td>{isRunning ? 'Running' : 'Down'}</td>
            <td>
              {BROKER_ACTIONS.map(([action, label]) => (
                <span key={action}>
                  <button
                    type="button"
                    aria-label={`${label} broker ${nodeId}`}
                    disabled={!isRunning && action !== 'restart'}
                    onClick={() => run(callApi('POST', `/testing/brokers/${nodeId}/${action}`))}
                  >
                    {label}
                  </button>{' '}
                </span>
              ))}
            </td>
          </tr>
        ))}
      </Table>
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
  const { answer, problem, reload } = usePolling('time', load, EVERY_MS);
  const [run, refusal] = useAction(reload);
  const [by, setBy] = useState('');
  const [expireSessions, setExpireSessions] = useState(false);
  const turn = (change: object): void => run(callApi('POST', '/testing/time', change));
  const advance = (duration: string): void => turn({ advance: duration, expireSessions });
  return (
    <>
      <LoadStatus answer={answer} problem={refusal ?? problem} />
      <p class="clock">{answer === null ? '' : formatTime(Date.parse(answer.now))}</p>
      <ToolForm onSend={() => advance(by)}>
        {STEPS.map(([duration, name]) => (
          <button key={duration} type="button" onClick={() => advance(duration)}>
            {name}
          </button>
        ))}
        <Field label="Duration" value={by} onChange={setBy} placeholder="1h30m" isRequired />
        <button type="submit">Advance</button>
        <Checkbox
          label="Expire group member sessions"
          isOn={expireSessions}
          onChange={setExpireSessions}
        />
      </ToolForm>
      <div class="tools">
        <button type="button" onClick={() => turn({ frozen: true })}>
          Freeze
        </button>
        <button type="button" onClick={() => turn({ frozen: false })}>
          Resume
        </button>
        <button type="button" onClick={() => turn({ set: Date.now() })}>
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

type Snapshot = { readonly id: number; readonly timestamp: number };

function Snapshots(): JSX.Element {
  const load = (): Promise<Items<Snapshot>> => get('/testing/snapshots');
  const { answer, problem, reload } = usePolling('snapshots', load, EVERY_MS);
  const [run, refusal] = useAction(reload);
  return (
    <>
      <div class="tools">
        <button
          type="button"
          class="main"
          onClick={() => run(callApi('POST', '/testing/snapshots'))}
        >
          Take snapshot
        </button>
        <button type="button" onClick={() => run(callApi('POST', '/testing/power-cut'))}>
          Simulate power loss
        </button>
      </div>
      <LoadStatus answer={answer} problem={refusal ?? problem} />
      <Table
        label="Snapshots"
        columns={{ Snapshot: 'number', Time: 'text', Actions: 'text' }}
        empty="No snapshots yet. Snapshots require a broker started with --memory."
      >
        {(answer?.items ?? []).map(({ id, timestamp }) => (
          <tr key={id}>
            <td class="number">{id}</td>
            <td>{formatTime(timestamp)}</td>
            <td>
              <span class="tools">
                <button
                  type="button"
                  onClick={() => run(callApi('POST', `/testing/snapshots/${id}`))}
                >
                  Restore
                </button>
                <button
                  type="button"
                  onClick={() => run(callApi('DELETE', `/testing/snapshots/${id}`))}
                >
                  Delete
                </button>
              </span>
            </td>
          </tr>
        ))}
      </Table>
    </>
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
  const { answer, problem, reload } = usePolling('requests', load, EVERY_MS);
  const [run, refusal] = useAction(reload);
  const wanted = search.trim().toLowerCase();
  const found = (answer ?? []).filter((it) => JSON.stringify(it).toLowerCase().includes(wanted));
  return (
    <>
      <div class="tools">
        <Field label="Search" type="search" value={search} onChange={setSearch} />
        <button type="button" onClick={() => run(callApi('DELETE', '/testing/requests'))}>
          Clear
        </button>
      </div>
      <LoadStatus answer={answer} problem={refusal ?? problem} />
      <Table
        label="Requests"
        columns={{ Time: 'text', Request: 'text', Client: 'text', Topics: 'text', Groups: 'text' }}
        empty="No requests."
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
