/** The client side of the control sockets: finds the detached brokers, and selects those that a command addresses. */
import { existsSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { createInterface, type Interface } from 'node:readline';
import { UserError } from '../../base/user-error.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { bootstrapServersOf } from '../addresses.ts';
import { readEntries } from '../project/broker-entries.ts';
import { ofNearestDirectory } from '../project/project-directories.ts';
import {
  type DetachedStatus,
  detachedPids,
  INVOCATION_REQUEST,
  type Invocation,
  logPath,
  portsOf,
  socketPath,
} from './control-files.ts';

export type Running = {
  readonly status: DetachedStatus;
  readonly socket: Socket;
  readonly lines: Interface;
  readonly closed: Promise<void>;
};

type Survey = {
  readonly running: readonly Running[];
  /** The process ids of brokers that have failed or were killed. */
  readonly crashed: readonly number[];
  /** The process ids of brokers that accept a connection but send nothing, such as a suspended process. */
  readonly silent: readonly number[];
};

const RESPONSE_TIMEOUT_MS = 10_000;

/** Connects to every detached broker, and closes the connections after `use`. */
export async function withSurvey(
  warn: (text: string) => void,
  use: (survey: Survey) => Promise<void>,
): Promise<void> {
  const pids = detachedPids();
  const sockets = pids.map((pid) => connect(socketPath(pid)));
  try {
    const states = await Promise.all(sockets.map(readState));
    const silent = pids.filter((_, at) => states[at] === 'silent');
    for (const pid of silent) warn(`odradek: process ${pid} does not respond: see ${logPath(pid)}`);
    await use({
      running: states.filter((state) => typeof state === 'object'),
      // A broker that has just shut down cleanly has removed its log.
      crashed: pids.filter((pid, at) => states[at] === 'exited' && existsSync(logPath(pid))),
      silent,
    });
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

/** Returns the broker on `port`, or without a port the brokers of this project. */
export function select(running: readonly Running[], port: number | undefined): Running[] {
  if (port !== undefined) return running.filter(({ status }) => portsOf(status).includes(port));
  // A suspended, crashed or foreground broker also hides the brokers of the directories above its own.
  const statuses = running.map((it) => it.status);
  const chosen = ofNearestDirectory(statuses, [...statuses, ...readEntries()]);
  return running.filter(({ status }) => chosen.includes(status));
}

/** Returns the error for a command that has selected no broker. */
export function noBrokerError(
  running: readonly Running[],
  port: number | undefined,
  remedy = 'pass a port',
): UserError {
  if (port !== undefined) return new UserError(`no detached broker is running on port ${port}`);
  if (running.length === 0) return new UserError('no detached broker is running');
  return choiceError(`no detached broker was started in this directory: ${remedy}`, running);
}

export function choiceError(text: string, running: readonly Running[]): UserError {
  const choices = running.map(
    ({ status }) => `${bootstrapServersOf(status.brokers)} in ${status.directory}`,
  );
  return new UserError([text, ...choices].join('\n  '));
}

export async function invocationOf(broker: Running): Promise<Invocation> {
  const { pid } = broker.status;
  broker.socket.write(INVOCATION_REQUEST);
  const response = await nextResponse<Invocation>(broker);
  if (typeof response === 'string') throw new UserError(`process ${pid} does not respond`);
  return response;
}

async function readState(socket: Socket): Promise<Running | 'exited' | 'silent'> {
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
  // Every error of the socket is followed by `close`.
  socket.on('error', () => {});
  const lines = createInterface({ input: socket }).on('error', () => {});
  const status = await nextResponse<DetachedStatus>({ lines, closed });
  return typeof status === 'string' ? status : { status, socket, lines, closed };
}

async function nextResponse<Response extends object>({
  lines,
  closed,
}: Pick<Running, 'lines' | 'closed'>): Promise<Response | 'exited' | 'silent'> {
  const first = Promise.race([
    new Promise<string>((resolve) => lines.once('line', resolve)),
    closed,
  ]);
  if (!(await waitAtMost(first, RESPONSE_TIMEOUT_MS))) return 'silent';
  const text = await first;
  return text === undefined ? 'exited' : JSON.parse(text);
}
