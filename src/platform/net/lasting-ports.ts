/**
 * Chooses and protects the free ports that are unbound for a while: before a cluster's nodes listen, or during a restart.
 *
 * Two things could take such a port. The system assigns ephemeral ports to any socket, so these ports lie outside that
 * range. Another Odradek picks from the same ports, so their owner claims them, with a UDP socket of the same number. A claim
 * does not hinder a TCP server, and the system releases it even if its process is killed. The package get-port does not
 * fit, because it reserves a port only within one process.
 */
import { randomInt } from 'node:crypto';
import type * as Dgram from 'node:dgram';
import { readFileSync } from 'node:fs';
import { loadPackage } from '../../base/load-package.ts';
import { orElse } from '../../base/or-else.ts';

/** `end` is exclusive. */
export type PortRange = { readonly first: number; readonly end: number };

/** The default ports of most servers are below this range. By default, ephemeral ports are above it on every platform. */
const USUAL_RANGE: PortRange = { first: 10_000, end: 32_768 };
const END_OF_PORTS = 65_536;
/** In a smaller range, the brokers of parallel tests would compete for their ports. */
const RANGE_SIZE_MIN = 1000;
/** The only port from 10000 on that browsers and `fetch` refuse ("bad port" in the Fetch Standard). */
const BLOCKED_PORT = 10_080;
const ATTEMPTS_MAX = 1000;
const EPHEMERAL_RANGE_FILE = '/proc/sys/net/ipv4/ip_local_port_range';

/** Returns the ports to pick from, for the text of Linux's `ip_local_port_range`. That range may leave no room outside it. */
export function lastingRange(ephemeralRange: string): PortRange {
  const [, low, high] = /^(\d+)\s+(\d+)/.exec(ephemeralRange) ?? [];
  if (low === undefined) return USUAL_RANGE;
  const below = { first: USUAL_RANGE.first, end: Math.min(Number(low), USUAL_RANGE.end) };
  const above = { first: Math.max(Number(high) + 1, USUAL_RANGE.first), end: END_OF_PORTS };
  return [below, above].find(({ first, end }) => end - first >= RANGE_SIZE_MIN) ?? USUAL_RANGE;
}

/**
 * Calls `use` with random, unclaimed ports, and resolves to its first result that is not null. `use` returns null for a
 * port that is taken. Rejects if no port is left on `host`.
 */
export async function withLastingPort<Result>(
  host: string,
  use: (port: number) => Promise<Result | null>,
): Promise<Result> {
  // Only Linux has this file, and a sandbox may hide it.
  const ephemeralRange = orElse(() => readFileSync(EPHEMERAL_RANGE_FILE, 'latin1'), '');
  const { first, end } = lastingRange(ephemeralRange);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const port = randomInt(first, end);
    const result = port === BLOCKED_PORT || (await isClaimed(port)) ? null : await use(port);
    if (result !== null) return result;
  }
  throw new Error(`cannot find a free port on ${host} between ${first} and ${end}`);
}

/** Whether `listen` has failed because of the port. Windows returns EACCES for the ranges that Hyper-V and WSL reserve. */
export function isTakenPortError({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EADDRINUSE' || code === 'EACCES';
}

/** The ports that no Odradek on this machine picks until `release`. Several processes can claim the same port. */
export class PortClaims {
  private readonly sockets: Map<number, Promise<Dgram.Socket | NodeJS.ErrnoException>> = new Map();

  /** Never rejects: where UDP is unavailable, as in some sandboxes, the ports stay unclaimed. */
  async add(ports: readonly number[]): Promise<void> {
    for (const port of ports) {
      if (port >= USUAL_RANGE.first && !this.sockets.has(port))
        this.sockets.set(port, bindUdp(port, true));
    }
    await Promise.all(this.sockets.values());
  }

  async release(): Promise<void> {
    const sockets = [...this.sockets.values()];
    this.sockets.clear();
    for (const socket of await Promise.all(sockets)) if ('close' in socket) socket.close();
  }
}

async function isClaimed(port: number): Promise<boolean> {
  const socket = await bindUdp(port, false);
  if (!('close' in socket)) return socket.code === 'EADDRINUSE';
  socket.close();
  return false;
}

/** Resolves to the bound socket, or to the error. A socket that is not shared cannot be bound beside a shared one. */
function bindUdp(port: number, isShared: boolean): Promise<Dgram.Socket | NodeJS.ErrnoException> {
  return new Promise<Dgram.Socket>((resolve, reject) => {
    const { createSocket } = loadPackage('node:dgram') as typeof Dgram;
    const socket = createSocket({ type: 'udp4', reuseAddr: isShared });
    const fail = (error: Error): void => {
      socket.close();
      reject(error);
    };
    socket.once('error', fail).bind({ port, address: '127.0.0.1', exclusive: true }, () => {
      socket.off('error', fail).on('error', () => {});
      socket.unref();
      resolve(socket);
    });
  }).catch((error: NodeJS.ErrnoException) => error);
}
