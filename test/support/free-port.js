/**
 * Hands out the ports of all tests and suites. This file is plain JavaScript, because the suites run it on Node 20.
 *
 * A port is unbound until its server starts, and while that server restarts. So each port has a lock: a UDP socket, which
 * only one process on the machine can bind, and which the OS releases even if that process is killed. The package get-port
 * does not fit, because it reserves a port only within one process, and only for seconds.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/**
 * The range is below all ports that are assigned without the lock: Odradek's defaults (from 8081), those that it picks for
 * clusters and containers (from 10000), and the ephemeral ports of the OS (from 32768).
 */
const FIRST_PORT = 2200;
const END_PORT = 8000;
/** A lock has another number than its port, because a KDC listens on both TCP and UDP. */
const LOCK_OFFSET = 20_000;
/** `fetch` and browsers refuse the first group, and macOS serves AirPlay on the second. */
const UNUSABLE = new Set([
  ...[3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697],
  ...[5000, 7000],
]);

// A random start avoids the ports of a process that has just exited, whose children may still be stopping.
let nextPort = FIRST_PORT + Math.floor(Math.random() * (END_PORT - FIRST_PORT));

export async function freePort() {
  for (let attempt = FIRST_PORT; attempt < END_PORT; attempt++) {
    const port = nextPort;
    nextPort = port + 1 < END_PORT ? port + 1 : FIRST_PORT;
    // The lock comes first, because the check binds the port, which could fail its owner's server.
    if (!UNUSABLE.has(port) && (await tryLock(port)) && (await isFree(port))) return port;
  }
  throw new Error(`all ports from ${FIRST_PORT} to ${END_PORT - 1} are reserved or in use`);
}

export function freePorts(count) {
  return Promise.all(Array.from({ length: count }, freePort));
}

async function tryLock(port) {
  const lock = createSocket('udp4').unref();
  const isLocked = await tryBind(lock, () => lock.bind(port + LOCK_OFFSET, '127.0.0.1'));
  if (!isLocked) lock.close();
  return isLocked;
}

async function isFree(port) {
  // The second check throws on a machine without IPv6.
  return (await canListen(port, '127.0.0.1')) && canListen(port, '::1').catch(() => true);
}

async function canListen(port, host) {
  const server = createServer((socket) => socket.destroy());
  if (!(await tryBind(server, () => server.listen(port, host)))) return false;
  await once(server.close(), 'close');
  return true;
}

async function tryBind(socket, bind) {
  try {
    await Promise.all([once(socket, 'listening'), bind()]);
    return true;
  } catch (error) {
    // Windows returns EACCES for the port ranges that Hyper-V and WSL reserve.
    if (error.code === 'EADDRINUSE' || error.code === 'EACCES') return false;
    throw error;
  }
}
