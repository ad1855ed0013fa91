/** `odradek connectors`: manages the connectors of Odradek's workers or Apache Kafka's. */

import { hasSameEntries } from '../../base/collections/equality.ts';
import { jsonMembers } from '../../base/json/json-members.ts';
import { causesRootFirst } from '../../base/text/stack-trace.ts';
import { UserError } from '../../base/user-error.ts';
import type { StatusJson } from '../../connect/http/connector-json.ts';
import { readConnectorFiles } from '../../connect/start/connector-files.ts';
import { invalidConnectorText } from '../../connect/worker/herder/api-error.ts';
import { readUserText } from '../../platform/files/user-file.ts';
import { nowMs } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';
import { type OutputOptions, printableText, printJson, printLine, printTable } from '../output.ts';
import {
  ConnectClient,
  ConnectResponseError,
  connectorPath,
  type WorkerOptions,
} from './connect-client.ts';

type Options = OutputOptions & WorkerOptions;
type WaitOptions = Options & { readonly wait?: boolean; readonly timeoutMs: number };
type Config = Readonly<Record<string, string>>;
type ValidationJson = {
  readonly error_count?: number;
  readonly configs?: readonly { readonly value: { readonly errors: readonly string[] } | null }[];
};
type Outcome = { readonly name: string; readonly result: string };

const POLL_INTERVAL_MS = 100;
const STATE_CHANGES = {
  pause: { result: 'paused', state: 'PAUSED' },
  resume: { result: 'resumed', state: 'RUNNING' },
  stop: { result: 'stopped', state: 'STOPPED' },
} as const;

export async function listConnectors(options: Options): Promise<void> {
  type Expanded = { readonly status: StatusJson; readonly info: { readonly config: Config } };
  const client = await ConnectClient.open(options);
  const all = await client.get<Record<string, Expanded>>('/connectors?expand=status&expand=info');
  // The configs are left out, because they hold passwords.
  const connectors = Object.keys(all)
    .sort()
    .map((name) => ({
      ...all[name]!.status,
      class: all[name]!.info.config['connector.class'] ?? '',
    }));
  if (options.json === true) printJson(connectors);
  else if (connectors.length === 0) printLine('no connectors');
  else {
    const rows = connectors.map((it) => [
      it.name,
      it.type,
      // Connect reports a connector as RUNNING even if all its tasks have failed.
      it.tasks.some(({ state }) => state === 'FAILED') ? 'FAILED' : it.connector.state,
      taskSummary(it),
      it.class,
    ]);
    printTable(['NAME', 'TYPE', 'STATE', 'TASKS', 'CLASS'], rows);
  }
}

/** Counts the tasks by state, as in `2 running, 1 failed`. */
function taskSummary({ tasks }: StatusJson): string {
  const states = tasks.map(({ state }) => state.toLowerCase());
  const counts = [...new Set(states)].map(
    (state) => `${states.filter((it) => it === state).length} ${state}`,
  );
  return counts.join(', ') || 'none';
}

export async function showStatus(name: string, options: Options): Promise<void> {
  const client = await ConnectClient.open(options);
  const status = await client.get<StatusJson>(connectorPath(name, '/status'));
  if (options.json === true) {
    printJson(status);
    return;
  }
  const instances = instancesOf(status);
  printTable(
    ['INSTANCE', 'STATE', 'WORKER'],
    instances.map(({ label, state, worker_id: worker }) => [label, state, worker || null]),
  );
  for (const { label, trace } of instances)
    if (trace) printLine(`\n${label} failed:\n${causesOf(trace)}`);
}

function instancesOf({
  connector,
  tasks,
}: StatusJson): (StatusJson['connector'] & { readonly label: string })[] {
  return [
    { ...connector, label: 'connector' },
    ...tasks.map((task) => ({ ...task, label: `task ${task.id}` })),
  ];
}

/** Returns a stack trace without its frames, the root cause first. */
function causesOf(trace: string): string {
  const lines = causesRootFirst(trace).join('\nWrapped by: ').split('\n');
  return lines.map((line) => `  ${printableText(line)}`).join('\n');
}

export async function applyConnectors(
  files: readonly string[],
  options: WaitOptions,
): Promise<void> {
  const client = await ConnectClient.open(options);
  const connectors = readConnectorFiles(files);
  await report(connectors, options, async ({ origin, config }) => {
    const name = config.get('name')!;
    const path = connectorPath(name, '/config');
    const stored = await client.find<Config>(path);
    const isUnchanged = stored !== null && hasSameEntries(new Map(Object.entries(stored)), config);
    try {
      if (!isUnchanged) await client.send('PUT', path, JSON.stringify(Object.fromEntries(config)));
    } catch (error) {
      if (!(error instanceof ConnectResponseError)) throw error;
      const errors = error.status === 400 ? await listConfigErrors(client, config) : [];
      const reason = errors.length === 0 ? error.message : invalidConnectorText(errors);
      throw new UserError(`${origin}: ${reason}`);
    }
    await waitFor(client, name, null, options);
    return { name, result: isUnchanged ? 'unchanged' : stored === null ? 'created' : 'updated' };
  });
}

