/**
 * Binds servers to a configured host. Node binds a host name to its first address only, and for `localhost` that may be `::1`,
 * while clients try `127.0.0.1` or the reverse. `localhost` therefore gets one server for each loopback address.
 */

import { type AddressInfo, connect, type Server } from 'node:net';
import { isAnyHost } from '../../protocol/config/endpoints.ts';
import { setImmediate } from '../real-time.ts';
import { isTakenPortError, withLastingPort } from './lasting-ports.ts';

export type BindAddress = {
  /** The host to bind, or empty for all interfaces. */
  readonly host: string;
  /** The port to bind, or 0 for any free port. */
  readonly port: number;
  readonly backlog?: number;
  /** Whether a server on `127.0.0.1` also gets the same port on `::1`, if that is available. */
  readonly addsIpv6Loopback?: boolean;
  /** Further IP addresses that get the same port, unless `host` already covers them. */
  readonly otherHosts?: readonly string[] | undefined;
};

/** Windows takes about two seconds to refuse a connection. */
const PROBE_TIMEOUT_MS = 3000;
/** The kernel accepts a local connection at once, however busy the server is. */
const ACCEPT_TIMEOUT_MS = 50;

let picksLastingPorts = false;

/** Gives this thread's servers on port 0 lasting ports. A process calls it if its successor will bind the same ports. */
export function useLastingPorts(): void {
  picksLastingPorts = true;
}

/** Resolves to the listening servers, which share one port. Rejects with the error of `listen`; no server stays open then. */
export function listenOn<Listening extends Server>(
  address: BindAddress,
  newServer: () => Listening,
): Promise<[Listening, ...Listening[]]> {
  if (address.port !== 0 || !picksLastingPorts) return listenAtAll(address, newServer);
  return withLastingPort(address.host, async (port) => {
    if (await hasLocalServer(address.host, port)) return null;
    return listenAtAll({ ...address, port }, newServer).catch((error: Error) => {
      if (isTakenPortError(error)) return null;
      throw error;
    });
  });
}

async function listenAtAll<Listening extends Server>(
  { otherHosts = [], ...address }: BindAddress,
  newServer: () => Listening,
): Promise<[Listening, ...Listening[]]> {
  const servers = await listenAt(address, newServer);
  const port = portOf(servers[0]);
  try {
    for (const host of isAnyHost(address.host) ? [] : otherHosts) {
      if (servers.some((it) => (it.address() as AddressInfo).address === host)) continue;
      servers.push(await listen(newServer(), { ...address, host, port }));
    }
  } catch (error) {
    for (const server of servers) server.close();
    throw error;
  }
  return servers;
}

async function listenAt<Listening extends Server>(
  { addsIpv6Loopback = false, ...address }: BindAddress,
  newServer: () => Listening,
): Promise<[Listening, ...Listening[]]> {
  const isOptional = addsIpv6Loopback && address.host === '127.0.0.1';
  if (!isOptional && address.host.toLowerCase() !== 'localhost') {
    return [await listen(newServer(), address)];
  }
  const ipv4 = await listen(newServer(), { ...address, host: '127.0.0.1' });
  try {
    return [ipv4, await listen(newServer(), { ...address, host: '::1', port: portOf(ipv4) })];
  } catch (error) {
    if (isOptional) return [ipv4];
    // Any error other than EADDRINUSE means that IPv6 is unavailable, so listen on IPv4 only.
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') return [ipv4];
    // If no server has the port on `::1`, only a client socket, then clients are refused there and fall back to IPv4.
    if (address.port !== 0 && (await refusesConnections('::1', address.port))) return [ipv4];
    // Another server on `::1` would get some clients. Fail for a fixed port; for port 0, retry while the IPv4 port is
    // still bound, so that the system picks a different one.
    try {
      if (address.port !== 0) throw error;
      return await listenAt(address, newServer);
    } finally {
      ipv4.close();
    }
  }
}

export function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}

function listen<Listening extends Server>(
  server: Listening,
  { host, ...rest }: BindAddress,
): Promise<Listening> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(host === '' ? rest : { host, ...rest }, () => {
      server.off('error', reject);
      resolve(server);
    });
  });
}

/**
 * Returns whether a server on this port would share its local clients with another. Binding does not tell: macOS and Windows
 * allow `127.0.0.1:9092` beside another program's `*:9092`, and the reverse.
 */
export async function hasLocalServer(host: string, port: number): Promise<boolean> {
  const probed = isAnyHost(host) || host === 'localhost' ? '127.0.0.1' : host;
  // On other addresses, a service mesh accepts connections for a server that has not started yet.
  return ['127.0.0.1', '::1'].includes(probed) && acceptsConnections(probed, port);
}

/** Returns whether a server accepts connections at an address of this machine. It does not wait for a slow refusal. */
export function acceptsConnections(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: ACCEPT_TIMEOUT_MS }, () => {
      // A socket whose ephemeral port equals `port` connects to itself.
      resolve(socket.localPort !== port);
      socket.destroy();
    });
    // On a busy machine, the timer can fire before a completed connection has been reported.
    socket.on('timeout', () => setImmediate(() => socket.destroy()));
    socket.on('error', () => {}).on('close', () => resolve(false));
  });
}

function refusesConnections(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: PROBE_TIMEOUT_MS }, () => socket.destroy());
    socket.on('timeout', () => socket.destroy());
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED'));
    socket.on('close', () => resolve(false));
  });
}
