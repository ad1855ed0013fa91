/** The utilities with which scripts wait for a server. They reach only the servers of the container's own stack. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { UserError } from '../../base/user-error.ts';
import { matchArgs } from '../../interpreter/utilities.ts';
import { sleep } from '../../platform/timers.ts';
import { curl, wget } from './http-clients.ts';
import { findEndpoint, type Process, type Program } from './process.ts';

type Args = readonly string[];

const POLL_MS = 50;

export const NETWORK_PROGRAMS: ReadonlyMap<string, Program> = new Map(
  Object.entries<Program>({
    curl,
    wget,
    nc,
    cub,
    ub: cub,
    dub: (args, process) => {
      const [host, port, seconds] = matchArgs('dub', /^wait (\S+) (\d+) (\d+)$/, args);
      return waitForPort(host!, port!, seconds!, process);
    },
    'wait-for-port': (args, process) => {
      const option = (name: string): string | undefined =>
        new RegExp(`--${name}[= ](\\S+)`).exec(args.join(' '))?.[1];
      const [port] = matchArgs(
        'wait-for-port',
        /^(?:--(?:(?:host|timeout)[= ]\S+|state[= ]inuse) )*(\d+)$/,
        args,
      );
      return waitForPort(option('host') ?? 'localhost', port!, option('timeout') ?? '30', process);
    },
  }),
);

async function nc(args: Args, process: Process): Promise<number> {
  const form = /^(?:-[Nvz]+ |-[vz]*[qw] ?\d+ )*([^-\s]\S*) (\d+)(?: -[vz]+| -w ?\d+)*$/;
  const [host, port] = matchArgs('nc', form, args);
  const endpoint = findEndpoint(host!, port!, process);
  if (endpoint === null || args.some((it) => /^-.*z/.test(it))) return Number(endpoint === null);
  const socket = connect({ host: '127.0.0.1', port: endpoint.port, signal: process.signal });
  await once(socket, 'connect');
  for await (const chunk of socket.end(process.input())) process.out(chunk);
  return 0;
}

/** Confluent's `cub`, which is called `ub` from release 8 on. */
function cub(args: Args, process: Process): Promise<number> {
  if (args[0] !== 'kafka-ready') {
    const form = /^(?:zk|sr|kr|connect)-ready ([^\s:]+)[ :](\d+)\S* (\d+)$/;
    const [host, port, seconds] = matchArgs('cub', form, args);
    return waitForPort(host!, port!, seconds!, process);
  }
  const text = args.join(' ');
  const [count, seconds] = matchArgs('cub', /^kafka-ready (\d+) (\d+)$/, [
    text.replace(/ -[\w-]+[= ]\S+/g, ''),
  ]);
  const servers = / (?:-b|--bootstrap[\w-]+)[= ](\S+)/.exec(text)?.[1];
  const brokerCounts = (): number[] => {
    const addresses =
      servers?.split(',') ?? process.machine.openPorts().map((it) => `localhost:${it}`);
    return addresses.map((address) => {
      const [host = '', port = ''] = address.replace(/^\w+:\/\//, '').split(':');
      return findEndpoint(host, port, process)?.kafka?.brokerIds().length ?? 0;
    });
  };
  const problem = `fewer than ${count} brokers are available at ${servers ?? 'localhost'}`;
  return waitUntil(
    () => brokerCounts().some((it) => it >= Number(count)),
    seconds!,
    problem,
    process,
  );
}

function waitForPort(
  host: string,
  port: string,
  seconds: string,
  process: Process,
): Promise<number> {
  return waitUntil(
    () => findEndpoint(host, port, process) !== null,
    seconds,
    `nothing listens on ${host}:${port}`,
    process,
  );
}

async function waitUntil(
  holds: () => boolean,
  seconds: string,
  problem: string,
  { signal }: Process,
): Promise<number> {
  for (let leftMs = Number(seconds) * 1000; !holds(); leftMs -= POLL_MS) {
    if (!(leftMs > 0)) throw new UserError(`${problem} after ${seconds} s`);
    await sleep(POLL_MS, signal);
    signal.throwIfAborted();
  }
  return 0;
}