/** Returns the errors that the worker finds in a config. Returns none if it cannot list them all, as for an unknown class. */
async function listConfigErrors(
  client: ConnectClient,
  config: ReadonlyMap<string, string>,
): Promise<string[]> {
  const path = `/connector-plugins/${encodeURIComponent(config.get('connector.class') ?? '')}/config/validate`;
  try {
    const { json } = await client.send('PUT', path, JSON.stringify(Object.fromEntries(config)));
    const { error_count: count, configs = [] } = (json ?? {}) as ValidationJson;
    const errors = configs.flatMap(({ value }) => value?.errors ?? []);
    return errors.length === count ? errors : [];
  } catch (error) {
    if (error instanceof UserError) return [];
    throw error;
  }
}

export async function changeState(
  change: keyof typeof STATE_CHANGES,
  names: readonly string[],
  options: WaitOptions,
): Promise<void> {
  const client = await ConnectClient.open(options);
  const { result, state } = STATE_CHANGES[change];
  await report(names, options, async (name) => {
    await client.send('PUT', connectorPath(name, `/${change}`));
    await waitFor(client, name, state, options);
    return { name, result };
  });
}

export async function restartConnector(
  name: string,
  options: WaitOptions & { readonly task?: number; readonly onlyFailed?: boolean },
): Promise<void> {
  const client = await ConnectClient.open(options);
  const { task, onlyFailed = false } = options;
  await report([name], options, async () => {
    const route =
      task === undefined
        ? `/restart?includeTasks=true&onlyFailed=${onlyFailed}`
        : `/tasks/${task}/restart`;
    const plan = (await client.send('POST', connectorPath(name, route))).json as StatusJson | null;
    const restarting =
      plan === null
        ? [{ label: `task ${task}` }]
        : instancesOf(plan).filter((it) => it.state === 'RESTARTING');
    await waitFor(client, name, null, options);
    return {
      name,
      result: `restarted ${restarting.map(({ label }) => label).join(', ') || 'nothing'}`,
    };
  });
}

export async function deleteConnectors(names: readonly string[], options: Options): Promise<void> {
  const client = await ConnectClient.open(options);
  await report(names, options, async (name) => {
    await client.send('DELETE', connectorPath(name));
    return { name, result: 'deleted' };
  });
}

export async function connectorOffsets(
  name: string,
  options: Options & { readonly set?: string; readonly reset?: boolean },
): Promise<void> {
  const client = await ConnectClient.open(options);
  const path = connectorPath(name, '/offsets');
  try {
    if (options.set !== undefined) await client.send('PATCH', path, readUserText(options.set));
    if (options.reset === true) await client.send('DELETE', path);
  } catch (error) {
    if (!(error instanceof ConnectResponseError) || error.status !== 400) throw error;
    const status = await client.find<StatusJson>(connectorPath(name, '/status'));
    if (status === null || status.connector.state === 'STOPPED') throw error;
    throw new UserError(
      `${name} must be stopped before its offsets can be changed: use odradek connectors stop`,
    );
  }
  // The response stays text, because an offset can be an integer that JavaScript would round.
  const { text } = await client.send('GET', path);
  const member = (json: string, key: string): string =>
    jsonMembers(json).find((it) => it.name === key)?.text ?? 'null';
  const rows = jsonMembers(member(text, 'offsets')).map((it) => [
    member(it.text, 'partition'),
    member(it.text, 'offset'),
  ]);
  if (options.json === true) printLine(text);
  else if (rows.length === 0) printLine('no offsets');
  else printTable(['PARTITION', 'OFFSET'], rows);
}

/** Runs an action for each item in turn, and prints what has been done, also if a later item fails. */
async function report<Item>(
  items: readonly Item[],
  { json }: Options,
  act: (item: Item) => Promise<Outcome>,
): Promise<void> {
  const outcomes: Outcome[] = [];
  try {
    for (const item of items) {
      const outcome = await act(item);
      outcomes.push(outcome);
      if (json !== true) printLine(printableText(`${outcome.name}: ${outcome.result}`));
    }
  } finally {
    if (json === true) printJson(outcomes);
  }
}

/**
 * With `--wait`, resolves when the connector and all its tasks are in the state `expected`. If that is null, any state
 * will do that does not change by itself. Throws if an instance has failed.
 */
async function waitFor(
  client: ConnectClient,
  name: string,
  expected: string | null,
  options: WaitOptions,
): Promise<void> {
  if (options.wait !== true) return;
  for (const deadlineMs = nowMs() + options.timeoutMs; ; await sleep(POLL_INTERVAL_MS)) {
    const status = await client.find<StatusJson>(connectorPath(name, '/status'));
    if (status !== null && hasSettled(status, expected)) return;
    if (nowMs() < deadlineMs) continue;
    const found =
      status === null
        ? 'it has no status'
        : `it is ${status.connector.state}; tasks: ${taskSummary(status)}`;
    throw new UserError(`timed out after ${options.timeoutMs} ms waiting for ${name}: ${found}`);
  }
}

function hasSettled(status: StatusJson, expected: string | null): boolean {
  const { name, connector, tasks } = status;
  const state = expected ?? connector.state;
  if (state === 'STOPPED') return connector.state === state && tasks.length === 0;
  if (connector.state === 'UNASSIGNED' || connector.state === 'RESTARTING') return false;
  const instances = instancesOf(status);
  const failed = instances.find((instance) => instance.state === 'FAILED');
  if (failed !== undefined)
    throw new UserError(`${name}: ${failed.label} failed:\n${causesOf(failed.trace ?? '')}`);
  // A Java worker reports a running connector before it has created the tasks.
  return (
    instances.every((instance) => instance.state === state) &&
    (state !== 'RUNNING' || tasks.length > 0)
  );
}
