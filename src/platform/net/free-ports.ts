/** Checks ports, and finds free ones for servers that must know each other's ports before any of them listens. */

import { createServer } from 'node:net';
import { hostAndPortText, type Listener } from '../../protocol/config/endpoints.ts';
import { listenError } from '../start-errors.ts';
import { isTakenPortError, withLastingPort } from './lasting-ports.ts';
import { hasLocalServer, listenOn } from './listen.ts';

export async function findFreePorts(host: string, count: number): Promise<number[]> {
  const ports: number[] = [];
  const ifFree = async (port: number): Promise<number | null> =>
    !ports.includes(port) && (await isFree(host, port)) ? port : null;
  while (ports.length < count) ports.push(await withLastingPort(host, ifFree));
  return ports;
}

async function isFree(host: string, port: number): Promise<boolean> {
  const error = await tryToBind(host, port);
  if (error === null) return !(await hasLocalServer(host, port));
  if (isTakenPortError(error)) return false;
  throw listenError('listeners', host, error);
}

/** Throws the `ConfigError` that opening these listeners would throw, so that startup can fail before it creates any file. */
export async function checkListenersFree(listeners: readonly Listener[]): Promise<void> {
  for (const { name, host, port } of listeners) {
    await checkPortFree('listeners', host, port, `${name}://`);
  }
}

/** Throws a `ConfigError` for `key` if the address cannot be bound. */
export async function checkPortFree(
  key: string,
  host: string,
  port: number,
  scheme: string = '',
): Promise<void> {
  const error = port === 0 ? null : await tryToBind(host, port);
  if (error !== null) throw listenError(key, scheme + hostAndPortText(host, port), error);
}

/** Returns whether another server has the port, and throws a `ConfigError` for `key` if the address is unusable otherwise. */
export async function isPortTaken(
  key: string,
  host: string,
  port: number,
  scheme: string = '',
): Promise<boolean> {
  if (port === 0) return false;
  const error = await tryToBind(host, port);
  if (error?.code === 'EADDRINUSE') return true;
  if (error !== null) throw listenError(key, scheme + hostAndPortText(host, port), error);
  return hasLocalServer(host, port);
}

export async function isOwnAddress(host: string): Promise<boolean> {
  return (await tryToBind(host, 0)) === null;
}

/** Binds the address and releases it. Resolves to the error, if there is one. */
async function tryToBind(host: string, port: number): Promise<NodeJS.ErrnoException | null> {
  try {
    const servers = await listenOn({ host, port }, () =>
      createServer((socket) => socket.destroy()),
    );
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    return null;
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
}
